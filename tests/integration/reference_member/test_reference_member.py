# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reference member responds like the real RobustMQ v0.4.11.

Each test brings it into recorded states and compares the metrics key by key. The members are three processes
on loopback that imitate v0.4.11. Kubernetes is not used.
"""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import random
import shutil
import signal
import socket
import subprocess
import typing as t
import urllib.request
from collections.abc import Callable, Iterator

import pytest

from testbed import artifacts
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.raw_grpc import get_key, put_key, read_metrics

ROOT = pathlib.Path(__file__).parents[3]
RECORDED = ROOT / "tests/unit/plugins/module_utils/recorded"
GROUPS = {"metadata_0", "offset_0", "data_0"}
Metrics = dict[str, t.Any]


def find_free_base_port() -> int:
    """Return a base port such that the ports at +1 to +3, and 100, 200 and 300 above those, are free.

    All of them are below the ranges of node ports and of outgoing connections.
    """
    while True:
        base = random.randrange(20_000, 29_000, 10)
        with contextlib.ExitStack() as sockets, contextlib.suppress(OSError):
            for port in (base + hundreds + member for hundreds in (0, 100, 200, 300) for member in (1, 2, 3)):
                sockets.enter_context(socket.socket()).bind(("127.0.0.1", port))
            return base


class LocalCluster:
    """Members 1, 2 and 3 of one cluster. Each is a process with its own folder and ports."""

    def __init__(self, binary: str, folder: pathlib.Path) -> None:
        self.binary, self.folder = binary, folder
        self.base = find_free_base_port()
        self.running: dict[int, subprocess.Popen[bytes]] = {}

    def port(self, member: int) -> int:
        return self.base + member

    def start(self, member: int) -> None:
        peers = ", ".join(f'{i} = "127.0.0.1:{self.port(i)}"' for i in (1, 2, 3))
        config, logger = self.folder / f"{member}.toml", self.folder / "logger.toml"
        logger.write_text('[stdout]\nkind = "console"\ntargets = [{ path = "", level = "info" }]\n')
        config.write_text(
            f'broker_id = {member}\nroles = ["meta", "engine"]\ngrpc_port = {self.port(member)}\nhttp_port ='
            f' {self.base + 100 + member}\ndata_path = "{self.data_dir(member)}"\nmeta_addrs = {{ {peers}'
            f' }}\n[storage_runtime]\ndata_path = ["{self.data_dir(member)}/engine"]\ntcp_port ='
            f" {self.base + 300 + member}\n[runtime]\n[log]\nlog_config ="
            f' "{logger}"\nlog_path = "{self.folder}/logs"\n'
        )
        env = {
            **os.environ,
            "REFERENCE_SHAPE": "v0_4",
            "REFERENCE_VERSION": "0.4.11",
            "REFERENCE_ADMIN_PORT": str(self.base + 200 + member),
            "REFERENCE_HEARTBEAT_MS": "150",
            "REFERENCE_ELECTION_MIN_MS": "1000",
            "REFERENCE_ELECTION_MAX_MS": "2000",
        }
        log = (self.folder / f"{member}.log").open("ab")
        self.running[member] = subprocess.Popen(
            [self.binary, f"--conf={config}"], env=env, stdout=log, stderr=log
        )

    def data_dir(self, member: int) -> pathlib.Path:
        return self.folder / f"data-{member}"

    def kill(self, *members: int) -> None:
        for member in members:
            process = self.running.pop(member)
            process.send_signal(signal.SIGKILL)
            process.wait()

    def lose_volume(self, member: int) -> None:
        shutil.rmtree(self.data_dir(member))

    def lose_group(self, member: int, group: str) -> None:
        """Delete the files of one raft group, as an interrupted copy would omit them."""
        home = self.data_dir(member) / "_rocksdb"
        for kind in ("raft/logs", "storage/kv"):
            (home / kind / f"{group}.redb").unlink()
        identity = home / "raft/metadata"
        known = json.loads(identity.read_text())
        known["groups"].pop(group)
        identity.write_text(json.dumps(known))

    def try_read_metrics(self, member: int) -> Metrics | None:
        try:
            return read_metrics("127.0.0.1", self.port(member))
        except OSError:
            return None

    def wait_for(
        self, condition: Callable[[dict[int, Metrics | None]], bool], seconds: float = 30
    ) -> dict[int, Metrics | None]:
        """Wait until the metrics of the three members satisfy ``condition``, and return them."""
        return wait_until(lambda: {i: self.try_read_metrics(i) for i in (1, 2, 3)}, condition, seconds)

    def wait_until_healthy(self) -> dict[int, Metrics | None]:
        """Wait until every group has three voters and all members agree on its leader. Return the metrics.

        A restarted member may still consider itself the leader.
        """
        return self.wait_for(
            lambda metrics: (
                all(m and all(list_voters(g) == [1, 2, 3] for g in m.values()) for m in metrics.values())
                and all(len({(m or {})[g]["current_leader"] for m in metrics.values()}) == 1 for g in GROUPS)
                and find_leaders(metrics).keys() == GROUPS
                and not any(map(self.is_joining, metrics))
            )
        )

    def is_joining(self, member: int) -> bool:
        """Return whether a member still awaits the reply to its join. It exits if the leader dies then."""
        log = (self.folder / f"{member}.log").read_text()
        return log.rfind("entry: joining") > log.rfind("entry: joined")

    def start_all(self) -> dict[int, Metrics | None]:
        for member in (1, 2, 3):
            self.start(member)
            self.wait_for(
                lambda metrics, m=member: (
                    bool(metrics[m]) and all(m in list_voters(g) for g in (metrics[m] or {}).values())
                )
            )  # type: ignore[misc]
        return self.wait_until_healthy()

    def split_leaders(self) -> dict[int, Metrics | None]:
        """Force elections until exactly two members lead the groups, so that the third can leave."""
        for _attempt in range(20):
            first = self.wait_for(
                lambda metrics: any(m and m["metadata_0"]["state"] == "Leader" for m in metrics.values())
            )
            victim = next(i for i, m in first.items() if m and m["metadata_0"]["state"] == "Leader")
            self.kill(victim)
            self.wait_for(lambda metrics: len(find_leaders(metrics)) == 3, 20)
            self.start(victim)
            metrics = self.wait_until_healthy()
            if len(set(find_leaders(metrics).values())) == 2:
                return metrics
        pytest.fail("none of twenty elections ended with exactly two leaders")


def list_voters(group: Metrics) -> list[int]:
    configs = group["membership_config"]["membership"]["configs"]
    return sorted(configs[-1]) if configs else []


def find_leaders(metrics: dict[int, Metrics | None]) -> dict[str, int]:
    return {name: i for i, m in metrics.items() for name, g in (m or {}).items() if g["state"] == "Leader"}


def describe_structure(value: t.Any) -> t.Any:
    """Return the keys and types of a value, without the numbers, names and table sizes, which vary."""
    if isinstance(value, dict):
        if value and all(str(k).isdigit() for k in value):
            known = [v for v in value.values() if v is not None]  # a dead peer has not responded yet
            return {"<id>": describe_structure(known[0] if known else None)}
        return {k: describe_structure(v) for k, v in value.items()}
    return type(value).__name__


def find_differences(actual: Metrics | None, real: Metrics, path: str = "") -> Iterator[str]:
    """Yield the differences between the structure of a member's metrics and of the recorded metrics.

    A null on one side counts only for keys that are not in ``MAY_BE_NULL``.
    """
    a, b = describe_structure(actual), describe_structure(real)
    yield from _compare(a, b, path)


MAY_BE_NULL = {
    "purged",
    "snapshot",
    "last_applied",
    "last_log_index",
    "current_leader",
    "millis_since_quorum_ack",
    "replication",
    "log_id",
}


def _compare(a: t.Any, b: t.Any, path: str) -> Iterator[str]:
    if isinstance(a, dict) and isinstance(b, dict):
        if a and b:
            for key in a.keys() ^ b.keys():
                yield f"{path}.{key} is only in {'ours' if key in a else 'the real one'}"
        for key in a.keys() & b.keys():
            yield from _compare(a[key], b[key], f"{path}.{key}")
    elif a != b and not ("NoneType" in (a, b) and path.rpartition(".")[2] in MAY_BE_NULL | {"<id>"}):
        yield f"{path}: {a}, the real one {b}"


def assert_matches_recording(metrics: dict[int, Metrics | None], name: str) -> None:
    """Compare each responding member with the recorded members that were in the same raft state."""
    real = json.loads((RECORDED / f"v0.4.11-{name}.json").read_text())
    recorded_by_member = {int(i): r["content"] for i, r in real.items() if isinstance(r.get("content"), dict)}
    for actual in (m for m in metrics.values() if m):
        for recorded in recorded_by_member.values():
            for group in GROUPS:
                state = actual[group]["state"]
                if recorded[group]["state"] == state:
                    differences = list(find_differences(actual[group], recorded[group], f"{name}.{group}"))
                    assert differences == [], differences
        assert set(actual) == GROUPS
    assert sum(m is not None for m in metrics.values()) == len(recorded_by_member)


@pytest.fixture
def local_cluster(tmp_path: pathlib.Path) -> Iterator[LocalCluster]:
    processes = LocalCluster(
        str(artifacts.ensure_built([artifacts.REFERENCE_MEMBER])[artifacts.REFERENCE_MEMBER.name]), tmp_path
    )
    yield processes
    processes.kill(*list(processes.running))


@pytest.mark.core
def test_simulated_members_report_the_real_servers_raft_metrics_at_bootstrap_and_after_a_leader_dies(
    local_cluster: LocalCluster,
) -> None:
    local_cluster.start(1)
    assert_matches_recording(
        local_cluster.wait_for(lambda metrics: len(find_leaders(metrics)) == 3), "1-first-alone"
    )
    local_cluster.start(2)
    metrics = local_cluster.wait_for(
        lambda metrics: all(
            m and all(list_voters(g) == [1, 2] for g in m.values()) for m in (metrics[1], metrics[2])
        )
    )
    assert_matches_recording(metrics, "two-of-three-joined")
    local_cluster.start(3)
    healthy = local_cluster.wait_until_healthy()
    assert_matches_recording(healthy, "whole")
    assert set(find_leaders(healthy).values()) == {1}, "the first member leads every group"
    local_cluster.kill(1)
    dead = local_cluster.wait_for(
        lambda metrics: metrics[1] is None and metrics[2] is not None and metrics[3] is not None
    )
    assert_matches_recording(dead, "leader-dead-3s")
    assert all(g["current_leader"] == 1 for m in (dead[2], dead[3]) for g in (m or {}).values()), (
        "followers still report the dead leader"
    )
    assert_matches_recording(
        local_cluster.wait_for(lambda metrics: len(find_leaders(metrics)) == 3), "two-of-three-quorum"
    )


def test_simulated_leader_that_restarts_quickly_stays_leader_in_the_same_raft_term(
    local_cluster: LocalCluster,
) -> None:
    before = local_cluster.start_all()
    terms = {name: g["current_term"] for name, g in (before[1] or {}).items()}
    local_cluster.kill(1)
    local_cluster.start(1)
    after = local_cluster.wait_for(lambda metrics: len(find_leaders(metrics)) == 3)
    local_cluster.wait_until_healthy()
    leader_by_group = find_leaders(after)
    unchanged_groups = [
        name
        for name in GROUPS
        if leader_by_group[name] == 1 and (after[1] or {})[name]["current_term"] == terms[name]
    ]
    assert unchanged_groups, "a leader that returns within its peers' election timeout needs no election"
    assert_matches_recording(local_cluster.wait_until_healthy(), "whole-leader-returned-same-term")


def test_simulated_member_cannot_fully_leave_or_join_while_raft_groups_have_different_leaders(
    local_cluster: LocalCluster,
) -> None:
    local_cluster.start_all()
    split = local_cluster.split_leaders()
    assert_matches_recording(split, "whole-leaders-split")
    metadata_leader = find_leaders(split)["metadata_0"]
    (leaving,) = {1, 2, 3} - set(find_leaders(split).values())
    local_cluster.kill(leaving)
    http_port = local_cluster.base + 100 + metadata_leader
    request = urllib.request.Request(
        f"http://127.0.0.1:{http_port}/api/cluster/node/leave",
        json.dumps({"node_id": leaving, "force": True}).encode(),
        {"Content-Type": "application/json"},
    )
    with urllib.request.urlopen(request, timeout=20) as response:
        body = json.loads(response.read())
    assert body["code"] == 100 and "has to forward request" in json.dumps(body), (
        "split leaders: a leave cannot succeed"
    )
    half_left = local_cluster.wait_for(
        lambda metrics: list_voters((metrics[metadata_leader] or {})["metadata_0"]) != [1, 2, 3]
    )
    assert_matches_recording(half_left, "half-left")
    local_cluster.lose_group(leaving, "metadata_0")
    local_cluster.start(leaving)
    joined = local_cluster.wait_for(
        lambda metrics: bool(metrics[leaving]) and find_leaders(metrics).keys() == GROUPS
    )
    assert (
        list_voters((joined[leaving] or {})["metadata_0"]) == []
        and (joined[leaving] or {})["metadata_0"]["state"] == "Learner"
    )
    assert_matches_recording(joined, "half-joined")
    local_cluster.kill(leaving)
    local_cluster.lose_volume(leaving)
    local_cluster.start(leaving)
    assert local_cluster.running[leaving].wait(30) != 0, (
        "the process exits, because joining needs one leader for all groups"
    )
    assert_matches_recording(
        local_cluster.wait_for(lambda metrics: find_leaders(metrics).keys() == GROUPS),
        "follower-cannot-rejoin",
    )


def test_simulated_member_with_an_empty_volume_and_dead_peers_causes_a_split_brain(
    local_cluster: LocalCluster,
) -> None:
    local_cluster.start_all()
    local_cluster.kill(1, 2, 3)
    local_cluster.lose_volume(1)
    local_cluster.start(1)
    local_cluster.wait_for(lambda metrics: len(find_leaders(metrics)) == 3)
    local_cluster.start(2)
    local_cluster.start(3)
    metrics = local_cluster.wait_for(
        lambda metrics: all(metrics.values()) and list_voters((metrics[1] or {})["metadata_0"]) == [1]
    )
    put_key("127.0.0.1", "lost", "acknowledged", local_cluster.port(1))
    assert get_key("127.0.0.1", "lost", local_cluster.port(1)) == "acknowledged"
    assert (
        get_key("127.0.0.1", "lost", local_cluster.port(2)) == ""
        and get_key("127.0.0.1", "lost", local_cluster.port(3)) == ""
    )
    assert_matches_recording(metrics, "split-brain-empty-volume")


def test_simulated_follower_rejects_a_write_with_a_grpc_status_that_names_the_leader(
    local_cluster: LocalCluster,
) -> None:
    local_cluster.start_all()
    with pytest.raises(
        OSError,
        match=(
            r"grpc-status 13, has to forward request to: Some\(1\), Some\(Node \{ node_id: 1, rpc_addr: \"127"
        ),
    ):
        put_key("127.0.0.1", "a", "b", local_cluster.port(2))
