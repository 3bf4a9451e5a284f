# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops, restarts and starts the managed broker.

An annotation records that a restart is due, so that the next run finishes what a killed run has begun.
"""

from __future__ import annotations

import contextlib
import datetime
import time

from ..aliases import Object
from ..cluster import broker_names, views
from ..cluster.broker_names import CONTAINER, RESTART_ANNOTATION
from ..cluster.managed_broker import (
    Broker,
    find_managed_broker,
    is_managed,
    patch_statefulset,
    read_broker,
    request_restart,
)
from ..context import ModuleContext
from ..errors import Conflict, Refused, end_sentence, report_changed_on_error
from ..k8s.client import Kube
from ..k8s.event_messages import format_relevant_event
from ..k8s.lookups import list_object_events
from ..operation import helper_pods
from ..operation.pending_pods import choose_pending_timeout
from ..operation.pod_termination import wait_until_pods_are_gone
from ..operation.run_context import RunContext, run_with_lease
from ..timing import STUCK_TIMEOUT_SECONDS
from ..wait import Waiter, describe_wait
from .members import Members, read_members
from .offsets import rewind_offsets

POLL_SECONDS = 0.5


def describe_restart(name: str, verb: str = "restart") -> str:
    """Return the plan line for a restart or stop of the broker."""
    return f"{verb} pod {broker_names.get_pod_name(name)}, which disconnects all MQTT clients"


def stop(kube: Kube, broker: Broker, waiter: Waiter) -> None:
    """Stop the broker until ``start`` is called."""
    request_restart(kube, broker, replicas=0)
    wait_until_pods_are_gone(kube, broker.statefulset, waiter)


def start(run: RunContext, members: Members, name: str) -> None:
    """Wait until the broker runs its latest pod template, and give it the stored subscriptions."""
    broker = _wait_until_ready(run, name)
    if not broker.has_subscriptions:
        _announce_subscriptions(run, members, broker)
    _label_pvc(run, name)
    annotations = {broker_names.SUBSCRIBED_ANNOTATION: broker.process_id, RESTART_ANNOTATION: None}
    patch_statefulset(run.kube, broker, annotations, {})


def restart(run: RunContext, members: Members, broker: Broker) -> None:
    """Stop the broker if it runs, correct the consumer offsets, and start the broker."""
    stop(run.kube, broker, run.waiter)
    rewind_offsets(run, members)
    start(run, members, broker.name)


def finish_restart(ctx: ModuleContext, result: Object) -> Object:
    """Start the managed broker if that is due, and return an operation's result with this step added."""
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker is None or not broker.is_restart_due:
        return result
    line = f"start pod {broker_names.get_pod_name(broker.name)}"
    if not ctx.check_mode:
        with report_changed_on_error(changed=True), run_with_lease(ctx, "broker") as run:
            run.log(line)
            restart(run, read_members(ctx, must_be_healthy=False), broker)
    return {**result, "changed": True, "plan": [*result.get("plan", ()), line]}


def _wait_until_ready(run: RunContext, name: str) -> Broker:
    kube, namespace, pod_name = run.kube, run.ctx.namespace, broker_names.get_pod_name(name)
    started_at = time.monotonic()
    for _attempt in run.waiter.poll(POLL_SECONDS):
        broker = run.waiter.retry(lambda: read_broker(kube, namespace, name))
        if broker is None:
            raise Refused("set_missing", f"StatefulSet {name} was deleted.", "Run the ``broker`` playbook.")
        if not broker.statefulset["spec"]["replicas"]:
            patch_statefulset(kube, broker, {}, {"replicas": 1})
        cause = _replace_or_explain_pod(kube, broker)
        if not cause:
            return broker
        describe_wait(end_sentence(f"Pod {pod_name} is not ready: {cause}"))
        if time.monotonic() - started_at > max(STUCK_TIMEOUT_SECONDS, choose_pending_timeout(cause)):
            break
    raise Refused(
        "clients_stalled",
        end_sentence(f"The broker in pod {pod_name} did not start: {cause}"),
        "Raise the memory limit in ``pc_broker_resources``."
        if "OOMKilled" in cause
        else f"Find the cause with ``kubectl logs {pod_name} -n {namespace}``, and correct it.",
    )


def _replace_or_explain_pod(kube: Kube, broker: Broker) -> str:
    """Delete an outdated pod. Return why the broker is not serving; empty if it is."""
    metadata, status = broker.statefulset["metadata"], broker.statefulset.get("status", {})
    if broker.pod is None or status.get("observedGeneration") != metadata["generation"]:
        events = list_object_events(kube, metadata["namespace"], metadata["uid"])
        return format_relevant_event(events, metadata["uid"]) or "it does not exist yet"
    pod = views.parse_pod(broker.pod, CONTAINER)
    if pod.terminating:
        return "it is terminating"
    # The StatefulSet controller does not replace an outdated pod that is not Ready.
    if pod.revision != status["updateRevision"] or pod.uid == broker.annotations.get(RESTART_ANNOTATION):
        with contextlib.suppress(Conflict):
            kube.delete({**broker.pod, "kind": "Pod"})
        return "it is being replaced"
    if pod.ready:
        return ""
    if pod.phase == "Pending":
        return helper_pods.explain_failure(kube, broker.pod)
    return f"{pod.problem_code}: {pod.message}" if pod.problem_code else "its MQTT port is not open"


def _announce_subscriptions(run: RunContext, members: Members, broker: Broker) -> None:
    """Send the subscriptions from before the server's start again, because the server does not load them."""
    started_at = datetime.datetime.fromisoformat(views.parse_pod(broker.pod or {}, CONTAINER).started_at)
    count = 0
    for subscription in members.mqtt.list_subscriptions():
        run.waiter.check()
        if subscription.created_at <= started_at.timestamp():
            count += members.mqtt.announce(subscription)
    if count:
        run.log(f"restored {count} subscription(s) of persistent MQTT sessions in the broker")


def _label_pvc(run: RunContext, name: str) -> None:
    """Label the PVC, so that it is still found after the StatefulSet's deletion."""
    ctx, pvc_name = run.ctx, broker_names.get_pvc_name(name)
    pvc = run.kube.get("PersistentVolumeClaim", pvc_name, ctx.namespace)
    if pvc and not is_managed(pvc, ctx.name):
        metadata = {"uid": pvc["metadata"]["uid"], "labels": {broker_names.BROKER_LABEL: ctx.name}}
        run.kube.merge_patch("PersistentVolumeClaim", ctx.namespace, pvc_name, {"metadata": metadata})
