# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_apply``: plans every object with a dry run, then writes the ones that differ."""

from __future__ import annotations

import contextlib
import typing as t
from dataclasses import dataclass, replace

from ..cluster import names, object_defaults
from ..cluster.observe import COMPARE_IF_LOG_PURGED
from ..cluster.views import is_blocking_evictions
from ..context import ModuleContext
from ..errors import Forbidden, PcError, raise_first, report_changed_on_error
from ..k8s.lookups import ignore_node_size_if_autoscaled
from ..k8s.tested_versions import version_warnings
from ..nodes.observe import check_network_policy_enforcement
from ..operation.run_context import run_with_lease
from ..volumes import data_annotations, data_annotations_act, pvc_record, pvc_record_act
from ..volumes.pvc_record import PvcRecordResult
from . import (
    active_config,
    admin_credentials,
    admission_checks,
    apply,
    bootstrap,
    bootstrap_run,
    broker_access,
    config_plan,
    existing_objects,
    member_startup,
    plan,
    prune,
    redacted_diff,
    render,
    settings,
)


@dataclass
class DeployPlan:
    """What a deployment is to write, and what that stands on."""

    cluster: settings.ClusterSpec
    facts: plan.DeployFacts
    changes: list[plan.ObjectChange]
    pvc_guard_changes: list[plan.ObjectChange]  # of claims
    force_conflicts: bool  # other field managers are overruled

    @property
    def template_change(self) -> plan.ObjectChange | None:
        """The StatefulSet's step, where its pod template differs."""
        return plan.find_template_change(self.changes)

    @property
    def staged_template_change(self) -> plan.ObjectChange | None:
        """The same, where members run on the old template: they move behind gates, not here."""
        return None if self.facts.is_first_start_unfinished else self.template_change


def deploy(job: ModuleContext) -> dict[str, t.Any]:
    """Check the options, read, refuse or rehearse, then write what differs."""
    planned = _build_plan(job)
    if not job.check_mode:
        _apply_plan(job, planned)
    brought = _revive_members(job, planned)
    with report_changed_on_error(
        bool(brought) or any(step.action != "unchanged" for step in planned.changes)
    ):
        started = _should_continue_bootstrap(job, planned) and bootstrap_run.start_members(job)
    result = _finalize_and_build_result(job, planned, brought)
    return {**result, "changed": result["changed"] or started}


def _should_continue_bootstrap(job: ModuleContext, planned: DeployPlan) -> bool:
    """Check whether this call starts the members; a call for only the class or the configuration does not."""
    want = job.params
    has_parts = any(want[part] for part in settings.COMPONENTS_SPEC)
    concerned = bool(want["statefulset"] and planned.facts.needs_bootstrap) or not has_parts
    return concerned and want["wait_timeout"] > 0 and not job.check_mode


def _build_plan(job: ModuleContext) -> DeployPlan:
    """:raises Refused: something speaks against it; nothing is changed."""
    want, members = job.params, job.params["statefulset"]
    where = member_startup.resolve_cluster_spec(job)
    named = settings.apply_default_image(members)
    render.validate_options(where, want, named)
    job.object_defaults.inherit_from(None)  # a deployment says what there is to be, whatever the set had
    facts = replace(apply.read_facts(job.kube, where, want), is_image_specified=named)
    existing_objects.set_default_openshift_user(
        members, facts.namespace, None if facts.is_first_start_unfinished else facts.statefulset
    )
    if not named:
        existing_objects.keep_current_image(members, facts.statefulset, where.profile.container_name)

    steps, force = _check_and_dry_run(job, where, facts)
    planned = DeployPlan(where, facts, steps, [], force)
    if planned.staged_template_change and facts.is_scaled_in:
        raise_first([member_startup.build_scaled_in_template_error(where, planned.staged_template_change)])
    if planned.staged_template_change and not want["stage"]:
        raise_first([plan.build_template_changed_error(planned.staged_template_change)])
    if planned.staged_template_change and planned.staged_template_change.current and not named:
        against = existing_objects.check_unfinished_image_update(
            planned.staged_template_change.current, facts.list_reusable_pvcs(where), members["image"]
        )
        raise_first([against] if against else [])
    if members:
        planned.pvc_guard_changes = apply.plan_pvc_guard_changes(
            job.kube, where, members["guard_claims"], facts
        )
    return planned


def _apply_plan(job: ModuleContext, planned: DeployPlan) -> None:
    """Everything but a template that members run on."""
    anew = replace(planned.facts, namespace={})
    planned.changes = admission_checks.create_namespace_and_dry_run(
        job.kube,
        planned.changes,
        lambda objects: apply.dry_run_objects(
            job.kube, planned.cluster, objects, anew, planned.force_conflicts
        ),
    )
    apply.apply_pvc_guard_changes(
        job.kube, planned.pvc_guard_changes
    )  # first, since the claims' versions are those that were read
    moved = planned.staged_template_change
    steps = [step for step in planned.changes if step is not moved]
    statefulsets = [step for step in steps if step.desired["kind"] == "StatefulSet"]
    apply.apply_changes(
        job.kube, [step for step in steps if step not in statefulsets], planned.force_conflicts
    )
    where, facts, members = planned.cluster, planned.facts, job.params["statefulset"]
    if members and facts.needs_bootstrap and bootstrap.supports_join_guard(where.profile, members["image"]):
        name, files = config_plan.resolve_mounted_config(where, job.params, facts)
        bootstrap_run.make_config_map_mutable(
            job.kube, where, name, files, bootstrap.count_started_members(facts.statefulset)
        )
    apply.apply_changes(job.kube, statefulsets, planned.force_conflicts)
    if any(step.current and is_blocking_evictions(step.current) for step in planned.changes):
        # Taking the Lease allows evictions again after a killed operation. A running one does that itself.
        with contextlib.suppress(PcError), run_with_lease(job, "deploy"):
            pass
    if (
        moved
        and moved.current
        and (patch := object_defaults.build_metadata_patch(moved.current, moved.dry_run_result))
    ):
        job.kube.merge_patch("StatefulSet", job.namespace, job.name, patch)  # the rest of it is staged


def _revive_members(job: ModuleContext, planned: DeployPlan) -> list[dict[str, str]]:
    """Members that stand on a template that never worked, or were scaled away, come (back); the actions."""
    done: list[dict[str, str]] = []
    if planned.facts.is_first_start_unfinished:
        done += member_startup.delete_outdated_unready_pods(
            job.kube, planned.cluster, planned.facts, bool(planned.template_change), job.check_mode
        )
    if planned.facts.is_scaled_in:
        done += member_startup.restore_replica_count(job, planned.cluster)
    return done


def _finalize_and_build_result(
    job: ModuleContext, planned: DeployPlan, brought: list[dict[str, str]]
) -> dict[str, t.Any]:
    """Take away what no revision names, record the claims; tell all that was done."""
    want, members = job.params, job.params["statefulset"]
    where, facts, moved = planned.cluster, planned.facts, planned.staged_template_change
    template = moved.dry_run_result["spec"]["template"] if moved else {}
    pruned = _prune_unused_copies(job, where, facts, planned.changes, template) if members else []
    starting = facts.needs_bootstrap and bool(members) and not _should_continue_bootstrap(job, planned)
    recorded, noted, silent = (
        _record_pvcs(job, planned, starting) if want["record_claims"] else (PvcRecordResult(), [], [])
    )
    if job.check_mode and members and want["record_claims"]:
        noted += apply.list_uncreated_pvcs(where, facts)

    first = members and members["network_policy"] and facts.statefulset is None
    exposed = check_network_policy_enforcement(job.kube, facts.nodes or ()) if first else []

    steps = planned.changes + [step for step in planned.pvc_guard_changes if step.action != "unchanged"]
    differing = [step for step in steps if step.action != "unchanged"]
    told = admin_credentials.build_secret_name_masker(where, facts.admin_secret, job.check_mode)
    done = [
        {"action": s.action, "kind": s.desired["kind"], "name": told(s.desired["metadata"]["name"])}
        for s in steps
    ]
    return {
        "changed": bool(brought or pruned or recorded.changed or noted or (starting and job.check_mode))
        or any(job.check_mode or step is not moved for step in differing),
        "summary": f"{len(differing)} of {len(steps)} objects were not as wanted",
        "template": template,
        "bootstrapping": starting,
        "broker": _build_broker_connection_info(job, planned) if members else None,
        "unguarded": apply.list_uncreated_pvcs(where, facts) if members and members["guard_claims"] else [],
        "unrecorded": sorted({*recorded.unrecorded_pvcs, *silent}),
        "actions": [
            *done,
            *brought,
            *pruned,
            *pvc_record.build_record_actions(job.name, recorded),
            *data_annotations.build_pvc_record_actions(noted),
        ],
        "admin_secret": admin_credentials.build_secret_result(
            facts.admin_secret, {step.desired["kind"] for step in steps}
        ),
        "diff": [_build_diff(step, told) for step in differing],
        "warnings": [
            *(version_warnings(_read_kubernetes_version(job)) if members else ()),
            *render.list_option_warnings(where, want),
            *apply.list_default_credentials_warnings(where, want, facts),
            *pvc_record.format_record_warnings(recorded),
            *plan.list_unused_pvc_warnings(where, facts),
            *(f"{each.code}: {each.message}" for each in exposed),
        ],
    }


def _read_kubernetes_version(job: ModuleContext) -> str:
    """Return the API server's version; empty if this account may not read it."""
    try:
        return str(job.kube.read_server_version().get("gitVersion", ""))
    except Forbidden:
        return ""


def _build_broker_connection_info(job: ModuleContext, planned: DeployPlan) -> dict[str, t.Any]:
    """Return what a broker needs, as it is after this deployment."""
    where, facts, live = planned.cluster, planned.facts, planned.facts.statefulset
    config = config_plan.build_desired_member_config(where, job.params, facts)
    if live and plan.is_adopted(where, facts):
        (config,) = active_config.read_member_configs(
            job.kube, where.profile, where.namespace, [live["spec"]["template"]]
        )
    policy = next(
        (step.dry_run_result for step in planned.changes if step.desired["kind"] == "NetworkPolicy"), None
    )
    return broker_access.build_connection_info(where.profile, config, policy, policy_known=True)


def _record_pvcs(
    job: ModuleContext, planned: DeployPlan, starting: bool
) -> tuple[PvcRecordResult, list[str], list[str]]:
    """The claims, as the set that is there by now has them; those on which was noted what has written to
    them, and those that do not say it yet.

    :param starting: the bootstrap is not finished, so nothing is recorded yet.
    """
    if starting or (not job.params["statefulset"] and _is_bootstrapping(job)):
        return PvcRecordResult(changed=job.check_mode, unrecorded_pvcs=tuple(planned.cluster.pvcs)), [], []
    observer = job.new_observer(
        job.profile_for_statefulset(None),
        content=COMPARE_IF_LOG_PURGED,
        profile_of=job.profile_for_statefulset,
    )
    return pvc_record_act.record_member_pvcs(
        observer, job.check_mode
    ), *data_annotations_act.annotate_member_pvcs(observer, job.check_mode)


def _is_bootstrapping(job: ModuleContext) -> bool:
    return bool(names.get_bootstrap_replicas(job.kube.get("StatefulSet", job.name, job.namespace) or {}))


def _prune_unused_copies(
    job: ModuleContext,
    where: settings.ClusterSpec,
    facts: plan.DeployFacts,
    steps: list[plan.ObjectChange],
    template: dict[str, t.Any],
) -> list[dict[str, str]]:
    """Copies of configuration and login that no revision names any more go, or in check mode would."""
    current = {(s.desired["kind"], s.desired["metadata"]["name"]) for s in steps}
    if facts.config_map is not None and not job.params["config"]:  # else it is among the steps
        current.add(
            ("ConfigMap", render.build_versioned_config_map_name(where, facts.config_map.get("data", {})))
        )
    coming = {"spec": template["spec"]} if template else None
    if job.check_mode:
        gone = prune.find_unused_copies(job.kube, where, coming, current)
    else:
        gone = prune.delete_unused_copies(job, where, coming, current)
    return [{"action": "delete", "kind": o["kind"], "name": o["metadata"]["name"]} for o in gone]


def _check_and_dry_run(
    job: ModuleContext, where: settings.ClusterSpec, facts: plan.DeployFacts
) -> tuple[list[plan.ObjectChange], bool]:
    """What each write would make, and whether other field managers are overruled: where a set is adopted they
    are.

    :raises Refused: something speaks against it, or the set is somebody else's and is not to be adopted.
    """
    want, live = job.params, facts.statefulset
    raise_first(member_startup.check_statefulset_terminating(live))
    objects = apply.build_desired_objects(where, want, facts)
    require_driver = bool(want["storage"] and want["storage"]["require_driver"])
    against = [
        *plan.check_preconditions(where, facts, objects, require_driver),
        *config_plan.list_settings_refusals(where, want, facts),
    ]
    raise_first(ignore_node_size_if_autoscaled(job.kube, against))
    if live is None or not plan.is_adopted(where, facts):
        steps = apply.dry_run_objects(job.kube, where, objects, facts, want["force"])
        if facts.namespace is not None:
            admission_checks.check_member_admission(
                job.kube, steps, bool(facts.orphaned_pods or facts.list_reusable_pvcs(where))
            )
        return apply.avoid_needless_template_change(job.kube, where, want, facts, steps, want["force"]), want[
            "force"
        ]
    steps = apply.dry_run_objects(
        job.kube, where, plan.build_objects_for_adoption(objects, live), facts, force=True
    )
    if not want["adopt"] and not plan.is_externally_created(live):
        raise_first([existing_objects.build_raft_id_mismatch_error(where.profile)])
    if not want["adopt"]:
        template = next(o["spec"]["template"] for o in objects if o["kind"] == "StatefulSet")
        raise_first([plan.build_adoption_required_error(live, steps, template)])
    return steps, True


def _build_diff(step: plan.ObjectChange, told: t.Callable[[str], str]) -> dict[str, str]:
    import yaml  # comes with the kubernetes library, whose absence is reported before

    header = told(f"{step.desired['kind']} {step.desired['metadata']['name']}")
    before, after = (
        told(yaml.safe_dump(each, sort_keys=True)) if each else ""
        for each in redacted_diff.build_before_and_after(
            step.current, bootstrap.preview_after_bootstrap(step.dry_run_result)
        )
    )
    return {"before_header": header, "after_header": header, "before": before, "after": after}
