# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Examples name only images that RobustMQ has published, so that a copied example can start."""

from __future__ import annotations

import pathlib
import re

import pytest

ROOT = pathlib.Path(__file__).parents[2]
TEXTS = ("README.md", "roles/*/README.md", "plugins/*/*.py", "docs/**/*.rst", "docs/**/*.md", "docs/**/*.yml")
SERVER_IMAGE = re.compile(r"(?:[\w.-]+/)*robustmq/(?:robustmq|placement-center):[\w.-]*\w")
PUBLISHED_IMAGES = {f"ghcr.io/robustmq/robustmq:v0.4.{patch}" for patch in range(12)}
# The profile contract's image is not published. A text may name it only to say that it is that default.
DEFAULT_MENTION = re.compile(
    r"(?:default image,|the default is) (?:C\(|`+)?robustmq/placement-center:0\.3\.0"
)


def find_unpublished_images(text: str) -> set[str]:
    """Return the unpublished server images that a text names, apart from statements of the default."""
    return set(SERVER_IMAGE.findall(DEFAULT_MENTION.sub("", " ".join(text.split())))) - PUBLISHED_IMAGES


@pytest.mark.parametrize("pattern", TEXTS)
def test_documentation_names_only_published_images(pattern: str) -> None:
    found = {
        str(path.relative_to(ROOT)): find_unpublished_images(path.read_text()) for path in ROOT.glob(pattern)
    }
    assert found
    assert {name: images for name, images in found.items() if images} == {}


@pytest.mark.parametrize(
    "image",
    ["robustmq/placement-center:0.3.0", "ghcr.io/robustmq/robustmq:v0.4.12", "robustmq/robustmq:v0.4.11"],
)
def test_image_check_for_documentation_examples_detects_an_image_that_robustmq_has_not_published(
    image: str,
) -> None:
    assert find_unpublished_images(f"-e pc_image={image}.") == {image}
