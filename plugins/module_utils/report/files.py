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
from .facts import Operation, operation
from .page import Content, page
from .poster import poster
from .style import POSTER
from .svg import svg

LARGEST = 2_000_000  # bytes of a receipt's file
MOST = 20  # receipts that are read
ROOM = 1_000_000  # bytes of a page


def stored(kube: Kube, namespace: str, name: str, wanted: t.Sequence[str]) -> list[Operation]:
    """What the cluster keeps: all, or those that are named by their operation or their key.

    :raises Refused: one that is named is not there.
    """
    known = [
        (found, _names(said))
        for said in receipts_and_events.list_stored_receipts(kube, namespace, name)
        if (found := operation(said)) is not None
    ]

    for each in wanted:
        if not any(each in names for _found, names in known):
            have = ", ".join(sorted(found.id for found, _names in known)) or "none at all"
            raise Refused(
                "receipt_missing",
                f"no receipt {each} is kept in {namespace}/{name}-receipts; there is {have}",
            )
    return [found for found, names in known if not wanted or names.intersection(wanted)]


def _names(said: t.Mapping[str, t.Any]) -> set[str]:
    operation = str(said.get("operation"))
    key = format_receipt_filename(str(said.get("started")), operation)
    return {operation, key, key.removesuffix(".json")}


def read(path: str) -> Operation:
    """One receipt from a file.

    :raises BadInput: it cannot be read, or is none.
    """
    try:
        with open(os.path.expanduser(path), encoding="utf-8") as file:
            said = file.read(LARGEST + 1)
        found = operation(parse_json(said)) if len(said) <= LARGEST else None
    except OSError as exc:
        raise BadInput(
            "files", path, f"cannot be read: {exc.strerror}", "name a receipt that this user may read"
        ) from exc
    except ValueError:
        found = None

    if found is None:
        raise BadInput("files", path, "is no receipt", reason="receipt_unreadable")
    return found


def made(content: Content) -> tuple[str, str]:
    """The page, and the picture for chats and tickets. Receipts that are too full are left out of the page,
    the oldest first.
    """
    picture = poster(content.title, content.operations, content.backups, content.now)
    drawn = svg(picture, style=POSTER)

    told = page(content)
    while len(told.encode()) > ROOM and len(content.operations) > 1:
        newer = content.operations[:-1]
        content = content._replace(operations=newer, left_out=content.left_out + 1)
        told = page(content)
    return told, f"{drawn}\n"


def put(path: str, text: str, check: bool) -> bool:
    """Write it where it is not what stands there; True if that is, or in check mode would be, a change.

    :raises BadInput: nothing can be written there.
    """
    try:
        with open(path, encoding="utf-8") as file:
            if file.read() == text:
                return False
    except (OSError, ValueError):
        pass

    if not check:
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
