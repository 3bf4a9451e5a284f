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
from .gather_run import run_with_gather_if_needed
from .joins import HandOverSeed, MakeSeed, ScaleOptions
from .peers import Configure
from .shard_moves import ShardState

UNREPLICATED_SHARDS_MESSAGE = "The server cannot move an only copy, so those shards would stay unavailable."
REUSED_MEMBER_ID_MESSAGE = (
    "That copy is on the volume of an earlier member, and the new member starts without it."
)


class ScaleOperation(StepwiseOperation):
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
        self.scale_options = ScaleOptions(replicas)
        self.shard_state = ShardState(discard_messages_ordinals=parse_discard_messages(job))
        self.message_loss = MessageLoss()

    def execute(self) -> Object:
        """That of ``pc_scale``."""
        look = self.observe_initial_state()
        self.scale_options = self.scale_options._replace(use_seed=self._should_use_seed(look))
        self.message_loss = self._find_message_loss(look)
        done = self.run(look, f"{self.ctx.name} has {self.scale_options.replicas} members")

        patched = [each.target for each in self.completed_writes if isinstance(each, Patch)]
        kept = [each["metadata"]["name"] for each in patched if each["kind"] == PV_KIND]
        return {**done, "kept": [{"volume": name, "remove": format_delete_pv_command(name)} for name in kept]}

    def _find_message_loss(self, look: StepState) -> MessageLoss:
        """Return which messages are lost by the members that have not yet begun to leave or to join."""
        member_id, note = look.profile.member_id, scale.read_scaling_record(look)
        going = {
            member_id(each): each
            for each in scale.list_ordinals_to_remove(look, self.scale_options)
            if joins.is_voter(look, each)
        }
        if going:
            return shard_loss.find_removal_loss(survey_shards(self.observer, look.observation, going), going)

        # Shards may still name the id of a member that was scaled away. The new member would lead them.
        joining = note.joining if note else None
        coming = {
            member_id(each): each
            for each in scale.list_ordinals_to_add(look, self.scale_options)
            if each != joining
        }
        if not coming:
            return MessageLoss()
        placement = read_placement(self.observer, look.observation)
        if placement is None and note:
            return MessageLoss()  # the run that began this change has checked
        return shard_loss.find_replacement_loss(placement, coming, hands_over=False)

    def observe(self, before: Iteration[StepState] | None) -> StepState:
        """Observe the cluster, and the shards too while a member leaves."""
        look = super().observe(before)
        note = scale.read_scaling_record(look)
        if note and note.leaving != state_annotations.NO_ORDINAL:
            placement = survey_shards(self.observer, look.observation, [look.profile.member_id(note.leaving)])
            self.shard_state = self.shard_state._replace(placement=placement)
        return look

    def _should_use_seed(self, look: StepState) -> bool:
        """Where raft may not fill an empty volume. :raises Refused: it would not, and no copy can be made."""
        new = scale.list_ordinals_to_add(look, self.scale_options)
        hollow, purged = (
            look.observation.snapshot_behavior.completeness == SNAPSHOT_EMPTY,
            content.has_purged_log(look.observation.members),
        )
        growing = new or scale.read_scaling_record(look)  # a copy that has grown too old is made again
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
        against = self._build_volume_copier(look).dry_run(look, nobody)
        if new and hollow and purged:
            raise_first(against)
        return not against or (hollow and purged)

    def _build_volume_copier(self, look: StepState) -> VolumeCopier:
        return build_volume_copier(self.run_context, look.statefulset)

    def read_extra_objects(self, look: StepState) -> t.Iterator[Object | None]:
        """The configuration, and the volumes of whoever is on its way."""
        kube = self.ctx.kube
        if look.sts.config_map:
            yield kube.get("ConfigMap", look.sts.config_map, self.ctx.namespace)
        if note := scale.read_scaling_record(look):
            claim = look.find_pvc(max(note.joining, note.leaving)) or {"spec": {}}
            for name in {note.seed, claim["spec"].get("volumeName", "")} - {""}:
                yield kube.get(PV_KIND, name)

    def check_preconditions(self, look: StepState) -> list[Reason]:
        """See ``scale``; and whether the namespace lets new members in."""
        found = list(scale.check_preconditions(look, self.scale_options))
        more = len(scale.list_ordinals_to_add(look, self.scale_options))
        if more and look.sts.has_pvc_template and not scale.read_scaling_record(look):
            found += self._check_admission_and_quota(look.statefulset, more)

        action = f"scale to {self.scale_options.replicas} members"
        remark = (
            (REUSED_MEMBER_ID_MESSAGE if more else UNREPLICATED_SHARDS_MESSAGE)
            if self.message_loss.only_copy_topics
            else ""
        )
        confirmed = self.shard_state.discard_messages_ordinals
        return found + shard_loss.check_confirmation(
            self.message_loss, self.ctx.name, confirmed, action, remark
        )

    def _check_admission_and_quota(self, live: Object, more: int) -> t.Iterator[Reason]:
        kube = self.ctx.kube
        if words := admission_checks.find_pod_admission_error(kube, live):
            yield Reason("pod_cannot_be_created", words)

        claim = live["spec"]["volumeClaimTemplates"][0]["spec"]
        size, twin = claim["resources"]["requests"]["storage"], self.scale_options.use_seed
        need = {
            "pods": parse_quantity(more),
            **compute_pvc_quota_demand(claim.get("storageClassName", ""), size, more + twin),
        }
        quotas = kube.list_objects("ResourceQuota", self.ctx.namespace).items
        for short, _more in find_exceeded_quotas(quotas, need, live["spec"]["template"]["spec"]):
            yield Reason("quota_exceeded", f"{short}, {more} more members need more")

    def describe_plan(self, look: StepState) -> list[str]:
        """See ``scale``."""
        return [
            *scale.build_plan(look, self.scale_options),
            *shard_loss.format_plan_lines(self.message_loss, self.ctx.name),
        ]

    def choose_next_action(self, look: StepState) -> Action:
        """See ``scale``."""
        return scale.decide(look, self.scale_options, self.shard_state)

    def apply_write(self, action: WriteAction, look: StepState) -> None:
        """Its own actions too."""
        if isinstance(action, MakeSeed):
            made = self._build_volume_copier(look).clone_running_member(
                action.source, look, ReplacementRecord(action.record.joining)
            )
            retry_on_conflict(lambda: self._record_seed_volume(action.record, made.volume))
        elif isinstance(action, HandOverSeed):
            self._build_volume_copier(look).reserve_volume_for_pvc(
                action.record.seed, look.sts.pvc_name(action.record.joining)
            )
        elif isinstance(action, Configure):
            for each in action.config_maps:
                self.ctx.kube.apply(each)
        super().apply_write(action, look)

    def _record_seed_volume(self, note: state_annotations.ScalingRecord, volume: str) -> None:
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


def scale_cluster(job: ModuleContext) -> Object:
    """The result of ``pc_scale``. :raises PcError: it is refused, or holds."""
    asked = job.params["replicas"]
    if asked is not None:
        require_odd_replicas(asked)

    there = get_desired_ordinals(require_statefulset(job.kube, job.namespace, job.name))
    replicas = asked or require_odd_replicas(len(there))
    return run_with_gather_if_needed(job, there[replicas:], lambda: ScaleOperation(job, replicas).execute())
