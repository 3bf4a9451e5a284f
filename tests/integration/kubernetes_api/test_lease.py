# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An operation's Lease on a real cluster: waiting, takeover, loss, and an unreachable API server."""

from __future__ import annotations

import json
import os
import re
import signal
import subprocess
import sys
import time
import typing as t

import ansible_collections
import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.lease import Lease
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import NAME, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.support.messages import mentions

HOLDER_SCRIPT = """
import sys, time
import ansible_collections
ansible_collections.__path__ = sys.argv[2:]
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.lease import Lease
with Lease(Kube({}), sys.argv[1], "placement-center", "upgrade"):
    print("held", flush=True)
    time.sleep(600)
"""


def build_rollback_lease(kube: Kube, namespace_name: str, **options: t.Any) -> Lease:
    return Lease(kube, namespace_name, NAME, "rollback", **options)


def read_lease_spec(namespace_name: str) -> Object:
    return t.cast(
        Object,
        json.loads(kubectl("get", "lease", f"{NAME}-operation", "-n", namespace_name, "-o", "json"))["spec"],
    )


@pytest.mark.core
def test_held_lease_rejects_a_second_operation_names_the_holder_and_is_free_after_release(
    namespace_name: str,
) -> None:
    kube = Kube({})
    with Lease(kube, namespace_name, NAME, "upgrade") as own_lease:
        assert (
            own_lease.is_held
            and read_lease_spec(namespace_name)["holderIdentity"] == own_lease.holder_identity
        )
        start = time.monotonic()
        with pytest.raises(Refused) as raised, build_rollback_lease(kube, namespace_name):
            pass
        assert mentions(raised.value, "upgrade", own_lease.holder_identity.split()[0])
        assert len(re.findall(r"\b\d+ s\b", str(raised.value))) >= 2, "Lease age and renewal age"
        assert raised.value.reason == "operation_running" and time.monotonic() - start < 8, (
            "a renewal by the holder ends the wait"
        )
        with pytest.raises(Refused), build_rollback_lease(kube, namespace_name, wait=0):
            pass
        assert own_lease.is_held
    assert "holderIdentity" not in read_lease_spec(namespace_name)
    with build_rollback_lease(kube, namespace_name, wait=0) as next_lease:
        assert next_lease.is_held and read_lease_spec(namespace_name)["leaseTransitions"] == 1


@pytest.mark.core
def test_lease_of_a_killed_operation_is_taken_over_after_15_seconds_without_renewal(
    namespace_name: str,
) -> None:
    holder = subprocess.Popen(
        [sys.executable, "-c", HOLDER_SCRIPT, namespace_name, *ansible_collections.__path__],
        stdout=subprocess.PIPE,
        text=True,
    )
    assert holder.stdout and holder.stdout.readline() == "held\n"
    os.kill(holder.pid, signal.SIGKILL)
    holder.wait()
    progress_lines: list[str] = []
    start = time.monotonic()
    with build_rollback_lease(Kube({}), namespace_name, tell=progress_lines.append) as own_lease:
        assert own_lease.is_held and 14 < time.monotonic() - start < 20
    assert len(progress_lines) == 1 and mentions(progress_lines[0], 15, "upgrade")


@pytest.mark.core
def test_lease_taken_by_another_holder_is_reported_lost_at_the_next_renewal(namespace_name: str) -> None:
    with Lease(Kube({}), namespace_name, NAME, "upgrade") as own_lease:
        kubectl(
            "patch",
            "lease",
            f"{NAME}-operation",
            "-n",
            namespace_name,
            "--type=merge",
            "-p",
            '{"spec":{"holderIdentity":"thief steal"}}',
        )
        wait_until(lambda: not own_lease.is_held, seconds=8)
        assert mentions(own_lease.lost_to, "steal", "thief")
    assert read_lease_spec(namespace_name)["holderIdentity"] == "thief steal", (
        "another holder's Lease is not released"
    )


def test_lease_is_not_held_during_an_api_outage_and_is_held_again_afterwards(namespace_name: str) -> None:
    with faulty_api_proxy() as api, Lease(Kube(api[0], 2), namespace_name, NAME, "upgrade") as own_lease:
        faults = api[1]
        faults.failure_rate = 1.0
        wait_until(lambda: not own_lease.is_held, seconds=14)
        assert not own_lease.lost_to
        faults.failure_rate = 0.0
        wait_until(lambda: own_lease.is_held, seconds=6)
