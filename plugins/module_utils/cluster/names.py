# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What we write on objects: names, annotations, finalizers, and the notes of what is under way. Pure."""

from __future__ import annotations

import json
import re
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..errors import Refused, raise_first
from ..server import profiles, versions
from ..server.profiles import PROFILES, Profile, find_server_container
from ..untrusted import has_typed_keys, parse_json_object, parse_non_negative_int

KEY_PREFIX = "placement-center.robustmq.io/"
(
    STAGED_ANNOTATION,
    PREVIOUS_REVISION_ANNOTATION,
    STATE_ANNOTATION,
    REASON_ANNOTATION,
    PAUSED_ANNOTATION,
    ROLLBACK_ANNOTATION,
) = (KEY_PREFIX + word for word in ("staged", "previous", "state", "reason", "paused", "returning"))
FINISHED_ANNOTATION = (
    f"{KEY_PREFIX}finished"  # the staged template that all have proven; STATE may be a later hold's
)
RESTARTING_ANNOTATION = (
    f"{KEY_PREFIX}restarting"  # what is being restarted, and the UIDs of the pods that it had
)
SCALING_ANNOTATION, HIBERNATION_ANNOTATION, FENCED_ANNOTATION = (
    KEY_PREFIX + word for word in ("scaling", "asleep", "fenced")
)
EVICTIONS_BLOCKED_ANNOTATION = (
    f"{KEY_PREFIX}closed"  # on the disruption budget: what it allowed before an operation closed it
)
PVC_RECORD_ANNOTATION = f"{KEY_PREFIX}claims"  # which claim each member stands on
PROFILE_ANNOTATION = f"{KEY_PREFIX}profile"  # which generation of the server the set has
SETTINGS_ANNOTATION = (
    f"{KEY_PREFIX}settings"  # on the PVCs of a destroyed cluster: the settings that it must keep
)
BOOTSTRAP_ANNOTATION = f"{KEY_PREFIX}bootstrap"  # during the first start: the final number of members
FIRST_ORDINAL_ANNOTATION = (
    f"{KEY_PREFIX}first-ordinal"  # the ordinal of raft id 1, if it is not the profile's
)
FIRST_POD_ANNOTATION = (
    f"{KEY_PREFIX}first-pod"  # on a PVC: the UID of a pod before which no server has run on the volume
)
POD_INDEX_LABEL = "apps.kubernetes.io/pod-index"  # Kubernetes' label with a pod's ordinal


def build_selector_labels(name: str) -> dict[str, str]:
    """The pair by which a cluster's objects are found, its members too."""
    return {"app": "robustmq", "component": name}


def get_annotation(set_object: Object, name: str) -> str:
    """What an operation has left on the set under this name; empty where nothing."""
    return str((set_object["metadata"].get("annotations") or {}).get(KEY_PREFIX + name, ""))


def get_bootstrap_replicas(set_object: Object) -> int:
    """Return the final number of members of a StatefulSet in its first start; 0 for any other."""
    return (
        parse_non_negative_int(
            (set_object.get("metadata", {}).get("annotations") or {}).get(BOOTSTRAP_ANNOTATION, "")
        )
        or 0
    )


def check_no_controller_owner(set_object: Object) -> list[Refused]:
    """Reject a StatefulSet that another controller owns. Labels of Helm or Argo CD do not count."""
    meta = set_object["metadata"]
    return [
        Refused(
            "set_controlled",
            f"Cannot change StatefulSet {meta['name']}: it is controlled by {owner.get('kind')}"
            f" {owner.get('name')}, whose controller would undo the changes",
        )
        for owner in meta.get("ownerReferences") or ()
        if owner.get("controller") is True
    ]


def recreate_config_map_name(name: str) -> str:
    """The ConfigMap with the note of a set that is to be made again."""
    return f"{name}-recreate"


JOURNAL_KEY = "journal.json"
UNREADABLE_RESTORE = "(its note cannot be read)"  # in place of a backup


def restore_config_map_name(name: str) -> str:
    """The ConfigMap with the journal of a restore."""
    return f"{name}-restore"


def get_unfinished_restore_backup(found: Object | None) -> str:
    """The backup of a restore that is under way; empty where none is. What cannot be read may be one."""
    if not found:
        return ""
    try:
        said = parse_json_object((found.get("data") or {}).get(JOURNAL_KEY))
    except ValueError:
        return UNREADABLE_RESTORE
    if not has_typed_keys(said, {"ended": str, "backup": str}):
        return UNREADABLE_RESTORE
    return "" if said["ended"] else str(said["backup"])


DEFAULT_PVC_TEMPLATE = "data"
MEMBER_CONTAINER = PROFILES["contract"].container_name  # all generations call it so


def find_data_pvc_template(sts: Object) -> str:
    """The name of the claim template that holds the data: that which is mounted where the server has it, else
    ours, else the first that its container mounts, else the first.
    """
    templates = sts["spec"].get("volumeClaimTemplates") or []
    names = [str(each["metadata"]["name"]) for each in templates]
    if len(names) < 2:
        return next(iter(names), DEFAULT_PVC_TEMPLATE)

    member = find_server_container(sts["spec"]["template"]["spec"], MEMBER_CONTAINER)
    mounts = member.get("volumeMounts") or ()
    paths = {mount["name"]: mount.get("mountPath", "") for mount in mounts}
    homes = {profile.data_dir for profile in PROFILES.values()}

    def rank(name: str) -> tuple[bool, bool, bool]:
        has_data = paths.get(name) in homes
        return has_data, name == DEFAULT_PVC_TEMPLATE, name in paths

    return max(names, key=rank)


def list_pvc_deletion_triggers(stateful_set: Object) -> tuple[str, ...]:
    """When Kubernetes deletes a set's claims by itself: ``deleted`` or ``scaled in``, as the set is."""
    policy = stateful_set["spec"].get("persistentVolumeClaimRetentionPolicy") or {}
    events = {"whenDeleted": "deleted", "whenScaled": "scaled in"}
    return tuple(event for field, event in events.items() if policy.get(field) == "Delete")


def format_pvc_name(name: str, ordinal: int, template: str = DEFAULT_PVC_TEMPLATE) -> str:
    """The claim that StatefulSet ``name`` mounts in its pod ``ordinal``."""
    return f"{template}-{name}-{ordinal}"


def parse_pvc_ordinal(claim: str, name: str, template: str) -> int | None:
    """The ordinal of StatefulSet ``name`` that a claim's name gives, if it gives one; the reverse of
    ``claim_name``.
    """
    match = re.fullmatch(re.escape(f"{template}-{name}-") + "(0|[1-9][0-9]*)", claim)
    return int(match[1]) if match else None


def filter_cluster_pvcs(
    claims: t.Iterable[Object], name: str, set_object: Object | None, pods: t.Iterable[Object]
) -> list[Object]:
    """The claims of StatefulSet ``name``, whatever its claim templates are called.

    They are known by its templates, or by a pod of the name that mounts them. Once both are gone, a claim
    tells itself by the label that our sets give it, or by a name as ours have it.

    :param pods: of the namespace.
    """
    spec = set_object["spec"] if set_object else {}
    templates = spec.get("volumeClaimTemplates") or ()
    known = {DEFAULT_PVC_TEMPLATE, *(each["metadata"]["name"] for each in templates)}

    mounted = set()
    member_name = re.compile(rf"{re.escape(name)}-[0-9]+")
    for pod in pods:
        if member_name.fullmatch(pod["metadata"]["name"]):
            volumes = pod["spec"].get("volumes") or ()
            mounted |= {v.get("persistentVolumeClaim", {}).get("claimName") for v in volumes}

    def ours(claim: Object) -> bool:
        meta = claim["metadata"]
        template, ordinal = split_pvc_name(meta["name"], name)
        if not ordinal:
            return False
        labelled = (meta.get("labels") or {}).get("component") == name
        return template in known or labelled or meta["name"] in mounted

    return [claim for claim in claims if ours(claim)]


def split_pvc_name(claim: str, name: str) -> tuple[str, str]:
    """Template and ordinal of a claim's name; empty where it is none of that set's."""
    match = re.fullmatch(rf"(.+)-{re.escape(name)}-(0|[1-9][0-9]*)", claim)
    return (match[1], match[2]) if match else ("", "")


# The administrator's login, and the copies that a revision names

ADMIN_HASH_LENGTH = 10  # hexadecimal digits


def admin_secret_name(cluster: str, given: str = "") -> str:
    """The Secret that an administrator looks after."""
    return given or f"{cluster}-admin"


def is_admin_secret_copy(name: str, cluster: str) -> bool:
    """Is it the name of a copy of that Secret?"""
    return bool(re.fullmatch(rf"{re.escape(cluster)}-admin-[0-9a-f]{{{ADMIN_HASH_LENGTH}}}", name))


def is_revision_config_copy(obj: Object, cluster: str) -> bool:
    """Is it a copy that this collection has made for a revision?"""
    name = obj["metadata"]["name"]
    if obj["kind"] == "Secret":
        return is_admin_secret_copy(name, cluster)
    return bool(re.fullmatch(rf"{re.escape(cluster)}-config-[0-9a-f]{{10}}", name))


# Our finalizers on claims. A StatefulSet makes no pod while its claim is being deleted. Without the guard a
# claim that somebody deletes would be gone, the controller would make an empty one, and a member that starts
# on it while its peers are down founds a cluster of its own.

GUARD_FINALIZER = f"{KEY_PREFIX}guard"
REPLACING_FINALIZER = f"{KEY_PREFIX}replacing"  # while its member's volume is replaced
RETIRED_VOLUME_ANNOTATION = (
    f"{KEY_PREFIX}given-up"  # annotation of a volume: UID of its claim that was deleted on purpose
)

LEFT_RAFT_ANNOTATION = (
    f"{KEY_PREFIX}left"  # annotation of a volume: its member has left, and nobody votes from it again
)
COPY_OF_LABEL = f"{KEY_PREFIX}copy-of"  # label of a pod in which the server opens a copy: the cluster's name


def copy_network_policy_name(name: str) -> str:
    """The network policy of those pods."""
    return f"{name}-copies"


# On all that is made for a copy of one member's volume for another; the set's name.
SEED_LABEL = f"{KEY_PREFIX}seed"
SEED_KINDS = ("Pod", "PersistentVolumeClaim", "VolumeSnapshot")  # in the order in which they go


def seed_blocker_pod_name(name: str) -> str:
    """The pod that keeps the source of such a copy from starting."""
    return f"{name}-seed-hold"


def fence_pod_name(name: str) -> str:
    """The pod that keeps a fenced member from starting, and reads its volume."""
    return f"{name}-fence"


def is_seed_object(obj: Object, name: str) -> bool:
    """Was it made for such a copy? A label alone anybody may give."""
    meta = obj["metadata"]
    labels = meta.get("labels") or {}
    return labels.get(SEED_LABEL) == name and meta["name"].startswith(f"{name}-seed-")


def is_pvc_terminating(claim: Object) -> bool:
    """Somebody has deleted it."""
    return "deletionTimestamp" in claim["metadata"]


def has_guard_finalizer(claim: Object) -> bool:
    """It has the guard."""
    return GUARD_FINALIZER in claim["metadata"].get("finalizers", ())


def build_guard_finalizer_patch(claim: Object, on: bool) -> Object | None:
    """The merge patch that gives a deployment's claim the guard or takes it off; None where nothing is to be
    written.

    One that is being deleted is left alone: it takes no finalizer any more, and to let it go is no
    deployment's decision.
    """
    if is_pvc_terminating(claim) or has_guard_finalizer(claim) == on:
        return None
    return _build_finalizers_patch(claim, (GUARD_FINALIZER,), on)


def has_collection_finalizer(finalizers: t.Container[str]) -> bool:
    """The claim that has these stays until we take one off: the guard, or that of a replacement, which may
    have been given up half-way.
    """
    return GUARD_FINALIZER in finalizers or REPLACING_FINALIZER in finalizers


def build_finalizer_removal_patch(claim: Object) -> Object | None:
    """The merge patch by which whoever deletes a claim on purpose takes our finalizers off; None where it has
    none.
    """
    ours = has_collection_finalizer(claim["metadata"].get("finalizers", ()))
    return _build_finalizers_patch(claim, (GUARD_FINALIZER, REPLACING_FINALIZER), False) if ours else None


def _build_finalizers_patch(claim: Object, off: t.Container[str], guard: bool) -> Object:
    """Without the finalizers of ``off``, and with the guard where that is wanted."""
    meta = claim["metadata"]
    left = [finalizer for finalizer in meta.get("finalizers", ()) if finalizer not in off]
    if guard:
        left.append(GUARD_FINALIZER)
    return {"metadata": {"resourceVersion": meta["resourceVersion"], "finalizers": left or None}}


# All that cannot be seen otherwise of a member whose volume is being replaced

REPLACING_ANNOTATION = (
    f"{KEY_PREFIX}replacing"  # the annotation about the member whose volume is being replaced
)
PHASE_HELD, PHASE_LEFT, PHASE_SEEDED, PHASE_RELEASED, PHASE_DONE = (
    "held",
    "left",
    "seeded",
    "released",
    "done",
)
REPLACEMENT_PHASES = (PHASE_HELD, PHASE_LEFT, PHASE_SEEDED, PHASE_RELEASED, PHASE_DONE)


class ReplacementRecord(t.NamedTuple):
    """How far a replacement is.

    ``held``: the claim is set aside; ``left``: the member votes nowhere; ``seeded``: it still votes, and a
    copy of a whole voter's volume waits for it; ``released``: whatever claim it has is new; ``done``: it
    serves from the claim named here.
    """

    ordinal: int
    # UID of the claim that is set aside, or (done) that it has now; empty where there was none
    claim: str = ""
    volumes: tuple[str, ...] = ()  # what stays of claims that were set aside
    phase: str = PHASE_HELD
    rounds: int = 1  # how often it has begun, this time included
    by_copy: bool = False  # it keeps its vote, and gets a copy of another's volume
    node: str = ""  # where its pod was
    seed: str = ""  # the volume with the copy
    seeds: int = 0  # how many copies were made
    marks: t.Mapping[str, int] = {}  # group -> where the copy's log ends
    source: int | None = None  # the ordinal that was stopped to be copied, until it follows again


UNREADABLE_REPLACEMENT = ReplacementRecord(-1)  # no ordinal is this one, so nobody goes on with it


def read_replacement(annotations: t.Mapping[str, str]) -> ReplacementRecord | None:
    """The note; one that somebody else has written over is ``UNREADABLE``."""
    text = annotations.get(REPLACING_ANNOTATION)
    if text is None:
        return None
    try:
        found = parse_json_object(text)
        volumes = tuple(map(str, found["volumes"]))
        note = ReplacementRecord(
            int(found["ordinal"]),
            str(found["claim"]),
            volumes,
            str(found["phase"]),
            int(found.get("rounds", max(1, len(volumes)))),
            found.get("by_copy") is True,
            str(found.get("node", "")),
            str(found.get("seed", "")),
            int(found.get("seeds", 0)),
            {str(group): int(index) for group, index in found.get("marks", {}).items()},
            None if found.get("source") is None else int(found["source"]),
        )
    except (ValueError, TypeError, KeyError, AttributeError):
        return UNREADABLE_REPLACEMENT
    return note if note.phase in REPLACEMENT_PHASES else UNREADABLE_REPLACEMENT


def build_replacement_patch(version: str, note: ReplacementRecord | None) -> dict[str, t.Any]:
    """The merge patch that writes it, or takes it away; ``version`` is the precondition."""
    text = None if note is None else json.dumps({**note._asdict(), "volumes": list(note.volumes)})
    return {"metadata": {"resourceVersion": version, "annotations": {REPLACING_ANNOTATION: text}}}


def read_unfinished_replacement(annotations: t.Mapping[str, str]) -> ReplacementRecord | None:
    """The note of a replacement that has not ended."""
    note = read_replacement(annotations)
    return None if note is None or note.phase == PHASE_DONE else note


# Which generation of the server a set has: an annotation says it, or the command of its members.

AUTO_PROFILE = "auto"  # the option's value that leaves it to the set
DEFAULT_PROFILE = "contract"  # of a set that is to be made, and of one that does not tell
MAX_SHOWN_ANNOTATION_CHARS = 40  # characters of an annotation, which anybody may have written


def choose_profile(set_object: Object | None, asked: str) -> Profile:
    """The profile by which a cluster is treated. :param asked: the option's value.

    :raises Refused: the set has another than that, or one that nobody knows.
    """
    if not set_object:
        return PROFILES[DEFAULT_PROFILE if asked == AUTO_PROFILE else asked]
    raise_first(list(check_profile_matches(set_object, asked)))
    name = next(iter(find_declared_profiles(set_object).values()), asked)
    if name == AUTO_PROFILE:
        image = find_server_container(set_object["spec"]["template"]["spec"], MEMBER_CONTAINER).get(
            "image", ""
        )
        name = profile_for_image(image).name if versions.is_official_image(image) else DEFAULT_PROFILE
    return apply_first_ordinal(PROFILES[name], set_object)


def profile_for_image(image: str) -> Profile:
    """Return the profile that an image's name identifies.

    :raises Refused: the name leaves a doubt.
    """
    if name := versions.detect_profile_from_image(image):
        return PROFILES[name]
    hint = (
        "Set ``profile`` (``pc_profile``): ``pc_profile=v0_4`` for RobustMQ 0.4, ``pc_profile=v0_1`` for"
        " RobustMQ 0.1, or ``pc_profile=contract`` for a server like the default image."
    )
    raise Refused(
        "profile_unknown", f"Cannot tell from its name which server the image {image} contains", hint
    )


def apply_first_ordinal(profile: Profile, set_object: Object) -> Profile:
    """Return the profile with the ordinal that has raft id 1 in this StatefulSet.

    ``hibernate`` and some recovery steps move ``ordinals.start`` for a while, which must not change an id. So
    that field only counts for a StatefulSet that says nothing else about its ids.
    """
    annotations = set_object["metadata"].get("annotations") or {}
    first = parse_non_negative_int(annotations.get(FIRST_ORDINAL_ANNOTATION, ""))
    if (
        first is None
        and PROFILE_ANNOTATION not in annotations
        and not _takes_id_from_ordinal(profile, set_object)
    ):
        try:
            first = parse_non_negative_int(
                parse_json_object(annotations.get(HIBERNATION_ANNOTATION, "")).get("first")
            )
        except ValueError:
            first = (set_object["spec"].get("ordinals") or {}).get("start", 0)
    return profile if first is None else replace(profile, first_ordinal=first)


def _takes_id_from_ordinal(profile: Profile, set_object: Object) -> bool:
    for variable in (
        find_server_container(set_object["spec"]["template"]["spec"], MEMBER_CONTAINER).get("env") or ()
    ):
        field = ((variable.get("valueFrom") or {}).get("fieldRef") or {}).get("fieldPath", "")
        if variable["name"] == profile.node_id_env_var and POD_INDEX_LABEL in field:
            return True
    return False


def check_profile_matches(set_object: Object, asked: str) -> t.Iterator[Refused]:
    """Why a set is not treated by the profile that is asked for."""
    said = find_declared_profiles(set_object)
    told = " and ".join(
        f"{where} says {value[:MAX_SHOWN_ANNOTATION_CHARS]!r}" for where, value in said.items()
    )
    text = f"StatefulSet {set_object['metadata']['name']}: {told}"

    named = set(said.values())
    if asked != AUTO_PROFILE:
        named.add(asked)

    if not named <= PROFILES.keys():
        known = ", ".join(sorted(PROFILES))
        yield Refused("profile_unknown", f"{text}, and this release knows {known}")
    elif len(named) > 1:
        wish = "" if asked == AUTO_PROFILE else f", asked for is {asked!r}"
        yield Refused("profile_differs", f"{text}{wish}")


def find_declared_profiles(set_object: Object) -> dict[str, str]:
    """Where a set tells its profile -> what it says there; empty where nothing tells it without doubt."""
    found = {}
    if noted := get_annotation(set_object, "profile"):
        found[f"its annotation {PROFILE_ANNOTATION}"] = noted
    member = find_server_container(
        set_object["spec"]["template"]["spec"], PROFILES[DEFAULT_PROFILE].container_name
    )
    if running := profiles.detect_profile_from_container(member):
        found["its members' command"] = running.name
    return found


# label of all that a restore makes, and of the volumes that it keeps; the backup's id
RESTORE_LABEL = f"{KEY_PREFIX}restore"
