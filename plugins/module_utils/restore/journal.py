# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The note of a restore that outlives whoever does it: what was there before, what takes its place, and how
far it is. Pure.

It is written before anything is changed. Whoever runs next goes on from it and from what is to be seen.

Many may edit a ConfigMap who may touch no volume. So a journal is signed where there is a key, is of this
cluster alone, and moves no volume that is not the cluster's own (``owns``).
"""

from __future__ import annotations

import hashlib
import hmac
import json
import typing as t
from dataclasses import asdict, dataclass, field

from ..aliases import Object
from ..backup import manifests
from ..backup.manifests import BackupRef
from ..cluster.names import JOURNAL_KEY, KEY_PREFIX, RESTORE_LABEL, format_pvc_name, restore_config_map_name
from ..errors import Refused
from ..untrusted import has_typed_keys, parse_json_object

RETAINED_ANNOTATION = (
    f"{KEY_PREFIX}kept"  # annotation of a volume that was kept: since when, and whose it was
)
SIGNATURE_KEY = "journal.hmac"  # beside the journal's text
DONE, ROLLED_BACK = "done", "rolled_back"
# hints
FOREIGN_JOURNAL_HINT = (
    "see who may write ConfigMaps here; if no restore of this cluster is under way, delete it"
)
UNVERIFIED_JOURNAL_HINT = (
    "give the key with which it was begun: ``signing_key_file`` (``pc_backup_signing_key_file``); if an"
    " earlier version has begun it, read the plan, and say ``accept_unsigned: true``"
    " (``pc_accept_unsigned=true``) if every volume in it is right"
)


class OriginalPvc(t.NamedTuple):
    """A claim as it was before, and its volume; empty where it had none."""

    pvc: Object
    volume: str

    @property
    def uid(self) -> str:
        """The claim's."""
        return str(self.pvc["uid"])


@dataclass(frozen=True)
class Journal:
    """One restore."""

    backup: str
    run: str  # tells one restore of a backup from another
    began: str  # RFC 3339
    namespace: str
    name: str
    template: str  # of the claims
    first: int  # ordinal
    replicas: int  # that the restored set has
    before: int | None  # that it had; None: there was no set
    like: Object  # size, class, mode and labels of the new claims
    old: t.Mapping[int, OriginalPvc] = field(default_factory=dict)
    policy: Object = field(default_factory=dict)  # the network policy as it was; empty: there was none
    # ordinal -> a volume with the copy, all of it compared
    new: t.Mapping[int, str] = field(default_factory=dict)
    # raft group -> last log index that a member told before it was stopped
    newest: t.Mapping[str, int] = field(default_factory=dict)
    stopped: bool = False  # the old members are not asked any more
    back: bool = False  # it is being undone
    opened: bool = False  # clients may have written: there is no way back
    ended: str = ""

    @property
    def backup_ref(self) -> BackupRef:
        """The backup that is restored."""
        return BackupRef(self.namespace, self.name, self.backup)

    @property
    def ordinals(self) -> range:
        """Of the restored members."""
        return range(self.first, self.first + self.replicas)

    @property
    def labels(self) -> dict[str, str]:
        """What all that it makes carries."""
        return build_restore_labels(self.name, self.backup)

    def member_pvc_name(self, ordinal: int) -> str:
        """The claim that a member mounts."""
        return format_pvc_name(self.name, ordinal, self.template)

    def staging_pvc_name(self, ordinal: int) -> str:
        """The claim that the copy is brought to first."""
        return self.backup_ref.object_name(f"r{ordinal}")


def build_restore_labels(name: str, backup: str) -> dict[str, str]:
    """What all that a restore makes carries; never a backup's own label, by which backups are swept."""
    return {manifests.STATEFULSET_LABEL: name, RESTORE_LABEL: backup}


def is_cluster_volume(journal: Journal, volume: Object) -> bool:
    """May its restore touch this PersistentVolume? It is or was a claim's of the cluster: whoever may write a
    ConfigMap names any volume, and writes none.
    """
    claim = volume["spec"].get("claimRef") or {}
    return is_member_or_staging_pvc(journal, claim.get("namespace", ""), claim.get("name", ""))


def is_disposable_volume(journal: Journal, volume: Object) -> bool:
    """Has it nothing but a copy of the backup, so that it may be deleted? Such volumes are labelled until
    clients are let in.
    """
    if not is_cluster_volume(journal, volume):
        return False

    claim = volume["spec"]["claimRef"]["name"]
    filled = claim in map(journal.staging_pvc_name, journal.ordinals)
    labels = volume["metadata"].get("labels") or {}
    marked = journal.labels.items() <= labels.items()
    return filled or (marked and not is_marked_retained(volume))


def is_member_or_staging_pvc(journal: Journal, namespace: str, name: str) -> bool:
    """Is this claim a member's, or that of a copy for one?"""
    claims = {journal.member_pvc_name(ordinal) for ordinal in journal.ordinals}
    copies = {journal.staging_pvc_name(ordinal) for ordinal in journal.ordinals}
    return namespace == journal.namespace and name in claims | copies


def is_marked_retained(volume: Object) -> bool:
    """Is it marked as one of those of before?"""
    return RETAINED_ANNOTATION in (volume["metadata"].get("annotations") or {})


@dataclass(frozen=True)
class JournalSigner:
    """What makes a journal one of this cluster's, and proves it."""

    namespace: str
    name: str
    signing_keys: tuple[
        bytes, ...
    ] = ()  # the first signs, each is accepted; without one nothing can be proven
    accepted_unsigned_text: str = (
        ""  # a text without a signature that the operator takes, as earlier versions wrote them
    )

    def build_signed_config_map(self, journal: Journal) -> Object:
        """The ConfigMap that holds it."""
        found = build_unsigned_config_map(journal)
        found["data"] = {k: v for k, v in self.build_signed_data(journal).items() if v is not None}
        return found

    def build_signed_data(self, journal: Journal) -> dict[str, str | None]:
        """Its text and signature, as a patch has them."""
        found: dict[str, str | None] = {**serialize_journal(journal)}
        signatures = self._compute_signatures(str(found[JOURNAL_KEY]))
        found[SIGNATURE_KEY] = next(iter(signatures), None)
        return found

    def read_and_verify(self, found: Object) -> Journal:
        """The journal in a ConfigMap. One that has ended makes nobody do anything, and is not asked for its
        signature.

        :raises Refused: it cannot be read, is another cluster's, or is not proven.
        """
        where = f"ConfigMap {restore_config_map_name(self.name)}"
        try:
            journal = parse_journal(found)
        except ValueError as exc:
            raise Refused("journal_damaged", f"{where}: {exc}") from exc

        own = (journal.namespace, journal.name) == (self.namespace, self.name)
        if not own or not manifests.BACKUP_ID_PATTERN.fullmatch(journal.backup):
            text = f"{where} tells of a restore that is none of {self.namespace}/{self.name}"
            raise Refused("journal_foreign", text, FOREIGN_JOURNAL_HINT)
        if not journal.ended:
            self._verify_signature(where, found["data"])
        return journal

    def _compute_signatures(self, text: str) -> list[str]:
        """One of each key."""
        words = f"restore {text}".encode()  # a manifest's begins otherwise: neither passes for the other
        return [hmac.new(key, words, hashlib.sha256).hexdigest() for key in self.signing_keys]

    def _verify_signature(self, where: str, said: t.Mapping[str, str]) -> None:
        text = said[JOURNAL_KEY]
        signature = said.get(SIGNATURE_KEY)
        if not self.signing_keys or (signature is None and text == self.accepted_unsigned_text):
            return
        if signature is None:
            text = f"{where} is not signed: an earlier version has written it, or somebody else"
            raise Refused("journal_unproven", text, UNVERIFIED_JOURNAL_HINT)
        found = str(signature).encode()
        if not any(hmac.compare_digest(good.encode(), found) for good in self._compute_signatures(text)):
            text = f"{where} was signed with another key, or changed since"
            raise Refused("journal_unproven", text, UNVERIFIED_JOURNAL_HINT)


def build_unsigned_config_map(journal: Journal) -> Object:
    """The ConfigMap that holds it, without a signature."""
    meta = {
        "name": restore_config_map_name(journal.name),
        "namespace": journal.namespace,
        "labels": build_restore_labels(journal.name, journal.backup),
    }
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": meta,
        "data": serialize_journal(journal),
    }


def serialize_journal(journal: Journal) -> dict[str, str]:
    """Its text."""
    told = asdict(journal)
    told["old"] = {ordinal: [old.pvc, old.volume] for ordinal, old in journal.old.items()}
    return {JOURNAL_KEY: json.dumps(told, sort_keys=True, indent=1)}


# What it has in any case; anybody who may edit a ConfigMap can write another.
_JOURNAL_FIELD_TYPES: t.Mapping[str, type] = {
    **dict.fromkeys(("backup", "run", "began", "namespace", "name", "template", "ended"), str),
    **dict.fromkeys(("first", "replicas"), int),
    **dict.fromkeys(("like", "old", "new", "policy", "newest"), dict),
    **dict.fromkeys(("stopped", "back", "opened"), bool),
}
_PVC_SETTINGS_FIELD_TYPES: t.Mapping[str, type] = {"size": str, "mode": str, "labels": dict}
_ORIGINAL_PVC_FIELD_TYPES: t.Mapping[str, type] = {"uid": str, "spec": dict}


def parse_journal(found: Object) -> Journal:
    """The reverse of ``note``.

    :raises ValueError: it is none.
    """
    try:
        said = parse_json_object(found["data"][JOURNAL_KEY])
        _validate_journal_fields(said)
        old = {}
        for ordinal, (claim, volume) in said.pop("old").items():
            if not has_typed_keys(claim, _ORIGINAL_PVC_FIELD_TYPES):
                raise ValueError(f"old {ordinal} is no claim")
            old[int(ordinal)] = OriginalPvc(claim, str(volume))
        new = {int(ordinal): str(volume) for ordinal, volume in said.pop("new").items()}
        return Journal(**said, old=old, new=new)
    except (KeyError, TypeError, ValueError) as exc:
        raise ValueError(f"it is no journal of a restore: {exc}") from exc


def _validate_journal_fields(said: Object) -> None:
    """:raises ValueError: a part is missing, of another type, or out of bounds."""
    if not has_typed_keys(said, _JOURNAL_FIELD_TYPES):
        wrong = [
            part for part, kind in _JOURNAL_FIELD_TYPES.items() if not has_typed_keys(said, {part: kind})
        ]
        raise ValueError(f"wrong or missing: {', '.join(wrong)}")

    numbers = [said["first"], said["replicas"]]
    if said.get("before") is not None:
        numbers.append(said["before"])
    if not all(isinstance(number, int) and 0 <= number <= manifests.MAX_MEMBERS for number in numbers):
        raise ValueError(f"a number of members is not between 0 and {manifests.MAX_MEMBERS}")
    if not all(isinstance(index, int) for index in said["newest"].values()):
        raise ValueError("newest has more than numbers")
    if not has_typed_keys(said["like"], _PVC_SETTINGS_FIELD_TYPES):
        raise ValueError("like is no claim")
