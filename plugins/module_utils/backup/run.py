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
from . import catalog, coverage, gaps, manifest, plan
from .all_volumes import describe_all_volumes
from .capture import capture_volumes, verify_volumes
from .catalog import Rules
from .cold import Cold
from .gaps import name_members
from .make import BackupRun, describe, new_id
from .manifest import Keys
from .member import Fencing, Witness
from .methods import METHODS
from .plan import BackupOptions
from .store import Store

CLOCK_SECONDS = 60  # that two clocks may differ before it is told


def parse_options(want: Options) -> BackupOptions:
    """The options, checked.

    :raises BadInput: they contradict each other.
    """
    method = METHODS[want["method"]]
    source = want["source"]
    if source == "auto":
        source = "snapshot"
    method.check(want)
    validate_repository(want["repository"] or "")

    if not method.APART and source != "snapshot":
        apart = " or ".join(name for name, each in METHODS.items() if each.APART)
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


def make(maker: BackupRun, key: bytes, previous: Object | None) -> Object:
    """Copy, verify and sign, and return the manifest. :param previous: that of the newest verified backup."""
    store = maker.store
    method = maker.method
    live = require_statefulset(maker.kube, store.namespace, store.name)
    pods = [f"{store.name}-{ordinal}" for ordinal in get_desired_ordinals(live)]
    maker.marker.put(pods, plan.CANARY, maker.id)  # before the fence: whatever has all of the fence has this
    if maker.verify:
        maker.witness.before()
    method.prepare(maker.runner, maker.ref)

    sizes = _sizes_by_ordinal(previous, get_desired_ordinals(live)) if previous else {}
    captured = capture_volumes(maker, sizes)
    verify_volumes(maker, captured, live)
    if maker.wish.source == "cold":
        maker.raft.settle()
    main = captured.volumes[captured.main.member.ordinal]

    # What may have taken hours is not given up for an API server that is away for a moment.
    paper = maker.waiter.retry(lambda: describe(maker, live, captured.main, main.files, main.to_manifest()))
    if stores_messages(maker.raft.observer.profile):
        paper = describe_all_volumes(captured, paper)
    maker.suffix = ""
    seal = manifest.sign(paper, key)
    maker.waiter.check()
    if method.APART:  # its Jobs take it from there
        maker.waiter.retry(lambda: store.write(paper, seal, finished=False))
    method.keep_manifest(maker.runner, maker.ref, paper, seal)
    maker.waiter.retry(lambda: store.write(paper, seal, finished=True))
    return paper


def _sizes_by_ordinal(previous: Object, ordinals: range) -> dict[int, int]:
    """Return the bytes that each member had in an earlier backup, as far as that backup shows them."""
    if manifest.restores_every_member(previous) and not manifest.has_all_volumes(previous):
        return dict.fromkeys(ordinals, manifest.total_bytes(previous))
    return {volume["source"]["ordinal"]: volume["bytes"] for volume in manifest.list_volumes(previous)}


def maker_of(
    run: RunContext, wish: BackupOptions, store: Store, keys: Keys | None, settling: int = 0
) -> BackupRun:
    """All parts of one backup. :param settling: seconds between the fence and the snapshot."""
    job, want = run.ctx, run.ctx.params
    clock_offset = job.kube.clock_offset_seconds()
    backup = new_id(time.time() + clock_offset)
    template = require_statefulset(job.kube, job.namespace, job.name)["spec"]["template"]["spec"]
    mover = build_mover_config(job, manifest.labels(job.name, backup), template)
    observer = job.new_observer(records_installs=not job.check_mode)
    raft = Fencing(observer, job.health_limits(), wish, run.log, run.waiter)
    verify = want.get("verify", True)
    if not verify and stores_messages(job.profile):
        # Without opening the copies, only a synced disk shows that they fit together.
        settling = wish.unwritten_seconds(job.profile)
    return BackupRun(
        kube=job.kube,
        store=store,
        raft=raft,
        witness=Witness(raft),
        wish=wish,
        runner=JobRunner(job.kube, mover, run.log, run.waiter),
        snapshots=VolumeSnapshotClient(job.kube, job.namespace, run.waiter),
        cold=Cold(job.kube, job.namespace, job.name, run.log, run.waiter),
        marker=KeyValueClient(job.kube, job.namespace, job.profile),
        say=run.log,
        waiter=run.waiter,
        id=backup,
        keys=keys,
        clock_offset=clock_offset,
        snapshot_class=want["snapshot_class"],
        settling=settling,
        verify=verify,
        concerns=_clock_off(clock_offset),
    )


def _clock_off(offset: float) -> list[Reason]:
    if abs(offset) <= CLOCK_SECONDS:
        return []
    side = "behind" if offset > 0 else "ahead of"
    text = f"this machine's clock is {abs(offset):.0f} s {side} the cluster's, which is the one that counts"
    return [Reason("clock_off", text)]


def preview(maker: BackupRun, main: int) -> Object:
    """Return what check mode reports: the members that would be copied, and the shards on their volumes."""
    observer = maker.raft.observer
    ordinals = [main]
    shards: Object | None = coverage.summarize((), (), ())
    if stores_messages(observer.profile):
        observation, _verdict = maker.raft.look()
        copied = [member for member in observation.members if has_usable_pvc(member)]
        ordinals = [member.ordinal for member in copied]
        found = read_shards(maker.kube, observer.namespace, f"{observer.name}-{main}", observer.profile)
        ids = [member.id for member in observation.members]
        shards = None if found is None else coverage.summarize(found, ids, [member.id for member in copied])
    return {
        "summary": f"{name_members(ordinals)} would be copied",
        "members": ordinals,
        "shards": shards,
        "concerns": [warning.to_dict("code", "message") for warning in gaps.warn_about_shards(shards)],
    }


def result(job: ModuleContext, maker: BackupRun, facts: Object) -> Object:
    """Make it, and remove what the rules let go. :param facts: what was seen before."""
    want = job.params
    start = time.monotonic()
    there = maker.store.all(maker.keys)
    if maker.keys is None:
        maker.keys = maker.store.make_key()
        maker.concerns += catalog.orphaned(there)
    keys = maker.keys
    good = [backup for backup in there if not catalog.reason(backup, keys)]
    try:
        paper = make(maker, keys[0], good[0].paper if good else None)
    except PcError as exc:
        exc.partial_result["changed"] = True
        raise
    finally:
        maker.clean()

    warnings = gaps.list_warnings(paper)
    for warning in warnings:
        maker.say(f"warning: {warning.code}: {warning.message}")
    rules = Rules(want["keep_last"], want["keep_daily"], want["keep_weekly"])
    removed, concerns = maker.store.expire(maker.runner, rules, keys, paper, maker.say)
    concerns = [*dict.fromkeys(maker.concerns), *warnings, *concerns]
    copied = [volume["source"]["ordinal"] for volume in manifest.list_volumes(paper)]
    return {
        "changed": True,
        "state": "done",
        **facts,
        "summary": f"backup {paper['id']} of {name_members(copied)}, proven to level {paper['level']}",
        **{part: paper[part] for part in ("id", "level", "fence")},
        "members": sorted(copied),
        "complete": manifest.restores_every_member(paper),
        "shards": paper.get("shards", coverage.summarize((), (), ())),
        "bytes": manifest.total_bytes(paper),
        "files": manifest.count_files(paper),
        "seconds": {**maker.seconds, "whole": round(time.monotonic() - start, 1)},
        "removed": removed,
        "concerns": [r.to_dict("code", "message") for r in concerns],
    }


def back_up(job: ModuleContext) -> dict[str, t.Any]:
    """Finish or remove what was left, look, refuse; then copy, prove and seal."""
    want = job.params
    wish = parse_options(want)
    store = Store(job.kube, job.namespace, job.name)
    known = store.keys(want["signing_key_file"])  # first: what was signed is never swept

    with RunContext(job, "backup") as run:
        run.reject_unfinished_restore()
        maker = maker_of(run, wish, store, known)
        left = store.leftovers(known)
        if (left or maker.cold.away()) and not job.check_mode:
            run.take_lease()
            left = store.leftovers(known)  # anew: what another run was still making may be a backup by now
            maker.snapshots.delete_with_storage(left)
            if maker.cold.bring():
                maker.raft.settle()

        refused, member = maker.preflight()
        facts: dict[str, t.Any] = {
            "grade": wish.grade,
            "member": member.ordinal if member else None,
            "cleaned": [f"{each['kind']}/{each['metadata']['name']}" for each in left],
            "removed": [],
        }
        raise_first(refused)
        if job.check_mode:
            return {"changed": True, "state": "planned", **facts, **preview(maker, facts["member"])}
        run.take_lease()

        def attempt(settling: int) -> dict[str, t.Any]:
            if not settling:
                return result(job, maker, facts)
            later = maker_of(run, wish, store, maker.keys, settling)
            refused, member = later.preflight()
            raise_first(refused)
            return result(job, later, {**facts, "member": member.ordinal if member else None})

        return retry_after_disk_sync(attempt, wish.unwritten_seconds(job.profile), run.log)
