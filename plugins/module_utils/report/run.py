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
from .facts import Operation, backup
from .page import Content
from .parse import text
from .svg import library
from .words import moment, state, title


def write_report(job: ModuleContext) -> dict[str, t.Any]:
    """Read, draw, write what is not there yet."""
    library()  # told before a cluster is asked
    want = job.params
    ops = _operations(job)
    known = None if want["backups"] is None else [backup(b) for b in want["backups"]]
    hour = time.time() // 3600 * 3600
    content = Content(f"{job.name} in {job.namespace}", ops, known, text(want["backups_unknown"]), hour)
    page, picture = files.made(content)
    base = os.path.join(
        files_.resolve_output_directory("dest", want["dest"], "reports"), f"{job.namespace}-{job.name}"
    )
    changed = [
        files.put(path, said, job.check_mode)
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
            *(f"{moment(op.started)}  {title(op)}: {state(op)[0]}" for op in ops),
            f"{base}.html: {told}",
        ],
    }


def _operations(job: ModuleContext) -> list[Operation]:
    """Those that are asked for, the newest first."""
    want = job.params
    if len(want["files"]) + len(want["receipts"]) > files.MOST:
        raise BadInput(
            "files",
            len(want["files"]),
            f"are too many: a page holds {files.MOST} receipts",
            "make more than one page",
        )
    found = [files.read(path) for path in want["files"]]
    if want["receipts"] or not want["files"]:
        found += files.stored(job.kube, job.namespace, job.name, want["receipts"])
    return sorted(found, key=lambda op: (op.started, op.id), reverse=True)
