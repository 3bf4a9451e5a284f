# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Matches a broker's registered address to a pod, and reads the broker's settings from that pod. Pure.

Every pod that reaches a member can register any address. The address therefore only selects a pod. The port
and the credentials come from what that pod itself references, so the pod never learns a new secret.
"""

from __future__ import annotations

import ipaddress
import re
import typing as t
from collections.abc import Callable, Iterable, Mapping

from ...base.aliases import Object
from ...records.names import list_possible_broker_names
from ...server import toml
from .model import BrokerLogin, ProbeUnusable

# Returns the decoded data of a ConfigMap or Secret in the pod's namespace, given the kind and the name.
ReadData: t.TypeAlias = Callable[[str, str], Mapping[str, str]]

DEFAULT_MQTT_PORT = 1883
DEFAULT_USERNAME = "admin"
ENV_PREFIX = "ROBUST_MQ_SERVER_"
MAX_VALUE_LENGTH = 4096
_DNS_NAME_PATTERN = re.compile(r"[a-z0-9-]{1,63}(\.[a-z0-9-]{1,63}){0,9}\.?")
_ENV_REFERENCE_PATTERN = re.compile(r"\$\$|\$\(([^()]+)\)")


def get_namespace_of_host(host: str, default: str) -> str:
    """Return the namespace in a name such as ``POD.SERVICE.NAMESPACE.svc``, or else the default."""
    labels = _split_dns_name(host)
    return labels[2] if len(labels) > 2 else default


def find_pod(host: str, pods: Iterable[Object]) -> Object | None:
    """Return the running pod that has this IP address or DNS name, or None if there is not exactly one."""
    name = _split_dns_name(host)[:2]
    matches = [
        pod
        for pod in pods
        if pod.get("status", {}).get("phase") == "Running"
        and (
            pod["status"].get("podIP") == host
            or name == [pod["spec"].get("hostname"), pod["spec"].get("subdomain")]
        )
    ]
    return matches[0] if len(matches) == 1 else None


def _split_dns_name(host: str) -> list[str]:
    """Return the labels of a DNS name; empty for an IP address or an invalid name."""
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return host.rstrip(".").split(".") if _DNS_NAME_PATTERN.fullmatch(host) else []
    return []


def build_login(
    pod: Object, read_data: ReadData, cluster_namespace: str, cluster_name: str, secret_name: str
) -> BrokerLogin:
    """Return the MQTT port and credentials for a broker's pod.

    :param secret_name: the Secret that replaces the credentials in the broker's configuration, if any.
    :raises ProbeUnusable: there are no credentials for this pod.
    """
    meta = pod["metadata"]
    title = f"pod {meta['namespace']}/{meta['name']}"
    settings = _BrokerSettings(pod, read_data)
    # A cluster that was restored into another namespace still lists the brokers of the original cluster.
    if meta["namespace"] != cluster_namespace and not settings.has_members_in(cluster_namespace):
        raise ProbeUnusable(
            f"The registered broker, {title}, seems to belong to another cluster: its setting meta_addrs"
            f" names no member in namespace {cluster_namespace}."
        )

    if secret_name:
        secret = read_data("Secret", secret_name)
        username, password = secret.get("username"), secret.get("password")
        if not username or not password:
            raise ProbeUnusable(
                f"Secret {meta['namespace']}/{secret_name} does not exist, or is missing the key username or"
                " password."
            )
        labels = {f"{key}={value}" for key, value in (meta.get("labels") or {}).items()}
        defaults = [f"app=robustmq,component={name}" for name in list_possible_broker_names(cluster_name)]
        selectors = [secret["labels"]] if "labels" in secret else defaults
        if not any(labels.issuperset(map(str.strip, each.split(","))) for each in selectors):
            raise ProbeUnusable(
                f"The MQTT credentials in Secret {secret_name} are not sent to the registered broker,"
                f" {title}, because its pod does not have the labels that the Secret requires. The required"
                f" labels are in the Secret's key 'labels' (default: {' or '.join(defaults)})."
            )
    else:
        username = settings.get_login_setting("default_user") or DEFAULT_USERNAME
        password = settings.get_login_setting("default_password")
        if not isinstance(username, str) or not isinstance(password, str):
            raise ProbeUnusable(f"The configuration and environment of {title} contain no MQTT password.")
    return BrokerLogin(meta["namespace"], meta["name"], meta["uid"], settings.get_port(), username, password)


class _BrokerSettings:
    """A broker's configuration file and environment. A Secret is read only if a setting needs it."""

    def __init__(self, pod: Object, read_data: ReadData) -> None:
        self._read_data = read_data
        containers = pod["spec"]["containers"]
        self._container: Object = next(filter(_get_config_path, containers), containers[0])
        self._config = _parse_toml(self._read_config_file(pod["spec"].get("volumes") or ()))
        self._variables: dict[int, str] = {}  # by position in ``env``

    def get(self, key: str) -> t.Any:
        """Return the value of a dotted key, or None if it is not set."""
        value: t.Any = self._config
        for part in key.split("."):
            value = value.get(part) if isinstance(value, dict) else None
        if self._config and value is None:  # a variable replaces only a key that is in the file
            return None
        text = self._read_variable(ENV_PREFIX + key.replace(".", "_").upper())
        return value if text is None else _parse_toml(f"value={text}").get("value")

    def get_login_setting(self, name: str) -> t.Any:
        """Return a setting of the MQTT superuser, which release 0.4.10 moved to another table."""
        return self.get(f"mqtt_runtime.auth.{name}") or self.get(f"mqtt_runtime.{name}")

    def get_port(self) -> int:
        """Return the port for MQTT without TLS."""
        ports = {port.get("name"): port["containerPort"] for port in self._container.get("ports") or ()}
        port = ports.get("mqtt") or self.get("mqtt_runtime.server.tcp_port")
        return port if isinstance(port, int) and 0 < port < 1 << 16 else DEFAULT_MQTT_PORT

    def has_members_in(self, namespace: str) -> bool:
        """Return whether an address in ``meta_addrs`` names the namespace."""
        addresses = self.get("meta_addrs")
        return isinstance(addresses, dict) and any(
            namespace in _split_dns_name(str(address).partition(":")[0])[1:3]
            for address in addresses.values()
        )

    def _read_config_file(self, volumes: Iterable[Object]) -> str:
        """Return the text of the file that ``--conf`` names; empty unless a ConfigMap or Secret has it."""
        path = _get_config_path(self._container)
        volume_by_name = {volume["name"]: volume for volume in volumes}
        for mount in sorted(self._container.get("volumeMounts") or (), key=lambda m: -len(m["mountPath"])):
            folder = mount["mountPath"].rstrip("/")
            volume = volume_by_name.get(mount["name"], {})
            source = volume.get("configMap") or volume.get("secret")
            if not source or not f"{path}/".startswith(f"{folder}/"):
                continue
            key = (mount.get("subPath", "") + path.removeprefix(folder)).lstrip("/")
            if source.get("items"):
                key = next((item["key"] for item in source["items"] if item["path"] == key), "")
            if "configMap" in volume:
                return self._read_data("ConfigMap", source["name"]).get(key, "")
            return self._read_data("Secret", source["secretName"]).get(key, "")
        return ""

    def _read_variable(self, name: str, before: int | None = None) -> str | None:
        """Return a variable's value as the kubelet computes it, or None if the variable is not set.

        :param before: use only the entries of ``env`` before this position.
        """
        for position, entry in reversed(list(enumerate(self._container.get("env") or ()))[:before]):
            if entry["name"] == name:
                if position not in self._variables:
                    self._variables[position] = self._resolve_entry(entry, position)[:MAX_VALUE_LENGTH]
                return self._variables[position]
        for source in reversed(self._container.get("envFrom") or ()):
            prefix = source.get("prefix", "")
            for field, kind in (("secretRef", "Secret"), ("configMapRef", "ConfigMap")):
                if field in source and name.startswith(prefix):
                    value = self._read_data(kind, source[field]["name"]).get(name.removeprefix(prefix))
                    if value is not None:
                        return value
        return None

    def _resolve_entry(self, entry: Object, position: int) -> str:
        for field, kind in (("secretKeyRef", "Secret"), ("configMapKeyRef", "ConfigMap")):
            if reference := (entry.get("valueFrom") or {}).get(field):
                return self._read_data(kind, reference["name"]).get(reference["key"], "")

        def expand(match: re.Match[str]) -> str:
            value = self._read_variable(match[1], position) if match[1] else "$"
            return match[0] if value is None else value

        return _ENV_REFERENCE_PATTERN.sub(expand, entry.get("value", "")[:MAX_VALUE_LENGTH])


def _get_config_path(container: Object) -> str:
    command = " ".join([*(container.get("command") or ()), *(container.get("args") or ())])
    match = re.search(r"--conf[= ](\S+)", command)
    return match[1] if match else ""


def _parse_toml(text: str) -> Object:
    """Return the document, or {} if it is invalid. The parser's error could quote a password."""
    try:
        return toml.parse(text)
    except ValueError:
        return {}
