# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one way to write a PersistentVolume: it has no namespace, so that its name alone does not tell whose it
is. Whoever makes a claim, or a ConfigMap that names a volume, may name any.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..errors import Conflict, Refused, retry_on_conflict
from .client import Kube
from .volume_specs import build_reclaim_policy_patch


class ClaimRef(t.NamedTuple):
    """The claim that a volume is for."""

    namespace: str
    name: str
    uid: str = ""  # empty: whoever has the name


def get_claim_ref(volume: Object) -> ClaimRef:
    """The claim that the volume itself names; empty words where it names none."""
    found = volume["spec"].get("claimRef") or {}
    return ClaimRef(*(str(found.get(part) or "") for part in ClaimRef._fields))


def make_claim_ref_matcher(claim: ClaimRef) -> t.Callable[[ClaimRef], bool]:
    """Does a volume belong to this claim, or wait for it?"""

    def names_it(ref: ClaimRef) -> bool:
        if ref[:2] != claim[:2]:
            return False
        both_known = ref.uid and claim.uid
        return ref.uid == claim.uid or not both_known

    return names_it


def patch_owned_pv(
    kube: Kube, name: str, patch: Object, ours: t.Callable[[ClaimRef], bool], dry_run: bool = False
) -> None:
    """Patch a volume, if the claim that it names is ours.

    :param patch: under the version that it has, else under the one that is judged here.
    :raises Refused: it is another's. :raises Conflict: it is gone, or was changed meanwhile.
    """
    live = kube.get("PersistentVolume", name)
    if live is None:
        raise Conflict(f"volume {name} is gone")
    ref = get_claim_ref(live)
    if not ours(ref):
        whose = f"claim {ref.namespace}/{ref.name}" if ref.name else "no claim"
        text = f"volume {name} belongs to {whose}, and is left as it is"
        raise Refused("volume_foreign", text)
    _merge_patch_pv(kube, live, patch, dry_run)


def _merge_patch_pv(kube: Kube, live: Object, patch: Object, dry_run: bool = False) -> None:
    name = live["metadata"]["name"]
    meta = {"resourceVersion": live["metadata"]["resourceVersion"], **patch.get("metadata", {})}
    kube.merge_patch("PersistentVolume", "", name, {**patch, "metadata": meta}, dry_run)


def set_pv_to_delete_with_pvc(kube: Kube, claim: Object) -> None:
    """Have a claim's volume go with it, whatever its class says. A volume that the claim names without being
    bound to it stays as it is.
    """
    volume = claim["spec"].get("volumeName")
    if not volume or claim.get("status", {}).get("phase") != "Bound":
        return
    meta = claim["metadata"]
    own = ClaimRef(meta["namespace"], meta["name"], meta["uid"])

    def write() -> None:
        live = kube.get("PersistentVolume", volume)
        if live is not None and get_claim_ref(live) == own:
            _merge_patch_pv(kube, live, build_reclaim_policy_patch("Delete"))

    retry_on_conflict(write)
