# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Generate the four files of Roles in docs/permissions from the table of permissions."""

from __future__ import annotations

import importlib
import json
import typing as t
from pathlib import Path

from tools.environment import COLLECTION, ROOT

FOLDER = ROOT / "docs/permissions"
HEADER = "".join(Path(__file__).read_text().splitlines(True)[:2])
EXPLANATIONS = {
    "observer": """\
For the playbooks status, fleet, history and report. It grants no write to objects, and no Secret.""",
    "backup": """\
For the playbooks backup, and drill with pc_drill_namespace. It includes observer.yml.
In resourceNames, replace placement-center with your StatefulSet's name, and broker-tls with the name of the
broker's TLS Secret. Add the Secrets that the members' pods use, such as a pull Secret: drill copies them.""",
    "operator": """\
For every playbook that changes the members or the broker, and for evidence and monitoring.
It includes backup.yml.""",
    "admin": """\
For the playbook schedule, and for the features at the end of the ClusterRole. It includes operator.yml.
It makes the account a cluster administrator in effect. Delete the groups of rules that you do not need.""",
}
BINDING = """\
Apply with -n NAMESPACE. Bind the Role {name} there with a RoleBinding.
Bind the ClusterRole with a ClusterRoleBinding."""
DRILL_BINDING = """\
For drill, also apply with -n DRILL_NAMESPACE, and bind only the Role {name}-drill there.
Keep nothing of value in that namespace."""


def render_files() -> dict[Path, str]:
    """Return the content of each file, for a cluster with the default name and namespace."""
    package = f"ansible_collections.{COLLECTION}.plugins.module_utils.k8s.rbac"
    model, table = (importlib.import_module(f"{package}.{name}") for name in ("model", "table"))
    scope, target = model.Scope, model.Target("robustmq", "placement-center", "robustmq-drill")
    files = {}
    for index, role in enumerate(model.ROLES):
        name = f"placement-center-{role}"
        needs = [need for need in table.NEEDS if need.role in model.ROLES[: index + 1]]
        drill_role = _render_role("Role", f"{name}-drill", needs, {scope.DRILL_NAMESPACE}, target)
        comments = [EXPLANATIONS[role], BINDING, *([DRILL_BINDING] if drill_role else [])]
        comments.append("`make reference` generates this file.")
        lines = [
            "#",
            *(f"# {line}" for text in comments for line in text.format(name=name).splitlines()),
            *("---", "apiVersion: v1", "kind: List", "items:"),
            *_render_role("Role", name, needs, {scope.NAMESPACE}, target),
            *_render_role("ClusterRole", name, needs, {scope.CLUSTER, scope.DEFAULT_NAMESPACE}, target),
            *drill_role,
        ]
        files[FOLDER / f"{role}.yml"] = HEADER + "\n".join(lines) + "\n"
    return files


def _render_role(kind: str, name: str, needs: list[t.Any], scopes: set[t.Any], target: t.Any) -> list[str]:
    """Return the lines of a role, with a comment for each need; empty if the role would have no rule."""
    rules = [rule for need in needs for rule in need.rules if rule.scope in scopes]
    unnamed = [rule.render(target) for rule in rules if not rule.names]
    lines = []
    for need in needs:
        # A rule for named objects would have to be edited, so it is omitted if other rules cover it.
        shown = [
            rule
            for rule in need.rules
            if rule.scope in scopes
            and not (
                rule.names
                and all(any(map(each.is_granted_by, unnamed)) for each in rule.list_permissions(target))
            )
        ]
        lines += [f"      # To {need.purpose}:"] if shown else []
        lines += [line for rule in shown for line in _format_rule(rule.render(target))]
    head = ["  - apiVersion: rbac.authorization.k8s.io/v1", f"    kind: {kind}", "    metadata:"]
    return [*head, f"      name: {name}", "    rules:", *lines] if lines else []


def _format_rule(rule: dict[str, list[str]]) -> list[str]:
    fields = [
        f"{key}: [{', '.join(each or json.dumps(each) for each in values)}]" for key, values in rule.items()
    ]
    line = f"      - {{{', '.join(fields)}}}"
    return (
        [line] if len(line) <= 150 else [f"      - {fields[0]}", *(f"        {each}" for each in fields[1:])]
    )
