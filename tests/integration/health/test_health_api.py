# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""pc_health through an API server that is slow, fails, cuts, lies or refuses; and 500 times through a sound
one.
"""

from __future__ import annotations

import base64
import json
import os
import pathlib
import subprocess
import threading
import time
import typing as t

import pytest

from tests.integration.support.access.api_proxy import build_connection_options, faulty_api_proxy
from tests.integration.support.cluster import Cluster, Object, kubectl
from tests.integration.support.members.faults import inject_fault
from tests.integration.support.playbooks.call_health import (
    build_health_context,
    probe_health,
    reason_codes,
    reason_codes_with_members,
    run_health_check,
)
from tests.integration.support.playbooks.health_cases import poll_until_healthy

MOODS: tuple[Object, ...] = (
    {"delay_seconds": 2.0},
    {"failure_rate": 0.3},
    {"disconnect_rate": 0.3},
    {"failure_rate": 0.15, "disconnect_rate": 0.15, "delay_seconds": 0.1},
)
TIMES = 10


def test_an_api_server_that_is_slow_or_fails_changes_no_verdict(running: Cluster) -> None:
    """The whole cluster reads healthy through it, and a sick one never does."""
    for mood in MOODS:
        with faulty_api_proxy(**mood) as (options, done):
            for _turn in range(3 if "failure_rate" not in mood and "disconnect_rate" not in mood else TIMES):
                found = probe_health(running.namespace, **options)
                assert found["healthy"], (mood, found.get("msg") or found["summary"])
            print(
                mood,
                f"{done.disrupted_requests} of {done.requests} requests disrupted;"
                f" the last check took {found['seconds']:.1f} s",
            )
    with inject_fault(running, 2, "never_ready"):
        for mood in MOODS:
            with faulty_api_proxy(**mood) as (options, done):
                for _turn in range(
                    2 if "failure_rate" not in mood and "disconnect_rate" not in mood else TIMES
                ):
                    found = probe_health(running.namespace, **options)
                    assert not found["healthy"] and reason_codes(found) & {"raft_not_ready", "unreachable"}, (
                        mood,
                        found,
                    )
    poll_until_healthy(running)
    a_node_in_need(running)
    credentials(running)


def a_node_in_need(cluster: Cluster) -> None:
    """What a real node cannot be made to say while others use it, the proxy says in its place."""

    def condition(kind: str, status: str) -> t.Callable[[str, Object], None]:
        def edit(path: str, body: Object) -> None:
            if body.get("kind") == "Node":
                conditions = {"Ready": "True", kind: status}.items()
                body["status"]["conditions"] = [{"type": name, "status": value} for name, value in conditions]

        return edit

    def measured_nothing(path: str, body: Object) -> None:
        for pod in body.get("pods", []) if path.endswith("/stats/summary") else []:
            pod.pop("volume", None)
        # The pods must look new: after ten minutes without figures, a volume counts as unmeasurable.
        for pod in body["items"] if body.get("kind") == "PodList" else []:
            pod["status"]["startTime"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())

    members = (0, 1, 2)
    for edit, code in (
        (condition("Ready", "False"), "node_not_ready"),
        (condition("Ready", "Unknown"), "node_not_ready"),
        (condition("DiskPressure", "True"), "node_pressure"),
        (measured_nothing, "free_space_unknown"),
    ):
        with faulty_api_proxy(edit=edit) as (options, _done):
            found = probe_health(cluster.namespace, **options)
        assert reason_codes_with_members(found) == {(code, m) for m in members}, (
            code,
            reason_codes_with_members(found),
        )


def credentials(cluster: Cluster) -> None:
    """Credentials that are wrong, expired or withdrawn are named as such."""
    address = json.loads(kubectl("config", "view", "-o", "json"))["clusters"][0]["cluster"]["server"]
    kubectl("create", "serviceaccount", "watcher", "-n", cluster.namespace)
    token = kubectl("create", "token", "watcher", "-n", cluster.namespace).strip()
    found = probe_health(cluster.namespace, **build_connection_options(address, token=token))
    assert found["reason"] == "forbidden" and not found["healthy"], found
    kubectl("delete", "serviceaccount", "watcher", "-n", cluster.namespace)
    time.sleep(11)  # the API server remembers a token that was good for ten seconds
    for bad, word in (
        ("nonsense", "credentials"),
        (expired(token), "token expired on"),
        (token, "credentials"),
    ):
        found = probe_health(cluster.namespace, **build_connection_options(address, token=bad))
        assert found["reason"] == "unauthorized" and word in found["msg"] and not found["healthy"], found


def expired(token: str) -> str:
    """The same token as if it had been made yesterday, signed by the cluster's own key."""

    def packed(data: bytes) -> str:
        return base64.urlsafe_b64encode(data).rstrip(b"=").decode()

    head, claims, _signature = token.split(".")
    said = json.loads(base64.urlsafe_b64decode(claims + "=="))
    for claim in ("exp", "iat", "nbf"):
        said[claim] -= 86400
    body = f"{head}.{packed(json.dumps(said).encode())}"
    key = pathlib.Path(os.environ["KUBECONFIG"]).parents[1] / "pki/sa.key"
    signed = subprocess.run(
        ["openssl", "dgst", "-sha256", "-sign", str(key)],
        input=body.encode(),
        capture_output=True,
        check=True,
    )
    return f"{body}.{packed(signed.stdout)}"


class Churn(threading.Thread):
    """Pods of others that come, crash, end and go in the same namespace."""

    def __init__(self, cluster: Cluster, image: str) -> None:
        super().__init__(daemon=True)
        self.namespace, self.image, self.ended, self.turns = cluster.namespace, image, threading.Event(), 0

    def run(self) -> None:
        words = ["-n", self.namespace]
        program = "/robustmq/libs/placement-center"
        kubectl(
            "create",
            "deployment",
            "crasher",
            f"--image={self.image}",
            *words,
            "--",
            program,
            "--conf",
            "/none",
        )
        while not self.ended.wait(2):
            self.turns += 1
            kubectl("scale", "deployment", "crasher", f"--replicas={self.turns % 3}", *words)
            kubectl(
                "create",
                "job",
                f"job-{self.turns}",
                f"--image={self.image}",
                *words,
                "--",
                program,
                "fault",
                "list",
            )
            kubectl("delete", "job", f"job-{self.turns - 2}", "--ignore-not-found", "--wait=false", *words)


@pytest.mark.long
def test_healthy_reads_healthy_500_times(running: Cluster) -> None:
    churn = Churn(running, poll_until_healthy(running)["rollout"]["image"])
    churn.start()
    # New connections for every tenth: what a module does, at half its cost.
    seen = [
        run_health_check(given)
        for given in (build_health_context(running.namespace) for _job in range(50))
        for _call in range(10)
    ]
    churn.ended.set()
    churn.join()
    kubectl("delete", "deployment,job", "--all", "--cascade=foreground", "-n", running.namespace)
    untrue = [found.get("msg") or found["summary"] for found in seen if not found["healthy"]]
    took = sorted(found["seconds"] for found in seen)
    print(f"median {took[250]:.3f} s, slowest {took[-1]:.3f} s, {churn.turns} rounds of pods elsewhere")
    assert not untrue, f"{len(untrue)} of 500: {untrue[:3]}"
    assert churn.turns > 5
