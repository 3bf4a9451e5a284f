# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the broker that the ``broker`` playbook manages, reads its settings, and requests restarts."""

from __future__ import annotations

from dataclasses import dataclass

from ...agent.rules.volume_guard import EMPTY_VOLUME_EXIT_CODE
from ...base.aliases import Object
from ...k8s.client import Kube
from ...k8s.objects import get_container_status
from ...records.names import list_possible_broker_names
from ...server.command import list_duties
from ...server.duties import SUBSCRIPTIONS, VOLUME_GUARD
from ...server.listeners import MQTT
from ...server.profiles import find_server_container
from .. import views
from . import broker_names, broker_service
from .broker_names import BROKER_LABEL, CONTAINER, BrokerSettings, is_managed


@dataclass(frozen=True)
class Broker:
    """A broker's StatefulSet, and its pod if that exists."""

    statefulset: Object
    pod: Object | None

    @property
    def name(self) -> str:
        """The StatefulSet's name."""
        return str(self.statefulset["metadata"]["name"])

    @property
    def annotations(self) -> dict[str, str]:
        """The StatefulSet's annotations."""
        return dict(self.statefulset["metadata"].get("annotations") or {})

    @property
    def template(self) -> Object:
        """The pod template."""
        return dict(self.statefulset["spec"]["template"])

    @property
    def container(self) -> Object:
        """The server's container in the pod template."""
        return find_server_container(self.statefulset["spec"]["template"]["spec"], CONTAINER)

    @property
    def has_startup_probe(self) -> bool:
        """Whether the pod template has the startup probe, which brokers of release 0.3.0 lack."""
        return "startupProbe" in self.container

    @property
    def has_closed_ports(self) -> bool:
        """Whether the pod template is that of a start without clients."""
        port = self.container.get("readinessProbe", {}).get("tcpSocket", {}).get("port")
        return bool(port == MQTT.closed_port)

    @property
    def tls_secret(self) -> str:
        """The name of the Secret with the certificate; empty if the pod template has none."""
        return get_secret_of_volume(self.template, "tls")

    @property
    def is_ready(self) -> bool:
        """Whether the pod is Ready and is not terminating."""
        pod = views.parse_pod(self.pod, CONTAINER) if self.pod else None
        return pod is not None and pod.ready and not pod.terminating

    @property
    def node_name(self) -> str:
        """The pod's node; empty if there is no scheduled pod."""
        return str(self.pod["spec"].get("nodeName", "")) if self.pod else ""

    @property
    def process_id(self) -> str:
        """An ID that changes with every start of the server."""
        return str(get_container_status(self.pod or {}, CONTAINER).get("containerID", ""))

    @property
    def has_subscriptions(self) -> bool:
        """Whether the stored subscriptions were sent to the server since its start."""
        if self.pod and SUBSCRIPTIONS in list_duties(find_server_container(self.pod["spec"], CONTAINER)):
            return bool(get_container_status(self.pod, CONTAINER).get("started"))
        return self.annotations.get(broker_names.SUBSCRIBED_ANNOTATION) == self.process_id

    @property
    def is_restart_due(self) -> bool:
        """Whether an operation has stopped the broker or has yet to restart it."""
        return broker_names.RESTART_ANNOTATION in self.annotations

    @property
    def needs_offset_check(self) -> bool:
        """Whether a playbook must compare the consumer offsets with the volume before clients connect."""
        return broker_names.OFFSETS_ANNOTATION in self.annotations

    @property
    def has_run(self) -> bool:
        """Whether a playbook has seen this broker serve clients."""
        return broker_names.SUBSCRIBED_ANNOTATION in self.annotations

    @property
    def is_volume_empty(self) -> bool:
        """Whether the volume guard in the pod has refused to start the server."""
        status = get_container_status(self.pod or {}, CONTAINER)
        state = status.get("lastState" if "waiting" in status.get("state", {}) else "state", {})
        return bool(state.get("terminated", {}).get("exitCode") == EMPTY_VOLUME_EXIT_CODE)

    def explain_lost_volume(self, pvc: Object | None) -> str:
        """Return a clause that says why this PVC lacks the broker's messages; empty if it has them.

        The playbooks label the PVC, and Kubernetes recreates a deleted PVC without that label. A volume that
        has passed the guard is not empty, so the user has supplied it.
        """
        name = broker_names.get_pvc_name(self.name)
        if self.is_volume_empty:
            return f"PVC {name} has an empty volume"
        if not self.has_run:
            return ""
        if pvc is None:
            return f"PVC {name} is missing"
        has_passed_guard = self.is_ready and VOLUME_GUARD in list_duties(self.container)
        if BROKER_LABEL in (pvc["metadata"].get("labels") or {}) or has_passed_guard:
            return ""
        return f"PVC {name} was deleted and created again"


def get_secret_of_volume(template: Object, volume_name: str) -> str:
    """Return the name of the Secret in a pod template's volume; empty if there is none."""
    volumes = {each["name"]: each for each in template["spec"].get("volumes", ())}
    return str(volumes.get(volume_name, {}).get("secret", {}).get("secretName", ""))


def read_broker(kube: Kube, namespace: str, name: str) -> Broker | None:
    """Return the broker with this StatefulSet name, whoever manages it."""
    statefulset = kube.get("StatefulSet", name, namespace)
    if statefulset is None:
        return None
    selector = f"metadata.name={broker_names.get_pod_name(name)}"
    return Broker(
        statefulset, next(iter(kube.list_objects("Pod", namespace, field_selector=selector).items), None)
    )


def read_pvc(kube: Kube, namespace: str, name: str) -> Object | None:
    """Return the PVC of the broker with this name. Some documented Roles allow only listing PVCs."""
    selector = f"metadata.name={broker_names.get_pvc_name(name)}"
    return next(
        iter(kube.list_objects("PersistentVolumeClaim", namespace, field_selector=selector).items), None
    )


def find_managed_broker(kube: Kube, namespace: str, cluster_name: str) -> Broker | None:
    """Return the cluster's managed broker, or None if it has none."""
    for name in list_possible_broker_names(cluster_name):
        broker = read_broker(kube, namespace, name)
        if broker and is_managed(broker.statefulset, cluster_name):
            return broker
    return None


def find_name_of_lost_broker(kube: Kube, namespace: str, cluster_name: str) -> str:
    """Return a managed broker's name from its objects other than the StatefulSet; empty if none is left."""
    for name in list_possible_broker_names(cluster_name):
        pvc = ("PersistentVolumeClaim", broker_names.get_pvc_name(name))
        for kind, object_name in (pvc, ("ConfigMap", name)):
            obj = kube.get(kind, object_name, namespace)
            if obj and is_managed(obj, cluster_name):
                return name
    return ""


def read_services(kube: Kube, namespace: str, name: str) -> list[Object | None]:
    """Return the Services of ``list_service_names``. None is a missing Service, or the user's own."""
    named, *others = (
        kube.get("Service", each, namespace) for each in broker_service.list_service_names(name)
    )
    return [
        named,  # a broker that is to be adopted has this Service without the label
        *(each if each and BROKER_LABEL in each["metadata"].get("labels", {}) else None for each in others),
    ]


def read_settings(kube: Kube, namespace: str, name: str) -> BrokerSettings:
    """Return the settings in those of a broker's objects that exist."""
    config_map, policy, statefulset = (
        kube.get(kind, name, namespace) for kind in ("ConfigMap", "NetworkPolicy", "StatefulSet")
    )
    service_type, service = broker_service.combine_services(*read_services(kube, namespace, name))
    broker = Broker(statefulset, None) if statefulset else None
    return BrokerSettings(
        name,
        (config_map or {}).get("data", {}).get(broker_names.CONFIG_FILE, ""),
        broker.container.get("resources", {}) if broker else {},
        broker.tls_secret if broker else "",
        service_type,
        {"ingress": policy["spec"].get("ingress", [])} if policy else {},
        service,
    )


def request_restart(kube: Kube, broker: Broker, annotations: Object | None = None, **spec: int) -> None:
    """Record that the broker's current pod must be replaced, and change its StatefulSet."""
    pod_uid = broker.pod["metadata"]["uid"] if broker.pod else ""
    patch_statefulset(kube, broker, {broker_names.RESTART_ANNOTATION: pod_uid, **(annotations or {})}, spec)


def patch_statefulset(kube: Kube, broker: Broker, annotations: Object, spec: Object) -> None:
    """Set annotations and fields of the broker's StatefulSet, unless it was replaced since it was read."""
    metadata = broker.statefulset["metadata"]
    patch = {"metadata": {"uid": metadata["uid"], "annotations": annotations}, "spec": spec}
    kube.merge_patch("StatefulSet", metadata["namespace"], broker.name, patch)
