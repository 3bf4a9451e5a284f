# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The family of errors: each has a stable code, words, and the way out. Pure.

Each has a stable ``reason`` code, which docs/docsite/rst/reason_codes.rst explains.
"""

from __future__ import annotations

import contextlib
import typing as t

from .reasons import get_hint
from .redact import Redactor


def end_sentence(text: str) -> str:
    """Return the text with a final full stop, unless it is empty or already ends like a sentence."""
    return text if not text or text.endswith((".", "!", "?", ".)")) else f"{text}."


class PcError(Exception):
    """Root of the family: ``reason`` is the stable code, ``hint`` the way out, ``partial`` what was learned
    so far.
    """

    reason = "internal"

    def __init__(self, msg: str, hint: str = "", partial_result: dict[str, t.Any] | None = None) -> None:
        super().__init__(msg)
        self.hint = hint
        self.partial_result = partial_result or {}

    @property
    def full_message(self) -> str:
        """What is wrong, and the way out."""
        return f"{end_sentence(str(self))} {self.hint}" if self.hint else str(self)


class BadInput(PcError):
    """An option has a value that cannot work; raised before anything is read or changed. Without a ``hint``
    it has the next step of its code.
    """

    reason = "bad_input"

    def __init__(
        self,
        option: str,
        value: object,
        problem: str,
        hint: str | None = None,
        reason: str = "bad_input",
    ) -> None:
        # An option of ours is no secret, or Ansible hides it; of what is within one only its name tells.
        told = value
        if "." in option:
            told = Redactor().redact_object({option: value}, has_user_keys=True)[option]
        advice = get_hint(reason) if hint is None else hint
        super().__init__(f"Invalid value {told!r} for option {option}: {problem}", advice)
        self.reason = reason


class Refused(PcError):
    """The cluster's state forbids what was asked; nothing was changed. Without a ``hint`` it has the next
    step of its code.
    """

    def __init__(
        self, reason: str, msg: str, hint: str | None = None, partial_result: dict[str, t.Any] | None = None
    ) -> None:
        super().__init__(msg, get_hint(reason) if hint is None else hint, partial_result)
        self.reason = reason


def raise_first(refusals: t.Sequence[Refused]) -> None:
    """Raise the first, with all of them told.

    :raises Refused: there is one.
    """
    if not refusals:
        return

    first = refusals[0]
    others = len(refusals) - 1
    text = str(first)
    if others:
        checks = "1 more check" if others == 1 else f"{others} more checks"
        text = f"{end_sentence(text)} {checks} failed; see ``refusals`` in the result."
    told = [{"reason": r.reason, "message": str(r), "hint": r.hint} for r in refusals]
    raise Refused(first.reason, text, first.hint, {"refusals": told})


class Unreachable(PcError):
    """Could not learn; never read as healthy."""

    reason = "unreachable"
    max_retry_seconds = float("inf")  # seconds for which it is worth asking again, of a longer patience


class ApiServerFailing(Unreachable):
    """The API server answers, and cannot do it: what it has to ask, a webhook or its storage, fails. The
    words are its own.
    """

    reason = "api_failing"
    max_retry_seconds = 60.0


class Unauthorized(PcError):
    """The API server does not accept the login, nor a new one where that could be made: nothing was done, and
    to ask again does not help.
    """

    reason = "unauthorized"


class Forbidden(PcError):
    """RBAC says no; the message names the verb and the resource."""

    reason = "forbidden"


class Conflict(PcError):
    """The object changed since it was read (HTTP 409): read again, decide again."""

    reason = "changed_meanwhile"


class FieldConflict(Conflict):
    """Somebody else set a field to another value; the message names both.

    ``own``: that somebody is this collection. The API server takes a patch and an apply of one manager for
    two owners.
    """

    reason = "field_conflict"

    def __init__(self, msg: str, hint: str = "", is_own_manager: bool = False) -> None:
        super().__init__(msg, hint)
        self.is_own_manager = is_own_manager


class InvalidObject(PcError):
    """The API server refused the object; its own words are the message."""

    reason = "invalid_object"


class MissingLibrary(PcError):
    """A Python library or collection that the modules stand on is not installed where they run."""

    reason = "missing_library"


class TimedOut(PcError):
    """The deadline passed; ``partial`` has the last observation and what was still waited for."""

    reason = "timeout"


T = t.TypeVar("T")
FailureT = t.TypeVar("FailureT")


def call_or_describe_error(
    why: t.Callable[[str, str], FailureT], ask: t.Callable[..., T], *given: t.Any
) -> T | FailureT:
    """The answer, or why there is none: made of the code and the words."""
    try:
        return ask(*given)
    except PcError as exc:
        return why(exc.reason, exc.full_message)


def retry_on_conflict(write: t.Callable[[], T], attempts: int = 5) -> T:
    """What a write returns, tried again where somebody else, such as a controller, was quicker.

    :param write: reads its object anew each time. :raises Conflict: the last attempt's.
    """
    for _attempt in range(attempts - 1):
        try:
            return write()
        except Conflict:
            continue
    return write()


@contextlib.contextmanager
def report_changed_on_error(changed: bool) -> t.Iterator[None]:
    """Whatever fails in here also tells whether something was changed before."""
    try:
        yield
    except PcError as exc:
        exc.partial_result["changed"] = changed or bool(exc.partial_result.get("changed"))
        raise
