# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page: what is on it, that nothing on it acts, and how it is written."""

from __future__ import annotations

import html.parser
import json
import pathlib
import re
import sys
import typing as t

import markupsafe
import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import (
    BadInput,
    MissingLibrary,
    Refused,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.report import files, formatting
from ansible_collections.robustmq.placement_center.plugins.module_utils.report.model import (
    parse_backup,
    parse_receipt,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.report.page import (
    ReportContent,
    render_page,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.report.svg import import_drawsvg

from tests.messages import mentions
from tests.reports import ALL, NOW, RECEIPTS, content, poisoned, said

ACTING = {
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


class Reader(html.parser.HTMLParser):
    """Tags, their attributes, and ids."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.tags: list[tuple[str, dict[str, str]]] = []
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.append((tag, {k: v or "" for k, v in attrs}))


def hostile() -> ReportContent:
    ops = [parse_receipt(poisoned(said(name))) for name in ALL]
    return content()._replace(
        operations=[op for op in ops if op], backups=[parse_backup(poisoned(b)) for b in said("backups")]
    )


@pytest.mark.parametrize(
    "told",
    [content(*ALL), hostile(), content()._replace(backups=None, backups_error="<b>x</b>")],
    ids=["plain", "hostile", "unknown"],
)
def test_nothing_on_a_page_acts_or_asks(told: ReportContent) -> None:
    for text in files.render_report(told):
        found = Reader(text).tags
        assert not {tag for tag, _attrs in found} & ACTING
        for _tag, attrs in found:
            assert not [name for name in attrs if name.startswith("on")]
            assert all(
                attrs.get(name, "#").startswith(("#", "data:,"))
                for name in ("href", "src", "xlink:href", "action")
            )
        assert "url(" not in text and "@import" not in text


def test_hostile_text_is_shown_as_text() -> None:
    text = render_page(hostile())
    assert (
        "<script" not in text
        and "&lt;script&gt;alert(1)&lt;/script&gt;" in text
        and "{{ 7 * 7 }}" in text
        and "\u202e" not in text
    )
    assert text.count("</style>") == 1 and text.count("</html>") == 1
    assert {tag for tag, _attrs in Reader(text).tags} <= {
        tag for tag, _attrs in Reader(render_page(content(*ALL))).tags
    }


def test_a_page_has_what_readers_and_their_machines_need() -> None:
    text = render_page(content(*ALL))
    found = Reader(text).tags
    ids = [attrs["id"] for _tag, attrs in found if "id" in attrs]
    assert len(ids) == len(set(ids))
    assert {attrs["href"][1:] for tag, attrs in found if tag == "a"} <= set(ids)
    assert {attrs["aria-labelledby"] for _tag, attrs in found if "aria-labelledby" in attrs} <= set(ids)
    assert (
        "<title>placement-center in namespace robustmq</title>" in text
        and text.count("<h1>") == 1
        and '<html lang="en">' in text
    )
    pictures = [attrs for tag, attrs in found if tag == "svg"]
    assert (
        pictures
        and all(attrs["role"] == "img" for attrs in pictures)
        and text.count("<desc>") == len(pictures)
    )
    assert "default-src 'none'" in text and "prefers-color-scheme: dark" in text


def test_the_newest_comes_first_and_each_is_a_section() -> None:
    text = render_page(content(*ALL))
    order = [text.index(f'<h2 id="operation-{n}">') for n in range(1, 5)]
    assert order == sorted(order) and text.index("rollback-91e5aa") < text.index(
        "update-b07d42"
    ) < text.index("update-3f9a1c")
    assert (
        str(markupsafe.escape(formatting.get_hint_for_reason_code("pod_crashing"))) in text
        and "<code>pod_crashing</code>" in text
    )


def test_backups_are_told_or_why_they_are_not() -> None:
    assert "20261125-011503-7c21" in render_page(content())
    assert "forbidden: secrets" in render_page(
        content()._replace(backups=None, backups_error="forbidden: secrets")
    )


def test_screen_layout_of_a_page_without_backups_or_receipts() -> None:
    assert "Backups" in render_page(content()) and "Backups" not in render_page(
        content()._replace(backups=None)
    )
    assert "No receipts (operation records) were found" in render_page(content())


def test_a_page_stays_below_a_megabyte() -> None:
    twenty = content(*ALL * 5)
    assert len(render_page(twenty).encode()) < files.MAX_PAGE_BYTES / 2
    full = said("update")
    step = {**full["steps"][0], "lag": [[n, n * 7919 % 9973] for n in range(60)]}
    step["leaders"] = [{"at": n, "group": "metadata_0", "member": n % 7, "term": n} for n in range(20)]
    step["holds"] = [{"code": "pod_crashing", "message": "x" * 500, "member": 1, "group": None}] * 5
    full["steps"] = [{**step, "ordinal": n} for n in range(7)]
    op = parse_receipt(full)
    assert op is not None
    # Two receipts more than fit.
    size = len(render_page(content()._replace(operations=[op] * 2))) - len(
        render_page(content()._replace(operations=[op]))
    )
    count = files.MAX_PAGE_BYTES // size + 2
    assert count <= files.MAX_RECEIPTS
    text, _picture = files.render_report(content()._replace(operations=[op] * count))
    assert 500_000 < len(text.encode()) <= files.MAX_PAGE_BYTES
    omitted = count - text.count('<h2 id="operation-')
    assert omitted > 0 and mentions(text.partition("<footer>")[2], omitted)


@pytest.mark.parametrize("fitting, shown", [(0, 1), (1, 1), (2, 2), (37, 37), (99, 99), (100, 100)])
def test_the_page_is_rendered_only_a_few_times_to_find_how_many_receipts_fit(
    fitting: int, shown: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    rendered = []

    def render_one_byte_per_receipt(page: ReportContent) -> str:
        rendered.append(len(page.operations) + page.omitted_receipt_count)
        return "x" * len(page.operations)

    monkeypatch.setattr(files, "render_page", render_one_byte_per_receipt)
    monkeypatch.setattr(files, "MAX_PAGE_BYTES", fitting)
    text, _picture = files.render_report(content()._replace(operations=[parse_receipt(said("update"))] * 100))
    assert len(text) == shown
    assert len(rendered) <= 9 and set(rendered) == {100}


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_receipt_file_that_was_saved_on_windows_is_read(encoding: str, tmp_path: pathlib.Path) -> None:
    path = tmp_path / "receipt.json"
    path.write_text(json.dumps(said("update"), indent=2), encoding=encoding, newline="\r\n")
    assert files.read_receipt_file(str(path)) == parse_receipt(said("update"))


def test_the_same_receipts_make_the_same_bytes() -> None:
    assert files.render_report(content(*ALL)) == files.render_report(content(*ALL))


# Files


def test_a_file_is_written_once(tmp_path: pathlib.Path) -> None:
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


NO_RECEIPTS = [
    ("[]", "receipt_unreadable"),
    ("{", "receipt_unreadable"),
    ('{"operation": "x"}', "receipt_unreadable"),
    ("[" * 10**5, "receipt_unreadable"),
]


@pytest.mark.parametrize("text, reason", NO_RECEIPTS, ids=["a list", "half", "little", "deep"])
def test_a_file_that_is_no_receipt_is_refused(text: str, reason: str, tmp_path: pathlib.Path) -> None:
    (tmp_path / "receipt.json").write_text(text)
    with pytest.raises(BadInput) as refused:
        files.read_receipt_file(str(tmp_path / "receipt.json"))
    assert refused.value.reason == reason


def test_so_is_one_that_is_not_there_or_no_text(tmp_path: pathlib.Path) -> None:
    with pytest.raises(BadInput, match=r"/none\.json.* option files: .*No such file"):
        files.read_receipt_file(str(tmp_path / "none.json"))
    (tmp_path / "binary").write_bytes(b"\xff\xfe\x00")
    with pytest.raises(BadInput, check=lambda error: error.reason == "receipt_unreadable"):
        files.read_receipt_file(str(tmp_path / "binary"))


class Kept:
    """A cluster that keeps these receipts."""

    def __init__(self, *names: str) -> None:
        self.data = {
            f"{re.sub('[-:]', '', said(n)['started'])}-{said(n)['operation']}.json": (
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


def test_receipts_are_found_by_operation_or_key() -> None:
    kube: t.Any = Kept(*ALL)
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
    with pytest.raises(Refused) as refused:
        files.read_stored_receipts(kube, "n", "pc", ["expand", "update-1"])
    assert refused.value.reason == "receipt_missing"
    assert mentions(refused.value, "update-1", "n/pc-receipts", "expand", "rollback-91e5aa")


@pytest.mark.parametrize(
    "name, call", [("drawsvg", import_drawsvg), ("jinja2", lambda: render_page(content()))]
)
def test_a_library_that_is_missing_is_told_in_a_line(
    name: str, call: t.Callable[[], t.Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setitem(sys.modules, name, None)
    with pytest.raises(MissingLibrary) as told:
        call()
    assert (
        told.value.reason == "missing_library"
        and f"pip install {name}" in told.value.full_message
        and "\n" not in told.value.full_message
    )


def test_ages_are_news_by_the_hour() -> None:
    told = content("update")
    assert (
        render_page(told) == render_page(told._replace(now=NOW)) != render_page(told._replace(now=NOW + 3600))
    )


def test_what_a_receipt_notes_is_on_its_page() -> None:
    told = parse_receipt({**said("update"), "notes": ["it is <slow>", 7, "", "It has a full stop."]})
    assert told and told.notes == ("it is <slow>", "It has a full stop.")
    page = render_page(content()._replace(operations=[told]))
    assert (
        '<p class="soft">it is &lt;slow&gt;.</p>' in page
        and '<p class="soft">It has a full stop.</p>' in page
    )
