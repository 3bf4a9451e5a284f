# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the objects that give each member a fixed address, and decide whether to use them. Does no I/O.

Each member has a ClusterIP Service. The headless Service has no selector, and its Endpoints map each pod's
DNS name to that ClusterIP. The names are unchanged, so raft, backups and brokers need no new addresses. The
server has no call that changes a member's address. With ``hostAliases``, the ClusterIPs would be part of
every revision and backup, and brokers would not benefit.
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Mapping, Sequence

from ..base.aliases import Object
from ..base.errors import Refused
from ..cluster.member_addresses import SWITCHING_ANNOTATION, format_service_name
from ..cluster.names import POD_INDEX_LABEL, POD_NAME_LABEL, build_selector_labels
from ..server.profiles import Profile
from . import network
from .settings import ClusterSpec

# Spare Services let a cluster scale up to this number of members without a new Service.
MIN_SERVICE_COUNT = 5
DEFAULT_ENGINE_PORTS = (1778, 1779)  # the server's defaults without and with the table storage_runtime
# How long a terminating member keeps running. kube-proxy updates its rules at most once a second.
STOP_DELAY_SECONDS = 2
SLEEP_HANDLER = {"sleep": {"seconds": STOP_DELAY_SECONDS}}
SLEEP_HANDLER_MIN_KUBERNETES = (1, 30)
SLEEP_COMMAND_HANDLER = {"exec": {"command": ["sleep", str(STOP_DELAY_SECONDS)]}}
# A copy of the Endpoints in another namespace would lead the copied members to the original ones.
EXCLUDE_FROM_VELERO = {"velero.io/exclude-from-backup": "true"}


class AddressPlan(t.NamedTuple):
    """How a deployment addresses the members. The default means the pods' own addresses."""

    services: tuple[Object, ...] = ()  # the member Services to apply
    pre_stop: Object | None = None  # the preStop handler, unless the user sets one
    endpoints_action: str = ""  # create or change; empty if the DNS names are already right
    unused_services: tuple[Object, ...] = ()  # to delete, as the options turn them off
    warnings: tuple[str, ...] = ()


def is_supported(profile: Profile) -> bool:
    """Return whether members of this server profile can have their own Services."""
    return bool(profile.advertised_address_key)


def format_fallback_warning(obstacle: Refused) -> str:
    """Return the warning for a new or restored cluster that cannot have member Services."""
    text = "The members have no fixed addresses, so MQTT clients stall when a member restarts with a new IP."
    return f"restart_stalls_clients: {text} {obstacle.full_message}"


def list_service_ordinals(cluster: ClusterSpec) -> range:
    """Return the ordinals that get a Service."""
    return range(cluster.ordinals.start, cluster.ordinals.start + max(cluster.replicas, MIN_SERVICE_COUNT))


def build_selector(cluster_name: str, ordinal: int) -> dict[str, str]:
    """Return the selector of a member's Service.

    Kubernetes sets the last two labels on the pods of every revision. ``service_removal`` removes
    the index label, which the StatefulSet controller does not put back.
    """
    identity = {POD_NAME_LABEL: f"{cluster_name}-{ordinal}", POD_INDEX_LABEL: str(ordinal)}
    return {**build_selector_labels(cluster_name), **identity}


def is_own_service(service: Object, cluster_name: str) -> bool:
    """Return whether a Service with the name of a member Service belongs to this cluster."""
    has_labels = (
        build_selector_labels(cluster_name).items() <= (service["metadata"].get("labels") or {}).items()
    )
    return has_labels and service["spec"].get("clusterIP") != "None"


def has_no_selector(headless: Object | None) -> bool:
    """Return whether the headless Service exists and leaves its DNS records to an Endpoints object."""
    return headless is not None and not (headless.get("spec") or {}).get("selector")


def add_engine_ports(ports: Sequence[Object], numbers: Iterable[int]) -> list[Object]:
    """Return a Service's ports with these storage engine ports added, in a fixed order."""
    present = _list_engine_ports(ports)
    engine_ports = [
        {"name": f"engine-{number}", "port": number, "targetPort": number, "protocol": "TCP"}
        for number in sorted({*present, *numbers})
    ]
    return [*(port for port in ports if port["port"] not in present), *engine_ports]


def _list_engine_ports(ports: Iterable[Object]) -> list[int]:
    return [port["port"] for port in ports if port.get("name", "").startswith("engine-")]


def build_services(
    cluster: ClusterSpec, engine_ports: Iterable[int], existing: Iterable[Object]
) -> dict[int, Object]:
    """Return the member Services by ordinal.

    They include pods that are not Ready, because a member needs its peers to become Ready.

    :param existing: the current member Services. Their engine ports are kept, as a rollback may need them.
    """
    old_ports = [port for service in existing for port in service["spec"].get("ports") or ()]
    # An adopted pod template may have no port names.
    ports = [{**port, "targetPort": port["port"]} for port in network.build_service_ports(cluster.profile)]
    ports = add_engine_ports(ports, [*DEFAULT_ENGINE_PORTS, *engine_ports, *_list_engine_ports(old_ports)])
    return {
        ordinal: network.build_service(
            cluster,
            format_service_name(cluster.name, ordinal),
            {
                "selector": build_selector(cluster.name, ordinal),
                "publishNotReadyAddresses": True,
                "ports": ports,
            },
        )
        for ordinal in list_service_ordinals(cluster)
    }


def build_endpoints(cluster: ClusterSpec, services: Mapping[int, Object], is_switching: bool) -> Object:
    """Return the Endpoints that resolve each pod's DNS name to the ClusterIP of its Service.

    An EndpointSlice would not do, because older versions of kube-dns read only Endpoints. Kubernetes copies
    the Endpoints to an EndpointSlice for CoreDNS.
    """
    addresses = [
        {
            "ip": service["spec"]["clusterIP"],
            "hostname": f"{cluster.name}-{ordinal}",
            "targetRef": {
                "kind": "Service",
                **{key: service["metadata"][key] for key in ("namespace", "name", "uid")},
            },
        }
        for ordinal, service in sorted(services.items())
    ]
    ports = [
        {"name": port["name"], "port": port["port"]} for port in network.build_service_ports(cluster.profile)
    ]
    metadata = {
        "name": cluster.headless_service_name,
        "namespace": cluster.namespace,
        "labels": {**cluster.labels, **EXCLUDE_FROM_VELERO},
        "annotations": {SWITCHING_ANNOTATION: "true"} if is_switching else {},
    }
    subsets = [{"addresses": addresses, "ports": ports}]
    return {"apiVersion": "v1", "kind": "Endpoints", "metadata": metadata, "subsets": subsets}


def find_stop_delay_handler(profile: Profile, pod: Object | None) -> Object | None:
    """Return the preStop handler of a pod or pod template if it is the default delay; otherwise None."""
    container = profile.find_container(pod["spec"]) if pod else {}
    handler: Object | None = (container.get("lifecycle") or {}).get("preStop")
    return handler if handler in (SLEEP_HANDLER, SLEEP_COMMAND_HANDLER) else None


def build_stop_delay_handler(kubernetes_version: tuple[int, int] | None) -> Object:
    """Return the preStop handler that keeps a member running while its pod leaves its Service."""
    is_too_old = kubernetes_version is not None and kubernetes_version < SLEEP_HANDLER_MIN_KUBERNETES
    return dict(SLEEP_COMMAND_HANDLER) if is_too_old else dict(SLEEP_HANDLER)
