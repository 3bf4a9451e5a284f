# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What speaks against health outside raft: the set, its pods, their answers, nodes, traffic and volumes."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..k8s.event_messages import GENERIC_KUBELET_ERROR_PREFIX
from ..server.profiles import PROFILES, Profile
from ..server.versions import parse_image_tag
from . import names, pvc_findings
from .members import check_unfinished_operations
from .model import Event, Member, Observation, Pod, Reason, StatefulSetView
from .views import RECENT_EVENT_SECONDS, parse_timestamp


def find_health_problems(
    seen: Observation, sts: StatefulSetView, min_free_percent: int
) -> t.Iterator[Reason]:
    """Every reason; ``min_free_percent`` 0 asks nothing of the volumes' free space."""
    yield from _check_statefulset(seen, sts)
    yield from seen.read_errors
    if not seen.read_errors and (seen.ready_endpoints is None or seen.pdbs is None):
        yield Reason("unknown_fact", "services or disruption budgets could not be read")
    for member in seen.members:
        yield from _check_pod(member, seen.events)
        yield from _check_member_responses(member, seen)
        yield from _check_node(member, seen)
        yield from _check_member_in_services(member, seen, sts.name)
        yield from _check_pvc(member, seen, sts, min_free_percent)


def tolerate_missing_volume_stats(seen: Observation) -> Observation:
    """A look by which nobody has to grant node statistics, since no free space was demanded."""

    def forgone(m: Member) -> Member:
        return replace(m, pvc=pvc_findings.mark_usage_unavailable(m.pvc, seen.timestamp)) if m.pvc else m

    return replace(seen, members=tuple(map(forgone, seen.members)))


def find_health_warnings(seen: Observation) -> t.Iterator[Reason]:
    """Worth knowing, and no reason against health."""
    if seen.sts is not None:
        yield from pvc_findings.check_retention_policy(seen.sts.pvc_deletion_triggers)
    for name in seen.missing_config_maps:
        text = (
            f"ConfigMap {name} does not exist: members that run do not notice, none of them can start again"
        )
        yield Reason("named_missing", text)
    if seen.pdbs == ():
        yield Reason(
            "budget_missing", "no disruption budget covers the members: a node drain may take several at once"
        )

    yield from _check_pdbs(seen)
    yield from _check_members_reschedulable(seen)
    yield from _check_revisions(seen)
    yield from _check_foreign_endpoints(seen)
    for m in seen.members:
        yield from _check_recent_restart(m, seen.timestamp)
        yield from _check_image_matches_template(m, seen.sts)
        if m.pvc is not None:
            yield from pvc_findings.check_space_measurable(m.pvc)

    annotations = seen.sts.annotations if seen.sts else {}
    yield from pvc_findings.check_pvc_record_readable(annotations)
    for m in seen.members:
        if m.pvc is not None:
            yield from pvc_findings.check_pvc_not_recreated(m.pvc, annotations)


def _check_members_reschedulable(seen: Observation) -> t.Iterator[Reason]:
    """Members that could not start again; a node that is not Ready has its own reason and advice."""
    for m in seen.members:
        node = seen.nodes.get(m.pod.node) if m.pod else None
        why = seen.unschedulable_reasons.get(m.ordinal)
        if why and (node is None or node.ready):
            yield Reason("nowhere_to_go", f"member {m.ordinal} could not start again: {why}", m.ordinal)


def _check_revisions(seen: Observation) -> t.Iterator[Reason]:
    """Members run different templates, or all of them another than the set has."""
    running = sorted({m.pod.revision for m in seen.members if m.pod})
    newest = seen.sts.update_revision if seen.sts and seen.sts.generation_observed else ""
    if len(running) > 1:
        yield Reason("revisions_differ", f"members run different revisions: {', '.join(running)}")
    elif running and seen.sts and newest not in ("", *running):
        text = f"no member runs the set's template yet: {newest}, with {parse_image_tag(seen.sts.image)}"
        yield Reason("revisions_differ", text)


def _check_foreign_endpoints(seen: Observation) -> t.Iterator[Reason]:
    """Pods with the members' labels, as of a manifest that was copied: some clients get to them."""
    if seen.sts is None or not seen.ready_endpoints:
        return
    members = {m.pod.uid for m in seen.members if m.pod}
    reached = seen.ready_endpoints.get(seen.sts.name, frozenset()) - {""}
    others = reached - members
    if others and others != reached:  # else it is no member's at all, which speaks against health
        text = f"service {seen.sts.name} leads to {len(reached)} pods, of which {len(others)} are no members"
        yield Reason("not_in_service", text)


def _check_pdbs(seen: Observation) -> t.Iterator[Reason]:
    running = [m.pod for m in seen.members if m.pod]
    all_ready = len(running) == len(seen.members) and all(pod.ready for pod in running)
    budgets = seen.pdbs or ()
    if len(budgets) > 1:
        names = " and ".join(sorted(budget.name for budget in budgets))
        yield Reason(
            "budget_exhausted",
            f"budgets {names} cover the same members: Kubernetes evicts no pod that has more than one, and"
            " node drains will hang",
        )
    for budget in budgets:
        if budget.evictions_blocked:
            yield Reason(
                "budget_closed",
                f"budget {budget.name} is closed: an operation is under way, or was killed",
            )
        elif budget.disruptions_allowed == 0 and all_ready:
            yield Reason(
                "budget_exhausted",
                f"budget {budget.name} grants no disruption although all members are Ready: node drains will"
                " hang",
            )


def _check_recent_restart(m: Member, now: float) -> t.Iterator[Reason]:
    if m.pod is None or not m.pod.restart_count:
        return

    since = parse_timestamp(m.pod.started_at)
    if since is None or now - since > RECENT_EVENT_SECONDS:
        return

    ended = f", after {m.pod.last_exit}" if m.pod.last_exit else ""
    text = f"{m.pod.name} restarted {int(now - since)} s ago{ended}"
    yield Reason("restarted", text, m.ordinal)


def _check_image_matches_template(m: Member, sts: StatefulSetView | None) -> t.Iterator[Reason]:
    """A pod's image can be changed in the pod alone, whose revision stays."""
    if m.pod is None or sts is None or not sts.generation_observed:
        return
    if m.pod.revision != sts.update_revision:
        return

    runs = parse_image_tag(m.pod.image)
    wanted = parse_image_tag(sts.image)
    resolved = runs.startswith("sha256:") and not wanted.startswith("sha256:")  # by an admission
    if runs != wanted and not resolved:
        text = f"{m.pod.name} runs {runs}, and its template has {wanted}, which its next start brings"
        yield Reason("revisions_differ", text, m.ordinal)


def _check_statefulset(seen: Observation, sts: StatefulSetView) -> t.Iterator[Reason]:
    if sts.terminating:
        yield Reason("set_missing", "the StatefulSet is being deleted: no pod of it is made again")
    if not sts.generation_observed:
        yield Reason(
            "set_not_observed", "the StatefulSet controller has not yet seen the newest specification"
        )
    if not sts.has_pvc_template:
        yield pvc_findings.NO_PVC_TEMPLATE
    yield from _check_services(seen, sts)
    yield from check_unfinished_operations(sts.annotations)
    if not seen.members and names.HIBERNATION_ANNOTATION not in sts.annotations:
        yield Reason("no_members", "the StatefulSet is scaled to zero: nothing serves")
    for name in seen.foreign_pods:
        yield Reason("foreign_pod", f"pod {name} belongs to the set but is none of its ordinals")
    for pod, ordinal in seen.foreign_pvc_writers:
        yield pvc_findings.build_shared_pvc_reason(sts.pvc_name(ordinal), ordinal, pod)
    note = names.read_unfinished_replacement(sts.annotations)
    if note:
        yield pvc_findings.build_unfinished_replacement_reason(note)
        yield from _check_seed_source_stopped(seen, note)
    if sts.pod_create_error:
        yield Reason("pod_cannot_be_created", sts.pod_create_error)


def _check_seed_source_stopped(seen: Observation, note: names.ReplacementRecord) -> t.Iterator[Reason]:
    for m in seen.members:
        if m.ordinal == note.source and (m.pod is None or not m.pod.node):
            text = f"member {m.ordinal} is stopped to be copied for member {note.ordinal}: writes stand still"
            yield Reason("member_held", text, m.ordinal)


def _check_services(seen: Observation, sts: StatefulSetView) -> t.Iterator[Reason]:
    """Those without which nobody finds anybody, as soon as connections are made anew."""
    if seen.ready_endpoints is None:
        return
    views = [view for m in seen.members for view in (m.raft or {}).values()]
    by_name = any(f".{sts.service_name}" in address for view in views for address in view.nodes.values())
    ours = names.PROFILE_ANNOTATION in sts.annotations  # which a deployment gives both
    ready = {m.pod.uid for m in seen.members if m.pod and m.pod.ready and not m.pod.terminating}

    wanted = [(sts.name, ours, "clients find no member by it")]
    if sts.service_name and (by_name or ours):
        wanted.append((sts.service_name, True, "members have no names"))
    for service, is_needed, harm in wanted:
        if service in seen.ready_endpoints:
            if ready and not ready & seen.ready_endpoints[service]:  # its selector was changed, or theirs
                yield Reason("not_in_service", f"service {service} leads to no member: {harm}")
        elif is_needed:
            yield Reason("service_missing", f"service {service} does not exist: {harm}")


def _check_pod(m: Member, events: t.Iterable[Event]) -> t.Iterator[Reason]:
    pod = m.pod
    if pod is None:
        yield Reason("pod_missing", f"ordinal {m.ordinal} has no pod", m.ordinal)
        return

    if pod.terminating:
        words = _find_pod_event_message(pod, events, TERMINATION_EVENT_REASONS)
        yield Reason("pod_terminating", f"{pod.name} is being deleted{words and f': {words}'}", m.ordinal)
    if pod.problem_code:
        bare = "Back-off" in pod.message and "ErrImagePull" not in pod.message  # an older kubelet's words
        words = (
            _find_pod_event_message(pod, events, IMAGE_PULL_EVENT_REASONS)
            if bare and pod.problem_code == "pod_image"
            else ""
        )
        yield Reason(pod.problem_code, f"{pod.name}: {pod.message}{words and f': {words}'}", m.ordinal)
    elif not pod.ready:
        kept_by = _find_pod_event_message(
            pod, events, PROBE_EVENT_REASONS if pod.container_running else POD_SETUP_EVENT_REASONS
        )
        said = "".join(f": {words}" for words in (pod.message, kept_by) if words)
        yield Reason("pod_not_ready", f"{pod.name} is {pod.phase} but not Ready{said}", m.ordinal)


# Why a pod that has its node has no container yet: nothing in the pod itself says it.
POD_SETUP_EVENT_REASONS = (
    "FailedMount",
    "FailedAttachVolume",
    "FailedMapVolume",
    "FailedCreatePodSandBox",
    "NetworkNotReady",
)
# What its probes were told, why it does not end, and why its image does not come.
PROBE_EVENT_REASONS, TERMINATION_EVENT_REASONS, IMAGE_PULL_EVENT_REASONS = (
    ("Unhealthy",),
    ("FailedKillPod",),
    ("Failed",),
)


def _find_pod_event_message(pod: Pod, events: t.Iterable[Event], reasons: t.Container[str]) -> str:
    """Its newest words about a pod, of these reasons."""
    return _find_latest_event_message(f"Pod/{pod.name}", pod.created_at, events, reasons)


def _find_latest_event_message(
    about: str, since: str, events: t.Iterable[Event], reasons: t.Container[str]
) -> str:
    """The newest words about an object since then, of these reasons; those that only name a state are left
    out.
    """
    told = [
        e
        for e in events
        if e.involved_object == about
        and e.reason in reasons
        and not e.message.startswith(GENERIC_KUBELET_ERROR_PREFIX)
    ]
    said = [e.message for e in told if e.timestamp >= since]
    return said[-1] if said else ""


def _collect_failed_queries(m: Member) -> dict[str, str]:
    """Code -> words, of each question that was answered badly or not at all."""
    unread = m.raft_error if m.raft is None else None
    wrong = {}
    for answer in (unread, m.alive, m.ready):
        if answer is not None and answer.ok is False:
            wrong[answer.reason] = answer.detail
    return wrong


def _check_member_responses(m: Member, seen: Observation) -> t.Iterator[Reason]:
    if m.pod is None:
        return
    # Mostly said by the pod's own reason; a pod that nobody asked is not well because it is Ready.
    if not m.pod.container_running:
        if m.pod.ready and not m.pod.problem_code and not m.pod.terminating:
            yield Reason(
                "no_answer",
                f"{m.pod.name} is Ready, but none of its containers is seen to run as the member: nobody was"
                " asked",
                m.ordinal,
            )
        return

    wrong = _collect_failed_queries(m)
    age = _get_elapsed_startup_seconds(m.pod, seen.timestamp)
    if "port_closed" in wrong and age is not None:
        wrong.pop("port_closed")
        text = f"{m.pod.name} runs for {age} s and does not listen yet; its probes give it {m.pod.startup_grace_seconds} s"
        yield Reason("starting", text, m.ordinal)
    for code, detail in wrong.items():
        yield Reason(code, f"{m.pod.name}: {detail}", m.ordinal)
    if wrong or age is not None:
        return
    if not m.raft:
        yield Reason("no_answer", f"{m.pod.name}: its raft metrics could not be read", m.ordinal)
    elif _has_unqueried_endpoint(m, PROFILES.get(seen.profile)):
        yield Reason("no_answer", f"{m.pod.name}: it was not asked for its own health", m.ordinal)


def _has_unqueried_endpoint(m: Member, profile: Profile | None) -> bool:
    """Is there a question that its server answers, and nobody has put?"""
    if profile is None:
        return False
    questions = ((profile.ready_path, m.ready), (profile.alive_path, m.alive))
    return any(path and answer.ok is None for path, answer in questions)


def _get_elapsed_startup_seconds(pod: Pod, now: float) -> int | None:
    """Seconds since its container started, while Kubernetes itself would still wait; None after that, or
    where it is Ready.
    """
    since = parse_timestamp(pod.started_at)
    if pod.ready or since is None or now - since > pod.startup_grace_seconds:
        return None
    return max(0, int(now - since))


def _check_node(m: Member, seen: Observation) -> t.Iterator[Reason]:
    if m.pod is None or not m.pod.node:
        return
    node = seen.nodes.get(m.pod.node)
    if node is None:
        if not seen.read_errors:
            yield Reason("unknown_fact", f"node {m.pod.node} of {m.pod.name} could not be read", m.ordinal)
        return
    if not node.ready:
        text = f"{m.pod.name} stands on node {node.name}, which is not Ready"
        if m.raft_error.reason == "no_answer":
            step = f"replace_member -e pc_ordinal={m.ordinal} -e pc_node_off={node.name}"
            text += f"; if it is off for sure: {step}"
        yield Reason("node_not_ready", text, m.ordinal)
    for pressure in node.pressure_conditions:
        yield Reason(
            "node_pressure",
            f"{m.pod.name} stands on node {node.name}, which has {pressure}: it may be evicted",
            m.ordinal,
        )


def _check_member_in_services(m: Member, seen: Observation, own: str) -> t.Iterator[Reason]:
    """:param own: the clients' service. Another may be for some members alone, as for a leader or a zone."""
    if m.pod is None or not m.pod.ready or m.pod.terminating or seen.ready_endpoints is None:
        return

    members = {o.pod.uid for o in seen.members if o.pod}
    serving = []
    missing = []
    for service, uids in sorted(seen.ready_endpoints.items()):
        selected = service == own or m.pod.uid in seen.unready_endpoints.get(service, ())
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


def _check_pvc(m: Member, seen: Observation, sts: StatefulSetView, least: int) -> t.Iterator[Reason]:
    claim = m.pvc
    if claim is None:
        if not sts.has_pvc_template:  # which is said of the set
            return
        if seen.pvcs_readable:
            yield pvc_findings.build_missing_pvc_reason(sts.pvc_name(m.ordinal), m.ordinal)
        elif not seen.read_errors:
            yield Reason("unknown_fact", f"the claim of ordinal {m.ordinal} could not be read", m.ordinal)
        return

    note = names.read_unfinished_replacement(sts.annotations)
    yield from pvc_findings.check_not_terminating(claim, note)
    # One of that name may have been there before its pod.
    since = m.pod.created_at if m.pod else ""
    why = _find_latest_event_message(
        f"PersistentVolumeClaim/{claim.name}", since, seen.events, (pvc_findings.PROVISIONING_FAILED,)
    )
    yield from pvc_findings.check_bound(
        claim, f"{pvc_findings.PROVISIONING_FAILED}: {why}" if why else "not bound to a volume"
    )
    yield from pvc_findings.check_volume_matches_record(claim, sts.annotations)
    for grows in pvc_findings.check_resize(
        claim
    ):  # one word here; ``pc_pvc_check`` says whether it has failed
        yield pvc_findings.build_pvc_reason(claim, "claim_resizing", grows.message)
    if m.pod is not None and m.pod.container_running:  # else nobody measures it, and other reasons say so
        yield from pvc_findings.check_free_space(claim, seen.timestamp, least)
