# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scripts that call a server, with replies that no working server gives. Cluster tests have real ones."""

import contextlib
import os
import pathlib
import signal
import struct
import subprocess
import sys
import uuid

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    pod_scripts,
    shards,
)

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import NO, YES, encode_bincode

from .fake_members import ENDLESS, HANGS, build_stream, set_status


def run_probe(name, *arguments, processes=""):
    """Return the reason code of a failure, or "" if the probe passes."""
    environment = {"PATH": os.environ["PATH"], "HOSTNAME": uuid.uuid4().hex}
    command = pod_scripts.build_words(name, *arguments)
    command[2] = command[2].replace("/proc/1/fd/1", "/dev/null")  # in a pod, that is the server's log
    command[2] = command[2].replace("/proc/[0-9]*", processes)
    run = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=120, check=False)
    for marker in pathlib.Path("/dev/shm").glob(f"*{environment['HOSTNAME']}*"):
        marker.unlink()
    assert not run.stderr and bool(run.returncode) == bool(run.stdout)
    return run.stdout.partition(":")[0]


def check_readiness(servers, folder):
    return run_probe(pod_scripts.MEMBER_READY, folder, servers[2].server_port)


@pytest.mark.parametrize(
    "reply",
    [HANGS, ENDLESS, b"\xff\0<html>", b'"2":{"rpc_addr":"x" "a[$(id)]_0" "last_applied":{},"index":09'],
    ids=["hangs", "endless", "html", "code"],
)
def test_member_readiness_probe_passes_if_a_peer_hangs_or_sends_a_malformed_reply(servers, tmp_path, reply):
    servers[1].replies["ClusterStatus"] = reply
    assert check_readiness(servers, tmp_path) == ""


@pytest.mark.parametrize("missing, result", [(1, "raft_stopped"), (3, "")])
def test_readiness_probe_passes_despite_stopped_raft_only_if_a_member_with_a_higher_id_does_not_answer(
    servers, tmp_path, missing, result
):
    set_status(servers, 2, state="Err")
    servers[missing].replies["ClusterStatus"] = b""
    assert check_readiness(servers, tmp_path) == result


@pytest.mark.parametrize("voters, result", [((1, 2, 3), "lagging"), ((1, 3), "")])
def test_readiness_probe_fails_for_lag_behind_a_peer_only_if_that_peer_lists_the_member_as_a_voter(
    servers, tmp_path, voters, result
):
    set_status(servers, 1, index=11, voters=voters)
    assert check_readiness(servers, tmp_path) == result


def test_member_liveness_probe_passes_if_the_server_sends_an_unrecognized_reply(servers, tmp_path):
    servers[1].replies["ClusterStatus"] = b"<html>"
    assert run_probe(pod_scripts.MEMBER_ALIVE, tmp_path, servers[1].server_port) == ""


FULL_SERVER = """
import os, resource, sys, time
files = [os.open("/dev/null", os.O_RDONLY) for _file in range(500)]
resource.setrlimit(resource.RLIMIT_NOFILE, (int(sys.argv[1]),) * 2)
print(flush=True)
while True:
    sum(range(100_000))
    time.sleep(0.05)
"""


@pytest.mark.parametrize(
    "file_limit, is_frozen, result", [(510, False, ""), (510, True, "no_answer"), (1000, False, "no_answer")]
)
def test_broker_liveness_probe_excuses_only_a_server_that_runs_and_is_near_its_own_file_limit(
    file_limit, is_frozen, result
):
    with subprocess.Popen(
        [sys.executable, "-c", FULL_SERVER, str(file_limit)], stdout=subprocess.PIPE
    ) as server:
        try:
            server.stdout.readline()
            if is_frozen:
                server.send_signal(signal.SIGSTOP)
            pod = f"/proc/{os.getpid()} /proc/0 /proc/{server.pid}"  # the second process has ended
            assert run_probe(pod_scripts.BROKER_ALIVE, 0, processes=pod) == result
        finally:
            server.kill()


def load_subscriptions(server, folder):
    """Return the probe's result, and the records that the broker got."""
    (folder / "config").write_text(f'[meta_addrs]\n1 = "127.0.0.1:{server.server_port}"\n')
    result = run_probe(pod_scripts.LOAD_SUBSCRIPTIONS, folder / "config", *[server.server_port] * 2)
    return result, b"".join(body for method, body in server.requests if method == "UpdateCache")


def test_only_the_subscriptions_of_current_persistent_sessions_are_loaded(servers, tmp_path):
    def subscription(client, topic="t", created_at=100, tenant="default"):
        return encode_bincode(tenant, client, topic, created_at)

    odd = "'\"$(id) a[`id`] \\x00 %s ü\n"
    sessions = [
        encode_bincode("default", odd, 60, NO, NO, 100),
        encode_bincode("default", "will", 60, YES, YES, 500, 100),
        encode_bincode("default", "clean", 0, NO, NO, 100),
        b"\xff" * 30,
    ]
    wanted = [
        subscription(odd),
        *(subscription("will", "t" * size) for size in (*range(1, 300), 16340, 16341)),
    ]
    unwanted = [
        subscription("clean"),
        subscription("gone"),
        subscription("will", created_at=99),
        subscription("will", tenant="other"),
        b"\xff" * 30,
    ]
    servers[1].replies |= {
        "ListSession": build_stream(sessions),
        "ListSubscribe": build_stream(unwanted + wanted),
    }
    result, sent = load_subscriptions(servers[1], tmp_path)
    assert (result, [each for each in unwanted + wanted if each in sent]) == ("", wanted)


@pytest.mark.parametrize("reply", [b"", b"<html>", build_stream([b"record"])[:9], ENDLESS], ids=repr)
def test_subscription_loader_sends_nothing_from_an_incomplete_list_and_reads_the_list_again_next_time(
    servers, tmp_path, reply
):
    session = encode_bincode("default", "client", 60, NO, NO, 100)
    subscription = encode_bincode("default", "client", "topic", 100)
    servers[1].replies |= {"ListSession": build_stream([session]), "ListSubscribe": reply}
    assert load_subscriptions(servers[1], tmp_path) == ("no_leader", b"")

    servers[1].replies["ListSubscribe"] = build_stream([subscription])
    result, sent = load_subscriptions(servers[1], tmp_path)
    assert result == "" and subscription in sent


@pytest.mark.parametrize("size", [2**20 - 4, 2**20, 2**20 + 77, 3 * 2**20])
def test_a_subscription_of_a_mebibyte_is_skipped_and_the_others_are_loaded(servers, tmp_path, size):
    first, last = (encode_bincode("default", "client", topic, 100) for topic in ("first", "last"))
    huge = encode_bincode("default", "client", "x" * (size - 45), 100)
    servers[1].replies |= {
        "ListSession": build_stream([encode_bincode("default", "client", 60, NO, NO, 100)]),
        "ListSubscribe": build_stream([first, huge, huge, last, huge]),
    }
    result, sent = load_subscriptions(servers[1], tmp_path)
    assert (result, first in sent, last in sent, huge in sent) == ("", True, True, False)


WEEK_SECONDS = 604800


def build_shard(topic, seconds=WEEK_SECONDS, status=0, replicas=1, limits=NO + YES + bytes(8), is_system=NO):
    settings = struct.pack("<6I", 0, 0, 0, status, replicas, 2) + limits + struct.pack("<QI", seconds, 1)
    return encode_bincode(f"uid-{hash(topic)}", "id-0", topic, settings, is_system, "", 100)


@contextlib.contextmanager
def watch_retention(server, folder, value, records):
    """Run the script without its pauses, and yield a function that returns what further rounds send."""

    def run_rounds(new_value=None):
        before = len(server.requests)
        server.replies["Get"] = build_stream([new_value or value])
        wait_until(lambda: [method for method, _body in server.requests[before:]].count("Get") > 4)
        updates = [body[5:] for method, body in server.requests[before:] if method == "UpdateCache"]
        fields = [shards.decode_protobuf_fields(each) for each in shards.list_records(updates)]
        assert all(each[3] == 9 for each in fields)
        return [each[4] for each in fields]

    (folder / "config").write_text(f'[meta_addrs]\n1 = "127.0.0.1:{server.server_port}"\n')
    server.replies["ListShard"] = build_stream(records)
    words = pod_scripts.build_words(
        pod_scripts.MESSAGE_RETENTION, folder / "config", *[server.server_port] * 2
    )
    words[2] = words[2].replace("-t 60", "-t 0.01").replace("SECONDS >= 300", "1")
    with subprocess.Popen(
        [*words, "sleep", "600"], stderr=subprocess.PIPE, start_new_session=True
    ) as process:
        try:
            yield run_rounds
        finally:
            os.killpg(process.pid, signal.SIGKILL)
        assert not process.stderr.read()


def test_only_the_retention_of_client_topics_with_one_replica_is_shortened(servers, tmp_path):
    topics = ["t", "'\"$(id) a[`id`] \\x00 %s ü\n", "x\0" + "t" * 200, "t" * 17000]
    wanted = [{"topic": topic} for topic in topics] + [{"topic": "free", "limits": NO + NO}]
    unwanted = [
        build_shard("$retain-message"),
        build_shard("system", is_system=YES),
        build_shard("deleted", status=1),
        build_shard("replicated", replicas=2),
        build_shard("own time", seconds=60),
        build_shard("another layout", limits=NO + NO + NO),
        b"\xff" * 30,
    ]
    records = unwanted + [build_shard(**each) for each in wanted]
    with watch_retention(servers[1], tmp_path, b"seconds=86400;", records) as run_rounds:
        assert run_rounds() == [build_shard(**each, seconds=86400) for each in wanted] * 2


def test_retention_script_updates_the_broker_when_a_topic_is_added_or_the_retention_is_raised(
    servers, tmp_path
):
    with watch_retention(servers[1], tmp_path, b"seconds=600;", [build_shard("old")]) as run_rounds:
        assert run_rounds() == [build_shard("old", 600)] * 2
        servers[1].replies["ListShard"] = build_stream([build_shard("old"), build_shard("new")])
        assert set(run_rounds()) == {build_shard("new", 600)}
        assert run_rounds(b"seconds=604800;") == [build_shard("old"), build_shard("new")]


@pytest.mark.parametrize("value", [b"", b"seconds=0;", b"seconds=599;", b"seconds=604801;", b"seconds=8640"])
def test_a_missing_or_invalid_retention_changes_no_shard(servers, tmp_path, value):
    with watch_retention(servers[1], tmp_path, value, [build_shard("t")]) as run_rounds:
        assert not run_rounds()


def test_retention_script_sends_a_topics_message_retention_again_if_the_broker_did_not_accept_it(
    servers, tmp_path
):
    servers[1].replies["UpdateCache"] = b""
    with watch_retention(servers[1], tmp_path, b"seconds=600;", [build_shard("t")]) as run_rounds:
        assert len(run_rounds()) > 2
