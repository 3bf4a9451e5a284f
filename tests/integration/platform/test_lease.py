# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Lease of an operation on a real cluster: waited for, taken over, lost, and out of reach."""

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
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lease import Lease

from tests.integration.support.access.api_proxy import faulty_api_proxy
from tests.integration.support.cluster import NAME, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.messages import mentions

HOLDER = """
import sys, time
import ansible_collections
ansible_collections.__path__ = sys.argv[2:]
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lease import Lease
with Lease(Kube({}), sys.argv[1], "placement-center", "upgrade"):
    print("held", flush=True)
    time.sleep(600)
"""


def lease(kube: Kube, space: str, **options: t.Any) -> Lease:
    return Lease(kube, space, NAME, "rollback", **options)


def spec_of(space: str) -> Object:
    return t.cast(
        Object, json.loads(kubectl("get", "lease", f"{NAME}-operation", "-n", space, "-o", "json"))["spec"]
    )


@pytest.mark.core
def test_a_second_operation_is_refused_by_name_and_the_third_gets_its_turn(space: str) -> None:
    kube = Kube({})
    with Lease(kube, space, NAME, "upgrade") as mine:
        assert mine.is_held and spec_of(space)["holderIdentity"] == mine.holder_identity
        begun = time.monotonic()
        with pytest.raises(Refused) as refused, lease(kube, space):
            pass
        assert mentions(refused.value, "upgrade", mine.holder_identity.split()[0])
        assert len(re.findall(r"\b\d+ s\b", str(refused.value))) >= 2, "its age, and that of its last renewal"
        assert refused.value.reason == "operation_running" and time.monotonic() - begun < 8, (
            "a sign of life ends the wait"
        )
        with pytest.raises(Refused), lease(kube, space, wait=0):
            pass
        assert mine.is_held
    assert "holderIdentity" not in spec_of(space)
    with lease(kube, space, wait=0) as next_one:
        assert next_one.is_held and spec_of(space)["leaseTransitions"] == 1


@pytest.mark.core
def test_a_killed_operation_is_followed_once_its_lease_has_stood_still(space: str) -> None:
    holder = subprocess.Popen(
        [sys.executable, "-c", HOLDER, space, *ansible_collections.__path__],
        stdout=subprocess.PIPE,
        text=True,
    )
    assert holder.stdout and holder.stdout.readline() == "held\n"
    os.kill(holder.pid, signal.SIGKILL)
    holder.wait()
    told: list[str] = []
    begun = time.monotonic()
    with lease(Kube({}), space, tell=told.append) as mine:
        assert mine.is_held and 14 < time.monotonic() - begun < 20
    assert len(told) == 1 and mentions(told[0], 15, "upgrade")


@pytest.mark.core
def test_a_lease_that_another_took_is_lost_at_the_next_renewal(space: str) -> None:
    with Lease(Kube({}), space, NAME, "upgrade") as mine:
        kubectl(
            "patch",
            "lease",
            f"{NAME}-operation",
            "-n",
            space,
            "--type=merge",
            "-p",
            '{"spec":{"holderIdentity":"thief steal"}}',
        )
        wait_until(lambda: not mine.is_held, seconds=8)
        assert mentions(mine.lost_to, "steal", "thief")
    assert spec_of(space)["holderIdentity"] == "thief steal", "what is not ours is not released"


def test_without_an_api_server_it_is_not_held_and_afterwards_it_is_ours_again(space: str) -> None:
    with faulty_api_proxy() as api, Lease(Kube(api[0], 2), space, NAME, "upgrade") as mine:
        mood = api[1]
        mood.failure_rate = 1.0
        wait_until(lambda: not mine.is_held, seconds=14)
        assert not mine.lost_to
        mood.failure_rate = 0.0
        wait_until(lambda: mine.is_held, seconds=6)
