# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a member's agent between two peers and a private server, all of which give prepared replies."""

import contextlib
import json
import os
import shutil

from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.volume.private_server import (
    PORT_OFFSET,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import engine_role
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import (
    parse_raft_group_metrics,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import (
    decode_protobuf_fields,
)

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.messages import encode_field

from .agent_process import AgentProcess
from .fake_members import build_stream, run_server
from .volume.world import FAULTY_SYNC, build_reply

GROUPS = ("data_0", "metadata_0", "offset_0")
HOST = os.uname().nodename
SERVER = 'echo "id=$ROBUST_MQ_SERVER_BROKER_ID" >>starts; exec sleep 600'
PRIVATE, REAL = "id=999999", "id="


def build_metrics(
    node,
    index=5000,
    leader=2,
    term=1,
    purged=None,
    snapshot=None,
    state="Ok",
    voters=(1, 2, 3),
    addresses=None,
):
    """Return a member's openraft metrics for one group."""
    nodes = {each: {"rpc_addr": address} for each, address in (addresses or {}).items()}
    return {
        "running_state": {state: None},
        "id": node,
        "state": "Leader" if node == leader else "Follower",
        "current_term": term,
        "current_leader": leader,
        "last_log_index": index,
        "last_applied": {"index": index},
        "purged": {"index": purged},
        "snapshot": {"index": snapshot},
        "membership_config": {"membership": {"configs": [voters], "nodes": nodes}},
    }


def build_status(node, group="data_0", **values):
    return {group: parse_raft_group_metrics(json.loads(json.dumps(build_metrics(node, **values))))}


class MemberWorld:
    """Member 1's volume and agent. ``servers[1]`` answers in the place of its server."""

    def __init__(self, servers, private, folder):
        self.servers, self.private, self.folder, self.data = servers, private, folder, folder / "data"
        self.addresses = {node: f"127.0.0.1:{server.server_port}" for node, server in servers.items()}
        self.keys = {engine_role.KEY: engine_role.ON_BROKER}
        self.grpc_port = servers[1].server_port
        for name in ("data/_rocksdb", "data/_snapshot", "memory"):
            (folder / name).mkdir(parents=True)
        listed = ", ".join(f'{node} = "{address}"' for node, address in self.addresses.items())
        (folder / "config").write_text(f"broker_id = 1\ngrpc_port = 1228\nmeta_addrs = {{ {listed} }}")
        for node, server in servers.items():
            server.replies |= {"Get": self.read_key, "Set": self.store_key}
            self.report(node)

    def report(self, node, **values):
        """Set a server's raft status in all groups. Node 0 is the private server."""
        metrics = build_metrics(node or 999999, addresses=self.addresses, **values)
        reply = build_stream([json.dumps(dict.fromkeys(GROUPS, metrics)).encode()])
        if node:
            self.servers[node].replies["ClusterStatus"] = reply
        else:  # the agent must not kill the process before it has written its line
            self.private.replies["ClusterStatus"] = lambda _body: wait_until(self.read_lines) and reply

    def silence(self, node):
        del self.servers[node].replies["ClusterStatus"]

    def read_key(self, body):
        return build_reply(encode_field(1, self.keys.get(decode_protobuf_fields(body[5:])[1].decode(), "")))

    def store_key(self, body):
        fields = decode_protobuf_fields(body[5:])
        self.keys[fields[1].decode()] = fields[2].decode()
        return build_reply()

    @contextlib.contextmanager
    def start(self, *duties, code="", **options):
        (self.folder / "starts").write_text("")
        with AgentProcess(
            self.folder,
            duties,
            FAULTY_SYNC + code,
            ["sh", "-c", SERVER],
            data_dir=str(self.data),
            config_file=str(self.folder / "config"),
            memory_dir=str(self.folder / "memory"),
            grpc_port=self.grpc_port,
            options={duties[0]: options},
        ) as agent:
            yield agent

    def read_lines(self, name="starts"):
        path = self.folder / name
        return path.read_text().splitlines() if path.exists() else []

    def wait_for_start(self):
        """Return the kinds of the servers that were started, up to the real one."""
        return wait_until(self.read_lines, lambda lines: REAL in lines, pause=0.02)

    def wait_for_requests(self, node, count=3):
        before = len(self.servers[node].requests)
        wait_until(lambda: len(self.servers[node].requests) >= before + count, pause=0.02)

    def replace_pod(self):
        shutil.rmtree(self.folder / "memory")
        (self.folder / "memory").mkdir()


@contextlib.contextmanager
def create_member_world(folder):
    with contextlib.ExitStack() as stack:
        while True:
            private = stack.enter_context(run_server())
            with contextlib.suppress(OSError):  # that port is in use
                own = stack.enter_context(run_server(private.server_port - PORT_OFFSET))
                break
        servers = {1: own} | {node: stack.enter_context(run_server()) for node in (2, 3)}
        yield MemberWorld(servers, private, folder)
