# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The version of the JSON records that operations store in journals and annotations. Pure."""

from __future__ import annotations

from ..aliases import Object
from ..errors import Refused
from ..untrusted import read_json_record

FORMAT_VERSION = 1  # a record without the key has this version too
VERSION_KEY = "version"


def add_version(fields: Object) -> Object:
    """Return the fields of a record as they are stored."""
    return {**fields, VERSION_KEY: FORMAT_VERSION}


def raise_if_newer(text: object, location: str) -> None:
    """Raise Refused if a later release wrote this record. The record's reader reports any other defect."""
    version = (read_json_record(text) or {}).get(VERSION_KEY)
    if isinstance(version, int) and version > FORMAT_VERSION:
        raise Refused(
            "format_newer",
            f"A newer release of this collection wrote {location}: its format has version {version}, and this"
            f" release reads version {FORMAT_VERSION}.",
        )
