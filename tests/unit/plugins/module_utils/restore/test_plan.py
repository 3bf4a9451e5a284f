# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Why a backup may not be restored, what is lost by it, what restored members must be, and the objects of a
restore.
"""

from __future__ import annotations

import copy
import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PROFILE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import client_access
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import (
    manifest_objects,
    objects,
    verify,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.journal import OriginalPvc
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.plan import (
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
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.verify import MemberIdentity
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.messages import are_distinct, mentions

from ..restore_world import WANTED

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
PAPER: Object = {
    "id": WANTED.backup,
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
FACTS = TargetClusterState(
    "ns", "pc", "here", statefulset=STS, storage_class={"provisioner": "kubernetes.io/aws-ebs"}
)
WISH = RestoreOptions(PROFILES["contract"])


def sts(**changes: t.Any) -> Object:
    found = copy.deepcopy(STS)
    for path, value in changes.items():
        where = found
        *parts, last = path.split("__")
        for part in parts:
            where = where.setdefault(part, {})
        where[last] = value
    return found


def says(profile: str) -> Object:
    return {"metadata__annotations": {PROFILE_ANNOTATION: profile}}


DELETES = {"whenScaled": "Delete"}
QUOTA = {
    "metadata": {"name": "q"},
    "status": {"hard": {"requests.storage": "8Gi"}, "used": {"requests.storage": "3Gi"}},
}
CANNOT: list[tuple[str, TargetClusterState, RestoreOptions, list[str]]] = [
    ("nothing speaks against it", FACTS, WISH, []),
    ("under another name", replace(FACTS, name="other"), WISH, ["other_names"]),
    ("in another cluster", replace(FACTS, cluster_uid="there"), WISH, ["other_cluster"]),
    ("unless that is said", replace(FACTS, cluster_uid="there"), replace(WISH, allow_other_cluster=True), []),
    (
        "with another profile",
        FACTS,
        RestoreOptions(replace(PROFILES["contract"], name="v0_1")),
        ["other_profile"],
    ),
    ("into a set of its own profile", replace(FACTS, statefulset=sts(**says("contract"))), WISH, []),
    (
        "into a set of another profile",
        replace(FACTS, statefulset=sts(**says("v0_4"))),
        WISH,
        ["other_profile"],
    ),
    (
        "in a namespace that ends",
        replace(FACTS, is_namespace_terminating=True),
        WISH,
        ["namespace_terminating"],
    ),
    ("into a set of five", replace(FACTS, statefulset=sts(spec__replicas=5)), WISH, ["replicas_differ"]),
    ("into a set that stands still", replace(FACTS, statefulset=sts(spec__replicas=0)), WISH, []),
    ("into none", replace(FACTS, statefulset=None), WISH, []),
    (
        "claims that go with a scale-in",
        replace(FACTS, statefulset=sts(spec__persistentVolumeClaimRetentionPolicy=DELETES)),
        WISH,
        ["retention_delete"],
    ),
    (
        "in the middle of an update",
        replace(FACTS, statefulset=sts(status={"currentRevision": "a", "updateRevision": "b"})),
        WISH,
        [],
    ),
    (
        "onto an image of another time",
        replace(
            FACTS,
            statefulset=sts(
                spec__template={
                    "spec": {
                        "containers": [
                            {"name": "placement-center", "image": "robustmq/placement-center:0.7.0"}
                        ]
                    }
                }
            ),
        ),
        WISH,
        ["version_skew"],
    ),
    ("without its class", replace(FACTS, storage_class=None), WISH, ["class_missing"]),
    ("on another driver", replace(FACTS, storage_class={"provisioner": "other"}), WISH, ["driver_differs"]),
    ("three claims too many", replace(FACTS, quotas=(QUOTA,)), WISH, ["quota_exceeded"]),
    ("a snapshot that is gone", replace(FACTS, snapshot_problem="it is gone"), WISH, ["snapshot_gone"]),
]


@pytest.mark.parametrize("facts, wish, codes", [row[1:] for row in CANNOT], ids=[row[0] for row in CANNOT])
def test_what_speaks_against_it(facts: TargetClusterState, wish: RestoreOptions, codes: list[str]) -> None:
    assert [r.reason for r in check_preconditions(PAPER, facts, wish)] == codes


@pytest.mark.parametrize(
    "own, asked, wanted, refused",
    [
        ("v0_4", "auto", "v0_4", []),
        ("v0_4", "v0_4", "v0_4", []),
        ("v0_4", "contract", "contract", ["other_profile"]),
        ("v0_5", "auto", "contract", ["other_profile"]),
    ],
)
def test_the_manifest_knows_the_profile(own: str, asked: str, wanted: str, refused: list[str]) -> None:
    paper = {"cluster": {"profile": own}}
    found = resolve_server_profile(paper, asked)
    assert (
        found.name == wanted
        and [r.reason for r in check_server_profile_matches_backup(paper, found)] == refused
    )
    assert resolve_server_profile({}, "auto").name == "contract", (
        "a damaged manifest is refused for that, and not here"
    )


def test_a_repository_needs_its_secret_and_a_manifest_its_signature() -> None:
    restic = {**PAPER, "data": {"restic": {"repository": "r", "snapshot": "s"}}}
    assert [
        r.reason for r in check_preconditions(restic, replace(FACTS, mover_secret_exists=False), WISH)
    ] == ["secret_missing"]
    assert [
        r.reason for r in check_manifest_usable("b", "signature_bad", replace(WISH, accept_unsigned=True))
    ] == ["signature_bad"]
    assert [r.reason for r in check_manifest_usable("b", "signature_unknown", WISH)] == ["signature_unknown"]
    assert (
        check_manifest_usable("b", "signature_unknown", replace(WISH, accept_unsigned=True))
        == []
        == check_manifest_usable("b", "", WISH)
    )


def test_what_is_lost_is_said_to_the_entry() -> None:
    (some,), (unknown,), (none,) = (
        list_lost_log_entries(PAPER, {"g": 1040}),
        list_lost_log_entries(PAPER, {}),
        list_lost_log_entries(PAPER, {"g": 830}),
    )
    assert (some["first"], some["last"], some["entries"]) == (831, 1040, 210)
    assert mentions(format_lost_log_entries(some), "g", 831, 1040, 210)
    assert unknown["entries"] is None and none["entries"] == 0
    assert mentions(format_lost_log_entries(unknown), "g", 831) and "None" not in format_lost_log_entries(
        unknown
    )
    (fence,) = list_lost_log_entries({**PAPER, "opened": None}, {"g": 1040})
    assert fence["first"] == 813, "where the copy was not opened, only the fence is certain"


def test_the_confirmation_prompt_gives_the_playbook_variables_and_module_options_with_values() -> None:
    prompt = format_confirmation_prompt(WANTED)
    assert mentions(prompt, "pc_confirm=pc", f"pc_confirm_backup={WANTED.backup}")
    assert mentions(prompt, "confirm_name=pc", f"confirm_id={WANTED.backup}")


def test_only_peers_and_addresses_get_in_meanwhile() -> None:
    patch = client_access.build_patch_to_block_clients(POLICY, "b")
    assert patch["spec"]["ingress"] == [{"from": [PEERS, SERVER], "ports": [{"port": 1228}]}]
    everybody = {**POLICY, "spec": {**POLICY["spec"], "ingress": [{}]}}
    assert client_access.build_patch_to_block_clients(everybody, "b")["spec"]["ingress"] == [
        {"from": [{"podSelector": POLICY["spec"]["podSelector"]}]}
    ]
    made = manifest_objects.prepare_object_to_be_recreated(POLICY, WANTED)
    assert client_access.is_blocking_clients(made) and not client_access.is_blocking_clients(POLICY)
    assert (
        client_access.build_patch_to_unblock_clients(made, {"spec": {"ingress": [{}]}})["spec"]["ingress"]
        == POLICY["spec"]["ingress"]
    ), "whatever a journal says"
    made["metadata"]["annotations"].pop(client_access.ORIGINAL_INGRESS_ANNOTATION)
    assert (
        client_access.build_patch_to_unblock_clients(made, POLICY)["spec"]["ingress"]
        == POLICY["spec"]["ingress"]
    ), "narrowed before"
    made["metadata"]["annotations"][client_access.ORIGINAL_INGRESS_ANNOTATION] = "["
    assert (
        client_access.build_patch_to_unblock_clients(made, POLICY)["spec"]["ingress"]
        == POLICY["spec"]["ingress"]
    ), "written over"


def test_objects_are_made_in_their_order_and_without_members() -> None:
    assert list(manifest_objects.index_objects_by_kind_and_name(PAPER)) == [
        "NetworkPolicy/pc",
        "StatefulSet/pc",
    ]
    assert (
        manifest_objects.prepare_object_to_be_recreated(STS, WANTED)["spec"]["replicas"] == 0
        and STS["spec"]["replicas"] == 3
    )
    config = {"kind": "ConfigMap", "metadata": {"name": "old-config"}}
    paper = {**PAPER, "objects": [STS, config]}
    assert manifest_objects.list_required_objects(paper, STS) == ["StatefulSet/pc"], (
        "a set that is there mounts another configuration"
    )
    assert manifest_objects.list_required_objects(paper, None) == ["ConfigMap/old-config", "StatefulSet/pc"]


def test_a_claim_asks_for_as_much_as_the_copy_needs() -> None:
    assert objects.build_pvc_settings(PAPER, STS, "data") == {
        "size": "2Gi",
        "class": "ssd",
        "mode": "ReadWriteOnce",
        "labels": {"app": "robustmq"},
    }
    back = replace(
        WANTED,
        old={
            0: OriginalPvc(
                {
                    "uid": "u",
                    "labels": {"a": "b"},
                    "spec": {"storageClassName": "x", "dataSource": {}, "volumeName": "old"},
                },
                "old",
            )
        },
    )
    claim = objects.build_pvc_for_volume(back, 0, "old")
    assert claim["spec"] == {"storageClassName": "x", "volumeName": "old"} and claim["metadata"][
        "labels"
    ] == {"a": "b"}
    assert objects.build_pvc_for_volume(back, 0, "new")["spec"]["volumeName"] == "new"
    assert [row["volume"] for row in list_retained_volumes(back, {"old"})] == [
        "old"
    ] and list_retained_volumes(back, set()) == []


def test_a_copy_names_the_member_whose_it_is_and_keeps_its_vote() -> None:
    who = verify.read_member_identities(PAPER)
    vote = {"leader_id": {"term": 3, "node_id": 2}, "committed": True}
    text = json.dumps({"node_id": 2, "groups": {"g": {"vote": vote}}})
    said = json.loads(verify.replace_member_id_in_file(text, who[2], who[3]) or "")
    assert said == {"node_id": 3, "groups": {"g": {"vote": vote}}}, "raft's own state is never touched"
    lines = 'node_id = 2\nrpc_addr = "pc-1:1228"\n'
    assert verify.replace_member_id_in_file(lines, who[2], who[3]) == 'node_id = 3\nrpc_addr = "pc-2:1228"\n'
    assert (
        verify.replace_member_id_in_file('{"node_id": 1}', who[2], who[3]) is None
        and verify.replace_member_id_in_file("what", who[2], MemberIdentity(3, "")) is None
    )


def test_files_that_were_read_together_are_told_apart_by_their_hashes() -> None:
    texts = {"a/b": "one\n", "c": "two"}
    rows = [{"path": p, "size": 0, "sha256": verify._compute_sha256(text)} for p, text in texts.items()]
    log = "two\n--\none\n\n--\n"
    assert verify.extract_files_from_job_log(log, "\n--\n", {"files": rows}, ["a/b", "c"]) == texts
    assert verify.extract_files_from_job_log("two\n--\n", "\n--\n", {"files": rows}, ["a/b", "c"]) is None
    assert verify.build_config_map_data_for_member_id_files(texts, {}) == {"a.b": "one\n", "c": "two"}


def test_a_member_without_the_canary_is_named() -> None:
    (missing,) = verify.check_members_return_test_value({"key": "k", "value": "v"}, {0: "v", 1: "", 2: "v"})
    assert missing.code == "canary_missing" and missing.member == 1 and mentions(missing.message, "k", "v")
    (silent,) = verify.check_members_return_test_value({"key": "k", "value": "v"}, {1: None})
    assert silent.member == 1 and are_distinct(silent.message, missing.message)
