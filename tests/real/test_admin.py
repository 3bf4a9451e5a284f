# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real server's administrator credentials are only in the Secret. A change causes a rolling update."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import secrets
import time
import urllib.error
import urllib.request

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.members.login import apply_secret, can_log_in, read_secret
from tests.real.support.members import RealCluster

from .conftest import RecordFigure


def try_login_on_members(cluster: RealCluster, user: str, password: str) -> list[bool]:
    return [can_log_in(str(pod["status"]["podIP"]), user, password) for pod in cluster.list_member_pods()]


def build_token(jwt_secret: str) -> str:
    """Return an administrator token that is signed with the JWT secret, without logging in."""

    def encode_base64url(raw: bytes) -> str:
        return base64.urlsafe_b64encode(raw).rstrip(b"=").decode()

    now = int(time.time())
    parts = [
        encode_base64url(json.dumps(part).encode())
        for part in ({"typ": "JWT", "alg": "HS256"}, {"sub": "admin", "iat": now, "exp": now + 600})
    ]
    return ".".join(
        [
            *parts,
            encode_base64url(
                hmac.new(jwt_secret.encode(), ".".join(parts).encode(), hashlib.sha256).digest()
            ),
        ]
    )


def try_token_on_members(cluster: RealCluster, bearer_token: str) -> list[bool]:
    """Return, for each member, whether the admin API accepts this token."""
    results = []
    for pod in cluster.list_member_pods():
        url = f"http://{pod['status']['podIP']}:58080/api/cluster/config/get"
        try:
            urllib.request.urlopen(
                urllib.request.Request(
                    url,
                    b"{}",
                    {"Authorization": f"Bearer {bearer_token}", "Content-Type": "application/json"},
                ),
                timeout=5,
            )
            results.append(True)
        except urllib.error.HTTPError as error:
            results.append(error.code != 401)
    return results


def read_member_logs(cluster: RealCluster) -> str:
    return "".join(kubectl("logs", f"{NAME}-{o}", "-n", cluster.namespace) for o in cluster.ordinals)


def test_members_accept_only_the_admin_credentials_in_the_secret_and_deploy_rolls_out_new_ones(
    fresh_cluster: RealCluster, row: RecordFigure
) -> None:
    fresh_cluster.server.skip_unless_profile("v0_4", "it has no administrator")
    fresh_cluster.play_successfully("deploy")
    old_credentials = read_secret(fresh_cluster)
    for user, password in (("admin", "admin"), ("false", "false"), ("", "")):
        assert try_login_on_members(fresh_cluster, user, password) == [False] * 3, (user, password)
    assert (
        try_login_on_members(fresh_cluster, old_credentials["username"], old_credentials["password"])
        == [True] * 3
    )
    assert (
        try_token_on_members(fresh_cluster, build_token("robustmq-change-me-in-production")) == [False] * 3
    ), "a token signed with the upstream template's secret must be rejected"
    assert try_token_on_members(fresh_cluster, build_token(old_credentials["jwt_secret"])) == [True] * 3
    assert not any(
        old_credentials[key] in read_member_logs(fresh_cluster) for key in ("password", "jwt_secret")
    ), "the log contains a secret: by default the server logs its entire configuration"

    new_credentials = {
        "username": 'op"s',
        "password": f"\\\"'#=[x]ü {secrets.token_hex(8)}",
        "jwt_secret": secrets.token_hex(32),
    }
    apply_secret(fresh_cluster, **new_credentials)
    run = fresh_cluster.play_successfully("deploy")
    gaps = [
        step["write_gap_ms"]
        for step in run.last_result("pc_partition_step")["receipt"]["steps"]
        if step.get("write_gap_ms") is not None
    ]
    row("writes stopped", f"{sum(gaps) / 1000:.1f} s in total" if gaps else "not measured")
    assert (
        try_login_on_members(fresh_cluster, new_credentials["username"], new_credentials["password"])
        == [True] * 3
    )
    assert (
        try_login_on_members(fresh_cluster, old_credentials["username"], old_credentials["password"])
        == [False] * 3
    )
    assert try_token_on_members(fresh_cluster, build_token(old_credentials["jwt_secret"])) == [False] * 3, (
        "old tokens must be rejected"
    )
    assert not any(
        new_credentials[key] in read_member_logs(fresh_cluster) for key in ("password", "jwt_secret")
    )


def test_member_does_not_start_without_the_admin_environment_variables(fresh_cluster: RealCluster) -> None:
    """The placeholders in the file are not strings, so the server exits instead of accepting them."""
    fresh_cluster.server.skip_unless_profile("v0_4", "it has no administrator")
    fresh_cluster.play_successfully("deploy")
    id_variable = {
        "name": "ROBUST_MQ_SERVER_BROKER_ID",
        "valueFrom": {"fieldRef": {"fieldPath": "metadata.labels['apps.kubernetes.io/pod-index']"}},
    }
    container = fresh_cluster.get("pod", f"{NAME}-3")["spec"]["containers"][0] | {"env": [id_variable]}
    for probe in ("readinessProbe", "startupProbe"):
        container.pop(probe, None)
    container["volumeMounts"] = [m for m in container["volumeMounts"] if m["name"] in ("config", "data")]
    config_volume = next(
        v
        for v in fresh_cluster.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"]
        if v["name"] == "config"
    )
    meta = {"name": "alone", "labels": {"apps.kubernetes.io/pod-index": "9"}}
    spec = {
        "containers": [container],
        "volumes": [config_volume, {"name": "data", "emptyDir": {}}],
        "restartPolicy": "Never",
        "securityContext": {"runAsUser": 1000},
    }
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": meta, "spec": spec}
    kubectl("apply", "-n", fresh_cluster.namespace, "-f", "-", text=json.dumps(pod))
    kubectl(
        "wait",
        "pod/alone",
        "-n",
        fresh_cluster.namespace,
        "--for=jsonpath={.status.phase}=Failed",
        "--timeout=60s",
    )
    assert "expected a string" in kubectl("logs", "alone", "-n", fresh_cluster.namespace)
