# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ConfigMap from which a later run of ``expand`` can recreate a deleted StatefulSet. Pure."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..base.aliases import Object
from ..base.untrusted import Key, parse_json, read_record
from .formats import FormatVersion, serialize_record


@dataclass(frozen=True)
class _Metadata:
    name: str
    namespace: str


@dataclass(frozen=True)
class _Ordinals:
    start: int = 0


@dataclass(frozen=True)
class _Spec:
    template: Object
    replicas: int = 1
    ordinals: _Ordinals = _Ordinals()
    retention: t.Annotated[Object, Key("persistentVolumeClaimRetentionPolicy")] = field(default_factory=dict)


@dataclass(frozen=True)
class _StatefulSet:
    """The fields of the saved StatefulSet that ``expand`` reads."""

    api_version: t.Annotated[str, Key("apiVersion")]
    kind: str
    metadata: _Metadata
    spec: _Spec


def _check_statefulset(statefulset: Object) -> Object:
    read_record(_StatefulSet, statefulset)
    return statefulset


@dataclass(frozen=True)
class Recreation:
    """The StatefulSet to create, and the UID and managedFields of the deleted StatefulSet."""

    uid: str
    statefulset: t.Annotated[Object, Key("set"), _check_statefulset]
    managers: list[Object]


def serialize_recreation(record: Recreation) -> dict[str, str]:
    """Return the ConfigMap's data."""
    return {
        "format": serialize_record(FormatVersion()),
        "uid": record.uid,
        "set": json.dumps(record.statefulset),
        "managers": json.dumps(record.managers),
    }


def parse_recreation(data: Mapping[str, str]) -> Recreation:
    """Return the record in the ConfigMap's data.

    :raises ValueError: the data is damaged.
    """
    return read_record(
        Recreation, {**data, **{key: parse_json(data.get(key)) for key in ("set", "managers")}}
    )
