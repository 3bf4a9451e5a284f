# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the results of failed tasks from the output of ``ansible-playbook``."""

from __future__ import annotations

import json
import re
import typing as t


def find_failures(stdout: str) -> list[dict[str, t.Any]]:
    """Return the result of every task that failed, as Ansible's default callback prints it."""
    return [json.loads(result) for result in re.findall(r"^fatal: .*?FAILED! => (.*)$", stdout, re.MULTILINE)]
