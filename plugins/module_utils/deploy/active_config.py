# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the configurations that members use, and keep the NetworkPolicy in step with their engine port."""

from __future__ import annotations

import contextlib
import functools
import typing as t

from ..aliases import Object
from ..cluster import views
from ..errors import Forbidden, Refused, retry_on_conflict
from ..k8s.client import Kube
from ..server import defaults
from ..server.defaults import ENGINE_PORT_KEY
from ..server.profiles import Profile
from . import broker_access, network, preserved_settings
from .preserved_settings import ActiveConfigs, MemberConfig


def read_member_configs(
    kube: Kube, profile: Profile, namespace: str, pods: t.Iterable[Object], coming: t.Iterable[Object] = ()
) -> tuple[MemberConfig, ...]:
    """Return the configuration of each pod or pod template.

    :param coming: ConfigMaps that are about to be written.
    """
    known: dict[str, Object | None] = {"": None, **{each["metadata"]["name"]: each for each in coming}}
    found = []
    for pod in pods:
        name = views.find_config_volume(pod)["configMap"].get("name", "")
        if name not in known:
            known[name] = kube.get("ConfigMap", name, namespace)
        found.append(preserved_settings.build_member_config(profile, pod["spec"], name, known[name]))
    return tuple(found)


def read_active_configs(kube: Kube, profile: Profile, statefulset: Object) -> ActiveConfigs:
    """Return the configurations of the pod template and the pods; none for a server without an engine."""
    if profile.engine_port is None:
        return ActiveConfigs()
    namespace, spec = statefulset["metadata"]["namespace"], statefulset["spec"]
    pods: list[Object] = []
    with contextlib.suppress(Forbidden):
        pods = list(views.find_owned_pods(kube.list_objects("Pod", namespace).items, statefulset).values())
    configs = read_member_configs(kube, profile, namespace, [spec["template"], *pods])
    return ActiveConfigs(configs, len(pods) >= spec.get("replicas", 1))


def read_template_config(kube: Kube, profile: Profile, statefulset: Object) -> MemberConfig:
    """Return the configuration of the pod template; its files are empty if this account may not read them."""
    template = statefulset["spec"]["template"]
    try:
        return read_member_configs(kube, profile, statefulset["metadata"]["namespace"], [template])[0]
    except Forbidden:
        return preserved_settings.build_member_config(profile, template["spec"], "", None)


def has_shard_failover(kube: Kube, profile: Profile, namespace: str, name: str) -> bool:
    """Return whether the server gives the shards of a stopped member to other replicas; True if unknown."""
    live = kube.get("StatefulSet", name, namespace) if profile.engine_port else None
    if live is None:
        return True
    return defaults.has_failover(
        preserved_settings.get_effective_settings(profile, read_template_config(kube, profile, live))
    )


def read_broker_access(kube: Kube, profile: Profile, meta: Object, config: MemberConfig) -> Object:
    """Return what a broker needs to connect; a part that this account may not read is unknown.

    :param meta: of the StatefulSet.
    """
    try:
        policy = kube.get("NetworkPolicy", meta["name"], meta["namespace"])
    except Forbidden:
        return broker_access.build_connection_info(profile, config, None, policy_known=False)
    return broker_access.build_connection_info(profile, config, policy, policy_known=True)


class TemplateChange:
    """What a new pod template means for the settings that a cluster keeps."""

    def __init__(
        self, kube: Kube, profile: Profile, live: Object, template: Object, coming: t.Iterable[Object] = ()
    ) -> None:
        """:param coming: ConfigMaps that are written together with the template."""
        self._kube, self._profile, self._statefulset_metadata = kube, profile, live["metadata"]
        configs = read_active_configs(kube, profile, live).configs
        desired = read_member_configs(
            kube, profile, self._statefulset_metadata["namespace"], [template] if configs else [], coming
        )
        self._current_settings = [
            preserved_settings.get_effective_settings(profile, each) for each in configs
        ]
        self._desired_settings = (
            preserved_settings.get_effective_settings(profile, desired[0]) if desired else {}
        )

    def list_refusals(self) -> list[Refused]:
        """Return the reasons why members cannot move to the template."""
        return preserved_settings.check_raft_group_counts(self._current_settings, self._desired_settings)

    def open_engine_port(self, dry_run: bool) -> list[str]:
        """Open a new engine port before the first member listens on it; return warnings."""
        port = self._desired_settings.get(ENGINE_PORT_KEY)
        current = {each[ENGINE_PORT_KEY] for each in self._current_settings if each}
        if port is None or current <= {port}:
            return []
        try:
            _update_policy_engine_ports(
                self._kube,
                self._profile,
                self._statefulset_metadata,
                lambda now: {*now, *current, port},
                dry_run,
            )
        except Forbidden:
            warning = (
                f"The engine port changes to {port}, but this account cannot update NetworkPolicy"
                f" {self._statefulset_metadata['name']}. If that policy exists, it blocks message traffic until you run the"
                " playbook deploy. The Role in docs/permissions/upgrade.yml has the missing permission."
            )
            return [warning]
        return []


def close_unused_engine_ports(kube: Kube, profile: Profile, namespace: str, name: str) -> bool:
    """Close the engine ports that no member uses any more; return whether the NetworkPolicy changed."""
    if profile.engine_port is None:
        return False

    def still_used(open_now: list[int]) -> set[int]:
        live = kube.get("StatefulSet", name, namespace) if len(open_now) > 1 else None
        if live is None:
            return set(open_now)
        return set(
            preserved_settings.list_engine_ports(profile, read_active_configs(kube, profile, live), open_now)
        )

    with contextlib.suppress(Forbidden):  # the next deploy closes them
        return _update_policy_engine_ports(
            kube, profile, {"namespace": namespace, "name": name}, still_used, False
        )
    return False


def _update_policy_engine_ports(
    kube: Kube, profile: Profile, meta: Object, ports: t.Callable[[list[int]], set[int]], dry_run: bool
) -> bool:
    """Give the cluster's NetworkPolicy the engine ports that ``ports`` derives from the open ones."""

    def write(namespace: str, name: str) -> bool:
        policy = kube.get("NetworkPolicy", name, namespace)
        open_now = network.list_open_engine_ports(policy, profile)
        desired = ports(open_now) if open_now else set()
        if policy is None or desired == set(open_now):
            return False
        patch = network.build_engine_ports_patch(policy, profile, sorted(desired))
        kube.merge_patch("NetworkPolicy", namespace, name, patch, dry_run)
        return True

    return retry_on_conflict(functools.partial(write, meta["namespace"], meta["name"]))
