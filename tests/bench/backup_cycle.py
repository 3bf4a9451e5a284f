# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark whole runs of ``backup`` and ``restore`` on a real server, against the last release.

The environment selects the server (``SERVER``), and the write-ahead files of an aged server (``GIB``).
"""

from __future__ import annotations

import base64
import contextlib
import os
import pathlib
import re
import statistics
import tempfile
import time
import typing as t
from collections.abc import Iterator

from testbed.paths import LOGS_DIR
from tests.bench.aged_operations import AgedCluster
from tests.bench.aged_usage import GIB, PODS, Sampler
from tests.bench.backup import BACKUP_ARGUMENTS, time_restic_pod
from tests.bench.deploy import delete_namespace
from tests.bench.report import check_at_most, check_strictly, report_ratio, report_result
from tests.bench.side_by_side import BASELINE, deploy_servers, install_both_releases, time_outage
from tests.integration.broker.support import assert_messages_kept, create_key_file, publish_messages
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.playbooks import backup_runs, playbook_runs
from tests.integration.support.services.s3 import S3
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.raw_mqtt import RawClient

MAX_RESTIC_RATIOS = {
    "the second restic backup of a new cluster": 0.6,
    "the clients' outage while it is restored in place": 0.5,
    "that restore": 0.65,
    "its restore after the loss of the namespace, until MQTT works": 0.6,
}
MAX_GAP_SECONDS = 3
MESSAGE_BYTES = 1 << 17
GROWTH_OPERATIONS = ("a snapshot backup", "a first restic backup", "its restore in place")
CSI_DRIVER_LOG = LOGS_DIR / "csi-driver-ebs.csi.aws.com.log"
FREEZE_PATTERN = re.compile(r"thawed .* frozen=(?:(\d+)m(?=\d))?([\d.]+)(m?s)$", re.MULTILINE)


def _time_verified_backup(cluster: Cluster, **variables: t.Any) -> tuple[float, Object]:
    """Return the seconds and the result of a complete backup whose copies were all opened."""
    start = time.monotonic()
    run = cluster.play_successfully("backup", quick=False, **variables)
    seconds, backup = time.monotonic() - start, run.last_result("pc_backup")
    assert backup["complete"] and backup["level"] == 2, run.output
    return seconds, backup


def _confirm_restore(backup: Object) -> Object:
    return {"pc_backup_id": backup["id"], "pc_confirm_backup": backup["id"], "pc_confirm": NAME}


def measure_restic_cycle(namespace: str, rounds: int) -> Iterator[bool]:
    """Let each release in turn back up a new cluster to S3, and restore it in place and after a loss."""
    with contextlib.ExitStack() as stack:
        environments = stack.enter_context(install_both_releases())
        key_file = create_key_file(pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory())))
        kubectl("create", "namespace", namespace)
        s3 = S3(Cluster(namespace), "5Gi")
        times = [
            [
                _time_restic_cycle(f"{namespace}-{number}-{side}", env, s3, key_file, times_restic=not side)
                for side, env in enumerate(environments)
            ]
            for number in range(rounds)
        ]
    ours, baseline = ([statistics.median(each) for each in zip(*side)] for side in zip(*times))
    for index, (name, limit) in enumerate(MAX_RESTIC_RATIOS.items()):
        yield report_ratio(name, ours[index], baseline[index], BASELINE, limit)
    print(f"restic by hand in one pod: backup {ours[-2]:.1f} s, restore {ours[-1]:.1f} s", flush=True)


def _time_restic_cycle(
    namespace: str, env: dict[str, str], s3: S3, key_file: Object, times_restic: bool
) -> list[float]:
    """Return the seconds in ``MAX_RESTIC_RATIOS``, and if requested, those of restic by hand."""
    repository = f"{s3.backup_variables['pc_backup_repository']}-{namespace}"
    variables = {"pc_backup_repository": repository, **key_file}
    with deploy_servers(namespace, env) as (cluster, _seconds):
        publish_messages(cluster, ManagedBroker(cluster))
        s3.apply_credentials(cluster=cluster)
        _time_verified_backup(cluster, pc_backup_method="restic", **variables)  # creates the repository
        backup_seconds, backup = _time_verified_backup(cluster, pc_backup_method="restic", **variables)
        by_hand = _time_restic_by_hand(cluster, f"{repository}-by-hand") if times_restic else ()
        confirmed = _confirm_restore(backup)
        start = time.monotonic()
        outage_seconds = time_outage(
            cluster, lambda: cluster.play_successfully("restore", quick=False, **confirmed, **variables)
        )
        restore_seconds = time.monotonic() - start

        delete_namespace(namespace)
        kubectl("create", "namespace", namespace)
        s3.apply_credentials(cluster=cluster)
        start = time.monotonic()
        cluster.play_successfully("restore", quick=False, **confirmed, **variables)
        assert_messages_kept(ManagedBroker(cluster))
        seconds = [backup_seconds, outage_seconds, restore_seconds, time.monotonic() - start, *by_hand]
    print(f"{namespace}: {', '.join(f'{each:.1f} s' for each in seconds)}", flush=True)
    return seconds


def _time_restic_by_hand(cluster: Cluster, repository: str) -> tuple[float, float]:
    """Return the seconds to back up the volumes of a member and the broker in use, and to restore them."""
    time_restic_pod(cluster, repository, {}, "init")
    pvcs = {"member": f"data-{NAME}-1", "broker": f"data-{POD}"}
    backup_seconds = time_restic_pod(cluster, repository, pvcs, *BACKUP_ARGUMENTS, "/member", "/broker")
    backup_runs.create_pvc(cluster, "by-hand", "20Gi")
    arguments = ("restore", "latest", "--target", "/data")
    restore_seconds = time_restic_pod(cluster, repository, {"data": "by-hand"}, *arguments)
    # A finished pod that names a PVC would block the restore.
    kubectl("delete", "pods", "--field-selector=status.phase=Succeeded", "-n", cluster.namespace)
    return backup_seconds, restore_seconds


def measure_growth_with_messages(namespace: str, _rounds: int) -> Iterator[bool]:
    """Back up and restore 0.5 GiB of random messages, and then 1 GiB. No time may grow more than the data."""
    times = []
    with deploy_servers(namespace, {}) as (cluster, _seconds):
        s3, broker = S3(cluster, "10Gi"), ManagedBroker(cluster)
        publish_messages(cluster, broker)
        for name in ("half", "whole"):
            with RawClient(broker.address, broker.superuser, name, clean=True) as client:
                for _number in range(GIB // 2 // MESSAGE_BYTES):
                    client.publish("bulk", base64.b64encode(os.urandom(MESSAGE_BYTES * 3 // 4)).decode())
            repository = {"pc_backup_repository": f"{s3.backup_variables['pc_backup_repository']}-{name}"}
            snapshot_seconds, _backup = _time_verified_backup(cluster)
            restic_seconds, backup = _time_verified_backup(cluster, pc_backup_method="restic", **repository)
            start = time.monotonic()
            cluster.play_successfully("restore", quick=False, **_confirm_restore(backup), **repository)
            times.append((snapshot_seconds, restic_seconds, time.monotonic() - start))
            assert_messages_kept(broker)
            print(f"the backup has {backup['bytes'] / GIB:.2f} GiB", flush=True)
    for operation, half, whole in zip(GROWTH_OPERATIONS, *times, strict=True):
        yield report_ratio(f"{operation} with 1 GiB of messages", whole, half, "0.5 GiB", 2)


def measure_aged_backup(namespace: str, rounds: int) -> Iterator[bool]:
    """Back up an aged cluster while sensors publish, and compare their gap with the CSI driver's freeze."""
    playbook_runs.TIMEOUT_SECONDS = 3600
    for _round in range(rounds):
        with deploy_servers(namespace, {}) as (cluster, _seconds):
            publish_messages(cluster, ManagedBroker(cluster))
            aged = AgedCluster(cluster, Sampler(cluster), int(float(os.environ.get("GIB", "1")) * GIB))
            aged.age(*PODS)
            earlier_count = len(list_freeze_seconds())
            with aged.start_sensors() as sensors:
                seconds, backup = _time_verified_backup(cluster)
                figures = sensors.measure()
        yield report_result(
            f"backup of {backup['bytes'] / GIB:.1f} GiB in {seconds:.0f} s: {figures}; the CSI driver froze a"
            f" volume for {max(list_freeze_seconds()[earlier_count:], default=0):.1f} s",
            check_at_most(figures.longest_gap_seconds, MAX_GAP_SECONDS),
            check_strictly(not figures.missing + figures.wrong_topic),
        )


def list_freeze_seconds() -> list[float]:
    """Return for how long the testbed's CSI driver has frozen a volume for each snapshot, oldest first."""
    return [
        60 * int(minutes or 0) + float(number) / (1000 if unit == "ms" else 1)
        for minutes, number, unit in FREEZE_PATTERN.findall(CSI_DRIVER_LOG.read_text())
    ]
