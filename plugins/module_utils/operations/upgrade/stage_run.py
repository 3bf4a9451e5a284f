# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Implements ``pc_stage``: checks a new pod template and writes it without restarting a member."""

from __future__ import annotations

import copy
import typing as t
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import raise_first
from ...cluster import members, views
from ...cluster.health import sizing
from ...cluster.health.advice import adapt_hints_to_cluster
from ...cluster.image_facts import ImageFacts
from ...cluster.model import Health, Observation
from ...engine.context import ModuleContext
from ...engine.locking.lock import raise_if_restore_unfinished
from ...engine.locking.service_removal import forecast_client_stall
from ...engine.manual_scaling import detect_manual_scaling
from ...engine.messages.message_watch import warn_before_stopping
from ...engine.new_pods.placeholders import FitCheck
from ...engine.operation import Operation, Plan
from ...engine.restarts.resize_rules import is_resource_only_change
from ...engine.restarts.restart_costs import read_restart_costs
from ...k8s.client import require_statefulset
from ...migrate import stamp
from ...render import active_config, agent, member_duties, settings
from ...render.changes import iter_changed_paths
from ...render.pod_template import render_pod_template
from ...server.command import list_duties
from ...server.duties import LOG_HOLD
from . import checks, in_place, patches, repair, resize_run, stage
from .changes import Changes, choose_template, limit_member_settings, parse_changes
from .forecast import build_rollout_plan, format_rollout_plan
from .image_trial import try_image
from .moves.volume_keeper import can_keep_volumes_mounted
from .pull import pre_pull_image


class StageRequest(t.NamedTuple):
    """The options of ``pc_stage``. Times are in seconds, and a maximum age of 0 means no limit."""

    changes: Changes
    options: stage.StageOptions
    order: str
    force: bool  # take over the fields of a ConfigMap that another field manager owns
    bring_image: bool
    image_timeout: int
    backup_max_age: int
    proof_max_age: int


class Draft(t.NamedTuple):
    """The new pod template, and what is written with it."""

    template: Object
    staged: stage.StagedTemplate
    config_maps: list[Object]
    rebuilt_config_maps: list[Object]  # those of ``config_maps`` that replace a deleted one
    facts: ImageFacts
    notes: list[str]  # for the plan
    warnings: list[str]


def parse_request(ctx: ModuleContext) -> StageRequest:
    """Return the module parameters as a request to stage a pod template, or raise BadInput."""
    params = ctx.options
    return StageRequest(
        changes=parse_changes(ctx.profile, params),
        options=stage.StageOptions(
            params.allow_downgrade, params.allow_unknown_version, is_deployment=bool(params.template)
        ),
        order=params.order,
        force=params.force,
        bring_image=params.bring_image,
        image_timeout=params.image_timeout,
        backup_max_age=params.backup_max_age,
        proof_max_age=params.proof_max_age or 0,
    )


def stage_pod_template(ctx: ModuleContext) -> dict[str, t.Any]:
    """Write a new pod template to the StatefulSet without restarting a pod, and return the result.

    The template is checked first, and its image is pulled on the members' nodes.
    """
    return stage.defer_if_offline(ctx, Staging(ctx))


class Staging(Operation):
    """Writes a new pod template. With ``keep_lease``, the Lease then passes to the next task."""

    name = "stage"

    def __init__(self, ctx: ModuleContext) -> None:
        super().__init__(ctx)
        self._request = parse_request(ctx)

    def plan(self) -> Plan:
        """Render the template, and compare it with the StatefulSet's."""
        self._draft = _draft_template(self.ctx, self._request)
        self._is_new = self._draft.staged.changed
        if self._is_new:
            return Plan(True, {})
        self._describe_update()
        self._fit = _check_staged_template(self.ctx, self._draft, self._observation)
        lines = self._fit.describe() if self._fit else []
        self.result["plan"]["notes"] += lines
        return Plan(bool(self._draft.rebuilt_config_maps or lines), {})

    def check(self) -> None:
        """Test the image in a trial, check the preconditions, and find a node for each new pod."""
        ctx = self.ctx
        if self._is_new:
            self._draft = _apply_image_trial(ctx, self._request, self._draft)
            self._describe_update()
            if self._draft.staged.changed:
                self._check_new_template()
            else:  # the only change was a duty that the image cannot have
                self._fit = _check_staged_template(ctx, self._draft, self._observation)
        if self._fit and not ctx.check_mode:
            self._fit.carry_out(ctx)

    def _describe_update(self) -> None:
        """Observe the cluster, and put the changes and the order of the restarts into the result."""
        ctx, draft, staged = self.ctx, self._draft, self._draft.staged
        old, new = (each["spec"]["template"] for each in (staged.statefulset, staged.patched_statefulset))
        self._observation, self._health = stage.observe_health_after_transient_problems(
            ctx, records_installs=not ctx.check_mode
        )
        plan = _build_plan(ctx, self._request.order, self._observation, self._health, staged)
        plan["notes"] += draft.notes
        ctx.warnings.extend(draft.warnings)
        if not self._request.changes.template:  # a deployment has warned
            ctx.warnings.extend(
                sizing.format_warnings(sizing.check_members(ctx.profile, staged.patched_statefulset))
            )
        self.result = {
            "changed": staged.changed or bool(draft.rebuilt_config_maps),
            "staged": views.hash_pod_template(new),
            "previous": patches.get_previous_revision(staged.statefulset),
            "changes": sorted(iter_changed_paths("", old, new)),
            "plan": plan,
            "lease_holder": "",
        }

    def _check_new_template(self) -> None:
        ctx, request, draft, plan = self.ctx, self._request, self._draft, self.result["plan"]
        statefulset, template = draft.staged.statefulset, draft.staged.patched_statefulset["spec"]["template"]
        self._change = active_config.TemplateChange(
            ctx.kube, ctx.profile, statefulset, template, draft.config_maps
        )
        raise_first(self._change.check_raft_group_counts())
        plan["notes"] += resize_run.describe_resize_plan(ctx, statefulset, template)
        plan["notes"] += in_place.describe_plan(statefulset["spec"]["template"], template)
        self._fit = _check_preconditions(ctx, request, draft, self._observation, self._health)
        plan["notes"] += self._fit.describe()
        self._change.open_engine_port(dry_run=True)
        if plan["order"] == "leader_last":
            options = replace(request.options, leader_last=True)
            staged = stage.dry_run_pod_template_patch(ctx.kube, statefulset, draft.template, options)
            self._draft = draft._replace(staged=staged)
        for line in format_rollout_plan(plan):
            ctx.log(line)
        warn_before_stopping(ctx, self._observation)

    def act(self) -> Object:
        """Pull the image, and write the ConfigMaps and the template."""
        ctx, request, draft = self.ctx, self._request, self._draft
        if draft.staged.changed:
            _pull_image_and_write_template(
                ctx, request, self._observation, draft.staged, draft.config_maps, self._change
            )
        else:
            stage.apply_config_maps(ctx.kube, draft.rebuilt_config_maps, request.force)
        return {**self.result, "lease_holder": ctx.lock.hand_over() if ctx.options.keep_lease else ""}


def _draft_template(ctx: ModuleContext, request: StageRequest) -> Draft:
    """Build the new pod template, and dry-run its patch."""
    kube, changes, options = ctx.kube, request.changes, request.options
    statefulset = require_statefulset(kube, ctx.namespace, ctx.name)
    current = statefulset["spec"]["template"]
    spec = settings.ClusterSpec(
        ctx.namespace, ctx.name, statefulset["spec"].get("replicas", 1), "cluster.local", ctx.profile
    )
    rebuilt = stage.rebuild_missing_config_map(kube, spec, current)
    config_maps = stage.build_changed_config_maps(kube, spec, current, changes, rebuilt)
    template_options, warnings = changes.options, list[str]()
    if config_maps:
        template_options = template_options._replace(config_map=config_maps[-1]["metadata"]["name"])
    if not changes.template:
        template_options, warnings = limit_member_settings(spec, statefulset, template_options)
    template = changes.template or render_pod_template(spec, template_options, current, current["spec"])
    staged = stage.dry_run_pod_template_patch(kube, statefulset, template, options)
    requested = staged.patched_statefulset["spec"]["template"]
    completed = copy.deepcopy(
        requested if changes.template else choose_template(spec, statefulset, template_options, requested)
    )

    if completed != current and not changes.template:
        _require_current_layout(ctx, statefulset)

    notes = member_duties.remove_if_config_is_unsuitable(ctx.profile, completed, config_maps)
    if completed != requested:
        template = completed
        staged = stage.dry_run_pod_template_patch(kube, statefulset, template, options)
    facts = ImageFacts.from_statefulset(ctx.profile, statefulset)
    return Draft(template, staged, [*config_maps, *rebuilt], rebuilt, facts, notes, warnings + notes)


def _apply_image_trial(ctx: ModuleContext, request: StageRequest, draft: Draft) -> Draft:
    """Test the template's image, and return the draft with the agent and the duties for that image."""
    staged, template = draft.staged, draft.template
    drafted = staged.patched_statefulset["spec"]["template"]
    tested = copy.deepcopy(drafted)
    statefulset, facts, trial_lines = try_image(ctx, staged.statefulset, tested, request.options)
    current = statefulset["spec"]["template"]
    notes = member_duties.remove_unusable(facts, tested["spec"], current["spec"])
    # Without its new duties, a deployment's template has the running agent again.
    brings_agent = request.options.is_deployment and not agent.has_outdated_agent(drafted["spec"])
    if brings_agent and agent.has_outdated_agent(tested["spec"]):
        member_duties.update_agent(facts, tested["spec"])
    elif is_resource_only_change(current, tested):  # the pods may be resized in place
        agent.match_server(tested["spec"], ctx.profile.find_container(tested["spec"]))
    elif tested != current:
        member_duties.update_agent(facts, tested["spec"])
    if tested != drafted:
        template = tested
        staged = stage.dry_run_pod_template_patch(ctx.kube, statefulset, template, request.options)
    return draft._replace(
        template=template,
        staged=replace(staged, statefulset=statefulset),
        facts=facts,
        notes=[*trial_lines, *draft.notes, *notes],
        warnings=draft.warnings + notes,
    )


def _require_current_layout(ctx: ModuleContext, statefulset: Object) -> None:
    """Raise Refused if the cluster needs a conversion, unless the new template may repair crashed members.

    What would also stop ``deploy`` is reported first.
    """
    if not (reasons := stamp.check_layout(statefulset)):
        return
    raise_if_restore_unfinished(ctx)
    raise_first(checks.check_no_other_operation(statefulset))
    if not checks.must_repair_first(
        *stage.observe_health_after_transient_problems(ctx, records_installs=False)
    ):
        raise reasons[0].to_error()


def _check_preconditions(
    ctx: ModuleContext, request: StageRequest, draft: Draft, observation: Observation, health: Health
) -> FitCheck:
    """Raise Refused if a precondition fails. Return the check of the nodes, which may need to write."""
    _raise_if_scaled_manually(ctx, draft.staged.statefulset, observation, health)
    health = adapt_hints_to_cluster(observation, health, ctx.namespace)
    stage.apply_config_maps(ctx.kube, draft.config_maps, request.force, dry_run=True)
    pod_errors, fit = stage.check_pods_can_start(ctx, draft.staged, draft.config_maps)
    errors = stage.check_preconditions(
        ctx.kube, draft.facts, observation, health, draft.staged, request.options, pod_errors
    )
    if request.backup_max_age or request.proof_max_age:
        # Imported here, so that runs without a backup requirement do not load the backup package.
        from ...backups.freshness import check_recent_backup

        errors += check_recent_backup(ctx, request.backup_max_age, request.proof_max_age)
    raise_first(errors)
    return fit


def _check_staged_template(ctx: ModuleContext, draft: Draft, observation: Observation) -> FitCheck | None:
    """Check a template again if members have yet to get it, and return the check of the nodes for them.

    A canary update may have staged the template days ago.
    """
    rebuilt, sts = draft.rebuilt_config_maps, observation.sts
    if not rebuilt and not (sts and members.list_outdated_members(observation, sts)):
        return None
    raise_first(stage.check_staged_storage_format(ctx, draft.staged.statefulset))
    errors, fit = stage.check_pods_can_start(ctx, draft.staged, rebuilt)
    raise_first(errors)
    warn_before_stopping(ctx, observation)
    return fit


def _build_plan(
    ctx: ModuleContext, order: str, observation: Observation, health: Health, staged: stage.StagedTemplate
) -> dict[str, t.Any]:
    """Return the plan of the update. If members have crashed, the plan starts with their repair."""
    config_map_name = views.find_config_volume(staged.statefulset["spec"]["template"])["configMap"]["name"]
    keeps_volumes = can_keep_volumes_mounted(ctx, observation)
    costs = read_restart_costs(
        ctx.kube, ctx.namespace, observation, ctx.profile, config_map_name, keeps_volumes
    )
    container = ctx.profile.find_template_container(staged.patched_statefulset)
    if observation.sts and LOG_HOLD not in list_duties(container):  # the plan must not count on the hold
        observation = replace(observation, sts=replace(observation.sts, has_log_hold=False))
    image, warning = container["image"], forecast_client_stall(ctx, observation)
    if not checks.must_repair_first(observation, health):
        is_canary = ctx.options.canary
        return build_rollout_plan(observation, health, image, order, costs, warning, is_canary=is_canary)
    # The order leader_last uses the strategy OnDelete, which lets any member get the new template first.
    plan = build_rollout_plan(observation, health, image, "leader_last", costs, warning)
    return repair.put_stopped_members_first(plan, observation)


def _raise_if_scaled_manually(
    ctx: ModuleContext, statefulset: Object, observation: Observation, health: Health
) -> None:
    if not health.healthy and (
        scaling := detect_manual_scaling(ctx, statefulset, observed=(observation, health))
    ):
        raise scaling.reason.to_error()


def _pull_image_and_write_template(
    ctx: ModuleContext,
    request: StageRequest,
    observation: Observation,
    staged: stage.StagedTemplate,
    config_maps: list[Object],
    change: active_config.TemplateChange,
) -> None:
    pods = [member.pod for member in observation.members if member.pod and member.pod.node]
    old, new = (each["spec"]["template"]["spec"] for each in (staged.statefulset, staged.patched_statefulset))
    image, python_image = ctx.profile.find_container(new)["image"], agent.get_python_image(new)
    nodes_by_image = {image: {pod.node for pod in pods if pod.image == image}}  # these nodes have it
    if python_image not in ("", agent.get_python_image(old)):
        nodes_by_image[python_image] = set()
    for each in nodes_by_image if request.bring_image else ():
        pre_pull_image(
            ctx.kube,
            ctx.profile,
            staged.patched_statefulset,
            each,
            {pod.node for pod in pods},
            request.image_timeout,
            ctx.progress.log,
            nodes_by_image[each],
        )
    change.open_engine_port(dry_run=False)
    # Write the ConfigMaps first, so that no revision ever refers to a ConfigMap that does not exist.
    stage.apply_config_maps(ctx.kube, config_maps, request.force)
    stage.write_pod_template(ctx.kube, staged)
