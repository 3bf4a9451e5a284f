# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which image and which user members get that nobody has named."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import KEY_PREFIX
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import (
    existing_objects,
    settings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.security import (
    OPENSHIFT_UID_RANGE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes import data_annotations

NEWER = "robustmq/placement-center:0.4.0"


def live(*containers: tuple[str, str], **notes: str) -> dict[str, t.Any]:
    each = [{"name": name, "image": image} for name, image in containers]
    annotations = {f"{KEY_PREFIX}{name}": value for name, value in notes.items()}
    return {"metadata": {"annotations": annotations}, "spec": {"template": {"spec": {"containers": each}}}}


def claims(*images: str) -> list[dict[str, t.Any]]:
    """Of members that run these; one that is empty says nothing."""
    notes = [json.dumps({"image": image, "members": 3}) for image in images]
    return [{"metadata": {"annotations": {data_annotations.DATA_ANNOTATION_KEY: note}}} for note in notes]


@pytest.mark.parametrize(
    "given, stateful_set, expected",
    [
        (None, None, settings.DEFAULT_IMAGE),
        ("", None, settings.DEFAULT_IMAGE),
        (None, live(("server", NEWER)), NEWER),
        (None, live(("proxy", "envoy:1"), ("server", NEWER)), NEWER),
        ("x:1", live(("server", NEWER)), "x:1"),
    ],
    ids=["a new cluster", "an empty name", "a newer one runs", "beside another's container", "one is named"],
)
def test_a_deployment_changes_no_image_that_nobody_has_named(
    given: str | None, stateful_set: dict[str, t.Any] | None, expected: str
) -> None:
    members = {"image": given}
    if not settings.apply_default_image(members):
        existing_objects.keep_current_image(members, stateful_set, "server")
    assert members["image"] == expected


@pytest.mark.parametrize(
    "images, notes, refused",
    [
        ((settings.DEFAULT_IMAGE, settings.DEFAULT_IMAGE, NEWER), {"staged": "a"}, True),
        ((settings.DEFAULT_IMAGE, settings.DEFAULT_IMAGE, NEWER), {"staged": "a", "finished": "a"}, False),
        ((NEWER, NEWER, NEWER), {"staged": "a"}, False),
        (("", "", ""), {"staged": "a"}, False),
    ],
    ids=["after a canary", "an update that ended", "another change of the same image", "nothing is noted"],
)
def test_no_deployment_finishes_an_update_of_the_image_that_somebody_has_stopped(
    images: tuple[str, ...], notes: dict[str, str], refused: bool
) -> None:
    against = existing_objects.check_unfinished_image_update(
        live(("server", NEWER), **notes), claims(*images), NEWER
    )
    assert (against.reason if against else "") == ("image_unnamed" if refused else "")


PROJECT = {"metadata": {"annotations": {OPENSHIFT_UID_RANGE_ANNOTATION: "1000680000/10000"}}}
SET = {"spec": {"template": {"spec": {"securityContext": {"runAsUser": 7}}}}}
USERS: list[tuple[str, int | None, t.Any, t.Any, int | None]] = [
    ("a plain namespace", None, {"metadata": {}}, None, None),
    ("no namespace yet", None, None, None, None),
    ("a project", None, PROJECT, None, 1000680000),
    ("a project, and a set that has written", None, PROJECT, SET, 7),
    ("a project, and a user that is named", 5, PROJECT, None, 5),
    (
        "what others have written there",
        None,
        {"metadata": {"annotations": {OPENSHIFT_UID_RANGE_ANNOTATION: "x"}}},
        None,
        None,
    ),
]


@pytest.mark.parametrize("named, namespace, live, user", [c[1:] for c in USERS], ids=[c[0] for c in USERS])
def test_members_run_as_a_user_that_their_project_takes(
    named: int | None, namespace: t.Any, live: t.Any, user: int | None
) -> None:
    members: dict[str, t.Any] = {"user": named}
    existing_objects.set_default_openshift_user(members, namespace, live)
    assert members["user"] == user
