# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the ``pc_apply`` module: plan every object with a dry run, then write the objects that differ."""

from __future__ import annotations

import functools
import typing as t
from dataclasses import dataclass, field, replace

from ...base.aliases import Object
from ...base.errors import raise_first, report_changed_on_error
from ...broker.findings import check_release
from ...cluster import names, object_defaults
from ...cluster.broker.managed_broker import find_managed_broker, request_restart
from ...cluster.health import sizing
from ...cluster.history import has_unfinished_rollout
from ...cluster.image_facts import ImageFacts
from ...cluster.model import Reason
from ...cluster.observe import COMPARE_IF_LOG_PURGED
from ...cluster.views import is_blocking_evictions
from ...cluster.volumes import data_annotations, pvc_record, shard_loss
from ...cluster.volumes.pvc_record import PvcRecordUpdateResult
from ...copies.seed_options import parse_discard_messages_option
from ...copies.trial.records import save_records
from ...engine import manual_scaling, schedules
from ...engine.context import ModuleContext
from ...engine.locking.lock import lift_block_of_killed_run
from ...engine.messages import message_placement
from ...engine.messages.message_watch import warn_before_stopping
from ...engine.network_test import run as enforcement
from ...engine.new_pods import admission_checks, capacity_check, new_pod_check
from ...engine.observers import create_observer
from ...engine.operation import Operation, Plan, run_operation
from ...engine.restarts import resize_rules
from ...engine.volumes import data_annotations_act, pvc_record_act, reclaim_policy
from ...k8s.client import require_statefulset
from ...k8s.lookups import drop_node_size_error_if_autoscaled
from ...k8s.openshift import wait_for_uid_range
from ...k8s.statefulset_patch import set_annotations
from ...k8s.tested_versions import warn_if_kubernetes_too_old
from ...migrate import agent_update, layout_1, storage_class
from ...migrate.conversion import Conversion, ConversionEnd, finish_conversion
from ...render import (
    active_config,
    admin_credentials,
    agent,
    broker_access,
    field_ownership,
    member_duties,
    redacted_diff,
    render,
    settings,
)
from ...render.changes import ObjectChange, is_externally_created
from ...render.writes import apply_changes
from ...server.shards import has_message_storage
from . import (
    apply,
    completion,
    config_plan,
    convergence,
    existing_objects,
    member_services_run,
    plan,
    prune,
    volume_safety,
)
from . import network_test as enforcement_steps
from .startup import bootstrap, bootstrap_run, member_startup

MEMBER_RETURN_SECONDS = 90.0  # for a member that a killed run left stopped to start and catch up


@dataclass
class DeployPlan:
    """The changes that a deployment will write, and the cluster state that they are based on."""

    cluster: settings.ClusterSpec
    facts: plan.DeployFacts
    changes: list[ObjectChange]
    pvc_guard_changes: list[ObjectChange]  # guard finalizers to add to PVCs or remove from them
    force_conflicts: bool  # take over fields that other field managers own
    leftover_fields: list[str] = field(default_factory=list)  # in the pod template
    disabled_objects: list[Object] = field(default_factory=list)  # to delete, as the options turn them off
    warnings: list[str] = field(default_factory=list)
    conversion: Conversion = field(default_factory=Conversion)

    @property
    def statefulset_change(self) -> ObjectChange:
        """The change to the StatefulSet, which every plan with the option ``statefulset`` has."""
        return next(each for each in self.changes if each.desired["kind"] == "StatefulSet")

    @property
    def template_change(self) -> ObjectChange | None:
        """Return the StatefulSet's change if its pod template differs; otherwise None."""
        return plan.find_pod_template_change(self.changes)

    @property
    def deferred_template_change(self) -> ObjectChange | None:
        """Return the pod template change if it needs a rolling update; otherwise None.

        This module does not write such a change. The members are updated later, with health checks.
        """
        return None if self.facts.is_first_start_unfinished else self.template_change


def deploy(ctx: ModuleContext) -> Object:
    """Validate the options, check the preconditions, write the objects that differ, and return the result."""
    if ctx.options.finish_conversion:
        return run_operation(ConversionEnd(ctx))
    deployment = Deployment(ctx)
    result = run_operation(deployment)
    return {**result, "warnings": [*result["warnings"], *_lift_eviction_block(ctx, deployment.deploy_plan)]}


class Deployment(Operation):
    """Writes the cluster's objects, and starts the members of a new cluster."""

    name = "deploy"
    deploy_plan: DeployPlan

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self._given_ctx = ctx  # ``plan`` replaces ``ctx`` by one with the completed options
        params = ctx.options
        member_startup.parse_cluster_options(params)  # bad input needs no request
        self.uses_lease = bool(params.config or params.statefulset or not params.storage)

    def plan(self) -> Plan:
        """Dry-run every object. If none differs, also dry-run the steps that follow the writes.

        :raises Refused: a precondition failed.
        """
        request = completion.complete_request(self._given_ctx)
        ctx = self.ctx = self._given_ctx.with_options(request.options)
        deploy_plan = self.deploy_plan = _build_plan(ctx, request)
        if ctx.check_mode:
            result = _preview(ctx, deploy_plan)
            return Plan(result["changed"], result)
        if _has_objects_to_write(ctx, deploy_plan):
            return Plan(True, {})

        dry_ctx, warning_count = ctx.with_check_mode(True), len(ctx.warnings)
        result = _finish(dry_ctx, replace(deploy_plan, warnings=list(deploy_plan.warnings)), [])
        # Only a real run waits until the member on an unrecorded PVC has caught up.
        is_due = result["changed"] or result["unrecorded"]
        if is_due or enforcement_steps.check_after_writes(dry_ctx, deploy_plan.facts):
            del ctx.warnings[warning_count:]
            return Plan(True, {})
        return Plan(False, _continue_conversion(ctx, deploy_plan, result))

    def prepare_lease(self) -> None:
        """Create the namespace if it is missing, and dry-run the objects in it."""
        ctx, deploy_plan = self.ctx, self.deploy_plan
        deploy_plan.changes = admission_checks.create_namespace_and_dry_run_objects(
            ctx.kube,
            deploy_plan.changes,
            lambda objects: _dry_run_in_new_namespace(ctx, deploy_plan, objects),
        )

    def act(self) -> Object:
        """Write the planned objects, start the members of a new cluster, and test the NetworkPolicy."""
        ctx, deploy_plan = self.ctx, self.deploy_plan
        _apply_plan(ctx, deploy_plan)
        revive_actions = _replace_stuck_pods_and_undo_scale_in(ctx, deploy_plan)
        with report_changed_on_error(
            bool(revive_actions or deploy_plan.disabled_objects)
            or any(change.action != "unchanged" for change in deploy_plan.changes)
        ):
            if _should_continue_bootstrap(ctx, deploy_plan):
                self.changed |= run_operation(bootstrap_run.Bootstrap(ctx))["changed"]
            if deploy_plan.facts.needs_bootstrap and ctx.options.statefulset:
                bootstrap_run.permit_first_start(ctx)
        result = _finish(ctx, deploy_plan, revive_actions)
        self.changed |= result["changed"]
        enforcement_steps.check_after_writes(ctx, deploy_plan.facts)
        return _continue_conversion(ctx, deploy_plan, result)


def _has_objects_to_write(ctx: ModuleContext, deploy_plan: DeployPlan) -> bool:
    """Return whether an object differs, or members have to be started or converted."""
    facts = deploy_plan.facts
    return bool(
        any(each.action != "unchanged" for each in (*deploy_plan.changes, *deploy_plan.pvc_guard_changes))
        or deploy_plan.disabled_objects
        or member_services_run.list_actions(deploy_plan.cluster, facts.addresses)
        or deploy_plan.conversion.is_due
        or facts.is_scaled_in
        or facts.is_first_start_unfinished
        or (ctx.options.statefulset and (facts.is_first_start or facts.needs_bootstrap))
        or (_should_continue_bootstrap(ctx, deploy_plan) and _is_bootstrapping(ctx))
    )


def _preview(ctx: ModuleContext, deploy_plan: DeployPlan) -> Object:
    """Return the result of check mode."""
    change = deploy_plan.deferred_template_change
    if ctx.options.statefulset and deploy_plan.facts.is_first_start:
        _test_first_image(ctx, deploy_plan, deploy_plan.statefulset_change)
    elif change and has_message_storage(deploy_plan.cluster.profile):
        warn_before_stopping(ctx, create_observer(ctx).observe())  # a real run warns when it stages
    result = _finish(ctx, deploy_plan, _replace_stuck_pods_and_undo_scale_in(ctx, deploy_plan))
    if change and change.current:
        objects = [each.desired for each in deploy_plan.changes]
        result["summary"] += f" {_describe_update(ctx, change.current, change.dry_run_result, objects)}"
    if network_steps := enforcement_steps.check_after_writes(ctx, deploy_plan.facts):
        result["summary"] += f" A real run would {network_steps[0]}."
    return _continue_conversion(ctx, deploy_plan, result)


def _continue_conversion(ctx: ModuleContext, deploy_plan: DeployPlan, result: Object) -> Object:
    """Finish a conversion that needs no further step, and return the result with the remaining steps."""
    conversion, statefulset = deploy_plan.conversion, deploy_plan.facts.statefulset
    steps = conversion.list_later_steps(changes_template=bool(result["template"]))
    if conversion.has_unfinished_restarts and statefulset and not result["template"]:
        result["template"] = statefulset["spec"]["template"]
    if (conversion.is_due or conversion.has_unfinished_restarts) and ctx.check_mode:
        result |= {"changed": True, "summary": " ".join([result["summary"], *conversion.describe()])}
    elif conversion.is_due and not steps:
        result["changed"] |= finish_conversion(ctx)
    return {**result, "conversion_steps": steps}


def _describe_unfinished_release(
    ctx: ModuleContext, deploy_plan: DeployPlan, statefulset: Object, warnings: list[str]
) -> Object:
    """Return the result's keys about a release that this run does not finish; empty if there is none."""
    if deploy_plan.conversion.has_unfinished_restarts:
        return {}
    reasons = check_release(ctx, deploy_plan.cluster.profile, statefulset)
    keys: Object = {"warnings": [*warnings, *(f"{each.code}: {each.message}" for each in reasons)]}
    if has_unfinished_rollout(statefulset):
        state = names.get_annotation(statefulset, "state")
        keys["state"] = state if state in ("canary", "paused") else "unfinished"
    return keys


def _finish(ctx: ModuleContext, deploy_plan: DeployPlan, revive_actions: list[dict[str, str]]) -> Object:
    """Run the steps that follow the writes, record the user's choices, and return the result."""
    result = _finish_deployment_and_build_result(ctx, deploy_plan, revive_actions)
    if note := deploy_plan.facts.class_choice.note:
        result["summary"] += f" {note}"
    if (statefulset := deploy_plan.facts.statefulset) and not deploy_plan.deferred_template_change:
        result |= _describe_unfinished_release(ctx, deploy_plan, statefulset, result["warnings"])
    if result["broker_lacks_probes"]:
        result["warnings"].append(
            "The broker gets its probes through one restart after the members', which disconnects"
            " all MQTT clients."
        )
    if options := ctx.options.statefulset:
        choices = {
            names.GUARD_ANNOTATION: "true" if options["guard_claims"] else None,
            reclaim_policy.CHOICE_ANNOTATION: "Delete"
            if volume_safety.is_delete_requested(ctx.options)
            else None,
        }
        result["changed"] |= set_annotations(ctx.kube, ctx.namespace, ctx.name, choices, ctx.check_mode)
        result["changed"] |= enforcement_steps.record_choice(ctx)
        result["warnings"] += [
            f"{each.code}: {each.message}" for each in schedules.warn_about_suspended_schedules(ctx)
        ]
    return result


def _describe_update(ctx: ModuleContext, current: Object, planned: Object, objects: list[Object]) -> str:
    """Return what a real run does to the members, or raise Refused if their new pods could not start."""
    old, new = (each["spec"]["template"] for each in (current, planned))
    errors, fit = new_pod_check.check_member_update(ctx, current, new, objects)
    raise_first(errors)
    fit.describe()
    if resize_rules.is_resource_only_change(old, new) and not resize_rules.explain_why_resize_needs_restart(
        old, new
    ):
        return (
            "The members would be resized in place where Kubernetes can, and otherwise restart one at a time."
        )
    old_image, image = (ctx.profile.find_container(each["spec"])["image"] for each in (old, new))
    facts = ImageFacts.from_statefulset(ctx.profile, current)
    is_tested = facts.assume_passed(image, {old_image} - {image}) == facts
    trial = "" if is_tested else f"Image {image} would first be tested in a trial. "
    new_agent = (
        "The members would get this release's agent. " if agent.has_outdated_agent(old["spec"]) else ""
    )
    return f"{trial}{new_agent}The members would restart one at a time, because their pod template changes."


def _lift_eviction_block(ctx: ModuleContext, deploy_plan: DeployPlan) -> list[str]:
    """Allow evictions again after a killed operation. Return a warning if they stay blocked."""
    is_blocked = any(each.current and is_blocking_evictions(each.current) for each in deploy_plan.changes)
    if not is_blocked or ctx.check_mode:
        return []
    if deploy_plan.deferred_template_change or deploy_plan.conversion.has_unfinished_restarts:
        return []  # the rolling update that follows inherits the block
    if lift_block_of_killed_run(ctx, "deploy", MEMBER_RETURN_SECONDS):
        return []
    text = (
        f"budget_closed: PodDisruptionBudget {ctx.name} still blocks all evictions. Run the deploy playbook"
        " again when the cluster is healthy and no other operation is running."
    )
    return [text]


def _should_continue_bootstrap(ctx: ModuleContext, deploy_plan: DeployPlan) -> bool:
    """Return whether this module call should start the remaining members of a new cluster.

    A call that manages only the StorageClass or the ConfigMap does not start members.
    """
    params = ctx.options
    has_components = params.storage or params.config or params.statefulset
    is_responsible = bool(params.statefulset and deploy_plan.facts.needs_bootstrap) or not has_components
    return is_responsible and params.wait_timeout > 0 and not ctx.check_mode


def _build_plan(ctx: ModuleContext, request: completion.Request) -> DeployPlan:
    """Return the plan, without changing anything.

    :raises Refused: a precondition failed.
    """
    params, cluster, facts, conversion = request
    sts_options = params.statefulset
    deploy_plan = replace(_check_preconditions_and_dry_run(ctx, cluster, facts), conversion=conversion)
    raise_first(conversion.check(changes_template=bool(deploy_plan.deferred_template_change)))
    if deploy_plan.deferred_template_change and facts.is_scaled_in:
        raise_first(
            [
                member_startup.build_error_for_update_while_scaled_in(
                    cluster, deploy_plan.deferred_template_change
                )
            ]
        )
    if deploy_plan.deferred_template_change and not params.stage:
        raise_first([plan.build_template_changed_error(deploy_plan.deferred_template_change)])
    if (
        deploy_plan.deferred_template_change
        and deploy_plan.deferred_template_change.current
        and sts_options
        and not facts.is_image_specified
    ):
        refusal = existing_objects.check_unfinished_image_update(
            deploy_plan.deferred_template_change.current,
            facts.list_reusable_pvcs(cluster),
            settings.get_server_image(ctx.options),
        )
        raise_first([refusal] if refusal else [])
    if sts_options:
        deploy_plan.warnings += apply.choose_member_duties(cluster, params, facts)[1]
        deploy_plan.warnings += _list_size_warnings(deploy_plan) + _warn_about_kept_agent(ctx, deploy_plan)
        deploy_plan.pvc_guard_changes = apply.plan_pvc_finalizer_changes(
            ctx.kube, cluster, sts_options["guard_claims"], facts
        )
    if sts_options and facts.statefulset:
        recorded = field_ownership.read_field_names(facts.statefulset, names.DECLARED_FIELDS_ANNOTATION)
        deploy_plan.changes = convergence.plan_metadata_removal(
            ctx.kube, cluster, params, deploy_plan.changes, [*recorded, *deploy_plan.leftover_fields]
        )
    if sts_options and facts.namespace is not None and not params.adopt:
        deploy_plan.disabled_objects = convergence.plan_deletion_of_disabled_objects(
            ctx.kube, cluster, sts_options
        )
    return deploy_plan


def _list_size_warnings(deploy_plan: DeployPlan) -> list[str]:
    change = deploy_plan.statefulset_change
    return sizing.format_warnings(sizing.check_members(deploy_plan.cluster.profile, change.dry_run_result))


def _warn_about_kept_agent(ctx: ModuleContext, deploy_plan: DeployPlan) -> list[str]:
    """Return a warning if the members keep an outdated agent. Any restart would replace that agent."""
    if deploy_plan.template_change or not agent_update.is_due(deploy_plan.facts.statefulset):
        return []
    cause = apply.explain_kept_agent(deploy_plan.cluster, ctx.options, deploy_plan.facts)
    text = (
        f"agent_outdated: The members keep the agent of an earlier release, because {cause}. When that has"
        " changed, run the deploy playbook again."
    )
    return [text]


def _dry_run_in_new_namespace(
    ctx: ModuleContext, deploy_plan: DeployPlan, objects: list[dict[str, t.Any]]
) -> list[ObjectChange]:
    """Dry-run the objects in the namespace that was just created, and return the planned changes.

    On OpenShift the members' default user is known only now, so the objects are built again.
    """
    cluster, facts = deploy_plan.cluster, replace(deploy_plan.facts, namespace={})
    if sts_options := ctx.options.statefulset:
        namespace = wait_for_uid_range(ctx.kube, ctx.kube.get("Namespace", ctx.namespace))
        members = existing_objects.add_openshift_user(sts_options, namespace, None)
        ctx = ctx.with_options(replace(ctx.options, statefulset=members))
        facts = replace(facts, addresses=member_services_run.plan_addresses(ctx, cluster, facts))
        deploy_plan.facts = replace(deploy_plan.facts, addresses=facts.addresses)
        desired = apply.build_desired_objects(cluster, ctx.options, facts)
        objects = [obj for obj in desired if "namespace" in obj["metadata"]]
    return apply.dry_run_objects(ctx.kube, cluster, objects, facts, deploy_plan.force_conflicts)


def _apply_plan(ctx: ModuleContext, deploy_plan: DeployPlan) -> None:
    """Write all planned changes except a pod template change that needs a rolling update."""
    # Patch the PVCs first, while the resourceVersions that were read are still current.
    apply.apply_pvc_finalizer_changes(ctx.kube, deploy_plan.pvc_guard_changes)
    staged_change = deploy_plan.deferred_template_change
    changes = [change for change in deploy_plan.changes if change is not staged_change]
    # These come last, so that a new cluster stores no password before its NetworkPolicy is known to work.
    last_changes = [change for change in changes if change.desired["kind"] in ("Secret", "StatefulSet")]
    first_changes = [change for change in changes if change not in last_changes]
    apply_changes(ctx.kube, first_changes, deploy_plan.force_conflicts)
    for obj in deploy_plan.disabled_objects:
        ctx.kube.delete(obj)
    cluster, facts, sts_options = deploy_plan.cluster, deploy_plan.facts, ctx.options.statefulset
    member_services_run.apply_addresses(ctx, cluster, facts)
    if (
        sts_options
        and facts.needs_bootstrap
        and bootstrap.supports_split_brain_guard(cluster.profile, settings.get_server_image(ctx.options))
    ):
        name, files = config_plan.resolve_mounted_config(cluster, ctx.options, facts)
        bootstrap_run.make_config_map_mutable(
            ctx.kube, cluster, name, files, bootstrap.get_replicas_to_resume_with(facts.statefulset)
        )
    if sts_options and facts.is_first_start:  # for a running cluster, staging the template tests the image
        with report_changed_on_error(any(each.action != "unchanged" for each in first_changes)):
            _test_and_write_first_statefulset(ctx, deploy_plan, last_changes)
    else:
        apply_changes(ctx.kube, last_changes, deploy_plan.force_conflicts)
    if staged_change:
        message_placement.prepare_switch(ctx, cluster, staged_change)
    if (
        staged_change
        and staged_change.current
        and (
            patch := object_defaults.build_metadata_patch(staged_change.current, staged_change.dry_run_result)
        )
    ):
        ctx.kube.merge_patch("StatefulSet", ctx.namespace, ctx.name, patch)  # the other changes are staged


def _test_first_image(ctx: ModuleContext, deploy_plan: DeployPlan, change: ObjectChange) -> ImageFacts:
    """Return what the image of a new StatefulSet can do."""
    cluster, image = deploy_plan.cluster, settings.get_server_image(ctx.options)
    facts = ImageFacts.from_statefulset(cluster.profile, change.current or change.desired)
    if facts.is_listed(image):
        return facts
    # Imported here, so that a run with a known release loads no MQTT client.
    from ...copies.trial.run import ImageTrial

    is_recovery = bool(deploy_plan.facts.list_reusable_pvcs(cluster))  # the image has written those volumes
    trial = ImageTrial(ctx, facts, change.desired, image)
    for line in trial.carry_out(is_required=not (ctx.options.allow_unknown_version or is_recovery)):
        ctx.log(f"plan: {line}")
    return trial.facts


def _test_and_write_first_statefulset(
    ctx: ModuleContext, deploy_plan: DeployPlan, changes: list[ObjectChange]
) -> None:
    """Test the image and the NetworkPolicy, and then write the Secrets and the StatefulSet."""
    cluster, change = deploy_plan.cluster, deploy_plan.statefulset_change
    facts = _test_first_image(ctx, deploy_plan, change)
    current = change.current["spec"]["template"]["spec"] if change.current else None
    deploy_plan.warnings += member_duties.remove_unusable(
        facts, change.desired["spec"]["template"]["spec"], current
    )
    enforcement.delete_leftovers(ctx)
    is_tested = ctx.options.members["network_policy"] and deploy_plan.facts.has_no_data(cluster)
    digest = is_tested and enforcement.check_before_first_start(ctx, cluster.profile, change.desired)
    apply_changes(ctx.kube, changes, deploy_plan.force_conflicts)
    if digest:
        enforcement.record(ctx, ctx.name, digest)
    if facts.records:
        save_records(ctx, facts, require_statefulset(ctx.kube, ctx.namespace, ctx.name))


def _will_restart_broker(ctx: ModuleContext, deploy_plan: DeployPlan, change: ObjectChange) -> bool:
    """Return whether the broker gets its probes after this change of the members' StatefulSet."""
    facts = ImageFacts.from_statefulset(deploy_plan.cluster.profile, change.dry_run_result)
    if deploy_plan.template_change:
        facts = facts.assume_passed(settings.get_server_image(ctx.options))
    broker = (
        find_managed_broker(ctx.kube, ctx.namespace, ctx.name) if has_message_storage(facts.profile) else None
    )
    return layout_1.is_broker_restart_needed(facts, change.desired["spec"]["template"], broker)


def _replace_stuck_pods_and_undo_scale_in(
    ctx: ModuleContext, deploy_plan: DeployPlan
) -> list[dict[str, str]]:
    """Start members that would otherwise stay down, and return the actions that were taken.

    During a cluster's first start, unready pods with an outdated pod template are deleted. A StatefulSet that
    was scaled in is scaled back up.
    """
    actions: list[dict[str, str]] = []
    if deploy_plan.facts.is_first_start_unfinished:
        actions += member_startup.delete_outdated_unready_pods(
            ctx.kube,
            deploy_plan.cluster,
            deploy_plan.facts,
            bool(deploy_plan.template_change),
            ctx.check_mode,
        )
    if deploy_plan.facts.is_scaled_in:
        actions += member_startup.restore_replica_count(ctx, deploy_plan.cluster)
    return actions


def _finish_deployment_and_build_result(
    ctx: ModuleContext, deploy_plan: DeployPlan, revive_actions: list[dict[str, str]]
) -> dict[str, t.Any]:
    """Finish the deployment and return the module result.

    This deletes the unused ConfigMap and Secret copies, and records the members' PVCs in annotations.
    """
    params, sts_options = ctx.options, ctx.options.statefulset
    cluster, facts, staged_change = (
        deploy_plan.cluster,
        deploy_plan.facts,
        deploy_plan.deferred_template_change,
    )
    template = staged_change.dry_run_result["spec"]["template"] if staged_change else {}
    pruned = (
        _prune_unused_config_copies(ctx, cluster, facts, deploy_plan.changes, template) if sts_options else []
    )
    pruned += [
        {"action": "delete", "kind": obj["kind"], "name": obj["metadata"]["name"]}
        for obj in deploy_plan.disabled_objects
    ]
    is_bootstrapping = (
        facts.needs_bootstrap and bool(sts_options) and not _should_continue_bootstrap(ctx, deploy_plan)
    )
    retention = _retain_volumes(ctx, facts)
    pvc_record_result, annotated_pvcs, unannotated_pvcs = (
        _record_pvcs_in_annotations(ctx, deploy_plan, is_bootstrapping)
        if params.record_claims
        else (PvcRecordUpdateResult(), [], [])
    )
    if ctx.check_mode and sts_options and params.record_claims:
        annotated_pvcs += apply.list_pvcs_not_yet_created(cluster, facts)

    changes = deploy_plan.changes + [
        change for change in deploy_plan.pvc_guard_changes if change.action != "unchanged"
    ]
    differing = [change for change in changes if change.action != "unchanged"]
    mask_secret_name = admin_credentials.make_secret_hash_redactor(
        cluster, facts.admin_secret, ctx.check_mode
    )
    actions = [
        {
            "action": change.action,
            "kind": change.desired["kind"],
            "name": mask_secret_name(change.desired["metadata"]["name"]),
        }
        for change in changes
    ]
    address_actions = member_services_run.list_actions(cluster, facts.addresses)
    return {
        "changed": bool(
            revive_actions
            or address_actions
            or pruned
            or retention.volumes
            or pvc_record_result.changed
            or annotated_pvcs
            or (is_bootstrapping and ctx.check_mode)
        )
        or any(ctx.check_mode or change is not staged_change for change in differing),
        "summary": f"{len(differing)} of {len(changes)} objects were missing or out of date.",
        "template": template,
        "bootstrapping": is_bootstrapping,
        "broker_lacks_probes": any(
            _will_restart_broker(ctx, deploy_plan, each)
            for each in changes
            if each.desired["kind"] == "StatefulSet"
        ),
        "broker": _build_broker_connection_info(ctx, deploy_plan) if sts_options else None,
        "managed_broker": bool(
            sts_options
            and has_message_storage(cluster.profile)
            and find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
        ),
        "unguarded": apply.list_pvcs_not_yet_created(cluster, facts)
        if sts_options and sts_options["guard_claims"]
        else [],
        "unrecorded": sorted({*pvc_record_result.unrecorded_pvcs, *unannotated_pvcs}),
        "actions": [
            *actions,
            *address_actions,
            *revive_actions,
            *pruned,
            *({"action": "update", "kind": "PersistentVolume", "name": each} for each in retention.volumes),
            *pvc_record.build_result_entries_for_updated_record(ctx.name, pvc_record_result),
            *data_annotations.build_result_entries_for_annotated_pvcs(annotated_pvcs),
        ],
        "admin_secret": admin_credentials.build_admin_secret_summary(
            facts.admin_secret, {change.desired["kind"] for change in changes}
        ),
        "diff": [
            redacted_diff.build_diff(
                change.current,
                bootstrap.predict_object_after_bootstrap(change.dry_run_result),
                mask_secret_name,
            )
            for change in differing
        ],
        "warnings": [
            *(warn_if_kubernetes_too_old(_read_kubernetes_version(ctx)) if sts_options else ()),
            *render.list_option_warnings(cluster, params),
            *facts.addresses.warnings,
            *deploy_plan.warnings,
            *sizing.format_warnings(retention.warnings),
            *storage_class.list_parameter_warnings(facts.storage_class if params.storage else None),
            *convergence.format_leftover_warnings(ctx.name, deploy_plan.leftover_fields, bool(staged_change)),
            *pvc_record.format_unrecorded_pvc_warnings(pvc_record_result),
            *plan.list_unused_pvc_warnings(cluster, facts),
        ],
    }


def _retain_volumes(ctx: ModuleContext, facts: plan.DeployFacts) -> reclaim_policy.Retention:
    """Retain the volumes that are bound by now.

    :raises Refused: the volumes of members that have just started could not be retained.
    """
    if not (ctx.options.statefulset or ctx.options.record_claims):
        return reclaim_policy.Retention()
    members = facts.statefulset or ctx.kube.get("StatefulSet", ctx.name, ctx.namespace)
    if not ctx.options.statefulset:
        retention = reclaim_policy.retain_volumes(ctx.kube, members, ctx.check_mode)
        raise_first([each.to_error() for each in retention.warnings])
        return retention
    if members is None:
        return reclaim_policy.Retention()
    repositories = reclaim_policy.list_repository_pvcs(ctx.kube, ctx.namespace, ctx.name)
    backups = reclaim_policy.retain_repositories(ctx.kube, ctx.namespace, repositories, ctx.check_mode)
    if volume_safety.is_delete_requested(ctx.options):
        return backups
    own = reclaim_policy.retain_cluster_volumes(ctx.kube, members, ctx.check_mode)
    return reclaim_policy.Retention([*own.volumes, *backups.volumes], [*own.warnings, *backups.warnings])


def _read_kubernetes_version(ctx: ModuleContext) -> str:
    """Return the API server's version."""
    return str(ctx.kube.read_server_version().get("gitVersion", ""))


def _build_broker_connection_info(ctx: ModuleContext, deploy_plan: DeployPlan) -> dict[str, t.Any]:
    """Return the settings that a broker needs to connect after this deployment."""
    cluster, facts, statefulset = deploy_plan.cluster, deploy_plan.facts, deploy_plan.facts.statefulset
    config = config_plan.build_desired_member_config(cluster, ctx.options, facts)
    if statefulset and plan.must_keep_existing_pod_template(cluster, facts):
        (config,) = active_config.read_member_configs(
            ctx.kube, cluster.profile, cluster.namespace, [statefulset["spec"]["template"]]
        )
    policy = next(
        (
            change.dry_run_result
            for change in deploy_plan.changes
            if change.desired["kind"] == "NetworkPolicy"
        ),
        None,
    )
    return broker_access.build_connection_info(cluster.profile, config, policy)


def _record_pvcs_in_annotations(
    ctx: ModuleContext, deploy_plan: DeployPlan, is_bootstrapping: bool
) -> tuple[PvcRecordUpdateResult, list[str], list[str]]:
    """Record in annotations which PVC each member uses, and which server image writes to each PVC.

    The first annotation is on the StatefulSet, and the second is on each PVC. Return three values: the
    outcome for the StatefulSet, the PVCs that were annotated, and the PVCs that are not annotated yet.

    :param is_bootstrapping: the bootstrap is not finished, so nothing is recorded yet.
    """
    if is_bootstrapping or (not ctx.options.statefulset and _is_bootstrapping(ctx)):
        return (
            PvcRecordUpdateResult(changed=ctx.check_mode, unrecorded_pvcs=tuple(deploy_plan.cluster.pvcs)),
            [],
            [],
        )
    observer = create_observer(
        ctx,
        ctx.choose_server_profile(None),
        content=COMPARE_IF_LOG_PURGED,
        profile_of=ctx.choose_server_profile,
    )
    discarded = parse_discard_messages_option(
        ctx, ctx.options.members["discard_messages"] if ctx.options.statefulset else ()
    )

    @functools.cache  # once, even if the write is retried
    def request_broker_restart() -> None:
        if broker := find_managed_broker(ctx.kube, ctx.namespace, ctx.name):
            request_restart(ctx.kube, broker)
            deploy_plan.warnings.append(
                "broker_outdated: The broker must be restarted, because it still caches the offsets of the"
                " lost MQTT messages."
            )

    recorded = pvc_record_act.record_pvcs_on_statefulset(
        observer, ctx.check_mode, discarded, before_accepting_loss=request_broker_restart
    )
    raise_first([each.to_error() for each in recorded.blockers if each.code == "messages_at_risk"])
    deploy_plan.warnings += shard_loss.format_message_loss_lines(recorded.message_loss, ctx.name)
    return recorded, *data_annotations_act.annotate_member_pvcs(observer, ctx.check_mode)


def _is_bootstrapping(ctx: ModuleContext) -> bool:
    return bool(names.get_bootstrap_replica_count(ctx.kube.get("StatefulSet", ctx.name, ctx.namespace) or {}))


def _prune_unused_config_copies(
    ctx: ModuleContext,
    cluster: settings.ClusterSpec,
    facts: plan.DeployFacts,
    changes: list[ObjectChange],
    template: dict[str, t.Any],
) -> list[dict[str, str]]:
    """Delete the ConfigMap and Secret copies that no revision references, and return the actions.

    In check mode, nothing is deleted.
    """
    current = {
        (change.desired["kind"], change.desired["metadata"]["name"])
        for change in changes
        if change.desired is not change.current  # an old copy that only loses a label is not in use
    }
    if facts.config_map is not None and not ctx.options.config:  # otherwise ``changes`` has the copy
        current.add(
            ("ConfigMap", render.build_versioned_config_map_name(cluster, facts.config_map.get("data", {})))
        )
    pending_template = {"spec": template["spec"]} if template else None
    # An update creates its copies before it writes the pod template, so only the Lease's holder may delete.
    unused = prune.find_unused_config_copies(ctx.kube, cluster, pending_template, current)
    for obj in () if ctx.check_mode else unused:
        ctx.kube.delete(obj)
    return [{"action": "delete", "kind": obj["kind"], "name": obj["metadata"]["name"]} for obj in unused]


def _check_free_capacity(
    ctx: ModuleContext, cluster: settings.ClusterSpec, facts: plan.DeployFacts, objects: list[Object]
) -> list[Reason]:
    """Return a warning if the members of a new cluster would stay Pending."""
    if not ctx.options.statefulset or not facts.is_first_start:
        return []
    desired = next(obj for obj in objects if obj["kind"] == "StatefulSet")
    return capacity_check.check_new_pods(ctx, sizing.MEMBER, desired, cluster.replicas, facts.nodes or ())


def _check_preconditions_and_dry_run(
    ctx: ModuleContext, cluster: settings.ClusterSpec, facts: plan.DeployFacts
) -> DeployPlan:
    """Check the preconditions, dry-run all objects, and return the plan.

    Field conflicts are always forced when an existing StatefulSet is adopted.

    :raises Refused: a precondition failed, or another tool created the StatefulSet and ``adopt`` is not set.
    """
    params, statefulset = ctx.options, facts.statefulset
    raise_first(member_startup.check_statefulset_not_terminating(statefulset))
    if statefulset and not (
        facts.is_scaled_in or facts.is_first_start_unfinished or facts.restoring_backup_id
    ):
        scaling = manual_scaling.detect_manual_scaling(ctx, statefulset, list(facts.pvcs.values()))
        if scaling and (params.statefulset or cluster.replicas != scaling.member_count):
            raise scaling.reason.to_error()
    facts = replace(facts, addresses=member_services_run.plan_addresses(ctx, cluster, facts))
    objects = apply.build_desired_objects(cluster, params, facts)
    require_driver = bool(params.storage and params.storage["require_driver"])
    refusals = [
        *plan.check_preconditions(cluster, facts, objects, require_driver),
        *config_plan.check_raft_group_counts_unchanged(cluster, params, facts),
    ]
    shortage = _check_free_capacity(ctx, cluster, facts, objects)
    for refusal in refusals:
        if refusal.reason == "node_too_small" and shortage:
            refusal.hint = shortage[0].hint
    raise_first(drop_node_size_error_if_autoscaled(ctx.kube, refusals))
    volume_safety.check_new_objects(ctx, cluster, facts, objects)
    capacity_check.warn_now(ctx, shortage)
    if statefulset is None or not plan.must_keep_existing_pod_template(cluster, facts):
        changes = apply.dry_run_objects(ctx.kube, cluster, objects, facts, params.force)
        if facts.namespace is not None:
            admission_checks.check_pod_and_pvc_admission(
                ctx.kube, changes, bool(facts.orphaned_pods or facts.list_reusable_pvcs(cluster))
            )
        changes, leftovers = apply.keep_pod_template_if_options_unchanged(
            ctx.kube, cluster, params, facts, changes, params.force
        )
        return DeployPlan(cluster, facts, changes, [], params.force, leftovers)
    changes = apply.dry_run_objects(
        ctx.kube, cluster, plan.build_objects_for_adoption(objects, statefulset), facts, force=True
    )
    if not params.adopt and not is_externally_created(statefulset):
        raise_first([existing_objects.build_raft_id_mismatch_error(cluster.profile)])
    if not params.adopt:
        template = next(obj["spec"]["template"] for obj in objects if obj["kind"] == "StatefulSet")
        raise_first([plan.build_adoption_required_error(statefulset, changes, template)])
    return DeployPlan(cluster, facts, changes, [], True)
