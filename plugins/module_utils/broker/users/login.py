# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the Secret ``NAME-mqtt`` and the stored MQTT superuser in agreement."""

from __future__ import annotations

import secrets
import typing as t

from ...base.aliases import Object
from ...base.errors import Refused
from ...cluster.broker.broker_names import get_login_secret_name
from ...engine.context import ModuleContext
from ...render import admin_credentials
from ...server.mqtt_records import PUBLISHED_LOGIN, Login
from ..members import Members
from .revocation import revoke

SECOND_USERNAME = "mqtt-admin"  # for a cluster whose user admin has the published password or no privileges


class LoginPlan(t.NamedTuple):
    """The superuser's credentials, and the writes after which they log in."""

    login: Login
    new_secret: Object | None
    users_to_set: list[Login]
    revoked: list[str]  # the users whose stored password stops working

    def describe(self) -> list[str]:
        """Return a line for each write."""
        lines = [f"create Secret {self.new_secret['metadata']['name']}"] if self.new_secret else []
        return lines + [f"set the password of MQTT user {each.username}" for each in self.users_to_set]

    def carry_out(self, ctx: ModuleContext, members: Members) -> None:
        """Write the Secret first, so that a killed run loses no password. A restart can be due afterwards."""
        if self.new_secret:
            members.mqtt.kube.create(self.new_secret)
        with revoke(ctx, members, self.revoked):
            for login in self.users_to_set:
                members.mqtt.set_superuser(login)


def plan_login(members: Members, replace_published: bool = False) -> LoginPlan:
    """Plan to make the Secret's password log in. A lost Secret gets the stored password, which clients use.

    :param replace_published: the user ``admin`` also gets a password other than the published one.
    :raises Refused: the Secret is invalid.
    """
    cluster, mqtt = members.spec, members.mqtt
    secret = _read_secret(members)
    login = _parse_secret(secret) if secret else _recover_login(members)
    if login is None:
        login = Login(
            PUBLISHED_LOGIN.username if replace_published else SECOND_USERNAME, _generate_password()
        )
    users = [] if mqtt.accepts(login) else [login]
    if replace_published and login.username != PUBLISHED_LOGIN.username:
        # A member that finds no such user would create it again, with the published password.
        admin = mqtt.find_user(PUBLISHED_LOGIN.username)
        if admin is None or admin.accepts(PUBLISHED_LOGIN.password):
            users.append(Login(PUBLISHED_LOGIN.username, _generate_password()))
    new_secret = None if secret else admin_credentials.build_mqtt_secret(cluster, login)
    revoked = [each.username for each in users if mqtt.find_user(each.username)]
    return LoginPlan(login, new_secret, users, revoked)


def read_superuser_names(members: Members) -> set[str]:
    """Return the names of the users that ``plan_login`` may write.

    :raises Refused: the Secret is invalid.
    """
    secret = _read_secret(members)
    return {PUBLISHED_LOGIN.username, SECOND_USERNAME, *([_parse_secret(secret).username] if secret else [])}


def _read_secret(members: Members) -> Object | None:
    return members.mqtt.kube.get("Secret", get_login_secret_name(members.spec.name), members.spec.namespace)


def _generate_password() -> str:
    return secrets.token_hex(24)


def _recover_login(members: Members) -> Login | None:
    for name in (PUBLISHED_LOGIN.username, SECOND_USERNAME):
        user = members.mqtt.find_user(name)
        if user and user.is_superuser and user.salt is None and not user.accepts(PUBLISHED_LOGIN.password):
            return Login(name, user.password)
    return None


def _parse_secret(secret: Object) -> Login:
    name = secret["metadata"]["name"]
    hint = (
        f"Correct the keys username and password of Secret {name}. Or delete the Secret, so that the next run"
        " recreates it with the password that is stored in the cluster."
    )
    try:
        login = Login(
            *(admin_credentials.decode_secret_value(secret, key) for key in ("username", "password"))
        )
    except Refused as error:
        raise Refused(error.reason, str(error), hint) from None
    if login.password == PUBLISHED_LOGIN.password:
        raise Refused(
            "mqtt_published",
            f"Cannot use Secret {name}: its MQTT password is the server's publicly known default.",
            hint,
        )
    return login
