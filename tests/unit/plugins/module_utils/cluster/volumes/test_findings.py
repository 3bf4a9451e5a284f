# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evaluating a StatefulSet's PVCs. Each fault has its reason code, and an unknown fact never passes."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable
from dataclasses import replace

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Pvc,
    PvcMount,
    Reason,
    VolumeUsage,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import parse_pvc_ordinal
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import (
    findings as volumes_findings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.model import (
    PersistentVolumeView,
    PvcTemplate,
    StatefulSetStorageView,
    StorageClassView,
    StorageObservation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.pvc_findings import (
    build_pvc_bindings_annotation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.pvc_check import report
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import PvcBinding
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import format_pvc_name
from ansible_collections.robustmq.placement_center.plugins.modules import pc_pvc_check
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import are_distinct, mentions

MODES = frozenset({"ReadWriteOnce", "Filesystem"})
DATA_TEMPLATE = PvcTemplate("data", "1Gi", "ssd", MODES)
RECORD = build_pvc_bindings_annotation(
    {}, {f"data-pc-{o}": PvcBinding(f"uid-data-pc-{o}", f"pv-data-pc-{o}") for o in range(3)}
)
STORAGE_STATEFULSET = StatefulSetStorageView(
    "pc",
    range(3),
    (DATA_TEMPLATE,),
    {"app": "robustmq"},
    frozenset({"set", "pod-0", "pod-1", "pod-2"}),
    annotations=RECORD,
)
GIB = 1 << 30
NOW = 1767225600.0  # 2026-01-01
HALF_FULL = VolumeUsage(GIB, GIB // 2, 1000, 900, "2026-01-01T00:00:00Z")
FORBIDDEN = Reason("forbidden", "could not get it: forbidden")
MIN_FREE_PERCENT = 10


def build_member_pvc(ordinal: int, **other: t.Any) -> Pvc:
    name = f"data-pc-{ordinal}"
    fields: dict[str, t.Any] = {
        "name": name,
        "ordinal": ordinal,
        "uid": f"uid-{name}",
        "phase": "Bound",
        "requested_size": "1Gi",
        "capacity": "1Gi",
        "storage_class": "ssd",
        "modes": MODES,
        "volume": f"pv-{name}",
        "labels": {"app": "robustmq"},
        "mounts": (PvcMount(f"pc-{ordinal}", "node", ordinal),),
        "usage": HALF_FULL,
    }
    return Pvc(**{**fields, **other})


def build_storage_observation(*pvcs: Pvc, **other: t.Any) -> StorageObservation:
    """Return the storage of three members with healthy PVCs.

    Each given PVC replaces the PVC of the same name, or is added.
    """
    by_name = {c.name: c for c in (*(build_member_pvc(o) for o in range(3)), *pvcs)}
    fields: dict[str, t.Any] = {
        "pvcs": by_name,
        "volumes": {
            c.volume: PersistentVolumeView("Bound", "Retain", "ebs", c.uid) for c in by_name.values()
        },
        "storage_classes": {"ssd": StorageClassView("ebs", True, True)},
        "snapshot_drivers": frozenset({"ebs"}),
    }
    return StorageObservation(NOW, 1, 1, **{"sts": STORAGE_STATEFULSET, **fields, **other})


def list_codes(findings: Iterable[Reason]) -> list[str]:
    return sorted(f.code for f in findings)


def with_volume(**other: t.Any) -> StorageObservation:
    healthy = build_storage_observation()
    return replace(
        healthy,
        volumes={
            **healthy.volumes,
            "pv-data-pc-1": replace(PersistentVolumeView("Bound", "Retain", "ebs", "uid-data-pc-1"), **other),
        },
    )


def build_storage_without(field: str, key: str) -> StorageObservation:
    healthy = build_storage_observation()
    return replace(healthy, **{field: {k: v for k, v in getattr(healthy, field).items() if k != key}})


def with_usage(usage: VolumeUsage | Reason | None, *ordinals: int) -> StorageObservation:
    """Return the storage with this usage on the PVCs of these ordinals (default: ordinal 1)."""
    return build_storage_observation(*(build_member_pvc(o, usage=usage) for o in ordinals or (1,)))


FAILURE_CASES: list[tuple[str, StorageObservation, list[str]]] = [
    ("nothing is wrong", build_storage_observation(), []),
    ("no StatefulSet", build_storage_observation(sts=None), ["set_missing"]),
    (
        "no members",
        build_storage_observation(sts=replace(STORAGE_STATEFULSET, ordinals=range(0))),
        ["no_members"],
    ),
    (
        "no volumeClaimTemplate",
        build_storage_observation(sts=replace(STORAGE_STATEFULSET, pvc_templates=())),
        ["no_claim_template"],
    ),
    (
        "no container mounts the PVC",
        build_storage_observation(
            sts=replace(STORAGE_STATEFULSET, pvc_templates=(replace(DATA_TEMPLATE, is_mounted=False),))
        ),
        ["claim_unused"],
    ),
    ("a PVC is missing", build_storage_without("pvcs", "data-pc-1"), ["claim_missing"]),
    (
        "a PVC is pending",
        build_storage_observation(build_member_pvc(1, phase="Pending", volume="", capacity="")),
        ["claim_pending"],
    ),
    ("an unknown phase", build_storage_observation(build_member_pvc(1, phase="Unknown")), ["claim_pending"]),
    (
        "a PVC has lost its volume",
        build_storage_observation(build_member_pvc(1, phase="Lost")),
        ["claim_lost"],
    ),
    ("the volume does not exist", build_storage_without("volumes", "pv-data-pc-1"), ["claim_lost"]),
    ("the volume has failed", with_volume(phase="Failed"), ["claim_lost"]),
    ("the volume is bound to another PVC", with_volume(pvc_uid="other"), ["claim_lost"]),
    ("the volume is being deleted", with_volume(terminating=True), ["claim_terminating"]),
    (
        "the PVC is being deleted",
        build_storage_observation(build_member_pvc(1, terminating=True)),
        ["claim_terminating"],
    ),
    ("too small", build_storage_observation(build_member_pvc(1, requested_size="500Mi")), ["claim_size"]),
    (
        "the same size in another unit",
        build_storage_observation(build_member_pvc(1, requested_size="1024Mi")),
        [],
    ),
    (
        "another StorageClass",
        build_storage_observation(
            build_member_pvc(1, storage_class="slow"),
            storage_classes={
                "ssd": StorageClassView("ebs", True, True),
                "slow": StorageClassView("ebs", True, True),
            },
        ),
        ["claim_class"],
    ),
    ("no StorageClass", build_storage_observation(build_member_pvc(1, storage_class="")), ["claim_class"]),
    (
        "the template names no StorageClass",
        build_storage_observation(
            sts=replace(STORAGE_STATEFULSET, pvc_templates=(replace(DATA_TEMPLATE, storage_class=None),))
        ),
        [],
    ),
    (
        "another access mode",
        build_storage_observation(build_member_pvc(1, modes=frozenset({"ReadWriteMany", "Filesystem"}))),
        ["claim_mode"],
    ),
    (
        "a block device",
        build_storage_observation(build_member_pvc(1, modes=frozenset({"ReadWriteOnce", "Block"}))),
        ["claim_mode"],
    ),
    (
        "created for another StatefulSet",
        build_storage_observation(build_member_pvc(1, labels={"app": "other"})),
        ["claim_foreign"],
    ),
    ("created by hand, without labels", build_storage_observation(build_member_pvc(1, labels={})), []),
    (
        "owned by an unrelated object",
        build_storage_observation(build_member_pvc(1, owners={"x": "Backup b"})),
        ["claim_foreign"],
    ),
    (
        "owned by the StatefulSet",
        build_storage_observation(build_member_pvc(1, owners={"set": "StatefulSet pc"})),
        [],
    ),
    (
        "owned by its pod, which was scaled in",
        build_storage_observation(build_member_pvc(1, owners={"pod-1": "Pod pc-1"})),
        [],
    ),
    (
        "also mounted by an unrelated pod",
        build_storage_observation(
            build_member_pvc(1, mounts=(*build_member_pvc(1).mounts, PvcMount("job", "node", None)))
        ),
        ["claim_shared"],
    ),
    (
        "mounted by another member",
        build_storage_observation(build_member_pvc(1, mounts=(PvcMount("pc-2", "node", 2),))),
        ["claim_shared"],
    ),
    (
        "resizing",
        build_storage_observation(build_member_pvc(1, conditions={"Resizing": ""})),
        ["resize_pending"],
    ),
    (
        "file system resize pending",
        build_storage_observation(
            build_member_pvc(1, conditions={"FileSystemResizePending": "waits for the pod"})
        ),
        ["resize_pending"],
    ),
    (
        "resize requested but not started",
        build_storage_observation(build_member_pvc(1, requested_size="2Gi")),
        ["resize_pending"],
    ),
    ("capacity unknown", build_storage_observation(build_member_pvc(1, capacity="")), ["resize_pending"]),
    (
        "node resize pending",
        build_storage_observation(build_member_pvc(1, resize_status="NodeResizePending")),
        ["resize_pending"],
    ),
    (
        "resize infeasible",
        build_storage_observation(build_member_pvc(1, resize_status="ControllerResizeInfeasible")),
        ["resize_failed"],
    ),
    (
        "resize failed",
        build_storage_observation(build_member_pvc(1, conditions={"ControllerResizeError": "no room"})),
        ["resize_failed"],
    ),
    (
        "an unrelated condition",
        build_storage_observation(build_member_pvc(1, conditions={"ModifyingVolume": ""})),
        [],
    ),
    ("short of bytes", with_usage(HALF_FULL._replace(free_bytes=GIB // 11)), ["volume_full"]),
    ("short of inodes", with_usage(HALF_FULL._replace(inodes_free=99)), ["volume_full"]),
    ("just enough", with_usage(HALF_FULL._replace(inodes_free=100)), []),
    ("the file system counts no inodes", with_usage(HALF_FULL._replace(inodes=0, inodes_free=0)), []),
    (
        "a file system of no size",
        with_usage(HALF_FULL._replace(capacity_bytes=0, free_bytes=0, inodes=0, inodes_free=0)),
        ["volume_full"],
    ),
    (
        "not measured for a quarter of an hour",
        replace(build_storage_observation(), observed_at=NOW + 901),
        ["free_space_unknown"] * 3,
    ),
    ("measured at an unknown time", with_usage(HALF_FULL._replace(measured_at="")), ["free_space_unknown"]),
    ("statistics are forbidden", with_usage(FORBIDDEN), ["free_space_unknown"]),
    ("not measured yet", with_usage(None), ["free_space_unknown"]),
    (
        "volumes are forbidden",
        build_storage_observation(volumes=dict.fromkeys(build_storage_observation().volumes, FORBIDDEN)),
        ["forbidden"] * 3,
    ),
    (
        "the StorageClass is forbidden",
        build_storage_observation(storage_classes={"ssd": FORBIDDEN}),
        ["forbidden"],
    ),
    ("snapshot classes are forbidden", build_storage_observation(snapshot_drivers=FORBIDDEN), ["forbidden"]),
    ("pods are forbidden", build_storage_observation(read_failures=(FORBIDDEN,)), ["forbidden"]),
]


@pytest.mark.parametrize(
    "storage, expected", [c[1:] for c in FAILURE_CASES], ids=[c[0] for c in FAILURE_CASES]
)
def test_pvc_check_reports_each_fault_with_its_reason_code(
    storage: StorageObservation, expected: list[str]
) -> None:
    assert list_codes(volumes_findings.evaluate_pvcs(storage, MIN_FREE_PERCENT).reasons) == expected


WARNING_CASES: list[tuple[str, StorageObservation, list[str]]] = [
    (
        "the PVCs are not recorded",
        build_storage_observation(sts=replace(STORAGE_STATEFULSET, annotations={})),
        ["claim_unknown"],
    ),
    ("no warning", build_storage_observation(), []),
    ("the volume is deleted with the PVC", with_volume(reclaim_policy="Delete"), ["reclaim_delete"]),
    (
        "the StatefulSet deletes its PVCs",
        build_storage_observation(sts=replace(STORAGE_STATEFULSET, deletes_pvcs_when=("deleted",))),
        ["retention_delete"],
    ),
    (
        "the StorageClass does not allow expansion",
        build_storage_observation(storage_classes={"ssd": StorageClassView("ebs", False, True)}),
        ["not_expandable"],
    ),
    (
        "the StorageClass is missing",
        build_storage_observation(storage_classes={"ssd": None}),
        ["class_missing"],
    ),
    (
        "no snapshot class",
        build_storage_observation(snapshot_drivers=frozenset({"other"})),
        ["no_snapshot_class"],
    ),
    (
        "no CSI driver",
        build_storage_observation(
            volumes={
                c.volume: PersistentVolumeView("Bound", "Retain", "", c.uid)
                for c in build_storage_observation().pvcs.values()
            }
        ),
        ["no_snapshot_class"],
    ),
    ("no snapshot API", build_storage_observation(snapshot_drivers=None), ["no_snapshot_class"]),
    (
        "larger than the template",
        build_storage_observation(build_member_pvc(1, requested_size="2Gi", capacity="2Gi")),
        ["claim_larger"],
    ),
    ("left by a scale-in", build_storage_observation(build_member_pvc(3, mounts=())), ["orphan"]),
]


@pytest.mark.parametrize(
    "storage, expected", [c[1:] for c in WARNING_CASES], ids=[c[0] for c in WARNING_CASES]
)
def test_pvc_check_reports_each_warning_without_failing(
    storage: StorageObservation, expected: list[str]
) -> None:
    evaluated = volumes_findings.evaluate_pvcs(storage, MIN_FREE_PERCENT)
    assert list_codes(evaluated.concerns) == expected and evaluated.reasons == ()


def test_hint_for_reclaim_policy_delete_has_a_kubectl_patch_command_with_the_pv_name() -> None:
    (finding,) = volumes_findings.evaluate_pvcs(
        with_volume(reclaim_policy="Delete"), MIN_FREE_PERCENT
    ).concerns
    assert "kubectl patch pv pv-data-pc-1 " in finding.format_hint()


def test_leftover_pvc_with_another_statefulsets_labels_is_foreign_and_not_orphaned() -> None:
    evaluated = volumes_findings.evaluate_pvcs(
        build_storage_observation(build_member_pvc(3, labels={"app": "other"}), build_member_pvc(4)),
        MIN_FREE_PERCENT,
    )
    assert [f.pvc for f in evaluated.foreign_pvcs] == ["data-pc-3"] and [
        f.pvc for f in evaluated.orphaned_pvcs
    ] == ["data-pc-4"]
    assert evaluated.reasons == () and mentions(evaluated.orphaned_pvcs[0].message, "data-pc-4", "pc-4")


def test_pvc_check_expects_a_pvc_for_each_volume_claim_template_and_ordinal_from_the_start_ordinal() -> None:
    owner = replace(
        STORAGE_STATEFULSET,
        ordinals=range(2, 4),
        pvc_templates=(DATA_TEMPLATE, replace(DATA_TEMPLATE, name="log")),
    )
    evaluated = volumes_findings.evaluate_pvcs(build_storage_observation(sts=owner), MIN_FREE_PERCENT)
    assert [(r.pvc, r.member) for r in evaluated.reasons] == [
        ("log-pc-2", 2),
        ("data-pc-3", 3),
        ("log-pc-3", 3),
    ]
    assert [f.pvc for f in evaluated.orphaned_pvcs] == ["data-pc-0", "data-pc-1"]


def test_pending_pvc_message_quotes_the_provisioner_event_or_names_what_the_pvc_waits_for() -> None:
    waiting = build_member_pvc(1, phase="Pending", volume="", capacity="", mounts=())

    def get_message(pvc: Pvc) -> str:
        return (
            volumes_findings.evaluate_pvcs(build_storage_observation(pvc), MIN_FREE_PERCENT)
            .reasons[0]
            .message
        )

    explained = get_message(replace(waiting, event_message="ProvisioningFailed: no room"))
    assert mentions(explained, "data-pc-1", "Pending", "ProvisioningFailed: no room")
    unscheduled, unexplained = (
        get_message(waiting),
        get_message(replace(waiting, mounts=build_member_pvc(1).mounts)),
    )
    assert are_distinct(unscheduled, unexplained) and mentions(unscheduled, "data-pc-1", "Pending", "pod")


def test_pvc_check_ignores_free_space_if_the_minimum_is_zero() -> None:
    for usage in (None, FORBIDDEN, HALF_FULL._replace(free_bytes=0)):
        assert volumes_findings.evaluate_pvcs(with_usage(usage, 0, 1, 2), 0).reasons == ()


NAMES = [
    ("data-pc-0", 0),
    ("data-pc-12", 12),
    ("data-pc-01", None),
    ("data-pc--1", None),
    ("data-pc-0-0", None),
    ("data-pcx-0", None),
    ("x-data-pc-0", None),
]


@pytest.mark.parametrize("name, ordinal", NAMES)
def test_pvc_name_parses_to_its_ordinal_or_none(name: str, ordinal: int | None) -> None:
    assert parse_pvc_ordinal(name, "pc", "data") == ordinal
    assert ordinal is None or format_pvc_name("pc", ordinal) == name


FAULTS: list[tuple[str, t.Any]] = [
    ("pvcs", {"phase": "Pending"}),
    ("pvcs", {"phase": "Lost"}),
    ("pvcs", {"phase": ""}),
    ("pvcs", {"terminating": True}),
    ("pvcs", {"requested_size": "1Mi"}),
    ("pvcs", {"storage_class": None}),
    ("pvcs", {"modes": frozenset()}),
    ("pvcs", {"labels": {"app": "other"}}),
    ("pvcs", {"owners": {"x": "Job j"}}),
    ("pvcs", {"mounts": (PvcMount("x", "node", None),)}),
    ("pvcs", {"capacity": ""}),
    ("pvcs", {"conditions": {"NodeResizeError": ""}}),
    ("pvcs", {"resize_status": "NodeResizeInfeasible"}),
    ("pvcs", {"volume": ""}),
    ("volumes", {"phase": "Released"}),
    ("volumes", {"pvc_uid": ""}),
    ("volumes", {"terminating": True}),
    ("pvcs", {"usage": HALF_FULL._replace(free_bytes=0)}),
    ("pvcs", {"usage": HALF_FULL._replace(inodes_free=0)}),
    ("pvcs", {"usage": None}),
    ("pvcs", {"usage": FORBIDDEN}),
    ("pvcs", None),
    ("volumes", None),
    ("volumes", FORBIDDEN),
    ("read_failures", (FORBIDDEN,)),
    ("storage_classes", {"ssd": FORBIDDEN}),
    ("snapshot_drivers", FORBIDDEN),
]


def apply_fault(storage: StorageObservation, field: str, fault: t.Any, ordinal: int) -> StorageObservation:
    """Return the observation with one fact changed to a fault, removed (None), or unreadable (a Reason)."""
    if field in ("read_failures", "storage_classes", "snapshot_drivers"):
        return replace(storage, **{field: fault})
    key = {"volumes": f"pv-data-pc-{ordinal}"}.get(field, f"data-pc-{ordinal}")
    entries = dict(getattr(storage, field))
    old = entries.pop(key, None)
    if isinstance(fault, Reason):
        entries[key] = fault
    elif fault is not None and old is not None:
        entries[key] = old if isinstance(old, Reason) else replace(old, **fault)
    return replace(storage, **{field: entries})


@given(st.lists(st.tuples(st.sampled_from(FAULTS), st.integers(0, 2)), min_size=1, max_size=6))
def test_pvc_check_fails_for_any_combination_of_storage_faults_and_missing_information(
    history: list[tuple[tuple[str, t.Any], int]],
) -> None:
    storage = build_storage_observation()
    for (field, fault), ordinal in history:
        storage = apply_fault(storage, field, fault, ordinal)
        evaluated = volumes_findings.evaluate_pvcs(storage, MIN_FREE_PERCENT)
        assert evaluated.reasons
        result = report.build_pvc_check_result(storage, evaluated, [])
        assert not result["ok"] and len(result["claims"]) == 3 and len(result["table"]) == 4


def build_earlier_row(**other: t.Any) -> dict[str, t.Any]:
    return {
        "claim": "data-pc-1",
        "uid": "uid-data-pc-1",
        "volume": "pv-data-pc-1",
        "used_bytes": 0,
        "measured": "2025-12-31T23:30:00Z",
        **other,
    }


GROWTH_CASES: list[tuple[str, dict[str, t.Any], int | None, float | None]] = [
    ("half full in half an hour", build_earlier_row(), GIB, 0.5),
    ("usage shrinks", build_earlier_row(used_bytes=GIB), -GIB, None),
    ("usage is constant", build_earlier_row(used_bytes=GIB // 2), 0, None),
    ("not measured again", build_earlier_row(measured=HALF_FULL.measured_at), None, None),
    ("measured later than now", build_earlier_row(measured="2027-01-01T00:00:00Z"), None, None),
    ("another PVC", build_earlier_row(uid="x"), None, None),
    ("another volume", build_earlier_row(volume="x"), None, None),
    ("earlier usage unknown", build_earlier_row(used_bytes=None, measured=None), None, None),
    ("an invalid time", build_earlier_row(measured="yesterday"), None, None),
    ("a time without a zone", build_earlier_row(measured="2025-12-31T23:30:00"), None, None),
    ("an empty row", {}, None, None),
]


@pytest.mark.parametrize(
    "before, rate, hours", [c[1:] for c in GROWTH_CASES], ids=[c[0] for c in GROWTH_CASES]
)
def test_usage_growth_is_reported_only_if_two_measurements_are_comparable(
    before: dict[str, t.Any], rate: int | None, hours: float | None
) -> None:
    storage = build_storage_observation()
    current_row = report.build_pvc_check_result(
        storage, volumes_findings.evaluate_pvcs(storage, MIN_FREE_PERCENT), [before, "garbage"]
    )["claims"][1]
    assert (current_row["bytes_per_hour"], current_row["hours_until_full"]) == (rate, hours)


def test_pvc_row_describes_the_volume_and_has_null_for_unknown_fields() -> None:
    storage = build_storage_observation(
        build_member_pvc(2, phase="Pending", volume=""),
        volumes={
            "pv-data-pc-0": PersistentVolumeView("Bound", "Delete", "ebs", "uid-data-pc-0"),
            "pv-data-pc-1": FORBIDDEN,
        },
    )
    first, second, third = report.build_pvc_check_result(
        storage, volumes_findings.evaluate_pvcs(storage, MIN_FREE_PERCENT), []
    )["claims"]
    assert (first["reclaim_policy"], first["driver"], first["snapshot_capable"], first["expandable"]) == (
        "Delete",
        "ebs",
        True,
        True,
    )
    assert (second["reclaim_policy"], second["driver"]) == (None, "ebs")
    assert (third["bound"], third["volume"], third["driver"]) == (False, None, "ebs")
    assert (first["used_bytes"], first["free_percent"], first["inodes_used"]) == (GIB // 2, 50.0, 100)


def test_every_pvc_row_has_exactly_the_documented_fields() -> None:
    documented = set(yaml.safe_load(pc_pvc_check.RETURN)["claims"]["contains"])
    for storage in (
        build_storage_observation(),
        build_storage_without("pvcs", "data-pc-1"),
        with_usage(None),
    ):
        for pvc_row in report.build_pvc_check_result(
            storage, volumes_findings.evaluate_pvcs(storage, MIN_FREE_PERCENT), []
        )["claims"]:
            assert set(pvc_row) == documented


def test_pvc_check_result_has_a_summary_a_table_row_per_pvc_and_the_orphans() -> None:
    storage = build_storage_observation(build_member_pvc(3, mounts=()))
    result = report.build_pvc_check_result(
        storage, volumes_findings.evaluate_pvcs(storage, MIN_FREE_PERCENT), [build_earlier_row()]
    )
    assert mentions(result["summary"], "ok", 3, "50.0 %", "orphan")
    assert (
        "512.0Mi" in result["table"][2] and "1.0Gi/h" in result["table"][2] and "0.5 h" in result["table"][2]
    )
    assert mentions(result["orphans"][0].pop("message"), "data-pc-3")
    assert result["orphans"] == [
        {
            "code": "orphan",
            "claim": "data-pc-3",
            "ordinal": 3,
            "size": "1Gi",
            "volume": "pv-data-pc-3",
            "reclaim_policy": "Retain",
        }
    ]
    full = with_usage(HALF_FULL._replace(free_bytes=0))
    earlier_row = build_earlier_row(used_bytes=GIB - 100)
    table = report.build_pvc_check_result(
        full, volumes_findings.evaluate_pvcs(full, MIN_FREE_PERCENT), [earlier_row]
    )["table"]
    assert table[2].split()[-6:] == ["1.0Gi", "0.0", "%", "200/h", "0.0", "h"]
    storage = build_storage_observation(sts=None)
    missing = volumes_findings.evaluate_pvcs(storage, MIN_FREE_PERCENT)
    summary = report.build_pvc_check_result(storage, missing, [])["summary"]
    assert mentions(summary, "set_missing", missing.reasons[0].message) and not summary.startswith("ok")
