# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render a report as one self-contained HTML page.

Anyone who can edit a receipt can put text on the page. So text is escaped and never goes into an attribute,
and the Content Security Policy forbids scripts and requests.
"""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Sequence

from ...base import compat
from ...base.aliases import Object
from ...base.errors import end_sentence
from . import formatting, tables
from .bar_charts import draw_forecast_vs_measured_chart, draw_pvc_expansion_chart
from .model import BackupSummary, OperationReport
from .shapes import Picture
from .style import PAGE_CSS
from .svg import render_svg
from .timeline import draw_timeline

PAGE_TEMPLATE = """\
{% macro table(item) %}
<h3 id="{{ item.id }}">{{ item.table.caption }}</h3>
<table{% if item.table.is_too_wide %} class="crowded"{% endif %} aria-labelledby="{{ item.id }}">
<thead><tr>{% for column in item.table.columns %}<th scope="col">{{ column }}</th>{% endfor %}</tr></thead>
<tbody>
{% for row in item.table.rows %}
<tr>
{% for cell in row %}
{% set column = item.table.columns[loop.index0] %}
{% if loop.first %}<th scope="row">{{ cell }}</th>{% else %}<td data-name="{{ column }}">{{ cell }}</td>{% endif %}

{% endfor %}
</tr>
{% endfor %}
</tbody>
</table>
{% endmacro %}
{% macro overview_cells(overview, index) %}
{% for cell in overview.rows[index] %}<td{{ ' class="more"' | safe if loop.first != (index >= 0) else '' }} data-name="{{ overview.columns[loop.index0] }}">\
{{ cell or '-' }}</td>{% endfor %}
{% endmacro %}
{% macro badge(label, severity, symbol) %}<span class="badge {{ severity }}"><span aria-hidden="true">{{ symbol }} </span>{{ label }}</span>{% endmacro %}
{% macro section(op) %}
<section aria-labelledby="{{ op.id }}">
<div class="head"><h2 id="{{ op.id }}">{{ op.title }}</h2>{{ badge(*op.badge) }}</div>
<p class="soft">{{ op.subtitle }}</p>
<p class="say">{{ op.headline }}</p>
{% if op.hold_reasons or op.hint %}
<div class="holds" role="note">
{% if op.hold_reasons %}
<ul>{% for hold in op.hold_reasons %}<li><code>{{ hold.code }}</code>: {{ hold.message }}</li>{% endfor %}</ul>
{% endif %}
{% if op.hint %}<p><strong>What to do:</strong> {{ op.hint }}</p>{% endif %}
</div>
{% endif %}
<dl class="figures">{% for name, value in op.metrics %}<div><dt>{{ name }}</dt><dd>{{ value }}</dd></div>{% endfor %}</dl>
{% for note in op.notes %}<p class="soft">{{ note }}</p>{% endfor %}
{% for desktop_svg, mobile_svg in op.charts %}
<figure>{{ desktop_svg }}{{ mobile_svg }}</figure>
{% endfor %}
<details><summary>Show the data as tables</summary>{% for item in op.tables %}{{ table(item) }}{% endfor %}</details>
</section>
{% endmacro %}
<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; img-src data:">
<link rel="icon" href="data:,">
<title>{{ title }}</title>
<style>{{ style }}</style>
</head>
<body>
<header>
<h1>{{ title }}</h1>
<p class="soft">{{ time_range }}</p>
</header>
<main>
{% if not operations %}
<section><h2>Operations</h2><p class="say">No receipts (operation records) were found.</p></section>
{% endif %}
{% for op in operations[:1] %}{{ section(op) }}{% endfor %}
{% if backups %}
<section aria-labelledby="backups">
<div class="head"><h2 id="backups">Backups</h2>{% if backups.badge %}{{ badge(*backups.badge) }}{% endif %}</div>
<p class="say">{{ backups.headline }}</p>
{% if backups.table %}
<details><summary>Show all backups</summary>{{ table(backups.table) }}</details>
{% endif %}
</section>
{% endif %}
{% if operations | length > 1 %}
<section aria-labelledby="all">
<h2 id="all">Operations</h2>
<table{% if overview.is_too_wide %} class="crowded"{% endif %} aria-labelledby="all">
<thead><tr><th scope="col">Operation</th><th scope="col">State</th>
{%- for column in overview.columns %}<th scope="col">{{ column }}</th>{% endfor %}</tr></thead>
<tbody>
{% for op in operations %}
<tr><th scope="row"><a href="#{{ op.id }}">{{ op.title }}</a></th><td data-name="State">{{ badge(*op.badge) }}</td>
{{ overview_cells(overview, loop.index0) }}</tr>
{% endfor %}
<tr><th scope="row">All operations</th><td data-name="State">{{ operations | length }} operations</td>
{{ overview_cells(overview, -1) }}</tr>
</tbody>
</table>
</section>
{% endif %}
{% for op in operations[1:] %}{{ section(op) }}{% endfor %}
</main>
<footer>{{ footer }}</footer>
</body>
</html>
"""


# Each chart is drawn at both widths, because the text of a scaled-down chart would be unreadable.
DESKTOP_CHART_WIDTH, MOBILE_CHART_WIDTH = 920.0, 352.0
OVERVIEW_COLUMNS = ("Started", "Duration", "Longest write gap", "Leader elections", "Stop reasons")
FOOTER_TEXT = (
    "Times are in UTC. Backup ages are measured as of the start of the current hour and rounded down."
    " This page needs no network and runs no scripts."
)


class ReportContent(t.NamedTuple):
    """The title, operations and backups that a report shows.

    ``backups`` is None if the backups were not requested or could not be listed. In the second case,
    ``backups_error`` says why.
    """

    title: str
    operations: Sequence[OperationReport]
    backups: Sequence[BackupSummary] | None
    backups_error: str
    now: float
    omitted_receipt_count: int = 0  # older receipts that were omitted to limit the page size


def render_page(content: ReportContent) -> str:
    """Return the report as an HTML document.

    :raises MissingLibrary: jinja2 is not installed on the host that runs the module.
    """
    try:
        import jinja2
        import markupsafe
    except ImportError as exc:
        raise compat.build_missing_library_error(
            "Cannot render the report without the Python package jinja2", exc
        ) from exc

    mark_safe = markupsafe.Markup
    environment: t.Any = jinja2.Environment(
        autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
    )

    sections = [
        _build_operation_section(operation, number, content, mark_safe)
        for number, operation in enumerate(content.operations, 1)
    ]
    overview_rows = tables.build_overview_rows(content.operations)
    full_rows = []
    for section, row in zip(sections, overview_rows):
        state = section["badge"][0]
        full_rows.append((str(section["title"]), str(state), *row))

    return environment.from_string(PAGE_TEMPLATE).render(
        title=content.title,
        time_range=_format_time_range(content.operations),
        style=mark_safe(PAGE_CSS),
        operations=sections,
        overview={
            "columns": OVERVIEW_COLUMNS,
            "rows": overview_rows,
            "is_too_wide": tables.Table("", ("", "", *OVERVIEW_COLUMNS), tuple(full_rows)).is_too_wide,
        },
        backups=_build_backups_section(content),
        footer=f"{_format_omitted_receipts_notice(content.omitted_receipt_count)}{FOOTER_TEXT}",
    )


def _format_omitted_receipts_notice(count: int) -> str:
    receipts = formatting.format_count(count, "older receipt")
    return f"This page omits {receipts} to stay within its size limit. " if count else ""


def _format_time_range(operations: Sequence[OperationReport]) -> str:
    if not operations:
        return ""

    oldest = formatting.format_timestamp(operations[-1].started_at)
    newest = formatting.format_timestamp(operations[0].started_at)
    if len(operations) == 1:
        return oldest
    time_range = oldest if operations[0].started_at == operations[-1].started_at else f"{oldest} to {newest}"
    return f"{formatting.format_count(len(operations), 'operation')}, newest first: {time_range}"


def _build_operation_section(
    operation: OperationReport, number: int, content: ReportContent, mark_safe: t.Any
) -> Object:
    label, severity = formatting.get_state_badge(operation)
    cluster = f"{operation.cluster_name} in namespace {operation.namespace}"
    subtitle = f"Operation {operation.id}, started {formatting.format_timestamp(operation.started_at)}"
    subtitle += f" by {operation.user}" if operation.user else ""

    return {
        "id": f"operation-{number}",
        "title": formatting.format_operation_title(operation),
        "badge": (label, severity, formatting.SEVERITY_SYMBOLS[severity]),
        "subtitle": subtitle if cluster == content.title else f"{cluster}: {subtitle}",
        "headline": formatting.format_operation_result(operation),
        "hold_reasons": operation.hold_reasons,
        "hint": formatting.get_hint_for_reason_code(operation.reason),
        "metrics": formatting.list_key_metrics(operation),
        "notes": [end_sentence(note) for note in operation.notes],
        "charts": [
            [
                mark_safe(render_svg(draw(width), css_class))
                for css_class, width in (("broad", DESKTOP_CHART_WIDTH), ("slim", MOBILE_CHART_WIDTH))
            ]
            for draw in _list_chart_builders(operation)
        ],
        "tables": [
            {"id": f"table-{number}-{table_number}", "table": table}
            for table_number, table in enumerate(tables.build_operation_tables(operation), 1)
        ],
    }


def _list_chart_builders(operation: OperationReport) -> list[Callable[[float], Picture]]:
    """Return one drawing function per chart. Each function takes the chart width.

    The list is empty for an operation on a single member, cluster or backup, such as a restore.
    """
    if operation.target_name:
        return []

    builders: list[Callable[[float], Picture]] = [
        lambda width: (
            draw_pvc_expansion_chart(operation, width) if operation.pvcs else draw_timeline(operation, width)
        )
    ]
    if draw_forecast_vs_measured_chart(operation, DESKTOP_CHART_WIDTH) is not None:
        builders.append(lambda width: t.cast(Picture, draw_forecast_vs_measured_chart(operation, width)))
    return builders


def _build_backups_section(content: ReportContent) -> Object | None:
    if content.backups is None and not content.backups_error:
        return None
    if content.backups is None:
        return {
            "headline": f"The list of backups could not be read: {content.backups_error}",
            "badge": ("Unknown", "note", formatting.SEVERITY_SYMBOLS["note"]),
            "table": None,
        }

    headline, severity = formatting.summarize_newest_backup(content.backups, content.now)
    label = {"good": "Restore tested", "note": "Restore not tested", "bad": "No usable backup"}[severity]
    table = None
    if content.backups:
        table = {"id": "table-backups", "table": tables.build_backups_table(content.backups, content.now)}
    return {
        "headline": headline,
        "badge": (label, severity, formatting.SEVERITY_SYMBOLS[severity]),
        "table": table,
    }
