# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker stops before a write can fail, and returns when its volume has free space."""

import json
import signal
import socket

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules import free_space
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules.free_space import (
    MIB,
    Space,
)

from tests.integration.support.eventually import wait_until

from ..agent_process import AgentProcess

# The volume has the free MiB that the file "free" names.
REPORTED_SPACE = """
import os, pathlib
os.statvfs = lambda _path: types.SimpleNamespace(
    f_bavail=int(pathlib.Path("free").read_text()), f_frsize=1 << 20, f_files=0
)
patch("duties.full_volume", WAIT_SECONDS=0.02)
"""


@pytest.mark.parametrize(
    ("free_mib", "free_files", "database_mib", "is_short"),
    [
        pytest.param(100, None, 1, False, id="a small new volume"),
        pytest.param(2000, None, 50_000, False, id="under one percent of a shared disk"),
        pytest.param(15, None, 0, True, id="no space"),
        pytest.param(100_000, 5, 0, True, id="no inodes"),
        pytest.param(150, None, 130, True, id="the next write-ahead file would leave nothing for the flush"),
        pytest.param(700, None, 3000, True, id="a compaction allocates 563 MiB next to a write-ahead file"),
        pytest.param(1400, None, 50_000, True, id="a compaction allocates 1 GiB"),
    ],
)
def test_reserve_follows_the_database_and_not_the_volume(free_mib, free_files, database_mib, is_short):
    assert (
        bool(free_space.explain_shortage(Space(free_mib * MIB, free_files, database_mib * MIB))) is is_short
    )


@pytest.mark.parametrize(
    ("free_mib", "log_mib", "may_start"), [(1000, 12_000, True), (1000, 300, False), (100, 12_000, False)]
)
def test_server_starts_below_the_reserve_only_if_the_start_can_free_enough(free_mib, log_mib, may_start):
    space = Space(free_mib * MIB, None, 20_000 * MIB, log_mib * MIB)
    assert free_space.explain_shortage(space)
    assert (not free_space.explain_shortage(free_space.predict_start(space))) is may_start


def test_server_is_killed_below_the_reserve_and_the_next_start_waits_for_free_space(tmp_path):
    def set_free(mib):
        (tmp_path / "new").write_text(json.dumps(mib))
        (tmp_path / "new").rename(tmp_path / "free")

    def start():
        settings = {"data_dir": str(tmp_path), "grpc_port": port.getsockname()[1]}
        return AgentProcess(tmp_path, ["full-volume"], REPORTED_SPACE, **settings)

    (tmp_path / "_rocksdb").mkdir()
    with (tmp_path / "_rocksdb/000004.log").open("w") as log, socket.socket() as port:
        log.truncate(100 * MIB)
        port.bind(("127.0.0.1", 0))
        set_free(216)
        with start() as agent:
            wait_until(lambda: agent.get("/started")[0] == 200)
            set_free(215)
            with pytest.raises(AssertionError):  # the server is still opening its database
                wait_until(agent.process.poll, seconds=0.5)
            port.listen()
            assert agent.process.wait(60) == 128 + signal.SIGKILL
        with start() as agent:
            problem = "volume_full: the volume has {} MiB free, and the server needs 248 MiB"
            for mib in (215, 247):
                set_free(mib)
                wait_until(agent.read_problems, {"full-volume": problem.format(mib)}.__eq__)
            set_free(248)
            wait_until(lambda: agent.get("/started")[0] == 200)
            assert not agent.read_problems()
