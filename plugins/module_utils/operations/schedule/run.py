# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The implementation of ``pc_schedule``: checks every change with a dry run, and then applies the changes."""

from __future__ import annotations

import os
import pathlib
import typing as t
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from ...backups.methods import DEFAULT_METHOD
from ...backups.outside_copies import list_save_commands
from ...backups.store import BackupStore
from ...base.aliases import Object
from ...base.errors import BadInput, Forbidden, InvalidObject, Refused
from ...base.untrusted import read_record
from ...cluster import names, schedule_names
from ...cluster.broker import broker_names
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.health.custom_checks import CustomChecks
from ...cluster.model import Reason
from ...cluster.object_defaults import OBJECT_DEFAULTS_SPEC
from ...cluster.scrapers import choose_scrapers
from ...copies.mover_options import get_default_secret_name
from ...engine.context import ModuleContext
from ...engine.operation import Operation, Plan, run_operation
from ...engine.schedules import is_suspended_by_destroy, set_suspended
from ...k8s.client import Kube, require_statefulset
from ...k8s.objects import get_owner_uids, get_true_condition_types, strip_server_fields
from ...k8s.option_validation import validate_pinned_image
from ...k8s.pod_references import find_configmap_and_secret_references
from ...k8s.security import DEFAULT_RUN_AS_USER, get_openshift_project_uid
from ...records.names import list_possible_broker_names
from ...render.redacted_diff import build_diff
from . import admission, cluster_rights, collection_parts, cron, options, render
from .backup_checks import check_backup_settings

# In the order of deletion. The ServiceAccount follows its Roles, because it records the drill's namespace.
# The admission policy is deleted after all of these.
KINDS = (
    *("CronJob", "ConfigMap", "Deployment", "Service", "NetworkPolicy"),
    *("ClusterRoleBinding", "ClusterRole", "RoleBinding", "Role", "ServiceAccount"),
)
SHOWN_RUNS = 3
ObjectKey = tuple[str, str, str]  # kind, namespace and name


def apply_schedules(ctx: ModuleContext) -> dict[str, t.Any]:
    """Make the cluster's CronJobs match the option ``schedules``, and return the module's result."""
    if ctx.options.schedules is None:
        cronjobs = _list_own_objects(ctx, "CronJob", ctx.namespace)
        result = _build_result(ctx, cronjobs, [], [])
        return {**result, "summary": f"{result['summary']} To change the schedules, set pc_schedules."}

    return run_operation(Schedule(ctx))


class Schedule(Operation):
    """Writes the CronJobs and what they need. That changes no member, so it needs no Lease."""

    name = "schedule"
    uses_lease = False

    def plan(self) -> Plan:
        """Compare the desired objects with the stored objects, by server-side dry runs."""
        ctx = self.ctx
        self._schedules = options.parse_schedules(ctx.options.schedules or {})
        warnings: list[Reason] = []
        spec = _build_spec(ctx, self._schedules, warnings) if self._schedules else None
        desired = render.build_objects(spec) if spec else []
        existing = _find_existing_objects(ctx)
        damaged = _find_damaged_configmaps(ctx, desired, existing)
        # The CronJobs are checked first, because a mistake is most likely to be in them.
        planned = {
            _get_key(obj): obj if _get_key(obj) in damaged else _plan_change(ctx.kube, obj, existing)
            for obj in reversed(desired)
        }
        changes = {key: obj for key, obj in reversed(planned.items()) if obj}
        self._to_apply = [obj for obj in desired if _get_key(obj) in changes]
        desired_keys = set(map(_get_key, desired))
        unwanted = [obj for key, obj in existing.items() if key not in desired_keys]
        self._to_delete = [*damaged.values(), *(obj for obj in unwanted if obj["kind"] != "ConfigMap")]
        self._blocked_jobs = _find_blocked_jobs(ctx, [obj for key, obj in existing.items() if key in changes])
        self._old_configmaps = self._select_unused([obj for obj in unwanted if obj["kind"] == "ConfigMap"])

        kept = {key: obj for key, obj in existing.items() if key[0] == "CronJob" and key in desired_keys}
        self._resumed = list(filter(is_suspended_by_destroy, kept.values()))
        suspended = {
            key for key, obj in kept.items() if obj["spec"].get("suspend") and obj not in self._resumed
        }
        cronjobs = [
            {**obj, "spec": {**obj["spec"], "suspend": _get_key(obj) in suspended}}
            for obj in desired
            if obj["kind"] == "CronJob"
        ]
        applied = self._to_apply + [each for each in self._resumed if _get_key(each) not in changes]
        deleted = [*self._to_delete, *self._old_configmaps]
        self.result = _build_result(ctx, cronjobs, applied, [*deleted, *self._blocked_jobs])
        self.result["diff"] = [_build_diff(existing.get(key), obj) for key, obj in changes.items()]
        self.result["diff"] += [{**_build_diff(obj, obj), "after": ""} for obj in deleted]
        if spec and "backup" in spec.schedules:
            self.result |= _describe_first_backup(ctx, spec)
        self.result["warnings"] += [f"{each.code}: {each.message}" for each in dict.fromkeys(warnings)]
        return Plan(self.result["changed"], {})

    def _select_unused(self, configmaps: list[Object]) -> list[Object]:
        """Return the ConfigMaps that no unfinished Job needs. The replacement of an evicted pod would."""
        if not configmaps or not self._schedules:
            return configmaps
        blocked = set(map(_get_key, self._blocked_jobs))
        in_use = {
            name
            for job in _list_own_objects(self.ctx, "Job", self.ctx.namespace)
            if _get_key(job) not in blocked and not get_true_condition_types(job) & {"Complete", "Failed"}
            for name in collection_parts.list_mounted_configmaps(job)
        }
        return [obj for obj in configmaps if obj["metadata"]["name"] not in in_use]

    def check(self) -> None:
        """Send the deletions as dry runs."""
        for obj in (*self._to_delete, *self._blocked_jobs, *self._old_configmaps):
            self.ctx.kube.delete(obj, dry_run=True)

    def act(self) -> Object:
        """Delete and apply the objects, and resume the CronJobs that ``destroy`` has suspended."""
        ctx, self.changed = self.ctx, True
        for obj in self._to_delete:
            ctx.kube.delete(obj)
        _apply_policy_first(ctx, self._to_apply, render.needs_admission_policy(self._schedules))
        # A Job may have started from an old CronJob since the plan was made.
        for obj in (*self._blocked_jobs, *self._select_unused(self._old_configmaps)):
            ctx.kube.delete(obj)
        for cronjob in self._resumed:  # last, because a missed run starts at once
            set_suspended(ctx, cronjob, is_suspended=False)
        return self.result


def _apply_policy_first(ctx: ModuleContext, objects: Sequence[Object], needs_policy: bool) -> None:
    """Apply the objects, but grant no permission before the admission policy is in force."""
    others = [obj for obj in objects if obj["kind"] not in admission.KINDS]
    for obj in objects:
        if obj["kind"] in admission.KINDS:
            ctx.kube.apply(obj, force=True)
    if needs_policy and objects:  # a killed run may have created the policy just now
        cluster_rights.wait_until_policy_is_enforced(ctx)
    for obj in others:
        ctx.kube.apply(obj, force=True)


def _build_spec(
    ctx: ModuleContext, schedules: Mapping[str, str], warnings: list[Reason]
) -> render.ScheduleSpec:
    """Validate the options, and return them together with what the Jobs inherit from the cluster.

    :param warnings: is extended with the warnings about the options.
    """
    params = ctx.options
    image = validate_pinned_image("image", params.image or render.DEFAULT_IMAGE, render.DEFAULT_IMAGE)
    pushgateway_image = validate_pinned_image(
        "pushgateway_image", params.pushgateway_image, render.DEFAULT_PUSHGATEWAY_IMAGE
    )
    variables = {playbook: options.select_variables(playbook, params.variables) for playbook in schedules}
    if render.needs_admission_policy(schedules):
        cluster_rights.require_policy_api(ctx)
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    for playbook in variables.keys() - {"status"}:
        warnings += check_backup_settings(ctx, playbook, variables[playbook])
        variables[playbook] |= {
            f"pc_{name}": value for name, value in params.select(OBJECT_DEFAULTS_SPEC).items() if value
        }
    if "pc_checks" in variables.get("status", {}):
        _check_custom_checks(variables["status"]["pc_checks"])
    options.check_image_has_packages(image, variables.get("status", {}))
    if "drill" in variables:
        _check_drill_namespace(ctx, str(variables["drill"]["pc_drill_namespace"]))

    namespace = ctx.kube.get("Namespace", ctx.namespace) or {}
    template = statefulset["spec"]["template"]
    secrets = {name for kind, name in find_configmap_and_secret_references(template) if kind == "Secret"}
    secrets |= {
        entry["name"] for entry in template["spec"].get("imagePullSecrets") or () if entry.get("name")
    }
    secrets |= set(params.pull_secrets)
    return render.ScheduleSpec(
        ctx.namespace,
        ctx.name,
        schedules,
        collection_parts.split_archive(ctx.name, _read_archive()),
        image,
        time_zone=params.time_zone,
        variables=variables,
        pushgateway_image=pushgateway_image,
        scrapers=choose_scrapers(ctx.kube, params.http_clients) if params.network_policy else None,
        pod_secrets=sorted(name for name in secrets if not names.is_admin_secret_copy(name, ctx.name)),
        tls_secret=_find_tls_secret(ctx),
        user_id=get_openshift_project_uid(namespace) or DEFAULT_RUN_AS_USER,
        namespace_uid=namespace.get("metadata", {}).get("uid", ""),
        add_defaults=ctx.object_defaults.add_defaults,
    )


def _read_archive() -> bytes:
    return pathlib.Path(os.environ[collection_parts.ARCHIVE_FILE_VARIABLE]).read_bytes()


def _describe_first_backup(ctx: ModuleContext, spec: render.ScheduleSpec) -> Object:
    """Return how to start the first backup and what to save then, because few users read a Job's log.

    The result is empty if the backup's destination has a backup already.
    """
    variables = spec.variables["backup"]
    is_restic = variables.get("pc_backup_method") != DEFAULT_METHOD
    commands = list_save_commands(
        BackupStore(ctx.kube, ctx.namespace, ctx.name),
        repository=variables.get("pc_backup_repository", "") if is_restic else "",
        repository_secret=variables.get("pc_backup_secret") or get_default_secret_name(ctx.name),
    )
    cronjob = names.get_cronjob_name(ctx.name, "backup")
    job = f"{cronjob}-t{int(ctx.kube.now()) % 100_000}"  # the Job of a failed attempt keeps its name
    start = f"kubectl create job {job} -n {ctx.namespace} --from=cronjob/{cronjob}"
    return {"first_backup": start, "keep_outside": commands} if commands else {}


def _find_tls_secret(ctx: ModuleContext) -> str:
    """Return the name of the broker's TLS Secret, or of the Secret that a later broker would generate."""
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    default = broker_names.get_default_tls_secret(list_possible_broker_names(ctx.name)[0])
    return broker.tls_secret if broker else default


@dataclass(frozen=True)
class _CustomCheck:
    that: str
    says: str


def _check_custom_checks(checks: t.Any) -> None:
    """Compile ``pc_checks`` now, because an invalid check would fail every status Job."""
    try:
        read_record(list[_CustomCheck], checks)
    except ValueError:
        hint = "Give each check the keys ``that`` (a JMESPath expression) and ``says`` (a message)."
        raise BadInput("pc_checks", checks, "it is not a list of checks.", hint) from None
    CustomChecks(checks)


def _check_drill_namespace(ctx: ModuleContext, namespace: str) -> None:
    hint = options.DRILL_NAMESPACE_HINT
    if namespace == ctx.namespace:
        raise BadInput("pc_drill_namespace", namespace, "it must not be the cluster's own namespace.", hint)
    if ctx.kube.get("Namespace", namespace) is None:
        raise BadInput("pc_drill_namespace", namespace, "the namespace does not exist.", hint)


def _get_key(obj: Object) -> ObjectKey:
    return obj["kind"], obj["metadata"].get("namespace", ""), obj["metadata"]["name"]


def _list_own_objects(ctx: ModuleContext, kind: str, namespace: str) -> list[Object]:
    return ctx.kube.list_objects(
        kind, namespace, schedule_names.build_label_selector(ctx.namespace, ctx.name)
    ).items


def _find_existing_objects(ctx: ModuleContext) -> dict[ObjectKey, Object]:
    """Return the objects that earlier runs created, in the order of deletion."""
    found = [obj for kind in KINDS for obj in _list_own_objects(ctx, kind, ctx.namespace)]
    for account in [obj for obj in found if obj["kind"] == "ServiceAccount"]:
        if namespace := (account["metadata"].get("annotations") or {}).get(render.DRILL_NAMESPACE_ANNOTATION):
            found += [
                obj for kind in ("RoleBinding", "Role") for obj in _list_own_objects(ctx, kind, namespace)
            ]
    found.sort(key=lambda obj: KINDS.index(obj["kind"]))
    return {_get_key(obj): obj for obj in (*found, *cluster_rights.find_policy(ctx))}


def _find_damaged_configmaps(
    ctx: ModuleContext, desired: Sequence[Object], existing: Mapping[ObjectKey, Object]
) -> dict[ObjectKey, Object]:
    """Return the stored ConfigMaps that have the name of a part of the collection, but another content."""
    damaged = {}
    for obj in desired:
        kind, namespace, name = key = _get_key(obj)
        if kind != "ConfigMap":
            continue
        stored = existing.get(key) or ctx.kube.get(kind, name, namespace)
        if stored and not (key in existing and collection_parts.has_same_content(stored, obj)):
            damaged[key] = stored
    return damaged


def _plan_change(kube: Kube, obj: Object, existing: Mapping[ObjectKey, Object]) -> Object | None:
    """Apply the object as a dry run, and return the result; None if a real apply would change nothing.

    :raises PcError: the API server rejects the object, or an unrelated object has its name.
    """
    kind, namespace, name = key = _get_key(obj)
    current = existing.get(key) or kube.get(kind, name, namespace)
    if current and not obj["metadata"]["labels"].items() <= (current["metadata"].get("labels") or {}).items():
        raise Refused(
            "field_conflict",
            f"Cannot create {kind} {name}: an object with that name exists, and the schedule playbook did not"
            " create it.",
            f"Delete or rename the existing {kind}.",
        )
    try:
        planned = kube.apply(obj, dry_run=True, force=True)
    except InvalidObject as exc:
        text = str(exc)
        if "roleRef" in obj and text.endswith(f'"{name}" not found.'):
            return obj  # the dry run of the role created nothing to refer to
        if "attempting to grant RBAC permissions" in text:
            hint = (
                "Kubernetes lets an account grant only the permissions that the account has. Grant the"
                " account that runs this playbook the roles in docs/permissions/admin.yml."
            )
            raise Forbidden(text, hint) from exc
        if "spec.schedule" in text:
            option = f"schedules.{obj['metadata']['labels'][render.PLAYBOOK_LABEL]}"
            problem = f"it is not a valid cron expression. {text}"
            raise BadInput(option, obj["spec"]["schedule"], problem, options.CRON_HINT) from exc
        if "spec.timeZone" in text:
            hint = "Set ``pc_time_zone`` to a name from the tz database, such as Europe/Berlin."
            problem = "the API server does not know this time zone."
            raise BadInput("time_zone", obj["spec"]["timeZone"], problem, hint) from exc
        raise
    # An item of a list has no apiVersion.
    before = current and strip_server_fields({**current, "apiVersion": obj["apiVersion"]})
    return None if strip_server_fields(planned) == before else planned


def _build_diff(current: Object | None, planned: Object) -> dict[str, str]:
    """Return the diff of an object, without the content of a part of the collection."""
    # An item of a list has no apiVersion.
    version = {key: planned[key] for key in planned.keys() & {"apiVersion"}}
    before, after = (
        {key: value for key, value in obj.items() if key != "binaryData"} | version
        for obj in (current or {}, planned)
    )
    return build_diff(before if current else None, after)


def _find_blocked_jobs(ctx: ModuleContext, changed_objects: Sequence[Object]) -> list[Object]:
    """Return the unfinished Jobs of changed CronJobs that have not started a container.

    Such a Job, for example with a misspelled image, would block the corrected CronJob until its deadline.
    """
    uids = {obj["metadata"]["uid"] for obj in changed_objects if obj["kind"] == "CronJob"}
    if not uids:
        return []
    pods = _list_own_objects(ctx, "Pod", ctx.namespace)
    started = {uid for pod in pods if pod["status"].get("phase") != "Pending" for uid in get_owner_uids(pod)}
    return [
        job
        for job in _list_own_objects(ctx, "Job", ctx.namespace)
        if get_owner_uids(job) & uids
        and job["metadata"]["uid"] not in started
        and not job.get("status", {}).get("conditions")
    ]


def _build_result(
    ctx: ModuleContext, cronjobs: Sequence[Object], applied: Sequence[Object], deleted: Sequence[Object]
) -> dict[str, t.Any]:
    entries = [
        {
            "playbook": cronjob["metadata"]["labels"].get(render.PLAYBOOK_LABEL, ""),
            "cronjob": cronjob["metadata"]["name"],
            "schedule": cronjob["spec"]["schedule"],
            "time_zone": cronjob["spec"].get("timeZone", ""),
            "suspended": bool(cronjob["spec"].get("suspend")),
            "next_runs": _list_next_runs(cronjob["spec"], ctx.kube.now()),
        }
        for cronjob in cronjobs
    ]
    listed = "; ".join(map(_describe_schedule, entries))
    summary = f"Schedules of {ctx.name}: {listed or 'none'}."
    if applied or deleted:
        verb = "would be" if ctx.check_mode else "were"
        summary += f" {len(applied)} objects {verb} created or updated, and {len(deleted)} deleted."
        if removed := [obj["metadata"]["name"] for obj in deleted if obj["kind"] == "CronJob"]:
            summary += f" These schedules {verb} removed: {', '.join(removed)}."
    return {
        "changed": bool(applied or deleted),
        "schedules": entries,
        "applied": ["/".join(filter(None, _get_key(obj))) for obj in applied],
        "deleted": ["/".join(filter(None, _get_key(obj))) for obj in deleted],
        "summary": summary,
        "warnings": [
            f"The {entry['playbook']} schedule runs more often than its cron field {field} suggests, because"
            " the step after the slash is larger than the field's range. Check the next run times."
            for entry in entries
            if (field := cron.find_oversized_step(entry["schedule"]))
        ],
    }


def _list_next_runs(spec: Object, now: float) -> list[str]:
    times = cron.list_run_times(spec["schedule"], spec.get("timeZone", ""), now, SHOWN_RUNS) or []
    return [] if spec.get("suspend") else [each.isoformat(timespec="minutes") for each in times]


def _describe_schedule(entry: Object) -> str:
    state = (
        "SUSPENDED" if entry["suspended"] else f"next at {', '.join(entry['next_runs']) or 'an unknown time'}"
    )
    return '{playbook} at "{schedule}" ({time_zone}), '.format(**entry) + state
