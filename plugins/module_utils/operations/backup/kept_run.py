# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists a cluster's backups and kept volumes, and deletes those that the user names.

This is not part of ``destroy``, where an empty list of names would count as unset and delete the cluster.
"""

from __future__ import annotations

import typing as t
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace

from ...backups import catalog, listing, local_snapshots, manifests
from ...backups.methods import METHODS
from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import Refused, TimedOut, raise_first
from ...base.wait import describe_wait
from ...cluster.volumes.kept import list_latest_kept_volumes
from ...cluster.volumes.pvc_findings import parse_pvc_bindings_annotation
from ...engine.context import ModuleContext
from ...engine.locking.lease_rules import format_kubernetes_microtime
from ...engine.locking.lock import raise_if_restore_unfinished
from ...engine.operation import Operation, Plan, is_operation_confirmed, run_operation
from ...engine.volumes.kept_reader import read_cluster_volumes
from ...k8s.storage import locations
from ...k8s.storage.volume_specs import build_reclaim_policy_patch
from ...k8s.storage.volumes import get_claim_ref, patch_pv_after_owner_check
from ...records.manifest import Manifest
from ...records.names import BACKUP_ID_PATTERN, BackupRef
from .steps import generate_backup_id

POLL_SECONDS = 1.0
LIST_HINT = "To list the backups and kept volumes, run the ``backup`` playbook with ``pc_list_kept=true``."


class KeptStorageOptions(t.NamedTuple):
    """The options of a run that lists or deletes backups and kept volumes."""

    names_to_delete: Sequence[str]  # as the user typed them; empty to list only
    repository: str
    signing_key_file: str | None


def list_or_delete_kept_storage(ctx: ModuleContext) -> Object:
    """Return the result of ``pc_backup`` with ``list_kept`` or ``delete_kept``. No backup is created."""
    params = ctx.options
    options = KeptStorageOptions(params.delete_kept, params.repository or "", params.signing_key_file)
    requested = list(dict.fromkeys(map(str.strip, options.names_to_delete)))
    if not requested:
        return {"changed": False, "removed": [], **_KeptStorage(ctx, options).describe()}

    return run_operation(KeptStorageDeletion(ctx, options, requested))


class KeptStorageDeletion(Operation):
    """Deletes the named backups and kept volumes. An unconfirmed run only plans."""

    name = "delete"

    def __init__(self, ctx: ModuleContext, options: KeptStorageOptions, requested: list[str]) -> None:
        super().__init__(ctx)
        self._options, self._requested = options, requested
        self._is_confirmed = is_operation_confirmed(ctx) and not ctx.check_mode

    def plan(self) -> Plan:
        """Find the named backups and volumes, and what their deletion puts at risk."""
        ctx = self.ctx
        raise_if_restore_unfinished(ctx)  # also for a preview: the restore's rollback needs the kept volumes
        storage = self._storage = _KeptStorage(ctx, self._options)
        found = [name for name in self._requested if name in storage.backups or name in storage.volumes]
        raise_first(list(storage.check_deletion(self._requested)))
        self._found = found
        lines = [*(f"delete {storage.describe_item(name)}" for name in found), *self._warn_about_risks()]
        self.result = {"state": "done", "plan": lines, "removed": [], "warnings": storage.warnings}
        effective_ctx = ctx.with_check_mode(not self._is_confirmed)
        effective_ctx.progress.log_changes([f"plan: {line}" for line in lines])
        if not found:
            return Plan(False, {"summary": "There is nothing to delete."})
        if not self._is_confirmed:
            summary = (
                f"Set pc_confirm={ctx.name} to delete {', '.join(found)}. The data cannot be brought back."
            )
            return Plan(ctx.check_mode, {"state": "planned", "summary": summary})
        self.uses_lease = ctx.kube.exists("Namespace", ctx.namespace, "")
        return Plan(True, {})

    def _warn_about_risks(self) -> list[str]:
        """Add the warnings about the deletion, and return the lines about endangered snapshots."""
        storage, found = self._storage, self._found
        dependents = storage.list_dependent_backups(found)
        risks = [
            f"deleting volume {name} can destroy the snapshots of {catalog.format_backup_ids(backup_ids)}"
            for name, backup_ids in dependents.items()
        ]
        storage.warnings += [f"snapshot_gone: On this storage, {risk}." for risk in risks]
        if missing := [name for name in self._requested if name not in found]:
            storage.warnings.append(
                f"These backups or volumes were not found, or are already deleted: {', '.join(missing)}."
            )
        if storage.is_last_usable_backup_among(
            [*found, *(each for ids in dependents.values() for each in ids)]
        ):
            storage.warnings.append("No usable backup of this cluster is left after the deletion.")
        if latest := [name for name in found if storage.is_latest_volume(name)]:
            effect = "may have destroyed" if self._is_confirmed else "may destroy"
            storage.warnings.append(
                f"Deleting these volumes {effect} the cluster's latest data: {', '.join(latest)}."
            )
        return risks

    def act(self) -> Object:
        """Delete the backups and volumes."""
        self.changed = True
        self._storage.delete(self._found)
        return {**self.result, "removed": self._found, "summary": f"Deleted {', '.join(self._found)}."}


class _KeptStorage:
    """One reading of the backups and the kept volumes."""

    def __init__(self, ctx: ModuleContext, options: KeptStorageOptions) -> None:
        self._options = options
        self._ctx, self._store = ctx, BackupStore(ctx.kube, ctx.namespace, ctx.name)
        self._keys = self._store.read_verification_keys(options.signing_key_file)
        self._runner = listing.build_job_runner(ctx)
        self._statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
        self.warnings: list[str] = []
        requested_ids = set(BACKUP_ID_PATTERN.findall(" ".join(options.names_to_delete)))
        self.backups = {each.id: each for each in self._list_backups(requested_ids)}
        self._all_volumes = read_cluster_volumes(ctx, self._statefulset)
        self.volumes = {name: volume for name, volume in self._all_volumes.items() if volume.is_kept}

    def _list_backups(self, requested_ids: set[str]) -> list[manifests.StoredBackup]:
        """Return the backups. A Job reads the repository, unless the cluster knows every backup to delete."""
        needs_repository = bool(self._options.repository)
        if needs_repository and self._options.names_to_delete:
            known = self._store.list_backups(self._keys)
            if requested_ids <= {each.id for each in known}:
                return known
        return self._store.list_backups(self._keys, self._runner if needs_repository else None)

    def describe(self) -> Object:
        """Print the list, and return its keys of the module's result."""
        lines = list(map(self.describe_item, [*self.backups, *self.volumes]))
        table = listing.format_backup_table(self.backups.values(), self._keys, self._ctx.kube.now())
        self._ctx.progress.log_changes([*table, *map(self.describe_item, self.volumes)])
        if self.backups and not self._keys:
            self.warnings.append(
                "Cannot verify the backups, because no signing key was found. Set pc_backup_signing_key_file."
            )
        summary = f"The cluster has {len(self.backups)} backup(s) and {len(self.volumes)} kept volume(s)."
        return {
            "state": "done",
            "listed": lines,
            "kept_volumes": list(self.volumes),
            "summary": summary,
            "warnings": self.warnings,
        }

    def describe_item(self, name: str) -> str:
        """Return one line about a backup or a volume."""
        if name in self.volumes:
            return self.volumes[name].describe()
        row = catalog.build_backup_row(self.backups[name], self._keys, 0)
        state = f"not usable ({row['reason']})" if row["reason"] else "usable"
        if not row["method"]:
            return f"backup {name}: {state}"
        destination = manifests.describe_destination(self.backups[name].manifest)
        return f"backup {name}: {state}, {row['bytes'] / 2**20:.1f} MiB in {destination}"

    def is_last_usable_backup_among(self, item_names: Iterable[str]) -> bool:
        """Return whether these names include every usable backup, and at least one."""
        rows = (catalog.build_backup_row(each, self._keys, 0) for each in self.backups.values())
        usable = {row["id"] for row in rows if row["counts"]}
        return bool(usable) and usable <= set(item_names)

    def list_dependent_backups(self, item_names: Collection[str]) -> dict[str, list[str]]:
        """Return, for each of these volumes that has any, the other backups whose snapshots depend on it."""
        others = [
            each
            for each in self.backups.values()
            if each.id not in item_names and not each.is_data_lost and each.is_readable
        ]
        dependents = {
            name: [
                each.id for each in others if local_snapshots.is_at_risk_if_deleted(each.manifest, volume.raw)
            ]
            for name, volume in self.volumes.items()
            if name in item_names
        }
        return {name: backup_ids for name, backup_ids in dependents.items() if backup_ids}

    def is_latest_volume(self, name: str) -> bool:
        """Return whether this is a kept volume whose PVC has no other volume in use."""
        return name in list_latest_kept_volumes(self._all_volumes.values())

    def check_deletion(self, requested: Iterable[str]) -> Iterator[Refused]:
        """Yield an error for each item that is in use, or that is not certainly this cluster's."""
        annotations = (self._statefulset or {}).get("metadata", {}).get("annotations") or {}
        recorded = {each.volume for each in (parse_pvc_bindings_annotation(annotations) or {}).values()}
        ids_in_use = self._store.list_ids_in_use()
        for name in requested:
            backup, volume = self.backups.get(name), self._all_volumes.get(name)
            if backup and not catalog.is_finished_and_signed(backup, self._keys):
                text = (
                    f"Cannot delete backup {name}: its manifest cannot be trusted (it is unfinished,"
                    " unreadable or unverified), so the wrong data might be deleted."
                )
                yield Refused(catalog.find_problem_code(backup, self._keys), text)
            elif backup and name in ids_in_use:
                text = (
                    f"Cannot delete backup {name}: it is in use by a restore or a restore test that is still"
                    " running or was interrupted."
                )
                yield Refused("operation_running", text, "Let the ``drill`` playbook finish first.")
            elif volume and (
                volume.raw["status"]["phase"] not in ("Released", "Failed")
                or (name in recorded and not volume.has_left_raft)
            ):
                text = f"Cannot delete volume {name}: it contains the current data of PVC {volume.pvc}."
                yield Refused("bad_input", text, LIST_HINT)
            elif volume and locations.get_folder(volume.raw):
                volumes = self._ctx.kube.list_objects("PersistentVolume").items
                yield from locations.check_folder_not_shared(volume.raw, volumes, "delete")

    def delete(self, item_names: Sequence[str]) -> None:
        """Delete these backups and volumes, with their data."""
        ctx, by_destination = self._ctx, dict[tuple[str, str], list[Manifest]]()
        for name in item_names:
            if volume := self.volumes.get(name):
                patch = build_reclaim_policy_patch("Delete", volume.raw["metadata"]["resourceVersion"])
                patch_pv_after_owner_check(ctx.kube, name, patch, get_claim_ref(volume.raw).__eq__)
                continue
            backup = self.backups[name]
            method, repository = backup.manifest.storage_method, backup.manifest.location.repository
            # A repository can have a new address, for example in another Kubernetes cluster.
            repository = self._options.repository if backup.found_in == "repository" else repository
            by_destination.setdefault((method, repository), []).append(backup.manifest)

        now = ctx.kube.now()
        ref = BackupRef(ctx.namespace, ctx.name, generate_backup_id(now))
        for (method, repository), unwanted in by_destination.items():
            runner = replace(self._runner, mover=replace(self._runner.mover, repository=repository))
            METHODS[method].prepare_storage(runner, ref)  # removes stale locks
            for manifest in METHODS[method].delete_backups(
                runner, ref, format_kubernetes_microtime(now), unwanted
            ):
                self._store.delete_manifest(manifest.id, self._keys)
        self._wait_for_volumes([name for name in item_names if name in self.volumes])

    def _wait_for_volumes(self, volume_names: Sequence[str]) -> None:
        """Wait until Kubernetes has deleted the volumes, which it cannot do on every kind of storage."""
        for _attempt in self._runner.waiter.poll(POLL_SECONDS):
            left = [each for name in volume_names if (each := self._ctx.kube.get("PersistentVolume", name))]
            if not left:
                return
            status = left[0]["status"]
            text = f"Volume {left[0]['metadata']['name']} is not deleted yet. {status.get('message', '')}"
            describe_wait(text)
            if status["phase"] == "Failed":
                break
        if removal := locations.format_manual_removal(left[0]):
            raise TimedOut(text, f"minikube deletes no volume from before its last start, so {removal}.")
        raise TimedOut(
            text,
            "Check the PersistentVolume's Events. If the volume has no provisioner to delete it, delete"
            " the volume yourself in your storage system.",
        )
