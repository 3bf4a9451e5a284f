# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_report``: reads receipts, and writes the page and the picture if they changed."""

from __future__ import annotations

import os
import time
import typing as t

from .. import local_files as files_
from ..context import ModuleContext
from ..errors import BadInput
from . import files
from .formatting import format_timestamp, format_title, get_state_badge
from .model import OperationReport, parse_backup
from .page import ReportContent
from .parse import parse_text
from .svg import import_drawsvg


def write_report(job: ModuleContext) -> dict[str, t.Any]:
    """Read, draw, write what is not there yet."""
    import_drawsvg()  # told before a cluster is asked
    want = job.params
    ops = _load_operations(job)
    known = None if want["backups"] is None else [parse_backup(b) for b in want["backups"]]
    hour = time.time() // 3600 * 3600
    content = ReportContent(
        f"{job.name} in {job.namespace}", ops, known, parse_text(want["backups_unknown"]), hour
    )
    page, picture = files.render_report(content)
    base = os.path.join(
        files_.resolve_output_directory("dest", want["dest"], "reports"), f"{job.namespace}-{job.name}"
    )
    changed = [
        files.write_if_changed(path, said, job.check_mode)
        for path, said in ((f"{base}.html", page), (f"{base}.svg", picture))
    ]
    told = "check mode: nothing was written" if job.check_mode else "written"
    if not any(changed):
        told = "nothing has changed"
    return {
        "changed": any(changed),
        "path": f"{base}.html",
        "picture": f"{base}.svg",
        "size": len(page.encode()),
        "operations": [op.id for op in ops],
        "summary": [
            *(
                f"{format_timestamp(op.started_at)}  {format_title(op)}: {get_state_badge(op)[0]}"
                for op in ops
            ),
            f"{base}.html: {told}",
        ],
    }


def _load_operations(job: ModuleContext) -> list[OperationReport]:
    """Those that are asked for, the newest first."""
    want = job.params
    if len(want["files"]) + len(want["receipts"]) > files.MAX_RECEIPTS:
        raise BadInput(
            "files",
            len(want["files"]),
            f"are too many: a page holds {files.MAX_RECEIPTS} receipts",
            "make more than one page",
        )
    found = [files.read_receipt_file(path) for path in want["files"]]
    if want["receipts"] or not want["files"]:
        found += files.read_stored_receipts(job.kube, job.namespace, job.name, want["receipts"])
    return sorted(found, key=lambda op: (op.started_at, op.id), reverse=True)
