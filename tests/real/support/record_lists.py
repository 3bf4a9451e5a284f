# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the time and memory that it takes to compare the records of three members.

A local HTTP server takes the place of the API server and returns record lists of any size. A subprocess
compares the lists.
"""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys
import threading
import time
import typing as t
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.connections import (
    MAX_POOL_CONNECTIONS,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.calls import RecordComparer
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import (
    encode_frame,
    encode_string_field,
)

PODS = {1: "pc-1", 2: "pc-2", 3: "pc-3"}
OK_TRAILER = b"\x80\0\0\0\x0fgrpc-status:0\r\n"


class RecordListServer(ThreadingHTTPServer):
    """Serves the record lists of three members. The last member is missing the first ``missing`` records.

    All keys start with the same character.
    """

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, records: int, missing: int) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        values = [encode_string_field(1, f"value {number}") for number in range(records)]
        self.complete_list = encode_frame(b"".join(values)) + OK_TRAILER
        self.incomplete_list = encode_frame(b"".join(values[missing:])) + OK_TRAILER

    def build_response(self, path: str, body: bytes) -> bytes:
        """Return a member's gRPC-web response to a request."""
        if path.endswith("/ClusterStatus"):
            metrics = {"metadata_0": {"last_applied": {"index": 1}}}
            return encode_frame(encode_string_field(1, json.dumps(metrics))) + OK_TRAILER
        if not body.endswith(b"v"):
            return encode_frame(b"") + OK_TRAILER
        return self.incomplete_list if f"/{PODS[3]}:" in path else self.complete_list


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # avoids a 40 ms delay between the headers and the body
    server: RecordListServer

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        response = self.server.build_response(self.path, body)
        self.send_response(200)
        self.send_header("Content-Length", str(len(response)))
        self.end_headers()
        self.wfile.write(response)

    def log_message(self, *_args: t.Any) -> None:
        """Suppress the request log."""


class ComparisonCost(t.NamedTuple):
    """The duration of one comparison, and how many MiB it added to the peak memory of the process."""

    seconds: float
    mib: float
    missing: list[int]  # the number of missing records for each member


def measure_comparison(records: int, missing: int = 0) -> ComparisonCost:
    """Compare three members that have ``records`` records each, of which the last is missing ``missing``."""
    server = RecordListServer(records, missing)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        result = subprocess.run(
            [sys.executable, "-m", __name__, str(server.server_port)],
            capture_output=True,
            text=True,
            check=False,
            env={**os.environ, "PYTHONPATH": os.pathsep.join(filter(None, sys.path))},
        )
    finally:
        server.shutdown()
    assert result.returncode == 0, result.stderr
    return ComparisonCost(*json.loads(result.stdout))


def _read_peak_kib() -> int:
    """Return this process's peak memory in KiB. ``getrusage`` would include the parent process's peak."""
    return int(pathlib.Path("/proc/self/status").read_text().partition("VmHWM:")[2].split()[0])


def main(port: str) -> None:
    """Run one comparison and print its cost as JSON. A new process gives a clean memory measurement."""
    before = _read_peak_kib()
    kube = Kube({"host": f"http://127.0.0.1:{port}", "api_key": "none"})
    start = time.monotonic()
    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
        comparisons = RecordComparer(kube, "n", PROFILES["v0_4"], pool, leader_has_all_records=True).compare(
            PODS, 1
        )
    seconds = time.monotonic() - start
    growth_kib = _read_peak_kib() - before
    print(json.dumps([seconds, growth_kib / 1024, [comparisons[member].missing for member in PODS]]))


if __name__ == "__main__":
    main(sys.argv[1])
