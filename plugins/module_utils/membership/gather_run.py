# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gathers the leaders: by itself, or for a join or a leave that was refused."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import names, shard_loss
from ..cluster.model import Reason
from ..cluster.shard_loss import MessageLoss
from ..context import ModuleContext
from ..copies.seed_options import parse_discard_messages
from ..deploy import admission_checks
from ..errors import Refused, report_changed_on_error
from ..k8s.client import require_statefulset
from ..operation.restart_costs import read_restart_costs
from ..operation.steps import Action, Create, StepState
from ..operation.stepwise import StepwiseOperation, is_confirmed
from ..replace.act import find_message_loss
from ..replace.run import build_replace_options, replace_member
from ..replace.seed import FILL_SEED
from . import gather
from .gather import GatherOptions, Reseed

GATHER_SPEC: dict[str, t.Any] = {
    "gather": {"type": "bool", "default": False},
    "confirm": {"type": "str", "default": ""},
}
CODES_FIXED_BY_GATHER = {"join_blocked", "member_leads"}


class GatherOperation(StepwiseOperation):
    """Rounds by a hold, until one leads or a round needs a copy."""

    operation_name = "gather"
    ignored_reason_codes = (
        "scale_unfinished",
        "replacement_unfinished",
        "membership_differs",
    )  # may wait for it
    required_permissions = (("create", "Pod"), ("delete", "Pod"))
    gather_options: GatherOptions
    pending_reseed: Reseed | None = None
    message_loss = MessageLoss()

    def execute(self, not_on: t.Iterable[int], rounds: int) -> Object:
        """A module's. :param rounds: that there were already."""
        job = self.ctx
        typed = is_confirmed(job)
        look = self.observe_initial_state()
        costs = read_restart_costs(
            job.kube, job.namespace, look.observation, job.profile, look.sts.config_map
        )
        self.gather_options = GatherOptions(
            costs, frozenset(not_on), gather.find_unhealthy_ordinals(look), typed, rounds
        )
        if m := gather.find_member_to_reseed(look, self.gather_options):
            self.message_loss = find_message_loss(self.observer, look.observation, m)
        return self.run(look, "one member leads every group")

    def check_preconditions(self, look: StepState) -> t.Iterator[Reason]:
        """See ``gather``; and whether a member that goes would be let in again."""
        yield from gather.check_preconditions(look, self.gather_options)
        if gather.choose_leader_to_stop(look, self.gather_options) and (
            words := admission_checks.find_pod_admission_error(self.ctx.kube, look.statefulset)
        ):
            yield Reason("pod_cannot_be_created", f"a member that goes would not come back: {words}")
        confirmed_ordinals = parse_discard_messages(self.ctx)
        remark = "At this write rate the member needs a new volume; with fewer writes it keeps its own."
        action = "gather the leaders"
        yield from shard_loss.check_confirmation(
            self.message_loss, self.ctx.name, confirmed_ordinals, action, remark
        )

    def describe_plan(self, look: StepState) -> list[str]:
        """See ``gather``."""
        return [
            *gather.build_plan(look, self.gather_options),
            *shard_loss.format_plan_lines(self.message_loss, self.ctx.name),
        ]

    def choose_next_action(self, look: StepState) -> Action:
        """See ``gather``."""
        action = gather.decide(look, self.gather_options)
        self.pending_reseed = action if isinstance(action, Reseed) else None
        return action


def gather_leaders(job: ModuleContext, not_on: t.Sequence[int] = ()) -> Object:
    """The result of ``pc_gather``. :raises PcError: it is refused, or holds."""
    live = require_statefulset(job.kube, job.namespace, job.name)
    begun = names.read_unfinished_replacement(live["metadata"].get("annotations") or {})
    reseed = begun.ordinal if begun and begun.by_copy else None
    if reseed is not None and job.check_mode:
        raise Refused("replacement_unfinished", f"member {reseed} is being given a copy, which ends first")

    rounds, plan, concerns = 0, list[str](), list[str]()
    while True:
        with report_changed_on_error(changed=rounds > 0):
            if reseed is not None:
                replaced = replace_member(
                    job, build_replace_options(job, reseed, discard_volume=True), FILL_SEED
                )
                concerns += replaced["concerns"]
                rounds += 1
            gathering = GatherOperation(job)
            done = gathering.execute(not_on, rounds)

        rounds += sum(isinstance(each, Create) for each in gathering.completed_writes)
        plan = plan or done["plan"]
        if gathering.pending_reseed is None:
            done["concerns"] = [*concerns, *done["concerns"]]
            return {**done, "plan": plan, "rounds": rounds, "changed": done["changed"] or rounds > 0}
        reseed = gathering.pending_reseed.ordinal


def run_with_gather_if_needed(
    job: ModuleContext, going: t.Sequence[int], operation: t.Callable[[], Object]
) -> Object:
    """An operation's result; where only its leaders speak against it they are gathered, if that is asked for.

    :param going: ordinals that are to leave.
    """
    if not job.params["gather"]:
        return operation()

    if not job.kube.exists("Pod", gather.format_blocker_pod_name(job.name), job.namespace):
        try:
            return operation()
        except Refused as refused:
            every = {refused.reason, *(each["reason"] for each in refused.partial_result.get("refusals", ()))}
            if not every <= CODES_FIXED_BY_GATHER:
                raise

    first = gather_leaders(job, going)
    if job.check_mode:
        return first
    with report_changed_on_error(changed=first["changed"]):
        done = operation()
    concerns = [*first["concerns"], *done.get("concerns", ())]
    return {**done, "concerns": concerns, "changed": first["changed"] or done["changed"]}
