# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts, restarts and watches the servers of a test cluster.

A server gets another image through a patch of its pod. The kubelet then restarts the container, which keeps
its address and its data folder. With one pod per server, ports, probes and duties are those of production.
"""

from __future__ import annotations

import contextlib
import secrets
import sys
import typing as t
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field

from ...agent.settings import Settings
from ...base.aliases import Object
from ...base.errors import Refused, Unreachable
from ...base.wait import Waiter, describe_wait
from ...cluster.broker import certificate
from ...cluster.broker.broker_names import BROKER_ID, CONTAINER
from ...cluster.broker.server_files import ServerFiles, encode
from ...cluster.health.server_exit import explain_exit
from ...cluster.names import JOIN_GUARD_PEER_ID
from ...engine.clients.model import BrokerLogin, ProbeDisconnected, ProbeFailure
from ...engine.clients.mqtt_connection import HAS_PAHO, MqttConnection
from ...engine.new_pods.image_digests import get_image_reference
from ...engine.pods import helper_pods
from ...engine.pods.pending_pods import has_ended, has_image_error
from ...k8s.client import Kube
from ...k8s.objects import get_container_status
from ...k8s.pod_diagnosis import OOM_KILLED
from ...render import agent
from ...server.listeners import MQTT
from ...server.mqtt_calls import MqttClient
from ...server.mqtt_records import Login
from ...server.profiles import Profile, find_server_container
from ...server.protocol import MalformedReply
from . import objects
from .node_config import EXPIRY_SECONDS, OWN_IP, Node

T = t.TypeVar("T")

MEMBER_IDS = (1, 2, 3)
POLL_SECONDS = 0.3
CHECK_SECONDS = 90  # allows for a raft election, and for a duty that retries once a minute
MAX_CRASHES = 2  # a member exits if its pod's network does not let it join yet


class CheckFailed(Exception):
    """A server has not done what it should. The text is a clause that says so."""


class ServerExited(CheckFailed):
    """A server has exited by itself."""


class TrialBlocked(Exception):
    """The servers cannot run or cannot be reached, which says nothing about their image."""


def choose_other_name(reference: str, number: int = 1) -> str:
    """Return another name for an image's digest, or for the ID of an image that came from no registry.

    The runtime ignores a tag in front of a digest, and accepts the start of an ID. The kubelet restarts a
    container whose image name changes, without a back-off if the name is new.
    """
    return reference.replace("@", f":trial-{number}@") if "@" in reference else reference[:-number]


@dataclass
class Servers:
    """The pods of one test cluster. Its methods raise CheckFailed or TrialBlocked."""

    kube: Kube
    profile: Profile
    statefulset: Object  # the pods get its namespace, and its security and scheduling settings
    waiter: Waiter  # its timeout applies to scheduling and image pulls
    superuser: Login = field(default_factory=lambda: Login("placement-center-trial", secrets.token_hex(16)))
    pods: dict[int, Object] = field(default_factory=dict)  # by node id
    _planned_restarts: dict[int, int] = field(default_factory=dict)
    _allowed_exits: int = MAX_CRASHES

    @property
    def namespace(self) -> str:
        """The pods' namespace."""
        return str(self.statefulset["metadata"]["namespace"])

    @property
    def member_ids(self) -> list[int]:
        """The node ids of all servers but the broker."""
        return sorted(self.pods.keys() - {BROKER_ID})

    def get_pod_name(self, node_id: int) -> str:
        """Return the name of a server's pod."""
        return str(self.pods[node_id]["metadata"]["name"])

    def get_container(self, node_id: int) -> Object:
        """Return a server's container."""
        return find_server_container(self.pods[node_id]["spec"], CONTAINER)

    def get_status(self, node_id: int) -> Object:
        """Return the last known status of a server's container."""
        return get_container_status(self.pods[node_id], self.get_container(node_id)["name"])

    def build_client(self, *member_ids: int) -> MqttClient:
        """Return a client for these members, or else for all."""
        pods = list(map(self.get_pod_name, member_ids or self.member_ids))
        return MqttClient(self.kube, self.namespace, self.profile, pods)

    @contextlib.contextmanager
    def connect(self, login: Login, session: str = "") -> Iterator[MqttConnection]:
        """Yield a connection to the broker. ``session`` is the client id of a persistent session."""
        pod = self.pods[BROKER_ID]["metadata"]
        target = BrokerLogin(
            self.namespace, pod["name"], pod["uid"], MQTT.default_port, login.username, login.password
        )
        with MqttConnection(target, session or secrets.token_hex(8)) as connection:
            connection.connect(self.kube, EXPIRY_SECONDS if session else 0)
            yield connection

    def add(
        self, node_id: int, image: str, fields: Object | None = None, settings: Settings | None = None
    ) -> None:
        """Run a server on an empty folder. ``fields`` replace those of its container.

        :param settings: the agent's; None for a server without the agent.
        """
        hosts = {member: self.pods[member]["status"]["podIP"] for member in self.member_ids}
        if node_id != BROKER_ID:  # with the guard, a member that reaches no peer starts no second cluster
            hosts |= {node_id: OWN_IP} | ({int(JOIN_GUARD_PEER_ID): "127.0.0.1"} if hosts else {})
        node = Node(node_id, hosts)
        fields = node.build_container_fields(self.profile, image) | (fields or {})
        suffix = f"{secrets.token_hex(2)}-{node_id}"
        pod = objects.build_pod(self.statefulset, self.profile, suffix, fields)
        if settings:
            python_image = agent.get_python_image(self.statefulset["spec"]["template"]["spec"])
            agent.add_agent(pod["spec"], pod["spec"]["containers"][0], settings, python_image)
        self.create(node, pod)

    def create(self, node: Node, pod: Object) -> None:
        """Create a server's pod with its files, and wait until its container has been started."""
        if not HAS_PAHO:
            raise TrialBlocked("The Python package paho-mqtt 2.1 or later is not installed")
        tls = certificate.create_self_signed(["trial"], self.kube.now())
        config = node.render_config(self.profile, self.superuser)
        files = ServerFiles(config, encode(tls["tls.crt"]), encode(tls["tls.key"]))
        pod = self.pods[node.id] = self.kube.create(
            {**pod, "spec": pod["spec"] | {"restartPolicy": "Always"}}
        )
        for dependent in objects.build_dependents(pod, self.profile, files, has_peers=True):
            self.kube.create(dependent)
        # The NetworkPolicy does not admit the API server's pod proxy.
        self.kube.pod_router.routes.needs_port_forward[self.namespace, pod["metadata"]["name"]] = True
        self._wait_for_new_container(node.id, None)

    def delete(self, node_id: int) -> None:
        """Delete a server's pod."""
        self.kube.delete({**self.pods.pop(node_id), "kind": "Pod"})

    def switch_image(self, image: str, *node_ids: int) -> None:
        """Restart these servers at once with another image, or with another name for their image."""
        self._planned_restarts |= dict.fromkeys(node_ids, sys.maxsize)  # their earlier exits no longer count
        self._refresh()
        statuses = {node_id: self.get_status(node_id) for node_id in node_ids}
        for node_id, status in statuses.items():
            containers = [
                each | {"image": image} if each["name"] == status["name"] else each
                for each in self.pods[node_id]["spec"]["containers"]
            ]
            patch = {
                "metadata": {"uid": self.pods[node_id]["metadata"]["uid"]},
                "spec": {"containers": containers},
            }
            self.kube.merge_patch("Pod", self.namespace, self.get_pod_name(node_id), patch)
        for node_id, status in statuses.items():
            self._wait_for_new_container(node_id, status.get("containerID"))
        if len(node_ids) > 1:  # until now, a new server may have exited because it met an old one
            self._forget_exits(node_ids)
        else:
            self._planned_restarts |= {key: each["restartCount"] + 1 for key, each in statuses.items()}

    def restart(self, image: str, *node_ids: int, seconds: float = CHECK_SECONDS) -> None:
        """Give these servers an image at once, and wait until they have started."""
        self.switch_image(image, *node_ids)
        self.wait_until_started(*node_ids, seconds=seconds)

    def restart_all_twice(self, image: str, seconds: float = CHECK_SECONDS) -> None:
        """Give all servers an image that cannot run beside the current one.

        A server reads the other nodes' records only at its start, and skips those of another format. So it
        knows all of its peers only from its second start.
        """
        self._allowed_exits = 1  # only for a server that started before the last old one had stopped
        self.switch_image(image, *self.pods)
        self.wait_until_started(*self.member_ids, seconds=seconds)
        member = self.member_ids[0]
        reference = get_image_reference(self.pods[member], self.get_container(member)["name"])
        self.restart(choose_other_name(reference, 2), *self.pods, seconds=seconds)

    @contextlib.contextmanager
    def forbidding_exits(self) -> Iterator[None]:
        """Fail at the first exit during a ``with`` block. That is right only while a quorum keeps running."""
        self._refresh()
        self._forget_exits(self.pods)
        allowed_exits, self._allowed_exits = self._allowed_exits, 0
        try:
            yield
        finally:
            self._allowed_exits = allowed_exits

    def wait_until_started(self, *node_ids: int, seconds: float = CHECK_SECONDS) -> None:
        """Wait until the startup probes of these servers have passed."""
        self.expect(
            "the server did not open its configured ports",
            lambda: all(self.get_status(node_id).get("started") for node_id in node_ids),
            seconds,
        )

    def expect(self, failure: str, attempt: Callable[[], T | None], seconds: float = CHECK_SECONDS) -> T:
        """Repeat an attempt until its result is true, and return that result.

        :param failure: the clause for CheckFailed.
        """
        last_error: Exception | None = None
        self._refresh()
        for _attempt in self.waiter.poll(POLL_SECONDS, seconds):
            describe_wait(f"The test cluster is not ready yet: {failure}.")
            try:
                if result := attempt():
                    return result
                last_error = None
            except (Refused, Unreachable, MalformedReply, ProbeFailure) as error:
                last_error = error
            self._refresh()
        if isinstance(last_error, ProbeDisconnected):
            raise TrialBlocked(str(last_error))
        raise CheckFailed(f"{failure} ({str(last_error).rstrip('.')})" if last_error else failure)

    def _wait_for_new_container(self, node_id: int, previous_id: str | None) -> None:
        attempts = self.waiter.poll(POLL_SECONDS)
        for listed in helper_pods.poll_pods(self.kube, self.namespace, attempts, retry=self.waiter.retry):
            describe_wait(f"Pod {self.get_pod_name(node_id)} is still starting.", self.namespace)
            self._update_pods(listed)
            if self.get_status(node_id).get("containerID") not in (None, previous_id):
                return
            if has_image_error(self.pods[node_id]):
                break
        waiting = self.get_status(node_id).get("state", {}).get("waiting", {})
        cause = waiting.get("message") or helper_pods.explain_failure(self.kube, self.pods[node_id])
        raise TrialBlocked(f"Pod {self.get_pod_name(node_id)} did not start: {cause}")

    def _forget_exits(self, node_ids: Iterable[int]) -> None:
        self._planned_restarts |= {node_id: self.get_status(node_id)["restartCount"] for node_id in node_ids}

    def _refresh(self) -> None:
        self._update_pods(self.waiter.retry(lambda: self.kube.list_objects("Pod", self.namespace).items))

    def _update_pods(self, listed: list[Object]) -> None:
        """Store the pods' new state, and raise if one of them has ended or keeps crashing."""
        pods = {pod["metadata"]["uid"]: pod for pod in listed if "deletionTimestamp" not in pod["metadata"]}
        for node_id, known in self.pods.items():
            pod = pods.get(known["metadata"]["uid"])
            if pod is None or has_ended(pod):
                raise TrialBlocked(f"Pod {self.get_pod_name(node_id)} was evicted or deleted")
            self.pods[node_id] = pod
            status = self.get_status(node_id)
            last_exit = explain_exit(pod, status.get("name", ""))
            if OOM_KILLED in last_exit:
                raise TrialBlocked(f"In pod {self.get_pod_name(node_id)}, {last_exit}")
            restarts = status.get("restartCount", 0) - self._planned_restarts.get(node_id, 0)
            state = status.get("state", {})
            has_stopped = "terminated" in state or (restarts > 0 and "running" not in state)
            if restarts + has_stopped > self._allowed_exits:
                raise ServerExited(last_exit or "the server kept exiting")
