# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the ConfigMaps and Secrets that a pod template uses. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from ..base.aliases import Object

KindAndName = tuple[str, str]


def find_configmap_and_secret_references(template: Object) -> dict[KindAndName, bool]:
    """Return the ConfigMaps and Secrets that a pod template uses for volumes or environment variables.

    Each value is True if the object is required, and False if every reference to it is optional.
    """
    spec = template.get("spec", {})
    is_required: dict[KindAndName, bool] = {}
    references = list(_iter_volume_references(spec.get("volumes") or []))
    for container in [*(spec.get("initContainers") or []), *(spec.get("containers") or [])]:
        references += _iter_env_references(container)

    for kind, name, optional in references:
        if name:
            is_required[kind, name] = is_required.get((kind, name), False) or not optional
    return is_required


def _iter_volume_references(volumes: Iterable[Object]) -> Iterator[tuple[str, str, bool]]:
    for volume in volumes:
        projected = (volume.get("projected") or {}).get("sources") or []
        for source in [volume, *projected]:
            if "configMap" in source:
                yield (
                    "ConfigMap",
                    source["configMap"].get("name", ""),
                    bool(source["configMap"].get("optional")),
                )
            if "secret" in source:
                secret = source["secret"]
                yield (
                    "Secret",
                    secret.get("secretName") or secret.get("name", ""),
                    bool(secret.get("optional")),
                )


def _iter_env_references(container: Object) -> Iterator[tuple[str, str, bool]]:
    sources = [variable.get("valueFrom") or {} for variable in container.get("env") or []]
    for source in [*sources, *(container.get("envFrom") or [])]:
        for kind, keys in (
            ("ConfigMap", ("configMapKeyRef", "configMapRef")),
            ("Secret", ("secretKeyRef", "secretRef")),
        ):
            for key in keys:
                if key in source:
                    yield kind, source[key].get("name", ""), bool(source[key].get("optional"))
