# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes a failed playbook's reason code and summary to the file that a scheduled Job's script reads.

The script needs the code to wait for another operation, or to skip the backup of a hibernated cluster.
"""

from __future__ import annotations

import dataclasses
import itertools
import os
import pathlib

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import strip_backticks
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.schedule.command import (
    RESULT_FILE_VARIABLE,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import (
    playbook_run,
    run_summary,
)


def save_failure(run: playbook_run.PlaybookRun) -> None:
    """Write one line with the reason code and one with the summary, if the run is a Job's and has failed."""
    path, last_result = os.environ.get(RESULT_FILE_VARIABLE), run.completed_results[-1]
    if not path or not last_result.get("failed"):
        return
    run = dataclasses.replace(run, screen_shown=False)  # the file is read without the Job's output
    rows = itertools.takewhile(lambda row: row.label != "Next", run_summary.build_summary_rows(run))
    summary = strip_backticks(" ".join(run_summary.format_row(row).strip() for row in rows))
    pathlib.Path(path).write_text(f"{last_result.get('reason') or ''}\n{summary}\n", encoding="utf-8")
