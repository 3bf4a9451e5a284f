# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new memory limit or configuration reaches members that crash, even if the cluster has no quorum."""

from __future__ import annotations

import pytest

from tests.integration.membership.support import (
    KILLED_RUN_OPTIONS,
    deploy_generation,
    expect_no_lost_writes,
    run_successfully,
)
from tests.integration.support.cluster import NAME, Cluster
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.crashes import (
    HAS_OLD_LIMIT,
    MORE_MEMORY,
    TOO_LITTLE_MEMORY,
    UNREADABLE_CONFIG,
    break_new_pods,
    crash_members,
    list_memory_limits,
)
from tests.integration.support.playbooks.killed_runs import run_until_killed
from tests.integration.support.playbooks.upgrade_runs import IMAGE_PREFIX, read_annotation, read_pod_uid
from tests.support.messages import mentions

pytestmark = pytest.mark.long


def test_upgrade_raises_the_memory_limit_of_a_crashed_majority_first_and_resumes_after_kills(
    cluster: Cluster,
) -> None:
    members = deploy_generation(cluster, "contract")
    with expect_no_lost_writes(members), break_new_pods(members, HAS_OLD_LIMIT, TOO_LITTLE_MEMORY):
        crash_members(members, 1, 2)
        assert members.find("pod", f"{NAME}-2") == {}, "OrderedReady creates no pod above the crashed member"
        survivor_uid = read_pod_uid(members, 0)
        generation = members.get("statefulset", NAME)["metadata"]["generation"]

        failure = members.play("upgrade", pc_resources=MORE_MEMORY, pc_image=f"{IMAGE_PREFIX}0.4.1").failure()
        assert mentions(failure["hint"], f"pc_image={members.server.image}"), failure
        plan = run_successfully(members, "upgrade", "--check", pc_resources=MORE_MEMORY).last_result(
            "pc_stage"
        )
        assert plan["changed"] and plan["plan"]["members"][-1]["ordinal"] == 0
        assert members.get("statefulset", NAME)["metadata"]["generation"] == generation

        staged = members.run_module("pc_stage", resources=MORE_MEMORY)
        assert staged["changed"], staged
        kill_points: list[str] = []
        while write := run_until_killed(
            members,
            "pc_partition_step",
            kill_points,
            to="all",
            in_place=False,
            kill_kinds=(),  # kill only the repair, not the rolling update that then restarts the survivor
            **{**KILLED_RUN_OPTIONS, "wait_patience": 30},
        ):
            kill_points.append(write)
            assert read_pod_uid(members, 0) == survivor_uid
        assert any(write.startswith("Delete") for write in kill_points), kill_points
        assert list_memory_limits(members) == ["2Gi"] * 3 and read_annotation(members, "state") == "done"
    assert run_successfully(members, "upgrade", pc_resources=MORE_MEMORY).changed == 0


def test_deploy_gives_a_corrected_configuration_to_members_that_are_all_down(cluster: Cluster) -> None:
    members = deploy_generation(cluster, "v0_4")
    volumes = members.get("statefulset", NAME)["spec"]["template"]["spec"]["volumes"]
    config_map = next(volume["configMap"]["name"] for volume in volumes if "configMap" in volume)
    has_old_config = f'object.spec.volumes.exists(v, has(v.configMap) && v.configMap.name == "{config_map}")'
    with expect_no_lost_writes(members), break_new_pods(members, has_old_config, UNREADABLE_CONFIG):
        crash_members(members, *members.ordinals)
        crash = wait_until(
            lambda: [
                reason for reason in members.probe_health()["reasons"] if reason["code"] == "pod_crashing"
            ],
            seconds=120,
        )[0]
        assert mentions(crash["next"], "OOMKilled", "pc_resources", "pc_config")

        run = members.play_successfully("deploy", pc_log_level="debug")
        print(run.output)
    assert (
        members.wait_until_healthy()
        and members.play_successfully("deploy", pc_log_level="debug").changed == 0
    )
