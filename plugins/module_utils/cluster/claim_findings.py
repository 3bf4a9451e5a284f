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
from .model import Claim, Reason, Usage
from .names import CLAIMS, GUARD, ReplacementNote
from .views import UNMEASURABLE, seconds

LEAST_FREE = 10  # percent of a volume, where nobody says how much
UNREAD = Reason(
    "space_unread", "this account may not read node statistics: what the volume has left is unknown"
)
UNTOLD = Reason(
    UNMEASURABLE.code,
    "its node has no statistics of its volume, whose driver seems to give none: what it has left is unknown",
)
NO_TEMPLATE = Reason(
    "no_claim_template",
    "the StatefulSet has no claim template: a member that is restarted elsewhere starts empty",
)
SILENT_SECONDS = 600  # a kubelet measures what is mounted within a minute
STALE_SECONDS = 900  # a kubelet measures every minute, unless its disks hang
FAILED = ("ControllerResizeError", "NodeResizeError")
GROWING = ("Resizing", "FileSystemResizePending")
NOT_MADE = "ProvisioningFailed"  # what a provisioner says of a volume; it repeats by itself
# gRPC's words for what such a repetition may bring
PASSES = re.compile(r"code = (Aborted|Canceled|DeadlineExceeded|Unavailable)")


def about(claim: Claim, code: str, message: str) -> Reason:
    """A reason that names the claim and its ordinal."""
    return Reason(code, message, claim.ordinal, claim=claim.name)


def retention(deletes: t.Iterable[str]) -> t.Iterator[Reason]:
    """The set deletes its claims by itself. :param deletes: when it does."""
    for when in deletes:
        yield Reason("retention_delete", f"data at risk: the StatefulSet deletes claims when it is {when}")


def missing(name: str, ordinal: int) -> Reason:
    """A member's claim does not exist."""
    return Reason("claim_missing", f"ordinal {ordinal} has no claim {name}", ordinal, claim=name)


def shared(name: str, ordinal: int, pod: str) -> Reason:
    """A pod mounts a member's claim without being that member."""
    text = f"pod {pod} mounts {name}, the volume of member {ordinal}"
    harm = "two processes on one identity destroy its data"
    return Reason("claim_shared", f"{text}: {harm}", ordinal, claim=name)


def unfinished(note: ReplacementNote) -> Reason:
    """A replacement was begun and has not ended."""
    text = f"the replacement of member {note.ordinal} was begun and has not ended"
    if note.ordinal < 0:
        text = "the note of a replacement cannot be read"
    return Reason("replacement_unfinished", text)


def set_aside(claim: Claim, note: ReplacementNote | None) -> bool:
    """Was it deleted by that replacement, which has its own reason?"""
    return claim.terminating and note is not None and note.ordinal == claim.ordinal


def deletion(claim: Claim, note: ReplacementNote | None) -> t.Iterator[Reason]:
    """Somebody has deleted it. :param note: of a replacement that has not ended."""
    if not claim.terminating or set_aside(claim, note):
        return
    then = "it goes with the pod that mounts it"
    if GUARD in claim.finalizers:
        then = "its guard keeps it, and no pod is made on it"
    yield about(claim, "claim_terminating", f"{claim.name} is being deleted; {then}")


def binding(claim: Claim, why: str = "not bound to a volume") -> t.Iterator[Reason]:
    """It has no volume. :param why: what it waits for, where that was asked."""
    if claim.phase == "Lost":
        yield about(claim, "claim_lost", f"{claim.name} is Lost: its volume {claim.volume} is gone")
    elif claim.phase != "Bound" or not claim.volume:
        yield about(claim, "claim_pending", f"{claim.name} is {claim.phase}: {why}")


def refused(reason: Reason) -> bool:
    """Does it tell of a claim whose volume its provisioner cannot make, however often it tries?"""
    told = reason.code == "claim_pending" and NOT_MADE in reason.message
    return told and not PASSES.search(reason.message)


def identity(claim: Claim, annotations: t.Mapping[str, str]) -> t.Iterator[Reason]:
    """It has another volume than the one on which its member stood. :param annotations: the set's."""
    before = _recorded(claim, annotations)
    if before is None or before.volume == claim.volume:
        return
    text = (
        f"{claim.name} has volume {claim.volume}, and member {claim.ordinal} stood on {before.volume}: nobody"
        " has proven what it holds now"
    )
    yield about(claim, "claim_unknown", text)


def made_again(claim: Claim, annotations: t.Mapping[str, str]) -> t.Iterator[Reason]:
    """It is another claim for the same volume, as after a backup of Kubernetes' objects was brought back."""
    before = _recorded(claim, annotations)
    if before is not None and before.volume == claim.volume and before.uid != claim.uid:
        text = f"{claim.name} was made again, for the same volume {claim.volume}"
        yield about(claim, "claim_unknown", text)


def unreadable(annotations: t.Mapping[str, str]) -> t.Iterator[Reason]:
    """Somebody has written over the record, so that no claim can be told from another."""
    if read_claims(annotations) is None:
        yield Reason("claim_unknown", "the set's record of its members' claims cannot be read")


def unrecorded(claims: t.Iterable[Claim], annotations: t.Mapping[str, str]) -> t.Iterator[Reason]:
    """Members' claims of which nothing is recorded, as in a set that was made before there was a record."""
    recorded = read_claims(annotations)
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


def _recorded(claim: Claim, annotations: t.Mapping[str, str]) -> BoundClaim | None:
    """What is recorded of a claim that has a volume; a replacement that has not ended speaks for its own."""
    note = names.replacement_under_way(annotations)
    if not claim.volume or (note is not None and note.ordinal == claim.ordinal):
        return None
    return (read_claims(annotations) or {}).get(claim.name)


def bound(claims: t.Iterable[Claim]) -> dict[str, BoundClaim]:
    """What is to be recorded of these: of those that have a volume, and stay."""
    return {
        claim.name: BoundClaim(claim.uid, claim.volume)
        for claim in claims
        if claim.phase == "Bound" and claim.volume and not claim.terminating
    }


def growth(claim: Claim) -> t.Iterator[Reason]:
    """A growth that is under way, or failed; nothing at rest."""
    told = {}
    for kind, words in sorted(claim.conditions.items()):
        if kind in FAILED or kind in GROWING:
            told[kind] = f"{kind}: {words}" if words else kind
    if not (told or claim.resize or _small(claim)):
        return

    said = filter(None, (*told.values(), claim.resize, claim.words))
    why = "; ".join(said) or "nobody says why"
    has = claim.capacity or "an unknown size"
    text = f"{claim.name} has {has}, {claim.size} are asked for: {why}"

    failed = claim.resize.endswith(("Infeasible", "Failed")) or any(kind in FAILED for kind in told)
    if failed:
        yield about(claim, "resize_failed", text)
    else:
        yield about(claim, "resize_pending", text)


def awaits_node(claim: Claim) -> bool:
    """Has its volume grown, and would the next mount grow its file system? That one is in use a driver says
    by FailedPrecondition; after any other failure the mount may fail too, and its member would not start.
    """
    if "code = FailedPrecondition" in claim.conditions.get("NodeResizeError", ""):
        return True
    pending = "FileSystemResizePending" in claim.conditions or claim.resize.startswith("Node")
    return pending and {reason.code for reason in growth(claim)} == {"resize_pending"}


def _small(claim: Claim) -> bool:
    """Has it less than it asks for, or nobody knows how much?"""
    if claim.phase != "Bound" or claim.capacity == claim.size:
        return False
    from ..k8s.quantities import (
        parse_quantity,  # here, not above: exact numbers load slowly, and few need them
    )

    return not claim.capacity or parse_quantity(claim.capacity) < parse_quantity(claim.size)


def space(claim: Claim, at: float, least: int) -> t.Iterator[Reason]:
    """Its volume has too little room, or nobody knows how much.

    :param at: Unix seconds of the look. :param least: percent of bytes and of inodes; 0 asks for nothing.
    """
    if not least or claim.phase != "Bound":  # an unbound one has its own reason
        return
    if any(unmeasurable(claim)):
        return

    used = claim.usage
    if not isinstance(used, Usage) or _stale(used, at):
        yield about(claim, "free_space_unknown", f"{claim.name}: {_unmeasured(claim)}")
        return

    if used.free_percent < least:
        space_left = _percent(used.free, used.capacity)
        inodes_left = _percent(used.inodes_free, used.inodes)
        free = f"{space_left} of its bytes and {inodes_left} of its inodes are free"
        yield about(claim, "volume_full", f"{claim.name}: {free}, {least} % are demanded")


def unmeasurable(claim: Claim) -> t.Iterator[Reason]:
    """Nobody learns here what room its volume has: worth knowing, and no reason against anybody."""
    if isinstance(claim.usage, Reason) and claim.usage.code in (UNMEASURABLE.code, UNREAD.code):
        yield about(claim, claim.usage.code, f"{claim.name}: {claim.usage.message}")


def forgone(claim: Claim, at: float = 0.0) -> Claim:
    """One whose free space nobody has demanded, and that is not to be learned: this account may not, since
    the right to it is the right to run commands in every pod of a node, or its driver tells no kubelet.

    :param at: Unix seconds of the look.
    """
    if isinstance(claim.usage, Reason) and claim.usage.code == Forbidden.reason:
        return replace(claim, usage=UNREAD)
    for mount in claim.mounts if claim.usage is None else ():
        since = seconds(mount.since) or at
        if mount.node and at - since > SILENT_SECONDS:
            return replace(claim, usage=UNTOLD)
    return claim


def _stale(used: Usage, at: float) -> bool:
    measured = seconds(used.measured)
    return measured is None or at - measured > STALE_SECONDS


def _unmeasured(claim: Claim) -> str:
    """Why its free space is not known."""
    if isinstance(claim.usage, Reason):
        return claim.usage.message
    if isinstance(claim.usage, Usage):
        when = claim.usage.measured or "an unknown time"
        return f"its free space was last measured at {when}, which is too long ago by the clock here"
    if any(mount.node for mount in claim.mounts):
        return "its node has not measured its free space yet; it does within a minute of the start"
    return "no running pod mounts it, so that nobody measures its free space"


def _percent(part: int, whole: int) -> str:
    return f"{100 * part / whole:.1f} %" if whole else "none"


# Which claim each member stands on. A claim that somebody deletes is made again by the controller, empty, and
# nothing on it says so.

_UID = re.compile(r"[0-9A-Za-z-]{1,64}")
_NAME = re.compile(r"[0-9a-z.-]{1,253}")  # a claim's or a volume's


class BoundClaim(t.NamedTuple):
    """A claim's UID, and the name of its volume."""

    uid: str
    volume: str


def read_claims(annotations: t.Mapping[str, str]) -> dict[str, BoundClaim] | None:
    """What is recorded of each claim, by its name; None where somebody has written something else there."""
    text = annotations.get(CLAIMS)
    if text is None:
        return {}
    try:
        return dict(map(_bound, parse_json_object(text).items()))
    except (ValueError, TypeError):
        return None


def _bound(entry: tuple[str, t.Any]) -> tuple[str, BoundClaim]:
    """One claim of the record. :raises ValueError: it is none that was written here."""
    name, said = entry
    if isinstance(said, list):
        uid, volume = said
        if _NAME.fullmatch(name) and _UID.fullmatch(uid) and _NAME.fullmatch(volume):
            return name, BoundClaim(uid, volume)
    raise ValueError("no claim")


def claims_note(annotations: t.Mapping[str, str], now: t.Mapping[str, BoundClaim]) -> dict[str, str]:
    """The annotation with these claims; others that are recorded stay: a set that was scaled in meets them
    again.
    """
    every = {**(read_claims(annotations) or {}), **now}
    return {CLAIMS: json.dumps(every, sort_keys=True)}
