# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An operation blocks evictions in the PodDisruptionBudget. Lifting the block restores the previous limit."""

from __future__ import annotations

import contextlib
import copy
import typing as t
from collections.abc import Iterator
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Forbidden,
    InvalidObject,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    EVICTIONS_BLOCKED_ANNOTATION,
    HIBERNATION_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.views import (
    parse_matching_pdbs,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking import (
    disruption_budget,
    lock,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking.lock import ClusterLock

from tests.support.contexts import build_context

from ..cluster.test_evaluation import LIMITS, build_three_members

HEALTHY = build_three_members()
SCALED_DOWN = replace(HEALTHY, sts=replace(HEALTHY.sts, replicas=2), members=HEALTHY.members[:2])
MEMBER_STARTING = replace(
    HEALTHY, members=(*HEALTHY.members[:2], replace(HEALTHY.members[2], pod=None, raft=None))
)
Object = dict[str, t.Any]
LABELS = {"app": "robustmq"}


def apply_merge_patch(old: t.Any, patch: t.Any) -> t.Any:
    """Return ``old`` with a JSON merge patch applied."""
    if not isinstance(patch, dict):
        return patch
    result = dict(old) if isinstance(old, dict) else {}
    for key, value in patch.items():
        if value is None:
            result.pop(key, None)
        else:
            result[key] = apply_merge_patch(result.get(key), value)
    return result


class FakeKube:
    """Stores a Lease and a PodDisruptionBudget, and also acts as the cluster observer."""

    def __init__(self, limit: Object | None = None, writable: bool = True) -> None:
        self.objects: dict[str, Object] = {}
        self.writable = writable
        self.observations: list[t.Any] = [HEALTHY]  # the last one is repeated
        self.patched_limits: list[Object] = []
        if limit is not None:
            spec = {"selector": {"matchLabels": LABELS}, **limit}
            self.objects[disruption_budget.PDB_KIND] = {
                "metadata": {"name": "pc", "namespace": "ns"},
                "spec": spec,
            }

    def get(self, kind: str, _name: str, _namespace: str) -> Object | None:
        return copy.deepcopy(self.objects.get(kind))

    def observe(self) -> t.Any:
        observation = self.observations.pop(0) if len(self.observations) > 1 else self.observations[0]
        if isinstance(observation, Exception):
            raise observation
        return observation

    def list_objects(self, *_arguments):
        return SimpleNamespace(items=[])

    def create(self, obj: Object) -> Object:
        self.objects[obj["kind"]] = apply_merge_patch(obj, {"metadata": {"resourceVersion": "1"}})
        return self.objects[obj["kind"]]

    def merge_patch(self, kind: str, _namespace: str, _name: str, patch: Object) -> Object:
        if kind == disruption_budget.PDB_KIND and not self.writable:
            raise InvalidObject("may not patch poddisruptionbudgets")
        self.objects[kind] = apply_merge_patch(self.objects[kind], patch)
        if kind == disruption_budget.PDB_KIND:
            self.patched_limits.append(self.limit)
        return self.objects[kind]

    @property
    def limit(self) -> Object:
        return {
            key: value
            for key, value in self.objects[disruption_budget.PDB_KIND]["spec"].items()
            if key != "selector"
        }

    @property
    def is_blocked(self) -> bool:
        (pdb,) = parse_matching_pdbs([self.objects[disruption_budget.PDB_KIND]], LABELS)
        return pdb.evictions_blocked


@pytest.fixture(autouse=True)
def observe_fake_cluster(monkeypatch):
    monkeypatch.setattr(lock, "create_observer", lambda ctx: ctx.kube)
    monkeypatch.setattr(lock, "build_health_limits", lambda _ctx: LIMITS)


@contextlib.contextmanager
def hold_lock(ctx: t.Any, blocks_evictions: bool) -> Iterator[None]:
    with ClusterLock(ctx, "restart") as cluster_lock:
        cluster_lock.acquire()
        cluster_lock.protect_members(blocks_evictions)
        yield


def run_operation(cluster: FakeKube, blocks_evictions: bool = True) -> list[str]:
    """Run an operation that takes the Lease, and return its progress lines."""
    lines: list[str] = []
    ctx = build_context(cluster, lines)
    with hold_lock(ctx, blocks_evictions):
        if disruption_budget.PDB_KIND in cluster.objects and cluster.writable:
            assert cluster.is_blocked is blocks_evictions
    return lines


@pytest.mark.parametrize("limit", [{"maxUnavailable": 1}, {"maxUnavailable": "34%"}, {"minAvailable": 2}])
def test_pdb_blocks_evictions_during_an_operation_and_is_restored_afterwards(limit: Object) -> None:
    cluster = FakeKube(limit)
    assert run_operation(cluster) == [] and cluster.limit == limit and not cluster.is_blocked


@pytest.mark.parametrize("closes", [True, False])
def test_pdb_left_blocked_is_restored_by_the_next_operation(closes: bool) -> None:
    cluster = FakeKube({"minAvailable": 2})
    disruption_budget.block_evictions(t.cast(t.Any, cluster), "ns", "pc")
    assert cluster.is_blocked and cluster.limit == {"minAvailable": "100%"}
    run_operation(cluster, closes)
    assert not cluster.is_blocked and cluster.limit == {"minAvailable": 2}
    assert cluster.patched_limits == [{"minAvailable": "100%"}, {"minAvailable": 2}], "the block had a gap"


@pytest.mark.parametrize("blocks_evictions", [True, False])
def test_pdb_that_an_older_release_blocked_with_max_unavailable_gets_its_min_available_back(
    blocks_evictions: bool,
) -> None:
    cluster = FakeKube({"maxUnavailable": 0})
    annotations = {EVICTIONS_BLOCKED_ANNOTATION: '{"minAvailable": 2}'}
    cluster.objects[disruption_budget.PDB_KIND]["metadata"]["annotations"] = annotations
    run_operation(cluster, blocks_evictions)
    assert not cluster.is_blocked and cluster.limit == {"minAvailable": 2}


@pytest.mark.parametrize(
    "annotation",
    ["no table", "[]", "{}", '{"minAvailable": [2]}', '{"minAvailable": 2, "maxUnavailable": 1}'],
)
def test_pdb_with_a_damaged_annotation_is_reset_to_max_unavailable_one(annotation: str) -> None:
    cluster = FakeKube({"maxUnavailable": 0})
    cluster.objects[disruption_budget.PDB_KIND]["metadata"]["annotations"] = {
        EVICTIONS_BLOCKED_ANNOTATION: annotation
    }
    run_operation(cluster, blocks_evictions=False)
    assert cluster.limit == {"maxUnavailable": 1}


def test_pdb_edited_during_the_operation_keeps_the_edited_limit() -> None:
    cluster = FakeKube({"maxUnavailable": 1})
    with disruption_budget.block_evictions_temporarily(t.cast(t.Any, cluster), "ns", "pc", print):
        spec = {"maxUnavailable": None, "minAvailable": 2}
        cluster.merge_patch(disruption_budget.PDB_KIND, "ns", "pc", {"spec": spec})
        assert not cluster.is_blocked
    assert cluster.limit == {"minAvailable": 2}
    assert (
        EVICTIONS_BLOCKED_ANNOTATION
        not in cluster.objects[disruption_budget.PDB_KIND]["metadata"]["annotations"]
    )


def test_run_that_lost_the_lease_leaves_the_pdb_blocked() -> None:
    cluster = FakeKube({"maxUnavailable": 1})
    with disruption_budget.block_evictions_temporarily(
        t.cast(t.Any, cluster), "ns", "pc", print, has_lease=lambda: False
    ):
        pass
    assert cluster.is_blocked


def test_failure_to_unblock_the_pdb_is_logged() -> None:
    cluster, lines = FakeKube({"maxUnavailable": 1}), list[str]()
    with disruption_budget.block_evictions_temporarily(t.cast(t.Any, cluster), "ns", "pc", lines.append):
        cluster.writable = False
    assert len(lines) == 1 and "may not patch poddisruptionbudgets" in lines[0]
    assert lines != run_operation(FakeKube({"maxUnavailable": 1}, writable=False)), (
        "must differ from a failure to block"
    )


def test_failure_to_block_the_pdb_is_logged_and_does_not_stop_the_operation() -> None:
    (line,) = run_operation(FakeKube({"maxUnavailable": 1}, writable=False))
    assert "may not patch poddisruptionbudgets" in line
    assert run_operation(FakeKube()) == [], "without a PodDisruptionBudget there is nothing to block"


def test_account_that_may_not_block_evictions_stops_no_member() -> None:
    def deny(*_names: str) -> None:
        raise Forbidden("may not get poddisruptionbudgets")

    kube = t.cast(t.Any, SimpleNamespace(get=deny))
    with pytest.raises(Forbidden), disruption_budget.block_evictions_temporarily(kube, "ns", "pc", print):
        pytest.fail("the operation has started")


def build_blocked_cluster(*observations: t.Any) -> FakeKube:
    cluster = FakeKube({"maxUnavailable": 1})
    disruption_budget.block_evictions(t.cast(t.Any, cluster), "ns", "pc")
    cluster.observations = list(observations)
    return cluster


@pytest.mark.parametrize("blocks_evictions", [True, False])
@pytest.mark.parametrize("becomes_healthy", [True, False])
@pytest.mark.parametrize("observation", [SCALED_DOWN, MEMBER_STARTING, Forbidden("may not list pods")])
def test_pdb_left_blocked_by_an_earlier_run_is_unblocked_only_once_the_cluster_is_healthy(
    monkeypatch, observation, becomes_healthy, blocks_evictions
):
    monkeypatch.setattr(lock, "SETTLE_SECONDS", 0)
    cluster, lines = build_blocked_cluster(observation), []
    with hold_lock(build_context(cluster, lines), blocks_evictions):
        assert cluster.is_blocked
        if becomes_healthy:
            cluster.observations = [HEALTHY]
    assert cluster.patched_limits == [{"maxUnavailable": 0}] + [{"maxUnavailable": 1}] * becomes_healthy
    assert becomes_healthy or "PodDisruptionBudget pc" in lines[-1]


def test_run_that_blocked_evictions_in_the_pdb_allows_them_again_without_a_health_check():
    cluster = FakeKube({"maxUnavailable": 1})
    cluster.observations = [AssertionError("the cluster was observed")]
    run_operation(cluster)
    assert not cluster.is_blocked


@pytest.mark.parametrize("replicas, stays_blocked", [(0, False), (3, True)])
def test_pdb_left_blocked_by_a_killed_run_is_unblocked_during_hibernation_but_not_while_waking(
    replicas, stays_blocked
):
    sts = replace(HEALTHY.sts, replicas=replicas, annotations={HIBERNATION_ANNOTATION: "{}"})
    cluster = build_blocked_cluster(replace(HEALTHY, sts=sts, members=HEALTHY.members[:replicas]))
    assert lock.lift_block_of_killed_run(build_context(cluster, []), "deploy", 0) is not stays_blocked
    assert cluster.is_blocked is stays_blocked


def test_pdb_left_blocked_is_unblocked_once_all_members_are_healthy_and_a_rerun_takes_no_lease():
    cluster = build_blocked_cluster(MEMBER_STARTING, MEMBER_STARTING, HEALTHY)
    assert lock.lift_block_of_killed_run(build_context(cluster, []), "deploy") and not cluster.is_blocked
    del cluster.objects["Lease"]
    assert lock.lift_block_of_killed_run(build_context(cluster, []), "deploy")
    assert "Lease" not in cluster.objects


def test_run_without_the_lease_does_not_unblock_a_pdb_that_an_earlier_run_left_blocked():
    cluster = build_blocked_cluster(HEALTHY)
    assert not lock.lift_inherited_block(build_context(cluster, [])) and cluster.is_blocked
