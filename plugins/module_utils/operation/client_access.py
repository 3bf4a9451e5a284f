# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Blocks and unblocks clients by patching the NetworkPolicy of the members. Pure."""

from __future__ import annotations

import json
import typing as t

from ..aliases import Object
from ..cluster.names import KEY_PREFIX, RESTORE_LABEL
from ..k8s.api_server_peers import build_api_server_peers, find_api_server_peers
from ..untrusted import parse_json

ORIGINAL_INGRESS_ANNOTATION = f"{KEY_PREFIX}ingress"  # annotation of a narrowed network policy: as it was


def build_block_clients_patch(policy: Object, backup: str, servers: t.Sequence[str] = ()) -> Object:
    """The patch by which only peers and the API server's proxy still get in.

    :param servers: where that comes from, as far as it is known.
    """
    peers = {"podSelector": policy["spec"].get("podSelector", {})}
    asking = find_api_server_peers(policy, servers)
    unnamed = [
        each for each in build_api_server_peers(servers) if each not in asking
    ]  # one that is new, or a clone's
    rules = []
    for rule in policy["spec"].get("ingress") or []:
        # A rule without a source lets everybody in; one that is left with none has to go.
        sources = rule.get("from") or [peers, *asking]
        kept = [source for source in sources if source in asking or source == peers] + unnamed
        if kept:
            rules.append({**rule, "from": kept})

    before = json.dumps(policy["spec"].get("ingress"))
    return {
        "metadata": {"annotations": {RESTORE_LABEL: backup, ORIGINAL_INGRESS_ANNOTATION: before}},
        "spec": {"ingress": rules or [{"from": [peers]}]},
    }


def build_unblock_clients_patch(policy: Object, original: Object) -> Object:
    """The patch by which it is as it was, which the policy itself says: whoever may write a journal may not
    let anybody in.

    :param original: as the journal has it, for one that an earlier version has narrowed, or that somebody has
        written over.
    """
    try:
        ingress = parse_json(policy["metadata"]["annotations"].get(ORIGINAL_INGRESS_ANNOTATION))
    except ValueError:
        ingress = (original.get("spec") or {}).get("ingress")
    return {
        "metadata": {"annotations": {RESTORE_LABEL: None, ORIGINAL_INGRESS_ANNOTATION: None}},
        "spec": {"ingress": ingress},
    }


def is_blocking_clients(policy: Object) -> bool:
    """Is it the narrow one?"""
    return RESTORE_LABEL in policy["metadata"].get("annotations", {})
