# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the commands that save what a restore needs after the namespace is lost."""

from __future__ import annotations

from ..cluster.names import get_signing_key_secret_name
from .store import SIGNING_KEY_ENTRY, BackupStore


def list_save_commands(
    store: BackupStore, repository: str, repository_secret: str, has_key_file: bool = False
) -> list[str]:
    """Return the commands for a first backup; an empty list if the destination has a backup already.

    :param repository: the restic repository; empty for VolumeSnapshots.
    :param repository_secret: the Secret with the repository's password.
    :param has_key_file: the signing key is in a file of the user's, and not in a Secret.
    """
    if any(
        backup.is_finished and backup.is_readable and backup.manifest.location.repository == repository
        for backup in store.list_backups_from_configmaps()
    ):
        return []
    key_secret = get_signing_key_secret_name(store.name)
    read_key = (
        f"kubectl get secret {key_secret} -n {store.namespace} -o jsonpath='{{.data.{SIGNING_KEY_ENTRY}}}'"
    )
    save_key = _save_privately(f"{read_key} | base64 -d", f"{store.name}.key")
    commands = [] if has_key_file else [save_key]
    if repository:
        commands.append(format_save_command(repository_secret, store.namespace))
    return commands


def format_save_command(secret: str, namespace: str) -> str:
    """Return the command that writes a Secret to a file, from which ``kubectl create`` recreates it."""
    return _save_privately(f"kubectl get secret {secret} -n {namespace} -o yaml", f"{secret}.yml")


def _save_privately(command: str, file_name: str) -> str:
    return f"(umask 077; {command} > {file_name})"
