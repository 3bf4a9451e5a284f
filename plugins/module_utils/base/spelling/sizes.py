# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rejects a value that is too large, before parsing or redaction spends minutes on it. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ..errors import Refused
from ..redact import format_safe_excerpt

MIB = 1 << 20
MAX_SIZE = 2 * MIB  # twice what a Kubernetes object can store
# These values can be lists with very many entries, and are never redacted. 100,000 users take about 10 MiB.
LARGE_NAME_ENDINGS = ("users", "clusters", "kubeconfig")
MAX_LARGE_SIZE = 32 * MIB
HINT = "Check that the value is not the content of a wrong file, and make the value smaller."


def check_sizes(values: Mapping[str, t.Any], noun: str) -> list[Refused]:
    """Return an error for each value that is too large. No error shows a value.

    :param noun: what the messages call a name, such as ``variable``.
    """
    errors = []
    for name, value in sorted(values.items()):
        limit = MAX_LARGE_SIZE if name.endswith(LARGE_NAME_ENDINGS) else MAX_SIZE
        if _is_larger_than(value, limit):
            shown_name = format_safe_excerpt(name, 100)
            text = f"Invalid {noun} {shown_name}: the value is larger than {limit // MIB} MiB."
            errors.append(Refused("bad_input", text, HINT))
    return errors


def _is_larger_than(value: object, limit: int) -> bool:
    """Return whether the value's texts and entries exceed the limit. The work also ends at the limit."""
    size, pending = 0, [value]
    while pending and size <= limit:
        item = pending.pop()
        if isinstance(item, (str, bytes)):
            size += len(item)
        elif isinstance(item, Mapping):
            size += 4 * len(item)  # about what an entry's punctuation takes
            pending += [*item.keys(), *item.values()]
        elif isinstance(item, (list, tuple)):
            size += 2 * len(item)
            pending += item
    return size > limit
