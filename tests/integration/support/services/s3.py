# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An in-cluster S3 service that a test can make unreachable or faulty without losing its data."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import http.client
import json
import os
import pathlib
import signal
import subprocess
import threading
import typing as t
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from cryptography.hazmat.primitives import ciphers, poly1305

from tests.integration.support.cluster import NAME as CLUSTER_NAME
from tests.integration.support.cluster import Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.faults import reset_port_connections
from tests.integration.support.members.member_processes import (
    find_volume_mount,
    list_pod_pids,
    read_node_ip,
    read_start_time,
)
from tests.integration.support.playbooks.backup_runs import PASSWORD, apply_restic_secret
from tests.integration.support.services.s3_gateway import Gateway

NAME = "s3"
PORT = 9000
ACCESS_KEY, SECRET_KEY = "backups", "not-to-be-told-to-anybody"


class _InternalErrorHandler(BaseHTTPRequestHandler):
    """Responds to every request with HTTP 500."""

    protocol_version = "HTTP/1.1"

    def _fail(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = b"<Error><Code>InternalError</Code><Message>a disk is on fire</Message></Error>"
        self.send_response(500)
        self.send_header("Content-Type", "application/xml")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_GET = do_HEAD = do_PUT = do_POST = do_DELETE = _fail

    def log_message(self, *args: t.Any) -> None:
        """Suppress the request log."""


class _Server(ThreadingHTTPServer):
    daemon_threads = True

    def handle_error(self, request: t.Any, client_address: t.Any) -> None:
        """Ignore errors, because clients are expected to disconnect in these tests."""


class S3:
    """An rclone pod that serves a PVC's folders as S3 buckets. The test sets its Service's endpoints."""

    def __init__(self, cluster: Cluster, size: str = "1Gi", storage_class: str = "ssd") -> None:
        """Deploy the S3 service and wait until it responds.

        :param size: the size of the PVC for the buckets. The minimum for ext4 is 16Mi.
        """
        self.cluster, objects = cluster, _build_objects(size, storage_class)
        kubectl(
            "apply",
            "-n",
            cluster.namespace,
            "-f",
            "-",
            text=json.dumps({"apiVersion": "v1", "kind": "List", "items": objects}),
        )
        kubectl("wait", "-n", cluster.namespace, f"pod/{NAME}", "--for=condition=Ready", "--timeout=60s")
        self._pod_ip = str(cluster.get("pod", NAME)["status"]["podIP"])
        self._service_ip = str(cluster.get("service", NAME)["spec"]["clusterIP"])
        self.apply_credentials()
        self.route_to_server()

    @property
    def backup_variables(self) -> Object:
        """The playbook variables for a restic backup to this service."""
        return {
            "pc_backup_method": "restic",
            "pc_backup_repository": f"s3:http://{NAME}.{self.cluster.namespace}.svc.cluster.local:{PORT}/bucket/pc",
        }

    def apply_credentials(self, key: str = ACCESS_KEY, cluster: Cluster | None = None) -> None:
        """Write restic's Secret with this S3 access key. ``cluster`` selects another namespace."""
        apply_restic_secret(
            cluster or self.cluster,
            RESTIC_PASSWORD=PASSWORD,
            AWS_ACCESS_KEY_ID=key,
            AWS_SECRET_ACCESS_KEY=SECRET_KEY,
        )

    def route_to_server(self) -> None:
        """Point the Service at the rclone pod, which restores normal operation."""
        self._set_endpoints([self._pod_ip], PORT, lambda status: status in (200, 403))

    @contextlib.contextmanager
    def refuse_connections(self) -> Iterator[None]:
        """Remove the Service's endpoints during the block, so that new connections are refused."""
        self._set_endpoints([], PORT, lambda status: status == 0)
        yield
        self.route_to_server()

    def reset_connections(self) -> contextlib.AbstractContextManager[None]:
        """Reset open connections and reject new ones during the block, as in an outage mid-transfer."""
        return reset_port_connections(self.cluster, NAME, PORT)

    @contextlib.contextmanager
    def fail_requests(self) -> Iterator[None]:
        """Respond to every request with HTTP 500 during the block."""
        server = _Server((read_node_ip(), 0), _InternalErrorHandler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            self._set_endpoints([read_node_ip()], server.server_port, lambda status: status == 500)
            yield
            self.route_to_server()
        finally:
            server.shutdown()
            server.server_close()

    @contextlib.contextmanager
    def route_through_gateway(self) -> Iterator[Gateway]:
        """Send all requests through a gateway that can deny deletions, during the block."""
        with Gateway(read_node_ip(), (self._pod_ip, PORT), (ACCESS_KEY, SECRET_KEY)) as gateway:
            threading.Thread(target=gateway.serve_forever, daemon=True).start()
            try:
                self._set_endpoints([], PORT, lambda status: status == 0)
                self._set_endpoints(
                    [read_node_ip()], gateway.server_port, lambda status: status in (200, 403)
                )
                yield gateway
                self.route_to_server()
            finally:
                gateway.shutdown()

    def list_repository_files(self, folder: str) -> set[str]:
        """Return the names of the files in one folder of the restic repository, read from the volume."""
        path = find_volume_mount(self.cluster, NAME) / "bucket/pc" / folder
        return {file.name for file in path.rglob("*") if file.is_file()}

    def run_restic(self, *args: str) -> int:
        """Run restic on the repository in a pod, as an administrator would, and return its exit code."""
        container = {
            "name": "restic",
            "image": "docker.io/restic/restic:0.20.0",
            "args": ["--no-cache", "--repo", self.backup_variables["pc_backup_repository"], *args],
            "envFrom": [{"secretRef": {"name": f"{CLUSTER_NAME}-backup"}}],
        }
        spec = {"restartPolicy": "Never", "containers": [container]}
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"generateName": "restic-"}, "spec": spec}
        command = ("create", "-n", self.cluster.namespace, "-f", "-", "-o", "jsonpath={.metadata.name}")
        name = kubectl(*command, text=json.dumps(pod))
        status = wait_until(
            lambda: self.cluster.get("pod", name)["status"],
            lambda status: status["phase"] in ("Succeeded", "Failed"),
        )
        self.restic_output = kubectl("logs", name, "-n", self.cluster.namespace)
        return int(status["containerStatuses"][0]["state"]["terminated"]["exitCode"])

    def leave_stale_lock(self) -> None:
        """Store an exclusive lock from 2020, in restic's format: nonce, AES-CTR text and Poly1305-AES tag."""
        assert self.run_restic("--quiet", "cat", "masterkey") == 0
        master = json.loads(self.restic_output)

        def encrypt(key: str, mode: t.Any, text: bytes) -> bytes:
            cipher = ciphers.Cipher(ciphers.algorithms.AES(base64.b64decode(key)), mode)
            return bytes(cipher.encryptor().update(text))

        nonce, fields = bytes(range(16)), b'{"time": "2020-01-01T00:00:00Z", "exclusive": true}'
        text = encrypt(master["encrypt"], ciphers.modes.CTR(nonce), fields)
        tag = poly1305.Poly1305(
            base64.b64decode(master["mac"]["r"]) + encrypt(master["mac"]["k"], ciphers.modes.ECB(), nonce)
        )
        tag.update(text)
        content = nonce + text + tag.finalize()
        folder = find_volume_mount(self.cluster, NAME) / "bucket/pc/locks"
        folder.mkdir(exist_ok=True)
        folder.chmod(0o777)
        (folder / hashlib.sha256(content).hexdigest()).write_bytes(content)
        self.reread_files()

    def reread_files(self) -> None:
        """Make the server drop its cached listings, after a test has changed its volume."""
        os.kill(max(list_pod_pids(self.cluster, NAME), key=read_start_time), signal.SIGHUP)

    def _set_endpoints(
        self, addresses: list[str], port: int, is_expected_status: Callable[[int], bool]
    ) -> None:
        endpoint_slice: Object = {
            "apiVersion": "discovery.k8s.io/v1",
            "kind": "EndpointSlice",
            "metadata": {"name": NAME, "labels": {"kubernetes.io/service-name": NAME}},
            "addressType": "IPv4",
            "endpoints": [{"addresses": [address], "conditions": {"ready": True}} for address in addresses],
            "ports": [{"port": port, "protocol": "TCP"}],
        }
        kubectl("apply", "-n", self.cluster.namespace, "-f", "-", text=json.dumps(endpoint_slice))
        wait_until(
            self._probe_status,
            is_expected_status,
            message="the S3 Service does not route to its new endpoints",
        )

    def _probe_status(self) -> int:
        """Return an anonymous request's HTTP status; 0 if the connection is refused, -1 on other errors."""
        connection = http.client.HTTPConnection(self._service_ip, PORT, timeout=2)
        try:
            connection.request("GET", "/")
            return connection.getresponse().status
        except ConnectionRefusedError:
            return 0
        except OSError:
            return -1
        finally:
            connection.close()


def _build_objects(size: str, storage_class: str) -> list[Object]:
    serve_args = ["serve", "s3", "--addr", f":{PORT}", "--auth-key", f"{ACCESS_KEY},{SECRET_KEY}", "/buckets"]
    container = {
        "name": "rclone",
        "image": "rclone/rclone:1.76.1",
        "args": serve_args,
        "volumeMounts": [{"name": "buckets", "mountPath": "/buckets"}],
        "readinessProbe": {"tcpSocket": {"port": PORT}, "periodSeconds": 1},
    }
    volume = {"name": "buckets", "persistentVolumeClaim": {"claimName": NAME}}
    pvc_spec = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": storage_class,
        "resources": {"requests": {"storage": size}},
    }
    return [
        {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": NAME}, "spec": pvc_spec},
        {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"name": NAME},
            "spec": {"containers": [container], "volumes": [volume]},
        },
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": {"name": NAME},
            "spec": {"ports": [{"port": PORT}]},
        },
    ]


def deploy_self_signed_s3(cluster: Cluster, folder: pathlib.Path) -> Object:
    """Deploy an S3 service with a self-signed certificate, and return the variables for a backup to it."""
    host = f"safe.{cluster.namespace}.svc.cluster.local"
    key, certificate = folder / "tls.key", folder / "tls.crt"
    command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
    command += ["-keyout", str(key), "-out", str(certificate), "-days", "2", "-subj", f"/CN={host}"]
    subprocess.run([*command, "-addext", f"subjectAltName=DNS:{host}"], check=True, capture_output=True)
    files = (f"--cert={certificate}", f"--key={key}")
    kubectl("create", "secret", "tls", "safe", *files, "-n", cluster.namespace)

    serve_args = ["serve", "s3", "--addr", f":{PORT}", "--auth-key", f"{ACCESS_KEY},{SECRET_KEY}", "/buckets"]
    container = {
        "name": "rclone",
        "image": "rclone/rclone:1.76.1",
        "args": [*serve_args, "--cert", "/tls/tls.crt", "--key", "/tls/tls.key"],
        "volumeMounts": [{"name": "tls", "mountPath": "/tls"}, {"name": "buckets", "mountPath": "/buckets"}],
        "readinessProbe": {"tcpSocket": {"port": PORT}, "periodSeconds": 1},
    }
    volumes = [{"name": "tls", "secret": {"secretName": "safe"}}, {"name": "buckets", "emptyDir": {}}]
    meta = {"name": "safe", "labels": {"app": "safe"}}
    pod = {"kind": "Pod", "metadata": meta, "spec": {"containers": [container], "volumes": volumes}}
    service = {
        "kind": "Service",
        "metadata": {"name": "safe"},
        "spec": {"selector": meta["labels"], "ports": [{"port": PORT}]},
    }
    items = [{"apiVersion": "v1", **obj} for obj in (pod, service)]
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    kubectl("apply", "-n", cluster.namespace, "-f", "-", text=text)
    kubectl("wait", "-n", cluster.namespace, "pod/safe", "--for=condition=Ready", "--timeout=60s")
    apply_restic_secret(
        cluster, RESTIC_PASSWORD=PASSWORD, AWS_ACCESS_KEY_ID=ACCESS_KEY, AWS_SECRET_ACCESS_KEY=SECRET_KEY
    )
    return {"pc_backup_method": "restic", "pc_backup_repository": f"s3:https://{host}:{PORT}/bucket/pc"}
