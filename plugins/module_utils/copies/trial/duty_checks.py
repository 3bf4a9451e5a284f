# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a test cluster with the agent, and checks the effect of its duties."""

from __future__ import annotations

import json
import re
import secrets
from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor
from functools import partial

from ...agent.settings import ALIVE_PATH, METRICS_PATH, PORT, READY_PATH, STARTED_PATH, STATUS_PATH, Settings
from ...base.aliases import Object
from ...base.errors import Unreachable
from ...cluster.broker.broker_names import BROKER_ID
from ...render.probes import build_agent_handler
from ...server import calls, engine_reads, engine_role, protocol, retention, shards
from ...server.broker_volume import START_KEY
from ...server.duties import (
    BROKER_DUTIES,
    BROKER_PROBE,
    ENGINE_ROLE,
    LOG_HOLD,
    LOST_WRITES,
    MEMBER_DUTIES,
    MEMBER_PROBES,
    MESSAGE_RETENTION,
    SUBSCRIPTIONS,
    TOPIC_REPAIR,
    VOLUME_GUARD,
)
from ...server.metrics import RaftGroupView
from ...server.protocol import GrpcCall
from ...server.shard_calls import read_all_shards
from . import samples
from .node_config import PROBE_TIMING
from .servers import MEMBER_IDS, CheckFailed, Servers

LEADER, FOLLOWER, ABSENT = MEMBER_IDS
HELD_ENTRIES = 520  # the log hold asks the other members after 500 entries
PARALLEL_WRITES = 20  # more would time out on a busy node
HOLD_SECONDS = 7  # after this time, the log hold has asked them and acted
RETENTION_SECONDS = 7777
LOST_POSITION = 1000
REPAIR_SECONDS = 4


class BrokerBlocked(CheckFailed):
    """The members have started, and the broker has not."""


def find_failures(servers: Servers, image: str, other_name: str, duties: Collection[str]) -> dict[str, str]:
    """Return what went wrong with each of these duties that has no effect.

    :param other_name: another name of the same image, with which the servers are restarted.
    :raises CheckFailed: the cluster does not serve clients with these duties.
    """
    failures, profile = {}, servers.profile

    def check(duty: str, test: Callable[[], object]) -> bool:
        try:
            if duty in duties:
                test()
        except CheckFailed as error:
            failures[duty] = str(error)
        return duty in duties and duty not in failures

    for member_id in MEMBER_IDS:
        _add_server(servers, member_id, image, duties)
        servers.wait_until_started(member_id)
    _add_server(servers, BROKER_ID, image, duties)
    _wait_for_broker(servers)
    sample = samples.store(servers)
    check(MEMBER_PROBES, lambda: _check_member_probes(servers))
    check(BROKER_PROBE, lambda: _check_probe(servers, BROKER_ID, ALIVE_PATH))
    check(LOG_HOLD, lambda: _check_log_hold(servers))

    _write(servers, engine_role.build_key_request(profile, is_on_broker=True))
    _write(servers, retention.build_write_request(profile, RETENTION_SECONDS))
    skipping = _simulate_lost_writes(servers)
    servers.switch_image(other_name, *servers.pods)
    servers.wait_until_started(*servers.member_ids)
    _wait_for_broker(servers)
    if not check(SUBSCRIPTIONS, lambda: _check_subscriptions(servers, sample)):
        samples.check_messages(servers, sample)
    check(LOST_WRITES, lambda: _check_offset_moved(servers, skipping))
    check(ENGINE_ROLE, lambda: _check_placement(servers))
    check(MESSAGE_RETENTION, lambda: _check_retention(servers, sample.topic))
    check(TOPIC_REPAIR, lambda: _check_topic_repair(servers))
    return _read_problems(servers) | failures


def _add_server(servers: Servers, node_id: int, image: str, duties: Collection[str]) -> None:
    """Start a server with those of the duties that are for its role."""
    profile = servers.profile
    names = [name for name in (BROKER_DUTIES if node_id == BROKER_ID else MEMBER_DUTIES) if name in duties]
    options: dict[str, Object] = {
        VOLUME_GUARD: {"permit_file": f"{profile.config_dir}/{profile.logger_config_file}"},  # any content
        TOPIC_REPAIR: {"wait_seconds": REPAIR_SECONDS},
    }
    fields = {"startupProbe": build_agent_handler(STARTED_PATH) | PROBE_TIMING}
    servers.add(node_id, image, fields if node_id == BROKER_ID else {}, Settings(names, options=options))


def _ask_agent(servers: Servers, node_id: int, path: str) -> bytes | None:
    """Return the body of the agent's reply; None if the reply reports a failure."""
    reply = servers.kube.proxy(servers.namespace, servers.get_pod_name(node_id), PORT, path)
    return reply.body if reply.status == 200 else None


def _write(servers: Servers, call: GrpcCall, count: int = 1) -> None:
    def write_all() -> list[None]:
        with ThreadPoolExecutor(count) as pool:
            return list(pool.map(servers.build_client().write, [call] * count))

    servers.expect(f"the members did not accept the call {call.path.rpartition('/')[2]}", write_all)


def _list_shards(servers: Servers, topic: str) -> list[shards.Shard]:
    listed = read_all_shards(servers.kube, servers.namespace, servers.build_client().pods[0], servers.profile)
    return [shard for shard in listed or () if shard.topic == topic]


def _check_probe(servers: Servers, node_id: int, path: str) -> None:
    servers.expect(
        "the probe failed on a healthy server", lambda: _ask_agent(servers, node_id, path) is not None
    )


def _check_member_probes(servers: Servers) -> None:
    """Check both probes. The readiness probe also passes if it cannot compare the member with its peers."""

    def has_caught_up() -> bool:
        is_ready = _ask_agent(servers, FOLLOWER, READY_PATH) is not None
        return is_ready and b'event="caught_up"' in (_ask_agent(servers, FOLLOWER, METRICS_PATH) or b"")

    servers.expect("the probe did not recognize a member that had caught up", has_caught_up)
    _check_probe(servers, FOLLOWER, ALIVE_PATH)


def _read_problems(servers: Servers) -> dict[str, str]:
    """Return the problem of each duty that an agent reports as not working."""
    problems: dict[str, str] = {}
    for node_id in servers.pods:
        body = servers.expect("the agent did not answer", partial(_ask_agent, servers, node_id, STATUS_PATH))
        problems |= {
            name: f"the agent reported: {text}" for name, text in json.loads(body)["duties"].items() if text
        }
    return problems


def _check_log_hold(servers: Servers) -> None:
    """Check that no raft snapshot is finished while a member is down. Raft purges only up to a snapshot."""
    profile = servers.profile

    def read_leader() -> RaftGroupView:
        status = calls.read_raft_status(
            servers.kube, servers.namespace, servers.get_pod_name(LEADER), profile
        )
        if isinstance(status, calls.FailedCall) or profile.kv_raft_group not in status:
            raise Unreachable("The raft status cannot be read.")
        return status[profile.kv_raft_group]

    before = servers.expect("the leader did not answer", read_leader).snapshot
    servers.delete(ABSENT)
    _write(servers, shards.build_unregister_node_request(ABSENT))
    for _first in range(0, HELD_ENTRIES, PARALLEL_WRITES):
        _write(servers, engine_role.build_key_request(profile, is_on_broker=False), PARALLEL_WRITES)
    servers.waiter.sleep(HOLD_SECONDS)
    during = servers.expect("the leader did not answer", read_leader).snapshot
    _write(servers, protocol.build_remove_member_request(profile, ABSENT, MEMBER_IDS))
    # The member may have registered again while it stopped.
    _write(servers, shards.build_unregister_node_request(ABSENT))
    if during != before:
        raise CheckFailed("the raft log was not kept for a member that was down")
    servers.expect(
        "the raft log was kept although no member needed it", lambda: read_leader().snapshot != before
    )


def _wait_for_broker(servers: Servers) -> None:
    """Wait until the broker accepts a client, whatever its probes say."""

    def log_in() -> bool:
        with servers.connect(servers.superuser):
            return True

    try:
        servers.expect("the broker accepted no client", log_in)
    except CheckFailed as error:
        raise BrokerBlocked(str(error)) from error


def _simulate_lost_writes(servers: Servers) -> samples.Sample:
    """Return a sample whose offset is past the end. The broker's next start does not count as clean."""
    sample = samples.store(servers)
    for offset in samples.read_offsets(servers, sample):
        _write(servers, sample.group.build_move_request(offset, LOST_POSITION))
    _write(
        servers, GrpcCall(f"{servers.profile.kv_service}/Set", protocol.encode_kv_set_request(START_KEY, "-"))
    )
    return sample


def _check_offset_moved(servers: Servers, sample: samples.Sample) -> None:
    servers.expect(
        "an offset past the end of its topic was not moved back to that end",
        lambda: any(0 < each.position < LOST_POSITION for each in samples.read_offsets(servers, sample)),
        samples.COMMIT_SECONDS,
    )


def _check_subscriptions(servers: Servers, sample: samples.Sample) -> None:
    servers.expect("the broker's startup probe failed", lambda: servers.get_status(BROKER_ID).get("started"))
    samples.check_messages(servers, sample, subscribes=False)


def _check_placement(servers: Servers) -> None:
    """Check that a new topic goes to the broker, although a follower stores fewer topics."""
    members = servers.build_client()

    def is_new_topic_on_broker() -> bool:
        if any(engine_role.ROLE in each.roles for each in members.list_member_registrations()):
            return False
        topic = f"trial/{secrets.token_hex(4)}"
        with servers.connect(servers.superuser) as connection:
            samples.send(connection, topic, samples.NEW)
        return {shard.leader for shard in _list_shards(servers, topic)} == {BROKER_ID}

    servers.expect("restarted members got new topics", is_new_topic_on_broker)
    # The topics of retained messages and wills are created in this way, and only with this duty.
    _write(servers, retention.build_permanent_topic_request("$trial", "trial", int(servers.kube.now())))


def _check_topic_repair(servers: Servers) -> None:
    """Check that a topic gets its missing shard, and then accepts a message."""
    topic, now = "trial/repair", int(servers.kube.now())
    _write(servers, retention.build_permanent_topic_request(topic, secrets.token_hex(10), now))

    def is_repaired() -> bool:
        if not _list_shards(servers, topic):
            return False
        with servers.connect(servers.superuser) as connection:
            samples.send(connection, topic, samples.NEW)
        return True

    servers.expect("a topic without a shard was not repaired", is_repaired)


def _check_retention(servers: Servers, topic: str) -> None:
    """Check the broker's view of its shards. A deletion would take ten minutes."""

    def is_shortened() -> bool:
        # The list of all shards fails, because the shard of the duty internal-topics has no offsets.
        names = [shard.name for shard in _list_shards(servers, topic)]
        if not names:
            return False
        reply = servers.kube.proxy(
            servers.namespace,
            servers.get_pod_name(BROKER_ID),
            servers.profile.http_port or 0,
            engine_reads.SHARD_PATH,  # needs no login through a port-forward
            engine_reads.build_shard_body(names[0]),
            {"Content-Type": "application/json"},
        )
        return bool(re.search(rb'"retention_sec": ?%d\b' % RETENTION_SECONDS, reply.body))

    servers.expect("the broker did not shorten the retention of a topic", is_shortened)
