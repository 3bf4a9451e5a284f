# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report page in a real browser, at desktop, tablet and phone widths, in light and dark mode.

These tests need no cluster. They save screenshots in tests/output.
"""

from __future__ import annotations

import pathlib
import re
import typing as t
from collections.abc import Iterator

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report import (
    files as report_files,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.report.model import (
    parse_backup,
)

from tests.integration.support.services.browser import Browser, Tab
from tests.support.reports import (
    SAMPLE_RECEIPT_NAMES,
    build_report_content,
    compute_contrast_ratio,
    inject_markup,
    load_operation_report,
    load_sample_json,
    parse_receipt,
)

OUTPUT = pathlib.Path(__file__).parents[3] / "tests/output/report"
SCREENS = [(1280, False), (1280, True), (390, False), (390, True), (890, False)]
SCREEN_NAMES = ["desk-light", "desk-dark", "phone-light", "phone-dark", "tablet"]
MIN_FONT_PIXELS = 10.0  # the smallest readable font size

OPEN_DETAILS_SCRIPT = "document.querySelectorAll('details').forEach(d => d.open = true)"
# Returns every visible piece of text, with its content, bounding box, colour, background colour and font
# size.
VISIBLE_TEXTS_SCRIPT = """
(() => {
  const found = [];
  const behind = element => {
    for (let e = element; e; e = e.parentElement) {
      const colour = getComputedStyle(e).backgroundColor;
      if (!/, 0\\)$|transparent/.test(colour)) return colour;
    }
    const sheet = document.querySelector('.sheet');
    return sheet ? getComputedStyle(sheet).fill : 'rgb(255, 255, 255)';
  };
  for (const element of document.querySelectorAll('body *, svg text')) {
    const drawn = element instanceof SVGTextElement;
    const own = [...element.childNodes].some(n => n.nodeType === 3 && n.textContent.trim());
    const box = element.getBoundingClientRect();
    if (!own || !box.width || box.height < 2 || (element instanceof SVGElement && !drawn)) continue;
    const style = getComputedStyle(element), svg = drawn ? element.ownerSVGElement : null;
    const scale = drawn ? svg.getBoundingClientRect().width / svg.viewBox.baseVal.width : 1;
    found.push({
      words: [...element.childNodes].filter(n => n.nodeType === 3).map(n => n.textContent).join(''),
      box: [box.left, box.top, box.right, box.bottom],
      svg: drawn ? [...document.querySelectorAll('svg')].indexOf(svg) : -1,
      colour: drawn ? style.fill : style.color, size: parseFloat(style.fontSize) * scale,
      behind: drawn && element.classList.contains('on') ? style.stroke : behind(drawn ? svg : element),
    });
  }
  return found;
})()
"""


def parse_rgb(colour: str) -> list[float]:
    return [float(part) for part in re.findall(r"[\d.]+", colour)[:3]]


@pytest.fixture(scope="module")
def browser(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    with Browser(tmp_path_factory.mktemp("browser")) as chromium:
        yield chromium


@pytest.fixture(scope="module")
def files(tmp_path_factory: pytest.TempPathFactory) -> dict[str, pathlib.Path]:
    """Write each kind of page and its SVG picture, and return the paths. "held" shows a stopped update."""
    folder = tmp_path_factory.mktemp("pages")
    hostile_operations = [
        operation
        for operation in (
            parse_receipt(inject_markup(load_sample_json(name))) for name in SAMPLE_RECEIPT_NAMES
        )
        if operation
    ]
    contents_by_name = {
        "all": build_report_content(*SAMPLE_RECEIPT_NAMES),
        "held": build_report_content("hold", "update"),
        "hostile": (
            build_report_content()._replace(
                operations=hostile_operations,
                backups=[parse_backup(inject_markup(backup)) for backup in load_sample_json("backups")],
                title="x" * 300,
            )
        ),
        "empty": build_report_content()._replace(
            backups=None, backups_error="forbidden: may not list configmaps"
        ),
    }
    paths = {}
    for name, report_content in contents_by_name.items():
        page, picture = report_files.render_report(report_content)
        paths[name], paths[f"{name} picture"] = folder / f"{name}.html", folder / f"{name}.svg"
        paths[name].write_text(page)
        paths[f"{name} picture"].write_text(picture)
    return paths


def find_overlapping_texts(texts: list[dict[str, t.Any]]) -> list[tuple[str, str]]:
    """Return the pairs of texts that overlap within one SVG drawing."""
    pairs = []
    svg_texts = [text for text in texts if text["svg"] >= 0]
    for index, first in enumerate(svg_texts):
        for second in svg_texts[index + 1 :]:
            a, b = first["box"], second["box"]
            overlap_width, overlap_height = (
                min(a[2], b[2]) - max(a[0], b[0]),
                min(a[3], b[3]) - max(a[1], b[1]),
            )
            if first["svg"] == second["svg"] and overlap_width > 1 and overlap_height > 4:
                pairs.append((first["words"], second["words"]))
    return pairs


def assert_page_is_readable(tab: Tab, url: str, width: int) -> list[dict[str, t.Any]]:
    """Assert the rules for every page, and return the page's visible texts.

    The page must not scroll sideways, request another URL or log to the console. All text must be readable.
    """
    texts: list[dict[str, t.Any]] = tab.evaluate(VISIBLE_TEXTS_SCRIPT)
    assert (
        tab.evaluate("document.documentElement.scrollWidth") <= width
        and tab.requested_urls == [url]
        and tab.console_events == []
    )
    assert texts
    for each in texts:
        assert each["box"][0] >= -1 and each["box"][2] <= width + 1, each
        assert compute_contrast_ratio(parse_rgb(each["colour"]), parse_rgb(each["behind"])) >= 4.5, each
        assert each["size"] >= MIN_FONT_PIXELS, each
    assert find_overlapping_texts(texts) == []
    return texts


@pytest.mark.parametrize("width, dark", SCREENS, ids=SCREEN_NAMES)
@pytest.mark.parametrize("name", ["all", "held", pytest.param("hostile", marks=pytest.mark.core), "empty"])
def test_report_page_is_readable_at_each_screen_width_in_light_and_dark_mode(
    browser: Browser, files: dict[str, pathlib.Path], name: str, width: int, dark: bool
) -> None:
    tab = Tab(browser, files[name].as_uri(), width, dark)
    assert_page_is_readable(tab, files[name].as_uri(), width)
    tab.save_screenshot(OUTPUT / f"{name}-{SCREEN_NAMES[SCREENS.index((width, dark))]}.png")
    tab.evaluate(OPEN_DETAILS_SCRIPT)
    assert_page_is_readable(tab, files[name].as_uri(), width)


@pytest.mark.parametrize("width, dark", SCREENS, ids=SCREEN_NAMES)
def test_report_timelines_show_every_member_lane_and_phase_at_each_screen_width(
    browser: Browser, files: dict[str, pathlib.Path], width: int, dark: bool
) -> None:
    tab = Tab(browser, files["all"].as_uri(), width, dark)
    texts = [text for text in tab.evaluate(VISIBLE_TEXTS_SCRIPT) if text["svg"] >= 0]
    for name in ("rollback", "hold", "update"):
        for ordinal in load_operation_report(name).member_ordinals:
            lanes = [text for text in texts if text["words"] == f"placement-center-{ordinal}"]
            assert len(lanes) == 3, "one lane per operation, and the alternative drawing is hidden"
    assert len([text for text in texts if text["words"] == "Write probe"]) == 3
    count_visible_phases_script = (
        "[...document.querySelectorAll('svg .phase')].map(e => e.getBoundingClientRect()).filter(b => b.width"
        " && b.height).length"
    )
    assert tab.evaluate(count_visible_phases_script) >= sum(
        len(step.phases)
        for name in ("rollback", "hold", "update")
        for step in load_operation_report(name).steps
    )
    background = parse_rgb(tab.evaluate("getComputedStyle(document.body).backgroundColor"))
    assert (sum(background) < 300) is dark


@pytest.mark.parametrize("dark", [False, True], ids=["light", "dark"])
@pytest.mark.parametrize("name", ["all", "held", "hostile", "empty"])
def test_report_svg_picture_is_readable_without_the_html_page(
    browser: Browser, files: dict[str, pathlib.Path], name: str, dark: bool
) -> None:
    url = files[f"{name} picture"].as_uri()
    tab = Tab(browser, url, 1200, dark)
    assert_page_is_readable(tab, url, 1200)
    tab.save_screenshot(OUTPUT / f"{name}-picture-{'dark' if dark else 'light'}.png")
