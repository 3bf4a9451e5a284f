# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""``deploy`` and ``destroy`` reject an invalid option without a request to Kubernetes."""

from __future__ import annotations

import types
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.destroy import (
    run as destroy,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import render, settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

NAME = "placement-center"
STATEFULSET = {
    **{name: spec.get("default") for name, spec in settings.STATEFULSET_SPEC.items()},
    "image": "robustmq/placement-center:0.3.0",
}
PARAMS = {
    "namespace": "robustmq",
    "name": NAME,
    "replicas": 3,
    "cluster_domain": "cluster.local",
    "storage": None,
    "config": None,
    "statefulset": STATEFULSET,
}

# The invalid options, the reason code, and the value that the message names.
INVALID_OPTIONS: list[tuple[dict[str, t.Any], str, str]] = [
    ({"name": "Placement_Center"}, "name_invalid", "Placement_Center"),
    (
        {"statefulset": {**STATEFULSET, "image": "robustmq/placement-center"}},
        "image_unpinned",
        "robustmq/placement-center",
    ),
    ({"statefulset": {**STATEFULSET, "probes": "fast"}}, "probes_invalid", "fast"),
    (
        {"storage": {"provisioner": None, "parameters": {"type": "gp3", "iopz": "1"}}},
        "class_parameter",
        "iopz",
    ),
]


@pytest.mark.parametrize("options, reason, value", INVALID_OPTIONS, ids=[case[1] for case in INVALID_OPTIONS])
def test_deploy_rejects_an_invalid_option_with_its_value_a_reason_code_and_a_hint(
    options: dict[str, t.Any], reason: str, value: str
) -> None:
    params = {**PARAMS, **options}
    with pytest.raises(BadInput) as error:
        render.validate_options(
            settings.parse_cluster_spec(ModuleOptions.from_params(params), PROFILES["contract"]),
            ModuleOptions.from_params(params),
        )
    assert error.value.reason == reason and value in str(error.value) and error.value.hint


@pytest.mark.parametrize("confirmation", ["", "placement", "PLACEMENT-CENTER"])
def test_destroy_requires_the_exact_cluster_name(confirmation: str) -> None:
    ctx: t.Any = types.SimpleNamespace(name=NAME, options=ModuleOptions(confirm=confirmation))
    with pytest.raises(BadInput) as error:
        destroy.destroy_cluster(ctx)
    assert error.value.reason == "not_confirmed"
