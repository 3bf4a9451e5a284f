# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A broker and its only member on one port, with the defects that the client duties work around."""

import json
import time
from urllib.parse import parse_qs

from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    admin_lists,
    internal_topics,
    mqtt_records,
    shards,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.cache_updates import (
    Action,
    CacheUpdate,
    Resource,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import encode_frame

from .agent_process import create_duty
from .fake_engine import FakeEngine
from .fake_members import TRAILER, build_stream

EMPTY = encode_frame(b"") + TRAILER


def build_list(rows):
    return json.dumps({"code": 0, "data": {"data": list(rows), "total_count": 0}, "error": None}).encode()


def build_row(client_id, topic_filter):
    return admin_lists.build_subscription_row("default", client_id, topic_filter, 101)


def _read_fields(body):
    return shards.decode_protobuf_fields(body[5:])


def _filter(rows, query):
    part = parse_qs(query).get("client_id", [""])[0]
    return [row for row in rows if part in row["client_id"]]


class FakeBroker:
    def __init__(self, server, folder):
        self.server, self.folder = server, folder
        self.topics = list(internal_topics.CREATED_AT_START)
        self.stored_sessions, self.stored_subscriptions = [], {}  # records
        self.subscriptions, self.sessions, self.connections = {}, {}, []  # the rows of its memory
        self.engine, self.updates = FakeEngine(), []
        self.events = self.engine.messages
        self.is_reachable = True
        self.after_update = lambda: None
        server.replies |= {
            "ListTopic": self._list_topic,
            "ListSession": lambda _body: build_stream(self.stored_sessions),
            "ListSubscribe": lambda _body: build_stream(self.stored_subscriptions.values()),
            "SetSubscribe": self._set_subscription,
            "DeleteSubscribe": lambda body: self.unsubscribe(
                *(_read_fields(body)[n].decode() for n in (1, 2))
            ),
            "UpdateCache": self._update,
            "list": self._list_shard,
            "subscribe/list": lambda query: build_list(_filter(self.subscriptions.values(), query)),
            "session/list": lambda query: build_list(_filter(self.sessions.values(), query)[:100]),
            "client/list": lambda query: build_list(
                row | {"session": self.sessions.get(row["client_id"])}
                for row in _filter(self.connections, query)[:100]
            ),
        }

    def create(self, kind, **options):
        duty = create_duty(kind, self.folder, self.server.server_port, options)
        config = self.folder / "config.toml"
        config.write_text(f"broker_id = 101\n{config.read_text()}{self.engine.format_config()}")
        return duty

    def list_updates(self, resource, action=None):
        return [
            each.record
            for each in self.updates
            if each.resource == resource and action in (None, each.action)
        ]

    def add_event(self, client_id, is_will=False, **fields):
        value = {"ts": time.time_ns() // 10**6, "clientid": client_id, **fields}
        self.events.append((json.dumps({"node_id": 101, "value": value}).encode(), is_will))

    def subscribe(self, client_id, topic_filter):
        row = self.subscriptions[client_id, topic_filter] = build_row(client_id, topic_filter)
        self.stored_subscriptions[client_id, topic_filter] = admin_lists.encode_subscription(row, 100)
        self.add_event(client_id, topic=topic_filter, subopts={"qos": 1, "nl": 0, "rh": 0, "rap": 0})

    def unsubscribe(self, client_id, topic_filter):
        self.subscriptions.pop((client_id, topic_filter), None)
        self.stored_subscriptions = {
            key: each for key, each in self.stored_subscriptions.items() if key[0] != client_id
        }
        self.add_event(client_id, topic=topic_filter)
        return EMPTY

    def _list_topic(self, body):
        name = _read_fields(body)[2].decode()
        topic = mqtt_records.Topic(f"id{name}", "default", name, False, 1, frozenset({f"id{name}-0"}))
        return build_stream([mqtt_records.encode_topic(topic)] * (name in self.topics))

    def _set_subscription(self, body):
        client_id, topic_filter, record = _read_fields(body).values()
        key = client_id.decode(), topic_filter.decode()
        self.stored_subscriptions[key] = record
        if self.is_reachable:
            self.subscriptions[key] = build_row(*key)
        return EMPTY

    def _update(self, body):
        for fields in map(shards.decode_protobuf_fields, shards.list_records([body[5:]])):
            update = CacheUpdate(Resource(fields[3]), fields[4], Action(fields[2]))
            self.updates.append(update)
            if update.resource == Resource.SESSION:
                session = mqtt_records.decode_session_connection(update.record)
                start = len(update.record) - len(session.offline_record) and _find_connection(session)
                number = int.from_bytes(update.record[start : start + 8], "little") if start else None
                self.sessions[session.client_id]["connection_id"] = number
        self.after_update()
        return EMPTY

    def _list_shard(self, body):
        offsets = {"start_offset": 0, "end_offset": max(0, len(self.events) - 1)}
        return build_list([{"shard_info": json.loads(body) | {"offset": offsets}}])


def _find_connection(session):
    """Return the position of the connection's number, which follows the first byte that differs."""
    return next(at for at, (a, b) in enumerate(zip(session.record, session.offline_record), 1) if a != b)
