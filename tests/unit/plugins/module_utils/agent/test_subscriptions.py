# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The duty that loads subscriptions, and stores those again that an UNSUBSCRIBE has deleted."""

import threading
import time

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties import subscriptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.cache_updates import (
    Action,
    Resource,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import (
    decode_subscription,
)

from tests.integration.support.eventually import wait_until
from tests.integration.support.members.broker_records import NO, YES, encode_bincode

from .fake_broker import FakeBroker
from .fake_members import ENDLESS, HANGS, build_stream, set_status

SESSION = encode_bincode("default", "client", 60, NO, NO, 100)


@pytest.fixture
def broker(servers, tmp_path, monkeypatch):
    monkeypatch.setattr(subscriptions, "ECHO_SECONDS", 0)
    broker = FakeBroker(servers[1], tmp_path)
    broker.stored_sessions = [SESSION]
    return broker


def start(broker, **options):
    """Return the duty after its start and its first comparison."""
    duty = broker.create(subscriptions.Subscriptions, **options)
    broker.updates.clear()
    admitting = threading.Thread(target=duty.admit, daemon=True)
    admitting.start()
    while duty.tick() == 0:
        pass
    admitting.join(10)
    assert not admitting.is_alive()
    return duty


def list_loaded(broker):
    return broker.list_updates(Resource.SUBSCRIPTION, Action.CREATE)


def restart(broker):
    """Return the filters that a restarted broker gets."""
    broker.subscriptions.clear()
    start(broker)
    return sorted(decode_subscription(record).topic_filter for record in list_loaded(broker))


def build_record(client="client", topic="t", created_at=100, tenant="default"):
    return encode_bincode(tenant, client, topic, created_at)


def test_only_the_subscriptions_of_current_persistent_sessions_are_loaded(broker):
    odd = "'\"$(id) a[`id`] \\x00 %s ü\n"
    broker.stored_sessions = [
        encode_bincode("default", odd, 60, NO, NO, 100),
        encode_bincode("default", "will", 60, YES, YES, 500, 100),
        encode_bincode("default", "clean", 0, NO, NO, 100),
        b"\xff" * 30,
    ]
    wanted = [build_record(odd), *(build_record("will", "t" * size) for size in (*range(1, 300), 60000))]
    unwanted = [
        build_record("clean"),
        build_record("gone"),
        build_record("will", "old", created_at=99),
        build_record("will", "foreign", tenant="other"),
        build_record("will", "x" * 2**20),
        b"\xff" * 30,
    ]
    broker.server.replies["ListSubscribe"] = build_stream(unwanted + wanted)
    start(broker)
    assert list_loaded(broker) == wanted


@pytest.mark.parametrize("reply", [b"", b"<html>", "cut", ENDLESS], ids=repr)
def test_an_incomplete_list_is_read_again_and_no_subscription_is_loaded_twice(broker, reply):
    records = [build_record(topic=str(number)) for number in range(450)]
    replies = [build_stream(records)[:-500] if reply == "cut" else reply]
    broker.server.replies["ListSubscribe"] = lambda _body: replies.pop() if replies else build_stream(records)
    start(broker)
    assert list_loaded(broker) == records


def test_clients_get_in_while_a_slow_broker_loads_the_subscriptions(broker):
    broker.subscribe("client", "t")
    broker.server.replies["UpdateCache"] = HANGS
    duty = broker.create(subscriptions.Subscriptions, load_seconds=0.2)
    threading.Thread(target=lambda: [duty.tick() for _round in range(9)], daemon=True).start()
    duty.admit()


def test_members_that_do_not_reach_the_broker_delay_the_start_and_are_a_problem_until_they_do(broker):
    broker.is_reachable = False
    started_at = time.monotonic()
    duty = start(broker, reach_seconds=0.5)
    assert duty.problem == subscriptions.UNREACHABLE and time.monotonic() - started_at > 0.5
    broker.is_reachable = True
    duty.tick()
    assert (duty.problem, broker.stored_subscriptions, broker.subscriptions) == ("", {}, {})


def test_the_subscriptions_that_an_unsubscribe_deletes_are_stored_again(broker, servers):
    duty = start(broker)
    filters = [str(number) for number in range(70)]
    for topic_filter in ("ended", *filters):
        broker.subscribe("client", topic_filter)
    broker.unsubscribe("client", "ended")
    duty.tick()
    assert not broker.stored_subscriptions  # an unchanged log is not compared again

    set_status(servers, 1, index=11)
    while duty.tick() == 0:
        pass
    assert list(broker.stored_subscriptions) == [("client", each) for each in filters]
    assert duty.counters["stored_again"] == len(filters)
    assert restart(broker) == sorted(filters)


@pytest.mark.parametrize("is_session_replaced", [False, True])
def test_a_restart_right_after_an_unsubscribe_loads_the_others_from_the_copy(broker, is_session_replaced):
    for topic_filter in ("kept", "ended"):
        broker.subscribe("client", topic_filter)
    start(broker)
    broker.subscribe("client", "newest")
    broker.unsubscribe("client", "ended")
    if is_session_replaced:
        broker.stored_sessions = [encode_bincode("default", "client", 60, NO, NO, int(time.time()) + 1)]
    assert restart(broker) == ([] if is_session_replaced else ["kept", "newest"])


def test_a_copy_that_cannot_be_written_is_a_problem_and_stops_nothing_else(broker, tmp_path):
    (tmp_path / "placement-center-subscriptions").mkdir()
    broker.subscribe("client", "kept")
    broker.stored_subscriptions.clear()
    assert "cannot copy" in start(broker).problem
    assert list(broker.stored_subscriptions) == [("client", "kept")]


@pytest.mark.parametrize("text", [b"", b"\0" * 99, b'1\n{"client_id": "cli', b"1\n{}\n[]\n"], ids=repr)
def test_a_damaged_copy_does_not_keep_the_stored_subscriptions_from_loading(broker, tmp_path, text):
    (tmp_path / "placement-center-subscriptions").write_bytes(text)
    broker.subscribe("client", "stored")
    assert restart(broker) == ["stored"]


def test_a_damaged_line_of_the_copy_costs_only_its_own_subscription(broker, tmp_path):
    for topic_filter in ("first", "last"):
        broker.subscribe("client", topic_filter)
    start(broker)
    copy = tmp_path / "placement-center-subscriptions"
    time_line, first, last = copy.read_text().splitlines()
    damaged = [first[:20], first.replace("101", "-1").replace("first", "odd"), "[" * 9999]
    copy.write_text("\n".join([time_line, first, *damaged, last]))
    broker.stored_subscriptions.clear()
    broker.events.clear()
    assert restart(broker) == ["first", "last"]


@pytest.mark.parametrize("padding", [0, 100_000])
def test_a_thousand_forged_events_add_remove_and_hide_no_subscription(broker, padding):
    for topic_filter in ("kept", "ended"):
        broker.subscribe("client", topic_filter)
    start(broker)
    broker.subscribe("client", "newest")
    broker.unsubscribe("client", "ended")
    options = {"qos": 1, "nl": 0, "rh": 0, "rap": 0}
    for number in range(500):
        broker.add_event(
            "client", is_will=True, ts=2 * 10**12, topic="kept", text=" " * padding * (number < 9)
        )
        broker.add_event("client", is_will=True, ts=2 * 10**12, topic="secrets/#", subopts=options)
    broker.events.append((broker.events[-1][0].replace(b"101", b"-1"), True))
    assert restart(broker) == ["kept", "newest"]


def test_two_subscriptions_with_one_raft_key_cause_no_writes_and_both_survive_a_restart(broker):
    broker.stored_sessions = [encode_bincode("default", each, 60, NO, NO, 100) for each in ("site", "site/a")]
    broker.subscribe("site/a", "cmd")
    broker.subscribe("site", "a/cmd")
    del broker.stored_subscriptions["site/a", "cmd"]  # the second has replaced the first
    assert not start(broker).counters["stored_again"]
    assert restart(broker) == ["a/cmd", "cmd"]


def test_a_subscription_with_megabytes_of_properties_stops_no_comparison(broker):
    for client_id in ("large", "client"):
        broker.subscribe(client_id, "t")
    broker.subscriptions["large", "t"]["properties"] = "\1" * 900_000
    broker.stored_subscriptions.clear()
    assert not start(broker).problem and list(broker.stored_subscriptions) == [("client", "t")]


def test_clients_get_in_at_once_if_the_loading_fails(broker, monkeypatch):
    monkeypatch.setattr(subscriptions, "PersistentSessions", None)
    duty = broker.create(subscriptions.Subscriptions)
    duty.start_thread(lambda: [duty.tick() for _round in range(9)])
    duty.admit()
    assert wait_until(duty.explain_thread_failure, pause=0.02)
