# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A report as one page of HTML."""

from __future__ import annotations

import typing as t

from .. import compat
from ..aliases import Object
from . import tables, words
from .bars import claims, comparison
from .charts import lanes
from .facts import Backup, Operation
from .shapes import Picture
from .style import PAGE
from .svg import svg

TEXT = """\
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


BROAD, SLIM = 920.0, 352.0  # one drawing for each kind of screen: shrunken letters could not be read
COLUMNS = ("Begun", "Took", "Longest write gap", "Elections", "Holds")
FOOT = "Times are UTC. Ages count to the full hour. This page needs no network and runs no script."


class Content(t.NamedTuple):
    """What a report tells; ``backups`` is None where nobody asked, ``unknown`` why they could not be had."""

    title: str
    operations: t.Sequence[Operation]
    backups: t.Sequence[Backup] | None
    unknown: str
    now: float
    left_out: int = 0  # older receipts for which there was no room


def page(content: Content) -> str:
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

    operations = [_section(op, n, content, trusted) for n, op in enumerate(content.operations, 1)]
    costs = tables.overview(content.operations)
    named = []
    for op, row in zip(operations, costs):
        state = op["badge"][0]
        named.append((str(op["title"]), str(state), *row))

    return environment.from_string(TEXT).render(
        title=content.title,
        span=_span(content.operations),
        style=trusted(PAGE),
        operations=operations,
        overview={
            "columns": COLUMNS,
            "rows": costs,
            "crowded": tables.Table("", ("", "", *COLUMNS), tuple(named)).crowded,
        },
        backups=_backups(content),
        foot=f"{_left_out(content.left_out)}{FOOT}",
    )


def _left_out(number: int) -> str:
    return f"{words.many(number, 'older receipt')} had no room on this page. " if number else ""


def _span(ops: t.Sequence[Operation]) -> str:
    if not ops:
        return ""

    oldest = words.moment(ops[-1].started)
    newest = words.moment(ops[0].started)
    if len(ops) == 1:
        return oldest
    span = oldest if ops[0].started == ops[-1].started else f"{oldest} to {newest}"
    return f"{words.many(len(ops), 'operation')}, the newest first: {span}"


def _section(op: Operation, n: int, content: Content, trusted: t.Any) -> Object:
    said, means = words.state(op)
    cluster = f"{op.name} in {op.namespace}"
    when = f"{op.id}, begun {words.moment(op.started)}"

    return {
        "id": f"operation-{n}",
        "title": words.title(op),
        "badge": (said, means, words.MARKS[means]),
        "when": when if cluster == content.title else f"{cluster}: {when}",
        "say": words.headline(op),
        "holds": op.holds,
        "advice": words.advice(op.reason),
        "figures": words.figures(op),
        "notes": op.notes,
        "pictures": [
            [trusted(svg(draw(width), kind)) for kind, width in (("broad", BROAD), ("slim", SLIM))]
            for draw in _drawn(op)
        ],
        "tables": [{"id": f"table-{n}-{m}", "table": made} for m, made in enumerate(tables.of(op), 1)],
    }


def _drawn(op: Operation) -> list[t.Callable[[float], Picture]]:
    """The pictures of an operation, each as a function of its width; one that is about one thing has none."""
    if op.about:
        return []

    found: list[t.Callable[[float], Picture]] = [
        lambda width: claims(op, width) if op.claims else lanes(op, width)
    ]
    if comparison(op, BROAD) is not None:
        found.append(lambda width: t.cast(Picture, comparison(op, width)))
    return found


def _backups(content: Content) -> Object | None:
    if content.backups is None and not content.unknown:
        return None
    if content.backups is None:
        return {
            "say": f"They could not be read: {content.unknown}",
            "badge": ("Unknown", "note", words.MARKS["note"]),
            "table": None,
        }

    said, means = words.newest(content.backups, content.now)
    word = {"good": "Proven", "note": "Not proven", "bad": "None"}[means]
    table = None
    if content.backups:
        table = {"id": "table-backups", "table": tables.backups(content.backups, content.now)}
    return {"say": said, "badge": (word, means, words.MARKS[means]), "table": table}
