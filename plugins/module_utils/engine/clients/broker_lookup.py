# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the registered brokers and the shards from the members, and a broker's pod from the API server."""

from __future__ import annotations

import base64
import functools
import typing as t
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass

from ...base.aliases import Object
from ...base.errors import Forbidden
from ...base.redact import format_safe_excerpt
from ...k8s.client import Kube
from ...server import shard_calls
from ...server.profiles import Profile
from ...server.shards import Shard
from . import broker_pod, topics
from .model import BrokerLogin, NoBrokerRegistered, ProbeFailure, ProbeUnusable

MAX_BROKERS_TRIED = 8
T = t.TypeVar("T")


@dataclass
class BrokerLookup:
    """The reader of everything that the probe needs before it can send messages."""

    kube: Kube
    namespace: str
    cluster_name: str
    profile: Profile
    secret_name: str
    member_pods: Sequence[str] = ()  # the members to ask, best first

    def find_broker(self) -> tuple[str, BrokerLogin]:
        """Return the host and the credentials of the first registered broker that runs and has credentials.

        :raises ProbeFailure: there is no such broker.
        """
        hosts = self._ask_members(shard_calls.read_broker_hosts, "registered brokers")
        failures: list[ProbeFailure] = []
        for host in sorted(hosts)[:MAX_BROKERS_TRIED]:
            try:
                return host, self._read_login(host)
            except ProbeFailure as failure:
                failures.append(failure)
        # A broker that is down comes first: an unusable registration must not hide the outage.
        failures.sort(key=lambda failure: isinstance(failure, ProbeUnusable))
        raise failures[0] if failures else NoBrokerRegistered("No broker is registered.")

    def read_shards(self) -> list[Shard]:
        """Return all shards, including those of the probe's topics."""
        return self._ask_members(shard_calls.read_all_shards, "message shards")

    def read_engines(self, member_ids: Collection[int], broker_host: str) -> set[int]:
        """Return which of the members and the broker get new topics."""
        records = self._ask_members(shard_calls.read_node_records, "registered nodes")
        return topics.find_engines(records, member_ids, broker_host)

    def _ask_members(self, read: Callable[[Kube, str, str, Profile], T | None], subject: str) -> T:
        for pod in self.member_pods:
            answer = read(self.kube, self.namespace, pod, self.profile)
            if answer is not None:
                return answer
        raise ProbeFailure(f"Could not read the list of {subject} from any member.")

    def _read_login(self, host: str) -> BrokerLogin:
        namespace = broker_pod.get_namespace_of_host(host, self.namespace)
        pod = broker_pod.find_pod(host, self.kube.list_objects("Pod", namespace).items)
        if pod is None:
            raise ProbeFailure(
                f"Cannot find the MQTT broker: no running pod in namespace {namespace} has the broker's"
                f" registered address {format_safe_excerpt(host)}."
            )

        @functools.cache
        def read_data(kind: str, name: str) -> dict[str, str]:
            try:
                data: Object = (self.kube.get(kind, name, namespace) or {}).get("data") or {}
            except Forbidden as error:
                raise ProbeUnusable(f"This account may not read {kind} {namespace}/{name}.") from error
            if kind != "Secret":
                return data
            return {key: base64.b64decode(value).decode(errors="replace") for key, value in data.items()}

        return broker_pod.build_login(pod, read_data, self.namespace, self.cluster_name, self.secret_name)
