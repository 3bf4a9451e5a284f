# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""HTTP servers that give the agent prepared gRPC-Web replies."""

import contextlib
import http.server
import json
import threading

from ansible_collections.robustmq.placement_center.plugins.module_utils.server import protocol

TRAILER = b"\x80\0\0\0\x0fgrpc-status:0\r\n"
HANGS, ENDLESS = "hangs", "endless"


class Handler(http.server.BaseHTTPRequestHandler):
    def setup(self):
        super().setup()
        self.server.connections.append(self.connection)

    def do_GET(self):
        path, _separator, query = self.path.partition("?")
        *_start, kind, method = path.split("/")
        self.answer(f"{kind}/{method}" if f"{kind}/{method}" in self.server.replies else method, query)

    def do_POST(self):
        self.answer(self.path.rpartition("/")[2], self.rfile.read(int(self.headers["content-length"])))

    def answer(self, method, body):
        self.server.requests.append((method, body))
        reply = self.server.replies.get(method, TRAILER)
        reply = reply(body) if callable(reply) else reply
        if reply == HANGS:
            self.rfile.read()
            return
        self.send_response(200)
        self.end_headers()
        with contextlib.suppress(OSError):
            while reply == ENDLESS:
                self.wfile.write(b"x" * 65536)
            self.wfile.write(reply)

    def log_message(self, *_arguments):
        pass


@contextlib.contextmanager
def run_server(port=0, host="127.0.0.1"):
    """Yield a server whose ``replies`` are bytes, or functions of the request, by method."""
    with http.server.ThreadingHTTPServer((host, port), Handler) as server:
        server.replies, server.requests, server.connections = {}, [], []
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


def set_status(servers, node, index=10, state="Ok", voters=(1, 2, 3)):
    nodes = {each: {"node_id": each, "rpc_addr": f"127.0.0.1:{servers[each].server_port}"} for each in voters}
    metrics = {
        "running_state": {state: None},
        "id": node,
        "last_applied": {"leader_id": {"term": 1}, "index": index},
        "current_leader": 1,
        "membership_config": {"membership": {"nodes": nodes}},
    }
    status = json.dumps(dict.fromkeys(("data_0", "metadata_0", "offset_0"), metrics), separators=(",", ":"))
    servers[node].replies["ClusterStatus"] = build_stream([status.encode()])


def build_stream(records):
    return (
        b"".join(protocol.encode_frame(protocol.encode_message_field(1, each)) for each in records) + TRAILER
    )
