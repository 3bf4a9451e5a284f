# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection's exceptions. Each has a reason code, a message and a hint. Pure.

The ``reason`` codes are stable; docs/docsite/rst/reason_codes.rst explains them.
"""

from __future__ import annotations

import contextlib
import typing as t
from collections.abc import Callable, Iterator, Sequence

from .reasons import get_hint
from .redact import Redactor


def end_sentence(text: str) -> str:
    """Return the text with a final full stop, unless it is empty or already ends like a sentence."""
    return text if not text or text.endswith((".", "!", "?", ".)")) else f"{text}."


class PcError(Exception):
    """Base class of the collection's errors.

    ``reason`` is the stable reason code, and ``hint`` says what to do. ``partial_result`` contains what the
    module found out before it failed, and is added to the module's result.
    """

    reason = "internal"

    def __init__(self, msg: str, hint: str = "", partial_result: dict[str, t.Any] | None = None) -> None:
        super().__init__(msg)
        self.hint = hint
        self.partial_result = partial_result or {}

    @property
    def full_message(self) -> str:
        """The message, followed by the hint if there is one."""
        return f"{end_sentence(str(self))} {self.hint}" if self.hint else str(self)


class BadInput(PcError):
    """An option has an invalid value. This is raised before anything is read or changed.

    If ``hint`` is None, the default hint of the reason code is used.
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
        # Ansible hides a secret top-level option. A nested value is redacted if its name looks secret.
        shown_value = value
        if "." in option:
            shown_value = Redactor().redact_object({option: value}, has_user_keys=True)[option]
        hint_text = get_hint(reason) if hint is None else hint
        super().__init__(f"Invalid value {shown_value!r} for option {option}: {problem}", hint_text)
        self.reason = reason


class Refused(PcError):
    """The cluster's state does not allow the request, so nothing was changed.

    If ``hint`` is None, the default hint of the reason code is used.
    """

    def __init__(
        self, reason: str, msg: str, hint: str | None = None, partial_result: dict[str, t.Any] | None = None
    ) -> None:
        super().__init__(msg, get_hint(reason) if hint is None else hint, partial_result)
        self.reason = reason


def raise_first(refusals: Sequence[Refused]) -> None:
    """Raise the first of the failed preconditions. Do nothing if there are none.

    The error lists all failed preconditions under the result key ``refusals``.

    :raises Refused: ``refusals`` is not empty.
    """
    if not refusals:
        return

    first = refusals[0]
    other_count = len(refusals) - 1
    text = str(first)
    if other_count:
        checks = "1 more check" if other_count == 1 else f"{other_count} more checks"
        text = f"{end_sentence(text)} {checks} failed; see ``refusals`` in the result."
    entries = [
        {"reason": refusal.reason, "message": str(refusal), "hint": refusal.hint} for refusal in refusals
    ]
    raise Refused(first.reason, text, first.hint, {"refusals": entries})


class Unreachable(PcError):
    """A request got no usable answer. Callers must treat the cluster's state as unknown, never as healthy."""

    reason = "unreachable"
    max_retry_seconds = float("inf")  # retries stop after this time, even if the timeout is longer


class ApiServerFailing(Unreachable):
    """The API server answers, but an admission or conversion webhook, or etcd, is failing.

    The message contains the API server's error text.
    """

    reason = "api_failing"
    max_retry_seconds = 60.0


class Unauthorized(PcError):
    """The API server rejects the credentials, even after renewing them where that is possible.

    The request had no effect, and retrying does not help.
    """

    reason = "unauthorized"


class Forbidden(PcError):
    """RBAC denies the request. The message names the verb and the resource."""

    reason = "forbidden"


class Conflict(PcError):
    """The object changed after it was read (HTTP 409). The caller must read it and decide again."""

    reason = "changed_meanwhile"


class FieldConflict(PcError):
    """A server-side apply failed because another field manager has set a field to a different value.

    The message names the field and the manager. ``is_own_manager`` is True if that manager is this
    collection. The collection can conflict with itself, because the API server treats its patches and its
    applies as two separate owners.

    This is not a ``Conflict``, because reading the object again and retrying cannot resolve it.
    """

    reason = "field_conflict"

    def __init__(self, msg: str, hint: str = "", is_own_manager: bool = False) -> None:
        super().__init__(msg, hint)
        self.is_own_manager = is_own_manager


class InvalidObject(PcError):
    """The API server rejected the object. The message contains the API server's error text."""

    reason = "invalid_object"


class MissingLibrary(PcError):
    """A Python library or Ansible collection that the modules need is not installed where they run."""

    reason = "missing_library"


class TimedOut(PcError):
    """A wait timed out. ``partial_result`` has the last observation and what was still pending."""

    reason = "timeout"


T = t.TypeVar("T")
FailureT = t.TypeVar("FailureT")


def call_or_return_failure(
    build_failure: Callable[[str, str], FailureT], function: Callable[..., T], *args: t.Any
) -> T | FailureT:
    """Return ``function(*args)``, or ``build_failure(reason code, message)`` if it raises a PcError."""
    try:
        return function(*args)
    except PcError as exc:
        return build_failure(exc.reason, exc.full_message)


def retry_on_conflict(write: Callable[[], T], attempts: int = 5) -> T:
    """Call ``write`` and return its result. Retry if another client changed the object first.

    :param write: must read its object again on every call.
    :raises Conflict: the last attempt also conflicted.
    """
    for _attempt in range(attempts - 1):
        try:
            return write()
        except Conflict:
            continue
    return write()


@contextlib.contextmanager
def report_changed_on_error(changed: bool) -> Iterator[None]:
    """Add ``changed`` to the result of any PcError from the block, so that earlier changes are reported."""
    try:
        yield
    except PcError as exc:
        exc.partial_result["changed"] = changed or bool(exc.partial_result.get("changed"))
        raise
