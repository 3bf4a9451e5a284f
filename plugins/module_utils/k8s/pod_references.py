# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the ConfigMaps and Secrets that a pod template uses. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object

KindAndName = tuple[str, str]  # kind, name


def find_config_references(template: Object) -> dict[KindAndName, bool]:
    """ConfigMaps and Secrets that a pod of this template mounts or takes variables from; False for those that
    it can do without.
    """
    spec = template.get("spec", {})
    found: dict[KindAndName, bool] = {}
    wanted = list(_iter_volume_references(spec.get("volumes") or []))
    for container in [*(spec.get("initContainers") or []), *(spec.get("containers") or [])]:
        wanted += _iter_env_references(container)

    for kind, name, optional in wanted:
        if name:
            found[kind, name] = found.get((kind, name), False) or not optional
    return found


def _iter_volume_references(volumes: t.Iterable[Object]) -> t.Iterator[tuple[str, str, bool]]:
    for volume in volumes:
        projected = (volume.get("projected") or {}).get("sources") or []
        for each in [volume, *projected]:
            if "configMap" in each:
                yield "ConfigMap", each["configMap"].get("name", ""), bool(each["configMap"].get("optional"))
            if "secret" in each:
                secret = each["secret"]
                yield (
                    "Secret",
                    secret.get("secretName") or secret.get("name", ""),
                    bool(secret.get("optional")),
                )


def _iter_env_references(container: Object) -> t.Iterator[tuple[str, str, bool]]:
    sources = [each.get("valueFrom") or {} for each in container.get("env") or []]
    for each in [*sources, *(container.get("envFrom") or [])]:
        for kind, keys in (
            ("ConfigMap", ("configMapKeyRef", "configMapRef")),
            ("Secret", ("secretKeyRef", "secretRef")),
        ):
            for key in keys:
                if key in each:
                    yield kind, each[key].get("name", ""), bool(each[key].get("optional"))
