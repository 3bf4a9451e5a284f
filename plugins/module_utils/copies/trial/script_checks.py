# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a test cluster with the pod scripts, and checks the effect of each script."""

from __future__ import annotations

import re
import secrets
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ...base.aliases import Object
from ...base.errors import Unreachable
from ...cluster.broker_names import BROKER_ID
from ...server import calls, engine_role, log_hold, protocol, retention, shards
from ...server.listeners import list_cache_script_arguments
from ...server.metrics import RaftGroupView
from ...server.pod_scripts import (
    BROKER_ALIVE,
    ENGINE_ROLE,
    LOAD_SUBSCRIPTIONS,
    LOG_HOLD,
    LOST_WRITES,
    MEMBER_ALIVE,
    MEMBER_READY,
    MESSAGE_RETENTION,
    SHELL,
    START_KEY,
    TOPIC_REPAIR,
    VOLUME_GUARD,
    build_probe,
    build_words,
)
from ...server.profiles import Profile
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


def find_failures(
    servers: Servers, image: str, other_name: str, scripts: t.Collection[str]
) -> dict[str, str]:
    """Return what went wrong with each of these scripts that has no effect.

    :param other_name: another name of the same image, with which the servers are restarted.
    :raises CheckFailed: the cluster does not serve clients with these scripts.
    """
    failures, profile = {}, servers.profile

    def check(script: str, test: t.Callable[[], object]) -> bool:
        try:
            if script in scripts:
                test()
        except CheckFailed as error:
            failures[script] = str(error)
        return script in scripts and script not in failures

    for member_id in MEMBER_IDS:
        servers.add(member_id, image, _build_member_fields(profile, member_id, scripts))
        servers.wait_until_started(member_id)
    servers.add(BROKER_ID, image, _build_broker_fields(profile, scripts) if scripts else {})
    _wait_for_broker(servers)
    sample = samples.store(servers)
    check(MEMBER_READY, lambda: _check_probe(servers, ABSENT))
    check(MEMBER_ALIVE, lambda: _check_probe(servers, FOLLOWER))
    check(BROKER_ALIVE, lambda: _check_probe(servers, BROKER_ID))
    check(LOG_HOLD, lambda: _check_log_hold(servers))

    _write(servers, engine_role.build_key_request(profile, is_on_broker=True))
    _write(servers, retention.build_write_request(profile, RETENTION_SECONDS))
    skipping = _simulate_lost_writes(servers)
    servers.switch_image(other_name, *servers.pods)
    servers.wait_until_started(*servers.member_ids)
    _wait_for_broker(servers)
    if not check(LOAD_SUBSCRIPTIONS, lambda: _check_subscriptions(servers, sample)):
        samples.check_messages(servers, sample)
    check(LOST_WRITES, lambda: _check_offset_moved(servers, skipping))
    check(ENGINE_ROLE, lambda: _check_placement(servers))
    check(MESSAGE_RETENTION, lambda: _check_retention(servers))
    check(TOPIC_REPAIR, lambda: _check_topic_repair(servers))
    return failures


def _build_member_fields(profile: Profile, member_id: int, scripts: t.Collection[str]) -> Object:
    """Return a member's command. Each follower runs one probe script as its readiness probe."""
    if not scripts:
        return {}
    arguments = profile.data_dir, profile.grpc_port
    hold = log_hold.build_command_prefix(*arguments) if LOG_HOLD in scripts else []
    fields: Object = {
        "command": [*hold, *build_words(ENGINE_ROLE, profile.grpc_port), *profile.build_command()]
    }
    if member_id == FOLLOWER:
        fields["readinessProbe"] = build_probe(MEMBER_ALIVE, *arguments) | PROBE_TIMING | {"periodSeconds": 5}
    if member_id == ABSENT:  # the script creates its file only if it has understood the raft status
        command = [
            SHELL,
            "-c",
            '"$@" && stat /dev/shm/member-ready.*',
            "-",
            *build_words(MEMBER_READY, *arguments),
        ]
        fields["readinessProbe"] = {"exec": {"command": command}} | PROBE_TIMING | {"periodSeconds": 5}
    return fields


def _build_broker_fields(profile: Profile, scripts: t.Collection[str]) -> Object:
    arguments = list_cache_script_arguments(profile)
    guard = build_words(VOLUME_GUARD, profile.data_dir, SHELL)  # any file with content is a permit
    lost_writes = build_words(LOST_WRITES, *arguments, profile.data_dir) if LOST_WRITES in scripts else []
    return {
        "command": [
            *guard,
            *build_words(MESSAGE_RETENTION, *arguments),
            *lost_writes,
            *build_words(TOPIC_REPAIR, *arguments, profile.http_port, REPAIR_SECONDS),
            *profile.build_command(),
        ],
        "startupProbe": build_probe(LOAD_SUBSCRIPTIONS, *arguments) | PROBE_TIMING,
        "readinessProbe": build_probe(BROKER_ALIVE, profile.grpc_port) | PROBE_TIMING | {"periodSeconds": 5},
    }


def _write(servers: Servers, call: GrpcCall, count: int = 1) -> None:
    def write_all() -> list[None]:
        with ThreadPoolExecutor(count) as pool:
            return list(pool.map(servers.build_client().write, [call] * count))

    servers.expect(f"the members did not accept the call {call.path.rpartition('/')[2]}", write_all)


def _check_probe(servers: Servers, node_id: int) -> None:
    servers.expect("the probe failed on a healthy server", lambda: servers.get_status(node_id).get("ready"))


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
        listed = read_all_shards(servers.kube, servers.namespace, members.pods[0], servers.profile) or ()
        return {shard.leader for shard in listed if shard.topic == topic} == {BROKER_ID}

    servers.expect("restarted members got new topics", is_new_topic_on_broker)
    # The topics of retained messages and wills are created in this way, and only with this script.
    _write(servers, retention.build_permanent_topic_request("$trial", "trial", int(servers.kube.now())))


def _check_topic_repair(servers: Servers) -> None:
    """Check that a topic gets its missing shard, and then accepts a message."""
    topic, now = "trial/repair", int(servers.kube.now())
    _write(servers, retention.build_permanent_topic_request(topic, secrets.token_hex(10), now))

    def is_repaired() -> bool:
        pod = servers.build_client().pods[0]
        listed = read_all_shards(servers.kube, servers.namespace, pod, servers.profile) or ()
        if all(shard.topic != topic for shard in listed):
            return False
        with servers.connect(servers.superuser) as connection:
            samples.send(connection, topic, samples.NEW)
        return True

    servers.expect("a topic without a shard was not repaired", is_repaired)


def _check_retention(servers: Servers) -> None:
    """Check the broker's view of its shards. A deletion would take ten minutes."""

    def is_shortened() -> bool:
        reply = servers.kube.proxy(
            servers.namespace,
            servers.get_pod_name(BROKER_ID),
            servers.profile.http_port or 0,
            "/api/storage-engine/shard/list",  # needs no login through a port-forward
            b'{"topic_name": "trial"}',
            {"Content-Type": "application/json"},
        )
        return bool(re.search(rb'"retention_sec": ?%d\b' % RETENTION_SECONDS, reply.body))

    servers.expect("the broker did not shorten the retention of a topic", is_shortened)
