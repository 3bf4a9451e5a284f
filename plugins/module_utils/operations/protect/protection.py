# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The admission policy that lets only chosen users delete a cluster's StatefulSet, PVCs and namespace."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable

from ...base.aliases import Object
from ...base.errors import Forbidden, Refused
from ...cluster import names
from ...cluster.broker.broker_names import BROKER_LABEL
from ...k8s.client import Kube

POLICY_KIND, BINDING_KIND = "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"
# These controllers empty a namespace after an allowed user has deleted it. The garbage collector is not
# exempt, because any user could make it delete a PVC by adding an owner reference.
EXEMPT_CONTROLLER_USERS = (
    "system:kube-controller-manager",
    "system:serviceaccount:kube-system:namespace-controller",
)


def build_policy_name(namespace: str, cluster_name: str) -> str:
    """Return the name of the admission policy and of its binding.

    The name includes the namespace, because both objects are cluster-scoped.
    """
    return f"{cluster_name}.{namespace}.{names.KEY_PREFIX.rstrip('/')}"


def build_policy_and_binding(
    namespace: str, cluster_name: str, pvc_template_name: str, allowed_users: Iterable[str]
) -> list[Object]:
    """Return the ValidatingAdmissionPolicy and its binding.

    :param pvc_template_name: the volumeClaimTemplate whose PVCs store the members' data.
    :param allowed_users: the users and groups that may delete the protected objects.
    """
    policy_name = build_policy_name(namespace, cluster_name)
    name_patterns = {
        "namespaces": re.escape(namespace),
        "statefulsets": re.escape(cluster_name),
        "persistentvolumeclaims": re.escape(f"{pvc_template_name}-{cluster_name}-") + "[0-9]+",
    }
    # Match on oldObject, because the request has no name when a whole collection is deleted.
    is_protected_expression = (
        f"oldObject.metadata.name.matches('^' + {json.dumps(name_patterns)}[request.resource.resource] + '$')"
        f" || (has(oldObject.metadata.labels) && '{BROKER_LABEL}' in oldObject.metadata.labels"
        f" && oldObject.metadata.labels['{BROKER_LABEL}'] == {json.dumps(cluster_name)})"
    )
    allowed_users_json = json.dumps(sorted({*allowed_users, *EXEMPT_CONTROLLER_USERS}))
    delete_rule = {
        "apiGroups": ["", "apps"],
        "apiVersions": ["*"],
        "operations": ["DELETE"],
        "resources": list(name_patterns),
    }
    hint = (
        "Use the destroy playbook, or remove the protection with: kubectl delete"
        f" validatingadmissionpolicybinding {policy_name}"
    )
    is_requester_expression = "each == request.userInfo.username || each in request.userInfo.groups"

    policy_spec = {
        "matchConstraints": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
            "resourceRules": [delete_rule],
        },
        "matchConditions": [
            {"name": "ours", "expression": is_protected_expression},
            {"name": "not-begun", "expression": "!has(oldObject.metadata.deletionTimestamp)"},
        ],
        "validations": [
            {
                "expression": f"{allowed_users_json}.exists(each, {is_requester_expression})",
                "message": (
                    f"{cluster_name} is protected: only the users in pc_protect_users may delete it. {hint}"
                ),
                "reason": "Forbidden",
            }
        ],
    }
    specs_by_kind = {
        POLICY_KIND: policy_spec,
        BINDING_KIND: {"policyName": policy_name, "validationActions": ["Deny"]},
    }
    return [
        {
            "apiVersion": "admissionregistration.k8s.io/v1",
            "kind": kind,
            "metadata": {"name": policy_name},
            "spec": spec,
        }
        for kind, spec in specs_by_kind.items()
    ]


def require_admission_policy_api(kube: Kube, cluster_name: str) -> None:
    """Check that the API server supports ValidatingAdmissionPolicy.

    :raises Refused: the API server does not offer that kind.
    """
    if not kube.is_kind_served(POLICY_KIND):
        raise Refused(
            "kubernetes_too_old",
            f"Cannot protect {cluster_name} from deletion: the API server does not offer {POLICY_KIND} in"
            " admissionregistration.k8s.io/v1.",
            "Upgrade Kubernetes to 1.30 or later, or deploy without protection: ``pc_protect=false``.",
        )


def list_changed_objects(kube: Kube, desired_objects: Iterable[Object]) -> list[Object]:
    """Return the objects that are missing or have a different spec. Each passes a server-side dry run."""
    changed_objects = []
    for desired in desired_objects:
        existing = kube.get(desired["kind"], desired["metadata"]["name"])
        dry_run_result = kube.apply(desired, dry_run=True)
        if existing is None:
            changed_objects.append(desired)
        elif existing["spec"] != dry_run_result["spec"]:
            precondition = {"resourceVersion": existing["metadata"]["resourceVersion"]}
            changed_objects.append({**desired, "metadata": desired["metadata"] | precondition})

    return changed_objects


def find_policy_and_binding(kube: Kube, namespace: str, cluster_name: str) -> list[Object]:
    """Return the admission policy binding and the admission policy that protect the cluster from deletion.

    Objects that do not exist are left out. The binding comes first, because it must be deleted first.

    :raises Forbidden: the Kubernetes user is not allowed to read these objects.
    """
    return list(
        filter(
            None,
            (
                kube.get(kind, build_policy_name(namespace, cluster_name))
                for kind in (BINDING_KIND, POLICY_KIND)
            ),
        )
    )


def find_policy_and_binding_if_permitted(kube: Kube, namespace: str, cluster_name: str) -> list[Object]:
    """Return the admission policy binding and the admission policy that protect the cluster from deletion.

    Return an empty list if the Kubernetes user is not allowed to read them.
    """
    try:
        return find_policy_and_binding(kube, namespace, cluster_name)
    except Forbidden:
        return []
