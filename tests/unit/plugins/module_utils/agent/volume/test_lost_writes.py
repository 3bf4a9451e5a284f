# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The syncs of the broker's volume, and the token that shows whether the volume has all writes."""

import re
import shutil
import signal
import socket

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.broker_volume import (
    HELD,
    HOLD_KEY,
    START_KEY,
)

from tests.integration.support.eventually import wait_until

SLOW_TO_EXIT = "trap '' TERM; exec sleep 600"


def test_broker_start_checks_consumer_offsets_only_if_its_volume_may_have_lost_writes(world):
    world.ends = {"topic": 3}
    assert world.restart()
    assert not world.restart(), "the container has crashed, and the pod still has its page cache"
    world.replace_pod()
    with world.start(SLOW_TO_EXIT) as process:
        assert world.wait_for_start(), "the pod has ended without a clean stop"
        world.wait_until_admitted()
        world.wait_for_syncs(1)
        process.terminate()
        world.wait_for_syncs(15)
        assert not world.read_lines("data/.clean-stop"), "the server still serves"
        world.mqtt.shutdown(socket.SHUT_RDWR)
        wait_until(lambda: world.read_lines("data/.clean-stop"))
        assert process.wait(60) == 0, "the agent stops a server whose MQTT port is closed"
    world.mqtt.listen()
    world.mqtt_port = world.mqtt.getsockname()[1]
    world.replace_pod()
    assert not world.restart(), "the server has stopped cleanly"
    world.replace_pod()
    assert world.restart(), "the volume's record is from an earlier start, as in a restored snapshot"


def test_held_broker_starts_its_server_but_fails_the_startup_probe_until_the_hold_ends(world):
    world.keys[HOLD_KEY] = HELD.encode()
    with world.start():
        world.wait_for_start()
        wait_until(lambda: "a restore" in world.agent.get("/started")[1])
        world.wait_for_syncs()
        assert world.agent.get("/started")[0] != 200
        world.keys[HOLD_KEY] = b"open"
        world.wait_until_admitted()


def test_token_and_clean_stop_marker_have_the_format_of_release_0_6_0_in_both_directions(world):
    world.ends, world.keys[START_KEY] = {"topic": 3}, b"start-1799164800.123456"
    world.subscribe("client", "topic", 5)
    marker = world.folder / "data/.clean-stop"
    marker.write_text("start-1799164800.123456\n")
    with world.start() as process:
        world.wait_for_syncs(1)
        process.terminate()
        assert process.wait(60) == 128 + signal.SIGTERM
    assert list(world.offsets.values()) == [5], "the offsets were not compared"
    assert marker.read_bytes() == world.keys[START_KEY] + b"\n" != b"start-1799164800.123456\n"
    assert re.fullmatch(r"start-\d+\.\d{6}\n", marker.read_text())


@pytest.mark.parametrize("signal_number", [signal.SIGKILL, signal.SIGTERM], ids=["crash", "eviction"])
def test_shard_from_a_start_that_never_opened_the_mqtt_port_is_prepared_at_the_next_start(
    world, signal_number
):
    world.mqtt.shutdown(socket.SHUT_RDWR)
    with world.start() as process:
        assert not world.wait_for_start(), "a new cluster has no shard to check"
        world.wait_for_syncs(1)
        world.ends = {"$retain-message": None}
        process.send_signal(signal_number)
        process.wait(60)
    assert not list(world.folder.glob("memory/*/token")) and not world.read_lines("data/.clean-stop")
    with world.start():
        assert world.wait_for_start() and world.emptied == ["$retain-message"]


def test_write_ahead_file_is_synced_again_only_if_it_has_changed_and_a_new_one_with_its_folder(world):
    old, current, new = (world.folder / f"data/_rocksdb/{number}.log" for number in (999998, 999999, 1000000))
    for path in (old, current):
        path.touch()
    with world.start():
        world.wait_for_syncs()
        assert world.read_lines("synced") == [old.name, current.name, "_rocksdb"]
        (world.folder / "hangs").touch()
        current.write_text("message")
        new.touch()
        (world.folder / "hangs").unlink()
        world.wait_for_syncs()
        assert set(world.read_lines("synced")[3:]) == {current.name, new.name, "_rocksdb"}


def test_every_changed_file_is_synced_if_the_server_has_no_write_ahead_files(world):
    with world.start():
        (world.folder / "data/messages").write_text("message")
        wait_until(lambda: "messages" in world.read_lines("synced"))


def test_syncs_continue_while_the_accept_queue_of_the_mqtt_port_is_full(world):
    with socket.create_connection(world.mqtt.getsockname()), world.start():
        with pytest.raises(TimeoutError):
            socket.create_connection(world.mqtt.getsockname(), 0.5)
        world.wait_for_syncs()
    assert not world.read_lines("data/.clean-stop")


def test_running_server_is_not_marked_as_cleanly_stopped_although_its_mqtt_port_is_closed(world):
    with world.start(SLOW_TO_EXIT):
        world.wait_for_syncs()
        world.mqtt.shutdown(socket.SHUT_RDWR)
        world.wait_for_syncs()
    with world.start(SLOW_TO_EXIT) as process:
        world.wait_for_syncs()
        process.terminate()  # the server is still starting, and may open its port later
        world.wait_for_syncs(15)
    assert not world.read_lines("data/.clean-stop")


@pytest.mark.parametrize("fault", ["fails", "hangs"])
def test_failing_or_hanging_syncs_are_reported_until_one_succeeds_and_leave_no_clean_stop(world, fault):
    def start_fault():
        (world.folder / fault).touch()
        (world.folder / "data/_rocksdb/000001.log").write_text(str(len(world.read_lines("synced"))))
        wait_until(lambda: world.read_problem().startswith("sync_stalled"))

    with world.start() as process:
        world.wait_for_syncs()
        assert not world.read_problem()
        start_fault()
        (world.folder / fault).unlink()
        wait_until(lambda: not world.read_problem())
        start_fault()
        process.terminate()
        assert process.wait(60) == 128 + signal.SIGTERM
    assert not world.read_lines("data/.clean-stop")


def test_server_is_killed_when_the_storage_rejects_a_write_and_the_next_start_checks_the_offsets(world):
    world.ends = {"topic": 3}
    with world.start() as process:
        world.wait_until_admitted()
        world.wait_for_syncs(1)
        (world.folder / "loses").touch()
        (world.folder / "data/_rocksdb/000001.log").write_text("message")
        assert process.wait(60) == 128 + signal.SIGKILL
    (world.folder / "loses").unlink()
    assert world.restart()


def test_deleted_data_folder_is_reported(world):
    with world.start():
        world.wait_for_syncs(1)
        shutil.rmtree(world.folder / "data")
        wait_until(lambda: world.read_problem().startswith("claim_lost"))
