# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the managed broker's volume, which has messages but no raft data."""

from __future__ import annotations

from dataclasses import dataclass, replace

from ..aliases import Object
from ..cluster import broker_names, views
from ..cluster.broker_names import BROKER_ID, CONTAINER, BrokerSettings
from ..cluster.managed_broker import find_managed_broker, find_name_of_lost_broker, read_settings
from ..cluster.model import Member, Pvc, Reason
from ..copies import commit_index
from ..errors import end_sentence
from .steps import BackupRun, CopyContext
from .volume import VolumeCopy


@dataclass(kw_only=True)
class BrokerVolumeCopy(VolumeCopy):
    """The copy of the broker's volume, and the settings with which a restore recreates the broker."""

    settings: BrokerSettings
    pvc: Pvc

    @property
    def is_required_for_backup(self) -> bool:
        """Return False for a broker that is down, whose volume must not block the members' backups."""
        return super().is_required_for_backup and bool(self.member.pod and self.member.pod.ready)

    def _find_pvc(self) -> Pvc:
        return self.pvc

    def _verify_with_test_server(self, pvc: str, main_copy: CopyContext, statefulset: Object) -> None:
        """Open the copy's database with an isolated member. A broker would not start without the members."""
        run, groups = self.run, commit_index.describe_raft_groups(*main_copy.state_before)
        observer = run.raft_monitor.observer
        outcome = run.verifier.inspect_copy(
            statefulset, observer.profile.first_ordinal, pvc, run.ref.object_name("open"), groups
        )
        if isinstance(outcome, str):
            text = (
                f"Could not start a test server on the copy of the broker's volume: {end_sentence(outcome)}"
            )
            run.warnings.append(Reason("not_opened", text))
        else:
            self.raft_state = {}
            run.log("a test server opened the copy")


def plan_broker_copy(run: BackupRun, any_member: Member) -> tuple[BrokerVolumeCopy | None, str]:
    """Return the copy to make, or else why the backup must omit the broker's volume.

    Both values are empty only if the cluster has no managed broker.
    """
    namespace = run.store.namespace
    broker = find_managed_broker(run.kube, namespace, run.store.name)
    if broker is None:
        name = find_name_of_lost_broker(run.kube, namespace, run.store.name)
        return None, f"StatefulSet {name} is missing, or this account may not read it." if name else ""
    pvc_name = broker_names.get_pvc_name(broker.name)
    claim = run.kube.get("PersistentVolumeClaim", pvc_name, namespace)
    if claim is None:
        return None, f"PVC {pvc_name} is missing."
    if loss := broker.explain_lost_volume(claim):
        return None, f"{loss}."
    pvc, pod = (
        views.parse_pvc(claim, BROKER_ID),
        views.parse_pod(broker.pod, CONTAINER) if broker.pod else None,
    )
    node = replace(any_member, ordinal=BROKER_ID, id=BROKER_ID, pod=pod, pvc=pvc, raft=None)
    if not commit_index.has_usable_pvc(node):
        return None, f"PVC {pvc_name} is {'Terminating' if pvc.terminating else 'not bound'}."
    broker_run = replace(
        run,
        name_suffix="-b",
        # No raft index would show that the copy misses unsynced messages.
        disk_sync_seconds=run.options.max_unsynced_seconds(run.raft_monitor.observer.profile),
    )
    source = "snapshot" if run.options.source == "snapshot" else "live"
    copy = BrokerVolumeCopy(
        broker_run,
        node,
        source,
        None,
        is_main=False,
        settings=read_settings(run.kube, namespace, broker.name),
        pvc=pvc,
    )
    return copy, ""
