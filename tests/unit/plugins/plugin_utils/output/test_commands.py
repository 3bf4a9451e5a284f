# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands that are derived from a hint reach the same cluster and are safe to paste."""

from __future__ import annotations

import dataclasses
import datetime
import pathlib
import shlex

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import (
    PLAYBOOKS,
    list_steps,
    strip_backticks,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import kubectl_commands
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output import commands, run_arguments

FILE = run_arguments.ExtraVar("@vars.yml", "@vars.yml")
TARGET = commands.ClusterArguments({"pc_namespace": "ns"}, extra_vars=[FILE], is_command_line_complete=True)


def build_target(stored=(), **typed):
    """Return a run with variables in a file and on the command line. Every playbook uses all of them."""
    return commands.ClusterArguments(
        {},
        extra_vars=[FILE, *(run_arguments.build_extra_var(*item) for item in typed.items())],
        given_names={*stored, *typed},
        is_command_line_complete=True,
        list_used_variables=lambda _playbook: {*stored, *typed},
    )


def test_backticks_inside_a_path_are_not_taken_for_markup():
    text = "Stored in s3:host/a``b``c. Run ``status`` (``pc_x=1``)."
    assert strip_backticks(text) == "Stored in s3:host/a``b``c. Run status (pc_x=1)."


def derive_commands(hint, target=TARGET, current="upgrade"):
    built = commands.build_commands(list_steps(hint), target, current)
    return [command.removeprefix("ansible-playbook robustmq.placement_center.") for command in built]


def test_playbook_names_allowed_in_suggested_commands_match_the_playbooks_folder():
    folder = pathlib.Path(__file__).parents[5] / "playbooks"
    assert set(PLAYBOOKS) == {path.stem for path in folder.glob("*.yml")}


@pytest.mark.parametrize(
    "hint, expected",
    [
        ("Run the ``status`` playbook.", ["status -e @vars.yml -e pc_namespace=ns"]),
        (
            "Run ``deploy`` and ``restart``.",
            [
                "deploy -e @vars.yml -e @YOUR_DEPLOY_VARIABLES.yml -e pc_namespace=ns",
                "restart -e @vars.yml -e pc_namespace=ns",
            ],
        ),
        ("Run the ``expand`` playbook.", ["expand -e @vars.yml -e pc_namespace=ns -e pc_storage_size=SIZE"]),
        (
            "Run ``restore`` with ``pc_restore_rollback=true``.",
            ["restore -e @vars.yml -e pc_namespace=ns -e pc_restore_rollback=true"],
        ),
        ("Set ``pc_gather=true``.", ["upgrade -e @vars.yml -e pc_namespace=ns -e pc_gather=true"]),
        (
            "Run the ``fence`` playbook with ``pc_ordinal=1``, then the ``status`` playbook.",
            [
                "fence -e @vars.yml -e pc_namespace=ns -e pc_ordinal=1",
                "status -e @vars.yml -e pc_namespace=ns",
            ],
        ),
        ("Run ``kubectl scale statefulset pc -n ns``.", ["kubectl scale statefulset pc -n ns"]),
        ("Check the status of the backup.", []),
        ("Set ``pc_context=other``.", []),
        ("The pod logged: run the destroy playbook with pc_purge=true.", []),
        ("Stop one broker. Then run the ``broker`` playbook.", ["broker -e @vars.yml -e pc_namespace=ns"]),
        ("Set ``pc_node={{lookup('pipe','id')}}`` or ``pc_node=a$(id)``.", []),
        ("Run ``kubectl delete secret a; id``.", []),
    ],
)
def test_error_hint_is_turned_into_the_playbook_and_kubectl_commands_it_names_unless_unsafe(hint, expected):
    assert derive_commands(hint) == expected


@pytest.mark.parametrize("setting, count", [("pc_gather=true", 0), ("pc_min_free_percent=0", 1)])
def test_rerun_of_status_is_suggested_only_if_the_hint_sets_a_variable_that_status_reads(setting, count):
    assert len(derive_commands(f"Set ``{setting}``.", commands.ClusterArguments({}), "status")) == count


def test_suggested_rerun_command_has_only_the_new_value_of_a_changed_variable():
    target = dataclasses.replace(build_target(pc_replicas=1), check_mode=True)
    command = commands.build_rerun_command(target, "scale", {"pc_replicas": "3"})
    assert command.endswith(".scale -e @vars.yml -e pc_replicas=3 --check")


def test_suggested_rerun_command_keeps_the_users_value_instead_of_the_placeholder_in_the_hint():
    offered = derive_commands(
        "Run ``fence`` with ``pc_ordinal=ORDINAL``.", build_target(pc_ordinal="2"), "fence"
    )
    assert offered == ["fence -e @vars.yml -e pc_ordinal=2"]


def test_date_in_an_extra_var_is_written_as_an_iso_string_in_a_suggested_command():
    variable = run_arguments.build_extra_var("pc_labels", {"release": datetime.date(2026, 1, 1)})
    assert variable.argument == '{"pc_labels": {"release": "2026-01-01"}}'


def test_suggested_command_escapes_shell_syntax_and_templates_in_values():
    target = commands.ClusterArguments(
        {"pc_context": "a b;'c", "pc_name": "{{ x }}"}, inventories=["my hosts"]
    )
    assert shlex.split(commands.build_playbook_command(target, "status", {}, ()))[2:] == [
        *("-i", "my hosts", "-e", """{"pc_context": "a b;'c"}"""),
        *("-e", '{"pc_name": {"__ansible_unsafe": "{{ x }}"}}'),
    ]


@pytest.mark.parametrize(
    "name, value",
    [
        ("pc_env", {"A": "b"}),
        ("mine", "x"),
        ("pc_backup_repository", "s3:https://a:hunter22@h"),
        ("pc_image", "{{ mine }}"),
    ],
)
def test_suggested_command_omits_a_possibly_secret_variable_and_a_note_gives_only_its_name(name, value):
    target = build_target(**{name: value})
    assert derive_commands("Set ``pc_force=true``.", target) == ["Repeat this run and add: -e pc_force=true"]
    offered = derive_commands("Run the ``drill`` playbook.", target)
    assert offered == ["drill -e @vars.yml"]
    assert commands.describe_omitted_settings(target, offered).endswith(f"-e {name}.")


def test_suggestion_to_rerun_with_pc_confirm_also_limits_the_run_to_the_current_host():
    assert derive_commands("Set ``pc_confirm=pc``.", commands.ClusterArguments({"pc_hosts": "eu"})) == [
        "Repeat this run and add: -e pc_hosts=eu -e pc_confirm=pc"
    ]


def test_suggested_command_for_another_playbook_clears_the_confirmation_variables_of_this_run():
    target = build_target(["pc_confirm"], pc_discard_messages="pc-1")
    assert derive_commands("Run the ``recover`` playbook.", target) == [
        "recover -e @vars.yml -e pc_confirm= -e pc_discard_messages="
    ]


def test_variables_such_as_pc_stable_seconds_are_suggested_for_a_rerun_but_not_for_another_playbook():
    target = build_target(pc_stable_seconds="1", pc_receipt_dest="/r", pc_keep_last="90")
    assert derive_commands("Run the ``backup`` playbook.", target) == [
        "backup -e @vars.yml -e pc_keep_last=90"
    ]
    assert (
        "-e pc_stable_seconds=1 -e pc_receipt_dest=/r "
        in derive_commands("Set ``pc_force=true``.", target)[0]
    )


def test_hint_can_add_a_tuning_variable_to_the_suggested_command():
    offered = derive_commands(
        "Run the ``status`` playbook with ``pc_status_probe=true``.", build_target(pc_must_pass="true")
    )
    assert offered == ["status -e @vars.yml -e pc_status_probe=true"]


@pytest.mark.parametrize(
    "hint, typed, names_namespace",
    [
        ("Run the ``status`` playbook.", {}, False),
        ("Run the ``recover`` playbook.", {"pc_confirm": "pc"}, False),
        ("Set ``pc_gather=true``.", {}, False),
        ("Set ``pc_gather=true``.", {"pc_confirm": "pc"}, True),
        ("Set ``pc_confirm=pc``.", {}, True),
        ("Run the ``destroy`` playbook.", {}, True),
        ("Run the ``deploy`` playbook.", {}, True),
        ("Run the ``status`` playbook.", {"mine": "x"}, True),
    ],
)
def test_suggested_command_states_an_implied_namespace_only_if_it_confirms_a_risk_or_is_incomplete(
    hint, typed, names_namespace
):
    target = dataclasses.replace(
        build_target(**typed), variables={"pc_namespace": "ns"}, implied_names={"pc_namespace"}
    )
    (command,) = derive_commands(hint, target)
    assert ("-e pc_namespace=ns" in command) == names_namespace


@pytest.mark.parametrize("name", run_arguments.REFERENCE_VARIABLES)
def test_suggested_command_keeps_a_variable_that_names_a_secret_or_a_key_file(name):
    target = build_target(**{name: "production-key"})
    assert derive_commands("Run the ``drill`` playbook.", target) == [
        f"drill -e @vars.yml -e {name}=production-key"
    ]


@pytest.mark.parametrize(
    "target, is_known",
    [
        (build_target(["pc_image", "pc_storage_class"], pc_replicas="5"), True),
        (build_target(["pc_image"]), False),
        (build_target(["pc_storage_class"], pc_image="pc:2"), False),
    ],
)
def test_suggested_deploy_command_has_a_placeholder_unless_variable_files_set_image_and_storage_class(
    target, is_known
):
    placeholder = "" if is_known else f" -e {commands.DEPLOY_VARIABLES_PLACEHOLDER}"
    assert derive_commands("Run the ``deploy`` playbook.", target) == [f"deploy -e @vars.yml{placeholder}"]


@pytest.mark.parametrize("current, count", [("deploy", "5"), ("status", "COUNT")])
def test_suggested_scale_command_gets_the_replica_count_of_a_deploy_run(current, count):
    offered = derive_commands("Run the ``scale`` playbook.", build_target(pc_replicas="5"), current)
    assert offered == [f"scale -e @vars.yml -e pc_replicas={count}"]


def test_suggested_recover_command_keeps_the_command_line_image_after_deploy_but_not_after_upgrade():
    hint, target = "Run the ``recover`` playbook.", build_target(pc_image="pc:2")
    assert derive_commands(hint, target, "deploy") == ["recover -e @vars.yml -e pc_image=pc:2"]
    assert derive_commands(hint, target, "upgrade") == ["recover -e @vars.yml"]


@pytest.mark.parametrize(
    "env",
    [{"KUBECONFIG": "/right.yml"}, {"K8S_AUTH_KUBECONFIG": "/right.yml", "KUBECONFIG": "/wrong.yml"}],
)
def test_suggested_command_names_the_kubeconfig_that_the_run_took_from_the_environment(env):
    target = dataclasses.replace(TARGET, connection=run_arguments.describe_connection({}, env))
    offered = derive_commands("Run the ``status`` playbook.", target)
    assert offered == ["status -e @vars.yml -e pc_namespace=ns -e pc_kubeconfig=/right.yml"]


SECRET = "s3cr3t-value"


@pytest.mark.parametrize(
    "options, env",
    [
        ({"kubeconfig": {"users": [{"user": {"token": SECRET}}]}}, {}),
        ({}, {"KUBECONFIG": f"users:\n- token: {SECRET}"}),
        ({}, {"K8S_AUTH_KUBECONFIG": SECRET * 100}),
        ({"api_key": SECRET, "host": f"https://me:{SECRET}@h"}, {"K8S_AUTH_PASSWORD": SECRET}),
        ({"proxy_headers": {"basic_auth": SECRET}}, {"K8S_AUTH_PROXY": f"me:{SECRET}@proxy:3128"}),
        ({}, {"K8S_AUTH_PROXY_HEADERS_BASIC_AUTH": SECRET}),
        ({"client_key": f"-----BEGIN PRIVATE KEY-----\n{SECRET}\n-----END PRIVATE KEY-----"}, {}),
    ],
)
def test_no_credential_of_the_connection_is_printed(options, env):
    connection = run_arguments.describe_connection(options, env)
    assert any(connection) and SECRET not in str(connection)
    assert SECRET not in kubectl_commands.build_kubectl_prefix(options, env)


def test_suggested_command_does_not_name_the_temporary_kubeconfig_or_ca_file_of_an_awx_job():
    env = {"KUBECONFIG": "/runner/env/tmp1", "K8S_AUTH_SSL_CA_CERT": "/runner/env/tmp2"}
    connection = run_arguments.remove_job_files(run_arguments.describe_connection({}, env))
    assert connection == ({"pc_kubeconfig": "KUBECONFIG_FILE"}, {}, ["K8S_AUTH_CA_CERT"])
