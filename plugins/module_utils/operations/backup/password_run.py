# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operation that changes the restic repository's password. ``password_plan`` describes its steps."""

from __future__ import annotations

from ...backups import restic
from ...backups.outside_copies import format_save_command
from ...backups.restic_keys import KeyList, RepositoryKeys
from ...base.aliases import Object
from ...base.errors import BadInput, Conflict, Refused
from ...copies.job_runner import JobRunner
from ...copies.mover_options import build_data_mover_config
from ...engine.context import ModuleContext
from ...engine.operation import Operation, Plan
from ...k8s.client import require_statefulset
from ...k8s.kubectl_commands import format_secret_patch_command
from ...k8s.rbac import table
from ...records.names import STATEFULSET_LABEL, BackupRef
from .password_plan import CURRENT, NEW, OLD, RETIRE, Change, build_secret_patch, find_next_change


class PasswordRotation(Operation):
    """Replaces the password in the repository and in its Secret. The Lease keeps backups from overlapping."""

    name = "rotate"

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        restic.validate_params(ctx.options)
        if ctx.options.list_kept or ctx.options.delete_kept:
            hint = "Unset ``pc_list_kept`` and ``pc_delete_kept`` for this run."
            raise BadInput("rotate_password", True, "the same run cannot list or delete backups.", hint)

    def plan(self) -> Plan:
        """Read from the Secret what is left to do."""
        ctx = self.ctx
        pod_spec = require_statefulset(ctx.kube, ctx.namespace, ctx.name)["spec"]["template"]["spec"]
        mover = build_data_mover_config(ctx, {STATEFULSET_LABEL: ctx.name}, pod_spec)
        self._runner = JobRunner(ctx.kube, mover, ctx.log, ctx.waiter)
        self._keys = RepositoryKeys(self._runner, BackupRef(ctx.namespace, ctx.name, ""))
        name = self._secret_name = mover.secret_name
        ctx.require_permissions(table.change_secret(name))
        secret = ctx.kube.get("Secret", name, ctx.namespace)
        if secret is None:
            raise Refused("secret_missing", f"Secret {name} does not exist in namespace {ctx.namespace}.")
        self._secret = secret

        if find_next_change(secret):
            summary = f"The repository and Secret {name} would get the new password, and lose the old one."
            return Plan(True, {"state": "planned", "password_changed": False, "summary": summary})
        command = format_secret_patch_command(name, ctx.namespace, [NEW])
        warning = (
            f"Secret {name} has no key {NEW}, so this run changed no password and took no backup. To set a"
            f" new password, first run: {command}"
        )
        result = {
            "state": "done",
            "password_changed": False,
            "summary": "No change of the password is pending.",
        }
        return Plan(False, {**result, "warnings": [warning]})

    def check(self) -> None:
        """Check that restic's Jobs can run."""
        restic.check_storage_access(self._runner)

    def act(self) -> Object:
        """Carry out each change that the Secret asks for, and record it there."""
        key_count = 0
        while change := find_next_change(self._secret):
            key_count = self._add_key_if_missing(change).total
            if change == RETIRE:
                key_count -= self._remove_old_keys()
            self._record(change)

        warning = (
            f"The repository has {key_count - 1} other key(s), so other passwords may still open it. To see"
            " those keys, run restic key list."
        )
        return {
            "state": "done",
            "password_changed": True,
            "summary": (
                f"Changed the password of the repository {self._runner.mover.repository}. Secret"
                f" {self._secret_name} has the new password, and the old password opens no backup."
            ),
            "keep_outside": [format_save_command(self._secret_name, self.ctx.namespace)],
            "warnings": [warning] if key_count > 1 else [],
        }

    def _add_key_if_missing(self, change: Change) -> KeyList:
        """Return the keys once the new password has opened the repository."""
        if keys := self._keys.list_keys(change.new):
            return keys
        if self._keys.add_key(change.old, change.new):
            self.changed = True
            self.ctx.log("added a key for the new password to the repository")
            if keys := self._keys.list_keys(change.new):
                return keys
        raise Refused(
            "repository_password",
            f"Cannot change the repository's password: neither {change.old} nor {change.new} in Secret"
            f" {self._secret_name} opens the repository. No key was removed.",
            f"Put the repository's current password into {change.old}, and run the playbook again.",
        )

    def _remove_old_keys(self) -> int:
        """Remove every key of the old password, and return their number. A retried Job may have added two."""
        removed: set[str] = set()
        while keys := self._keys.list_keys(OLD):
            if keys.own_id in removed:
                raise self._build_removal_error(f"Key {keys.own_id[:8]} is still there.")
            try:
                self._keys.remove_key(CURRENT, keys.own_id)
            except Refused as error:
                if error.reason not in ("repository_forbidden", "mover_failed"):
                    raise
                raise self._build_removal_error(str(error)) from error
            self.changed = True
            removed.add(keys.own_id)
            self.ctx.log("removed a key of the old password from the repository")
        return len(removed)

    def _build_removal_error(self, cause: str) -> Refused:
        return Refused(
            "repository_forbidden",
            f"The new password is in use, but the old password still opens the repository. {cause}",
            "Let the repository's credentials delete files in its folder keys/, and run the playbook again.",
        )

    def _record(self, change: Change) -> None:
        ctx, name = self.ctx, self._secret_name
        patch = build_secret_patch(self._secret, change)
        try:
            self._secret = ctx.kube.merge_patch("Secret", ctx.namespace, name, patch)
        except Conflict as error:
            text = f"Secret {name} was edited while the repository's password was being changed."
            raise Refused("changed_meanwhile", text, "Run the playbook again.") from error
        self.changed = True
        outcome = "no longer has the old password" if change == RETIRE else "now uses the new password"
        ctx.log(f"Secret {name} {outcome}")
