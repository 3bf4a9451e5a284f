# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An admission policy that adds a sidecar to pods, as a service mesh does."""

from __future__ import annotations

import contextlib
import json
import typing as t

from tests.integration.support.cluster import kubectl
from tests.integration.support.eventually import wait_until

SIDECAR = (
    "Object{spec: Object.spec{containers: [Object.spec.containers{"
    'name: "mesh-proxy", image: "docker.io/robustmq-testbed/pause:1", imagePullPolicy: "IfNotPresent"}]}}'
)


@contextlib.contextmanager
def inject_sidecars(namespace: str, allows_opt_out: bool = False) -> t.Iterator[None]:
    """Add a container that never exits to the namespace's new pods during the block."""
    has_not_opted_out = {"key": "sidecar.istio.io/inject", "operator": "NotIn", "values": ["false"]}
    group = "admissionregistration.k8s.io/v1"
    name = f"sidecar-{namespace}"
    pods = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
    spec = {
        "failurePolicy": "Fail",
        "reinvocationPolicy": "Never",
        "matchConstraints": {
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": namespace}},
            "objectSelector": {"matchExpressions": [has_not_opted_out] if allows_opt_out else []},
            "resourceRules": [pods],
        },
        "mutations": [{"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": SIDECAR}}],
    }
    kinds = ("MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding")
    specs = (spec, {"policyName": name})
    for kind, each in zip(kinds, specs, strict=True):
        obj = {"apiVersion": group, "kind": kind, "metadata": {"name": name}, "spec": each}
        kubectl("apply", "-f", "-", text=json.dumps(obj))
    probe = ("run", "probe", "--image=x", "--restart=Never", "--dry-run=server", "-o", "yaml")
    try:
        wait_until(lambda: "mesh-proxy" in kubectl(*probe, "-n", namespace), seconds=30)
        yield
    finally:
        for kind in reversed(kinds):
            kubectl("delete", kind.lower(), name, "--ignore-not-found")
