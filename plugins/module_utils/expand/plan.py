# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals, words and the note of a set that is made anew, for the growth of volumes. Pure.

A claim template can never be changed in place. The note is written before the set is deleted and removed
once it is there again, so that a run which was killed between the two is finished by the next.
"""

from __future__ import annotations

import copy
import json
import re
import typing as t
from fractions import Fraction

from ..aliases import Object
from ..cluster.history import drop_fields_with_values, get_revision_template
from ..cluster.model import Pvc, VolumeUsage
from ..cluster.names import build_selector_labels, recreate_config_map_name
from ..cluster.pvc_findings import check_resize
from ..errors import Refused
from ..k8s.namespace_limits import QuotaDemand, find_exceeded_quotas
from ..k8s.objects import get_desired_ordinals
from ..k8s.quantities import parse_quantity
from ..k8s.rest import FIELD_MANAGER
from ..operation.model import Hold, Wait
from ..reasons import get_rule
from ..untrusted import has_typed_keys, parse_json, parse_json_object
from ..volumes import findings, model
from ..volumes.model import StorageObservation
from .decide import (
    RESIZE_COMPLETE,
    RESIZE_FAILED,
    RESIZE_NEEDED,
    RESIZE_UNVERIFIED,
    Action,
    ExpandOptions,
    ExpandState,
    RequestResize,
    find_data_pvc_template,
    find_expansion_blockers,
    get_resize_status,
    list_pvcs_in_resize_order,
)


def check_preconditions(look: ExpandState, goal: ExpandOptions, quotas: t.Sequence[Object]) -> list[Refused]:
    """Every reason against it; none is a go."""
    seen = look.storage
    against = findings.evaluate_pvcs(seen, 0).reasons
    if seen.sts is None or find_data_pvc_template(seen) is None:
        return [Refused(f.code, f.message) for f in against if f.code in ("set_missing", "no_claim_template")]

    incurable = [f for f in against if not get_rule(f.code).fixed_by_expansion]
    return [
        *_check_no_shrinking(seen, goal),
        *(Refused(f.code, f.message) for f in incurable),
        *_check_storage_classes(look, goal),
        *_check_storage_quota(look, goal, quotas),
        *_check_pvc_retention_policy(seen),
        *_check_no_rolling_update(look),
        *_check_cluster_health(look),
    ]


def build_resize_plan(look: ExpandState, goal: ExpandOptions) -> list[Object]:
    """The claims in the order in which they grow, those that have the size already left out."""
    mine = [(c, get_resize_status(c, look, goal)) for c in list_pvcs_in_resize_order(look.storage)]
    return [
        {
            "claim": c.name,
            "ordinal": c.ordinal,
            "from": c.capacity or c.requested_size,
            "to": goal.size,
            "now": p,
        }
        for c, p in mine
        if p != RESIZE_COMPLETE
    ]


def _check_no_shrinking(seen: StorageObservation, goal: ExpandOptions) -> t.Iterator[Refused]:
    """A claim never gets smaller; only what was asked for in vain may be taken back, as far as what it
    has.
    """
    hint = (
        f"claims never shrink: ask for more than they have, or restore a backup into a cluster of {goal.size}"
    )
    want = parse_quantity(goal.size)
    template = find_data_pvc_template(seen)
    if template is not None and parse_quantity(template.size) > want:
        yield Refused("claim_shrink", f"the claim template has {template.size}, {goal.size} is smaller", hint)

    for claim in list_pvcs_in_resize_order(seen):
        failed = any(f.code == "resize_failed" for f in check_resize(claim))
        has = claim.capacity if failed and claim.capacity else claim.requested_size
        asked_in_vain = failed and parse_quantity(claim.requested_size) > want
        nothing_gained = asked_in_vain and parse_quantity(has) == want
        if parse_quantity(has) > want or nothing_gained:
            yield Refused("claim_shrink", f"{claim.name} has {has}, {goal.size} is not more", hint)


def _list_pvcs_to_resize(look: ExpandState, goal: ExpandOptions) -> list[Pvc]:
    return [
        c
        for c in list_pvcs_in_resize_order(look.storage)
        if get_resize_status(c, look, goal) == RESIZE_NEEDED
    ]


def _check_storage_classes(look: ExpandState, goal: ExpandOptions) -> t.Iterator[Refused]:
    by_class = {claim.storage_class or "": claim for claim in _list_pvcs_to_resize(look, goal)}
    for name, claim in sorted(by_class.items()):
        expandable = model.can_expand(claim, look.storage)
        if expandable is None:
            continue  # why it is unknown is among the claims' own reasons

        if name and look.storage.storage_classes.get(name) is None:
            yield Refused(
                "class_missing",
                f"StorageClass {name} does not exist: its claims cannot grow",
                "make it again as it was, with allowVolumeExpansion",
            )
        elif not expandable:
            text = f"{claim.name} has no class, and so never grows"
            if name:
                text = f"StorageClass {name} does not allow its claims to grow"
            hint = "set allowVolumeExpansion on the class, if its driver can grow volumes"
            yield Refused("not_expandable", text, hint)


def _check_storage_quota(
    look: ExpandState, goal: ExpandOptions, quotas: t.Sequence[Object]
) -> t.Iterator[Refused]:
    need: QuotaDemand = {}
    for claim in _list_pvcs_to_resize(look, goal):
        more = parse_quantity(goal.size) - parse_quantity(claim.requested_size)
        if more <= 0:  # it was asked for before
            continue
        of_class = f"{claim.storage_class}.storageclass.storage.k8s.io/requests.storage"
        for resource in ("requests.storage", of_class):
            need[resource] = need.get(resource, Fraction(0)) + more

    for short, more in find_exceeded_quotas(quotas, need):
        text = f"{short}, the growth needs {_format_storage_quantity(more)} more"
        yield Refused("quota_exceeded", text, "raise the quota, or ask for less")


def _format_storage_quantity(number: Fraction) -> str:
    whole = int(number)
    for power, unit in ((3, "Gi"), (2, "Mi"), (1, "Ki")):
        if whole % 1024**power == 0:
            return f"{whole // 1024**power}{unit}"
    return str(whole)


def _check_pvc_retention_policy(seen: StorageObservation) -> t.Iterator[Refused]:
    if seen.sts is not None and "deleted" in seen.sts.deletes_pvcs_when:
        text = (
            "the StatefulSet deletes its claims when it is deleted, and a larger claim template takes a new"
            " StatefulSet"
        )
        yield Refused(
            "retention_delete", text, "set persistentVolumeClaimRetentionPolicy.whenDeleted to Retain first"
        )


def _check_no_rolling_update(look: ExpandState) -> t.Iterator[Refused]:
    """A set that is made again has forgotten where an update came from."""
    sts = look.observation.sts
    if sts is None:
        return
    old = [m.ordinal for m in look.observation.members if m.pod and m.pod.revision != sts.update_revision]
    if old:
        text = f"an update is under way: members {', '.join(map(str, old))} are not on the newest revision"
        yield Refused("revisions_differ", text)


def _check_cluster_health(look: ExpandState) -> t.Iterator[Refused]:
    for reason in find_expansion_blockers(look)[:1]:
        yield Refused(
            reason.code,
            f"the cluster is not healthy: {reason.code}: {reason.message}",
            "mend it first; status says what to do",
        )


# Kubernetes' own words for how far it is.
RESIZE_STATUS_DESCRIPTIONS = {
    "": "asked of the driver",
    "ControllerResizeInProgress": "the driver grows the volume",
    "NodeResizePending": "the volume has grown, the node is next",
    "NodeResizeInProgress": "the node grows the file system",
}


def build_progress_lines(
    told: dict[str, str], look: ExpandState, goal: ExpandOptions, action: Action, asked: t.Mapping[str, float]
) -> tuple[dict[str, str], list[str]]:
    """The lines to say now, and what has been said after them: claim -> how far it is."""
    now = dict(told)
    lines = []
    for claim in list_pvcs_in_resize_order(look.storage):
        name = claim.name
        if isinstance(action, RequestResize) and action.pvc.name == name:
            phase, text = "asked", "asked for"
        else:
            phase, text = _describe_resize_phase(claim, look, goal)
        now[name] = phase

        at_rest = name not in told and phase in (RESIZE_NEEDED, RESIZE_COMPLETE)
        if at_rest or phase == told.get(name):
            continue
        passed = int(look.storage.observed_at - asked[name]) if name in asked else 0
        minutes, seconds = divmod(passed, 60)
        lines.append(f"{name}  {_format_size_change(claim, goal)}  {text}, {minutes:02}:{seconds:02}")

    whole = _format_wait_or_stop_line(action)
    if whole and whole != told.get(""):
        lines.append(whole)
    now[""] = whole
    return now, lines


def _format_size_change(claim: Pvc, goal: ExpandOptions) -> str:
    if claim.capacity == goal.size:
        return goal.size
    return f"{claim.capacity or '?'} -> {goal.size}"


def _describe_resize_phase(claim: Pvc, look: ExpandState, goal: ExpandOptions) -> tuple[str, str]:
    """A stable word for where a claim is, and the same for people."""
    where = get_resize_status(claim, look, goal)
    if where == RESIZE_NEEDED:
        return where, "to be grown"
    if where == RESIZE_FAILED:
        said = "; ".join(f.message for f in check_resize(claim))
        return where, f"fails: {said}"

    used = claim.usage
    has = f"{used.capacity_bytes / 2**30:.2f}Gi" if isinstance(used, VolumeUsage) else "not measured"
    if where == RESIZE_UNVERIFIED:
        return where, f"grown; its file system: {has}, to be measured"
    if where == RESIZE_COMPLETE:
        return where, f"has the size; its file system: {has}" if goal.measure_filesystem else "has the size"
    return f"{where} {claim.resize_status}", RESIZE_STATUS_DESCRIPTIONS.get(
        claim.resize_status, claim.resize_status
    )


def _format_wait_or_stop_line(action: Action) -> str:
    """Why nothing is done now, where no claim's own line says it."""
    if not isinstance(action, (Hold, Wait)):
        return ""
    first = action.reasons[0]
    text = f"{first.code}: {first.message}"
    if isinstance(action, Hold):
        return f"holds: {text}"
    return "" if "expand" in get_rule(first.code).silent_in_operations else f"waits: {text}"


INVALID_CONFIGMAP_HINT = (
    "look at who may write ConfigMaps here; deploy and expand go on once the note is as it was, or gone"
)
EMPTY_VALUES: tuple[t.Any, ...] = (None, {}, [])  # a template with these values is the same as without them
PRESERVED_METADATA_KEYS = ("name", "namespace", "labels", "annotations", "finalizers", "ownerReferences")


def build_resized_statefulset(live: Object, template: str, size: str) -> Object:
    """The set as it is to be made: all of it but what the API server keeps for itself, and one claim
    template's size.
    """
    spec = copy.deepcopy(live["spec"])
    for each in spec["volumeClaimTemplates"]:
        each.pop("status", None)
        each["metadata"].pop("creationTimestamp", None)
        if each["metadata"]["name"] == template:
            each["spec"]["resources"]["requests"]["storage"] = size

    meta = {
        key: copy.deepcopy(value) for key, value in live["metadata"].items() if key in PRESERVED_METADATA_KEYS
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": meta,
        "spec": spec,
    }


def build_dry_run_statefulset(wanted: Object) -> Object:
    """The same under a name that is free, for a rehearsal while the set is still there."""
    return {
        **wanted,
        "metadata": {**wanted["metadata"], "name": recreate_config_map_name(wanted["metadata"]["name"])},
    }


def build_recreation_configmap(live: Object, wanted: Object) -> Object:
    """The ConfigMap."""
    meta = live["metadata"]
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {
            "name": recreate_config_map_name(meta["name"]),
            "namespace": meta["namespace"],
            "labels": build_selector_labels(meta["name"]),
        },
        "data": {
            "uid": meta["uid"],
            "set": json.dumps(wanted),
            "managers": json.dumps(_list_field_managers(live)),
        },
    }


_STATEFULSET_SPEC_DEFAULTS: Object = {
    "replicas": 1,
    "ordinals": {},
    "persistentVolumeClaimRetentionPolicy": {},
}
_STATEFULSET_SPEC_TYPES = {key: type(value) for key, value in _STATEFULSET_SPEC_DEFAULTS.items()}


def parse_recreation_configmap(found: Object) -> tuple[str, Object, list[Object]]:
    """UID of the set that was to be deleted, the set to make, and who managed its fields.

    :raises Refused: it is no such note; whoever may edit it makes nothing else by it.
    """
    meta = found["metadata"]
    try:
        data = found["data"]
        uid = data["uid"]
        wanted = parse_json_object(data["set"])
        managers = parse_json(data["managers"])
        spec = {**_STATEFULSET_SPEC_DEFAULTS, **wanted["spec"]}
        whole = has_typed_keys(data, {"uid": str}) and has_typed_keys(
            spec, {"template": dict} | _STATEFULSET_SPEC_TYPES
        )
        if not (whole and isinstance(spec["ordinals"].get("start", 0), int) and isinstance(managers, list)):
            raise ValueError("a part has another type")
        kind = (wanted["apiVersion"], wanted["kind"])
        namespace = wanted["metadata"]["namespace"]
        its_note = recreate_config_map_name(wanted["metadata"]["name"])
    except (KeyError, TypeError, ValueError) as exc:
        raise Refused(
            "recreate_pending", f"ConfigMap {meta['name']} cannot be read: {exc}", INVALID_CONFIGMAP_HINT
        ) from exc

    if (kind, namespace, its_note) != (("apps/v1", "StatefulSet"), meta["namespace"], meta["name"]):
        text = f"ConfigMap {meta['name']} is to make something else than its StatefulSet"
        raise Refused("recreate_pending", text, INVALID_CONFIGMAP_HINT)
    return uid, wanted, managers


def describe_statefulset_mismatch(
    wanted: Object, revisions: t.Iterable[Object], pods: t.Iterable[Object]
) -> str:
    """Why a noted set is not the one that was deleted, in words; empty where nothing speaks against it.

    Whoever may edit a ConfigMap starts no pod and deletes no claim by it: the newest revision, and the pods
    that ran on, tell what the set was.
    """
    name = wanted["metadata"]["name"]
    spec = wanted["spec"]
    own = re.compile(re.escape(name) + "-[a-z0-9]+")
    mine = [each for each in revisions if own.fullmatch(each["metadata"]["name"])]
    newest = max(mine, key=lambda each: int(each.get("revision", 0)), default=None)
    if newest is None or drop_fields_with_values(spec["template"], EMPTY_VALUES) != drop_fields_with_values(
        get_revision_template(newest), EMPTY_VALUES
    ):
        return "its pod template is not the one that the members had"

    if spec.get("persistentVolumeClaimRetentionPolicy", {}).get("whenDeleted") == "Delete":
        return "it would delete its claims, which no set that is made again does"

    for pod in pods:
        meta = pod["metadata"]
        member = re.fullmatch(re.escape(name) + r"-([0-9]{1,9})", meta["name"])
        if member is None or "deletionTimestamp" in meta:
            continue
        if int(member[1]) not in get_desired_ordinals(wanted):
            return f"{meta['name']} would be none of its members"
    return ""


def _list_field_managers(live: Object) -> list[Object]:
    """Who has set which field; the status' fields are the controller's to set again."""
    return [m for m in live["metadata"].get("managedFields", []) if not m.get("subresource")]


def is_newly_recreated(live: Object) -> bool:
    """Was it just made by us, so that its fields have to be given back to those who had set them?"""
    writers = {(m.get("manager"), m.get("operation")) for m in _list_field_managers(live)}
    return writers <= {(FIELD_MANAGER, "Update")}


def build_managed_fields_patch(live: Object, managers: list[Object]) -> Object:
    """The patch that says again who has set which field: a later deployment takes away only what is its
    own.
    """
    return {"metadata": {"resourceVersion": live["metadata"]["resourceVersion"], "managedFields": managers}}
