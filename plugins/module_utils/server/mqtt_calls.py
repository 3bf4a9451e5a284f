# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads and changes the brokers, MQTT users and subscriptions that the members store."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ..base.errors import Refused, Unreachable, end_sentence
from ..base.redact import Redactor
from ..base.run_guard import cleaning_up
from ..k8s.client import Kube
from . import engine_role, mqtt_records, shards
from .calls import LONG_LIST_TIMEOUT_SECONDS, KeyValueClient
from .mqtt_records import TENANT, Login, Subscription, User, build_request
from .profiles import Profile
from .protocol import GrpcCall, MalformedReply, encode_request_with_string_fields
from .records import CONNECTORS, read_record_name
from .shard_calls import call_streaming_method
from .shards import RegisteredBroker

T = t.TypeVar("T")


@dataclass
class MqttClient:
    """A client for one cluster. Every method raises PcError if no member gives a usable answer."""

    kube: Kube
    namespace: str
    profile: Profile
    pods: Sequence[str]  # the members to ask, with the metadata group's leader first

    def list_brokers(self) -> list[RegisteredBroker]:
        """Return the registered nodes that have the role ``broker``."""
        return list(filter(None, self.read_list(shards.LIST_NODES, shards.decode_broker)))

    def list_member_registrations(self) -> list[engine_role.Registration]:
        """Return the members' registrations, by id."""
        nodes = self.read_list(shards.LIST_NODES, engine_role.decode_registration)
        return sorted(node for node in nodes if "meta" in node.roles)

    def is_placement_on_broker(self) -> bool:
        """Return whether the key is set that lets the members' agents act."""
        return any(engine_role.ON_BROKER.encode() in value for value in self.list_values(engine_role.KEY))

    def list_values(self, prefix: str) -> list[bytes]:
        """Return the values of the raft keys that begin with this prefix."""
        request = GrpcCall(f"{self.profile.kv_service}/GetPrefix", encode_request_with_string_fields(prefix))
        return self.read_list(request, bytes)

    def find_user(self, name: str) -> User | None:
        """Return a user of the default tenant, or None if there is none."""
        users = self.read_list(build_request("ListUser", TENANT, name), mqtt_records.decode_user)
        return next((user for user in users if (user.tenant, user.name) == (TENANT, name)), None)

    def accepts(self, login: Login) -> bool:
        """Return whether brokers accept these credentials."""
        user = self.find_user(login.username)
        return user is not None and user.accepts(login.password)

    def list_users(self) -> list[User]:
        """Return the users of all tenants."""
        return self.read_list(build_request("ListUser"), mqtt_records.decode_user)

    def set_superuser(self, login: Login) -> None:
        """Replace or create a superuser without a salt, so that a lost Secret can be rebuilt."""
        self.store_user(User(TENANT, login.username, login.password), bool(self.find_user(login.username)))

    def store_user(self, user: User, exists: bool) -> None:
        """Create or replace a user. The server has no call that changes a password."""
        if exists:
            self.delete_user(user.name)
            with cleaning_up():  # a killed run must not leave the user deleted
                self._create_user(user)
        else:
            self._create_user(user)

    def _create_user(self, user: User) -> None:
        record = mqtt_records.encode_user(user, user.created_at or int(self.kube.now()))
        try:
            self.write(build_request("CreateUser", TENANT, user.name, record))
        except Refused as error:
            if self.find_user(user.name) != user:  # only the reply may have been lost
                raise Refused(
                    error.reason, Redactor([user.password]).redact_known_secrets(str(error))
                ) from None

    def delete_user(self, name: str) -> None:
        """Delete a user of the default tenant."""
        try:
            self.write(build_request("DeleteUser", TENANT, name))
        except Refused:
            if self.find_user(name):  # only the reply may have been lost
                raise

    def list_subscriptions(self) -> list[Subscription]:
        """Return all stored subscriptions."""
        return self.read_list(
            build_request("ListSubscribe"), mqtt_records.decode_subscription, LONG_LIST_TIMEOUT_SECONDS
        )

    def list_connector_names(self) -> list[str]:
        """Return the connectors' names. Their settings can contain passwords."""
        return sorted(
            self.read_list(
                build_request("ListConnectors"), lambda record: read_record_name(CONNECTORS, record)
            )
        )

    def announce(self, subscription: Subscription) -> bool:
        """Send a subscription to the brokers again. Return False if its session no longer exists."""
        tenant, client_id, topic_filter, _created_at, record = subscription
        sessions = self.read_list(
            build_request("ListSession", tenant, client_id), mqtt_records.decode_session
        )
        if not any(map(subscription.belongs_to, sessions)):
            return False
        self.write(build_request("SetSubscribe", client_id, topic_filter, record))
        return True

    def put(self, key: str, value: str) -> None:
        """Set a raft key."""
        KeyValueClient(self.kube, self.namespace, self.profile).put(self.pods, key, value)

    def write(self, call: GrpcCall) -> None:
        """Send a write to each member in turn, until one acknowledges it."""
        KeyValueClient(self.kube, self.namespace, self.profile).write(self.pods, call)

    def read_list(
        self, call: GrpcCall, decode: Callable[[bytes], T], timeout_seconds: float | None = None
    ) -> list[T]:
        """Return the decoded records of the first member that answers."""
        cause = "no member answers"
        for pod in self.pods:
            try:
                messages = call_streaming_method(
                    self.kube, self.namespace, pod, self.profile, call, timeout_seconds
                )
                return list(map(decode, shards.list_records(messages)))
            except (Unreachable, MalformedReply) as error:
                cause = str(error)
        raise Refused(
            "unknown_fact", end_sentence(f"The call {call.path.rpartition('/')[2]} failed: {cause}")
        )
