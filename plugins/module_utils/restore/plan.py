# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refusals and the plan of a restore. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..backup import manifests
from ..backup.gaps import format_member_list
from ..cluster.names import (
    AUTO_PROFILE,
    DEFAULT_PROFILE,
    apply_first_ordinal,
    check_profile_matches,
    find_data_pvc_template,
    get_annotation,
)
from ..cluster.views import find_server_container
from ..errors import Refused
from ..k8s.namespace_limits import compute_pvc_quota_demand, find_exceeded_quotas
from ..k8s.volume_commands import format_delete_pv_command
from ..operation.model import Hold, Wait
from ..reasons import get_rule
from ..server import versions
from ..server.profiles import PROFILES, Profile
from ..untrusted import has_typed_keys
from ..volumes.model import EBS_PROVISIONERS
from . import manifest_objects, model, objects, verify
from .journal import Journal
from .model import RestoreState

MANIFEST_PROBLEM_MESSAGES = {
    "manifest_damaged": "its manifest is not as it was written",
    "manifest_unknown_schema": "its manifest is of a schema that this version does not know",
    "signature_unknown": "there is no key to prove its manifest by",
    "signature_bad": "its manifest was signed with another key, or changed since",
    "backup_unfinished": "it was never finished",
    "backup_unverified": "it was never read back",
}


@dataclass(frozen=True)
class RestoreTarget:
    """What was read; None is absent, unless it says otherwise."""

    namespace: str
    name: str
    cluster_uid: str
    is_namespace_terminating: bool = False  # the namespace is being deleted
    statefulset: Object | None = None
    storage_class: Object | None = None
    quotas: tuple[Object, ...] = ()
    mover_secret_exists: bool | None = True  # the movers' Secret is there; None: it was not looked for
    snapshot_problem: str = ""  # what keeps the copy from being read, in words
    is_resuming: bool = False  # a restore is under way, and may have started only some members


@dataclass(frozen=True)
class RestoreOptions:
    """What the operator allows."""

    profile: Profile
    allow_other_cluster: bool = False
    accept_unsigned: bool = False
    is_quorum_recovery: bool = False  # nobody has typed the backup's id


def resolve_profile(paper: t.Mapping[str, t.Any], asked: str) -> Profile:
    """The server's generation: the backup's own unless the operator names one. One that this release does not
    know is refused as another than that which it takes for it.
    """
    cluster = paper.get("cluster")
    own = str(cluster["profile"]) if has_typed_keys(cluster, {"profile": str}) else ""
    named = own if asked == AUTO_PROFILE else asked
    found = PROFILES.get(named, PROFILES[DEFAULT_PROFILE])
    try:
        statefulset = manifest_objects.find_statefulset(paper)
        return apply_first_ordinal(found, statefulset) if statefulset else found
    except (AttributeError, KeyError, TypeError, ValueError):  # a damaged manifest is rejected later
        return found


def check_backup_profile(paper: t.Mapping[str, t.Any], wanted: Profile) -> list[Refused]:
    """Is the backup of another generation than the members that are to be?"""
    own = paper["cluster"]["profile"]
    if own == wanted.name:
        return []
    return [Refused("other_profile", f"it is of a server of generation {own}, wanted is {wanted.name}")]


def check_manifest_usable(backup: str, wrong: str, wish: RestoreOptions) -> list[Refused]:
    """What is wrong with the backup itself; nothing else of it can be believed then. :param wrong: its
    code.
    """
    if not wrong or (wrong == "signature_unknown" and wish.accept_unsigned):
        return []
    return [Refused(wrong, f"backup {backup}: {MANIFEST_PROBLEM_MESSAGES.get(wrong, wrong)}")]


def check_preconditions(
    paper: t.Mapping[str, t.Any], facts: RestoreTarget, wish: RestoreOptions
) -> list[Refused]:
    """Every reason against it; none is a go."""
    return [
        *_check_cluster_identity(paper, facts, wish),
        *_check_statefulset(paper, facts, wish),
        *_check_storage_class_and_quota(paper, facts),
        *_check_backup_readable(facts),
    ]


def _check_cluster_identity(
    paper: t.Mapping[str, t.Any], facts: RestoreTarget, wish: RestoreOptions
) -> t.Iterator[Refused]:
    """Raft's membership holds the members' DNS names: under others it would look for the old ones."""
    cluster = paper["cluster"]
    if facts.is_namespace_terminating:
        yield Refused(
            "namespace_terminating", f"namespace {facts.namespace} is being deleted", "wait until it is gone"
        )
    if (cluster["namespace"], cluster["name"]) != (facts.namespace, facts.name):
        text = (
            f"it is of {cluster['namespace']}/{cluster['name']}, whose names are in its raft membership, and"
            f" this is {facts.namespace}/{facts.name}"
        )
        yield Refused("other_names", text)
    if cluster["uid"] != facts.cluster_uid and not wish.allow_other_cluster:
        yield Refused(
            "other_cluster",
            f"it was made in another Kubernetes cluster ({cluster['uid'] or 'unknown'})",
        )
    if wish.is_quorum_recovery and manifests.SURVIVOR_KEY not in paper:
        yield Refused("survivor_foreign", f"backup {paper['id']} is no survivor's copy")
    yield from check_backup_profile(paper, wish.profile)


def _check_statefulset(
    paper: t.Mapping[str, t.Any], facts: RestoreTarget, wish: RestoreOptions
) -> t.Iterator[Refused]:
    sts = facts.statefulset
    cluster = paper["cluster"]
    if sts is None:
        if manifest_objects.find_statefulset(paper) is None:
            text = f"StatefulSet {facts.name} does not exist, and the manifest has none"
            yield Refused("set_missing", text)
        for wanted in paper["objects"]:
            yield from manifest_objects.check_for_added_privileges(wanted)
        return

    for contradiction in check_profile_matches(sts, cluster["profile"]):
        text = f"it is of a server of generation {cluster['profile']}; {contradiction}"
        yield Refused("other_profile", text)

    if get_annotation(sts, "fenced"):
        yield Refused("member_fenced", "a member is fenced, and the pod that does it reads its claim")

    spec = sts["spec"]
    replicas = spec.get("replicas", 1)
    first_members = len(manifests.read_layout(paper).start_first) if facts.is_resuming else 0
    if replicas not in (0, first_members, cluster["replicas"]) and not get_annotation(sts, "scaling"):
        text = f"the StatefulSet has {replicas} members, the backup knows {cluster['replicas']}"
        yield Refused("replicas_differ", text)
    if spec.get("persistentVolumeClaimRetentionPolicy", {}).get("whenScaled") == "Delete":
        text = "the StatefulSet deletes claims when it is scaled in, and a restore scales it to zero"
        hint = "set persistentVolumeClaimRetentionPolicy.whenScaled to Retain first"
        yield Refused("retention_delete", text, hint)
    if not spec.get("volumeClaimTemplates"):
        hint = "a set whose members have no claims has nothing to restore to"
        yield Refused("no_claim_template", "the StatefulSet has no claim template", hint)

    image = find_server_container(spec["template"]["spec"], wish.profile.container_name)["image"]
    yield from versions.check_version_change(wish.profile, [cluster["image"]], image, False, False)
    status = sts.get("status", {})
    if status.get("currentRevision") != status.get("updateRevision"):
        text = "an update is under way: it is not certain which revision the members would start with"
        yield Refused("revisions_differ", text)


def _check_storage_class_and_quota(paper: t.Mapping[str, t.Any], facts: RestoreTarget) -> t.Iterator[Refused]:
    sts = facts.statefulset or manifest_objects.find_statefulset(paper)
    if sts is None or not sts["spec"].get("volumeClaimTemplates"):
        return

    wanted = objects.build_pvc_settings(paper, sts, find_data_pvc_template(sts))
    name = wanted["class"]
    if name and facts.storage_class is None:
        hint = "make it with the role storage, or as it was"
        yield Refused("class_missing", f"StorageClass {name} does not exist", hint)

    _method, where = manifests.read_storage_location(paper)
    snapshot_driver = where.get("driver")
    if snapshot_driver and facts.storage_class:
        driver = facts.storage_class.get("provisioner", "")
        if driver in EBS_PROVISIONERS:
            driver = EBS_PROVISIONERS[0]
        if driver != snapshot_driver:
            text = f"the snapshot is {snapshot_driver}'s, and volumes of class {name} are made by {driver}"
            yield Refused("driver_differs", text)

    count = paper["cluster"]["replicas"]
    need = compute_pvc_quota_demand(name, wanted["size"], count)
    for short, _more in find_exceeded_quotas(facts.quotas, need):
        text = f"{short}, and a restore makes {count} claims of {wanted['size']} beside those that are there"
        yield Refused("quota_exceeded", text, "raise the quota for as long as the restore lasts")


def _check_backup_readable(facts: RestoreTarget) -> t.Iterator[Refused]:
    if facts.snapshot_problem:
        yield Refused("snapshot_gone", f"its snapshot cannot be used: {facts.snapshot_problem}")
    if facts.mover_secret_exists is False:
        yield Refused(
            "secret_missing",
            "the Secret with the repository's password does not exist",
        )


def list_lost_log_entries(paper: t.Mapping[str, t.Any], newest: t.Mapping[str, int]) -> list[Object]:
    """For every raft group the log entries that are in the cluster and not in the copy; the last is None
    where nobody tells it.
    """
    opened = paper.get("opened") or {}
    found = []
    for group, fence in sorted(paper["fence"].items()):
        end = opened.get(group, {}).get("last_log")
        if end is None:
            end = fence
        if manifests.has_all_volumes(paper):
            end = max(fence, paper["layout"]["longest"][group][0])

        last = newest.get(group)
        entries = None if last is None else max(0, last - end)
        found.append({"group": group, "first": end + 1, "last": last, "entries": entries})
    return found


def format_lost_log_entries(row: t.Mapping[str, t.Any]) -> str:
    """One group's loss in words."""
    if row["entries"] is None:
        return (
            f"{row['group']}: every entry from {row['first']} on; how many is unknown, since no member tells"
            " its newest"
        )
    if not row["entries"]:
        return f"{row['group']}: nothing; no member tells an entry after {row['first'] - 1}"
    return f"{row['group']}: entries {row['first']} to {row['last']} ({row['entries']})"


VERIFICATION_LEVEL_DESCRIPTIONS = {
    1: "every file was read back",
    2: "the server opened it",
    3: "a cluster was restored from it",
}


def format_restore_plan(
    paper: t.Mapping[str, t.Any],
    journal: Journal,
    made: t.Sequence[str],
    lost: t.Sequence[Object],
    unfinished: str,
    about_messages: t.Sequence[str] = (),
) -> list[str]:
    """The whole of it, for people. :param made: kind/name of what is made again. :param unfinished: how far a
    run before this one is.
    """
    copied = format_member_list([volume["source"]["ordinal"] for volume in manifests.list_volumes(paper)])
    where = f"{journal.namespace}/{journal.name}"
    worth = VERIFICATION_LEVEL_DESCRIPTIONS.get(paper["level"], "unproven")
    head = (
        f"restore of {where} from backup {paper['id']}: {paper['method']}, grade {paper['grade']}, of"
        f" {paper['created']}, {copied}; {worth}"
    )

    lines = [head]
    if unfinished:
        lines.append(f"  goes on with a restore that was begun at {journal.began}: {unfinished}")
    lines += [f"  lost: {format_lost_log_entries(row)}" for row in lost]
    lines += [f"  {line}" for line in about_messages]
    if not manifests.read_record_digest(paper):
        lines.append(f"  {verify.CONTENT_NOT_RECORDED_MESSAGE}")

    for ordinal in journal.ordinals:
        old = journal.old.get(ordinal)
        before = f"volume {old.volume} is kept untouched" if old and old.volume else "has no volume now"
        after = f"a new one of {journal.like['size']} takes its place"
        if manifests.has_all_volumes(paper):
            after += f", with the copy of member {manifests.find_volume_for_member(paper, ordinal)['source']['ordinal']}"
        lines.append(f"  {journal.member_pvc_name(ordinal)}: {before}; {after}")

    described = manifest_objects.index_by_kind_and_name(paper)
    for what in made:
        runs = (
            manifest_objects.list_container_images(described[what]) if what.startswith("StatefulSet/") else []
        )
        line = f"  {what}: made again"
        if runs:
            line += f"; its pods run {', '.join(runs)}"
        lines.append(line)

    lines.append(f"  until clients are let in again it can be undone; then {where} goes on from the backup")
    return lines


def format_rollback_plan(look: RestoreState, journal: Journal) -> list[str]:
    """The way back, for people: what every claim gets, and what goes."""
    where = f"{journal.namespace}/{journal.name}"
    lines = [f"undo the restore of {where} from backup {journal.backup}: {describe_restore_stage(journal)}"]
    for ordinal, old in sorted(journal.old.items()):
        if old.volume:
            lines.append(f"  {journal.member_pvc_name(ordinal)}: volume {old.volume} again")

    lines += [
        f"  volume {volume}: deleted, it has a copy of the backup"
        for volume in sorted(look.disposable_volumes)
    ]
    unknown = {volume for volume in journal.new.values() if volume in look.volumes} - look.disposable_volumes
    for volume in sorted(unknown):
        lines.append(f"  volume {volume}: stays, nothing but the journal says that it has a copy")
    return lines


def format_confirmation_prompt(journal: Journal) -> str:
    """What has to be typed."""
    return (
        f"to do it, type confirm_name={journal.name} and confirm_id={journal.backup} (playbook: pc_confirm"
        " and pc_confirm_backup)"
    )


def describe_restore_stage(journal: Journal) -> str:
    """How far a restore is, in a few words."""
    if journal.ended:
        return journal.ended
    if journal.opened:
        return "clients are being let in"
    if journal.back:
        return "it is being undone"
    if journal.stopped:
        return "the old members are being stopped, and their claims exchanged"
    if journal.new:
        return f"{len(journal.new)} of {journal.replicas} volumes have the copy"
    return "nothing has been stopped yet"


def format_progress_update(told: str, look: RestoreState, action: model.Action) -> tuple[str, str]:
    """The line to say of an action, and what has been said after it; a wait is said once for each reason."""
    if not isinstance(action, (Wait, Hold)):
        return _describe_action(look, action), type(action).__name__

    first = action.reasons[0]
    quiet = False
    word = "holds"
    if isinstance(action, Wait):
        quiet = "restore" in get_rule(first.code).silent_in_operations
        word = "waits"
    saying = f"{word} {first.code}"
    if quiet or told == saying:
        return "", saying
    return f"{word}: {first.code}: {first.message}", saying


def _describe_action(look: RestoreState, action: model.Action) -> str:
    journal = look.journal
    name = journal.name if journal else ""
    words: dict[type, t.Callable[[t.Any], str]] = {
        model.WriteJournal: lambda a: (
            "noted what is there, before anything is changed" if journal is None or journal.ended else ""
        ),
        model.RetainVolume: lambda a: f"volume {a.volume} stays, whatever becomes of its claim",
        model.Copy: lambda a: f"the copy comes to {len(a.ordinals)} new volumes; nothing is stopped for it",
        model.IsolateClients: lambda a: "clients are kept away: only the members reach each other",
        model.Scale: lambda a: f"{name} to {a.replicas} members" if a.replicas else f"{name} stops",
        model.Remove: lambda a: (
            f"{a.pvc}: the claim goes, its volume stays" if not a.pvc.startswith(f"{name}-b-") else ""
        ),
        model.CreateClaim: lambda a: (
            f"{journal.member_pvc_name(a.ordinal) if journal else ''}: bound to {a.volume}"
        ),
        model.CreateObject: lambda a: f"{a.kind_and_name} made again",
        model.RecordRollback: lambda a: "it is undone: every claim gets the volume that it had",
        model.RecordAdmission: lambda a: (
            "every member is what the manifest says, and took a new write: clients are let in"
        ),
    }
    found = words.get(type(action))

    return found(action) if found else ""


def list_retained_volumes(journal: Journal, there: t.Container[str]) -> list[Object]:
    """The volumes of before, with the command that removes each with its data."""
    found = []
    for ordinal, old in sorted(journal.old.items()):
        if old.volume in there:
            row = {"ordinal": ordinal, "claim": journal.member_pvc_name(ordinal), "volume": old.volume}
            found.append({**row, "remove": format_delete_pv_command(old.volume)})
    return found
