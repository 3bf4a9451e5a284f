# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The documented ``pip install`` command brings every Python package that the playbooks use."""

from __future__ import annotations

import importlib.metadata
import re

import pytest

from tools.environment import ROOT


def parse_package_name(requirement: str) -> str:
    return re.split(r"[^\w-]", requirement, maxsplit=1)[0].lower()


@pytest.mark.parametrize("page", ["README.md", "docs/docsite/rst/start.rst"])
def test_documented_pip_install_command_installs_every_python_package_that_the_playbooks_need(
    page: str,
) -> None:
    (arguments,) = re.findall(r"pip install ([\w -]+)", (ROOT / page).read_text())
    installed = {
        *arguments.split(),
        *map(parse_package_name, importlib.metadata.requires("kubernetes") or ()),
    }
    lines = (ROOT / "meta/ee-requirements.txt").read_text().splitlines()
    needed = {"ansible", *(parse_package_name(line) for line in lines if not line.startswith("#"))}
    assert needed <= installed
