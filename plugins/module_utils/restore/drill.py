# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One drill: copies in a namespace of their own, proven. ``restore/sweep`` removes what it makes."""

from __future__ import annotations

import contextlib
import time
import typing as t
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..backup import manifests
from ..backup.gaps import format_member_list
from ..backup.manifests import StoredBackup
from ..cluster import evaluation as cluster_verdict
from ..cluster.model import Reason
from ..cluster.names import find_data_pvc_template
from ..cluster.observe import Observer
from ..cluster.raft import HealthLimits
from ..context import ModuleContext
from ..copies.job_runner import JobRunner
from ..copies.verification import read_api_server_peers
from ..deploy import admin_secret
from ..deploy.settings import ClusterSpec
from ..errors import BadInput, Forbidden, PcError, Refused, retry_on_conflict
from ..k8s.client import Kube
from ..k8s.objects import get_desired_ordinals
from ..k8s.volume_specs import build_reserve_for_pvc_patch
from ..k8s.volumes import ClaimRef, make_claim_ref_matcher, patch_owned_pv
from ..operation.model import MAX_COUNTED_GAP_SECONDS
from ..operation.run_context import RunContext
from ..server.calls import KeyValueClient, read_member_records
from ..server.profiles import Profile
from ..server.protocol import MalformedReply
from ..wait import Waiter
from . import backup_source, drill_cleanup, drill_dry_run, manifest_objects, objects, verify
from .backup_source import VolumeRestorer
from .drill_cleanup import DrillScope
from .first_members import have_first_members_caught_up
from .objects import DrillJournal

POLL_INTERVAL_SECONDS = 0.5


@dataclass
class RestoreTester:
    """Proves one backup."""

    kube: Kube
    profile: Profile
    manifest: Object
    journal: DrillJournal
    volume_restorer: VolumeRestorer
    health_limits: HealthLimits
    log: t.Callable[[str], None]
    waiter: Waiter
    stable_seconds: float
    volumes_by_ordinal: dict[int, str] = field(default_factory=dict)
    records_verified: bool = False  # every copy has the records of the manifest

    @property
    def scratch_namespace(self) -> str:
        """The namespace of the copies."""
        return self.journal.scratch_namespace

    @property
    def drill_labels(self) -> dict[str, str]:
        """The labels of all that is made."""
        return self.journal.labels

    def restore_and_verify(self, sts: Object) -> None:
        """Restore it, and hold it against the manifest.

        :raises PcError: it is no backup that a cluster comes back from, or that could not be found out.
        """
        journal = self.journal
        hosts = objects.read_member_hostnames(self.manifest, self.profile)
        self.volume_restorer.restore_volumes(journal, list(journal.ordinals), {}, self._label_restored_volume)

        if not journal.prepared_namespace:
            members = self.kube.get("Namespace", journal.namespace)
            self.kube.create(
                objects.build_scratch_namespace(self.scratch_namespace, self.drill_labels, members)
            )
        servers = read_api_server_peers(self.kube, journal.namespace, journal.name)
        self._create_with_drill_labels(
            objects.build_drill_network_policy(self.scratch_namespace, self.drill_labels, servers)
        )
        first = manifests.read_layout(self.manifest).start_first or journal.ordinals
        later = sorted(self.volumes_by_ordinal.keys() - set(first))
        for ordinal, volume in sorted(self.volumes_by_ordinal.items()):
            self._move_volume_to_member_pvc(ordinal, volume, delay_binding=ordinal in later)

        for each in objects.build_drill_config_maps(self.manifest, self.scratch_namespace):
            self._create_with_drill_labels(each)
        where = ClusterSpec(
            self.scratch_namespace, journal.name, journal.replicas, "cluster.local", self.profile
        )
        logins = admin_secret.build_throwaway_secrets(where, sts)
        for each in logins:
            self._create_with_drill_labels(each)

        addresses = {host: self._create_member_service(ordinal) for ordinal, host in sorted(hosts.items())}
        copies = objects.build_drill_statefulset(sts, self.scratch_namespace, journal.replicas, addresses)
        self._copy_pod_secrets(
            self.kube.inject_defaults(copies), [each["metadata"]["name"] for each in logins]
        )
        self._create_with_drill_labels(copies)
        self.log(
            f"{self.scratch_namespace}: {journal.replicas} members on the copy; the names that they know lead to"
            " each other alone"
        )
        if not manifests.read_record_digest(self.manifest):
            self.log(verify.CONTENT_NOT_RECORDED_MESSAGE)
        if later:
            self._wait_for_first_members()
        for ordinal in later:
            self._reserve_volume(ordinal, self.volumes_by_ordinal[ordinal])
            self._delete_staging_pvc(ordinal)
        self._wait_for_verification()

    def _create_with_drill_labels(self, obj: Object) -> None:
        """Labelled, since the namespace may stay, and other things in it."""
        self.kube.create(objects.add_drill_labels(obj, self.drill_labels))

    def _copy_pod_secrets(self, copies: Object, there: t.Container[str]) -> None:
        """What their pods name, for as long as the drill lasts: the image's login, and the server's own."""
        for name, needed in objects.list_referenced_secrets(copies["spec"]["template"]).items():
            if name in there:
                continue
            try:
                found = self.kube.get("Secret", name, self.journal.namespace)
            except Forbidden:
                if needed:
                    raise
                self.log(f"Secret {name} may not be read: copies run without it, if their image is there")
                continue
            if found is not None:
                self.kube.create(objects.build_drill_secret(found, self.scratch_namespace, self.drill_labels))

    def _label_restored_volume(self, ordinal: int, volume: str) -> None:
        ours = make_claim_ref_matcher(
            ClaimRef(self.journal.namespace, self.journal.staging_pvc_name(ordinal))
        )
        patch_owned_pv(self.kube, volume, {"metadata": {"labels": self.drill_labels}}, ours)
        self.volumes_by_ordinal[ordinal] = volume

    def _move_volume_to_member_pvc(self, ordinal: int, volume: str, delay_binding: bool = False) -> None:
        """Move a volume from the PVC that filled it to the PVC that the copy mounts.

        :param hold_back: only create the new PVC. Its pod stays Pending until the volume is reserved for it.
        """
        if not delay_binding:
            self._reserve_volume(ordinal, volume)
        self.kube.create(
            objects.build_drill_member_pvc(self.scratch_namespace, self.journal, ordinal, volume)
        )
        if not delay_binding:
            self._delete_staging_pvc(ordinal)

    def _reserve_volume(self, ordinal: int, volume: str) -> None:
        filled = ClaimRef(self.journal.namespace, self.journal.staging_pvc_name(ordinal))
        patch = {
            "spec": build_reserve_for_pvc_patch(
                "", self.scratch_namespace, self.journal.member_pvc_name(ordinal)
            )["spec"]
        }
        retry_on_conflict(lambda: patch_owned_pv(self.kube, volume, patch, make_claim_ref_matcher(filled)))

    def _delete_staging_pvc(self, ordinal: int) -> None:
        """Call this once the other PVC exists: a user who may not list volumes finds them by their PVCs."""
        live = self.kube.get(
            "PersistentVolumeClaim", self.journal.staging_pvc_name(ordinal), self.journal.namespace
        )
        if live is not None:
            self.kube.delete({**live, "kind": "PersistentVolumeClaim"})

    def _wait_for_first_members(self) -> None:
        """:raises Refused: the members that start first do not catch up with each other."""
        observer = Observer(self.kube, self.scratch_namespace, self.journal.name, self.profile, measure=False)
        for _attempt in self.waiter.poll(POLL_INTERVAL_SECONDS):
            if have_first_members_caught_up(observer, self.manifest):
                return
        first = format_member_list(manifests.read_layout(self.manifest).start_first)
        text = f"backup {self.journal.backup} gave no healthy cluster: {first} did not start or catch up"
        raise Refused("drill_failed", text)

    def _create_member_service(self, ordinal: int) -> str:
        made = self.kube.create(
            objects.build_drill_member_service(
                self.scratch_namespace, self.journal.name, ordinal, self.profile, self.drill_labels
            )
        )
        return str(made["spec"]["clusterIP"])

    def _wait_for_verification(self) -> None:
        """Healthy, whole, and with the mark that was written before the fence, for as long as the stable
        window.
        """
        observer = Observer(self.kube, self.scratch_namespace, self.journal.name, self.profile, measure=False)
        since = 0.0
        told = ""
        for _attempt in self.waiter.poll(POLL_INTERVAL_SECONDS):
            asked = time.monotonic()
            doubts = self.waiter.retry(lambda: self._find_verification_failures(observer))
            if doubts or time.monotonic() - asked > MAX_COUNTED_GAP_SECONDS:
                since = 0.0
            elif not since:
                since = time.monotonic()

            if since and time.monotonic() - since >= self.stable_seconds:
                self.log("every copy is healthy, and has all that the manifest says")
                return
            if doubts and doubts[0].code != told:
                told = doubts[0].code
                self.log(f"waits: {told}: {doubts[0].message}")
            if told == verify.CONTENT_LOST_CODE:
                break

        first = doubts[0] if doubts else Reason("not_stable", "it comes and goes")
        text = f"backup {self.journal.backup} gave no healthy cluster: {first.code}: {first.message}"
        raise Refused("drill_failed", text)

    def _find_verification_failures(self, observer: Observer) -> tuple[Reason, ...]:
        """What the copies are not yet, at one look."""
        seen = observer.observe()
        pods = frozenset(m.pod.uid for m in seen.members if m.pod)
        services = (seen.sts.name, seen.sts.service_name) if seen.sts else ()
        seen = replace(seen, ready_endpoints=dict.fromkeys(services, pods))  # each copy has one to itself

        verdict = cluster_verdict.evaluate_health(seen, self.health_limits)
        marks = verify.read_leader_log_indexes(seen, verdict)
        unproven = verify.check_raft_state(self.manifest, seen, verdict, marks)
        if unproven:
            return unproven
        canary = self.manifest.get("canary")  # a survivor's copy has none
        return (
            verify.check_marker_values(canary, self._read_marker_values()) if canary else ()
        ) or self._check_for_missing_records()

    def _check_for_missing_records(self) -> tuple[Reason, ...]:
        """Which copies lack records; asked until none does. Nobody else reaches them: nothing is new."""
        wanted = manifests.read_record_digest(self.manifest)
        if self.records_verified or not wanted:
            return ()
        said = {}
        for ordinal in self.journal.ordinals:
            pod = f"{self.journal.name}-{ordinal}"
            said[ordinal] = read_member_records(self.kube, self.scratch_namespace, pod, self.profile, wanted)
        found = verify.check_for_missing_records(self.manifest, said, no_writes_since=True)
        self.records_verified = not found
        return found

    def _read_marker_values(self) -> dict[int, str | None]:
        marker = KeyValueClient(self.kube, self.scratch_namespace, self.profile)
        key = self.manifest["canary"]["key"]
        found: dict[int, str | None] = {}
        for ordinal in self.journal.ordinals:
            pod = f"{self.journal.name}-{ordinal}"
            try:
                found[ordinal] = marker.get(pod, key)
            except (PcError, MalformedReply):
                found[ordinal] = None

        return found


def check_scratch_namespace(job: ModuleContext, drills: DrillScope) -> None:
    """:raises BadInput: the copies cannot run in the namespace that is given."""
    if not drills.prepared_namespace:
        return
    if drills.prepared_namespace == job.namespace:
        hint = "prepare a namespace for drills alone"
        raise BadInput("scratch", drills.prepared_namespace, "is the cluster's own namespace", hint)
    if job.kube.get("Namespace", drills.prepared_namespace) is None:
        hint = "make it, or leave the option away: then each drill makes one"
        raise BadInput("scratch", drills.prepared_namespace, "is no namespace that there is", hint)


def check_snapshots_exist(job: ModuleContext, stored: StoredBackup) -> None:
    """:raises Refused: one of the backup's VolumeSnapshots is gone."""
    if stored.is_data_lost and manifests.has_all_volumes(stored.manifest):
        text = f"Cannot test backup {stored.id} of {job.namespace}/{job.name}: one of its snapshots is gone"
        raise Refused("snapshot_gone", text)


def check_drill_pod_privileges(job: ModuleContext, stored: StoredBackup) -> list[Refused]:
    """Why no copies are started: their pods could do what the members cannot."""
    sts = manifest_objects.find_statefulset(stored.manifest)
    if sts is None:
        return []
    copies = objects.build_drill_statefulset(
        sts, objects.build_scratch_namespace_name(job.name, stored.id), 0, {}
    )
    return manifest_objects.check_for_added_privileges(
        copies, job.kube.get("StatefulSet", job.name, job.namespace)
    )


def run_restore_test(
    run: RunContext, drills: DrillScope, profile: Profile, stored: StoredBackup
) -> tuple[str, list[str]]:
    """When it was proven, and what had been left before; what was made is removed, however it ends."""
    job = run.ctx
    want, paper = job.params, stored.manifest
    cleaned = drill_cleanup.delete_leftover_objects(job.kube, drills, want["step_timeout"])
    sts = manifest_objects.find_statefulset(paper) or {}
    template = find_data_pvc_template(sts)
    journal = objects.DrillJournal(
        backup=stored.id,
        run="drill",
        began=paper["created"],
        namespace=job.namespace,
        name=job.name,
        template=template,
        first=get_desired_ordinals(sts).start,
        replicas=paper["cluster"]["replicas"],
        before=None,
        like=objects.build_pvc_settings(paper, sts, template),
        prepared_namespace=drills.prepared_namespace,
    )
    mover = backup_source.build_mover(job, objects.build_drill_labels(job.namespace, job.name), paper)
    filler = VolumeRestorer(
        job.kube, JobRunner(job.kube, mover, run.log, run.waiter), paper, profile, run.log
    )
    limits = job.health_limits(profile)
    driller = RestoreTester(
        job.kube, profile, paper, journal, filler, limits, run.log, run.waiter, want["stable_seconds"]
    )
    drill_dry_run.dry_run_drill_objects(job.kube, paper, profile, journal, mover, sts)
    try:
        driller.restore_and_verify(sts)
        at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + job.kube.clock_offset_seconds()))
    except BaseException:
        with contextlib.suppress(Exception):
            drill_cleanup.delete_leftover_objects(job.kube, drills, want["step_timeout"])
        raise
    drill_cleanup.delete_leftover_objects(job.kube, drills, want["step_timeout"])
    return at, cleaned
