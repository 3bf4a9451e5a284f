# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What operations ask and report, depending on whether members store topics."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.integration.support.cluster import NAME
from tests.integration.support.members import faults
from tests.integration.support.members.messages import Messages
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.real.support.broker import POD
from tests.real.support.missing_records import list_followers
from tests.real.support.mqtt import Connection

from .support import assert_messages_kept, deploy_with_messages, run_status


def list_shard_leaders(members, topic_part):
    return [shard.leader for shard in Messages(members).list_shards() if topic_part in shard.topic]


@contextlib.contextmanager
def publish_in_background(client: Connection, topic: str) -> Iterator[None]:
    stopped = threading.Event()

    def publish() -> None:
        while not stopped.wait(0.1):
            client.publish(topic, "reading")

    with ThreadPoolExecutor() as pool:
        publisher = pool.submit(publish)
        try:
            yield
        finally:
            stopped.set()
        publisher.result()


@pytest.mark.long
def test_members_without_topics_are_replaced_and_removed_without_touching_the_broker(members):
    broker = deploy_with_messages(members)
    uid = members.get("pod", POD)["metadata"]["uid"]
    status = run_status(members, pc_status_probe=True)
    assert (status["messages_flow"], status["broker_failed_writes"]) == (True, 0)
    assert list_shard_leaders(members, "probe") == [101]

    def assert_no_effect(playbook, module, **variables):
        run = members.play_successfully(playbook, **variables)
        assert run.last_result(module)["broker_failed_writes"] == 0
        for code in ("messages_on_members", "broker_outdated", "clients_not_measured"):
            assert code not in run.output
        broker.assert_delivers(f"after/{playbook}")

    ordinal = list_followers(members)[-1]
    pod = f"{NAME}-{ordinal}"
    assert_no_effect("restart", "pc_restart", pc_ordinal=ordinal)
    replacement = {"pc_ordinal": ordinal, "pc_discard": pod}
    members.play_successfully("replace_member", "--check", **replacement)
    # A consent that was not needed must not cost a restart.
    assert_no_effect("replace_member", "pc_replace_member", **replacement, pc_discard_messages=pod)
    members.play_successfully("scale", pc_replicas=5)
    broker.assert_delivers("after/growth")
    assert_no_effect("scale", "pc_scale", pc_replicas=3)

    assert list_shard_leaders(members, "after/") == [101] * 4
    assert members.get("pod", POD)["metadata"]["uid"] == uid
    assert_messages_kept(broker)
    backup = create_backup(members)
    assert backup["complete"] and not backup["shards"]["not_covered"]


@pytest.mark.long
def test_stopping_a_member_with_topics_warns_and_reports_the_failed_writes(members):
    broker = deploy_with_messages(members, pc_messages_on_broker=False)
    assert run_status(members, pc_status_probe=True)["messages_flow"]
    assert set(list_shard_leaders(members, "probe")) == {1, 2, 3, 101}
    plan = members.play_successfully("upgrade", "--check", pc_log_level="debug")
    assert "messages_on_members" in plan.output

    shard = next(
        each for each in Messages(members).list_shards() if each.leader == 2 and "saved" in each.topic
    )
    # A restart alone may only delay the writes.
    with (
        faults.reset_port_connections(members, f"{NAME}-2", 1779),
        broker.connect() as client,
        publish_in_background(client, shard.topic),
    ):
        run = members.play_successfully("restart", pc_ordinal=3, pc_write_probe=False)
    result = run.last_result("pc_restart")
    assert result["broker_failed_writes"] == result["receipt"]["broker"]["failed_writes"] > 0
    assert "messages_on_members" in run.output and "broker_writes_failed" in run.output

    status = run_status(members)
    assert status["broker_failed_writes"] >= result["broker_failed_writes"]
    assert "broker_writes_failed" in status["codes"]
