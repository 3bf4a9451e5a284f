# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parse the tutorial into code blocks, and reject any command that the tutorial's tests would not run."""

from __future__ import annotations

import re
import textwrap
import typing as t
from collections.abc import Iterable

from tests.support.documented import RST

PAGE = RST / "tutorial.rst"
_CODE_BLOCK = re.compile(
    r"^(?P<indent> *)\.\. code-block:: (?P<language>\S+)\n\n"
    r"(?P<body>(?:(?P=indent) +\S.*\n|\n)+)",
    re.MULTILINE,
)
# A prompt, a literal block, a directive other than a warning, or a command inside a sentence.
_COMMAND_IN_PROSE = re.compile(
    r"^ *\$ .*|^(?! *\.\. ).*::$|^ *\.\. (?!warning::)[\w-]+::.*"
    r"|``(?:ansible[\w-]*|kubectl|openssl|curl|pip|mosquitto_\w+)\s[^`]+``",
    re.MULTILINE,
)


class Commands(t.NamedTuple):
    """A ``console`` block, with the lines of the output sample that follows it."""

    script: str
    expected_lines: tuple[str, ...] = ()


def parse_steps(page: str) -> list[Commands]:
    """Return the commands of the page, in order.

    :raises ValueError: the page has a command or a code block that is not in one of these forms.
    """
    if stray := _COMMAND_IN_PROSE.search(_CODE_BLOCK.sub("", page)):
        raise ValueError(f"No test would run this. Put it in a console block: {stray[0]}")

    steps: list[Commands] = []
    for block in _CODE_BLOCK.finditer(page):
        language, body = block["language"], textwrap.dedent(block["body"]).strip("\n") + "\n"
        lines, previous = body.splitlines(), steps[-1] if steps else None
        if language == "console" and all(line.startswith(("$ ", "> ")) for line in lines):
            script = "\n".join(line[2:] for line in lines)
            steps.append(Commands(script))
        elif language == "text" and previous:
            steps[-1] = previous._replace(expected_lines=(*previous.expected_lines, *filter(None, lines)))
        else:
            raise ValueError(f"No test would run or check this {language} block:\n{body}")
    return steps


def find_missing_lines(expected_lines: Iterable[str], output: str) -> list[str]:
    """Return the sample lines that the output does not have.

    In a sample, ``...`` matches any text within a line. The amount of white space is ignored.
    """
    printed_lines = [" ".join(line.split()) for line in output.splitlines()]
    missing = []
    for line in expected_lines:
        pattern = ".*".join(re.escape(" ".join(part.split())) for part in line.split("..."))
        if not any(re.fullmatch(pattern, printed) for printed in printed_lines):
            missing.append(line)
    return missing
