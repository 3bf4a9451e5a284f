# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``version_added`` of a plugin, role or option is the version of the first release that has it."""

from __future__ import annotations

import json

import yaml
from ansible.module_utils.compat.version import LooseVersion

from tests.integration.support.playbooks.releases import NEXT_VERSION, VERSION_BY_COMMIT
from tools.environment import ROOT
from tools.release.interface import RELEASES, read_constants, read_plugins

FIRST_VERSION = "0.1.0"
INTERFACES = [
    (version, json.loads((RELEASES / commit / "interface.json").read_text()))
    for commit, version in VERSION_BY_COMMIT.items()
]


def find_first_version(section, name):
    return next((version for version, names in INTERFACES if name in names[section]), NEXT_VERSION)


def list_corrections(kind, owner, documentation, options):
    """Yield a line for each wrong ``version_added``. An option is never older than its plugin or role."""
    owner_version = find_first_version(f"{kind}s", owner)
    if documentation.get("version_added", FIRST_VERSION) != owner_version:
        yield f"{owner} needs version_added {owner_version}"
    for name, option in options.items():
        expected = find_first_version(f"{kind} options", f"{owner}: {name}")
        if max(option.get("version_added", owner_version), owner_version, key=LooseVersion) != expected:
            yield f"{owner}: {name} needs version_added {expected}"


def test_version_added_of_each_plugin_and_plugin_option_is_the_first_release_that_has_it():
    corrections: list[str] = []
    for plugin, (options, _keys) in read_plugins(ROOT):
        documentation = yaml.safe_load(read_constants(ROOT / f"plugins/{plugin}.py")["DOCUMENTATION"])
        corrections += list_corrections("plugin", plugin, documentation, options)
    assert not corrections, "\n".join(corrections)


def test_version_added_of_each_role_and_role_option_is_the_first_release_that_has_it():
    corrections: list[str] = []
    for path in ROOT.glob("roles/*/meta/argument_specs.yml"):
        main = yaml.load(path.read_text(), yaml.CSafeLoader)["argument_specs"]["main"]
        corrections += list_corrections("role", path.parents[1].name, main, main["options"])
    assert not corrections, "\n".join(corrections)
