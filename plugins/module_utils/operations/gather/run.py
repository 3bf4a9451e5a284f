# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move all raft leaders to one member, either for ``pc_gather`` or so that a member can join or leave."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterable, Iterator, Sequence

from ...base.aliases import Object
from ...base.errors import Refused, report_changed_on_error
from ...base.reasons import get_hint
from ...cluster import names
from ...cluster.model import Reason
from ...cluster.volumes import shard_loss
from ...cluster.volumes.shard_loss import MessageLoss
from ...copies.seed_options import parse_discard_messages_option
from ...engine.context import ModuleContext
from ...engine.new_pods.new_pod_check import check_member_restart
from ...engine.operation import is_operation_confirmed, run_operation
from ...engine.restarts.restart_costs import read_restart_costs
from ...engine.steps import Action, Create, StepState
from ...engine.stepwise import StepwiseOperation
from ...k8s.client import require_statefulset
from ...render.pod_specs import list_pods_left_unscheduled
from ..replace.act import find_message_loss
from ..replace.run import build_replace_options, replace_member
from ..replace.seed import FILL_SEED
from . import decide
from .decide import GatherLeadersOptions, RequestVolumeClone

GATHER_SPEC: dict[str, t.Any] = {
    "gather": {"type": "bool", "default": False},
    "confirm": {"type": "str", "default": ""},
}
CODES_FIXED_BY_GATHER = {"join_blocked", "member_leads"}


class GatherLeadersOperation(StepwiseOperation):
    """The operation that forces elections until one member leads every raft group.

    It ends early, with ``pending_reseed`` set, if the next leader to stop needs a new volume.
    """

    name = "gather"
    # An unfinished scaling or replacement may itself be waiting for this operation.
    ignored_reason_codes = ("scale_unfinished", "replacement_unfinished", "membership_differs")
    gather_options: GatherLeadersOptions
    pending_reseed: RequestVolumeClone | None = None
    message_loss = MessageLoss()

    def __init__(self, ctx: ModuleContext, non_leader_ordinals: Iterable[int], completed_rounds: int) -> None:
        """Prepare the operation.

        :param non_leader_ordinals: the members that must not end up as the leader.
        :param completed_rounds: the number of election rounds that this run has already completed.
        """
        self._allow_write_outage = is_operation_confirmed(ctx)
        super().__init__(ctx)
        self._non_leader_ordinals = frozenset(non_leader_ordinals)
        self._completed_rounds = completed_rounds

    def assess(self, state: StepState) -> None:
        """Read what a restart costs, and find the messages that a leader's new volume would lose."""
        ctx = self.ctx
        costs = read_restart_costs(
            ctx.kube, ctx.namespace, state.observation, ctx.profile, state.sts.config_map
        )
        self.gather_options = GatherLeadersOptions(
            costs,
            self._non_leader_ordinals,
            decide.find_unhealthy_ordinals(state),
            self._allow_write_outage,
            self._completed_rounds,
        )
        member = decide.find_leader_needing_cloned_volume(state, self.gather_options)
        self.message_loss = (
            find_message_loss(self.observer, state.observation, member) if member else MessageLoss()
        )

    def describe_idle(self, state: StepState) -> str:
        """Return the summary for a cluster that has one leader."""
        return f"One member {'now' if self._completed_rounds else 'already'} leads every raft group."

    def check_preconditions(self, state: StepState) -> Iterator[Reason]:
        """Yield the reasons why no leader can be stopped, including its new pod and message loss."""
        yield from decide.check_preconditions(state, self.gather_options)
        if leader := decide.choose_leader_to_stop(state, self.gather_options):
            yield from map(Reason.from_error, check_member_restart(self.ctx, [leader.ordinal]))
        confirmed_ordinals = parse_discard_messages_option(self.ctx)
        remark = (
            "To move the raft leaders, the playbook must stop a member that is a leader now. At the current"
            " write rate, that member would miss too many raft log entries to catch up, and would need a"
            " new volume. At a lower write rate it would keep its volume."
        )
        action = "move the raft leaders to one member"
        yield from shard_loss.check_message_loss_confirmed(
            self.message_loss, self.ctx.name, confirmed_ordinals, action, remark
        )

    def describe_plan(self, state: StepState) -> list[str]:
        """Return lines that describe the first election round and any message loss."""
        return [
            *decide.build_election_plan(state, self.gather_options),
            *shard_loss.format_message_loss_lines(self.message_loss, self.ctx.name),
        ]

    def list_members_to_stop(self, state: StepState) -> list[int]:
        """Return all ordinals, because the elections decide which members are stopped."""
        return [member.ordinal for member in state.observation.members]

    def choose_next_action(self, state: StepState) -> Action:
        """Return the next action towards moving all raft leaders to one member.

        An action that asks for a member's volume to be replaced is also stored in ``pending_reseed``.
        """
        action = decide.decide_next_election_action(state, self.gather_options)
        self.pending_reseed = action if isinstance(action, RequestVolumeClone) else None
        return action


def move_leaders_to_one_member(ctx: ModuleContext, non_leader_ordinals: Sequence[int] = ()) -> Object:
    """Move all raft leaders to one member, and return the result of ``pc_gather``.

    :param non_leader_ordinals: the members that must not end up as the leader.
    :raises PcError: a precondition failed, or the operation stopped.
    """
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    replacement = names.read_unfinished_replacement(statefulset["metadata"].get("annotations") or {})
    reseed_ordinal = replacement.ordinal if replacement and replacement.by_copy else None
    if reseed_ordinal is not None and ctx.check_mode:
        raise Refused(
            "replacement_unfinished",
            f"Cannot show a plan in check mode: the volume of member {reseed_ordinal} is being replaced with"
            " a copy, and that replacement must finish first.",
            get_hint("replacement_unfinished", ordinal=reseed_ordinal),
        )

    rounds, plan, concerns = 0, list[str](), list[str]()
    while True:
        with report_changed_on_error(changed=rounds > 0):
            if reseed_ordinal is not None:
                replace_result = replace_member(
                    ctx, build_replace_options(ctx, reseed_ordinal, discard_volume=True), FILL_SEED
                )
                concerns += replace_result["concerns"]
                rounds += 1
            operation = GatherLeadersOperation(ctx, non_leader_ordinals, rounds)
            result = run_operation(operation)

        rounds += sum(isinstance(write, Create) for write in operation.completed_writes)
        plan = plan or result["plan"]
        if operation.pending_reseed is None:
            result["concerns"] = [*concerns, *result["concerns"]]
            return {**result, "plan": plan, "rounds": rounds, "changed": result["changed"] or rounds > 0}
        reseed_ordinal = operation.pending_reseed.ordinal


def run_after_moving_leaders_if_needed(
    ctx: ModuleContext, leaving_ordinals: Sequence[int], work: Callable[[], Object]
) -> Object:
    """Run an operation and return its result. If necessary, first move all raft leaders to one member.

    The leaders are moved only if the ``gather`` option is set, and only in two cases. Either the operation is
    rejected solely because of where the leaders are, or an earlier run left an election round unfinished.

    :param leaving_ordinals: the members that the operation removes, which must not end up as the leader.
    """
    if not ctx.options.gather:
        return work()

    if not ctx.kube.exists("Pod", decide.format_leader_blocking_pod_name(ctx.name), ctx.namespace):
        try:
            return work()
        except Refused as error:
            reason_codes = {
                error.reason,
                *(refusal["reason"] for refusal in error.partial_result.get("refusals", ())),
            }
            is_round_unfinished = "pod_unschedulable" in reason_codes and list_pods_left_unscheduled(
                ctx.kube.list_objects("Pod", ctx.namespace).items, ctx.name
            )
            if not (is_round_unfinished or reason_codes <= CODES_FIXED_BY_GATHER):
                raise

    gather_result = move_leaders_to_one_member(ctx, leaving_ordinals)
    if ctx.check_mode:
        return gather_result
    with report_changed_on_error(changed=gather_result["changed"]):
        result = work()
    concerns = [*gather_result["concerns"], *result.get("concerns", ())]
    return {**result, "concerns": concerns, "changed": gather_result["changed"] or result["changed"]}
