# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The user's own checks: JMESPath expressions over a result. The only file that imports jmespath, and only if
there are checks.
"""

from __future__ import annotations

import typing as t

from .. import compat
from ..errors import BadInput
from .model import Reason


class CustomChecks:
    """Expressions, compiled before anything is read."""

    def __init__(self, wanted: t.Sequence[t.Mapping[str, str]]) -> None:
        """:param wanted: each ``that`` (the expression) and ``says``.

        :raises BadInput: an expression cannot be parsed.
        :raises MissingLibrary: there are expressions, and no jmespath.
        """
        self._compiled_checks = [
            (_compile_expression(check["that"]), check["that"], check["says"]) for check in wanted
        ]

    def find_failures(self, result: dict[str, t.Any]) -> list[Reason]:
        """One reason for each expression that is not true of the result (JMESPath: false, null or empty)."""
        return [r for r in (self._evaluate_check(*check, result) for check in self._compiled_checks) if r]

    def _evaluate_check(
        self, expression: t.Any, text: str, message: str, result: dict[str, t.Any]
    ) -> Reason | None:
        try:
            said = expression.search(result)
        except ValueError as exc:  # a function that does not fit a type, or is unknown
            return Reason("check_failed", f"{message}: {text} cannot be evaluated: {exc}")
        passed = said or (said == 0 and said is not False)
        return None if passed else Reason("check_failed", f"{message}: {text} is {said!r}")


def _compile_expression(text: str) -> t.Any:
    try:
        import jmespath
    except ImportError as exc:
        raise compat.build_missing_library_error("checks are JMESPath expressions", exc) from exc
    try:
        return jmespath.compile(text)
    except ValueError as exc:
        hint = "see https://jmespath.org; literals stand in backquotes, strings in single quotes"
        raise BadInput(
            "checks", text, f"is no JMESPath expression: {str(exc).splitlines()[0]}", hint
        ) from exc
