# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A proxy for the API server that makes the test cluster look like kind or k3s on a laptop.

It shows no CSI driver, no snapshot API, ``local-path`` as the default StorageClass, and a small node. All
writes are passed on, so the pods and volumes are real. Other tests see the cluster as it is.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import select
import socket
import ssl
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from tests.integration.support.access import api_proxy
from tests.integration.support.cluster import Object
from tests.integration.support.services.local_path import LOCAL_PATH_CLASS, install_local_path

SNAPSHOT_GROUP = "snapshot.storage.k8s.io"
STORAGE_API = "/apis/storage.k8s.io/v1"
CLASSES_PATH = f"{STORAGE_API}/storageclasses"
ALLOCATABLE = {"cpu": "2", "memory": "3900Mi"}
CONTROL_PLANE_REQUESTS = {"cpu": "950m", "memory": "290Mi"}  # of the system pods of a kind node


def build_class(name: str, provisioner: str = "rancher.io/local-path", is_default: bool = True) -> Object:
    annotations = {"storageclass.kubernetes.io/is-default-class": json.dumps(is_default)}
    return {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": name, "annotations": annotations},
        "provisioner": provisioner,
        "reclaimPolicy": "Delete",
        "volumeBindingMode": "WaitForFirstConsumer",
    }


@dataclass
class Laptop:
    """What the proxy shows. A test may change it between two runs."""

    namespace: str  # pods of other namespaces do not use the node's capacity
    classes: list[Object] = field(default_factory=lambda: [build_class(LOCAL_PATH_CLASS)])
    drivers: list[str] = field(default_factory=list)
    allocatable: dict[str, str] = field(default_factory=ALLOCATABLE.copy)
    kubeconfig: str = ""

    @property
    def env(self) -> dict[str, str]:
        """The environment variables that send playbooks and kubectl through the proxy."""
        return {"KUBECONFIG": self.kubeconfig, "K8S_AUTH_KUBECONFIG": self.kubeconfig}

    def edit_response(self, url: str, response: Object) -> None:
        path = urlsplit(url).path
        if path == "/apis":
            for key in response.keys() & {"groups", "items"}:
                response[key] = [each for each in response[key] if SNAPSHOT_GROUP not in json.dumps(each)]
        elif path.startswith("/api/v1/nodes") and response.get("kind") in ("Node", "NodeList"):
            for node in response.get("items", [response]):
                node["status"]["allocatable"] |= self.allocatable
        elif path == "/api/v1/pods" and response.get("kind") == "PodList":
            control_plane = {
                "metadata": {"name": "control-plane", "namespace": "kube-system"},
                "spec": {"containers": [{"name": "all", "resources": {"requests": CONTROL_PLANE_REQUESTS}}]},
            }
            own = [each for each in response["items"] if each["metadata"]["namespace"] == self.namespace]
            response["items"] = [control_plane, *own]

    def list_storage_objects(self) -> dict[str, Object]:
        """Return the responses about StorageClasses and CSI drivers, by path."""
        drivers = [{"metadata": {"name": name}} for name in self.drivers]
        return {
            **{f"{CLASSES_PATH}/{each['metadata']['name']}": each for each in self.classes},
            CLASSES_PATH: {"metadata": {}, "items": self.classes},
            f"{STORAGE_API}/csidrivers": {"metadata": {}, "items": drivers},
        }


class _Server(api_proxy._Server):
    def __init__(self, laptop: Laptop) -> None:
        super().__init__(api_proxy.ProxyFaults(edit=laptop.edit_response))
        self.RequestHandlerClass, self.laptop = _Handler, laptop


class _Handler(api_proxy._Handler):
    server: _Server

    def _handle(self) -> None:
        path = urlsplit(self.path).path
        is_storage_read = self.command == "GET" and path.startswith(
            (CLASSES_PATH, f"{STORAGE_API}/csidrivers")
        )
        if "Upgrade" in self.headers or "watch=" in self.path:
            self._tunnel()
        elif is_storage_read and (found := self.server.laptop.list_storage_objects().get(path)):
            body = json.dumps(found).encode()
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)
        elif is_storage_read or path.startswith(f"/apis/{SNAPSHOT_GROUP}"):
            self.close_connection = True  # the request's body is not read
            self._send_status(404, "NotFound")
        else:
            super()._handle()

    do_GET = do_POST = do_PUT = do_PATCH = do_DELETE = _handle

    def _edit_response(self, data: bytes) -> bytes:
        is_log = urlsplit(self.path).path.endswith("/log")  # may be JSON, whose line breaks matter
        return data if is_log else super()._edit_response(data)

    def _tunnel(self) -> None:
        """Pass a port-forward or a watch on, until either side closes the connection."""
        self.close_connection = True
        headers = {**self.headers, "Connection": "Upgrade" if "Upgrade" in self.headers else "close"}
        lines = [self.requestline, *(f"{name}: {value}" for name, value in headers.items()), "", ""]
        with contextlib.closing(self.server.connect()) as upstream:
            upstream.connect()
            upstream.sock.sendall("\r\n".join(lines).encode())
            _relay(self.connection, upstream.sock)


def _relay(client: socket.socket, upstream: socket.socket) -> None:
    upstream.setblocking(False)
    while True:
        readable = select.select([client, upstream], [], [])[0]
        if client in readable:
            if not (data := client.recv(65536)):
                return
            upstream.setblocking(True)
            upstream.sendall(data)
            upstream.setblocking(False)
        with contextlib.suppress(ssl.SSLWantReadError):  # all decrypted data has been read
            while data := upstream.recv(65536):
                client.sendall(data)
            return


@contextlib.contextmanager
def laptop_proxy(namespace: str, folder: pathlib.Path, **user: str) -> Iterator[Laptop]:
    """Start the proxy, and yield what it shows.

    :param user: the fields of the kubeconfig's user, such as ``as`` for an account to impersonate.
    """
    install_local_path()
    path = folder / "laptop.kubeconfig"
    server = _Server(Laptop(namespace, kubeconfig=str(path)))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    options = api_proxy.build_connection_options(f"http://127.0.0.1:{server.server_port}", **user)
    path.write_text(json.dumps(options["kubeconfig"]))
    try:
        yield server.laptop
    finally:
        server.shutdown()
        server.server_close()
