# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every public name of an earlier release still exists, and its documented Roles still suffice."""

from __future__ import annotations

import json
import pathlib

import pytest
import yaml

from tests.integration.support.playbooks.releases import VERSION_BY_COMMIT
from tools.environment import ROOT
from tools.release.interface import RELEASES, read_interface

SNAPSHOTS = {path.parent.name: json.loads(path.read_text()) for path in RELEASES.glob("*/interface.json")}
RIGHTS = yaml.safe_load((pathlib.Path(__file__).parent / "new_rights.yml").read_text())
OPTION_SECTIONS = ("plugin options", "role options")
# A right may disappear from a Role: an account that still has the right loses nothing.
NAME_SECTIONS = [(release, s) for release in sorted(SNAPSHOTS) for s in SNAPSHOTS[release] if s != "rights"]
# pc_guard used to set the partition to pc_replicas. It now uses the StatefulSet's own number of members.
NO_LONGER_NEEDED = {"pc_replicas: rollback_rest_partition", "pc_replicas: upgrade_rest_partition"}

each_release = pytest.mark.parametrize("release", sorted(SNAPSHOTS))


@pytest.fixture(scope="module")
def current():
    return read_interface(ROOT)


@pytest.mark.parametrize("release", VERSION_BY_COMMIT)
def test_every_release_has_a_recorded_public_interface_with_no_missing_or_empty_section(release, current):
    added_later = {"alerts", "metrics"} if VERSION_BY_COMMIT[release] == "0.1.0" else set()
    assert SNAPSHOTS[release].keys() == current.keys() - added_later
    assert all(SNAPSHOTS[release].values())
    assert SNAPSHOTS.keys() == VERSION_BY_COMMIT.keys()


@pytest.mark.parametrize("release, section", NAME_SECTIONS)
def test_every_public_name_of_an_earlier_release_still_exists_in_the_collection(release, section, current):
    removed = sorted(SNAPSHOTS[release][section].keys() - current[section].keys() - NO_LONGER_NEEDED)
    assert not removed, f"{section} of release {release} no longer exist: {removed}"


def accepts_earlier_values(earlier, now):
    if now["type"] not in (earlier["type"], "raw") or (now.get("required") and not earlier.get("required")):
        return False
    return "choices" not in now or ("choices" in earlier and set(earlier["choices"]) <= set(now["choices"]))


@each_release
@pytest.mark.parametrize("section", OPTION_SECTIONS)
def test_plugin_and_role_options_still_accept_every_value_that_an_earlier_release_accepted(
    release, section, current
):
    narrowed = {
        name: (earlier, current[section][name])
        for name, earlier in SNAPSHOTS[release][section].items()
        if name in current[section] and not accepts_earlier_values(earlier, current[section][name])
    }
    assert not narrowed


@each_release
@pytest.mark.parametrize("section", OPTION_SECTIONS)
def test_plugins_and_roles_of_an_earlier_release_have_gained_no_required_option(release, section, current):
    """An option of a new plugin or role, or a suboption of a new option, may be required."""
    earlier = SNAPSHOTS[release]
    existing = {*earlier["plugins"], *earlier["roles"], *earlier[section]}
    required = [
        name
        for name, option in current[section].items()
        if option.get("required")
        and name not in existing
        and name.rpartition("." if "." in name else ":")[0] in existing
    ]
    assert not required


def list_new_rights(release, current):
    """Return the rights in today's Roles that an account with the same Roles of a release does not have."""
    earlier = SNAPSHOTS[release]["rights"]
    earlier_files = {right.partition(":")[0] for right in earlier}
    renamed = RIGHTS["renamed_files"].get(release, {})
    new = set()
    for right in current["rights"]:
        file, scope, verb, resource = right.replace(":", "", 1).split()
        if file not in renamed.values() and (file in renamed or file not in earlier_files):
            new.add(f"{file}: *")
            continue
        earlier_file = next((old for old, now in renamed.items() if now == file), file)
        # Every Role is documented as an addition to observe.yml.
        sufficient = {
            f"{each_file}: {each_scope} {verb} {each_resource}"
            for each_file in (earlier_file, "observe")
            for each_scope in (scope, "cluster")
            for each_resource in (resource, resource.partition("[")[0])
        }
        if sufficient.isdisjoint(earlier):
            new.add(right)
    return new


def list_explained_rights():
    entries = [*RIGHTS["optional"], *RIGHTS["required"]]
    assert all(entry["without"].strip() for entry in entries)
    return {right for entry in entries for right in entry["rights"]}


@each_release
def test_every_rbac_permission_added_since_an_earlier_release_is_explained_in_new_rights_yml(
    release, current
):
    unexplained = sorted(list_new_rights(release, current) - list_explained_rights())
    assert not unexplained, (
        f"An account with the Roles of release {release} does not have these rights: {unexplained}."
        " Make the code work without them, then describe how in tests/compatibility/new_rights.yml."
    )


def test_new_rights_yml_lists_only_rbac_permissions_that_an_earlier_release_did_not_grant(current):
    new = {right for release in SNAPSHOTS for right in list_new_rights(release, current)}
    assert sorted(list_explained_rights() - new) == []
