# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An admission policy that adds a sidecar to pods, as a service mesh does."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator

from tests.integration.support.cluster import kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.services.admission import mutate_new_pods

SIDECAR = (
    "Object{spec: Object.spec{containers: [Object.spec.containers{"
    'name: "mesh-proxy", image: "docker.io/robustmq-testbed/pause:1", imagePullPolicy: "IfNotPresent"}]}}'
)


@contextlib.contextmanager
def inject_sidecars(namespace: str, allows_opt_out: bool = False) -> Iterator[None]:
    """Add a container that never exits to the namespace's new pods during the block."""
    has_not_opted_out = {"key": "sidecar.istio.io/inject", "operator": "NotIn", "values": ["false"]}
    mutation = {"patchType": "ApplyConfiguration", "applyConfiguration": {"expression": SIDECAR}}
    probe = ("run", "probe", "--image=x", "--restart=Never", "--dry-run=server", "-o", "yaml")
    with mutate_new_pods(namespace, mutation, label_rules=[has_not_opted_out] if allows_opt_out else []):
        wait_until(lambda: "mesh-proxy" in kubectl(*probe, "-n", namespace), seconds=30)
        yield
