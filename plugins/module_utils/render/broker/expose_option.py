# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validates the option ``expose`` of ``pc_broker``. Pure."""

from __future__ import annotations

import ipaddress
import typing as t
from collections.abc import Collection, Mapping

from ...base.aliases import Options
from ...base.errors import BadInput
from ...base.untrusted import parse_non_negative_int
from ...k8s.option_validation import stringify_values
from ...server.listeners import LISTENERS, MAX_PORT, Listener

HINT = "Correct ``pc_broker_expose``. An example is {listeners: {mqtts: {port: 8883}}}."
_SERVICE_FIELD_BY_KEY = {"port": "port", "node_port": "nodePort"}
_INTERNAL_KEY = "internal"


class ExposeOption(t.NamedTuple):
    """What the user has declared. None keeps the current value."""

    listeners: Mapping[Listener, dict[str, int]] | None  # with the fields of each Service port
    annotations: Mapping[str, str | None]  # None removes an annotation
    source_ranges: list[str] | None
    internal: Collection[Listener] = ()  # the listeners that are only for pods


def parse_expose_option(value: Options | None) -> ExposeOption:
    """Return the option's content, or raise BadInput."""
    fields = _parse_dict("expose", value, ("listeners", "annotations", "source_ranges"))
    listeners, ranges = fields.get("listeners"), fields.get("source_ranges")
    annotations = _parse_dict("expose.annotations", fields.get("annotations"))
    texts = stringify_values(
        "expose.annotations", {key: text for key, text in annotations.items() if text is not None}
    )
    declared = None if listeners is None else _parse_listeners(listeners)
    return ExposeOption(
        declared,
        {**annotations, **texts},
        None if ranges is None else _parse_ranges(ranges),
        [each for each in declared or () if _is_internal(each, fields["listeners"][each.name] or {})],
    )


def _parse_dict(option: str, value: object, keys: Collection[str] = ()) -> Options:
    if value is None:
        return {}
    if not isinstance(value, dict):
        raise BadInput(option, value, "it must be a dictionary.", HINT)
    for key in value:
        if keys and key not in keys:
            raise BadInput(option, key, f"the possible keys are {', '.join(keys)}.", HINT)
    return value


def _parse_listeners(value: object) -> dict[Listener, dict[str, int]]:
    entries = _parse_dict("expose.listeners", value, [each.name for each in LISTENERS])
    if not entries:
        raise BadInput("expose.listeners", value, "it must name at least one listener.", HINT)
    return {each: _parse_ports(each, entries[each.name]) for each in LISTENERS if each.name in entries}


def _parse_ports(listener: Listener, entry: object) -> dict[str, int]:
    option, ports = f"expose.listeners.{listener.name}", {}
    for key, value in _parse_dict(option, entry, (*_SERVICE_FIELD_BY_KEY, _INTERNAL_KEY)).items():
        if key == _INTERNAL_KEY:
            continue
        port = parse_non_negative_int(value)
        if not port or port > MAX_PORT:
            raise BadInput(f"{option}.{key}", value, f"it must be a number from 1 to {MAX_PORT}.", HINT)
        ports[_SERVICE_FIELD_BY_KEY[key]] = port
    return ports


def _is_internal(listener: Listener, entry: Options) -> bool:
    option, value = f"expose.listeners.{listener.name}.{_INTERNAL_KEY}", entry.get(_INTERNAL_KEY, False)
    if not isinstance(value, bool):
        raise BadInput(option, value, "it must be true or false.", HINT)
    if value and "node_port" in entry:
        raise BadInput(option, value, "an internal listener has no node port.", HINT)
    return value


def _parse_ranges(value: object) -> list[str]:
    hint = "Set the source ranges in ``pc_broker_expose`` to a list of CIDRs, such as [10.0.0.0/8]."
    if not isinstance(value, list):
        raise BadInput("expose.source_ranges", value, "it must be a list.", hint)
    try:
        return [str(ipaddress.ip_network(str(each))) for each in value]
    except ValueError as error:
        raise BadInput("expose.source_ranges", value, f"{error}.", hint) from None
