# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Founds the members one after the other, takes those over that a deleted set has left behind, and brings
those back that somebody has scaled away.

A cluster that has not finished its first start gets a new template at once, without the gates of an upgrade.
Kubernetes replaces no pod that never was Ready, so such a pod is deleted; its volume stays.
"""

from __future__ import annotations

import contextlib
import shlex
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster import names, views
from ..cluster.history import drop_fields_with_values, get_revision_template
from ..cluster.names import (
    AUTO_PROFILE,
    DEFAULT_PROFILE,
    DEFAULT_PVC_TEMPLATE,
    format_pvc_name,
    is_pvc_terminating,
    parse_pvc_ordinal,
)
from ..context import ModuleContext
from ..errors import Conflict, Refused, TimedOut
from ..k8s.client import Kube
from ..k8s.objects import get_true_conditions
from ..operation.run_context import run_with_lease
from ..server import versions
from ..server.profiles import PROFILES, Profile, find_server_container
from ..volumes import data_annotations
from ..wait import poll_until_timeout
from . import settings, unused_volumes
from .plan import SHOWN, Facts, Step, changed_paths
from .settings import Cluster

OBSERVED_SECONDS = 30.0
NULL = (None,)  # as some API servers write a time that there is none of


def cluster_of(job: ModuleContext) -> Cluster:
    """Return names, size and profile.

    The profile can differ from the StatefulSet's; the plan rejects that unless no member has ever run.
    """
    want, asked = job.params, job.params["profile"]
    where = settings.cluster(want, PROFILES[DEFAULT_PROFILE if asked == AUTO_PROFILE else asked])
    if not (want["config"] or want["statefulset"]):  # a StorageClass needs no right to see the set
        return where

    image = (want["statefulset"] or {}).get("image") or ""
    if image:
        settings.image(image)
    live = job.kube.get("StatefulSet", job.name, job.namespace)
    where = replace(where, profile=desired_profile(live, asked, image))
    return where if want["replicas"] else replace(where, replicas=_members(job, live) or where.replicas)


def desired_profile(live: Object | None, asked: str, image: str) -> Profile:
    """Return the profile that the option or the image selects, else the StatefulSet's.

    :param image: empty if none is named. :raises Refused: the image of a new cluster is of unknown origin.
    """
    if live is None:
        return (
            names.profile_for_image(image)
            if image and asked == AUTO_PROFILE
            else names.choose_profile(None, asked)
        )
    if asked != AUTO_PROFILE:
        differs = any(names.check_profile_matches(live, asked))
        return PROFILES[asked] if differs else names.choose_profile(live, asked)

    own = names.choose_profile(live, AUTO_PROFILE)
    current_image = find_server_container(live["spec"]["template"]["spec"], own.container_name)["image"]
    named = versions.detect_profile_from_image(image)
    is_another_server = named not in ("", own.name, versions.detect_profile_from_image(current_image))
    return PROFILES[named] if is_another_server else own


def _members(job: ModuleContext, live: Object | None) -> int | None:
    if target := names.get_bootstrap_replicas(live or {}):
        return target
    return data_annotations.infer_member_count(
        job.name, live, job.kube.list_objects("PersistentVolumeClaim", job.namespace).items
    )


def stale(pod: Object | None, revision: str) -> bool:
    """Does a pod that is not ready stand on another revision than this one?"""
    if pod is None or "deletionTimestamp" in pod["metadata"]:
        return False
    own = pod["metadata"].get("labels", {}).get("controller-revision-hash")
    return "Ready" not in get_true_conditions(pod) and own != revision


def renew(kube: Kube, where: Cluster, facts: Facts, changed: bool, check_mode: bool) -> list[Object]:
    """Delete the pods that are not Ready and have an older template than the StatefulSet; return the actions.

    :param changed: the set has (in check mode: would have) another template than before.
    :raises TimedOut: the controller takes no notice of the set.
    """
    revision = "" if check_mode and changed else _revision(kube, where, check_mode)
    pods = views.find_owned_pods(kube.list_objects("Pod", where.namespace).items, facts.stateful_set)
    old = {ordinal: pod for ordinal, pod in pods.items() if stale(pod, revision)}
    for ordinal, pod in () if check_mode else old.items():
        kube.delete({**pod, "kind": "Pod"})
        if facts.never_ran and ordinal == where.ordinals[0] and unused_volumes.never_started(pod):
            _record_first_pod(kube, where, pod)
    return [{"action": "replace", "kind": "Pod", "name": pod["metadata"]["name"]} for pod in old.values()]


def _record_first_pod(kube: Kube, where: Cluster, deleted_pod: Object) -> None:
    """Record on the PVC that no server ran before the next pod; a later correction relies on that."""
    for _attempt in poll_until_timeout(OBSERVED_SECONDS, 0.2):
        pvcs = kube.list_objects("PersistentVolumeClaim", where.namespace).items
        pvc = next((each for each in pvcs if each["metadata"]["name"] == where.claims[0]), None)
        pod = unused_volumes.pod_of(pvc, kube.list_objects("Pod", where.namespace).items) if pvc else None
        if pvc is None:
            return
        if pod and pod["metadata"]["uid"] != deleted_pod["metadata"]["uid"]:
            with contextlib.suppress(Conflict):
                patch = unused_volumes.first_pod_patch(pvc, pod)
                kube.merge_patch("PersistentVolumeClaim", where.namespace, where.claims[0], patch)
                return


def deleted(live: Object | None) -> list[Refused]:
    """Why nothing is written on a set that somebody has deleted: it goes with its pods, or waits for whoever
    has a finalizer on it.
    """
    if live is None or not is_pvc_terminating(live):
        return []
    meta = live["metadata"]
    kept = ", ".join(meta.get("finalizers") or ()) or "nothing"
    text = f"StatefulSet {meta['name']} is being deleted; finalizers that keep it: {kept}"
    return [Refused("set_missing", text, "wait until it is gone, then run again")]


def _revision(kube: Kube, where: Cluster, at_once: bool) -> str:
    """The revision that the controller gives to new pods, once it has seen the set as it is."""
    for _attempt in poll_until_timeout(
        OBSERVED_SECONDS, 0.1
    ):  # nobody may watch a StatefulSet who may only get it
        live = kube.get("StatefulSet", where.name, where.namespace) or {"metadata": {}}
        status: Object = live.get("status", {})
        if at_once or status.get("observedGeneration") == live["metadata"].get("generation"):
            return str(status.get("updateRevision", ""))
    raise TimedOut(
        f"the controller has not looked at StatefulSet {where.name} for {OBSERVED_SECONDS:.0f} s",
        "see whether the controller-manager runs",
    )


def taken_over(where: Cluster, facts: Facts, steps: list[Step], older: t.Callable[[], Step]) -> list[Step]:
    """The steps, with the set on the template that its orphans run: the controller takes them as they are.
    Any other it would bring to all of them, one after the other, behind no gate but their readiness.

    :param older: the set as an older generation of this collection made it of the same wishes.
    :raises Refused: it would.
    """
    ours = next(step for step in steps if step.desired["kind"] == "StatefulSet")
    _same_number(where, facts)

    revisions = {each["metadata"]["name"]: get_revision_template(each) for each in facts.revisions}
    running = []
    for pod in facts.orphans.values():
        labels = pod["metadata"].get("labels", {})
        running.append(revisions.get(labels.get("controller-revision-hash", "")))

    fields: list[str] = []
    for made in (lambda: ours, older):
        step = made()
        wanted = drop_fields_with_values(step.would_be["spec"]["template"], NULL)
        differ: set[str] = set()
        for template in running:
            differ.update(changed_paths("", drop_fields_with_values(template or {}, NULL), wanted))

        if not differ:
            return [step if each is ours else each for each in steps]
        fields = fields or sorted(differ)

    if None in running:
        fields = ["(their revision is gone)"]
    raise _orphaned(where, facts, fields)


def _same_number(where: Cluster, facts: Facts) -> None:
    """:raises Refused: the set would make members, or take some away."""
    there = set(facts.orphans)
    for name in facts.claims:
        ordinal = parse_pvc_ordinal(name, where.name, DEFAULT_PVC_TEMPLATE)
        if ordinal is not None:
            there.add(ordinal)

    first = where.ordinals[0]
    had = max(there) - first + 1
    if had != where.replicas:
        text = f"{had} members are there without a StatefulSet, wanted are {where.replicas}"
        raise Refused("replicas_changed", text, f"deploy with that number: pc_replicas={had}")


def _orphaned(where: Cluster, facts: Facts, fields: list[str]) -> Refused:
    pods = {
        pod["metadata"]["name"]: find_server_container(pod["spec"], where.profile.container_name)["image"]
        for _ordinal, pod in sorted(facts.orphans.items())
    }
    told = ", ".join(f"{name} ({image})" for name, image in pods.items())
    text = (
        f"pods run without a StatefulSet: {told}; one with another template would restart them all, which"
        f" differs in {', '.join(fields[:SHOWN])}"
    )
    images = sorted(set(pods.values()))
    named = f"pc_image={shlex.quote(images[0])}"
    way = f"deploy with what they run ({named}, and the options that they had), then update;"
    if len(images) > 1:
        way = "they run different images, which no deployment takes over:"
    return Refused(
        "members_orphaned", text, f"{way} or run destroy, which keeps the claims, and deploy again"
    )


def scaled_in(where: Cluster, live: Object | None, claims: t.Mapping[str, Object]) -> bool:
    """Has somebody scaled members away whose volumes are all there? To bring them back changes no
    membership.

    Where some still run and no claim says how many there were, the others may have left for good.
    """
    replicas = live["spec"].get("replicas", 1) if live else where.replicas
    if replicas >= where.replicas:
        return False

    theirs = [claims[name] for name in where.claims if name in claims]
    whole = [claim for claim in theirs if claim["spec"].get("volumeName") and not is_pvc_terminating(claim)]
    if len(whole) < len(where.claims):
        return False

    notes = [data_annotations.read_data_annotation(claim) for claim in whole]
    had = {note.members for note in notes if note and note.members}
    if had:
        return had == {where.replicas}
    one_more = format_pvc_name(where.name, where.ordinals[-1] + 1)
    return not replicas and one_more not in claims


def scaled_refusal(where: Cluster, step: Step) -> Refused:
    """Why members that were scaled away do not come back on another template: no gate could prove it."""
    live = (step.live or {})["spec"]
    fields = sorted(changed_paths("", live["template"], step.would_be["spec"]["template"]))
    text = (
        f"the set is scaled to {live['replicas']} of {where.replicas} members, and has another pod template"
        f" than wanted: {', '.join(fields[:SHOWN])}"
    )
    back = f"kubectl scale statefulset {where.name} -n {where.namespace} --replicas={where.replicas}"
    return Refused(
        "template_changed", text, f"bring them back as they were first: ``{back}``; then run again"
    )


def bring_back(job: ModuleContext, where: Cluster) -> list[Object]:
    """Scale the set to all of its members; returns that action.

    :raises Refused: another operation is at work, which may have scaled it.
    """
    if not job.check_mode:
        with run_with_lease(job, "deploy"):
            job.kube.merge_patch(
                "StatefulSet", where.namespace, where.name, {"spec": {"replicas": where.replicas}}
            )
    return [{"action": "scale", "kind": "StatefulSet", "name": where.name}]
