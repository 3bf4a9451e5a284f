# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Works out from the EndpointSlices what the members' DNS names resolve to. Pure.

A name resolves either to the pod's IP address, which changes with every restart, or to the ClusterIP of the
member's own Service (see ``render/member_services``).
"""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Sequence

from ..base.aliases import Object
from ..k8s.objects import get_desired_ordinals, get_owner_uids
from .names import KEY_PREFIX

# How long a resolver may keep an old address: the TTL in Kubernetes' own CoreDNS manifest.
DNS_CACHE_SECONDS = 30
# On the headless Service's Endpoints, until DNS caches have dropped the pods' addresses.
SWITCHING_ANNOTATION = f"{KEY_PREFIX}switching"
SERVICE_NAME_LABEL = "kubernetes.io/service-name"
MANAGED_BY_LABEL = "endpointslice.kubernetes.io/managed-by"
MIRRORING_CONTROLLER = "endpointslicemirroring-controller.k8s.io"  # copies an Endpoints object
SELECTOR_CONTROLLER = "endpointslice-controller.k8s.io"  # lists the pods that a Service selects


class MemberAddresses(t.NamedTuple):
    """What the members' DNS names resolve to. The default means the pods' own addresses."""

    uses_services: bool = False
    misrouted_pods: tuple[str, ...] = ()  # their names do not resolve to their Services, or not only to them
    is_switching: bool = False  # DNS caches may still have the pods' addresses

    @property
    def are_stable(self) -> bool:
        """Whether every member keeps its address when its pod is replaced."""
        return self.uses_services and not self.misrouted_pods and not self.is_switching


def format_service_name(cluster_name: str, ordinal: int) -> str:
    """Return the name of a member's Service. The pod's name could be another cluster's client Service."""
    return f"{cluster_name}-member-{ordinal}"


def select_slices(slices: Iterable[Object], service_name: str, controller: str = "") -> list[Object]:
    """Return a Service's EndpointSlices; with ``controller``, only those that this controller manages."""
    required = {SERVICE_NAME_LABEL: service_name, **({MANAGED_BY_LABEL: controller} if controller else {})}
    return [obj for obj in slices if required.items() <= (obj["metadata"].get("labels") or {}).items()]


def parse_member_addresses(
    slices: Sequence[Object], cluster_name: str, headless_name: str, ordinals: Iterable[int]
) -> MemberAddresses:
    """Return what the DNS names of the members with these ordinals resolve to.

    Each DNS record refers to its Service by UID. That reveals a recreated Service, which has a new ClusterIP,
    without the permission to read Services.
    """
    mirrored = select_slices(slices, headless_name, MIRRORING_CONTROLLER)
    if not mirrored:
        return MemberAddresses()
    records = [
        record for obj in select_slices(slices, headless_name) for record in obj.get("endpoints") or ()
    ]
    misrouted_pods = []
    for ordinal in ordinals:
        pod_name = f"{cluster_name}-{ordinal}"
        own_records = [record for record in records if record.get("hostname") == pod_name]
        target_uids = {(record.get("targetRef") or {}).get("uid") for record in own_records}
        service_slices = select_slices(slices, format_service_name(cluster_name, ordinal))
        service_uids = {uid for obj in service_slices for uid in get_owner_uids(obj)}
        if not target_uids or target_uids != service_uids:
            misrouted_pods.append(pod_name)
    is_switching = any(SWITCHING_ANNOTATION in (obj["metadata"].get("annotations") or {}) for obj in mirrored)
    return MemberAddresses(True, tuple(misrouted_pods), is_switching)


def parse_statefulset_addresses(slices: Sequence[Object], statefulset: Object | None) -> MemberAddresses:
    """Return what the DNS names of a StatefulSet's pods resolve to."""
    if statefulset is None:
        return MemberAddresses()
    name, headless_name = statefulset["metadata"]["name"], statefulset["spec"].get("serviceName", "")
    return parse_member_addresses(slices, name, headless_name, get_desired_ordinals(statefulset))
