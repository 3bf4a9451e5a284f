# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark backups on local-path, which has no snapshots, while sensors publish 100 messages a second.

``SERVER`` selects a real server, and ``BACKUPS`` the number of backups in a row. The backup gets no variable
except its repository.
"""

from __future__ import annotations

import contextlib
import os
import time
import typing as t
from collections.abc import Iterator, Sequence

from tests.bench.clients import import_server
from tests.bench.device_report import report_devices
from tests.bench.forced_compaction import RESTART_COUNT, ForcedCompaction
from tests.bench.report import check_at_most, check_strictly, report_result
from tests.integration.broker.support import restore, wait_for_payloads
from tests.integration.storage.support import start_repository, use_class
from tests.integration.support.cluster import Object, PlaybookResult
from tests.integration.support.services.local_path import LOCAL_PATH_CLASS, install_local_path
from tests.real.support.broker import ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.outage_watch import OutageWatch
from tests.real.support.sensor_log import SensorFigures
from tests.real.support.sensors import Sensors
from tests.real.support.servers import REFERENCE_SERVER
from tools.environment import ROOT

MAX_GAP_SECONDS = 2
BASELINE_SECONDS = 60
QUEUE_TOPICS = [f"queued/{number}" for number in range(10)]
MESSAGES_PER_TOPIC = 5  # before each backup or restart
# The default limits. The default requests would leave no room for a Job on a node with two cores.
RESOURCES = {"requests": {"cpu": "100m", "memory": "256Mi"}, "limits": {"cpu": "1000m", "memory": "3Gi"}}
REPEATED_COPY_TEXT = "copying the volume again"


class Queue:
    """A persistent session that stays offline, and the messages that wait for it."""

    def __init__(self, broker: ManagedBroker) -> None:
        self._broker, self._name = broker, f"offline-{os.urandom(3).hex()}"
        self._messages: list[tuple[str, str]] = []
        with broker.connect(self._name, keep_session=True) as session:
            session.subscribe(f"{self._name}/#")

    def add_messages(self) -> None:
        """Publish to every topic, and wait for the acknowledgements."""
        with self._broker.connect() as publisher:
            for topic in QUEUE_TOPICS * MESSAGES_PER_TOPIC:
                message = f"{self._name}/{topic}", str(len(self._messages))
                publisher.publish_until_accepted(*message)
                self._messages.append(message)

    def report_after_restore(self, backup_id: str) -> bool:
        """Restore the backup, and return whether the session gets all messages without subscribing again."""
        restore(self._broker.cluster, backup_id, pc_step_timeout=600)
        with self._broker.connect(self._name, resume=True) as session, contextlib.suppress(AssertionError):
            wait_for_payloads(session, self._messages)
        missing = set(self._messages) - {message[:2] for message in session.received}
        return report_result(
            f"queued messages that are missing after the restore: {len(missing)} of {len(self._messages)}",
            check_strictly(not missing),
        )


class Backup(t.NamedTuple):
    """One run of the playbook. ``id`` is empty unless the run succeeded with a complete backup."""

    id: str
    figures: SensorFigures
    repeated_copies: int


@contextlib.contextmanager
def _deploy(namespace: str) -> Iterator[tuple[ManagedBroker, Object]]:
    """Yield the broker of a new cluster, and the variable that names the repository."""
    server = import_server() if os.environ.get("SERVER") else REFERENCE_SERVER
    cluster = RealCluster.for_server(server, namespace)
    with contextlib.ExitStack() as stack:
        stack.callback(cluster.save_diagnostics, ROOT / "tests/output" / namespace)
        install_local_path()
        cluster.play_successfully(
            "deploy", quick=False, pc_resources=RESOURCES, **use_class(LOCAL_PATH_CLASS)
        )
        yield ManagedBroker.deploy(cluster, quick=False), start_repository(cluster)


def _play(broker: ManagedBroker, playbook: str, number: int, **variables: t.Any) -> PlaybookResult:
    """Run a playbook with default variables, and save its output."""
    start, run = time.monotonic(), broker.cluster.play(playbook, quick=False, **variables)
    log_file = ROOT / "tests/output" / broker.cluster.namespace / f"{playbook}-{number}.log"
    log_file.parent.mkdir(parents=True, exist_ok=True)
    log_file.write_text(run.output)
    outcome = f"failed (see {log_file})" if run.exit_code else "succeeded"
    print(f"  {playbook} {number} {outcome} after {time.monotonic() - start:.0f} s", flush=True)
    return run


def _back_up(broker: ManagedBroker, repository: Object, sensors: Sensors, number: int) -> Backup:
    run = _play(broker, "backup", number, **repository)
    result = {} if run.exit_code else run.last_result("pc_backup")
    backup = Backup(
        result["id"] if result.get("complete") else "",
        sensors.measure(),
        run.output.count(REPEATED_COPY_TEXT),
    )
    print(f"  {backup.figures}; {backup.repeated_copies} copies repeated", flush=True)
    return backup


def _report_drills(broker: ManagedBroker, backups: Sequence[Backup]) -> bool:
    runs = [
        _play(broker, "drill", number, pc_backup_id=backup.id)
        for number, backup in enumerate(backups, 1)
        if backup.id
    ]
    count = sum(not run.exit_code and bool(run.last_result("pc_drill")["proven"]) for run in runs)
    text = f"restore tests that pass: {count} of {len(backups)}"
    return report_result(text, check_strictly(count == len(backups)))


def measure_series(namespace: str, _rounds: int) -> Iterator[bool]:
    """Back up several times in a row, restore the last backup, and run the restore test on each backup."""
    with _deploy(namespace) as (broker, repository):
        backups = []
        with OutageWatch(broker.cluster) as watch, Sensors(broker.address, broker.superuser) as sensors:
            time.sleep(BASELINE_SECONDS)
            baseline = sensors.measure()
            print(f"  without a backup: {baseline}", flush=True)
            for number in range(1, int(os.environ.get("BACKUPS", "10")) + 1):
                queue = Queue(broker)  # one session would expire before the last backup
                queue.add_messages()
                backups.append(_back_up(broker, repository, sensors, number))
            yield report_devices(sensors.devices, watch.evidence)

        count = sum(bool(backup.id) for backup in backups)
        text = f"backups that complete: {count} of {len(backups)}"
        yield report_result(text, check_strictly(count == len(backups)))
        gap_seconds = max(backup.figures.longest_gap_seconds for backup in backups)
        failures = sum(backup.figures.failures for backup in backups)
        yield report_result(
            f"longest gap: {gap_seconds:.1f} s (limit {MAX_GAP_SECONDS} s;"
            f" {baseline.longest_gap_seconds:.1f} s without a backup); {failures} of"
            f" {sum(backup.figures.acknowledged for backup in backups)} messages failed",
            check_at_most(gap_seconds, MAX_GAP_SECONDS),
            check_strictly(not failures),
        )
        yield bool(backups[-1].id) and queue.report_after_restore(backups[-1].id)
        yield _report_drills(broker, backups)


def measure_compaction(namespace: str, _rounds: int) -> Iterator[bool]:
    """Restore a backup during which a compaction deleted the files that had the queued messages."""
    with _deploy(namespace) as (broker, repository):
        queue = Queue(broker)
        for _restart in range(RESTART_COUNT):
            queue.add_messages()
            broker.restart()
        queue.add_messages()
        with ForcedCompaction(broker) as compaction, Sensors(broker.address, broker.superuser) as sensors:
            backup = _back_up(broker, repository, sensors, 1)
        yield report_result(
            f"while restic was reading, RocksDB logged {compaction.events} and deleted"
            f" {len(compaction.deleted_files)} data files",
            check_strictly({"flush", "compaction"} <= set(compaction.events)),
            check_strictly(bool(compaction.deleted_files)),
        )
        yield bool(backup.id) and queue.report_after_restore(backup.id)
        yield _report_drills(broker, [backup])
