# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns records into JSON, and rejects the journals and annotations of a newer release. Pure."""

from __future__ import annotations

import dataclasses
import json
import typing as t

from ..base.errors import Refused
from ..base.untrusted import list_stored_fields, try_parse_record

FORMAT_VERSION = 1


@dataclasses.dataclass(frozen=True)
class FormatVersion:
    """The key that versions a restore journal or an operation's progress. Releases up to 0.2.0 omit it."""

    version: int = FORMAT_VERSION


def to_json_value(value: t.Any, omits_defaults: bool = False) -> t.Any:
    """Return the JSON value from which ``read_record`` builds this value. An optional None is left out.

    :param omits_defaults: leave out every field that has its default.
    """
    if dataclasses.is_dataclass(value):
        kind: t.Any = type(value)
        items = ((field, getattr(value, field.name)) for field in list_stored_fields(kind))
        return {
            field.key: to_json_value(item, omits_defaults)
            for field, item in items
            if field.is_required or item != field.default or not (omits_defaults or item is None)
        }
    if isinstance(value, dict):
        return {str(key): to_json_value(item, omits_defaults) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [to_json_value(item, omits_defaults) for item in value]
    return value


def serialize_record(record: object) -> str:
    """Return a record as JSON text."""
    return json.dumps(to_json_value(record), sort_keys=True)


def serialize_with_version(record: object, indent: int | None = None) -> str:
    """Return a record as JSON text that has the key of ``FormatVersion``."""
    return json.dumps(to_json_value(record) | to_json_value(FormatVersion()), sort_keys=True, indent=indent)


def raise_if_newer(text: object, location: str) -> None:
    """Raise Refused if a later release wrote this record. The record's reader reports any other defect."""
    version = (try_parse_record(FormatVersion, text) or FormatVersion()).version
    if version > FORMAT_VERSION:
        raise Refused(
            "format_newer",
            f"A newer release of this collection wrote {location}: its format has version {version}, and this"
            f" release reads version {FORMAT_VERSION}.",
        )
