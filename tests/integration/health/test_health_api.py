# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""pc_health through an API server that is slow, fails, disconnects, edits responses or rejects credentials.

One test also runs the check 500 times through a working API server.
"""

from __future__ import annotations

import base64
import json
import os
import pathlib
import subprocess
import threading
import time
from collections.abc import Callable

import pytest

from tests.integration.support.access.api_proxy import build_connection_options, faulty_api_proxy
from tests.integration.support.cluster import Cluster, Object, kubectl
from tests.integration.support.members.faults import inject_fault
from tests.integration.support.playbooks.call_health import (
    build_health_context,
    get_reason_codes,
    get_reason_codes_with_members,
    probe_health,
    run_health_check,
)
from tests.integration.support.playbooks.health_cases import poll_until_healthy

API_FAULTS: tuple[Object, ...] = (
    {"delay_seconds": 2.0},
    {"failure_rate": 0.3},
    {"disconnect_rate": 0.3},
    {"failure_rate": 0.15, "disconnect_rate": 0.15, "delay_seconds": 0.1},
)
REPEAT_COUNT = 10


def test_slow_or_failing_api_server_does_not_change_the_health_result(running_cluster: Cluster) -> None:
    """A healthy cluster is always reported healthy, and an unhealthy cluster never is."""
    for api_fault in API_FAULTS:
        with faulty_api_proxy(**api_fault) as (options, proxy):
            for _attempt in range(
                3 if "failure_rate" not in api_fault and "disconnect_rate" not in api_fault else REPEAT_COUNT
            ):
                health = probe_health(running_cluster.namespace, **options)
                assert health["healthy"], (api_fault, health.get("msg") or health["summary"])
            print(
                api_fault,
                f"{proxy.disrupted_requests} of {proxy.requests} requests disrupted;"
                f" the last check took {health['seconds']:.1f} s",
            )
    with inject_fault(running_cluster, 2, "never_ready"):
        for api_fault in API_FAULTS:
            with faulty_api_proxy(**api_fault) as (options, proxy):
                for _attempt in range(
                    2
                    if "failure_rate" not in api_fault and "disconnect_rate" not in api_fault
                    else REPEAT_COUNT
                ):
                    health = probe_health(running_cluster.namespace, **options)
                    assert not health["healthy"] and get_reason_codes(health) & {
                        "raft_not_ready",
                        "unreachable",
                    }, (
                        api_fault,
                        health,
                    )
    poll_until_healthy(running_cluster)
    check_node_problems_are_reported(running_cluster)
    check_bad_credentials_are_reported(running_cluster)


def check_node_problems_are_reported(cluster: Cluster) -> None:
    """Check the codes for node problems. The proxy fakes them, because other tests use the real node."""

    def build_condition_edit(kind: str, status: str) -> Callable[[str, Object], None]:
        def edit(path: str, body: Object) -> None:
            if body.get("kind") == "Node":
                conditions = {"Ready": "True", kind: status}.items()
                body["status"]["conditions"] = [{"type": name, "status": value} for name, value in conditions]

        return edit

    def remove_volume_statistics(path: str, body: Object) -> None:
        for pod in body.get("pods", []) if path.endswith("/stats/summary") else []:
            pod.pop("volume", None)
        # The pods must look new: after ten minutes without figures, a volume counts as unmeasurable.
        for pod in body["items"] if body.get("kind") == "PodList" else []:
            pod["status"]["startTime"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())

    members = (0, 1, 2)
    for edit, code in (
        (build_condition_edit("Ready", "False"), "node_not_ready"),
        (build_condition_edit("Ready", "Unknown"), "node_not_ready"),
        (build_condition_edit("DiskPressure", "True"), "node_pressure"),
        (remove_volume_statistics, "free_space_unknown"),
    ):
        with faulty_api_proxy(edit=edit) as (options, _proxy):
            health = probe_health(cluster.namespace, **options)
        assert get_reason_codes_with_members(health) == {(code, m) for m in members}, (
            code,
            get_reason_codes_with_members(health),
        )


def check_bad_credentials_are_reported(cluster: Cluster) -> None:
    """Assert that wrong, expired and revoked credentials are each reported as such."""
    address = json.loads(kubectl("config", "view", "-o", "json"))["clusters"][0]["cluster"]["server"]
    kubectl("create", "serviceaccount", "watcher", "-n", cluster.namespace)
    token = kubectl("create", "token", "watcher", "-n", cluster.namespace).strip()
    health = probe_health(cluster.namespace, **build_connection_options(address, token=token))
    assert health["reason"] == "forbidden" and not health["healthy"], health
    kubectl("delete", "serviceaccount", "watcher", "-n", cluster.namespace)
    time.sleep(11)  # the API server caches a valid token for ten seconds
    for bad_token, message_part in (
        ("nonsense", "credentials"),
        (build_expired_token(token), "token expired on"),
        (token, "credentials"),
    ):
        health = probe_health(cluster.namespace, **build_connection_options(address, token=bad_token))
        assert (
            health["reason"] == "unauthorized" and message_part in health["msg"] and not health["healthy"]
        ), health


def build_expired_token(token: str) -> str:
    """Return the token as if it had been issued yesterday, signed with the cluster's own key."""

    def encode_base64url(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).rstrip(b"=").decode()

    header, claims, _signature = token.split(".")
    payload = json.loads(base64.urlsafe_b64decode(claims + "=="))
    for claim in ("exp", "iat", "nbf"):
        payload[claim] -= 86400
    body = f"{header}.{encode_base64url(json.dumps(payload).encode())}"
    key = pathlib.Path(os.environ["KUBECONFIG"]).parents[1] / "pki/sa.key"
    signed = subprocess.run(
        ["openssl", "dgst", "-sha256", "-sign", str(key)],
        input=body.encode(),
        capture_output=True,
        check=True,
    )
    return f"{body}.{encode_base64url(signed.stdout)}"


class PodChurn(threading.Thread):
    """Creates, crashes, completes and deletes unrelated pods in the cluster's namespace."""

    def __init__(self, cluster: Cluster, image: str) -> None:
        super().__init__(daemon=True)
        self.namespace, self.image, self.stop_event, self.rounds = (
            cluster.namespace,
            image,
            threading.Event(),
            0,
        )

    def run(self) -> None:
        namespace_flags = ["-n", self.namespace]
        binary = "/robustmq/libs/placement-center"
        kubectl(
            "create",
            "deployment",
            "crasher",
            f"--image={self.image}",
            *namespace_flags,
            "--",
            binary,
            "--conf",
            "/none",
        )
        while not self.stop_event.wait(2):
            self.rounds += 1
            kubectl("scale", "deployment", "crasher", f"--replicas={self.rounds % 3}", *namespace_flags)
            kubectl(
                "create",
                "job",
                f"job-{self.rounds}",
                f"--image={self.image}",
                *namespace_flags,
                "--",
                binary,
                "fault",
                "list",
            )
            kubectl(
                "delete",
                "job",
                f"job-{self.rounds - 2}",
                "--ignore-not-found",
                "--wait=false",
                *namespace_flags,
            )


@pytest.mark.long
def test_healthy_cluster_is_reported_healthy_500_times_while_unrelated_pods_come_and_go(
    running_cluster: Cluster,
) -> None:
    churn = PodChurn(running_cluster, poll_until_healthy(running_cluster)["rollout"]["image"])
    churn.start()
    # Every tenth check opens new connections. This resembles a module run, at half the cost.
    results = [
        run_health_check(ctx)
        for ctx in (build_health_context(running_cluster.namespace) for _context in range(50))
        for _call in range(10)
    ]
    churn.stop_event.set()
    churn.join()
    kubectl("delete", "deployment,job", "--all", "--cascade=foreground", "-n", running_cluster.namespace)
    false_alarms = [health.get("msg") or health["summary"] for health in results if not health["healthy"]]
    durations = sorted(health["seconds"] for health in results)
    print(f"median {durations[250]:.3f} s, slowest {durations[-1]:.3f} s, {churn.rounds} rounds of pod churn")
    assert not false_alarms, f"{len(false_alarms)} of 500: {false_alarms[:3]}"
    assert churn.rounds > 5
