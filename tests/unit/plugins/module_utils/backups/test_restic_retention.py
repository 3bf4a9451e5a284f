# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Retention reports a backup as removed only if a new listing no longer shows any of its snapshots."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import retention
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.catalog import RetentionPolicy
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.methods import METHODS
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused, TimedOut
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_runner import JobResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.jobs import DataMoverTask
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.mover_output import (
    classify_failure,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import retention_run
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import BackupRef

NOW = "2026-11-26T00:00:00Z"
DENIED = (
    "Remove(<snapshot/1a2b3c4d5e>) failed: client.RemoveObject: Access Denied\nunable to remove snapshot/1a"
)
ALL_SNAPSHOTS = {f"{backup} {kind}" for backup in ("a", "b", "new") for kind in ("data", "manifest")}


def compute_id(snapshot: str) -> str:
    return hashlib.sha256(snapshot.encode()).hexdigest()


@dataclass
class Repository:
    """Answers like restic for a repository whose snapshots are named "BACKUP KIND"."""

    protected: Collection[str] = ()
    denied_exit_code: int = 0  # restic 0.18 exits with 0 after a denied forget, and 0.19 with 3
    # By the end of the Job's name: the result or error to use, after the command has had its effect.
    outcomes: Mapping[str, JobResult | Exception] = field(default_factory=dict)
    snapshots: set[str] = field(default_factory=lambda: set(ALL_SNAPSHOTS))
    commands: list[tuple[str, ...]] = field(default_factory=list)

    def run(self, task: DataMoverTask) -> JobResult:
        command = task.args[1:]
        self.commands.append(command)
        result = JobResult(0, "")
        if command[0] == "snapshots":
            rows = [
                {
                    "id": compute_id(name),
                    "time": NOW,
                    "tags": [f"pc-id={name.split()[0]}", f"pc-{name.split()[1]}"],
                }
                for name in sorted(self.snapshots)
            ]
            result = JobResult(0, json.dumps(rows))
        if command[0] == "forget":
            named = {name for name in self.snapshots if compute_id(name) in command}
            self.snapshots -= named - set(self.protected)
            if named & set(self.protected):
                result = JobResult(self.denied_exit_code, DENIED)
        outcome = self.outcomes.get(task.name.rpartition("-")[2], result)
        if isinstance(outcome, Exception):
            raise outcome
        return outcome

    run_or_raise = run

    def run_steps_or_raise(self, tasks: Sequence[DataMoverTask]) -> list[str]:
        logs = []
        for task in tasks:
            # The outcomes name a step as they would name its own Job.
            number = task.name[-1] if task.args[1] == "snapshots" else ""
            part = f"list{number}" if number else "unlock" if task.args[1] == "unlock" else ""
            result = self.run(task._replace(name=f"-{part}") if part else task)
            if result.exit_code:
                raise Refused(*classify_failure("restic", result.exit_code, result.log))
            logs.append(result.log)
        return logs

    def count(self, subcommand: str) -> int:
        return sum(command[0] == subcommand for command in self.commands)


def apply_retention(repository: Repository, monkeypatch: pytest.MonkeyPatch) -> tuple[list[str], str]:
    """Expire the backups a and b. Return the backups that were reported as removed, and the warning."""
    deleted_manifests: list[str] = []
    monkeypatch.setattr(
        retention,
        "select_expired_backups",
        lambda *args: ([SimpleNamespace(id=name) for name in ("a", "b", "busy")], []),
    )
    store = SimpleNamespace(
        list_backups=lambda keys: [],
        list_ids_in_use=lambda: {"busy"},
        delete_manifest=lambda name, keys: deleted_manifests.append(name),
    )
    run = SimpleNamespace(
        store=store,
        signing_keys=(),
        method=METHODS["restic"],
        runner=repository,
        ref=BackupRef("ns", "pc", "new"),
        log=print,
    )
    removed, warnings = retention_run.apply_retention(
        run, RetentionPolicy(keep_last=1), SimpleNamespace(created=NOW)
    )
    assert removed == deleted_manifests
    assert [warning.code for warning in warnings] in ([], ["retention_failed"])
    return removed, "".join(warning.message for warning in warnings)


def test_retention_runs_restic_forget_for_expired_backups_and_then_a_separate_restic_prune(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    repository = Repository()
    assert apply_retention(repository, monkeypatch) == (["a", "b"], "")
    assert repository.snapshots == {"new data", "new manifest"}
    assert repository.commands[-2:] == [("prune", "--max-repack-size", "0"), ("prune",)]
    assert not any("--prune" in command for command in repository.commands)


@pytest.mark.parametrize("exit_code", [0, 3])
def test_an_append_only_repository_is_never_pruned(exit_code: int, monkeypatch: pytest.MonkeyPatch) -> None:
    repository = Repository(ALL_SNAPSHOTS, exit_code)
    removed, warning = apply_retention(repository, monkeypatch)
    assert removed == [] and "Access Denied" in warning and "append-only" in warning
    assert repository.count("prune") == 0


def test_retention_keeps_a_backups_data_while_its_manifest_cannot_be_removed(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    repository = Repository({"a manifest"})
    removed, warning = apply_retention(repository, monkeypatch)
    assert removed == ["b"] and "backup a:" in warning
    assert {"a data", "a manifest"} <= repository.snapshots and repository.count("prune") == 2


def test_retention_reports_a_backup_as_removed_only_once_its_data_is_removed(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    repository = Repository({"a data"})
    assert apply_retention(repository, monkeypatch)[0] == ["b"]
    repository.protected = ()
    assert apply_retention(repository, monkeypatch) == (["a", "b"], "")


def test_retention_reports_the_backups_that_restic_forget_removed_before_it_timed_out(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    repository = Repository({"b data"}, outcomes={"forget2": TimedOut("no progress", "")})
    removed, warning = apply_retention(repository, monkeypatch)
    assert removed == ["a"] and "no progress" in warning


@pytest.mark.parametrize(
    "result",
    [JobResult(0, "unable to remove data/1a from the repository"), JobResult(1, "Fatal: x")],
)
def test_restic_prune_repacks_nothing_if_pack_files_cannot_be_deleted(
    result: JobResult, monkeypatch: pytest.MonkeyPatch
) -> None:
    repository = Repository(outcomes={"prune": result})
    removed, warning = apply_retention(repository, monkeypatch)
    assert removed == ["a", "b"] and "could not free the space" in warning
    assert repository.count("prune") == 1


@pytest.mark.parametrize("job", ["list", "list1", "list2"])
def test_retention_reports_no_removed_backup_when_a_restic_listing_has_no_output(
    job: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    repository = Repository({"a data", "b data"}, outcomes={job: JobResult(0, "")})
    removed, warning = apply_retention(repository, monkeypatch)
    assert removed == [] and warning and repository.count("prune") == 0


def test_retention_forgets_nothing_if_restic_lock_files_cannot_be_deleted(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    repository = Repository(outcomes={"list": JobResult(0, "[]\nerror while unlocking: Access Denied")})
    removed, warning = apply_retention(repository, monkeypatch)
    assert removed == [] and "locks/" in warning and len(repository.commands) == 1


def test_retention_starts_no_further_job_after_losing_the_lease(monkeypatch: pytest.MonkeyPatch) -> None:
    repository = Repository(outcomes={"forget1": Refused("lease_lost", "The Lease was lost.")})
    assert apply_retention(repository, monkeypatch)[0] == []
    assert repository.commands[-1][0] == "forget"
