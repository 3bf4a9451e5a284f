# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the access rules (ACLs) that RobustMQ 0.4 accepts, but that restrict no client. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from ..base.untrusted import try_parse_record
from .mqtt_records import User, build_request
from .protocol import MalformedReply
from .shards import format_topics

LIST_RULES = build_request("ListAcl")


@dataclass(frozen=True)
class AccessRule:
    """A stored rule, with the server's field names."""

    name: str
    tenant: str
    resource_type: str
    resource_name: str
    topic: str
    permission: str

    @property
    def subject(self) -> tuple[str, str, str]:
        """The user or client ID to which the rule applies."""
        return self.tenant, self.resource_type, self.resource_name


def decode_rule(record: bytes) -> AccessRule:
    """Decode a rule, or raise MalformedReply."""
    if rule := try_parse_record(AccessRule, record):
        return rule
    raise MalformedReply("The member returned an access rule in a format that this collection cannot read.")


def describe_ineffective_rules(rules: Sequence[AccessRule], users: Iterable[User]) -> str:
    """Return a sentence for each cause, with the names of its rules; empty if every rule has some effect.

    No rule isolates a client: a last will, a shared subscription or the login ``@NAME`` bypasses it.
    """
    superusers = {(user.tenant, "User", user.name) for user in users if user.is_superuser}
    restricted = {rule.subject for rule in rules if rule.permission == "Deny"}
    names_by_cause: dict[str, list[str]] = {}
    for rule in rules:
        causes = {
            "expands no wildcard within a topic": rule.topic != "*" and bool(set(rule.topic) & set("#+*")),
            "expands no wildcard in a user name or client ID": "*" in rule.resource_name,
            "matches nothing with an empty topic": not rule.topic,
            "checks no rule for a superuser": rule.subject in superusers,
            "allows everything that no rule denies": rule.subject not in restricted,
        }
        if cause := next((text for text, applies in causes.items() if applies), ""):
            names_by_cause.setdefault(cause, []).append(rule.name)
    return " ".join(
        f"These MQTT access rules have no effect, because RobustMQ {cause}: {format_topics(names)}."
        for cause, names in names_by_cause.items()
    )
