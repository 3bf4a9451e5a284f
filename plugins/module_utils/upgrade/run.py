# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An upgrade from its goal to its result: forecast, receipt and canary accompany it."""

from __future__ import annotations

import contextlib
import secrets
import typing as t
from dataclasses import replace

from ..cluster import members, report
from ..cluster import verdict as cluster_verdict
from ..cluster.content import matters
from ..cluster.members import update_under_way
from ..cluster.model import Observation, Reason, Verdict
from ..cluster.names import STAGED
from ..cluster.observe import Observer
from ..cluster.raft import LAG_SPEC, Limits
from ..context import ModuleContext
from ..deploy.in_use import close_unused_engine_ports
from ..errors import BadInput, PcError, Refused, attempt, raise_first
from ..k8s.client import live_set
from ..operation import away, model, receipt, records
from ..operation.canary import CanaryWriter
from ..operation.costs import read_costs
from ..operation.lease import LazyLease, unfinished_restore
from ..operation.model import Hold, Stability
from ..operation.receipt import Receipt
from ..operation.reconcile import Ended, Loop, refusal
from ..progress import Progress
from ..volumes.claims import note_data
from ..volumes.data_note import of_members
from . import stage
from .act import Update
from .decide import WORDS, Action, Goal, ReplacePod, RestoreStrategy, State, decide, remember
from .forecast import rest_of
from .progress import record
from .restart import Restart, begin

STEP_SPEC: dict[str, t.Any] = {
    "stable_seconds": {"type": "int", "default": 10},
    "step_timeout": {"type": "int", "default": 900},
    "wait_patience": {"type": "int", "default": 15},
    **LAG_SPEC,
    "min_free_percent": {"type": "int", "default": 0},
    "write_probe": {"type": "bool", "default": True},
    "max_write_gap_ms": {"type": "int", "default": 0},
    "pause_writes": {"type": "int", "default": 0},
    "rest_partition": {"type": "int", "default": 0},
    "receipt_dest": {"type": "path"},
    "progress_file": {"type": "path"},
}


NO_RESTART = Restart()


def goal_of(job: ModuleContext, leader_last: bool, most: int | None, back: bool = False) -> Goal:
    """The goal that a module's options mean."""
    want = job.params
    return Goal(
        leader_last=leader_last,
        most=most,
        stable_seconds=want["stable_seconds"],
        step_timeout=want["step_timeout"],
        patience=want["wait_patience"],
        rest=want["rest_partition"],
        back=back,
        pause_seconds=want["pause_writes"],
    )


def check_times(job: ModuleContext) -> None:
    """:raises BadInput: the stable window does not fit into a step."""
    stable, step = job.params["stable_seconds"], job.params["step_timeout"]
    if not 0 <= stable < step:
        problem = f"does not fit into the {step} s of a step"
        raise BadInput("stable_seconds", stable, problem, "give ``step_timeout`` (``pc_step_timeout``) more")


def _for_this(job: ModuleContext, seen: Observation, aim: Goal) -> Goal:
    """With what only the cluster says: how many members a partition guards, where it is to guard any; and for
    how long one may be away, where that matters.
    """
    if aim.rest and seen.set:
        aim = replace(aim, rest=max(aim.rest, seen.set.replicas))
    if not matters(job.profile.snapshots):
        return aim
    expected = away.restart(job.profile.away_ms, [m.pod for m in seen.members])
    receipts = attempt(Refused, records.stored, job.kube, job.namespace, job.name)
    known = [] if isinstance(receipts, Refused) else receipts
    return replace(aim, away=away.limits(expected, known))


def left_alone(job: ModuleContext) -> dict[str, t.Any]:
    """Nothing is taken back; how the members are is told all the same."""
    nothing = Reason(
        "nothing_unfinished", "nothing unfinished: the last update has come to its end, or there was none"
    )
    limits = Limits(job.params["max_lag"], job.profile.quorum_ack_stale_ms, job.params["min_free_percent"])
    seen, verdict = stage.look(job.kube, job.namespace, job.name, job.profile, limits)
    return {
        "changed": False,
        "state": "done",
        "reason": nothing.code,
        "msg": nothing.message,
        "revision": "",
        "changes": [],
        "summary": report.summary(seen, verdict),
        "healthy": verdict.healthy,
        "receipt": {},
        "receipt_path": "",
    }


def would_do(
    job: ModuleContext, goal: t.Callable[[Observation], Goal], restart: Restart = NO_RESTART
) -> dict[str, t.Any]:
    """Check mode: what would be done first, now."""
    observer, limits = _looking(job, restart)
    seen = observer.look()
    verdict = cluster_verdict.judge(seen, limits)

    aim = _for_this(job, seen, goal(seen))
    memory = remember(Stability(), seen, verdict, aim)
    action = decide(State(seen, verdict, memory), aim)
    if isinstance(action, (ReplacePod, RestoreStrategy)):
        raise_first(unfinished_restore(job.kube, job.namespace, job.name))
    told: dict[str, t.Any] = {
        "changed": isinstance(action, (ReplacePod, RestoreStrategy)),
        "state": "planned",
        "next_action": WORDS[type(action)],
    }

    if hasattr(action, "ordinal"):
        told["ordinal"] = action.ordinal
    if hasattr(action, "reason"):
        told["reason"] = str(action.reason)

    return {
        **told,
        "reasons": [r.row() for r in getattr(action, "reasons", ())],
        "summary": report.summary(seen, verdict),
        "healthy": verdict.healthy,
        "receipt": {},
        "receipt_path": "",
    }


def roll(
    job: ModuleContext,
    goal: t.Callable[[Observation], Goal],
    state: str,
    operation: str,
    restart: Restart = NO_RESTART,
) -> dict[str, t.Any]:
    """Go on until there is an end.

    :param goal: told the first look. :param state: what the StatefulSet says meanwhile. :param restart: of
        members that are to come back as they are.
    :raises Refused: it holds for another reason than that somebody asked for it.
    """
    check_times(job)
    observer, limits = _looking(job, restart)
    progress = Progress(job.params["progress_file"])
    first = observer.look()

    with contextlib.ExitStack() as stack:
        lease = LazyLease(job, operation, stack, progress.say, closes=True)
        if first.budget_closed:
            lease.take()  # refused where that operation is at work; else the budget is opened in the end
            first = observer.look()
        aim = _for_this(job, first, goal(first))
        lasting = model.lasting(aim.step_timeout, job.profile.cut_off_seconds, aim.stable_seconds)
        staged = first.set.annotations.get(STAGED, "") if first.set else ""
        aim = replace(aim, step_timeout=lasting, staged=staged)

        recorder = UpgradeRecorder(job, operation, first, aim, stack)
        update = Update(
            job.kube, observer, limits, aim, lease, recorder, progress, state, restart.note, first
        )
        loop = Loop(update, lease, progress, [recorder])
        try:
            ended = loop.run()
        except PcError as exc:
            recorder.break_off(exc.reason)
            exc.partial["changed"] = bool(exc.partial.get("changed") or loop.writes)
            raise

        left = update.leave_state(ended.action)
        recorder.note_data(ended)
        lost = recorder.finish(ended, left)
    result = _told(ended, left, recorder, lost, operation)
    closed = close_unused_engine_ports(job.kube, job.profile, job.namespace, job.name)
    return {**result, "changed": result["changed"] or closed}


def restart_one(job: ModuleContext, ordinal: int) -> None:
    """For a module that has only some of ``STEP_SPEC``. :raises Refused: a gate is shut."""
    usual = {name: option.get("default") for name, option in STEP_SPEC.items()}
    job = replace(job, params=usual | job.params)
    live = live_set(job.kube, job.namespace, job.name)
    seen = _looking(job, NO_RESTART)[0].look()
    raise_first([*update_under_way(seen), *stage.unable(job.kube, stage.Staged(live, live, {}))])

    goal = replace(goal_of(job, True, None), rest=None, template=seen.set.template if seen.set else "")
    roll(job, lambda _first: goal, "restarting", "restart", begin(seen, str(ordinal), [ordinal]))


def _looking(job: ModuleContext, restart: Restart) -> tuple[Observer, Limits]:
    want = job.params
    observer = Observer(
        job.kube,
        job.namespace,
        job.name,
        job.profile,
        measure=want["min_free_percent"] > 0,
        leaving=members.leaving,
        restarting=restart.pods,
        records_installs=not job.check_mode,
    )
    return observer, Limits(want["max_lag"], job.profile.quorum_ack_stale_ms, want["min_free_percent"])


def _told(
    ended: Ended[State],
    left: str,
    recorder: UpgradeRecorder,
    lost: tuple[Reason, ...],
    operation: str,
) -> dict[str, t.Any]:
    seen = ended.state.seen
    verdict = cluster_verdict.without_concern(ended.state.verdict, "budget_closed")  # by us, and open again
    facts = {
        "changed": ended.writes > 0,
        "state": left,
        "summary": report.summary(seen, verdict),
        "healthy": verdict.healthy,
        "screen": report.screen(seen, verdict),
        "receipt": recorder.receipt,
        "receipt_path": recorder.receipt_path,
    }

    reasons = (*lost, *ended.action.reasons) if isinstance(ended.action, Hold) else lost
    if not reasons or (left == "paused" and not lost):
        return facts
    raise refusal(f"the {operation}", Hold(reasons), facts)


class UpgradeRecorder:
    """Records a receipt of the upgrade and runs the canary writer during it."""

    def __init__(
        self, job: ModuleContext, operation: str, first: Observation, goal: Goal, stack: contextlib.ExitStack
    ) -> None:
        self._job = job
        self._goal = goal
        self._stack = stack
        self._pods = [f"{job.name}-{m.ordinal}" for m in first.members]
        self._writer: CanaryWriter | None = None
        self._concerns: list[Reason] = []
        self.receipt_path = ""

        self._receipt = Receipt(
            operation=f"{operation}-{secrets.token_hex(3)}",
            name=job.name,
            namespace=job.namespace,
            started=first.at,
            ended=None,
            state="rolling",
            members=tuple(m.ordinal for m in first.members),
            clients_feel=job.profile.clients_feel,
        )

    @property
    def receipt(self) -> dict[str, t.Any]:
        """As far as it is written; empty while nothing was done."""
        if not self._receipt.steps:
            return {}
        return {**receipt.build(self._receipt), "concerns": [r.message for r in self._concerns]}

    def saw(self, state: State, action: Action) -> None:
        """One look and the action that follows."""
        if isinstance(action, ReplacePod):
            self._goes(state, action)

        steps = record(self._receipt.steps, state.seen, state.verdict, state.memory, action)
        if steps and self._writer:
            gap = self._writer.gap_ms
            latency = self._writer.latency_ms
            last = replace(steps[-1], write_gap_ms=gap, write_latency_ms=latency)
            steps = (*steps[:-1], last)
        self._receipt = replace(self._receipt, steps=steps, requests=self._job.kube.requests)

    def _goes(self, state: State, action: ReplacePod) -> None:
        """A member is told to go, for the first time or once more."""
        steps = self._receipt.steps
        if not steps:
            self._begin(state.seen, state.verdict)

        again = bool(steps) and steps[-1].ordinal == action.ordinal
        if self._writer and not (again and action.uid):
            self._writer.mark()
        self._tell(state.seen, "Normal", "step", f"member {action.ordinal} goes: {action.reason}")

    def objections(self) -> tuple[Reason, ...]:
        """A write gap past the limit."""
        limit = self._job.params["max_write_gap_ms"]
        gap = max((step.write_gap_ms or 0 for step in self._receipt.steps), default=0)
        if limit and gap > limit:
            return (Reason("write_gap", f"writes have waited {gap} ms, {limit} ms are allowed"),)
        return ()

    def finish(self, ended: Ended[State], left: str) -> tuple[Reason, ...]:
        """What the canary has to say at the end: acknowledged writes that are missing."""
        if not self._receipt.steps:
            return ()
        seen = ended.state.seen
        why = ended.action.reasons[0].code if isinstance(ended.action, Hold) else ""
        said: tuple[Reason, ...] = ()
        totals: dict[str, t.Any] = {}
        if self._writer:
            said = self._writer.verify()
            totals = {**self._writer.totals(), "lost": _count(said)}

        self._concerns += [r for r in said if r.code != "write_lost"]
        self._receipt = replace(self._receipt, ended=seen.at, state=left, reason=why, writer=totals)
        self._keep()

        kind = "Warning" if why else "Normal"
        self._tell(seen, kind, why or left, f"{self._receipt.operation} ended: {left}")
        return tuple(r for r in said if r.code == "write_lost")

    def note_data(self, ended: Ended[State]) -> None:
        """Note on the claims what writes to them now, also where it holds half-way; not to be able to is
        worth knowing, and no failure.
        """
        if ended.writes:
            wrote = of_members(ended.state.seen)
            said = attempt(Reason, note_data, self._job.kube, self._job.namespace, wrote)
            self._concerns += [said] if isinstance(said, Reason) else []

    def break_off(self, reason: str) -> None:
        """An error has ended the loop: what was done until then is worth keeping."""
        if self._receipt.steps:
            self._receipt = replace(self._receipt, ended=self._job.kube.now(), state="failed", reason=reason)
            self._keep()

    def _keep(self) -> None:
        self.receipt_path, concerns = records.leave(
            self._job.kube, self._receipt, self._job.params["receipt_dest"]
        )
        self._concerns += concerns

    def _begin(self, seen: Observation, verdict: Verdict) -> None:
        job = self._job
        goal = self._goal
        config_map = seen.set.config_map if seen.set else ""
        costs = read_costs(job.kube, job.namespace, seen, job.profile, config_map)
        expected = rest_of(seen, verdict, job.profile.kv_group, goal.leader_last, goal.back, costs)
        self._receipt = replace(self._receipt, forecast=expected)

        if job.params["write_probe"]:
            writer = CanaryWriter(
                job.new_client(), job.namespace, job.profile, self._pods, self._receipt.operation
            )
            self._writer = writer.start()
            self._stack.callback(writer.stop)

    def _tell(self, seen: Observation, kind: str, code: str, message: str) -> None:
        sts = seen.set
        if sts is None:
            return

        about = {
            "name": sts.name,
            "namespace": self._job.namespace,
            "uid": sts.uid,
            "resourceVersion": sts.version,
        }

        concern = records.tell(self._job.kube, {"metadata": about}, kind, code, message)
        if concern and concern.code not in {c.code for c in self._concerns}:
            self._concerns.append(concern)


def _count(lost: t.Sequence[Reason]) -> int | None:
    """Keys in which an acknowledged write is missing; None where that could not be found out."""
    codes = [r.code for r in lost]
    return None if "write_unverified" in codes else codes.count("write_lost")
