# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible prints a module's reminder while the module's request to the API server hangs."""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys

from tests.support.phrases import Phrase


def test_each_action_plugin_prints_a_reminder_while_an_api_request_hangs(tmp_path):
    modules = {"pc_stage": {}, "pc_health": {}, "pc_pvc_check": {}, "pc_fleet": {"clusters": [{"host": "a"}]}}
    with socket.create_server(("127.0.0.1", 0)) as server:  # never answers
        kubeconfig = {
            "current-context": "c",
            "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
            "clusters": [{"name": "c", "cluster": {"server": f"http://127.0.0.1:{server.getsockname()[1]}"}}],
            "users": [{"name": "u", "user": {"token": "not-a-real-token"}}],
        }
        (tmp_path / "config").write_text(json.dumps(kubeconfig))
        connection = {"kubeconfig": str(tmp_path / "config"), "request_timeout": 25}
        runs = {
            name: subprocess.Popen(
                [
                    *(sys.executable, "-m", "ansible", "adhoc", "localhost"),
                    *("-m", f"robustmq.placement_center.{name}", "-a", json.dumps(connection | options)),
                ],
                env={**os.environ, "ANSIBLE_LOCAL_TEMP": str(tmp_path / name)},
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
                text=True,
            )
            for name, options in modules.items()
        }
        outputs = {name: run.communicate(timeout=180)[0] for name, run in runs.items()}
    assert {name: output for name, output in outputs.items() if Phrase.STILL_WAITING not in output} == {}
