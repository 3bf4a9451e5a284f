# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One member is fenced and comes back, all members stop and wake, and a resize stops no member."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.playbooks.call_health import get_reason_codes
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


def check_hibernate_and_wake_lose_no_writes(members: RealCluster) -> None:
    policy = members.get("networkpolicy", NAME)["spec"]
    with expect_no_lost_writes(members):
        run = run_successfully(members, "hibernate")
        assert run.last_result("pc_backup")["id"] and not members.get("pods")["items"]
        assert (
            get_reason_codes(members.probe_health()) == {"asleep"}
            and run_successfully(members, "hibernate").changed == 0
        )
        assert run_expecting_refusal(members, "deploy") == "asleep"
        print(run.output, run_successfully(members, "wake").output)
    assert (
        members.get("networkpolicy", NAME)["spec"] == policy
        and members.play_successfully("deploy").changed == 0
    )


def check_fenced_member_is_readable_and_returns_intact(members: RealCluster) -> None:
    ordinal = list_followers(members)[-1]
    old_volume = read_pv_name(members, ordinal)
    print(run_successfully(members, "fence", pc_ordinal=ordinal).output)
    exec_in_fence_pod = ("exec", f"{NAME}-fence", "-n", members.namespace, "--", "/bin/sh", "-c")
    assert "/source/*" not in kubectl(*exec_in_fence_pod, "echo /source/*")
    assert "not written" in kubectl(*exec_in_fence_pod, "(echo > /source/mine) || echo not written")
    assert "member_fenced" in get_reason_codes(members.probe_health())
    assert run_successfully(members, "fence", pc_ordinal=ordinal).changed == 0
    assert (
        run_expecting_refusal(
            members, "fence", pc_ordinal=members.ordinals[0] if ordinal != members.ordinals[0] else 2
        )
        == "member_fenced"
    )

    missed_writes = write_past_log_retention(members)
    print(run_successfully(members, "fence", pc_ordinal=ordinal, pc_fence=False).output)
    assert count_missing_values(members, missed_writes) == {} and not members.find("pod", f"{NAME}-fence")
    assert (read_pv_name(members, ordinal) != old_volume) == (members.profile == "v0_4"), (
        "only v0_4 needs a volume copy, because its raft log no longer has the missed entries"
    )


def check_resize_restarts_no_member(members: RealCluster) -> None:
    before = list_pod_restarts(members)
    with expect_no_lost_writes(members):
        run = run_successfully(members, "upgrade", pc_resources=build_resources("30m"))
    print(run.output)
    resources = [pod["status"]["containerStatuses"][0]["resources"] for pod in members.list_member_pods()]
    assert {(each["requests"]["cpu"], each["limits"]["memory"]) for each in resources} == {("30m", "1100Mi")}
    assert list_pod_restarts(members) == before and (
        read_partition(members),
        read_annotation(members, "state"),
    ) == (0, "done")
    assert members.play_successfully("deploy", pc_resources=build_resources("30m")).changed == 0


@pytest.mark.long
@pytest.mark.parametrize("profile", PROFILES)
def test_fence_hibernate_wake_and_resize_lose_no_write(cluster: Cluster, profile: str) -> None:
    members = deploy_generation(cluster, profile, pc_log_hold=False)  # so that the fenced member needs a copy
    # The fence comes first, because after a wake every member may lead a raft group.
    check_fenced_member_is_readable_and_returns_intact(members)
    check_hibernate_and_wake_lose_no_writes(members)
    check_resize_restarts_no_member(members)


@pytest.mark.core
def test_documented_roles_are_enough_for_scale_fence_hibernate_and_recover(
    cluster: Cluster, operator: Callable[..., Operator]
) -> None:
    account = operator("operator")
    members = deploy_generation(cluster, "contract", pc_replicas=1)
    account_variables = {
        "pc_kubeconfig": str(account.kubeconfig),
        "pc_stable_seconds": 0,
        "pc_wait_patience": 15,
    }
    with expect_no_lost_writes(members):
        run_successfully(members, "scale", pc_replicas=3, **account_variables)
        run_successfully(members, "fence", pc_ordinal=2, **account_variables)
        run_successfully(members, "fence", pc_ordinal=2, pc_fence=False, **account_variables)
        run_successfully(members, "hibernate", pc_backup_first=False, **account_variables)
        delete_member_volumes(members, 0)
        assert run_expecting_refusal(members, "wake", **account_variables) == "volume_changed"
        run_successfully(members, "recover", pc_confirm=NAME, **account_variables)
    assert_member_count(members, 3)


@pytest.mark.long
def test_fence_hibernate_and_wake_resume_after_a_kill_at_every_action(cluster: Cluster) -> None:
    """The leader is fenced first, so that the member that stops last does not have the lowest ordinal."""
    members = deploy_generation(cluster, "contract")
    with expect_no_lost_writes(members):
        kill_points = rerun_until_complete(members, "pc_fence", ordinal=0, **KILLED_RUN_OPTIONS)
        kill_points += rerun_until_complete(
            members, "pc_fence", ordinal=0, fenced=False, **KILLED_RUN_OPTIONS
        )
        assert members.get("pdb", NAME)["spec"]["maxUnavailable"] == 1
        members.wait_until_healthy()
        kill_points += rerun_until_complete(members, "pc_hibernate", **KILLED_RUN_OPTIONS)
        assert members.get("pdb", NAME)["spec"]["maxUnavailable"] == 1
        assert not members.get("pods")["items"]
        kill_points += rerun_until_complete(members, "pc_hibernate", state="awake", **KILLED_RUN_OPTIONS)
        assert members.get("pdb", NAME)["spec"]["maxUnavailable"] == 1
    print(f"killed {len(kill_points)} times")
    assert len(kill_points) > 10 and members.play_successfully("deploy").changed == 0
