# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new pod template contains the requested changes, and everything else stays unchanged."""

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
from ansible_collections.robustmq.placement_center.plugins.module_utils.definition.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade import (
    template as upgrade_template,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.upgrade.template import (
    TemplateOptions,
)

CLUSTER_SPEC = ClusterSpec("n", "placement-center", 3, "cluster.local", PROFILES["v0_1"])
START, STOP, SLEEP = {"exec": {"command": ["a"]}}, {"exec": {"command": ["b"]}}, {"sleep": {"seconds": 3}}

HOOKS: list[tuple[str, dict[str, t.Any], dict[str, t.Any], dict[str, t.Any] | None]] = [
    ("unchanged if not set", {"preStop": STOP}, {}, {"preStop": STOP}),
    (
        "replaced",
        {"preStop": STOP, "postStart": START},
        {"pre_stop": SLEEP},
        {"preStop": SLEEP, "postStart": START},
    ),
    ("removed", {"preStop": STOP}, {"pre_stop": {}}, None),
    (
        "removed, while the postStart hook stays",
        {"preStop": STOP, "postStart": START},
        {"pre_stop": {}},
        {"postStart": START},
    ),
]


def test_finished_annotation_is_cleared_by_a_new_pod_template_and_set_only_when_the_update_is_done() -> None:
    statefulset = {"metadata": {"resourceVersion": "7"}, "spec": {"template": {}}, "status": {}}
    annotations = upgrade_template.build_template_patch_without_restart(
        statefulset, {}, "digest", False, "rolling"
    )["metadata"]["annotations"]
    assert (annotations[STAGED_ANNOTATION], annotations[FINISHED_ANNOTATION]) == ("digest", None)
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
    ), "a later run that stops does not clear the annotation"


@pytest.mark.parametrize("lifecycle, options, expected", [h[1:] for h in HOOKS], ids=[h[0] for h in HOOKS])
def test_pre_stop_hook_is_replaced_and_the_rest_of_the_template_is_unchanged(
    lifecycle: dict[str, t.Any], options: dict[str, t.Any], expected: dict[str, t.Any] | None
) -> None:
    template = {
        "metadata": {"annotations": {"a": "b"}},
        "spec": {"hostname": "x", "containers": [{"name": "placement-center", "lifecycle": lifecycle}]},
    }
    updated = upgrade_template.build_updated_template(CLUSTER_SPEC, template, TemplateOptions(**options), "")
    container = updated["spec"]["containers"][0]
    assert container.get("lifecycle") == expected and container["name"] == "placement-center"
    assert {**updated, "spec": {**updated["spec"], "containers": []}} == {
        **template,
        "spec": {"hostname": "x", "containers": []},
    }


def test_boolean_env_value_is_written_in_lowercase_and_equals_its_string_form() -> None:
    template = {"spec": {"containers": [{"name": "placement-center"}]}}
    updated = upgrade_template.build_updated_template(
        CLUSTER_SPEC, template, TemplateOptions(env={"A": True, "B": 2}), ""
    )
    assert updated["spec"]["containers"][0]["env"] == [
        {"name": "A", "value": "true"},
        {"name": "B", "value": "2"},
    ]
    as_written = TemplateOptions(env={"A": "true", "B": "2"})
    assert upgrade_template.build_updated_template(CLUSTER_SPEC, updated, as_written, "") == updated


def test_statefulset_template_and_state_patches_carry_the_resource_version_as_a_precondition():
    statefulset = {"metadata": {"resourceVersion": "7"}, "spec": {"replicas": 3, "template": {}}}
    patches = (
        upgrade_template.build_template_patch_without_restart(statefulset, {}, "digest", False, "rolling"),
        upgrade_template.build_state_annotation_patch("7", "done"),
    )
    assert [each["metadata"]["resourceVersion"] for each in patches] == ["7", "7"]
