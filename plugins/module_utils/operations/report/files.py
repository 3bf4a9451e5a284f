# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read receipts from the cluster or from files, and render and write the report files."""

from __future__ import annotations

import bisect
import functools
import os
from collections.abc import Sequence

from ...base import local_files
from ...base.errors import BadInput, Refused
from ...base.untrusted import decode_text_file
from ...engine.receipts import receipts_and_events
from ...engine.receipts.receipt import format_receipt_filename
from ...k8s.client import Kube
from ...records.receipts import StoredReceipt, parse_stored_receipt
from .model import OperationReport, build_operation_report
from .page import ReportContent, render_page
from .style import SUMMARY_IMAGE_CSS
from .summary_image import draw_summary_image
from .svg import render_svg

MAX_RECEIPT_BYTES = 2_000_000
MAX_RECEIPTS = 20  # the most receipts that one report can be asked for
MAX_PAGE_BYTES = 1_000_000


def read_stored_receipts(
    kube: Kube, namespace: str, name: str, requested: Sequence[str]
) -> list[OperationReport]:
    """Read the receipts (operation records) in the ConfigMap ``NAME-receipts``, skipping invalid ones.

    :param requested: operation IDs or ConfigMap keys; empty means all receipts.
    :raises Refused: a requested receipt does not exist.
    """
    stored = [
        (report, _list_receipt_identifiers(receipt))
        for receipt in receipts_and_events.list_stored_receipts(kube, namespace, name)
        if (report := build_operation_report(receipt)) is not None
    ]

    for requested_name in requested:
        if not any(requested_name in aliases for _report, aliases in stored):
            stored_ids = ", ".join(sorted(report.id for report, _aliases in stored)) or "none"
            raise Refused(
                "receipt_missing",
                f"Cannot find the receipt (operation record) {requested_name} in ConfigMap"
                f" {namespace}/{name}-receipts. Stored receipts: {stored_ids}.",
            )
    return [report for report, aliases in stored if not requested or aliases.intersection(requested)]


def _list_receipt_identifiers(receipt: StoredReceipt) -> set[str]:
    key = format_receipt_filename(receipt.started, receipt.operation)
    return {receipt.operation, key, key.removesuffix(".json")}


def read_receipt_file(path: str) -> OperationReport:
    """Read and parse one receipt (operation record) from a JSON file.

    :raises BadInput: the file cannot be read, is too large, or is not a valid receipt.
    """
    try:
        with open(os.path.expanduser(path), "rb") as file:
            content = file.read(MAX_RECEIPT_BYTES + 1)
        is_too_large = len(content) > MAX_RECEIPT_BYTES
        receipt = None if is_too_large else parse_stored_receipt(decode_text_file(content))
        report = build_operation_report(receipt) if receipt else None
    except OSError as exc:
        raise BadInput(
            "files",
            path,
            f"the file cannot be read: {exc.strerror}.",
            "Set ``pc_receipt_files`` to receipt files that exist and that the current user can read.",
        ) from exc
    except ValueError:
        report = None

    if report is None:
        raise BadInput(
            "files", path, "the file is not a valid receipt (operation record).", reason="receipt_unreadable"
        )
    return report


def render_report(content: ReportContent) -> tuple[str, str]:
    """Return the HTML page and the SVG summary image.

    If the page exceeds ``MAX_PAGE_BYTES``, the oldest operations are omitted from the page. The newest
    operation is always shown.
    """
    picture = draw_summary_image(content.title, content.operations, content.backups, content.now)
    svg = render_svg(picture, style=SUMMARY_IMAGE_CSS)

    @functools.cache
    def render_newest(count: int) -> str:
        omitted = content.omitted_receipt_count + len(content.operations) - count
        return render_page(
            content._replace(operations=content.operations[:count], omitted_receipt_count=omitted)
        )

    def measure_page(count: int) -> int:
        return len(render_newest(count).encode())

    count = len(content.operations)
    if count > 1 and measure_page(count) > MAX_PAGE_BYTES:
        count = 1 + bisect.bisect_right(range(2, count), MAX_PAGE_BYTES, key=measure_page)
    return render_newest(count), f"{svg}\n"


def write_if_changed(path: str, text: str, check_mode: bool) -> bool:
    """Write ``text`` to the file, unless the file already has that content.

    Return whether the content differed. In check mode, nothing is written.

    :raises BadInput: the file cannot be written.
    """
    try:
        with open(path, encoding="utf-8") as file:
            if file.read() == text:
                return False
    except (OSError, ValueError):
        pass

    if not check_mode:
        try:
            local_files.write_atomically(path, text)
        except OSError as exc:
            raise BadInput(
                "dest",
                path,
                f"the file cannot be written: {exc.strerror}.",
                "Set ``pc_report_dest`` to a directory that the current user can write to.",
            ) from exc
    return True
