# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Kills and fails an offline upgrade at each of its writes, on a model of the cluster."""

import contextlib

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.offline.decide import (
    Step,
    run_steps,
)
from hypothesis import given
from hypothesis import strategies as st

WRITES = {
    Step.PREPARE: ["open_if_stopped", "rehearse", "record_stopping"],
    Step.SWITCH: ["wake", "stop_broker", "back_up", "stop_members", "write_new_template"],
    Step.VERIFY: ["stop_broker", "wake", "start_closed_broker", "remove_record"],
    Step.OPEN: ["stop_broker", "open"],
    Step.CANCEL: ["wake", "remove_record"],
    Step.REVERT: ["stop_broker", "write_old_template"],
    Step.RESTORE: ["restore", "wake", "remove_record"],
}
# A write can fail, succeed with a lost reply, or be the last one of a killed run.
FAULTS = ("fails", "loses_reply", "killed")


class Killed(BaseException):
    pass


class Model:
    """A cluster whose clients publish whenever the broker is open. A server's value is its image."""

    def __init__(self):
        self.phase, self.template, self.members, self.broker = "", "old", "old", "old"
        self.is_open, self.has_opened = True, False
        self.acknowledged = self.stored = 0
        self.backup = self.taken = None
        self.faults, self.count = {}, 0

    def read_phase(self):
        return self.phase

    def may_have_served(self):
        return self.has_opened

    def carry_out(self, step, _failure_code):
        for write in WRITES[step]:
            fault, self.count = self.faults.get(self.count), self.count + 1
            if fault != "fails":
                getattr(self, write)()
            if self.is_open:
                self.acknowledged, self.stored = self.acknowledged + 1, self.stored + 1
            assert not (self.members and self.broker) or self.members == self.broker
            assert not (self.is_open and self.phase in ("starting", "restoring"))
            if fault:
                raise Killed if fault == "killed" else Refused("pod_crashing", "The step has failed.")

    def open_if_stopped(self):
        if not self.is_open:
            self.open()

    def rehearse(self):
        assert self.is_open

    def record_stopping(self):
        self.phase = "stopping"

    def wake(self):
        self.members = self.template

    def stop_broker(self):
        self.broker, self.is_open = None, False

    def back_up(self):
        self.taken = self.stored

    def stop_members(self):
        self.members = None

    def write_new_template(self):
        self.phase, self.template, self.backup, self.has_opened = "starting", "new", self.taken, False

    def start_closed_broker(self):
        self.broker = self.template

    def remove_record(self):
        self.phase = ""

    def open(self):
        assert self.members == self.template
        self.broker, self.is_open, self.has_opened = self.template, True, True

    def write_old_template(self):
        self.phase, self.template, self.members = "restoring", "old", None

    def restore(self):
        self.stored = self.backup

    def run(self, faults, is_rollback=False):
        """Run the playbook once. Without work for the offline module, the broker's step starts the broker."""
        self.faults, self.count = faults, 0
        if not self.phase and (self.template == "new" or is_rollback):
            return self.open_if_stopped()
        return run_steps(self, is_rollback, lambda _line: None)[0]


runs = st.tuples(st.dictionaries(st.integers(0, 20), st.sampled_from(FAULTS), max_size=2), st.booleans())


@given(st.lists(runs, max_size=4), st.booleans())
def test_any_history_of_failed_and_killed_runs_ends_on_one_image_with_every_message(history, is_rollback):
    cluster = Model()
    for faults, asks_to_undo in history:
        with contextlib.suppress(Killed, Refused):
            cluster.run(faults, asks_to_undo)
    cluster.run({}, is_rollback)
    assert cluster.is_open and not cluster.phase and cluster.stored == cluster.acknowledged
    assert cluster.members == cluster.broker == cluster.template


@pytest.mark.parametrize("write", range(14))
def test_run_that_follows_a_kill_at_any_write_finishes_the_upgrade(write):
    cluster = Model()
    with pytest.raises(Killed):
        cluster.run({write: "killed"})
    cluster.run({})
    assert (cluster.members, cluster.broker, cluster.is_open) == ("new", "new", True)
    assert cluster.stored == cluster.acknowledged


@pytest.mark.parametrize("write", range(3, 14))
def test_failure_at_any_write_of_the_outage_is_undone_by_the_same_run(write):
    cluster = Model()
    assert cluster.run({write: "fails"}).is_undone
    assert (cluster.members, cluster.broker, cluster.is_open) == ("old", "old", True)
    assert cluster.stored == cluster.acknowledged


def test_failure_after_clients_have_connected_is_not_undone():
    cluster = Model()
    with pytest.raises(Refused):
        cluster.run({13: "loses_reply"})
    assert (cluster.broker, cluster.is_open) == ("new", True)
