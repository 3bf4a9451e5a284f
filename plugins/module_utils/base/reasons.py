# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule for each reason code: its hint, and the properties that operations decide by. Pure.

The meaning and the hint of each code are written in ``tools/reasons/subjects``. To find where a code is
raised, search for ``"CODE"``.

The run summary offers a command for each step that a hint marks as code (``hint_steps.py``): a playbook
that is quoted by its short name, with each ``pc_x=value``. A step that is right only after the
operator has made a decision must not become such a command. For that step, a hint gives the playbook's full
name, and writes "set ``pc_x`` to true". An upper-case word, as in ``pc_ordinal=ORDINAL``, is a
placeholder that ``get_hint`` can fill in.
"""

from __future__ import annotations

import re
import shlex
import typing as t
from collections.abc import Mapping

from .reason_hints import HINT_BY_CODE


class Rule(t.NamedTuple):
    """The hint for one reason code, and how operations treat that code."""

    # What the operator should do. An error or a finding can bring a more specific hint.
    hint: str = ""
    # Lower ranks are reported first: possible data loss, then problems that block writes.
    sort_rank: int = 50
    # Recreating the pod may fix it. Never set if the member's data, identity or node is in doubt.
    fixable_by_new_pod: bool = False
    # Reported for the whole cluster when one member is down. It does not count against the other members.
    is_side_effect: bool = False
    # It rarely resolves by itself, so a wait may end before its timeout.
    is_stuck: bool = False
    # Even a copy of a caught-up voter could be missing records.
    blocks_backup: bool = False
    # It appears during an election or a join, and disappears afterwards.
    is_transient: bool = False
    # Only another operation or an operator's decision fixes it.
    needs_intervention: bool = False
    # The member looks healthy until its next write, so other members must not rely on it.
    unsafe_for_writes: bool = False
    # It explains why a member does not answer although its volume is not lost.
    volume_intact: bool = False
    # Expanding the volumes resolves it, so it does not block an expansion.
    fixed_by_expansion: bool = False
    # Another run may be acting now, so this run must neither continue nor undo its changes.
    control_lost: bool = False
    # For a backup: nothing in its manifest can be trusted.
    manifest_untrusted: bool = False
    # For a data mover: a new pod may succeed.
    retry_in_new_pod: bool = False
    # For a data mover: repeating the same request never helps.
    never_retry: bool = False
    # The operations that log no "waiting" line for this code, because their other progress lines cover it.
    silent_in_operations: tuple[str, ...] = ()


DEFAULT_RULE = Rule()
# The codes that operations treat in a special way.
_SPECIAL_RULES = {
    "set_missing": Rule(blocks_backup=True),
    "service_missing": Rule(is_stuck=True),
    "set_not_observed": Rule(blocks_backup=True, is_transient=True, silent_in_operations=("expand",)),
    "pod_cannot_be_created": Rule(is_stuck=True),
    "pod_unschedulable": Rule(fixable_by_new_pod=True, is_stuck=True),
    "pod_image": Rule(fixable_by_new_pod=True, is_stuck=True, volume_intact=True),
    "pod_config": Rule(fixable_by_new_pod=True, is_stuck=True, volume_intact=True),
    "pod_crashing": Rule(fixable_by_new_pod=True, is_stuck=True),
    "pod_not_ready": Rule(fixable_by_new_pod=True),
    "not_started": Rule(fixable_by_new_pod=True),
    "not_stable": Rule(silent_in_operations=("expand", "replace", "upgrade")),
    "starting": Rule(fixable_by_new_pod=True, volume_intact=True),
    "port_closed": Rule(fixable_by_new_pod=True),
    "no_answer": Rule(fixable_by_new_pod=True),
    "proxy_blocked": Rule(sort_rank=-2, is_stuck=True, blocks_backup=True, needs_intervention=True),
    "policy_stale": Rule(sort_rank=-3, is_stuck=True, blocks_backup=True, needs_intervention=True),
    "connection_cut": Rule(fixable_by_new_pod=True),
    "garbled": Rule(fixable_by_new_pod=True),
    "raft_not_ready": Rule(fixable_by_new_pod=True),
    "cluster_disconnected": Rule(fixable_by_new_pod=True),
    "storage_error": Rule(fixable_by_new_pod=True),
    "process_unresponsive": Rule(fixable_by_new_pod=True),
    "critical_threads_dead": Rule(fixable_by_new_pod=True),
    "no_leader": Rule(sort_rank=7, blocks_backup=True, is_transient=True),
    "two_of_one_id": Rule(sort_rank=2),
    "split_brain": Rule(sort_rank=0, blocks_backup=True, needs_intervention=True),
    "founded_apart": Rule(sort_rank=-1, is_stuck=True, blocks_backup=True, needs_intervention=True),
    "leader_deposed": Rule(sort_rank=9, blocks_backup=True, is_transient=True),
    "leaders_differ": Rule(fixable_by_new_pod=True),
    "term_behind": Rule(fixable_by_new_pod=True),
    "lagging": Rule(fixable_by_new_pod=True),
    "not_caught_up": Rule(silent_in_operations=("replace",)),
    "lag_unknown": Rule(fixable_by_new_pod=True),
    "membership_differs": Rule(blocks_backup=True, is_transient=True),
    "membership_changing": Rule(blocks_backup=True, is_transient=True),
    "join_blocked": Rule(is_side_effect=True, needs_intervention=True),
    "content_missing": Rule(sort_rank=10, is_stuck=True, unsafe_for_writes=True),
    "content_surplus": Rule(sort_rank=11, is_stuck=True, unsafe_for_writes=True),
    "content_stale": Rule(sort_rank=12, is_stuck=True, unsafe_for_writes=True),
    "filled_by_snapshot": Rule(sort_rank=13, is_stuck=True, unsafe_for_writes=True),
    "claim_unknown": Rule(sort_rank=14, is_stuck=True, unsafe_for_writes=True),
    "snapshot_unfinished": Rule(sort_rank=15, is_stuck=True),
    "member_leads": Rule(needs_intervention=True),
    "too_few_voters": Rule(needs_intervention=True),
    "quorum_stale": Rule(sort_rank=8, blocks_backup=True, is_transient=True),
    "raft_stopped": Rule(fixable_by_new_pod=True),
    "wrong_id": Rule(sort_rank=3, blocks_backup=True),
    "unknown_fact": Rule(silent_in_operations=("restore",)),
    "node_not_ready": Rule(sort_rank=16),
    "not_in_service": Rule(fixable_by_new_pod=True),
    "claim_shared": Rule(sort_rank=1),
    "claim_missing": Rule(unsafe_for_writes=True),
    "claim_pending": Rule(unsafe_for_writes=True, silent_in_operations=("restore",)),
    "claim_terminating": Rule(silent_in_operations=("restore",)),
    "volume_empty": Rule(sort_rank=5, is_stuck=True, unsafe_for_writes=True),
    "claim_lost": Rule(sort_rank=6, unsafe_for_writes=True),
    "free_space_unknown": Rule(unsafe_for_writes=True),
    "volume_full": Rule(unsafe_for_writes=True),
    "budget_exhausted": Rule(is_side_effect=True),
    "mover_killed": Rule(retry_in_new_pod=True),
    "mover_failed": Rule(retry_in_new_pod=True),
    "repository_missing": Rule(never_retry=True),
    "repository_locked": Rule(retry_in_new_pod=True),
    "repository_forbidden": Rule(never_retry=True),
    "repository_untrusted": Rule(never_retry=True),
    "manifest_damaged": Rule(manifest_untrusted=True),
    "manifest_unknown_schema": Rule(manifest_untrusted=True),
    "claim_size": Rule(fixed_by_expansion=True),
    "resize_pending": Rule(fixed_by_expansion=True, silent_in_operations=("expand",)),
    "resize_failed": Rule(fixed_by_expansion=True, silent_in_operations=("expand",)),
    "asleep": Rule(sort_rank=17, is_stuck=True, blocks_backup=True),
    "scale_unfinished": Rule(is_stuck=True, blocks_backup=True),
    "member_fenced": Rule(sort_rank=18, is_stuck=True),
    "woke_behind": Rule(needs_intervention=True),
    "lease_lost": Rule(control_lost=True),
    "abandoned": Rule(control_lost=True),
}
RULES: Mapping[str, Rule] = {
    code: _SPECIAL_RULES.get(code, DEFAULT_RULE)._replace(hint=hint) for code, hint in HINT_BY_CODE.items()
}


def get_rule(code: str) -> Rule:
    """Return the rule for a reason code, or a rule with default values if the table has none."""
    return RULES.get(code, DEFAULT_RULE)


def get_hint(code: str, **values: object) -> str:
    """Return the hint for a reason code; empty for a code that this release does not have.

    :param values: the known values of placeholders, such as ``ordinal=2`` for ORDINAL. None means unknown.
    """
    known = {name.upper(): shlex.quote(str(value)) for name, value in values.items() if value is not None}
    return re.sub(r"\b[A-Z_]+\b", lambda word: known.get(word[0], word[0]), get_rule(code).hint)
