# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Update the "What to do" lines on the page of reason codes from the table in ``reasons.py``.

The playbooks print their hints from the same table.
"""

import re
import runpy
from collections.abc import Mapping

from tools.environment import ROOT
from tools.progress import ToolError

PAGE = ROOT / "docs" / "docsite" / "rst" / "reason_codes.rst"
REASONS_FILE = ROOT / "plugins" / "module_utils" / "reasons.py"
# Matches a code's entry through its "What to do" line. Later lines of that paragraph are left unchanged.
ENTRY = re.compile(
    r"^(?P<before>``(?P<code>[a-z_]+)``\n(?:(?!``).*\n)*?    \*What to do:\*) ?(?P<step>.*)$", re.MULTILINE
)


def update_page() -> None:
    """Rewrite the page of reason codes if it differs from the table."""
    page = PAGE.read_text()
    updated = replace_next_steps(page, read_next_steps())
    if updated != page:
        PAGE.write_text(updated)


def read_next_steps() -> dict[str, str]:
    """Map each reason code to its hint, without importing the collection."""
    rules = runpy.run_path(str(REASONS_FILE))["RULES"]
    return {code: rule.hint for code, rule in rules.items()}


def replace_next_steps(page: str, steps: Mapping[str, str]) -> str:
    """Return the page with the "What to do" line of each code replaced by its entry in ``steps``.

    :raises ToolError: a code in ``steps`` has no such line on the page.
    """
    entries = {entry["code"] for entry in ENTRY.finditer(page)}
    if missing := sorted(steps.keys() - entries):
        raise ToolError(f"{PAGE.name} has no *What to do:* line for {', '.join(missing)}.")
    return ENTRY.sub(lambda entry: f"{entry['before']} {steps.get(entry['code'], entry['step'])}", page)
