# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes a manifest in today's schema, and converts the earlier schemas on reading. Pure.

Schemas 1 to 5 have today's keys, but their number decides which keys apply:

1. One volume.
2. The volumes of all members.
3. These, and the managed broker's volume.
4. Any of the above, with ``unlisted`` in place of most files.
5. As 2 or 3, of members whose records differed.

Since schema 6 the keys alone say what a backup has. Give the schema a new number whenever a release that
ignores a new key would restore or delete the wrong data.
"""

from __future__ import annotations

from ..base.aliases import Object
from ..base.untrusted import DamagedRecord, read_record
from .formats import to_json_value
from .manifest import Manifest

SCHEMA = 6
READABLE_SCHEMAS = range(1, SCHEMA + 1)

_ALL_VOLUMES = {"others", "layout", "shards"}
_FEATURE_KEYS = {*_ALL_VOLUMES, "broker", "difference"}
# By schema: the keys of ``_FEATURE_KEYS`` that a manifest must have, and those that it may have.
_KEYS_BY_EARLIER_SCHEMA: dict[int, tuple[set[str], set[str]]] = {
    1: (set(), set()),
    2: (_ALL_VOLUMES, set()),
    3: ({*_ALL_VOLUMES, "broker"}, set()),
    4: (set(), {*_ALL_VOLUMES, "broker"}),
    5: ({*_ALL_VOLUMES, "difference"}, {"broker"}),
}


def to_stored_fields(manifest: Manifest) -> Object:
    """Return the JSON object that is signed and stored."""
    return {"schema": SCHEMA, **to_json_value(manifest, omits_defaults=True)}


def convert_stored_fields(schema: int, fields: Object) -> Manifest:
    """Return the manifest in a JSON object of a readable schema.

    :raises DamagedRecord: the object is not a valid manifest.
    """
    if schema in _KEYS_BY_EARLIER_SCHEMA:
        required, optional = _KEYS_BY_EARLIER_SCHEMA[schema]
        for key in sorted(required):
            if key not in fields or (fields[key] in (None, {}) and key != "shards"):
                raise DamagedRecord("is missing", (key,))
        ignored = _FEATURE_KEYS - required - optional
        fields = {key: value for key, value in fields.items() if key not in ignored}
    manifest = read_record(Manifest, fields)
    manifest.check_consistency()
    return manifest
