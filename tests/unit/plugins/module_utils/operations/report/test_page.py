# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The HTML report: its content, the absence of active content, and how its files are read and written."""

from __future__ import annotations

import html.parser
import json
import pathlib
import re
import sys
import typing as t
from collections.abc import Callable

import markupsafe
import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    BadInput,
    MissingLibrary,
    Refused,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report import (
    files,
    formatting,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.model import (
    parse_backup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.page import (
    ReportContent,
    render_page,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.svg import (
    import_drawsvg,
)

from tests.support.messages import mentions
from tests.support.reports import (
    NOW,
    RECEIPTS,
    SAMPLE_RECEIPT_NAMES,
    build_report_content,
    inject_markup,
    load_sample_json,
    parse_receipt,
)

ACTIVE_TAGS = {
    "script",
    "iframe",
    "object",
    "embed",
    "form",
    "img",
    "foreignobject",
    "base",
    "audio",
    "video",
    "animate",
    "set",
}


class TagCollector(html.parser.HTMLParser):
    """Collects the start tags of a page with their attributes."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.tags: list[tuple[str, dict[str, str]]] = []
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.append((tag, {k: v or "" for k, v in attrs}))


def build_hostile_content() -> ReportContent:
    ops = [parse_receipt(inject_markup(load_sample_json(name))) for name in SAMPLE_RECEIPT_NAMES]
    return build_report_content()._replace(
        operations=[op for op in ops if op],
        backups=[parse_backup(inject_markup(b)) for b in load_sample_json("backups")],
    )


@pytest.mark.parametrize(
    "report",
    [
        build_report_content(*SAMPLE_RECEIPT_NAMES),
        build_hostile_content(),
        build_report_content()._replace(backups=None, backups_error="<b>x</b>"),
    ],
    ids=["plain", "hostile", "unknown"],
)
def test_report_has_no_active_content_and_loads_no_external_resources(report: ReportContent) -> None:
    for text in files.render_report(report):
        tags = TagCollector(text).tags
        assert not {tag for tag, _attrs in tags} & ACTIVE_TAGS
        for _tag, attrs in tags:
            assert not [name for name in attrs if name.startswith("on")]
            assert all(
                attrs.get(name, "#").startswith(("#", "data:,"))
                for name in ("href", "src", "xlink:href", "action")
            )
        assert "url(" not in text and "@import" not in text


def test_html_report_shows_injected_script_tags_and_template_syntax_as_plain_text() -> None:
    text = render_page(build_hostile_content())
    assert (
        "<script" not in text
        and "&lt;script&gt;alert(1)&lt;/script&gt;" in text
        and "{{ 7 * 7 }}" in text
        and "\u202e" not in text
    )
    assert text.count("</style>") == 1 and text.count("</html>") == 1
    assert {tag for tag, _attrs in TagCollector(text).tags} <= {
        tag for tag, _attrs in TagCollector(render_page(build_report_content(*SAMPLE_RECEIPT_NAMES))).tags
    }


def test_page_has_valid_links_accessibility_markup_and_a_content_security_policy() -> None:
    text = render_page(build_report_content(*SAMPLE_RECEIPT_NAMES))
    tags = TagCollector(text).tags
    ids = [attrs["id"] for _tag, attrs in tags if "id" in attrs]
    assert len(ids) == len(set(ids))
    assert {attrs["href"][1:] for tag, attrs in tags if tag == "a"} <= set(ids)
    assert {attrs["aria-labelledby"] for _tag, attrs in tags if "aria-labelledby" in attrs} <= set(ids)
    assert (
        "<title>placement-center in namespace robustmq</title>" in text
        and text.count("<h1>") == 1
        and '<html lang="en">' in text
    )
    pictures = [attrs for tag, attrs in tags if tag == "svg"]
    assert (
        pictures
        and all(attrs["role"] == "img" for attrs in pictures)
        and text.count("<desc>") == len(pictures)
    )
    assert "default-src 'none'" in text and "prefers-color-scheme: dark" in text


def test_page_has_one_section_per_operation_newest_first() -> None:
    text = render_page(build_report_content(*SAMPLE_RECEIPT_NAMES))
    order = [text.index(f'<h2 id="operation-{n}">') for n in range(1, 5)]
    assert order == sorted(order) and text.index("rollback-91e5aa") < text.index(
        "update-b07d42"
    ) < text.index("update-3f9a1c")
    assert (
        str(markupsafe.escape(formatting.get_hint_for_reason_code("pod_crashing"))) in text
        and "<code>pod_crashing</code>" in text
    )


def test_page_lists_backups_or_the_error_that_prevented_listing_them() -> None:
    assert "20261125-011503-7c21" in render_page(build_report_content())
    assert "forbidden: secrets" in render_page(
        build_report_content()._replace(backups=None, backups_error="forbidden: secrets")
    )


def test_html_report_omits_backups_if_they_were_not_listed_and_says_when_no_receipts_were_found() -> None:
    assert "Backups" in render_page(build_report_content()) and "Backups" not in render_page(
        build_report_content()._replace(backups=None)
    )
    assert "No receipts (operation records) were found" in render_page(build_report_content())


def test_html_report_omits_receipts_to_stay_below_a_megabyte_and_says_how_many() -> None:
    twenty = build_report_content(*SAMPLE_RECEIPT_NAMES * 5)
    assert len(render_page(twenty).encode()) < files.MAX_PAGE_BYTES / 2
    full = load_sample_json("update")
    step = {**full["steps"][0], "lag": [[n, n * 7919 % 9973] for n in range(60)]}
    step["leaders"] = [{"at": n, "group": "metadata_0", "member": n % 7, "term": n} for n in range(20)]
    step["holds"] = [{"code": "pod_crashing", "message": "x" * 500, "member": 1, "group": None}] * 5
    full["steps"] = [{**step, "ordinal": n} for n in range(7)]
    op = parse_receipt(full)
    assert op is not None
    # Use two more receipts than fit on the page.
    size = len(render_page(build_report_content()._replace(operations=[op] * 2))) - len(
        render_page(build_report_content()._replace(operations=[op]))
    )
    count = files.MAX_PAGE_BYTES // size + 2
    assert count <= files.MAX_RECEIPTS
    text, _picture = files.render_report(build_report_content()._replace(operations=[op] * count))
    assert 500_000 < len(text.encode()) <= files.MAX_PAGE_BYTES
    omitted = count - text.count('<h2 id="operation-')
    assert omitted > 0 and mentions(text.partition("<footer>")[2], omitted)


@pytest.mark.parametrize("fitting, shown", [(0, 1), (1, 1), (2, 2), (37, 37), (99, 99), (100, 100)])
def test_html_report_is_rendered_at_most_nine_times_to_find_how_many_of_100_receipts_fit(
    fitting: int, shown: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    rendered = []

    def render_one_byte_per_receipt(page: ReportContent) -> str:
        rendered.append(len(page.operations) + page.omitted_receipt_count)
        return "x" * len(page.operations)

    monkeypatch.setattr(files, "render_page", render_one_byte_per_receipt)
    monkeypatch.setattr(files, "MAX_PAGE_BYTES", fitting)
    text, _picture = files.render_report(
        build_report_content()._replace(operations=[parse_receipt(load_sample_json("update"))] * 100)
    )
    assert len(text) == shown
    assert len(rendered) <= 9 and set(rendered) == {100}


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_receipt_file_that_was_saved_on_windows_is_read(encoding: str, tmp_path: pathlib.Path) -> None:
    path = tmp_path / "receipt.json"
    path.write_text(json.dumps(load_sample_json("update"), indent=2), encoding=encoding, newline="\r\n")
    assert files.read_receipt_file(str(path)) == parse_receipt(load_sample_json("update"))


def test_same_receipts_render_an_identical_report() -> None:
    assert files.render_report(build_report_content(*SAMPLE_RECEIPT_NAMES)) == files.render_report(
        build_report_content(*SAMPLE_RECEIPT_NAMES)
    )


# Files


def test_report_file_is_written_with_mode_0600_and_only_when_changed(tmp_path: pathlib.Path) -> None:
    path = str(tmp_path / "new" / "page.html")
    assert files.write_if_changed(path, "a", check_mode=True) and not pathlib.Path(path).exists()
    assert [files.write_if_changed(path, text, check_mode=False) for text in ("a", "a", "b")] == [
        True,
        False,
        True,
    ]
    assert pathlib.Path(path).read_text() == "b" and pathlib.Path(path).stat().st_mode & 0o777 == 0o600
    (tmp_path / "file").write_text("")
    with pytest.raises(BadInput, match=r"/file/page\.html.* option dest: .*File exists"):
        files.write_if_changed(str(tmp_path / "file" / "page.html"), "a", check_mode=False)


INVALID_RECEIPTS = [
    ("[]", "receipt_unreadable"),
    ("{", "receipt_unreadable"),
    ('{"operation": "x"}', "receipt_unreadable"),
    ("[" * 10**5, "receipt_unreadable"),
]


@pytest.mark.parametrize(
    "text, reason", INVALID_RECEIPTS, ids=["a list", "truncated", "missing keys", "deeply nested"]
)
def test_file_that_is_not_a_receipt_is_rejected(text: str, reason: str, tmp_path: pathlib.Path) -> None:
    (tmp_path / "receipt.json").write_text(text)
    with pytest.raises(BadInput) as caught:
        files.read_receipt_file(str(tmp_path / "receipt.json"))
    assert caught.value.reason == reason


def test_missing_or_binary_receipt_file_is_rejected(tmp_path: pathlib.Path) -> None:
    with pytest.raises(BadInput, match=r"/none\.json.* option files: .*No such file"):
        files.read_receipt_file(str(tmp_path / "none.json"))
    (tmp_path / "binary").write_bytes(b"\xff\xfe\x00")
    with pytest.raises(BadInput, check=lambda error: error.reason == "receipt_unreadable"):
        files.read_receipt_file(str(tmp_path / "binary"))


class FakeKube:
    """Serves a receipts ConfigMap with the named sample receipts and two invalid entries."""

    def __init__(self, *names: str) -> None:
        self.data = {
            f"{re.sub('[-:]', '', load_sample_json(n)['started'])}-{load_sample_json(n)['operation']}.json": (
                RECEIPTS / f"{n}.json"
            ).read_text()
            for n in names
        }

    def get(self, _kind: str, _name: str, _namespace: str) -> t.Any:
        return {
            "data": {
                **self.data,
                "20260101T000000.000Z-x.json": "edited by somebody",
                "20260102T000000.000Z-y.json": json.dumps({"z": 1}),
            }
        }


def test_report_selects_stored_receipts_by_operation_id_or_config_map_key_and_fails_on_an_unknown_id() -> (
    None
):
    kube: t.Any = FakeKube(*SAMPLE_RECEIPT_NAMES)
    assert [op.id for op in files.read_stored_receipts(kube, "n", "pc", [])] == [
        "rollback-91e5aa",
        "update-b07d42",
        "update-3f9a1c",
        "expand",
    ]
    assert [op.id for op in files.read_stored_receipts(kube, "n", "pc", ["expand", "update-3f9a1c"])] == [
        "update-3f9a1c",
        "expand",
    ]
    assert [
        op.id
        for op in files.read_stored_receipts(kube, "n", "pc", ["20261125T025840.102Z-update-b07d42.json"])
    ] == ["update-b07d42"]
    with pytest.raises(Refused) as caught:
        files.read_stored_receipts(kube, "n", "pc", ["expand", "update-1"])
    assert caught.value.reason == "receipt_missing"
    assert mentions(caught.value, "update-1", "n/pc-receipts", "expand", "rollback-91e5aa")


@pytest.mark.parametrize(
    "name, call", [("drawsvg", import_drawsvg), ("jinja2", lambda: render_page(build_report_content()))]
)
def test_missing_report_library_is_reported_in_one_line_with_the_pip_command(
    name: str, call: Callable[[], t.Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(sys.modules, name, None)
    with pytest.raises(MissingLibrary) as caught:
        call()
    assert (
        caught.value.reason == "missing_library"
        and f"pip install {name}" in caught.value.full_message
        and "\n" not in caught.value.full_message
    )


def test_html_report_is_identical_for_the_same_time_and_differs_when_the_backups_are_an_hour_older() -> None:
    report = build_report_content("update")
    assert (
        render_page(report)
        == render_page(report._replace(now=NOW))
        != render_page(report._replace(now=NOW + 3600))
    )


def test_receipt_notes_are_shown_escaped_on_the_page() -> None:
    operation = parse_receipt(
        {**load_sample_json("update"), "notes": ["it is <slow>", 7, "", "It has a full stop."]}
    )
    assert operation and operation.notes == ("it is <slow>", "It has a full stop.")
    page = render_page(build_report_content()._replace(operations=[operation]))
    assert (
        '<p class="soft">it is &lt;slow&gt;.</p>' in page
        and '<p class="soft">It has a full stop.</p>' in page
    )
