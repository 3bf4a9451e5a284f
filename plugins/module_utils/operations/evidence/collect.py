# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects the items of the support bundle in parallel, and writes the archive.

An item that fails is recorded and does not affect the other items.
"""

from __future__ import annotations

import contextlib
import io
import os
import tarfile
import tempfile
import time
import typing as t
from collections.abc import Callable, Mapping
from concurrent.futures import ThreadPoolExecutor

from ...base.aliases import Object
from ...base.errors import BadInput, PcError, Unreachable
from ...base.local_files import open_atomically
from ...base.untrusted import parse_json
from ...broker.runtime.broker_outage import build_view, find_outage
from ...cluster import history
from ...cluster.broker.managed_broker import Broker, find_managed_broker
from ...cluster.health import evaluation, report
from ...cluster.health.raft import HealthLimits
from ...cluster.observe import Observer
from ...engine.context import ModuleContext
from . import selection
from .oc import CliClient

MAX_PARALLEL_COMMANDS = 6  # oc or kubectl processes
MAX_LAG, MIN_FREE_PERCENT = 100, 10  # the defaults of pc_health


class CollectedItems:
    """The items collected for a support bundle, by path in the archive, and a list of those that failed."""

    def __init__(self) -> None:
        self.content_by_path: dict[str, t.Any] = {}
        self.failures: list[dict[str, str]] = []

    def collect_item(self, archive_path: str, fetch: Callable[..., t.Any], *args: t.Any) -> t.Any:
        """Store and return ``fetch(*args)``. If it raises, record the failure and return None."""
        try:
            self.content_by_path[archive_path] = fetch(*args)
        except Exception as exc:  # no error in one item may prevent collecting the others
            self.failures.append({"item": archive_path, "reason": f"{type(exc).__name__}: {exc}"})
        return self.content_by_path.get(archive_path)


def collect_bundle_items(ctx: ModuleContext, client: CliClient, tail: int) -> CollectedItems:
    """Collect the content of the support bundle.

    That is the cluster's health report, Kubernetes objects, events, logs, receipts (operation records) and
    revision history.
    """
    collected = CollectedItems()
    with ThreadPoolExecutor(max_workers=MAX_PARALLEL_COMMANDS) as pool:
        pool.submit(collected.collect_item, "health.json", _build_health_report, ctx)
        pool.submit(
            collected.collect_item,
            "versions.json",
            lambda: parse_json(client.run_command("version", "-o=json")),
        )
        pool.submit(
            collected.collect_item,
            "events.json",
            client.get_objects,
            selection.get_qualified_resource_name("Event"),
        )
        statefulsets = (
            collected.collect_item(
                selection.get_archive_path("StatefulSet"), _fetch_statefulset, client, ctx.name
            )
            or []
        )

        clusters = [selection.build_cluster_identity(ctx.name, statefulsets)]
        if broker := _find_broker(ctx):
            found = collected.collect_item("objects/broker.json", _fetch_statefulset, client, broker.name)
            clusters.append(selection.build_cluster_identity(broker.name, found or []))
        futures = {
            kind: pool.submit(
                collected.collect_item,
                selection.get_archive_path(kind),
                _fetch_cluster_objects,
                client,
                kind,
                clusters,
            )
            for kind in selection.COLLECTED_KINDS
        }
        pods = futures["Pod"].result() or []
        pvcs = futures["PersistentVolumeClaim"].result() or []
        config_maps = futures["ConfigMap"].result() or []
        revisions = futures["ControllerRevision"].result() or []

        for kind, names in selection.find_nodes_and_storage_in_use(pods, pvcs).items():
            resources = [f"{selection.get_qualified_resource_name(kind)}/{name}" for name in names]
            pool.submit(
                collected.collect_item, selection.get_archive_path(kind), client.get_objects, *resources
            )

        for log in selection.list_container_logs(pods):
            pool.submit(collected.collect_item, log.archive_path, _fetch_container_log, client, log, tail)
        if (receipts := selection.find_receipts(config_maps, ctx.name)) is not None:
            collected.content_by_path["receipts.json"] = receipts
        if statefulsets:
            collected.collect_item(
                "history.json",
                history.build_history_result,
                statefulsets[0],
                pods,
                revisions,
                ctx.profile,
                time.time(),
            )

    return collected


def _fetch_statefulset(client: CliClient, name: str) -> list[Object]:
    statefulsets = client.get_objects(f"{selection.get_qualified_resource_name('StatefulSet')}/{name}")
    if not statefulsets:
        raise Unreachable(f"StatefulSet {name} does not exist.")
    return statefulsets


def _fetch_cluster_objects(
    client: CliClient, kind: str, clusters: list[selection.ClusterIdentity]
) -> list[Object]:
    return [
        obj
        for obj in client.get_objects(selection.get_qualified_resource_name(kind))
        if any(selection.belongs_to_cluster(kind, obj, each) for each in clusters)
    ]


def _fetch_container_log(client: CliClient, log: selection.ContainerLog, tail: int) -> str:
    flags = [f"--container={log.container}", f"--tail={tail}", "--timestamps"]
    if log.is_previous:
        flags.append("--previous")
    return client.run_command("logs", f"pod/{log.pod}", *flags)


def _find_broker(ctx: ModuleContext) -> Broker | None:
    with contextlib.suppress(PcError):
        return find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    return None


def _build_health_report(ctx: ModuleContext) -> Object:
    observation = Observer(ctx.kube, ctx.namespace, ctx.name, ctx.profile).observe()
    limits = HealthLimits(MAX_LAG, ctx.profile.quorum_ack_stale_ms, MIN_FREE_PERCENT)
    health, view = evaluation.evaluate_health(observation, limits), None
    if broker := _find_broker(ctx):
        outage = find_outage(ctx.kube, broker) if observation.sts and observation.sts.replicas else None
        health, view = (
            evaluation.add_broker_problems(health, [outage] if outage else []),
            build_view(broker, not outage),
        )

    return {
        "summary": report.format_health_summary(observation, health),
        "screen": [line["text"] for line in report.build_status_screen(observation, health, view)],
        **report.build_health_result(observation, health),
    }


def ensure_writable_directory(dest: str) -> str:
    """Create the directory if it is missing, and return its absolute path.

    :raises BadInput: the directory cannot be created or written to.
    """
    path = os.path.abspath(dest)
    try:
        os.makedirs(path, mode=0o700, exist_ok=True)
        with tempfile.TemporaryFile(dir=path):
            pass
    except OSError as exc:
        raise BadInput(
            "dest",
            dest,
            f"the directory cannot be written to: {exc.strerror}.",
            "Set ``pc_evidence_dest`` to a directory that this user can write to.",
        ) from exc
    return path


def write_archive(path: str, files: Mapping[str, bytes], mtime: int) -> int:
    """Write the files to a ``.tar.gz`` archive atomically, and return the archive's size in bytes.

    All entries are in one directory that is named after the archive.

    :param mtime: the entries' modification time, as Unix time.
    :raises BadInput: the archive cannot be written.
    """
    root = os.path.basename(path).removesuffix(".tar.gz")
    try:
        with open_atomically(path) as file, tarfile.open(fileobj=file, mode="w:gz") as archive:
            for name, content in files.items():
                entry = tarfile.TarInfo(f"{root}/{name}")
                entry.size, entry.mtime, entry.mode = len(content), mtime, 0o600
                archive.addfile(entry, io.BytesIO(content))
        return os.path.getsize(path)
    except OSError as exc:
        raise BadInput(
            "dest",
            path,
            f"the archive cannot be written: {exc.strerror}.",
            "Free up disk space, or set ``pc_evidence_dest`` to another directory.",
        ) from exc
