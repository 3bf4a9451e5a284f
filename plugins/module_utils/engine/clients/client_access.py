# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Blocks and unblocks clients by patching the NetworkPolicy of the members. Pure."""

from __future__ import annotations

import json
from collections.abc import Sequence

from ...base.aliases import Object
from ...base.untrusted import parse_record
from ...cluster.names import KEY_PREFIX
from ...k8s.api_server_peers import (
    ApiServerSource,
    build_api_server_policy_peers,
    find_api_server_policy_peers,
)
from ...records.annotations import SavedIngress
from ...records.names import RESTORE_LABEL

# Stores the original ingress rules on the NetworkPolicy while clients are blocked.
ORIGINAL_INGRESS_ANNOTATION = f"{KEY_PREFIX}ingress"


def build_patch_to_block_clients(
    policy: Object, backup_id: str, api_server_cidrs: Sequence[ApiServerSource] = ()
) -> Object:
    """Return a NetworkPolicy patch that blocks all clients of the cluster.

    The patched policy admits only the members themselves and the API server's proxy. The patch saves the
    original ingress rules in an annotation.

    :param backup_id: the value of the annotation that marks the policy as blocking clients.
    :param api_server_cidrs: the addresses that the proxy connects from, if they are known.
    """
    member_peer = {"podSelector": policy["spec"].get("podSelector", {})}
    listed_api_peers = find_api_server_policy_peers(policy, api_server_cidrs)
    # The policy does not list an API server that is new, or the API server of a cloned cluster.
    unlisted_api_peers = [
        peer for peer in build_api_server_policy_peers(api_server_cidrs) if peer not in listed_api_peers
    ]
    rules = []
    for rule in policy["spec"].get("ingress") or []:
        # A rule without sources admits all traffic, so drop a rule that has no sources left.
        sources = rule.get("from") or [member_peer, *listed_api_peers]
        allowed_sources = [
            source for source in sources if source in listed_api_peers or source == member_peer
        ] + unlisted_api_peers
        if allowed_sources:
            rules.append({**rule, "from": allowed_sources})

    original_ingress = json.dumps(policy["spec"].get("ingress"))
    return {
        "metadata": {
            "annotations": {RESTORE_LABEL: backup_id, ORIGINAL_INGRESS_ANNOTATION: original_ingress}
        },
        "spec": {"ingress": rules or [{"from": [member_peer]}]},
    }


def build_patch_to_admit(policy: Object, selector: Object) -> Object:
    """Return a patch that makes an exception for some pods in a NetworkPolicy that blocks clients."""
    rule = {"from": [{"podSelector": selector}]}
    others = [each for each in policy["spec"]["ingress"] if each != rule]
    return {"metadata": {}, "spec": {"ingress": [*others, rule]}}


def build_patch_to_unblock_clients(policy: Object, original_policy: Object) -> Object:
    """Return a NetworkPolicy patch that lets clients connect again.

    The patch restores the ingress rules from the policy's own annotation. A restore also saves the policy in
    its journal (a ConfigMap), but the annotation takes priority. Otherwise a user who can only edit the
    journal could open the policy to other clients.

    :param original_policy: the journal's copy of the policy. It is used only if the annotation was
        overwritten or is missing. Earlier releases did not write the annotation.
    """
    try:
        ingress = parse_record(
            SavedIngress, policy["metadata"]["annotations"].get(ORIGINAL_INGRESS_ANNOTATION)
        )
    except ValueError:
        ingress = (original_policy.get("spec") or {}).get("ingress")
    return {
        "metadata": {"annotations": {RESTORE_LABEL: None, ORIGINAL_INGRESS_ANNOTATION: None}},
        "spec": {"ingress": ingress},
    }


def is_blocking_clients(policy: Object) -> bool:
    """Return whether the NetworkPolicy is currently patched to block clients."""
    return RESTORE_LABEL in policy["metadata"].get("annotations", {})
