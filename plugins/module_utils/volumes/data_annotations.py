# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which server has written what is on a volume: noted on its claim, which outlives the StatefulSet, and asked
when a new set meets that claim. Pure.
"""

from __future__ import annotations

import json
import re
import typing as t

from ..aliases import Object
from ..cluster.model import Observation, Pod, StatefulSetView
from ..cluster.names import (
    KEY_PREFIX,
    PROFILE_ANNOTATION,
    PVC_RECORD_ANNOTATION,
    filter_cluster_pvcs,
    find_data_pvc_template,
    format_pvc_name,
    is_pvc_terminating,
)
from ..cluster.views import parse_pod, parse_statefulset
from ..errors import Refused
from ..k8s.objects import get_desired_ordinals
from ..operation.state_annotations import MAX_PLAUSIBLE_MEMBERS
from ..server import versions
from ..server.profiles import Profile, find_server_container
from ..untrusted import has_typed_keys, parse_json_object

DATA_ANNOTATION_KEY = f"{KEY_PREFIX}data"
_IMAGE_NAME_PATTERN = re.compile(r"[0-9A-Za-z][0-9A-Za-z._:/@-]{0,300}")


class DataAnnotation(t.NamedTuple):
    """The image that has served from a volume, and the number of members that its cluster had; 0 where that
    never was whole.
    """

    image: str
    members: int


def read_data_annotation(claim: Object) -> DataAnnotation | None:
    """What a claim says of its data; None where it says nothing, or nothing that was written here."""
    try:
        said = parse_json_object((claim["metadata"].get("annotations") or {}).get(DATA_ANNOTATION_KEY, ""))
    except ValueError:
        return None
    known = has_typed_keys(said, {"image": str, "members": int}) and _IMAGE_NAME_PATTERN.fullmatch(
        said["image"]
    )
    return DataAnnotation(said["image"], said["members"]) if known and said["members"] >= 0 else None


def infer_member_count(name: str, live: Object | None, claims: t.Iterable[Object]) -> int | None:
    """How many members a cluster has: as its claims say, which outlast whoever scales its set by hand; else
    as the set does. None where nothing tells it.
    """
    notes = [read_data_annotation(claim) for claim in filter_cluster_pvcs(claims, name, live, ())]
    noted = {note.members for note in notes if note and note.members <= MAX_PLAUSIBLE_MEMBERS} - {0}
    replicas = live["spec"].get("replicas", 1) if live else 0
    return next((count for count in (max(noted, default=0), replicas) if count % 2), None)


def build_annotation_patch(claim: Object, note: DataAnnotation) -> Object | None:
    """The merge patch that notes it, under the version that was read; None where nothing is to be written."""
    if is_pvc_terminating(claim) or read_data_annotation(claim) == note:
        return None
    text = json.dumps(note._asdict(), sort_keys=True)
    version = claim["metadata"]["resourceVersion"]
    return {"metadata": {"resourceVersion": version, "annotations": {DATA_ANNOTATION_KEY: text}}}


def _resolve_pod_image(pod: Pod, sts: StatefulSetView | None) -> str:
    """What the set calls a pod's image: an admission may have put another registry or a digest there. Until
    the controller has seen a template, the revision is that of the one before.
    """
    if sts and sts.generation_observed and pod.revision and pod.revision == sts.update_revision:
        return sts.image
    return pod.image


def build_annotations_from_members(seen: Observation) -> dict[str, DataAnnotation]:
    """Claim -> what its member has written to it; one whose server never ran has written nothing."""
    count = len(seen.members)
    return {
        m.pvc.name: DataAnnotation(_resolve_pod_image(m.pod, seen.sts), count)
        for m in seen.members
        if m.pvc and m.pod and (m.pod.container_running or m.pod.last_exit)
    }


def is_bootstrap_incomplete(set_object: Object, volumes: t.Sequence[str]) -> bool:
    """Has a first deployment stopped before a majority of its members ever had a volume? The first, which
    have one, are then all that raft knows.

    :param volumes: of each claim that is there; empty words for one without.
    """
    annotations = set_object["metadata"].get("annotations") or {}
    members = set_object["spec"].get("replicas", 1)
    if (
        PROFILE_ANNOTATION not in annotations
    ):  # somebody else's: a volume that is missing now may have been there
        return len(volumes) == 1 < members
    return PVC_RECORD_ANNOTATION not in annotations and 2 * len(list(filter(None, volumes))) <= members


def build_annotations_from_pods(
    pods: t.Iterable[Object], claims: t.Sequence[Object], profile: Profile, live: Object | None = None
) -> dict[str, DataAnnotation]:
    """The same of pods that nobody has proven: the number of members stays as it is noted, else there are as
    many as claims, or as their set wants.

    :param live: their set, if there is one.
    """
    known = {claim["metadata"]["name"]: read_data_annotation(claim) for claim in claims}
    members = max(len(known), live["spec"].get("replicas", 1) if live else 0)
    proven = any(note and note.members for note in known.values())
    volumes = [claim["spec"].get("volumeName", "") for claim in claims]
    if live and not proven and is_bootstrap_incomplete(live, volumes):
        members = 0
    found = {}
    for pod in pods:
        view = parse_pod(pod, profile.container_name)
        mounted = {
            v.get("persistentVolumeClaim", {}).get("claimName") for v in pod["spec"].get("volumes", ())
        }
        for name in mounted & known.keys() if view.container_running or view.last_exit else ():
            note = known[name]
            sts = parse_statefulset(live, profile) if live else None
            found[name] = DataAnnotation(
                _resolve_pod_image(view, sts), (note.members if note else 0) or members
            )
    return found


def check_existing_pvcs(
    profile: Profile, claims: t.Iterable[Object], wanted: DataAnnotation, is_image_explicit: bool
) -> t.Iterator[Refused]:
    """Why a new cluster may not start on these claims. One that never had a volume holds nothing.

    :param named: somebody has said which image it is to be; else it is the default.
    """
    full = {
        each["metadata"]["name"]: read_data_annotation(each)
        for each in claims
        if each["spec"].get("volumeName")
    }
    notes = {note for note in full.values() if note}
    images = {note.image for note in notes}

    def by_version(image: str) -> tuple[object, str]:
        return versions.parse_image_version(image) or (0, 0, 0), image

    newest = max(images, key=by_version, default="")
    there = f"there are claims of a cluster: {', '.join(sorted(full))}"
    as_before = f"name the image that they had: pc_image={newest or 'IMAGE:TAG'}"

    if full and not is_image_explicit and images != {wanted.image}:
        wrote = f"{newest} has written to them" if newest else "what has written to them is not noted"
        text = f"{there}; {wrote}, and no image is named for what starts on them now"
        yield Refused("image_unnamed", text, as_before)
        return

    for each in versions.check_version_change(profile, images, wanted.image, False, False) if images else ():
        text = f"{there}; {newest} has written to them, and {wanted.image} may not start on that"
        yield Refused(each.reason, text, f"{as_before}; then update with the playbook upgrade")

    others = {note.members for note in notes} - {0, wanted.members}
    if others:
        had = max(others)
        text = f"{there}; it had {had} members, wanted are {wanted.members}"
        yield Refused("replicas_changed", text, f"deploy with that number: pc_replicas={had}")


def build_pvc_record_actions(names: t.Iterable[str]) -> list[dict[str, str]]:
    """The writes as a deployment's actions."""
    return [{"action": "record", "kind": "PersistentVolumeClaim", "name": name} for name in names]


def list_pvcs_needing_annotation(
    set_object: Object, profile: Profile, claims: t.Mapping[str, Object]
) -> list[str]:
    """Members' claims that are not there yet, or do not say what this set's members write to them."""
    spec = set_object["spec"]
    name = set_object["metadata"]["name"]
    server = find_server_container(spec["template"]["spec"], profile.container_name)
    note = DataAnnotation(server["image"], spec["replicas"])

    template = find_data_pvc_template(set_object)
    expected = [format_pvc_name(name, ordinal, template) for ordinal in get_desired_ordinals(set_object)]
    return [name for name in expected if name not in claims or build_annotation_patch(claims[name], note)]
