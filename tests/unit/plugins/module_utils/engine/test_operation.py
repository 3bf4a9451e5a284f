# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runner checks preconditions under the Lease, and the loop records every run that changed something."""

import json
from dataclasses import dataclass
from types import SimpleNamespace
from unittest.mock import ANY

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Conflict,
    Forbidden,
    InvalidObject,
    PcError,
    Refused,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.timing import Timing
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import operation as runner
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.locking import lease
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.loop import (
    Ending,
    LoopOperation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.operation import (
    Operation,
    Plan,
    run_operation,
)

from tests.support.contexts import build_context

STATEFULSET = {"metadata": {"name": "pc", "namespace": "ns", "uid": "u", "resourceVersion": "7"}}
STOP = Hold((Reason("lagging", "It lags.", 1, "g0"), Reason("no_leader", "There is no leader.")))
WRITE = "write"


@dataclass(frozen=True)
class Done:
    """The last action of a successful run."""


class FakeKube:
    """Keeps the objects that are created."""

    host = "https://api.example"
    request_count = 3

    def __init__(self, rejected_kinds=()):
        self.rejected_kinds = rejected_kinds
        self.created = {}
        self.lease_released = False

    def now(self):
        return 1.0

    def read_username(self):
        return "ada"

    def get(self, kind, *_where):
        return STATEFULSET if kind == "StatefulSet" else None

    def list_objects(self, *_arguments):
        return SimpleNamespace(items=[])

    def create(self, obj):
        if obj["kind"] in self.rejected_kinds:
            raise Forbidden("Not allowed.")
        self.created[obj["kind"]] = obj
        return {"metadata": {"resourceVersion": "1"}}

    def merge_patch(self, _kind, _namespace, _name, patch):
        self.lease_released = patch["spec"] == {"holderIdentity": None, "renewTime": ANY}
        return {"metadata": {"resourceVersion": "2"}}

    def read_receipt(self):
        (text,) = self.created["ConfigMap"]["data"].values()
        return json.loads(text)


class ScriptedOperation(LoopOperation):
    """Takes its actions from a list. An error in the list is raised by the write."""

    name = "expand"
    title = "the test"
    receipt_keys = ("plan",)
    final_action_types = (Done,)
    poll_interval_seconds = 0.0
    options = Timing()

    def __init__(self, kube, actions, check_mode=False, refusal=None, evictions_blocked=False):
        super().__init__(build_context(kube, check_mode=check_mode, receipt_dest=""))
        self.actions, self.refusal, self.evictions_blocked = actions, refusal, evictions_blocked
        self.cleaned_up = False

    def plan(self):
        self.result["plan"] = ["one step"]
        return Plan(bool(self.actions), {"summary": "planned"}, self.evictions_blocked)

    def check(self):
        if self.refusal:
            raise self.refusal

    def observe(self, previous):
        return SimpleNamespace(at=2.0)

    def decide(self, state):
        return self.actions.pop(0)

    def report_progress(self, state, action):
        pass

    def apply(self, action, state):
        if isinstance(action, PcError):
            raise action
        return True

    def clean_up(self):
        self.cleaned_up = True

    def describe_end(self, outcome):
        return Ending("done", "finished")


def run_to_failure(operation):
    with pytest.raises(PcError) as failure:
        run_operation(operation)
    return failure.value


def test_successful_operation_stores_a_receipt_creates_an_event_and_releases_the_lease():
    kube = FakeKube()
    result = run_operation(ScriptedOperation(kube, [WRITE, Done()]))
    assert (result["changed"], result["state"], result["summary"]) == (True, "done", "finished")
    assert (kube.read_receipt()["facts"], kube.read_receipt()["user"]) == ({"plan": ["one step"]}, "ada")
    assert (kube.created["Event"]["type"], kube.created["Event"]["reason"]) == ("Normal", "Expand")
    assert kube.lease_released


@pytest.mark.parametrize(
    "actions, check_mode, changed, state",
    [([], False, False, "done"), ([], True, False, "planned"), ([WRITE, Done()], True, True, "planned")],
)
def test_operation_in_check_mode_or_with_an_empty_plan_runs_no_action_and_creates_no_kubernetes_object(
    actions, check_mode, changed, state
):
    kube = FakeKube()
    operation = ScriptedOperation(kube, list(actions), check_mode)
    result = run_operation(operation)
    assert (result["changed"], result["state"], kube.created) == (changed, state, {})
    assert operation.actions == actions


@pytest.mark.parametrize("check_mode", [False, True])
def test_operation_that_fails_a_precondition_runs_no_action_and_writes_only_the_lease(check_mode):
    kube = FakeKube()
    operation = ScriptedOperation(kube, [WRITE], check_mode, Refused("lagging", "It lags."))
    error = run_to_failure(operation)
    assert (error.reason, error.partial_result) == ("lagging", {})
    assert kube.created.keys() == (set() if check_mode else {"Lease"})
    assert operation.actions == [WRITE]


@pytest.mark.parametrize("problems, created", [((), {"Lease"}), (STOP.reasons, set())])
def test_operation_with_an_empty_plan_takes_the_lease_only_if_it_can_unblock_a_pdb_left_blocked(
    monkeypatch, problems, created
):
    monkeypatch.setattr(runner, "read_reasons_to_keep_block", lambda _run: problems)
    kube = FakeKube()
    assert not run_operation(ScriptedOperation(kube, [], evictions_blocked=True))["changed"]
    assert kube.created.keys() == created


@pytest.mark.parametrize(
    "actions, state, code",
    [
        ([WRITE, STOP], "held", "lagging"),
        ([WRITE, InvalidObject("Cannot log in with password=hunter2")], "failed", "invalid_object"),
        (
            [Unreachable("Half of the step is done.", partial_result={"changed": True})],
            "failed",
            "unreachable",
        ),
    ],
)
def test_a_failure_after_a_write_leaves_a_receipt_and_an_event_without_secrets(actions, state, code):
    kube = FakeKube()
    operation = ScriptedOperation(kube, actions)
    error = run_to_failure(operation)
    assert (error.reason, error.partial_result["changed"], error.partial_result["plan"]) == (
        code,
        True,
        ["one step"],
    )
    assert (kube.read_receipt()["state"], kube.read_receipt()["reason"]) == (state, code)
    assert kube.created["Event"]["type"] == "Warning" and "hunter2" not in str(kube.created)
    assert operation.cleaned_up and kube.lease_released


@pytest.mark.parametrize("actions", [[STOP], [InvalidObject("No.")], [Conflict("Changed."), STOP]])
def test_operation_that_fails_before_its_first_write_reports_no_change_and_stores_no_receipt(actions):
    kube = FakeKube()
    assert not run_to_failure(ScriptedOperation(kube, actions)).partial_result["changed"]
    assert kube.created.keys() == {"Lease"}


def test_a_receipt_that_cannot_be_stored_is_a_warning_and_hides_no_failure():
    error = run_to_failure(ScriptedOperation(FakeKube(["ConfigMap", "Event"]), [WRITE, InvalidObject("No.")]))
    assert (error.reason, len(error.partial_result["concerns"])) == ("invalid_object", 2)


def test_failed_operation_omits_end_of_run_result_keys_from_its_error_and_its_receipt():
    kube = FakeKube()
    operation = ScriptedOperation(kube, [WRITE, InvalidObject("No.")])
    operation.final_keys = ("plan",)
    assert "plan" not in run_to_failure(operation).partial_result
    assert kube.read_receipt()["facts"] == {}


def test_operation_stopped_by_a_safety_check_returns_state_held_and_every_reason_for_the_stop():
    error = run_to_failure(ScriptedOperation(FakeKube(), [STOP]))
    assert error.partial_result["state"] == "held" and str(error) == "The test stopped: It lags."
    assert error.partial_result["reasons"] == [
        {"code": "lagging", "member": 1, "group": "g0", "message": "It lags."},
        {"code": "no_leader", "member": None, "group": None, "message": "There is no leader."},
    ]


class LeaseStore(FakeKube):
    """Keeps one Lease with its resourceVersion, and a PodDisruptionBudget."""

    def __init__(self):
        super().__init__()
        self.lease, self.version, self.pdb_patches = None, 0, []
        self.pdb = {"metadata": {"name": "pc", "namespace": "ns"}, "spec": {"maxUnavailable": 1}}

    @property
    def holder(self):
        return self.lease["spec"]["holderIdentity"]

    def get(self, kind, *where):
        return {"Lease": self.lease, "PodDisruptionBudget": self.pdb}.get(kind) or super().get(kind, *where)

    def create(self, obj):
        self.lease = {"spec": {}}
        return self.merge_patch("Lease", "ns", "", obj)

    def merge_patch(self, kind, _namespace, _name, patch):
        if kind != "Lease":
            self.pdb_patches.append(patch["spec"]["maxUnavailable"])
            self.pdb = {"metadata": self.pdb["metadata"] | patch["metadata"], "spec": patch["spec"]}
            return self.pdb
        self.version += 1
        spec = self.lease["spec"] | patch["spec"]
        self.lease = {"metadata": {"resourceVersion": str(self.version)}, "spec": spec}
        return self.lease


class Sequence(Operation):
    """Records the runner's calls, and runs a function in the first call of each given method."""

    name = "backup"

    def __init__(self, ctx, has_changes=True, **during):
        super().__init__(ctx)
        self.has_changes, self.during, self.calls = has_changes, during, []

    def _call(self, method):
        self.calls.append(method + (" with Lease" if self.ctx.has_lease else ""))
        return self.during.pop(method, dict)()

    def plan(self):
        self.ctx.warnings.append("once")
        self._call("plan")
        return Plan(self.has_changes, {})

    def check(self):
        self._call("check")

    def act(self):
        return {"value": self._call("act")}


def refuse():
    raise Refused("lagging", "It lags.")


@pytest.mark.parametrize("has_lease_object", [False, True])
def test_operation_plans_once_if_no_other_run_has_held_the_lease_meanwhile(has_lease_object):
    kube = LeaseStore()
    if has_lease_object:
        run_operation(Sequence(build_context(kube)))
    run_operation(operation := Sequence(build_context(kube)))
    assert operation.calls == ["plan", "check with Lease", "act with Lease"]


@pytest.mark.parametrize("first_plan_refuses", [False, True])
def test_operation_plans_again_under_the_lease_if_another_run_came_between(first_plan_refuses):
    kube = LeaseStore()

    def run_another():
        run_operation(Sequence(build_context(kube)))
        if first_plan_refuses:
            refuse()

    run_operation(operation := Sequence(build_context(kube), plan=run_another))
    assert operation.calls == ["plan", "plan with Lease", "check with Lease", "act with Lease"]
    assert operation.ctx.warnings == ["once"]


def test_refusal_while_planning_takes_no_lease_and_a_failed_check_blocks_no_evictions():
    kube = LeaseStore()
    assert run_to_failure(Sequence(build_context(kube), plan=refuse)).reason == "lagging"
    assert kube.lease is None
    operation = Sequence(build_context(kube), check=refuse)
    operation.blocks_evictions = True
    assert run_to_failure(operation).reason == "lagging"
    assert not kube.holder and not kube.pdb_patches


def test_operation_that_runs_as_a_step_shares_the_lease_and_the_eviction_block():
    kube = LeaseStore()
    ctx = build_context(kube)
    inner = Sequence(ctx)
    outer = Sequence(ctx, act=lambda: (run_operation(inner), kube.holder, list(kube.pdb_patches)))
    inner.blocks_evictions = outer.blocks_evictions = True
    _inner_result, holder, pdb_patches = run_operation(outer)["value"]
    assert holder and pdb_patches == [0] and inner.calls[-1] == "act with Lease"
    assert not kube.holder and kube.pdb_patches == [0, 1]


@pytest.mark.parametrize("has_changes", [False, True])
def test_lease_that_is_kept_for_the_next_task_excludes_other_runs_until_that_task_ends(has_changes):
    kube = LeaseStore()
    ctx = build_context(kube)
    holder, _is_held = run_operation(Sequence(ctx, act=lambda: (ctx.lock.hand_over(), ctx.has_lease)))[
        "value"
    ]
    assert kube.holder == holder
    with pytest.raises(Refused) as raised, lease.Lease(kube, "ns", "pc", "backup", wait=0):
        pass
    assert raised.value.reason == "operation_running"

    next_task = Sequence(build_context(kube), has_changes)
    next_task.inherited_lease = holder
    run_operation(next_task)
    assert next_task.calls[0] == "plan with Lease" and not kube.holder
