# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What speaks against health outside raft: the set, its pods, their answers, nodes, traffic and volumes."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..k8s.event_messages import GENERIC_KUBELET_ERROR_PREFIX
from ..server.profiles import PROFILES, Profile
from ..server.versions import parse_image_tag
from . import claim_findings, names
from .members import unsettled
from .model import Event, Member, Observation, Pod, Reason, SetView
from .views import RECENT_SECONDS, seconds


def findings(seen: Observation, sts: SetView, min_free_percent: int) -> t.Iterator[Reason]:
    """Every reason; ``min_free_percent`` 0 asks nothing of the volumes' free space."""
    yield from _set(seen, sts)
    yield from seen.unknown
    if not seen.unknown and (seen.served is None or seen.budgets is None):
        yield Reason("unknown_fact", "services or disruption budgets could not be read")
    for member in seen.members:
        yield from _pod(member, seen.events)
        yield from _answers(member, seen)
        yield from _node(member, seen)
        yield from _traffic(member, seen, sts.name)
        yield from _claim(member, seen, sts, min_free_percent)


def without_right(seen: Observation) -> Observation:
    """A look by which nobody has to grant node statistics, since no free space was demanded."""

    def forgone(m: Member) -> Member:
        return replace(m, claim=claim_findings.forgone(m.claim, seen.at)) if m.claim else m

    return replace(seen, members=tuple(map(forgone, seen.members)))


def concerns(seen: Observation) -> t.Iterator[Reason]:
    """Worth knowing, and no reason against health."""
    if seen.set is not None:
        yield from claim_findings.retention(seen.set.deletes)
    for name in seen.missing:
        text = (
            f"ConfigMap {name} does not exist: members that run do not notice, none of them can start again"
        )
        yield Reason("named_missing", text)
    if seen.budgets == ():
        yield Reason(
            "budget_missing", "no disruption budget covers the members: a node drain may take several at once"
        )

    yield from _exhausted(seen)
    yield from _bound(seen)
    yield from _revisions(seen)
    yield from _strangers(seen)
    for m in seen.members:
        yield from _restarted(m, seen.at)
        yield from _altered(m, seen.set)
        if m.claim is not None:
            yield from claim_findings.unmeasurable(m.claim)

    annotations = seen.set.annotations if seen.set else {}
    yield from claim_findings.unreadable(annotations)
    for m in seen.members:
        if m.claim is not None:
            yield from claim_findings.made_again(m.claim, annotations)


def _bound(seen: Observation) -> t.Iterator[Reason]:
    """Members that could not start again; a node that is not Ready has its own reason and advice."""
    for m in seen.members:
        node = seen.nodes.get(m.pod.node) if m.pod else None
        why = seen.nowhere_to_go.get(m.ordinal)
        if why and (node is None or node.ready):
            yield Reason("nowhere_to_go", f"member {m.ordinal} could not start again: {why}", m.ordinal)


def _revisions(seen: Observation) -> t.Iterator[Reason]:
    """Members run different templates, or all of them another than the set has."""
    running = sorted({m.pod.revision for m in seen.members if m.pod})
    newest = seen.set.update_revision if seen.set and seen.set.observed else ""
    if len(running) > 1:
        yield Reason("revisions_differ", f"members run different revisions: {', '.join(running)}")
    elif running and seen.set and newest not in ("", *running):
        text = f"no member runs the set's template yet: {newest}, with {parse_image_tag(seen.set.image)}"
        yield Reason("revisions_differ", text)


def _strangers(seen: Observation) -> t.Iterator[Reason]:
    """Pods with the members' labels, as of a manifest that was copied: some clients get to them."""
    if seen.set is None or not seen.served:
        return
    members = {m.pod.uid for m in seen.members if m.pod}
    reached = seen.served.get(seen.set.name, frozenset()) - {""}
    others = reached - members
    if others and others != reached:  # else it is no member's at all, which speaks against health
        text = f"service {seen.set.name} leads to {len(reached)} pods, of which {len(others)} are no members"
        yield Reason("not_in_service", text)


def _exhausted(seen: Observation) -> t.Iterator[Reason]:
    running = [m.pod for m in seen.members if m.pod]
    all_ready = len(running) == len(seen.members) and all(pod.ready for pod in running)
    budgets = seen.budgets or ()
    if len(budgets) > 1:
        names = " and ".join(sorted(budget.name for budget in budgets))
        yield Reason(
            "budget_exhausted",
            f"budgets {names} cover the same members: Kubernetes evicts no pod that has more than one, and"
            " node drains will hang",
        )
    for budget in budgets:
        if budget.closed:
            yield Reason(
                "budget_closed",
                f"budget {budget.name} is closed: an operation is under way, or was killed",
            )
        elif budget.allowed == 0 and all_ready:
            yield Reason(
                "budget_exhausted",
                f"budget {budget.name} grants no disruption although all members are Ready: node drains will"
                " hang",
            )


def _restarted(m: Member, now: float) -> t.Iterator[Reason]:
    if m.pod is None or not m.pod.restarts:
        return

    since = seconds(m.pod.started_at)
    if since is None or now - since > RECENT_SECONDS:
        return

    ended = f", after {m.pod.last_exit}" if m.pod.last_exit else ""
    text = f"{m.pod.name} restarted {int(now - since)} s ago{ended}"
    yield Reason("restarted", text, m.ordinal)


def _altered(m: Member, sts: SetView | None) -> t.Iterator[Reason]:
    """A pod's image can be changed in the pod alone, whose revision stays."""
    if m.pod is None or sts is None or not sts.observed:
        return
    if m.pod.revision != sts.update_revision:
        return

    runs = parse_image_tag(m.pod.image)
    wanted = parse_image_tag(sts.image)
    resolved = runs.startswith("sha256:") and not wanted.startswith("sha256:")  # by an admission
    if runs != wanted and not resolved:
        text = f"{m.pod.name} runs {runs}, and its template has {wanted}, which its next start brings"
        yield Reason("revisions_differ", text, m.ordinal)


def _set(seen: Observation, sts: SetView) -> t.Iterator[Reason]:
    if sts.terminating:
        yield Reason("set_missing", "the StatefulSet is being deleted: no pod of it is made again")
    if not sts.observed:
        yield Reason(
            "set_not_observed", "the StatefulSet controller has not yet seen the newest specification"
        )
    if not sts.has_claims:
        yield claim_findings.NO_TEMPLATE
    yield from _services(seen, sts)
    yield from unsettled(sts.annotations)
    if not seen.members and names.ASLEEP not in sts.annotations:
        yield Reason("no_members", "the StatefulSet is scaled to zero: nothing serves")
    for name in seen.foreign_pods:
        yield Reason("foreign_pod", f"pod {name} belongs to the set but is none of its ordinals")
    for pod, ordinal in seen.intruders:
        yield claim_findings.shared(sts.claim(ordinal), ordinal, pod)
    note = names.replacement_under_way(sts.annotations)
    if note:
        yield claim_findings.unfinished(note)
        yield from _held(seen, note)
    if sts.create_failure:
        yield Reason("pod_cannot_be_created", sts.create_failure)


def _held(seen: Observation, note: names.ReplacementNote) -> t.Iterator[Reason]:
    for m in seen.members:
        if m.ordinal == note.source and (m.pod is None or not m.pod.node):
            text = f"member {m.ordinal} is stopped to be copied for member {note.ordinal}: writes stand still"
            yield Reason("member_held", text, m.ordinal)


def _services(seen: Observation, sts: SetView) -> t.Iterator[Reason]:
    """Those without which nobody finds anybody, as soon as connections are made anew."""
    if seen.served is None:
        return
    views = [view for m in seen.members for view in (m.raft or {}).values()]
    by_name = any(f".{sts.service}" in address for view in views for address in view.nodes.values())
    ours = names.PROFILE in sts.annotations  # which a deployment gives both
    ready = {m.pod.uid for m in seen.members if m.pod and m.pod.ready and not m.pod.terminating}

    wanted = [(sts.name, ours, "clients find no member by it")]
    if sts.service and (by_name or ours):
        wanted.append((sts.service, True, "members have no names"))
    for service, is_needed, harm in wanted:
        if service in seen.served:
            if ready and not ready & seen.served[service]:  # its selector was changed, or theirs
                yield Reason("not_in_service", f"service {service} leads to no member: {harm}")
        elif is_needed:
            yield Reason("service_missing", f"service {service} does not exist: {harm}")


def _pod(m: Member, events: t.Iterable[Event]) -> t.Iterator[Reason]:
    pod = m.pod
    if pod is None:
        yield Reason("pod_missing", f"ordinal {m.ordinal} has no pod", m.ordinal)
        return

    if pod.terminating:
        words = _said_by_kubelet(pod, events, ENDING)
        yield Reason("pod_terminating", f"{pod.name} is being deleted{words and f': {words}'}", m.ordinal)
    if pod.trouble:
        bare = "Back-off" in pod.message and "ErrImagePull" not in pod.message  # an older kubelet's words
        words = _said_by_kubelet(pod, events, PULLING) if bare and pod.trouble == "pod_image" else ""
        yield Reason(pod.trouble, f"{pod.name}: {pod.message}{words and f': {words}'}", m.ordinal)
    elif not pod.ready:
        kept_by = _said_by_kubelet(pod, events, PROBING if pod.started else KEPT)
        said = "".join(f": {words}" for words in (pod.message, kept_by) if words)
        yield Reason("pod_not_ready", f"{pod.name} is {pod.phase} but not Ready{said}", m.ordinal)


# Why a pod that has its node has no container yet: nothing in the pod itself says it.
KEPT = ("FailedMount", "FailedAttachVolume", "FailedMapVolume", "FailedCreatePodSandBox", "NetworkNotReady")
# What its probes were told, why it does not end, and why its image does not come.
PROBING, ENDING, PULLING = ("Unhealthy",), ("FailedKillPod",), ("Failed",)


def _said_by_kubelet(pod: Pod, events: t.Iterable[Event], reasons: t.Container[str]) -> str:
    """Its newest words about a pod, of these reasons."""
    return _said(f"Pod/{pod.name}", pod.created, events, reasons)


def _said(about: str, since: str, events: t.Iterable[Event], reasons: t.Container[str]) -> str:
    """The newest words about an object since then, of these reasons; those that only name a state are left
    out.
    """
    told = [
        e
        for e in events
        if e.object == about
        and e.reason in reasons
        and not e.message.startswith(GENERIC_KUBELET_ERROR_PREFIX)
    ]
    said = [e.message for e in told if e.at >= since]
    return said[-1] if said else ""


def _wrong_answers(m: Member) -> dict[str, str]:
    """Code -> words, of each question that was answered badly or not at all."""
    unread = m.raft_error if m.raft is None else None
    wrong = {}
    for answer in (unread, m.alive, m.ready):
        if answer is not None and answer.ok is False:
            wrong[answer.reason] = answer.detail
    return wrong


def _answers(m: Member, seen: Observation) -> t.Iterator[Reason]:
    if m.pod is None:
        return
    # Mostly said by the pod's own reason; a pod that nobody asked is not well because it is Ready.
    if not m.pod.started:
        if m.pod.ready and not m.pod.trouble and not m.pod.terminating:
            yield Reason(
                "no_answer",
                f"{m.pod.name} is Ready, but none of its containers is seen to run as the member: nobody was"
                " asked",
                m.ordinal,
            )
        return

    wrong = _wrong_answers(m)
    age = _starting_for(m.pod, seen.at)
    if "port_closed" in wrong and age is not None:
        wrong.pop("port_closed")
        text = f"{m.pod.name} runs for {age} s and does not listen yet; its probes give it {m.pod.grace} s"
        yield Reason("starting", text, m.ordinal)
    for code, detail in wrong.items():
        yield Reason(code, f"{m.pod.name}: {detail}", m.ordinal)
    if wrong or age is not None:
        return
    if not m.raft:
        yield Reason("no_answer", f"{m.pod.name}: its raft metrics could not be read", m.ordinal)
    elif _unasked(m, PROFILES.get(seen.profile)):
        yield Reason("no_answer", f"{m.pod.name}: it was not asked for its own health", m.ordinal)


def _unasked(m: Member, profile: Profile | None) -> bool:
    """Is there a question that its server answers, and nobody has put?"""
    if profile is None:
        return False
    questions = ((profile.ready_path, m.ready), (profile.alive_path, m.alive))
    return any(path and answer.ok is None for path, answer in questions)


def _starting_for(pod: Pod, now: float) -> int | None:
    """Seconds since its container started, while Kubernetes itself would still wait; None after that, or
    where it is Ready.
    """
    since = seconds(pod.started_at)
    if pod.ready or since is None or now - since > pod.grace:
        return None
    return max(0, int(now - since))


def _node(m: Member, seen: Observation) -> t.Iterator[Reason]:
    if m.pod is None or not m.pod.node:
        return
    node = seen.nodes.get(m.pod.node)
    if node is None:
        if not seen.unknown:
            yield Reason("unknown_fact", f"node {m.pod.node} of {m.pod.name} could not be read", m.ordinal)
        return
    if not node.ready:
        text = f"{m.pod.name} stands on node {node.name}, which is not Ready"
        if m.raft_error.reason == "no_answer":
            step = f"replace_member -e pc_ordinal={m.ordinal} -e pc_node_off={node.name}"
            text += f"; if it is off for sure: {step}"
        yield Reason("node_not_ready", text, m.ordinal)
    for pressure in node.pressures:
        yield Reason(
            "node_pressure",
            f"{m.pod.name} stands on node {node.name}, which has {pressure}: it may be evicted",
            m.ordinal,
        )


def _traffic(m: Member, seen: Observation, own: str) -> t.Iterator[Reason]:
    """:param own: the clients' service. Another may be for some members alone, as for a leader or a zone."""
    if m.pod is None or not m.pod.ready or m.pod.terminating or seen.served is None:
        return

    members = {o.pod.uid for o in seen.members if o.pod}
    serving = []
    missing = []
    for service, uids in sorted(seen.served.items()):
        selected = service == own or m.pod.uid in seen.withheld.get(service, ())
        if m.pod.uid in uids:
            serving.append(service)
        elif selected and uids & members:
            missing.append(service)

    if missing:
        said = f"by {', '.join(missing)}"
    elif not serving:
        said = "by any service"
    else:
        return
    yield Reason("not_in_service", f"{m.pod.name} is Ready but is not served {said}", m.ordinal)


def _claim(m: Member, seen: Observation, sts: SetView, least: int) -> t.Iterator[Reason]:
    claim = m.claim
    if claim is None:
        if not sts.has_claims:  # which is said of the set
            return
        if seen.claims_known:
            yield claim_findings.missing(sts.claim(m.ordinal), m.ordinal)
        elif not seen.unknown:
            yield Reason("unknown_fact", f"the claim of ordinal {m.ordinal} could not be read", m.ordinal)
        return

    note = names.replacement_under_way(sts.annotations)
    yield from claim_findings.deletion(claim, note)
    # One of that name may have been there before its pod.
    since = m.pod.created if m.pod else ""
    why = _said(f"PersistentVolumeClaim/{claim.name}", since, seen.events, (claim_findings.NOT_MADE,))
    yield from claim_findings.binding(
        claim, f"{claim_findings.NOT_MADE}: {why}" if why else "not bound to a volume"
    )
    yield from claim_findings.identity(claim, sts.annotations)
    for grows in claim_findings.growth(claim):  # one word here; ``pc_pvc_check`` says whether it has failed
        yield claim_findings.about(claim, "claim_resizing", grows.message)
    if m.pod is not None and m.pod.started:  # else nobody measures it, and other reasons say so
        yield from claim_findings.space(claim, seen.at, least)
