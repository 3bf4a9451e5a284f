# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""User-defined health checks: JMESPath expressions that are evaluated against a module result.

This is the only file that imports jmespath, and it does so only if there are checks.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

from ...base import compat
from ...base.errors import BadInput, end_sentence
from ..model import Reason


class CustomChecks:
    """The user's check expressions. They are compiled before the cluster is read, so a typo fails early."""

    def __init__(self, checks: Sequence[Mapping[str, str]]) -> None:
        """Compile the checks.

        :param checks: each has the keys ``that`` (the expression) and ``says`` (the failure message).
        :raises BadInput: an expression cannot be parsed.
        :raises MissingLibrary: there are checks, but jmespath is not installed.
        """
        self._compiled_checks = [
            (_compile_expression(check["that"]), check["that"], check["says"]) for check in checks
        ]

    def find_failures(self, result: dict[str, t.Any]) -> list[Reason]:
        """Return a finding for each expression that evaluates to false, null or an empty value."""
        return [
            reason
            for reason in (self._evaluate_check(*check, result) for check in self._compiled_checks)
            if reason
        ]

    def _evaluate_check(
        self, expression: t.Any, source: str, message: str, result: dict[str, t.Any]
    ) -> Reason | None:
        try:
            value = expression.search(result)
        except ValueError as exc:  # an unknown function, or an argument of the wrong type
            return Reason(
                "check_failed", end_sentence(f"{message}: the expression {source} cannot be evaluated: {exc}")
            )
        passed = value or (value == 0 and value is not False)
        return None if passed else Reason("check_failed", f"{message}: the expression {source} is {value!r}.")


def _compile_expression(source: str) -> t.Any:
    try:
        import jmespath
    except ImportError as exc:
        raise compat.build_missing_library_error("Cannot evaluate the JMESPath checks", exc) from exc
    try:
        return jmespath.compile(source)
    except ValueError as exc:
        hint = (
            "In a JMESPath expression, put numbers and other literals in backquotes, and strings in single"
            " quotes. See https://jmespath.org for the syntax."
        )
        problem = end_sentence(
            f"it is not a valid JMESPath expression: {str(exc).splitlines()[0].rstrip(':')}"
        )
        raise BadInput("checks", source, problem, hint) from exc
