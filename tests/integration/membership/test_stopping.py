# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One member is fenced and comes back, all members stop and wake, and a resize stops no member."""

from __future__ import annotations

import typing as t

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.playbooks.call_health import reason_codes
from tests.integration.support.playbooks.killed_runs import rerun_until_complete
from tests.integration.support.playbooks.upgrade_runs import read_annotation, read_partition
from tests.real.support.members import RealCluster
from tests.real.support.missing_records import count_missing_values, list_followers

from .support import (
    KILLED_RUN_OPTIONS,
    PROFILES,
    assert_member_count,
    build_resources,
    delete_member_volumes,
    deploy_generation,
    expect_no_lost_writes,
    list_pod_restarts,
    read_pv_name,
    run_expecting_refusal,
    run_successfully,
    write_past_log_retention,
)


def check_hibernate_and_wake_lose_no_writes(three: RealCluster) -> None:
    policy = three.get("networkpolicy", NAME)["spec"]
    with expect_no_lost_writes(three):
        run = run_successfully(three, "hibernate")
        assert run.last_result("pc_backup")["id"] and not three.get("pods")["items"]
        assert (
            reason_codes(three.probe_health()) == {"asleep"}
            and run_successfully(three, "hibernate").changed == 0
        )
        assert run_expecting_refusal(three, "deploy") == "asleep"
        print(run.output, run_successfully(three, "wake").output)
    assert (
        three.get("networkpolicy", NAME)["spec"] == policy and three.play_successfully("deploy").changed == 0
    )


def check_fenced_member_is_readable_and_returns_intact(three: RealCluster) -> None:
    ordinal = list_followers(three)[-1]
    own = read_pv_name(three, ordinal)
    print(run_successfully(three, "fence", pc_ordinal=ordinal).output)
    reader = ("exec", f"{NAME}-fence", "-n", three.namespace, "--", "/bin/sh", "-c")
    assert "/source/*" not in kubectl(*reader, "echo /source/*")
    assert "not written" in kubectl(*reader, "(echo > /source/mine) || echo not written")
    assert "member_fenced" in reason_codes(three.probe_health())
    assert run_successfully(three, "fence", pc_ordinal=ordinal).changed == 0
    assert (
        run_expecting_refusal(
            three, "fence", pc_ordinal=three.ordinals[0] if ordinal != three.ordinals[0] else 2
        )
        == "member_fenced"
    )

    missed = write_past_log_retention(three)
    print(run_successfully(three, "fence", pc_ordinal=ordinal, pc_fence=False).output)
    assert count_missing_values(three, missed) == {} and not three.find("pod", f"{NAME}-fence")
    assert (read_pv_name(three, ordinal) != own) == (three.profile == "v0_4"), (
        "a copy where the log has passed"
    )


def check_resize_restarts_no_member(three: RealCluster) -> None:
    before = list_pod_restarts(three)
    with expect_no_lost_writes(three):
        run = run_successfully(three, "upgrade", pc_resources=build_resources("30m"))
    print(run.output)
    has = [pod["status"]["containerStatuses"][0]["resources"] for pod in three.list_member_pods()]
    assert {(each["requests"]["cpu"], each["limits"]["memory"]) for each in has} == {("30m", "1100Mi")}
    assert list_pod_restarts(three) == before and (
        read_partition(three),
        read_annotation(three, "state"),
    ) == (0, "done")
    assert three.play_successfully("deploy", pc_resources=build_resources("30m")).changed == 0


@pytest.mark.long
@pytest.mark.parametrize("profile", PROFILES)
def test_a_cluster_is_fenced_hibernated_and_resized(cluster: Cluster, profile: str) -> None:
    three = deploy_generation(cluster, profile, pc_log_hold=False)  # so that the fenced member needs a copy
    # The fence comes first, because after a wake every member may lead a raft group.
    check_fenced_member_is_readable_and_returns_intact(three)
    check_hibernate_and_wake_lose_no_writes(three)
    check_resize_restarts_no_member(three)


@pytest.mark.core
def test_the_documented_rights_do_for_all_that_comes_and_goes(
    cluster: Cluster, operator: t.Callable[..., Operator]
) -> None:
    account = operator("observe", "replace_member", "membership")
    one = deploy_generation(cluster, "contract", pc_replicas=1)
    login = {"pc_kubeconfig": str(account.kubeconfig), "pc_stable_seconds": 0, "pc_wait_patience": 15}
    with expect_no_lost_writes(one):
        run_successfully(one, "scale", pc_replicas=3, **login)
        run_successfully(one, "fence", pc_ordinal=2, **login)
        run_successfully(one, "fence", pc_ordinal=2, pc_fence=False, **login)
        run_successfully(one, "hibernate", pc_backup_first=False, **login)
        delete_member_volumes(one, 0)
        assert run_expecting_refusal(one, "wake", **login) == "volume_changed"
        run_successfully(one, "recover", pc_confirm=NAME, **login)
    assert_member_count(one, 3)


@pytest.mark.long
def test_each_is_killed_at_every_action(cluster: Cluster) -> None:
    """The leader is fenced first, so that another than the lowest ordinal stops last."""
    three = deploy_generation(cluster, "contract")
    with expect_no_lost_writes(three):
        died = rerun_until_complete(three, "pc_fence", ordinal=0, **KILLED_RUN_OPTIONS)
        died += rerun_until_complete(three, "pc_fence", ordinal=0, fenced=False, **KILLED_RUN_OPTIONS)
        assert three.get("pdb", NAME)["spec"]["maxUnavailable"] == 1
        three.wait_until_healthy()
        died += rerun_until_complete(three, "pc_hibernate", **KILLED_RUN_OPTIONS)
        assert three.get("pdb", NAME)["spec"]["maxUnavailable"] == 1
        assert not three.get("pods")["items"]
        died += rerun_until_complete(three, "pc_hibernate", state="awake", **KILLED_RUN_OPTIONS)
        assert three.get("pdb", NAME)["spec"]["maxUnavailable"] == 1
    print(f"killed {len(died)} times")
    assert len(died) > 10 and three.play_successfully("deploy").changed == 0
