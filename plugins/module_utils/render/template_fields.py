# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read, copy and compare the pod template fields that the deployment options control. Pure.

A field is addressed by a path that starts with its section, such as ``("env", "DEBUG")``,
``("tolerations",)`` or ``("readinessProbe", "httpGet")``. Container sections are those of the server
container.
"""

from __future__ import annotations

import copy
import typing as t
from collections.abc import Iterable, Iterator

from ..base.aliases import Object
from ..cluster.object_defaults import MEMBER_CONTAINER
from ..server.profiles import find_server_container
from . import agent

FieldPath = tuple[str, ...]

METADATA_SECTIONS = ("labels", "annotations")
ATOMIC_POD_SECTIONS = ("nodeSelector", "tolerations", "priorityClassName")  # each has a single owner
POD_SECTIONS = (*ATOMIC_POD_SECTIONS, "imagePullSecrets", "topologySpreadConstraints")
PROBE_SECTIONS = ("readinessProbe", "livenessProbe", "startupProbe")
# List -> the keys that identify an item, as in server-side apply.
ITEM_KEYS = {
    "env": ("name",),
    "imagePullSecrets": ("name",),
    "topologySpreadConstraints": ("topologyKey", "whenUnsatisfiable"),
}


def list_optional_fields(template: Object) -> list[FieldPath]:
    """Return the template's fields that an option can set. A field comes before the fields inside it."""
    paths: list[FieldPath] = [(section,) for section in ATOMIC_POD_SECTIONS]
    paths.append(("securityContext", "readOnlyRootFilesystem"))
    collections = [(section,) for section in (*METADATA_SECTIONS, *ITEM_KEYS)]
    for parent in (*collections, ("resources", "requests"), ("resources", "limits")):
        paths += [(*parent, key) for key in get_field(template, parent) or ()]
    for root in (*((section,) for section in PROBE_SECTIONS), ("lifecycle", "preStop")):
        paths += _iter_nested_paths(root, get_field(template, root))
    return [path for path in paths if get_field(template, path) is not None]


def _iter_nested_paths(path: FieldPath, value: object) -> Iterator[FieldPath]:
    yield path
    for key, inner in value.items() if isinstance(value, dict) else ():
        yield from _iter_nested_paths((*path, key), inner)


def format_path(path: FieldPath) -> str:
    """Return the field's name for messages and annotations, such as ``env.DEBUG``."""
    return ".".join(path)


def format_item_key(section: str, item: Object) -> str:
    """Return the path element that identifies an item of one of the lists in ``ITEM_KEYS``."""
    return "/".join(str(item.get(key, "")) for key in ITEM_KEYS[section])


def get_field(template: Object, path: FieldPath) -> t.Any:
    """Return a field's value; None if it is absent. A list in ``ITEM_KEYS`` is returned as a dictionary."""
    section, *keys = path
    value = _find_section_holder(template, section).get(section)
    if section in ITEM_KEYS and value:
        value = {format_item_key(section, item): item for item in value}
    for key in keys:
        value = value.get(key) if isinstance(value, dict) else None
    return value


def set_field(template: Object, path: FieldPath, value: t.Any) -> None:
    """Set a field in place. None removes the field, and every parent that it leaves empty."""
    section = path[0]
    if section in METADATA_SECTIONS:
        template.setdefault("metadata", {})
    holder = _find_section_holder(template, section)
    updated = _replace_nested(get_field(template, (section,)), path[1:], copy.deepcopy(value))
    if updated is None:
        holder.pop(section, None)
    else:
        holder[section] = list(updated.values()) if section in ITEM_KEYS else updated
    if section in ("resources", "securityContext"):
        agent.match_server(template["spec"], holder)


def _replace_nested(parent: t.Any, keys: FieldPath, value: t.Any) -> t.Any:
    if not keys:
        return value
    updated = {**(parent or {}), keys[0]: _replace_nested((parent or {}).get(keys[0]), keys[1:], value)}
    return {key: inner for key, inner in updated.items() if inner is not None} or None


def copy_fields(template: Object, source: Object, paths: Iterable[FieldPath]) -> Object:
    """Return a copy of the template with these fields as they are in ``source``, where they may be absent."""
    result = copy.deepcopy(template)
    for path in paths:
        set_field(result, path, get_field(source, path))
    return result


def _find_section_holder(template: Object, section: str) -> Object:
    if section in METADATA_SECTIONS:
        metadata: Object = template.get("metadata", {})
        return metadata
    spec: Object = template["spec"]
    return spec if section in POD_SECTIONS else find_server_container(spec, MEMBER_CONTAINER)


def is_equivalent(template: Object, other: Object) -> bool:
    """Return whether two templates differ at most in a list order that has no effect on the pod."""
    return _normalize(template) == _normalize(other)


def _normalize(template: Object) -> Object:
    result = copy.deepcopy(template)
    agent.match_server(result["spec"], _find_section_holder(result, "resources"))
    for section in ITEM_KEYS:
        _find_section_holder(result, section)[section] = get_field(template, (section,)) or {}

    # Kubernetes expands $(NAME) only if NAME is defined earlier in the list.
    env = _find_section_holder(result, "env")["env"]
    earlier_names: list[str] = []
    for name, variable in env.items():
        expanded = {earlier for earlier in earlier_names if f"$({earlier})" in variable.get("value", "")}
        env[name] = (variable, expanded)
        earlier_names.append(name)
    return result
