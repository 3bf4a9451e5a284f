# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the Prometheus Operator's servers, and labels the planned objects so that a server loads them."""

from __future__ import annotations

from collections.abc import Mapping

from ...base.aliases import Object
from ...base.errors import BadInput, Forbidden
from ...cluster.names import KEY_PREFIX
from ...engine.context import ModuleContext
from ...k8s.objects import get_annotations
from ...k8s.option_validation import stringify_values
from ...k8s.rbac import table
from . import render, selection
from .render import ObjectKey


def label_for_prometheus(
    ctx: ModuleContext, desired: Mapping[ObjectKey, Object], existing: Mapping[ObjectKey, Object]
) -> tuple[list[str], list[selection.Server]]:
    """Label the rule and the PodMonitors in ``desired``. Return warnings, and the servers that scrape."""
    configured = _parse_selector_labels(ctx.options.selector_labels)
    servers_by_kind = _read_servers(ctx)
    warnings = []
    for key, obj in desired.items():
        if key.kind not in render.OPERATOR_KINDS:
            continue
        # A new object takes the labels of another, as when an upgrade adds the members' PodMonitor.
        stored = existing.get(key) or existing.get(render.STATUS_MONITOR) or existing.get(render.RULES) or {}
        servers = servers_by_kind.get(key.kind)
        obj["metadata"] = selection.choose_metadata(
            ctx.object_defaults.add_defaults(obj)["metadata"], stored.get("metadata", {}), configured, servers
        )
        if servers is None and selection.KEYS_ANNOTATION not in get_annotations(obj):
            ctx.require_permissions(table.FIND_PROMETHEUS)  # no labels were set or found earlier
        warnings.append(selection.describe_selection_problem(key.kind, obj["metadata"], servers))
    scrapers = selection.list_selecting_servers(
        servers_by_kind.get("PodMonitor", ()), desired[render.STATUS_MONITOR]["metadata"]["labels"]
    )
    return list(filter(None, dict.fromkeys(warnings))), scrapers


def _parse_selector_labels(option: Object | None) -> dict[str, str] | None:
    if option is None:
        return None
    labels = stringify_values("selector_labels", option)
    for key, value in labels.items():
        if not selection.is_allowed_label(key, value):
            raise BadInput(
                f"selector_labels.{key}",
                value,
                f"it is not a valid Kubernetes label, or its key starts with {KEY_PREFIX}.",
                "Correct or remove the label in ``pc_monitoring_labels``.",
            )
    return labels


def _read_servers(ctx: ModuleContext) -> dict[str, list[selection.Server]]:
    """Return the servers that watch the namespace for each kind; nothing if a permission is missing.

    The permissions are not needed if the labels are known.
    """
    try:
        kinds = filter(ctx.kube.is_kind_served, selection.SERVER_KINDS)
        objects = [obj for kind in kinds for obj in ctx.kube.list_objects(kind).items]
        namespace = ctx.kube.get("Namespace", ctx.namespace) or {"metadata": {"name": ctx.namespace}}
    except Forbidden:
        return {}
    return {kind: selection.list_watching_servers(objects, kind, namespace) for kind in render.OPERATOR_KINDS}
