# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts the broker's pod, and waits for it. Only ``lifecycle`` may start it, after its checks."""

from __future__ import annotations

import contextlib
import copy
import time

from ...base.aliases import Object
from ...base.errors import Conflict, Refused, end_sentence
from ...base.timing import STUCK_TIMEOUT_SECONDS
from ...base.wait import describe_wait
from ...cluster import views
from ...cluster.broker import broker_names
from ...cluster.broker.broker_names import CONTAINER, RESTART_ANNOTATION
from ...cluster.broker.managed_broker import Broker, find_managed_broker, patch_statefulset, read_broker
from ...cluster.health import sizing
from ...cluster.health.server_exit import LOG_IN_STATUS, MEMORY_HINT, explain_exit
from ...engine.context import ModuleContext
from ...engine.messages.message_placement import read_broker_config
from ...engine.new_pods.placeholders import AUTOSCALER_REACTION_SECONDS
from ...engine.pods import helper_pods
from ...engine.pods.pending_pods import choose_pending_timeout
from ...k8s.client import Kube
from ...k8s.event_messages import format_relevant_event
from ...k8s.lookups import list_object_events
from ...render import agent
from ...server import listeners
from ...server.command import list_duties
from ...server.profiles import find_server_container
from ..members import Members
from ..storage.volume import raise_if_lost
from . import broker_outage, last_working, self_recovery

POLL_SECONDS = 0.5
# The server opens its first port before it loads the key, and a busy kubelet reports an exit late.
SETTLE_SECONDS = 15
SETTLE_SECONDS_AFTER_CRASH = 45
# A start that can be undone waits no longer than this. An autoscaler needs time to add a node.
UNDO_SECONDS_BY_CODE = {"pod_crashing": STUCK_TIMEOUT_SECONDS, "pod_unschedulable": 180}


class StartFailed(Refused):
    """The broker's pod does not become Ready."""


def require_managed_broker(ctx: ModuleContext) -> Broker:
    """Return the cluster's managed broker, or raise Refused if there is none."""
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker is None:
        text = f"Cannot restart the broker: cluster {ctx.name} has no broker that this collection manages."
        raise Refused("set_missing", text, "To restart a broker of your own, delete its pod.")
    return broker


def require_broker(ctx: ModuleContext, name: str) -> Broker:
    """Return the broker's current state, or raise Refused if its StatefulSet is gone."""
    broker = ctx.waiter.retry(lambda: read_broker(ctx.kube, ctx.namespace, name))
    if broker is None:
        raise Refused("set_missing", f"StatefulSet {name} was deleted.", "Run the ``broker`` playbook.")
    return broker


def choose_python_image(ctx: ModuleContext, members: Members, broker: Broker) -> str:
    """Return the agent's image for the broker's next start: the option's, the members', or the broker's."""
    return (
        agent.validate_python_image(ctx.options.agent_image)
        or agent.get_python_image(members.statefulset["spec"]["template"]["spec"])
        or agent.get_python_image(broker.template["spec"])
        or agent.DEFAULT_PYTHON_IMAGE
    )


def build_template(
    ctx: ModuleContext, members: Members, broker: Broker, admits_clients: bool = True
) -> Object:
    """Return the broker's pod template with what a start adds, such as this release's agent.

    :param admits_clients: if False, the server listens on other MQTT ports than the clients use.
    """
    template = copy.deepcopy(broker.template)
    container = find_server_container(template["spec"], CONTAINER)
    if members.image_facts.explain_conflict(container["image"], members.container["image"]):
        container["image"] = members.container["image"]  # an offline upgrade has changed it
    python_image = choose_python_image(ctx, members, broker)
    self_recovery.add_agent(members.image_facts, template["spec"], python_image, admits_clients)
    self_recovery.mount_saved_certificate(template["spec"], last_working.get_secret_name(broker.name))
    self_recovery.prepare_for_evictions(template, members.statefulset["spec"]["selector"])
    container.update(LOG_IN_STATUS)
    overrides = listeners.build_closing_overrides(read_broker_config(ctx, broker.name))
    closed = {members.spec.profile.build_env_var_name(key): value for key, value in overrides.items()}
    container["env"] = [each for each in container["env"] if each["name"] not in closed]
    container["env"] += sizing.list_missing_allocator_env(container)
    if not admits_clients:
        container["env"] += [{"name": name, "value": value} for name, value in closed.items()]
    if probe := container.get("readinessProbe", {}).get("tcpSocket"):
        probe["port"] = "mqtt" if admits_clients else listeners.MQTT.closed_port
    return template


def keeps_agent(ctx: ModuleContext, members: Members, broker: Broker) -> bool:
    """Return whether a start would leave the agent's duties and its Python as the template has them."""
    specs = (broker.template["spec"], build_template(ctx, members, broker)["spec"])
    old, new = (
        (list_duties(find_server_container(each, CONTAINER)), agent.get_python_image(each)) for each in specs
    )
    return old == new


def scale_up(ctx: ModuleContext, broker: Broker, template: Object) -> None:
    """Create the pod of a stopped broker."""
    spec = {"initContainers": None} | template["spec"]  # a merge patch removes only what it names
    patch_statefulset(ctx.kube, broker, {}, {"replicas": 1, "template": template | {"spec": spec}})


def wait_until_ready(ctx: ModuleContext, name: str, can_undo: bool = False) -> Broker:
    """Wait until the broker runs its latest pod template and is Ready.

    :param can_undo: the pod has new settings, so it must stay Ready briefly, and a failure counts sooner.
    :raises StartFailed: the broker does not start.
    """
    kube, namespace, pod_name = ctx.kube, ctx.namespace, broker_names.get_pod_name(name)
    started_at = time.monotonic()
    for _attempt in ctx.waiter.poll(POLL_SECONDS):
        broker = require_broker(ctx, name)
        if broker.is_volume_empty:
            raise_if_lost(ctx, broker)
        cause = _replace_or_explain_pod(kube, broker)
        if cause:
            raise_if_node_is_silent(kube, broker)
        if can_undo and not cause and not _is_stable(ctx, broker):
            cause = "it did not stay Ready"
        if not cause:
            return broker
        describe_wait(end_sentence(f"Pod {pod_name} is not ready: {cause}"))
        limit_seconds = max(STUCK_TIMEOUT_SECONDS, choose_pending_timeout(cause))
        if can_undo:
            limit_seconds = UNDO_SECONDS_BY_CODE.get(cause.partition(":")[0], limit_seconds)
        waited_seconds = time.monotonic() - started_at
        if waited_seconds > AUTOSCALER_REACTION_SECONDS and not can_undo:
            _raise_if_volume_is_unusable(kube, broker)
        if waited_seconds > limit_seconds:
            break
    raise StartFailed(
        "clients_stalled",
        end_sentence(f"The broker in pod {pod_name} did not start: {cause}"),
        MEMORY_HINT
        if "OOMKilled" in cause
        else f"Find the cause with ``kubectl logs {pod_name} -n {namespace}``, and correct it.",
    )


def raise_if_node_is_silent(kube: Kube, broker: Broker | None) -> None:
    """Raise Refused if the broker's pod can neither run nor stop."""
    if broker and (reason := broker_outage.check_node(kube, broker)):
        raise reason.to_error()


def _raise_if_volume_is_unusable(kube: Kube, broker: Broker) -> None:
    """Raise Refused if the volume is full, or if the pod cannot get it and no autoscaler is adding a node."""
    if full := broker_outage.explain_full_volume(kube, broker):
        raise full.to_error()
    if broker.pod is None or broker.pod["status"].get("phase") != "Pending":
        return
    pod = helper_pods.diagnose_pod(kube, broker.pod, CONTAINER)
    if (pod.node or pod.problem_code) and (reason := broker_outage.explain_unusable_volume(kube, broker)):
        raise reason.to_error()


def _is_stable(ctx: ModuleContext, broker: Broker) -> bool:
    """Watch a Ready broker for a while, and return whether its server has kept running."""
    seconds = SETTLE_SECONDS_AFTER_CRASH if explain_exit(broker.pod or {}) else SETTLE_SECONDS
    for _attempt in ctx.waiter.poll(POLL_SECONDS, seconds):
        describe_wait(f"The broker is Ready, and must stay Ready for {seconds} s.")
        latest = require_broker(ctx, broker.name)
        if not latest.is_ready or latest.process_id != broker.process_id:
            return False
    return True


def _replace_or_explain_pod(kube: Kube, broker: Broker) -> str:
    """Delete an outdated pod. Return why the broker is not serving; empty if it is."""
    metadata, status = broker.statefulset["metadata"], broker.statefulset.get("status", {})
    if broker.pod is None or status.get("observedGeneration") != metadata["generation"]:
        events = list_object_events(kube, metadata["namespace"], metadata["uid"])
        warnings = [each for each in events if each.get("type") == "Warning"]
        return format_relevant_event(warnings, metadata["uid"]) or "it does not exist yet"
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
    if last_exit := explain_exit(broker.pod):
        return f"pod_crashing: {last_exit}" if pod.crash_count and not pod.container_running else last_exit
    return f"{pod.problem_code}: {pod.message}" if pod.problem_code else "its MQTT port is not open"
