# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides by an option's name how its value may be written, and returns the canonical value. Pure.

Every module passes its options through ``normalize_options`` before Ansible validates them, so no other code
sees another spelling. The variable check and the filter ``canonical`` use the same rules. A role declares a
duration as ``raw`` and lists no choices, because Ansible would reject the other spellings first.
"""

from __future__ import annotations

import re
import typing as t
from collections.abc import Callable, Mapping, Sequence

from ..base.aliases import Object, Options
from ..base.errors import BadInput
from ..base.spelling import durations, quantities
from ..base.timing import MAX_RETENTION_SECONDS, MIN_RETENTION_SECONDS
from ..base.untrusted import MAX_NESTING_DEPTH, is_nested_too_deeply

Converter = Callable[[str, t.Any], t.Any]  # gets the option's name for messages, and the value

# The first ending of an option's name that matches gives the unit.
TIME_UNIT_BY_ENDING = {
    "backup_max_age": durations.HOURS,
    "proof_max_age": durations.DAYS,
    "keep_daily": durations.DAYS,
    "keep_weekly": durations.WEEKS,
    "_ms": durations.MILLISECONDS,
    **dict.fromkeys(("seconds", "Seconds", "_sec", "_timeout", "_period"), durations.SECONDS),
    "wait_patience": durations.SECONDS,
}
# The choices that are checked before a module runs. A module's own choices are in its argument spec.
CHOICES: Mapping[str, Sequence[str]] = {
    "binding_mode": ("WaitForFirstConsumer", "Immediate"),
    "content": ("auto", "full", "off"),
    "format": ("screen", "json", "openmetrics"),
    "on_failure": ("hold", "rollback"),
    "order": ("auto", "ordinal", "leader_last"),
    "reclaim_policy": ("Retain", "Delete"),
    "source": ("auto", "snapshot", "cold", "live"),
    "spread": ("auto", "ScheduleAnyway", "DoNotSchedule"),
}
TOLERATION_CHOICES = {
    "operator": ("Exists", "Equal"),
    "effect": ("NoSchedule", "PreferNoSchedule", "NoExecute"),
}
_SEPARATORS_AND_VERSION_MARK = re.compile(r"[\s._-]|^v(?=\d)")
_INTEGER = re.compile(r"-?(?:0|[1-9][0-9]{0,17})")


def normalize_options(spec: Options, params: Options, prefix: str = "") -> tuple[Object, list[BadInput]]:
    """Return a module's parameters in their canonical spelling, and the errors for those that have none.

    A value that has an error is replaced, so that Ansible does not report it with a less helpful message.
    """
    normalized, errors = dict(params), []
    for name, value in params.items():
        option = spec.get(name)
        if option is None or value is None:
            continue
        try:
            if "options" not in option:
                normalized[name] = normalize_option(name, value, f"{prefix}{name}", option)
            elif isinstance(value, Mapping):
                normalized[name], nested = normalize_options(option["options"], value, f"{prefix}{name}.")
                errors += nested
        except BadInput as error:
            errors.append(error)
            if not option.get("required"):
                del normalized[name]
    return normalized, errors


def normalize_option(name: str, value: t.Any, label: str = "", spec: Options | None = None) -> t.Any:
    """Return the canonical spelling of one value.

    :param name: the name of the module option, or of the role variable without the role's prefix.
    :param label: what messages call the option; ``name`` by default.
    :param spec: the option's argument spec, if the caller is a module.
    :raises BadInput: the value has no meaning, or more than one.
    """
    label = label or name
    if is_nested_too_deeply(value):
        raise build_nesting_error(label)
    choices = CHOICES.get(name) if spec is None else spec.get("choices")
    if choices:
        choice = _find_choice(value, choices)
        if choice is None:
            raise BadInput(label, value, "it is not a valid choice.", f"Use one of: {', '.join(choices)}.")
        return choice
    unit = find_time_unit(name)
    if unit and (spec is None or spec.get("type") == "int"):
        return durations.convert_duration(label, value, unit)
    return _CONVERTERS[name](label, value) if name in _CONVERTERS else value


def find_time_unit(name: str) -> durations.Unit | None:
    """Return the unit of an option that is a time, or None for any other option."""
    return next((unit for ending, unit in TIME_UNIT_BY_ENDING.items() if name.endswith(ending)), None)


def build_nesting_error(label: str) -> BadInput:
    """Return the error for a value that is nested so deeply that recursive code would fail."""
    problem = f"it is nested more than {MAX_NESTING_DEPTH} levels deep."
    return BadInput(label, "...", problem, "Check the value's indentation and brackets.")


def _find_choice(value: object, choices: Sequence[str]) -> str | None:
    """Return the choice that differs from the value only in case and separators, or None."""
    text = "off" if value is False else str(value)  # YAML reads an unquoted off as false
    return next((choice for choice in choices if _fold(choice) == _fold(text)), None)


def _fold(text: str) -> str:
    return _SEPARATORS_AND_VERSION_MARK.sub("", text.strip().lower())


def _convert_keyword(_label: str, value: t.Any) -> t.Any:
    """Return a keyword in lower case. The code that uses the keyword rejects an unknown one."""
    return value.strip().lower() if isinstance(value, str) else value


def _convert_log_level(label: str, value: t.Any) -> t.Any:
    level = _convert_keyword(label, value)
    return "warn" if level == "warning" else level


def _convert_retention(label: str, value: t.Any) -> str:
    return durations.convert_duration_with_unit(label, value, MIN_RETENTION_SECONDS, MAX_RETENTION_SECONDS)


def _convert_entries(label: str, value: t.Any, convert: Callable[[str, str, t.Any], t.Any]) -> t.Any:
    """Apply ``convert(key, label, item)`` to a dictionary's items. Any other value is returned unchanged."""
    if not isinstance(value, Mapping):
        return value
    return {
        key: None if item is None else convert(str(key), f"{label}.{key}", item)
        for key, item in value.items()
    }


def _convert_resources(label: str, value: t.Any) -> t.Any:
    def convert(key: str, item_label: str, item: t.Any) -> t.Any:
        if key in ("requests", "limits"):
            return _convert_resources(item_label, item)
        if key in ("memory", "ephemeral-storage") or key.startswith("hugepages-"):
            return quantities.convert_size(item_label, item)
        return quantities.convert_cpu(item_label, item) if key == "cpu" else item

    return _convert_entries(label, value, convert)


def _convert_pod_fields(label: str, value: t.Any) -> t.Any:
    """Convert the times and keywords in probes, lifecycle handlers and tolerations."""

    def convert(key: str, item_label: str, item: t.Any) -> t.Any:
        if key.lower().endswith("seconds"):
            return durations.convert_duration(item_label, item, durations.SECONDS)
        if key in TOLERATION_CHOICES:
            return _find_choice(item, TOLERATION_CHOICES[key]) or item
        return (
            _convert_keyword(item_label, item) if key == "preset" else _convert_pod_fields(item_label, item)
        )

    if isinstance(value, list):
        return [_convert_pod_fields(label, item) for item in value]
    return _convert_entries(label, value, convert)


def _convert_probes(label: str, value: t.Any) -> t.Any:
    return _convert_pod_fields(label, _convert_keyword(label, value))


def _convert_server_config(label: str, value: t.Any, tables: Sequence[Options] = ()) -> t.Any:
    """Convert quoted numbers, and times whose key names a unit, where the server expects an integer.

    :param tables: the known keys at this level, for each profile that has the level.
    """
    if not value:
        return value
    from ..server.config_keys import KEYS_BY_PROFILE, to_config_key  # few runs need these tables

    def convert(key: str, item_label: str, item: t.Any) -> t.Any:
        known = [table[key] for table in tables or KEYS_BY_PROFILE.values() if key in table]
        types = [to_config_key(entry).value_type for entry in known]
        if subtables := [each for each in types if isinstance(each, Mapping)]:
            return _convert_server_config(item_label, item, subtables)
        if not isinstance(item, str) or not types or any(each is not int for each in types):
            return item
        if _INTEGER.fullmatch(item.strip()):
            return int(item)
        unit = find_time_unit(key) if key.endswith(("_ms", "_sec")) else None
        return durations.convert_duration(item_label, item, unit, "config_invalid") if unit else item

    return _convert_entries(label, value, convert)


_CONVERTERS: Mapping[str, Converter] = {
    "config": _convert_server_config,
    "log_level": _convert_log_level,
    "message_retention": _convert_retention,
    "min_free_percent": quantities.convert_percentage,
    "mover_resources": _convert_resources,
    "pre_stop": _convert_pod_fields,
    "probes": _convert_probes,
    "resources": _convert_resources,
    "size": quantities.convert_size,
    "storage_size": quantities.convert_size,
    "broker_size": quantities.convert_size,
    "to": _convert_keyword,
    "tolerations": _convert_pod_fields,
    "values": _convert_server_config,
}
