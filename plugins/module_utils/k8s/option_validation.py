# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sizes and images that somebody has asked for. Pure."""

from __future__ import annotations

import re

from ..aliases import Object, ReadOnlyDict
from ..errors import BadInput
from .quantities import parse_quantity

MIN_SIZE_BYTES = 2**20  # bytes: nothing here runs or is kept in less, so that a unit was forgotten


def validate_size(option: str, value: object) -> str:
    """A quantity of bytes, for a volume or as memory.

    :raises BadInput: it is none, or as ``20`` and ``512m`` are.
    """
    said = str(value).strip()
    problem = "is no size"
    try:
        if parse_quantity(said) >= MIN_SIZE_BYTES:
            return said
        problem = "is less than 1Mi"
    except ValueError:
        pass
    raise BadInput(option, value, problem, "write it as 20Gi or 512Mi", "size_invalid")


def validate_resources(option: str, given: ReadOnlyDict) -> Object:
    """Requests and limits of a container.

    :raises BadInput: their memory is no size. Kubernetes takes any quantity, and the container never starts.
    """
    for kind in ("requests", "limits"):
        asked = given.get(kind)
        if isinstance(asked, dict) and "memory" in asked:
            validate_size(f"{option}.{kind}.memory", asked["memory"])
    return dict(given)


_IMAGE_TAG_PATTERN = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}")
_IMAGE_DIGEST_PATTERN = re.compile(r"[a-z0-9]+:[0-9a-f]{32,}")


def validate_pinned_image(option: str, value: str, example: str) -> str:
    """An image that will be the same tomorrow: a tag other than ``latest``, or a digest.

    :raises BadInput: it names neither.
    """
    name, _at, digest = value.partition("@")
    last = name.rpartition("/")[2]
    tag = last.partition(":")[2]
    fixed = (
        _IMAGE_DIGEST_PATTERN.fullmatch(digest)
        if digest
        else _IMAGE_TAG_PATTERN.fullmatch(tag) and tag != "latest"
    )
    if not fixed or not last.partition(":")[0]:
        hint = f"name the version, as {example}, or the digest"
        raise BadInput(option, value, "names no fixed tag and no digest", hint, "image_unpinned")

    return value


def stringify_values(option: str, given: ReadOnlyDict) -> dict[str, str]:
    """Values that Kubernetes wants as strings, of what YAML has made of them: a truth value is ``true`` or
    ``false``, as its readers compare it.

    :raises BadInput: one has no text; it is not told, since it may be a secret.
    """
    found = {}
    for name, value in given.items():
        if isinstance(value, bool):
            found[str(name)] = str(value).lower()
        elif isinstance(value, (str, int, float)):
            found[str(name)] = str(value)
        else:
            kind = "a table" if isinstance(value, dict) else "a list"
            hint = "write the text that it is to have"
            if value is None:
                kind, hint = "null", f'write {name}: "" for an empty one'
            raise BadInput(f"{option}.{name}", "...", f"is {kind}, and has to be a string", hint)
    return found
