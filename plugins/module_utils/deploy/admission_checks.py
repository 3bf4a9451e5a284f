# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the API server cannot rehearse as it is written: objects in a namespace that is only planned, and the
pods that a controller will make.
"""

from __future__ import annotations

import contextlib
import re
import typing as t

from ..aliases import Object
from ..errors import Conflict, Forbidden, InvalidObject, PcError
from ..k8s import rest
from ..k8s.client import Kube
from ..operation.pod_specs import build_member_pvc, build_owner_reference
from ..wait import poll_until_timeout
from . import plan
from .plan import ObjectChange

# Who refuses by the namespace: of another one that says nothing.
POLICY_DENIAL_PATTERN = re.compile(r"denied|admission webhook|\bis forbidden: ")
# Of a rehearsal alone: a webhook that takes none, and the account that Kubernetes makes a moment later.
DRY_RUN_UNSUPPORTED_PATTERN = re.compile(r"does not support dry.?run", re.IGNORECASE)
MISSING_SERVICE_ACCOUNT_PATTERN = re.compile(r"service ?account .*not found", re.IGNORECASE)
# What a namespace has that is in use, by kind: with which labels. Kubernetes puts ConfigMaps into each.
NAMESPACE_IN_USE_SELECTORS = {"ConfigMap": "app=robustmq", "PersistentVolumeClaim": "", "Pod": ""}
QUOTA_EXCEEDED_TEXT = "exceeded quota"  # which counts a member for as long as it runs
SERVICE_ACCOUNT_TIMEOUT_SECONDS = 5.0
POLL_SECONDS = 0.1


def dry_run_without_namespace(kube: Kube, obj: Object) -> ObjectChange:
    """An object whose namespace is only planned: may it be written there, and is it right? The second is
    asked in a namespace that always exists, whose own rules do not count.

    :raises Refused: a right is missing. :raises Invalid: the object is wrong.
    """
    kind = obj["kind"]
    space = obj["metadata"]["namespace"]
    group, plural = rest.get_group_and_plural(kind)
    for verb in ("create",) if kind == "Secret" else ("create", "patch"):
        if not kube.is_allowed(verb, group, plural, space):
            raise plan.build_permission_error(f"{verb} {plural} in namespace {space}")

    if kind != "Secret":  # what is in it goes nowhere else
        try:
            kube.apply(copy_to_default_namespace(obj), dry_run=True, force=True)
        except Forbidden:
            pass  # the same is said once the namespace is there
        except InvalidObject as exc:
            if not POLICY_DENIAL_PATTERN.search(str(exc)):
                raise
    return ObjectChange(obj, None, obj)


def create_namespace_and_dry_run(
    kube: Kube, steps: list[ObjectChange], rehearse: t.Callable[[list[Object]], list[ObjectChange]]
) -> list[ObjectChange]:
    """Make the namespace that is planned, and rehearse in it all that is to be written there, before anything
    else is. Where that is refused the namespace goes again.

    :raises PcError: the refusal.
    """
    planned = next((step for step in steps if step.desired["kind"] == "Namespace"), None)
    if planned is None or planned.current is not None:
        return steps
    made = None
    with contextlib.suppress(Conflict):  # somebody else has made it meanwhile, so it is not ours to remove
        made = kube.create(planned.desired)

    inside = [step.desired for step in steps if "namespace" in step.desired["metadata"]]
    try:
        again = rehearse(inside)
        check_member_admission(kube, again)
    except PcError as exc:
        if made is not None:
            _delete_namespace_if_unused(kube, made, exc)
        raise
    return [step for step in steps if "namespace" not in step.desired["metadata"]] + again


def _delete_namespace_if_unused(kube: Kube, made: Object, why: PcError) -> None:
    """Another cluster may have been deployed into it meanwhile, and would go with it."""
    name = made["metadata"]["name"]
    stays = f"{why}; namespace {name}, which was made for it, stays"
    try:
        if any(
            kube.list_objects(kind, name, selector).items
            for kind, selector in NAMESPACE_IN_USE_SELECTORS.items()
        ):
            why.args = (f"{stays}: somebody else is in it by now",)
        else:
            kube.delete({**made, "kind": "Namespace"})
    except PcError as exc:
        why.args = (f"{stays}: {exc}",)


def copy_to_default_namespace(obj: Object) -> Object:
    """An object whose namespace is only planned, for the API server to read in one that always exists."""
    name = f"{obj['metadata']['name']}-rehearsal"
    return {**obj, "metadata": {**obj["metadata"], "name": name, "namespace": "default"}}


def find_pod_admission_error(kube: Kube, set_object: Object) -> str:
    """Why a member of this set would not be let in once it has gone, in the API server's words: a policy that
    has come since, an account or a priority that somebody has deleted. Empty where nothing is known.
    """
    made = build_dry_run_pod(set_object)
    if not kube.is_allowed("create", "", "pods", made["metadata"]["namespace"]):
        return ""
    try:
        kube.create(made, dry_run=True)
    except Forbidden:
        return ""
    except InvalidObject as exc:
        words = str(exc)
        return "" if _is_dry_run_only_error(words, already_in_quota=True) else words
    return ""


def _is_dry_run_only_error(words: str, already_in_quota: bool) -> bool:
    """Does this refuse the rehearsal alone? :param counted: a quota counts already what is rehearsed."""
    return bool(DRY_RUN_UNSUPPORTED_PATTERN.search(words)) or (
        already_in_quota and QUOTA_EXCEEDED_TEXT in words
    )


def build_dry_run_pod(sts: Object) -> Object:
    """A pod as the controller would make it of a set, under a name that nobody has."""
    template, meta = sts["spec"]["template"], sts["metadata"]
    volumes = list(template["spec"].get("volumes") or [])
    for each in sts["spec"].get("volumeClaimTemplates") or []:
        name = each["metadata"]["name"]
        volumes.append({"name": name, "persistentVolumeClaim": {"claimName": f"{name}-{meta['name']}"}})
    named: Object = {"generateName": f"{meta['name']}-rehearsal-", "namespace": meta["namespace"]}
    if "uid" in meta:  # by which it is known for a member
        named["ownerReferences"] = [{**build_owner_reference(sts), "controller": True}]
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {**(template.get("metadata") or {}), **named},
        "spec": {**template["spec"], "volumes": volumes},
    }


def build_dry_run_pvcs(sts: Object) -> t.Iterator[Object]:
    """Claims as the controller would make them of a set, under names that nobody has."""
    for each in sts["spec"].get("volumeClaimTemplates") or []:
        yield build_member_pvc(sts, each, {"generateName": f"{each['metadata']['name']}-rehearsal-"})


def check_member_admission(
    kube: Kube, steps: t.Iterable[ObjectChange], already_in_quota: bool = False
) -> None:
    """Would a pod and a claim of a new set be let in? The controller makes them, so that a refusal would only
    be seen in its events.

    :param counted: a quota counts some of them already, which are met again.
    :raises Invalid: a policy, a quota, a limit or a class that is missing speaks against it.
    """
    sets = [step for step in steps if step.desired["kind"] == "StatefulSet"]
    wanted = next((step.dry_run_result for step in sets if step.current is None), None)
    if wanted is None:
        return
    for made in (build_dry_run_pod(wanted), *build_dry_run_pvcs(wanted)):
        group, plural = rest.get_group_and_plural(made["kind"])
        if kube.is_allowed("create", group, plural, made["metadata"]["namespace"]):
            _dry_run_create(kube, made, already_in_quota)


def _dry_run_create(kube: Kube, made: Object, counted: bool) -> None:
    for _attempt in poll_until_timeout(SERVICE_ACCOUNT_TIMEOUT_SECONDS, POLL_SECONDS):
        try:
            kube.create(made, dry_run=True)
        except Forbidden:
            return
        except InvalidObject as exc:
            said = str(exc)
            if _is_dry_run_only_error(said, counted):
                return
            if not MISSING_SERVICE_ACCOUNT_PATTERN.search(said):
                raise
        else:
            return
