# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The restore journal: the record that lets a later run continue or roll back a restore. Pure.

The journal is JSON in the ConfigMap NAME-restore. A restore writes it before it changes any volume, PVC or
member. It holds only what a later run could not find out from the cluster, and is updated at these points:

1. At the start: the original PVCs and volumes (``old``), replica count (``before``) and NetworkPolicy
   (``policy``). The restore deletes or overwrites these, and a rollback needs them.
2. After each volume is restored and verified: ``new``. A volume that is not listed there is restored again.
3. Before the original members are stopped: ``stopped``, and their last raft log indexes (``newest``).
4. Before clients are unblocked: ``opened``. From then on, a rollback would lose their writes and is rejected.
5. Before the first step of a rollback: ``back``. From then on, the restore can only be rolled back.
6. At the end: ``ended``.

If a run is killed, the next run finds a journal without ``ended`` and adopts it instead of starting a new
restore. ``decide.py`` then compares the journal with the cluster to find the first step that is not done.

More users can edit a ConfigMap than a PersistentVolume, so the journal is not trusted blindly. It is signed
if there is a signing key, it must name this cluster, and a restore changes only volumes whose claimRef
points to one of this cluster's PVCs (``is_volume_owned_by_cluster``).
"""

from __future__ import annotations

import hashlib
import hmac
import json
import typing as t
from dataclasses import asdict, dataclass, field, replace

from ..aliases import Object
from ..backup import catalog, manifests
from ..backup.manifests import BackupRef
from ..cluster import broker_names
from ..cluster.broker_names import BROKER_ID
from ..cluster.model import Reason
from ..cluster.names import (
    JOURNAL_KEY,
    RESTORE_LABEL,
    RETAINED_ANNOTATION,
    format_pvc_name,
    get_restore_journal_config_map_name,
)
from ..errors import Refused, end_sentence
from ..records import formats
from ..untrusted import is_dict_with_value_types, parse_json_object

SIGNATURE_KEY = "journal.hmac"  # the ConfigMap key for the journal's signature
DONE, ROLLED_BACK = "done", "rolled_back"  # the values of ``RestoreJournal.ended``
FOREIGN_JOURNAL_HINT = (
    "Check who can write ConfigMaps in this namespace. If no restore of this cluster is in progress, delete"
    " the ConfigMap that contains the restore journal (the saved progress of a restore)."
)
UNVERIFIED_JOURNAL_HINT = (
    "Set ``pc_backup_signing_key_file`` (module option ``signing_key_file``) to the key that you used when"
    " you started the restore. That key signed the restore journal (the saved progress). If an earlier"
    " version of this collection started the restore, the journal has no signature. In that case, set"
    " ``pc_accept_unsigned=true`` (module option ``accept_unsigned``). Then read the plan, and confirm the"
    " restore only if every volume in the plan is correct."
)


class OriginalPvc(t.NamedTuple):
    """A member's PVC as it was before the restore."""

    pvc: Object  # see ``objects.summarize_pvc_for_journal``
    volume: str  # the name of its PersistentVolume; empty if it was not bound

    @property
    def uid(self) -> str:
        """The UID of the original PVC, which distinguishes it from a new PVC with the same name."""
        return str(self.pvc["uid"])


@dataclass(frozen=True)
class RestoreJournal:
    """The saved progress of one restore, from which a later run can resume it or roll it back.

    The field names are the keys of the stored JSON, so they cannot be renamed.
    """

    backup: str  # the ID of the backup that is restored
    run: str  # a random ID that distinguishes two restores of one backup; a resumed restore keeps it
    began: str  # the start time, in RFC 3339 format
    namespace: str
    name: str  # the name of the StatefulSet
    template: str  # the name of the volumeClaimTemplate for the members' data
    first: int  # the lowest member ordinal
    replicas: int  # the replica count after the restore
    before: int | None  # the replica count before the restore; None if there was no StatefulSet
    # The size, StorageClass, access mode and labels for new PVCs, and the optional keys of ``volume_plan``.
    like: Object
    old: t.Mapping[int, OriginalPvc] = field(default_factory=dict)  # ordinal -> original PVC and volume
    policy: Object = field(default_factory=dict)  # the original NetworkPolicy; empty if there was none
    # ordinal -> the restored volume, once all of its files are verified
    new: t.Mapping[int, str] = field(default_factory=dict)
    # raft group -> the highest log index that an original member reported before it was stopped
    newest: t.Mapping[str, int] = field(default_factory=dict)
    stopped: bool = False  # the original members may be stopped, so ``old`` and ``before`` are final
    back: bool = False  # a rollback has started
    opened: bool = False  # clients may have written to the restored members, so no rollback is possible
    ended: str = ""  # DONE or ROLLED_BACK; empty while the restore is unfinished
    # The managed broker's ``name``. If its volume is restored, also its own ``like``, and the earlier
    # ``retention_seconds`` if they were readable. Not stored if empty.
    broker: Object = field(default_factory=dict)

    @property
    def backup_ref(self) -> BackupRef:
        """A reference to the backup that is restored."""
        return BackupRef(self.namespace, self.name, self.backup)

    @property
    def ordinals(self) -> range:
        """The ordinals of the restored members."""
        return range(self.first, self.first + self.replicas)

    @property
    def source_ordinal(self) -> int | None:
        """The member whose records all members get; None if the members agreed when they were backed up."""
        return self.like.get("source_ordinal")

    @property
    def volume_ordinals(self) -> tuple[int, ...]:
        """The ordinals that get a restored volume: the members', and the broker's if the backup has it."""
        return (*self.ordinals, *([BROKER_ID] if "like" in self.broker else []))

    def get_pvc_settings(self, ordinal: int) -> Object:
        """Return the size, StorageClass, access mode and labels of a new PVC."""
        settings = self.broker.get("like", self.like) if ordinal == BROKER_ID else self.like
        return {**settings, "size": self.like.get("sizes", {}).get(str(ordinal), settings["size"])}

    @property
    def labels(self) -> dict[str, str]:
        """The labels for the objects that this restore creates."""
        return build_restore_labels(self.name, self.backup)

    def member_pvc_name(self, ordinal: int) -> str:
        """Return the name of the PVC that the member's or the broker's pod mounts."""
        if ordinal == BROKER_ID and self.broker:
            return broker_names.get_pvc_name(self.broker["name"])
        return format_pvc_name(self.name, ordinal, self.template)

    def build_metadata(self) -> Object:
        """Return the metadata of the journal's ConfigMap and of the restore's temporary NetworkPolicy."""
        name = get_restore_journal_config_map_name(self.name)
        return {"name": name, "namespace": self.namespace, "labels": self.labels}

    def staging_pvc_name(self, ordinal: int) -> str:
        """Return the name of the temporary PVC into which the member's data is restored first."""
        return self.backup_ref.object_name(f"r{ordinal}{self.like.get('name_suffix', '')}")


def build_restore_labels(name: str, backup_id: str) -> dict[str, str]:
    """Return the labels for the objects that a restore creates.

    The label that marks a backup's objects is left out. Otherwise the cleanup of backups would delete the
    restore's objects too.
    """
    return {manifests.STATEFULSET_LABEL: name, RESTORE_LABEL: backup_id}


def is_volume_owned_by_cluster(journal: RestoreJournal, volume: Object) -> bool:
    """Return whether the PersistentVolume belongs to this cluster, so that the restore may change it.

    The check uses the volume's claimRef, and not the list of volumes in the restore journal. Any user who can
    edit ConfigMaps can add a volume to the journal, but that permission is not enough to change a claimRef.
    """
    claim_ref = volume["spec"].get("claimRef") or {}
    return is_member_or_staging_pvc(journal, claim_ref.get("namespace", ""), claim_ref.get("name", ""))


def is_volume_safe_to_delete(journal: RestoreJournal, volume: Object) -> bool:
    """Return whether the PersistentVolume is safe to delete, because it contains only data from the backup.

    That is true in two cases:

    - The volume belongs to one of the restore's temporary (staging) PVCs.
    - The volume has the restore's labels and is not a member's original volume. The restore removes these
      labels once clients can write to the volume.
    """
    if not is_volume_owned_by_cluster(journal, volume):
        return False

    pvc_name = volume["spec"]["claimRef"]["name"]
    is_staging = pvc_name in map(journal.staging_pvc_name, journal.volume_ordinals)
    labels = volume["metadata"].get("labels") or {}
    has_restore_labels = journal.labels.items() <= labels.items()
    return is_staging or (has_restore_labels and not has_retained_volume_annotation(volume))


def is_member_or_staging_pvc(journal: RestoreJournal, namespace: str, name: str) -> bool:
    """Return whether the PVC is a member's PVC or one of this restore's temporary (staging) PVCs."""
    member_pvcs = {journal.member_pvc_name(ordinal) for ordinal in journal.volume_ordinals}
    staging_pvcs = {journal.staging_pvc_name(ordinal) for ordinal in journal.volume_ordinals}
    return namespace == journal.namespace and name in member_pvcs | staging_pvcs


def has_retained_volume_annotation(volume: Object) -> bool:
    """Return whether the PersistentVolume has the annotation that marks it as retained.

    A restore puts that annotation on each original volume that it replaces.
    """
    return RETAINED_ANNOTATION in (volume["metadata"].get("annotations") or {})


@dataclass(frozen=True)
class JournalSigner:
    """Signs the restore journal of one cluster, and verifies a journal that is read back."""

    namespace: str
    name: str
    # The first key signs, and every key is accepted. Without a key, signatures are not checked.
    signing_keys: tuple[bytes, ...] = ()
    # The exact text of an unsigned journal that the user has accepted. Earlier versions did not sign.
    accepted_unsigned_text: str = ""

    def build_signed_config_map(self, journal: RestoreJournal) -> Object:
        """Return the ConfigMap that stores the journal, with a signature if there is a key."""
        config_map = build_unsigned_config_map(journal)
        config_map["data"] = {
            k: v for k, v in self.build_signed_config_map_data(journal).items() if v is not None
        }
        return config_map

    def build_signed_config_map_data(self, journal: RestoreJournal) -> dict[str, str | None]:
        """Return ConfigMap data that contains the journal and its signature, for use in a merge patch.

        If there is no signing key, the signature's value is None, so the patch removes any old signature.
        """
        data: dict[str, str | None] = {**serialize_journal(journal)}
        signatures = self._compute_signatures(str(data[JOURNAL_KEY]))
        data[SIGNATURE_KEY] = next(iter(signatures), None)
        return data

    def read_and_verify_journal(self, config_map: Object) -> RestoreJournal:
        """Parse the restore journal in the ConfigMap, verify its signature, and return the journal.

        The signature is not checked if the restore has already ended, because nothing acts on such a journal.

        :raises Refused: the journal is damaged, belongs to another cluster, or has no valid signature.
        """
        location = f"ConfigMap {get_restore_journal_config_map_name(self.name)}"
        formats.raise_if_newer((config_map.get("data") or {}).get(JOURNAL_KEY), location)
        try:
            journal = parse_journal(config_map)
        except ValueError as exc:
            raise Refused("journal_damaged", end_sentence(f"Cannot read {location}: {exc}")) from exc

        is_this_cluster = (journal.namespace, journal.name) == (self.namespace, self.name)
        if not is_this_cluster or not manifests.BACKUP_ID_PATTERN.fullmatch(journal.backup):
            message = (
                f"Cannot use the restore journal (the saved progress of a restore) in {location}: it does"
                f" not describe a restore of cluster {self.namespace}/{self.name}."
            )
            raise Refused("journal_foreign", message, FOREIGN_JOURNAL_HINT)
        if not journal.ended:
            self._verify_signature(location, config_map["data"])
        return journal

    def warn_about_legacy_signature(self, config_map: Object) -> tuple[Reason, ...]:
        """Return a warning if only a ``LegacyKey`` verifies the journal in the ConfigMap."""
        data = config_map["data"]

        def is_signed(keys: tuple[bytes, ...]) -> bool:
            return data.get(SIGNATURE_KEY) in replace(self, signing_keys=keys)._compute_signatures(
                data[JOURNAL_KEY]
            )

        flaw = catalog.find_key_flaw(self.signing_keys, is_signed)
        subject = f"the restore journal in ConfigMap {get_restore_journal_config_map_name(self.name)}"
        return (catalog.build_legacy_signature_warning(subject, flaw),) if flaw else ()

    def _compute_signatures(self, journal_text: str) -> list[str]:
        """Return one HMAC of the journal for each signing key."""
        # The prefix keeps a journal's signature from being valid for a backup manifest, and vice versa.
        payload = f"restore {journal_text}".encode()
        return [hmac.new(key, payload, hashlib.sha256).hexdigest() for key in self.signing_keys]

    def _verify_signature(self, location: str, data: t.Mapping[str, str]) -> None:
        journal_text = data[JOURNAL_KEY]
        signature = data.get(SIGNATURE_KEY)
        if not self.signing_keys or (signature is None and journal_text == self.accepted_unsigned_text):
            return
        if signature is None:
            message = (
                f"Cannot trust the restore journal (the saved progress of the restore) in {location}: it is"
                " not signed. It was written by an earlier version of this collection, or by another user"
                " or program."
            )
            raise Refused("journal_unproven", message, UNVERIFIED_JOURNAL_HINT)
        actual = str(signature).encode()
        if not any(
            hmac.compare_digest(expected.encode(), actual)
            for expected in self._compute_signatures(journal_text)
        ):
            message = (
                f"Cannot trust the restore journal (the saved progress of the restore) in {location}: it was"
                " signed with a different key, or modified after it was signed."
            )
            raise Refused("journal_unproven", message, UNVERIFIED_JOURNAL_HINT)


def build_unsigned_config_map(journal: RestoreJournal) -> Object:
    """Return the ConfigMap that stores the journal, without a signature."""
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": journal.build_metadata(),
        "data": serialize_journal(journal),
    }


def serialize_journal(journal: RestoreJournal) -> dict[str, str]:
    """Return ConfigMap data that contains the journal as JSON."""
    fields = asdict(journal) | formats.to_json_value(formats.FormatVersion())
    if not journal.broker:
        del fields["broker"]
    fields["old"] = {ordinal: [original.pvc, original.volume] for ordinal, original in journal.old.items()}
    return {JOURNAL_KEY: json.dumps(fields, sort_keys=True, indent=1)}


# The required keys of a journal. They are validated because anyone who can edit ConfigMaps can change them.
_JOURNAL_FIELD_TYPES: t.Mapping[str, type] = {
    **dict.fromkeys(("backup", "run", "began", "namespace", "name", "template", "ended"), str),
    **dict.fromkeys(("first", "replicas"), int),
    **dict.fromkeys(("like", "old", "new", "policy", "newest"), dict),
    **dict.fromkeys(("stopped", "back", "opened"), bool),
}
_PVC_SETTINGS_FIELD_TYPES: t.Mapping[str, type] = {"size": str, "mode": str, "labels": dict}
_VOLUME_PLAN_FIELD_TYPES: t.Mapping[str, type] = {
    "name_suffix": str,
    "sizes": dict,
    "source_ordinal": int,
    "lost_copies": list,
}
_ORIGINAL_PVC_FIELD_TYPES: t.Mapping[str, type] = {"uid": str, "spec": dict}


def parse_journal(config_map: Object) -> RestoreJournal:
    """Return the journal that the ConfigMap stores, without checking its signature.

    :raises ValueError: the ConfigMap does not contain a valid journal.
    """
    try:
        fields = parse_json_object(config_map["data"][JOURNAL_KEY])
        _validate_journal_fields(fields)
        fields.pop("version", None)
        original_pvcs = {}
        for ordinal, (pvc, volume) in fields.pop("old").items():
            if not is_dict_with_value_types(pvc, _ORIGINAL_PVC_FIELD_TYPES):
                raise ValueError(f"the original PVC of member {ordinal} (journal field 'old') is not valid")
            original_pvcs[int(ordinal)] = OriginalPvc(pvc, str(volume))
        restored_volumes = {int(ordinal): str(volume) for ordinal, volume in fields.pop("new").items()}
        return RestoreJournal(**fields, old=original_pvcs, new=restored_volumes)
    except (KeyError, TypeError, ValueError) as exc:
        raise ValueError(f"the data is not a valid restore journal: {exc}") from exc


def _validate_journal_fields(fields: Object) -> None:
    """Raise ValueError if a key of the journal is missing, has the wrong type, or is out of range."""
    if not is_dict_with_value_types(fields, _JOURNAL_FIELD_TYPES):
        invalid_keys = [
            key
            for key, key_type in _JOURNAL_FIELD_TYPES.items()
            if not is_dict_with_value_types(fields, {key: key_type})
        ]
        raise ValueError(f"these keys are missing or have the wrong type: {', '.join(invalid_keys)}")

    numbers = [fields["first"], fields["replicas"]]
    if fields.get("before") is not None:
        numbers.append(fields["before"])
    if not all(isinstance(number, int) and 0 <= number <= manifests.MAX_MEMBERS for number in numbers):
        raise ValueError(f"the first ordinal or a replica count is not between 0 and {manifests.MAX_MEMBERS}")
    if not all(isinstance(index, int) for index in fields["newest"].values()):
        raise ValueError("a raft log index in the journal's field 'newest' is not an integer")
    if not is_dict_with_value_types(fields["like"], _PVC_SETTINGS_FIELD_TYPES):
        raise ValueError("the PVC settings in the journal's field 'like' are not valid")
    optional_types = {key: kind for key, kind in _VOLUME_PLAN_FIELD_TYPES.items() if key in fields["like"]}
    if not is_dict_with_value_types(fields["like"], optional_types):
        raise ValueError("the plan of the volumes in the journal's field 'like' is not valid")
    broker = fields.get("broker", {})
    if broker != {} and not (
        is_dict_with_value_types(broker, {"name": str})
        and broker["name"] in broker_names.list_possible_names(fields["name"])
        and is_dict_with_value_types(broker.get("like", fields["like"]), _PVC_SETTINGS_FIELD_TYPES)
    ):
        raise ValueError("the journal's field 'broker' is not valid")
