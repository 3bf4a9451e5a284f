# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start the members of a new cluster one at a time. The ``bootstrap`` module makes the decisions."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ...aliases import Object
from ...cluster import evaluation, names, report, volume_guard
from ...cluster.model import Health, Observation, Reason, StatefulSetView
from ...context import ModuleContext
from ...definition import render
from ...definition.preserved_settings import ConfigFiles
from ...definition.settings import ClusterSpec
from ...errors import Conflict, PcError, Refused, Unreachable, retry_on_conflict
from ...k8s.client import Kube
from ...observers import build_health_limits, create_observer
from ...operation.empty_start import PermitAction
from ...operation.member_pods import change_permit
from ...server import calls, protocol
from ...server.profiles import Profile
from ...timing import STEP_TIMEOUT_SECONDS, STUCK_TIMEOUT_SPEC
from ...wait import Clock, StuckDetector, describe_wait_by_reasons, poll_until_timeout, wait_until_stable
from . import bootstrap
from .bootstrap import Action, FinishBootstrap, FinishJoin, Scale, Wait

BOOTSTRAP_SPEC: dict[str, t.Any] = {
    "wait_timeout": {"type": "int", "default": STEP_TIMEOUT_SECONDS},
    **STUCK_TIMEOUT_SPEC,
    "progress_file": {"type": "path"},
}
FIRST_POD_SECONDS = 3.0  # for the controller to create the first pod
JOIN_STALL_SECONDS = 10.0  # a join that makes no progress for this long was interrupted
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
    """One bootstrap step: the observed cluster, its health, and the next action.

    ``action`` is None once the bootstrap is over.
    """

    observation: Observation
    health: Health
    action: Action | None


def start_members(ctx: ModuleContext) -> bool:
    """Continue an unfinished bootstrap to its end; return whether anything was written.

    :raises Refused: a member is stuck, or the timeout has passed. The next run continues from there.
    """
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    if statefulset is None or not names.get_bootstrap_replica_count(statefulset):
        return False
    run = BootstrapRunner(ctx, ctx.choose_server_profile(statefulset))
    try:
        run.run_to_completion()
    except PcError as exc:
        exc.partial_result["changed"] = run.changed
        raise
    return run.changed


def permit_first_start(ctx: ModuleContext) -> None:
    """Give a new cluster's first pod its permit now, so that the pod need not wait for ``start_members``."""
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


class BootstrapRunner:
    """The loop that observes the cluster and adds members until the last member is a raft voter.

    The loop does not lock the cluster with the Lease, for two reasons. Other operations do not start while
    the StatefulSet has the bootstrap annotation. Also, every write to the StatefulSet includes the observed
    resourceVersion, so it fails after a concurrent change.
    """

    def __init__(self, ctx: ModuleContext, profile: Profile) -> None:
        self._ctx, self._profile = ctx, profile
        self._observer = create_observer(ctx, profile)
        self._health_limits = build_health_limits(ctx, profile)
        self._progress = ctx.progress
        self._join_stall_timer = StuckDetector[BootstrapState](
            JOIN_STALL_SECONDS, _get_reason_code_if_join_unfinished
        )
        self._pods_resource_version = ""
        self.changed = False

    def run_to_completion(self) -> None:
        """Start members until the bootstrap is finished.

        :raises Refused: a member is stuck, or the timeout has passed.
        """
        ctx, params = self._ctx, self._ctx.params
        is_stuck = StuckDetector[BootstrapState](params["wait_patience"], _get_stuck_reason_code)
        outcome = wait_until_stable(
            self._observe_and_act,
            is_good=lambda state: state.action is None,
            stable_seconds=0,
            timeout_seconds=params["wait_timeout"],
            should_give_up=is_stuck,
            clock=Clock(
                pause=lambda seconds: ctx.kube.wait_for_change(
                    "Pod", ctx.namespace, self._pods_resource_version, seconds
                )
            ),
        )
        if not outcome.is_stable:
            raise _build_bootstrap_error(outcome.last_observation, outcome.elapsed_seconds)

    def _observe_and_act(self) -> BootstrapState:
        if self._progress.abandoned:
            raise Refused("abandoned", "Stopped starting members because ansible-playbook has exited.")
        observation = self._observer.observe()
        self._pods_resource_version = observation.pods_resource_version
        health = evaluation.evaluate_health(observation, self._health_limits)
        health = evaluation.remove_health_problems(health, {"bootstrap_unfinished"})
        self._progress.log_changes(report.format_member_lines(observation, health))

        sts = observation.sts
        if sts is None or sts.terminating:
            raise Refused("set_missing", f"StatefulSet {self._ctx.name} was deleted during its first start.")
        target = names.get_bootstrap_replica_count({"metadata": {"annotations": sts.annotations}})
        state = BootstrapState(
            observation, health, bootstrap.decide_next_action(observation, health, target) if target else None
        )

        describe_wait_by_reasons([state.action.reason] if isinstance(state.action, Wait) else health.reasons)
        stalled = self._join_stall_timer(state, time.monotonic())
        with contextlib.suppress(Conflict):  # the next observation reads the new resourceVersion
            if isinstance(state.action, Scale):
                self._scale_statefulset(sts, state.action.replicas)
            elif isinstance(state.action, PermitAction):
                change_permit(self._ctx.kube, self._ctx.namespace, state.action)
                self.changed = True
            elif isinstance(state.action, FinishJoin) and stalled:
                self._finish_interrupted_join(state.action)
            elif isinstance(state.action, FinishBootstrap):
                self._set_split_brain_guard(sts, enabled=False)
                finished = dict.fromkeys((names.BOOTSTRAP_ANNOTATION, bootstrap.REUSED_PVCS_ANNOTATION))
                self._patch_statefulset(sts, finished, {})
                return state._replace(action=None)
        return state

    def _scale_statefulset(self, sts: StatefulSetView, replicas: int) -> None:
        if replicas > 1:
            self._set_split_brain_guard(sts, enabled=True)
        self._patch_statefulset(sts, {}, {"replicas": replicas})
        if replicas < sts.replicas:
            self._progress.log(
                "no earlier member answers; stopping the newest member so that it does not form a separate"
                " cluster; it starts again when an earlier member is back"
            )

    def _finish_interrupted_join(self, action: FinishJoin) -> None:
        self._progress.log(
            f"the member with raft id {action.member_id} joined only some raft groups; repeating its join"
        )
        self._join_stall_timer = StuckDetector[BootstrapState](
            JOIN_STALL_SECONDS, _get_reason_code_if_join_unfinished
        )
        call = protocol.build_join_cluster_request(
            self._profile, action.member_id, action.address, range(1, action.member_id)
        )
        with contextlib.suppress(Unreachable):  # the next observation shows the result
            calls.request_membership_change(
                self._ctx.kube, self._ctx.namespace, action.leader_pod, self._profile, call
            )
        self.changed = True

    def _set_split_brain_guard(self, sts: StatefulSetView, enabled: bool) -> None:
        ctx = self._ctx
        if bootstrap.supports_split_brain_guard(self._profile, sts.image):
            _write_split_brain_guard(
                ctx.kube, self._profile, ctx.namespace, ctx.name, sts.config_map, enabled
            )

    def _patch_statefulset(self, sts: StatefulSetView, annotations: Object, spec: Object) -> None:
        patch = {
            "metadata": {"resourceVersion": sts.resource_version, "annotations": annotations},
            "spec": spec,
        }
        self._ctx.kube.merge_patch("StatefulSet", self._ctx.namespace, self._ctx.name, patch)
        self.changed = True


def _get_stuck_reason_code(state: BootstrapState) -> str:
    """Return the reason code of a problem that rarely resolves by itself; empty if there is none."""
    if isinstance(state.action, Wait) and state.action.blocked:
        return state.action.reason.code
    if isinstance(state.action, PermitAction):
        return ""
    split_brain_codes = (reason.code for reason in state.health.reasons if reason.code == "split_brain")
    return evaluation.find_persistent_problem_code(state.health) or next(split_brain_codes, "")


def _get_reason_code_if_join_unfinished(state: BootstrapState) -> str:
    return "voter_missing" if isinstance(state.action, FinishJoin) else ""


def _build_bootstrap_error(state: BootstrapState, elapsed_seconds: float) -> Refused:
    """Return the error for a failed bootstrap, with the same result keys that ``pc_health`` returns."""
    observation, health, action = state
    wait_reason = Reason("bootstrap_unfinished", "Not all members have started.")
    if isinstance(action, (Wait, FinishJoin)):
        wait_reason = action.reason
    reason = next(
        (candidate for candidate in health.reasons if candidate.code == _get_stuck_reason_code(state)),
        wait_reason,
    )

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
