# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The image and the user that members get when those options are not set."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import KEY_PREFIX
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import (
    data_annotations,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.security import (
    OPENSHIFT_UID_RANGE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import (
    existing_objects,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

NEWER_IMAGE = "robustmq/placement-center:0.4.0"


def build_statefulset(*containers: tuple[str, str], **short_annotations: str) -> dict[str, t.Any]:
    container_specs = [{"name": name, "image": image} for name, image in containers]
    annotations = {f"{KEY_PREFIX}{name}": value for name, value in short_annotations.items()}
    return {
        "metadata": {"annotations": annotations},
        "spec": {"template": {"spec": {"containers": container_specs}}},
    }


def build_pvcs(*images: str) -> list[dict[str, t.Any]]:
    """Return PVCs that record these images. An empty string means that no image is recorded."""
    records = [json.dumps({"image": image, "members": 3}) for image in images]
    return [
        {"metadata": {"annotations": {data_annotations.DATA_ANNOTATION_KEY: record}}} for record in records
    ]


@pytest.mark.parametrize(
    "given, stateful_set, expected",
    [
        (None, None, settings.DEFAULT_IMAGE),
        ("", None, settings.DEFAULT_IMAGE),
        (None, build_statefulset(("server", NEWER_IMAGE)), NEWER_IMAGE),
        (None, build_statefulset(("proxy", "envoy:1"), ("server", NEWER_IMAGE)), NEWER_IMAGE),
        ("x:1", build_statefulset(("server", NEWER_IMAGE)), "x:1"),
    ],
    ids=["a new cluster", "an empty name", "a newer image runs", "with a sidecar", "image is set"],
)
def test_deploy_keeps_the_running_image_when_no_image_is_set(
    given: str | None, stateful_set: dict[str, t.Any] | None, expected: str
) -> None:
    options = {"image": given or settings.choose_default_image(PROFILES["v0_4"])}
    if not given:
        options = existing_objects.keep_current_image(options, stateful_set, "server")
    assert options["image"] == expected


@pytest.mark.parametrize(
    "images, annotations, is_refused",
    [
        ((settings.DEFAULT_IMAGE, settings.DEFAULT_IMAGE, NEWER_IMAGE), {"staged": "a"}, True),
        (
            (settings.DEFAULT_IMAGE, settings.DEFAULT_IMAGE, NEWER_IMAGE),
            {"staged": "a", "finished": "a"},
            False,
        ),
        ((NEWER_IMAGE, NEWER_IMAGE, NEWER_IMAGE), {"staged": "a"}, False),
        (("", "", ""), {"staged": "a"}, False),
    ],
    ids=["after a canary", "an update that ended", "another change of the same image", "no image recorded"],
)
def test_deploy_without_an_image_refuses_to_finish_a_stopped_image_update(
    images: tuple[str, ...], annotations: dict[str, str], is_refused: bool
) -> None:
    error = existing_objects.check_unfinished_image_update(
        build_statefulset(("server", NEWER_IMAGE), **annotations), build_pvcs(*images), NEWER_IMAGE
    )
    assert (error.reason if error else "") == ("image_unnamed" if is_refused else "")


PROJECT = {"metadata": {"annotations": {OPENSHIFT_UID_RANGE_ANNOTATION: "1000680000/10000"}}}
STATEFULSET = {"spec": {"template": {"spec": {"securityContext": {"runAsUser": 7}}}}}
USER_CASES: list[tuple[str, int | None, t.Any, t.Any, int | None]] = [
    ("a plain namespace", None, {"metadata": {}}, None, None),
    ("no namespace yet", None, None, None, None),
    ("a project", None, PROJECT, None, 1000680000),
    ("a project, and an existing StatefulSet", None, PROJECT, STATEFULSET, 7),
    ("a project, and a configured user", 5, PROJECT, None, 5),
    (
        "a malformed UID range",
        None,
        {"metadata": {"annotations": {OPENSHIFT_UID_RANGE_ANNOTATION: "x"}}},
        None,
        None,
    ),
]


@pytest.mark.parametrize(
    "given_user, namespace, statefulset, expected",
    [c[1:] for c in USER_CASES],
    ids=[c[0] for c in USER_CASES],
)
def test_new_members_default_to_the_first_uid_of_the_openshift_project(
    given_user: int | None, namespace: t.Any, statefulset: t.Any, expected: int | None
) -> None:
    options = existing_objects.add_openshift_user({"user": given_user}, namespace, statefulset)
    assert options["user"] == expected
