# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Orphaned pods of a deleted StatefulSet are adopted without a restart, or refused with a reason."""

from __future__ import annotations

import copy
import dataclasses
import typing as t
from collections.abc import Iterable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.members import (
    find_orphaned_pods,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.plan import (
    DeployFacts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.startup import (
    member_startup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.changes import ObjectChange
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

from ...contract import CONTRACT_SET

Object = dict[str, t.Any]
NAME = "placement-center"
CLUSTER = settings.ClusterSpec("robustmq", NAME, 3, "cluster.local", PROFILES["contract"])


def build_pod(name: str, pvc_name: str = "", revision_hash: str = "r1", **meta: t.Any) -> Object:
    volumes = [{"name": "config"}, {"persistentVolumeClaim": {"claimName": pvc_name or f"data-{name}"}}]
    labels = {"controller-revision-hash": revision_hash}
    spec = {"volumes": volumes, "containers": [{"name": NAME, "image": "r/pc:0.4.0"}]}
    return {"metadata": {"name": name, "labels": labels, **meta}, "spec": spec}


@pytest.mark.parametrize(
    "candidate, ordinals",
    [
        (build_pod(f"{NAME}-2"), [2]),
        (build_pod(f"{NAME}-2", pvc_name=f"storage-{NAME}-2"), [2]),
        (build_pod(f"{NAME}-2", ownerReferences=[{"uid": "x"}]), [2]),
        (build_pod(f"{NAME}-2", ownerReferences=[{"uid": "x", "controller": True}]), []),
        (build_pod(f"{NAME}-2", pvc_name="scratch"), []),
        (build_pod(f"{NAME}-02"), []),
        (build_pod(f"{NAME}-backup-2"), []),
        (build_pod("other-2"), []),
    ],
)
def test_pod_is_an_orphan_only_with_a_member_name_a_member_pvc_and_no_controller(
    candidate: Object, ordinals: list[int]
) -> None:
    assert list(find_orphaned_pods([candidate], NAME)) == ordinals


def build_statefulset_with_env(value: str) -> Object:
    statefulset = copy.deepcopy(CONTRACT_SET)
    statefulset["spec"]["template"]["spec"]["containers"][0]["env"] = [{"name": "A", "value": value}]
    return statefulset


def build_controller_revision(name: str, statefulset: Object) -> Object:
    template = copy.deepcopy(statefulset["spec"]["template"])
    template["metadata"]["creationTimestamp"] = None
    return {"metadata": {"name": name}, "data": {"spec": {"template": {**template, "$patch": "replace"}}}}


def build_change(obj: Object) -> ObjectChange:
    return ObjectChange(obj, None, obj)


NEW, OTHER = build_statefulset_with_env("new"), build_statefulset_with_env("other")
FACTS = DeployFacts(
    namespace=None,
    statefulset=None,
    storage_class=None,
    config_map=None,
    orphaned_pods={o: build_pod(f"{NAME}-{o}") for o in range(3)},
)


def adopt_orphans(running: Object, facts: DeployFacts = FACTS) -> None:
    facts_with_revisions = dataclasses.replace(
        facts,
        controller_revisions=(
            build_controller_revision("r1", running),
            build_controller_revision("r2", OTHER),
        ),
    )
    member_startup.check_orphaned_pods_match(CLUSTER, facts_with_revisions, build_change(NEW))


def test_new_statefulset_with_the_template_of_the_orphaned_pods_is_accepted() -> None:
    adopt_orphans(NEW)


def test_adopting_orphaned_pods_with_another_template_is_refused_naming_their_image_and_the_field() -> None:
    with pytest.raises(Refused) as caught:
        adopt_orphans(OTHER)
    assert caught.value.reason == "members_orphaned"
    assert "containers[0].env[0].value" in str(caught.value) and "pc_image=r/pc:0.4.0" in caught.value.hint


@pytest.mark.parametrize("last_pod_revision", ["r2", "gone"])
def test_adopting_orphaned_pods_that_run_different_statefulset_revisions_is_refused(
    last_pod_revision: str,
) -> None:
    mixed = {**FACTS.orphaned_pods, 2: build_pod(f"{NAME}-2", revision_hash=last_pod_revision)}
    with pytest.raises(Refused) as caught:
        adopt_orphans(NEW, dataclasses.replace(FACTS, orphaned_pods=mixed))
    assert caught.value.reason == "members_orphaned" and mentions(
        caught.value.hint, "pc_image=r/pc:0.4.0", "robustmq.placement_center.destroy"
    )


@pytest.mark.parametrize(
    "pod_ordinals, pvc_ordinals, previous_replicas",
    [(range(5), (), 5), (range(1), (), 1), (range(2), range(5), 5)],
)
def test_adopting_orphaned_pods_with_a_different_replica_count_is_refused(
    pod_ordinals: Iterable[int], pvc_ordinals: Iterable[int], previous_replicas: int
) -> None:
    facts = dataclasses.replace(
        FACTS,
        orphaned_pods={o: build_pod(f"{NAME}-{o}") for o in pod_ordinals},
        pvcs={f"data-{NAME}-{o}": {} for o in pvc_ordinals},
    )
    with pytest.raises(Refused) as caught:
        adopt_orphans(NEW, facts)
    assert (
        caught.value.reason == "replicas_changed" and f"pc_replicas={previous_replicas}" in caught.value.hint
    )


def test_orphaned_pods_are_adopted_when_one_pod_is_missing_but_its_pvc_exists() -> None:
    two_pods = {o: build_pod(f"{NAME}-{o}") for o in range(2)}
    pvcs: dict[str, Object] = {f"data-{NAME}-{o}": {} for o in range(3)}
    adopt_orphans(NEW, dataclasses.replace(FACTS, orphaned_pods=two_pods, pvcs=pvcs))
