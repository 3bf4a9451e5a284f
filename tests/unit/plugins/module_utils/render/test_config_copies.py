# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ConfigMaps and Secrets that a pod template references, and the copies that are no longer referenced."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.pod_references import (
    find_configmap_and_secret_references,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import config

REFERENCE_CASES: list[tuple[str, dict[str, t.Any], dict[tuple[str, str], bool]]] = [
    ("nothing", {"containers": [{}]}, {}),
    (
        "a volume",
        {"volumes": [{"configMap": {"name": "c"}}, {"secret": {"secretName": "s"}}]},
        {("ConfigMap", "c"): True, ("Secret", "s"): True},
    ),
    (
        "an optional volume",
        {"volumes": [{"configMap": {"name": "c", "optional": True}}]},
        {("ConfigMap", "c"): False},
    ),
    (
        "a projected volume",
        {"volumes": [{"projected": {"sources": [{"secret": {"name": "s"}}, {"configMap": {"name": "c"}}]}}]},
        {("ConfigMap", "c"): True, ("Secret", "s"): True},
    ),
    (
        "a variable",
        {"containers": [{"env": [{"name": "A", "valueFrom": {"secretKeyRef": {"name": "s", "key": "k"}}}]}]},
        {("Secret", "s"): True},
    ),
    (
        "envFrom",
        {"initContainers": [{"envFrom": [{"configMapRef": {"name": "c"}}]}]},
        {("ConfigMap", "c"): True},
    ),
    (
        "a plain variable",
        {
            "containers": [
                {"env": [{"name": "A", "value": "x"}, {"name": "B", "valueFrom": {"fieldRef": {}}}]}
            ]
        },
        {},
    ),
]


@pytest.mark.parametrize(
    "spec, expected", [c[1:] for c in REFERENCE_CASES], ids=[c[0] for c in REFERENCE_CASES]
)
def test_config_map_and_secret_references_are_found_in_a_pod_template(
    spec: dict[str, t.Any], expected: dict[tuple[str, str], bool]
) -> None:
    assert find_configmap_and_secret_references({"spec": spec}) == expected


def test_config_map_referenced_twice_is_required_if_either_reference_is_required() -> None:
    volumes = [{"configMap": {"name": "c", "optional": True}}, {"configMap": {"name": "c"}}]
    assert find_configmap_and_secret_references({"spec": {"volumes": volumes}}) == {("ConfigMap", "c"): True}


def build_object(kind: str, name: str) -> dict[str, t.Any]:
    return {"kind": kind, "metadata": {"name": name}}


def test_config_map_or_secret_copy_is_listed_as_unused_only_if_not_current_and_in_no_revision() -> None:
    existing = [
        *(build_object("ConfigMap", f"pc-config-000000000{n}") for n in range(3)),
        *(build_object("Secret", f"pc-admin-000000000{n}") for n in range(3)),
        *(
            build_object("ConfigMap", name)
            for name in ("pc-config", "pc-receipts", "pc-config-mine", "pc-x-config-0000000009")
        ),
        *(
            build_object("Secret", name)
            for name in ("pc-admin", "pc-backup-key", "pc-admin-mine", "pc-admin-old-0000000009")
        ),
    ]
    revision = {
        "spec": {
            "volumes": [
                {"configMap": {"name": "pc-config-0000000000"}},
                {"secret": {"secretName": "pc-admin-0000000000"}},
            ]
        }
    }
    current = {("ConfigMap", "pc-config-0000000001"), ("Secret", "pc-admin-0000000001")}
    unreferenced = config.list_unreferenced_config_copies(existing, "pc", [revision], current)
    assert [o["metadata"]["name"] for o in unreferenced] == ["pc-config-0000000002", "pc-admin-0000000002"]
