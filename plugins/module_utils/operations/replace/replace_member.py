# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry point of ``pc_replace_member``: validate the options, move the leaders if asked, and replace."""

from __future__ import annotations

import typing as t
from collections.abc import Callable

from ...base.aliases import Object
from ...base.errors import BadInput
from ...base.options import ModuleOptions
from ...broker import findings
from ...broker.messages.shared_subscriptions import repair_after_membership_change
from ...cluster.broker.managed_broker import find_managed_broker, request_restart
from ...cluster.volumes.shard_survey import read_shard_placement
from ...engine.context import ModuleContext
from ...engine.observers import create_observer
from . import seed
from .run import build_replace_options, replace_member, replace_member_on_dead_node

# Runs an operation on these ordinals, after moving the raft leaders if needed.
LeaderMover: t.TypeAlias = Callable[[ModuleContext, list[int], Callable[[], Object]], Object]


def run_replacement(ctx: ModuleContext, run_after_moving_leaders: LeaderMover) -> dict[str, t.Any]:
    """Validate the options, replace the member, and return the result of ``pc_replace_member``.

    :raises BadInput: ``discard``, ``fill`` or ``seed_from`` has a value that cannot work.
    """
    params = ctx.options
    pod_name = f"{ctx.name}-{params.ordinal}"
    if params.discard not in ("", pod_name):
        hint = (
            "To discard a volume that still has its data, set ``pc_discard`` to the name of the member's"
            " pod. If the volume is lost, leave that variable empty."
        )
        raise BadInput(
            "discard",
            params.discard,
            f"it must be {pod_name}, the pod name of the member with ordinal {params.ordinal}.",
            hint,
            "not_confirmed",
        )
    fill_mode = _choose_how_to_populate_volume(params)
    if fill_mode in (seed.FILL_SEED, seed.FILL_FILES) and ctx.profile.identity_files:
        problem = (
            f"the server version (profile {ctx.profile.name}) cannot start on a copy of another member's"
            " volume."
        )
        raise BadInput("fill", fill_mode, problem, "Set ``pc_fill=join``, or leave ``pc_fill`` unset.")
    options = build_replace_options(ctx, t.cast(int, params.ordinal), bool(params.discard), params.seed_from)
    replace_function = replace_member_on_dead_node if params.node_off else replace_member
    result = run_after_moving_leaders(
        ctx, [options.ordinal], lambda: replace_function(ctx, options, fill_mode)
    )
    may_have_discarded = params.discard_messages and result["changed"] and not ctx.check_mode
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name) if may_have_discarded else None
    if broker and _may_store_topics(ctx, options.ordinal):
        request_restart(ctx.kube, broker)  # it caches offsets of the discarded messages
        result = findings.add_warning_if_outdated(ctx, result)
    return repair_after_membership_change(ctx, result)


def _may_store_topics(ctx: ModuleContext, ordinal: int) -> bool:
    """Return False only if no shard is assigned to the member. A replacement keeps those assignments."""
    observer = create_observer(ctx)
    placement = read_shard_placement(observer, observer.observe())
    node_id = ctx.profile.member_id(ordinal)
    return placement is None or any(node_id in shard.replicas for shard in placement.shards)


def _choose_how_to_populate_volume(params: ModuleOptions) -> str:
    """Return how the new volume gets its data, as one of ``seed.FILL_MODES``.

    The result is the ``fill`` option, except that setting ``seed_from`` turns ``auto`` into ``seed``.

    :raises BadInput: ``seed_from`` names the member that is replaced, or is combined with ``fill=join``.
    """
    source_ordinal = params.seed_from
    if source_ordinal is None:
        return str(params.fill)
    if source_ordinal == params.ordinal:
        raise BadInput(
            "seed_from",
            source_ordinal,
            "it names the member that is being replaced.",
            "Set ``pc_seed_from`` to the ordinal of another member, or leave it unset.",
        )
    if params.fill == seed.FILL_JOIN:
        raise BadInput(
            "seed_from",
            source_ordinal,
            "it selects a volume to copy, but the option fill is set to join, which starts the member on an"
            " empty volume.",
            "Unset either ``pc_seed_from`` or ``pc_fill``.",
        )
    return seed.FILL_SEED if params.fill == seed.FILL_AUTO else str(params.fill)
