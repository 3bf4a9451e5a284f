# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scripts that call a server, with replies that no working server gives. Cluster tests have real ones."""

import os
import pathlib
import subprocess
import uuid

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    pod_scripts,
)

from tests.integration.support.members.broker_records import NO, YES, encode_bincode

from .fake_members import ENDLESS, build_stream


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
