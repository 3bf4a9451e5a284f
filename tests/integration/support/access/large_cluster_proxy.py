# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A proxy for the API server that makes the test cluster look large. It adds nothing to the real cluster.

The nodes are copies of the real node, at the size that a cloud's nodes have. Each member seems to run on its
own node. Only reads and dry runs are passed on.
"""

from __future__ import annotations

import contextlib
import gzip
import json
import pathlib
import re
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from urllib.parse import parse_qsl, urlsplit

from tests.integration.support.access import api_proxy
from tests.integration.support.cluster import NAME, Object, kubectl

NODE_PATH = re.compile(r"/api/v1/nodes(?:/node-(?P<number>\d{5})(?P<proxy>/proxy/.*)?)?")
REQUIREMENT = re.compile(r"([^,= ]+)(?:=([^,]*)| in \(([^)]*)\))?")
IMAGES = [  # a kubelet reports up to 50
    {
        "names": [f"registry.example/team/app-{n}@sha256:{n:064}", f"registry.example/team/app-{n}:1.0"],
        "sizeBytes": n,
    }
    for n in range(50)
]
GZIP_THRESHOLD_BYTES = 128 << 10  # as in the API server


@dataclass
class ClusterSize:
    """How large the cluster looks, and how many nodes the proxy has sent in lists."""

    node_count: int
    object_factor: int = 1  # every other list is this many times as long
    cordoned_ordinal: int | None = None  # the member whose node looks cordoned
    listed_nodes: int = 0

    def get_member_node(self, ordinal: int) -> str:
        """Return the name of a member's node. The members are on the nodes that a list returns last."""
        return f"node-{self.node_count - 1 - ordinal:05}"


class _Server(api_proxy._Server):
    def __init__(self, size: ClusterSize) -> None:
        super().__init__(api_proxy.ProxyFaults(edit=self._inflate, rejects=_is_real_write))
        self.RequestHandlerClass, self.size = _Handler, size
        self.real_node = json.loads(kubectl("get", "nodes", "-o", "json", "--show-managed-fields"))["items"][
            0
        ]

    def build_node(self, number: int) -> Object:
        real, name, cordoned = self.real_node, f"node-{number:05}", self.size.cordoned_ordinal
        labels = {**real["metadata"]["labels"], "kubernetes.io/hostname": name}
        return {
            "metadata": {**real["metadata"], "name": name, "labels": labels},
            "spec": {"unschedulable": cordoned is not None and name == self.size.get_member_node(cordoned)},
            "status": {**real["status"], "images": IMAGES},
        }

    def list_nodes(self, query: dict[str, str]) -> Object:
        items: list[Object] = []
        number, count = int(query.get("continue", 0)), self.size.node_count
        while number < count and len(items) < int(query.get("limit", count)):
            node = self.build_node(number)
            if _matches(query.get("labelSelector", ""), node["metadata"]["labels"]):
                items.append(node)
            number += 1
        self.size.listed_nodes += len(items)
        return {"metadata": {"continue": str(number) if number < count else ""}, "items": items}

    def _inflate(self, _path: str, listing: Object) -> None:
        if not isinstance(listing, dict) or not isinstance(listing.get("items"), list):
            return
        for item in list(listing["items"]):
            name = item["metadata"]["name"]
            if listing["kind"] == "PodList" and re.fullmatch(rf"{NAME}-\d", name):
                item["spec"]["nodeName"] = self.size.get_member_node(int(name[-1]))
            # The copies belong to another application in the same namespace.
            text = json.dumps(item).replace(NAME, "other").replace("robustmq", "other")
            for number in range(1, self.size.object_factor):
                copy = json.loads(text)
                copy["metadata"] |= {"name": f"copy{number}-{name}", "ownerReferences": []}
                listing["items"].append(copy)


class _Handler(api_proxy._Handler):
    server: _Server

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        match = NODE_PATH.fullmatch(url.path)
        if match and match["proxy"]:
            self.path = f"/api/v1/nodes/{self.server.real_node['metadata']['name']}{match['proxy']}"
        if not match or match["proxy"]:
            self._handle()
            return

        number, query = match["number"], dict(parse_qsl(url.query))
        body = json.dumps(
            self.server.build_node(int(number)) if number else self.server.list_nodes(query)
        ).encode()
        self.send_response(200)
        if len(body) > GZIP_THRESHOLD_BYTES and "gzip" in self.headers.get("Accept-Encoding", ""):
            body = gzip.compress(body, 1)
            self.send_header("Content-Encoding", "gzip")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


def _is_real_write(method: str, path: str, _body: bytes) -> bool:
    return method != "GET" and not any(part in path for part in ("dryRun=", "/proxy/", "/selfsubject"))


def _matches(selector: str, labels: dict[str, str]) -> bool:
    return all(
        key in labels and (not (value or values) or labels[key] in (value or values).split(","))
        for key, value, values in REQUIREMENT.findall(selector)
    )


@contextlib.contextmanager
def large_cluster_proxy(size: ClusterSize, folder: pathlib.Path) -> Iterator[str]:
    """Start the proxy, and yield the path of a kubeconfig for it. ``size`` may change afterwards."""
    server = _Server(size)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    path = folder / "large-cluster.kubeconfig"
    options = api_proxy.build_connection_options(f"http://127.0.0.1:{server.server_port}")
    path.write_text(json.dumps(options["kubeconfig"]))
    try:
        yield str(path)
    finally:
        server.shutdown()
        server.server_close()
