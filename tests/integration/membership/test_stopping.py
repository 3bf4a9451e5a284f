# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""All members stop and wake, and one is fenced and comes back."""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.playbooks.call_health import codes
from tests.integration.support.playbooks.killed_runs import to_the_end
from tests.real.support.hollow import followers, lacks
from tests.real.support.members import Real

from .support import (
    KILLED,
    aged,
    deployed,
    lose,
    nothing_lost,
    passes,
    refused,
    sized,
    volume,
)


def test_a_cluster_hibernates_and_wakes_under_a_writer(three: Real) -> None:
    policy = three.get("networkpolicy", NAME)["spec"]
    with nothing_lost(three):
        run = passes(three, "hibernate")
        assert run.last("pc_backup")["id"] and not three.get("pods")["items"]
        assert codes(three.look()) == {"asleep"} and passes(three, "hibernate").changed == 0
        assert refused(three, "deploy") == "asleep"
        print(run.screen, passes(three, "wake").screen)
    assert three.get("networkpolicy", NAME)["spec"] == policy and three.passes("deploy").changed == 0


def test_a_fenced_members_disk_is_read_and_it_comes_back_whole(three: Real) -> None:
    ordinal = followers(three)[-1]
    own = volume(three, ordinal)
    print(passes(three, "fence", pc_ordinal=ordinal).screen)
    reader = ("exec", f"{NAME}-fence", "-n", three.namespace, "--", "/bin/sh", "-c")
    assert "/source/*" not in kubectl(*reader, "echo /source/*")
    assert "not written" in kubectl(*reader, "(echo > /source/mine) || echo not written")
    assert "member_fenced" in codes(three.look())
    assert passes(three, "fence", pc_ordinal=ordinal).changed == 0
    assert (
        refused(three, "fence", pc_ordinal=three.ordinals[0] if ordinal != three.ordinals[0] else 2)
        == "member_fenced"
    )

    missed = aged(three)
    print(passes(three, "fence", pc_ordinal=ordinal, pc_fence=False).screen)
    assert lacks(three, missed) == {} and not three.find("pod", f"{NAME}-fence")
    assert (volume(three, ordinal) != own) == (three.profile == "v0_4"), "a copy where the log has passed"


@pytest.mark.core
def test_the_documented_rights_do_for_all_that_comes_and_goes(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    account = operator("observe", "replace_member", "membership")
    one = deployed(cluster, "contract", pc_replicas=1)
    login = {"pc_kubeconfig": str(account.kubeconfig), "pc_stable_seconds": 0, "pc_wait_patience": 15}
    with nothing_lost(one, pause=0.5):
        passes(one, "scale", pc_replicas=3, **login)
        passes(one, "fence", pc_ordinal=2, **login)
        passes(one, "fence", pc_ordinal=2, pc_fence=False, **login)
        passes(one, "hibernate", pc_backup_first=False, **login)
        lose(one, 0)
        assert refused(one, "wake", **login) == "volume_changed"
        passes(one, "recover", pc_confirm=NAME, **login)
    sized(one, 3)


@pytest.mark.long
def test_each_is_killed_at_every_action(cluster: Cluster) -> None:
    """The leader is fenced first, so that another than the lowest ordinal stops last."""
    three = deployed(cluster, "contract")
    with nothing_lost(three):
        died = to_the_end(three, "pc_fence", ordinal=0, **KILLED)
        died += to_the_end(three, "pc_fence", ordinal=0, fenced=False, **KILLED)
        three.whole()
        died += to_the_end(three, "pc_hibernate", **KILLED)
        assert not three.get("pods")["items"]
        died += to_the_end(three, "pc_hibernate", state="awake", **KILLED)
    print(f"killed {len(died)} times")
    assert len(died) > 10 and three.passes("deploy").changed == 0
