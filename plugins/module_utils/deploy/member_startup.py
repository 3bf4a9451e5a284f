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
from .plan import MAX_FIELDS_SHOWN, DeployFacts, ObjectChange, iter_changed_paths
from .settings import ClusterSpec

CONTROLLER_TIMEOUT_SECONDS = 30.0
NULL_VALUES = (None,)  # as some API servers write a time that there is none of


def resolve_cluster_spec(job: ModuleContext) -> ClusterSpec:
    """Return names, size and profile.

    The profile can differ from the StatefulSet's; the plan rejects that unless no member has ever run.
    """
    want, asked = job.params, job.params["profile"]
    where = settings.parse_cluster_spec(want, PROFILES[DEFAULT_PROFILE if asked == AUTO_PROFILE else asked])
    if not (want["config"] or want["statefulset"]):  # a StorageClass needs no right to see the set
        return where

    image = (want["statefulset"] or {}).get("image") or ""
    if image:
        settings.validate_image(image)
    live = job.kube.get("StatefulSet", job.name, job.namespace)
    where = replace(where, profile=choose_desired_profile(live, asked, image))
    return (
        where
        if want["replicas"]
        else replace(where, replicas=_infer_member_count(job, live) or where.replicas)
    )


def choose_desired_profile(live: Object | None, asked: str, image: str) -> Profile:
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


def _infer_member_count(job: ModuleContext, live: Object | None) -> int | None:
    if target := names.get_bootstrap_replicas(live or {}):
        return target
    return data_annotations.infer_member_count(
        job.name, live, job.kube.list_objects("PersistentVolumeClaim", job.namespace).items
    )


def is_unready_and_outdated(pod: Object | None, revision: str) -> bool:
    """Does a pod that is not ready stand on another revision than this one?"""
    if pod is None or "deletionTimestamp" in pod["metadata"]:
        return False
    own = pod["metadata"].get("labels", {}).get("controller-revision-hash")
    return "Ready" not in get_true_conditions(pod) and own != revision


def delete_outdated_unready_pods(
    kube: Kube, where: ClusterSpec, facts: DeployFacts, changed: bool, check_mode: bool
) -> list[Object]:
    """Delete the pods that are not Ready and have an older template than the StatefulSet; return the actions.

    :param changed: the set has (in check mode: would have) another template than before.
    :raises TimedOut: the controller takes no notice of the set.
    """
    revision = "" if check_mode and changed else _wait_for_update_revision(kube, where, check_mode)
    pods = views.find_owned_pods(kube.list_objects("Pod", where.namespace).items, facts.statefulset)
    old = {ordinal: pod for ordinal, pod in pods.items() if is_unready_and_outdated(pod, revision)}
    for ordinal, pod in () if check_mode else old.items():
        kube.delete({**pod, "kind": "Pod"})
        if facts.server_never_ran and ordinal == where.ordinals[0] and unused_volumes.has_never_started(pod):
            _record_first_pod(kube, where, pod)
    return [{"action": "replace", "kind": "Pod", "name": pod["metadata"]["name"]} for pod in old.values()]


def _record_first_pod(kube: Kube, where: ClusterSpec, deleted_pod: Object) -> None:
    """Record on the PVC that no server ran before the next pod; a later correction relies on that."""
    for _attempt in poll_until_timeout(CONTROLLER_TIMEOUT_SECONDS, 0.2):
        pvcs = kube.list_objects("PersistentVolumeClaim", where.namespace).items
        pvc = next((each for each in pvcs if each["metadata"]["name"] == where.pvcs[0]), None)
        pod = (
            unused_volumes.find_mounting_pod(pvc, kube.list_objects("Pod", where.namespace).items)
            if pvc
            else None
        )
        if pvc is None:
            return
        if pod and pod["metadata"]["uid"] != deleted_pod["metadata"]["uid"]:
            with contextlib.suppress(Conflict):
                patch = unused_volumes.build_first_pod_patch(pvc, pod)
                kube.merge_patch("PersistentVolumeClaim", where.namespace, where.pvcs[0], patch)
                return


def check_statefulset_terminating(live: Object | None) -> list[Refused]:
    """Why nothing is written on a set that somebody has deleted: it goes with its pods, or waits for whoever
    has a finalizer on it.
    """
    if live is None or not is_pvc_terminating(live):
        return []
    meta = live["metadata"]
    kept = ", ".join(meta.get("finalizers") or ()) or "nothing"
    text = f"StatefulSet {meta['name']} is being deleted; finalizers that keep it: {kept}"
    return [Refused("set_missing", text, "wait until it is gone, then run again")]


def _wait_for_update_revision(kube: Kube, where: ClusterSpec, at_once: bool) -> str:
    """The revision that the controller gives to new pods, once it has seen the set as it is."""
    for _attempt in poll_until_timeout(
        CONTROLLER_TIMEOUT_SECONDS, 0.1
    ):  # nobody may watch a StatefulSet who may only get it
        live = kube.get("StatefulSet", where.name, where.namespace) or {"metadata": {}}
        status: Object = live.get("status", {})
        if at_once or status.get("observedGeneration") == live["metadata"].get("generation"):
            return str(status.get("updateRevision", ""))
    raise TimedOut(
        f"the controller has not looked at StatefulSet {where.name} for {CONTROLLER_TIMEOUT_SECONDS:.0f} s",
        "see whether the controller-manager runs",
    )


def adopt_orphaned_pods(
    where: ClusterSpec, facts: DeployFacts, steps: list[ObjectChange], older: t.Callable[[], ObjectChange]
) -> list[ObjectChange]:
    """The steps, with the set on the template that its orphans run: the controller takes them as they are.
    Any other it would bring to all of them, one after the other, behind no gate but their readiness.

    :param older: the set as an older generation of this collection made it of the same wishes.
    :raises Refused: it would.
    """
    ours = next(step for step in steps if step.desired["kind"] == "StatefulSet")
    _check_orphan_count(where, facts)

    revisions = {each["metadata"]["name"]: get_revision_template(each) for each in facts.controller_revisions}
    running = []
    for pod in facts.orphaned_pods.values():
        labels = pod["metadata"].get("labels", {})
        running.append(revisions.get(labels.get("controller-revision-hash", "")))

    fields: list[str] = []
    for made in (lambda: ours, older):
        step = made()
        wanted = drop_fields_with_values(step.dry_run_result["spec"]["template"], NULL_VALUES)
        differ: set[str] = set()
        for template in running:
            differ.update(
                iter_changed_paths("", drop_fields_with_values(template or {}, NULL_VALUES), wanted)
            )

        if not differ:
            return [step if each is ours else each for each in steps]
        fields = fields or sorted(differ)

    if None in running:
        fields = ["(their revision is gone)"]
    raise _build_orphaned_pods_error(where, facts, fields)


def _check_orphan_count(where: ClusterSpec, facts: DeployFacts) -> None:
    """:raises Refused: the set would make members, or take some away."""
    there = set(facts.orphaned_pods)
    for name in facts.pvcs:
        ordinal = parse_pvc_ordinal(name, where.name, DEFAULT_PVC_TEMPLATE)
        if ordinal is not None:
            there.add(ordinal)

    first = where.ordinals[0]
    had = max(there) - first + 1
    if had != where.replicas:
        text = f"{had} members are there without a StatefulSet, wanted are {where.replicas}"
        raise Refused("replicas_changed", text, f"deploy with that number: pc_replicas={had}")


def _build_orphaned_pods_error(where: ClusterSpec, facts: DeployFacts, fields: list[str]) -> Refused:
    pods = {
        pod["metadata"]["name"]: find_server_container(pod["spec"], where.profile.container_name)["image"]
        for _ordinal, pod in sorted(facts.orphaned_pods.items())
    }
    told = ", ".join(f"{name} ({image})" for name, image in pods.items())
    text = (
        f"pods run without a StatefulSet: {told}; one with another template would restart them all, which"
        f" differs in {', '.join(fields[:MAX_FIELDS_SHOWN])}"
    )
    images = sorted(set(pods.values()))
    named = f"pc_image={shlex.quote(images[0])}"
    way = f"deploy with what they run ({named}, and the options that they had), then update;"
    if len(images) > 1:
        way = "they run different images, which no deployment takes over:"
    return Refused(
        "members_orphaned", text, f"{way} or run destroy, which keeps the claims, and deploy again"
    )


def is_scaled_in_with_volumes_intact(
    where: ClusterSpec, live: Object | None, claims: t.Mapping[str, Object]
) -> bool:
    """Has somebody scaled members away whose volumes are all there? To bring them back changes no
    membership.

    Where some still run and no claim says how many there were, the others may have left for good.
    """
    replicas = live["spec"].get("replicas", 1) if live else where.replicas
    if replicas >= where.replicas:
        return False

    theirs = [claims[name] for name in where.pvcs if name in claims]
    whole = [claim for claim in theirs if claim["spec"].get("volumeName") and not is_pvc_terminating(claim)]
    if len(whole) < len(where.pvcs):
        return False

    notes = [data_annotations.read_data_annotation(claim) for claim in whole]
    had = {note.members for note in notes if note and note.members}
    if had:
        return had == {where.replicas}
    one_more = format_pvc_name(where.name, where.ordinals[-1] + 1)
    return not replicas and one_more not in claims


def build_scaled_in_template_error(where: ClusterSpec, step: ObjectChange) -> Refused:
    """Why members that were scaled away do not come back on another template: no gate could prove it."""
    live = (step.current or {})["spec"]
    fields = sorted(iter_changed_paths("", live["template"], step.dry_run_result["spec"]["template"]))
    text = (
        f"the set is scaled to {live['replicas']} of {where.replicas} members, and has another pod template"
        f" than wanted: {', '.join(fields[:MAX_FIELDS_SHOWN])}"
    )
    back = f"kubectl scale statefulset {where.name} -n {where.namespace} --replicas={where.replicas}"
    return Refused(
        "template_changed", text, f"bring them back as they were first: ``{back}``; then run again"
    )


def restore_replica_count(job: ModuleContext, where: ClusterSpec) -> list[Object]:
    """Scale the set to all of its members; returns that action.

    :raises Refused: another operation is at work, which may have scaled it.
    """
    if not job.check_mode:
        with run_with_lease(job, "deploy"):
            job.kube.merge_patch(
                "StatefulSet", where.namespace, where.name, {"spec": {"replicas": where.replicas}}
            )
    return [{"action": "scale", "kind": "StatefulSet", "name": where.name}]
