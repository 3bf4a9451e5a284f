# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``pc_monitoring`` module: plan the objects, test them in a dry run, and write objects and files."""

from __future__ import annotations

import os
from collections.abc import Mapping

from ansible.module_utils.common.yaml import HAS_YAML, yaml_dump

from ...agent.settings import PORT as AGENT_PORT
from ...base.aliases import Object
from ...base.errors import BadInput, FieldConflict, MissingLibrary, Refused
from ...base.local_files import write_atomically
from ...cluster import names
from ...cluster.broker import broker_names
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.names import is_monitoring_object
from ...cluster.scrapers import choose_scrapers
from ...engine.context import ModuleContext
from ...engine.locking.lease_rules import format_kubernetes_microtime
from ...engine.operation import Operation, Plan, run_operation
from ...engine.schedules import list_cronjobs
from ...k8s.client import require_statefulset
from ...k8s.objects import strip_server_fields
from ...records.names import list_possible_broker_names
from ...render.network import list_http_ports
from ...server.profiles import Profile
from ...server.shards import has_message_storage
from ..schedule.render import PLAYBOOK_LABEL, PUSHGATEWAY_PORT
from ..status.protection_reader import read_last_successes
from . import render
from .render import ObjectKey
from .rules import build_rule_groups, parse_runbook_url
from .selection import warn_about_blocked_scrapers
from .selection_run import label_for_prometheus
from .target import Target

RESTORE_TEST_DAYS = 8  # the default age limit, which allows for a weekly schedule


def run_monitoring(ctx: ModuleContext) -> Object:
    """Return the result of ``pc_monitoring``."""
    return run_operation(Monitoring(ctx))


class Monitoring(Operation):
    """Writes the plain files and the objects. That changes no member, so it needs no Lease."""

    name = "monitoring"
    uses_lease = False

    def plan(self) -> Plan:
        """Find the objects and files that differ. The API server accepts each write as a dry run."""
        ctx, dest, is_enabled = self.ctx, self.ctx.options.dest, self.ctx.options.enabled
        warnings: list[str] = []
        existing = _read_existing_objects(ctx)
        desired, self._files = _build_objects_and_files(ctx, existing, warnings)
        to_apply, diffs = _test_writes(ctx, desired, existing)
        obsolete = [key for key, obj in existing.items() if key not in desired and _is_owned(ctx, key, obj)]
        for key in obsolete:
            ctx.kube.delete(existing[key], dry_run=True)
            diffs.append({"before": strip_server_fields(existing[key]), "after": {}})
        self._obsolete = [existing[key] for key in obsolete]
        to_delete = [render.build_reference(ctx.namespace, ctx.name, key) for key in obsolete]

        changed_files = _update_files(dest, self._files, check_mode=True) if dest else []
        changes = [
            *(f"apply {obj['kind']} {obj['metadata']['name']}" for obj in to_apply),
            *(f"delete {obj['kind']} {obj['metadata']['name']}" for obj in to_delete),
            *(f"{'write' if is_enabled else 'delete'} {path}" for path in changed_files),
        ]
        self.result = {
            "changed": bool(changes),
            "to_apply": to_apply,
            "to_delete": to_delete,
            "diff": diffs,
            "summary": changes or [f"Monitoring of {ctx.name} is {'up to date' if is_enabled else 'off'}."],
            "warnings": warnings,
        }
        return Plan(bool(changes), {})

    def act(self) -> Object:
        """Write the files, and then the objects."""
        ctx = self.ctx
        if ctx.options.dest:
            _update_files(ctx.options.dest, self._files, check_mode=False)
        self.changed = True
        if ctx.options.apply:
            for obj in self.result["to_apply"]:
                ctx.kube.apply(obj, force=True)
            for obj in self._obsolete:
                ctx.kube.delete(obj)
        return self.result


def _build_objects_and_files(
    ctx: ModuleContext, existing: dict[ObjectKey, Object], warnings: list[str]
) -> tuple[dict[ObjectKey, Object], dict[str, str | None]]:
    """Return the desired objects, and each file's text; None for a file to delete."""
    is_enabled, dest = ctx.options.enabled, ctx.options.dest
    desired: dict[ObjectKey, Object] = {}
    files: dict[str, str | None] = dict.fromkeys(render.FILE_NAMES) if dest else {}
    if is_enabled:
        statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
        profile = ctx.choose_server_profile(statefulset)
        target = _build_target(ctx, statefulset, profile)
        desired = _build_leases(ctx, target, existing, warnings) | _build_policies(ctx, target, profile)
        gateway_policy = ctx.kube.get("NetworkPolicy", names.get_pushgateway_name(ctx.name), ctx.namespace)
        desired |= _build_pushgateway_policy(ctx, target, gateway_policy)
        if dest:
            files = {**_format_files(target)}
        else:
            desired |= render.build_operator_objects(target)
            label_warnings, scrapers = label_for_prometheus(ctx, desired, existing)
            warnings += label_warnings
            if not ctx.options.http_clients:
                policies = filter(None, (desired.get(render.POLICY), gateway_policy))
                warnings += warn_about_blocked_scrapers(scrapers, policies)
        warnings += _warn_about_unscheduled_status(ctx)
        if not target.metrics_path:
            warnings.append(
                f"This RobustMQ version (profile {profile.name}) exports no metrics, so Prometheus does not"
                " scrape the members, and there is no alert for write failures."
            )

    return desired, files


def _warn_about_unscheduled_status(ctx: ModuleContext) -> list[str]:
    if any(each["metadata"]["labels"].get(PLAYBOOK_LABEL) == "status" for each in list_cronjobs(ctx)):
        return []
    warning = (
        "No CronJob runs the status playbook, whose metrics most alerts need. Unless AWX or cron runs it"
        " every hour, add status to pc_schedules, and run the schedule playbook. Without those metrics, the"
        " alert PlacementCenterMonitoringSilent fires."
    )
    return [warning]


def _read_existing_objects(ctx: ModuleContext) -> dict[ObjectKey, Object]:
    """Return the stored objects that have the name of a monitoring object which this run manages.

    :raises Refused: the run needs the Prometheus Operator's CRDs, and they are not installed.
    """
    keys: list[ObjectKey] = [*render.COMMON_KEYS]
    if not ctx.options.dest:
        missing = [kind for kind in render.OPERATOR_KINDS if not ctx.kube.is_kind_served(kind)]
        if missing and ctx.options.enabled:
            raise Refused(
                "crd_missing",
                f"Cannot set up monitoring: the Kubernetes cluster has no CRD for {' and '.join(missing)}"
                " (monitoring.coreos.com/v1).",
            )
        keys += [key for key in render.OPERATOR_KEYS if key.kind not in missing]
    found = {key: ctx.kube.get(key.kind, f"{ctx.name}-{key.suffix}", ctx.namespace) for key in keys}
    return {key: obj for key, obj in found.items() if obj}


def _is_owned(ctx: ModuleContext, key: ObjectKey, obj: Object) -> bool:
    """Return whether the role may change the object. Any Lease qualifies: backups renew it by name."""
    return key.kind == "Lease" or is_monitoring_object(obj, ctx.name)


def _build_target(ctx: ModuleContext, statefulset: Object, profile: Profile) -> Target:
    spec = statefulset["spec"]
    ports = profile.find_container(spec["template"]["spec"]).get("ports") or ()
    port_names = [port.get("name") for port in ports if port["containerPort"] == profile.http_port]
    templates = tuple(template["metadata"]["name"] for template in spec.get("volumeClaimTemplates") or ())
    restore_test_days = ctx.options.proof_max_age
    return Target(
        namespace=ctx.namespace,
        name=ctx.name,
        member_labels=spec["selector"].get("matchLabels") or spec["template"]["metadata"]["labels"],
        pvc_templates=templates or (names.DEFAULT_PVC_TEMPLATE,),
        metrics_path=profile.metrics_path,
        metrics_port_name=next(filter(None, port_names), "http"),
        backup_max_age_hours=ctx.options.backup_max_age,
        restore_test_max_age_days=RESTORE_TEST_DAYS if restore_test_days is None else restore_test_days,
        expects_restore_tests=restore_test_days is not None,
        runbook_url=parse_runbook_url(ctx.options.runbook_url),
        inventory_host=ctx.options.inventory_host or "",
        broker_pvc=_find_broker_pvc_name(ctx) if has_message_storage(profile) else "",
    )


def _find_broker_pvc_name(ctx: ModuleContext) -> str:
    """Return the name of the managed broker's PVC, or the name that a later broker's PVC will get."""
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    return broker_names.get_pvc_name(broker.name if broker else list_possible_broker_names(ctx.name)[0])


def _build_leases(
    ctx: ModuleContext, target: Target, existing: Mapping[ObjectKey, Object], warnings: list[str]
) -> dict[ObjectKey, Object]:
    keys = (render.BACKUP_LEASE, render.DRILL_LEASE)
    times: dict[ObjectKey, str] = {}
    if any(key not in existing for key in keys):
        last = read_last_successes(ctx)
        seconds = {render.BACKUP_LEASE: last.backup_time, render.DRILL_LEASE: last.restore_test_time}
        times = {key: format_kubernetes_microtime(time) for key, time in seconds.items() if time}
    return {key: render.build_lease(target, key, times.get(key), existing.get(key)) for key in keys}


def _build_policies(ctx: ModuleContext, target: Target, profile: Profile) -> dict[ObjectKey, Object]:
    """Return a NetworkPolicy for the scraper alongside each policy of the members and the managed broker."""
    if not target.metrics_path or not profile.http_port:
        return {}
    protected = {render.POLICY: (ctx.name, list_http_ports(profile))}
    if target.broker_pvc:
        protected[render.BROKER_POLICY] = (target.broker_name, [AGENT_PORT])
    policies = {}
    for key, (name, ports) in protected.items():
        policy = ctx.kube.get("NetworkPolicy", name, ctx.namespace)
        is_ours = policy and (key == render.POLICY or broker_names.is_managed(policy, ctx.name))
        if policy and is_ours and "Ingress" in (policy["spec"].get("policyTypes") or ()):
            scrapers = choose_scrapers(ctx.kube, ctx.options.http_clients)
            policies[key] = render.build_policy(target, key, policy, scrapers, *ports)
    return policies


def _build_pushgateway_policy(
    ctx: ModuleContext, target: Target, main_policy: Object | None
) -> dict[ObjectKey, Object]:
    """Return a NetworkPolicy for the configured scrapers, unless the policy of ``schedule`` admits them."""
    key, scrapers = render.PUSHGATEWAY_POLICY, ctx.options.http_clients
    if not main_policy or all(peer in render.list_peers(main_policy) for peer in scrapers):
        return {}
    return {key: render.build_policy(target, key, main_policy, scrapers, PUSHGATEWAY_PORT)}


def _test_writes(
    ctx: ModuleContext, desired: Mapping[ObjectKey, Object], existing: Mapping[ObjectKey, Object]
) -> tuple[list[Object], list[Object]]:
    """Apply each object as a dry run. Return the objects that would change, and a diff for each.

    :raises FieldConflict: an object with the same name exists, and this role did not create it.
    """
    to_apply, diffs = [], []
    for key, obj in desired.items():
        if key in existing and not _is_owned(ctx, key, existing[key]):
            raise FieldConflict(
                f"Cannot apply {key.kind} {obj['metadata']['name']}: an object with that name exists, and the"
                " monitoring role did not create it.",
                "Delete that object, or recreate it under another name.",
            )
        before = strip_server_fields(existing.get(key))
        after = strip_server_fields(ctx.kube.apply(obj, dry_run=True, force=True))
        if before != after:
            to_apply.append(ctx.object_defaults.add_defaults(obj))
            diffs.append({"before": before, "after": after})
    return to_apply, diffs


def _format_files(target: Target) -> dict[str, str]:
    if not HAS_YAML:
        raise MissingLibrary(
            "Cannot write the Prometheus files: the Python package PyYAML is not installed.",
            "Install PyYAML on the host that runs the task.",
        )
    documents = {
        render.RULES_FILE: build_rule_groups(target),
        render.SCRAPE_FILE: render.build_scrape_configs(target),
    }
    texts = {name: yaml_dump(document, sort_keys=False, width=120) for name, document in documents.items()}
    return {**texts, render.DASHBOARD_FILE: render.format_dashboard(target)}


def _update_files(directory: str, files: Mapping[str, str | None], check_mode: bool) -> list[str]:
    """Write each file that differs, delete each whose text is None, and return the paths of both.

    The files contain no secrets. They are world-readable, because Prometheus runs as another user.

    :raises BadInput: the directory cannot be used.
    """
    changed = []
    try:
        for name, text in files.items():
            path = os.path.join(os.path.abspath(directory), name)
            if _read_file(path) == text:
                continue
            changed.append(path)
            if check_mode:
                continue
            if text is None:
                os.unlink(path)
            else:
                os.makedirs(directory, exist_ok=True)
                write_atomically(path, text, mode=0o644)
    except OSError as exc:
        hint = "Set ``pc_monitoring_dest`` to a directory that this user can write to."
        raise BadInput("dest", directory, f"{exc.strerror}.", hint) from exc
    return changed


def _read_file(path: str) -> str | None:
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except FileNotFoundError:
        return None
