# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for the pods of a StatefulSet that was scaled to zero or deleted."""

from __future__ import annotations

from ...base.aliases import Object
from ...base.errors import TimedOut
from ...base.wait import Waiter, describe_wait
from ...cluster import views
from ...k8s.client import Kube

POLL_SECONDS = 0.5


def wait_until_pods_are_gone(kube: Kube, statefulset: Object, waiter: Waiter) -> None:
    """Wait until the StatefulSet has no pod."""
    metadata = statefulset["metadata"]
    text = f"A pod of StatefulSet {metadata['name']} has not terminated."
    for _attempt in waiter.poll(POLL_SECONDS):
        describe_wait(text)
        pods = waiter.retry(lambda: kube.list_objects("Pod", metadata["namespace"]).items)
        if not views.find_owned_pods(pods, statefulset):
            return
    raise TimedOut(text, "Check the pod's node, then run the playbook again.")
