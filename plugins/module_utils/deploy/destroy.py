# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a cluster down. What belongs to it is known by name, or by label and name together; never by label
alone.
"""

from __future__ import annotations

import contextlib
import functools
import re
import time
import typing as t
from dataclasses import dataclass, field

from ..aliases import Object
from ..cluster import members, names
from ..cluster.names import DEFAULT_PVC_TEMPLATE
from ..context import ModuleContext
from ..errors import (
    Conflict,
    Forbidden,
    PcError,
    Refused,
    TimedOut,
    call_or_describe_error,
    raise_first,
    retry_on_conflict,
)
from ..k8s.client import Kube
from ..k8s.objects import get_owner_uids
from ..k8s.selectors import selects_other_pods
from ..k8s.snapshots import VolumeSnapshotClient
from ..k8s.volume_commands import format_retain_pv_command
from ..k8s.volumes import ClaimRef, get_claim_ref, make_claim_ref_matcher, patch_owned_pv
from ..server.profiles import PROFILES, detect_profile_from_container, find_server_container
from ..volumes import data_annotations, protection
from ..volumes.data_annotations import DataAnnotation
from ..volumes.pvc_writes import delete_pvc, retain_pvcs, write_data_annotations
from ..wait import Clock, Waiter, wait_until_stable
from . import active_config, preserved_settings

KINDS_DELETED_LAST = ("NetworkPolicy", protection.POLICY_KIND, protection.BINDING_KIND)
PVC_POLL_SECONDS = 0.3  # seconds between two looks at claims that go


@dataclass(frozen=True)
class ClusterResources:
    """The cluster's objects in the order in which they go, its claims, and the UIDs of its pods."""

    objects: list[Object]
    pvcs: list[Object]
    pod_uids: frozenset[str]
    pvc_template_names: frozenset[str]  # by which its claims are named
    kept_secret_names: tuple[str, ...] = ()  # that were made for it and stay
    data_annotations: t.Mapping[str, DataAnnotation] = field(
        default_factory=dict
    )  # claim -> which server has written to it
    temporary_copies: tuple[Object, ...] = ()  # that a replacement has left, in the order in which they go
    unrelated_objects: tuple[str, ...] = ()  # what has its name, and is about other pods: it stays


def find_cluster_resources(kube: Kube, namespace: str, name: str) -> ClusterResources:
    """Read what is there."""
    objects = _read_objects_by_name(kube, namespace, name)
    objects += _list_config_maps(kube, namespace, name) + protection.find_policy_objects_if_permitted(
        kube, namespace, name
    )
    logins = _list_admin_secrets(kube, namespace, name)
    objects += [each for each in logins if names.is_revision_config_copy(each, name)]

    restore = kube.get("ConfigMap", names.restore_config_map_name(name), namespace)
    if restore and not names.get_unfinished_restore_backup(
        restore
    ):  # else it alone knows the volumes of before
        objects.append({**restore, "kind": "ConfigMap"})

    every = kube.list_objects("Pod", namespace).items
    live = next((each for each in objects if each["kind"] == "StatefulSet"), None)
    if live:
        uid = live["metadata"]["uid"]
        pods = [pod for pod in every if uid in get_owner_uids(pod)]
    else:  # somebody has deleted the set without its pods
        pods = list(members.find_orphaned_pods(every, name).values())
        objects += [{**pod, "kind": "Pod"} for pod in pods]
    uids = frozenset(pod["metadata"]["uid"] for pod in pods)

    all_claims = kube.list_objects("PersistentVolumeClaim", namespace).items
    claims = names.filter_cluster_pvcs(all_claims, name, live, every)
    templates = {DEFAULT_PVC_TEMPLATE}
    for claim in claims:
        template, _ordinal = names.split_pvc_name(claim["metadata"]["name"], name)
        templates.add(template)
    wrote = data_annotations.build_annotations_from_pods(pods, claims, PROFILES[names.DEFAULT_PROFILE], live)
    if live and names.get_bootstrap_replicas(live):  # the cluster was never complete
        wrote = {name: note._replace(members=0) for name, note in wrote.items()}

    source = names.admin_secret_name(name)
    stay = tuple(source for each in logins if each["metadata"]["name"] == source)
    left = tuple(_iter_temporary_copies(kube, namespace, name))

    described = (live["spec"].get("template") if live else next(iter(pods), None)) or {}
    labels = (described.get("metadata") or {}).get("labels") or {"app": "robustmq", "component": name}
    labels = {**labels, names.COPY_OF_LABEL: name}  # as the pods have that open a copy
    others = [each for each in objects if selects_other_pods(each, labels)]
    objects = [each for each in objects if each not in others]
    told = tuple(f"{each['kind']} {each['metadata']['name']} (it selects other pods)" for each in others)
    return ClusterResources(objects, claims, uids, frozenset(templates), stay, wrote, left, told)


def _read_objects_by_name(kube: Kube, namespace: str, name: str) -> list[Object]:
    """What a cluster has one of, under a name that is known."""
    named = [
        ("StatefulSet", name),
        ("NetworkPolicy", name),
        ("NetworkPolicy", names.copy_network_policy_name(name)),
        ("PodDisruptionBudget", name),
        ("Service", name),
        ("Service", f"{name}-headless"),
    ]
    objects = []
    for kind, own in named:
        live = kube.get(kind, own, namespace)
        if live:
            objects.append({**live, "kind": kind})
    return objects


def _list_config_maps(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Its configuration, the copies of that, and the note of a set that was to be made again."""
    ours = re.compile(re.escape(name) + r"-(config(-[0-9a-f]{10})?|recreate)")
    found = kube.list_objects("ConfigMap", namespace, f"app=robustmq,component={name}").items
    return [each for each in found if ours.fullmatch(each["metadata"]["name"])]


def _iter_temporary_copies(kube: Kube, namespace: str, name: str) -> t.Iterator[Object]:
    """Pods, claims and snapshots by which a replacement that was killed has copied a volume; those that may
    be listed.
    """
    for kind in names.SEED_KINDS:
        found = call_or_describe_error(
            Refused, kube.list_objects, kind, namespace, f"{names.SEED_LABEL}={name}"
        )
        if isinstance(found, Refused):
            continue
        for each in found.items:
            if names.is_seed_object(each, name):
                yield {**each, "kind": kind}


def _list_admin_secrets(kube: Kube, namespace: str, name: str) -> list[Object]:
    """The Secrets that are labelled as the cluster's: the administrator's login, which stays, and its
    copies.
    """
    try:
        return kube.list_objects("Secret", namespace, f"app=robustmq,component={name}").items
    except Forbidden:  # of a server without an administrator there are none
        return []


def find_retained_volumes(
    kube: Kube, namespace: str, name: str, templates: t.Container[str]
) -> dict[str, str]:
    """Volume -> claim, of volumes that stay whatever becomes of their claim; none where they may not be
    listed.

    :param templates: by which the cluster's claims are named.
    """
    found = call_or_describe_error(Refused, lambda: kube.list_objects("PersistentVolume").items)
    if isinstance(found, Refused):
        return {}
    return filter_retained_volumes(
        found, namespace, lambda claim: names.split_pvc_name(claim, name)[0] in templates
    )


def filter_retained_volumes(
    volumes: t.Iterable[Object], namespace: str, is_ours: t.Callable[[str], object]
) -> dict[str, str]:
    """Volume -> the claim that it belonged to, oldest first; those of claims of that namespace whose name
    ``is_ours``.

    A volume that is to be deleted with its claim is none of them, whatever its state is now.
    """
    found = []
    for volume in volumes:
        if _has_retain_policy(volume) and _was_bound_to_cluster_pvc(volume, namespace, is_ours):
            meta = volume["metadata"]
            claim = volume["spec"]["claimRef"]["name"]
            found.append((meta.get("creationTimestamp", ""), meta["name"], claim))

    return {name: claim for _created, name, claim in sorted(found)}


def list_kept_storage(claims: t.Sequence[Object], left: t.Mapping[str, str]) -> list[dict[str, str]]:
    """What stays of a cluster: claims with their volumes, one without a volume too; then the volumes that no
    such claim names.

    :param left: volume -> the claim that it belonged to.
    """
    found = [{"claim": c["metadata"]["name"], "volume": c["spec"].get("volumeName", "")} for c in claims]
    named = {k["volume"] for k in found}
    return found + [
        {"claim": claim, "volume": volume} for volume, claim in left.items() if volume not in named
    ]


def format_kept_summary(stays: t.Iterable[t.Mapping[str, str]], secrets: t.Iterable[str]) -> str:
    """What stays, in one line: :func:`kept`, Secrets, and what is never touched."""
    named = [" ".join(filter(None, (each["claim"], each["volume"]))) for each in stays]
    found = ", ".join([*named, *secrets]) or "no claim, and no volume that can be seen"
    return f"kept: {found}; backups, receipts and the namespace are left alone"


def _was_bound_to_cluster_pvc(volume: Object, namespace: str, is_ours: t.Callable[[str], object]) -> bool:
    claim = volume["spec"].get("claimRef") or {}
    return claim.get("namespace") == namespace and bool(is_ours(claim.get("name", "")))


def find_statefulset_owning_pvcs(found: ClusterResources) -> Object | None:
    """The set, where Kubernetes deletes the claims with it: its policy says so, or said so until lately, and
    they have it, or its pods, as their owner still.
    """
    live = next((each for each in found.objects if each["kind"] == "StatefulSet"), None)
    if live is None or "deleted" in names.list_pvc_deletion_triggers(live):
        return live
    ours = found.pod_uids | {live["metadata"]["uid"]}
    owned = any(get_owner_uids(claim) & ours for claim in found.pvcs)
    return live if owned else None


def check_terminating_pvcs(kube: Kube, claims: t.Iterable[Object]) -> t.Iterator[Refused]:
    """Data that would not stay: somebody has deleted its claim, which goes with the pod that mounts it, and
    its volume goes, or may go, with the claim.
    """
    for claim in claims:
        meta = claim["metadata"]
        volume = claim["spec"].get("volumeName", "")
        if (
            not volume
            or not names.is_pvc_terminating(claim)
            or names.has_collection_finalizer(meta.get("finalizers", ()))
        ):
            continue
        live = call_or_describe_error(Refused, kube.get, "PersistentVolume", volume)
        if live is None or _has_retain_policy(live):
            continue
        text = f"{meta['name']} is being deleted, and goes with its pod; volume {volume} is not seen to stay"
        hint = f"have it stay: ``{format_retain_pv_command(volume)}``; or say ``pc_destroy_claims: true`` to give it up"
        yield Refused("claim_terminating", text, hint)


def _has_retain_policy(volume: Object | Refused) -> bool:
    """Does it outlive its claim? One that nobody may look at is not known to."""
    if isinstance(volume, Refused):
        return False
    return bool(volume["spec"].get("persistentVolumeReclaimPolicy") == "Retain")


def describe_blocking_finalizers(kube: Kube, namespace: str, name: str, pods: t.Container[str]) -> str:
    """Whose finalizers keep the set, and with it its pods, or one of these; empty where nobody's do."""
    live = kube.get("StatefulSet", name, namespace)
    there = [live] if live else []
    there += [pod for pod in kube.list_objects("Pod", namespace).items if pod["metadata"]["uid"] in pods]
    found = []
    for each in there:
        meta = each["metadata"]
        if meta.get("finalizers"):
            found.append(f"{meta['name']} is kept by {', '.join(meta['finalizers'])}")
    return "; ".join(found)


def wait_for_pod_deletion(kube: Kube, namespace: str, found: ClusterResources, seconds: float) -> list[str]:
    """Wait until no pod of the cluster exists, be it one that was made since it was looked at; names those
    that still do.
    """
    sets = {each["metadata"]["uid"] for each in found.objects if each["kind"] == "StatefulSet"}
    version = ""

    def left() -> list[str]:
        nonlocal version
        listed = kube.list_objects("Pod", namespace)
        version = listed.resource_version
        ours = [p for p in listed.items if p["metadata"]["uid"] in found.pod_uids or get_owner_uids(p) & sets]
        return _format_object_names("pod", ours)

    return _wait_until_empty(left, seconds, lambda s: kube.wait_for_change("Pod", namespace, version, s))


def wait_for_pvc_deletion(
    kube: Kube, namespace: str, deleted: t.Iterable[Object], seconds: float
) -> list[str]:
    """The same of claims that were deleted: whatever mounts one, or has a finalizer on it, keeps it."""
    uids = {claim["metadata"]["uid"] for claim in deleted}

    def left() -> list[str]:
        listed = kube.list_objects("PersistentVolumeClaim", namespace).items if uids else []
        return _format_object_names("claim", [each for each in listed if each["metadata"]["uid"] in uids])

    return _wait_until_empty(
        left, seconds, lambda s: time.sleep(min(s, PVC_POLL_SECONDS))
    )  # who may list them may not watch them


def _format_object_names(what: str, objects: t.Iterable[Object]) -> list[str]:
    return [f"{what} {each['metadata']['name']}" for each in objects]


def _wait_until_empty(
    left: t.Callable[[], list[str]], seconds: float, pause: t.Callable[[float], None]
) -> list[str]:
    """The last answer: nothing, unless the time is over."""
    return wait_until_stable(left, lambda those: not those, 0, seconds, Clock(pause=pause)).last_observation


def mark_volumes_retired(
    kube: Kube, namespace: str, volumes: t.Mapping[str, str], dry_run: bool
) -> list[str]:
    """Mark volumes whose claims were deleted on purpose, so that a later deployment may start without them;
    names those that were not yet. Who may not write volumes is asked then.

    :param volumes: volume -> claim.
    """
    marked = []
    for volume, claim in volumes.items():
        ours = make_claim_ref_matcher(ClaimRef(namespace, claim))
        with contextlib.suppress(PcError):
            live = kube.get("PersistentVolume", volume)
            if live is None:
                continue
            uid = get_claim_ref(live).uid  # it may be bound again one day
            if (live["metadata"].get("annotations") or {}).get(names.RETIRED_VOLUME_ANNOTATION) == uid:
                continue
            patch = {"metadata": {"annotations": {names.RETIRED_VOLUME_ANNOTATION: uid}}}
            retry_on_conflict(functools.partial(patch_owned_pv, kube, volume, patch, ours, dry_run))
            marked.append(volume)
    return marked


def delete_cluster_resources(job: ModuleContext, found: ClusterResources) -> dict[str, t.Any]:
    """Delete it, or in check mode say what would go; the module's result.

    :raises Refused: claims are to stay and would not. :raises TimedOut: something is still there.
    """
    claims: list[Object] = []
    owner = None  # of claims that would go with it
    if job.params["delete_claims"]:
        claims = found.pvcs
    else:
        raise_first(list(check_terminating_pvcs(job.kube, found.pvcs)))
        owner = find_statefulset_owning_pvcs(found)
    going = [*found.objects, *claims, *found.temporary_copies]
    stays = _find_kept_storage(job, found, claims)
    facts: dict[str, t.Any] = {
        "changed": bool(going),
        "actions": [*_build_actions("retain", [owner] if owner else []), *_build_actions("delete", going)],
        "kept": stays,
        "kept_secrets": list(found.kept_secret_names),
        "kept_copies": [],
        "summary": format_kept_summary(stays, [*found.kept_secret_names, *found.unrelated_objects]),
    }
    if not going and not stays:  # gone already, or never there: a slip in a name looks the same
        nothing = f"there is no cluster {job.name} in namespace {job.namespace}"
        return {**facts, "summary": f"{nothing}; {facts['summary']}"}
    for obj in found.objects:
        job.kube.delete(obj, dry_run=True)
    for claim in claims:
        delete_pvc(job.kube, claim, dry_run=True)
    if job.check_mode:
        return _retire_retained_volumes(job, found, facts)

    if not job.params["delete_claims"]:
        _preserve_pvcs(job, found, owner)
    left = _remove_temporary_copies(job, found.temporary_copies)
    facts |= {
        "actions": [each for each in facts["actions"] if f"{each['kind']} {each['name']}" not in left],
        "kept_copies": left,
        "summary": format_kept_summary(stays, [*found.kept_secret_names, *found.unrelated_objects, *left]),
    }
    if still := _delete_and_wait(job, found, claims):
        why = describe_blocking_finalizers(job.kube, job.namespace, job.name, found.pod_uids)
        text = "; ".join(filter(None, (f"deleted, and still there: {', '.join(still)}", why)))
        raise TimedOut(text, "see what keeps them; run again to go on waiting", facts)
    return _retire_retained_volumes(job, found, facts)


def _retire_retained_volumes(
    job: ModuleContext, found: ClusterResources, facts: dict[str, t.Any]
) -> dict[str, t.Any]:
    """The result, with the volumes that stay although their claims were deleted on purpose."""
    if not job.params["delete_claims"]:
        return facts
    left = find_retained_volumes(job.kube, job.namespace, job.name, found.pvc_template_names)
    marked = mark_volumes_retired(job.kube, job.namespace, left, job.check_mode)
    actions = [{"action": "give up", "kind": "PersistentVolume", "name": name} for name in marked]
    return {**facts, "changed": facts["changed"] or bool(marked), "actions": [*facts["actions"], *actions]}


def _preserve_pvcs(job: ModuleContext, found: ClusterResources, owner: Object | None) -> None:
    with contextlib.suppress(PcError):  # a later deployment is told less; that keeps no cluster alive
        write_data_annotations(job.kube, job.namespace, found.data_annotations)
    with contextlib.suppress(PcError):
        retry_on_conflict(lambda: _record_settings_on_pvcs(job, found))
    if owner:
        retain_pvcs(job.kube, owner, found.pod_uids, job.params["wait_timeout"])


def _record_settings_on_pvcs(job: ModuleContext, found: ClusterResources) -> None:
    """Record on the PVCs the settings that a later deployment must keep, because the ConfigMaps go."""
    if not found.pvcs:
        return
    templates = [each["spec"]["template"] for each in found.objects if each["kind"] == "StatefulSet"]
    pods = templates or [each for each in found.objects if each["kind"] == "Pod"]
    if not pods:
        return
    profile = (
        detect_profile_from_container(find_server_container(pods[0]["spec"], names.MEMBER_CONTAINER))
        or job.profile
    )
    if profile.engine_port is None:
        return

    (config,) = active_config.read_member_configs(job.kube, profile, job.namespace, pods[:1])
    settings = preserved_settings.get_effective_settings(profile, config)
    ours = {each["metadata"]["uid"] for each in found.pvcs}
    for pvc in job.kube.list_objects("PersistentVolumeClaim", job.namespace).items:
        if pvc["metadata"]["uid"] in ours and (
            patch := preserved_settings.build_pvc_settings_patch(pvc, settings)
        ):
            job.kube.merge_patch("PersistentVolumeClaim", job.namespace, pvc["metadata"]["name"], patch)


def _delete_and_wait(job: ModuleContext, found: ClusterResources, claims: list[Object]) -> list[str]:
    """What does not go in time. Policies keep strangers away until the last pod is gone."""
    last = [obj for obj in found.objects if obj["kind"] in KINDS_DELETED_LAST]
    for obj in found.objects:
        if obj not in last:
            job.kube.delete(obj)
    for claim in claims:
        delete_pvc(job.kube, claim)
    if pods := wait_for_pod_deletion(job.kube, job.namespace, found, job.params["wait_timeout"]):
        return pods
    for obj in last:
        job.kube.delete(obj)
    return wait_for_pvc_deletion(job.kube, job.namespace, claims, job.params["wait_timeout"])


def _remove_temporary_copies(job: ModuleContext, copies: t.Sequence[Object]) -> list[str]:
    """Remove temporary copies with their volumes; returns kind and name of those that stay."""
    snapshots = VolumeSnapshotClient(job.kube, job.namespace, Waiter(job.params["wait_timeout"]))
    left = []
    for each in copies:
        try:
            snapshots.delete_with_storage([each])
        except (Conflict, Forbidden):
            left.append(f"{each['kind']} {each['metadata']['name']}")
    return left


def _build_actions(action: str, objects: list[Object]) -> list[dict[str, str]]:
    return [{"action": action, "kind": o["kind"], "name": o["metadata"]["name"]} for o in objects]


def _find_kept_storage(
    job: ModuleContext, found: ClusterResources, going: list[Object]
) -> list[dict[str, str]]:
    """Claims that do not go, and volumes that have none any more."""
    left = find_retained_volumes(job.kube, job.namespace, job.name, found.pvc_template_names)
    return list_kept_storage([c for c in found.pvcs if c not in going], left)
