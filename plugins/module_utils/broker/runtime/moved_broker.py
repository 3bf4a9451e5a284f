# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the mark that keeps a broker stopped after its cluster has moved to another Kubernetes cluster.

The mark is on the broker's PVC, because that outlives ``destroy`` and is in no backup.
"""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster.broker.broker_names import BROKER_LABEL, MOVED_ANNOTATION
from ...cluster.model import Reason
from ...k8s.client import Kube
from ...k8s.objects import get_annotations


def find_marked_pvc(kube: Kube, namespace: str, cluster_name: str) -> Object | None:
    """Return the broker's PVC if a move has stopped the broker; otherwise None."""
    pvcs = kube.list_objects("PersistentVolumeClaim", namespace, f"{BROKER_LABEL}={cluster_name}").items
    return next((pvc for pvc in pvcs if MOVED_ANNOTATION in get_annotations(pvc)), None)


def check_not_moved(kube: Kube, namespace: str, cluster_name: str) -> list[Reason]:
    """Return a problem if the broker must stay stopped."""
    if find_marked_pvc(kube, namespace, cluster_name) is None:
        return []
    text = (
        f"The broker of {namespace}/{cluster_name} was stopped for a move to another Kubernetes cluster. If"
        " that broker started, two brokers could accept messages."
    )
    return [Reason("broker_moved", text)]


def raise_if_moved(kube: Kube, namespace: str, cluster_name: str) -> None:
    """Raise Refused if the broker must stay stopped."""
    for reason in check_not_moved(kube, namespace, cluster_name):
        raise reason.to_error()
