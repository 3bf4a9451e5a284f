# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choosing a StatefulSet's server profile from its annotation, its command and the module option."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    AUTO_PROFILE,
    FIRST_ORDINAL_ANNOTATION,
    HIBERNATION_ANNOTATION,
    PROFILE_ANNOTATION,
    check_no_controller_owner,
    choose_profile,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import render
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

from ..render.test_render import DEFAULTS, build_cluster_spec

Object = dict[str, t.Any]
OLD_BINARY, NEW_BINARY = "/robustmq/libs/placement-center", "/robustmq/libs/broker-server"
CONF = ["--conf", "/etc/robustmq/placement-center.toml"]
NODE_ID_ENV = {"env": [{"name": "PLACEMENT_CENTER_NODE_NODE_ID", "value": "1"}]}


def build_statefulset(annotation: str | None = None, *command: str, **container: t.Any) -> Object:
    """Return a hand-written StatefulSet with this profile annotation and server command."""
    metadata = {"annotations": {PROFILE_ANNOTATION: annotation}} if annotation is not None else {}
    member = {"name": "placement-center", "command": list(command), **container}
    return {
        "metadata": {"name": "pc", **metadata},
        "spec": {"template": {"spec": {"containers": [member]}}},
    }


# Case id, StatefulSet, profile option, expected profile or reason code.
PROFILE_CASES: list[tuple[str, Object | None, str, str]] = [
    ("a first deployment", None, AUTO_PROFILE, "contract"),
    ("a first deployment with the option", None, "v0_4", "v0_4"),
    ("the annotation alone", build_statefulset("v0_4"), AUTO_PROFILE, "v0_4"),
    ("the annotation and the option", build_statefulset("v0_4"), "v0_4", "v0_4"),
    ("the option contradicts the annotation", build_statefulset("v0_4"), "contract", "profile_differs"),
    ("no annotation or command", build_statefulset(), AUTO_PROFILE, "contract"),
    ("only the option", build_statefulset(), "v0_1", "v0_1"),
    ("an empty annotation", build_statefulset(""), AUTO_PROFILE, "contract"),
    (
        "an older StatefulSet of v0_4",
        build_statefulset(None, NEW_BINARY, "--conf=/robustmq/config/server.toml"),
        AUTO_PROFILE,
        "v0_4",
    ),
    (
        "a hand-written StatefulSet of v0_4",
        build_statefulset(None, "./libs/broker-server", "--conf=x"),
        AUTO_PROFILE,
        "v0_4",
    ),
    (
        "the binary is in the arguments",
        build_statefulset(None, args=["./libs/broker-server", "--conf=x"]),
        AUTO_PROFILE,
        "v0_4",
    ),
    (
        "an older StatefulSet of v0_1",
        build_statefulset(None, OLD_BINARY, *CONF, **NODE_ID_ENV),
        AUTO_PROFILE,
        "v0_1",
    ),
    (
        "an older StatefulSet of contract",
        build_statefulset(None, OLD_BINARY, *CONF, "--data-path", "/robustmq/data"),
        AUTO_PROFILE,
        "contract",
    ),
    (
        "the option contradicts the command",
        build_statefulset(None, NEW_BINARY),
        "contract",
        "profile_differs",
    ),
    ("an ambiguous binary", build_statefulset(None, OLD_BINARY, *CONF), AUTO_PROFILE, "contract"),
    ("an ambiguous binary and the option", build_statefulset(None, OLD_BINARY, *CONF), "v0_1", "v0_1"),
    (
        "an ambiguous binary and the annotation",
        build_statefulset("v0_1", OLD_BINARY, *CONF),
        AUTO_PROFILE,
        "v0_1",
    ),
    ("an unrecognised command", build_statefulset(None, "/bin/sh", "-c", "exec x"), AUTO_PROFILE, "contract"),
    (
        "annotation and command differ",
        build_statefulset("contract", NEW_BINARY),
        AUTO_PROFILE,
        "profile_differs",
    ),
    (
        "annotation and command differ despite the option",
        build_statefulset("contract", NEW_BINARY),
        "v0_4",
        "profile_differs",
    ),
    ("an unrelated annotation value", build_statefulset("production"), AUTO_PROFILE, "profile_unknown"),
    ("a profile of a newer release", build_statefulset("v0_5", NEW_BINARY), AUTO_PROFILE, "profile_unknown"),
    (
        "a profile of a newer release despite the option",
        build_statefulset("v0_5", NEW_BINARY),
        "v0_4",
        "profile_unknown",
    ),
    ("auto as the annotation value", build_statefulset(AUTO_PROFILE), AUTO_PROFILE, "profile_unknown"),
]


@pytest.mark.parametrize(
    "statefulset, option, expected", [row[1:] for row in PROFILE_CASES], ids=[row[0] for row in PROFILE_CASES]
)
def test_server_profile_is_read_from_the_statefulset_or_option_and_a_mismatch_is_rejected(
    statefulset: Object | None, option: str, expected: str
) -> None:
    try:
        assert choose_profile(statefulset, option).name == expected
    except Refused as error:
        assert error.reason == expected


@pytest.mark.parametrize("name", sorted(PROFILES))
def test_profile_of_a_deployed_statefulset_is_detected_with_or_without_its_annotation(name: str) -> None:
    deployed = render.build_statefulset(build_cluster_spec(name), DEFAULTS, "c", {})
    assert deployed["metadata"]["annotations"] == {PROFILE_ANNOTATION: name}
    assert PROFILE_ANNOTATION not in str(deployed["spec"]), "the template would restart the members"
    assert choose_profile(deployed, AUTO_PROFILE).name == name
    del deployed["metadata"]["annotations"]
    assert choose_profile(deployed, AUTO_PROFILE).name == name, "earlier releases wrote no annotation"


def test_server_profile_errors_name_both_conflicting_profiles_and_truncate_a_long_annotation() -> None:
    with pytest.raises(Refused) as caught:
        choose_profile(build_statefulset("v0_4"), "contract")
    assert caught.value.reason == "profile_differs"
    assert mentions(caught.value, "pc", "placement-center.robustmq.io/profile", "v0_4", "contract")
    with pytest.raises(Refused) as caught:
        choose_profile(build_statefulset("x\n" * 9999), AUTO_PROFILE)
    assert len(str(caught.value)) < 250 and "\n" not in str(caught.value)


POD_INDEX = {"fieldRef": {"fieldPath": "metadata.labels['apps.kubernetes.io/pod-index']"}}
ID_IS_ORDINAL = {"env": [{"name": "ROBUST_MQ_SERVER_BROKER_ID", "valueFrom": POD_INDEX}]}


@pytest.mark.parametrize(
    "statefulset, start, annotations, ordinal_of_id_1",
    [
        (build_statefulset(None, NEW_BINARY), 0, {}, 0),
        (build_statefulset(None, NEW_BINARY), 5, {}, 5),
        (build_statefulset(None, image="ghcr.io/robustmq/robustmq:v0.4.11"), 0, {}, 0),
        (build_statefulset(None, NEW_BINARY, **ID_IS_ORDINAL), 2, {}, 1),
        (build_statefulset(None, NEW_BINARY), 2, {PROFILE_ANNOTATION: "v0_4"}, 1),
        (
            build_statefulset(None, NEW_BINARY),
            2,
            {PROFILE_ANNOTATION: "v0_4", FIRST_ORDINAL_ANNOTATION: "0"},
            0,
        ),
        (build_statefulset(None, NEW_BINARY), 2, {HIBERNATION_ANNOTATION: '{"first": 0}'}, 0),
    ],
    ids=[
        "default",
        "own start",
        "entry point",
        "id is ordinal",
        "deployed, moved",
        "adopted, moved",
        "hibernating",
    ],
)
def test_raft_ids_count_from_the_first_ordinal(
    statefulset: Object, start: int, annotations: Object, ordinal_of_id_1: int
) -> None:
    spec = {**statefulset["spec"], "ordinals": {"start": start}}
    profile = choose_profile(
        {"metadata": {"name": "pc", "annotations": annotations}, "spec": spec}, AUTO_PROFILE
    )
    assert profile.name == "v0_4" and profile.member_id(ordinal_of_id_1) == 1


def test_statefulset_is_rejected_only_if_it_has_a_controlling_owner() -> None:
    def list_reasons(**meta: t.Any) -> list[str]:
        return [each.reason for each in check_no_controller_owner({"metadata": {"name": "pc", **meta}})]

    owner = {"kind": "RobustMQ", "name": "mq"}
    assert list_reasons(ownerReferences=[{**owner, "controller": True}]) == ["set_controlled"]
    assert list_reasons(ownerReferences=[owner, {**owner, "controller": False}]) == []
    assert (
        list_reasons(labels={"app.kubernetes.io/managed-by": "Helm", "argocd.argoproj.io/instance": "mq"})
        == []
    )
