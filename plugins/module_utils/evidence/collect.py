# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects evidence, several questions at once. A question that fails is noted and hinders no other."""

from __future__ import annotations

import contextlib
import io
import os
import tarfile
import tempfile
import time
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..aliases import Object
from ..cluster import evaluation, history, report
from ..cluster.observe import Observer
from ..cluster.raft import HealthLimits
from ..context import ModuleContext
from ..errors import BadInput, Unreachable
from ..untrusted import parse_json
from . import selection
from .oc import CliClient

MAX_PARALLEL_COMMANDS = 6  # processes of the program
MAX_LAG, MIN_FREE_PERCENT = 100, 10  # as pc_health has them


class CollectedItems:
    """What was found under the name of its entry, and what could not be had."""

    def __init__(self) -> None:
        self.content_by_path: dict[str, t.Any] = {}
        self.failures: list[dict[str, str]] = []

    def collect_item(self, entry: str, ask: t.Callable[..., t.Any], *given: t.Any) -> t.Any:
        """Ask, and keep the answer; None where there is none."""
        try:
            self.content_by_path[entry] = ask(*given)
        except Exception as exc:  # whatever it is: evidence of the rest is worth more than the reason of this
            self.failures.append({"item": entry, "reason": f"{type(exc).__name__}: {exc}"})
        return self.content_by_path.get(entry)


def collect_items(job: ModuleContext, client: CliClient, tail: int) -> CollectedItems:
    """Everything about the job's cluster."""
    basket = CollectedItems()
    with ThreadPoolExecutor(max_workers=MAX_PARALLEL_COMMANDS) as pool:
        pool.submit(basket.collect_item, "health.json", _build_health_report, job)
        pool.submit(
            basket.collect_item, "versions.json", lambda: parse_json(client.run_command("version", "-o=json"))
        )
        pool.submit(
            basket.collect_item, "events.json", client.get_objects, selection.get_qualified_resource("Event")
        )
        sets = (
            basket.collect_item(
                selection.get_archive_path("StatefulSet"), _fetch_statefulset, client, job.name
            )
            or []
        )

        cluster = selection.build_cluster_identity(job.name, sets)
        lists = {
            kind: pool.submit(
                basket.collect_item,
                selection.get_archive_path(kind),
                _fetch_cluster_objects,
                client,
                kind,
                cluster,
            )
            for kind in selection.COLLECTED_KINDS
        }
        pods = lists["Pod"].result() or []
        claims = lists["PersistentVolumeClaim"].result() or []
        maps = lists["ConfigMap"].result() or []
        revisions = lists["ControllerRevision"].result() or []

        for kind, names in selection.find_backing_objects(pods, claims).items():
            wanted = [f"{selection.get_qualified_resource(kind)}/{name}" for name in names]
            pool.submit(basket.collect_item, selection.get_archive_path(kind), client.get_objects, *wanted)

        for log in selection.list_container_logs(pods):
            pool.submit(basket.collect_item, log.archive_path, _fetch_container_log, client, log, tail)
        if (receipts := selection.find_receipts(maps, job.name)) is not None:
            basket.content_by_path["receipts.json"] = receipts
        if sets:
            basket.collect_item(
                "history.json",
                history.build_history_result,
                sets[0],
                pods,
                revisions,
                job.profile,
                time.time(),
            )

    return basket


def _fetch_statefulset(client: CliClient, name: str) -> list[Object]:
    found = client.get_objects(f"{selection.get_qualified_resource('StatefulSet')}/{name}")
    if not found:
        raise Unreachable(f"there is no StatefulSet {name}")
    return found


def _fetch_cluster_objects(client: CliClient, kind: str, cluster: selection.ClusterIdentity) -> list[Object]:
    return [
        o
        for o in client.get_objects(selection.get_qualified_resource(kind))
        if selection.belongs_to_cluster(kind, o, cluster)
    ]


def _fetch_container_log(client: CliClient, log: selection.ContainerLog, tail: int) -> str:
    words = [f"--container={log.container}", f"--tail={tail}", "--timestamps"]
    if log.is_previous:
        words.append("--previous")
    return client.run_command("logs", f"pod/{log.pod}", *words)


def _build_health_report(job: ModuleContext) -> Object:
    seen = Observer(job.kube, job.namespace, job.name, job.profile).observe()
    limits = HealthLimits(MAX_LAG, job.profile.quorum_ack_stale_ms, MIN_FREE_PERCENT)
    verdict = evaluation.evaluate_health(seen, limits)

    return {
        "summary": report.format_health_summary(seen, verdict),
        "screen": [line["text"] for line in report.build_status_screen(seen, verdict)],
        **report.build_health_result(seen, verdict),
    }


def ensure_writable_directory(dest: str) -> str:
    """The folder, made where it is missing.

    :raises BadInput: nothing can be written there.
    """
    path = os.path.abspath(dest)
    try:
        os.makedirs(path, mode=0o700, exist_ok=True)
        with tempfile.TemporaryFile(dir=path):
            pass
    except OSError as exc:
        raise BadInput(
            "dest", dest, f"cannot be written to: {exc.strerror}", "name a folder that this user may write to"
        ) from exc
    return path


def write_archive(path: str, files: t.Mapping[str, bytes], at: int) -> int:
    """Write the files into a ``.tar.gz``, under one folder of its own name; the archive's size in bytes.

    :param at: Unix time that the entries bear.
    :raises BadInput: the disk refuses.
    """
    top = os.path.basename(path).removesuffix(".tar.gz")
    try:
        descriptor, unfinished = tempfile.mkstemp(dir=os.path.dirname(path), prefix=f".{top}-")  # mode 0600
        try:
            with open(descriptor, "wb") as file, tarfile.open(fileobj=file, mode="w:gz") as archive:
                for name, content in files.items():
                    entry = tarfile.TarInfo(f"{top}/{name}")
                    entry.size, entry.mtime, entry.mode = len(content), at, 0o600
                    archive.addfile(entry, io.BytesIO(content))
            os.replace(unfinished, path)
        except BaseException:
            with contextlib.suppress(OSError):
                os.unlink(unfinished)
            raise
        return os.path.getsize(path)
    except OSError as exc:
        raise BadInput(
            "dest", path, f"cannot be written: {exc.strerror}", "make room, or name another folder"
        ) from exc
