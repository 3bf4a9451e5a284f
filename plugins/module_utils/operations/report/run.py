# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``pc_report`` module: read receipts, and write the HTML page and the SVG image if they changed."""

from __future__ import annotations

import time
import typing as t

from ...base import local_files
from ...base.errors import BadInput
from ...engine.context import ModuleContext
from ...records.receipts import to_printable_line
from . import files
from .formatting import format_operation_title, format_timestamp, get_state_badge
from .model import OperationReport, parse_backup
from .page import ReportContent
from .svg import import_drawsvg


def write_report(ctx: ModuleContext) -> dict[str, t.Any]:
    """Render the report, write the files that changed, and return the module's result."""
    import_drawsvg()  # report a missing library before the first request to the cluster
    params = ctx.options
    operations = _load_operations(ctx)
    backups = None if params.backups is None else [parse_backup(backup) for backup in params.backups]
    last_full_hour = time.time() // 3600 * 3600
    content = ReportContent(
        f"{ctx.name} in namespace {ctx.namespace}",
        operations,
        backups,
        to_printable_line(params.backups_unknown or ""),
        last_full_hour,
    )
    html, svg = files.render_report(content)
    directory = local_files.resolve_output_directory("dest", params.dest, "reports")
    base_path = local_files.reserve_name(
        directory, f"{ctx.namespace}-{ctx.name}", ctx.identify_cluster(), ctx.check_mode
    )
    changed = [
        files.write_if_changed(path, text, ctx.check_mode)
        for path, text in ((f"{base_path}.html", html), (f"{base_path}.svg", svg))
    ]
    outcome = "check mode: nothing was written" if ctx.check_mode else "written"
    if not any(changed):
        outcome = "nothing has changed"
    return {
        "changed": any(changed),
        "path": f"{base_path}.html",
        "picture": f"{base_path}.svg",
        "size": len(html.encode()),
        "operations": [operation.id for operation in operations],
        "summary": [
            *(
                f"{format_timestamp(operation.started_at)}  {format_operation_title(operation)}:"
                f" {get_state_badge(operation)[0]}"
                for operation in operations
            ),
            f"{base_path}.html: {outcome}",
        ],
    }


def _load_operations(ctx: ModuleContext) -> list[OperationReport]:
    """Return the requested operations, newest first.

    :raises BadInput: too many receipts were requested.
    """
    params = ctx.options
    if len(params.files) + len(params.receipts) > files.MAX_RECEIPTS:
        raise BadInput(
            "files" if params.files else "receipts",
            len(params.files or params.receipts),
            f"one report can show at most {files.MAX_RECEIPTS} receipts (operation records), from files and"
            " from the cluster together.",
            "Create several reports, each with fewer entries in ``pc_receipt_files`` and ``pc_receipts``.",
        )
    operations = [files.read_receipt_file(path) for path in params.files]
    if params.receipts or not params.files:
        operations += files.read_stored_receipts(ctx.kube, ctx.namespace, ctx.name, params.receipts)
    return sorted(operations, key=lambda operation: (operation.started_at, operation.id), reverse=True)
