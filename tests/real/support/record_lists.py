# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three members that hold as many records as one likes: a server on this machine gives their lists in place
of the API server, and another process compares them.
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
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.connections import (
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
    """All keys begin with one character; the last member lacks the first records."""

    daemon_threads = True
    request_queue_size = 128

    def __init__(self, records: int, lacks: int) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        values = [encode_string_field(1, f"value {number}") for number in range(records)]
        self.complete_list = encode_frame(b"".join(values)) + OK_TRAILER
        self.incomplete_list = encode_frame(b"".join(values[lacks:])) + OK_TRAILER

    def build_response(self, path: str, body: bytes) -> bytes:
        """What a member says to a call."""
        if path.endswith("/ClusterStatus"):
            said = {"metadata_0": {"last_applied": {"index": 1}}}
            return encode_frame(encode_string_field(1, json.dumps(said))) + OK_TRAILER
        if not body.endswith(b"v"):
            return encode_frame(b"") + OK_TRAILER
        return self.incomplete_list if f"/{PODS[3]}:" in path else self.complete_list


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True  # else each answer waits 40 ms between its head and its body
    server: RecordListServer

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        answer = self.server.build_response(self.path, body)
        self.send_response(200)
        self.send_header("Content-Length", str(len(answer)))
        self.end_headers()
        self.wfile.write(answer)

    def log_message(self, *_given: t.Any) -> None:
        """Silence."""


class ComparisonCost(t.NamedTuple):
    """What one comparison took; ``mib`` beyond what the process had before."""

    seconds: float
    mib: float
    missing: list[int]  # of each member


def measure_comparison(records: int, missing: int = 0) -> ComparisonCost:
    """Compare three members of which each holds so many, but for what the last one lacks."""
    server = RecordListServer(records, missing)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        done = subprocess.run(
            [sys.executable, "-m", __name__, str(server.server_port)],
            capture_output=True,
            text=True,
            check=False,
            env={**os.environ, "PYTHONPATH": os.pathsep.join(filter(None, sys.path))},
        )
    finally:
        server.shutdown()
    assert done.returncode == 0, done.stderr
    return ComparisonCost(*json.loads(done.stdout))


def _read_peak_kib() -> int:
    """KiB of this program at the most; ``getrusage`` would tell those of whoever has started it."""
    return int(pathlib.Path("/proc/self/status").read_text().partition("VmHWM:")[2].split()[0])


def main(port: str) -> None:
    """One comparison, in a process whose memory nobody else has used."""
    before = _read_peak_kib()
    kube = Kube({"host": f"http://127.0.0.1:{port}", "api_key": "none"})
    start = time.monotonic()
    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
        found = RecordComparer(kube, "n", PROFILES["v0_4"], pool, leader_has_all_records=True).compare(
            PODS, 1
        )
    seconds = time.monotonic() - start
    grown = _read_peak_kib() - before
    print(json.dumps([seconds, grown / 1024, [found[member].missing for member in PODS]]))


if __name__ == "__main__":
    main(sys.argv[1])
