# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the stored receipts for ``history``. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ...base.aliases import Object
from ...cluster.health.report import align_columns
from ...records.receipts import StoredReceipt
from ...server.versions import parse_image_tag


def summarize_receipt(receipt: StoredReceipt) -> Object:
    """Return one entry of the result's ``operations``."""
    images = (
        receipt.broker.image,
        receipt.facts.image,
        *(step.after.image for step in receipt.steps if step.after),
    )
    return {
        "operation": receipt.operation,
        "started": receipt.started,
        "state": receipt.state,
        "user": receipt.user,
        "image": next(filter(None, images), ""),
        "outage_seconds": receipt.broker.outage_seconds,
        "cause": receipt.broker.cause,
    }


def format_table(operations: Sequence[Object]) -> list[str]:
    """Return the lines of the table of operations; empty if there are none."""
    rows = [
        (
            each["started"].partition(".")[0],
            each["operation"],
            each["state"],
            parse_image_tag(each["image"]) or "-",
            each["user"] or "-",
            "-" if each["outage_seconds"] is None else f"{each['outage_seconds']:.0f} s ({each['cause']})",
        )
        for each in operations
    ]
    header = ("STARTED (UTC)", "OPERATION", "STATE", "VERSION", "USER", "MQTT OUTAGE")
    return ["", *align_columns([header, *rows])] if rows else []
