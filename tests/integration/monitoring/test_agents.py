# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A duty of the agent that fails, in ``status`` and in a real Prometheus."""

from __future__ import annotations

import contextlib
import os
import pathlib
import signal
import sys
from collections.abc import Iterator

import pytest

from testbed.settings import BRIDGE_ADDRESS
from tests.integration.broker.support import run_status
from tests.integration.log_hold.conftest import members
from tests.integration.support.cluster import NAME
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import faults
from tests.integration.support.members.member_processes import find_server_pid_in_pod, wait_for_server_pid
from tests.integration.support.playbooks.backup_runs import create_backup
from tests.integration.support.playbooks.monitoring_runs import set_up_monitoring
from tests.real.support.broker import POD, ManagedBroker

__all__ = ["members"]

HOST = [{"ipBlock": {"cidr": f"{BRIDGE_ADDRESS}/32"}}]  # where the tests' Prometheus runs


def break_log_hold(members, ordinal: int) -> None:
    """Restart a member with a folder in the place of a file that its log hold must create."""
    pid = wait_for_server_pid(members, ordinal)
    path = pathlib.Path(f"/proc/{pid}/root/dev/shm/log-hold.{NAME}-{ordinal}.offset.0")
    path.unlink()
    path.mkdir()
    wait_for_server_pid(members, ordinal, other_than=faults.kill_member(members, ordinal))


@contextlib.contextmanager
def suspend_broker_agent(members) -> Iterator[None]:
    stat = pathlib.Path(f"/proc/{find_server_pid_in_pod(members, POD)}/stat").read_text()
    agent = int(stat.rpartition(")")[2].split()[1])
    os.kill(agent, signal.SIGSTOP)
    try:
        yield
    finally:
        with contextlib.suppress(ProcessLookupError):  # the liveness probe may have restarted the container
            os.kill(agent, signal.SIGCONT)


@pytest.mark.long
def test_failed_duty_is_a_warning_and_an_alert_and_blocks_no_backup(members, tmp_path: pathlib.Path) -> None:
    members.has_default_probes = True
    python = tmp_path / "python"
    python.write_text(f'#!/bin/sh\nexec {sys.executable} "$@"\n')
    python.chmod(0o755)
    # With another interpreter, Ansible packs the module, which must find the agent's files in its archive.
    members.play_successfully("deploy", ansible_python_interpreter=str(python))
    assert not members.play_successfully("deploy").changed
    ManagedBroker.deploy(members, ansible_python_interpreter=str(python))
    assert "duty_failed" not in run_status(members)["codes"]

    with set_up_monitoring(members, tmp_path, pc_http_clients=HOST) as monitoring:
        break_log_hold(members, 2)
        labels = monitoring.wait_for_notification("DutyFailed", "firing", 180).alert["labels"]
        assert (labels["pod"], labels["duty"]) == (f"{NAME}-2", "log-hold")
        health = wait_until(lambda: run_status(members), lambda health: health["healthy"], seconds=120)
        assert [each["member"] for each in health["concerns"] if each["code"] == "duty_failed"] == [2]
        create_backup(members)
        assert monitoring.query(f'placement_center_agent_duty_working{{pod="{POD}"}} == 1')

    with suspend_broker_agent(members):
        concerns = members.play("status").last_result("pc_health")["concerns"]
    assert any(each["code"] == "duty_failed" and POD in each["message"] for each in concerns), concerns
