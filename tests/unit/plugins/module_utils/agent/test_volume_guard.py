# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The duty that keeps a server from starting on an empty volume."""

import socket

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules.volume_guard import (
    EMPTY_VOLUME_EXIT_CODE,
)

from .agent_process import AgentProcess


def start(folder, code=""):
    options = {"volume-guard": {"permit_file": "permit"}}
    return AgentProcess(
        folder, ["volume-guard"], code, ["touch", "started"], data_dir="data", options=options
    )


@pytest.mark.parametrize(
    "paths, starts",
    [
        ([], False),
        (["data/lost+found", "data/.snapshot"], False),
        (["data/lost+found", "data/_rocksdb"], True),
    ],
)
def test_server_without_a_permit_starts_only_if_its_volume_has_data(tmp_path, paths, starts):
    for path in ("data", *paths):
        (tmp_path / path).mkdir()
    with start(tmp_path) as agent:
        assert agent.process.wait(30) == (0 if starts else EMPTY_VOLUME_EXIT_CODE)
    assert (tmp_path / "started").exists() == starts


def test_member_on_an_empty_volume_waits_a_while_for_its_permit(tmp_path):
    (tmp_path / "permit").touch()
    with start(tmp_path, "patch('duties.volume_guard', PERMIT_SECONDS=0.3)") as agent:
        assert agent.process.wait(30) == EMPTY_VOLUME_EXIT_CODE
    with start(tmp_path) as agent:
        assert "the volume is empty" in agent.get("/started")[1]
        (tmp_path / "permit").write_text("true")
        assert agent.process.wait(30) == 0


def test_joining_member_starts_only_when_it_reaches_a_peer(tmp_path):
    with socket.socket() as down, socket.socket() as peer:
        for each in (down, peer):
            each.bind(("127.0.0.1", 0))
        (tmp_path / "permit").write_text(
            " ".join(f"127.0.0.1/{each.getsockname()[1]}" for each in (down, peer))
        )
        with start(tmp_path) as agent:
            agent.wait_for_log("volume guard: waiting")
            assert not (tmp_path / "started").exists()
            peer.listen()
            assert agent.process.wait(30) == 0
