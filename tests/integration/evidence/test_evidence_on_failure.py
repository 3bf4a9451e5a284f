# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failed deployment or upgrade collects a support bundle before any rollback or repair.

The final error message still starts with the original failure.
"""

from __future__ import annotations

import json
import pathlib
import typing as t

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object
from tests.integration.support.playbooks.evidence_archive import read_archive
from tests.integration.support.services.admission import reject_pods
from tests.support.phrases import Phrase

IMAGE_PREFIX = "robustmq/placement-center:"
BROKEN_IMAGE = IMAGE_PREFIX + "0.4.2-exit-at-start"
SHORT_TIMEOUTS: Object = {"pc_stable_seconds": 1, "pc_wait_patience": 5, "pc_step_timeout": 90}


def read_pod_versions(cluster: Cluster) -> list[str]:
    pods = cluster.get("pods", "")["items"]
    return sorted(pod["spec"]["containers"][0]["image"].removeprefix(IMAGE_PREFIX) for pod in pods)


def get_final_error(run: t.Any) -> str:
    """Assert that the playbook failed, and return the message of its last failed task."""
    assert run.exit_code != 0, run.output
    return str([task for task in run.tasks if task["failed"]][-1]["msg"])


def list_archives(folder: pathlib.Path) -> list[pathlib.Path]:
    return sorted(folder.glob("*.tar.gz"))


@pytest.mark.long
def test_a_failed_deploy_upgrade_or_rollback_collects_a_support_bundle(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    check_failed_first_deployment(cluster, tmp_path)
    assert cluster.play("deploy", pc_image=IMAGE_PREFIX + "0.3.0").exit_code == 0
    check_bundle_is_collected_before_rollback(cluster, tmp_path)
    check_unwritable_and_disabled_bundle(cluster, tmp_path)
    check_failed_update_by_deploy(cluster, tmp_path)
    # Only the real pods have this label, so the dry run before a restart passes.
    with reject_pods(cluster.namespace, "'apps.kubernetes.io/pod-index' in object.metadata.labels"):
        check_failed_rollback(cluster, tmp_path)


def check_failed_first_deployment(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    run = cluster.play(
        "deploy",
        pc_image=BROKEN_IMAGE,
        pc_evidence_dest=str(tmp_path / "first"),
        pc_network_policy=False,  # its test would fail before a member exists
        **SHORT_TIMEOUTS,
    )
    (archive,) = list_archives(tmp_path / "first")
    assert get_final_error(run).startswith(run.failure()["msg"]) and get_final_error(run).endswith(
        str(archive)
    ), run.output


def check_bundle_is_collected_before_rollback(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    run = cluster.play(
        "upgrade",
        quick=False,
        pc_image=BROKEN_IMAGE,
        pc_order="ordinal",
        pc_on_failure="rollback",
        pc_evidence_dest=str(tmp_path / "made"),
        **SHORT_TIMEOUTS,
    )
    (archive,) = list_archives(tmp_path / "made")
    step_result = run.last_result("pc_partition_step")
    assert get_final_error(run).startswith(step_result["msg"]) and get_final_error(run).endswith(
        str(archive)
    ), run.output
    assert Phrase.ROLLED_BACK in get_final_error(run) and read_pod_versions(cluster) == ["0.3.0"] * 3
    files = read_archive(str(archive))
    receipt = json.loads(next(iter(json.loads(files["receipts.json"]).values())))
    assert receipt["state"] == "held" and receipt["reason"] == step_result["reason"] == "pod_crashing"
    assert "health.json" in files and f"logs/{NAME}-2/{NAME}.previous.log" in files, (
        "the bundle must contain the log of the pod that the rollback deletes"
    )
    assert BROKEN_IMAGE in files["objects/pods.json"].decode()


def check_unwritable_and_disabled_bundle(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    """Check that a missing support bundle changes neither the error nor the rollback."""
    (tmp_path / "file").write_text("")
    unwritable_dest = str(tmp_path / "file" / "below")
    run = cluster.play(
        "upgrade",
        quick=False,
        pc_image=BROKEN_IMAGE,
        pc_on_failure="rollback",
        pc_evidence_dest=unwritable_dest,
        **SHORT_TIMEOUTS,
    )
    message = get_final_error(run)
    assert message.startswith(run.last_result("pc_partition_step")["msg"]), run.output
    assert Phrase.NO_EVIDENCE in message and read_pod_versions(cluster) == ["0.3.0"] * 3, (
        "the rollback must run even without a support bundle"
    )
    disabled_run = cluster.play(
        "upgrade",
        quick=False,
        pc_image=BROKEN_IMAGE,
        pc_evidence=False,
        pc_evidence_dest=str(tmp_path / "off"),
        **SHORT_TIMEOUTS,
    )
    assert get_final_error(disabled_run) == disabled_run.last_result("pc_partition_step")[
        "msg"
    ] and not list_archives(tmp_path / "off")
    assert cluster.play("rollback", quick=False, **SHORT_TIMEOUTS).exit_code == 0


def check_failed_update_by_deploy(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    cluster.env["XDG_STATE_HOME"] = str(tmp_path / "state")
    run = cluster.play("deploy", pc_image=BROKEN_IMAGE, pc_wait_patience=5)
    (archive,) = list_archives(tmp_path / "state/robustmq-placement-center/evidence")
    assert get_final_error(run).startswith(run.last_result("pc_partition_step")["msg"]) and get_final_error(
        run
    ).endswith(str(archive)), run.output
    assert cluster.play("rollback", quick=False, **SHORT_TIMEOUTS).exit_code == 0


def check_failed_rollback(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    variables: Object = {**SHORT_TIMEOUTS, "pc_step_timeout": 15, "pc_evidence_dest": str(tmp_path / "both")}
    upgrade_run = cluster.play(
        "upgrade",
        quick=False,
        pc_image=IMAGE_PREFIX + "0.4.0",
        pc_on_failure="rollback",
        pc_bring_image=False,
        **variables,
    )
    (archive,) = list_archives(tmp_path / "both")
    upgrade_message, rollback_message = (
        upgrade_run.last_result("pc_partition_step")["msg"],
        upgrade_run.last_result("pc_rollback")["msg"],
    )
    assert get_final_error(upgrade_run).startswith(upgrade_message) and get_final_error(upgrade_run).endswith(
        str(archive)
    ), upgrade_run.output
    assert rollback_message in get_final_error(upgrade_run).removeprefix(upgrade_message), upgrade_run.output
    rollback_run = cluster.play(
        "rollback", quick=False, **{**variables, "pc_evidence_dest": str(tmp_path / "back")}
    )
    (archive,) = list_archives(tmp_path / "back")
    assert get_final_error(rollback_run).startswith(rollback_run.last_result("pc_rollback")["msg"]), (
        rollback_run.output
    )
    assert get_final_error(rollback_run).endswith(str(archive)), rollback_run.output
