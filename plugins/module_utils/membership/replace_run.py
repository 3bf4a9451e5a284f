# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_replace_member``: checks the options, gathers the leaders if asked, and replaces."""

from __future__ import annotations

import typing as t

from ..context import ModuleContext
from ..errors import BadInput
from ..replace import seed
from ..replace.run import build_replace_options, replace_member, replace_member_on_dead_node
from .gather_run import run_with_gather_if_needed


def run_replacement(job: ModuleContext) -> dict[str, t.Any]:
    """Look, refuse, rehearse; then replace."""
    want = job.params
    member = f"{job.name}-{want['ordinal']}"
    if want["discard"] not in ("", member):
        hint_ = (
            "type the name of the member's pod to give up a volume that is not lost, or leave it empty:"
            " ``pc_discard``"
        )
        raise BadInput(
            "discard",
            want["discard"],
            f"is not the name {member} of the member with ordinal {want['ordinal']}",
            hint_,
            "not_confirmed",
        )
    fill = _resolve_fill_mode(want)
    if fill == seed.FILL_SEED and job.profile.identity_files:
        problem = f"needs a server that starts on any member's copy, and {job.profile.name}'s does not"
        raise BadInput("fill", fill, problem, "take join, or leave it out")
    goal = build_replace_options(job, want["ordinal"], bool(want["discard"]), want["seed_from"])
    replacement = replace_member_on_dead_node if want["node_off"] else replace_member
    return run_with_gather_if_needed(job, [goal.ordinal], lambda: replacement(job, goal, fill))


def _resolve_fill_mode(want: t.Mapping[str, t.Any]) -> str:
    """What the new volume starts with. :raises BadInput: a source is named that cannot be one."""
    source = want["seed_from"]
    if source is None:
        return str(want["fill"])
    if source == want["ordinal"]:
        raise BadInput("seed_from", source, "is the member that is replaced", "name another, or leave it out")
    if want["fill"] == seed.FILL_JOIN:
        raise BadInput("seed_from", source, "goes with a copy, and fill is join", "leave one of them out")
    return seed.FILL_SEED
