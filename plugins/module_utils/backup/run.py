# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup from beginning to end, of each of the three sources: a snapshot, a member that has stopped, files
that are written meanwhile.
"""

from __future__ import annotations

import time

from ..aliases import Object, Options
from ..cluster.model import Claim, Member, Reason
from ..cluster.observe import Observer
from ..cluster.raft import Limits
from ..copies.jobs import checked_repository
from ..copies.options import mover_of
from ..copies.output import File
from ..copies.runner import Runner
from ..errors import BadInput, PcError, Refused, raise_first
from ..k8s.client import live_set
from ..k8s.objects import ordinals_of
from ..k8s.snapshots import Snapshots
from ..module import Job, Progress
from ..operation import budget
from ..operation.lease import LazyLease, guard
from ..server.calls import KeyValueClient
from ..volumes.observe import Storage
from . import catalog, manifest, plan
from .catalog import Rules
from .cold import Cold
from .make import BackupRun, Copy, describe, new_id
from .manifest import Content, Keys
from .member import Fencing, Witness
from .methods import METHODS
from .plan import BackupOptions
from .store import Store

CLOCK_SECONDS = 60  # that two clocks may differ before it is told
Made = tuple[Copy, Object, tuple[File, ...]]  # what was copied, the manifest's facts about it, its files


def parse_options(want: Options) -> BackupOptions:
    """The options, checked.

    :raises BadInput: they contradict each other.
    """
    method = METHODS[want["method"]]
    source = want["source"]
    if source == "auto":
        source = "snapshot"
    method.check(want)
    checked_repository(want["repository"] or "")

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


def make(maker: BackupRun, key: bytes, newest: int | None) -> Object:
    """Make it, prove it, seal it; returns its paper. :param newest: bytes of the newest verified backup."""
    store = maker.store
    method = maker.method
    live = live_set(maker.kube, store.namespace, store.name)
    pods = [f"{store.name}-{ordinal}" for ordinal in ordinals_of(live)]
    maker.marker.put(pods, plan.CANARY, maker.id)  # before the fence: whatever has all of the fence has this
    if maker.verify:
        maker.witness.before()
    method.prepare(maker.runner, maker.ref)

    sources = {"snapshot": _from_snapshot, "cold": _from_cold, "live": _from_live}
    copied, facts, files = sources[maker.wish.source](maker, live, newest)

    # What may have taken hours is not given up for an API server that is away for a moment.
    paper = maker.patiently(lambda: describe(maker, live, copied, files, facts))
    seal = manifest.sign(paper, key)
    maker.check_lease()
    if method.APART:  # its Jobs take it from there
        maker.patiently(lambda: store.write(paper, seal, finished=False))
    method.keep_manifest(maker.runner, maker.ref, paper, seal)
    maker.patiently(lambda: store.write(paper, seal, finished=True))
    return paper


def _from_snapshot(maker: BackupRun, live: Object, newest: int | None) -> Made:
    """A volume made of the snapshot is what is read; it goes again."""
    copied = maker.snapshot()
    claims = Storage(maker.kube, maker.store.namespace, maker.store.name).look()
    claim = plan.claim_of(claims, copied.member)
    taken = copied.taken
    if claim is None or taken is None:
        raise Refused("claim_missing", f"member {copied.member.ordinal} has no claim any more")

    like = plan.source(copied.member, claim, taken.driver, taken.handle)
    source = maker.claim("source", like, taken.name, taken.size)
    with maker.needing(lambda: maker.snapshots.demand(taken.name)):
        files = maker.listed(source, newest)
        data = maker.keep(Content(source, files, claim.name, taken=taken))

    if maker.method.APART:
        maker.drop(source)
        opened = _proven(maker, like, data, files, copied, live)
    else:
        opened = maker.opened(source, copied, live) if maker.verify else None
        maker.drop(source)
    return copied, {"data": data, "source": like, "opened": opened}, files


def _claimed(maker: BackupRun, chosen: Member) -> tuple[Claim, str]:
    """The claim of a member that is copied without a snapshot, and the node where it runs.

    :raises Refused: it has none.
    """
    claims = Storage(maker.kube, maker.store.namespace, maker.store.name).look()
    claim = plan.claim_of(claims, chosen)
    if claim is None or chosen.pod is None:
        raise Refused("claim_missing", f"member {chosen.ordinal} has no claim")
    return claim, chosen.pod.node


def _from_cold(maker: BackupRun, live: Object, newest: int | None) -> Made:
    """The volume of a member that has stopped by itself; it is back before anything is proven."""
    chosen, fence, before = maker.raft.fenced()
    claim, _node = _claimed(maker, chosen)
    like = plan.source(chosen, claim, "", "")
    raise_first(maker.absence.refusals(chosen.ordinal))

    cluster = maker.kube, maker.store.namespace, maker.store.name
    with budget.closed(*cluster, maker.say):  # of a set that is scaled in it would let one more go
        try:
            maker.cold.send(live_set(*cluster))
            with maker.needing(maker.absence.check):
                files = maker.listed(claim.name, newest)
                data = maker.keep(Content(claim.name, files, claim.name))
        finally:
            maker.cold.bring()

    copied = maker.copied(chosen, fence, before)
    opened = _proven(maker, like, data, files, copied, live)
    maker.raft.settle()
    return copied, {"data": data, "source": like, "opened": opened}, files


def _from_live(maker: BackupRun, live: Object, newest: int | None) -> Made:
    """Files that are read while they are written. Nothing can be proven of it but what the server makes of
    it.
    """
    chosen, fence, before = maker.raft.fenced()
    claim, node = _claimed(maker, chosen)
    like = plan.source(chosen, claim, "", "")
    maker.listed(claim.name, newest, node)
    data = maker.keep(Content(claim.name, (), claim.name, node))
    copied = maker.copied(chosen, fence, before)

    files = maker.read_back(like, data)
    opened = _opened(maker, copied, live)
    return copied, {"data": data, "source": like, "opened": opened}, files


def _proven(
    maker: BackupRun, like: Object, data: Object, files: tuple[File, ...], copied: Copy, live: Object
) -> Object | None:
    """Read everything back from where it is kept, compare it, and let the server open it.

    :raises Refused: it differs from what was stored.
    """
    if not maker.verify:
        return None
    found = maker.read_back(like, data)
    wrong = manifest.differences({"files": manifest.rows(files)}, found)
    if wrong:
        text = f"what the repository gives back is not what was stored: {wrong[0]}"
        raise Refused("data_damaged", text)
    maker.say("the repository gives back every file as it was")
    return _opened(maker, copied, live)


def _opened(maker: BackupRun, copied: Copy, live: Object) -> Object | None:
    """What the server finds in what was read back, whose claim goes then."""
    proof = maker.ref.named("proof")
    opened = maker.opened(proof, copied, live)
    maker.drop(proof)
    return opened


def maker_of(
    job: Job,
    wish: BackupOptions,
    store: Store,
    keys: Keys | None,
    lease: LazyLease,
    progress: Progress,
    settling: int = 0,
) -> BackupRun:
    """All parts of one backup. :param settling: seconds between the fence and the snapshot."""
    want = job.params
    patience = want["step_timeout"]
    check_lease = guard(lease, progress)
    clock_offset = job.kube.clock_offset()
    backup = new_id(time.time() + clock_offset)
    template = live_set(job.kube, job.namespace, job.name)["spec"]["template"]["spec"]
    mover = mover_of(job, manifest.labels(job.name, backup), template)
    observer = Observer(job.kube, job.namespace, job.name, job.profile, measure=False)
    limits = Limits(want["max_lag"], job.profile.quorum_ack_stale_ms, 0)
    raft = Fencing(observer, limits, wish, progress.say, check_lease, patience)

    return BackupRun(
        kube=job.kube,
        store=store,
        raft=raft,
        witness=Witness(raft),
        wish=wish,
        runner=Runner(job.kube, mover, progress.say, check_lease, patience),
        snapshots=Snapshots(job.kube, job.namespace, check_lease, patience),
        cold=Cold(job.kube, job.namespace, job.name, progress.say, check_lease, patience),
        marker=KeyValueClient(job.kube, job.namespace, job.profile),
        say=progress.say,
        check_lease=check_lease,
        patience=patience,
        id=backup,
        keys=keys,
        clock_offset=clock_offset,
        snapshot_class=want["snapshot_class"],
        settling=settling,
        verify=want.get("verify", True),
        concerns=_clock_off(clock_offset),
    )


def _clock_off(offset: float) -> list[Reason]:
    if abs(offset) <= CLOCK_SECONDS:
        return []
    side = "behind" if offset > 0 else "ahead of"
    text = f"this machine's clock is {abs(offset):.0f} s {side} the cluster's, which is the one that counts"
    return [Reason("clock_off", text)]


def result(job: Job, maker: BackupRun, facts: Object) -> Object:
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
        paper = make(maker, keys[0], good[0].paper["bytes"] if good else None)
    except PcError as exc:
        exc.partial["changed"] = True
        raise
    finally:
        maker.clean()

    rules = Rules(want["keep_last"], want["keep_daily"], want["keep_weekly"])
    removed, concerns = maker.store.expire(maker.runner, rules, keys, paper, maker.say)
    return {
        "changed": True,
        "state": "done",
        **facts,
        "summary": f"backup {paper['id']} of member {facts['member']}, proven to level {paper['level']}",
        **{part: paper[part] for part in ("id", "level", "fence", "bytes")},
        "files": len(paper["files"]),
        "seconds": {**maker.seconds, "whole": round(time.monotonic() - start, 1)},
        "removed": removed,
        "concerns": [r.row("code", "message") for r in [*maker.concerns, *concerns]],
    }
