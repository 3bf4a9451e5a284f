# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists the revisions of a StatefulSet with their changes and members, and chooses a rollback target."""

from __future__ import annotations

import typing as t
from collections.abc import Container, Iterable

from ..base.aliases import Object
from ..base.errors import BadInput, Refused
from ..k8s.objects import get_owner_uids
from ..server.profiles import Profile
from ..server.versions import parse_image_tag
from . import views
from .health import report
from .model import Reason
from .names import FINISHED_ANNOTATION, STAGED_ANNOTATION, get_annotation

AGENT_CODE_FIELDS = ("initContainers.agent.command", "initContainers.agent.env.AGENT_")
MAX_SHOWN_VALUE_CHARS = 60  # a diff shows longer values as "..."


def has_unfinished_rollout(statefulset: Object) -> bool:
    """Return whether an upgrade or a rollback has written its pod template but has not finished.

    Once a rollout has finished, a later run that pauses or stops does not make it unfinished again.
    """
    annotations = views.read_statefulset_annotations(statefulset)
    staged = annotations.get(STAGED_ANNOTATION)
    return (
        bool(staged)
        and annotations.get(FINISHED_ANNOTATION) != staged
        and get_annotation(statefulset, "state") != "done"
    )


def check_unfinished_rollout(statefulset: Object, profile: Profile) -> list[Reason]:
    """Return a warning while an upgrade or a rollback is unfinished, such as after a canary."""
    if not has_unfinished_rollout(statefulset):
        return []
    updated = statefulset.get("status", {}).get("updatedReplicas", 0)
    text = (
        f"An update is unfinished: {updated} of {statefulset['spec'].get('replicas', 1)} members run the"
        f" latest pod template, which has image {profile.find_template_container(statefulset)['image']}."
    )
    return [Reason("revisions_differ", text)]


def get_update_partition(statefulset: Object) -> int:
    """Return the rolling update's partition: how many members, from the lowest ordinal, are not updated."""
    strategy = statefulset["spec"].get("updateStrategy") or {}
    rolling_update = strategy.get("rollingUpdate") or {}
    return int(rolling_update.get("partition") or 0)


def list_owned_revisions(revisions: Iterable[Object], statefulset: Object) -> list[Object]:
    """Return the ControllerRevisions that the StatefulSet owns, newest first."""
    uid = statefulset["metadata"]["uid"]
    owned = [revision for revision in revisions if uid in get_owner_uids(revision)]
    return sorted(owned, key=lambda revision: int(revision.get("revision", 0)), reverse=True)


def get_revision_template(controller_revision: Object) -> Object:
    """Return the pod template that is stored in a ControllerRevision."""
    return {
        key: value
        for key, value in controller_revision["data"]["spec"]["template"].items()
        if key != "$patch"
    }


def index_revision_templates(revisions: Iterable[Object], statefulset: Object) -> dict[str, Object]:
    """Return the pod templates of the StatefulSet's revisions, by revision name."""
    owned = list_owned_revisions(revisions, statefulset)
    return {each["metadata"]["name"]: get_revision_template(each) for each in owned}


def drop_empty_fields(tree: t.Any, empty_values: Container[t.Any]) -> t.Any:
    """Return a copy of nested data without the fields that have one of these values.

    This makes pod templates comparable, because a serializer may omit empty fields.
    """
    if isinstance(tree, list):
        return [drop_empty_fields(item, empty_values) for item in tree]
    if not isinstance(tree, dict):
        return tree
    cleaned = {key: drop_empty_fields(value, empty_values) for key, value in tree.items()}
    return {key: value for key, value in cleaned.items() if value not in empty_values}


def find_previous_revision(revisions: Iterable[Object], statefulset: Object) -> Object | None:
    """Return the revision that a rollback returns to by default, or None if there is no other revision.

    The candidates, in order of preference:

    1. The revision that the last upgrade saved in an annotation before it changed the pod template.
    2. The StatefulSet's current revision.
    3. The newest other revision.

    The StatefulSet's update revision is never chosen.
    """
    candidates = {
        revision["metadata"]["name"]: revision for revision in list_owned_revisions(revisions, statefulset)
    }
    candidates.pop(_get_status_field(statefulset, "updateRevision"), None)

    # The revision that an upgrade recorded is outdated if someone else has changed the template since.
    is_record_current = not get_annotation(statefulset, "staged") or views.is_template_from_last_rollout(
        statefulset
    )
    recorded = (
        get_annotation(statefulset, "previous")
        if is_record_current or has_unfinished_rollout(statefulset)
        else ""
    )
    current = _get_status_field(statefulset, "currentRevision")
    for name in (recorded, current, *candidates):
        if name in candidates:
            return candidates[name]
    return None


def choose_rollback_revision(
    revisions: Iterable[Object], statefulset: Object, requested: str | None
) -> Object:
    """Return the ControllerRevision to roll back to.

    That is the requested revision, if any. Otherwise it is the target of an unfinished rollback, or else the
    previous revision.

    :param revisions: the ControllerRevisions that the StatefulSet owns.
    :raises BadInput: no revision has the requested name.
    :raises Refused: there is no revision to roll back to.
    """
    by_name = {revision["metadata"]["name"]: revision for revision in revisions}
    if requested and requested not in by_name:
        hint = f"Set ``pc_revision`` to one of these revisions: {', '.join(by_name)}."
        raise BadInput(
            "revision", requested, "the StatefulSet has no such revision.", hint, "revision_missing"
        )
    target = by_name.get(requested or get_annotation(statefulset, "returning")) or find_previous_revision(
        by_name.values(), statefulset
    )
    if target is None:
        text = f"Cannot roll back StatefulSet {statefulset['metadata']['name']}: it has no earlier revision."
        raise Refused("revision_missing", text, "Run the ``history`` playbook to list the revisions.")
    return target


def build_history_result(
    statefulset: Object, pods: list[Object], revisions: list[Object], profile: Profile, now: float
) -> Object:
    """Return the result of the ``pc_history`` module."""
    owned = list_owned_revisions(revisions, statefulset)
    members = _build_member_rows(statefulset, pods, profile, now)
    previous = find_previous_revision(owned, statefulset)

    rows = []
    for revision, predecessor in zip(owned, [*owned[1:], None]):
        rows.append(_build_revision_row(revision, predecessor, statefulset, members, profile, now))
    result: Object = {
        "revisions": rows,
        "members": members,
        "partition": get_update_partition(statefulset),
        "state": get_annotation(statefulset, "state"),
        "reason": get_annotation(statefulset, "reason"),
        "paused": get_annotation(statefulset, "paused") == "true",
        "previous": previous["metadata"]["name"] if previous else "",
    }
    state_lines = _format_operation_state(result) or [
        "No operation is in progress, and none has stopped midway."
    ]
    return {**result, "table": format_history_table(result), "summary": state_lines[-1]}


def _build_member_rows(statefulset: Object, pods: list[Object], profile: Profile, now: float) -> list[Object]:
    owned_pods = views.find_owned_pods(pods, statefulset)
    rows = []
    for ordinal in views.list_desired_ordinals(views.parse_statefulset(statefulset, profile)):
        pod = views.parse_pod(owned_pods[ordinal], profile.container_name) if ordinal in owned_pods else None
        rows.append(
            {
                "ordinal": ordinal,
                "name": f"{statefulset['metadata']['name']}-{ordinal}",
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
    predecessor: Object | None,
    statefulset: Object,
    members: list[Object],
    profile: Profile,
    now: float,
) -> Object:
    name = revision["metadata"]["name"]
    created_at = str(revision["metadata"].get("creationTimestamp", ""))
    template = get_revision_template(revision)
    image = profile.find_container(template["spec"])["image"]
    is_current = _get_status_field(statefulset, "currentRevision") == name
    is_target = _get_status_field(statefulset, "updateRevision") == name
    return {
        "name": name,
        "number": int(revision.get("revision", 0)),
        "image": image,
        "version": parse_image_tag(image),
        "config_map": _find_config_map_name(template, profile),
        "created": created_at,
        "age": report.format_age(created_at, now),
        "change": diff_pod_templates(get_revision_template(predecessor), template, profile)
        if predecessor
        else [],
        "current": is_current,
        "target": is_target,
        "staged": is_target and not is_current and get_update_partition(statefulset) > 0,
        "members": [member["ordinal"] for member in members if member["revision"] == name],
    }


def diff_pod_templates(old: Object, new: Object, profile: Profile) -> list[str]:
    """Return one line per field that differs between two pod templates. Environment values are hidden."""
    old_fields, new_fields = _flatten_fields(old, ""), _flatten_fields(new, "")
    container_prefix = f"containers.{profile.container_name}."
    lines = []
    for path in sorted(old_fields.keys() | new_fields.keys()):
        before, after = old_fields.get(path), new_fields.get(path)
        if before == after:
            continue
        label = path.removeprefix("spec.").replace(container_prefix, "", 1)
        change = f"{label}: {_format_field_value(path, before)} -> {_format_field_value(path, after)}"
        lines.append("the agent's code" if label.startswith(AGENT_CODE_FIELDS) else change)

    return list(dict.fromkeys(lines))


def _flatten_fields(value: t.Any, path: str) -> dict[str, t.Any]:
    """Return every leaf value by its dotted path.

    List items that have a name are keyed by that name, so that inserting an item is a single difference.
    """
    if isinstance(value, list):
        value = _index_by_name(value)
    if not isinstance(value, dict):
        return {path: value}
    if path.endswith(".env"):
        return {f"{path}.{name}": variable for name, variable in value.items()}

    leaves: dict[str, t.Any] = {}
    for key, child in value.items():
        leaves |= _flatten_fields(child, f"{path}.{key}".lstrip("."))
    return leaves


def _index_by_name(items: list[t.Any]) -> list[t.Any] | dict[str, t.Any]:
    """Return the items keyed by their ``name``, or the unchanged list if names are missing or not unique."""
    by_name: dict[str, t.Any] = {}
    for item in items:
        if not isinstance(item, dict) or "name" not in item:
            return items
        other_fields = {key: value for key, value in item.items() if key != "name"}
        by_name[item["name"]] = other_fields or True

    has_unique_names = len(by_name) == len(items)
    return by_name if items and has_unique_names else items


def _format_field_value(path: str, value: t.Any) -> str:
    if value is None:
        return "none"
    is_env_var = ".env." in path
    if is_env_var or isinstance(value, dict) or len(str(value)) > MAX_SHOWN_VALUE_CHARS:
        return "..."
    return str(value)


def _find_config_map_name(template: Object, profile: Profile) -> str:
    """Return the name of the ConfigMap mounted at the server's config directory, or an empty string."""
    mounts = profile.find_container(template["spec"]).get("volumeMounts", [])
    volume_names = {mount["name"] for mount in mounts if mount.get("mountPath") == profile.config_dir}
    for volume in template["spec"].get("volumes", []):
        if volume["name"] in volume_names and "configMap" in volume:
            return str(volume["configMap"].get("name", ""))
    return ""


def _get_status_field(statefulset: Object, field: str) -> str:
    return str(statefulset.get("status", {}).get(field, ""))


def format_history_table(result: Object) -> list[str]:
    """Return the lines of the history output: a member table, a revision table and the operation state."""
    member_rows = [("NAME", "READY", "AGE", "VERSION", "REVISION", "PHASE")]
    member_rows += [
        (
            member["name"],
            "yes" if member["ready"] else "no",
            member["age"] or "-",
            member["version"] or "-",
            member["revision"] or "-",
            member["phase"],
        )
        for member in result["members"]
    ]
    revision_rows = [("REVISION", "NAME", "AGE", "VERSION", "CONFIG", "MEMBERS", "STATE", "CHANGE")]
    revision_rows += [
        (
            str(revision["number"]),
            revision["name"],
            revision["age"],
            revision["version"] or "-",
            revision["config_map"] or "-",
            ",".join(map(str, revision["members"])) or "-",
            _format_revision_state(revision, result["previous"]),
            "; ".join(revision["change"]) or "-",
        )
        for revision in result["revisions"]
    ]
    return [
        *report.align_columns(member_rows),
        "",
        *report.align_columns(revision_rows),
        *_format_operation_state(result),
    ]


def _format_revision_state(row: Object, previous_name: str) -> str:
    states = [state for state in ("current", "target", "staged") if row[state]]
    if row["name"] == previous_name:
        states.append("previous")
    return "+".join(states) or "-"


def _format_operation_state(result: Object) -> list[str]:
    parts = []
    if result["state"]:
        parts.append(f"state {result['state']}")
    if result["reason"]:
        parts.append(f"reason {result['reason']}")
    if result["paused"]:
        parts.append("paused")
    if result["partition"]:
        parts.append(f"partition {result['partition']}")
    return ["", ", ".join(parts)] if parts else []
