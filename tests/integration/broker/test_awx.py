# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The job templates ``broker`` and ``status`` under ansible-runner, with the guide's device users."""

from __future__ import annotations

import json

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret

from tests.integration.support.cluster import XFS
from tests.integration.support.members import login
from tests.integration.support.playbooks.awx_jobs import Awx
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.mqtt import Credentials
from tests.unit.awx_assets import read_device_users_example

from .support import can_log_in

pytestmark = pytest.mark.long
DOOR, VALVE = Credentials("door", "from-the-vault"), Credentials("valve", "from-a-secret")
VAULT_PASSWORD = "a vault password"


def build_host_variables():
    """Return the guide's example with a real encrypted password."""
    variables = yaml.safe_load(read_device_users_example())
    encrypted = VaultLib().encrypt(DOOR.password, VaultSecret(VAULT_PASSWORD.encode()))
    variables["pc_broker_users"][1]["password"]["__ansible_vault"] = encrypted.decode()
    return variables


def test_awx_jobs_create_device_users_without_leaking_passwords_and_run_the_advised_actions(
    members, operator, tmp_path
):
    account = operator("operator")
    members.play_successfully("deploy", **XFS)
    login.apply_secret(members, "device-passwords", valve=VALVE.password)
    awx = Awx(members, tmp_path, account.kubeconfig)
    awx.hosts["localhost"] |= build_host_variables()
    awx.vault_passwords["placement-center broker"] = VAULT_PASSWORD

    job = awx.run_template("broker", pc_broker_storage_size="1500Mi", pc_adopt="true")
    broker = ManagedBroker(members)
    assert can_log_in(broker, DOOR) and can_log_in(broker, VALVE)
    assert members.get("pvc", f"data-{POD}")["spec"]["resources"]["requests"]["storage"] == "1500Mi"
    message = job.artifacts["placement_center_broker"]["message"]
    assert "mqtt://" in message and "2 new" in message and "kubectl" not in message, message
    assert job.artifacts["placement_center_clusters"]["localhost"]["broker"]["message"] == message
    stored = "".join(path.read_text() for path in (job.folder / "artifacts/job/job_events").glob("*.json"))
    for secret in (DOOR.password, VALVE.password, VAULT_PASSWORD):
        assert secret not in job.output + stored + json.dumps(job.artifacts)

    moved = awx.run_template("broker", pc_broker_action="move_topics").artifacts["placement_center_broker"]
    assert (moved["state"], moved["changed"]) == ("done", False)

    # The job template status has no Vault credential.
    outputs = [
        awx.run_template("status", pc_must_pass="true", pc_status_probe=answer).output
        for answer in ("false", "true")
    ]
    assert ["pc_status_probe=true" in output for output in outputs] == [True, False]
