# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which claims are a cluster's, and which of them hold its data, whatever their template is called."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.members import (
    check_unfinished_operations,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    FENCED_ANNOTATION,
    filter_cluster_pvcs,
    find_data_pvc_template,
)

Object = dict[str, t.Any]


def sts(*templates: str, **mounts: str) -> Object:
    """:param mounts: template -> where the member has it."""
    mounted = [{"name": name, "mountPath": path} for name, path in mounts.items()]
    member = {"name": "server", "command": ["/robustmq/libs/placement-center"], "volumeMounts": mounted}
    return {
        "spec": {
            "template": {"spec": {"containers": [{"name": "mesh-proxy"}, member]}},
            "volumeClaimTemplates": [{"metadata": {"name": name}} for name in templates],
        }
    }


HOME = "/robustmq/data"
DATA: list[tuple[str, Object, str]] = [
    ("none", sts(), "data"),
    ("ours", sts("data"), "data"),
    ("the only one", sts("storage"), "storage"),
    ("where the server has its data", sts("logs", "storage", logs="/var/log", storage=HOME), "storage"),
    ("the same beside one that is called as ours", sts("data", "storage", storage=HOME), "storage"),
    ("ours, at a path of its own", sts("logs", "data", logs="/var/log", data="/srv"), "data"),
    ("that which the member mounts", sts("proxy", "storage", storage="/srv"), "storage"),
]


@pytest.mark.parametrize("found, wanted", [d[1:] for d in DATA], ids=[d[0] for d in DATA])
def test_which_template_holds_the_data(found: Object, wanted: str) -> None:
    assert find_data_pvc_template(found) == wanted


def claim(name: str, component: str = "") -> Object:
    return {"metadata": {"name": name, "labels": {"component": component} if component else {}}}


def pod(name: str, claim_name: str) -> Object:
    volumes = [{"name": "x", "emptyDir": {}}, {"persistentVolumeClaim": {"claimName": claim_name}}]
    return {"metadata": {"name": name}, "spec": {"volumes": volumes}}


OURS: list[tuple[str, Object, Object | None, list[Object], bool]] = [
    ("of its template", claim("storage-pc-0"), sts("storage"), [], True),
    ("of a template, beyond its ordinals", claim("storage-pc-9"), sts("storage"), [], True),
    (
        "the set is gone, and a pod mounts it",
        claim("storage-pc-0"),
        None,
        [pod("pc-0", "storage-pc-0")],
        True,
    ),
    ("set and pods are gone, by its label", claim("storage-pc-0", "pc"), None, [], True),
    ("set and pods are gone, by a name like ours", claim("data-pc-0"), None, [], True),
    ("nothing tells", claim("storage-pc-0"), None, [], False),
    ("of a set whose name ends alike", claim("data-my-pc-0", "my-pc"), sts("data"), [], False),
    ("of no ordinal", claim("data-pc-old", "pc"), sts("data"), [], False),
    ("what a member mounts beside its own", claim("shared"), sts("data"), [pod("pc-0", "shared")], False),
    ("a stranger's pod mounts it", claim("storage-pc-0"), None, [pod("copy", "storage-pc-0")], False),
]


@pytest.mark.parametrize("found, live, pods, ours", [o[1:] for o in OURS], ids=[o[0] for o in OURS])
def test_which_claims_are_a_sets(found: Object, live: Object | None, pods: list[Object], ours: bool) -> None:
    assert filter_cluster_pvcs([found], "pc", live, pods) == ([found] if ours else [])


@pytest.mark.parametrize(
    "annotation, subject",
    [('{"ordinal": 2}', "Member 2"), ('{"ordinal": "x"}', "A member"), ("[", "A member")],
)
def test_the_finding_about_a_fence_names_the_member(annotation, subject):
    (reason,) = check_unfinished_operations({FENCED_ANNOTATION: annotation})
    assert reason.code == "member_fenced" and reason.message.startswith(subject)
