# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which PVCs belong to a cluster and which contain its data, for any name of the volumeClaimTemplate."""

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


def build_statefulset(*templates: str, **mounts: str) -> Object:
    """Return a StatefulSet with these volumeClaimTemplates.

    :param mounts: the mount path in the server container, by template name.
    """
    mounted = [{"name": name, "mountPath": path} for name, path in mounts.items()]
    member = {"name": "server", "command": ["/robustmq/libs/placement-center"], "volumeMounts": mounted}
    return {
        "spec": {
            "template": {"spec": {"containers": [{"name": "mesh-proxy"}, member]}},
            "volumeClaimTemplates": [{"metadata": {"name": name}} for name in templates],
        }
    }


DATA_DIR = "/robustmq/data"
DATA_TEMPLATE_CASES: list[tuple[str, Object, str]] = [
    ("no template", build_statefulset(), "data"),
    ("the default name", build_statefulset("data"), "data"),
    ("the only template", build_statefulset("storage"), "storage"),
    (
        "mounted at the data directory",
        build_statefulset("logs", "storage", logs="/var/log", storage=DATA_DIR),
        "storage",
    ),
    (
        "the data directory wins over the default name",
        build_statefulset("data", "storage", storage=DATA_DIR),
        "storage",
    ),
    (
        "the default name at a custom path",
        build_statefulset("logs", "data", logs="/var/log", data="/srv"),
        "data",
    ),
    (
        "the only template that the server mounts",
        build_statefulset("proxy", "storage", storage="/srv"),
        "storage",
    ),
]


@pytest.mark.parametrize(
    "statefulset, expected", [d[1:] for d in DATA_TEMPLATE_CASES], ids=[d[0] for d in DATA_TEMPLATE_CASES]
)
def test_data_pvc_template_is_found_by_mount_path_or_name(statefulset: Object, expected: str) -> None:
    assert find_data_pvc_template(statefulset) == expected


def build_pvc(name: str, component: str = "") -> Object:
    return {"metadata": {"name": name, "labels": {"component": component} if component else {}}}


def build_pod(name: str, pvc_name: str) -> Object:
    volumes = [{"name": "x", "emptyDir": {}}, {"persistentVolumeClaim": {"claimName": pvc_name}}]
    return {"metadata": {"name": name}, "spec": {"volumes": volumes}}


CLUSTER_PVC_CASES: list[tuple[str, Object, Object | None, list[Object], bool]] = [
    ("named after a template", build_pvc("storage-pc-0"), build_statefulset("storage"), [], True),
    (
        "named after a template, outside the ordinals",
        build_pvc("storage-pc-9"),
        build_statefulset("storage"),
        [],
        True,
    ),
    (
        "no StatefulSet, mounted by a member pod",
        build_pvc("storage-pc-0"),
        None,
        [build_pod("pc-0", "storage-pc-0")],
        True,
    ),
    ("no StatefulSet or pods, matched by label", build_pvc("storage-pc-0", "pc"), None, [], True),
    ("no StatefulSet or pods, matched by the default name", build_pvc("data-pc-0"), None, [], True),
    ("nothing matches", build_pvc("storage-pc-0"), None, [], False),
    (
        "of a StatefulSet with the same name suffix",
        build_pvc("data-my-pc-0", "my-pc"),
        build_statefulset("data"),
        [],
        False,
    ),
    ("no ordinal in the name", build_pvc("data-pc-old", "pc"), build_statefulset("data"), [], False),
    (
        "an additional PVC of a member",
        build_pvc("shared"),
        build_statefulset("data"),
        [build_pod("pc-0", "shared")],
        False,
    ),
    (
        "mounted by an unrelated pod",
        build_pvc("storage-pc-0"),
        None,
        [build_pod("copy", "storage-pc-0")],
        False,
    ),
]


@pytest.mark.parametrize(
    "pvc, live, pods, is_included", [o[1:] for o in CLUSTER_PVC_CASES], ids=[o[0] for o in CLUSTER_PVC_CASES]
)
def test_cluster_pvcs_are_recognised_by_template_member_pod_label_or_default_name(
    pvc: Object, live: Object | None, pods: list[Object], is_included: bool
) -> None:
    assert filter_cluster_pvcs([pvc], "pc", live, pods) == ([pvc] if is_included else [])


@pytest.mark.parametrize(
    "annotation, subject",
    [('{"ordinal": 2}', "Member 2"), ('{"ordinal": "x"}', "A member"), ("[", "A member")],
)
def test_member_fenced_finding_names_the_members_ordinal_unless_the_fence_annotation_is_invalid(
    annotation, subject
):
    (reason,) = check_unfinished_operations({FENCED_ANNOTATION: annotation})
    assert reason.code == "member_fenced" and reason.message.startswith(subject)
