# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pods that a deleted set has left behind are known, taken over as they run, or left alone with a reason."""

from __future__ import annotations

import copy
import dataclasses
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.members import (
    find_orphaned_pods,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.plan import (
    DeployFacts,
    ObjectChange,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.startup import member_startup
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.messages import mentions

from ..contract import CONTRACT_SET

Object = dict[str, t.Any]
NAME = "placement-center"
WHERE = settings.ClusterSpec("robustmq", NAME, 3, "cluster.local", PROFILES["contract"])


def pod(name: str, claim: str = "", revision: str = "r1", **meta: t.Any) -> Object:
    volumes = [{"name": "config"}, {"persistentVolumeClaim": {"claimName": claim or f"data-{name}"}}]
    labels = {"controller-revision-hash": revision}
    spec = {"volumes": volumes, "containers": [{"name": NAME, "image": "r/pc:0.4.0"}]}
    return {"metadata": {"name": name, "labels": labels, **meta}, "spec": spec}


@pytest.mark.parametrize(
    "found, ordinals",
    [
        (pod(f"{NAME}-2"), [2]),
        (pod(f"{NAME}-2", claim=f"storage-{NAME}-2"), [2]),
        (pod(f"{NAME}-2", ownerReferences=[{"uid": "x"}]), [2]),
        (pod(f"{NAME}-2", ownerReferences=[{"uid": "x", "controller": True}]), []),
        (pod(f"{NAME}-2", claim="scratch"), []),
        (pod(f"{NAME}-02"), []),
        (pod(f"{NAME}-backup-2"), []),
        (pod("other-2"), []),
    ],
)
def test_an_orphan_has_a_members_name_and_claim_and_no_controller(found: Object, ordinals: list[int]) -> None:
    assert list(find_orphaned_pods([found], NAME)) == ordinals


def with_env(value: str) -> Object:
    made = copy.deepcopy(CONTRACT_SET)
    made["spec"]["template"]["spec"]["containers"][0]["env"] = [{"name": "A", "value": value}]
    return made


def revision(name: str, of: Object) -> Object:
    template = copy.deepcopy(of["spec"]["template"])
    template["metadata"]["creationTimestamp"] = None
    return {"metadata": {"name": name}, "data": {"spec": {"template": {**template, "$patch": "replace"}}}}


def step(made: Object) -> ObjectChange:
    return ObjectChange(made, None, made)


NEW, OLD, OTHER = with_env("new"), with_env("old"), with_env("other")
FACTS = DeployFacts(
    namespace=None,
    statefulset=None,
    storage_class=None,
    config_map=None,
    orphaned_pods={o: pod(f"{NAME}-{o}") for o in range(3)},
)


def take(running: Object, facts: DeployFacts = FACTS) -> list[ObjectChange]:
    known = dataclasses.replace(facts, controller_revisions=(revision("r1", running), revision("r2", OTHER)))
    service = step({"kind": "Service"})
    return member_startup.adopt_orphaned_pods(WHERE, known, [service, step(NEW)], lambda: step(OLD))


@pytest.mark.parametrize("running", [NEW, OLD])
def test_the_set_gets_the_template_that_its_orphans_run(running: Object) -> None:
    service, made = take(running)
    assert service.desired == {"kind": "Service"} and made.dry_run_result == running


def test_another_template_is_refused_with_what_runs_and_what_differs() -> None:
    with pytest.raises(Refused) as refused:
        take(OTHER)
    assert refused.value.reason == "members_orphaned"
    assert "containers[0].env[0].value" in str(refused.value) and "pc_image=r/pc:0.4.0" in refused.value.hint


@pytest.mark.parametrize("of_the_last", ["r2", "gone"])
def test_members_on_different_revisions_are_not_taken_over(of_the_last: str) -> None:
    mixed = {**FACTS.orphaned_pods, 2: pod(f"{NAME}-2", revision=of_the_last)}
    with pytest.raises(Refused) as refused:
        take(NEW, dataclasses.replace(FACTS, orphaned_pods=mixed))
    assert refused.value.reason == "members_orphaned" and mentions(
        refused.value.hint, "pc_image=r/pc:0.4.0", "robustmq.placement_center.destroy"
    )


@pytest.mark.parametrize(
    "running, claims, had", [(range(5), (), 5), (range(1), (), 1), (range(2), range(5), 5)]
)
def test_another_number_of_members_is_refused(
    running: t.Iterable[int], claims: t.Iterable[int], had: int
) -> None:
    facts = dataclasses.replace(
        FACTS,
        orphaned_pods={o: pod(f"{NAME}-{o}") for o in running},
        pvcs={f"data-{NAME}-{o}": {} for o in claims},
    )
    with pytest.raises(Refused) as refused:
        take(NEW, facts)
    assert refused.value.reason == "replicas_changed" and f"pc_replicas={had}" in refused.value.hint


def test_a_member_whose_pod_is_gone_comes_back() -> None:
    two = {o: pod(f"{NAME}-{o}") for o in range(2)}
    claims: dict[str, Object] = {f"data-{NAME}-{o}": {} for o in range(3)}
    assert take(NEW, dataclasses.replace(FACTS, orphaned_pods=two, pvcs=claims))
