# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions that a restore after a total loss needs, and the one command that contains them all. Pure.

The plan is built as if the user had made those decisions. The run then fails, and offers the command.
"""

from __future__ import annotations

import typing as t

from ...base.errors import Refused

UNSIGNED_TRUST_TEXT = (
    "Without the key, a restore trusts everyone who has the repository's password and can write to the"
    " repository: they can choose the data, the images and the Kubernetes objects."
)


class MissingChoices(t.NamedTuple):
    """The variables that the plan assumes, although the user has not set them."""

    unsigned_reason: str = ""  # the reason code, if the backup needs ``pc_accept_unsigned``
    is_clone: bool = False
    missing_class: str = ""  # the backup's StorageClass, if ``storage_class`` must replace it
    storage_class: str = ""

    def list_refusals(self, cluster_name: str, backup_id: str) -> list[Refused]:
        """Return one error that names every missing choice; an empty list if none is missing."""
        reasons, texts, settings, hint = [], [], [], ""
        if self.unsigned_reason:
            reasons.append(self.unsigned_reason)
            texts.append(f"No signing key verifies the backup. {UNSIGNED_TRUST_TEXT}")
            settings.append("pc_accept_unsigned=true")
            hint = (
                "If you have a copy of the signing key, set ``pc_backup_signing_key_file``, and start again. "
            )
        if self.is_clone:
            reasons.append("other_cluster")
            texts.append(
                "The backup was taken in another Kubernetes cluster. If the original still runs, the restored"
                " cluster is a clone with the same connectors and addresses."
            )
            settings.append("pc_restore_clone=true")
        if self.storage_class:
            reasons.append("class_missing")
            texts.append(
                f"StorageClass {self.missing_class} does not exist, so the plan uses {self.storage_class}."
            )
            settings.append(f"pc_restore_storage_class={self.storage_class}")
        if not reasons:
            return []
        settings += [
            f"pc_backup_id={backup_id}",
            f"pc_confirm={cluster_name}",
            f"pc_confirm_backup={backup_id}",
        ]
        hint += f"Review the plan above, and if you accept it, restore with ``{' '.join(settings)}``."
        text = f"Cannot restore backup {backup_id} without your decision. {' '.join(texts)}"
        return [Refused(reasons[0], text, hint)]
