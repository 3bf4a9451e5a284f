# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore brings back: the backup that is meant, what there is beside it, and its copy on new volumes.

Every file is compared with the manifest, and each copy is made that of its own member. It may be killed
anywhere and run again: a claim that is there is filled on, a Job that still runs is waited for, and nothing
counts before every file was read back.
"""

from __future__ import annotations

import contextlib
import threading
import typing as t
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..backup import catalog, manifests, methods
from ..backup.manifests import SigningKeys, StoredBackup
from ..backup.store import BackupStore
from ..cluster.names import find_data_pvc_template
from ..context import ModuleContext
from ..copies import jobs, mover_output
from ..copies.job_runner import JobRunner
from ..copies.jobs import MoverConfig, MoverTask
from ..copies.mover_options import build_mover_config
from ..copies.mover_output import HashedFile
from ..errors import Conflict, Refused
from ..k8s.client import Kube
from ..k8s.volume_specs import build_reclaim_policy_patch
from ..k8s.volumes import ClaimRef, patch_owned_pv
from ..progress import Progress
from ..reasons import get_rule
from ..server.profiles import Profile
from ..wait import Waiter
from . import manifest_objects, objects, verify
from .journal import Journal
from .plan import RestoreTarget
from .verify import MemberIdentity

MAX_PARALLEL_VOLUMES = 2  # volumes
FILE_SEPARATOR = "\n-- next file --\n"


def find_backup(
    job: ModuleContext, wanted: str, keys: SigningKeys | None, accept_unsigned: bool, progress: Progress
) -> tuple[StoredBackup, str]:
    """The backup that is meant, and the code of what is wrong with it. ``latest`` is the newest with which
    nothing is.

    :raises Refused: there is none.
    """
    exact = wanted != "latest"
    store = BackupStore(job.kube, job.namespace, job.name)
    known = store.list_backups(keys)
    if exact:
        here = any(backup.id == wanted and not _has_untrusted_manifest(backup, keys) for backup in known)
    else:
        here = any(backup.found_in == "cluster" for backup in known)
    if job.params["repository"] and not here:
        known = store.list_backups(keys, _build_read_only_runner(job, progress), wanted if exact else "")

    tolerated = ("", "signature_unknown") if accept_unsigned else ("",)
    clone = bool(job.params.get("clone"))  # nothing here stands for another cluster's snapshots
    for backup in known:
        wrong = catalog.find_problem_code(backup, keys)
        gone = backup.is_data_lost and not clone
        meant = backup.id == wanted if exact else wrong in tolerated and not gone
        if meant:
            if not exact and not manifests.restores_every_member(backup.manifest):
                _mention_complete_backup(known, keys, progress)
            return backup, wrong
        if not exact:
            why = wrong or "snapshot_gone"
            progress.log(f"backup {backup.id} is newer and does not count: {why}")

    told = {True: "snapshot_gone", False: "good"}
    states = [
        f"{backup.id} ({catalog.find_problem_code(backup, keys) or told[backup.is_data_lost]})"
        for backup in known
    ]
    there = ", ".join(states) or "none"
    what = f"no backup {wanted}" if exact else "no backup that is finished, verified and signed"
    raise Refused("backup_missing", f"there is {what} of {job.namespace}/{job.name}; known: {there}")


def _mention_complete_backup(
    backups: t.Iterable[StoredBackup], keys: SigningKeys | None, progress: Progress
) -> None:
    """Name the newest backup that restores every member's messages, as an alternative to the latest."""
    for backup in backups:
        if (
            not catalog.find_problem_code(backup, keys)
            and not backup.is_data_lost
            and manifests.restores_every_member(backup.manifest)
        ):
            progress.log(
                f"backup {backup.id} is older, but has every member's messages: pc_backup_id={backup.id}"
            )
            return


def _has_untrusted_manifest(backup: StoredBackup, keys: SigningKeys | None) -> bool:
    """Is its manifest no more as it was written? There may be another in the repository."""
    return get_rule(catalog.find_problem_code(backup, keys)).manifest_untrusted


def _build_read_only_runner(job: ModuleContext, progress: Progress, paper: Object | None = None) -> JobRunner:
    """Runs the Jobs that only read; the next backup removes what a killed one leaves."""
    mover = build_mover(job, manifests.build_backup_labels(job.name, "info"), paper)
    return JobRunner(job.kube, mover, progress.log, Waiter(job.params["step_timeout"]))


def build_mover(job: ModuleContext, labels: t.Mapping[str, str], paper: Object | None) -> MoverConfig:
    """Movers as the manifest would have them, if there is one: its user, and its repository unless another
    was named.
    """
    sts = manifest_objects.find_statefulset(paper) if paper else None
    template = (sts or {}).get("spec", {}).get("template", {})
    if sts:  # the set may be gone, and then what is made is dressed as it was
        live = job.kube.get("StatefulSet", job.name, job.namespace)
        job.object_defaults.inherit_from(live or sts)

    mover = build_mover_config(job, labels, template.get("spec", {}))
    if mover.repository:
        return mover
    _method, where = manifests.read_storage_location(paper or {})
    return replace(mover, repository=where.get("repository", ""))


def read_restore_target(
    job: ModuleContext, paper: Object, progress: Progress, going_on: bool
) -> RestoreTarget:
    """Everything that the refusals stand on. :param going_on: a restore is under way, so what it has made is
    there already.
    """
    kube = job.kube
    reader = _build_read_only_runner(job, progress, paper)
    method, _where = methods.find_method_and_location(paper)
    sts = kube.get("StatefulSet", job.name, job.namespace)
    described = sts or manifest_objects.find_statefulset(paper)
    class_name = (
        objects.build_pvc_settings(paper, described, find_data_pvc_template(described))["class"]
        if described
        else ""
    )
    secret = not method.NEEDS_SECRET or kube.exists("Secret", reader.mover.secret_name, job.namespace)

    namespace = kube.get("Namespace", job.namespace) or {}
    system = kube.get("Namespace", "kube-system") or {}
    storage_class = kube.get("StorageClass", class_name) if class_name else None
    quotas = [] if going_on else kube.list_objects("ResourceQuota", job.namespace).items
    snapshot = ""
    if secret and not going_on:
        snapshot = _explain_unusable_copy(reader, job.name, paper, job.params["clone"])

    return RestoreTarget(
        namespace=job.namespace,
        name=job.name,
        is_namespace_terminating=bool(namespace.get("metadata", {}).get("deletionTimestamp")),
        cluster_uid=system.get("metadata", {}).get("uid", ""),
        statefulset=sts,
        storage_class=storage_class,
        quotas=tuple(quotas),
        mover_secret_exists=secret,
        snapshot_problem=snapshot,
        is_resuming=going_on,
    )


def _explain_unusable_copy(reader: JobRunner, name: str, paper: Object, clone: bool) -> str:
    """Return why one of the backup's volumes cannot be read, or an empty string if all can."""
    ref = manifests.BackupRef(reader.mover.namespace, name, paper["id"])

    def explain(volume: Object) -> str:
        method, where = methods.find_method_and_location(volume)
        problem = method.explain_unreadable_copy(reader, ref, where, clone)
        if problem and manifests.has_all_volumes(paper):
            return f"the copy of member {volume['source']['ordinal']}: {problem}"
        return problem

    with ThreadPoolExecutor(max_workers=MAX_PARALLEL_VOLUMES) as pool:
        return "; ".join(filter(None, pool.map(explain, manifests.list_volumes(paper))))


@dataclass
class VolumeRestorer:
    """Fills the volumes of one restore. ``runner`` goes on with Jobs that are there; ``said`` is what its
    lines begin with.
    """

    kube: Kube
    job_runner: JobRunner
    manifest: Object
    profile: Profile
    log: t.Callable[[str], None]
    _identity_file_cache: dict[str, str] = field(default_factory=dict)
    _cache_lock: threading.Lock = field(default_factory=threading.Lock)

    def restore_volumes(
        self,
        journal: Journal,
        ordinals: t.Sequence[int],
        places: t.Mapping[int, Object],
        done: t.Callable[[int, str], None],
    ) -> None:
        """Fill one volume for each ordinal, two at a time.

        :param places: ordinal -> affinity of the pods by which its volume is made. :param done: told each
            ordinal and its volume.
        :raises Refused: a file differs, or a program failed.
        """
        fillers = {
            o: replace(self, manifest=manifests.find_volume_for_member(self.manifest, o)) for o in ordinals
        }
        snapshots = {}
        for ordinal, filler in fillers.items():
            method, where = methods.find_method_and_location(filler.manifest)
            snapshots[ordinal] = method.prepare_pvc_data_source(self.job_runner, journal.backup_ref, where)

        with ThreadPoolExecutor(max_workers=MAX_PARALLEL_VOLUMES) as pool:
            asked = [
                pool.submit(fillers[o]._restore_volume, journal, o, snapshots[o], places.get(o), done)
                for o in ordinals
            ]
            try:
                for each in asked:
                    each.result()
            except BaseException:
                for each in asked:
                    each.cancel()
                raise

    def _restore_volume(
        self,
        journal: Journal,
        ordinal: int,
        snapshot: str,
        place: Object | None,
        done: t.Callable[[int, str], None],
    ) -> None:
        self.job_runner.waiter.check()
        claim = journal.staging_pvc_name(ordinal)
        with contextlib.suppress(Conflict):
            self.kube.create(objects.build_staging_pvc(journal, ordinal, snapshot))

        method, where = methods.find_method_and_location(self.manifest)
        method.restore_into_pvc(self.job_runner, journal.backup_ref, where, f"fill{ordinal}", claim, place)
        hashing = jobs.build_hash_task(journal.backup_ref.object_name(f"hash{ordinal}"), claim)
        files = self._hash_volume_files(hashing._replace(affinity=place))
        self._verify_files_and_set_member_id(journal, ordinal, claim, files)

        volume = self._retain_bound_volume(journal.namespace, claim)
        self.log(
            f"{journal.member_pvc_name(ordinal)}: the copy is on {volume}, {len(files)} files, each compared"
        )
        done(ordinal, volume)

        texts = self.kube.get("ConfigMap", journal.backup_ref.object_name(f"i{ordinal}"), journal.namespace)
        if texts is not None:  # not before: without it nobody could tell what was written from damage
            self.kube.delete({**texts, "kind": "ConfigMap"})

    def _retain_bound_volume(self, namespace: str, claim: str) -> str:
        """The volume of a claim, which outlives it from now on."""
        live = self.kube.get("PersistentVolumeClaim", claim, namespace) or {"spec": {}}
        self.job_runner.waiter.check()
        volume = str(live["spec"].get("volumeName", ""))
        if not volume:
            raise Refused("claim_pending", f"{claim} is not bound")
        own = ClaimRef(namespace, claim, live["metadata"]["uid"])
        patch_owned_pv(self.kube, volume, build_reclaim_policy_patch("Retain"), own.__eq__)
        return volume

    def _hash_volume_files(self, task: MoverTask) -> tuple[HashedFile, ...]:
        ended = self.job_runner.run_checked(task)
        files = mover_output.parse_file_list(ended.log)
        if files is None:
            raise Refused(
                "listing_incomplete",
                f"{task.name}: the list of files was cut off",
            )
        return files

    # Whose copy it is

    def _verify_files_and_set_member_id(
        self, journal: Journal, ordinal: int, claim: str, files: tuple[HashedFile, ...]
    ) -> None:
        """Compare with the manifest; where the server would not take another's data, name this member in it
        and compare again.
        """
        paths = verify.list_identity_file_paths(self.manifest, self.profile.identity_files)
        own = self.profile.member_id(ordinal) == self.manifest["source"]["id"]
        if own or not paths:
            self._check_files_match_manifest(self.manifest, files, claim)
            return

        self._check_files_match_manifest(self.manifest, files, claim, ignored_paths=paths)
        name = journal.backup_ref.object_name(f"i{ordinal}")
        texts = self._store_identity_files(journal, ordinal, name, claim, paths, files)
        expected = verify.build_expected_file_list(self.manifest, texts)
        if not manifests.list_file_differences(expected, files):
            return

        # A folder's time can only be set by its owner, whom a server that runs as root does not tell.
        words = ("copy", jobs.CONFIGMAP_MOUNT, jobs.DATA_MOUNT, "--ignore-times", "--no-update-dir-modtime")
        naming = jobs.build_rclone_task(journal.backup_ref.object_name(f"name{ordinal}"), *words, pvc=claim)
        self.job_runner.run_checked(naming._replace(is_writable=True, configmap=name, configmap_paths=paths))

        hashing = jobs.build_hash_task(journal.backup_ref.object_name(f"again{ordinal}"), claim)
        again = self._hash_volume_files(hashing)
        self._check_files_match_manifest(expected, again, claim)

    def _check_files_match_manifest(
        self,
        wanted: t.Mapping[str, t.Any],
        files: t.Sequence[HashedFile],
        claim: str,
        ignored_paths: t.Collection[str] = (),
    ) -> None:
        rows = [row for row in wanted["files"] if row["path"] not in ignored_paths]
        found = [file for file in files if file.path not in ignored_paths]
        wrong = manifests.list_file_differences({"files": rows}, found)

        if not wrong:
            return
        more = f" and {len(wrong) - 1} more" if len(wrong) > 1 else ""
        raise Refused("data_damaged", f"{claim} is not what was backed up: {wrong[0]}{more}")

    def _store_identity_files(
        self,
        journal: Journal,
        ordinal: int,
        name: str,
        claim: str,
        paths: tuple[str, ...],
        files: tuple[HashedFile, ...],
    ) -> dict[str, str]:
        """The files that name a member, as this one's. They are kept, with those of the backup, where a run
        after this one finds them, since the volume's own will be gone. It believes the backup's alone, by
        their hashes, and makes the others anew.
        """
        live = self.kube.get("ConfigMap", name, journal.namespace)
        originals = (
            verify.read_original_identity_files(live.get("data") or {}, self.manifest, paths)
            if live
            else None
        )
        if originals is None:
            if live and manifests.list_file_differences(self.manifest, files):
                text = f"{claim} is written already, and ConfigMap {name} has not what the backup had there"
                hint = "nothing was stopped: undo it with ``pc_restore_rollback: true``, and begin again"
                raise Refused("identity_unknown", text, hint)
            self._check_files_match_manifest(self.manifest, files, claim)
            originals = self._read_identity_files(journal, ordinal, claim, paths)

        found = self._rewrite_identity_files(ordinal, claim, originals)
        data = verify.build_identity_config_map_data(found, originals)
        if live is not None and live.get("data") != data:
            self.kube.delete({**live, "kind": "ConfigMap"})
            live = None
        if live is None:
            labels = dict(self.job_runner.mover.labels)
            meta = {"name": name, "namespace": journal.namespace, "labels": labels}
            self.kube.create({"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": data})
        return found

    def _rewrite_identity_files(self, ordinal: int, claim: str, texts: t.Mapping[str, str]) -> dict[str, str]:
        """The backup's files, as this member's. :raises Refused: nobody knows how."""
        who = verify.read_member_identities(self.manifest)
        source_id = self.manifest["source"]["id"]
        source = who.get(source_id, MemberIdentity(0, ""))
        target = who.get(self.profile.member_id(ordinal))

        found = {}
        for path, text in texts.items():
            own = verify.rewrite_identity_file(text, source, target) if target else None
            if own is None:
                raise Refused("identity_unknown", f"{claim}: {path} does not name member {source_id}")
            found[path] = own
        return found

    def _read_identity_files(
        self, journal: Journal, ordinal: int, claim: str, paths: tuple[str, ...]
    ) -> dict[str, str]:
        """They are the same in every copy, so one is read."""
        with self._cache_lock:
            if self._identity_file_cache:
                return dict(self._identity_file_cache)

            words = ["cat", jobs.DATA_MOUNT]
            for path in paths:
                words += ["--include", f"/{path}"]
            words += ["--separator", FILE_SEPARATOR]
            reading = jobs.build_rclone_task(
                journal.backup_ref.object_name(f"read{ordinal}"), *words, pvc=claim
            )
            ended = self.job_runner.run_checked(reading)

            texts = verify.split_log_into_files(ended.log, FILE_SEPARATOR, self.manifest, paths)
            if texts is None:
                raise Refused("identity_unknown", f"{claim}: {', '.join(paths)} could not be read")
            self._identity_file_cache.update(texts)
            return dict(self._identity_file_cache)
