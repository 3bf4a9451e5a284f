# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The main job on a real server: in order, under any numeric user, with nothing but the profile's defaults,
and as quick as kubectl.
"""

from __future__ import annotations

import json
import time
import typing as t
import urllib.error
import urllib.request
from datetime import datetime
from itertools import pairwise

import pytest

from tests.integration.support.cluster import NAME, Object, kubectl, ready_since
from tests.integration.support.eventually import wait_until
from tests.real.support.members import QUICK_VARIABLES, RealCluster

from .conftest import RecordFigure

USER = 23456  # neither the image's own nor the collection's default


@pytest.mark.core
def test_members_start_one_after_the_other_and_a_second_deploy_writes_nothing(
    fresh: RealCluster, row: RecordFigure
) -> None:
    start = time.monotonic()
    run = fresh.play_successfully("deploy", pc_user=USER)
    row("proven after", f"{time.monotonic() - start:.1f} s")
    pods = fresh.list_member_pods()
    for before, after in pairwise(pods):
        assert datetime.fromisoformat(after["metadata"]["creationTimestamp"]) >= ready_since(before)
    assert all(p["spec"]["securityContext"]["runAsUser"] == USER for p in pods)
    assert all(c["restartCount"] == 0 for p in pods for c in p["status"]["containerStatuses"])
    health = run.last_result("pc_health")
    assert health["healthy"] and health["restart_safe"] == list(fresh.ordinals)
    for ordinal in fresh.ordinals:
        assert set(map(tuple, fresh.read_voters(ordinal).values())) == {(1, 2, 3)}
    fresh.write_key("told", "to all")
    wait_until(
        lambda: [fresh.list_values(o, "told") for o in fresh.ordinals],
        lambda found: found == [["to all"]] * 3,
    )
    written = fresh.read_resource_versions()
    again = fresh.play_successfully("deploy", pc_user=USER)
    assert again.changed == 0 and fresh.read_resource_versions() == written, again.output


def test_it_is_deployed_with_the_defaults_of_its_profile_alone(fresh: RealCluster, row: RecordFigure) -> None:
    """Probes, resources and sizes are those that nobody has named; the node of a build server is small, so
    only what it asks for is not.
    """
    start = time.monotonic()
    small = {"pc_resources": {**QUICK_VARIABLES["pc_resources"], "limits": {"memory": "1Gi", "cpu": "1000m"}}}
    run = fresh.play_successfully("deploy", quick=False, **small)
    assert run.last_result("pc_health")["healthy"]
    row("proven after", f"{time.monotonic() - start:.1f} s")
    assert fresh.play_successfully("deploy", quick=False, **small).changed == 0


def _applied_to(items: list[Object], one: str, other: str) -> str:
    """The objects of a deployment as somebody would keep them in a file, for another namespace."""
    for item in items:
        item.pop("status", None)
        kept = {k: v for k, v in item["metadata"].items() if k in ("name", "labels")}
        item["metadata"] = {**kept, "namespace": other}
        if item["kind"] == "Service":
            item["spec"] = {
                k: v
                for k, v in item["spec"].items()
                if k in ("ports", "selector", "publishNotReadyAddresses")
            } | ({"clusterIP": "None"} if item["spec"]["clusterIP"] == "None" else {})
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items}).replace(
        f".{one}.svc", f".{other}.svc"
    )


def _gone(cluster: RealCluster) -> None:
    cluster.remove()
    kubectl("wait", "--for=delete", f"namespace/{cluster.namespace}", "--timeout=110s")


def test_three_members_are_proven_within_half_as_much_again_as_kubectl_takes(
    fresh: RealCluster, row: RecordFigure
) -> None:
    """``kubectl apply`` of the same objects and its own wait, in turn with the playbook, which proves them
    and then records their claims.
    """
    other = RealCluster.for_server(fresh.server, f"{fresh.namespace}-k")
    kinds = "secret,configmap,service,pdb,networkpolicy,statefulset"
    mine, ended, theirs = list[float](), list[float](), list[float]()
    try:
        for _time in range(3):
            begun = time.time()
            run = fresh.play_successfully("deploy", pc_stable_seconds=0)
            ended.append(time.time() - begun)
            mine.append(run.last_result("pc_health")["told_at"] - begun)
            items = json.loads(
                kubectl("get", kinds, "-n", fresh.namespace, "-l", "app=robustmq", "-o", "json")
            )["items"]
            text = _applied_to(items, fresh.namespace, other.namespace)
            _gone(fresh)
            start = time.monotonic()
            kubectl("create", "namespace", other.namespace)
            kubectl("apply", "-f", "-", text=text)
            kubectl("rollout", "status", f"statefulset/{NAME}", "-n", other.namespace, "--timeout=110s")
            theirs.append(time.monotonic() - start)
            _gone(other)
    finally:
        other.remove()
    ratio = min(mine) / min(theirs)  # whatever else the machine does only adds to either
    row(
        "beside kubectl apply and rollout status",
        f"{ratio:.2f}x (limit 1.5x): {_seconds(mine)} and {_seconds(theirs)}; the playbook ends after"
        f" {_seconds(ended)}",
    )
    assert ratio <= 1.5


def _seconds(taken: t.Sequence[float]) -> str:
    return "/".join(f"{each:.1f}" for each in taken) + " s"


def test_a_login_with_the_password_of_the_makers_template_is_refused(cluster: RealCluster) -> None:
    cluster.server.skip_unless_profile("v0_4", "it has no administrator")
    for pod in cluster.list_member_pods():
        said = login(str(pod["status"]["podIP"]), "admin", "admin")
        assert "token" not in said, said


def login(address: str, user: str, password: str) -> str:
    """What a member's HTTP port answers to a login, whatever its status."""
    body = json.dumps({"username": user, "password": password}).encode()
    asked = urllib.request.Request(
        f"http://{address}:58080/api/v1/login", body, {"Content-Type": "application/json"}
    )
    try:
        with urllib.request.urlopen(asked, timeout=5) as answer:
            return str(answer.read().decode())
    except urllib.error.HTTPError as refused:
        return refused.read().decode()
