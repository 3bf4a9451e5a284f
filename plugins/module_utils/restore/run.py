# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One restore: its plan (the backup that is meant, why it may not be, what would be lost), the parts that do
it, and its result.
"""

from __future__ import annotations

import contextlib
import secrets
import time
import typing as t
from dataclasses import dataclass, replace

from ..aliases import Object
from ..backup import manifest
from ..backup.manifest import Keys, Stored
from ..backup.store import Store
from ..cluster import names
from ..cluster.model import Observation, Reason
from ..cluster.observe import Observer
from ..cluster.raft import Limits
from ..context import ModuleContext
from ..copies.runner import Runner
from ..deploy import admin_secret, settings
from ..errors import BadInput, Conflict, PcError, Refused, raise_first
from ..k8s.facts import known_servers
from ..k8s.objects import ordinals_of
from ..operation import reconcile
from ..operation.lease import LazyLease, guard
from ..operation.model import Hold
from ..operation.reconcile import End, Ended, Loop
from ..progress import Progress
from ..server.calls import KeyValueClient
from ..server.profiles import Profile
from ..server.shard_calls import read_shards
from ..server.shards import Shard
from ..volumes import data_note_act
from . import belongings, messages, objects, source, verify
from . import journal as restore_journal
from . import plan as restore_plan
from .act import Executor, Restoration
from .journal import DONE, ROLLED_BACK, Journal, Seal
from .model import Goal, State, not_ours, stands
from .observe import RestoreObserver
from .source import Filler


@dataclass(frozen=True)
class Plan:
    """What would be done. ``journal`` is that of a restore that is under way, or of one that would begin."""

    paper: Object
    journal: Journal
    seal: Seal
    lines: tuple[str, ...]
    lost: tuple[Object, ...] = ()
    confirmed: bool = False
    there: frozenset[str] = frozenset()  # volumes of before
    made: tuple[str, ...] = ()
    over: bool = False  # it was done before
    stored: Stored | None = None
    concerns: tuple[Reason, ...] = ()


def check(job: ModuleContext) -> None:
    """:raises BadInput: options that cannot work."""
    want = job.params
    if want["confirm_name"] and want["confirm_name"] != job.name:
        raise BadInput(
            "confirm_name",
            want["confirm_name"],
            f"is not the cluster's name {job.name}",
            "type the name to restore it: ``pc_confirm``",
            "not_confirmed",
        )
    if not (want["backup_id"] or want["rollback"]):
        raise BadInput(
            "backup_id",
            "",
            "names no backup",
            "give an exact id as pc_backup_info lists them, or latest: ``pc_backup_id``",
        )


def _confirmed(job: ModuleContext, backup: str) -> bool:
    """Has the operator typed both? :raises BadInput: another id was."""
    want = job.params
    if want["confirm_id"] and want["confirm_id"] != backup:
        raise BadInput(
            "confirm_id",
            want["confirm_id"],
            f"is not the backup's id {backup}",
            "type the id that the plan names: ``pc_confirm_backup``",
            "not_confirmed",
        )
    return bool(want["confirm_name"] and want["confirm_id"]) and not job.check_mode


def _known(job: ModuleContext, keys: Keys | None) -> tuple[Journal | None, Seal]:
    """The journal that is there, and what proves it.

    :raises Refused: it is not to be believed.
    """
    found = job.kube.get("ConfigMap", names.restore_note(job.name), job.namespace)
    data = (found or {}).get("data") or {}
    text = data.get(names.JOURNAL, "")
    accepted = text if job.params["accept_unsigned"] else ""

    seal = Seal(job.namespace, job.name, keys or (), accepted)
    journal = seal.read(found) if found else None
    return journal, seal


def make_plan(job: ModuleContext, keys: Keys | None, progress: Progress) -> Plan:
    """The plan of a restore, told.

    :raises Refused: it may not be.
    """
    want = job.params
    known, seal = _known(job, keys)
    unfinished = known if known is not None and not known.ended else None
    wanted = want["backup_id"]
    if unfinished is not None:
        _same(unfinished, wanted)
        wanted = unfinished.backup

    stored, wrong = source.find(job, wanted, keys, want["accept_unsigned"], progress)
    paper = stored.paper
    profile = restore_plan.profile(paper, want["profile"])
    wish = restore_plan.RestoreOptions(profile, want["clone"], want["accept_unsigned"], want["recovery"])
    raise_first(restore_plan.manifest_refusals(stored.id, wrong, wish))
    raise_first(belongings.refusals(paper, job.name))
    facts = source.gather(job, paper, progress, unfinished is not None)
    refused = restore_plan.refusals(paper, facts, wish)
    sts = facts.sts or belongings.set_of(paper)
    if sts is None:
        raise_first(refused)

    journal = unfinished or new_journal(job, paper, sts or {})
    where = settings.Cluster(job.namespace, job.name, journal.replicas, "cluster.local", profile)
    if not refused:
        own = belongings.served(paper, where)
        paper = admin_secret.completed(job.kube, where, own, facts.sts, want["admin_secret"])
    plan = _filled(job, stored, paper, journal, known, seal)
    for line in plan.lines:
        progress.say(line)
    raise_first(refused)

    concerns = plan.concerns
    if wrong:
        concerns += (Reason(wrong, f"backup {stored.id}: {restore_plan.WORDS[wrong]}"),)
    return replace(plan, confirmed=_confirmed(job, stored.id), concerns=concerns)


def _same(known: Journal, wanted: str) -> None:
    """:raises Refused: something else has to be finished first."""
    what = (
        f"a restore from backup {known.backup} was begun at {known.began} and not finished:"
        f" {restore_plan.stage(known)}"
    )
    if known.back:
        raise Refused("rollback_unfinished", what)
    if wanted not in ("latest", known.backup):
        raise Refused("restore_unfinished", what)


def _filled(
    job: ModuleContext, stored: Stored, paper: Object, journal: Journal, known: Journal | None, seal: Seal
) -> Plan:
    """What is there beside what would be. :param paper: the backup's, with what it cannot have."""
    eye = _eye(job, paper, seal)
    look = _looked(eye, back=False)
    seen = eye.observer.look() if eye.seen.sts and not journal.stopped else None
    shown = journal if journal.stopped else eye.begun(journal)
    made = eye.missing()

    again = job.params["again"] or (known is not None and not stands(look, known))
    if known is not None and known.ended == DONE and known.backup == stored.id and not again:
        text = (
            f"{job.namespace}/{job.name} was restored from backup {stored.id} at {known.began};"
            " again: true does it once more"
        )
        return Plan(paper, known, seal, (text,), there=look.kept, made=made, over=True, stored=stored)

    newest = verify.newest(seen) if seen else journal.newest
    lost = restore_plan.lost_entries(paper, newest)
    unfinished = restore_plan.stage(journal) if journal is known else ""
    warnings = messages.list_warnings(paper, _read_current_shards(eye.observer, seen, paper))
    lines = restore_plan.plan(paper, shown, made, lost, unfinished, messages.describe(paper, warnings))
    there = frozenset(old.volume for old in shown.old.values() if old.volume)
    return Plan(
        paper,
        shown,
        seal,
        tuple(lines),
        tuple(lost),
        there=there,
        made=made,
        stored=stored,
        concerns=tuple(warnings),
    )


def _read_current_shards(observer: Observer, seen: Observation | None, paper: Object) -> list[Shard] | None:
    """Return the shards of the running cluster if the manifest lists none. None if they are unknown."""
    if seen is None or manifest.has_all_volumes(paper):
        return None
    pods = [member.pod.name for member in seen.members if member.pod and member.raft]
    answers = (read_shards(observer.kube, observer.namespace, pod, observer.profile) for pod in pods)
    # A member that lost its volume lists no shard, although the cluster has some.
    return max(filter(None, answers), key=len, default=None)


def _looked(eye: RestoreObserver, back: bool) -> State:
    """One look.

    :raises Refused: the journal names volumes of others.
    """
    look = eye.look()
    foreign = not_ours(look, back)
    if foreign is not None:
        raise Refused(foreign.code, foreign.message)
    return look


def make_rollback_plan(job: ModuleContext, keys: Keys | None, progress: Progress) -> Plan:
    """The plan of the way back, told.

    :raises Refused: there is none.
    """
    known, seal = _known(job, keys)
    where = f"{job.namespace}/{job.name}"
    if known is None or (known.ended and not known.opened):
        raise Refused("nothing_to_roll_back", f"no restore of {where} is under way")
    if known.opened:
        text = (
            f"the restore from backup {known.backup} has let clients in: what they have written since would"
            " be lost"
        )
        raise Refused("restore_opened", text)

    lines = restore_plan.rollback(_looked(_eye(job, {}, seal), back=True), known)
    for line in lines:
        progress.say(line)
    return Plan({}, known, seal, tuple(lines), confirmed=_confirmed(job, known.backup))


def new_journal(job: ModuleContext, paper: Object, sts: Object) -> Journal:
    """The journal of a restore that has not begun; what was there before comes with the first look."""
    template = names.data_template(sts)
    return Journal(
        backup=paper["id"],
        run=secrets.token_hex(4),
        began=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        namespace=job.namespace,
        name=job.name,
        template=template,
        first=ordinals_of(sts).start,
        replicas=paper["cluster"]["replicas"],
        before=None,
        like=objects.like(paper, sts, template),
    )


def _profile(job: ModuleContext, paper: Object) -> Profile:
    """The backup's; that of the set which is there on the way back, which reads no backup."""
    return restore_plan.profile(paper, job.params["profile"]) if paper else job.profile


def _eye(job: ModuleContext, paper: Object, seal: Seal) -> RestoreObserver:
    profile = _profile(job, paper)
    observer = Observer(job.kube, job.namespace, job.name, profile, measure=False)
    limits = Limits(job.params["max_lag"], profile.quorum_ack_stale_ms, min_free_percent=0)
    marker = KeyValueClient(job.kube, job.namespace, profile)
    return RestoreObserver(job.kube, observer, limits, marker, paper, seal)


def ensure_namespace(job: ModuleContext) -> None:
    """Whatever comes next needs its namespace, the Lease too."""
    if job.kube.get("Namespace", job.namespace) is None:
        with contextlib.suppress(Conflict):
            job.kube.create({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": job.namespace}})


def restoration(job: ModuleContext, plan: Plan, lease: LazyLease, progress: Progress) -> Restoration:
    """All parts of it."""
    want = job.params
    kube = job.kube
    paper = plan.paper
    journal = plan.journal

    check_lease = guard(lease, progress)
    mover = source.mover_for(job, restore_journal.labels(job.name, journal.backup), paper)
    runner = Runner(kube, mover, progress.say, check_lease, want["step_timeout"], adopt=True)
    servers = known_servers(kube)
    eye = _eye(job, paper, plan.seal)
    filler = Filler(kube, runner, paper, eye.observer.profile, progress.say)

    goal = Goal(
        run=journal.run,
        back=want["rollback"],
        recovery=want["recovery"],
        start_first=manifest.read_layout(paper).start_first,
        guard=servers is not None or bool(journal.policy),
        stable_seconds=want["stable_seconds"],
        step_timeout=want["step_timeout"],
    )
    executor = Executor(kube, eye, filler, journal, servers or (), paper)
    return Restoration(eye, executor, goal, undo=want["on_failure"] == "rollback")


# How it ends


def planned_result(plan: Plan) -> Object:
    """The result of a run that was not to do anything, or has nothing to do."""
    lines = list(plan.lines)
    if not plan.over:
        lines.append(restore_plan.confirmation(plan.journal))
    return {
        "changed": False,
        "state": DONE if plan.over else "planned",
        **_facts(plan, plan.journal, plan.there),
        "plan": lines,
        "summary": lines[-1],
    }


def perform(job: ModuleContext, plan: Plan, loop: Loop[State], restoration: Restoration) -> Object:
    """Do it, and tell how it ended.

    :raises Refused: it holds, or was undone because of a failure.
    """
    text = (
        "there is no network policy to narrow, and where the API server comes from may not be read:"
        " clients are not kept away"
    )
    if restoration.goal.guard:
        text = restoration.executor.still_admitted()
    if text:
        plan = replace(plan, concerns=(*plan.concerns, Reason("clients_not_kept_away", text)))

    began = time.time()
    try:
        ended = loop.run()
    except PcError as exc:
        facts = {**_facts(plan, plan.journal, ()), "changed": loop.writes > 0}
        _record(job, End("restore", began, time.time(), "failed", str(exc), exc.reason), facts)
        exc.partial.update({**facts, "state": "held"})
        raise

    journal = ended.state.journal or plan.journal
    facts = {**_facts(plan, journal, ended.state.volumes), "changed": ended.writes > 0}
    if isinstance(ended.action, Hold):
        _record(job, End.of("restore", began, ended.state.at, ended.action, "", ""), facts)
        raise reconcile.refusal("the restore", ended.action, facts)
    if ended.action.state != DONE:
        return _undone(job, journal, ended, began, facts)

    facts["concerns"] += _told(_keep_paper(job, plan))
    text = f"restored from backup {journal.backup}"
    _record(job, End("restore", began, ended.state.at, DONE, text), facts)
    observer = Observer(job.kube, job.namespace, job.name, _profile(job, plan.paper), measure=False)
    facts["concerns"] += _told(data_note_act.note_new(observer))
    return {**facts, "state": DONE, "summary": text}


def _undone(job: ModuleContext, journal: Journal, ended: Ended[State], began: float, facts: Object) -> Object:
    facts = {**facts, "state": ROLLED_BACK, "lost": [], "kept": [], "members": journal.before or 0}
    at = ended.state.at
    cause = ended.cause
    text = f"the restore from backup {journal.backup} was undone"
    if cause is None:
        _record(job, End("restore", began, at, ROLLED_BACK, text), facts)
        return {**facts, "summary": text}

    failed = End("restore", began, at, ROLLED_BACK, f"{text}: {cause}", cause.reason)
    _record(job, failed, facts)
    why = f"nothing was restored, and everything is as it was: {cause}"
    raise Refused(cause.reason, why, cause.hint, facts)


def _record(job: ModuleContext, end: End, facts: Object) -> None:
    """The receipt's path and what could not be kept go into ``facts``."""
    kept = {name: facts[name] for name in ("backup", "plan", "lost", "kept", "made")}
    path, concerns = reconcile.record(job, end, kept)
    facts["receipt_path"] = path
    facts["concerns"] = [*facts["concerns"], *_told(concerns)]


def _facts(plan: Plan, journal: Journal, there: t.Container[str]) -> Object:
    paper = plan.paper
    backup: Object = {"id": journal.backup}
    lost = list(plan.lost)
    if paper:
        backup = {part: paper.get(part) for part in ("id", "created", "grade", "method", "level")}
        if journal.stopped:
            lost = restore_plan.lost_entries(paper, journal.newest)

    return {
        "backup": backup,
        "plan": list(plan.lines),
        "lost": lost,
        "kept": restore_plan.retained_volumes(journal, there),
        "made": list(plan.made),
        "concerns": _told(plan.concerns),
        "receipt_path": "",
    }


def _told(reasons: t.Iterable[Reason]) -> list[Object]:
    return [r.row("code", "message") for r in reasons]


def _keep_paper(job: ModuleContext, plan: Plan) -> tuple[Reason, ...]:
    """A backup whose namespace was lost is known there again."""
    stored = plan.stored
    if stored is None or stored.where == "cluster":
        return ()
    try:
        Store(job.kube, job.namespace, job.name).write(stored.paper, stored.seal, finished=True)
    except PcError as exc:
        text = f"the manifest could not be written into the namespace again: {exc}"
        return (Reason("paper_not_kept", text),)
    return ()
