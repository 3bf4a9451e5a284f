# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Claims, volumes and a StatefulSet in simulated ticks, with the semantics that a restore depends on.

A volume whose claim is gone is released (Retain) or deleted with what it holds (Delete); a claim goes once
no pod mounts it; a set that has members makes an empty claim where one is missing. What must never happen
is asserted at every tick.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Pvc,
    Reason,
    StatefulSetView,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import model
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.journal import (
    Journal,
    OriginalPvc,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.model import (
    POLICY_OPEN,
    POLICY_RESTRICTED,
    RestoreHistory,
    RestoreState,
    are_pvcs_bound_to,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.model import (
    PersistentVolumeView,
)

LIKE = {"size": "1Gi", "class": "ssd", "mode": "ReadWriteOnce", "labels": {}}
WANTED = Journal("20261125-070501-4f3a", "new", "2026-11-25T07:05:01Z", "ns", "pc", "data", 0, 3, None, LIKE)
WEB = "Service/pc"


@dataclass
class SimClaim:
    """A claim."""

    uid: str
    volume: str
    going: bool = False


@dataclass
class SimVolume:
    """A volume; what it ``holds`` is before, copy, half (being filled) or nothing."""

    holds: str
    reclaim: str
    claim: tuple[str, str]
    kept: bool = False
    copied: bool = False


class World:
    """The cluster."""

    def __init__(
        self, running: bool = True, made: bool = True, volumes: bool = True, reclaim: str = "Delete"
    ) -> None:
        """:param made: there is a set. :param volumes: the volumes of before are there."""
        self.now, self.uids, self.version = 0.0, 0, 0
        self.claims: dict[str, SimClaim] = {}
        self.volumes: dict[str, SimVolume] = {}
        self.replicas: int | None = (3 if running else 0) if made else None
        self.pods: set[int] = set()
        self.first = 0  # the lowest ordinal of the StatefulSet
        self.journal: Journal | None = None
        self.policy, self.missing, self.tools = POLICY_OPEN, [WEB] if not made else [], set[str]()
        self.proven_at, self.ill = 0.0, False
        self.before = self.replicas
        if volumes:
            for o in range(3):
                self.volumes[f"old-{o}"] = SimVolume("before", reclaim, (f"data-pc-{o}", f"u{o}"))
                self.claims[f"data-pc-{o}"] = SimClaim(f"u{o}", f"old-{o}")
        self.had = set(self.volumes)
        self.pods = set(range(self.replicas or 0))

    # What is to be seen

    def look(self, memory: RestoreHistory) -> RestoreState:
        self.tick()
        journal = self.journal
        claims = {
            n: Pvc(n, int(n[-1]), c.uid, self.phase(n), "1Gi", "1Gi", c.volume, terminating=c.going)
            for n, c in self.claims.items()
        }
        volumes = {
            n: PersistentVolumeView(self.phase(v.claim[0]), v.reclaim, "ebs", v.claim[1], pvc=v.claim[0])
            for n, v in self.volumes.items()
        }
        owner = None
        if self.replicas is not None:
            owner = StatefulSetView("pc", "set", self.replicas, self.first, True, 0, "r", "r", "image")
        look = RestoreState(
            self.now,
            journal,
            owner,
            claims,
            volumes,
            tuple(f"pc-{o}" for o in sorted(self.pods)),
            network_policy_state=self.policy,
            history=memory,
            temporary_objects=tuple(self.tools),
            retained_volumes=frozenset(n for n, v in self.volumes.items() if v.kept),
            disposable_volumes=frozenset(
                n for n, v in self.volumes.items() if v.copied or "-b-" in v.claim[0]
            ),
        )
        if journal is None:
            return look
        restored = len(journal.new) == 3 and are_pvcs_bound_to(look, journal, journal.new)
        asked = restored and self.replicas == 3
        return replace(
            look,
            is_journal_current=self.begun(journal) == journal,
            missing_objects=tuple(self.missing) if len(journal.new) == 3 else (),
            first_members_caught_up=len(self.pods) == 2 and self.now - self.proven_at > 2,
            last_log_indexes={"g": 100} if self.pods and not restored else {},
            verification_failures=(
                ()
                if len(self.pods) == 3 and not self.ill and self.now - self.proven_at > 3
                else (Reason("no_leader", "none"),)
            )
            if asked
            else None,
        )

    def bound(self, name: str) -> bool:
        claim = self.claims.get(name)
        volume = self.volumes.get(claim.volume) if claim else None
        return claim is not None and volume is not None and volume.claim == (name, claim.uid)

    def phase(self, name: str) -> str:
        """Of the claim, and of the volume that it has."""
        return "Bound" if self.bound(name) else "Pending"

    def begun(self, journal: Journal) -> Journal:
        old = {
            o: OriginalPvc({"uid": c.uid, "spec": {}}, c.volume)
            for o in range(3)
            if (c := self.claims.get(f"data-pc-{o}"))
        }
        return replace(journal, old=old, before=self.replicas, policy={"spec": {}})

    # What happens by itself

    def tick(self) -> None:
        self.now += 1
        wanted = set(range(self.first, self.first + (self.replicas or 0)))
        if gone := self.pods - wanted:
            self.pods.discard(max(gone))
        elif self.pods != wanted:
            self.start(min(wanted - self.pods))
        for name, claim in list(self.claims.items()):
            mounted = any(name == f"data-pc-{o}" for o in self.pods)
            if claim.going and not mounted:
                del self.claims[name]
            volume = self.volumes.get(claim.volume)
            if volume is not None and volume.claim == (name, ""):
                volume.claim = (name, claim.uid)
        for name, volume in list(self.volumes.items()):
            claim_name, uid = volume.claim
            there = self.claims.get(claim_name)
            if uid and (there is None or there.uid != uid) and volume.reclaim == "Delete":
                assert name not in self.had, "a volume of before is gone"
                del self.volumes[name]
        self.check()

    def start(self, ordinal: int) -> None:
        name = f"data-pc-{ordinal}"
        assert name in self.claims, "the set would make an empty claim"
        if self.bound(name) and not self.claims[name].going:
            self.pods.add(ordinal)
            self.proven_at = self.now

    def check(self) -> None:
        running = {self.volumes[self.claims[f"data-pc-{o}"].volume].holds for o in self.pods}
        assert len(running) <= 1 and running <= {"before", "copy"}, f"members run on {running}"
        for name in self.had:
            assert name in self.volumes and self.volumes[name].holds == "before"
            assert self.volumes[name].claim[0] == f"data-pc-{name[-1]}", (
                "a volume of before is somebody else's"
            )
        if self.pods and running == {"copy"}:
            assert self.journal is not None and (self.policy == POLICY_RESTRICTED or self.journal.opened), (
                "clients reach members that are not proven"
            )

    # What is done

    def act(self, action: model.Action, cut: int = 99) -> bool:
        """Do it; a Copy is cut off after so many of its steps."""
        if isinstance(action, model.Copy):
            for number, step in enumerate(self.copying(action.ordinals)):
                if number >= cut:
                    return False
                step()
            return True
        doing = getattr(self, f"do_{type(action).__name__.lower()}", None)
        if doing is not None:
            doing(action)
        return doing is not None

    def copying(self, ordinals: t.Sequence[int]) -> t.Iterator[t.Callable[[], None]]:
        for o in ordinals:
            name, volume = self.j.staging_pvc_name(o), f"new-{o}-{self.uid()}"
            if name not in self.claims:
                yield lambda name=name, volume=volume: self.make_copy(name, volume)
            job = f"Job/{name}"
            yield lambda job=job: self.tools.add(job)
            yield lambda name=name: setattr(self.volumes[self.claims[name].volume], "holds", "copy")
            yield lambda name=name: setattr(self.volumes[self.claims[name].volume], "reclaim", "Retain")
            yield lambda name=name: setattr(self.volumes[self.claims[name].volume], "copied", True)
            yield lambda o=o, name=name: setattr(
                self, "journal", replace(self.j, new={**self.j.new, o: self.claims[name].volume})
            )
            yield lambda job=job: self.tools.discard(job)

    def make_copy(self, name: str, volume: str) -> None:
        uid = self.uid()
        self.claims[name] = SimClaim(uid, volume)
        self.volumes[volume] = SimVolume("half", "Retain", (name, uid))

    def uid(self) -> str:
        self.uids += 1
        return f"uid{self.uids}"

    @property
    def j(self) -> Journal:
        assert self.journal is not None, "an action without a journal"
        return self.journal

    def do_writejournal(self, _action: model.WriteJournal) -> None:
        self.journal = self.begun(self.journal if self.journal and not self.journal.ended else WANTED)

    def do_retainvolume(self, action: model.RetainVolume) -> None:
        self.volumes[action.volume].reclaim = "Retain"

    def do_discard(self, action: model.Discard) -> None:
        assert action.volume not in self.had
        volume = self.volumes[action.volume]
        volume.reclaim, volume.claim = "Delete", (volume.claim[0], volume.claim[1] or "discarded")

    def do_isolateclients(self, _action: model.IsolateClients) -> None:
        self.policy = POLICY_RESTRICTED

    def do_admitclients(self, _action: model.AdmitClients) -> None:
        self.policy = POLICY_OPEN

    def do_recordstopping(self, _action: model.RecordStopping) -> None:
        self.journal = replace(self.j, stopped=True, newest={"g": 100})

    def do_scale(self, action: model.Scale) -> None:
        self.replicas, self.first = action.replicas, action.first_ordinal or 0

    def do_remove(self, action: model.Remove) -> None:
        claim = self.claims[action.pvc]
        volume = self.volumes.get(claim.volume)
        assert volume is None or claim.volume not in self.had or volume.reclaim == "Retain"
        claim.going = True

    def do_reservevolume(self, action: model.ReserveVolume) -> None:
        self.volumes[action.volume].claim = (action.pvc, "")

    def do_createclaim(self, action: model.CreateClaim) -> None:
        name = f"data-pc-{action.ordinal}"
        assert name not in self.claims
        self.claims[name] = SimClaim(self.uid(), action.volume)

    def do_labelkeptvolume(self, action: model.LabelKeptVolume) -> None:
        self.volumes[action.volume].kept = action.is_retained

    def do_createobject(self, action: model.CreateObject) -> None:
        self.missing.remove(action.kind_and_name)
        self.replicas = 0 if self.replicas is None else self.replicas
        self.policy = POLICY_RESTRICTED

    def do_unmarkcopy(self, action: model.UnmarkCopy) -> None:
        self.volumes[action.volume].copied = False

    def do_removeleftover(self, action: model.RemoveLeftover) -> None:
        self.tools.discard(action.kind_and_name)

    def do_recordrollback(self, _action: model.RecordRollback) -> None:
        self.journal = replace(self.j, back=True)

    def do_deleteset(self, _action: model.DeleteSet) -> None:
        assert not self.pods
        self.replicas = None

    def do_recordadmission(self, _action: model.RecordAdmission) -> None:
        self.journal = replace(self.j, opened=True)

    def do_recordend(self, action: model.RecordEnd) -> None:
        self.journal = replace(self.j, ended=action.state)
