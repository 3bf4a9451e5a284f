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
from . import belongings, objects, verify
from . import journal as restore_journal
from .first_members import have_first_members_caught_up
from .journal import Journal, Old, Seal
from .model import NARROW, NONE, OPEN, Memory, State, in_place

NEW_KEY = "placement-center-restore"  # the first write that restored members take
LISTED = ("PersistentVolumeClaim", "PersistentVolume", "VolumeAttachment", "Pod")


@dataclass
class Seen:
    """The objects that a look stands on: what an action needs for its precondition. ``claims`` are all of the
    namespace, ``volumes`` all that there are.
    """

    note: Object | None = None
    sts: Object | None = None
    claims: dict[str, Object] = field(default_factory=dict)
    volumes: dict[str, Object] = field(default_factory=dict)
    policies: dict[str, Object] = field(default_factory=dict)


@dataclass
class RestoreObserver:
    """Looks at one restore."""

    kube: Kube
    observer: Observer
    limits: HealthLimits
    marker: KeyValueClient
    paper: Object
    seal: Seal
    seen: Seen = field(default_factory=Seen)
    _marks: dict[str, int] = field(default_factory=dict)
    _written: str = ""

    def look(self, memory: Memory | None = None) -> State:
        """One pass.

        :raises PcError: something could not be read; what is not known is never acted on.
        """
        kube = self.kube
        namespace = self.observer.namespace
        name = self.observer.name
        note_name = cluster_names.restore_config_map_name(name)

        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            note = pool.submit(kube.get, "ConfigMap", note_name, namespace)
            sts = pool.submit(kube.get, "StatefulSet", name, namespace)
            lists = {kind: pool.submit(kube.list_objects, kind, namespace) for kind in LISTED}
            tools = [
                pool.submit(kube.list_objects, kind, namespace, RESTORE_LABEL)
                for kind in ("Job", "ConfigMap")
            ]
            asked = {
                each: pool.submit(kube.get, "NetworkPolicy", each, namespace) for each in (name, note_name)
            }

            found = {kind: each.result().items for kind, each in lists.items()}
            seen = Seen(note.result(), sts.result())
            seen.claims = {claim["metadata"]["name"]: claim for claim in found["PersistentVolumeClaim"]}
            seen.volumes = {volume["metadata"]["name"]: volume for volume in found["PersistentVolume"]}
            for each, answer in asked.items():
                policy = answer.result()
                if policy:
                    seen.policies[each] = policy
            self.seen = seen
            made = [tool for kind in tools for tool in kind.result().items]

        journal = self.journal()
        owned = sorted(views.find_owned_pods(found["Pod"], seen.sts).items())
        pods = [views.parse_pod(pod, self.observer.profile.container_name) for _ordinal, pod in owned]
        look = State(
            time.time(),
            journal,
            views.parse_statefulset(seen.sts, self.observer.profile) if seen.sts else None,
            pods=tuple(pod.name for pod in pods),
            unready=tuple(pod for pod in pods if not pod.ready and not pod.terminating),
            policy=self._policy(journal),
            memory=memory or Memory(),
        )
        return look if journal is None else self._more(look, journal, found, made)

    def journal(self) -> Journal | None:
        """The journal as it was seen.

        :raises Refused: it is not to be believed.
        """
        if self.seen.note is None:
            return None
        journal = self.seal.read(self.seen.note)
        live = self.seen.sts
        if (
            live is not None
            and not journal.ended
            and cluster_names.find_data_pvc_template(live) != journal.template
        ):
            text = f"the journal of the restore names claims {journal.template}, which the set does not have"
            raise Refused("journal_foreign", text, restore_journal.FOREIGN)
        return journal

    def begun(self, wanted: Journal) -> Journal:
        """The journal of a restore that begins now; what stands in ``wanted`` about before is replaced by
        what is there.
        """
        old = {}
        for ordinal in wanted.ordinals:
            claim = self.seen.claims.get(wanted.claim(ordinal))
            if claim:
                old[ordinal] = Old(objects.old_claim(claim), self._volume_of(claim))

        live = self.seen.sts
        before = live["spec"].get("replicas", 1) if live else None
        return replace(wanted, old=old, before=before, policy=self._original(wanted))

    def missing(self) -> tuple[str, ...]:
        """kind/name of objects that are to be made again."""
        gone = []
        for what in belongings.needed(self.paper, self.seen.sts):
            kind, name = what.split("/", 1)
            if not self.kube.exists(kind, name, self.observer.namespace):
                gone.append(what)
        return tuple(gone)

    # Inside

    def _volume_of(self, claim: Object) -> str:
        """The volume that a claim has. Whoever makes a claim may name any; the volume itself says whose it
        is.
        """
        name = str(claim["spec"].get("volumeName", ""))
        live = self.seen.volumes.get(name)
        if live is None:
            return name
        meta = claim["metadata"]
        owner = live["spec"].get("claimRef") or {}
        mine = (owner.get("namespace"), owner.get("name")) == (self.observer.namespace, meta["name"])
        return name if mine else ""

    def _original(self, journal: Journal) -> Object:
        """The network policy as it is when no restore is under way."""
        live = self.seen.policies.get(journal.name)
        if live is not None and not client_access.is_blocking_clients(live):
            return {"spec": live["spec"]}

        if journal.policy or not self.paper:
            return journal.policy
        wanted = belongings.described(self.paper).get(f"NetworkPolicy/{journal.name}")
        return {"spec": wanted["spec"]} if wanted else {}

    def _policy(self, journal: Journal | None) -> str:
        name = self.observer.name
        live = self.seen.policies.get(name)
        if live is not None:
            return NARROW if client_access.is_blocking_clients(live) else OPEN
        if cluster_names.restore_config_map_name(name) in self.seen.policies:
            return NARROW
        return NONE if journal is not None and journal.policy else OPEN

    def _more(
        self, look: State, journal: Journal, found: t.Mapping[str, list[Object]], made: list[Object]
    ) -> State:
        """With claims, volumes and tools, as far as they are this restore's."""
        ordinals = {}
        for ordinal in journal.ordinals:
            ordinals[journal.claim(ordinal)] = ordinal
            ordinals[journal.copy(ordinal)] = ordinal
        claims = {
            name: views.parse_pvc(claim, ordinals[name])
            for name, claim in self.seen.claims.items()
            if name in ordinals
        }

        mine = {name: v for name, v in self.seen.volumes.items() if restore_journal.owns(journal, v)}
        named = {*journal.new.values(), *(old.volume for old in journal.old.values())}

        mounted = {}
        for name, mounts in views.find_pvc_mounts(found["Pod"], self.seen.sts).items():
            if name in ordinals:
                mounted[name] = tuple(mount.pod for mount in mounts)
        attachments = found["VolumeAttachment"]
        attached = {each["spec"]["source"].get("persistentVolumeName") for each in attachments}

        look = replace(
            look,
            claims=claims,
            volumes={name: parse_persistent_volume(live) for name, live in mine.items()},
            foreign=frozenset(named & self.seen.volumes.keys() - mine.keys()),
            kept=frozenset(name for name, live in mine.items() if restore_journal.was_kept(live)),
            copies=frozenset(name for name, v in mine.items() if restore_journal.holds_copy(journal, v)),
            mounted=mounted,
            attached=frozenset(attached & mine.keys()),
            tools=_tools(made, journal),
            fresh=self.begun(journal) == journal,
        )
        return self._asked(look, journal)

    def _asked(self, look: State, journal: Journal) -> State:
        """With what the members say, where anybody waits for it."""
        copied = len(journal.new) == journal.replicas
        restored = bool(journal.new) and copied and in_place(look, journal, journal.new)

        if copied and self.paper and not (journal.ended or journal.back):
            look = replace(look, missing=self.missing())
        if not restored:
            if look.pods and not journal.ended:
                seen = self.observer.observe()
                groups = cluster_verdict.evaluate_health(seen, self.limits).groups
                serving = any(g.writes_possible and len(g.voters) == journal.replicas for g in groups)
                look = replace(look, newest=verify.newest(seen), serving=serving)
            return look

        whole = look.set is not None and look.set.replicas == journal.replicas
        if journal.opened or journal.back:
            return look
        if whole:
            return replace(look, unproven=self._unproven(journal))
        if look.pods and manifests.read_layout(self.paper).start_first:
            return replace(look, first_caught_up=have_first_members_caught_up(self.observer, self.paper))
        return look

    def _unproven(self, journal: Journal) -> tuple[Reason, ...]:
        """Raft first; then what was written before the copy was made; then a write of our own."""
        seen = self.observer.observe()
        verdict = cluster_verdict.evaluate_health(seen, self.limits)
        if verdict.healthy and not self._marks:
            self._marks = verify.marks(seen, verdict)
        found = verify.unproven(self.paper, seen, verdict, self._marks)
        if found:
            return found

        pods = {m.ordinal: f"{journal.name}-{m.ordinal}" for m in seen.members}
        canary = self.paper.get("canary")
        if canary:
            found = verify.canary(canary, self._read(pods, canary["key"]))
            if found:
                return found

        if not self._written:
            found = self._lost(pods)
            if found:
                return found
            try:
                self.marker.put(list(pods.values()), NEW_KEY, journal.run)
            except Refused as exc:
                return (Reason(exc.reason, str(exc)),)
            self._written = journal.run
        return verify.canary({"key": NEW_KEY, "value": journal.run}, self._read(pods, NEW_KEY))

    def _lost(self, pods: t.Mapping[int, str]) -> tuple[Reason, ...]:
        """Which members lack records of the backup. More than it had is none: a run before this one may have
        written, and where no network policy is heeded clients have, too.
        """
        wanted = manifests.read_record_digest(self.paper)
        if not wanted:
            return ()
        observer = self.observer
        said = {}
        for ordinal, pod in pods.items():
            said[ordinal] = read_member_records(self.kube, observer.namespace, pod, observer.profile, wanted)
        return verify.content(self.paper, said, alone=False)

    def _read(self, pods: t.Mapping[int, str], key: str) -> dict[int, str | None]:
        found: dict[int, str | None] = {}
        for ordinal, pod in pods.items():
            try:
                found[ordinal] = self.marker.get(pod, key)
            except (PcError, MalformedReply):
                found[ordinal] = None
        return found


def _tools(made: t.Iterable[Object], journal: Journal) -> tuple[str, ...]:
    """kind/name of what this restore has made, but for its journal."""
    note = f"ConfigMap/{cluster_names.restore_config_map_name(journal.name)}"
    found = []
    for each in made:
        meta = each["metadata"]
        name = f"{each['kind']}/{meta['name']}"
        if meta["labels"][RESTORE_LABEL] == journal.backup and name != note:
            found.append(name)

    return tuple(sorted(found))
