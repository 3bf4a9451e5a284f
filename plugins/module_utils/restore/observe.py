# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One look of a restore: journal, set, claims, volumes and, where they are asked, the members. No
decision.
"""

from __future__ import annotations

import time
import typing as t
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..backup import manifests
from ..cluster import evaluation as cluster_verdict
from ..cluster import names as cluster_names
from ..cluster import views
from ..cluster.model import Reason
from ..cluster.names import RESTORE_LABEL
from ..cluster.observe import Observer
from ..cluster.raft import HealthLimits
from ..errors import PcError, Refused
from ..k8s.client import Kube
from ..k8s.connections import MAX_POOL_CONNECTIONS
from ..operation import client_access
from ..server.calls import KeyValueClient, read_member_records
from ..server.protocol import MalformedReply
from ..volumes.model import parse_persistent_volume
from . import journal as restore_journal
from . import manifest_objects, objects, verify
from .first_members import have_first_members_caught_up
from .journal import Journal, JournalSigner, OriginalPvc
from .model import (
    POLICY_MISSING,
    POLICY_OPEN,
    POLICY_RESTRICTED,
    RestoreHistory,
    RestoreState,
    are_pvcs_bound_to,
)

TEST_WRITE_KEY = "placement-center-restore"  # the first write that restored members take
LISTED_KINDS = ("PersistentVolumeClaim", "PersistentVolume", "VolumeAttachment", "Pod")


@dataclass
class RawApiObjects:
    """The objects that a look stands on: what an action needs for its precondition. ``claims`` are all of the
    namespace, ``volumes`` all that there are.
    """

    journal_config_map: Object | None = None
    statefulset: Object | None = None
    pvcs: dict[str, Object] = field(default_factory=dict)
    volumes: dict[str, Object] = field(default_factory=dict)
    network_policies: dict[str, Object] = field(default_factory=dict)


@dataclass
class RestoreObserver:
    """Looks at one restore."""

    kube: Kube
    cluster_observer: Observer
    health_limits: HealthLimits
    kv_client: KeyValueClient
    manifest: Object
    signer: JournalSigner
    raw_objects: RawApiObjects = field(default_factory=RawApiObjects)
    _target_log_indexes: dict[str, int] = field(default_factory=dict)
    _test_write_value: str = ""

    def observe(self, memory: RestoreHistory | None = None) -> RestoreState:
        """One pass.

        :raises PcError: something could not be read; what is not known is never acted on.
        """
        kube = self.kube
        namespace = self.cluster_observer.namespace
        name = self.cluster_observer.name
        note_name = cluster_names.restore_config_map_name(name)

        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            note = pool.submit(kube.get, "ConfigMap", note_name, namespace)
            sts = pool.submit(kube.get, "StatefulSet", name, namespace)
            lists = {kind: pool.submit(kube.list_objects, kind, namespace) for kind in LISTED_KINDS}
            tools = [
                pool.submit(kube.list_objects, kind, namespace, RESTORE_LABEL)
                for kind in ("Job", "ConfigMap")
            ]
            asked = {
                each: pool.submit(kube.get, "NetworkPolicy", each, namespace) for each in (name, note_name)
            }

            found = {kind: each.result().items for kind, each in lists.items()}
            seen = RawApiObjects(note.result(), sts.result())
            seen.pvcs = {claim["metadata"]["name"]: claim for claim in found["PersistentVolumeClaim"]}
            seen.volumes = {volume["metadata"]["name"]: volume for volume in found["PersistentVolume"]}
            for each, answer in asked.items():
                policy = answer.result()
                if policy:
                    seen.network_policies[each] = policy
            self.raw_objects = seen
            made = [tool for kind in tools for tool in kind.result().items]

        journal = self.read_journal()
        owned = sorted(views.find_owned_pods(found["Pod"], seen.statefulset).items())
        pods = [views.parse_pod(pod, self.cluster_observer.profile.container_name) for _ordinal, pod in owned]
        look = RestoreState(
            time.time(),
            journal,
            views.parse_statefulset(seen.statefulset, self.cluster_observer.profile)
            if seen.statefulset
            else None,
            pod_names=tuple(pod.name for pod in pods),
            unready_pods=tuple(pod for pod in pods if not pod.ready and not pod.terminating),
            network_policy_state=self._classify_network_policy(journal),
            history=memory or RestoreHistory(),
        )
        return look if journal is None else self._add_storage_state(look, journal, found, made)

    def read_journal(self) -> Journal | None:
        """The journal as it was seen.

        :raises Refused: it is not to be believed.
        """
        if self.raw_objects.journal_config_map is None:
            return None
        journal = self.signer.read_and_verify(self.raw_objects.journal_config_map)
        live = self.raw_objects.statefulset
        if (
            live is not None
            and not journal.ended
            and cluster_names.find_data_pvc_template(live) != journal.template
        ):
            text = f"the journal of the restore names claims {journal.template}, which the set does not have"
            raise Refused("journal_foreign", text, restore_journal.FOREIGN_JOURNAL_HINT)
        return journal

    def build_initial_journal(self, wanted: Journal) -> Journal:
        """The journal of a restore that begins now; what stands in ``wanted`` about before is replaced by
        what is there.
        """
        old = {}
        for ordinal in wanted.ordinals:
            claim = self.raw_objects.pvcs.get(wanted.member_pvc_name(ordinal))
            if claim:
                old[ordinal] = OriginalPvc(
                    objects.summarize_pvc_for_journal(claim), self._find_bound_volume(claim)
                )

        live = self.raw_objects.statefulset
        before = live["spec"].get("replicas", 1) if live else None
        return replace(wanted, old=old, before=before, policy=self._find_original_network_policy(wanted))

    def list_missing_objects(self) -> tuple[str, ...]:
        """kind/name of objects that are to be made again."""
        gone = []
        for what in manifest_objects.list_required_objects(self.manifest, self.raw_objects.statefulset):
            kind, name = what.split("/", 1)
            if not self.kube.exists(kind, name, self.cluster_observer.namespace):
                gone.append(what)
        return tuple(gone)

    # Inside

    def _find_bound_volume(self, claim: Object) -> str:
        """The volume that a claim has. Whoever makes a claim may name any; the volume itself says whose it
        is.
        """
        name = str(claim["spec"].get("volumeName", ""))
        live = self.raw_objects.volumes.get(name)
        if live is None:
            return name
        meta = claim["metadata"]
        owner = live["spec"].get("claimRef") or {}
        mine = (owner.get("namespace"), owner.get("name")) == (self.cluster_observer.namespace, meta["name"])
        return name if mine else ""

    def _find_original_network_policy(self, journal: Journal) -> Object:
        """The network policy as it is when no restore is under way."""
        live = self.raw_objects.network_policies.get(journal.name)
        if live is not None and not client_access.is_blocking_clients(live):
            return {"spec": live["spec"]}

        if journal.policy or not self.manifest:
            return journal.policy
        wanted = manifest_objects.index_by_kind_and_name(self.manifest).get(f"NetworkPolicy/{journal.name}")
        return {"spec": wanted["spec"]} if wanted else {}

    def _classify_network_policy(self, journal: Journal | None) -> str:
        name = self.cluster_observer.name
        live = self.raw_objects.network_policies.get(name)
        if live is not None:
            return POLICY_RESTRICTED if client_access.is_blocking_clients(live) else POLICY_OPEN
        if cluster_names.restore_config_map_name(name) in self.raw_objects.network_policies:
            return POLICY_RESTRICTED
        return POLICY_MISSING if journal is not None and journal.policy else POLICY_OPEN

    def _add_storage_state(
        self, look: RestoreState, journal: Journal, found: t.Mapping[str, list[Object]], made: list[Object]
    ) -> RestoreState:
        """With claims, volumes and tools, as far as they are this restore's."""
        ordinals = {}
        for ordinal in journal.ordinals:
            ordinals[journal.member_pvc_name(ordinal)] = ordinal
            ordinals[journal.staging_pvc_name(ordinal)] = ordinal
        claims = {
            name: views.parse_pvc(claim, ordinals[name])
            for name, claim in self.raw_objects.pvcs.items()
            if name in ordinals
        }

        mine = {
            name: v
            for name, v in self.raw_objects.volumes.items()
            if restore_journal.is_cluster_volume(journal, v)
        }
        named = {*journal.new.values(), *(old.volume for old in journal.old.values())}

        mounted = {}
        for name, mounts in views.find_pvc_mounts(found["Pod"], self.raw_objects.statefulset).items():
            if name in ordinals:
                mounted[name] = tuple(mount.pod for mount in mounts)
        attachments = found["VolumeAttachment"]
        attached = {each["spec"]["source"].get("persistentVolumeName") for each in attachments}

        look = replace(
            look,
            pvcs=claims,
            volumes={name: parse_persistent_volume(live) for name, live in mine.items()},
            foreign_volumes=frozenset(named & self.raw_objects.volumes.keys() - mine.keys()),
            retained_volumes=frozenset(
                name for name, live in mine.items() if restore_journal.is_marked_retained(live)
            ),
            disposable_volumes=frozenset(
                name for name, v in mine.items() if restore_journal.is_disposable_volume(journal, v)
            ),
            pods_by_pvc=mounted,
            attached_volumes=frozenset(attached & mine.keys()),
            temporary_objects=_list_temporary_objects(made, journal),
            is_journal_current=self.build_initial_journal(journal) == journal,
        )
        return self._add_member_state(look, journal)

    def _add_member_state(self, look: RestoreState, journal: Journal) -> RestoreState:
        """With what the members say, where anybody waits for it."""
        copied = len(journal.new) == journal.replicas
        restored = bool(journal.new) and copied and are_pvcs_bound_to(look, journal, journal.new)

        if copied and self.manifest and not (journal.ended or journal.back):
            look = replace(look, missing_objects=self.list_missing_objects())
        if not restored:
            if look.pod_names and not journal.ended:
                seen = self.cluster_observer.observe()
                groups = cluster_verdict.evaluate_health(seen, self.health_limits).groups
                serving = any(g.writes_possible and len(g.voters) == journal.replicas for g in groups)
                look = replace(
                    look,
                    last_log_indexes=verify.read_highest_log_indexes(seen),
                    old_members_accept_writes=serving,
                )
            return look

        whole = look.sts is not None and look.sts.replicas == journal.replicas
        if journal.opened or journal.back:
            return look
        if whole:
            return replace(look, verification_failures=self._find_verification_failures(journal))
        if look.pod_names and manifests.read_layout(self.manifest).start_first:
            return replace(
                look,
                first_members_caught_up=have_first_members_caught_up(self.cluster_observer, self.manifest),
            )
        return look

    def _find_verification_failures(self, journal: Journal) -> tuple[Reason, ...]:
        """Raft first; then what was written before the copy was made; then a write of our own."""
        seen = self.cluster_observer.observe()
        verdict = cluster_verdict.evaluate_health(seen, self.health_limits)
        if verdict.healthy and not self._target_log_indexes:
            self._target_log_indexes = verify.read_leader_log_indexes(seen, verdict)
        found = verify.check_raft_state(self.manifest, seen, verdict, self._target_log_indexes)
        if found:
            return found

        pods = {m.ordinal: f"{journal.name}-{m.ordinal}" for m in seen.members}
        canary = self.manifest.get("canary")
        if canary:
            found = verify.check_marker_values(canary, self._read_key_from_members(pods, canary["key"]))
            if found:
                return found

        if not self._test_write_value:
            found = self._check_for_missing_records(pods)
            if found:
                return found
            try:
                self.kv_client.put(list(pods.values()), TEST_WRITE_KEY, journal.run)
            except Refused as exc:
                return (Reason(exc.reason, str(exc)),)
            self._test_write_value = journal.run
        return verify.check_marker_values(
            {"key": TEST_WRITE_KEY, "value": journal.run}, self._read_key_from_members(pods, TEST_WRITE_KEY)
        )

    def _check_for_missing_records(self, pods: t.Mapping[int, str]) -> tuple[Reason, ...]:
        """Which members lack records of the backup. More than it had is none: a run before this one may have
        written, and where no network policy is heeded clients have, too.
        """
        wanted = manifests.read_record_digest(self.manifest)
        if not wanted:
            return ()
        observer = self.cluster_observer
        said = {}
        for ordinal, pod in pods.items():
            said[ordinal] = read_member_records(self.kube, observer.namespace, pod, observer.profile, wanted)
        return verify.check_for_missing_records(self.manifest, said, no_writes_since=False)

    def _read_key_from_members(self, pods: t.Mapping[int, str], key: str) -> dict[int, str | None]:
        found: dict[int, str | None] = {}
        for ordinal, pod in pods.items():
            try:
                found[ordinal] = self.kv_client.get(pod, key)
            except (PcError, MalformedReply):
                found[ordinal] = None
        return found


def _list_temporary_objects(made: t.Iterable[Object], journal: Journal) -> tuple[str, ...]:
    """kind/name of what this restore has made, but for its journal."""
    note = f"ConfigMap/{cluster_names.restore_config_map_name(journal.name)}"
    found = []
    for each in made:
        meta = each["metadata"]
        name = f"{each['kind']}/{meta['name']}"
        if meta["labels"][RESTORE_LABEL] == journal.backup and name != note:
            found.append(name)

    return tuple(sorted(found))
