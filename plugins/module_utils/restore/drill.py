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
from . import belongings, objects, rehearsal, source, sweep, verify
from .first_members import have_first_members_caught_up
from .objects import Scratch
from .source import Filler
from .sweep import Drills

LOOK_SECONDS = 0.5


@dataclass
class Driller:
    """Proves one backup."""

    kube: Kube
    profile: Profile
    paper: Object
    journal: Scratch
    filler: Filler
    limits: HealthLimits
    say: t.Callable[[str], None]
    waiter: Waiter
    stable: float
    volumes: dict[int, str] = field(default_factory=dict)
    compared: bool = False  # every copy has the records of the manifest

    @property
    def scratch(self) -> str:
        """The namespace of the copies."""
        return self.journal.space

    @property
    def own(self) -> dict[str, str]:
        """The labels of all that is made."""
        return self.journal.labels

    def prove(self, sts: Object) -> None:
        """Restore it, and hold it against the manifest.

        :raises PcError: it is no backup that a cluster comes back from, or that could not be found out.
        """
        journal = self.journal
        hosts = objects.hosts(self.paper, self.profile)
        self.filler.bring(journal, list(journal.ordinals), {}, self._brought)

        if not journal.prepared:
            members = self.kube.get("Namespace", journal.namespace)
            self.kube.create(objects.namespace(self.scratch, self.own, members))
        servers = read_api_server_peers(self.kube, journal.namespace, journal.name)
        self._make(objects.policy(self.scratch, self.own, servers))
        first = manifests.read_layout(self.paper).start_first or journal.ordinals
        later = sorted(self.volumes.keys() - set(first))
        for ordinal, volume in sorted(self.volumes.items()):
            self._move_volume(ordinal, volume, hold_back=ordinal in later)

        for each in objects.maps(self.paper, self.scratch):
            self._make(each)
        where = ClusterSpec(self.scratch, journal.name, journal.replicas, "cluster.local", self.profile)
        logins = admin_secret.build_throwaway_secrets(where, sts)
        for each in logins:
            self._make(each)

        addresses = {host: self._address(ordinal) for ordinal, host in sorted(hosts.items())}
        copies = objects.stateful_set(sts, self.scratch, journal.replicas, addresses)
        self._secrets(self.kube.inject_defaults(copies), [each["metadata"]["name"] for each in logins])
        self._make(copies)
        self.say(
            f"{self.scratch}: {journal.replicas} members on the copy; the names that they know lead to"
            " each other alone"
        )
        if not manifests.read_record_digest(self.paper):
            self.say(verify.NOT_RECORDED)
        if later:
            self._wait_for_first_members()
        for ordinal in later:
            self._reserve_volume(ordinal, self.volumes[ordinal])
            self._delete_fill_pvc(ordinal)
        self._proven()

    def _make(self, obj: Object) -> None:
        """Labelled, since the namespace may stay, and other things in it."""
        self.kube.create(objects.labelled(obj, self.own))

    def _secrets(self, copies: Object, there: t.Container[str]) -> None:
        """What their pods name, for as long as the drill lasts: the image's login, and the server's own."""
        for name, needed in objects.secrets(copies["spec"]["template"]).items():
            if name in there:
                continue
            try:
                found = self.kube.get("Secret", name, self.journal.namespace)
            except Forbidden:
                if needed:
                    raise
                self.say(f"Secret {name} may not be read: copies run without it, if their image is there")
                continue
            if found is not None:
                self.kube.create(objects.secret_copy(found, self.scratch, self.own))

    def _brought(self, ordinal: int, volume: str) -> None:
        ours = make_claim_ref_matcher(ClaimRef(self.journal.namespace, self.journal.copy(ordinal)))
        patch_owned_pv(self.kube, volume, {"metadata": {"labels": self.own}}, ours)
        self.volumes[ordinal] = volume

    def _move_volume(self, ordinal: int, volume: str, hold_back: bool = False) -> None:
        """Move a volume from the PVC that filled it to the PVC that the copy mounts.

        :param hold_back: only create the new PVC. Its pod stays Pending until the volume is reserved for it.
        """
        if not hold_back:
            self._reserve_volume(ordinal, volume)
        self.kube.create(objects.scratch_claim(self.scratch, self.journal, ordinal, volume))
        if not hold_back:
            self._delete_fill_pvc(ordinal)

    def _reserve_volume(self, ordinal: int, volume: str) -> None:
        filled = ClaimRef(self.journal.namespace, self.journal.copy(ordinal))
        patch = {"spec": build_reserve_for_pvc_patch("", self.scratch, self.journal.claim(ordinal))["spec"]}
        retry_on_conflict(lambda: patch_owned_pv(self.kube, volume, patch, make_claim_ref_matcher(filled)))

    def _delete_fill_pvc(self, ordinal: int) -> None:
        """Call this once the other PVC exists: a user who may not list volumes finds them by their PVCs."""
        live = self.kube.get("PersistentVolumeClaim", self.journal.copy(ordinal), self.journal.namespace)
        if live is not None:
            self.kube.delete({**live, "kind": "PersistentVolumeClaim"})

    def _wait_for_first_members(self) -> None:
        """:raises Refused: the members that start first do not catch up with each other."""
        observer = Observer(self.kube, self.scratch, self.journal.name, self.profile, measure=False)
        for _attempt in self.waiter.poll(LOOK_SECONDS):
            if have_first_members_caught_up(observer, self.paper):
                return
        first = format_member_list(manifests.read_layout(self.paper).start_first)
        text = f"backup {self.journal.backup} gave no healthy cluster: {first} did not start or catch up"
        raise Refused("drill_failed", text)

    def _address(self, ordinal: int) -> str:
        made = self.kube.create(
            objects.service(self.scratch, self.journal.name, ordinal, self.profile, self.own)
        )
        return str(made["spec"]["clusterIP"])

    def _proven(self) -> None:
        """Healthy, whole, and with the mark that was written before the fence, for as long as the stable
        window.
        """
        observer = Observer(self.kube, self.scratch, self.journal.name, self.profile, measure=False)
        since = 0.0
        told = ""
        for _attempt in self.waiter.poll(LOOK_SECONDS):
            asked = time.monotonic()
            doubts = self.waiter.retry(lambda: self._doubts(observer))
            if doubts or time.monotonic() - asked > MAX_COUNTED_GAP_SECONDS:
                since = 0.0
            elif not since:
                since = time.monotonic()

            if since and time.monotonic() - since >= self.stable:
                self.say("every copy is healthy, and has all that the manifest says")
                return
            if doubts and doubts[0].code != told:
                told = doubts[0].code
                self.say(f"waits: {told}: {doubts[0].message}")
            if told == verify.LOST:
                break

        first = doubts[0] if doubts else Reason("not_stable", "it comes and goes")
        text = f"backup {self.journal.backup} gave no healthy cluster: {first.code}: {first.message}"
        raise Refused("drill_failed", text)

    def _doubts(self, observer: Observer) -> tuple[Reason, ...]:
        """What the copies are not yet, at one look."""
        seen = observer.observe()
        pods = frozenset(m.pod.uid for m in seen.members if m.pod)
        services = (seen.sts.name, seen.sts.service_name) if seen.sts else ()
        seen = replace(seen, ready_endpoints=dict.fromkeys(services, pods))  # each copy has one to itself

        verdict = cluster_verdict.evaluate_health(seen, self.limits)
        marks = verify.marks(seen, verdict)
        unproven = verify.unproven(self.paper, seen, verdict, marks)
        if unproven:
            return unproven
        canary = self.paper.get("canary")  # a survivor's copy has none
        return (verify.canary(canary, self._canaries()) if canary else ()) or self._lost()

    def _lost(self) -> tuple[Reason, ...]:
        """Which copies lack records; asked until none does. Nobody else reaches them: nothing is new."""
        wanted = manifests.read_record_digest(self.paper)
        if self.compared or not wanted:
            return ()
        said = {}
        for ordinal in self.journal.ordinals:
            pod = f"{self.journal.name}-{ordinal}"
            said[ordinal] = read_member_records(self.kube, self.scratch, pod, self.profile, wanted)
        found = verify.content(self.paper, said, alone=True)
        self.compared = not found
        return found

    def _canaries(self) -> dict[int, str | None]:
        marker = KeyValueClient(self.kube, self.scratch, self.profile)
        key = self.paper["canary"]["key"]
        found: dict[int, str | None] = {}
        for ordinal in self.journal.ordinals:
            pod = f"{self.journal.name}-{ordinal}"
            try:
                found[ordinal] = marker.get(pod, key)
            except (PcError, MalformedReply):
                found[ordinal] = None

        return found


def check_place(job: ModuleContext, drills: Drills) -> None:
    """:raises BadInput: the copies cannot run in the namespace that is given."""
    if not drills.prepared:
        return
    if drills.prepared == job.namespace:
        hint = "prepare a namespace for drills alone"
        raise BadInput("scratch", drills.prepared, "is the cluster's own namespace", hint)
    if job.kube.get("Namespace", drills.prepared) is None:
        hint = "make it, or leave the option away: then each drill makes one"
        raise BadInput("scratch", drills.prepared, "is no namespace that there is", hint)


def check_volumes(job: ModuleContext, stored: StoredBackup) -> None:
    """:raises Refused: one of the backup's VolumeSnapshots is gone."""
    if stored.is_data_lost and manifests.has_all_volumes(stored.manifest):
        text = f"Cannot test backup {stored.id} of {job.namespace}/{job.name}: one of its snapshots is gone"
        raise Refused("snapshot_gone", text)


def privileged(job: ModuleContext, stored: StoredBackup) -> list[Refused]:
    """Why no copies are started: their pods could do what the members cannot."""
    sts = belongings.set_of(stored.manifest)
    if sts is None:
        return []
    copies = objects.stateful_set(sts, objects.scratch_name(job.name, stored.id), 0, {})
    return belongings.privilege_refusals(copies, job.kube.get("StatefulSet", job.name, job.namespace))


def drilled(run: RunContext, drills: Drills, profile: Profile, stored: StoredBackup) -> tuple[str, list[str]]:
    """When it was proven, and what had been left before; what was made is removed, however it ends."""
    job = run.ctx
    want, paper = job.params, stored.manifest
    cleaned = sweep.remove(job.kube, drills, want["step_timeout"])
    sts = belongings.set_of(paper) or {}
    template = find_data_pvc_template(sts)
    journal = objects.Scratch(
        backup=stored.id,
        run="drill",
        began=paper["created"],
        namespace=job.namespace,
        name=job.name,
        template=template,
        first=get_desired_ordinals(sts).start,
        replicas=paper["cluster"]["replicas"],
        before=None,
        like=objects.like(paper, sts, template),
        prepared=drills.prepared,
    )
    mover = source.mover_for(job, objects.labels(job.namespace, job.name), paper)
    filler = Filler(job.kube, JobRunner(job.kube, mover, run.log, run.waiter), paper, profile, run.log)
    limits = job.health_limits(profile)
    driller = Driller(
        job.kube, profile, paper, journal, filler, limits, run.log, run.waiter, want["stable_seconds"]
    )
    rehearsal.rehearse(job.kube, paper, profile, journal, mover, sts)
    try:
        driller.prove(sts)
        at = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + job.kube.clock_offset_seconds()))
    except BaseException:
        with contextlib.suppress(Exception):
            sweep.remove(job.kube, drills, want["step_timeout"])
        raise
    sweep.remove(job.kube, drills, want["step_timeout"])
    return at, cleaned
