# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A variable that is set but that Ansible does not read is reported, because its default would apply.

https://github.com/ansible/ansible/issues/76983
"""

from __future__ import annotations

import pathlib
import typing as t

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import ignored_variables

from tests.support.messages import mentions

HOST_SELECTOR_CASES: list[tuple[str, dict[str, t.Any], set[str], bool, list[str]]] = [
    ("an extra variable", {"pc_hosts": "mq", "pc_serial": 1}, {"pc_hosts", "pc_serial"}, True, []),
    ("pc_serial in an inventory", {"pc_hosts": "mq", "pc_serial": 1}, {"pc_hosts"}, True, ["pc_serial"]),
    ("pc_serial in an inventory, without waves", {"pc_serial": 1}, set(), False, []),
    ("pc_hosts in an inventory", {"pc_hosts": "mq"}, set(), False, ["pc_hosts"]),
    ("unset", {"pc_hosts": ""}, set(), False, []),
]


@pytest.mark.parametrize(
    "variables, extra_var_names, runs_in_waves, expected",
    [c[1:] for c in HOST_SELECTOR_CASES],
    ids=[c[0] for c in HOST_SELECTOR_CASES],
)
def test_pc_hosts_in_an_inventory_is_rejected_and_so_is_pc_serial_if_the_playbook_runs_in_waves(
    variables: dict[str, t.Any], extra_var_names: set[str], runs_in_waves: bool, expected: list[str]
) -> None:
    assert [
        str(each).split()[0]
        for each in ignored_variables.check_host_selectors_in_inventory(
            variables, extra_var_names, runs_in_waves
        )
    ] == expected


FILES: list[tuple[str, bool]] = [
    ("group_vars/all.yml", True),
    ("group_vars/all/cluster.yaml", True),
    ("group_vars/europe", True),
    ("host_vars/c01.yml", True),
    ("group_vars/web.yml", False),
    ("host_vars/c02.yml", False),
    ("vars/all.yml", False),
]


@pytest.mark.parametrize("name, expected", FILES)
def test_group_vars_or_host_vars_file_that_ansible_did_not_load_for_the_host_is_reported(
    tmp_path: pathlib.Path, name: str, expected: bool
) -> None:
    file = tmp_path / name
    file.parent.mkdir(parents=True)
    file.write_text("pc_namespace: mq\npc_ticket: 7\nother:\n  pc_name: x\npc_image: a:1\n")
    errors = ignored_variables.check_ignored_vars_files(
        DataLoader(), [tmp_path], "c01", ["europe"], {"pc_namespace", "pc_name"}
    )
    assert [mentions(each, file, "pc_namespace") for each in errors] == ([True] if expected else [])
    assert not any(mentions(each, name) for each in errors for name in ("pc_name", "pc_ticket", "pc_image"))


def test_group_vars_file_that_ansible_did_not_load_is_reported_even_if_its_yaml_is_invalid(tmp_path):
    (tmp_path / "group_vars").mkdir()
    (tmp_path / "group_vars/all.yml").write_text("pc_namespace: mq\npc_image: [\n")
    (error,) = ignored_variables.check_ignored_vars_files(
        DataLoader(), [tmp_path], "c01", [], {"pc_namespace"}
    )
    assert mentions(error, "pc_namespace")
