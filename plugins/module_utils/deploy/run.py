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
    admin,
    apply,
    bootstrap,
    bootstrap_run,
    broker_access,
    config_plan,
    existing,
    founding,
    fresh,
    in_use,
    manifests,
    plan,
    prune,
    settings,
    shown,
)


@dataclass
class Planned:
    """What a deployment is to write, and what that stands on."""

    where: settings.Cluster
    facts: plan.Facts
    steps: list[plan.Step]
    guards: list[plan.Step]  # of claims
    force: bool  # other field managers are overruled

    @property
    def changed(self) -> plan.Step | None:
        """The StatefulSet's step, where its pod template differs."""
        return plan.template_change(self.steps)

    @property
    def moved(self) -> plan.Step | None:
        """The same, where members run on the old template: they move behind gates, not here."""
        return None if self.facts.founding else self.changed


def deploy(job: ModuleContext) -> dict[str, t.Any]:
    """Check the options, read, refuse or rehearse, then write what differs."""
    planned = _planned(job)
    if not job.check_mode:
        _write(job, planned)
    brought = _members_brought(job, planned)
    with report_changed_on_error(bool(brought) or any(step.action != "unchanged" for step in planned.steps)):
        started = _continues_bootstrap(job, planned) and bootstrap_run.start_members(job)
    result = _finished(job, planned, brought)
    return {**result, "changed": result["changed"] or started}


def _continues_bootstrap(job: ModuleContext, planned: Planned) -> bool:
    """Check whether this call starts the members; a call for only the class or the configuration does not."""
    want = job.params
    has_parts = any(want[part] for part in settings.PARTS_SPEC)
    concerned = bool(want["statefulset"] and planned.facts.bootstrap) or not has_parts
    return concerned and want["wait_timeout"] > 0 and not job.check_mode


def _planned(job: ModuleContext) -> Planned:
    """:raises Refused: something speaks against it; nothing is changed."""
    want, members = job.params, job.params["statefulset"]
    where = founding.cluster_of(job)
    named = settings.settle_image(members)
    manifests.check(where, want, named)
    job.object_defaults.inherit_from(None)  # a deployment says what there is to be, whatever the set had
    facts = replace(apply.gather(job.kube, where, want), image_named=named)
    existing.settle_user(members, facts.namespace, None if facts.founding else facts.stateful_set)
    if not named:
        existing.keep_image(members, facts.stateful_set, where.profile.container_name)

    steps, force = _rehearsed(job, where, facts)
    planned = Planned(where, facts, steps, [], force)
    if planned.moved and facts.scaled_in:
        raise_first([founding.scaled_refusal(where, planned.moved)])
    if planned.moved and not want["stage"]:
        raise_first([plan.template_refusal(planned.moved)])
    if planned.moved and planned.moved.live and not named:
        against = existing.half_way(planned.moved.live, facts.met(where), members["image"])
        raise_first([against] if against else [])
    if members:
        planned.guards = apply.guards(job.kube, where, members["guard_claims"], facts)
    return planned


def _write(job: ModuleContext, planned: Planned) -> None:
    """Everything but a template that members run on."""
    anew = replace(planned.facts, namespace={})
    planned.steps = fresh.opened(
        job.kube,
        planned.steps,
        lambda objects: apply.rehearse(job.kube, planned.where, objects, anew, planned.force),
    )
    apply.guard(job.kube, planned.guards)  # first, since the claims' versions are those that were read
    moved = planned.moved
    steps = [step for step in planned.steps if step is not moved]
    statefulsets = [step for step in steps if step.desired["kind"] == "StatefulSet"]
    apply.perform(job.kube, [step for step in steps if step not in statefulsets], planned.force)
    where, facts, members = planned.where, planned.facts, job.params["statefulset"]
    if members and facts.bootstrap and bootstrap.supports_guard(where.profile, members["image"]):
        name, files = config_plan.mounted_config(where, job.params, facts)
        bootstrap_run.unlock_config(
            job.kube, where, name, files, bootstrap.started_members(facts.stateful_set)
        )
    apply.perform(job.kube, statefulsets, planned.force)
    if any(step.live and is_blocking_evictions(step.live) for step in planned.steps):
        # Taking the Lease allows evictions again after a killed operation. A running one does that itself.
        with contextlib.suppress(PcError), run_with_lease(job, "deploy"):
            pass
    if moved and moved.live and (patch := object_defaults.build_metadata_patch(moved.live, moved.would_be)):
        job.kube.merge_patch("StatefulSet", job.namespace, job.name, patch)  # the rest of it is staged


def _members_brought(job: ModuleContext, planned: Planned) -> list[dict[str, str]]:
    """Members that stand on a template that never worked, or were scaled away, come (back); the actions."""
    done: list[dict[str, str]] = []
    if planned.facts.founding:
        done += founding.renew(job.kube, planned.where, planned.facts, bool(planned.changed), job.check_mode)
    if planned.facts.scaled_in:
        done += founding.bring_back(job, planned.where)
    return done


def _finished(job: ModuleContext, planned: Planned, brought: list[dict[str, str]]) -> dict[str, t.Any]:
    """Take away what no revision names, record the claims; tell all that was done."""
    want, members = job.params, job.params["statefulset"]
    where, facts, moved = planned.where, planned.facts, planned.moved
    template = moved.would_be["spec"]["template"] if moved else {}
    pruned = _pruned(job, where, facts, planned.steps, template) if members else []
    starting = facts.bootstrap and bool(members) and not _continues_bootstrap(job, planned)
    recorded, noted, silent = (
        _recorded(job, planned, starting) if want["record_claims"] else (PvcRecordResult(), [], [])
    )
    if job.check_mode and members and want["record_claims"]:
        noted += apply.claims_to_come(where, facts)

    first = members and members["network_policy"] and facts.stateful_set is None
    exposed = check_network_policy_enforcement(job.kube, facts.nodes or ()) if first else []

    steps = planned.steps + [step for step in planned.guards if step.action != "unchanged"]
    differing = [step for step in steps if step.action != "unchanged"]
    told = admin.teller(where, facts.admin, job.check_mode)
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
        "broker": _broker(job, planned) if members else None,
        "unguarded": apply.claims_to_come(where, facts) if members and members["guard_claims"] else [],
        "unrecorded": sorted({*recorded.unrecorded_pvcs, *silent}),
        "actions": [
            *done,
            *brought,
            *pruned,
            *pvc_record.build_record_actions(job.name, recorded),
            *data_annotations.build_pvc_record_actions(noted),
        ],
        "admin_secret": admin.result(facts.admin, {step.desired["kind"] for step in steps}),
        "diff": [_diff(step, told) for step in differing],
        "warnings": [
            *(version_warnings(_server_version(job)) if members else ()),
            *manifests.notes(where, want),
            *apply.open_to_all(where, want, facts),
            *pvc_record.format_record_warnings(recorded),
            *plan.leftover_warnings(where, facts),
            *(f"{each.code}: {each.message}" for each in exposed),
        ],
    }


def _server_version(job: ModuleContext) -> str:
    """Return the API server's version; empty if this account may not read it."""
    try:
        return str(job.kube.read_server_version().get("gitVersion", ""))
    except Forbidden:
        return ""


def _broker(job: ModuleContext, planned: Planned) -> dict[str, t.Any]:
    """Return what a broker needs, as it is after this deployment."""
    where, facts, live = planned.where, planned.facts, planned.facts.stateful_set
    config = config_plan.member_config(where, job.params, facts)
    if live and plan.is_adopted(where, facts):
        (config,) = in_use.read_configs(job.kube, where.profile, where.namespace, [live["spec"]["template"]])
    policy = next((step.would_be for step in planned.steps if step.desired["kind"] == "NetworkPolicy"), None)
    return broker_access.describe(where.profile, config, policy, policy_known=True)


def _recorded(
    job: ModuleContext, planned: Planned, starting: bool
) -> tuple[PvcRecordResult, list[str], list[str]]:
    """The claims, as the set that is there by now has them; those on which was noted what has written to
    them, and those that do not say it yet.

    :param starting: the bootstrap is not finished, so nothing is recorded yet.
    """
    if starting or (not job.params["statefulset"] and _is_starting(job)):
        return PvcRecordResult(changed=job.check_mode, unrecorded_pvcs=tuple(planned.where.claims)), [], []
    observer = job.new_observer(
        job.profile_for_statefulset(None),
        content=COMPARE_IF_LOG_PURGED,
        profile_of=job.profile_for_statefulset,
    )
    return pvc_record_act.record_member_pvcs(
        observer, job.check_mode
    ), *data_annotations_act.annotate_member_pvcs(observer, job.check_mode)


def _is_starting(job: ModuleContext) -> bool:
    return bool(names.get_bootstrap_replicas(job.kube.get("StatefulSet", job.name, job.namespace) or {}))


def _pruned(
    job: ModuleContext,
    where: settings.Cluster,
    facts: plan.Facts,
    steps: list[plan.Step],
    template: dict[str, t.Any],
) -> list[dict[str, str]]:
    """Copies of configuration and login that no revision names any more go, or in check mode would."""
    current = {(s.desired["kind"], s.desired["metadata"]["name"]) for s in steps}
    if facts.config_map is not None and not job.params["config"]:  # else it is among the steps
        current.add(("ConfigMap", manifests.config_copy(where, facts.config_map.get("data", {}))))
    coming = {"spec": template["spec"]} if template else None
    if job.check_mode:
        gone = prune.spare(job.kube, where, coming, current)
    else:
        gone = prune.prune(job, where, coming, current)
    return [{"action": "delete", "kind": o["kind"], "name": o["metadata"]["name"]} for o in gone]


def _rehearsed(
    job: ModuleContext, where: settings.Cluster, facts: plan.Facts
) -> tuple[list[plan.Step], bool]:
    """What each write would make, and whether other field managers are overruled: where a set is adopted they
    are.

    :raises Refused: something speaks against it, or the set is somebody else's and is not to be adopted.
    """
    want, live = job.params, facts.stateful_set
    raise_first(founding.deleted(live))
    objects = apply.wanted(where, want, facts)
    require_driver = bool(want["storage"] and want["storage"]["require_driver"])
    against = [
        *plan.refusals(where, facts, objects, require_driver),
        *config_plan.settings_refusals(where, want, facts),
    ]
    raise_first(ignore_node_size_if_autoscaled(job.kube, against))
    if live is None or not plan.is_adopted(where, facts):
        steps = apply.rehearse(job.kube, where, objects, facts, want["force"])
        if facts.namespace is not None:
            fresh.members(job.kube, steps, bool(facts.orphans or facts.met(where)))
        return apply.settled(job.kube, where, want, facts, steps, want["force"]), want["force"]
    steps = apply.rehearse(job.kube, where, plan.adopted_objects(objects, live), facts, force=True)
    if not want["adopt"] and not plan.foreign(live):
        raise_first([existing.own_template_refusal(where.profile)])
    if not want["adopt"]:
        template = next(o["spec"]["template"] for o in objects if o["kind"] == "StatefulSet")
        raise_first([plan.refusal(live, steps, template)])
    return steps, True


def _diff(step: plan.Step, told: t.Callable[[str], str]) -> dict[str, str]:
    import yaml  # comes with the kubernetes library, whose absence is reported before

    header = told(f"{step.desired['kind']} {step.desired['metadata']['name']}")
    before, after = (
        told(yaml.safe_dump(each, sort_keys=True)) if each else ""
        for each in shown.pair(step.live, bootstrap.finished(step.would_be))
    )
    return {"before_header": header, "after_header": header, "before": before, "after": after}
