# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the cluster and the backup, and builds the plan of a restore or of its rollback."""

from __future__ import annotations

import secrets
import time
from dataclasses import dataclass, replace

from ..aliases import Object
from ..backup import manifests
from ..backup.manifests import SigningKeys, StoredBackup
from ..cluster import names
from ..cluster.model import Observation, Reason
from ..cluster.observe import Observer
from ..context import ModuleContext
from ..deploy import admin_secret, settings
from ..errors import BadInput, Refused, raise_first
from ..k8s.objects import get_desired_ordinals
from ..progress import Progress
from ..server.calls import KeyValueClient
from ..server.profiles import Profile
from ..server.shard_calls import read_shards
from ..server.shards import Shard
from . import backup_source, manifest_objects, message_coverage, objects, verify
from . import plan as restore_plan
from .journal import DONE, Journal, JournalSigner
from .model import RestoreState, check_for_foreign_volumes, restored_cluster_exists
from .observe import RestoreObserver


@dataclass(frozen=True)
class RestorePlan:
    """What would be done. ``journal`` is that of a restore that is under way, or of one that would begin."""

    manifest: Object
    journal: Journal
    signer: JournalSigner
    lines: tuple[str, ...]
    lost_log_entries: tuple[Object, ...] = ()
    confirmed: bool = False
    original_volumes: frozenset[str] = frozenset()  # volumes of before
    objects_to_recreate: tuple[str, ...] = ()
    is_already_restored: bool = False  # it was done before
    stored_backup: StoredBackup | None = None
    warnings: tuple[Reason, ...] = ()


def validate_options(job: ModuleContext) -> None:
    """:raises BadInput: options that cannot work."""
    want = job.params
    if want["confirm_name"] and want["confirm_name"] != job.name:
        raise BadInput(
            "confirm_name",
            want["confirm_name"],
            f"is not the cluster's name {job.name}",
            "type the name to restore it: ``pc_confirm``",
            "not_confirmed",
        )
    if not (want["backup_id"] or want["rollback"]):
        raise BadInput(
            "backup_id",
            "",
            "names no backup",
            "give an exact id as pc_backup_info lists them, or latest: ``pc_backup_id``",
        )


def _is_confirmed(job: ModuleContext, backup: str) -> bool:
    """Has the operator typed both? :raises BadInput: another id was."""
    want = job.params
    if want["confirm_id"] and want["confirm_id"] != backup:
        raise BadInput(
            "confirm_id",
            want["confirm_id"],
            f"is not the backup's id {backup}",
            "type the id that the plan names: ``pc_confirm_backup``",
            "not_confirmed",
        )
    return bool(want["confirm_name"] and want["confirm_id"]) and not job.check_mode


def _read_journal_and_signer(
    job: ModuleContext, keys: SigningKeys | None
) -> tuple[Journal | None, JournalSigner]:
    """The journal that is there, and what proves it.

    :raises Refused: it is not to be believed.
    """
    found = job.kube.get("ConfigMap", names.restore_config_map_name(job.name), job.namespace)
    data = (found or {}).get("data") or {}
    text = data.get(names.JOURNAL_KEY, "")
    accepted = text if job.params["accept_unsigned"] else ""

    seal = JournalSigner(job.namespace, job.name, keys or (), accepted)
    journal = seal.read_and_verify(found) if found else None
    return journal, seal


def build_restore_plan(job: ModuleContext, keys: SigningKeys | None, progress: Progress) -> RestorePlan:
    """The plan of a restore, told.

    :raises Refused: it may not be.
    """
    want = job.params
    known, seal = _read_journal_and_signer(job, keys)
    unfinished = known if known is not None and not known.ended else None
    wanted = want["backup_id"]
    if unfinished is not None:
        _check_can_resume(unfinished, wanted)
        wanted = unfinished.backup

    stored, wrong = backup_source.find_backup(job, wanted, keys, want["accept_unsigned"], progress)
    paper = stored.manifest
    profile = restore_plan.resolve_profile(paper, want["profile"])
    wish = restore_plan.RestoreOptions(profile, want["clone"], want["accept_unsigned"], want["recovery"])
    raise_first(restore_plan.check_manifest_usable(stored.id, wrong, wish))
    raise_first(manifest_objects.check_for_foreign_objects(paper, job.name))
    facts = backup_source.read_restore_target(job, paper, progress, unfinished is not None)
    refused = restore_plan.check_preconditions(paper, facts, wish)
    sts = facts.statefulset or manifest_objects.find_statefulset(paper)
    if sts is None:
        raise_first(refused)

    journal = unfinished or build_new_journal(job, paper, sts or {})
    where = settings.ClusterSpec(job.namespace, job.name, journal.replicas, "cluster.local", profile)
    if not refused:
        own = manifest_objects.add_missing_services(paper, where)
        paper = admin_secret.add_missing_secrets_to_manifest(
            job.kube, where, own, facts.statefulset, want["admin_secret"]
        )
    plan = _build_plan_from_cluster_state(job, stored, paper, journal, known, seal)
    for line in plan.lines:
        progress.log(line)
    raise_first(refused)

    concerns = plan.warnings
    if wrong:
        concerns += (Reason(wrong, f"backup {stored.id}: {restore_plan.MANIFEST_PROBLEM_MESSAGES[wrong]}"),)
    return replace(plan, confirmed=_is_confirmed(job, stored.id), warnings=concerns)


def _check_can_resume(known: Journal, wanted: str) -> None:
    """:raises Refused: something else has to be finished first."""
    what = (
        f"a restore from backup {known.backup} was begun at {known.began} and not finished:"
        f" {restore_plan.describe_restore_stage(known)}"
    )
    if known.back:
        raise Refused("rollback_unfinished", what)
    if wanted not in ("latest", known.backup):
        raise Refused("restore_unfinished", what)


def _build_plan_from_cluster_state(
    job: ModuleContext,
    stored: StoredBackup,
    paper: Object,
    journal: Journal,
    known: Journal | None,
    seal: JournalSigner,
) -> RestorePlan:
    """What is there beside what would be. :param paper: the backup's, with what it cannot have."""
    eye = build_observer(job, paper, seal)
    look = _observe_and_check_volumes(eye, is_rollback=False)
    seen = eye.cluster_observer.observe() if eye.raw_objects.statefulset and not journal.stopped else None
    shown = journal if journal.stopped else eye.build_initial_journal(journal)
    made = eye.list_missing_objects()

    again = job.params["again"] or (known is not None and not restored_cluster_exists(look, known))
    if known is not None and known.ended == DONE and known.backup == stored.id and not again:
        text = (
            f"{job.namespace}/{job.name} was restored from backup {stored.id} at {known.began};"
            " again: true does it once more"
        )
        return RestorePlan(
            paper,
            known,
            seal,
            (text,),
            original_volumes=look.retained_volumes,
            objects_to_recreate=made,
            is_already_restored=True,
            stored_backup=stored,
        )

    newest = verify.read_highest_log_indexes(seen) if seen else journal.newest
    lost = restore_plan.list_lost_log_entries(paper, newest)
    unfinished = restore_plan.describe_restore_stage(journal) if journal is known else ""
    warnings = message_coverage.list_warnings(paper, _read_current_shards(eye.cluster_observer, seen, paper))
    lines = restore_plan.format_restore_plan(
        paper, shown, made, lost, unfinished, message_coverage.format_plan_lines(paper, warnings)
    )
    there = frozenset(old.volume for old in shown.old.values() if old.volume)
    return RestorePlan(
        paper,
        shown,
        seal,
        tuple(lines),
        tuple(lost),
        original_volumes=there,
        objects_to_recreate=made,
        stored_backup=stored,
        warnings=tuple(warnings),
    )


def _read_current_shards(observer: Observer, seen: Observation | None, paper: Object) -> list[Shard] | None:
    """Return the shards of the running cluster if the manifest lists none. None if they are unknown."""
    if seen is None or manifests.has_all_volumes(paper):
        return None
    pods = [member.pod.name for member in seen.members if member.pod and member.raft]
    answers = (read_shards(observer.kube, observer.namespace, pod, observer.profile) for pod in pods)
    # A member that lost its volume lists no shard, although the cluster has some.
    return max(filter(None, answers), key=len, default=None)


def _observe_and_check_volumes(eye: RestoreObserver, is_rollback: bool) -> RestoreState:
    """One look.

    :raises Refused: the journal names volumes of others.
    """
    look = eye.observe()
    foreign = check_for_foreign_volumes(look, is_rollback)
    if foreign is not None:
        raise Refused(foreign.code, foreign.message)
    return look


def build_rollback_plan(job: ModuleContext, keys: SigningKeys | None, progress: Progress) -> RestorePlan:
    """The plan of the way back, told.

    :raises Refused: there is none.
    """
    known, seal = _read_journal_and_signer(job, keys)
    where = f"{job.namespace}/{job.name}"
    if known is None or (known.ended and not known.opened):
        raise Refused("nothing_to_roll_back", f"no restore of {where} is under way")
    if known.opened:
        text = (
            f"the restore from backup {known.backup} has let clients in: what they have written since would"
            " be lost"
        )
        raise Refused("restore_opened", text)

    lines = restore_plan.format_rollback_plan(
        _observe_and_check_volumes(build_observer(job, {}, seal), is_rollback=True), known
    )
    for line in lines:
        progress.log(line)
    return RestorePlan({}, known, seal, tuple(lines), confirmed=_is_confirmed(job, known.backup))


def build_new_journal(job: ModuleContext, paper: Object, sts: Object) -> Journal:
    """The journal of a restore that has not begun; what was there before comes with the first look."""
    template = names.find_data_pvc_template(sts)
    return Journal(
        backup=paper["id"],
        run=secrets.token_hex(4),
        began=time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        namespace=job.namespace,
        name=job.name,
        template=template,
        first=get_desired_ordinals(sts).start,
        replicas=paper["cluster"]["replicas"],
        before=None,
        like=objects.build_pvc_settings(paper, sts, template),
    )


def find_profile(job: ModuleContext, paper: Object) -> Profile:
    """The backup's; that of the set which is there on the way back, which reads no backup."""
    return restore_plan.resolve_profile(paper, job.params["profile"]) if paper else job.profile


def build_observer(job: ModuleContext, paper: Object, seal: JournalSigner) -> RestoreObserver:
    profile = find_profile(job, paper)
    marker = KeyValueClient(job.kube, job.namespace, profile)
    return RestoreObserver(
        job.kube, job.new_observer(profile), job.health_limits(profile), marker, paper, seal
    )
