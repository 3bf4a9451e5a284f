# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observes the journal, StatefulSet, PVCs, volumes and members during a restore. Makes no decisions."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from ...base.aliases import Object
from ...base.errors import PcError, Refused
from ...broker.runtime import broker_outage
from ...cluster import names as cluster_names
from ...cluster import views
from ...cluster.broker.managed_broker import Broker, find_managed_broker
from ...cluster.health import evaluation
from ...cluster.health.raft import HealthLimits
from ...cluster.model import Pod, Reason
from ...cluster.observe import Observer
from ...cluster.volumes import pvc_holders
from ...cluster.volumes.model import parse_persistent_volume
from ...engine.clients import client_access
from ...k8s.client import Kube
from ...k8s.http.connections import MAX_POOL_CONNECTIONS
from ...k8s.objects import get_owner_uids
from ...k8s.storage import locations
from ...records.journal import OriginalPvc, RestoreJournal
from ...records.manifest import Manifest, Marker
from ...records.names import RESTORE_LABEL, get_restore_journal_config_map_name
from ...server.calls import KeyValueClient
from ...server.profiles import Profile
from ...server.protocol import MalformedReply
from . import journal as restore_journal
from . import manifest_objects, objects, unfinished_update, verify
from .first_members import have_first_members_caught_up
from .journal import JournalSigner
from .model import (
    POLICY_MISSING,
    POLICY_OPEN,
    POLICY_RESTRICTED,
    RestoreProgressTracker,
    RestoreState,
    are_pvcs_bound_to_volumes,
)
from .record_check import find_missing_records

TEST_WRITE_KEY = "placement-center-restore"  # written to check that the restored members accept writes
LISTED_KINDS = ("PersistentVolumeClaim", "PersistentVolume", "VolumeAttachment", "Pod")


@dataclass
class RawApiObjects:
    """The unparsed Kubernetes objects from the latest observation.

    API writes use the UIDs and resourceVersions of these objects as preconditions.
    """

    journal_config_map: Object | None = None
    statefulset: Object | None = None
    pvcs: dict[str, Object] = field(default_factory=dict)  # all PVCs in the namespace
    volumes: dict[str, Object] = field(default_factory=dict)  # all PersistentVolumes
    network_policies: dict[str, Object] = field(default_factory=dict)


@dataclass
class RestoreObserver:
    """Builds the ``RestoreState`` of one restore from the API server and the members."""

    kube: Kube
    cluster_observer: Observer
    health_limits: HealthLimits
    kv_client: KeyValueClient
    manifest: Manifest | None  # None for a rollback
    signer: JournalSigner
    raw_objects: RawApiObjects = field(default_factory=RawApiObjects)
    _target_log_indexes: dict[str, int] = field(default_factory=dict)
    _test_write_value: str = ""

    def observe(self, history: RestoreProgressTracker | None = None) -> RestoreState:
        """Read the journal and the cluster once, and return their state.

        :raises PcError: an object could not be read. A restore never acts on an incomplete observation.
        """
        kube = self.kube
        namespace = self.cluster_observer.namespace
        name = self.cluster_observer.name
        journal_name = get_restore_journal_config_map_name(name)

        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            journal_future = pool.submit(kube.get, "ConfigMap", journal_name, namespace)
            statefulset_future = pool.submit(kube.get, "StatefulSet", name, namespace)
            list_futures = {kind: pool.submit(kube.list_objects, kind, namespace) for kind in LISTED_KINDS}
            labelled_futures = [
                pool.submit(kube.list_objects, kind, namespace, RESTORE_LABEL)
                for kind in ("Job", "ConfigMap")
            ]
            # The restore's temporary NetworkPolicy has the same name as the journal's ConfigMap.
            policy_futures = {
                policy_name: pool.submit(kube.get, "NetworkPolicy", policy_name, namespace)
                for policy_name in (name, journal_name)
            }

            objects_by_kind = {kind: future.result().items for kind, future in list_futures.items()}
            raw = RawApiObjects(journal_future.result(), statefulset_future.result())
            raw.pvcs = {pvc["metadata"]["name"]: pvc for pvc in objects_by_kind["PersistentVolumeClaim"]}
            raw.volumes = {
                volume["metadata"]["name"]: volume for volume in objects_by_kind["PersistentVolume"]
            }
            for policy_name, future in policy_futures.items():
                policy = future.result()
                if policy:
                    raw.network_policies[policy_name] = policy
            self.raw_objects = raw
            labelled_objects = [obj for future in labelled_futures for obj in future.result().items]

        journal = self.read_journal()
        owned_pods = sorted(views.find_owned_pods(objects_by_kind["Pod"], raw.statefulset).items())
        pods = [
            views.parse_pod(pod, self.cluster_observer.profile.container_name) for _ordinal, pod in owned_pods
        ]
        state = RestoreState(
            time.time(),
            journal,
            views.parse_statefulset(raw.statefulset, self.cluster_observer.profile)
            if raw.statefulset
            else None,
            pod_names=tuple(pod.name for pod in pods),
            live_pods=tuple(pod for pod in pods if not pod.terminating),
            helper_pods=tuple(_list_helper_pods(objects_by_kind["Pod"], raw.statefulset)),
            network_policy_state=self._get_network_policy_state(journal),
            history=history or RestoreProgressTracker(),
        )
        return (
            state
            if journal is None
            else self._add_storage_state(state, journal, objects_by_kind, labelled_objects)
        )

    def read_journal(self) -> RestoreJournal | None:
        """Return the journal from the last observation, or None if there is no journal.

        :raises Refused: the journal cannot be trusted, or does not match the StatefulSet.
        """
        if self.raw_objects.journal_config_map is None:
            return None
        journal = self.signer.read_and_verify_journal(self.raw_objects.journal_config_map)
        statefulset = self.raw_objects.statefulset
        if (
            statefulset is not None
            and not journal.ended
            and cluster_names.find_data_pvc_template(statefulset) != journal.template
        ):
            message = (
                "Cannot use the restore journal (the saved progress of the restore): it was written for"
                f" volumeClaimTemplate {journal.template}, but StatefulSet {journal.name} does not store its"
                " data in that template's PVCs."
            )
            raise Refused("journal_foreign", message, restore_journal.FOREIGN_JOURNAL_HINT)
        return journal

    def copy_cluster_state_into_journal(self, journal: RestoreJournal) -> RestoreJournal:
        """Return a copy of the restore journal that also describes the cluster as it is now.

        The copy contains the current PVCs, replica count and NetworkPolicy, which a rollback would bring
        back.
        """
        original_pvcs = {}
        for ordinal in journal.volume_ordinals:
            pvc = self.raw_objects.pvcs.get(journal.member_pvc_name(ordinal))
            if pvc:
                original_pvcs[ordinal] = OriginalPvc(
                    objects.summarize_pvc_for_journal(pvc), self._find_bound_volume(pvc)
                )

        statefulset = self.raw_objects.statefulset
        replicas = statefulset["spec"].get("replicas", 1) if statefulset else None
        if statefulset and replicas and unfinished_update.is_scaled_in_by_operation(statefulset):
            replicas = journal.replicas  # a rollback does not bring that operation back
        return replace(
            journal, old=original_pvcs, before=replicas, policy=self._find_original_network_policy(journal)
        )

    def list_missing_objects(self) -> tuple[str, ...]:
        """Return the missing objects that must be recreated from the backup manifest, as ``kind/name``."""
        if self.manifest is None:
            return ()
        missing = []
        for kind_and_name in manifest_objects.list_required_objects(
            self.manifest, self.raw_objects.statefulset
        ):
            kind, name = kind_and_name.split("/", 1)
            if not self.kube.exists(kind, name, self.cluster_observer.namespace):
                missing.append(kind_and_name)
        return tuple(missing)

    def _find_bound_volume(self, pvc: Object) -> str:
        """Return the name of the PVC's volume; empty if it has none, or if the volume belongs to another PVC.

        A PVC can name any volume in ``volumeName``, so the volume's claimRef is checked too.
        """
        volume_name = str(pvc["spec"].get("volumeName", ""))
        volume = self.raw_objects.volumes.get(volume_name)
        if volume is None:
            return volume_name
        metadata = pvc["metadata"]
        claim_ref = volume["spec"].get("claimRef") or {}
        owner = (claim_ref.get("namespace"), claim_ref.get("name"))
        return volume_name if owner == (self.cluster_observer.namespace, metadata["name"]) else ""

    def _find_original_network_policy(self, journal: RestoreJournal) -> Object:
        """Return the cluster's NetworkPolicy as it was before the restore blocked clients.

        Return an empty dict if the cluster has no NetworkPolicy.
        """
        policy = self.raw_objects.network_policies.get(journal.name)
        if policy is not None and not client_access.is_blocking_clients(policy):
            return {"spec": policy["spec"]}

        if journal.policy or not self.manifest:
            return journal.policy
        saved_policy = manifest_objects.index_objects_by_kind_and_name(self.manifest).get(
            f"NetworkPolicy/{journal.name}"
        )
        return {"spec": saved_policy["spec"]} if saved_policy else {}

    def _get_network_policy_state(self, journal: RestoreJournal | None) -> str:
        name = self.cluster_observer.name
        policy = self.raw_objects.network_policies.get(name)
        if policy is not None:
            return POLICY_RESTRICTED if client_access.is_blocking_clients(policy) else POLICY_OPEN
        if get_restore_journal_config_map_name(name) in self.raw_objects.network_policies:
            return POLICY_RESTRICTED
        return POLICY_MISSING if journal is not None and journal.policy else POLICY_OPEN

    def _add_storage_state(
        self,
        state: RestoreState,
        journal: RestoreJournal,
        objects_by_kind: Mapping[str, list[Object]],
        labelled_objects: list[Object],
    ) -> RestoreState:
        """Return a copy of the state that includes the restore's PVCs, volumes and temporary objects.

        The members' status is added too.
        """
        ordinals_by_pvc = {}
        for ordinal in journal.volume_ordinals:
            ordinals_by_pvc[journal.member_pvc_name(ordinal)] = ordinal
            ordinals_by_pvc[journal.staging_pvc_name(ordinal)] = ordinal
        pvcs = {
            name: views.parse_pvc(pvc, ordinals_by_pvc[name])
            for name, pvc in self.raw_objects.pvcs.items()
            if name in ordinals_by_pvc
        }

        cluster_volumes = {
            name: volume
            for name, volume in self.raw_objects.volumes.items()
            if restore_journal.is_volume_owned_by_cluster(journal, volume)
        }
        journal_volumes = {*journal.new.values(), *(original.volume for original in journal.old.values())}

        pods_by_pvc = {}
        for name, mounts in views.find_pvc_mounts(
            objects_by_kind["Pod"], self.raw_objects.statefulset
        ).items():
            if name in ordinals_by_pvc:
                pods_by_pvc[name] = tuple(mount.pod for mount in mounts)
        attachments = objects_by_kind["VolumeAttachment"]
        attached_volumes = {
            attachment["spec"]["source"].get("persistentVolumeName") for attachment in attachments
        }

        broker = find_managed_broker(self.kube, journal.namespace, journal.name) if journal.broker else None
        state = replace(
            state,
            obstacles=self._find_obstacles(journal, objects_by_kind["Pod"], broker),
            is_broker_running=bool(broker and broker.statefulset["spec"]["replicas"]),
            broker_pod_names=(broker.pod["metadata"]["name"],) if broker and broker.pod else (),
            pvcs=pvcs,
            volumes={name: parse_persistent_volume(volume) for name, volume in cluster_volumes.items()},
            foreign_volumes=frozenset(
                journal_volumes & self.raw_objects.volumes.keys() - cluster_volumes.keys()
            ),
            retained_volumes=frozenset(
                name
                for name, volume in cluster_volumes.items()
                if restore_journal.has_retained_volume_annotation(volume)
            ),
            disposable_volumes=frozenset(
                name
                for name, volume in cluster_volumes.items()
                if restore_journal.is_volume_safe_to_delete(journal, volume)
                and not locations.list_volumes_sharing_folder(volume, self.raw_objects.volumes.values())
            ),
            pods_by_pvc=pods_by_pvc,
            attached_volumes=frozenset(attached_volumes & cluster_volumes.keys()),
            temporary_objects=_list_temporary_objects(labelled_objects, journal),
            is_journal_current=self.copy_cluster_state_into_journal(journal) == journal,
        )
        return self._add_member_state(state, journal)

    def list_obstacles(self, journal: RestoreJournal) -> tuple[Reason, ...]:
        """Return why the PVCs of a planned restore could not be switched."""
        broker = find_managed_broker(self.kube, journal.namespace, journal.name) if journal.broker else None
        return self._find_obstacles(journal, self.kube.list_objects("Pod", journal.namespace).items, broker)

    def _find_obstacles(
        self, journal: RestoreJournal, pods: list[Object], broker: Broker | None
    ) -> tuple[Reason, ...]:
        dead_node = broker_outage.check_node(self.kube, broker) if broker else None
        held = pvc_holders.check_deletable(pods, map(journal.member_pvc_name, journal.volume_ordinals))
        return (*filter(None, [dead_node]), *held)

    def _add_member_state(self, state: RestoreState, journal: RestoreJournal) -> RestoreState:
        """Query the members, and return a copy of the state that includes their status.

        The members are queried only if the current step of the restore needs their status.
        """
        are_volumes_restored = len(journal.new) == len(journal.volume_ordinals)
        are_pvcs_swapped = (
            bool(journal.new)
            and are_volumes_restored
            and are_pvcs_bound_to_volumes(state, journal, journal.new)
        )

        if are_volumes_restored and self.manifest and not (journal.ended or journal.back):
            state = replace(state, missing_objects=self.list_missing_objects())
        if not are_pvcs_swapped:
            if state.pod_names and not journal.ended:
                observation = self.cluster_observer.observe()
                groups = evaluation.evaluate_health(observation, self.health_limits).groups
                accepts_writes = any(
                    group.writes_possible and len(group.voters) == journal.replicas for group in groups
                )
                state = replace(
                    state,
                    last_log_indexes=verify.read_highest_log_indexes(observation),
                    old_members_accept_writes=accepts_writes,
                )
            return state

        is_fully_scaled = state.sts is not None and state.sts.replicas == journal.replicas
        if journal.opened or journal.back or self.manifest is None:
            return state
        if is_fully_scaled:
            return replace(
                state, verification_failures=self._find_verification_failures(journal, self.manifest)
            )
        if state.pod_names and self.manifest.layout.start_first:
            return replace(
                state,
                first_members_caught_up=have_first_members_caught_up(self.cluster_observer, self.manifest),
            )
        return state

    def _find_verification_failures(self, journal: RestoreJournal, manifest: Manifest) -> tuple[Reason, ...]:
        """Compare the restored members with the backup, and return the failures; empty if there are none.

        The checks run in this order and stop at the first check that fails:

        1. The raft state matches the backup manifest.
        2. Every member has the test key that was written just before the backup.
        3. Every member has the records that the backup contains.
        4. A new test write reaches every member.
        """
        observation = self.cluster_observer.observe()
        health = evaluation.evaluate_health(observation, self.health_limits)
        if health.healthy and not self._target_log_indexes:
            self._target_log_indexes = verify.read_leader_log_indexes(observation, health)
        failures = verify.check_raft_state(manifest, observation, health, self._target_log_indexes)
        if failures:
            return failures

        pod_names = {member.ordinal: f"{journal.name}-{member.ordinal}" for member in observation.members}
        marker = manifest.canary
        if marker:
            failures = verify.check_members_return_test_value(
                marker, self._read_key_from_members(pod_names, marker.key)
            )
            if failures:
                return failures

        if not self._test_write_value:
            # An earlier run's test write shows that this check has passed. The broker has written since.
            was_checked = journal.run in self._read_key_from_members(pod_names, TEST_WRITE_KEY).values()
            if not was_checked and (failures := self._check_for_missing_records(pod_names, manifest)):
                return failures
            try:
                self.kv_client.put(list(pod_names.values()), TEST_WRITE_KEY, journal.run)
            except Refused as exc:
                return (Reason(exc.reason, str(exc)),)
            self._test_write_value = journal.run
        return verify.check_members_return_test_value(
            Marker(TEST_WRITE_KEY, journal.run),
            self._read_key_from_members(pod_names, TEST_WRITE_KEY),
        )

    def _check_for_missing_records(
        self, pod_names: Mapping[int, str], manifest: Manifest
    ) -> tuple[Reason, ...]:
        """Return a failure for each member that lacks some of the records in the backup.

        Extra records are not a failure, because clients can write if the Kubernetes cluster does not enforce
        NetworkPolicies.
        """
        observer = self.cluster_observer
        return find_missing_records(self.kube, observer.namespace, observer.profile, pod_names, manifest)

    def _read_key_from_members(self, pod_names: Mapping[int, str], key: str) -> dict[int, str | None]:
        """Return each member's value for the key, by ordinal. The value is None if the request failed."""
        values: dict[int, str | None] = {}
        for ordinal, pod_name in pod_names.items():
            try:
                values[ordinal] = self.kv_client.get(pod_name, key)
            except (PcError, MalformedReply):
                values[ordinal] = None
        return values


def _list_temporary_objects(labelled_objects: Iterable[Object], journal: RestoreJournal) -> tuple[str, ...]:
    """Return the Jobs and ConfigMaps that this restore created, as ``kind/name`` strings.

    The ConfigMap that stores the restore journal is not included.
    """
    journal_config_map = f"ConfigMap/{get_restore_journal_config_map_name(journal.name)}"
    temporary_objects = []
    for obj in labelled_objects:
        metadata = obj["metadata"]
        kind_and_name = f"{obj['kind']}/{metadata['name']}"
        if metadata["labels"][RESTORE_LABEL] == journal.backup and kind_and_name != journal_config_map:
            temporary_objects.append(kind_and_name)

    return tuple(sorted(temporary_objects))


def read_template_after_update(
    kube: Kube, statefulset: Object, profile: Profile, manifest: Manifest | None
) -> Object | None:
    """Return the pod template with which the restore ends an unfinished update; None if there is none."""
    if not manifest or not unfinished_update.is_updating(statefulset):  # a rollback has no manifest
        return None
    revisions = kube.list_objects("ControllerRevision", statefulset["metadata"]["namespace"]).items
    return unfinished_update.choose_template(
        statefulset, revisions, profile, manifest.cluster.image, manifest.cluster.revision
    )


def _list_helper_pods(pods: list[Object], statefulset: Object | None) -> Iterator[Pod]:
    """Yield the StatefulSet's helper pods, which can mount a volume or keep a member stopped."""
    members = views.find_owned_pods(pods, statefulset).values()
    for pod in pods:
        is_owned = statefulset and statefulset["metadata"]["uid"] in get_owner_uids(pod)
        if is_owned and pod not in members and not cluster_names.is_terminating(pod):
            yield views.parse_pod(pod, "")
