# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A report as one page of HTML."""

from __future__ import annotations

import typing as t

from .. import compat
from ..aliases import Object
from . import formatting, tables
from .bar_charts import draw_forecast_comparison, draw_pvc_expansion
from .model import BackupSummary, OperationReport
from .shapes import Picture
from .style import PAGE_CSS
from .svg import render_svg
from .timeline import draw_timeline

PAGE_TEMPLATE = """\
{% macro table(made) %}
<h3 id="{{ made.id }}">{{ made.table.caption }}</h3>
<table{% if made.table.crowded %} class="crowded"{% endif %} aria-labelledby="{{ made.id }}">
<thead><tr>{% for column in made.table.columns %}<th scope="col">{{ column }}</th>{% endfor %}</tr></thead>
<tbody>
{% for row in made.table.rows %}
<tr>
{% for cell in row %}
{% set column = made.table.columns[loop.index0] %}
{% if loop.first %}<th scope="row">{{ cell }}</th>{% else %}<td data-name="{{ column }}">{{ cell }}</td>{% endif %}

{% endfor %}
</tr>
{% endfor %}
</tbody>
</table>
{% endmacro %}
{% macro costs(overview, at) %}
{% for cell in overview.rows[at] %}<td{{ ' class="more"' | safe if loop.first != (at >= 0) else '' }} data-name="{{ overview.columns[loop.index0] }}">\
{{ cell or '-' }}</td>{% endfor %}
{% endmacro %}
{% macro badge(word, means, mark) %}<span class="badge {{ means }}"><span aria-hidden="true">{{ mark }} </span>{{ word }}</span>{% endmacro %}
{% macro section(op) %}
<section aria-labelledby="{{ op.id }}">
<div class="head"><h2 id="{{ op.id }}">{{ op.title }}</h2>{{ badge(*op.badge) }}</div>
<p class="soft">{{ op.when }}</p>
<p class="say">{{ op.say }}</p>
{% if op.holds or op.advice %}
<div class="holds" role="note">
{% if op.holds %}
<ul>{% for hold in op.holds %}<li><code>{{ hold.code }}</code>: {{ hold.message }}</li>{% endfor %}</ul>
{% endif %}
{% if op.advice %}<p><strong>What to do:</strong> {{ op.advice }}</p>{% endif %}
</div>
{% endif %}
<dl class="figures">{% for name, value in op.figures %}<div><dt>{{ name }}</dt><dd>{{ value }}</dd></div>{% endfor %}</dl>
{% for note in op.notes %}<p class="soft">{{ note }}.</p>{% endfor %}
{% for broad, slim in op.pictures %}
<figure>{{ broad }}{{ slim }}</figure>
{% endfor %}
<details><summary>The same as tables</summary>{% for each in op.tables %}{{ table(each) }}{% endfor %}</details>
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
<p class="soft">{{ span }}</p>
</header>
<main>
{% if not operations %}
<section><h2>Operations</h2><p class="say">No operation has left a receipt.</p></section>
{% endif %}
{% for op in operations[:1] %}{{ section(op) }}{% endfor %}
{% if backups %}
<section aria-labelledby="backups">
<div class="head"><h2 id="backups">Backups</h2>{% if backups.badge %}{{ badge(*backups.badge) }}{% endif %}</div>
<p class="say">{{ backups.say }}</p>
{% if backups.table %}
<details><summary>Every backup as a table</summary>{{ table(backups.table) }}</details>
{% endif %}
</section>
{% endif %}
{% if operations | length > 1 %}
<section aria-labelledby="all">
<h2 id="all">Operations</h2>
<table{% if overview.crowded %} class="crowded"{% endif %} aria-labelledby="all">
<thead><tr><th scope="col">Operation</th><th scope="col">State</th>{% for c in overview.columns %}<th scope="col">{{ c }}</th>{% endfor %}</tr></thead>
<tbody>
{% for op in operations %}
<tr><th scope="row"><a href="#{{ op.id }}">{{ op.title }}</a></th><td data-name="State">{{ badge(*op.badge) }}</td>
{{ costs(overview, loop.index0) }}</tr>
{% endfor %}
<tr><th scope="row">All together</th><td data-name="State">{{ operations | length }} operations</td>
{{ costs(overview, -1) }}</tr>
</tbody>
</table>
</section>
{% endif %}
{% for op in operations[1:] %}{{ section(op) }}{% endfor %}
</main>
<footer>{{ foot }}</footer>
</body>
</html>
"""


DESKTOP_CHART_WIDTH, MOBILE_CHART_WIDTH = (
    920.0,
    352.0,
)  # one drawing for each kind of screen: shrunken letters could not be read
OVERVIEW_COLUMNS = ("Begun", "Took", "Longest write gap", "Elections", "Holds")
FOOTER_TEXT = "Times are UTC. Ages count to the full hour. This page needs no network and runs no script."


class ReportContent(t.NamedTuple):
    """What a report tells; ``backups`` is None where nobody asked, ``unknown`` why they could not be had."""

    title: str
    operations: t.Sequence[OperationReport]
    backups: t.Sequence[BackupSummary] | None
    backups_error: str
    now: float
    omitted_receipt_count: int = 0  # older receipts for which there was no room


def render_page(content: ReportContent) -> str:
    """The whole page.

    :raises MissingLibrary: jinja2 is not installed where this runs.
    """
    try:
        import jinja2
        import markupsafe
    except ImportError as exc:
        raise compat.build_missing_library_error(
            "a report is put together by the Python package jinja2", exc
        ) from exc

    trusted = markupsafe.Markup
    environment: t.Any = jinja2.Environment(
        autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
    )

    operations = [
        _build_operation_section(op, n, content, trusted) for n, op in enumerate(content.operations, 1)
    ]
    costs = tables.build_overview_rows(content.operations)
    named = []
    for op, row in zip(operations, costs):
        state = op["badge"][0]
        named.append((str(op["title"]), str(state), *row))

    return environment.from_string(PAGE_TEMPLATE).render(
        title=content.title,
        span=_format_time_range(content.operations),
        style=trusted(PAGE_CSS),
        operations=operations,
        overview={
            "columns": OVERVIEW_COLUMNS,
            "rows": costs,
            "crowded": tables.Table("", ("", "", *OVERVIEW_COLUMNS), tuple(named)).crowded,
        },
        backups=_build_backups_section(content),
        foot=f"{_format_omitted_notice(content.omitted_receipt_count)}{FOOTER_TEXT}",
    )


def _format_omitted_notice(number: int) -> str:
    return f"{formatting.format_count(number, 'older receipt')} had no room on this page. " if number else ""


def _format_time_range(ops: t.Sequence[OperationReport]) -> str:
    if not ops:
        return ""

    oldest = formatting.format_timestamp(ops[-1].started_at)
    newest = formatting.format_timestamp(ops[0].started_at)
    if len(ops) == 1:
        return oldest
    span = oldest if ops[0].started_at == ops[-1].started_at else f"{oldest} to {newest}"
    return f"{formatting.format_count(len(ops), 'operation')}, the newest first: {span}"


def _build_operation_section(op: OperationReport, n: int, content: ReportContent, trusted: t.Any) -> Object:
    said, means = formatting.get_state_badge(op)
    cluster = f"{op.cluster_name} in {op.namespace}"
    when = f"{op.id}, begun {formatting.format_timestamp(op.started_at)}"

    return {
        "id": f"operation-{n}",
        "title": formatting.format_title(op),
        "badge": (said, means, formatting.SEVERITY_SYMBOLS[means]),
        "when": when if cluster == content.title else f"{cluster}: {when}",
        "say": formatting.format_headline(op),
        "holds": op.hold_reasons,
        "advice": formatting.get_hint(op.reason),
        "figures": formatting.list_key_metrics(op),
        "notes": op.notes,
        "pictures": [
            [
                trusted(render_svg(draw(width), kind))
                for kind, width in (("broad", DESKTOP_CHART_WIDTH), ("slim", MOBILE_CHART_WIDTH))
            ]
            for draw in _list_chart_builders(op)
        ],
        "tables": [
            {"id": f"table-{n}-{m}", "table": made}
            for m, made in enumerate(tables.build_operation_tables(op), 1)
        ],
    }


def _list_chart_builders(op: OperationReport) -> list[t.Callable[[float], Picture]]:
    """The pictures of an operation, each as a function of its width; one that is about one thing has none."""
    if op.target_name:
        return []

    found: list[t.Callable[[float], Picture]] = [
        lambda width: draw_pvc_expansion(op, width) if op.pvcs else draw_timeline(op, width)
    ]
    if draw_forecast_comparison(op, DESKTOP_CHART_WIDTH) is not None:
        found.append(lambda width: t.cast(Picture, draw_forecast_comparison(op, width)))
    return found


def _build_backups_section(content: ReportContent) -> Object | None:
    if content.backups is None and not content.backups_error:
        return None
    if content.backups is None:
        return {
            "say": f"They could not be read: {content.backups_error}",
            "badge": ("Unknown", "note", formatting.SEVERITY_SYMBOLS["note"]),
            "table": None,
        }

    said, means = formatting.summarize_newest_backup(content.backups, content.now)
    word = {"good": "Proven", "note": "Not proven", "bad": "None"}[means]
    table = None
    if content.backups:
        table = {"id": "table-backups", "table": tables.build_backups_table(content.backups, content.now)}
    return {"say": said, "badge": (word, means, formatting.SEVERITY_SYMBOLS[means]), "table": table}
