# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from the backup Secret how far a change of the repository's password has come. Pure.

=============================  ==========================================================
The Secret has                 What is left to do
=============================  ==========================================================
``RESTIC_NEW_PASSWORD``        Add a restic key for it, and make it ``RESTIC_PASSWORD``.
``RESTIC_OLD_PASSWORD``        Remove its restic keys, and then remove it from the Secret.
=============================  ==========================================================

``RESTIC_PASSWORD`` opens the repository at every moment, so a killed run stops no backup and no restore.
"""

from __future__ import annotations

import base64
import typing as t

from ...base.aliases import Object
from ...base.errors import Refused
from ...k8s.kubectl_commands import format_secret_patch_command

CURRENT, NEW, OLD = "RESTIC_PASSWORD", "RESTIC_NEW_PASSWORD", "RESTIC_OLD_PASSWORD"
OTHER_PASSWORD_SOURCES = ("RESTIC_PASSWORD_FILE", "RESTIC_PASSWORD_COMMAND")  # restic prefers these


class Change(t.NamedTuple):
    """One change of the password. Both values are keys of the Secret."""

    old: str
    new: str


SWITCH, RETIRE = Change(CURRENT, NEW), Change(OLD, CURRENT)


def find_next_change(secret: Object) -> Change | None:
    """Return the change that the Secret asks for; None if there is none. An unfinished change comes first.

    :raises Refused: the Secret's passwords cannot be used.
    """
    data, name = secret.get("data") or {}, secret["metadata"]["name"]
    change = RETIRE if OLD in data else SWITCH if NEW in data else None
    if change is None:
        return None
    subject = f"Cannot change the repository's password: Secret {name}"
    if not data.get(CURRENT) or any(key in data for key in OTHER_PASSWORD_SOURCES):
        raise Refused(
            "bad_input",
            f"{subject} does not give restic its password in the key {CURRENT}.",
            f"Store the current password in that key, and remove {' and '.join(OTHER_PASSWORD_SOURCES)}.",
        )
    if secret.get("immutable"):
        raise Refused("bad_input", f"{subject} is immutable.", "Recreate the Secret without that field.")

    # restic trims a new password, but not the password with which it opens the repository.
    password = base64.b64decode(data[change.new] or "").decode(errors="replace")
    command = format_secret_patch_command(name, secret["metadata"]["namespace"], [change.new])
    hint = f"Set another value: ``{command}``"
    if password != password.strip():
        text = f"{subject} has a space or a newline at the start or the end of {change.new}."
        raise Refused("secret_line_end", text, hint)
    if not password or "\0" in password:
        raise Refused("bad_input", f"{subject} has no usable text in {change.new}.", hint)
    if data[change.new] == data[change.old]:
        raise Refused("bad_input", f"{subject} has the same password in {change.old} and {change.new}.", hint)
    return change


def build_secret_patch(secret: Object, change: Change) -> Object:
    """Return the patch that records a change. It applies only to the Secret as it was read."""
    data = secret["data"]
    changed = {CURRENT: data[NEW], OLD: data[CURRENT], NEW: None} if change == SWITCH else {OLD: None}
    return {"metadata": {"resourceVersion": secret["metadata"]["resourceVersion"]}, "data": changed}
