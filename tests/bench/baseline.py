# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark baseline: kubernetes.core and uri tasks that collect the same facts as one pc_health task."""

from __future__ import annotations

import base64
import json
import pathlib
import typing as t
from collections.abc import Callable

from tests.integration.support.cluster import NAME, kubectl

Task = dict[str, t.Any]

KINDS = {
    "StatefulSet": "apps/v1",
    "Pod": "v1",
    "PersistentVolumeClaim": "v1",
    "PodDisruptionBudget": "policy/v1",
    "EndpointSlice": "discovery.k8s.io/v1",
    "Event": "v1",
    "Node": "v1",
}
CLUSTER_STATUS_PATH = ":1228/proxy/meta.service.common.MetaServiceService/ClusterStatus"


def build_tasks(name: str, namespace: str, members: int, folder: pathlib.Path) -> list[Task]:
    """Return one task per request, all with the same name. ``folder`` must exist until they have run."""
    build_uri_task = _create_uri_task_builder(namespace, folder)
    frame = folder / "empty-message"
    frame.write_bytes(b"\0\0\0\0\0")
    node = json.loads(kubectl("get", "nodes", "-o", "json"))["items"][0]["metadata"]["name"]
    requests: list[Task] = [
        {"kubernetes.core.k8s_info": {"kind": kind, "api_version": version, "namespace": namespace}}
        for kind, version in KINDS.items()
    ]
    requests.append(build_uri_task(f"nodes/{node}/proxy/stats/summary"))
    for ordinal in range(members):
        pod = f"namespaces/{namespace}/pods/{NAME}-{ordinal}"
        requests += [
            build_uri_task(f"{pod}:1227/proxy/health/ready"),
            build_uri_task(f"{pod}:1227/proxy/health/alive"),
        ]
        requests.append(
            build_uri_task(
                pod + CLUSTER_STATUS_PATH,
                frame,
                **{"Content-Type": "application/grpc-web+proto", "X-Grpc-Web": "1"},
            )
        )
    return [{"name": name, **task} for task in requests]


def _create_uri_task_builder(namespace: str, folder: pathlib.Path) -> Callable[..., Task]:
    """Create a cluster-admin ServiceAccount, and return a function that builds uri tasks with its token."""
    kubectl("create", "serviceaccount", "by-hand", "-n", namespace)
    kubectl(
        "create",
        "clusterrolebinding",
        f"{namespace}-by-hand",
        "--clusterrole=cluster-admin",
        f"--serviceaccount={namespace}:by-hand",
    )
    token = kubectl("create", "token", "by-hand", "-n", namespace).strip()
    cluster = json.loads(kubectl("config", "view", "--raw", "--minify", "-o", "json"))["clusters"][0][
        "cluster"
    ]
    ca_file = folder / "ca.crt"
    ca_file.write_bytes(base64.b64decode(cluster["certificate-authority-data"]))

    def build_uri_task(path: str, body: pathlib.Path | None = None, **headers: str) -> Task:
        options = {
            "url": f"{cluster['server']}/api/v1/{path}",
            "ca_path": str(ca_file),
            "return_content": not body,
        }
        post_options = {"method": "POST", "src": str(body), "remote_src": True} if body else {}
        return {
            "ansible.builtin.uri": {
                **options,
                **post_options,
                "headers": {"Authorization": f"Bearer {token}", **headers},
            }
        }

    return build_uri_task


def delete_role_binding(namespace: str) -> None:
    """Delete the ClusterRoleBinding that the baseline tasks needed."""
    kubectl("delete", "clusterrolebinding", f"{namespace}-by-hand", "--ignore-not-found")
