# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The MQTT client figures in the report."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report import (
    formatting,
    tables,
)

from tests.support.reports import load_sample_json, parse_receipt

FIGURES = {"publish_gap_ms": 3200, "delivery_delay_ms": 2500}


def test_mqtt_figures_are_shown_for_the_operation_and_each_member() -> None:
    receipt = {**load_sample_json("update"), "clients": {"measured": True, "flowing": True, **FIGURES}}
    receipt["steps"] = [step | FIGURES for step in receipt["steps"]]
    operation = parse_receipt(receipt)
    assert operation
    metrics = dict(formatting.list_key_metrics(operation))
    (table,) = (table for table in tables.build_operation_tables(operation) if "MQTT" in table.caption)
    expected = ("3.2\u00a0s", "2.5\u00a0s")
    assert (metrics["MQTT publish gap"], metrics["MQTT delivery delay"]) == table.rows[0][1:] == expected


def test_report_notes_the_reason_if_mqtt_client_impact_was_not_measured() -> None:
    operation = parse_receipt(
        {**load_sample_json("update"), "clients": {"measured": False, "reason": "The cause."}}
    )
    assert operation and operation.notes[-1].endswith("The cause.")


@pytest.mark.parametrize("clients", [None, {}, [1], "text", {"publish_gap_ms": "text", "measured": 0}])
def test_an_old_or_malformed_receipt_shows_no_mqtt_figures(clients: t.Any) -> None:
    operation = parse_receipt({**load_sample_json("update"), "clients": clients})
    assert operation and "MQTT" not in str([formatting.list_key_metrics(operation), operation.notes])
