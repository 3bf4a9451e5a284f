# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the managed broker's volume, which has messages but no raft data."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from ...base.aliases import Object
from ...base.errors import PcError, Refused, end_sentence
from ...cluster import names, views
from ...cluster.broker import broker_names
from ...cluster.broker.broker_names import BROKER_ID, CONTAINER, BrokerSettings
from ...cluster.broker.managed_broker import find_managed_broker, find_name_of_lost_broker, read_settings
from ...cluster.model import Member, Pvc, Reason
from ...cluster.nodes import spread
from ...cluster.nodes.scheduling import HOSTNAME_LABEL
from ...copies import commit_index, live_files
from ...k8s.objects import get_annotations
from ...server.protocol import MalformedReply
from ...server.shard_calls import read_shard_offsets
from ...server.shards import Shard
from .steps import BackupRun, CopyContext
from .volume import VolumeCopy

MAX_SAMPLED_SHARDS = 100  # each costs two requests, and a place in the manifest
SAMPLE_THREADS = 8


@dataclass(kw_only=True)
class BrokerVolumeCopy(VolumeCopy):
    """The copy of the broker's volume, and the settings with which a restore recreates the broker."""

    settings: BrokerSettings
    pvc: Pvc
    is_moved: bool = False  # a move has stopped the broker
    end_offsets: dict[Shard, int] = field(default_factory=dict)  # of some shards, from before the copy

    @property
    def is_serving(self) -> bool:
        """Return whether the broker was Ready when the backup started."""
        return bool(self.member.pod and self.member.pod.ready)

    @property
    def is_required_for_backup(self) -> bool:
        """Return False for a broker that is down, whose volume must not block the members' backups."""
        return super().is_required_for_backup and self.is_serving

    def build_anti_affinity(self) -> Object:
        """Return an affinity that prefers any node but the broker's."""
        selector = {"matchLabels": names.build_selector_labels(self.settings.name)}
        return spread.build_preferred_anti_affinity(selector, (HOSTNAME_LABEL,))

    def read_end_offsets(self, shards: Iterable[Shard]) -> None:
        """Remember where some topics end, which a restore test expects the copy to reach."""
        own = sorted(each for each in shards if each.leader == BROKER_ID and not each.in_memory)
        self.end_offsets = self._read_ends(own[:: len(own) // MAX_SAMPLED_SHARDS + 1]) or {}

    def _read_ends(self, shards: Sequence[Shard]) -> dict[Shard, int] | None:
        """Return the end of each shard that has messages; None if the broker cannot be asked."""
        observer, pod = self.run.raft_monitor.observer, self.member.pod
        if pod is None or not pod.ready:
            return None

        def read_end(shard: Shard) -> int:
            stored = read_shard_offsets(observer.kube, observer.namespace, pod.name, observer.profile, shard)
            return stored.end if stored else 0

        with contextlib.suppress(PcError, MalformedReply), ThreadPoolExecutor(SAMPLE_THREADS) as pool:
            return {shard: end for shard, end in zip(shards, pool.map(read_end, shards)) if end}
        return None

    def capture(self, attempt: int) -> None:
        """Copy the volume. A live copy is left to ``verify``, which may have to repeat it."""
        if self.source == "cold":  # the broker has no pod
            self._store_unused_pvc()
        elif self.source == "snapshot":
            super().capture(attempt)

    def verify(self, main_copy: CopyContext, statefulset: Object) -> None:
        """Store and verify the copy. A live copy that is not sound is made again."""
        verify = super().verify

        def copy_live_volume(attempt: int) -> None:
            self.run.name_suffix += "x" * (attempt > 1)  # the failed attempt's objects may still exist
            VolumeCopy.capture(self, attempt)
            verify(main_copy, statefulset)

        if self.source == "live":
            live_files.repeat_until_sound(copy_live_volume, self.run.log)
        else:
            verify(main_copy, statefulset)
        remaining = self._read_ends(list(self.end_offsets))  # a topic may have been deleted before the copy
        if remaining is not None:
            self.end_offsets = {shard: end for shard, end in self.end_offsets.items() if shard in remaining}

    def _find_pvc(self) -> Pvc:
        return self.pvc

    def _verify_with_test_server(self, pvc: str, main_copy: CopyContext, statefulset: Object) -> None:
        """Open the copy's database with an isolated member. A broker would not start without the members."""
        if self.source == "live":
            live_files.raise_if_reorganized(self._files_before, self.files)
        run, groups = self.run, commit_index.describe_raft_groups(*main_copy.state_before)
        observer = run.raft_monitor.observer
        outcome = run.verifier.inspect_copy(
            statefulset, observer.profile.first_ordinal, pvc, run.ref.object_name("open"), groups
        )
        if isinstance(outcome, str):
            text = (
                f"Could not start a test server on the copy of the broker's volume: {end_sentence(outcome)}"
            )
            if self.source == "live":
                raise Refused("not_opened", text)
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
        return None, f"StatefulSet {name} is missing." if name else ""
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
    source = "snapshot" if run.options.source == "snapshot" else "live" if pod else "cold"
    copy = BrokerVolumeCopy(
        broker_run,
        node,
        source,
        None,
        is_main=False,
        settings=read_settings(run.kube, namespace, broker.name),
        pvc=pvc,
        is_moved=pod is None and broker_names.MOVED_ANNOTATION in get_annotations(claim),
    )
    return copy, ""
