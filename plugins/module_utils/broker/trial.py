# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a trial server, to find out whether the broker can start with new files."""

from __future__ import annotations

import secrets

from ..aliases import Object
from ..cluster.broker_names import CONTAINER
from ..cluster.managed_broker import Broker
from ..errors import Forbidden, InvalidObject, end_sentence
from ..k8s.objects import get_container_status, get_true_condition_types
from ..operation import helper_pods, pod_specs
from ..operation.run_context import RunContext
from . import trial_objects
from .members import Members
from .server_exit import explain_exit
from .server_files import ServerFiles

POLL_SECONDS = 0.5
PENDING_TIMEOUT_SECONDS = 120  # includes the image pull
START_TIMEOUT_SECONDS = 120


def explain_failed_start(
    run: RunContext, members: Members, broker: Broker, files: ServerFiles, has_bash: bool
) -> str:
    """Return a clause that says why a trial server does not serve; empty if it serves.

    If Kubernetes does not run the pod, the result is empty too, and the run gets a warning.
    """
    kube, profile = run.kube, members.spec.profile
    try:
        pod = kube.create(
            trial_objects.build_pod(
                members.statefulset, profile, broker.template["spec"], secrets.token_hex(3), has_bash
            )
        )
        run.log(f"testing the broker's settings and certificate in pod {pod['metadata']['name']}")
        for dependent in trial_objects.build_dependents(pod, profile, files, secrets.token_hex(32)):
            kube.create(dependent)
        pod = helper_pods.wait_for_pod(
            kube, pod, _is_running, run.waiter.poll(POLL_SECONDS, PENDING_TIMEOUT_SECONDS)
        )
        if _is_running(pod):
            pod = helper_pods.wait_for_pod(
                kube, pod, _is_serving, run.waiter.poll(POLL_SECONDS, START_TIMEOUT_SECONDS)
            )
        if _is_serving(pod):
            return ""
        is_evicted = pod["status"].get("reason") or "DisruptionTarget" in get_true_condition_types(pod)
        if not is_evicted and (_is_running(pod) or explain_exit(pod)):
            return explain_exit(pod) or "the server does not answer MQTT clients"
        obstacle = helper_pods.explain_failure(kube, pod)
    except (Forbidden, InvalidObject) as error:
        obstacle = str(error)
    finally:
        delete_pods(run)
    run.ctx.warnings.append(
        "unknown_fact: The broker's new settings and certificate were not tested in advance, because"
        f" the trial server could not run: {end_sentence(obstacle)}"
    )
    return ""


def delete_pods(run: RunContext) -> None:
    """Delete the trial servers, including those of killed runs."""
    selector = pod_specs.build_helper_selector(run.ctx.name, trial_objects.ROLE)
    helper_pods.delete_pods(run.kube, run.ctx.namespace, selector)


def _is_running(pod: Object) -> bool:
    return "running" in get_container_status(pod, CONTAINER).get("state", {})


def _is_serving(pod: Object) -> bool:
    return bool(get_container_status(pod, CONTAINER).get("ready"))
