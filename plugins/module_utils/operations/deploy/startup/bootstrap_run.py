# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the members of a new cluster one at a time. The ``bootstrap`` module makes the decisions."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ....base.aliases import Object
from ....base.errors import Conflict, Refused, Unreachable, retry_on_conflict
from ....base.reasons import get_rule
from ....base.timing import STEP_TIMEOUT_SECONDS, STUCK_TIMEOUT_SPEC, Timing
from ....base.wait import StuckDetector, poll_until_timeout
from ....cluster import names
from ....cluster.health import evaluation, report
from ....cluster.model import Health, Observation, Reason, StatefulSetView
from ....cluster.volumes import volume_guard
from ....engine import model
from ....engine.context import ModuleContext
from ....engine.loop import Iteration, LoopOperation, build_stop_error
from ....engine.model import Hold
from ....engine.observers import build_health_limits, create_observer
from ....engine.operation import Plan
from ....engine.pods.empty_start import PermitAction
from ....engine.pods.member_pods import change_permit
from ....engine.steps import Done
from ....k8s.client import Kube
from ....k8s.storage.pvc_deletion import PVC_KIND, delete_pvc_and_its_volume
from ....render import render
from ....render.preserved_settings import ConfigFiles
from ....render.settings import ClusterSpec
from ....server import calls, protocol
from ....server.profiles import Profile
from . import bootstrap
from .bootstrap import Action, AwaitMembers, FinishBootstrap, FinishJoin, RestartEmpty, Scale

BOOTSTRAP_SPEC: dict[str, t.Any] = {
    "wait_timeout": {"type": "int", "default": STEP_TIMEOUT_SECONDS},
    **STUCK_TIMEOUT_SPEC,
    "progress_file": {"type": "path"},
}
FIRST_POD_SECONDS = 3.0  # for the controller to create the first pod
JOIN_STALL_SECONDS = 10.0  # a join that makes no progress for this long was interrupted
MAX_RESTARTS = 5  # of members that have bootstrapped alone; on a busy node, several attempts can be too early
START_OVER_HINT = (
    "This cluster never finished its first start. To discard its volumes and start again, run the"
    " ``destroy`` playbook with ``pc_destroy_claims=true``, then the ``deploy`` playbook."
)
EMPTY_VOLUME_HINT = (
    "To return to a backup, run ``robustmq.placement_center.destroy``, which keeps the PVCs, and then"
    " ``robustmq.placement_center.restore``. To start again without data, destroy the cluster with"
    " ``pc_destroy_claims`` set to true, and deploy again."
)


def make_config_map_mutable(
    kube: Kube, cluster: ClusterSpec, name: str, files: ConfigFiles, started_members: int
) -> None:
    """Make the members' ConfigMap mutable, so that the bootstrap can edit its list of peers.

    The bootstrap adds a temporary peer entry, the split-brain guard. Call this before a pod mounts the
    ConfigMap, because a kubelet stops watching a ConfigMap after it has read an immutable version.
    """
    if name != cluster.config_map_name:
        config_map = kube.get("ConfigMap", name, cluster.namespace)
        if config_map and config_map.get("immutable"):
            kube.delete({**config_map, "kind": "ConfigMap"})
        if config_map is None or config_map.get("immutable"):
            versioned_copy = render.build_config_maps(cluster, files, versioned=True)[-1]
            kube.apply({key: value for key, value in versioned_copy.items() if key != "immutable"})
    if started_members > 1:
        _write_split_brain_guard(kube, cluster.profile, cluster.namespace, cluster.name, name, enabled=True)


def _write_split_brain_guard(
    kube: Kube, profile: Profile, namespace: str, cluster_name: str, config_map_name: str, enabled: bool
) -> None:
    """Add or remove the split-brain guard, a temporary peer entry, in the members' ConfigMap.

    After the guard is removed, a versioned ConfigMap (one with a hash in its name) is made immutable.
    """

    def patch_config_map() -> None:
        config_map = kube.get("ConfigMap", config_map_name, namespace)
        if config_map is None or config_map.get("immutable"):
            return
        files = bootstrap.set_split_brain_guard(profile, config_map.get("data") or {}, enabled)
        patch: Object = {} if files == (config_map.get("data") or {}) else {"data": files}
        if not enabled and names.is_per_revision_secret_or_config_map(
            {**config_map, "kind": "ConfigMap"}, cluster_name
        ):
            patch["immutable"] = True
        if patch:
            version = {"resourceVersion": config_map["metadata"]["resourceVersion"]}
            kube.merge_patch("ConfigMap", namespace, config_map_name, {"metadata": version, **patch})

    retry_on_conflict(patch_config_map)


class BootstrapState(t.NamedTuple):
    """The observed cluster, its health, and the next step. ``step`` is None once the bootstrap is over."""

    observation: Observation
    health: Health
    step: Action | None
    elapsed_seconds: float
    is_stuck: bool = False  # a problem that rarely resolves by itself has lasted for the stuck timeout
    is_join_stalled: bool = False


def permit_first_start(ctx: ModuleContext) -> None:
    """Give a new cluster's first pod its permit now, so that the pod need not wait for ``Bootstrap``."""
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    if statefulset is None or statefulset["spec"]["replicas"] != 1:
        return
    profile, target = ctx.choose_server_profile(statefulset), names.get_bootstrap_replica_count(statefulset)
    if not target or not volume_guard.is_guarded(profile.find_template_container(statefulset)):
        return
    for _attempt in poll_until_timeout(FIRST_POD_SECONDS, 0.1):
        observation = create_observer(ctx, profile).observe()
        health = evaluation.evaluate_health(observation, build_health_limits(ctx, profile))
        if isinstance(action := bootstrap.decide_next_action(observation, health, target), PermitAction):
            with contextlib.suppress(Conflict):
                change_permit(ctx.kube, ctx.namespace, action)
        elif (
            observation.sts
            and observation.sts.generation_observed
            and any(each.pod for each in observation.members)
        ):
            return


class Bootstrap(LoopOperation[BootstrapState]):
    """Adds members to a new cluster until the last member is a raft voter."""

    name = "deploy"
    title = "the first start"
    final_action_types = (Done,)

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self.options = Timing(step_timeout=ctx.options.wait_timeout, stuck_timeout=ctx.options.wait_patience)
        self._stuck_timer = StuckDetector[BootstrapState](self.options.stuck_timeout, _get_stuck_reason_code)
        self._states_before_restarts: list[BootstrapState] = []
        self._restart_join_stall_timer()

    def _restart_join_stall_timer(self) -> None:
        self._join_stall_timer = StuckDetector[BootstrapState](
            JOIN_STALL_SECONDS, _get_reason_code_if_join_unfinished
        )

    def plan(self) -> Plan:
        """Return whether the StatefulSet has an unfinished bootstrap."""
        ctx = self.ctx
        statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
        if statefulset is None or not names.get_bootstrap_replica_count(statefulset):
            return Plan(False, {})
        self._profile = ctx.choose_server_profile(statefulset)
        self._observer = create_observer(ctx, self._profile)
        return Plan(True, {})

    def act(self) -> Object:
        """Start members until the bootstrap is finished. A deployment writes no receipt.

        :raises Refused: a member is stuck, or the timeout has passed. The next run continues from there.
        """
        self._started_at = time.monotonic()
        outcome = self.run_loop()
        if isinstance(outcome.action, Hold):
            reasons = outcome.action.reasons
            if get_rule(reasons[0].code).control_lost:
                raise build_stop_error(self.title, reasons)
            raise _build_bootstrap_error(self._find_state_with_cause(outcome.state))
        return {}

    def _find_state_with_cause(self, last: BootstrapState) -> BootstrapState:
        """Return the last state, unless the time ran out while a lone member was starting again."""
        members = last.observation.members
        for state in self._states_before_restarts[-1:]:
            if len(state.observation.members) == len(members) and not (members[-1].raft or last.is_stuck):
                return state._replace(elapsed_seconds=last.elapsed_seconds)
        return last

    def observe(self, previous: Iteration[BootstrapState] | None) -> BootstrapState:
        """Observe the cluster, and time how long its problems have lasted."""
        observation = self._observer.observe()
        health = evaluation.evaluate_health(observation, build_health_limits(self.ctx, self._profile))
        health = evaluation.remove_health_problems(health, {"bootstrap_unfinished"})
        sts = observation.sts
        if sts is None or sts.terminating:
            raise Refused("set_missing", f"StatefulSet {self.ctx.name} was deleted during its first start.")
        target = names.get_bootstrap_replica_count({"metadata": {"annotations": sts.annotations}})
        elapsed_seconds = time.monotonic() - self._started_at
        may_restart = len(self._states_before_restarts) < MAX_RESTARTS
        step = bootstrap.decide_next_action(observation, health, target, may_restart) if target else None
        state = BootstrapState(observation, health, step, elapsed_seconds)
        return state._replace(
            is_stuck=self._stuck_timer(state, elapsed_seconds),
            is_join_stalled=self._join_stall_timer(state, elapsed_seconds),
        )

    def decide(self, state: BootstrapState) -> t.Any:
        """Return the next step, or a Hold if a member is stuck or the timeout has passed."""
        step = state.step
        if step is None:
            return Done("")
        is_late = state.is_stuck or state.elapsed_seconds >= self.options.step_timeout
        if is_late and not isinstance(step, FinishBootstrap):
            return Hold.from_reasons(_find_reason_for_delay(state))
        if isinstance(step, AwaitMembers) or (isinstance(step, FinishJoin) and not state.is_join_stalled):
            return model.Wait((step.reason,))
        return step

    def report_progress(self, state: BootstrapState, action: t.Any) -> None:
        """Log the members whose state has changed."""
        self.ctx.progress.log_changes(report.format_member_lines(state.observation, state.health))

    def apply(self, action: Action, state: BootstrapState) -> bool:
        """Carry out one step."""
        sts = t.cast(StatefulSetView, state.observation.sts)
        if isinstance(action, Scale):
            self._scale_statefulset(sts, action.replicas)
        elif isinstance(action, PermitAction):
            change_permit(self.ctx.kube, self.ctx.namespace, action)
        elif isinstance(action, RestartEmpty):
            self._states_before_restarts.append(state._replace(step=AwaitMembers(state.health.reasons[0])))
            self._restart_on_new_volume(action)
        elif isinstance(action, FinishJoin):
            self._finish_interrupted_join(action)
        else:
            self._set_split_brain_guard(sts, enabled=False)
            finished = dict.fromkeys((names.BOOTSTRAP_ANNOTATION, bootstrap.REUSED_PVCS_ANNOTATION))
            self._patch_statefulset(sts, finished, {})
        return True

    def wait_for_next_iteration(self, iteration: Iteration[BootstrapState]) -> Iteration[BootstrapState]:
        """Block until a pod changes or the poll interval ends, unless the bootstrap has just ended."""
        if not (iteration.did_write and isinstance(iteration.action, FinishBootstrap)):
            version = iteration.state.observation.pods_resource_version
            self.ctx.kube.wait_for_change("Pod", self.ctx.namespace, version, self.poll_interval_seconds)
        return iteration

    def _scale_statefulset(self, sts: StatefulSetView, replicas: int) -> None:
        if replicas > 1:
            self._set_split_brain_guard(sts, enabled=True)
        self._patch_statefulset(sts, {}, {"replicas": replicas})
        if replicas < sts.replicas:
            self.ctx.log(
                "no earlier member answers; stopping the newest member so that it does not form a separate"
                " cluster; it starts again when an earlier member is back"
            )

    def _restart_on_new_volume(self, action: RestartEmpty) -> None:
        kube, namespace = self.ctx.kube, self.ctx.namespace
        self.ctx.log(f"{action.pod.name} reached no peer and has no data; starting it again on a new volume")
        pvc = kube.get(PVC_KIND, action.pvc.name, namespace)
        if pvc and pvc["metadata"]["uid"] == action.pvc.uid:
            delete_pvc_and_its_volume(kube, pvc)
            metadata = {"name": action.pod.name, "namespace": namespace, "uid": action.pod.uid}
            kube.delete({"kind": "Pod", "metadata": metadata})

    def _finish_interrupted_join(self, action: FinishJoin) -> None:
        self.ctx.log(
            f"the member with raft id {action.member_id} joined only some raft groups; repeating its join"
        )
        self._restart_join_stall_timer()
        call = protocol.build_join_cluster_request(
            self._profile, action.member_id, action.address, range(1, action.member_id)
        )
        with contextlib.suppress(Unreachable):  # the next observation shows the result
            calls.request_membership_change(
                self.ctx.kube, self.ctx.namespace, action.leader_pod, self._profile, call
            )

    def _set_split_brain_guard(self, sts: StatefulSetView, enabled: bool) -> None:
        ctx = self.ctx
        if bootstrap.supports_split_brain_guard(self._profile, sts.image):
            _write_split_brain_guard(
                ctx.kube, self._profile, ctx.namespace, ctx.name, sts.config_map, enabled
            )

    def _patch_statefulset(self, sts: StatefulSetView, annotations: Object, spec: Object) -> None:
        patch = {
            "metadata": {"resourceVersion": sts.resource_version, "annotations": annotations},
            "spec": spec,
        }
        self.ctx.kube.merge_patch("StatefulSet", self.ctx.namespace, self.ctx.name, patch)


def _get_stuck_reason_code(state: BootstrapState) -> str:
    """Return the reason code of a problem that rarely resolves by itself; empty if there is none."""
    if isinstance(state.step, AwaitMembers) and state.step.blocked:
        return state.step.reason.code
    if isinstance(state.step, (PermitAction, RestartEmpty)):
        return ""
    split_brain_codes = (reason.code for reason in state.health.reasons if reason.code == "split_brain")
    return evaluation.find_persistent_problem_code(state.health) or next(split_brain_codes, "")


def _get_reason_code_if_join_unfinished(state: BootstrapState) -> str:
    return "voter_missing" if isinstance(state.step, FinishJoin) else ""


def _find_reason_for_delay(state: BootstrapState) -> Reason:
    """Return the problem that keeps the bootstrap from finishing."""
    wait_reason = Reason("bootstrap_unfinished", "Not all members have started.")
    if isinstance(state.step, (AwaitMembers, FinishJoin)):
        wait_reason = state.step.reason
    stuck_code = _get_stuck_reason_code(state)
    return next((reason for reason in state.health.reasons if reason.code == stuck_code), wait_reason)


def _build_bootstrap_error(state: BootstrapState) -> Refused:
    """Return the error for a failed bootstrap, with the same result keys that ``pc_health`` returns."""
    observation, health, elapsed_seconds = state.observation, state.health, state.elapsed_seconds
    reason = _find_reason_for_delay(state)
    hint = reason.format_hint()
    if reason.code in ("join_blocked", "split_brain"):
        hint = START_OVER_HINT
    elif reason.code == volume_guard.BLOCKED_CODE:
        hint = EMPTY_VOLUME_HINT
    health = evaluation.add_health_problems(health, [] if health.reasons else [reason])
    partial_result = {
        "summary": report.format_health_summary(observation, health),
        "screen": report.build_status_screen(observation, health),
        "waited_seconds": round(elapsed_seconds, 1),
        **report.build_health_result(observation, health),
    }
    text = f"The cluster has not started after {elapsed_seconds:.0f} s. {reason.code}: {reason.message}"
    return Refused(reason.code, text, hint, partial_result)
