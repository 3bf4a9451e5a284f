# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An admission policy by which only some users may delete a cluster's set, its claims and its namespace."""

from __future__ import annotations

import json
import re
import typing as t

from ..aliases import Object
from ..cluster import names
from ..errors import Forbidden, Refused
from ..k8s.client import Kube

POLICY_KIND, BINDING_KIND = "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"
# They empty a namespace that somebody was allowed to delete. The garbage collector is none of them: by an
# owner anybody could have it delete a claim.
EXEMPT_CONTROLLER_USERS = (
    "system:kube-controller-manager",
    "system:serviceaccount:kube-system:namespace-controller",
)


def build_policy_name(namespace: str, name: str) -> str:
    """Of policy and binding, which have no namespace of their own."""
    return f"{name}.{namespace}.{names.KEY_PREFIX.rstrip('/')}"


def build_policy_and_binding(
    namespace: str, name: str, template: str, users: t.Iterable[str]
) -> list[Object]:
    """The policy and its binding. :param template: of the claims that hold the data."""
    own = build_policy_name(namespace, name)
    patterns = {
        "namespaces": re.escape(namespace),
        "statefulsets": re.escape(name),
        "persistentvolumeclaims": re.escape(f"{template}-{name}-") + "[0-9]+",
    }
    # The request has no name where all of a kind are deleted at once.
    ours = f"oldObject.metadata.name.matches('^' + {json.dumps(patterns)}[request.resource.resource] + '$')"
    allowed = json.dumps(sorted({*users, *EXEMPT_CONTROLLER_USERS}))
    deletions = {
        "apiGroups": ["", "apps"],
        "apiVersions": ["*"],
        "operations": ["DELETE"],
        "resources": list(patterns),
    }
    way_out = f"use the playbook destroy, or lift that: kubectl delete validatingadmissionpolicybinding {own}"
    named = "each == request.userInfo.username || each in request.userInfo.groups"

    policy = {
        "matchConstraints": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
            "resourceRules": [deletions],
        },
        "matchConditions": [
            {"name": "ours", "expression": ours},
            {"name": "not-begun", "expression": "!has(oldObject.metadata.deletionTimestamp)"},
        ],
        "validations": [
            {
                "expression": f"{allowed}.exists(each, {named})",
                "message": f"{name} is protected from all but pc_protect_users: {way_out}",
                "reason": "Forbidden",
            }
        ],
    }
    specs = {POLICY_KIND: policy, BINDING_KIND: {"policyName": own, "validationActions": ["Deny"]}}
    return [
        {
            "apiVersion": "admissionregistration.k8s.io/v1",
            "kind": kind,
            "metadata": {"name": own},
            "spec": spec,
        }
        for kind, spec in specs.items()
    ]


def require_policy_api(kube: Kube, name: str) -> None:
    """:raises Refused: the API server has no ValidatingAdmissionPolicy."""
    if not kube.has_kind(POLICY_KIND):
        raise Refused(
            "kubernetes_too_old",
            f"Cannot protect {name} from deletion: the API server does not offer {POLICY_KIND} in"
            " admissionregistration.k8s.io/v1.",
            "Upgrade Kubernetes to 1.30 or later, or deploy without protection: ``pc_protect=false``.",
        )


def apply_changed_objects(kube: Kube, wanted: t.Iterable[Object], dry_run: bool) -> list[Object]:
    """Write those that differ, after all were rehearsed; returns them."""
    differing = []
    for each in wanted:
        live = kube.get(each["kind"], each["metadata"]["name"])
        would_be = kube.apply(each, dry_run=True)
        if live is None:
            differing.append(each)
        elif live["spec"] != would_be["spec"]:
            version = {"resourceVersion": live["metadata"]["resourceVersion"]}
            differing.append({**each, "metadata": each["metadata"] | version})

    for each in () if dry_run else differing:
        kube.apply(each)
    return differing


def find_policy_objects(kube: Kube, namespace: str, name: str) -> list[Object]:
    """What is there of it, in the order in which it goes. :raises Forbidden: that may not be read."""
    return list(
        filter(
            None, (kube.get(kind, build_policy_name(namespace, name)) for kind in (BINDING_KIND, POLICY_KIND))
        )
    )


def find_policy_objects_if_permitted(kube: Kube, namespace: str, name: str) -> list[Object]:
    """The same; nothing for an account that has nothing to do with policies."""
    try:
        return find_policy_objects(kube, namespace, name)
    except Forbidden:
        return []
