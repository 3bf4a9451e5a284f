# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read and write the member Services and the DNS records that lead to them (see ``member_services``)."""

from __future__ import annotations

import itertools
from collections.abc import Iterable
from fractions import Fraction
from functools import partial

from ..base.aliases import Log, Object
from ..base.errors import InvalidObject, Refused, TimedOut, end_sentence, retry_on_conflict
from ..base.wait import Waiter, describe_wait
from ..cluster import member_addresses
from ..cluster.member_addresses import DNS_CACHE_SECONDS, SELECTOR_CONTROLLER, MemberAddresses
from ..k8s.client import Kube
from ..k8s.namespace_limits import find_exceeded_quotas
from ..k8s.preconditions import write_unless_edited
from ..k8s.rbac import table
from ..k8s.rbac.check import require_permissions
from ..k8s.rbac.model import Target
from . import member_services
from .settings import ClusterSpec

PUBLISH_TIMEOUT_SECONDS = 25
POLL_SECONDS = 0.2


def read_services(kube: Kube, namespace: str, name: str) -> dict[int, Object]:
    """Return the Services that have the name of a member Service, by ordinal. They may belong to others."""
    services = {}
    for ordinal in itertools.count():
        if service := kube.get("Service", member_addresses.format_service_name(name, ordinal), namespace):
            services[ordinal] = service
        elif ordinal > member_services.MIN_SERVICE_COUNT:
            break
    return services


def read_own_services(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Return the cluster's member Services."""
    services = read_services(kube, namespace, name).values()
    return [service for service in services if member_services.is_own_service(service, name)]


def read_addresses(kube: Kube, cluster: ClusterSpec, ordinals: Iterable[int]) -> MemberAddresses:
    """Return what the DNS names of the members with these ordinals resolve to."""
    slices = kube.list_objects("EndpointSlice", cluster.namespace).items
    return member_addresses.parse_member_addresses(
        slices, cluster.name, cluster.headless_service_name, ordinals
    )


def check_can_publish(kube: Kube, cluster: ClusterSpec) -> list[Refused]:
    """Return why ``publish_addresses`` would fail: a taken name, a quota or admission.

    :raises Forbidden: this account may not write the DNS records.
    """
    require_permissions(kube, Target(cluster.namespace, cluster.name), [table.FIX_ADDRESSES])
    refusals = []
    services = read_services(kube, cluster.namespace, cluster.name)
    desired = member_services.build_services(cluster, (), ())
    for ordinal, service in services.items():
        if ordinal in desired and not member_services.is_own_service(service, cluster.name):
            name = service["metadata"]["name"]
            text = f"Cannot create Service {name} for member {ordinal}: an unrelated Service has that name."
            refusals.append(Refused("service_name_taken", text))
    missing = desired.keys() - services.keys()
    quotas = kube.list_objects("ResourceQuota", cluster.namespace).items if missing else []
    for usage, _needed in find_exceeded_quotas(quotas, {"services": Fraction(len(missing))}):
        text = f"Cannot create {len(missing)} Services for the members: {end_sentence(usage)}"
        refusals.append(Refused("quota_exceeded", text, "Raise the ResourceQuota."))
    if refusals:
        return refusals
    try:
        planned = {
            ordinal: services.get(ordinal) or kube.create(service, dry_run=True)
            for ordinal, service in desired.items()
        }
        kube.apply(member_services.build_endpoints(cluster, planned, False), dry_run=True, force=True)
    except (InvalidObject, Refused) as error:
        return [Refused(error.reason, str(error), error.hint)]
    return []


def publish_addresses(
    kube: Kube, cluster: ClusterSpec, engine_ports: Iterable[int], log: Log, wait_for_caches: bool
) -> None:
    """Create the missing member Services, and make the members' DNS names resolve to them.

    Running members stay reachable throughout, because their old and new addresses both work.

    :param wait_for_caches: the names have resolved to other addresses, so wait until no cache has those.
    :raises TimedOut: Kubernetes did not publish the DNS records.
    """
    existing = read_services(kube, cluster.namespace, cluster.name)
    services = {
        ordinal: existing.get(ordinal) or kube.create(service)
        for ordinal, service in member_services.build_services(
            cluster, engine_ports, existing.values()
        ).items()
    }
    remove_selector(kube, cluster)
    write_dns_records(kube, cluster, services, wait_for_caches)
    if wait_for_caches:
        wait_for_dns_caches(log)
        write_dns_records(kube, cluster, services, False)


def remove_selector(kube: Kube, cluster: ClusterSpec) -> None:
    """Leave the headless Service's DNS records to its Endpoints. An apply keeps other managers' fields."""
    namespace, name = cluster.namespace, cluster.headless_service_name
    headless = kube.get("Service", name, namespace)
    if headless and not member_services.has_no_selector(headless):
        patch = partial(kube.merge_patch, "Service", namespace, name)
        write_unless_edited(kube, headless, {"spec": {"selector": None}}, patch)


def wait_for_dns_caches(log: Log) -> None:
    """Wait until no DNS cache has the members' previous addresses."""
    log(f"waiting {DNS_CACHE_SECONDS} s for DNS caches to drop the members' previous addresses")
    Waiter(DNS_CACHE_SECONDS).sleep(DNS_CACHE_SECONDS)


def write_dns_records(
    kube: Kube, cluster: ClusterSpec, services: dict[int, Object], is_switching: bool
) -> None:
    """Write the Endpoints, and wait until the EndpointSlices have these records and no others."""
    name = cluster.headless_service_name

    def write_endpoints() -> None:
        endpoints = member_services.build_endpoints(cluster, services, is_switching)
        if current := kube.get("Endpoints", name, cluster.namespace):
            endpoints["metadata"]["resourceVersion"] = current["metadata"]["resourceVersion"]
        kube.apply(endpoints, force=True)

    retry_on_conflict(write_endpoints)
    for _attempt in Waiter(PUBLISH_TIMEOUT_SECONDS).poll(POLL_SECONDS):
        describe_wait(f"Kubernetes has not copied Endpoints {name} to an EndpointSlice yet.")
        slices = kube.list_objects("EndpointSlice", cluster.namespace).items
        addresses = member_addresses.parse_member_addresses(slices, cluster.name, name, services)
        if addresses == MemberAddresses(True, (), is_switching):
            return
        if addresses.uses_services:  # Kubernetes leaves the pods' records behind when a selector is removed
            for leftover in member_addresses.select_slices(slices, name, SELECTOR_CONTROLLER):
                kube.delete(leftover)
    raise TimedOut(
        f"Kubernetes did not copy Endpoints {name} to an EndpointSlice within {PUBLISH_TIMEOUT_SECONDS} s.",
        "Check that the controller manager runs its EndpointSlice mirroring controller. To use the pods' own"
        " addresses instead, set ``pc_member_services`` to false and deploy again.",
    )


def add_engine_port(kube: Kube, statefulset: Object, port: int, dry_run: bool) -> None:
    """Add a storage engine port to the member Services, if the members' DNS names resolve to them."""
    if port in member_services.DEFAULT_ENGINE_PORTS:
        return
    namespace, name = statefulset["metadata"]["namespace"], statefulset["metadata"]["name"]
    slices = kube.list_objects("EndpointSlice", namespace).items
    if not member_addresses.parse_statefulset_addresses(slices, statefulset).uses_services:
        return
    for service in read_own_services(kube, namespace, name):
        ports = service["spec"]["ports"]
        if all(entry["port"] != port for entry in ports):
            patch = partial(
                kube.merge_patch, "Service", namespace, service["metadata"]["name"], dry_run=dry_run
            )
            write_unless_edited(
                kube, service, {"spec": {"ports": member_services.add_engine_ports(ports, [port])}}, patch
            )
