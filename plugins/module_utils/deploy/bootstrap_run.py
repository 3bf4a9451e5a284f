# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carry out the first start of a cluster; ``bootstrap`` has the decisions."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ..aliases import Object, Options
from ..cluster import evaluation as cluster_verdict
from ..cluster import names, report
from ..cluster.model import Health, Observation, Reason, StatefulSetView
from ..context import ModuleContext
from ..errors import Conflict, PcError, Refused, Unreachable, retry_on_conflict
from ..k8s.client import Kube
from ..server import calls, protocol
from ..server.profiles import Profile
from ..timing import STEP_TIMEOUT_SECONDS, STUCK_TIMEOUT_SPEC
from ..wait import Clock, StuckDetector, wait_until_stable
from . import bootstrap, render, settings
from .bootstrap import Action, FinishBootstrap, FinishJoin, Scale, Wait
from .preserved_settings import ConfigFiles
from .settings import ClusterSpec

BOOTSTRAP_SPEC: dict[str, t.Any] = {
    "wait_timeout": {"type": "int", "default": STEP_TIMEOUT_SECONDS},
    **STUCK_TIMEOUT_SPEC,
    "progress_file": {"type": "path"},
}
JOIN_STALL_SECONDS = 10.0  # a join that makes no progress for this long was interrupted
DEFAULT_IMAGE_PULL_TIMEOUT_SECONDS = (
    5.0  # the default image is not published, so further pull attempts rarely help
)
START_OVER_HINT = (
    "The cluster has never been complete. To discard its volumes and start again, run ``destroy`` with"
    " ``pc_destroy_claims: true``, then ``deploy``."
)


def make_config_map_mutable(
    kube: Kube, where: ClusterSpec, name: str, files: ConfigFiles, started: int
) -> None:
    """Make the members' ConfigMap writable for the join guard, before a pod mounts it.

    A kubelet stops watching a ConfigMap once it has seen it immutable.
    """
    if name != where.config_map_name:
        live = kube.get("ConfigMap", name, where.namespace)
        if live and live.get("immutable"):
            kube.delete({**live, "kind": "ConfigMap"})
        if live is None or live.get("immutable"):
            copy = render.build_config_maps(where, files, versioned=True)[-1]
            kube.apply({key: value for key, value in copy.items() if key != "immutable"})
    if started > 1:
        _write_join_guard(kube, where.profile, where.namespace, where.name, name, enabled=True)


def _write_join_guard(
    kube: Kube, profile: Profile, namespace: str, cluster: str, name: str, enabled: bool
) -> None:
    """Add the join guard, or remove it and make a versioned copy immutable."""

    def write() -> None:
        live = kube.get("ConfigMap", name, namespace)
        if live is None or live.get("immutable"):
            return
        files = bootstrap.set_join_guard(profile, live.get("data") or {}, enabled)
        patch: Object = {} if files == (live.get("data") or {}) else {"data": files}
        if not enabled and names.is_revision_config_copy({**live, "kind": "ConfigMap"}, cluster):
            patch["immutable"] = True
        if patch:
            version = {"resourceVersion": live["metadata"]["resourceVersion"]}
            kube.merge_patch("ConfigMap", namespace, name, {"metadata": version, **patch})

    retry_on_conflict(write)


class BootstrapState(t.NamedTuple):
    """One observation and what follows from it; ``action`` is None once the bootstrap is over."""

    observation: Observation
    health: Health
    action: Action | None


def start_members(job: ModuleContext) -> bool:
    """Continue an unfinished bootstrap to its end; return whether anything was written.

    :raises Refused: a member is stuck, or the timeout has passed. The next run continues from there.
    """
    live = job.kube.get("StatefulSet", job.name, job.namespace)
    if live is None or not names.get_bootstrap_replicas(live):
        return False
    run = Bootstrap(job, job.profile_for_statefulset(live))
    try:
        run.run_to_completion()
    except PcError as exc:
        exc.partial_result["changed"] = run.changed
        raise
    return run.changed


class Bootstrap:
    """Observes, decides and writes until the last member is a voter.

    It takes no Lease: other operations reject a cluster with the annotation, and every write to the
    StatefulSet carries the version that its decision was based on.
    """

    def __init__(self, job: ModuleContext, profile: Profile) -> None:
        self._ctx, self._profile = job, profile
        self._observer = job.new_observer(profile)
        self._health_limits = job.health_limits(profile)
        self._progress = job.progress
        self._join_stall_timer = StuckDetector[BootstrapState](JOIN_STALL_SECONDS, _get_unfinished_join_code)
        self._pods_resource_version = ""
        self.changed = False

    def run_to_completion(self) -> None:
        """:raises Refused: a member is stuck, or the timeout has passed."""
        job, options = self._ctx, self._ctx.params
        stuck = StuckDetector[BootstrapState](options["wait_patience"], _get_stuck_code)
        unpublished = StuckDetector[BootstrapState](
            DEFAULT_IMAGE_PULL_TIMEOUT_SECONDS, _get_default_image_error_code
        )
        waited = wait_until_stable(
            self._observe_and_act,
            is_good=lambda state: state.action is None,
            stable_seconds=0,
            timeout_seconds=options["wait_timeout"],
            should_give_up=lambda state, seconds: stuck(state, seconds) | unpublished(state, seconds),
            clock=Clock(
                pause=lambda s: job.kube.wait_for_change("Pod", job.namespace, self._pods_resource_version, s)
            ),
        )
        if not waited.is_stable:
            raise _build_failure(waited.last_observation, waited.elapsed_seconds, options)

    def _observe_and_act(self) -> BootstrapState:
        if self._progress.abandoned:
            raise Refused("abandoned", "Stopped starting members: ansible-playbook has ended")
        observation = self._observer.observe()
        self._pods_resource_version = observation.pods_resource_version
        verdict = cluster_verdict.evaluate_health(observation, self._health_limits)
        verdict = cluster_verdict.without_reasons(verdict, {"bootstrap_unfinished"})
        self._progress.log_changes(report.format_member_lines(observation, verdict))

        statefulset = observation.sts
        if statefulset is None or statefulset.terminating:
            raise Refused("set_missing", f"StatefulSet {self._ctx.name} was deleted during its first start")
        target = names.get_bootstrap_replicas({"metadata": {"annotations": statefulset.annotations}})
        state = BootstrapState(
            observation, verdict, bootstrap.decide(observation, verdict, target) if target else None
        )

        stalled = self._join_stall_timer(state, time.monotonic())
        with contextlib.suppress(Conflict):  # the next observation has the new version
            if isinstance(state.action, Scale):
                self._scale_statefulset(statefulset, state.action.replicas)
            elif isinstance(state.action, FinishJoin) and stalled:
                self._finish_join(state.action)
            elif isinstance(state.action, FinishBootstrap):
                self._set_join_guard(statefulset, enabled=False)
                self._patch_statefulset(statefulset, {names.BOOTSTRAP_ANNOTATION: None}, {})
                return state._replace(action=None)
        return state

    def _scale_statefulset(self, statefulset: StatefulSetView, replicas: int) -> None:
        if replicas > 1:
            self._set_join_guard(statefulset, enabled=True)
        self._patch_statefulset(statefulset, {}, {"replicas": replicas})
        if replicas < statefulset.replicas:
            self._progress.log("no earlier member answers: the newest member stops until one is back")

    def _finish_join(self, action: FinishJoin) -> None:
        self._progress.log(f"raft id {action.member_id} joined only some raft groups: repeating its join")
        self._join_stall_timer = StuckDetector[BootstrapState](JOIN_STALL_SECONDS, _get_unfinished_join_code)
        call = protocol.build_join_call(
            self._profile, action.member_id, action.address, range(1, action.member_id)
        )
        with contextlib.suppress(Unreachable):  # the next observation shows the result
            calls.request_membership_change(
                self._ctx.kube, self._ctx.namespace, action.leader_pod, self._profile, call
            )
        self.changed = True

    def _set_join_guard(self, statefulset: StatefulSetView, enabled: bool) -> None:
        job = self._ctx
        if bootstrap.supports_join_guard(self._profile, statefulset.image):
            _write_join_guard(
                job.kube, self._profile, job.namespace, job.name, statefulset.config_map, enabled
            )

    def _patch_statefulset(self, statefulset: StatefulSetView, annotations: Object, spec: Object) -> None:
        patch = {
            "metadata": {"resourceVersion": statefulset.resource_version, "annotations": annotations},
            "spec": spec,
        }
        self._ctx.kube.merge_patch("StatefulSet", self._ctx.namespace, self._ctx.name, patch)
        self.changed = True


def _get_stuck_code(state: BootstrapState) -> str:
    """Return the code of a state that rarely ends by itself; empty if there is none."""
    if isinstance(state.action, Wait) and state.action.blocked:
        return state.action.reason.code
    split = (each.code for each in state.health.reasons if each.code == "split_brain")
    return cluster_verdict.find_stuck_reason_code(state.health) or next(split, "")


def _get_unfinished_join_code(state: BootstrapState) -> str:
    return "voter_missing" if isinstance(state.action, FinishJoin) else ""


def _get_default_image_error_code(state: BootstrapState) -> str:
    """Return ``pod_image`` if the default image cannot be pulled, else an empty string."""
    statefulset = state.observation.sts
    is_default = statefulset is not None and settings.is_default_image(statefulset.image)
    return (
        "pod_image"
        if is_default and cluster_verdict.find_stuck_reason_code(state.health) == "pod_image"
        else ""
    )


def _build_failure(state: BootstrapState, seconds: float, options: Options) -> Refused:
    """Build the failure, with the facts that ``pc_health`` returns."""
    observation, verdict, action = state
    waiting = Reason("bootstrap_unfinished", "not all members have started")
    if isinstance(action, (Wait, FinishJoin)):
        waiting = action.reason
    reason = next((each for each in verdict.reasons if each.code == _get_stuck_code(state)), waiting)

    hint = None
    if _get_default_image_error_code(state):
        hint = settings.format_published_image_hint(options["namespace"], options["name"])
    elif reason.code in ("join_blocked", "split_brain"):
        hint = START_OVER_HINT
    verdict = cluster_verdict.with_reasons(verdict, [] if verdict.reasons else [reason])
    facts = {
        "summary": report.format_health_summary(observation, verdict),
        "screen": report.build_status_screen(observation, verdict),
        "waited_seconds": round(seconds, 1),
        **report.build_health_result(observation, verdict),
    }
    text = f"the cluster has not started after {seconds:.0f} s: {reason.code}: {reason.message}"
    return Refused(reason.code, text, hint, facts)
