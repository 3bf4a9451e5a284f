# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Imports into the fake AWX: with the guide's commands, and over a released version from git history."""

from __future__ import annotations

import os
import pathlib
import re
import shlex
import subprocess
import sys

import yaml

from tests.unit.awx import serve_over_http
from tests.unit.awx_assets import (
    ASSETS,
    GUIDE,
    JOBS,
    ROOT,
    SCHEDULES,
    create_awx,
    import_assets,
    parse_assets,
)


def test_awx_cli_commands_of_the_guide_create_credentials_templates_and_schedules(
    tmp_path: pathlib.Path,
) -> None:
    """``AWX_CLIENT_PYTHON`` selects another Python in which awxkit is installed."""
    client = [os.environ.get("AWX_CLIENT_PYTHON", sys.executable), str(ROOT / "docs/awx/awx_cli.py")]
    files = {"token": "a-token", "ca.crt": "a-ca", "kubeconfig": "a-kubeconfig", "webhook.json": "{}"}
    for name, content in {**files, "assets.yml": ASSETS, "schedules.yml": SCHEDULES}.items():
        (tmp_path / name).write_text(content)
    server = create_awx(has_credential=False)
    with serve_over_http(server) as url:
        env = {"CONTROLLER_HOST": url, "CONTROLLER_OAUTH_TOKEN": "test"}
        for arguments in re.findall(r"\$ python3 awx_cli.py((?:.*\\\n)*.*)", GUIDE):
            subprocess.run(
                ["/bin/sh", "-c", shlex.join(client) + arguments], cwd=tmp_path, env=env, check=True
            )
        usage = subprocess.check_output([*client, "credentials", "create", "--help"], env=env, text=True)

    assert "--inputs" in usage and server.validation_errors == []
    token, kubeconfig = (credential["inputs"] for credential in server.objects["credentials"])
    assert (token["bearer_token"], kubeconfig) == ("a-token", {"kubeconfig": "a-kubeconfig"})
    counts = [len(server.objects[kind]) for kind in ("job_templates", "schedules", "notification_templates")]
    assert counts == [len(JOBS), 3, 1]


def test_awx_import_over_released_assets_removes_survey_defaults_and_keeps_added_hosts() -> None:
    released = subprocess.check_output(["git", "show", "92c95649:docs/awx/assets.yml"], cwd=ROOT, text=True)
    server = create_awx()
    assert import_assets(server, released, SCHEDULES)
    inventory = server.find_by_name("inventories", "placement-center")
    server.post(inventory["related"]["hosts"], {"name": "staging", "variables": "pc_namespace: b"})

    assert import_assets(server, ASSETS.replace("pc_namespace: robustmq", "pc_namespace: a"))
    hosts = {host["name"]: yaml.safe_load(host["variables"]) for host in server.objects["hosts"]}
    assert {name: each["pc_namespace"] for name, each in hosts.items()} == {"localhost": "a", "staging": "b"}
    for kind in ("job_templates", "workflow_job_templates"):
        for template in parse_assets(released)[kind]:
            old, new = (each["spec"] for each in server.list_related(kind, template["name"], "survey_spec"))
            assert not any("default" in question for question in new)
            assert {q["variable"] for q in old} <= {q["variable"] for q in new}, "saved answers stay valid"
