# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Health checks other than raft: the StatefulSet, pods, health endpoints, nodes, Services and volumes.

Operations embed these messages in their own errors, so each message names the object that it is about.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator
from dataclasses import replace

from ...base.errors import end_sentence
from ...base.timestamps import parse_timestamp
from ...k8s.event_messages import GENERIC_KUBELET_ERROR_PREFIX, describe_normal_start
from ...k8s.pod_diagnosis import OOM_KILLED
from ...server.profiles import PROFILES, Profile
from ...server.versions import parse_image_tag
from .. import names
from ..member_addresses import format_service_name
from ..members import check_unfinished_operations
from ..model import Event, Member, Observation, Pod, Reason, StatefulSetView
from ..views import RECENT_EVENT_SECONDS
from ..volumes import pvc_findings


def find_health_problems(
    observation: Observation, sts: StatefulSetView, min_free_percent: int
) -> Iterator[Reason]:
    """Yield the problems with Kubernetes objects and health endpoints that make the cluster unhealthy.

    Raft problems are not included.

    :param min_free_percent: the free space that each volume needs; 0 disables that check.
    """
    yield from _check_statefulset(observation, sts)
    yield from observation.read_errors
    if not observation.read_errors and (observation.ready_endpoints is None or observation.pdbs is None):
        yield Reason("unknown_fact", "Could not read the cluster's Services or PodDisruptionBudgets.")
    for member in observation.members:
        if not member.is_kept_stopped:  # the finding about its records explains that
            yield from _check_pod(member, observation.events)
            yield from _check_member_responses(member, observation)
        yield from _check_node(member, observation)
        yield from _check_member_receives_service_traffic(member, observation, sts.name)
        yield from _check_pvc(member, observation, sts, min_free_percent)


def tolerate_missing_volume_stats(observation: Observation) -> Observation:
    """Return a copy of the observation in which unavailable volume statistics only cause a warning.

    Use this when the user set no minimum free space. The account then needs no access to node statistics.
    """

    def mark_missing_volume_stats(member: Member) -> Member:
        return (
            replace(member, pvc=pvc_findings.mark_usage_unavailable(member.pvc, observation.timestamp))
            if member.pvc
            else member
        )

    return replace(observation, members=tuple(map(mark_missing_volume_stats, observation.members)))


def find_health_warnings(observation: Observation) -> Iterator[Reason]:
    """Yield the findings that the user should know about but that do not make the cluster unhealthy."""
    if observation.sts is not None:
        yield from pvc_findings.check_retention_policy(observation.sts.pvc_deletion_triggers)
    for name in observation.missing_config_maps:
        text = (
            f"ConfigMap {name} does not exist. Running members are not affected, but no member can restart."
        )
        yield Reason("named_missing", text)
    if observation.pdbs == ():
        yield Reason(
            "budget_missing",
            "No PodDisruptionBudget covers the members, so a node drain may evict several of them at once.",
        )

    yield from _check_pdbs(observation)
    yield from _check_members_reschedulable(observation)
    yield from _check_members_run_latest_revision(observation)
    yield from _check_service_routes_only_to_members(observation)
    for member in observation.members:
        yield from _warn_about_recent_restart(member, observation.timestamp)
        yield from _check_image_matches_template(member, observation.sts)
        if member.pvc is not None:
            yield from pvc_findings.check_space_measurable(member.pvc)
            yield from filter(None, [pvc_findings.find_failed_resize(member.pvc)])

    annotations = observation.annotations
    yield from pvc_findings.check_pvc_annotation_is_valid(annotations)
    for member in observation.members:
        if member.pvc is not None:
            yield from pvc_findings.check_pvc_not_recreated(member.pvc, annotations)


def _check_members_reschedulable(observation: Observation) -> Iterator[Reason]:
    """Warn about members whose pod could not be scheduled again if it were deleted.

    Members on a node that is not Ready are skipped, because the finding ``node_not_ready`` covers them.
    """
    for member in observation.members:
        node = observation.nodes.get(member.pod.node) if member.pod else None
        obstacle = observation.unschedulable_reasons.get(member.ordinal)
        if obstacle and (node is None or node.ready):
            text = f"Member {member.ordinal} could not start again if its pod were deleted: {obstacle}"
            yield Reason("nowhere_to_go", text, member.ordinal)


def _check_members_run_latest_revision(observation: Observation) -> Iterator[Reason]:
    """Warn if the members run different revisions, or if none runs the StatefulSet's update revision."""
    sts = observation.sts
    running = sorted({member.pod.revision for member in observation.members if member.pod})
    latest = sts.update_revision if sts and sts.generation_observed else ""
    if len(running) > 1:
        yield Reason("revisions_differ", f"The members run different revisions: {', '.join(running)}.")
    elif running and sts and latest not in ("", *running):
        text = (
            f"No member runs the latest pod template of StatefulSet {sts.name} yet (revision {latest},"
            f" version {parse_image_tag(sts.image)})."
        )
        yield Reason("revisions_differ", text)


def _check_service_routes_only_to_members(observation: Observation) -> Iterator[Reason]:
    """Warn if the client Service also routes to other pods, such as pods from a copied manifest."""
    if observation.sts is None or not observation.ready_endpoints:
        return
    member_uids = {member.pod.uid for member in observation.members if member.pod}
    endpoint_uids = observation.ready_endpoints.get(observation.sts.name, frozenset()) - {""}
    foreign_uids = endpoint_uids - member_uids
    # A Service that routes to no member at all is a health problem, which _check_services reports.
    if foreign_uids and foreign_uids != endpoint_uids:
        text = (
            f"Service {observation.sts.name} routes to pods that are not members of the cluster"
            f" ({len(foreign_uids)} of its {len(endpoint_uids)} pods)."
        )
        yield Reason("not_in_service", text)


def _check_pdbs(observation: Observation) -> Iterator[Reason]:
    pods = [member.pod for member in observation.members if member.pod]
    all_ready = 0 < len(pods) == len(observation.members) and all(pod.ready for pod in pods)
    pdbs = observation.pdbs or ()
    if len(pdbs) > 1:
        pdb_names = " and ".join(sorted(pdb.name for pdb in pdbs))
        yield Reason(
            "budget_exhausted",
            f"PodDisruptionBudgets {pdb_names} cover the same members. Kubernetes does not evict a pod that"
            " has more than one PodDisruptionBudget, so node drains will hang.",
        )
    for pdb in pdbs:
        if pdb.evictions_blocked:
            yield Reason(
                "budget_closed",
                f"PodDisruptionBudget {pdb.name} blocks all evictions, because a playbook run is in progress"
                " or was killed before it could allow evictions again.",
            )
        elif pdb.disruptions_allowed == 0 and all_ready:
            yield Reason(
                "budget_exhausted",
                f"PodDisruptionBudget {pdb.name} allows no disruptions although all members are Ready, so"
                " node drains will hang.",
            )


OUT_OF_MEMORY_HINT = (
    "Raise the memory limit in ``pc_resources``, and run the ``upgrade`` playbook. Do that soon: all members"
    " store the same data, so they reach the limit at about the same time."
)


def _warn_about_recent_restart(member: Member, now: float) -> Iterator[Reason]:
    if member.pod is None or not member.pod.crash_count:
        return

    started_at = parse_timestamp(member.pod.started_at)
    if started_at is None or now - started_at > RECENT_EVENT_SECONDS:
        return

    last_exit = f", after {member.pod.last_exit}" if member.pod.last_exit else ""
    text = f"Pod {member.pod.name} restarted {int(now - started_at)} s ago{last_exit}."
    hint = OUT_OF_MEMORY_HINT if OOM_KILLED in member.pod.last_exit else ""
    yield Reason("restarted", text, member.ordinal, hint=hint)


def _check_image_matches_template(member: Member, sts: StatefulSetView | None) -> Iterator[Reason]:
    """Warn if the image was edited directly in the pod, which does not change the pod's revision."""
    if member.pod is None or sts is None or not sts.generation_observed:
        return
    if member.pod.revision != sts.update_revision:
        return

    pod_tag = parse_image_tag(member.pod.image)
    template_tag = parse_image_tag(sts.image)
    # An admission webhook may replace the tag with a digest.
    is_resolved_digest = pod_tag.startswith("sha256:") and not template_tag.startswith("sha256:")
    if pod_tag != template_tag and not is_resolved_digest:
        text = (
            f"Pod {member.pod.name} runs version {pod_tag}, but the pod template has {template_tag}. The pod"
            " will get the template's version when it is recreated."
        )
        yield Reason("revisions_differ", text, member.ordinal)


def _check_statefulset(observation: Observation, sts: StatefulSetView) -> Iterator[Reason]:
    if sts.terminating:
        yield Reason(
            "set_missing", f"StatefulSet {sts.name} is being deleted, so its pods will not be recreated."
        )
    if not sts.generation_observed:
        yield Reason(
            "set_not_observed",
            f"The controller has not yet observed the latest spec of StatefulSet {sts.name}.",
        )
    if not sts.has_pvc_template:
        yield pvc_findings.NO_PVC_TEMPLATE
    yield from _check_services(observation, sts)
    yield from check_unfinished_operations(sts.annotations)
    if not observation.members and names.HIBERNATION_ANNOTATION not in sts.annotations:
        yield Reason("no_members", f"StatefulSet {sts.name} is scaled to zero, so no member is serving.")
    for name in observation.foreign_pods:
        yield Reason(
            "foreign_pod",
            f"Pod {name} belongs to StatefulSet {sts.name}, but its ordinal is outside the StatefulSet's"
            " range of ordinals.",
        )
    for pod_name, ordinal in observation.foreign_pvc_writers:
        yield pvc_findings.build_shared_pvc_finding(sts.pvc_name(ordinal), ordinal, pod_name)
    replacement = names.read_unfinished_replacement(sts.annotations)
    if replacement:
        yield pvc_findings.build_unfinished_replacement_finding(replacement)
    if sts.pod_create_error:
        yield Reason(
            "pod_cannot_be_created",
            end_sentence(f"StatefulSet {sts.name} cannot create a pod: {sts.pod_create_error}"),
        )


def _check_services(observation: Observation, sts: StatefulSetView) -> Iterator[Reason]:
    """Check that the client Service and the headless Service exist and route to the members."""
    if observation.ready_endpoints is None:
        return
    views = [view for member in observation.members for view in (member.raft or {}).values()]
    uses_dns_names = any(
        f".{sts.service_name}" in address for view in views for address in view.nodes.values()
    )
    is_managed = names.PROFILE_ANNOTATION in sts.annotations  # ``deploy`` creates both Services
    ready_uids = {
        member.pod.uid
        for member in observation.members
        if member.pod and member.pod.ready and not member.pod.terminating
    }

    services = [(sts.name, is_managed, "clients cannot reach the cluster through it")]
    if observation.addresses.uses_services:
        yield from _check_member_services(observation, sts)
    elif sts.service_name and (uses_dns_names or is_managed):
        services.append((sts.service_name, True, "the members have no DNS names"))
    for service, is_required, consequence in services:
        if service in observation.ready_endpoints:
            # This happens if the Service's selector or the pods' labels were changed.
            if ready_uids and not ready_uids & observation.ready_endpoints[service]:
                yield Reason("not_in_service", f"Service {service} routes to no member, so {consequence}.")
        elif is_required:
            yield Reason("service_missing", f"Service {service} does not exist, so {consequence}.")


def list_client_stall_warnings(observation: Observation, profile: Profile) -> list[Reason]:
    """Return a warning if brokers would dial a dead address when a member restarts."""
    if not profile.advertised_address_key or observation.ready_endpoints is None:
        return []
    pods = [member.pod for member in observation.members if member.pod]
    if not observation.addresses.are_stable:
        text = (
            "A member gets a new IP address each time its pod is recreated, so a restart can stall MQTT"
            " clients for 30 to 90 s."
        )
    elif undelayed := [pod.name for pod in pods if not pod.stop_delay_seconds]:
        text = (
            f"These pods have no preStop sleep: {', '.join(undelayed)}. They stop while their Services still"
            " route to them, so each restart can stall MQTT clients for 30 to 60 s."
        )
    else:
        return []
    return [Reason("restart_stalls_clients", text)]


def _check_member_services(observation: Observation, sts: StatefulSetView) -> Iterator[Reason]:
    """Check that each member's DNS name leads to its Service, and that Service to its pod."""
    if misrouted_pods := observation.addresses.misrouted_pods:
        text = (
            "Each member gets a fixed address from its own Service, but the DNS names of these pods do not"
            f" resolve to that address: {', '.join(misrouted_pods)}. A Service was deleted or recreated, or"
            " a run that deploys the cluster was interrupted."
        )
        yield Reason("service_missing", text)
        return
    for member in observation.members:
        pod, service = member.pod, format_service_name(sts.name, member.ordinal)
        routed_uids = (observation.ready_endpoints or {}).get(service, ())
        if pod and pod.ready and not pod.terminating and pod.uid not in routed_uids:
            text = f"Service {service} does not route to pod {pod.name}, so its peers cannot connect to it."
            yield Reason("not_in_service", text, member.ordinal)


def _check_pod(member: Member, events: Iterable[Event]) -> Iterator[Reason]:
    pod = member.pod
    if pod is None:
        yield Reason("pod_missing", f"Member {member.ordinal} has no pod.", member.ordinal)
        return

    if pod.terminating:
        event_message = _find_pod_event_message(pod, events, TERMINATION_EVENT_REASONS)
        text = _append_details(f"Pod {pod.name} is being deleted", event_message)
        yield Reason("pod_terminating", text, member.ordinal)
    if pod.problem_code:
        # An older kubelet reports the back-off without the pull error. Only an event has the error.
        lacks_pull_error = "Back-off" in pod.message and "ErrImagePull" not in pod.message
        event_message = (
            _find_pod_event_message(pod, events, IMAGE_PULL_EVENT_REASONS)
            if lacks_pull_error and pod.problem_code == "pod_image"
            else ""
        )
        text = _append_details(f"Pod {pod.name} cannot run", pod.message, event_message)
        yield Reason(pod.problem_code, text, member.ordinal)
    elif not pod.ready:
        event_message = _find_pod_event_message(
            pod, events, PROBE_EVENT_REASONS if pod.container_running else POD_SETUP_EVENT_REASONS
        )
        # A server that already answers raft requests will not gain the probe's path by waiting.
        if member.raft and not pod.terminating and event_message.startswith(UNKNOWN_READINESS_PATH_EVENT):
            text = _append_details(
                f"The readiness probe of pod {pod.name} requests an unknown path", event_message
            )
            hint = (
                "Correct the path in ``pc_probes``. Also check that the image's tag is the server's real"
                " version, because the default path depends on the tag."
            )
            yield Reason("pod_config", text, member.ordinal, hint=hint)
        text = _append_details(f"Pod {pod.name} is {pod.phase} but not Ready", pod.message, event_message)
        yield Reason("pod_not_ready", text, member.ordinal)


def _append_details(statement: str, *details: str) -> str:
    """Return the statement as a sentence, with each non-empty detail appended after a colon."""
    return end_sentence(": ".join(filter(None, (statement, *details))))


UNKNOWN_READINESS_PATH_EVENT = "Readiness probe failed: HTTP probe failed with statuscode: 404"
# Events that explain why a scheduled pod has no container yet. The pod's status does not show the cause.
POD_SETUP_EVENT_REASONS = (
    "FailedMount",
    "FailedAttachVolume",
    "FailedMapVolume",
    "FailedCreatePodSandBox",
    "NetworkNotReady",
)
# Events that explain a failed probe, a pod that does not terminate, and a failed image pull.
PROBE_EVENT_REASONS, TERMINATION_EVENT_REASONS, IMAGE_PULL_EVENT_REASONS = (
    ("Unhealthy",),
    ("FailedKillPod",),
    ("Failed",),
)


def _find_pod_event_message(pod: Pod, events: Iterable[Event], reasons: Container[str]) -> str:
    """Return the message of the pod's latest event with one of these reasons, or an empty string."""
    message = _find_latest_event_message(f"Pod/{pod.name}", pod.created_at, events, reasons)
    return describe_normal_start(message) or message


def _find_latest_event_message(
    involved_object: str, since: str, events: Iterable[Event], reasons: Container[str]
) -> str:
    """Return the message of the object's latest event with one of these reasons, or an empty string.

    Events before ``since`` are ignored, and so are generic kubelet errors that only name a state.
    """
    matching = [
        event
        for event in events
        if event.involved_object == involved_object
        and event.reason in reasons
        and not event.message.startswith(GENERIC_KUBELET_ERROR_PREFIX)
    ]
    messages = [event.message for event in matching if event.timestamp >= since]
    return messages[-1] if messages else ""


def _collect_failed_queries(member: Member) -> dict[str, str]:
    """Return the error text of the member's failed raft, liveness and readiness queries, by reason code."""
    raft_error = member.raft_error if member.raft is None else None
    failures = {}
    for result in (raft_error, member.alive, member.ready):
        if result is not None and result.ok is False:
            failures[result.reason] = result.detail
    return failures


def _check_member_responses(member: Member, observation: Observation) -> Iterator[Reason]:
    pod = member.pod
    if pod is None:
        return
    # _check_pod usually reports this case. A Ready pod that was never queried must not count as healthy.
    if not pod.container_running:
        if pod.ready and not pod.problem_code and not pod.terminating:
            yield Reason(
                "no_answer",
                f"Pod {pod.name} is Ready, but no running server container was found in it, so its health"
                " was not queried.",
                member.ordinal,
            )
        return

    failures = _collect_failed_queries(member)
    startup_seconds = _get_elapsed_startup_seconds(pod, observation.timestamp)
    if "port_closed" in failures and startup_seconds is not None:
        failures.pop("port_closed")
        text = (
            f"Pod {pod.name} started {startup_seconds} s ago and is not listening yet. Its probes allow"
            f" {pod.startup_grace_seconds} s for startup."
        )
        yield Reason("starting", text, member.ordinal)
    for code, detail in failures.items():
        yield Reason(
            code, _append_details(f"The health check of pod {pod.name} failed", detail), member.ordinal
        )
    if failures or startup_seconds is not None:
        return
    if not member.raft:
        yield Reason("no_answer", f"Could not read the raft metrics of pod {pod.name}.", member.ordinal)
    elif _has_unqueried_health_endpoint(member, PROFILES.get(observation.profile)):
        yield Reason(
            "no_answer",
            f"The health of pod {pod.name} is unknown, because one of its health endpoints was not queried.",
            member.ordinal,
        )


def _has_unqueried_health_endpoint(member: Member, profile: Profile | None) -> bool:
    """Return whether the server has a readiness or liveness endpoint that was not queried."""
    if profile is None:
        return False
    endpoints = ((profile.ready_path, member.ready), (profile.alive_path, member.alive))
    return any(path and result.ok is None for path, result in endpoints)


def _get_elapsed_startup_seconds(pod: Pod, now: float) -> int | None:
    """Return how many seconds the pod's container has been starting.

    Return None if the pod is Ready, or if the time that its probes allow for startup has passed.
    """
    started_at = parse_timestamp(pod.started_at)
    if pod.ready or started_at is None or now - started_at > pod.startup_grace_seconds:
        return None
    return max(0, int(now - started_at))


def _check_node(member: Member, observation: Observation) -> Iterator[Reason]:
    pod = member.pod
    if pod is None or not pod.node:
        return
    node = observation.nodes.get(pod.node)
    if node is None:
        if not observation.read_errors:
            text = f"Could not read node {pod.node}, which runs pod {pod.name}."
            yield Reason("unknown_fact", text, member.ordinal)
        return
    if not node.ready:
        text = f"Pod {pod.name} is on node {node.name}, which is not Ready."
        if member.raft_error.reason == "no_answer":
            command = f"replace_member -e pc_ordinal={member.ordinal} -e pc_node_off={node.name}"
            text += f" Run the playbook {command} only if you are certain that the node is powered off."
        yield Reason("node_not_ready", text, member.ordinal)
    for pressure in node.pressure_conditions:
        yield Reason(
            "node_pressure",
            f"Pod {pod.name} may be evicted, because its node {node.name} has {pressure}.",
            member.ordinal,
        )


def _check_member_receives_service_traffic(
    member: Member, observation: Observation, client_service: str
) -> Iterator[Reason]:
    """Check that a Ready member receives traffic from the Services that should route to it.

    The client Service must route to every member. Other Services may select only some members, such as the
    leader or the members in one zone.
    """
    pod = member.pod
    if pod is None or not pod.ready or pod.terminating or observation.ready_endpoints is None:
        return

    member_uids = {other.pod.uid for other in observation.members if other.pod}
    present_in = []
    missing_from = []
    for service, uids in sorted(observation.ready_endpoints.items()):
        is_selected = service == client_service or pod.uid in observation.unready_endpoints.get(service, ())
        if pod.uid in uids:
            present_in.append(service)
        elif is_selected and uids & member_uids:
            missing_from.append(service)

    if missing_from:
        services = f"Service {', '.join(missing_from)}"
    elif not present_in:
        services = "any Service"
    else:
        return
    text = f"Pod {pod.name} is Ready but receives no traffic from {services}."
    yield Reason("not_in_service", text, member.ordinal)


def _check_pvc(
    member: Member, observation: Observation, sts: StatefulSetView, min_free_percent: int
) -> Iterator[Reason]:
    pvc = member.pvc
    if pvc is None:
        if not sts.has_pvc_template:  # _check_statefulset reports this
            return
        if observation.pvcs_readable:
            yield pvc_findings.build_missing_pvc_finding(sts.pvc_name(member.ordinal), member.ordinal)
        elif not observation.read_errors:
            yield Reason(
                "unknown_fact", f"Could not read the PVC of member {member.ordinal}.", member.ordinal
            )
        return

    replacement = names.read_unfinished_replacement(sts.annotations)
    yield from pvc_findings.check_pvc_not_terminating(pvc, replacement)
    # Events that are older than the pod may be about an earlier PVC with the same name.
    since = member.pod.created_at if member.pod else ""
    error = _find_latest_event_message(
        f"PersistentVolumeClaim/{pvc.name}", since, observation.events, (pvc_findings.PROVISIONING_FAILED,)
    )
    yield from pvc_findings.check_pvc_is_bound(
        pvc, f"{pvc_findings.PROVISIONING_FAILED}: {error}" if error else "it is not bound to a volume"
    )
    yield from pvc_findings.check_pvc_volume_unchanged(pvc, sts.annotations)
    for resize in pvc_findings.check_no_resize_in_progress(pvc):
        yield pvc_findings.build_pvc_finding(pvc, "claim_resizing", resize.message)
    # The kubelet only measures mounted volumes, and other findings report a container that is not running.
    if member.pod is not None and member.pod.container_running:
        yield from pvc_findings.check_free_space(pvc, observation.timestamp, min_free_percent)
