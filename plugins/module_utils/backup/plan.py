# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a backup is to be, why it may not be made, and the paper that is written of it. Pure."""

from __future__ import annotations

import copy
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..cluster.model import Health, Member, Observation, Pvc, Reason
from ..cluster.names import KEY_PREFIX, PROFILE_ANNOTATION
from ..cluster.pvc_findings import check_resize
from ..cluster.raft import HealthLimits
from ..copies import commit_index
from ..copies.mover_output import HashedFile
from ..errors import Refused
from ..k8s.api_server_peers import API_SERVERS_ANNOTATION
from ..server.profiles import Profile
from ..volumes import model
from ..volumes.model import StorageObservation

# on a StatefulSet that is one member short: how many it is to have again
COLD_REPLICAS_ANNOTATION = f"{KEY_PREFIX}cold-replicas"
BACKUP_MARKER_KEY = "placement-center-backup"
SOURCE_CHOICES = ("auto", "snapshot", "cold", "live")
GRADE_BY_SOURCE = {"cold": "A", "snapshot": "B", "live": "C"}  # by source
MIN_SIZE_PERCENT = 50  # of the newest verified backup's bytes; less is suspicious


@dataclass(frozen=True)
class BackupOptions:
    """What the operator asked for."""

    method: str
    source: str
    allow_grade_c: bool
    ordinal: int | None
    allow_small: bool

    @property
    def grade(self) -> str:
        """How much the copy is worth by the way it is made."""
        return GRADE_BY_SOURCE[self.source]

    def max_unsynced_seconds(self, profile: Profile) -> int:
        """How long what is copied may lack what the server has acknowledged; 0: it has it at once."""
        return profile.disk_flush_delay_seconds if self.source == "snapshot" else 0


def choose_source_member(
    seen: Observation, verdict: Health, limits: HealthLimits, want: BackupOptions
) -> Member | Reason:
    """Whom to copy. A cold copy takes the highest ordinal: a StatefulSet can do without no other."""
    if want.source != "cold":
        return commit_index.choose_voter_to_copy(seen, verdict, limits, want.ordinal)

    last = seen.members[-1].ordinal if seen.members else None
    if want.ordinal not in (None, last):
        text = f"a cold copy is made of the highest ordinal, {last}, not of {want.ordinal}"
        return Reason("voter_not_fit", text, want.ordinal)
    found = commit_index.choose_voter_to_copy(seen, verdict, limits, last)
    if isinstance(found, Reason):
        return found

    restart = next(r for r in verdict.restart_safety if r.ordinal == found.ordinal)
    if not restart.is_safe:
        text = f"member {found.ordinal} cannot be spared: {restart.reason}"
        return Reason("not_safe_to_stop", text, found.ordinal)
    return found


def list_refusals(
    seen: Observation, verdict: Health, claims: StorageObservation, limits: HealthLimits, want: BackupOptions
) -> list[Refused]:
    """Every reason against it; none is a go."""
    found = [Refused(r.code, r.message) for r in commit_index.list_backup_blockers(verdict)]
    if found:
        return found

    chosen = choose_source_member(seen, verdict, limits, want)
    if isinstance(chosen, Reason):
        return [Refused(chosen.code, chosen.message)]
    claim = find_member_pvc(claims, chosen)
    if claim is None:
        return [Refused("claim_missing", f"member {chosen.ordinal} has no claim")]
    return [
        *_check_no_rolling_update(seen),
        *_check_no_pvc_expansion(claim),
        *_check_snapshot_support(claim, claims, want),
        *_check_pvc_retention_policy(claims, want),
    ]


def find_member_pvc(claims: StorageObservation, chosen: Member) -> Pvc | None:
    """The claim facts of a member's own claim."""
    return claims.pvcs.get(chosen.pvc.name) if chosen.pvc else None


def _check_no_rolling_update(seen: Observation) -> t.Iterator[Refused]:
    sts = seen.sts
    if sts is None:
        return
    old = [str(m.ordinal) for m in seen.members if m.pod and m.pod.revision != sts.update_revision]
    if old:
        text = f"an update is under way: members {', '.join(old)} are not on the newest revision"
        yield Refused("revisions_differ", text)


def _check_no_pvc_expansion(claim: Pvc) -> t.Iterator[Refused]:
    for finding in check_resize(claim):
        yield Refused(finding.code, finding.message)


def _check_snapshot_support(
    claim: Pvc, claims: StorageObservation, want: BackupOptions
) -> t.Iterator[Refused]:
    if want.source != "snapshot":
        return
    able = model.can_snapshot(claim, claims)
    if able:
        return
    keeper = model.find_csi_driver(claim, claims) or "its driver"
    text = f"whether volumes of {keeper} can be snapshotted is not known"
    if able is False:
        text = f"volumes of {keeper} cannot be snapshotted"
    yield Refused("no_snapshot_class", text)


def _check_pvc_retention_policy(claims: StorageObservation, want: BackupOptions) -> t.Iterator[Refused]:
    if want.source == "cold" and claims.sts is not None and "scaled in" in claims.sts.deletes_pvcs_when:
        text = "the StatefulSet deletes a claim when it is scaled in, and a cold copy scales it in"
        yield Refused(
            "retention_delete", text, "set persistentVolumeClaimRetentionPolicy.whenScaled to Retain first"
        )


def check_source_size(
    files: t.Sequence[HashedFile], before: int | None, want: BackupOptions
) -> Refused | None:
    """An empty source, or one that has shrunk to less than half, is a mistake until somebody says that it is
    none.
    """
    total = sum(f.size for f in files)
    if not files or not total:
        return Refused("source_empty", f"the volume has {len(files)} files with {total} bytes")
    if before and not want.allow_small and total * 100 < before * MIN_SIZE_PERCENT:
        text = f"the volume has {total} bytes, the newest verified backup {before}"
        return Refused("source_small", text)
    return None


_EXPORTED_METADATA_KEYS = ("name", "namespace", "labels", "annotations")
_DROPPED_ANNOTATION_PREFIXES = (KEY_PREFIX, "kubectl.kubernetes.io/")
_EXPORTED_ANNOTATIONS = (
    PROFILE_ANNOTATION,
    API_SERVERS_ANNOTATION,
)  # our own that are no operation's notes: a deployment writes them


def strip_server_fields(live: Object, kind: str, version: str) -> Object:
    """An object as it could be made again: without what the API server and an operation wrote into it."""
    meta = {
        key: copy.deepcopy(value) for key, value in live["metadata"].items() if key in _EXPORTED_METADATA_KEYS
    }
    notes = {}
    for key, value in meta.pop("annotations", {}).items():
        if key in _EXPORTED_ANNOTATIONS or not key.startswith(_DROPPED_ANNOTATION_PREFIXES):
            notes[key] = value
    if notes:
        meta["annotations"] = notes

    found: Object = {"apiVersion": version, "kind": kind, "metadata": meta}
    for part in ("spec", "data", "binaryData", "immutable"):
        if part in live:
            found[part] = copy.deepcopy(live[part])

    if kind == "Service" and found["spec"].get("clusterIP") != "None":
        for given in ("clusterIP", "clusterIPs"):
            found["spec"].pop(given, None)
    if kind == "StatefulSet":
        for template in found["spec"].get("volumeClaimTemplates", []):
            template.pop("status", None)
    return found


def describe_source_pvc(chosen: Member, claim: Pvc, driver: str, handle: str) -> Object:
    """The claim that was copied, as a paper tells it."""
    modes = sorted(claim.modes - {"Filesystem", "Block"})
    return {
        "ordinal": chosen.ordinal,
        "id": chosen.id,
        "claim": claim.name,
        "claim_uid": claim.uid,
        "size": claim.requested_size,
        "capacity": claim.capacity,
        "class": claim.storage_class or "",
        "mode": modes[0] if modes else "",
        "volume": claim.volume,
        "driver": driver,
        "handle": handle,
    }
