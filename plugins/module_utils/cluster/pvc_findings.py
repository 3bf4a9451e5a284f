# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What speaks against a member's claim: one claim in, reasons out. Pure.

The verdict and ``pc_pvc_check`` both ask here, so that they never disagree about a claim. What only the
latter can know, as of the template and the volume behind a claim, is in ``volumes/findings``.
"""

from __future__ import annotations

import json
import re
import typing as t
from dataclasses import replace

from ..errors import Forbidden
from ..untrusted import parse_json_object
from . import names
from .model import Pvc, Reason, VolumeUsage
from .names import GUARD_FINALIZER, PVC_RECORD_ANNOTATION, ReplacementRecord
from .views import HOST_PATH_HAS_NO_STATS, parse_timestamp

DEFAULT_MIN_FREE_PERCENT = 10  # percent of a volume, where nobody says how much
NODE_STATS_FORBIDDEN = Reason(
    "space_unread", "this account may not read node statistics: what the volume has left is unknown"
)
DRIVER_REPORTS_NO_STATS = Reason(
    HOST_PATH_HAS_NO_STATS.code,
    "its node has no statistics of its volume, whose driver seems to give none: what it has left is unknown",
)
NO_PVC_TEMPLATE = Reason(
    "no_claim_template",
    "the StatefulSet has no claim template: a member that is restarted elsewhere starts empty",
)
FIRST_STATS_TIMEOUT_SECONDS = 600  # a kubelet measures what is mounted within a minute
MAX_STATS_AGE_SECONDS = 900  # a kubelet measures every minute, unless its disks hang
RESIZE_ERROR_CONDITIONS = ("ControllerResizeError", "NodeResizeError")
RESIZE_PENDING_CONDITIONS = ("Resizing", "FileSystemResizePending")
PROVISIONING_FAILED = "ProvisioningFailed"  # what a provisioner says of a volume; it repeats by itself
# gRPC's words for what such a repetition may bring
TRANSIENT_GRPC_ERROR = re.compile(r"code = (Aborted|Canceled|DeadlineExceeded|Unavailable)")


def build_pvc_reason(claim: Pvc, code: str, message: str) -> Reason:
    """A reason that names the claim and its ordinal."""
    return Reason(code, message, claim.ordinal, pvc=claim.name)


def check_retention_policy(deletes: t.Iterable[str]) -> t.Iterator[Reason]:
    """The set deletes its claims by itself. :param deletes: when it does."""
    for when in deletes:
        yield Reason("retention_delete", f"data at risk: the StatefulSet deletes claims when it is {when}")


def build_missing_pvc_reason(name: str, ordinal: int) -> Reason:
    """A member's claim does not exist."""
    return Reason("claim_missing", f"ordinal {ordinal} has no claim {name}", ordinal, pvc=name)


def build_shared_pvc_reason(name: str, ordinal: int, pod: str) -> Reason:
    """A pod mounts a member's claim without being that member."""
    text = f"pod {pod} mounts {name}, the volume of member {ordinal}"
    harm = "two processes on one identity destroy its data"
    return Reason("claim_shared", f"{text}: {harm}", ordinal, pvc=name)


def build_unfinished_replacement_reason(note: ReplacementRecord) -> Reason:
    """A replacement was begun and has not ended."""
    text = f"the replacement of member {note.ordinal} was begun and has not ended"
    if note.ordinal < 0:
        text = "the note of a replacement cannot be read"
    return Reason("replacement_unfinished", text)


def is_deleted_by_replacement(claim: Pvc, note: ReplacementRecord | None) -> bool:
    """Was it deleted by that replacement, which has its own reason?"""
    return claim.terminating and note is not None and note.ordinal == claim.ordinal


def check_not_terminating(claim: Pvc, note: ReplacementRecord | None) -> t.Iterator[Reason]:
    """Somebody has deleted it. :param note: of a replacement that has not ended."""
    if not claim.terminating or is_deleted_by_replacement(claim, note):
        return
    then = "it goes with the pod that mounts it"
    if GUARD_FINALIZER in claim.finalizers:
        then = "its guard keeps it, and no pod is made on it"
    yield build_pvc_reason(claim, "claim_terminating", f"{claim.name} is being deleted; {then}")


def check_bound(claim: Pvc, why: str = "not bound to a volume") -> t.Iterator[Reason]:
    """It has no volume. :param why: what it waits for, where that was asked."""
    if claim.phase == "Lost":
        yield build_pvc_reason(
            claim, "claim_lost", f"{claim.name} is Lost: its volume {claim.volume} is gone"
        )
    elif claim.phase != "Bound" or not claim.volume:
        yield build_pvc_reason(claim, "claim_pending", f"{claim.name} is {claim.phase}: {why}")


def is_permanent_provisioning_failure(reason: Reason) -> bool:
    """Does it tell of a claim whose volume its provisioner cannot make, however often it tries?"""
    told = reason.code == "claim_pending" and PROVISIONING_FAILED in reason.message
    return told and not TRANSIENT_GRPC_ERROR.search(reason.message)


def check_volume_matches_record(claim: Pvc, annotations: t.Mapping[str, str]) -> t.Iterator[Reason]:
    """It has another volume than the one on which its member stood. :param annotations: the set's."""
    before = _find_recorded_binding(claim, annotations)
    if before is None or before.volume == claim.volume:
        return
    text = (
        f"{claim.name} has volume {claim.volume}, and member {claim.ordinal} stood on {before.volume}: nobody"
        " has proven what it holds now"
    )
    yield build_pvc_reason(claim, "claim_unknown", text)


def check_pvc_not_recreated(claim: Pvc, annotations: t.Mapping[str, str]) -> t.Iterator[Reason]:
    """It is another claim for the same volume, as after a backup of Kubernetes' objects was brought back."""
    before = _find_recorded_binding(claim, annotations)
    if before is not None and before.volume == claim.volume and before.uid != claim.uid:
        text = f"{claim.name} was made again, for the same volume {claim.volume}"
        yield build_pvc_reason(claim, "claim_unknown", text)


def check_pvc_record_readable(annotations: t.Mapping[str, str]) -> t.Iterator[Reason]:
    """Somebody has written over the record, so that no claim can be told from another."""
    if read_pvc_record(annotations) is None:
        yield Reason("claim_unknown", "the set's record of its members' claims cannot be read")


def check_pvcs_recorded(claims: t.Iterable[Pvc], annotations: t.Mapping[str, str]) -> t.Iterator[Reason]:
    """Members' claims of which nothing is recorded, as in a set that was made before there was a record."""
    recorded = read_pvc_record(annotations)
    if recorded is None:  # that is said already
        return
    missing = sorted({claim.ordinal for claim in claims if claim.volume and claim.name not in recorded})
    if missing:
        members = ", ".join(map(str, missing))
        text = (
            f"no record says on which volumes members {members} stand: one that is deleted and made again,"
            " empty, would not be noticed"
        )
        yield Reason("claim_unknown", text)


def _find_recorded_binding(claim: Pvc, annotations: t.Mapping[str, str]) -> PvcBinding | None:
    """What is recorded of a claim that has a volume; a replacement that has not ended speaks for its own."""
    note = names.read_unfinished_replacement(annotations)
    if not claim.volume or (note is not None and note.ordinal == claim.ordinal):
        return None
    return (read_pvc_record(annotations) or {}).get(claim.name)


def collect_pvc_bindings(claims: t.Iterable[Pvc]) -> dict[str, PvcBinding]:
    """What is to be recorded of these: of those that have a volume, and stay."""
    return {
        claim.name: PvcBinding(claim.uid, claim.volume)
        for claim in claims
        if claim.phase == "Bound" and claim.volume and not claim.terminating
    }


def check_resize(claim: Pvc) -> t.Iterator[Reason]:
    """A growth that is under way, or failed; nothing at rest."""
    told = {}
    for kind, words in sorted(claim.conditions.items()):
        if kind in RESIZE_ERROR_CONDITIONS or kind in RESIZE_PENDING_CONDITIONS:
            told[kind] = f"{kind}: {words}" if words else kind
    if not (told or claim.resize_status or _is_smaller_than_requested(claim)):
        return

    said = filter(None, (*told.values(), claim.resize_status, claim.event_message))
    why = "; ".join(said) or "nobody says why"
    has = claim.capacity or "an unknown size"
    text = f"{claim.name} has {has}, {claim.requested_size} are asked for: {why}"

    failed = claim.resize_status.endswith(("Infeasible", "Failed")) or any(
        kind in RESIZE_ERROR_CONDITIONS for kind in told
    )
    if failed:
        yield build_pvc_reason(claim, "resize_failed", text)
    else:
        yield build_pvc_reason(claim, "resize_pending", text)


def needs_remount_to_resize(claim: Pvc) -> bool:
    """Has its volume grown, and would the next mount grow its file system? That one is in use a driver says
    by FailedPrecondition; after any other failure the mount may fail too, and its member would not start.
    """
    if "code = FailedPrecondition" in claim.conditions.get("NodeResizeError", ""):
        return True
    pending = "FileSystemResizePending" in claim.conditions or claim.resize_status.startswith("Node")
    return pending and {reason.code for reason in check_resize(claim)} == {"resize_pending"}


def _is_smaller_than_requested(claim: Pvc) -> bool:
    """Has it less than it asks for, or nobody knows how much?"""
    if claim.phase != "Bound" or claim.capacity == claim.requested_size:
        return False
    from ..k8s.quantities import (
        parse_quantity,  # here, not above: exact numbers load slowly, and few need them
    )

    return not claim.capacity or parse_quantity(claim.capacity) < parse_quantity(claim.requested_size)


def check_free_space(claim: Pvc, at: float, least: int) -> t.Iterator[Reason]:
    """Its volume has too little room, or nobody knows how much.

    :param at: Unix seconds of the look. :param least: percent of bytes and of inodes; 0 asks for nothing.
    """
    if not least or claim.phase != "Bound":  # an unbound one has its own reason
        return
    if any(check_space_measurable(claim)):
        return

    used = claim.usage
    if not isinstance(used, VolumeUsage) or _is_usage_stale(used, at):
        yield build_pvc_reason(claim, "free_space_unknown", f"{claim.name}: {_explain_unknown_usage(claim)}")
        return

    if used.free_percent < least:
        space_left = _format_percent(used.free_bytes, used.capacity_bytes)
        inodes_left = _format_percent(used.inodes_free, used.inodes)
        free = f"{space_left} of its bytes and {inodes_left} of its inodes are free"
        yield build_pvc_reason(claim, "volume_full", f"{claim.name}: {free}, {least} % are demanded")


def check_space_measurable(claim: Pvc) -> t.Iterator[Reason]:
    """Nobody learns here what room its volume has: worth knowing, and no reason against anybody."""
    if isinstance(claim.usage, Reason) and claim.usage.code in (
        HOST_PATH_HAS_NO_STATS.code,
        NODE_STATS_FORBIDDEN.code,
    ):
        yield build_pvc_reason(claim, claim.usage.code, f"{claim.name}: {claim.usage.message}")


def mark_usage_unavailable(claim: Pvc, at: float = 0.0) -> Pvc:
    """One whose free space nobody has demanded, and that is not to be learned: this account may not, since
    the right to it is the right to run commands in every pod of a node, or its driver tells no kubelet.

    :param at: Unix seconds of the look.
    """
    if isinstance(claim.usage, Reason) and claim.usage.code == Forbidden.reason:
        return replace(claim, usage=NODE_STATS_FORBIDDEN)
    for mount in claim.mounts if claim.usage is None else ():
        since = parse_timestamp(mount.pod_started_at) or at
        if mount.node and at - since > FIRST_STATS_TIMEOUT_SECONDS:
            return replace(claim, usage=DRIVER_REPORTS_NO_STATS)
    return claim


def _is_usage_stale(used: VolumeUsage, at: float) -> bool:
    measured = parse_timestamp(used.measured_at)
    return measured is None or at - measured > MAX_STATS_AGE_SECONDS


def _explain_unknown_usage(claim: Pvc) -> str:
    """Why its free space is not known."""
    if isinstance(claim.usage, Reason):
        return claim.usage.message
    if isinstance(claim.usage, VolumeUsage):
        when = claim.usage.measured_at or "an unknown time"
        return f"its free space was last measured at {when}, which is too long ago by the clock here"
    if any(mount.node for mount in claim.mounts):
        return "its node has not measured its free space yet; it does within a minute of the start"
    return "no running pod mounts it, so that nobody measures its free space"


def _format_percent(part: int, whole: int) -> str:
    return f"{100 * part / whole:.1f} %" if whole else "none"


# Which claim each member stands on. A claim that somebody deletes is made again by the controller, empty, and
# nothing on it says so.

_UID_PATTERN = re.compile(r"[0-9A-Za-z-]{1,64}")
_OBJECT_NAME_PATTERN = re.compile(r"[0-9a-z.-]{1,253}")  # a claim's or a volume's


class PvcBinding(t.NamedTuple):
    """A claim's UID, and the name of its volume."""

    uid: str
    volume: str


def read_pvc_record(annotations: t.Mapping[str, str]) -> dict[str, PvcBinding] | None:
    """What is recorded of each claim, by its name; None where somebody has written something else there."""
    text = annotations.get(PVC_RECORD_ANNOTATION)
    if text is None:
        return {}
    try:
        return dict(map(_parse_pvc_binding, parse_json_object(text).items()))
    except (ValueError, TypeError):
        return None


def _parse_pvc_binding(entry: tuple[str, t.Any]) -> tuple[str, PvcBinding]:
    """One claim of the record. :raises ValueError: it is none that was written here."""
    name, said = entry
    if isinstance(said, list):
        uid, volume = said
        if (
            _OBJECT_NAME_PATTERN.fullmatch(name)
            and _UID_PATTERN.fullmatch(uid)
            and _OBJECT_NAME_PATTERN.fullmatch(volume)
        ):
            return name, PvcBinding(uid, volume)
    raise ValueError("no claim")


def build_pvc_record_annotation(
    annotations: t.Mapping[str, str], now: t.Mapping[str, PvcBinding]
) -> dict[str, str]:
    """The annotation with these claims; others that are recorded stay: a set that was scaled in meets them
    again.
    """
    every = {**(read_pvc_record(annotations) or {}), **now}
    return {PVC_RECORD_ANNOTATION: json.dumps(every, sort_keys=True)}
