# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects that are there already: what of them is for life, and what stays as somebody has put it. Pure."""

from __future__ import annotations

import shlex
import typing as t

from ..aliases import Object
from ..cluster import history
from ..cluster.names import DEFAULT_PVC_TEMPLATE
from ..errors import Refused
from ..k8s.objects import get_desired_ordinals
from ..k8s.quantities import parse_quantity
from ..k8s.security import get_openshift_project_uid
from ..server.profiles import Profile, find_server_container
from ..volumes import data_annotations

IMMUTABLE_STATEFULSET_FIELDS = ("serviceName", "selector", "podManagementPolicy")


def check_immutable_fields(live: Object, wanted: Object, claims: t.Iterable[Object]) -> t.Iterator[Refused]:
    """Why a set that is there cannot be made what is wanted.

    :param claims: its members', as far as they are there.
    """
    yield from _check_pvc_template(live, wanted["spec"]["volumeClaimTemplates"][0]["spec"], claims)
    for key in IMMUTABLE_STATEFULSET_FIELDS:
        has = live["spec"].get(key)
        if has != wanted["spec"][key]:
            text = f"the set's {key} is {has!r}, wanted is {wanted['spec'][key]!r}"
            yield Refused("set_immutable", text, "this field cannot be changed while the set exists")


def check_start_ordinal(live: Object, wanted: Object) -> t.Iterator[Refused]:
    """Reject another first ordinal: Kubernetes would replace members by pods with other raft ids."""
    has, needs = (get_desired_ordinals(each).start for each in (live, wanted))
    if has != needs:
        text = f"Cannot deploy: the StatefulSet starts at ordinal {has}, but raft id 1 is ordinal {needs}"
        hint = "if you moved ordinals.start, move it back; otherwise use every playbook except ``deploy``"
        yield Refused("set_immutable", text, hint)


def must_keep_pod_template(profile: Profile) -> bool:
    """Check whether our pod template, which uses the ordinal as the raft id, would change the ids."""
    return (
        profile.node_id_env_var is not None
        and profile.member_id(profile.first_ordinal) != profile.first_ordinal
    )


def build_raft_id_mismatch_error(profile: Profile) -> Refused:
    """Explain why a StatefulSet whose raft ids are not its ordinals does not get our pod template."""
    text = (
        f"Cannot replace the pod template: ordinal {profile.first_ordinal} has raft id 1, but this"
        " collection's template uses the ordinal as the raft id"
    )
    hint = "keep the template with ``adopt: true`` (``pc_adopt=true``), and change it with ``upgrade``"
    return Refused("set_immutable", text, hint)


def _check_pvc_template(live: Object, claim: Object, claims: t.Iterable[Object]) -> t.Iterator[Refused]:
    templates = live["spec"].get("volumeClaimTemplates") or []
    called = [each["metadata"]["name"] for each in templates]
    if called != [DEFAULT_PVC_TEMPLATE]:
        text = (
            f"the set's claim templates are {', '.join(called) or 'none'}, wanted is {DEFAULT_PVC_TEMPLATE}"
        )
        hint = "they are for life: look after this set with all playbooks but ``deploy``"
        yield Refused("claim_template_changed", text, hint)
        return

    have = templates[0]["spec"]
    has_class = _get_storage_class_name(have, claims)
    if has_class != claim["storageClassName"]:
        text = f"the claims are of class {has_class}, wanted is {claim['storageClassName']}"
        hint = "a claim keeps its class for life"
        if has_class:
            hint += f": name that one, ``pc_storage_class={has_class}``"
        yield Refused("claim_template_changed", text, hint)

    old = have["resources"]["requests"]["storage"]
    new = claim["resources"]["requests"]["storage"]
    if parse_quantity(old) == parse_quantity(new):
        return
    hint = "claims never shrink"
    if parse_quantity(new) > parse_quantity(old):
        hint = "claims grow with the playbook ``expand``"
    hint = f"name the size that they have, ``pc_storage_size={old}``; {hint}"
    yield Refused("claim_template_changed", f"the claims are of {old}, wanted is {new}", hint)


def _get_storage_class_name(template: Object, claims: t.Iterable[Object]) -> str | None:
    """The class of a set's claims. A template that names none leaves it to the cluster's default, which the
    claims have been given.
    """
    if "storageClassName" in template:
        return str(template["storageClassName"])
    given = {claim["spec"].get("storageClassName") for claim in claims}
    return given.pop() if len(given) == 1 else None


def preserve_existing_fields(wanted: Object, live: Object | None) -> Object:
    """What is applied to an object that is there. A claim template stays as it is, down to what it leaves to
    the cluster. So does a budget that somebody has put in other words: Kubernetes takes one way at a time.
    """
    there = (live or {}).get("spec") or {}
    if wanted["kind"] == "PodDisruptionBudget" and "minAvailable" in there:
        spec = {key: value for key, value in wanted["spec"].items() if key != "maxUnavailable"}
        return {**wanted, "spec": spec}
    if wanted["kind"] == "StatefulSet" and there.get("volumeClaimTemplates"):
        pairs = zip(wanted["spec"]["volumeClaimTemplates"], there["volumeClaimTemplates"])
        claims = [{**own, "spec": old["spec"]} for own, old in pairs]
        return {**wanted, "spec": {**wanted["spec"], "volumeClaimTemplates": claims}}
    return wanted


def keep_current_image(members: t.MutableMapping[str, t.Any], live: Object | None, name: str) -> None:
    """Leave the members the image that their set has, since nobody has named another.

    :param name: of the members' container.
    """
    if live:
        members["image"] = find_server_container(live["spec"]["template"]["spec"], name)["image"]


def set_default_openshift_user(
    members: t.MutableMapping[str, t.Any] | None, namespace: Object | None, live: Object | None
) -> None:
    """Give the members a user that their OpenShift project takes, where nobody names one.

    :param live: a set whose members have written, which go on as who they are.
    """
    own = get_openshift_project_uid(namespace)
    if not members or members["user"] is not None or own is None:
        return
    pod = live["spec"]["template"]["spec"] if live else {}
    members["user"] = (pod.get("securityContext") or {}).get("runAsUser", own)


def check_unfinished_image_update(live: Object, claims: t.Iterable[Object], image: str) -> Refused | None:
    """Why no other change goes to members of whom some run another image than their template has, as after a
    canary: nobody has said that all are to have it.

    :param claims: the members', which say what writes to them. :param image: the template's.
    """
    notes = [data_annotations.read_data_annotation(claim) for claim in claims]
    others = sorted({note.image for note in notes if note} - {image})
    if not others or not history.has_unfinished_rollout(live):
        return None
    text = f"an update from {', '.join(others)} to {image} is not finished, and no image is named"
    hint = (
        f"name the one that all members are to have: pc_image={shlex.quote(image)}, or pc_image={others[0]}"
    )
    return Refused("image_unnamed", text, hint)
