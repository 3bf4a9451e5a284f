# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which generation of the server a set has: its own words, whose they may be, and what contradicts them."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    AUTO_PROFILE,
    FIRST_ORDINAL_ANNOTATION,
    HIBERNATION_ANNOTATION,
    PROFILE_ANNOTATION,
    check_no_controller_owner,
    choose_profile,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import render
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.messages import mentions

from ..deploy.test_render import DEFAULTS, cluster

Object = dict[str, t.Any]
OLD, NEW = "/robustmq/libs/placement-center", "/robustmq/libs/broker-server"
CONF = ["--conf", "/etc/robustmq/placement-center.toml"]
ID = {"env": [{"name": "PLACEMENT_CENTER_NODE_NODE_ID", "value": "1"}]}


def made(annotation: str | None = None, *command: str, **container: t.Any) -> Object:
    """A set as somebody has made it."""
    notes = {"annotations": {PROFILE_ANNOTATION: annotation}} if annotation is not None else {}
    member = {"name": "placement-center", "command": list(command), **container}
    return {
        "metadata": {"name": "pc", **notes},
        "spec": {"template": {"spec": {"containers": [member]}}},
    }


# name, the set, the option, the profile or the code of the refusal
SETS: list[tuple[str, Object | None, str, str]] = [
    ("a first deployment", None, AUTO_PROFILE, "contract"),
    ("a first deployment of another", None, "v0_4", "v0_4"),
    ("the annotation alone", made("v0_4"), AUTO_PROFILE, "v0_4"),
    ("the annotation and the option", made("v0_4"), "v0_4", "v0_4"),
    ("another in the option", made("v0_4"), "contract", "profile_differs"),
    ("nothing of it", made(), AUTO_PROFILE, "contract"),
    ("nothing of it but the option", made(), "v0_1", "v0_1"),
    ("an empty annotation", made(""), AUTO_PROFILE, "contract"),
    ("an older set of v0_4", made(None, NEW, "--conf=/robustmq/config/server.toml"), AUTO_PROFILE, "v0_4"),
    ("somebody's own of v0_4", made(None, "./libs/broker-server", "--conf=x"), AUTO_PROFILE, "v0_4"),
    (
        "its program in the arguments",
        made(None, args=["./libs/broker-server", "--conf=x"]),
        AUTO_PROFILE,
        "v0_4",
    ),
    ("an older set of v0_1", made(None, OLD, *CONF, **ID), AUTO_PROFILE, "v0_1"),
    (
        "an older set of contract",
        made(None, OLD, *CONF, "--data-path", "/robustmq/data"),
        AUTO_PROFILE,
        "contract",
    ),
    ("that set and another option", made(None, NEW), "contract", "profile_differs"),
    ("one name for two servers", made(None, OLD, *CONF), AUTO_PROFILE, "contract"),
    ("and the option tells which", made(None, OLD, *CONF), "v0_1", "v0_1"),
    ("and the annotation tells which", made("v0_1", OLD, *CONF), AUTO_PROFILE, "v0_1"),
    ("a command that tells nothing", made(None, "/bin/sh", "-c", "exec x"), AUTO_PROFILE, "contract"),
    ("annotation and command differ", made("contract", NEW), AUTO_PROFILE, "profile_differs"),
    ("and no option decides that", made("contract", NEW), "v0_4", "profile_differs"),
    ("somebody else's words", made("production"), AUTO_PROFILE, "profile_unknown"),
    ("a newer release's", made("v0_5", NEW), AUTO_PROFILE, "profile_unknown"),
    ("which no option overrules", made("v0_5", NEW), "v0_4", "profile_unknown"),
    ("the option's own word", made(AUTO_PROFILE), AUTO_PROFILE, "profile_unknown"),
]


@pytest.mark.parametrize("found, asked, wanted", [row[1:] for row in SETS], ids=[row[0] for row in SETS])
def test_a_set_says_its_profile(found: Object | None, asked: str, wanted: str) -> None:
    try:
        assert choose_profile(found, asked).name == wanted
    except Refused as refused:
        assert refused.reason == wanted


@pytest.mark.parametrize("name", sorted(PROFILES))
def test_what_is_deployed_says_what_it_is(name: str) -> None:
    deployed = render.build_statefulset(cluster(name), DEFAULTS, "c", {})
    assert deployed["metadata"]["annotations"] == {PROFILE_ANNOTATION: name}
    assert PROFILE_ANNOTATION not in str(deployed["spec"]), "the template would restart the members"
    assert choose_profile(deployed, AUTO_PROFILE).name == name
    del deployed["metadata"]["annotations"]
    assert choose_profile(deployed, AUTO_PROFILE).name == name, "a release before this one has written none"


def test_a_refusal_says_what_each_says_and_repeats_no_more_than_that() -> None:
    with pytest.raises(Refused) as refused:
        choose_profile(made("v0_4"), "contract")
    assert refused.value.reason == "profile_differs"
    assert mentions(refused.value, "pc", "placement-center.robustmq.io/profile", "v0_4", "contract")
    with pytest.raises(Refused) as refused:
        choose_profile(made("x\n" * 9999), AUTO_PROFILE)
    assert len(str(refused.value)) < 250 and "\n" not in str(refused.value)


POD_INDEX = {"fieldRef": {"fieldPath": "metadata.labels['apps.kubernetes.io/pod-index']"}}
ID_IS_ORDINAL = {"env": [{"name": "ROBUST_MQ_SERVER_BROKER_ID", "valueFrom": POD_INDEX}]}


@pytest.mark.parametrize(
    "found, start, annotations, ordinal_of_id_1",
    [
        (made(None, NEW), 0, {}, 0),
        (made(None, NEW), 5, {}, 5),
        (made(None, image="ghcr.io/robustmq/robustmq:v0.4.11"), 0, {}, 0),
        (made(None, NEW, **ID_IS_ORDINAL), 2, {}, 1),
        (made(None, NEW), 2, {PROFILE_ANNOTATION: "v0_4"}, 1),
        (made(None, NEW), 2, {PROFILE_ANNOTATION: "v0_4", FIRST_ORDINAL_ANNOTATION: "0"}, 0),
        (made(None, NEW), 2, {HIBERNATION_ANNOTATION: '{"first": 0}'}, 0),
    ],
    ids=[
        "default",
        "own start",
        "entry point",
        "id is ordinal",
        "ours, moved",
        "adopted, moved",
        "hibernating",
    ],
)
def test_raft_ids_count_from_the_first_ordinal(
    found: Object, start: int, annotations: Object, ordinal_of_id_1: int
) -> None:
    spec = {**found["spec"], "ordinals": {"start": start}}
    profile = choose_profile(
        {"metadata": {"name": "pc", "annotations": annotations}, "spec": spec}, AUTO_PROFILE
    )
    assert profile.name == "v0_4" and profile.member_id(ordinal_of_id_1) == 1


def test_only_a_controlling_owner_is_rejected() -> None:
    def reasons(**meta: t.Any) -> list[str]:
        return [each.reason for each in check_no_controller_owner({"metadata": {"name": "pc", **meta}})]

    owner = {"kind": "RobustMQ", "name": "mq"}
    assert reasons(ownerReferences=[{**owner, "controller": True}]) == ["set_controlled"]
    assert reasons(ownerReferences=[owner, {**owner, "controller": False}]) == []
    assert reasons(labels={"app.kubernetes.io/managed-by": "Helm", "argocd.argoproj.io/instance": "mq"}) == []
