# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run every playbook command of the documentation as written, in an order that a user might follow."""

from __future__ import annotations

import json
import pathlib
import re
import shlex
import typing as t
from collections.abc import Iterator

import pytest

from tests.integration.support.cluster import XFS, Cluster, kubectl
from tests.integration.support.services.monitoring import install_operator_crds
from tests.support.documented import PAGES, find_playbook_commands

IMAGE = "pc_image=robustmq/placement-center"

EXAMPLE = "20261125-080910-405c"  # the ID of a backup that does not exist here
# Each command with the reason code that it fails with, or "" if it succeeds as documented.
ORDERED_COMMANDS: list[tuple[str, str]] = [
    # The Secret does not exist here, so nothing is changed.
    ("deploy -e pc_profile=v0_4 -e pc_admin_secret=my-login", "admin_secret_missing"),
    ("deploy --check --diff", ""),
    ("deploy", ""),
    ("deploy -e @cluster.yml", ""),
    # This cluster's profile has no member Services. test_address_migration.py runs the switch on v0_4.
    ("deploy -e @cluster.yml -e pc_member_services=true", "bad_input"),
    ("deploy -e @cluster.yml -e pc_log_hold=true", ""),
    ("deploy -e @cluster.yml --check --diff", ""),
    ("deploy -e pc_namespace=a", ""),
    ("deploy -e @cluster.yml -e pc_adopt=true --check --diff", ""),
    ("deploy -e @cluster.yml -e pc_adopt=true", ""),
    # This cluster's profile has no brokers. The tests in the folder broker run these commands on v0_4.
    ("broker", "other_profile"),
    ("broker -e @cluster.yml", "other_profile"),
    ("broker -e @cluster.yml -e pc_broker_action=restart", "other_profile"),
    ("broker -e pc_node_off=node-2", "set_missing"),
    ("broker -e pc_broker_message_retention=36h", "other_profile"),
    *((f"broker -e pc_broker_action={name}", "other_profile") for name in ("replace_password", "remove")),
    ("status -e pc_status_probe=true", ""),
    ("status", ""),
    ("status -e @cluster.yml", ""),
    ("status -e pc_must_pass=true", ""),
    ("status -e pc_what_if=node-1,zone-b", "node_missing"),
    ("backup --check", ""),
    ("backup", ""),
    ("backup -e @/srv/ops/backup.yml", ""),
    ("backup -e pc_keep_last=7 -e pc_keep_weekly=4", ""),
    ("backup -e pc_backup_signing_key_file=placement-center.key", "bad_input"),  # there is no such file
    ("backup -e @cluster.yml", ""),
    ("backup -e pc_list_kept=true", ""),
    # This cluster has no repository. test_repository_password.py changes a password.
    ("backup -e @cluster.yml -e pc_rotate_password=true", "repository_missing"),
    (f"backup -e pc_delete_kept={EXAMPLE},pvc-1b4e -e pc_confirm=placement-center", ""),
    ("restore -e pc_backup_id=latest -e pc_restore_storage_class=fast", "claim_template_changed"),
    ("recover -e pc_volumes=VOLUMES -e pc_confirm=placement-center", "bad_input"),
    ("wake -e pc_confirm=placement-center", ""),
    ("drill -e @cluster.yml", ""),
    ("drill --check", ""),
    ("drill", ""),
    ("drill -e pc_drill_namespace=robustmq-drill", ""),
    (f"upgrade -e {IMAGE}:0.4.0 --check", ""),
    ("pause", ""),
    (f"upgrade -e {IMAGE}:0.4.0", ""),
    ("pause -e pc_paused=false", ""),
    (f"upgrade -e {IMAGE}:0.4.0 -e pc_canary=true", ""),
    (f"upgrade -e {IMAGE}:0.4.0", ""),
    ("upgrade -e @cluster.yml --check", ""),
    ("upgrade -e @cluster.yml", ""),
    ("history", ""),
    ("report", ""),
    ("report -e pc_report_dest=/var/tmp/reports", ""),
    ("report -e pc_receipts=update-1a2b3c", "receipt_missing"),
    ("report -e pc_receipt_files=receipt.json -e pc_report_backups=false", "bad_input"),
    ("history -e pc_history_format=json", ""),
    ("rollback -e pc_revision=placement-center-7c9f", "revision_missing"),
    ("rollback", ""),
    ("restart --check", ""),
    ("restart", ""),
    ("restart -e pc_ordinal=1", ""),
    (
        "drain -e pc_node=worker-3 -e pc_cordon=true --check",
        "node_missing",
    ),  # no node has this name here
    ("drain -e pc_node=worker-3 -e pc_cordon=true", "node_missing"),
    ("drain -e pc_node=worker-3,worker-4 -e pc_cordon=true", "node_missing"),
    ("replace_member -e pc_ordinal=0", "nothing_to_replace"),
    ("replace_member -e pc_ordinal=1 --check", "nothing_to_replace"),
    ("replace_member -e pc_ordinal=1", "nothing_to_replace"),
    ("replace_member -e pc_ordinal=1 -e pc_node_off=node-2", "not_its_node"),
    ("replace_member -e pc_ordinal=1 -e pc_discard=placement-center-1", ""),
    ("restore -e pc_backup_id=latest", ""),
    (
        f"restore -e pc_backup_id={EXAMPLE} -e pc_confirm=placement-center -e pc_confirm_backup={EXAMPLE}",
        "backup_missing",
    ),
    # The namespace has backups and no restic Secret, so the repository is not contacted.
    ("restore -e pc_backup_id=latest -e pc_backup_repository=s3:https://s3.example.com/bucket/folder", ""),
    ("expand -e pc_storage_size=40Gi --check", ""),
    ("expand -e pc_storage_size=40Gi", ""),
    ("scale -e pc_replicas=5 --check", ""),
    ("scale -e pc_replicas=5", ""),
    ("scale -e pc_replicas=3 -e pc_gather=true", ""),
    ("gather --check", ""),
    ("gather", ""),
    ("fence -e pc_ordinal=1", ""),
    ("fence -e pc_ordinal=1 -e pc_fence=false", ""),
    ("hibernate --check", ""),
    ("hibernate", ""),
    ("wake", ""),
    ("recover", ""),
    ("recover -e pc_confirm=placement-center", ""),
    ("recover -e pc_lost=1,2", ""),  # members that respond with intact data do not count as lost
    ("recover -e pc_lost=1,2 -e pc_confirm=placement-center", ""),
    ("recover -e pc_confirm=placement-center -e @cluster.yml", ""),
    ("recover -e pc_confirm=placement-center -e pc_storage_size=40Gi", ""),
    ("evidence", ""),
    ("evidence -e pc_evidence_dest=/var/tmp/evidence", ""),
    ("destroy -e @cluster.yml -e pc_confirm=placement-center --check", ""),
    ("destroy -e @cluster.yml -e pc_confirm=placement-center", ""),
    ("destroy -e pc_confirm=placement-center", ""),
    ("destroy -e @cluster.yml -e pc_confirm=placement-center -e pc_destroy_claims=true", ""),
]
# These commands are run too, although the manual does not show them.
UNDOCUMENTED_COMMANDS = {
    "backup --check",
    "backup -e @/srv/ops/backup.yml",
    "backup -e pc_backup_signing_key_file=placement-center.key",
    "backup -e pc_keep_last=7 -e pc_keep_weekly=4",
    "broker",
    "broker -e pc_broker_action=remove",
    "broker -e pc_broker_action=replace_password",
    "broker -e pc_broker_message_retention=36h",
    "deploy -e @cluster.yml -e pc_log_hold=true",
    "deploy -e @cluster.yml -e pc_member_services=true",
    "deploy -e pc_profile=v0_4 -e pc_admin_secret=my-login",
    "destroy -e @cluster.yml -e pc_confirm=placement-center -e pc_destroy_claims=true",
    "drain -e pc_node=worker-3,worker-4 -e pc_cordon=true",
    "drill --check",
    "drill -e pc_drill_namespace=robustmq-drill",
    "evidence -e pc_evidence_dest=/var/tmp/evidence",
    "history -e pc_history_format=json",
    "monitoring",
    "monitoring --check --diff",
    "monitoring -e pc_monitoring_dest=monitoring/robustmq",
    "replace_member -e pc_ordinal=0",
    "replace_member -e pc_ordinal=1 -e pc_discard=placement-center-1",
    "report -e pc_receipt_files=receipt.json -e pc_report_backups=false",
    "report -e pc_receipts=update-1a2b3c",
    "report -e pc_report_dest=/var/tmp/reports",
    "status -e @cluster.yml",
    f"upgrade -e {IMAGE}:0.4.0",
    f"upgrade -e {IMAGE}:0.4.0 --check",
    f"upgrade -e {IMAGE}:0.4.0 -e pc_canary=true",
}
# These commands need a running cluster but change no member, so they have their own test. Each succeeds.
MONITORING_COMMANDS = [
    "status -e pc_status_format=openmetrics -e pc_metrics_dest=/var/lib/prometheus/node-exporter",
    "fleet -i inventory.ini -e pc_hosts=placement_center",
    "monitoring --check --diff",
    "monitoring",
    "monitoring -e @cluster.yml",
    "monitoring -e pc_monitoring_dest=monitoring/robustmq",
    "monitoring -e pc_monitoring=false",
    "schedule -e @cluster.yml",
    "schedule -e pc_schedules={}",
]


@pytest.mark.core
@pytest.mark.gate
def test_every_playbook_command_in_the_documentation_is_on_the_list_of_commands_that_tests_run() -> None:
    # A command in a sample summary is output, not an instruction of the page.
    pages = [page for page in PAGES if page.stem not in ("move", "tutorial")]  # these have their own tests
    texts = [re.sub(r"(?m)^ +Summary of .*\n(?: +.*\n)+", "", page.read_text()) for page in pages]
    documented = {" ".join(command[1:]) for text in texts for command in find_playbook_commands(text)}
    lines = [*(line for line, _code in ORDERED_COMMANDS), *MONITORING_COMMANDS]
    assert set(lines) >= UNDOCUMENTED_COMMANDS
    assert {f"robustmq.placement_center.{line}" for line in set(lines) - UNDOCUMENTED_COMMANDS} == documented


@pytest.fixture
def drill_namespace(cluster: Cluster) -> Iterator[str]:
    """Yield the name of a namespace that an administrator has created for drills."""
    name = f"{cluster.namespace}-drill"
    kubectl("create", "namespace", name)
    yield name
    kubectl("delete", "namespace", name, "--wait=false")


@pytest.mark.long
def test_every_documented_playbook_command_succeeds_or_fails_with_the_expected_reason(
    cluster: Cluster,
    drill_namespace: str,
    class_name: str,
    tmp_path: pathlib.Path,
) -> None:
    storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": class_name},
    }
    kubectl("create", "-f", "-", text=json.dumps({**storage_class, "provisioner": "ebs.csi.aws.com"}))
    vars_file = tmp_path / "mine.yml"
    vars_file.write_text(json.dumps({"pc_namespace": cluster.namespace}))
    size_variables: dict[str, t.Any] = {}
    for line, code in ORDERED_COMMANDS:
        playbook, *documented_arguments = shlex.split(line.replace("_class=fast", f"_class={class_name}"))
        arguments = [
            (
                f"@{vars_file}"
                if argument.startswith("@")
                else argument.replace("pc_namespace=a", f"pc_namespace={cluster.namespace}")
            )
            for argument in documented_arguments
        ]
        arguments = [
            argument.replace("/var/tmp", str(tmp_path)).replace("robustmq-drill", drill_namespace)
            for argument in arguments
        ]
        run = cluster.play(playbook, *arguments, **{**XFS, **size_variables})
        print(f"{line}: {run.exit_code}")
        assert (run.failure()["reason"] if run.exit_code else "") == code, f"{line}\n{run.output}"
        if playbook == "expand" and "--check" not in documented_arguments:
            size_variables = {"pc_storage_size": "40Gi"}


def test_the_documented_monitoring_commands_succeed(running_cluster: Cluster, tmp_path: pathlib.Path) -> None:
    install_operator_crds()
    (tmp_path / "inventory.ini").write_text("[placement_center]\nproduction\n")
    schedules = {"pc_schedules": {"backup": "0 0 29 2 *"}, "pc_proof_max_age": 0}
    (tmp_path / "cluster.yml").write_text(json.dumps(schedules))
    paths = re.compile(r"/var/lib/prometheus/\S+|monitoring/robustmq|inventory\.ini|cluster\.yml")
    for line in MONITORING_COMMANDS:
        local = paths.sub(lambda path: str(tmp_path / path[0].lstrip("/")), line)
        run = running_cluster.play(*shlex.split(local))
        assert run.exit_code == 0, f"{line}\n{run.output}"
