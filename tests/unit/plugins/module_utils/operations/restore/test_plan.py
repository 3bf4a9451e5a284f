# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restore planning: preconditions, lost log entries, checks of restored members, and the created objects."""

from __future__ import annotations

import copy
import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PROFILE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients import client_access
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    manifest_objects,
    objects,
    verify,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.plan import (
    RestoreOptions,
    TargetClusterState,
    check_manifest_usable,
    check_preconditions,
    check_server_profile_matches_backup,
    format_confirmation_prompt,
    format_lost_log_entries,
    list_lost_log_entries,
    list_retained_volumes,
    resolve_server_profile,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.verify import (
    MemberIdentity,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import (
    OriginalPvc,
    PvcSettings,
    SavedPvc,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import Marker
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.volumes import HashedFile
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.manifests import build_fields, build_manifest, store_fields
from tests.support.messages import are_distinct, mentions

from ...restore_world import NEW_JOURNAL

Object = dict[str, t.Any]

TEMPLATE = {
    "metadata": {"name": "data"},
    "spec": {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": "ssd",
        "resources": {"requests": {"storage": "1Gi"}},
    },
}
STS: Object = {
    "kind": "StatefulSet",
    "metadata": {"name": "pc"},
    "spec": {
        "replicas": 3,
        "selector": {"matchLabels": {"app": "robustmq"}},
        "template": {
            "spec": {
                "containers": [{"name": "placement-center", "image": "robustmq/placement-center:0.3.0"}],
                "volumes": [],
            }
        },
        "volumeClaimTemplates": [TEMPLATE],
    },
    "status": {"currentRevision": "a", "updateRevision": "a"},
}
PEERS: Object = {"podSelector": {"matchLabels": {"app": "robustmq"}}}
SERVER: Object = {"ipBlock": {"cidr": "10.0.0.1/32"}}
POLICY: Object = {
    "kind": "NetworkPolicy",
    "metadata": {"name": "pc"},
    "spec": {
        "podSelector": {"matchLabels": {"app": "robustmq"}},
        "ingress": [
            {
                "from": [
                    {"podSelector": {"matchLabels": {"app": "robustmq"}}},
                    {"podSelector": {}},
                    {"ipBlock": {"cidr": "10.0.0.1/32"}},
                ],
                "ports": [{"port": 1228}],
            },
            {"from": [{"namespaceSelector": {}}]},
        ],
    },
}
FIELDS: Object = {
    "id": NEW_JOURNAL.backup,
    "cluster": {
        "namespace": "ns",
        "name": "pc",
        "uid": "here",
        "profile": "contract",
        "replicas": 3,
        "image": "robustmq/placement-center:0.3.0",
    },
    "source": {
        "ordinal": 1,
        "id": 2,
        "size": "1Gi",
        "capacity": "2Gi",
        "class": "ssd",
        "mode": "ReadWriteOnce",
    },
    "data": {"snapshot": {"name": "s", "handle": "h", "driver": "ebs.csi.aws.com", "size": 1 << 30}},
    "groups": {
        "g": {
            "term": 3,
            "voters": [[1, 2, 3]],
            "nodes": {"1": "pc-0:1228", "2": "pc-1:1228", "3": "pc-2:1228"},
        }
    },
    "fence": {"g": 812},
    "opened": {"g": {"last_log": 830}},
    "objects": [STS, POLICY],
    "files": [],
}
MANIFEST = build_manifest(**FIELDS)
BACKUP = store_fields(build_fields(), b"key")
TARGET = TargetClusterState(
    "ns", "pc", statefulset=STS, storage_class={"provisioner": "kubernetes.io/aws-ebs"}
)
OPTIONS = RestoreOptions(PROFILES["contract"])


def build_statefulset(**changes: t.Any) -> Object:
    statefulset = copy.deepcopy(STS)
    for path, value in changes.items():
        parent = statefulset
        *parts, last = path.split("__")
        for part in parts:
            parent = parent.setdefault(part, {})
        parent[last] = value
    return statefulset


def build_profile_override(profile: str) -> Object:
    return {"metadata__annotations": {PROFILE_ANNOTATION: profile}}


DELETE_WHEN_SCALED = {"whenScaled": "Delete"}
QUOTA = {
    "metadata": {"name": "q"},
    "status": {"hard": {"requests.storage": "8Gi"}, "used": {"requests.storage": "3Gi"}},
}
PRECONDITION_CASES: list[tuple[str, TargetClusterState, RestoreOptions, list[str]]] = [
    ("all preconditions are met", TARGET, OPTIONS, []),
    ("under another name", replace(TARGET, name="other"), OPTIONS, ["other_names"]),
    (
        "with another profile",
        TARGET,
        RestoreOptions(replace(PROFILES["contract"], name="v0_1")),
        ["other_profile"],
    ),
    (
        "into a StatefulSet with the same profile",
        replace(TARGET, statefulset=build_statefulset(**build_profile_override("contract"))),
        OPTIONS,
        [],
    ),
    (
        "into a StatefulSet with another profile",
        replace(TARGET, statefulset=build_statefulset(**build_profile_override("v0_4"))),
        OPTIONS,
        ["other_profile"],
    ),
    (
        "in a terminating namespace",
        replace(TARGET, is_namespace_terminating=True),
        OPTIONS,
        ["namespace_terminating"],
    ),
    (
        "into a StatefulSet with five replicas",
        replace(TARGET, statefulset=build_statefulset(spec__replicas=5)),
        OPTIONS,
        ["replicas_differ"],
    ),
    (
        "into a StatefulSet that is scaled to zero",
        replace(TARGET, statefulset=build_statefulset(spec__replicas=0)),
        OPTIONS,
        [],
    ),
    ("without a StatefulSet", replace(TARGET, statefulset=None), OPTIONS, []),
    (
        "PVCs are deleted on scale-in",
        replace(
            TARGET,
            statefulset=build_statefulset(spec__persistentVolumeClaimRetentionPolicy=DELETE_WHEN_SCALED),
        ),
        OPTIONS,
        ["retention_delete"],
    ),
    (
        "in the middle of an update",
        replace(
            TARGET, statefulset=build_statefulset(status={"currentRevision": "a", "updateRevision": "b"})
        ),
        OPTIONS,
        [],
    ),
    (
        "onto an image of an incompatible version",
        replace(
            TARGET,
            statefulset=build_statefulset(
                spec__template={
                    "spec": {
                        "containers": [
                            {"name": "placement-center", "image": "robustmq/placement-center:0.7.0"}
                        ]
                    }
                }
            ),
        ),
        OPTIONS,
        ["version_skew"],
    ),
    ("without the StorageClass", replace(TARGET, storage_class=None), OPTIONS, ["class_missing"]),
    (
        "on another driver",
        replace(TARGET, storage_class={"provisioner": "other"}),
        OPTIONS,
        ["driver_differs"],
    ),
    ("three more PVCs exceed the quota", replace(TARGET, quotas=(QUOTA,)), OPTIONS, ["quota_exceeded"]),
    ("a snapshot that is gone", replace(TARGET, snapshot_problem="it is gone"), OPTIONS, ["snapshot_gone"]),
]


@pytest.mark.parametrize(
    "target, options, codes",
    [row[1:] for row in PRECONDITION_CASES],
    ids=[row[0] for row in PRECONDITION_CASES],
)
def test_restore_preconditions_report_each_problem_of_the_target_cluster_by_reason_code(
    target: TargetClusterState, options: RestoreOptions, codes: list[str]
) -> None:
    assert [r.reason for r in check_preconditions(MANIFEST, target, options)] == codes


@pytest.mark.parametrize(
    "backup_profile, requested, expected, codes",
    [
        ("v0_4", "auto", "v0_4", []),
        ("v0_4", "v0_4", "v0_4", []),
        ("v0_4", "contract", "contract", ["other_profile"]),
        ("v0_5", "auto", "contract", ["other_profile"]),
    ],
)
def test_restore_takes_the_server_profile_from_the_manifest_and_refuses_a_mismatch(
    backup_profile: str, requested: str, expected: str, codes: list[str]
) -> None:
    manifest = build_manifest(cluster={"profile": backup_profile})
    profile = resolve_server_profile(manifest, requested)
    assert (
        profile.name == expected
        and [r.reason for r in check_server_profile_matches_backup(manifest, profile)] == codes
    )


def test_restore_requires_the_repository_secret_and_a_valid_or_explicitly_waived_signature() -> None:
    restic = build_manifest(**{**FIELDS, "data": {"restic": {"repository": "r", "snapshot": "s"}}})
    assert [
        r.reason for r in check_preconditions(restic, replace(TARGET, mover_secret_exists=False), OPTIONS)
    ] == ["secret_missing"]
    assert [r.reason for r in check_manifest_usable(BACKUP, "signature_bad", accept_unsigned=True)] == [
        "signature_bad"
    ]
    assert [r.reason for r in check_manifest_usable(BACKUP, "signature_unknown")] == ["signature_unknown"]
    assert (
        check_manifest_usable(BACKUP, "signature_unknown", accept_unsigned=True)
        == []
        == check_manifest_usable(BACKUP, "")
    )


def test_restore_plan_reports_the_exact_range_of_lost_log_entries() -> None:
    (some,), (unknown,), (none,) = (
        list_lost_log_entries(MANIFEST, {"g": 1040}),
        list_lost_log_entries(MANIFEST, {}),
        list_lost_log_entries(MANIFEST, {"g": 830}),
    )
    assert (some["first"], some["last"], some["entries"]) == (831, 1040, 210)
    assert mentions(format_lost_log_entries(some), "g", 831, 1040, 210)
    assert unknown["entries"] is None and none["entries"] == 0
    assert mentions(format_lost_log_entries(unknown), "g", 831) and "None" not in format_lost_log_entries(
        unknown
    )
    (unopened,) = list_lost_log_entries(replace(MANIFEST, opened=None), {"g": 1040})
    assert unopened["first"] == 813, "for an unopened copy, only the commit index at backup start is certain"


def test_the_confirmation_prompt_gives_the_playbook_variables_and_module_options_with_values() -> None:
    prompt = format_confirmation_prompt(NEW_JOURNAL)
    assert mentions(prompt, "pc_confirm=pc", f"pc_confirm_backup={NEW_JOURNAL.backup}")
    assert mentions(prompt, "confirm_name=pc", f"confirm_id={NEW_JOURNAL.backup}")


def test_blocking_clients_allows_only_peers_and_ip_blocks_and_unblocking_restores_the_rules() -> None:
    patch = client_access.build_patch_to_block_clients(POLICY, "b")
    assert patch["spec"]["ingress"] == [{"from": [PEERS, SERVER], "ports": [{"port": 1228}]}]
    allow_all = {**POLICY, "spec": {**POLICY["spec"], "ingress": [{}]}}
    assert client_access.build_patch_to_block_clients(allow_all, "b")["spec"]["ingress"] == [
        {"from": [{"podSelector": POLICY["spec"]["podSelector"]}]}
    ]
    recreated = manifest_objects.prepare_object_to_be_recreated(POLICY, NEW_JOURNAL)
    assert client_access.is_blocking_clients(recreated) and not client_access.is_blocking_clients(POLICY)
    assert (
        client_access.build_patch_to_unblock_clients(recreated, {"spec": {"ingress": [{}]}})["spec"][
            "ingress"
        ]
        == POLICY["spec"]["ingress"]
    ), "the annotation takes precedence over the journal"
    recreated["metadata"]["annotations"].pop(client_access.ORIGINAL_INGRESS_ANNOTATION)
    assert (
        client_access.build_patch_to_unblock_clients(recreated, POLICY)["spec"]["ingress"]
        == POLICY["spec"]["ingress"]
    ), "the journal is used if the annotation is missing"
    recreated["metadata"]["annotations"][client_access.ORIGINAL_INGRESS_ANNOTATION] = "["
    assert (
        client_access.build_patch_to_unblock_clients(recreated, POLICY)["spec"]["ingress"]
        == POLICY["spec"]["ingress"]
    ), "the journal is used if the annotation is damaged"


def test_restore_recreates_required_objects_in_order_and_the_statefulset_with_zero_replicas() -> None:
    assert list(manifest_objects.index_objects_by_kind_and_name(MANIFEST)) == [
        "NetworkPolicy/pc",
        "StatefulSet/pc",
    ]
    assert (
        manifest_objects.prepare_object_to_be_recreated(STS, NEW_JOURNAL)["spec"]["replicas"] == 0
        and STS["spec"]["replicas"] == 3
    )
    config = {"kind": "ConfigMap", "metadata": {"name": "old-config"}}
    manifest = replace(MANIFEST, objects=[STS, config])
    assert manifest_objects.list_required_objects(manifest, STS) == ["StatefulSet/pc"], (
        "the existing StatefulSet does not mount this ConfigMap"
    )
    assert manifest_objects.list_required_objects(manifest, None) == [
        "ConfigMap/old-config",
        "StatefulSet/pc",
    ]


def test_restored_pvc_fits_the_backup_and_a_rolled_back_pvc_gets_its_original_settings() -> None:
    assert objects.build_pvc_settings(MANIFEST, STS, "data") == PvcSettings(
        size="2Gi", class_name="ssd", mode="ReadWriteOnce", labels={"app": "robustmq"}
    )
    journal = replace(
        NEW_JOURNAL,
        old={
            0: OriginalPvc(
                SavedPvc("u", {"storageClassName": "x", "dataSource": {}, "volumeName": "old"}, {"a": "b"}),
                "old",
            )
        },
    )
    pvc = objects.build_pvc_for_volume(journal, 0, "old")
    assert pvc["spec"] == {"storageClassName": "x", "volumeName": "old"} and pvc["metadata"]["labels"] == {
        "a": "b"
    }
    assert objects.build_pvc_for_volume(journal, 0, "new")["spec"]["volumeName"] == "new"
    assert [row["volume"] for row in list_retained_volumes(journal, {"old"})] == [
        "old"
    ] and list_retained_volumes(journal, set()) == []


def test_member_id_rewrite_changes_the_id_and_address_but_not_the_raft_vote() -> None:
    identities = verify.read_member_identities(MANIFEST)
    vote = {"leader_id": {"term": 3, "node_id": 2}, "committed": True}
    text = json.dumps({"node_id": 2, "groups": {"g": {"vote": vote}}})
    rewritten = json.loads(verify.replace_member_id_in_file(text, identities[2], identities[3]) or "")
    assert rewritten == {"node_id": 3, "groups": {"g": {"vote": vote}}}, "raft's own state is never touched"
    lines = 'node_id = 2\nrpc_addr = "pc-1:1228"\n'
    assert (
        verify.replace_member_id_in_file(lines, identities[2], identities[3])
        == 'node_id = 3\nrpc_addr = "pc-2:1228"\n'
    )
    assert (
        verify.replace_member_id_in_file('{"node_id": 1}', identities[2], identities[3]) is None
        and verify.replace_member_id_in_file("what", identities[2], MemberIdentity(3, "")) is None
    )


def test_restore_extracts_each_file_from_a_job_log_by_its_hash_in_the_backup_manifest() -> None:
    texts = {"a/b": "one\n", "c": "two"}
    files = tuple(HashedFile(path, 0, "", verify._compute_sha256(text)) for path, text in texts.items())
    log = "two\n--\none\n\n--\n"
    assert (
        verify.extract_files_from_job_log(log, "\n--\n", replace(MANIFEST, files=files), ["a/b", "c"])
        == texts
    )
    assert (
        verify.extract_files_from_job_log("two\n--\n", "\n--\n", replace(MANIFEST, files=files), ["a/b", "c"])
        is None
    )
    assert verify.build_config_map_data_for_member_id_files(texts, {}) == {"a.b": "one\n", "c": "two"}


def test_restored_member_that_does_not_return_the_test_value_is_reported() -> None:
    (missing,) = verify.check_members_return_test_value(Marker("k", "v"), {0: "v", 1: "", 2: "v"})
    assert missing.code == "canary_missing" and missing.member == 1 and mentions(missing.message, "k", "v")
    (silent,) = verify.check_members_return_test_value(Marker("k", "v"), {1: None})
    assert silent.member == 1 and are_distinct(silent.message, missing.message)
