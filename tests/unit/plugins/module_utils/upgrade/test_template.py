# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new template has what was asked for, and nothing else of it is touched."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    FINISHED_ANNOTATION,
    REASON_ANNOTATION,
    RESTARTING_ANNOTATION,
    STAGED_ANNOTATION,
    STATE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import (
    template as upgrade_template,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.template import (
    TemplateOptions,
)

WHERE = ClusterSpec("n", "placement-center", 3, "cluster.local", PROFILES["v0_1"])
START, STOP, SLEEP = {"exec": {"command": ["a"]}}, {"exec": {"command": ["b"]}}, {"sleep": {"seconds": 3}}

HOOKS: list[tuple[str, dict[str, t.Any], dict[str, t.Any], dict[str, t.Any] | None]] = [
    ("not given, not touched", {"preStop": STOP}, {}, {"preStop": STOP}),
    (
        "another",
        {"preStop": STOP, "postStart": START},
        {"pre_stop": SLEEP},
        {"preStop": SLEEP, "postStart": START},
    ),
    ("none any more", {"preStop": STOP}, {"pre_stop": {}}, None),
    (
        "none, beside somebody's own",
        {"preStop": STOP, "postStart": START},
        {"pre_stop": {}},
        {"postStart": START},
    ),
]


def test_what_is_staged_is_not_finished_and_what_is_done_is() -> None:
    live = {"metadata": {"resourceVersion": "7"}, "spec": {"template": {}}, "status": {}}
    notes = upgrade_template.build_template_patch_without_restart(live, {}, "digest", False, "rolling")[
        "metadata"
    ]["annotations"]
    assert (notes[STAGED_ANNOTATION], notes[FINISHED_ANNOTATION]) == ("digest", None)
    assert upgrade_template.build_state_annotation_patch("8", "done", "", "digest")["metadata"][
        "annotations"
    ] == {
        STATE_ANNOTATION: "done",
        REASON_ANNOTATION: None,
        RESTARTING_ANNOTATION: None,
        FINISHED_ANNOTATION: "digest",
    }
    assert (
        FINISHED_ANNOTATION
        not in upgrade_template.build_state_annotation_patch("8", "held", "pod_crashing")["metadata"][
            "annotations"
        ]
    ), "a hold of a later run takes nothing back"


@pytest.mark.parametrize("had, want, has", [h[1:] for h in HOOKS], ids=[h[0] for h in HOOKS])
def test_a_handler_is_replaced_and_others_stay(
    had: dict[str, t.Any], want: dict[str, t.Any], has: dict[str, t.Any] | None
) -> None:
    template = {
        "metadata": {"annotations": {"a": "b"}},
        "spec": {"hostname": "x", "containers": [{"name": "placement-center", "lifecycle": had}]},
    }
    made = upgrade_template.build_updated_template(WHERE, template, TemplateOptions(**want), "")
    container = made["spec"]["containers"][0]
    assert container.get("lifecycle") == has and container["name"] == "placement-center"
    assert {**made, "spec": {**made["spec"], "containers": []}} == {
        **template,
        "spec": {"hostname": "x", "containers": []},
    }


def test_a_truth_value_of_the_environment_is_small_and_once_written_no_change() -> None:
    template = {"spec": {"containers": [{"name": "placement-center"}]}}
    made = upgrade_template.build_updated_template(
        WHERE, template, TemplateOptions(env={"A": True, "B": 2}), ""
    )
    assert made["spec"]["containers"][0]["env"] == [
        {"name": "A", "value": "true"},
        {"name": "B", "value": "2"},
    ]
    as_written = TemplateOptions(env={"A": "true", "B": "2"})
    assert upgrade_template.build_updated_template(WHERE, made, as_written, "") == made


def test_each_patch_of_the_statefulset_has_its_version_as_a_precondition():
    live = {"metadata": {"resourceVersion": "7"}, "spec": {"replicas": 3, "template": {}}}
    patches = (
        upgrade_template.build_template_patch_without_restart(live, {}, "digest", False, "rolling"),
        upgrade_template.build_state_annotation_patch("7", "done"),
    )
    assert [each["metadata"]["resourceVersion"] for each in patches] == ["7", "7"]
