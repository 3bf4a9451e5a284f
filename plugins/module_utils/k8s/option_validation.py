# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validate sizes, container resources, images and string maps in module options. Pure."""

from __future__ import annotations

import re

from ..base.aliases import Object, ReadOnlyDict
from ..base.errors import BadInput
from .quantities import parse_quantity

MIN_SIZE_BYTES = 2**20  # no usable volume or memory size is smaller, so the unit must be missing or wrong


def validate_size(option: str, value: object) -> str:
    """Return a volume or memory size as a validated Kubernetes quantity.

    :raises BadInput: the value is not a quantity, or is less than 1Mi (such as ``20`` or ``512m``).
    """
    size = str(value).strip()
    problem = "it is not a valid size."
    try:
        if parse_quantity(size) >= MIN_SIZE_BYTES:
            return size
        problem = "it is less than 1Mi."
    except ValueError:
        pass
    raise BadInput(option, value, problem, reason="size_invalid")


def validate_resources(option: str, resources: ReadOnlyDict) -> Object:
    """Validate the memory request and limit of a container, and return a copy of its resources.

    :raises BadInput: a memory value is not a valid size. Kubernetes would accept any quantity, but the
        container would never start.
    """
    for kind in ("requests", "limits"):
        quantities = resources.get(kind)
        if isinstance(quantities, dict) and "memory" in quantities:
            validate_size(f"{option}.{kind}.memory", quantities["memory"])
    return dict(resources)


_IMAGE_TAG_PATTERN = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}")
_IMAGE_DIGEST_PATTERN = re.compile(r"[a-z0-9]+:[0-9a-f]{32,}")


def validate_pinned_image(option: str, value: str, example: str) -> str:
    """Return the image if it is pinned by a digest or by a tag other than ``latest``.

    :raises BadInput: the image is not pinned.
    """
    name, _at, digest = value.partition("@")
    last_segment = name.rpartition("/")[2]
    tag = last_segment.partition(":")[2]
    is_pinned = (
        _IMAGE_DIGEST_PATTERN.fullmatch(digest)
        if digest
        else _IMAGE_TAG_PATTERN.fullmatch(tag) and tag != "latest"
    )
    if not is_pinned or not last_segment.partition(":")[0]:
        hint = f"Specify a version tag, for example ``{example}``, or a digest."
        raise BadInput(
            option, value, "the image must have a digest or a tag other than latest.", hint, "image_unpinned"
        )

    return value


def stringify_values(option: str, values: ReadOnlyDict) -> dict[str, str]:
    """Convert YAML scalar values to the strings that Kubernetes requires.

    Booleans become lower-case ``true`` or ``false``, which is what the programs that read them expect.

    :raises BadInput: a value is null, a list or a dictionary. The message omits the value, which may be a
        secret.
    """
    strings = {}
    for name, value in values.items():
        if isinstance(value, bool):
            strings[str(name)] = str(value).lower()
        elif isinstance(value, (str, int, float)):
            strings[str(name)] = str(value)
        else:
            type_name = "a dictionary" if isinstance(value, dict) else "a list"
            hint = "Write the value as a quoted string."
            if value is None:
                type_name, hint = "null", f'For an empty value, write ``{name}: ""``.'
            raise BadInput(f"{option}.{name}", "...", f"it must be a string, but is {type_name}.", hint)
    return strings
