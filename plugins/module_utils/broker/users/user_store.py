# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes the MQTT users on the members, and keeps their ledger in the Secret ``NAME-mqtt-ledger``."""

from __future__ import annotations

import base64
from collections.abc import Collection
from dataclasses import dataclass
from functools import partial

from ...base.aliases import Object
from ...base.errors import Refused, report_changed_on_error
from ...cluster.broker.broker_names import get_login_secret_name
from ...engine.context import ModuleContext
from ...k8s.preconditions import write_unless_edited
from ...records.mqtt import Ledger, Users, decode_ledger, encode_ledger
from ...render.admin_credentials import build_secret
from ...server.mqtt_calls import MqttClient
from ...server.mqtt_records import PUBLISHED_LOGIN, TENANT, User
from ...server.shards import format_topics
from ..bulk_writes import write_all
from ..members import Members
from ..summary import show_steps
from . import revocation
from .ledger import correct_users, list_newer_users, update_ledger
from .login import SECOND_USERNAME

LEDGER_KEY = "users.json.zlib"
MAX_SECRET_BYTES = 1 << 20


def get_secret_name(cluster_name: str) -> str:
    """Return the name of the Secret that has the ledger."""
    return f"{get_login_secret_name(cluster_name)}-ledger"


@dataclass(frozen=True)
class UserStore:
    """The users of the default tenant and their ledger, as they were read."""

    members: Members
    secret: Object | None
    ledger: Ledger
    stored: Users
    corrected: Users  # what the members would store if no older volume had come back

    @property
    def outdated(self) -> list[str]:
        """The stored users that were removed or have got another password."""
        return sorted(name for name, user in self.stored.items() if self.corrected.get(name) != user)

    def describe_corrections(self) -> list[str]:
        """Return the plan lines for the differences between the stored and the corrected users."""
        steps = {
            "remove {} MQTT user(s) again": self.stored.keys() - self.corrected.keys(),
            "give {} MQTT user(s) their newer password": self.corrected.keys() & self.outdated,
            "create {} MQTT user(s) that are newer than the backup": self.corrected.keys()
            - self.stored.keys(),
        }
        return [
            f"{text.format(len(names))}: {format_topics(sorted(names))}"
            for text, names in steps.items()
            if names
        ]

    def describe_ledger(self, desired: Users, is_declared: bool = False, is_due: bool = False) -> list[str]:
        """Return a plan line if the ledger must change.

        :param is_due: another step of the run changes a user.
        """
        line = f"record the MQTT users in Secret {get_secret_name(self.members.spec.name)}"
        return [line] if is_due or self._encode_ledger(desired, is_declared) else []

    def write_ledger(self, ctx: ModuleContext, desired: Users, is_declared: bool = False) -> None:
        """Record the desired users. This precedes their change, so that a killed run's change is finished."""
        cluster, kube, data = self.members.spec, ctx.kube, self._encode_ledger(desired, is_declared)
        name = get_secret_name(cluster.name)
        if len(data) > MAX_SECRET_BYTES:  # a removal must work all the same
            ctx.warnings.append(
                f"unknown_fact: Secret {name} is too small for {len(desired)} MQTT users. A restore brings"
                " back the users that you remove from now on, until you run the broker playbook again."
            )
        elif data:
            fields = {"data": {LEDGER_KEY: base64.b64encode(data).decode()}}
            if self.secret:
                patch = partial(kube.merge_patch, "Secret", cluster.namespace, name)
                write_unless_edited(kube, self.secret, fields, patch)
            else:
                kube.create(build_secret(cluster, name, {}) | fields)

    def write_users(self, ctx: ModuleContext, desired: Users, revoked: Collection[str]) -> None:
        """Make the members store the desired users. The broker's restart can be due afterwards.

        :param revoked: the users whose stored credentials become invalid.
        """

        def store(mqtt: MqttClient, user: User) -> None:
            mqtt.store_user(user, user.name in self.stored)

        members, raft_group = self.members, self.members.spec.profile.kv_raft_group
        changed = [user for name, user in desired.items() if self.stored.get(name) != user]
        removed = sorted(self.stored.keys() - desired.keys())
        with revocation.revoke(ctx, members, revoked):
            write_all(members, ctx.waiter, raft_group, MqttClient.delete_user, removed)
            write_all(members, ctx.waiter, raft_group, store, changed)

    def correct(self, ctx: ModuleContext) -> list[str]:
        """Make the members store the corrected users, under the Lease. Return the plan lines."""
        lines = self.describe_corrections()
        if show_steps(ctx, lines):
            with report_changed_on_error(changed=True):
                self.write_users(ctx, self.corrected, self.outdated)
        return lines

    def _encode_ledger(self, desired: Users, is_declared: bool) -> bytes:
        """Return the new ledger; empty if the ledger stays as it is."""
        now = int(self.members.mqtt.kube.now())
        ledger = update_ledger(self.ledger, self.stored, desired, is_declared, now)
        return b"" if ledger == self.ledger else encode_ledger(ledger)


def read_user_store(members: Members, backup_time: float | None = None) -> UserStore:
    """Return the users and their ledger.

    :param backup_time: of a backup that has just been restored, which lacks the newer users.
    :raises Refused: the ledger is damaged.
    """
    name, namespace = get_secret_name(members.spec.name), members.spec.namespace
    secret = members.mqtt.kube.get("Secret", name, namespace)
    ledger = (
        decode_ledger(base64.b64decode(secret.get("data", {}).get(LEDGER_KEY, ""))) if secret else Ledger()
    )
    if ledger is None:
        text = f"Cannot tell which MQTT users were removed: Secret {name} does not contain a valid ledger."
        hint = (
            f"Delete the Secret with ``kubectl delete secret {name} -n {namespace}``. Then run the ``broker``"
            " playbook with your ``pc_broker_users``, because a restore may have brought back removed users."
        )
        raise Refused("note_damaged", text, hint)
    stored = {user.name: user for user in members.mqtt.list_users() if user.tenant == TENANT}
    newer = {} if backup_time is None else list_newer_users(ledger, backup_time)
    corrected = newer | correct_users(ledger, stored, (PUBLISHED_LOGIN.username, SECOND_USERNAME))
    return UserStore(members, secret, ledger, stored, corrected)


def record_users(ctx: ModuleContext, members: Members) -> None:
    """Bring the ledger up to date with the members."""
    store = read_user_store(members)
    store.write_ledger(ctx, store.corrected)
