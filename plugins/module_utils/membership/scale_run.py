# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One change of the number of members, from its options to its result."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import content, names, shard_loss
from ..cluster.model import Member, Reason
from ..cluster.names import ReplacementRecord
from ..cluster.observe import CONTAINER_NOT_STARTED
from ..cluster.shard_loss import MessageLoss
from ..cluster.shard_survey import read_placement, survey_shards
from ..context import ModuleContext
from ..copies.seed_options import build_volume_copier, parse_discard_messages
from ..copies.snapshot_clone import VolumeCopier
from ..deploy import admission_checks
from ..deploy.settings import require_odd_replicas
from ..errors import Conflict, raise_first, retry_on_conflict
from ..k8s.client import require_statefulset
from ..k8s.namespace_limits import compute_pvc_quota_demand, find_exceeded_quotas
from ..k8s.objects import get_desired_ordinals
from ..k8s.quantities import parse_quantity
from ..k8s.volume_commands import format_delete_pv_command
from ..operation import state_annotations
from ..operation.reconcile import Iteration
from ..operation.steps import PV_KIND, PVC_KIND, Action, Patch, StepState, WriteAction
from ..operation.stepwise import StepwiseOperation
from ..server.profiles import SNAPSHOT_EMPTY
from . import joins, scale
from .gather_run import after_gathering
from .joins import Goal, HandOver, MakeSeed
from .peers import Configure
from .shard_moves import ShardState

ONLY_COPY_STAYS = "The server cannot move an only copy, so those shards would stay unavailable."
RETURNING_ID = "That copy is on the volume of an earlier member, and the new member starts without it."


class Scale(StepwiseOperation):
    """Of one cluster to so many members."""

    operation_name = "scale"
    ignored_reason_codes = ("scale_unfinished",)
    required_permissions = (
        *((verb, PVC_KIND) for verb in ("create", "patch", "delete")),
        *(("patch", kind) for kind in ("StatefulSet", "Pod", "ConfigMap", PV_KIND)),
        ("delete", "Pod"),
    )

    def __init__(self, job: ModuleContext, replicas: int) -> None:
        super().__init__(job)
        self.wanted = Goal(replicas)
        self.shards = ShardState(confirmed=parse_discard_messages(job))
        self.loss = MessageLoss()

    def result(self) -> Object:
        """That of ``pc_scale``."""
        look = self.observe_initial_state()
        self.wanted = self.wanted._replace(by_copy=self._by_copy(look))
        self.loss = self._find_message_loss(look)
        done = self.run(look, f"{self.ctx.name} has {self.wanted.replicas} members")

        patched = [each.target for each in self.completed_writes if isinstance(each, Patch)]
        kept = [each["metadata"]["name"] for each in patched if each["kind"] == PV_KIND]
        return {**done, "kept": [{"volume": name, "remove": format_delete_pv_command(name)} for name in kept]}

    def _find_message_loss(self, look: StepState) -> MessageLoss:
        """Return which messages are lost by the members that have not yet begun to leave or to join."""
        member_id, note = look.profile.member_id, scale.note_of(look)
        going = {member_id(each): each for each in scale.going(look, self.wanted) if joins.votes(look, each)}
        if going:
            return shard_loss.find_removal_loss(survey_shards(self.observer, look.observation, going), going)

        # Shards may still name the id of a member that was scaled away. The new member would lead them.
        joining = note.joining if note else None
        coming = {member_id(each): each for each in scale.coming(look, self.wanted) if each != joining}
        if not coming:
            return MessageLoss()
        placement = read_placement(self.observer, look.observation)
        if placement is None and note:
            return MessageLoss()  # the run that began this change has checked
        return shard_loss.find_replacement_loss(placement, coming, hands_over=False)

    def observe(self, before: Iteration[StepState] | None) -> StepState:
        """Observe the cluster, and the shards too while a member leaves."""
        look = super().observe(before)
        note = scale.note_of(look)
        if note and note.leaving != state_annotations.NO_ORDINAL:
            placement = survey_shards(self.observer, look.observation, [look.profile.member_id(note.leaving)])
            self.shards = self.shards._replace(placement=placement)
        return look

    def _by_copy(self, look: StepState) -> bool:
        """Where raft may not fill an empty volume. :raises Refused: it would not, and no copy can be made."""
        new = scale.coming(look, self.wanted)
        hollow, purged = (
            look.observation.snapshot_behavior.completeness == SNAPSHOT_EMPTY,
            content.has_purged_log(look.observation.members),
        )
        growing = new or scale.note_of(look)  # a copy that has grown too old is made again
        if (
            not growing
            or not content.has_incomplete_snapshots(look.observation.snapshot_behavior)
            or not (hollow or purged)
        ):
            return False

        nobody = Member(
            new.start,
            0,
            None,
            None,
            CONTAINER_NOT_STARTED,
            CONTAINER_NOT_STARTED,
            None,
            CONTAINER_NOT_STARTED,
        )
        against = self._copier(look).dry_run(look, nobody)
        if new and hollow and purged:
            raise_first(against)
        return not against or (hollow and purged)

    def _copier(self, look: StepState) -> VolumeCopier:
        return build_volume_copier(self.run_context, look.statefulset)

    def read_extra_objects(self, look: StepState) -> t.Iterator[Object | None]:
        """The configuration, and the volumes of whoever is on its way."""
        kube = self.ctx.kube
        if look.sts.config_map:
            yield kube.get("ConfigMap", look.sts.config_map, self.ctx.namespace)
        if note := scale.note_of(look):
            claim = look.find_pvc(max(note.joining, note.leaving)) or {"spec": {}}
            for name in {note.seed, claim["spec"].get("volumeName", "")} - {""}:
                yield kube.get(PV_KIND, name)

    def check_preconditions(self, look: StepState) -> list[Reason]:
        """See ``scale``; and whether the namespace lets new members in."""
        found = list(scale.refusals(look, self.wanted))
        more = len(scale.coming(look, self.wanted))
        if more and look.sts.has_pvc_template and not scale.note_of(look):
            found += self._without_room(look.statefulset, more)

        action = f"scale to {self.wanted.replicas} members"
        remark = (RETURNING_ID if more else ONLY_COPY_STAYS) if self.loss.only_copy_topics else ""
        confirmed = self.shards.confirmed
        return found + shard_loss.check_confirmation(self.loss, self.ctx.name, confirmed, action, remark)

    def _without_room(self, live: Object, more: int) -> t.Iterator[Reason]:
        kube = self.ctx.kube
        if words := admission_checks.find_pod_admission_error(kube, live):
            yield Reason("pod_cannot_be_created", words)

        claim = live["spec"]["volumeClaimTemplates"][0]["spec"]
        size, twin = claim["resources"]["requests"]["storage"], self.wanted.by_copy
        need = {
            "pods": parse_quantity(more),
            **compute_pvc_quota_demand(claim.get("storageClassName", ""), size, more + twin),
        }
        quotas = kube.list_objects("ResourceQuota", self.ctx.namespace).items
        for short, _more in find_exceeded_quotas(quotas, need, live["spec"]["template"]["spec"]):
            yield Reason("quota_exceeded", f"{short}, {more} more members need more")

    def describe_plan(self, look: StepState) -> list[str]:
        """See ``scale``."""
        return [*scale.plan(look, self.wanted), *shard_loss.format_plan_lines(self.loss, self.ctx.name)]

    def choose_next_action(self, look: StepState) -> Action:
        """See ``scale``."""
        return scale.decide(look, self.wanted, self.shards)

    def apply_write(self, action: WriteAction, look: StepState) -> None:
        """Its own actions too."""
        if isinstance(action, MakeSeed):
            made = self._copier(look).clone_running_member(
                action.source, look, ReplacementRecord(action.note.joining)
            )
            retry_on_conflict(lambda: self._note_seed(action.note, made.volume))
        elif isinstance(action, HandOver):
            self._copier(look).reserve_volume_for_pvc(
                action.note.seed, look.sts.pvc_name(action.note.joining)
            )
        elif isinstance(action, Configure):
            for each in action.config_maps:
                self.ctx.kube.apply(each)
        super().apply_write(action, look)

    def _note_seed(self, note: state_annotations.ScalingRecord, volume: str) -> None:
        """After something that has lasted the set has another version."""
        job = self.ctx
        self.run_context.waiter.check()
        live = require_statefulset(job.kube, job.namespace, job.name)
        if (
            state_annotations.read_record(
                state_annotations.ScalingRecord,
                live["metadata"].get("annotations") or {},
                names.SCALING_ANNOTATION,
            )
            != note
        ):
            raise Conflict("the note of this change was changed by somebody")

        noted = {names.SCALING_ANNOTATION: state_annotations.serialize_record(note._replace(seed=volume))}
        self._apply_patch(live, {"metadata": {"annotations": noted}, "spec": {}})


def scaled(job: ModuleContext) -> Object:
    """The result of ``pc_scale``. :raises PcError: it is refused, or holds."""
    asked = job.params["replicas"]
    if asked is not None:
        require_odd_replicas(asked)

    there = get_desired_ordinals(require_statefulset(job.kube, job.namespace, job.name))
    replicas = asked or require_odd_replicas(len(there))
    return after_gathering(job, there[replicas:], lambda: Scale(job, replicas).result())
