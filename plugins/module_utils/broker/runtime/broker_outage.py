# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains why the managed broker does not serve, with the advice that fits the cause."""

from __future__ import annotations

import contextlib
from collections.abc import Sequence

from ...base.aliases import Object
from ...base.errors import Forbidden, end_sentence
from ...base.timestamps import parse_timestamp
from ...cluster import views
from ...cluster.broker.broker_names import BROKER_ID, CONTAINER, get_pod_name
from ...cluster.broker.managed_broker import Broker, read_pvc
from ...cluster.health.agent_status import check_agent
from ...cluster.health.report import BrokerView
from ...cluster.health.server_exit import MEMORY_HINT, explain_exit
from ...cluster.model import Reason
from ...cluster.nodes import node_search, scheduling
from ...k8s.client import Kube
from ...k8s.lookups import list_object_events, try_read_volume
from ...k8s.pod_diagnosis import OOM_KILLED
from ...server.broker_volume import VOLUME_FULL

START_HINT = "Run the ``broker`` playbook, which starts the broker or says why it cannot start."
LOST_DISK_HINT = (
    "If the broker's disk is lost, run the ``restore`` playbook. To go on without the stored messages"
    f" instead, run the ``broker`` playbook with ``pc_discard_messages=broker-{BROKER_ID}``."
)
ATTACH_TIMEOUT_SECONDS = 300  # a volume that takes longer to attach or mount counts as lost


def find_outage(kube: Kube, broker: Broker) -> Reason | None:
    """Return why clients get no service, as far as Kubernetes shows that; None if the broker serves."""
    name = get_pod_name(broker.name)
    if broker.is_ready:
        text = (
            f"Persistent MQTT sessions get no messages, because the broker in pod {name} has restarted and"
            " has not loaded their subscriptions."
        )
        hint = "Run the ``broker`` playbook, which loads the subscriptions."
        return None if broker.has_subscriptions else Reason("clients_stalled", text, hint=hint)
    if dead_node := check_node(kube, broker):
        cause, hint = dead_node.message, dead_node.hint
    elif unusable := explain_full_volume(kube, broker) or explain_unusable_volume(kube, broker):
        cause, hint = unusable.message, unusable.hint
    elif broker.pod:
        last_exit = explain_exit(broker.pod)
        cause = views.parse_pod(broker.pod, CONTAINER).message
        hint = MEMORY_HINT if OOM_KILLED in last_exit and cause else START_HINT
    else:
        cause, hint = "It does not exist.", START_HINT
    text = f"MQTT clients cannot connect, because pod {name} is not ready. {cause}"
    return Reason("clients_stalled", text.strip(), hint=hint)


def build_view(broker: Broker, is_serving: bool, lines: Sequence[str] = ()) -> BrokerView:
    """Return the broker's part of the status screen."""
    pod = views.parse_pod(broker.pod, CONTAINER) if broker.pod else None
    return BrokerView(get_pod_name(broker.name), pod, is_serving, lines)


def check_node(kube: Kube, broker: Broker) -> Reason | None:
    """Return a problem if a silent node has the pod, which Kubernetes neither stops nor replaces."""
    name = "" if broker.is_ready else broker.node_name
    node = node_search.read_node(kube, name) if name else None
    if node and _is_in_doubt(node):
        return _build_silent_node_reason(node, f"replace pod {get_pod_name(broker.name)}")
    return None


def _is_in_doubt(node: Object) -> bool:
    return scheduling.is_kubelet_silent(node) and not scheduling.is_out_of_service(node)


def _build_silent_node_reason(node: Object, blocked_step: str) -> Reason:
    name = node["metadata"]["name"]
    text = (
        f"The broker's node {name} has stopped reporting, and Kubernetes does not {blocked_step} until that"
        " node is known to be off."
    )
    hint = (
        f"Restart node {name}. Or make sure that the node is powered off and stays off, and run the"
        f" ``broker`` playbook with ``pc_node_off={name}``."
    )
    return Reason("node_not_ready", text, hint=hint)


def read_volume(kube: Kube, broker: Broker) -> Object | None:
    """Return the broker's PersistentVolume; None if there is none."""
    pvc = read_pvc(kube, broker.statefulset["metadata"]["namespace"], broker.name)
    return try_read_volume(kube, pvc["spec"].get("volumeName", "") if pvc else "")


def explain_full_volume(kube: Kube, broker: Broker) -> Reason | None:
    """Return a problem if the broker's agent waits for free space."""
    findings = check_agent(kube, None, broker.pod) if broker.pod and not broker.is_ready else []
    return next((each for each in findings if each.code == VOLUME_FULL), None)


def explain_unusable_volume(kube: Kube, broker: Broker) -> Reason | None:
    """Return a problem if no node is left for the broker's volume, or if that volume does not attach."""
    volume = None if broker.is_ready else read_volume(kube, broker)
    if volume is None:
        return None
    name = volume["metadata"]["name"]
    with contextlib.suppress(Forbidden):  # ``status`` may lack the permission on nodes or VolumeAttachments
        nodes = node_search.read_nodes_until(
            kube, lambda found: scheduling.has_node_in_service(volume, found)
        )
        if not scheduling.has_node_in_service(volume, nodes):
            location = scheduling.describe_volume_location(volume)
            advice = (
                f"Add a node {location}" if location else "Bring back the volume's node, and remove its taint"
            )
            text = f"No node that is in service can mount the broker's PersistentVolume {name}."
            return Reason("nowhere_to_go", text, hint=f"{advice}. {LOST_DISK_HINT}")
        if holder := _find_silent_node_with_volume(kube, broker.pod, volume):
            return _build_silent_node_reason(holder, f"release volume {name}")
    if error := _find_lasting_mount_error(kube, broker.pod):
        text = end_sentence(f"The broker's PersistentVolume {name} cannot be mounted: {error}")
        return Reason("nowhere_to_go", text, hint=f"Check the volume and its CSI driver. {LOST_DISK_HINT}")
    return None


def _find_silent_node_with_volume(kube: Kube, pod: Object | None, volume: Object) -> Object | None:
    """Return the silent node that keeps the volume from a new pod, as it does after a forced deletion."""

    def find(nodes: list[Object]) -> list[Object]:
        return [node for node in nodes if scheduling.is_volume_attached(volume, node)]

    if pod is None or pod["status"].get("phase") != "Pending":
        return None
    events = list_object_events(kube, pod["metadata"]["namespace"], pod["metadata"]["uid"])
    if not any(each.get("reason") == "FailedAttachVolume" for each in events):
        return None
    return next(
        filter(_is_in_doubt, find(node_search.read_nodes_until(kube, lambda found: bool(find(found))))), None
    )


def _find_lasting_mount_error(kube: Kube, pod: Object | None) -> str:
    """Return the error about the data volume of a pod that has long been Pending; empty if there is none."""
    view = views.parse_pod(pod, CONTAINER) if pod else None
    if not (pod and view and view.phase == "Pending" and view.node):
        return ""
    if kube.now() - (parse_timestamp(view.created_at) or kube.now()) < ATTACH_TIMEOUT_SECONDS:
        return ""
    messages = (
        each.get("message", "") for each in list_object_events(kube, pod["metadata"]["namespace"], view.uid)
    )
    return next(
        (
            each
            for each in messages
            if each.startswith(("AttachVolume.Attach failed", "MountVolume.MountDevice failed"))
        ),
        "",
    )
