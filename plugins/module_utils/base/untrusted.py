# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses untrusted text: a member's response, a log, or a value in a ConfigMap or annotation. Pure.

Such text can contain anything. ``read_record`` turns a JSON value into a typed value, by the type's
annotations. The types of everything that the collection stores are in ``records``.
"""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import json
import re
import types
import typing as t
from collections import abc
from collections.abc import Callable, Iterable, Iterator

from .aliases import Object

T = t.TypeVar("T")

MAX_NESTING_DEPTH = 100  # a Kubernetes object has about 20 levels
MAX_JSON_NUMBER_DIGITS = 40  # enough for any 128-bit integer
MAX_INT64_DIGITS = 18  # every integer with this many digits fits into 64 bits
MAX_SHOWN_KEY_CHARS = 40
# No-break and zero-width spaces, direction marks and the like, which text copied from a web page can contain.
INVISIBLE_CHARACTERS = "\xa0\xad\u200b\u200c\u200d\u200e\u200f\u202f\u2060\ufeff"


def decode_text_file(content: bytes) -> str:
    """Decode a file that was saved as UTF-8, or as UTF-16 with a byte order mark. The mark is removed.

    :raises ValueError: the content has another encoding.
    """
    is_utf16 = content.startswith((b"\xff\xfe", b"\xfe\xff"))
    return content.decode("utf-16" if is_utf16 else "utf-8-sig")


def parse_json(text: object) -> t.Any:
    """Parse JSON, and reject values that later code could not safely process, print or write.

    :raises ValueError: the text is not valid JSON or UTF-8, is nested too deeply, or contains a number that
        is too long or not finite.
    """
    if not isinstance(text, (str, bytes)):
        raise ValueError("The value is not a string.")
    raw = text.encode() if isinstance(text, str) else text  # raises for a lone surrogate
    decoded = raw.decode()
    try:
        value = json.loads(
            decoded,
            parse_int=_parse_bounded_int,
            parse_float=_parse_finite_float,
            parse_constant=_parse_finite_float,
        )
    except RecursionError:
        raise ValueError("The JSON is nested too deeply.") from None

    if is_nested_too_deeply(value):
        raise ValueError("The JSON is nested too deeply.")
    if (
        "\\ud" in decoded or "\\uD" in decoded
    ):  # also reject an escaped lone surrogate, which no file could store
        json.dumps(value, ensure_ascii=False).encode()
    return value


def parse_json_object(text: object) -> Object:
    """Parse JSON like ``parse_json``, and require an object at the top level.

    :raises ValueError: the text is not a valid JSON object.
    """
    value = parse_json(text)
    if not isinstance(value, dict):
        raise ValueError("The JSON value is not an object.")
    return value


def parse_non_negative_int(text: object) -> int | None:
    """Return the text as an integer, or None unless it consists of at most 18 ASCII digits."""
    digits = str(text)
    is_valid = digits.isascii() and digits.isdigit() and len(digits) <= MAX_INT64_DIGITS
    return int(digits) if is_valid else None


def _parse_bounded_int(digits: str) -> int:
    if len(digits) > MAX_JSON_NUMBER_DIGITS:
        raise ValueError(f"The JSON contains a number that is too long ({len(digits)} digits).")
    return int(digits)


def _parse_finite_float(text: str) -> float:
    number = float(text)
    if not abs(number) < float("inf"):
        raise ValueError(f"The JSON contains a number that is not finite: {text[:MAX_JSON_NUMBER_DIGITS]}.")
    return number


def is_nested_too_deeply(value: t.Any) -> bool:
    """Return whether lists and dictionaries are nested more than ``MAX_NESTING_DEPTH`` levels deep."""
    level = [value]
    for _depth in range(MAX_NESTING_DEPTH):
        children: list[t.Any] = []
        for item in level:
            if isinstance(item, dict):
                children.extend(item.values())
            elif isinstance(item, list):
                children.extend(item)
        if not children:
            return False
        level = children
    return True


# Typed values


@dataclasses.dataclass(frozen=True)
class Key:
    """In a field's ``Annotated``: the JSON key, if it differs from the field's name."""

    name: str


REQUIRED = "required"  # in a field's ``Annotated``: the JSON must have the key although there is a default


class DamagedRecord(ValueError):
    """A JSON value does not fit its type. The message names the place, and never quotes a value."""

    def __init__(self, problem: str, path: tuple[str, ...] = ()) -> None:
        super().__init__(f"{'.'.join(path) or 'the value'} {problem}")
        self.problem, self.path = problem, path


def between(lowest: float, highest: float) -> Callable[[float], float]:
    """Return a check for ``Annotated`` that limits a number. Both limits are allowed."""

    def check(number: float) -> float:
        if not lowest <= number <= highest:
            raise DamagedRecord(f"is not between {lowest} and {highest}")
        return number

    return check


def matching(pattern: str) -> Callable[[str], str]:
    """Return a check for ``Annotated`` that requires the entire text to match a regular expression."""

    def check(text: str) -> str:
        if not re.fullmatch(pattern, text):
            raise DamagedRecord("does not have the expected form")
        return text

    return check


def parse_record(kind: type[T], text: object, skips_damage: bool = False) -> T:
    """Return JSON text as a value of this type. See ``read_record``.

    :raises ValueError: the text is not valid JSON, or does not fit the type.
    """
    return read_record(kind, parse_json(text), skips_damage)


def try_parse_record(kind: type[T], text: object, skips_damage: bool = False) -> T | None:
    """Return the result of ``parse_record``; None if the text is missing or damaged."""
    try:
        return parse_record(kind, text, skips_damage)
    except ValueError:
        return None


def read_record(kind: type[T], value: object, skips_damage: bool = False) -> T:
    """Return a JSON value as a value of this type.

    - A dataclass is read from an object. A missing key gives the field's default. Unknown keys are ignored,
      unless the class sets ``REJECTS_UNKNOWN_KEYS``. ``__post_init__`` can raise ``DamagedRecord``.
    - A list, a tuple and a NamedTuple are read from a list.
    - A mapping is read from an object. Its keys can be integers.
    - An integer must fit into 64 bits, and a boolean is not a number.
    - Each function in an ``Annotated`` gets the value, and returns it or raises ``DamagedRecord``.

    :param skips_damage: leave out a damaged item, and give a damaged field its default.
    :raises DamagedRecord: the value does not fit the type.
    """
    return t.cast(T, _read(kind, value, skips_damage))


_TYPE_NAMES = {str: "a string", bool: "true or false", int: "an integer", float: "a number"}


def _read(kind: t.Any, value: t.Any, skips_damage: bool) -> t.Any:
    if kind is t.Any:
        return value
    if kind in _TYPE_NAMES:
        return _read_scalar(kind, value)
    origin, args = t.get_origin(kind), t.get_args(kind)
    if origin is t.Annotated:
        result = _read(args[0], value, skips_damage)
        for check in filter(callable, args[1:]):
            result = check(result)
        return result
    if origin in (t.Union, types.UnionType):
        return _read_union(args, value, skips_damage)
    if origin not in (dict, abc.Mapping) and not dataclasses.is_dataclass(kind):
        return _read_sequence(kind, value, skips_damage)
    if not isinstance(value, dict):
        raise DamagedRecord("is not an object")
    if origin is None:
        return _read_dataclass(kind, value, skips_damage)
    entries = ((key, (_parse_key(args[0], key), item)) for key, item in value.items())
    return dict(_read_items(types.GenericAlias(tuple, args), entries, skips_damage))


def _read_scalar(kind: type, value: t.Any) -> t.Any:
    is_number = kind in (int, float) and isinstance(value, (int, kind)) and not isinstance(value, bool)
    if is_number and abs(value) < 2**64:
        return kind(value)
    if kind in (str, bool) and isinstance(value, kind):
        return value
    raise DamagedRecord(f"is not {_TYPE_NAMES[kind]}")


def _read_union(options: tuple[t.Any, ...], value: t.Any, skips_damage: bool) -> t.Any:
    if value is None and types.NoneType in options:
        return None
    *others, last = (option for option in options if option is not types.NoneType)
    for option in others:
        with contextlib.suppress(DamagedRecord):
            return _read(option, value, skips_damage)
    return _read(last, value, skips_damage)


def _read_sequence(kind: t.Any, value: t.Any, skips_damage: bool) -> t.Any:
    if not isinstance(value, (list, tuple)):
        raise DamagedRecord("is not a list")
    origin, args = t.get_origin(kind), t.get_args(kind)
    if origin is list or ... in args:
        return origin(_read_items(args[0], enumerate(value), skips_damage))
    item_types = args or tuple(_get_type_hints(kind).values())
    if len(value) != len(item_types):
        raise DamagedRecord(f"is not a list of {len(item_types)} items")
    items = [_read(item_type, item, skips_damage) for item_type, item in zip(item_types, value)]
    return tuple(items) if origin else kind(*items)


def _parse_key(kind: t.Any, key: object) -> object:
    return parse_non_negative_int(key) if kind is int else key


def _read_items(kind: t.Any, items: Iterable[tuple[object, t.Any]], skips_damage: bool) -> Iterator[t.Any]:
    for place, item in items:
        try:
            yield _read(kind, item, skips_damage)
        except DamagedRecord as error:
            if not skips_damage:
                shown = ascii(str(place)[:MAX_SHOWN_KEY_CHARS])[1:-1]
                raise DamagedRecord(error.problem, (shown, *error.path)) from None


def _read_dataclass(kind: t.Any, value: Object, skips_damage: bool) -> t.Any:
    fields, stored_fields = {}, list_stored_fields(kind)
    if getattr(kind, "REJECTS_UNKNOWN_KEYS", False) and value.keys() - {field.key for field in stored_fields}:
        raise DamagedRecord("has an unknown key")
    for field in stored_fields:
        try:
            if field.key in value:
                fields[field.name] = _read(field.kind, value[field.key], skips_damage)
            elif field.is_required:
                raise DamagedRecord("is missing")
        except DamagedRecord as error:
            if field.is_required or not skips_damage:
                raise DamagedRecord(error.problem, (field.key, *error.path)) from None
    return kind(**fields)


class StoredField(t.NamedTuple):
    """A field of a dataclass, and its form in JSON."""

    name: str
    key: str
    kind: t.Any
    default: t.Any  # dataclasses.MISSING if there is none
    is_required: bool


@functools.cache
def list_stored_fields(kind: t.Any) -> tuple[StoredField, ...]:
    """Return the fields of a dataclass."""
    result = []
    for field in dataclasses.fields(kind):
        hint = _get_type_hints(kind)[field.name]
        marks = getattr(hint, "__metadata__", ())
        key = next((mark.name for mark in marks if isinstance(mark, Key)), field.name)
        default = field.default_factory() if callable(field.default_factory) else field.default
        is_required = default is dataclasses.MISSING or REQUIRED in marks
        result.append(StoredField(field.name, key, hint, default, is_required))
    return tuple(result)


@functools.cache
def _get_type_hints(kind: t.Any) -> dict[str, t.Any]:
    return t.get_type_hints(kind, include_extras=True)
