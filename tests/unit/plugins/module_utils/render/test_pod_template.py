# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A template that is rendered onto another one has the requested changes, and keeps everything else."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.pod_template import (
    TemplateOptions,
    render_pod_template,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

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


def render_onto(template: dict[str, t.Any], options: TemplateOptions) -> dict[str, t.Any]:
    return render_pod_template(CLUSTER_SPEC, options, template, template["spec"])


@pytest.mark.parametrize("lifecycle, options, expected", [h[1:] for h in HOOKS], ids=[h[0] for h in HOOKS])
def test_pre_stop_hook_is_replaced_and_the_rest_of_the_template_is_unchanged(
    lifecycle: dict[str, t.Any], options: dict[str, t.Any], expected: dict[str, t.Any] | None
) -> None:
    template = {
        "metadata": {"annotations": {"a": "b"}},
        "spec": {"hostname": "x", "containers": [{"name": "placement-center", "lifecycle": lifecycle}]},
    }
    updated = render_onto(template, TemplateOptions(**options))
    container = updated["spec"]["containers"][0]
    assert container.get("lifecycle") == expected and container["name"] == "placement-center"
    assert {**updated, "spec": {**updated["spec"], "containers": []}} == {
        **template,
        "spec": {"hostname": "x", "containers": []},
    }


def test_boolean_env_value_is_written_in_lowercase_and_equals_its_string_form() -> None:
    template = {"spec": {"containers": [{"name": "placement-center"}]}}
    updated = render_onto(template, TemplateOptions(env={"A": True, "B": 2}))
    assert updated["spec"]["containers"][0]["env"] == [
        {"name": "A", "value": "true"},
        {"name": "B", "value": "2"},
    ]
    as_written = TemplateOptions(env={"A": "true", "B": "2"})
    assert render_onto(updated, as_written) == updated


def test_sidecar_and_fields_of_another_tool_survive_every_option_of_an_upgrade() -> None:
    sidecar = {"name": "proxy", "image": "proxy:1", "env": [{"name": "A", "value": "0"}]}
    foreign = {"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}
    server = {"name": "placement-center", "image": "r:0.1.27", "args": ["--own"], "env": [foreign]}
    template = {"metadata": {"annotations": {"mesh": "on"}}, "spec": {"containers": [sidecar, server]}}
    options = TemplateOptions(
        "r:0.1.28", resources={}, probes="tcp", env={"A": 1}, grace_period=5, pre_stop=STOP
    )
    updated = render_onto(template, options)
    kept, changed = updated["spec"]["containers"]
    assert (updated["metadata"], kept, changed["args"]) == (template["metadata"], sidecar, ["--own"])
    assert changed["env"] == [foreign, {"name": "A", "value": "1"}] and changed["image"] == "r:0.1.28"
