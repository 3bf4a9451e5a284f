# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The revisions of a StatefulSet: what each changed, which members run it, and which one came before."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..errors import BadInput, Refused
from ..k8s.objects import get_owner_uids
from ..server.profiles import Profile, find_server_container
from ..server.versions import parse_image_tag
from . import report, views
from .names import FINISHED_ANNOTATION, STAGED_ANNOTATION, get_annotation

MAX_SHOWN_VALUE_CHARS = 60  # a value longer than this is not told, only that it differs


def has_unfinished_rollout(set_object: Object) -> bool:
    """Is there an update, or a way back, that has not come to its end? A pause or a hold of a later run
    leaves a finished one finished.
    """
    annotations = views.read_statefulset_annotations(set_object)
    staged = annotations.get(STAGED_ANNOTATION)
    return (
        bool(staged)
        and annotations.get(FINISHED_ANNOTATION) != staged
        and get_annotation(set_object, "state") != "done"
    )


def get_partition(set_object: Object) -> int:
    """How many members, counted from the first, keep their revision."""
    strategy = set_object["spec"].get("updateStrategy") or {}
    rolling = strategy.get("rollingUpdate") or {}
    return int(rolling.get("partition") or 0)


def list_owned_revisions(revisions: t.Iterable[Object], set_object: Object) -> list[Object]:
    """The set's own ControllerRevisions, known by its UID, the newest first."""
    uid = set_object["metadata"]["uid"]
    mine = [revision for revision in revisions if uid in get_owner_uids(revision)]
    return sorted(mine, key=lambda r: int(r.get("revision", 0)), reverse=True)


def get_revision_template(controller_revision: Object) -> Object:
    """The pod template that a revision stands for."""
    return {
        key: value
        for key, value in controller_revision["data"]["spec"]["template"].items()
        if key != "$patch"
    }


def drop_fields_with_values(tree: t.Any, nothing: t.Container[t.Any]) -> t.Any:
    """A template, or a part of one, without fields of these values: who writes it down may leave them out."""
    if isinstance(tree, list):
        return [drop_fields_with_values(each, nothing) for each in tree]
    if not isinstance(tree, dict):
        return tree
    found = {key: drop_fields_with_values(value, nothing) for key, value in tree.items()}
    return {key: value for key, value in found.items() if value not in nothing}


def find_previous_revision(revisions: t.Iterable[Object], set_object: Object) -> Object | None:
    """The revision to go back to: the one noted when the update was staged, else the set's current one, else
    the newest of the others.

    Never the one that the set's own template says.
    """
    others = {r["metadata"]["name"]: r for r in list_owned_revisions(revisions, set_object)}
    others.pop(_get_status_field(set_object, "updateRevision"), None)

    # What an update has noted says nothing of a template that somebody has put there since.
    ours = not get_annotation(set_object, "staged") or views.is_template_staged(set_object)
    noted = get_annotation(set_object, "previous") if ours or has_unfinished_rollout(set_object) else ""
    current = _get_status_field(set_object, "currentRevision")
    for name in (noted, current, *others):
        if name in others:
            return others[name]
    return None


def choose_rollback_revision(revisions: t.Iterable[Object], set_object: Object, wanted: str | None) -> Object:
    """The revision by name; else the one that an unfinished way back is already on; else the one before.

    :param revisions: the set's own. :raises BadInput: there is none of that name. :raises Refused: there is
        none to go back to.
    """
    names = {r["metadata"]["name"]: r for r in revisions}
    if wanted and wanted not in names:
        hint = f"there are: {', '.join(names)} (``pc_revision``)"
        raise BadInput("revision", wanted, "is no revision of this set", hint, "revision_missing")
    found = names.get(wanted or get_annotation(set_object, "returning")) or find_previous_revision(
        names.values(), set_object
    )
    if found is None:
        text = "there is no earlier revision to go back to"
        raise Refused("revision_missing", text, "``history`` lists what there is")
    return found


def build_history_result(
    set_object: Object, pods: list[Object], revisions: list[Object], profile: Profile, now: float
) -> Object:
    """The return value of ``pc_history``."""
    mine = list_owned_revisions(revisions, set_object)
    members = _build_member_rows(set_object, pods, profile, now)
    before = find_previous_revision(mine, set_object)

    rows = []
    for revision, older in zip(mine, [*mine[1:], None]):
        rows.append(_build_revision_row(revision, older, set_object, members, profile, now))
    facts: Object = {
        "revisions": rows,
        "members": members,
        "partition": get_partition(set_object),
        "state": get_annotation(set_object, "state"),
        "reason": get_annotation(set_object, "reason"),
        "paused": get_annotation(set_object, "paused") == "true",
        "previous": before["metadata"]["name"] if before else "",
    }
    standing = _format_operation_state(facts) or ["no operation is under way or held"]
    return {**facts, "table": format_history_table(facts), "summary": standing[-1]}


def _build_member_rows(set_object: Object, pods: list[Object], profile: Profile, now: float) -> list[Object]:
    found = views.find_owned_pods(pods, set_object)
    rows = []
    for ordinal in views.list_desired_ordinals(views.parse_statefulset(set_object, profile)):
        pod = views.parse_pod(found[ordinal], profile.container_name) if ordinal in found else None
        rows.append(
            {
                "ordinal": ordinal,
                "name": f"{set_object['metadata']['name']}-{ordinal}",
                "ready": bool(pod and pod.ready),
                "age": report.format_age(pod.created_at, now) if pod else "",
                "version": parse_image_tag(pod.image) if pod else "",
                "revision": pod.revision if pod else "",
                "phase": "Missing" if pod is None else "Terminating" if pod.terminating else pod.phase,
            }
        )
    return rows


def _build_revision_row(
    revision: Object,
    older: Object | None,
    set_object: Object,
    members: list[Object],
    profile: Profile,
    now: float,
) -> Object:
    name = revision["metadata"]["name"]
    created = str(revision["metadata"].get("creationTimestamp", ""))
    template = get_revision_template(revision)
    image = _get_member_container(template, profile)["image"]
    current = _get_status_field(set_object, "currentRevision") == name
    target = _get_status_field(set_object, "updateRevision") == name
    return {
        "name": name,
        "number": int(revision.get("revision", 0)),
        "image": image,
        "version": parse_image_tag(image),
        "config_map": _find_config_map_name(template, profile),
        "created": created,
        "age": report.format_age(created, now),
        "change": diff_pod_templates(get_revision_template(older), template, profile) if older else [],
        "current": current,
        "target": target,
        "staged": target and not current and get_partition(set_object) > 0,
        "members": [m["ordinal"] for m in members if m["revision"] == name],
    }


def diff_pod_templates(old: Object, new: Object, profile: Profile) -> list[str]:
    """Where two pod templates differ, a short line a field; values of environment variables are never
    told.
    """
    was, now = _flatten_fields(old, ""), _flatten_fields(new, "")
    server = f"containers.{profile.container_name}."
    lines = []
    for path in sorted(was.keys() | now.keys()):
        before, after = was.get(path), now.get(path)
        if before == after:
            continue
        short = path.removeprefix("spec.").replace(server, "", 1)
        lines.append(f"{short}: {_format_field_value(path, before)} -> {_format_field_value(path, after)}")

    return lines


def _flatten_fields(value: t.Any, path: str) -> dict[str, t.Any]:
    """Every field by its path; lists of named things by their names, so that an insertion is one
    difference.
    """
    if isinstance(value, list):
        value = _index_by_name(value)
    if not isinstance(value, dict):
        return {path: value}
    if path.endswith(".env"):
        return {f"{path}.{name}": variable for name, variable in value.items()}

    leaves: dict[str, t.Any] = {}
    for key, inner in value.items():
        leaves |= _flatten_fields(inner, f"{path}.{key}".lstrip("."))
    return leaves


def _index_by_name(items: list[t.Any]) -> list[t.Any] | dict[str, t.Any]:
    """Each item without its name, under its name; the list itself where names are missing or not unique."""
    named: dict[str, t.Any] = {}
    for item in items:
        if not isinstance(item, dict) or "name" not in item:
            return items
        rest = {key: value for key, value in item.items() if key != "name"}
        named[item["name"]] = rest or True

    unique = len(named) == len(items)
    return named if items and unique else items


def _format_field_value(path: str, value: t.Any) -> str:
    if value is None:
        return "none"
    variable = ".env." in path
    if variable or isinstance(value, dict) or len(str(value)) > MAX_SHOWN_VALUE_CHARS:
        return "..."
    return str(value)


def _get_member_container(template: Object, profile: Profile) -> Object:
    return find_server_container(template["spec"], profile.container_name)


def _find_config_map_name(template: Object, profile: Profile) -> str:
    """The ConfigMap that is mounted where the server reads its configuration."""
    mounts = _get_member_container(template, profile).get("volumeMounts", [])
    names = {mount["name"] for mount in mounts if mount.get("mountPath") == profile.config_dir}
    for volume in template["spec"].get("volumes", []):
        if volume["name"] in names and "configMap" in volume:
            return str(volume["configMap"].get("name", ""))
    return ""


def _get_status_field(set_object: Object, field: str) -> str:
    return str(set_object.get("status", {}).get(field, ""))


def format_history_table(facts: Object) -> list[str]:
    """Members, then revisions, then where an operation stands; rows that line up."""
    members = [("NAME", "READY", "AGE", "VERSION", "REVISION", "PHASE")]
    members += [
        (
            m["name"],
            "yes" if m["ready"] else "no",
            m["age"] or "-",
            m["version"] or "-",
            m["revision"] or "-",
            m["phase"],
        )
        for m in facts["members"]
    ]
    revisions = [("REVISION", "NAME", "AGE", "VERSION", "CONFIG", "MEMBERS", "STATE", "CHANGE")]
    revisions += [
        (
            str(r["number"]),
            r["name"],
            r["age"],
            r["version"] or "-",
            r["config_map"] or "-",
            ",".join(map(str, r["members"])) or "-",
            _format_revision_state(r, facts["previous"]),
            "; ".join(r["change"]) or "-",
        )
        for r in facts["revisions"]
    ]
    return [
        *report.align_columns(members),
        "",
        *report.align_columns(revisions),
        *_format_operation_state(facts),
    ]


def _format_revision_state(row: Object, before: str) -> str:
    said = [word for word in ("current", "target", "staged") if row[word]]
    if row["name"] == before:
        said.append("previous")
    return "+".join(said) or "-"


def _format_operation_state(facts: Object) -> list[str]:
    said = []
    if facts["state"]:
        said.append(f"state {facts['state']}")
    if facts["reason"]:
        said.append(f"reason {facts['reason']}")
    if facts["paused"]:
        said.append("paused")
    if facts["partition"]:
        said.append(f"partition {facts['partition']}")
    return ["", ", ".join(said)] if said else []
