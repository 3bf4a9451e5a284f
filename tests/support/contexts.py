# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module context for tests that have no cluster."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import ModuleContext
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES


def build_context(
    kube: t.Any = None, lines: list[str] | None = None, check_mode: bool = False, **params: t.Any
) -> ModuleContext:
    """Return the context of cluster ``ns/pc``, with this API client. ``lines`` gets the progress lines."""
    ctx = ModuleContext(
        ModuleOptions.from_params({"namespace": "ns", "name": "pc", "step_timeout": 1, **params}), check_mode
    )
    log = [] if lines is None else lines
    progress = SimpleNamespace(log=log.append, log_changes=log.extend, abandoned=False)
    vars(ctx).update(kube=kube, progress=progress, profile=PROFILES["contract"])
    return ctx
