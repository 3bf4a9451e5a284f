# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The implementation of ``pc_scale``, which changes the number of members."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import Conflict, FieldConflict, PcError, raise_first, retry_on_conflict
from ...broker.findings import add_warning_if_outdated
from ...broker.messages.shared_subscriptions import repair_after_membership_change
from ...cluster import names
from ...cluster.health import content, sizing
from ...cluster.model import Member, Reason
from ...cluster.observe import CONTAINER_NOT_STARTED
from ...cluster.volumes import shard_loss
from ...cluster.volumes.member_count import ManualScaling
from ...cluster.volumes.shard_loss import MessageLoss
from ...cluster.volumes.shard_survey import read_shard_placement, read_shards_with_offsets
from ...copies.seed_options import build_volume_copier, parse_discard_messages_option
from ...copies.snapshot_clone import VolumeCopier
from ...engine.context import ModuleContext
from ...engine.locking.lease import check_for_unfinished_restore
from ...engine.loop import Iteration, LoopResult
from ...engine.manual_scaling import detect_manual_scaling
from ...engine.new_pods import admission_checks
from ...engine.operation import run_operation
from ...engine.pods.empty_start import PermitAction
from ...engine.pods.member_pods import change_permit
from ...engine.restarts.restart_costs import read_replay_ms
from ...engine.steps import PV_KIND, Action, Patch, StepState, WriteAction
from ...engine.stepwise import StepwiseOperation
from ...engine.volumes.data_annotations_act import try_retain_volumes
from ...k8s.client import require_statefulset
from ...k8s.namespace_limits import compute_quota_needed_for_pvcs, find_exceeded_quotas
from ...k8s.objects import get_annotations, get_desired_ordinals
from ...k8s.quantities import parse_quantity
from ...k8s.storage import locations
from ...k8s.storage.volume_commands import format_delete_pv_command
from ...k8s.storage.volumes import try_list_volumes
from ...records import state_annotations
from ...records.state_annotations import ReplacementRecord
from ...render.address_repair import AddressRepair
from ...render.settings import require_odd_replicas
from ...server import log_hold
from ...server.calls import KeyValueClient
from ...server.profiles import SNAPSHOT_EMPTY
from ..gather.run import run_after_moving_leaders_if_needed
from ..upgrade.stage import apply_config_maps
from . import decide, joins, peers
from .joins import CloneVolumeForNewMember, ReserveVolumeForNewMember, ScaleOptions
from .peers import ApplyPeerConfig
from .shard_moves import ShardState

UNREPLICATED_SHARDS_MESSAGE = (
    "MQTT messages that are stored only on a removed member would stay unavailable, because the server"
    " cannot move messages that have only one copy."
)
REUSED_MEMBER_ID_MESSAGE = (
    "These MQTT messages exist only on the volume of a removed member. The new member would take that"
    " member's place (the same raft ID) without its volume, and so without the messages."
)


class ScaleOperation(StepwiseOperation):
    """The operation that scales a cluster to a given number of members."""

    name = "scale"
    ignored_reason_codes: tuple[str, ...] = ("scale_unfinished",)

    def __init__(self, ctx: ModuleContext, replicas: int) -> None:
        super().__init__(ctx)
        self.result["kept"] = []
        self.scale_options = ScaleOptions(replicas)
        self.shard_state = ShardState(discard_messages_ordinals=parse_discard_messages_option(ctx))
        self.message_loss = MessageLoss()
        self._address_repair = AddressRepair(ctx.kube, ctx.namespace, ctx.name, replicas, ctx.profile)

    def observe_initial_state(self) -> StepState:
        """Observe the cluster. A voter without a pod is no problem if the user has asked for its removal."""
        state = super().observe_initial_state()
        if self.ctx.options.replicas and decide.list_absent_voters(state, self.scale_options):
            self.ignored_reason_codes += ("voter_unexpected",)
            state = super().observe_initial_state()
        return state

    def assess(self, state: StepState) -> None:
        """Choose how new members get their data, and find the messages that scaling would lose."""
        self.scale_options = self.scale_options._replace(use_seed=self._should_clone_volume(state))
        if self.scale_options.use_seed:
            replay_ms = read_replay_ms(self.ctx.kube, self.ctx.namespace, state.observation, state.profile)
            self.scale_options = self.scale_options._replace(replay_seconds=replay_ms / 1000)
        self.message_loss = self._find_message_loss(state)

    def describe_idle(self, state: StepState) -> str:
        """Return the summary for a cluster that has the requested size."""
        return f"{self.ctx.name} has {self.scale_options.replicas} members."

    def update_result(self, outcome: LoopResult[StepState]) -> None:
        """List the volumes of the removed members."""
        patched_objects = [write.target for write in self.completed_writes if isinstance(write, Patch)]
        volumes = [obj["metadata"]["name"] for obj in patched_objects if obj["kind"] == PV_KIND]
        self.result["kept"] = [{"volume": name, "remove": format_delete_pv_command(name)} for name in volumes]

    def _find_message_loss(self, state: StepState) -> MessageLoss:
        """Return the messages that scaling would lose.

        Only members whose removal or join has not started yet are considered.
        """
        get_member_id, record = state.profile.member_id, decide.read_scaling_progress(state)
        leaving_ordinals_by_id = {
            get_member_id(ordinal): ordinal
            for ordinal in decide.list_ordinals_to_remove(state, self.scale_options)
            if joins.is_voter(state, ordinal)
        }
        if leaving_ordinals_by_id:
            return shard_loss.predict_message_loss_on_removal(
                read_shards_with_offsets(self.observer, state.observation, leaving_ordinals_by_id),
                leaving_ordinals_by_id,
            )

        # Shards may still refer to the ID of a removed member. A new member with that ID would lead them.
        joining_ordinal = record.joining if record else None
        new_ordinals_by_id = {
            get_member_id(ordinal): ordinal
            for ordinal in decide.list_ordinals_to_add(state, self.scale_options)
            if ordinal != joining_ordinal
        }
        if not new_ordinals_by_id:
            return MessageLoss()
        placement = read_shard_placement(self.observer, state.observation)
        if placement is None and record:
            return MessageLoss()  # the run that started scaling has already checked the shards
        return shard_loss.predict_message_loss_on_replacement(placement, new_ordinals_by_id, hands_over=False)

    def observe(self, previous: Iteration[StepState] | None) -> StepState:
        """Observe the cluster. While a member is leaving, also read where the shards are stored."""
        state = super().observe(previous)
        record = decide.read_scaling_progress(state)
        if record and record.leaving != state_annotations.NO_ORDINAL:
            placement = read_shards_with_offsets(
                self.observer, state.observation, [state.profile.member_id(record.leaving)]
            )
            self.shard_state = self.shard_state._replace(placement=placement)
        return state

    def _should_clone_volume(self, state: StepState) -> bool:
        """Return whether new members start on a clone of a healthy volume instead of an empty volume.

        A clone is used if raft replication might not deliver all records to an empty member.

        :raises Refused: an empty member would certainly miss records, and no volume can be cloned.
        """
        new_ordinals = decide.list_ordinals_to_add(state, self.scale_options)
        has_empty_snapshots = state.observation.snapshot_behavior.completeness == SNAPSHOT_EMPTY
        is_log_purged = content.has_purged_log(state.observation.members)
        # An unfinished run may have to clone again, if its clone has fallen too far behind the raft log.
        may_add_members = new_ordinals or decide.read_scaling_progress(state)
        if (
            not may_add_members
            or not content.has_incomplete_snapshots(state.observation.snapshot_behavior)
            or not (has_empty_snapshots or is_log_purged)
        ):
            return False

        placeholder_member = Member(
            new_ordinals.start,
            0,
            None,
            None,
            CONTAINER_NOT_STARTED,
            CONTAINER_NOT_STARTED,
            None,
            CONTAINER_NOT_STARTED,
        )
        clone_errors = self._build_volume_copier(state).dry_run(state, placeholder_member)
        if new_ordinals and has_empty_snapshots and is_log_purged:
            raise_first(clone_errors)
        return not clone_errors or (has_empty_snapshots and is_log_purged)

    def _build_volume_copier(self, state: StepState) -> VolumeCopier:
        return build_volume_copier(self.ctx, state.statefulset)

    def prepare_writes(self, state: StepState) -> None:
        """Create the Services that new members need."""
        self._address_repair.apply(state.statefulset, self.ctx.log)

    def read_extra_kubernetes_objects(self, state: StepState) -> Iterator[Object | None]:
        """Read the server's ConfigMap, and the PersistentVolumes of the member that is joining or leaving."""
        kube = self.ctx.kube
        if state.sts.config_map:
            yield kube.get("ConfigMap", state.sts.config_map, self.ctx.namespace)
        if record := decide.read_scaling_progress(state):
            pvc = state.find_pvc(max(record.joining, record.leaving)) or {"spec": {}}
            for volume_name in {record.seed, pvc["spec"].get("volumeName", "")} - {""}:
                yield kube.get(PV_KIND, volume_name)

    def check_preconditions(self, state: StepState) -> list[Reason]:
        """Return the reasons why scaling cannot proceed, including admission, quotas and message loss."""
        reasons = [
            *self._check_config_ownership(state),
            *decide.check_preconditions(state, self.scale_options),
            *(Reason(error.reason, str(error), hint=error.hint) for error in self._address_repair.check()),
        ]
        new_member_count = len(decide.list_ordinals_to_add(state, self.scale_options))
        if new_member_count and state.sts.has_pvc_template and not decide.read_scaling_progress(state):
            reasons += self._check_admission_and_quota(state.statefulset, new_member_count)
            reasons += () if self.scale_options.use_seed else self._check_folders_are_free(state)

        action = f"scale to {self.scale_options.replicas} members"
        remark = (
            (REUSED_MEMBER_ID_MESSAGE if new_member_count else UNREPLICATED_SHARDS_MESSAGE)
            if self.message_loss.only_copy_topics
            else ""
        )
        confirmed_ordinals = self.shard_state.discard_messages_ordinals
        return reasons + shard_loss.check_message_loss_confirmed(
            self.message_loss, self.ctx.name, confirmed_ordinals, action, remark
        )

    def _check_folders_are_free(self, state: StepState) -> list[Reason]:
        pvc_names = map(state.sts.pvc_name, decide.list_ordinals_to_add(state, self.scale_options))
        volumes = try_list_volumes(self.ctx.kube)
        errors = locations.check_folders_are_free(volumes, self.ctx.namespace, pvc_names, None)
        return list(map(Reason.from_error, errors))

    def _check_config_ownership(self, state: StepState) -> Iterator[Reason]:
        """Dry-run the new list of members, and yield a reason if another field manager owns that setting."""
        update = peers.plan_peer_list_update(state, self.scale_options.replicas)
        if update is None or not decide.build_plan(state, self.scale_options):
            return
        try:
            apply_config_maps(self.ctx.kube, update.config_maps, self.ctx.options.force, dry_run=True)
        except FieldConflict as conflict:
            message = (
                "Cannot scale: the list of members in the server's ConfigMap must change, but another field"
                f" manager owns it. {conflict}"
            )
            hint = (
                "Set ``pc_force=true`` to take ownership of the configuration. Then also change the list of"
                " members and their number in the other tool's chart or manifest, or that tool will revert"
                " them."
            )
            yield Reason(conflict.reason, message, hint=hint)

    def _check_admission_and_quota(self, statefulset: Object, new_member_count: int) -> Iterator[Reason]:
        kube = self.ctx.kube
        if admission_error := admission_checks.dry_run_pod(kube, statefulset).error:
            yield Reason("pod_cannot_be_created", admission_error)

        pvc_spec = statefulset["spec"]["volumeClaimTemplates"][0]["spec"]
        # Verifying a cloned volume takes one more PVC.
        size, needs_extra_pvc = pvc_spec["resources"]["requests"]["storage"], self.scale_options.use_seed
        demand = {
            "pods": parse_quantity(new_member_count),
            **compute_quota_needed_for_pvcs(
                pvc_spec.get("storageClassName", ""), size, new_member_count + needs_extra_pvc
            ),
        }
        quotas = kube.list_objects("ResourceQuota", self.ctx.namespace).items
        for limit_description, _amount in find_exceeded_quotas(
            quotas, demand, statefulset["spec"]["template"]["spec"]
        ):
            yield Reason(
                "quota_exceeded",
                f"{limit_description}, which is not enough for {new_member_count} more members.",
            )

    def describe_plan(self, state: StepState) -> list[str]:
        """Return lines that describe which members join and leave, and any message loss."""
        return [
            *decide.build_plan(state, self.scale_options),
            *shard_loss.format_message_loss_lines(self.message_loss, self.ctx.name),
        ]

    def list_members_to_stop(self, state: StepState) -> list[int]:
        """Return the ordinals of the members that leave."""
        return list(decide.list_ordinals_to_remove(state, self.scale_options))

    def choose_next_action(self, state: StepState) -> Action:
        """Return the next scaling action."""
        return decide.decide_next_scaling_action(state, self.scale_options, self.shard_state)

    def apply_write(self, action: WriteAction, state: StepState) -> None:
        """Carry out a write, including the actions that clone or reserve a volume or apply ConfigMaps."""
        if isinstance(action, CloneVolumeForNewMember):
            self._hold_log_for_new_member(state)
            clone = self._build_volume_copier(state).clone_running_member(
                action.source, state, ReplacementRecord(action.record.joining)
            )
            retry_on_conflict(lambda: self._save_cloned_volume_name(action.record, clone.volume))
        elif isinstance(action, ReserveVolumeForNewMember):
            self._build_volume_copier(state).reserve_volume_for_pvc(
                action.record.seed, state.sts.pvc_name(action.record.joining)
            )
        elif (
            isinstance(action, Patch)
            and get_annotations(action.patch).get(names.SCALING_ANNOTATION, "") is None
        ):
            # Scaling ends with this write, and a repeated run would have nothing to do.
            self.ctx.warnings.extend(sizing.format_warnings(try_retain_volumes(self.observer)))
        elif isinstance(action, PermitAction):
            change_permit(self.ctx.kube, self.ctx.namespace, action)
        elif isinstance(action, ApplyPeerConfig):
            apply_config_maps(self.ctx.kube, action.config_maps, self.ctx.options.force)
        super().apply_write(action, state)

    def _hold_log_for_new_member(self, state: StepState) -> None:
        """Ask the log hold to keep the log until this run ends, because raft does not know the member yet."""
        if not state.sts.has_log_hold:
            return
        client = KeyValueClient(self.ctx.kube, self.ctx.namespace, state.profile)
        pods = [member.pod.name for member in state.observation.members if member.pod and member.raft]

        def end_hold() -> None:
            with contextlib.suppress(PcError):  # the request also expires
                client.put(pods, log_hold.REQUEST_KEY, "until=0")

        client.put(pods, log_hold.REQUEST_KEY, f"until={self.ctx.kube.now() + log_hold.REQUEST_SECONDS:.0f}")
        self.ctx.lock.on_release(end_hold)

    def _save_cloned_volume_name(self, record: state_annotations.ScalingRecord, volume_name: str) -> None:
        """Store the cloned volume's name in the StatefulSet annotation that tracks the progress of scaling.

        Cloning takes a while, so the StatefulSet is read again to get its current resourceVersion.

        :raises Conflict: that annotation has changed in the meantime.
        """
        ctx = self.ctx
        statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        if (
            state_annotations.read_record_from_annotation(
                state_annotations.ScalingRecord, get_annotations(statefulset), names.SCALING_ANNOTATION
            )
            != record
        ):
            raise Conflict(
                f"Annotation {names.SCALING_ANNOTATION} of StatefulSet {ctx.name}, which records the"
                " progress of scaling, was changed while a volume was being copied for the new member."
            )

        annotations = {
            names.SCALING_ANNOTATION: state_annotations.serialize_record_for_annotation(
                replace(record, seed=volume_name)
            )
        }
        self._apply_patch(statefulset, {"metadata": {"annotations": annotations}, "spec": {}})


def _can_finish_manual_scaling(scaling: ManualScaling, requested: int | None) -> bool:
    """Return whether the requested count needs only removals, which the remaining pods can decide on."""
    return bool(
        requested
        and requested <= min(scaling.replicas, scaling.member_count)
        and 2 * scaling.replicas > scaling.member_count
    )


def scale_cluster(ctx: ModuleContext) -> Object:
    """Scale the cluster and return the result of ``pc_scale``.

    :raises PcError: a precondition failed, or the operation stopped.
    """
    requested_replicas = ctx.options.replicas
    if requested_replicas is not None:
        require_odd_replicas(requested_replicas)

    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    scaling = detect_manual_scaling(ctx, statefulset)
    if scaling and not _can_finish_manual_scaling(scaling, requested_replicas):
        raise_first(check_for_unfinished_restore(ctx.kube, ctx.namespace, ctx.name))
        raise scaling.reason.to_error()

    current_ordinals = get_desired_ordinals(statefulset)
    replicas = requested_replicas or require_odd_replicas(len(current_ordinals))
    result = run_after_moving_leaders_if_needed(
        ctx, current_ordinals[replicas:], lambda: run_operation(ScaleOperation(ctx, replicas))
    )
    return add_warning_if_outdated(ctx, repair_after_membership_change(ctx, result))
