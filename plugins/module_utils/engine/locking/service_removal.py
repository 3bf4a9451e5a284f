# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a member's pod out of the member's Service as soon as the pod is terminating.

A broker reconnects the moment that a member exits. If the Service still leads to the old pod, nothing answers
and the broker waits for 30 seconds. A Service without endpoints refuses, and the broker tries again.

The pod's preStop handler keeps the member running until the removal has taken effect. Only terminating pods
are changed, so a killed run cannot leave a member cut off.

Kubernetes itself removes the pod too late. With ``publishNotReadyAddresses``, the endpoint stays ready until
the pod's network is gone. Without that field, kube-proxy falls back to a terminating pod if no other exists.
"""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator

from ...base.aliases import Log, Object
from ...base.errors import Forbidden, PcError
from ...base.run_guard import cleaning_up
from ...cluster import member_addresses, views
from ...cluster.health.findings import list_client_stall_warnings
from ...cluster.model import Observation
from ...cluster.names import POD_INDEX_LABEL
from ...k8s.client import Kube
from ..context import ModuleContext

WATCH_SECONDS = 10.0
RETRY_SECONDS = 0.2


def forecast_client_stall(ctx: ModuleContext, observation: Observation) -> str:
    """Return why and for how long this run's restarts can stall MQTT clients; empty if they will not."""
    if warnings := list_client_stall_warnings(observation, ctx.profile):
        return f"{warnings[0].message} See docs/docsite/rst/architecture.rst."
    return ""


@contextlib.contextmanager
def remove_terminating_pods_from_services(ctx: ModuleContext) -> Iterator[None]:
    """Watch the members' pods in a thread during a ``with`` block, if the members have their own Services.

    The thread covers every way in which an operation stops a member: a deletion, a partition or a scale-in.
    """
    stopped = threading.Event()
    if statefulset := _read_statefulset_with_member_services(ctx):
        arguments = (ctx.create_api_client(), statefulset, stopped, ctx.progress.log)
        threading.Thread(target=_watch_pods, args=arguments, daemon=True).start()
    try:
        yield
    finally:
        stopped.set()


def _read_statefulset_with_member_services(ctx: ModuleContext) -> Object | None:
    if not ctx.profile.advertised_address_key:
        return None
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    slices = ctx.kube.list_objects("EndpointSlice", ctx.namespace).items
    return (
        statefulset
        if member_addresses.parse_statefulset_addresses(slices, statefulset).uses_services
        else None
    )


@cleaning_up()  # the watch only completes a stop that is in progress
def _watch_pods(kube: Kube, statefulset: Object, stopped: threading.Event, log: Log) -> None:
    namespace = statefulset["metadata"]["namespace"]
    with contextlib.closing(kube):
        while not stopped.is_set():
            try:
                pods = kube.list_objects("Pod", namespace)
                for pod in views.find_owned_pods(pods.items, statefulset).values():
                    _remove_from_service_if_terminating(kube, pod["metadata"])
                kube.wait_for_change("Pod", namespace, pods.resource_version, WATCH_SECONDS)
            except Forbidden as error:  # the account of a cold backup may not patch pods
                log(
                    "warning: restart_stalls_clients: A stopping member stays in its Service, so each"
                    f" restart can stall MQTT clients. {error}"
                )
                return
            except PcError:  # the pod is already gone, or the operation itself reports the API's failure
                stopped.wait(RETRY_SECONDS)


def _remove_from_service_if_terminating(kube: Kube, metadata: Object) -> None:
    if "deletionTimestamp" in metadata and POD_INDEX_LABEL in metadata.get("labels", {}):
        patch = {"metadata": {"uid": metadata["uid"], "labels": {POD_INDEX_LABEL: None}}}
        kube.merge_patch("Pod", metadata["namespace"], metadata["name"], patch)
