# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Change the new pods of a namespace with a MutatingAdmissionPolicy."""

from __future__ import annotations

import contextlib
import json
import typing as t
import uuid

from tests.integration.support.cluster import Object, kubectl

GROUP = "admissionregistration.k8s.io"


def build_json_patch(patches: str) -> Object:
    """Return the mutation for a comma-separated list of CEL ``JSONPatch`` objects."""
    return {"patchType": "JSONPatch", "jsonPatch": {"expression": f"[{patches}]"}}


@contextlib.contextmanager
def mutate_new_pods(
    namespace: str, mutation: Object, condition: str = "true", label_rules: t.Sequence[Object] = ()
) -> t.Iterator[None]:
    """Apply the mutation during the block. Its effect is delayed, so wait until a dry run shows it."""
    name = f"{namespace}-{uuid.uuid4().hex[:6]}"
    pods = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
    policy = {
        "failurePolicy": "Fail",
        "reinvocationPolicy": "Never",
        "matchConstraints": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
            "objectSelector": {"matchExpressions": list(label_rules)},
            "resourceRules": [pods],
        },
        "matchConditions": [{"name": "condition", "expression": condition}],
        "mutations": [mutation],
    }
    specs = {"MutatingAdmissionPolicy": policy, "MutatingAdmissionPolicyBinding": {"policyName": name}}
    version = "v1" if "MutatingAdmissionPolicy" in kubectl("get", "--raw", f"/apis/{GROUP}/v1") else "v1beta1"
    try:
        for kind, spec in specs.items():
            obj = {"apiVersion": f"{GROUP}/{version}", "kind": kind, "metadata": {"name": name}, "spec": spec}
            kubectl("create", "-f", "-", text=json.dumps(obj))
        yield
    finally:
        kubectl("delete", ",".join(reversed(specs)), name, "--ignore-not-found")
