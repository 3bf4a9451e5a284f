# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change or reject the pods and NetworkPolicies of a namespace with admission policies."""

from __future__ import annotations

import contextlib
import json
import uuid
from collections.abc import Iterator, Sequence

from tests.integration.support.cluster import Object, kubectl

GROUP = "admissionregistration.k8s.io"


def build_json_patch(patches: str) -> Object:
    """Return the mutation for a comma-separated list of CEL ``JSONPatch`` objects."""
    return {"patchType": "JSONPatch", "jsonPatch": {"expression": f"[{patches}]"}}


@contextlib.contextmanager
def mutate_new_pods(
    namespace: str, mutation: Object, condition: str = "true", label_rules: Sequence[Object] = ()
) -> Iterator[None]:
    """Apply the mutation during the block. Its effect is delayed, so wait until a dry run shows it."""
    policy = {
        "reinvocationPolicy": "Never",
        "matchConstraints": {
            **_match_pods(namespace, "CREATE", "pods"),
            "objectSelector": {"matchExpressions": list(label_rules)},
        },
        "matchConditions": [{"name": "condition", "expression": condition}],
        "mutations": [mutation],
    }
    with _apply_mutating_policy(namespace, policy):
        yield


@contextlib.contextmanager
def keep_deleted_network_policies(namespace: str, name_suffix: str) -> Iterator[None]:
    """Give new NetworkPolicies with such a name a finalizer, so that they stay in effect when deleted."""
    rule = {
        "apiGroups": ["networking.k8s.io"],
        "apiVersions": ["v1"],
        "operations": ["CREATE"],
        "resources": ["networkpolicies"],
    }
    policy = {
        "reinvocationPolicy": "Never",
        "matchConstraints": {**_match_pods(namespace, "CREATE", "pods"), "resourceRules": [rule]},
        "matchConditions": [
            {"name": "name", "expression": f"object.metadata.name.endsWith('{name_suffix}')"}
        ],
        "mutations": [
            build_json_patch(
                'JSONPatch{op: "add", path: "/metadata/finalizers", value: ["test.example/kept"]}'
            )
        ],
    }
    with _apply_mutating_policy(namespace, policy):
        yield


@contextlib.contextmanager
def _apply_mutating_policy(namespace: str, policy: Object) -> Iterator[None]:
    version = "v1" if "MutatingAdmissionPolicy" in kubectl("get", "--raw", f"/apis/{GROUP}/v1") else "v1beta1"
    with _apply_policy(namespace, "MutatingAdmissionPolicy", version, policy, {}):
        yield


@contextlib.contextmanager
def reject_pods(
    namespace: str, condition: str, operation: str = "CREATE", resource: str = "pods"
) -> Iterator[None]:
    """Reject the requests that meet the CEL condition during the block. The effect starts within a second."""
    policy = {
        "matchConstraints": _match_pods(namespace, operation, resource),
        "validations": [{"expression": f"!({condition})", "message": "rejected by a test"}],
    }
    with _apply_policy(namespace, "ValidatingAdmissionPolicy", "v1", policy, {"validationActions": ["Deny"]}):
        yield


def _match_pods(namespace: str, operation: str, resource: str) -> Object:
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": [operation], "resources": [resource]}
    return {
        "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
        "resourceRules": [rule],
    }


@contextlib.contextmanager
def _apply_policy(namespace: str, kind: str, version: str, policy: Object, binding: Object) -> Iterator[None]:
    name = f"{namespace}-{uuid.uuid4().hex[:6]}"
    specs = {kind: {"failurePolicy": "Fail", **policy}, f"{kind}Binding": {"policyName": name, **binding}}
    try:
        for each, spec in specs.items():
            obj = {"apiVersion": f"{GROUP}/{version}", "kind": each, "metadata": {"name": name}, "spec": spec}
            kubectl("create", "-f", "-", text=json.dumps(obj))
        yield
    finally:
        kubectl("delete", ",".join(reversed(specs)), name, "--ignore-not-found")
