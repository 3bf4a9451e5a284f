# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Grafana dashboard of one cluster. Pure."""

from __future__ import annotations

import hashlib
import typing as t
from collections.abc import Iterator, Sequence

from ...base.aliases import Object
from .rules import ALERT_PREFIX, DAY_SECONDS, HOUR_SECONDS
from .target import STATUS_MAX_AGE_SECONDS, Target

GRID_COLUMNS = 24
SIZE_BY_PANEL_TYPE = {"stat": (4, 4), "timeseries": (8, 8)}  # width and height in grid cells
DATASOURCE = {"type": "prometheus", "uid": "${datasource}"}
NEVER = -1  # the age of a backup or restore test that has never succeeded


class Panel(t.NamedTuple):
    """A panel with one query. A panel without a legend shows one number."""

    title: str
    query: str
    unit: str = "none"
    legend: str = ""
    # For one number: each colour, and the value from which it applies. The first value is None.
    colours: Sequence[tuple[str, int | None]] = ()


def build_dashboard(target: Target) -> Object:
    """Return the dashboard in Grafana's JSON model."""
    panels = []
    column = row = 0
    for number, panel in enumerate(_list_panels(target), 1):
        panel_type = "timeseries" if panel.legend else "stat"
        width, height = SIZE_BY_PANEL_TYPE[panel_type]
        query = {"refId": "A", "expr": panel.query, "legendFormat": panel.legend, "instant": not panel.legend}
        panels.append(
            {
                "id": number,
                "type": panel_type,
                "title": panel.title,
                "datasource": DATASOURCE,
                "gridPos": {"x": column, "y": row, "w": width, "h": height},
                "fieldConfig": {"defaults": _build_field_defaults(panel), "overrides": []},
                "options": {} if panel.legend else {"colorMode": "value", "graphMode": "none"},
                "targets": [query],
            }
        )
        column += width
        if column >= GRID_COLUMNS:
            column, row = 0, row + height

    cluster = f"{target.namespace}/{target.name}"
    variable = {"name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus"}
    return {
        "uid": f"placement-center-{hashlib.sha256(cluster.encode()).hexdigest()[:16]}",
        "title": f"RobustMQ placement center {cluster}",
        "tags": ["robustmq"],
        "schemaVersion": 39,
        "refresh": "1m",
        "time": {"from": "now-6h", "to": "now"},
        "templating": {"list": [variable]},
        "panels": panels,
    }


def _build_field_defaults(panel: Panel) -> Object:
    if panel.legend:
        return {"unit": panel.unit}
    steps = [{"color": colour, "value": value} for colour, value in panel.colours]
    return {
        "unit": panel.unit,
        "color": {"mode": "thresholds"},
        "thresholds": {"mode": "absolute", "steps": steps},
        "mappings": [
            {"type": "value", "options": {str(NEVER): {"text": "never", "color": "red"}}},
            {"type": "special", "options": {"match": "null", "result": {"text": "unknown", "color": "text"}}},
        ],
    }


def _build_age_panel(title: str, query: str, limit_seconds: int) -> Panel:
    """Return a panel that turns red at the limit. With a limit of 0, the age has no colour."""
    limits = (("green", 0), ("red", limit_seconds)) if limit_seconds else ()
    return Panel(title, query, "s", colours=(("text", None), *limits))


def _list_health_panels(target: Target) -> Iterator[Panel]:
    ready, replicas = (
        f"max({target.select(f'kube_statefulset_{name}')})" for name in ("status_replicas_ready", "replicas")
    )
    colours = (("text", None), ("red", 0), ("orange", 51), ("green", 100))
    yield Panel("Ready members", f"100 * {ready} / clamp_min({replicas}, 1)", "percent", colours=colours)
    for title, metric, if_no, if_yes in (
        ("Healthy at last status", "healthy", "red", "green"),
        ("Quorum at risk at last status", "quorum_at_risk", "green", "red"),
    ):
        query = f"max({target.query_status(metric)})"
        yield Panel(title, query, "bool_yes_no", colours=(("text", None), (if_no, 0), (if_yes, 1)))

    status_age = f"time() - max({target.select_status('status_timestamp_seconds')})"
    yield _build_age_panel("Time since last status", status_age, STATUS_MAX_AGE_SECONDS)
    for title, lease, limit_seconds in (
        ("Time since last backup", "last-backup", target.backup_max_age_hours * HOUR_SECONDS),
        ("Time since last restore test", "last-drill", target.restore_test_max_age_days * DAY_SECONDS),
    ):
        never = f"{NEVER} * group({target.select_lease('kube_lease_owner', lease)})"
        yield _build_age_panel(
            title, f"clamp_min({target.query_lease_age(lease)}, 0) or {never}", limit_seconds
        )


def _list_panels(target: Target) -> Iterator[Panel]:
    def query_status(metric: str, labels: str) -> str:
        return f"max by ({labels}) ({target.query_status(metric)})"

    yield from _list_health_panels(target)
    firing = target.select("ALERTS", f'alertname=~"{ALERT_PREFIX}.*"', 'alertstate="firing"')
    yield Panel("Firing alerts", f"count by (alertname) ({firing})", legend="{{alertname}}")
    yield Panel("Problems and warnings", query_status("reason", "code, pod"), legend="{{code}} {{pod}}")
    yield Panel(
        "Last result of each operation (1: succeeded)",
        query_status("operation_success", "operation"),
        legend="{{operation}}",
    )
    yield Panel("Raft term", query_status("raft_term", "group"), legend="{{group}}")
    yield Panel("Raft entries behind the leader", query_status("raft_lag_entries", "pod"), legend="{{pod}}")
    yield Panel("Raft entries in no backup", query_status("unprotected_entries", "group"), legend="{{group}}")
    yield Panel("Raft voters", query_status("raft_voters", "group"), legend="{{group}}")
    yield Panel("Missing records", query_status("missing_records", "pod"), legend="{{pod}}")
    yield Panel("Free space", target.query_volumes("available_bytes"), "bytes", "{{persistentvolumeclaim}}")
    if not target.metrics_path:
        return

    def query_rate(metric: str, labels: str) -> str:
        return f"sum by ({labels}) (rate({target.select(metric)}[5m]))"

    yield Panel("Raft writes", query_rate("raft_write_requests_total", "machine"), "ops", "{{machine}}")
    yield Panel("Failed raft writes", query_rate("raft_write_failures_total", "pod"), "ops", "{{pod}}")
    latency = f"histogram_quantile(0.99, {query_rate('raft_write_duration_ms_bucket', 'machine, le')})"
    yield Panel("Write latency, 99th percentile", latency, "ms", "{{machine}}")
