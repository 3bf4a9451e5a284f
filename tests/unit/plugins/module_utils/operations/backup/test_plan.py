# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup planning: option validation, preconditions, and the export of Kubernetes objects for a restore."""

from __future__ import annotations

import copy
import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import RULES
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import evaluation
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Member,
    Observation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PROFILE_ANNOTATION,
    STAGED_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.model import (
    PersistentVolumeView,
    StorageClassView,
    StorageObservation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import plan
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.options import (
    BACKUP_SPEC,
    parse_options,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import (
    HashedFile,
    SourcePvc,
)
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

from ...cluster.test_evaluation import (
    LIMITS,
    build_cluster_observation,
    build_observed_member,
    build_raft_group_view,
    build_three_members,
)
from ...cluster.volumes.test_findings import (
    FORBIDDEN,
    STORAGE_STATEFULSET,
    build_member_pvc,
    build_storage_observation,
)
from ...contract import CONTRACT_SET

Object = dict[str, t.Any]
BUCKET = "s3:https://s3.example.com/b"
DEFAULT_PARAMS: Object = {
    **{name: option.get("default") for name, option in BACKUP_SPEC.items()},
    "method": "snapshot",
    "source": "auto",
    "grade_c": False,
    "ordinal": None,
    "repository": None,
    "allow_small": False,
}


def build_options(**overrides: t.Any) -> plan.BackupOptions:
    return parse_options(ModuleOptions.from_params({**DEFAULT_PARAMS, **overrides}))


RESTIC = {"method": "restic", "repository": BUCKET}
SNAPSHOT_OPTIONS, RESTIC_OPTIONS, COLD_OPTIONS = (
    build_options(),
    build_options(**RESTIC),
    build_options(**RESTIC, source="cold"),
)

# Options

OPTION_CASES: list[tuple[str, Object, tuple[str, str]]] = [
    ("defaults", {}, ("snapshot", "B")),
    ("a snapshot into a repository", RESTIC, ("snapshot", "B")),
    ("a stopped member", {**RESTIC, "source": "cold"}, ("cold", "A")),
    ("live files with grade_c", {**RESTIC, "source": "live", "grade_c": True}, ("live", "C")),
    ("grade_c has no effect on a snapshot", {**RESTIC, "grade_c": True}, ("snapshot", "B")),
    ("a PVC with a folder", {**RESTIC, "repository": "pvc:repository/pc"}, ("snapshot", "B")),
    ("a PVC without a folder", {**RESTIC, "repository": "pvc:repository"}, ("snapshot", "B")),
    ("a folder with dots", {**RESTIC, "repository": "pvc:repository/a..b/.c/"}, ("snapshot", "B")),
    (
        "a user without a password in the name",
        {**RESTIC, "repository": "sftp:backup@host:/folder"},
        ("snapshot", "B"),
    ),
]


@pytest.mark.parametrize("params, expected", [c[1:] for c in OPTION_CASES], ids=[c[0] for c in OPTION_CASES])
def test_backup_of_a_stopped_member_has_grade_a_of_a_snapshot_grade_b_and_of_live_files_grade_c(
    params: Object, expected: tuple[str, str]
) -> None:
    options = build_options(**params)
    assert (options.source, options.consistency_grade) == expected


CONTRADICTIONS: list[tuple[str, Object, str, str]] = [
    ("restic without a repository", {"method": "restic"}, "repository", "repository_missing"),
    (
        "restic with an empty repository",
        {"method": "restic", "repository": ""},
        "repository",
        "repository_missing",
    ),
    ("a PVC without a name", {"method": "restic", "repository": "pvc:/pc"}, "repository", "bad_input"),
    (
        "a folder outside the PVC",
        {"method": "restic", "repository": "pvc:repository/../x"},
        "repository",
        "bad_input",
    ),
    (
        "a password in the repository",
        {**RESTIC, "repository": "rest:https://me:word@host/"},
        "repository",
        "bad_input",
    ),
    (
        "a key in a bucket's name",
        {**RESTIC, "repository": "s3:http://AKIA:word@host/b"},
        "repository",
        "bad_input",
    ),
    (
        "a password in an unused repository",
        {"repository": "rest:https://me:word@host/"},
        "repository",
        "bad_input",
    ),
    ("a stopped member for a snapshot", {"source": "cold"}, "source", "bad_input"),
    ("live files for a snapshot", {"source": "live", "grade_c": True}, "source", "bad_input"),
    ("live files without grade_c", {**RESTIC, "source": "live"}, "source", "live_copy_refused"),
]


@pytest.mark.parametrize(
    "params, option, reason", [c[1:] for c in CONTRADICTIONS], ids=[c[0] for c in CONTRADICTIONS]
)
def test_invalid_backup_options_are_rejected_with_the_option_name_and_no_password(
    params: Object, option: str, reason: str
) -> None:
    with pytest.raises(BadInput) as caught:
        build_options(**params)
    assert caught.value.reason == reason and mentions(caught.value, f"option {option}") and caught.value.hint
    assert ":word@" not in str(caught.value) + caught.value.hint


# Preconditions


def build_cluster_state(**changed: t.Any) -> Observation:
    """Return an observation of members with the ordinals 0, 1, 2 and the raft IDs 1, 2, 3."""
    state = build_three_members(**changed)

    def shift_ordinal(m: Member) -> Member:
        return replace(
            m,
            ordinal=m.ordinal - 1,
            pvc=replace(m.pvc, name=f"data-pc-{m.ordinal - 1}") if m.pvc else None,
        )

    return replace(
        state,
        members=tuple(shift_ordinal(m) for m in state.members),
        sts=replace(state.sts, update_revision="rev") if state.sts else None,
    )


def list_failure_codes(
    options: plan.BackupOptions, storage: StorageObservation | None = None, **changed: t.Any
) -> list[str]:
    state = build_cluster_state(**changed)
    errors = plan.list_failed_preconditions(
        state,
        evaluation.evaluate_health(state, LIMITS),
        storage or build_storage_observation(),
        LIMITS,
        options,
    )
    assert all(r.hint for r in errors), errors
    return [r.reason for r in errors]


DELETE_WHEN_SCALED = build_storage_observation(
    sts=replace(STORAGE_STATEFULSET, deletes_pvcs_when=("scaled in",))
)
DELETE_WHEN_DELETED = build_storage_observation(
    sts=replace(STORAGE_STATEFULSET, deletes_pvcs_when=("deleted",))
)
NO_SNAPSHOT_CLASS = build_storage_observation(snapshot_drivers=frozenset({"other"}))
PRECONDITION_CASES: list[tuple[str, plan.BackupOptions, StorageObservation, Object, list[str]]] = [
    ("a healthy cluster", SNAPSHOT_OPTIONS, build_storage_observation(), {}, []),
    ("a healthy cluster, cold", COLD_OPTIONS, build_storage_observation(), {}, []),
    ("no leader", SNAPSHOT_OPTIONS, build_storage_observation(), {"m1": None}, ["no_leader"]),
    (
        "no member responds",
        SNAPSHOT_OPTIONS,
        build_storage_observation(),
        {"m1": None, "m2": None, "m3": None},
        ["no_leader"],
    ),
    (
        "two leaders",
        SNAPSHOT_OPTIONS,
        build_storage_observation(),
        {"m2": {"leader": 2, "quorum_ack_ms": 3}},
        ["split_brain"],
    ),
    (
        "no member qualifies",
        SNAPSHOT_OPTIONS,
        build_storage_observation(),
        {"m1": {"applied": None}},
        ["no_voter_fit"],
    ),
    (
        "the requested member lags",
        build_options(ordinal=2),
        build_storage_observation(),
        {"m3": {"applied": 0}, "m1": {"last_log": 400}, "m2": {"applied": 400}},
        ["voter_not_fit"],
    ),
    ("one member is down", SNAPSHOT_OPTIONS, build_storage_observation(), {"m2": None}, []),
    (
        "one member is down, cold",
        COLD_OPTIONS,
        build_storage_observation(),
        {"m2": None},
        ["not_safe_to_stop"],
    ),
    (
        "another member, cold",
        build_options(**RESTIC, source="cold", ordinal=1),
        build_storage_observation(),
        {},
        ["voter_not_fit"],
    ),
    (
        "the last member is requested, cold",
        build_options(**RESTIC, source="cold", ordinal=2),
        build_storage_observation(),
        {},
        [],
    ),
    (
        "the last member lags, cold",
        COLD_OPTIONS,
        build_storage_observation(),
        {"m3": {"state": "Learner"}},
        ["voter_not_fit"],
    ),
    ("PVCs are deleted on scale-in", SNAPSHOT_OPTIONS, DELETE_WHEN_SCALED, {}, []),
    ("PVCs are deleted on scale-in, cold", COLD_OPTIONS, DELETE_WHEN_SCALED, {}, ["retention_delete"]),
    ("PVCs are deleted with the StatefulSet, cold", COLD_OPTIONS, DELETE_WHEN_DELETED, {}, []),
    ("no VolumeSnapshotClass", SNAPSHOT_OPTIONS, NO_SNAPSHOT_CLASS, {}, ["no_snapshot_class"]),
    (
        "no VolumeSnapshotClass, restic from a snapshot",
        RESTIC_OPTIONS,
        NO_SNAPSHOT_CLASS,
        {},
        ["no_snapshot_class"],
    ),
    ("no VolumeSnapshotClass, cold", COLD_OPTIONS, NO_SNAPSHOT_CLASS, {}, []),
    (
        "no VolumeSnapshot API",
        SNAPSHOT_OPTIONS,
        build_storage_observation(snapshot_drivers=None),
        {},
        ["no_snapshot_class"],
    ),
    (
        "listing VolumeSnapshotClasses is forbidden",
        SNAPSHOT_OPTIONS,
        build_storage_observation(snapshot_drivers=FORBIDDEN),
        {},
        ["no_snapshot_class"],
    ),
    (
        "the volume's driver is unknown",
        SNAPSHOT_OPTIONS,
        build_storage_observation(volumes={}, storage_classes={}),
        {},
        ["no_snapshot_class"],
    ),
    (
        "the source PVC is being resized",
        SNAPSHOT_OPTIONS,
        build_storage_observation(
            build_member_pvc(2, requested_size="2Gi", resize_status="NodeResizePending")
        ),
        {},
        ["resize_pending"],
    ),
    (
        "another PVC is being resized",
        SNAPSHOT_OPTIONS,
        build_storage_observation(
            build_member_pvc(1, requested_size="2Gi", resize_status="NodeResizePending")
        ),
        {},
        [],
    ),
    (
        "the resize failed and there is no VolumeSnapshotClass",
        SNAPSHOT_OPTIONS,
        replace(
            build_storage_observation(
                build_member_pvc(2, requested_size="2Gi", conditions={"ControllerResizeError": "full"})
            ),
            snapshot_drivers=frozenset(),
        ),
        {},
        ["no_snapshot_class"],
    ),
    ("the PVC is missing", SNAPSHOT_OPTIONS, build_storage_observation(pvcs={}), {}, ["claim_missing"]),
]


@pytest.mark.parametrize(
    "options, storage, changed, expected",
    [c[1:] for c in PRECONDITION_CASES],
    ids=[c[0] for c in PRECONDITION_CASES],
)
def test_backup_preconditions_report_each_cluster_or_storage_problem_by_reason_code(
    options: plan.BackupOptions, storage: StorageObservation, changed: Object, expected: list[str]
) -> None:
    assert list_failure_codes(options, storage, **changed) == expected


def test_backup_is_refused_while_members_are_not_on_the_update_revision() -> None:
    state = build_cluster_state()
    state = replace(state, sts=replace(state.sts, update_revision="newer") if state.sts else None)
    errors = plan.list_failed_preconditions(
        state,
        evaluation.evaluate_health(state, LIMITS),
        build_storage_observation(),
        LIMITS,
        SNAPSHOT_OPTIONS,
    )
    assert [r.reason for r in errors] == ["revisions_differ"] and "0, 1, 2" in str(errors[0])


@pytest.mark.parametrize("down_id", [2, 3])
def test_refusal_of_a_cold_backup_names_the_member_that_is_down(down_id: int) -> None:
    state = build_cluster_state(**{f"m{down_id}": None})
    refusal = plan.choose_source_member(
        state, evaluation.evaluate_health(state, LIMITS), LIMITS, COLD_OPTIONS
    )
    assert not isinstance(refusal, Member) and f"Member {down_id - 1} is not" in refusal.message
    assert "pc_ordinal" not in refusal.format_hint()


def test_cold_backup_stops_the_highest_ordinal_even_if_that_member_is_the_leader() -> None:
    state = build_cluster_observation(
        build_observed_member(i, {"g": build_raft_group_view(i, 3)}) for i in (1, 2, 3)
    )
    source = plan.choose_source_member(state, evaluation.evaluate_health(state, LIMITS), LIMITS, COLD_OPTIONS)
    assert isinstance(source, Member) and source.ordinal == 3


def test_backup_precondition_codes_for_an_unhealthy_cluster_have_a_hint() -> None:
    assert {
        "no_leader",
        "no_voter_fit",
        "voter_not_fit",
        "not_safe_to_stop",
        "claim_missing",
        "resize_failed",
        "resize_pending",
    } <= {code for code, rule in RULES.items() if rule.hint}


# Whether the size of the source volume is plausible


def build_files(*sizes: int) -> list[HashedFile]:
    return [HashedFile(f"f{n}", size, "0644", "a" * 64) for n, size in enumerate(sizes)]


SIZES: list[tuple[str, list[HashedFile], int | None, bool, str]] = [
    ("the first backup", build_files(10), None, False, ""),
    ("no files", build_files(), None, False, "source_empty"),
    ("empty files", build_files(0, 0), None, False, "source_empty"),
    ("no files, even with allow_small", build_files(), 100, True, "source_empty"),
    ("half", build_files(50), 100, False, ""),
    ("less than half", build_files(20, 29), 100, False, "source_small"),
    ("less than half, with allow_small", build_files(49), 100, True, ""),
    ("larger than before", build_files(500), 100, False, ""),
]


@pytest.mark.parametrize(
    "hashed_files, previous_bytes, allow_small, code", [c[1:] for c in SIZES], ids=[c[0] for c in SIZES]
)
def test_backup_rejects_a_source_volume_that_is_empty_or_has_shrunk_by_more_than_half(
    hashed_files: list[HashedFile], previous_bytes: int | None, allow_small: bool, code: str
) -> None:
    error = plan.check_source_volume_size(
        hashed_files, previous_bytes, build_options(allow_small=allow_small)
    )
    assert (error.reason if error else "") == code


# Exporting objects so that a restore can recreate them

SERVER_SET_METADATA = {
    "uid": "u",
    "resourceVersion": "7",
    "generation": 4,
    "creationTimestamp": "2026-01-01T00:00:00Z",
    "managedFields": [{"manager": "x"}],
    "ownerReferences": [{"uid": "o"}],
    "finalizers": ["x/y"],
    "deletionTimestamp": "2026-01-01T00:00:00Z",
}


def build_live_object(kind: str, **parts: t.Any) -> Object:
    annotations = {
        "placement-center.robustmq.io/staged": "d",
        "kubectl.kubernetes.io/last-applied-configuration": "{}",
        "team": "a",
    }
    meta = {
        "name": "pc",
        "namespace": "n",
        "labels": {"app": "robustmq"},
        "annotations": annotations,
        **SERVER_SET_METADATA,
    }
    return {"metadata": meta, "status": {"replicas": 3}, **parts}


KINDS: list[tuple[str, str, Object]] = [
    ("ConfigMap", "v1", {"data": {"a": "b"}, "binaryData": {"c": "ZA=="}, "immutable": True}),
    (
        "Service",
        "v1",
        {
            "spec": {
                "clusterIP": "10.0.0.7",
                "clusterIPs": ["10.0.0.7"],
                "ports": [{"port": 1228}],
                "selector": {"app": "robustmq"},
            }
        },
    ),
    ("PodDisruptionBudget", "policy/v1", {"spec": {"maxUnavailable": 1}}),
    ("NetworkPolicy", "networking.k8s.io/v1", {"spec": {"podSelector": {}, "policyTypes": ["Ingress"]}}),
    (
        "StatefulSet",
        "apps/v1",
        {
            "spec": {
                **CONTRACT_SET["spec"],
                "volumeClaimTemplates": [
                    {"metadata": {"name": "data"}, "spec": {}, "status": {"phase": "Pending"}}
                ],
            }
        },
    ),
]


@pytest.mark.parametrize("kind, version, parts", KINDS, ids=[k[0] for k in KINDS])
def test_exported_object_has_no_status_cluster_ip_or_server_set_metadata(
    kind: str, version: str, parts: Object
) -> None:
    exported = plan.export_object(build_live_object(kind, **copy.deepcopy(parts)), kind, version)
    assert (exported["apiVersion"], exported["kind"]) == (version, kind) and "status" not in exported
    assert exported["metadata"] == {
        "name": "pc",
        "namespace": "n",
        "labels": {"app": "robustmq"},
        "annotations": {"team": "a"},
    }
    kept = {part: value for part, value in exported.items() if part in parts}
    assert kept.keys() == parts.keys()
    assert (
        "clusterIP" not in json.dumps(exported)
        and "10.0.0.7" not in json.dumps(exported)
        and '"status"' not in json.dumps(exported)
    )
    assert json.loads(json.dumps(exported)) == exported


def test_exported_statefulset_keeps_its_profile_annotation() -> None:
    statefulset = {
        "metadata": {"name": "pc", "annotations": {PROFILE_ANNOTATION: "v0_4", STAGED_ANNOTATION: "d"}},
        "spec": {},
    }
    exported = plan.export_object(statefulset, "StatefulSet", "apps/v1")
    assert exported["metadata"]["annotations"] == {PROFILE_ANNOTATION: "v0_4"}


def test_exported_headless_service_stays_headless() -> None:
    exported = plan.export_object(
        build_live_object("Service", spec={"clusterIP": "None", "clusterIPs": ["None"]}), "Service", "v1"
    )
    assert exported["spec"]["clusterIP"] == "None"


def test_changing_an_exported_object_does_not_change_the_original() -> None:
    service = build_live_object("Service", spec={"clusterIP": "10.0.0.7", "ports": [{"port": 1}]})
    before = copy.deepcopy(service)
    exported = plan.export_object(service, "Service", "v1")
    exported["spec"]["ports"].append({"port": 2})
    exported["metadata"]["labels"]["x"] = "y"
    assert service == before


@given(
    st.dictionaries(
        st.sampled_from(["name", "namespace", "labels", *SERVER_SET_METADATA]), st.just({"a": "b"})
    )
)
def test_exporting_an_object_is_idempotent(meta: Object) -> None:
    once = plan.export_object(
        {"metadata": {**meta, "annotations": {"team": "a"}}, "data": {}}, "ConfigMap", "v1"
    )
    assert plan.export_object(once, "ConfigMap", "v1") == once


# The manifest's description of the source


def test_manifest_source_entry_has_the_settings_needed_to_recreate_the_pvc() -> None:
    pvc = replace(build_member_pvc(2), modes=frozenset({"ReadWriteOnce", "Filesystem"}))
    source = build_cluster_state().members[2]
    description = plan.describe_source_pvc(source, pvc, "ebs", "snap-1")
    assert description == SourcePvc(
        ordinal=2,
        id=3,
        claim="data-pc-2",
        claim_uid="uid-data-pc-2",
        size="1Gi",
        capacity="1Gi",
        class_name="ssd",
        mode="ReadWriteOnce",
        volume="pv-data-pc-2",
        driver="ebs",
        handle="snap-1",
    )
    without_class = replace(pvc, storage_class=None, modes=frozenset())
    assert plan.describe_source_pvc(source, without_class, "", "").class_name == ""


def test_find_member_pvc_returns_the_members_own_pvc_or_none() -> None:
    state = build_cluster_state()
    assert [
        c.ordinal for m in state.members if (c := plan.find_member_pvc(build_storage_observation(), m))
    ] == [0, 1, 2]
    assert plan.find_member_pvc(build_storage_observation(), replace(state.members[0], pvc=None)) is None
    assert plan.find_member_pvc(
        build_storage_observation(
            volumes={"pv": PersistentVolumeView("Bound", "Retain", "ebs", "x")},
            storage_classes={"ssd": StorageClassView("ebs", True, True)},
        ),
        state.members[1],
    )
