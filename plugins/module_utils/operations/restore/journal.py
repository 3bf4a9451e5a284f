# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Signs and verifies the restore journal, and decides which volumes a restore may change. Pure.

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

from collections.abc import Mapping
from dataclasses import dataclass

from ...backups import catalog
from ...base.aliases import Object
from ...base.errors import Refused, end_sentence
from ...cluster.model import Reason
from ...cluster.names import RETAINED_ANNOTATION
from ...records import formats
from ...records.journal import JOURNAL_KEY, RestoreJournal, get_journal_text, parse_journal, serialize_journal
from ...records.names import BACKUP_ID_PATTERN, get_restore_journal_config_map_name
from ...records.signed_manifest import accept_guessable_keys, compute_hmac, is_valid_hmac

SIGNATURE_KEY = "journal.hmac"  # the ConfigMap key for the journal's signature
SIGNED_PREFIX = "restore "  # keeps a journal's signature from being valid for a backup manifest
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
        text = f"{SIGNED_PREFIX}{data[JOURNAL_KEY]}"
        data[SIGNATURE_KEY] = compute_hmac(text, self.signing_keys[0]) if self.signing_keys else None
        return data

    def read_and_verify_journal(self, config_map: Object) -> RestoreJournal:
        """Parse the restore journal in the ConfigMap, verify its signature, and return the journal.

        The signature is not checked if the restore has already ended, because nothing acts on such a journal.

        :raises Refused: the journal is damaged, belongs to another cluster, or has no valid signature.
        """
        location = f"ConfigMap {get_restore_journal_config_map_name(self.name)}"
        formats.raise_if_newer(get_journal_text(config_map), location)
        try:
            journal = parse_journal(config_map)
        except ValueError as exc:
            raise Refused(
                "journal_damaged", end_sentence(f"Cannot read the restore journal in {location}: {exc}")
            ) from exc

        is_this_cluster = (journal.namespace, journal.name) == (self.namespace, self.name)
        if not is_this_cluster or not BACKUP_ID_PATTERN.fullmatch(journal.backup):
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

        flaw = catalog.find_key_flaw(
            self.signing_keys,
            lambda keys: is_valid_hmac(data.get(SIGNATURE_KEY, ""), SIGNED_PREFIX + data[JOURNAL_KEY], keys),
        )
        subject = f"the restore journal in ConfigMap {get_restore_journal_config_map_name(self.name)}"
        return (catalog.build_legacy_signature_warning(subject, flaw),) if flaw else ()

    def _verify_signature(self, location: str, data: Mapping[str, str]) -> None:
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
        if not is_valid_hmac(signature, SIGNED_PREFIX + journal_text, self.signing_keys):
            cause = "a different key, or modified after it was signed"
            if is_valid_hmac(
                signature, SIGNED_PREFIX + journal_text, accept_guessable_keys(self.signing_keys)
            ):
                cause = "a comment or title of the key file, so the journal counts as unsigned"
            message = (
                f"Cannot trust the restore journal (the saved progress of the restore) in {location}: it was"
                f" signed with {cause}."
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
