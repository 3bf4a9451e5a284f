# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Call the code of ``pc_health`` in the test process, which saves Ansible's two seconds of startup time."""

from __future__ import annotations

import time
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.connection import AUTH_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import (
    CLUSTER_SPEC,
    ModuleContext,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status.run import (
    check_health,
)
from ansible_collections.robustmq.placement_center.plugins.modules import pc_health

from tests.integration.support.cluster import Object

DEFAULTS: Object = {
    name: option.get("default")
    for spec in (AUTH_SPEC, CLUSTER_SPEC, pc_health.SPEC)
    for name, option in spec.items()
}


def probe_health(namespace: str, **options: t.Any) -> Object:
    """Run one health check over new connections, and return its result."""
    return run_health_check(build_health_context(namespace, **options))


def build_health_context(namespace: str, **options: t.Any) -> ModuleContext:
    """Return a ModuleContext for health checks. Its connections stay open between checks."""
    params = {**DEFAULTS, "namespace": namespace, **options}
    return ModuleContext(ModuleOptions.from_params(params), False)


def run_health_check(ctx: ModuleContext) -> Object:
    """Run one health check and return its result, with the duration in ``seconds``.

    A ``PcError`` is returned as a failed result, as the module would report it.
    """
    start = time.monotonic()
    try:
        health = check_health(ctx)
    except PcError as exc:
        health = {
            "failed": True,
            "reason": exc.reason,
            "msg": f"{exc} ({exc.hint})",
            "healthy": False,
            "reasons": [],
        }
    return {**health, "seconds": time.monotonic() - start}


def get_reason_codes(health: Object) -> set[str]:
    """Return the reason codes in a health result, including the code of a module failure."""
    return {reason["code"] for reason in health["reasons"]} | (
        {health["reason"]} if health.get("failed") else set()
    )


def get_reason_codes_with_members(health: Object) -> set[tuple[str, int | None]]:
    """Return the reason code and member ordinal of each reason in a health result."""
    return {(reason["code"], reason["member"]) for reason in health["reasons"]}
