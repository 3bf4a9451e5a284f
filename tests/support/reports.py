# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sample receipts and report content, shared by the unit tests and the browser tests of the report."""

from __future__ import annotations

import json
import pathlib
import typing as t
from collections.abc import Sequence
from datetime import UTC, datetime

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.untrusted import read_record
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.model import (
    OperationReport,
    build_operation_report,
    parse_backup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.page import (
    ReportContent,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.receipts import StoredReceipt

RECEIPTS = pathlib.Path(__file__).parents[1] / "receipts"
SAMPLE_RECEIPT_NAMES = ("rollback", "hold", "update", "growth")  # newest first
NOW = datetime(2026, 11, 25, 4, tzinfo=UTC).timestamp()
HOSTILE = "<script>alert(1)</script>\"'><img src=x onerror=alert(2)>]]></style></svg>{{ 7 * 7 }}&amp;\u202e"


def load_sample_json(name: str) -> t.Any:
    """Return the parsed JSON of a sample file in tests/receipts."""
    return json.loads((RECEIPTS / f"{name}.json").read_text())


def read_receipt(value: t.Any) -> StoredReceipt:
    """Return a receipt's JSON value as the collection reads it."""
    return read_record(StoredReceipt, value if isinstance(value, dict) else {}, skips_damage=True)


def parse_receipt(value: t.Any) -> OperationReport | None:
    """Return the OperationReport of a receipt's JSON value."""
    return build_operation_report(read_receipt(value))


def load_operation_report(name: str) -> OperationReport:
    """Return the OperationReport of a sample receipt."""
    report = parse_receipt(load_sample_json(name))
    assert report is not None
    return report


def build_report_content(*names: str) -> ReportContent:
    """Return report content with the named sample receipts and the sample backups."""
    return ReportContent(
        "placement-center in namespace robustmq",
        [load_operation_report(name) for name in names],
        [parse_backup(backup) for backup in load_sample_json("backups")],
        "",
        NOW,
    )


def inject_markup(value: t.Any) -> t.Any:
    """Return a copy with markup injected into every string value, except timestamps and the state."""
    if isinstance(value, dict):
        unchanged_keys = ("started", "ended", "begun", "created", "proven", "state")
        return {key: item if key in unchanged_keys else inject_markup(item) for key, item in value.items()}
    if isinstance(value, list):
        return [inject_markup(item) for item in value]
    return HOSTILE + value if isinstance(value, str) else value


def compute_contrast_ratio(first_colour: Sequence[float], second_colour: Sequence[float]) -> float:
    """Return the WCAG 2 contrast ratio of two RGB colours whose channels range from 0 to 255."""
    low, high = sorted((_compute_luminance(first_colour), _compute_luminance(second_colour)))
    return (high + 0.05) / (low + 0.05)


def _compute_luminance(colour: Sequence[float]) -> float:
    red, green, blue = (
        fraction / 12.92 if fraction <= 0.04045 else ((fraction + 0.055) / 1.055) ** 2.4
        for fraction in (channel / 255 for channel in colour[:3])
    )
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue
