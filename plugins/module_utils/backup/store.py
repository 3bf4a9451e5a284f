# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups of one cluster: their manifests, the key that signs them, and what is removed."""

from __future__ import annotations

import base64
import contextlib
import os
import secrets
from dataclasses import dataclass, replace

from ..aliases import Log, Object
from ..cluster.model import Reason
from ..copies.job_runner import JobRunner
from ..errors import BadInput, Conflict, PcError, Refused
from ..k8s.client import Kube
from . import catalog, manifest, methods
from .catalog import Kept, Rules
from .manifest import (
    BACKUP,
    COMPLETE,
    PROOF,
    SET,
    STATE,
    UNFINISHED,
    BackupRef,
    Keys,
    Signature,
    Stored,
)
from .methods import METHODS
from .sweep import KINDS, Protected

KEY = "key"
KEY_HINT = (
    "put the copy back that you kept, or name it with ``signing_key_file`` (``pc_backup_signing_key_file``)"
)
PAPERS = "papers"  # part of a manifest that Jobs still store


@dataclass(frozen=True)
class Store:
    """The papers of one cluster."""

    kube: Kube
    namespace: str
    name: str

    # The keys

    def keys(self, path: str | None) -> Keys | None:
        """The keys that manifests may be signed with: of a file, else of the Secret ``NAME-backup-key``,
        where the entry ``key`` comes first. None where there is neither.

        :raises BadInput: the file cannot be read, or has one that is too short. :raises Refused: the Secret
            has such a one, or none.
        """
        if path:
            return _keys_of(path)

        name = self._secret
        live = self.kube.get("Secret", name, self.namespace)
        if live is None:
            return None
        data = live.get("data") or {}
        found: Keys = ()
        for entry in sorted(data, key=lambda entry: (entry != KEY, entry)):
            try:
                found += manifest.parse_keys(base64.b64decode(data[entry]))
            except ValueError as exc:
                raise Refused(
                    "signing_key_invalid", f"Secret {name}, entry {entry}: {exc}", KEY_HINT
                ) from exc
        if KEY not in data:
            raise Refused("signing_key_invalid", f"Secret {name} has no entry {KEY}", KEY_HINT)
        return found

    def make_key(self) -> Keys:
        """Make the Secret with a new key, unless somebody just has; returns what is in it."""
        letters = secrets.token_hex(32)  # so that a copy in a file is the same
        data = {KEY: base64.b64encode(letters.encode()).decode()}
        meta = {"name": self._secret, "namespace": self.namespace, "labels": {SET: self.name}}
        with contextlib.suppress(Conflict):
            self.kube.create(
                {"apiVersion": "v1", "kind": "Secret", "metadata": meta, "type": "Opaque", "data": data}
            )
        return self.keys(None) or ()

    @property
    def _secret(self) -> str:
        return f"{self.name}-backup-key"

    # The papers

    def all(self, known: Keys | None, runner: JobRunner | None = None, wanted: str = "") -> list[Stored]:
        """Every backup that the cluster or its storage knows, the newest first; one in both is told once.

        :param known: the keys that a manifest may be signed with. :param runner: asks the movers' repository
            too; :param wanted: there for this id alone.
        :raises PcError: it could not be read.
        """
        ref = BackupRef(self.namespace, self.name, wanted)
        beside: list[Stored] = []
        for method in METHODS.values():
            beside += method.manifests(self.kube, ref, runner)
        return self._seen(catalog.merged(self.here(), beside, known))

    def _seen(self, papers: list[Stored]) -> list[Stored]:
        """The same; a paper outlives its copy, as where somebody has deleted the snapshots."""
        kept: dict[str, dict[str, Object]] = {name: {} for name in METHODS}
        for each in papers:
            for number, volume in enumerate(manifest.list_volumes(each.paper)):
                method, where = manifest.location(volume)
                if method in kept:
                    kept[method][f"{each.id}/{number}"] = where

        lost: set[str] = set()
        for name, copies in kept.items():
            lost.update(key.rpartition("/")[0] for key in METHODS[name].lost(self.kube, copies))
        return [replace(each, lost=each.id in lost) for each in papers]

    def here(self) -> list[Stored]:
        """Those that have a ConfigMap. Its name tells of which backup, and whether that was finished: a label
        can be changed by whoever may edit ConfigMaps, and a name by nobody.
        """
        found = self.kube.list_objects("ConfigMap", self.namespace, f"{SET}={self.name},{BACKUP}").items
        told = []
        for each in found:
            name = each["metadata"]["name"]
            part = manifest.part_of(self.name, name)
            if part is None:
                continue

            backup = manifest.ID.findall(name)[-1]
            texts = each.get("data") or {}
            told.append(manifest.stored(texts, backup, "cluster", finished=not part))
        return sorted(told, key=lambda each: each.finished)  # of two with one id the last is what counts

    def write(self, paper: Object, seal: Signature, finished: bool) -> str:
        """Keep a paper in the cluster; returns the ConfigMap's name. One that is not ``finished`` is only
        there for the Jobs that store it, under a name of its own.

        :raises Refused: it is too large for one.
        """
        backup = paper["id"]
        texts = manifest.data(paper, seal)
        size = sum(map(len, texts.values()))
        if size > manifest.LARGEST:
            text = f"the manifest has {size} bytes: it lists {manifest.count_files(paper)} files"
            raise Refused("manifest_too_large", text)

        name = manifest.object_name(self.name, backup, "" if finished else PAPERS)
        labels = {**manifest.labels(self.name, backup), STATE: COMPLETE if finished else UNFINISHED}
        meta = {"name": name, "namespace": self.namespace, "labels": labels}
        self.kube.apply(
            {"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": texts}, force=True
        )
        return name

    def prove(self, backup: Stored, proof: str) -> None:
        """Note beside a paper that a cluster was restored from it."""
        name = manifest.object_name(self.name, backup.id)
        if self.kube.get("ConfigMap", name, self.namespace) is not None:
            self.kube.merge_patch("ConfigMap", self.namespace, name, {"data": {PROOF: proof}})

    # What was left behind

    def leftovers(self, known: Keys | None, only: str = "") -> list[Object]:
        """Objects of backups that were never finished, and tools of those that were, in the order in which
        they may be removed.

        :param known: the keys that a manifest may be signed with. :param only: the id of one backup.
        """
        papers = self.here()
        any_backup = BackupRef(self.namespace, self.name, "")
        for method in METHODS.values():
            papers += method.manifests(self.kube, any_backup, None)

        made = [each for kind in KINDS for each in self._made(kind, only)]
        protected = Protected(self.name, papers, known, made)
        return [each for each in made if not protected.holds(each)]

    def _made(self, kind: str, backup: str = "") -> list[Object]:
        """What a backup, or any, has made of a kind."""
        selector = f"{SET}={self.name},{BACKUP}"
        if backup:
            selector += f"={backup}"
        made = []
        for each in self.kube.list_objects(kind, self.namespace, selector).items:
            snapshot = each.get("spec", {}).get("volumeSnapshotRef")
            # A Job's pods go with it, a little later.
            going = "deletionTimestamp" in each["metadata"] or _of_a_job(each)
            if not going and (snapshot is None or snapshot["namespace"] == self.namespace):
                made.append(each)
        return made

    # What the rules let go

    def expire(
        self, runner: JobRunner, rules: Rules, known: Keys, latest: Object, say: Log
    ) -> tuple[list[str], list[Reason]]:
        """Called after a good backup only, and among those that were kept in the same way and place as this
        ``latest``. Ids of what was removed, and what kept others from it.

        A manifest that is not as it was signed neither protects another backup nor is a reason to delete
        anything. What cannot be removed now is told, and is tried again by the next.
        """
        if not rules.any:
            return [], []
        ref = BackupRef(self.namespace, self.name, latest["id"])
        gone = []

        try:
            old = self._surplus(rules, known, latest)
            method, _where = methods.of(latest)
            for paper in method.forget(runner, ref, latest["created"], old):
                self._drop(paper["id"])
                gone.append(paper["id"])
                say(f"removed {paper['id']}, as the rules say")
        except PcError as exc:
            return [], [Reason("retention_failed", f"old backups could not be removed: {exc}")]
        return gone, []

    def _surplus(self, rules: Rules, known: Keys, latest: Object) -> list[Object]:
        """Manifests of the backups that may go."""
        papers = {}
        kept = []
        for backup in self.all(known):
            wrong = catalog.reason(backup, known)
            if wrong in ("", "backup_unverified") and _place(backup.paper) == _place(latest):
                papers[backup.id] = backup.paper
                good = not wrong and not backup.lost
                complete = manifest.restores_every_member(backup.paper)
                kept.append(Kept(backup.id, backup.paper["created"], good, complete))

        return [papers[backup] for backup in catalog.surplus(kept, rules)]

    def _drop(self, backup: str) -> None:
        """Remove a manifest."""
        live = self.kube.get("ConfigMap", manifest.object_name(self.name, backup), self.namespace)
        if live is not None:
            self.kube.delete({**live, "kind": "ConfigMap"})


def _keys_of(path: str) -> Keys:
    """The keys that a file holds."""
    try:
        with open(os.path.expanduser(path), "rb") as file:
            return manifest.parse_keys(file.read())
    except OSError as exc:
        why = f"cannot be read: {exc.strerror}"
        raise BadInput("signing_key_file", path, why, "name a file with at least 16 bytes") from exc
    except ValueError as exc:
        hint = "name one with at least 16 random bytes in each line: ``openssl rand -hex 32``"
        raise BadInput("signing_key_file", path, str(exc), hint) from exc


def _place(paper: Object) -> tuple[str, str]:
    """The method, and the repository where it has one."""
    name, where = manifest.location(paper)
    return name, str(where.get("repository", ""))


def _of_a_job(obj: Object) -> bool:
    return any(owner.get("kind") == "Job" for owner in obj["metadata"].get("ownerReferences", []))
