# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which disaster it is, by the volumes that are left, and how a majority of them is brought back. Pure.

While a majority has its volumes, no acknowledged raft write is lost; message shards are another matter (see
``cluster/shard_loss``). The other members are kept from starting until that majority has elected.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..cluster import members, names, pvc_findings
from ..cluster.model import Member, Reason
from ..k8s.volume_specs import build_reclaim_policy_patch, build_reserve_for_pvc_patch
from ..membership import peers, sleep
from ..operation import pod_specs, steps
from ..operation.model import Hold
from ..operation.steps import Action, Create, Delete, Done, Patch, StepState
from ..volumes import data_annotations
from ..volumes.model import parse_persistent_volume

DAMAGED_VOLUME_CODES = ("wrong_id", "storage_error", "raft_stopped", "content_missing", "membership_differs")


class VolumeDamage(t.NamedTuple):
    """What has become of the members' volumes."""

    ordinals: range
    lost_members: t.Mapping[int, str]  # ordinal -> why, in words
    released_volumes: t.Mapping[int, Object]  # ordinal -> its own volume, which its claim is not bound to

    @property
    def surviving_ordinals(self) -> list[int]:
        """Whose data is there."""
        return [ordinal for ordinal in self.ordinals if ordinal not in self.lost_members]

    @property
    def has_majority(self) -> bool:
        """Are they enough to elect?"""
        return 2 * len(self.surviving_ordinals) > len(self.ordinals)


def find_member_ordinals(look: StepState, asked: int | None) -> range:
    """Those that the cluster has, however its set is scaled now. :param asked: how many a person says."""
    if note := sleep.read_hibernation_record(look):
        return note.ordinals
    count = (
        asked
        or data_annotations.infer_member_count(look.sts.name, look.statefulset, look.pvcs)
        or len(peers.read_configured_peers(look))
    )
    return range(look.profile.first_ordinal, look.profile.first_ordinal + count)


def read_recorded_volumes(look: StepState) -> dict[str, str]:
    """Claim -> the volume on which its member was proven."""
    return {
        name: each.volume for name, each in (pvc_findings.read_pvc_record(look.sts.annotations) or {}).items()
    }


def assess_damage(look: StepState, every: range, named: t.Container[int]) -> VolumeDamage:
    """A member gets the volume back on which it was proven where it has no claim. Where it has another, or
    one that is being deleted, it does only if there is no majority without: else a new one is fresher.

    :param named: ordinals whose volume a person says to be lost; not believed of one that answers from it.
    """
    lost, released, spare = {}, {}, {}
    for ordinal in every:
        m, claim, own = (
            members.find_member(look.observation, ordinal),
            look.find_pvc(ordinal),
            _find_recorded_volume(look, ordinal),
        )
        if ordinal in named and not (m and _is_responding_with_intact_data(look, m)):
            lost[ordinal] = "it is said to be lost"
        elif own and (
            claim is None or (_is_pvc_for_volume(claim, own) and _read_pvc_phase(claim) == "Pending")
        ):
            released[ordinal] = own
        elif why := (m and _diagnose_loss_from_raft(look, m, len(every))) or _diagnose_loss_from_pvc(
            look, ordinal
        ):
            lost[ordinal] = why
            if own and claim and not _is_pvc_for_volume(claim, own):
                spare[ordinal] = own

    found = VolumeDamage(every, lost, released)
    if found.has_majority or can_survivors_accept_writes(look, found):
        return found
    return VolumeDamage(every, {o: why for o, why in lost.items() if o not in spare}, released | spare)


def _is_responding_with_intact_data(look: StepState, m: Member) -> bool:
    return bool(m.raft) and not any(
        r.member == m.ordinal and r.code in DAMAGED_VOLUME_CODES for r in look.health.reasons
    )


def _find_recorded_volume(look: StepState, ordinal: int) -> Object | None:
    """The volume that is recorded for a member, where that is still there and its own."""
    name = look.sts.pvc_name(ordinal)
    live = look.objects.get((steps.PV_KIND, read_recorded_volumes(look).get(name, "")))
    note = names.read_unfinished_replacement(look.sts.annotations)
    if live is None or (note and note.ordinal == ordinal):
        return None

    volume = parse_persistent_volume(live)
    own = (volume.pvc_namespace, volume.pvc) == (look.namespace, name)
    stays = (
        volume.reclaim_policy == "Retain" or look.find_bound_volume(ordinal) is live
    ) and not volume.terminating
    has_left = names.LEFT_RAFT_ANNOTATION in (live["metadata"].get("annotations") or {})
    return live if own and stays and not has_left else None


def _is_pvc_for_volume(claim: Object, volume: Object) -> bool:
    return claim["spec"].get("volumeName") == volume["metadata"]["name"] and not names.is_pvc_terminating(
        claim
    )


def _read_pvc_phase(claim: Object) -> str:
    return str(claim.get("status", {}).get("phase", "Pending"))


def _diagnose_loss_from_pvc(look: StepState, ordinal: int) -> str:
    claim = look.find_pvc(ordinal)
    note = names.read_unfinished_replacement(look.sts.annotations)
    if note and note.ordinal == ordinal:
        return "its volume is being replaced"
    if claim is None:
        return "it has no claim"
    if _read_pvc_phase(claim) != "Bound":
        return f"its claim is {_read_pvc_phase(claim)}"
    if names.is_pvc_terminating(claim) and not members.is_ordinal_running(look.observation, ordinal):
        return "its claim is being deleted"

    has = claim["spec"]["volumeName"]
    had = read_recorded_volumes(look).get(claim["metadata"]["name"], has)
    return "" if had == has else f"it stands on {has}, and was proven on {had}"


def _diagnose_loss_from_raft(look: StepState, m: Member, count: int) -> str:
    """Two clusters are told apart by their voters: the one that was there first knows all."""
    reasons = look.health.reasons
    if any(r.code == "member_empty" and r.member == m.ordinal for r in reasons):
        return "its volume is empty"

    def knows_all(each: Member) -> bool:
        return all(len(config) == count for view in (each.raft or {}).values() for config in view.voters)

    split = any(r.code == "split_brain" for r in reasons)
    if (
        split
        and not knows_all(m)
        and any(other.raft and knows_all(other) for other in look.observation.members)
    ):
        return "it has founded a cluster of its own, whose writes stay on its volume"
    return ""


def can_survivors_accept_writes(look: StepState, found: VolumeDamage) -> bool:
    """Does every group take writes, with the survivors among its voters?"""
    groups = look.health.groups
    ids = {look.profile.member_id(ordinal) for ordinal in found.surviving_ordinals}
    return bool(groups and ids) and all(g.writes_possible and ids <= set(g.voters) for g in groups)


def has_unchecked_rollout(look: StepState) -> bool:
    """Is a template on its way that has passed no gate, or a way back from one not at its end?"""
    sts = look.sts
    if sts.annotations.get(names.STAGED_ANNOTATION) == sts.template_hash:
        return (
            names.ROLLBACK_ANNOTATION in sts.annotations
            and sts.annotations.get(names.STATE_ANNOTATION) != "done"
        )
    return (
        sts.generation_observed
        and bool(members.list_outdated_members(look.observation, sts))
        and sts.partition < sts.replicas
    )


def check_preconditions(look: StepState, found: VolumeDamage) -> t.Iterator[Reason]:
    """What has to be ended first; a cluster that sleeps on all its volumes only has to wake."""
    for reason in members.check_unfinished_operations(look.sts.annotations):
        if reason.code != "asleep" or not (found.lost_members or found.released_volumes):
            yield reason
    yield from look.observation.read_errors
    yield from (r for r in look.health.reasons if r.code in ("claim_shared", "no_claim_template"))
    if "scaled in" in look.sts.pvc_deletion_triggers and (
        _needs_all_members_stopped(look, found) or not found.has_majority
    ):
        yield from pvc_findings.check_retention_policy(["scaled in"])

    count, listed = len(found.ordinals), len(peers.read_configured_peers(look))
    if not found.surviving_ordinals:
        yield Reason("no_survivor", "no member has its volume any more")
    if look.sts.replicas > count or listed not in (0, count):
        text = f"{count} members are meant; the set has {look.sts.replicas}, and their configuration {listed}"
        yield Reason("replicas_changed", text)

    # A process that nobody reaches may still vote.
    gone = [*found.lost_members, *found.released_volumes]
    yield from (r for r in look.health.reasons if r.code == "node_not_ready" and r.member in gone)
    yield from (
        _check_majority_recovery(look, found) if found.has_majority else _check_minority_recovery(look, found)
    )


def _check_majority_recovery(look: StepState, found: VolumeDamage) -> t.Iterator[Reason]:
    answering = [m for m in look.observation.members if m.raft and m.ordinal in found.surviving_ordinals]
    if can_survivors_accept_writes(look, found) and 2 * len(answering) <= len(found.ordinals):
        yield Reason(
            "would_break_quorum", f"it takes writes, and would not without members {list(found.lost_members)}"
        )

    for ordinal in found.surviving_ordinals:
        claim, name = look.find_pvc(ordinal), look.sts.pvc_name(ordinal)
        if (
            claim
            and not look.find_pod(ordinal)
            and name not in read_recorded_volumes(look)
            and not data_annotations.read_data_annotation(claim)
        ):
            yield Reason("claim_unknown", f"nothing says that {name} has its member's data", ordinal)


def _check_minority_recovery(look: StepState, found: VolumeDamage) -> t.Iterator[Reason]:
    if can_survivors_accept_writes(look, found):
        text = f"members {list(found.lost_members)} have lost their volumes, and yet all groups take writes"
        yield Reason("quorum_lives", text)
    if not peers.read_configured_peers(look):
        yield Reason("peers_unknown", f"ConfigMap {look.sts.config_map} lists no members")
    if look.sts.current_revision != look.sts.update_revision:
        yield Reason("revisions_differ", "an update is under way: nobody knows on which revision they start")


def _needs_all_members_stopped(look: StepState, found: VolumeDamage) -> bool:
    """The controller would make a claim again that is to make way; a restore wants all ordinals or none."""
    in_the_way = any(
        (c := look.find_pvc(o)) and not _is_pvc_for_volume(c, own)
        for o, own in found.released_volumes.items()
    )
    some = 0 < look.sts.replicas < len(found.ordinals)
    shifted = some or look.sts.first_ordinal != found.ordinals.start
    return (in_the_way and look.sts.replicas > 0) or (shifted and not found.has_majority)


def format_plan_lines(look: StepState, found: VolumeDamage) -> list[str]:
    """What is done before any volume is replaced or copied."""
    lines = [
        f"{look.get_pod_name(ordinal)}  gets its volume {volume['metadata']['name']} back"
        for ordinal, volume in found.released_volumes.items()
    ]
    if _needs_all_members_stopped(look, found):
        lines.insert(
            0, "all members stop; what was written to other volumes than the proven ones is given up"
        )
    if not found.has_majority:
        too_few = f"too few are left to elect: it goes on from a copy of one of {found.surviving_ordinals}"
        return [*lines, f"{too_few}, which may lack the last writes"] if lines else []

    if sleep.restore_client_access(look):
        lines.append("clients are let in again")
    for ordinal, why in found.lost_members.items():
        lines.append(f"{look.get_pod_name(ordinal)}  gets a new volume: {why}")
    lines += [
        f"{look.get_pod_name(o)}  starts on its own volume"
        for o in found.surviving_ordinals
        if look.find_pod(o) is None
    ]
    enough = f"{len(found.surviving_ordinals)} of {len(found.ordinals)} volumes are there"
    return [f"{enough}: nothing that was acknowledged from them is lost", *lines] if lines else []


def decide(look: StepState, found: VolumeDamage, named: t.Container[int]) -> Action:
    """The next action. :param found: as the plan has told it."""
    if not look.completed_writes:
        if assess_damage(look, found.ordinals, named).lost_members.keys() != found.lost_members.keys():
            return Hold.from_reasons(
                Reason("changed_meanwhile", "other volumes are lost than the plan has told")
            )
        if against := tuple(check_preconditions(look, found)):
            return Hold(against)

    if _needs_all_members_stopped(look, found):
        return steps.build_statefulset_patch(
            look, "all members stop", {}, **sleep.build_ordinal_range_spec(found.ordinals.start, 0)
        )
    for ordinal in found.released_volumes:
        if first := _decide_rebind_volume(look, ordinal):
            return first
    if not found.has_majority:
        return Done("every volume that is left has its claim")

    note = names.read_unfinished_replacement(look.sts.annotations)
    for ordinal in found.lost_members:
        if not (note and note.ordinal == ordinal) and (aside := _decide_block_lost_member(look, ordinal)):
            return aside
    return (
        _decide_start_survivors(look, found)
        or sleep.restore_client_access(look)
        or Done("a majority has elected, and takes writes")
    )


def _build_member_pvc(look: StepState, ordinal: int, **meta: t.Any) -> Object:
    templates = {each["metadata"]["name"]: each for each in look.statefulset["spec"]["volumeClaimTemplates"]}
    return pod_specs.build_member_pvc(
        look.statefulset, templates[look.sts.pvc_template], {"name": look.sts.pvc_name(ordinal), **meta}
    )


def _decide_retain_volume(look: StepState, ordinal: int) -> Patch | None:
    volume = look.find_bound_volume(ordinal)
    if volume is None or parse_persistent_volume(volume).reclaim_policy == "Retain":
        return None
    return Patch(
        f"{look.get_pod_name(ordinal)}  its volume {volume['metadata']['name']} is kept",
        volume,
        build_reclaim_policy_patch("Retain"),
    )


def _decide_rebind_volume(look: StepState, ordinal: int) -> Action | None:
    """The steps by which a member gets its own volume back; None once it has it."""
    volume, there, claim = (
        _find_recorded_volume(look, ordinal),
        look.find_pvc(ordinal),
        look.sts.pvc_name(ordinal),
    )
    if volume is None:
        return Hold.from_reasons(Reason("changed_meanwhile", f"the volume of {claim} is gone", ordinal))

    name = volume["metadata"]["name"]
    if there and not _is_pvc_for_volume(there, volume):
        stops = steps.plan_deletion(look, look.find_pod(ordinal), f"{look.get_pod_name(ordinal)}  stops")
        return _decide_retain_volume(look, ordinal) or stops or steps.plan_pvc_deletion(look, ordinal)
    if there:
        waits = Reason("claim_pending", f"{claim} is not bound to {name} yet", ordinal)
        return None if _read_pvc_phase(there) == "Bound" else steps.wait_or_stop(look, waits)

    if parse_persistent_volume(volume).pvc_uid:
        return Patch(
            f"{name} waits for {claim}", volume, build_reserve_for_pvc_patch("", look.namespace, claim)
        )

    made = _build_member_pvc(look, ordinal)
    return Create(f"{claim} is made for {name}", {**made, "spec": {**made["spec"], "volumeName": name}})


def _decide_block_lost_member(look: StepState, ordinal: int) -> Action | None:
    """The controller makes no pod for a claim that is being deleted, and our finalizer keeps it so."""
    name, claim = look.get_pod_name(ordinal), look.find_pvc(ordinal)
    held = f"{name}  is kept from starting"
    if claim is None:
        return Create(held, _build_member_pvc(look, ordinal, finalizers=[names.REPLACING_FINALIZER]))
    if kept := _decide_retain_volume(look, ordinal):
        return kept

    finalizers = claim["metadata"].get("finalizers") or []
    if not names.is_pvc_terminating(claim):
        hold = {"metadata": {"finalizers": [*finalizers, names.REPLACING_FINALIZER]}}
        return Delete(held, claim) if names.REPLACING_FINALIZER in finalizers else Patch(held, claim, hold)

    stops = steps.plan_deletion(look, look.find_pod(ordinal), f"{name}  stops")
    return stops or (
        None if names.has_collection_finalizer(finalizers) else steps.plan_deletion(look, claim, held)
    )


def _decide_start_survivors(look: StepState, found: VolumeDamage) -> Action | None:
    every = found.ordinals
    for ordinal in found.surviving_ordinals:
        if why := _diagnose_loss_from_pvc(look, ordinal):
            return Hold.from_reasons(
                Reason("changed_meanwhile", f"member {ordinal} has lost its volume too: {why}", ordinal)
            )

    if [m.ordinal for m in look.observation.members] != list(
        every
    ) or names.HIBERNATION_ANNOTATION in look.sts.annotations:
        size = sleep.build_ordinal_range_spec(every.start, len(every))
        return steps.build_statefulset_patch(
            look, f"the set has {len(every)} members again", {names.HIBERNATION_ANNOTATION: None}, **size
        )
    if first := steps.plan_next_pod_creation(look, found.surviving_ordinals):
        return first
    if not found.lost_members:
        return steps.check_health_gate(look)

    # What is said of the whole is said of those that are lost, too.
    own = [r for r in look.health.reasons if r.member in found.surviving_ordinals]
    if own or not can_survivors_accept_writes(look, found):
        return steps.wait_or_stop(
            look, *own, Reason("no_leader", "the members that are left are yet to elect")
        )
    return None
