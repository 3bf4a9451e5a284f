# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The managed broker's part in an upgrade or a rollback, which follows the members'."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import PcError, end_sentence
from ...broker.findings import add_warning_if_outdated
from ...broker.runtime import outages
from ...cluster.broker.managed_broker import Broker, find_managed_broker, read_settings
from ...engine.context import ModuleContext
from ...engine.operation import run_operation
from ...k8s.client import require_statefulset
from ...server.shards import has_message_storage

BROKER_STEP_SPEC: dict[str, t.Any] = {
    "update_broker": {"type": "bool", "default": False},
    "signing_key_file": {"type": "path", "no_log": False},  # a path, not the key
}


def continue_with_broker(ctx: ModuleContext, result: Object, planned_image: str) -> Object:
    """Give the broker the members' image if the option ``update_broker`` is set, and return the result.

    :param planned_image: the members' next image, which check mode has not staged; empty if there is none.
    """
    is_due = ctx.options.update_broker if ctx.check_mode else result.get("state") == "done"
    if not (is_due and has_message_storage(ctx.profile)):
        return result
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker is None:
        return result
    members = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    image = (planned_image if ctx.check_mode else "") or ctx.profile.find_template_container(members)["image"]
    needs_update = ctx.options.update_broker and (broker.container["image"] != image or broker.is_restart_due)
    if ctx.check_mode:
        return _preview(ctx, result, image) if needs_update else result
    if needs_update or outages.is_stopped_for_offline_upgrade(broker):
        try:
            result = {**result, "changed": _update(ctx, broker) or result["changed"]}
        except PcError as error:
            error.args = (f"The members run image {image}, but the broker's update failed. {error}",)
            error.partial_result["changed"] = result["changed"] or error.partial_result.get("changed", False)
            raise
    return add_warning_if_outdated(ctx, result)


def _preview(ctx: ModuleContext, result: Object, image: str) -> Object:
    line = (
        f"After the members, the broker gets image {image}, which disconnects all MQTT clients for about"
        f" {outages.forecast_image_change_seconds(ctx):.0f} s."
    )
    return {**result, "changed": True, "summary": f"{end_sentence(result.get('summary', ''))} {line}".strip()}


def _update(ctx: ModuleContext, broker: Broker) -> bool:
    # Imported here, so that an update of the members alone does not load this code.
    from ...broker.deployment import Deployment
    from ...broker.runtime import lifecycle

    if outages.is_stopped_for_offline_upgrade(broker):  # that run was killed at its last step
        return bool(lifecycle.finish_restart(ctx, {}))
    # The members' trial has covered the broker, with the user's choice about untested images.
    step = ctx.with_options(replace(ctx.options, action="update", allow_unknown_version=True))
    return bool(
        run_operation(Deployment(step, read_settings(ctx.kube, ctx.namespace, broker.name)))["changed"]
    )
