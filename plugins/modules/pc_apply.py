#!/usr/bin/python
# -*- coding: utf-8 -*-
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0 or later (see LICENSES/GPL-3.0-or-later.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: pc_apply
short_description: Provisions a placement-center cluster's StorageClass, ConfigMap and StatefulSet, planned
  before written
version_added: "0.1.0"
author: The robustmq.placement_center developers (@robustmq)
description:
  - Makes the parts that are named (O(storage), O(config), O(statefulset)) as the options say, in one go.
  - Everything is decided before anything is written. Options are checked, the cluster is read, and every
    write is first rehearsed on the API server as a dry run; one refusal, and nothing is changed.
  - Objects that already are as they should be are not written at all, so a second run makes no write.
  - A change that would restart running members is refused; that is the work of an upgrade.
  - Server-side apply with the field manager C(robustmq.placement_center); a field that somebody else has set
    to another value is refused by name unless O(force) is set.
extends_documentation_fragment:
  - robustmq.placement_center.auth
  - robustmq.placement_center.cluster
  - robustmq.placement_center.labels
  - robustmq.placement_center.attributes
  - robustmq.placement_center.parts
options:
  replicas:
    description: Number of members; odd. When unset as many as there are, and 3 of a new cluster.
    type: int
  cluster_domain:
    description: DNS domain of the Kubernetes cluster.
    type: str
    default: cluster.local
  create_namespace:
    description: Make the namespace if it does not exist. An existing one is never changed.
    type: bool
    default: true
  force:
    description: Take over fields that another field manager has set.
    type: bool
    default: false
  stage:
    description:
      - Leave a changed pod template of a set that exists to M(robustmq.placement_center.pc_stage), as
        RV(template), and apply the rest.
      - Without it such a change is refused, since it restarts members.
      - A first deployment of which no member is ready yet, and only the first has a claim, is corrected at
        once in either case.
    type: bool
    default: false
  adopt:
    description:
      - Take over a StatefulSet that this collection has not made, as it runs. Services, disruption budget and
        network policy are added or brought in line, also where another field manager has set them; the pod
        template and the configuration stay, and no member is restarted.
      - Without it such a set is refused, and the message says what taking it over would add and change.
        Nothing else of this collection needs it, from M(robustmq.placement_center.pc_health) to
        M(robustmq.placement_center.pc_restore).
    type: bool
    default: false
  record_claims:
    description:
      - Record on the StatefulSet, in an annotation, which claim and volume each member stands on. A claim
        that somebody deletes is made again by Kubernetes, empty, and only this record tells it from the one
        before (C(claim_unknown)).
      - Every member must be there, and all must hold the same; they are asked only where something is to be
        recorded. A claim in the place of a recorded one is accepted by that too.
      - Record on each claim, in an annotation, which image has written to it and how many members the cluster
        has. A later deployment that meets these claims without a StatefulSet is refused where its image may
        not follow.
      - Works with and without the parts. What could not be recorded yet is in RV(unrecorded); call again when
        the members serve.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: The whole cluster with the contract's values
  robustmq.placement_center.pc_apply:
    storage: {}
    config: {}
    statefulset: {}

- name: Only the configuration, with shorter elections
  robustmq.placement_center.pc_apply:
    config:
      values:
        raft: {election_timeout_min_ms: 1000, election_timeout_max_ms: 2000}
"""

RETURN = r"""
actions:
  description: What was done (or would be, in check mode) to each object, in order.
  type: list
  elements: dict
  returned: always
  sample: [{"action": "create", "kind": "StorageClass", "name": "ssd"}]
summary:
  description: How much of it is new, in one line.
  type: str
  returned: success
template:
  description: The pod template that is left to be staged; empty where there is none.
  type: dict
  returned: always
unguarded:
  description: Claims that are to be guarded and do not exist yet.
  type: list
  elements: str
  returned: always
unrecorded:
  description: Members' claims that were to be recorded and are not yet.
  type: list
  elements: str
  returned: always
admin_secret:
  description:
    - Where the login of the administrator's API is, and whether this run has made it. Its values are never
      returned.
    - Empty where the server has no administrator. In check mode C(made) is true where a run would make it.
  type: dict
  returned: always
  sample: {"name": "placement-center-admin", "made": false}
reason:
  description: Stable code of the refusal or failure.
  type: str
  returned: failure
refusals:
  description: Every refusal, not only the first.
  type: list
  elements: dict
  returned: when refused
  sample: [{"reason": "image_unpinned", "message": "image names no fixed tag and no digest", "hint": "name the
    version"}]
"""

import typing as t
from dataclasses import dataclass, replace

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import dress
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.observe import (
    PURGED,
    Observer,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.views import is_closed
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import (
    admin,
    apply,
    config_plan,
    existing,
    founding,
    fresh,
    manifests,
    plan,
    prune,
    settings,
    shown,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import raise_first
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.facts import but_for_new_nodes
from ansible_collections.robustmq.placement_center.plugins.module_utils.module import Job, run
from ansible_collections.robustmq.placement_center.plugins.module_utils.nodes.observe import unenforced
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lease import open_budget
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes import (
    data_note,
    data_note_act,
    record,
    record_act,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.record import Recorded

SPEC: dict[str, t.Any] = {
    "replicas": {"type": "int"},
    "cluster_domain": {"type": "str", "default": "cluster.local"},
    "create_namespace": {"type": "bool", "default": True},
    "force": {"type": "bool", "default": False},
    "stage": {"type": "bool", "default": False},
    "adopt": {"type": "bool", "default": False},
    "record_claims": {"type": "bool", "default": False},
    **settings.PARTS_SPEC,
    **dress.LABELS_SPEC,
}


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


def work(job: Job) -> dict[str, t.Any]:
    """Check the options, read, refuse or rehearse, then write what differs."""
    planned = _planned(job)
    if not job.check_mode:
        _write(job, planned)
    return _finished(job, planned, _members_brought(job, planned))


def _planned(job: Job) -> Planned:
    """:raises Refused: something speaks against it; nothing is changed."""
    want, members = job.params, job.params["statefulset"]
    where = founding.cluster_of(job)
    named = settings.settle_image(members)
    manifests.check(where, want, named)
    job.kube.dress = job.dressing(None)  # a deployment says what there is to be, whatever the set had
    facts = replace(apply.gather(job.kube, where, want), image_named=named)
    existing.settle_user(members, facts.namespace, None if facts.founding else facts.stateful_set)
    if not named:
        existing.keep_image(members, facts.stateful_set, where.profile.container)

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


def _write(job: Job, planned: Planned) -> None:
    """Everything but a template that members run on."""
    anew = replace(planned.facts, namespace={})
    planned.steps = fresh.opened(
        job.kube,
        planned.steps,
        lambda objects: apply.rehearse(job.kube, planned.where, objects, anew, planned.force),
    )
    apply.guard(job.kube, planned.guards)  # first, since the claims' versions are those that were read
    moved = planned.moved
    apply.perform(job.kube, [step for step in planned.steps if step is not moved], planned.force)
    if any(step.live and is_closed(step.live) for step in planned.steps):
        open_budget(job.kube, job.namespace, job.name)
    if moved and moved.live and (patch := dress.remarked(moved.live, moved.would_be)):
        job.kube.merge("StatefulSet", job.namespace, job.name, patch)  # the rest of it is staged


def _members_brought(job: Job, planned: Planned) -> list[dict[str, str]]:
    """Members that stand on a template that never worked, or were scaled away, come (back); the actions."""
    done: list[dict[str, str]] = []
    if planned.facts.founding:
        done += founding.renew(job.kube, planned.where, bool(planned.changed), job.check_mode)
    if planned.facts.scaled_in:
        done += founding.bring_back(job.kube, planned.where, job.check_mode)
    return done


def _finished(job: Job, planned: Planned, brought: list[dict[str, str]]) -> dict[str, t.Any]:
    """Take away what no revision names, record the claims; tell all that was done."""
    want, members = job.params, job.params["statefulset"]
    where, facts, moved = planned.where, planned.facts, planned.moved
    template = moved.would_be["spec"]["template"] if moved else {}
    pruned = _pruned(job, where, facts, planned.steps, template) if members else []
    recorded, noted, silent = _recorded(job) if want["record_claims"] else (Recorded(), [], [])
    if job.check_mode and members and want["record_claims"]:
        noted += apply.claims_to_come(where, facts)

    first = members and members["network_policy"] and facts.stateful_set is None
    exposed = unenforced(job.kube, facts.nodes or ()) if first else []

    steps = planned.steps + [step for step in planned.guards if step.action != "unchanged"]
    differing = [step for step in steps if step.action != "unchanged"]
    told = admin.teller(where, facts.admin, job.check_mode)
    done = [
        {"action": s.action, "kind": s.desired["kind"], "name": told(s.desired["metadata"]["name"])}
        for s in steps
    ]
    return {
        "changed": bool(brought or pruned or recorded.wrote or noted)
        or any(job.check_mode or step is not moved for step in differing),
        "summary": f"{len(differing)} of {len(steps)} objects were not as wanted",
        "template": template,
        "unguarded": apply.claims_to_come(where, facts) if members and members["guard_claims"] else [],
        "unrecorded": sorted({*recorded.left, *silent}),
        "actions": [*done, *brought, *pruned, *record.told(job.name, recorded), *data_note.told(noted)],
        "admin_secret": admin.result(facts.admin, {step.desired["kind"] for step in steps}),
        "diff": [_diff(step, told) for step in differing],
        "warnings": [
            *manifests.notes(where, want),
            *apply.open_to_all(where, want, facts),
            *record.warnings(recorded),
            *(f"{each.code}: {each.message}" for each in exposed),
        ],
    }


def _recorded(job: Job) -> tuple[Recorded, list[str], list[str]]:
    """The claims, as the set that is there by now has them; those on which was noted what has written to
    them, and those that do not say it yet.
    """
    observer = Observer(
        job.kube,
        job.namespace,
        job.name,
        job.profile_of(None),
        measure=False,
        content=PURGED,
        profile_of=job.profile_of,
    )
    return record_act.record_claims(observer, job.check_mode), *data_note_act.note_members(
        observer, job.check_mode
    )


def _pruned(
    job: Job,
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
    gone = (prune.spare if job.check_mode else prune.prune)(job.kube, where, coming, current)
    return [{"action": "delete", "kind": o["kind"], "name": o["metadata"]["name"]} for o in gone]


def _rehearsed(job: Job, where: settings.Cluster, facts: plan.Facts) -> tuple[list[plan.Step], bool]:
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
    raise_first(but_for_new_nodes(job.kube, against))
    if live is None or not plan.foreign(live):
        steps = apply.rehearse(job.kube, where, objects, facts, want["force"])
        if facts.namespace is not None:
            fresh.members(job.kube, steps, bool(facts.orphans or facts.met(where)))
        return apply.settled(job.kube, where, want, facts, steps, want["force"]), want["force"]
    steps = apply.rehearse(job.kube, where, plan.adopted_objects(objects, live), facts, force=True)
    if not want["adopt"]:
        template = next(o["spec"]["template"] for o in objects if o["kind"] == "StatefulSet")
        raise_first([plan.refusal(live, steps, template)])
    return steps, True


def _diff(step: plan.Step, told: t.Callable[[str], str]) -> dict[str, str]:
    import yaml  # comes with the kubernetes library, whose absence is reported before

    header = told(f"{step.desired['kind']} {step.desired['metadata']['name']}")
    before, after = (
        told(yaml.safe_dump(each, sort_keys=True)) if each else ""
        for each in shown.pair(step.live, step.would_be)
    )
    return {"before_header": header, "after_header": header, "before": before, "after": after}


def main() -> None:
    """Entry point."""
    run(work, SPEC)


if __name__ == "__main__":
    main()
