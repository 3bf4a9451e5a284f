# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one backup from its options to its result."""

from __future__ import annotations

import time
import typing as t

from ..aliases import Object, Options
from ..cluster.model import Reason
from ..context import ModuleContext
from ..copies.commit_index import has_usable_pvc
from ..copies.job_runner import JobRunner
from ..copies.jobs import validate_repository
from ..copies.mover_options import build_mover_config
from ..copies.verification import retry_after_disk_sync
from ..errors import BadInput, PcError, raise_first
from ..k8s.client import require_statefulset
from ..k8s.objects import get_desired_ordinals
from ..k8s.snapshots import VolumeSnapshotClient
from ..operation.run_context import RunContext
from ..server.calls import KeyValueClient
from ..server.shard_calls import read_shards
from ..server.shards import stores_messages
from . import catalog, coverage, gaps, manifests, plan
from .all_volumes import describe_all_volumes
from .capture import capture_volumes, verify_volumes
from .catalog import RetentionPolicy
from .cold import ColdCopyScaler
from .gaps import format_member_list
from .manifests import SigningKeys
from .methods import METHODS
from .plan import BackupOptions
from .source_member import RaftMonitor, RecordChecker
from .steps import BackupRun, build_manifest, generate_backup_id
from .store import BackupStore

MAX_CLOCK_SKEW_SECONDS = 60  # that two clocks may differ before it is told


def parse_options(want: Options) -> BackupOptions:
    """The options, checked.

    :raises BadInput: they contradict each other.
    """
    method = METHODS[want["method"]]
    source = want["source"]
    if source == "auto":
        source = "snapshot"
    method.validate_params(want)
    validate_repository(want["repository"] or "")

    if not method.STORES_SEPARATE_COPY and source != "snapshot":
        apart = " or ".join(name for name, each in METHODS.items() if each.STORES_SEPARATE_COPY)
        raise BadInput("source", source, f"goes with method {apart} alone", "leave it out")
    if source == "live" and not want["grade_c"]:
        raise BadInput(
            "source",
            source,
            "reads database files while they are written: such a copy may not open, or may lack acknowledged"
            " writes",
            reason="live_copy_refused",
        )
    return BackupOptions(want["method"], source, want["grade_c"], want["ordinal"], want["allow_small"])


def create_backup(maker: BackupRun, key: bytes, previous: Object | None) -> Object:
    """Copy, verify and sign, and return the manifest. :param previous: that of the newest verified backup."""
    store = maker.store
    method = maker.method
    live = require_statefulset(maker.kube, store.namespace, store.name)
    pods = [f"{store.name}-{ordinal}" for ordinal in get_desired_ordinals(live)]
    maker.kv_client.put(
        pods, plan.BACKUP_MARKER_KEY, maker.id
    )  # before the fence: whatever has all of the fence has this
    if maker.should_verify:
        maker.record_checker.read_before_copy()
    method.prepare_storage(maker.runner, maker.ref)

    sizes = _read_sizes_by_ordinal(previous, get_desired_ordinals(live)) if previous else {}
    captured = capture_volumes(maker, sizes)
    verify_volumes(maker, captured, live)
    if maker.options.source == "cold":
        maker.raft_monitor.wait_until_healthy()
    main = captured.volumes[captured.main_copy.member.ordinal]

    # What may have taken hours is not given up for an API server that is away for a moment.
    paper = maker.waiter.retry(
        lambda: build_manifest(maker, live, captured.main_copy, main.files, main.to_manifest())
    )
    if stores_messages(maker.raft_monitor.observer.profile):
        paper = describe_all_volumes(captured, paper)
    maker.name_suffix = ""
    seal = manifests.sign_manifest(paper, key)
    maker.waiter.check()
    if method.STORES_SEPARATE_COPY:  # its Jobs take it from there
        maker.waiter.retry(lambda: store.write_manifest(paper, seal, finished=False))
    method.store_manifest(maker.runner, maker.ref, paper, seal)
    maker.waiter.retry(lambda: store.write_manifest(paper, seal, finished=True))
    return paper


def _read_sizes_by_ordinal(previous: Object, ordinals: range) -> dict[int, int]:
    """Return the bytes that each member had in an earlier backup, as far as that backup shows them."""
    if manifests.restores_every_member(previous) and not manifests.has_all_volumes(previous):
        return dict.fromkeys(ordinals, manifests.total_bytes(previous))
    return {volume["source"]["ordinal"]: volume["bytes"] for volume in manifests.list_volumes(previous)}


def build_backup_run(
    run: RunContext, wish: BackupOptions, store: BackupStore, keys: SigningKeys | None, settling: int = 0
) -> BackupRun:
    """All parts of one backup. :param settling: seconds between the fence and the snapshot."""
    job, want = run.ctx, run.ctx.params
    clock_offset = job.kube.clock_offset_seconds()
    backup = generate_backup_id(time.time() + clock_offset)
    template = require_statefulset(job.kube, job.namespace, job.name)["spec"]["template"]["spec"]
    mover = build_mover_config(job, manifests.build_backup_labels(job.name, backup), template)
    observer = job.new_observer(records_installs=not job.check_mode)
    raft = RaftMonitor(observer, job.health_limits(), wish, run.log, run.waiter)
    verify = want.get("verify", True)
    if not verify and stores_messages(job.profile):
        # Without opening the copies, only a synced disk shows that they fit together.
        settling = wish.max_unsynced_seconds(job.profile)
    return BackupRun(
        kube=job.kube,
        store=store,
        raft_monitor=raft,
        record_checker=RecordChecker(raft),
        options=wish,
        runner=JobRunner(job.kube, mover, run.log, run.waiter),
        snapshots=VolumeSnapshotClient(job.kube, job.namespace, run.waiter),
        scaler=ColdCopyScaler(job.kube, job.namespace, job.name, run.log, run.waiter),
        kv_client=KeyValueClient(job.kube, job.namespace, job.profile),
        log=run.log,
        waiter=run.waiter,
        id=backup,
        signing_keys=keys,
        clock_offset_seconds=clock_offset,
        snapshot_class=want["snapshot_class"],
        disk_sync_seconds=settling,
        should_verify=verify,
        warnings=_warn_about_clock_skew(clock_offset),
    )


def _warn_about_clock_skew(offset: float) -> list[Reason]:
    if abs(offset) <= MAX_CLOCK_SKEW_SECONDS:
        return []
    side = "behind" if offset > 0 else "ahead of"
    text = f"this machine's clock is {abs(offset):.0f} s {side} the cluster's, which is the one that counts"
    return [Reason("clock_off", text)]


def build_check_mode_result(maker: BackupRun, main: int) -> Object:
    """Return what check mode reports: the members that would be copied, and the shards on their volumes."""
    observer = maker.raft_monitor.observer
    ordinals = [main]
    shards: Object | None = coverage.summarize_shard_coverage((), (), ())
    if stores_messages(observer.profile):
        observation, _verdict = maker.raft_monitor.observe()
        copied = [member for member in observation.members if has_usable_pvc(member)]
        ordinals = [member.ordinal for member in copied]
        found = read_shards(maker.kube, observer.namespace, f"{observer.name}-{main}", observer.profile)
        ids = [member.id for member in observation.members]
        shards = (
            None
            if found is None
            else coverage.summarize_shard_coverage(found, ids, [member.id for member in copied])
        )
    return {
        "summary": f"{format_member_list(ordinals)} would be copied",
        "members": ordinals,
        "shards": shards,
        "concerns": [warning.to_dict("code", "message") for warning in gaps.warn_about_shards(shards)],
    }


def back_up_and_apply_retention(job: ModuleContext, maker: BackupRun, facts: Object) -> Object:
    """Make it, and remove what the rules let go. :param facts: what was seen before."""
    want = job.params
    start = time.monotonic()
    there = maker.store.list_backups(maker.signing_keys)
    if maker.signing_keys is None:
        maker.signing_keys = maker.store.create_signing_key()
        maker.warnings += catalog.warn_about_lost_signing_key(there)
    keys = maker.signing_keys
    good = [backup for backup in there if not catalog.find_problem_code(backup, keys)]
    try:
        paper = create_backup(maker, keys[0], good[0].manifest if good else None)
    except PcError as exc:
        exc.partial_result["changed"] = True
        raise
    finally:
        maker.delete_temporary_objects()

    warnings = gaps.list_warnings(paper)
    for warning in warnings:
        maker.log(f"warning: {warning.code}: {warning.message}")
    rules = RetentionPolicy(want["keep_last"], want["keep_daily"], want["keep_weekly"])
    removed, concerns = maker.store.apply_retention(maker.runner, rules, keys, paper, maker.log)
    concerns = [*dict.fromkeys(maker.warnings), *warnings, *concerns]
    copied = [volume["source"]["ordinal"] for volume in manifests.list_volumes(paper)]
    return {
        "changed": True,
        "state": "done",
        **facts,
        "summary": f"backup {paper['id']} of {format_member_list(copied)}, proven to level {paper['level']}",
        **{part: paper[part] for part in ("id", "level", "fence")},
        "members": sorted(copied),
        "complete": manifests.restores_every_member(paper),
        "shards": paper.get("shards", coverage.summarize_shard_coverage((), (), ())),
        "bytes": manifests.total_bytes(paper),
        "files": manifests.count_files(paper),
        "seconds": {**maker.step_seconds, "whole": round(time.monotonic() - start, 1)},
        "removed": removed,
        "concerns": [r.to_dict("code", "message") for r in concerns],
    }


def run_backup(job: ModuleContext) -> dict[str, t.Any]:
    """Finish or remove what was left, look, refuse; then copy, prove and seal."""
    want = job.params
    wish = parse_options(want)
    store = BackupStore(job.kube, job.namespace, job.name)
    known = store.read_signing_keys(want["signing_key_file"])  # first: what was signed is never swept

    with RunContext(job, "backup") as run:
        run.reject_unfinished_restore()
        maker = build_backup_run(run, wish, store, known)
        left = store.list_leftover_objects(known)
        if (left or maker.scaler.has_stopped_member()) and not job.check_mode:
            run.take_lease()
            left = store.list_leftover_objects(
                known
            )  # anew: what another run was still making may be a backup by now
            maker.snapshots.delete_with_storage(left)
            if maker.scaler.restart_stopped_member():
                maker.raft_monitor.wait_until_healthy()

        refused, member = maker.check_preconditions()
        facts: dict[str, t.Any] = {
            "grade": wish.grade,
            "member": member.ordinal if member else None,
            "cleaned": [f"{each['kind']}/{each['metadata']['name']}" for each in left],
            "removed": [],
        }
        raise_first(refused)
        if job.check_mode:
            return {
                "changed": True,
                "state": "planned",
                **facts,
                **build_check_mode_result(maker, facts["member"]),
            }
        run.take_lease()

        def attempt(settling: int) -> dict[str, t.Any]:
            if not settling:
                return back_up_and_apply_retention(job, maker, facts)
            later = build_backup_run(run, wish, store, maker.signing_keys, settling)
            refused, member = later.check_preconditions()
            raise_first(refused)
            return back_up_and_apply_retention(
                job, later, {**facts, "member": member.ordinal if member else None}
            )

        return retry_after_disk_sync(attempt, wish.max_unsynced_seconds(job.profile), run.log)
