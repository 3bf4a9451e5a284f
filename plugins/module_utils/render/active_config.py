# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the configurations that members use, and keep their engine port open in the NetworkPolicy."""

from __future__ import annotations

import functools
from collections.abc import Callable, Iterable

from ..base.aliases import Object
from ..base.errors import Refused, retry_on_conflict
from ..cluster import views
from ..k8s.client import Kube
from ..server import defaults
from ..server.defaults import ENGINE_PORT_KEY
from ..server.profiles import Profile
from . import broker_access, member_dns, network, preserved_settings
from .preserved_settings import ActiveConfigs, MemberConfig


def read_member_configs(
    kube: Kube,
    profile: Profile,
    namespace: str,
    pods: Iterable[Object],
    pending_config_maps: Iterable[Object] = (),
) -> tuple[MemberConfig, ...]:
    """Return the configuration of each pod or pod template.

    :param pending_config_maps: ConfigMaps that are about to be written and cannot be read yet.
    """
    config_maps: dict[str, Object | None] = {
        "": None,
        **{config_map["metadata"]["name"]: config_map for config_map in pending_config_maps},
    }
    configs = []
    for pod in pods:
        name = views.find_config_volume(pod)["configMap"].get("name", "")
        if name not in config_maps:
            config_maps[name] = kube.get("ConfigMap", name, namespace)
        configs.append(preserved_settings.build_member_config(profile, pod["spec"], name, config_maps[name]))
    return tuple(configs)


def read_active_configs(kube: Kube, profile: Profile, statefulset: Object) -> ActiveConfigs:
    """Read the server configuration of the StatefulSet's pod template and of each of its pods.

    The result is empty if this server version has no storage engine (the component that stores messages).
    """
    if profile.engine_port is None:
        return ActiveConfigs()
    namespace, spec = statefulset["metadata"]["namespace"], statefulset["spec"]
    pods = list(views.find_owned_pods(kube.list_objects("Pod", namespace).items, statefulset).values())
    configs = read_member_configs(kube, profile, namespace, [spec["template"], *pods])
    return ActiveConfigs(configs, len(pods) >= spec.get("replicas", 1))


def read_pod_template_config(kube: Kube, profile: Profile, statefulset: Object) -> MemberConfig:
    """Read the server configuration that the StatefulSet's pod template mounts."""
    template = statefulset["spec"]["template"]
    return read_member_configs(kube, profile, statefulset["metadata"]["namespace"], [template])[0]


def has_shard_failover(kube: Kube, profile: Profile, namespace: str, name: str) -> bool:
    """Return whether the server moves a stopped member's message shards to other replicas.

    Return True if that cannot be determined.
    """
    statefulset = kube.get("StatefulSet", name, namespace) if profile.engine_port else None
    if statefulset is None:
        return True
    return defaults.is_shard_failover_enabled(
        preserved_settings.get_effective_settings(
            profile, read_pod_template_config(kube, profile, statefulset)
        )
    )


def read_broker_connection_info(
    kube: Kube, profile: Profile, sts_metadata: Object, config: MemberConfig
) -> Object:
    """Return the settings that a broker needs to connect to the cluster.

    They include the labels that a broker pod needs to pass the NetworkPolicy.
    """
    policy = kube.get("NetworkPolicy", sts_metadata["name"], sts_metadata["namespace"])
    return broker_access.build_connection_info(profile, config, policy)


class TemplateChange:
    """A planned pod template change, compared with the running cluster.

    Two server settings are compared: the number of raft groups and the storage engine's port.
    """

    def __init__(
        self,
        kube: Kube,
        profile: Profile,
        statefulset: Object,
        template: Object,
        pending_config_maps: Iterable[Object] = (),
    ) -> None:
        """Read the current settings and the settings of the new template.

        :param pending_config_maps: ConfigMaps that are written together with the template.
        """
        self._kube, self._profile, self._statefulset_metadata = kube, profile, statefulset["metadata"]
        self._statefulset = statefulset
        configs = read_active_configs(kube, profile, statefulset).configs
        desired = read_member_configs(
            kube,
            profile,
            self._statefulset_metadata["namespace"],
            [template] if configs else [],
            pending_config_maps,
        )
        self._current_settings = [
            preserved_settings.get_effective_settings(profile, config) for config in configs
        ]
        self._desired_settings = (
            preserved_settings.get_effective_settings(profile, desired[0]) if desired else {}
        )

    def check_raft_group_counts(self) -> list[Refused]:
        """Check that the new pod template keeps the number of raft groups; return one error per change."""
        return preserved_settings.check_raft_group_counts_unchanged(
            self._current_settings, self._desired_settings
        )

    def open_engine_port(self, dry_run: bool) -> None:
        """Open the storage engine's new port in the NetworkPolicy and the Services, before it is used."""
        port = self._desired_settings.get(ENGINE_PORT_KEY)
        current_ports = {settings[ENGINE_PORT_KEY] for settings in self._current_settings if settings}
        if port is None or current_ports <= {port}:
            return
        member_dns.add_engine_port(self._kube, self._statefulset, port, dry_run)
        _update_policy_engine_ports(
            self._kube,
            self._profile,
            self._statefulset_metadata,
            lambda open_ports: {*open_ports, *current_ports, port},
            dry_run,
        )


def close_unused_engine_ports(
    kube: Kube, profile: Profile, namespace: str, name: str, dry_run: bool = False
) -> bool:
    """Remove the storage engine ports that no member uses any more from the NetworkPolicy.

    Return whether the policy changed.
    """
    if profile.engine_port is None:
        return False

    def find_ports_in_use(open_ports: list[int]) -> set[int]:
        statefulset = kube.get("StatefulSet", name, namespace) if len(open_ports) > 1 else None
        if statefulset is None:
            return set(open_ports)
        return set(
            preserved_settings.list_engine_ports(
                profile, read_active_configs(kube, profile, statefulset), open_ports
            )
        )

    return _update_policy_engine_ports(
        kube, profile, {"namespace": namespace, "name": name}, find_ports_in_use, dry_run
    )


def _update_policy_engine_ports(
    kube: Kube,
    profile: Profile,
    sts_metadata: Object,
    choose_ports: Callable[[list[int]], set[int]],
    dry_run: bool,
) -> bool:
    """Update the engine ports of the cluster's NetworkPolicy; return whether they changed.

    :param choose_ports: takes the ports that are open now and returns the ports that must be open.
    """

    def patch_policy(namespace: str, name: str) -> bool:
        policy = kube.get("NetworkPolicy", name, namespace)
        open_ports = network.list_open_engine_ports(policy, profile)
        desired = choose_ports(open_ports) if open_ports else set()
        if policy is None or desired == set(open_ports):
            return False
        patch = network.build_engine_ports_patch(policy, profile, sorted(desired))
        kube.merge_patch("NetworkPolicy", namespace, name, patch, dry_run)
        return True

    return retry_on_conflict(functools.partial(patch_policy, sts_metadata["namespace"], sts_metadata["name"]))
