# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decoding MQTT users and registered brokers, and choosing the subscriptions to send again."""

from __future__ import annotations

import hashlib

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    consumer_offsets,
    mqtt_records,
    shards,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import MalformedReply

from tests.integration.support.members.broker_records import NO, YES, encode_bincode


@pytest.mark.parametrize(
    "listeners",
    [
        ["host:1883"] * 6,
        ["host:1883"] * 11,
        ["host:1228", *[""] * 10],
        [*["host:1883"] * 11, 0],
        [*["host:1883"] * 11, 2, "a", "host:9092", "b", "host:9093"],
    ],
)
def test_broker_registration_decodes_to_its_id_and_host_with_any_number_of_listeners(listeners):
    record = encode_bincode(2, "broker", "engine", *listeners, 102, "host", "host:1228")
    assert shards.decode_broker(record) == (102, "host")
    for length in range(len(record)):
        with pytest.raises(MalformedReply):
            shards.decode_broker(record[:length])


def test_tenant_with_the_name_of_the_host_is_not_taken_for_the_broker():
    listeners = [*["host:1883"] * 11, 1, "host", "host:9092"]
    record = encode_bincode(2, "broker", "engine", *listeners, 102, "host", "host:1228")
    assert shards.decode_broker(record) == (102, "host")


def test_decoded_mqtt_user_checks_a_password_against_its_salted_hash_and_omits_the_hash_from_repr():
    digest = hashlib.sha256(b"saltrobustmq").hexdigest()
    user = mqtt_records.decode_user(encode_bincode("default", "admin", digest, YES, "salt", NO, 0))
    assert user.accepts("robustmq") and not user.accepts(digest) and digest not in repr(user)


@pytest.mark.parametrize(
    "tenant, expiry, created_at, is_sent",
    [
        ("default", 60, 100, True),
        ("default", 60, 101, False),
        ("default", 0, 90, False),
        ("other", 60, 90, False),
    ],
)
def test_mqtt_subscription_belongs_only_to_a_persistent_session_of_its_tenant_that_is_not_newer(
    tenant, expiry, created_at, is_sent
):
    session = mqtt_records.decode_session(encode_bincode(tenant, "client", expiry, YES, YES, 5, created_at))
    subscription = mqtt_records.decode_subscription(encode_bincode("default", "client", "news", 101, 100))
    assert subscription.belongs_to(session) == is_sent


@pytest.mark.parametrize(
    "text, expected", [("a/#", "a a/b a/b/c"), ("+/b", "a/b x/b"), ("a/b", "a/b"), ("a/b/+/+", "")]
)
def test_a_subscription_has_a_consumer_group_for_each_matching_topic(text, expected):
    subscription = mqtt_records.Subscription("default", "c", text, 0, b"")
    groups = consumer_offsets.list_groups(subscription, {"a", "a/b", "a/b/c", "x/b"})
    assert sorted(each.name for each in groups) == [
        f"directly_sub_c_{text}_{name}" for name in expected.split()
    ]
