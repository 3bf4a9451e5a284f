# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A broker alongside the members, from the ``broker`` playbook or from a user's own manifest.

The broker runs the members' image, which is either a real server or the reference member.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import re
import signal
import subprocess
import typing as t
import urllib.request
import uuid
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from tests.integration.support.cluster import NAME, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import login, unplanned

from .mqtt import Connection, Credentials

OWN_BROKER = pathlib.Path(__file__).parent / "own_broker"
POD = "broker-101"
SUPERUSER = "mqtt-admin"
PUBLISHED_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"
HTTP_PORT = 58080


def _run_script(name: str, replacements: dict[str, str], folder: pathlib.Path) -> str:
    script = (OWN_BROKER / name).read_text()
    for old, new in replacements.items():
        script = script.replace(old, new)
    result = subprocess.run(["bash", "-ec", script], cwd=folder, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr
    return result.stdout


@contextlib.contextmanager
def forward_port(namespace: str, pod: str, port: int = HTTP_PORT) -> Iterator[str]:
    """Forward a port of the pod, and yield the local ``host:port``."""
    command = ["kubectl", "port-forward", "-n", namespace, f"pod/{pod}", f":{port}"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        try:
            assert process.stdout
            match = re.search(r"127\.0\.0\.1:\d+", process.stdout.readline())
            assert match, f"kubectl cannot forward a port of {pod}"
            yield match[0]
        finally:
            process.terminate()


@dataclass
class Broker:
    """A broker that runs in the namespace of ``cluster``."""

    cluster: Cluster

    @classmethod
    def install(cls, cluster: Cluster, folder: pathlib.Path, storage_class: str = "ssd") -> Broker:
        """Create a user's own broker, and wait until it is Ready.

        :param folder: receives the certificate files.
        """
        with forward_port(cluster.namespace, f"{NAME}-1") as address:
            responses = _run_script("default-user.txt", {f"127.0.0.1:{HTTP_PORT}": address}, folder)
        assert responses.count('"code":0') == 2, responses
        _run_script("secrets.txt", {"-n robustmq": f"-n {cluster.namespace}"}, folder)
        pod_spec = cluster.get("statefulset", NAME)["spec"]["template"]["spec"]
        manifest = (
            (OWN_BROKER / "manifest.yml")
            .read_text()
            .replace(PUBLISHED_IMAGE, pod_spec["containers"][0]["image"])
            .replace("storageClassName: ssd", f"storageClassName: {storage_class}")
        )
        kubectl("apply", "-n", cluster.namespace, "-f", "-", text=manifest)
        broker = cls(cluster)
        broker.wait_until_ready()
        return broker

    @property
    def address(self) -> str:
        """The pod's current IP address."""
        return str(self.cluster.get("pod", POD)["status"]["podIP"])

    @property
    def secrets(self) -> dict[str, str]:
        """The passwords and other values that ``install`` generated."""
        return login.read_secret(self.cluster, "broker-credentials")

    @property
    def superuser(self) -> Credentials:
        """The MQTT superuser of the manifest."""
        return Credentials(SUPERUSER, self.secrets["mqtt-password"])

    def connect(self, client_id: str = "", *, resume: bool = False, keep_session: bool = False) -> Connection:
        """Connect as the superuser. ``resume`` and ``keep_session`` are passed to ``Connection``."""
        return Connection(self.address, self.superuser, client_id, resume=resume, keep_session=keep_session)

    def create(self, kind: str, records: Iterable[Object]) -> None:
        """Create records of the kind ``user`` or ``acl`` through the admin API."""
        with forward_port(self.cluster.namespace, POD) as address:
            for record in records:
                request = urllib.request.Request(
                    f"http://{address}/api/cluster/{kind}/create",
                    json.dumps({"tenant": "default", **record}).encode(),
                    {"Content-Type": "application/json"},
                )
                with urllib.request.urlopen(request, timeout=60) as response:
                    body = json.load(response)
                assert body["code"] == 0, body

    def restart(self) -> None:
        """Delete the pod, and wait until its successor is Ready."""
        kubectl("delete", "pod", POD, "-n", self.cluster.namespace)
        self.wait_until_ready()

    def crash(self) -> None:
        """Kill the server, and wait until its successor is Ready."""
        with unplanned.expect_restart(self.cluster, POD):
            unplanned.send_signal(self.cluster, POD, signal.SIGKILL)

    def stop(self) -> None:
        """Scale the StatefulSet to 0, and wait until the pod is gone."""
        kubectl("scale", "statefulset/broker", "--replicas=0", "-n", self.cluster.namespace)
        wait_until(lambda: not self.cluster.find("pod", POD), seconds=90)

    def start(self) -> None:
        """Scale the StatefulSet to 1, and wait until the broker is Ready."""
        kubectl("scale", "statefulset/broker", "--replicas=1", "-n", self.cluster.namespace)
        self.wait_until_ready()

    def wait_until_ready(self) -> None:
        """Block until the MQTT port listens."""

        def read_status() -> Object:
            return t.cast(Object, self.cluster.find("pod", POD).get("status", {}))

        wait_until(
            read_status, lambda s: any(c["ready"] for c in s.get("containerStatuses", ())), 240, pause=1
        )


class ManagedBroker(Broker):
    """The broker of the ``broker`` playbook."""

    @classmethod
    def deploy(cls, cluster: Cluster, **variables: t.Any) -> ManagedBroker:
        cluster.play_successfully("broker", **variables)
        return cls(cluster)

    @property
    def superuser(self) -> Credentials:
        """The user in the cluster's MQTT Secret."""
        secret = login.read_secret(self.cluster, f"{NAME}-mqtt")
        return Credentials(secret["username"], secret["password"])

    def assert_delivers(self, topic: str = "check") -> None:
        payload = uuid.uuid4().hex
        with self.connect() as client:
            client.publish_until_accepted(topic, payload)
            client.subscribe(topic)
            wait_until(lambda: payload in [message.payload for message in client.received])
