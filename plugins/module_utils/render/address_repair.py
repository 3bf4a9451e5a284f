# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Create missing member Services and DNS records before a restore, wake or scale starts members."""

from __future__ import annotations

from collections.abc import Iterable

from ..base.aliases import Log, Object
from ..base.errors import Refused, raise_first
from ..k8s.client import Kube
from ..k8s.rbac import table
from ..k8s.rbac.check import require_permissions
from ..k8s.rbac.model import Target
from ..server.profiles import Profile
from . import active_config, member_dns, member_services, preserved_settings
from .settings import ClusterSpec


class AddressRepair:
    """Makes sure that a number of members have DNS names. Does nothing without member Services."""

    def __init__(self, kube: Kube, namespace: str, name: str, replicas: int, profile: Profile) -> None:
        self._kube = kube
        self._cluster = ClusterSpec(namespace, name, replicas, "", profile)

    def is_needed(self) -> bool:
        """Return whether the cluster uses member Services, and a member's name does not resolve to one."""
        cluster = self._cluster
        if not member_services.is_supported(cluster.profile):
            return False
        addresses = member_dns.read_addresses(self._kube, cluster, cluster.ordinals)
        if addresses.uses_services:
            return bool(addresses.misrouted_pods)
        headless = self._kube.get("Service", cluster.headless_service_name, cluster.namespace)
        return member_services.has_no_selector(headless)

    def check(self, to_recreate: Iterable[Object] = ()) -> list[Refused]:
        """Return why a repair that is needed would fail; otherwise an empty list.

        :param to_recreate: the objects that a restore takes from its backup.
        :raises Forbidden: this account may not write the DNS records that the cluster needs.
        """
        if any(map(self._needs_records, to_recreate)):
            target = Target(self._cluster.namespace, self._cluster.name)
            require_permissions(self._kube, target, [table.FIX_ADDRESSES])
        return member_dns.check_can_publish(self._kube, self._cluster) if self.is_needed() else []

    def apply(self, statefulset: Object, log: Log) -> None:
        """Repair the addresses if that is needed.

        :raises Refused: the repair is not possible.
        """
        if not self.is_needed():
            return
        raise_first(member_dns.check_can_publish(self._kube, self._cluster))
        log("pointing the members' DNS names at their Services")
        profile = self._cluster.profile
        configs = active_config.read_active_configs(self._kube, profile, statefulset)
        engine_ports = preserved_settings.list_engine_ports(profile, configs, ())
        member_dns.publish_addresses(self._kube, self._cluster, engine_ports, log, wait_for_caches=False)

    def _needs_records(self, saved: Object) -> bool:
        """Return whether a backup's object is the headless Service of a cluster with member Services."""
        return (
            (saved["kind"], saved["metadata"]["name"]) == ("Service", self._cluster.headless_service_name)
            and member_services.is_supported(self._cluster.profile)
            and member_services.has_no_selector(saved)
        )

    def adapt_saved_service(self, service: Object, log: Log) -> Object:
        """Return a backup's Service, changed to select the pods if member Services are impossible here."""
        cluster = self._cluster
        if not self._needs_records(service):
            return service
        refusals = member_dns.check_can_publish(self._kube, cluster)
        if not refusals:
            return service
        log(f"warning: {member_services.format_fallback_warning(refusals[0])}")
        return {**service, "spec": {**(service.get("spec") or {}), "selector": cluster.labels}}
