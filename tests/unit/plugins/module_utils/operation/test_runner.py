# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The runner takes the Lease when a write is due, and records every run that changed something."""

import json
from dataclasses import dataclass
from types import SimpleNamespace
from unittest.mock import ANY

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import (
    Conflict,
    Forbidden,
    InvalidObject,
    PcError,
    Refused,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import runner
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.lock import (
    ClusterLock,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.reconcile import Operation
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.runner import (
    Ending,
    Plan,
    Procedure,
    run_procedure,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.timing import Timing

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


class ScriptedOperation(Operation):
    """Takes its actions from a list. An error in the list is raised by the write."""

    final_action_types = (Done,)
    poll_interval_seconds = 0.0
    options = Timing()

    def __init__(self, actions):
        self.actions = iter(actions)

    def observe(self, previous):
        return SimpleNamespace(at=2.0)

    def decide(self, state):
        return next(self.actions)

    def format_progress_lines(self, state, action):
        return ()

    def act(self, action, state):
        if isinstance(action, PcError):
            raise action
        return True

    def wait_for_next_iteration(self, iteration):
        return iteration


class ScriptedProcedure(Procedure):
    title = "the test"
    receipt_keys = ("plan",)

    def __init__(self, kube, actions, check_mode=False, refusal=None, evictions_blocked=False):
        ctx = build_context(kube, check_mode=check_mode, receipt_dest="")
        super().__init__(ClusterLock(ctx, "expand"))
        self.actions, self.refusal, self.evictions_blocked = actions, refusal, evictions_blocked
        self.cleaned_up = False

    def plan(self):
        self.result["plan"] = ["one step"]
        return Plan(bool(self.actions), {"summary": "planned"}, self.evictions_blocked)

    def check(self):
        if self.refusal:
            raise self.refusal

    def start(self):
        return ScriptedOperation(self.actions)

    def clean_up(self):
        self.cleaned_up = True

    def describe_end(self, loop_result):
        return Ending("done", "finished")


def run_to_failure(procedure):
    with pytest.raises(PcError) as failure:
        run_procedure(procedure)
    return failure.value


def test_successful_operation_stores_a_receipt_creates_an_event_and_releases_the_lease():
    kube = FakeKube()
    result = run_procedure(ScriptedProcedure(kube, [WRITE, Done()]))
    assert (result["changed"], result["state"], result["summary"]) == (True, "done", "finished")
    assert kube.read_receipt()["facts"] == {"plan": ["one step"]}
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
    procedure = ScriptedProcedure(kube, list(actions), check_mode)
    result = run_procedure(procedure)
    assert (result["changed"], result["state"], kube.created) == (changed, state, {})
    assert procedure.actions == actions


@pytest.mark.parametrize("check_mode", [False, True])
def test_operation_that_fails_a_precondition_runs_no_action_and_creates_no_kubernetes_object(check_mode):
    kube = FakeKube()
    procedure = ScriptedProcedure(kube, [WRITE], check_mode, Refused("lagging", "It lags."))
    error = run_to_failure(procedure)
    assert (error.reason, error.partial_result, kube.created) == ("lagging", {}, {})
    assert procedure.actions == [WRITE]


@pytest.mark.parametrize("problems, created", [((), {"Lease"}), (STOP.reasons, set())])
def test_operation_with_an_empty_plan_takes_the_lease_only_if_it_can_unblock_a_pdb_left_blocked(
    monkeypatch, problems, created
):
    monkeypatch.setattr(runner, "read_reasons_to_keep_block", lambda _run: problems)
    kube = FakeKube()
    assert not run_procedure(ScriptedProcedure(kube, [], evictions_blocked=True))["changed"]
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
    procedure = ScriptedProcedure(kube, actions)
    error = run_to_failure(procedure)
    assert (error.reason, error.partial_result["changed"], error.partial_result["plan"]) == (
        code,
        True,
        ["one step"],
    )
    assert (kube.read_receipt()["state"], kube.read_receipt()["reason"]) == (state, code)
    assert kube.created["Event"]["type"] == "Warning" and "hunter2" not in str(kube.created)
    assert procedure.cleaned_up and kube.lease_released


@pytest.mark.parametrize("actions", [[STOP], [InvalidObject("No.")], [Conflict("Changed."), STOP]])
def test_operation_that_fails_before_its_first_write_reports_no_change_and_stores_no_receipt(actions):
    kube = FakeKube()
    assert not run_to_failure(ScriptedProcedure(kube, actions)).partial_result["changed"]
    assert kube.created.keys() == {"Lease"}


def test_a_receipt_that_cannot_be_stored_is_a_warning_and_hides_no_failure():
    error = run_to_failure(ScriptedProcedure(FakeKube(["ConfigMap", "Event"]), [WRITE, InvalidObject("No.")]))
    assert (error.reason, len(error.partial_result["concerns"])) == ("invalid_object", 2)


def test_failed_operation_omits_end_of_run_result_keys_from_its_error_and_its_receipt():
    kube = FakeKube()
    procedure = ScriptedProcedure(kube, [WRITE, InvalidObject("No.")])
    procedure.final_keys = ("plan",)
    assert "plan" not in run_to_failure(procedure).partial_result
    assert kube.read_receipt()["facts"] == {}


def test_operation_stopped_by_a_safety_check_returns_state_held_and_every_reason_for_the_stop():
    error = run_to_failure(ScriptedProcedure(FakeKube(), [STOP]))
    assert error.partial_result["state"] == "held" and str(error) == "The test stopped: It lags."
    assert error.partial_result["reasons"] == [
        {"code": "lagging", "member": 1, "group": "g0", "message": "It lags."},
        {"code": "no_leader", "member": None, "group": None, "message": "There is no leader."},
    ]
