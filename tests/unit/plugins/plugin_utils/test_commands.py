# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands that are derived from a hint reach the same cluster and are safe to paste."""

from __future__ import annotations

import datetime
import pathlib
import shlex

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils import kubectl_commands
from ansible_collections.robustmq.placement_center.plugins.plugin_utils import commands

TARGET = commands.ClusterArguments({"pc_namespace": "ns"}, rerun_arguments=["-e", "@vars.yml"])


def derive(hint, target=TARGET):
    found = commands.build_commands_from_hint(
        kubectl_commands.strip_backticks(hint),
        kubectl_commands.list_backticked_texts(hint),
        target,
        "upgrade",
    )
    return [command.removeprefix("ansible-playbook robustmq.placement_center.") for command in found]


def test_every_playbook_is_known():
    folder = pathlib.Path(__file__).parents[4] / "playbooks"
    assert set(commands.PLAYBOOKS) == {path.stem for path in folder.glob("*.yml")}


@pytest.mark.parametrize(
    "hint, expected",
    [
        ("Run the ``status`` playbook.", ["status -e @vars.yml -e pc_namespace=ns"]),
        (
            "Run ``deploy`` and ``restart``.",
            ["deploy -e @YOUR_DEPLOY_VARIABLES.yml -e pc_namespace=ns", "restart -e pc_namespace=ns"],
        ),
        ("Run the ``expand`` playbook.", ["expand -e pc_namespace=ns -e pc_storage_size=SIZE"]),
        (
            "Run ``restore`` with ``pc_restore_rollback=true``.",
            ["restore -e pc_namespace=ns -e pc_restore_rollback=true"],
        ),
        ("Set ``pc_gather=true``.", ["upgrade -e @vars.yml -e pc_namespace=ns -e pc_gather=true"]),
        (
            "Run the ``fence`` playbook with ``pc_ordinal=1``, then the ``status`` playbook.",
            ["fence -e pc_namespace=ns -e pc_ordinal=1", "status -e @vars.yml -e pc_namespace=ns"],
        ),
        ("Run ``kubectl scale statefulset pc -n ns``.", ["kubectl scale statefulset pc -n ns"]),
        ("Check the status of the backup, or set the ``restart`` option.", []),
        ("Set ``pc_context=other``.", []),
        ("Set ``pc_node={{lookup('pipe','id')}}`` or ``pc_node=a$(id)``.", []),
        ("Run ``kubectl delete secret a; id``.", []),
    ],
)
def test_a_hint_yields_the_commands_that_it_names(hint, expected):
    assert derive(hint) == expected


@pytest.mark.parametrize("setting, count", [("pc_gather=true", 0), ("pc_min_free_percent=0", 1)])
def test_status_is_repeated_only_with_a_variable_that_it_reads(setting, count):
    assert (
        len(
            commands.build_commands_from_hint(
                f"Set {setting}.", [setting], commands.ClusterArguments({}), "status"
            )
        )
        == count
    )


def test_a_repeated_run_sets_a_changed_variable_only_once():
    target = commands.ClusterArguments(
        {}, rerun_arguments=["-e", "pc_replicas=1", "-e", "@vars.yml", "--check"]
    )
    command = commands.build_rerun_command(target, "scale", {"pc_replicas": "3"})
    assert command.endswith(".scale -e @vars.yml --check -e pc_replicas=3")


def test_a_date_in_a_variable_is_repeated_as_text():
    arguments = commands.list_rerun_arguments([{"pc_labels": {"release": datetime.date(2026, 1, 1)}}])
    assert arguments == ["-e", '{"pc_labels": {"release": "2026-01-01"}}']


def test_a_value_is_neither_shell_syntax_nor_a_template():
    target = commands.ClusterArguments(
        {"pc_context": "a b;'c", "pc_name": "{{ x }}"}, inventories=["my hosts"]
    )
    assert shlex.split(commands.build_playbook_command(target, "status"))[2:] == [
        *("-i", "my hosts", "-e", """{"pc_context": "a b;'c"}"""),
        *("-e", '{"pc_name": {"__ansible_unsafe": "{{ x }}"}}'),
    ]


@pytest.mark.parametrize(
    "given", [{"pc_env": {"A": "b"}}, {"mine": "x"}, {"pc_x": "s3:https://a:hunter22@h"}]
)
def test_arguments_that_may_contain_a_secret_are_not_repeated(given):
    assert commands.list_rerun_arguments([{"pc_image": "pc:1"}]) == ["-e", "pc_image=pc:1"]
    assert commands.list_rerun_arguments([{"pc_image": "pc:1"}, given]) is None


def test_without_the_arguments_a_rerun_is_an_instruction():
    assert derive("Set ``pc_force=true``.", commands.ClusterArguments({})) == [
        "Repeat this run and add: -e pc_force=true"
    ]


def test_only_playbooks_without_a_confirmation_get_the_variables_files_of_the_run():
    target = commands.ClusterArguments({}, rerun_arguments=["-e", "@vars.yml", "-e", "pc_canary=true"])
    for playbook in ("backup", "drill", "evidence", "status"):
        assert derive(f"Run the {playbook} playbook.", target) == [f"{playbook} -e @vars.yml"]
    assert derive("Run the recover playbook.", target) == ["recover"]


def test_the_offered_drill_keeps_the_key_file_but_no_password():
    arguments = commands.list_rerun_arguments([{"pc_backup_signing_key_file": "/keys/pc.key"}])
    target = commands.ClusterArguments({}, rerun_arguments=arguments)
    assert commands.build_follow_up_command(target, "drill", {}).endswith("signing_key_file=/keys/pc.key")
    assert commands.list_rerun_arguments([{"pc_backup_repository": "rest:http://me:password@host/"}]) is None
