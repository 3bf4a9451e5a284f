# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores a backup into test members in a separate namespace, and verifies those members."""

from __future__ import annotations

import time
from collections.abc import Callable, Container, Sequence
from dataclasses import dataclass, field, replace

from ...backups.gaps import format_member_list
from ...base.aliases import Object
from ...base.errors import Forbidden, InvalidObject, PcError, Refused, retry_on_conflict
from ...base.timing import STUCK_TIMEOUT_SECONDS
from ...base.wait import (
    Clock,
    StuckDetector,
    Waiter,
    describe_wait,
    describe_wait_by_reasons,
    wait_until_stable,
)
from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.health import evaluation
from ...cluster.health.blocked_proxy import find_blocked_proxy_code
from ...cluster.health.raft import HealthLimits
from ...cluster.model import Reason
from ...cluster.observe import Observer
from ...copies.verification import read_api_server_peers
from ...engine.model import MAX_COUNTED_GAP_SECONDS
from ...k8s.client import Kube
from ...k8s.openshift import fit_statefulset_to_namespace
from ...k8s.storage.volume_specs import build_pv_reservation_patch
from ...k8s.storage.volumes import ClaimRef, make_claim_ref_matcher, patch_pv_after_owner_check
from ...records.manifest import Manifest
from ...render import admin_secret
from ...render.settings import ClusterSpec
from ...server.calls import KeyValueClient
from ...server.profiles import Profile
from ...server.protocol import MalformedReply
from ..restore import objects, verify
from ..restore.first_members import have_first_members_caught_up
from ..restore.objects import DrillJournal
from ..restore.record_check import find_missing_records
from ..restore.volume_restorer import VolumeRestorer
from . import broker

POLL_INTERVAL_SECONDS = 0.5


@dataclass
class RestoreTester:
    """Restores one backup into a test cluster and verifies that cluster."""

    kube: Kube
    profile: Profile
    manifest: Manifest
    journal: DrillJournal
    volume_restorer: VolumeRestorer
    health_limits: HealthLimits
    log: Callable[[str], None]
    waiter: Waiter
    stable_seconds: float
    volumes_by_ordinal: dict[int, str] = field(default_factory=dict)
    records_verified: bool = False  # every test member has the records that the manifest describes
    _has_had_clients: bool = False
    _broker_volume: str = ""
    _broker_obstacle: PcError | None = None
    _member_ips: dict[str, str] = field(default_factory=dict)  # of the Services, by production hostname

    @property
    def scratch_namespace(self) -> str:
        """The namespace in which the test members run."""
        return self.journal.scratch_namespace

    @property
    def drill_labels(self) -> dict[str, str]:
        """The labels for the objects that this drill (restore test) creates."""
        return self.journal.labels

    def restore_and_verify(self, statefulset: Object) -> None:
        """Restore the backup, start the test members, and verify them against the manifest.

        :param statefulset: the StatefulSet from the backup manifest.
        :raises PcError: the backup does not produce a healthy cluster, or the test could not be completed.
        """
        journal = self.journal
        hostnames = objects.read_member_hostnames(self.manifest, self.profile)
        # The namespace comes first, so that controllers can set it up while the volumes are restored.
        if not journal.prepared_namespace:
            cluster_namespace = self.kube.get("Namespace", journal.namespace)
            self.kube.create(
                objects.build_scratch_namespace(self.scratch_namespace, self.drill_labels, cluster_namespace)
            )
        self.volume_restorer.restore_volumes(
            journal, journal.volume_ordinals, {}, self._label_restored_volume
        )

        api_server_peers = read_api_server_peers(self.kube, journal.namespace, journal.name)
        self._create_object_with_drill_labels(
            objects.build_drill_network_policy(self.scratch_namespace, self.drill_labels, api_server_peers)
        )
        first_ordinals = self.manifest.layout.start_first or journal.ordinals
        delayed_ordinals = sorted(self.volumes_by_ordinal.keys() - set(first_ordinals))
        for ordinal, volume_name in sorted(self.volumes_by_ordinal.items()):
            self._move_volume_to_member_pvc(ordinal, volume_name, delay_binding=ordinal in delayed_ordinals)

        for config_map in objects.build_drill_config_maps(self.manifest, self.scratch_namespace):
            self._create_object_with_drill_labels(config_map)
        cluster_spec = ClusterSpec(
            self.scratch_namespace, journal.name, journal.replicas, "cluster.local", self.profile
        )
        admin_secrets = admin_secret.build_restore_test_secrets(cluster_spec, statefulset)
        for secret in admin_secrets:
            self._create_object_with_drill_labels(secret)

        self._member_ips = {
            host: self._create_member_service(ordinal) for ordinal, host in sorted(hostnames.items())
        }
        drill_statefulset = objects.build_drill_statefulset(
            fit_statefulset_to_namespace(self.kube, statefulset, self.scratch_namespace),
            self.scratch_namespace,
            journal.replicas,
            self._member_ips | self._create_broker_service(),
        )
        self._copy_pod_secrets(
            self.kube.inject_defaults(drill_statefulset),
            [secret["metadata"]["name"] for secret in admin_secrets],
        )
        self._create_object_with_drill_labels(drill_statefulset)
        self.log(
            f"starting {journal.replicas} test members in namespace {self.scratch_namespace}; they are"
            " isolated from the production members"
        )
        if not self.manifest.record_digest:
            self.log(verify.CONTENT_NOT_RECORDED_MESSAGE)
        if delayed_ordinals:
            self._wait_until_first_members_catch_up()
        for ordinal in delayed_ordinals:
            self._reserve_volume_for_member_pvc(ordinal, self.volumes_by_ordinal[ordinal])
            self._delete_staging_pvc(ordinal)
        self._wait_until_members_pass_checks()

    def prepare_for_broker(self) -> dict[str, str]:
        """Give the broker's volume a PVC in the test namespace. Return the members' addresses by name."""
        if self._broker_obstacle:
            raise self._broker_obstacle
        self._move_volume_to_member_pvc(BROKER_ID, self._broker_volume, delay_binding=True)
        self._reserve_volume_for_member_pvc(BROKER_ID, self._broker_volume)
        self._delete_staging_pvc(BROKER_ID)
        self._has_had_clients = True
        return self._member_ips

    def verify_members_again(self) -> None:
        """Wait until the test members pass all checks after a restart."""
        self.records_verified = False
        self._wait_until_members_pass_checks()

    def _create_broker_service(self) -> dict[str, str]:
        """Return the test broker's address by its production hostname; empty if it has no Service."""
        try:
            if self._broker_volume:
                service = self.kube.create(broker.build_service(self.journal, self.profile))
                return {broker.get_hostname(self.journal): service["spec"]["clusterIP"]}
        except InvalidObject as error:  # a quota may have been sized for the members
            self._broker_obstacle = error
        return {}

    def _create_object_with_drill_labels(self, obj: Object) -> None:
        """Create the object with the labels of the drill (restore test).

        The cleanup needs these labels to find the object in a namespace that also contains other objects.
        """
        self.kube.create(objects.add_drill_labels(obj, self.drill_labels))

    def _copy_pod_secrets(self, drill_statefulset: Object, already_created: Container[str]) -> None:
        """Copy the Secrets that the test pods use, including image pull secrets, to the test namespace."""
        for name, is_required in objects.list_referenced_secrets(
            drill_statefulset["spec"]["template"]
        ).items():
            if name in already_created:
                continue
            try:
                secret = self.kube.get("Secret", name, self.journal.namespace)
            except Forbidden:
                if is_required:
                    raise
                self.log(
                    f"this account is not allowed to read the optional Secret {name}, so it is not copied;"
                    " the test members can still start if their image is available without that Secret"
                )
                continue
            if secret is not None:
                self.kube.create(
                    objects.build_drill_secret(secret, self.scratch_namespace, self.drill_labels)
                )

    def _label_restored_volume(self, ordinal: int, volume_name: str) -> None:
        is_staging_pvc = make_claim_ref_matcher(
            ClaimRef(self.journal.namespace, self.journal.staging_pvc_name(ordinal))
        )
        patch_pv_after_owner_check(
            self.kube, volume_name, {"metadata": {"labels": self.drill_labels}}, is_staging_pvc
        )
        if ordinal in self.journal.ordinals:
            self.volumes_by_ordinal[ordinal] = volume_name
        else:
            self._broker_volume = volume_name

    def _move_volume_to_member_pvc(self, ordinal: int, volume_name: str, delay_binding: bool = False) -> None:
        """Move a restored volume from its temporary (staging) PVC to the PVC that the test member mounts.

        :param delay_binding: create the new PVC, but do not let it bind yet. The member's pod stays Pending
            until the caller reserves the volume for the new PVC.
        """
        if not delay_binding:
            self._reserve_volume_for_member_pvc(ordinal, volume_name)
        self.kube.create(
            objects.build_drill_member_pvc(self.scratch_namespace, self.journal, ordinal, volume_name)
        )
        if not delay_binding:
            self._delete_staging_pvc(ordinal)

    def _reserve_volume_for_member_pvc(self, ordinal: int, volume_name: str) -> None:
        staging_ref = ClaimRef(self.journal.namespace, self.journal.staging_pvc_name(ordinal))
        patch = {
            "spec": build_pv_reservation_patch(
                "", self.scratch_namespace, self.journal.member_pvc_name(ordinal)
            )["spec"]
        }
        retry_on_conflict(
            lambda: patch_pv_after_owner_check(
                self.kube, volume_name, patch, make_claim_ref_matcher(staging_ref)
            )
        )

    def _delete_staging_pvc(self, ordinal: int) -> None:
        """Delete the temporary (staging) PVC into which the member's data was restored.

        Call this only after the test member's own PVC exists, because the cleanup cannot find a volume that
        has no PVC.
        """
        pvc = self.kube.get(
            "PersistentVolumeClaim", self.journal.staging_pvc_name(ordinal), self.journal.namespace
        )
        if pvc is not None:
            self.kube.delete({**pvc, "kind": "PersistentVolumeClaim"})

    def _wait_until_first_members_catch_up(self) -> None:
        """Wait until the members that must start before all others have caught up with each other's raft log.

        :raises Refused: these members have not caught up when the timeout expires.
        """
        observer = Observer(self.kube, self.scratch_namespace, self.journal.name, self.profile, measure=False)
        for _attempt in self.waiter.poll(POLL_INTERVAL_SECONDS):
            describe_wait(
                "The test cluster starts in two stages. The members that started first must catch up with"
                " each other's raft log before the other members start.",
                self.scratch_namespace,
            )
            if have_first_members_caught_up(observer, self.manifest):
                return
        first_members = format_member_list(self.manifest.layout.start_first)
        message = (
            f"Backup {self.journal.backup} did not produce a healthy test cluster: {first_members} did not"
            " start or did not catch up."
        )
        raise Refused("drill_failed", message)

    def _create_member_service(self, ordinal: int) -> str:
        """Create the test member's Service and return its cluster IP."""
        service = self.kube.create(
            objects.build_drill_member_service(
                self.scratch_namespace, self.journal.name, ordinal, self.profile, self.drill_labels
            )
        )
        return str(service["spec"]["clusterIP"])

    def _wait_until_members_pass_checks(self) -> None:
        """Wait until the test members have passed every check for ``stable_seconds`` without interruption.

        :raises Refused: the timeout expired, or a member is missing records of the backup.
        """
        observer = Observer(self.kube, self.scratch_namespace, self.journal.name, self.profile, measure=False)
        is_blocked = StuckDetector[Sequence[Reason]](STUCK_TIMEOUT_SECONDS, find_blocked_proxy_code)
        unstable = Reason("not_stable", "The test cluster has not stayed healthy long enough.")

        def observe() -> tuple[Reason, ...]:
            started_at = time.monotonic()
            failures = self.waiter.retry(lambda: self._find_verification_failures(observer))
            describe_wait_by_reasons(failures, self.scratch_namespace)
            return failures or (
                (unstable,) if time.monotonic() - started_at > MAX_COUNTED_GAP_SECONDS else ()
            )

        def is_hopeless(failures: tuple[Reason, ...], elapsed_seconds: float) -> bool:
            if is_blocked(failures, elapsed_seconds):  # this says nothing about the backup
                text = f"Cannot check the test cluster's members. {failures[0].message}"
                raise Refused(failures[0].code, text)
            return failures[0].code == verify.CONTENT_LOST_CODE

        self.log("waiting for the test members to start")
        clock = Clock(pause=lambda _seconds: self.waiter.sleep(POLL_INTERVAL_SECONDS))
        outcome = wait_until_stable(
            observe,
            lambda failures: not failures,
            self.stable_seconds,
            self.waiter.timeout_seconds,
            clock,
            is_hopeless,
        )
        if outcome.is_stable:
            self.log("every test member is healthy and matches the backup manifest")
            return
        cause = (*outcome.last_observation, unstable)[0]
        message = (
            f"Backup {self.journal.backup} did not produce a healthy test cluster: {cause.code}:"
            f" {cause.message}"
        )
        raise Refused("drill_failed", message)

    def _find_verification_failures(self, observer: Observer) -> tuple[Reason, ...]:
        """Compare the test members with the backup, and return the failures; empty if there are none.

        The checks run in this order and stop at the first check that fails:

        1. The raft state matches the backup manifest.
        2. Every member has the test key that was written just before the backup.
        3. Every member has the records that the backup contains.
        """
        observation = observer.observe()
        pod_uids = frozenset(member.pod.uid for member in observation.members if member.pod)
        service_names = (observation.sts.name, observation.sts.service_name) if observation.sts else ()
        # A drill has one Service per member instead of the usual Services, so treat those as complete.
        observation = replace(observation, ready_endpoints=dict.fromkeys(service_names, pod_uids))

        health = evaluation.evaluate_health(observation, self.health_limits)
        target_indexes = verify.read_leader_log_indexes(observation, health)
        raft_failures = verify.check_raft_state(self.manifest, observation, health, target_indexes)
        if raft_failures:
            return raft_failures
        marker = self.manifest.canary  # a backup made for a quorum recovery has no marker
        return (
            verify.check_members_return_test_value(marker, self._read_test_key_from_members(marker.key))
            if marker
            else ()
        ) or self._check_for_missing_records()

    def _check_for_missing_records(self) -> tuple[Reason, ...]:
        """Return a failure for each test member that is missing records of the backup.

        No client can write to the test members, so the check is not repeated once it has passed.
        """
        if self.records_verified or not self.manifest.record_digest:
            return ()
        pod_names = {ordinal: f"{self.journal.name}-{ordinal}" for ordinal in self.journal.ordinals}
        failures = find_missing_records(
            self.kube,
            self.scratch_namespace,
            self.profile,
            pod_names,
            self.manifest,
            not self._has_had_clients,
        )
        self.records_verified = not failures
        return failures

    def _read_test_key_from_members(self, key: str) -> dict[int, str | None]:
        """Read the test key that was written just before the backup from each test member.

        Return the values by member ordinal. A value is None if the request failed.
        """
        kv_client = KeyValueClient(self.kube, self.scratch_namespace, self.profile)
        values: dict[int, str | None] = {}
        for ordinal in self.journal.ordinals:
            pod_name = f"{self.journal.name}-{ordinal}"
            try:
                values[ordinal] = kv_client.get(pod_name, key)
            except (PcError, MalformedReply):
                values[ordinal] = None

        return values
