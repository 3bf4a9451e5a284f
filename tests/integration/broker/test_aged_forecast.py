# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans allow for the write-ahead files that a restarted member must read."""

from __future__ import annotations

import re
import subprocess

import pytest

from tests.integration.support.cluster import NAME
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.member_processes import find_server_pid_in_pod

pytestmark = pytest.mark.long


def test_restart_plan_forecasts_longer_blocking_and_a_lower_write_rate_for_a_fuller_volume(members):
    def read_plan():
        output = members.play_successfully("restart", "--check", quick=False).output
        seconds = re.search(r"writes blocked for ([0-9.]+) s", output)[1]
        rate = re.search(r"below ([0-9,]+) per second", output)[1]
        return float(seconds), int(rate.replace(",", "")), "write-ahead files" in output

    members.play_successfully("deploy", pc_storage_size="4Gi", pc_log_hold=False)
    young_seconds, young_rate, is_explained = read_plan()
    assert not is_explained

    data = f"/proc/{find_server_pid_in_pod(members, f'{NAME}-2')}/root/robustmq/data"
    subprocess.run(["fallocate", "--length=2G", f"{data}/filler"], check=True)
    seconds, rate, _is_explained = wait_until(read_plan, lambda plan: plan[2], seconds=120)
    assert seconds >= young_seconds + 10 and rate < young_rate / 2
