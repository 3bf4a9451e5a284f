# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Permissions, and the needs and RBAC rules that group them. Pure."""

from __future__ import annotations

import enum
import typing as t
from collections.abc import Iterable

from ...base.aliases import Object

# The files in docs/permissions. Each file also grants everything that the files before it grant.
ROLES = OBSERVER, BACKUP, OPERATOR, ADMIN = ("observer", "backup", "operator", "admin")


class Scope(enum.Enum):
    """Where a rule applies."""

    NAMESPACE = enum.auto()  # the cluster's
    DRILL_NAMESPACE = enum.auto()
    DEFAULT_NAMESPACE = enum.auto()  # a ClusterRole grants this, limited to the object's name
    CLUSTER = enum.auto()


class Target(t.NamedTuple):
    """The cluster on which an account works."""

    namespace: str
    name: str
    drill_namespace: str = ""

    def get_namespace(self, scope: Scope) -> str:
        """Return the namespace in which a rule applies; empty for the cluster scope."""
        return {
            Scope.NAMESPACE: self.namespace,
            Scope.DRILL_NAMESPACE: self.drill_namespace,
            Scope.DEFAULT_NAMESPACE: "default",
            Scope.CLUSTER: "",
        }[scope]


class Permission(t.NamedTuple):
    """One verb on one resource, such as ``pods/proxy``."""

    verb: str
    resource: str
    group: str = ""
    namespace: str = ""  # empty at the cluster scope
    name: str = ""  # empty for all objects

    def is_granted_by(self, rule: Object) -> bool:
        """Return whether an RBAC rule that applies in this permission's namespace grants the permission."""
        requested = {"verbs": self.verb, "resources": self.resource, "apiGroups": self.group}
        covers_name = not rule.get("resourceNames") or self.name in rule["resourceNames"]
        return covers_name and all(
            {value, "*"} & set(rule.get(key) or ()) for key, value in requested.items()
        )


class Rule(t.NamedTuple):
    """An RBAC rule. Spaces separate the resources, the verbs and the object names."""

    scope: Scope
    group: str
    resources: str
    verbs: str
    names: str = ""  # may contain {name} and {namespace}; empty for all objects

    def render(self, target: Target) -> Object:
        """Return the rule as an entry of a Role."""
        rule = {"apiGroups": [self.group], "resources": self.resources.split(), "verbs": self.verbs.split()}
        return {**rule, "resourceNames": self._list_names(target)} if self.names else rule

    def list_permissions(self, target: Target) -> list[Permission]:
        """Return every permission that the rule grants."""
        return [
            Permission(verb, resource, self.group, target.get_namespace(self.scope), name)
            for resource in self.resources.split()
            for name in self._list_names(target) or [""]
            for verb in self.verbs.split()
        ]

    def _list_names(self, target: Target) -> list[str]:
        names = self.names.split()
        return [
            each.replace("{name}", target.name).replace("{namespace}", target.namespace) for each in names
        ]


class Need(t.NamedTuple):
    """The rules for one purpose."""

    role: str  # the first file that grants the rules
    purpose: str  # follows "to"
    rules: tuple[Rule, ...]
    alternative: str = ""  # a sentence on how to do without the rules
    is_certain: bool = True

    def as_possible(self) -> Need:
        """Return this need for a run that learns only from the cluster's state whether it has the need.

        A check fails only for a certain need, and then names the missing permissions of a possible need too.
        """
        return self._replace(is_certain=False)


def render_rules(needs: Iterable[Need], scope: Scope, target: Target) -> list[Object]:
    """Return the entries of a Role that meets these needs in one scope."""
    return [rule.render(target) for need in needs for rule in need.rules if rule.scope is scope]
