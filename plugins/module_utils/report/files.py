# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A report from the receipts' places to its files: the edge that reads and writes."""

from __future__ import annotations

import os
import typing as t

from .. import local_files
from ..errors import BadInput, Refused
from ..k8s.client import Kube
from ..operation import receipts_and_events
from ..operation.receipt import format_receipt_filename
from ..untrusted import parse_json
from .model import OperationReport, parse_receipt
from .page import ReportContent, render_page
from .style import SUMMARY_IMAGE_CSS
from .summary_image import draw_summary_image
from .svg import render_svg

MAX_RECEIPT_BYTES = 2_000_000  # bytes of a receipt's file
MAX_RECEIPTS = 20  # receipts that are read
MAX_PAGE_BYTES = 1_000_000  # bytes of a page


def read_stored_receipts(
    kube: Kube, namespace: str, name: str, wanted: t.Sequence[str]
) -> list[OperationReport]:
    """What the cluster keeps: all, or those that are named by their operation or their key.

    :raises Refused: one that is named is not there.
    """
    known = [
        (found, _list_receipt_aliases(said))
        for said in receipts_and_events.list_stored_receipts(kube, namespace, name)
        if (found := parse_receipt(said)) is not None
    ]

    for each in wanted:
        if not any(each in names for _found, names in known):
            have = ", ".join(sorted(found.id for found, _names in known)) or "none at all"
            raise Refused(
                "receipt_missing",
                f"no receipt {each} is kept in {namespace}/{name}-receipts; there is {have}",
            )
    return [found for found, names in known if not wanted or names.intersection(wanted)]


def _list_receipt_aliases(said: t.Mapping[str, t.Any]) -> set[str]:
    operation = str(said.get("operation"))
    key = format_receipt_filename(str(said.get("started")), operation)
    return {operation, key, key.removesuffix(".json")}


def read_receipt_file(path: str) -> OperationReport:
    """One receipt from a file.

    :raises BadInput: it cannot be read, or is none.
    """
    try:
        with open(os.path.expanduser(path), encoding="utf-8") as file:
            said = file.read(MAX_RECEIPT_BYTES + 1)
        found = parse_receipt(parse_json(said)) if len(said) <= MAX_RECEIPT_BYTES else None
    except OSError as exc:
        raise BadInput(
            "files", path, f"cannot be read: {exc.strerror}", "name a receipt that this user may read"
        ) from exc
    except ValueError:
        found = None

    if found is None:
        raise BadInput("files", path, "is no receipt", reason="receipt_unreadable")
    return found


def render_report(content: ReportContent) -> tuple[str, str]:
    """The page, and the picture for chats and tickets. Receipts that are too full are left out of the page,
    the oldest first.
    """
    picture = draw_summary_image(content.title, content.operations, content.backups, content.now)
    drawn = render_svg(picture, style=SUMMARY_IMAGE_CSS)

    told = render_page(content)
    while len(told.encode()) > MAX_PAGE_BYTES and len(content.operations) > 1:
        newer = content.operations[:-1]
        content = content._replace(operations=newer, omitted_receipt_count=content.omitted_receipt_count + 1)
        told = render_page(content)
    return told, f"{drawn}\n"


def write_if_changed(path: str, text: str, check_mode: bool) -> bool:
    """Write it where it is not what stands there; True if that is, or in check mode would be, a change.

    :raises BadInput: nothing can be written there.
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
                f"cannot be written: {exc.strerror}",
                "name a folder that this user may write to",
            ) from exc
    return True
