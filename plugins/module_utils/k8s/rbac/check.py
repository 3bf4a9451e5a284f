# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The permission check: asks the API server what the account may do, and names all that is missing.

One SelfSubjectRulesReview lists the RBAC rules of a whole namespace. That list can be incomplete, because
other authorizers (EKS access entries, GKE's IAM, Azure RBAC) list nothing. So a permission counts as missing
only if a SelfSubjectAccessReview denies it too.
"""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor

from ...base.aliases import Object
from ...base.errors import Forbidden, InvalidObject
from ..client import Kube
from .model import BACKUP, ROLES, Need, Permission, Target

PARALLEL_REVIEWS = 8
# A rules review needs a namespace. No namespace has this name, so the review lists only cluster-wide rules.
NO_NAMESPACE = "no.namespace"


def require_permissions(kube: Kube, target: Target, needs: Sequence[Need]) -> None:
    """Raise Forbidden unless the account has every permission of the needs that are certain.

    The error names every missing permission, also of the possible needs, and the file that grants them all.
    """
    missing = find_missing_permissions(kube, target, [need for need in needs if need.is_certain])
    if not missing:
        return
    sentences = [f"{_describe_account(kube)} is missing permissions.", *_describe(missing)]
    possible = find_missing_permissions(kube, target, [need for need in needs if not need.is_certain])
    if possible := {each: need for each, need in possible.items() if each not in missing}:
        sentences += ["Depending on the cluster's state, the playbook needs more.", *_describe(possible)]
    raise Forbidden(" ".join(sentences), _build_hint(kube, target, missing, possible.values()))


def find_missing_permissions(kube: Kube, target: Target, needs: Iterable[Need]) -> dict[Permission, Need]:
    """Return each permission that the API server denies, with the need of the lowest Role that has it."""
    need_by_permission: dict[Permission, Need] = {}
    for need in sorted(needs, key=lambda need: ROLES.index(need.role)):
        for rule in need.rules:
            for permission in rule.list_permissions(target):
                need_by_permission.setdefault(permission, need)

    namespaces = list({each.namespace for each in need_by_permission})
    with ThreadPoolExecutor(max_workers=PARALLEL_REVIEWS) as pool:
        rules = dict(zip(namespaces, pool.map(lambda each: _list_rules(kube, each), namespaces)))
        unlisted = [
            each for each in need_by_permission if not any(map(each.is_granted_by, rules[each.namespace]))
        ]
        # For an administrator of another authorizer, one review per namespace replaces all the others.
        wildcards = list({Permission("*", "*", "*", each.namespace) for each in unlisted})
        answers = pool.map(lambda each: _is_allowed(kube, each), wildcards)
        unrestricted = {each.namespace for each, is_allowed in zip(wildcards, answers) if is_allowed}
        doubtful = [each for each in unlisted if each.namespace not in unrestricted]
        answers = pool.map(lambda each: _is_allowed(kube, each), doubtful)
        return {each: need_by_permission[each] for each, answer in zip(doubtful, answers) if answer is False}


def _list_rules(kube: Kube, namespace: str) -> list[Object]:
    """Return the account's rules in a namespace or at the cluster scope; none if they cannot be listed."""
    with contextlib.suppress(Forbidden, InvalidObject):
        return kube.list_rules(namespace or NO_NAMESPACE)
    return []


def _is_allowed(kube: Kube, permission: Permission) -> bool | None:
    """Return whether the API server allows the request; None if a gateway or an authorizer gives no answer.

    A run goes on without an answer. Each request is still authorized, and a denied request ends the run.
    """
    verb, resource, group, namespace, name = permission
    with contextlib.suppress(Forbidden, InvalidObject):
        return kube.is_allowed(verb, group, resource, namespace, name)
    return None


def _describe_account(kube: Kube) -> str:
    with contextlib.suppress(Forbidden, InvalidObject):  # needs Kubernetes 1.28 or newer
        return f'Account "{kube.read_username()}"'
    return "This account"


def _describe(permissions: Iterable[Permission]) -> list[str]:
    """Return a sentence for each namespace, such as "In namespace a: get, list pods; patch leases."."""
    verbs: dict[str, dict[str, list[str]]] = {}
    for each in permissions:
        resource = f"{each.resource} named {each.name}" if each.name else each.resource
        verbs.setdefault(each.namespace, {}).setdefault(resource, []).append(each.verb)
    return [
        (f"In namespace {namespace}: " if namespace else "At the cluster scope: ")
        + "; ".join(f"{', '.join(each)} {resource}" for resource, each in by_resource.items())
        + "."
        for namespace, by_resource in verbs.items()
    ]


def _build_hint(
    kube: Kube, target: Target, missing: Mapping[Permission, Need], possible: Iterable[Need]
) -> str:
    role = max((need.role for need in missing.values()), key=ROLES.index)
    namespaces = sorted(
        {each.namespace for each in missing} & {target.namespace, target.drill_namespace} - {""}
    )
    sentences = [
        f"Namespace {each} does not exist, so it has no Roles. Correct its name, or create it."
        for each in namespaces
        if _is_namespace_missing(kube, each)
    ]
    sentences.append(
        f"Apply docs/permissions/{role}.yml, and bind its roles to this account as the file's comment says."
    )
    if (highest := max((role, *(need.role for need in possible)), key=ROLES.index)) != role:
        sentences.append(f"If the playbook needs more, docs/permissions/{highest}.yml grants that.")
    if role == BACKUP:
        sentences.append("For a scheduled Job, run the ``schedule`` playbook again.")
    return " ".join(
        [*sentences, *dict.fromkeys(filter(None, (need.alternative for need in missing.values())))]
    )


def _is_namespace_missing(kube: Kube, namespace: str) -> bool:
    with contextlib.suppress(Forbidden):
        return kube.get("Namespace", namespace) is None
    return False
