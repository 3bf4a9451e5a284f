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
from . import bootstrap, manifests, settings
from .bootstrap import Action, Finish, FinishJoin, Scale, Wait
from .kept_settings import Files
from .settings import Cluster

SPEC: dict[str, t.Any] = {
    "wait_timeout": {"type": "int", "default": STEP_TIMEOUT_SECONDS},
    **STUCK_TIMEOUT_SPEC,
    "progress_file": {"type": "path"},
}
JOIN_SECONDS = 10.0  # a join that makes no progress for this long was interrupted
DEFAULT_IMAGE_SECONDS = 5.0  # the default image is not published, so further pull attempts rarely help
START_AGAIN = (
    "The cluster has never been complete. To discard its volumes and start again, run ``destroy`` with"
    " ``pc_destroy_claims: true``, then ``deploy``."
)


def unlock_config(kube: Kube, where: Cluster, name: str, files: Files, started: int) -> None:
    """Make the members' ConfigMap writable for the join guard, before a pod mounts it.

    A kubelet stops watching a ConfigMap once it has seen it immutable.
    """
    if name != where.config_map:
        live = kube.get("ConfigMap", name, where.namespace)
        if live and live.get("immutable"):
            kube.delete({**live, "kind": "ConfigMap"})
        if live is None or live.get("immutable"):
            copy = manifests.config_maps(where, files, versioned=True)[-1]
            kube.apply({key: value for key, value in copy.items() if key != "immutable"})
    if started > 1:
        _write_guard(kube, where.profile, where.namespace, where.name, name, on=True)


def _write_guard(kube: Kube, profile: Profile, namespace: str, cluster: str, name: str, on: bool) -> None:
    """Add the join guard, or remove it and make a versioned copy immutable."""

    def write() -> None:
        live = kube.get("ConfigMap", name, namespace)
        if live is None or live.get("immutable"):
            return
        files = bootstrap.with_guard(profile, live.get("data") or {}, on)
        patch: Object = {} if files == (live.get("data") or {}) else {"data": files}
        if not on and names.is_revision_config_copy({**live, "kind": "ConfigMap"}, cluster):
            patch["immutable"] = True
        if patch:
            version = {"resourceVersion": live["metadata"]["resourceVersion"]}
            kube.merge_patch("ConfigMap", namespace, name, {"metadata": version, **patch})

    retry_on_conflict(write)


class State(t.NamedTuple):
    """One observation and what follows from it; ``action`` is None once the bootstrap is over."""

    observation: Observation
    verdict: Health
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
        run.complete()
    except PcError as exc:
        exc.partial_result["changed"] = run.wrote
        raise
    return run.wrote


class Bootstrap:
    """Observes, decides and writes until the last member is a voter.

    It takes no Lease: other operations reject a cluster with the annotation, and every write to the
    StatefulSet carries the version that its decision was based on.
    """

    def __init__(self, job: ModuleContext, profile: Profile) -> None:
        self._job, self._profile = job, profile
        self._observer = job.new_observer(profile)
        self._limits = job.health_limits(profile)
        self._progress = job.progress
        self._join_stalled = StuckDetector[State](JOIN_SECONDS, _unfinished_join_code)
        self._pods_version = ""
        self.wrote = False

    def complete(self) -> None:
        """:raises Refused: a member is stuck, or the timeout has passed."""
        job, options = self._job, self._job.params
        stuck = StuckDetector[State](options["wait_patience"], _stuck_code)
        unpublished = StuckDetector[State](DEFAULT_IMAGE_SECONDS, _default_image_code)
        waited = wait_until_stable(
            self._step,
            is_good=lambda state: state.action is None,
            stable_seconds=0,
            timeout_seconds=options["wait_timeout"],
            should_give_up=lambda state, seconds: stuck(state, seconds) | unpublished(state, seconds),
            clock=Clock(
                pause=lambda s: job.kube.wait_for_change("Pod", job.namespace, self._pods_version, s)
            ),
        )
        if not waited.is_stable:
            raise _failure(waited.last_observation, waited.elapsed_seconds, options)

    def _step(self) -> State:
        if self._progress.abandoned:
            raise Refused("abandoned", "Stopped starting members: ansible-playbook has ended")
        observation = self._observer.observe()
        self._pods_version = observation.pods_resource_version
        verdict = cluster_verdict.evaluate_health(observation, self._limits)
        verdict = cluster_verdict.without_reasons(verdict, {"bootstrap_unfinished"})
        self._progress.log_changes(report.format_member_lines(observation, verdict))

        statefulset = observation.sts
        if statefulset is None or statefulset.terminating:
            raise Refused("set_missing", f"StatefulSet {self._job.name} was deleted during its first start")
        target = names.get_bootstrap_replicas({"metadata": {"annotations": statefulset.annotations}})
        state = State(
            observation, verdict, bootstrap.decide(observation, verdict, target) if target else None
        )

        stalled = self._join_stalled(state, time.monotonic())
        with contextlib.suppress(Conflict):  # the next observation has the new version
            if isinstance(state.action, Scale):
                self._scale(statefulset, state.action.replicas)
            elif isinstance(state.action, FinishJoin) and stalled:
                self._finish_join(state.action)
            elif isinstance(state.action, Finish):
                self._set_guard(statefulset, on=False)
                self._patch(statefulset, {names.BOOTSTRAP_ANNOTATION: None}, {})
                return state._replace(action=None)
        return state

    def _scale(self, statefulset: StatefulSetView, replicas: int) -> None:
        if replicas > 1:
            self._set_guard(statefulset, on=True)
        self._patch(statefulset, {}, {"replicas": replicas})
        if replicas < statefulset.replicas:
            self._progress.log("no earlier member answers: the newest member stops until one is back")

    def _finish_join(self, action: FinishJoin) -> None:
        self._progress.log(f"raft id {action.member_id} joined only some raft groups: repeating its join")
        self._join_stalled = StuckDetector[State](JOIN_SECONDS, _unfinished_join_code)
        call = protocol.build_join_call(
            self._profile, action.member_id, action.address, range(1, action.member_id)
        )
        with contextlib.suppress(Unreachable):  # the next observation shows the result
            calls.request_membership_change(
                self._job.kube, self._job.namespace, action.leader_pod, self._profile, call
            )
        self.wrote = True

    def _set_guard(self, statefulset: StatefulSetView, on: bool) -> None:
        job = self._job
        if bootstrap.supports_guard(self._profile, statefulset.image):
            _write_guard(job.kube, self._profile, job.namespace, job.name, statefulset.config_map, on)

    def _patch(self, statefulset: StatefulSetView, annotations: Object, spec: Object) -> None:
        patch = {
            "metadata": {"resourceVersion": statefulset.resource_version, "annotations": annotations},
            "spec": spec,
        }
        self._job.kube.merge_patch("StatefulSet", self._job.namespace, self._job.name, patch)
        self.wrote = True


def _stuck_code(state: State) -> str:
    """Return the code of a state that rarely ends by itself; empty if there is none."""
    if isinstance(state.action, Wait) and state.action.blocked:
        return state.action.reason.code
    split = (each.code for each in state.verdict.reasons if each.code == "split_brain")
    return cluster_verdict.find_stuck_reason_code(state.verdict) or next(split, "")


def _unfinished_join_code(state: State) -> str:
    return "voter_missing" if isinstance(state.action, FinishJoin) else ""


def _default_image_code(state: State) -> str:
    """Return ``pod_image`` if the default image cannot be pulled, else an empty string."""
    statefulset = state.observation.sts
    is_default = statefulset is not None and settings.is_default_image(statefulset.image)
    return (
        "pod_image"
        if is_default and cluster_verdict.find_stuck_reason_code(state.verdict) == "pod_image"
        else ""
    )


def _failure(state: State, seconds: float, options: Options) -> Refused:
    """Build the failure, with the facts that ``pc_health`` returns."""
    observation, verdict, action = state
    waiting = Reason("bootstrap_unfinished", "not all members have started")
    if isinstance(action, (Wait, FinishJoin)):
        waiting = action.reason
    reason = next((each for each in verdict.reasons if each.code == _stuck_code(state)), waiting)

    hint = None
    if _default_image_code(state):
        hint = settings.published_image_hint(options["namespace"], options["name"])
    elif reason.code in ("join_blocked", "split_brain"):
        hint = START_AGAIN
    verdict = cluster_verdict.with_reasons(verdict, [] if verdict.reasons else [reason])
    facts = {
        "summary": report.format_health_summary(observation, verdict),
        "screen": report.build_status_screen(observation, verdict),
        "waited_seconds": round(seconds, 1),
        **report.build_health_result(observation, verdict),
    }
    text = f"the cluster has not started after {seconds:.0f} s: {reason.code}: {reason.message}"
    return Refused(reason.code, text, hint, facts)
