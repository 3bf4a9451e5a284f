# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment or an update that fails leaves an archive of what explains it, made before anything is put
right; its own reason stays the first.
"""

from __future__ import annotations

import json
import pathlib
import typing as t

import pytest

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.playbooks.evidence_archive import read_archive
from tests.phrases import Phrase

IMAGE = "robustmq/placement-center:"
BROKEN = IMAGE + "0.4.2-exit-at-start"
SOON: Object = {"pc_stable_seconds": 1, "pc_wait_patience": 5, "pc_step_timeout": 90}


def images(cluster: Cluster) -> list[str]:
    pods = cluster.get("pods", "")["items"]
    return sorted(p["spec"]["containers"][0]["image"].removeprefix(IMAGE) for p in pods)


def ended(run: t.Any) -> str:
    """The message that ends the play."""
    assert run.exit_code != 0, run.output
    return str([task for task in run.tasks if task["failed"]][-1]["msg"])


def archives(folder: pathlib.Path) -> list[pathlib.Path]:
    return sorted(folder.glob("*.tar.gz"))


@pytest.mark.long
def test_a_failed_deploy_upgrade_or_rollback_collects_a_support_bundle(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    check_failed_first_deployment(cluster, tmp_path)
    assert cluster.play("deploy", pc_image=IMAGE + "0.3.0").exit_code == 0
    check_bundle_is_collected_before_rollback(cluster, tmp_path)
    check_unwritable_and_disabled_bundle(cluster, tmp_path)
    check_failed_update_by_deploy(cluster, tmp_path)
    check_failed_rollback(cluster, tmp_path)


def check_failed_first_deployment(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    first = cluster.play("deploy", pc_image=BROKEN, pc_evidence_dest=str(tmp_path / "first"), **SOON)
    (archive,) = archives(tmp_path / "first")
    assert ended(first).startswith(first.failure()["msg"]) and ended(first).endswith(str(archive)), (
        first.output
    )


def check_bundle_is_collected_before_rollback(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    run = cluster.play(
        "upgrade",
        quick=False,
        pc_image=BROKEN,
        pc_order="ordinal",
        pc_on_failure="rollback",
        pc_evidence_dest=str(tmp_path / "made"),
        **SOON,
    )
    (archive,) = archives(tmp_path / "made")
    held = run.last_result("pc_partition_step")
    assert ended(run).startswith(held["msg"]) and ended(run).endswith(str(archive)), run.output
    assert Phrase.ROLLED_BACK in ended(run) and images(cluster) == ["0.3.0"] * 3
    files = read_archive(str(archive))
    receipt = json.loads(next(iter(json.loads(files["receipts.json"]).values())))
    assert receipt["state"] == "held" and receipt["reason"] == held["reason"] == "pod_crashing"
    assert "health.json" in files and f"logs/{NAME}-2/{NAME}.previous.log" in files, (
        "the log of the pod that the way back removes"
    )
    assert BROKEN in files["objects/pods.json"].decode()


def check_unwritable_and_disabled_bundle(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    """Check that a missing support bundle changes neither the error nor the rollback."""
    (tmp_path / "file").write_text("")
    nowhere = str(tmp_path / "file" / "below")
    run = cluster.play(
        "upgrade", quick=False, pc_image=BROKEN, pc_on_failure="rollback", pc_evidence_dest=nowhere, **SOON
    )
    message = ended(run)
    assert message.startswith(run.last_result("pc_partition_step")["msg"]), run.output
    assert Phrase.NO_EVIDENCE in message and images(cluster) == ["0.3.0"] * 3, (
        "the way back is taken all the same"
    )
    off = cluster.play(
        "upgrade",
        quick=False,
        pc_image=BROKEN,
        pc_evidence=False,
        pc_evidence_dest=str(tmp_path / "off"),
        **SOON,
    )
    assert ended(off) == off.last_result("pc_partition_step")["msg"] and not archives(tmp_path / "off")
    assert cluster.play("rollback", quick=False, **SOON).exit_code == 0


def check_failed_update_by_deploy(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    cluster.env["XDG_STATE_HOME"] = str(tmp_path / "state")
    broken = cluster.play("deploy", pc_image=BROKEN, pc_wait_patience=5)
    (archive,) = archives(tmp_path / "state/robustmq-placement-center/evidence")
    assert ended(broken).startswith(broken.last_result("pc_partition_step")["msg"]) and ended(
        broken
    ).endswith(str(archive)), broken.output
    assert cluster.play("rollback", quick=False, **SOON).exit_code == 0


def check_failed_rollback(cluster: Cluster, tmp_path: pathlib.Path) -> None:
    hold_at_nothing(cluster)
    given: Object = {**SOON, "pc_step_timeout": 15, "pc_evidence_dest": str(tmp_path / "both")}
    both = cluster.play(
        "upgrade",
        quick=False,
        pc_image=IMAGE + "0.4.0",
        pc_on_failure="rollback",
        pc_bring_image=False,
        **given,
    )
    (archive,) = archives(tmp_path / "both")
    first, second = both.last_result("pc_partition_step")["msg"], both.last_result("pc_rollback")["msg"]
    assert ended(both).startswith(first) and ended(both).endswith(str(archive)), both.output
    assert second in ended(both).removeprefix(first), both.output
    back = cluster.play("rollback", quick=False, **{**given, "pc_evidence_dest": str(tmp_path / "back")})
    (archive,) = archives(tmp_path / "back")
    assert ended(back).startswith(back.last_result("pc_rollback")["msg"]), back.output
    assert ended(back).endswith(str(archive)), back.output


def hold_at_nothing(cluster: Cluster) -> None:
    """No pod is made any more, so that nobody comes back."""
    spec = {"hard": {"pods": "0"}}
    quota = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "none"}, "spec": spec}
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=json.dumps(quota))
