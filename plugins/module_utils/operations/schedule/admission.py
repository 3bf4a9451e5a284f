# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The admission policies that keep an account away from other teams' volumes and snapshots. Pure.

RBAC cannot limit a permission on PersistentVolumes or VolumeSnapshotContents to one namespace's objects.
``make reference`` writes ``docs/permissions/fence.yml`` from this file.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from ...base.aliases import Object
from ...k8s.rbac.table import SNAPSHOTS

API_VERSION = "admissionregistration.k8s.io/v1"
POLICY_KIND, BINDING_KIND = "ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"
KINDS = (BINDING_KIND, POLICY_KIND)  # in the order of deletion
DENIAL = "this account may write only to its own namespaces"
PROBE_ANSWER = "the admission policy of the scheduled Jobs is in force"
# A volume belongs to its PVC's namespace, and a snapshot content to its VolumeSnapshot's.
AFFECTED_NAMESPACES = (
    "request.resource.resource == 'persistentvolumes'"
    " ? variables.versions.map(each, each.?spec.?claimRef.?namespace.orValue('(none)'))"
    " : request.resource.resource == 'volumesnapshotcontents'"
    " ? variables.versions.map(each, each.?spec.?volumeSnapshotRef.?namespace.orValue('(none)'))"
    " : request.resource.resource == 'namespaces' ? [request.name]"
    " : has(request.namespace) && request.namespace != '' ? [request.namespace] : []"
)


def get_policy_name(namespace: str, cluster_name: str) -> str:
    """Return the name of the scheduled Jobs' policy and of its binding."""
    return f"placement-center-schedule.{namespace}.{cluster_name}"


def build_probe(namespace: str, cluster_name: str) -> Object:
    """Return an object whose creation the scheduled Jobs' policy denies to every account.

    A dry run then shows whether the policy is in force, without the permission to impersonate a Job.
    """
    metadata = {"name": f"{cluster_name}-schedule-probe", "namespace": namespace}
    return {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata}


def build_schedule_specs(
    namespace: str, cluster_name: str, accounts: Iterable[str], namespaces: Sequence[str]
) -> dict[str, Object]:
    """Return the specs of the scheduled Jobs' policy and binding, by kind.

    :param accounts: the names of the ServiceAccounts to limit.
    :param namespaces: whose volumes and snapshots those accounts may change.
    """
    is_probe = "request.resource.resource == 'serviceaccounts'"
    users = [f"system:serviceaccount:{namespace}:{account}" for account in accounts]
    probe_name = build_probe(namespace, cluster_name)["metadata"]["name"]
    return _build_specs(
        get_policy_name(namespace, cluster_name),
        [
            _build_rule("", "persistentvolumes", "persistentvolumes/status"),
            _build_rule(SNAPSHOTS, "volumesnapshotcontents", "volumesnapshotcontents/status"),
            {**_build_rule("", "serviceaccounts"), "operations": ["CREATE"], "resourceNames": [probe_name]},
        ],
        f"{is_probe} ? request.namespace == '{namespace}' : request.userInfo.username in {users}",
        namespaces,
        "each in variables.allowed",
        {"expression": f"!({is_probe})", "message": PROBE_ANSWER},
    )


def build_operator_specs(name: str, users: Sequence[str], namespaces: Sequence[str]) -> dict[str, Object]:
    """Return the specs of a policy and binding that limit all writes of accounts that run the playbooks."""
    return _build_specs(
        name,
        [_build_rule("*", "*/*")],
        f"request.userInfo.username in {list(users)}",
        namespaces,
        "each in variables.allowed || each.matches('-b-[0-9]{8}-[0-9]{6}-[0-9a-f]{4}-drill$')",
        {
            "expression": "request.resource.resource != 'nodes' || !has(request.subResource)"
            " || request.subResource != 'proxy' || object.path in ['/stats/summary', '/configz']",
            "message": "this account may ask a kubelet only for its statistics and its configuration",
        },
    )


def _build_rule(group: str, *resources: str) -> Object:
    return {"apiGroups": [group], "apiVersions": ["*"], "operations": ["*"], "resources": list(resources)}


def _build_specs(
    name: str,
    rules: list[Object],
    condition: str,
    namespaces: Sequence[str],
    is_each_allowed: str,
    extra_validation: Object,
) -> dict[str, Object]:
    policy = {
        "failurePolicy": "Fail",
        "matchConstraints": {"resourceRules": rules},
        "matchConditions": [{"name": "accounts", "expression": condition}],
        "variables": [
            {"name": "allowed", "expression": str(list(namespaces))},
            {"name": "versions", "expression": "[oldObject, object].filter(each, each != null)"},
            {"name": "affected", "expression": AFFECTED_NAMESPACES},
        ],
        "validations": [
            {
                "expression": f"variables.affected.all(each, {is_each_allowed})",
                "messageExpression": f"'{DENIAL}, and this write affects ' + variables.affected.join(', ')",
            },
            extra_validation,
        ],
    }
    return {POLICY_KIND: policy, BINDING_KIND: {"policyName": name, "validationActions": ["Deny"]}}
