# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A suggested command has only the options that it needs, and reaches the same cluster in another shell."""

from __future__ import annotations

import http.server
import json
import pathlib
import re
import shlex
import threading
from collections.abc import Iterator

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.commands import COLLECTION
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables import cluster_choice
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.implied_selectors import (
    is_static_inventory,
)
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.variable_mapping import (
    MAPPING_FILE,
)

from tests.unit.plugins.playbooks import run_playbook


@pytest.fixture
def requested_paths(tmp_path: pathlib.Path) -> Iterator[list[str]]:
    """Serve an empty Kubernetes API, with its own path for each context of two kubeconfigs."""
    paths: list[str] = []

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            paths.append(self.path)
            self.send_response(404)
            self.end_headers()
            self.wfile.write(b'{"kind": "Status", "code": 404, "reason": "NotFound"}')

        def do_POST(self) -> None:  # the permission check
            self.rfile.read(int(self.headers["Content-Length"]))
            self.send_response(201)
            self.end_headers()
            self.wfile.write(b'{"status": {"allowed": true}}')

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        for file in ("right", "wrong"):
            url = f"http://127.0.0.1:{server.server_port}/{file}"
            config = {
                "current-context": "a",
                "contexts": [{"name": name, "context": {"cluster": name, "user": "u"}} for name in "ab"],
                "clusters": [{"name": name, "cluster": {"server": f"{url}/{name}"}} for name in "ab"],
                "users": [{"name": "u", "user": {}}],
            }
            (tmp_path / file).write_text(json.dumps(config))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield paths
        server.shutdown()


STORED = {"pc_namespace": "mq", "pc_name": "pc", "pc_kubeconfig": "FOLDER/right", "pc_context": "a"}
CONNECTION = "-e pc_kubeconfig=FOLDER/right -e pc_context=a"
FILE = "-e @FOLDER/vars.yml"
# The stored variables, the run's arguments, and the suggested command's arguments.
CASES: dict[str, tuple[dict[str, str], str, str]] = {
    "defaults": ({}, "", CONNECTION),
    "a file": (STORED, f"{FILE} -e pc_stable_seconds=1", FILE),
    "an inventory": (STORED, "-i hosts.yml -e pc_hosts=all", "-i FOLDER/hosts.yml -e pc_hosts=eu"),
    "an overridden file": (STORED, f"{FILE} -e pc_name=", f"{FILE} -e pc_name=placement-center"),
    "a relative path": ({"pc_kubeconfig": "right"}, FILE, f"{FILE} {CONNECTION}"),
    "a template": (
        {**STORED, "pc_namespace": "{{ lookup('env', 'SITE') }}"},
        FILE,
        f"{FILE} -e pc_namespace=eu",
    ),
}


@pytest.mark.parametrize("stored, arguments, expected", CASES.values(), ids=CASES)
def test_suggested_command_has_only_the_needed_options_and_reaches_the_same_cluster(
    tmp_path: pathlib.Path, requested_paths: list[str], stored: dict[str, str], arguments: str, expected: str
) -> None:
    def fill(text: str) -> str:
        return text.replace("FOLDER", str(tmp_path))

    def take_statefulset_path() -> str:
        path = next(path for path in requested_paths if "/statefulsets/" in path)
        requested_paths.clear()
        return path

    (tmp_path / "vars.yml").write_text(fill(json.dumps(stored)))
    (tmp_path / "hosts.yml").write_text(fill(json.dumps({"all": {"hosts": {"eu": stored}}})))
    run_arguments = [f"{COLLECTION}.pause", *shlex.split(fill(arguments))]
    output = run_playbook(tmp_path, run_arguments, {"KUBECONFIG": fill("FOLDER/right"), "SITE": "eu"}).stdout
    path = take_statefulset_path()
    (command,) = re.findall(r"(?m)^ +ansible-playbook (\S+\.status .*)$", output)
    assert command == fill(f"{COLLECTION}.status {expected}")

    config = json.loads((tmp_path / "right").read_text())
    (tmp_path / "right").write_text(json.dumps({**config, "current-context": "b"}))
    pasted = run_playbook(tmp_path, shlex.split(command), {"KUBECONFIG": fill("FOLDER/wrong"), "SITE": "us"})
    assert "not healthy: set_missing" in pasted.stdout.partition("Summary of status")[2], pasted.stdout
    assert take_statefulset_path() == path and path.startswith("/right/a/")


@pytest.mark.parametrize(
    "text, mode, is_static",
    [
        ("eu pc_namespace=mq\n", 0o644, True),
        ("#!/bin/sh\n", 0o755, False),
        ("plugin: constructed\n", 0o644, False),
        ("$ANSIBLE_VAULT;1.1;AES256\n", 0o644, False),
    ],
)
def test_inventory_is_not_static_if_it_is_a_script_a_plugin_or_encrypted(
    tmp_path: pathlib.Path, text: str, mode: int, is_static: bool
) -> None:
    (tmp_path / "hosts").write_text(text)
    (tmp_path / "hosts").chmod(mode)
    assert is_static_inventory(str(tmp_path / "hosts")) == is_static_inventory(str(tmp_path)) == is_static


def test_suggested_commands_assume_the_same_default_namespace_and_cluster_name_as_the_playbooks() -> None:
    templates = [str(value) for value in yaml.safe_load(MAPPING_FILE.read_text()).values()]
    for name, default in cluster_choice.DEFAULT_NAMES.items():
        users = [template for template in templates if re.search(rf"\b{name}\b", template)]
        assert users and all(f"given('{default}')" in template for template in users)
