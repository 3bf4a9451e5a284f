# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Declared users, access rules and share groups, as the members store them."""

from __future__ import annotations

import json
import subprocess

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.mqtt_records import decode_user
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.share_groups import (
    decode_group,
)

from tests.integration.support.eventually import wait_until
from tests.integration.support.members import login
from tests.integration.support.members.broker_records import MQTT, SERVICE
from tests.integration.support.members.messages import call_grpc, encode_field
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.mqtt import Credentials

from .support import build_deny_rule, can_log_in, run_status

pytestmark = pytest.mark.long
DOOR, VALVE = Credentials("door", """from-vault ü'"$"""), Credentials("valve", "from-a-secret")


def build_user_entries(*users):
    return [{"name": name, "password": password} for name, password in users]


def write_vault_variables(folder):
    """Declare both devices in a file, and return the arguments that load the file."""
    (folder / "key").write_text("vault key")
    key = f"--vault-password-file={folder}/key"
    command = ["ansible-vault", "encrypt_string", key, "--name=password", DOOR.password]
    encrypted = subprocess.run(command, input="", capture_output=True, text=True, check=True).stdout
    (folder / "users.yml").write_text(
        f"pc_broker_users:\n- {{name: valve, secret: devices, key: valve}}\n- name: door\n  {encrypted}"
    )
    return key, "-e", f"@{folder}/users.yml"


def test_declared_mqtt_users_can_log_in_and_no_output_contains_their_passwords(members, operator, tmp_path):
    account = {"pc_kubeconfig": operator("operator").kubeconfig}
    members.play_successfully("deploy")
    login.apply_secret(members, "devices", valve=VALVE.password, empty="")
    flags, broker = (*write_vault_variables(tmp_path), "--diff", "-vvv"), ManagedBroker(members)
    runs = [members.play_successfully("broker", *flags, *more, **account) for more in (["--check"], [], [])]
    assert [run.last_result("pc_mqtt_users")["created"] for run in runs] == [["door", "valve"]] * 2 + [[]]
    assert "+door" in runs[0].output and runs[2].changed == 0
    assert can_log_in(broker, DOOR) and can_log_in(broker, VALVE)
    host = read_member_ip(members, 1)
    stored = {user.name: user for user in map(decode_user, call_grpc(host, f"{MQTT}/ListUser")[1])}
    assert stored["door"].salt != stored["valve"].salt and not stored["door"].is_superuser
    assert not can_log_in(broker, DOOR._replace(password=stored["door"].password))

    rotated = DOOR._replace(password="second-password")
    for entries, code in [
        (build_user_entries(DOOR), "bad_input"),
        (build_user_entries(("admin", VALVE.password)), "bad_input"),
        ([{"name": "a", "secret": "devices", "key": "empty"}], "bad_input"),
        ([{"name": "a", "secret": VALVE.password}], "secret_missing"),
    ]:
        runs.append(members.play("broker", "-vvv", pc_broker_users=build_user_entries(rotated) + entries))
        assert runs[-1].failure()["reason"] == code and can_log_in(broker, DOOR)
    for text in ("from-vault", VALVE.password, rotated.password, stored["door"].password):
        assert not any(text in run.output for run in runs)

    assert members.run_module("pc_mqtt_users", users=build_user_entries(rotated))["undeclared"] == ["valve"]
    wait_until(lambda: can_log_in(broker, rotated))
    assert can_log_in(broker, VALVE) and not can_log_in(broker, DOOR)

    call_grpc(host, f"{MQTT}/CreateAcl", encode_field(2, json.dumps(build_deny_rule("subtree", "plant/#"))))
    run = members.play_successfully(
        "broker", pc_broker_users={"declared": build_user_entries(rotated), "remove_undeclared": True}
    )
    wait_until(lambda: not can_log_in(broker, VALVE))
    assert can_log_in(broker, broker.superuser) and "acl_ineffective" in run.output


def create_groups(members, prefix, count):
    """Create groups as a broker does, and return their leaders."""
    host, scope = read_member_ip(members, 1), encode_field(1, "default")
    requests = (scope + encode_field(2, f"{prefix}/{number}") for number in range(count))
    return {
        decode_group(call_grpc(host, f"{SERVICE}/CreateShareGroup", each)[1][0]).leader for each in requests
    }


def delete_placeholders(members, count):
    host = read_member_ip(members, 1)
    for record in call_grpc(host, f"{SERVICE}/ListShareGroup", b"")[1][:count]:
        tenant, name, *_rest = decode_group(record)
        call_grpc(host, f"{SERVICE}/DeleteShareGroup", encode_field(1, tenant) + encode_field(2, name))


def test_broker_playbook_makes_the_broker_lead_new_shared_subscriptions_only_while_all_members_run(members):
    members.play_successfully("deploy")
    members.play_successfully("broker")
    assert "share_groups_at_risk" not in run_status(members)["codes"]
    delete_placeholders(members, 100)  # the agent leaves a cluster without clients' groups to the playbook
    members.play_successfully("fence", pc_ordinal=3)
    assert "could lose records" in members.play_successfully("broker", pc_broker_action="restart").output
    members.play_successfully("fence", pc_ordinal=3, pc_fence=False)
    assert "reserve the broker" in members.play_successfully("broker").output

    # The reference member does not report its number of groups, so the agent acts only after a start.
    assert create_groups(members, "first", 200) == {101}
    assert "share_groups_at_risk" in run_status(members)["codes"]
    assert create_groups(members, "late", 32) > {101}
    assert "$share/late/" in run_status(members)["output"]
    assert "$share/late/" in members.play_successfully("broker").output
    assert members.play_successfully("broker").changed == 0
    assert create_groups(members, "late", 32 + 200) == {101}

    assert create_groups(members, "unattended", 32) > {101}
    ManagedBroker(members).restart()
    wait_until(lambda: "share_groups_at_risk" not in run_status(members)["codes"], seconds=120)
    assert create_groups(members, "unattended", 32 + 200) == {101}
    members.play_successfully("broker")

    uid = members.get("pod", POD)["metadata"]["uid"]
    assert "reserve the broker" in members.play_successfully("scale", "--check", pc_replicas=5).output
    assert "reserve the broker" in members.play_successfully("scale", pc_replicas=5).output
    assert create_groups(members, "scaled", 200) == {101}
    assert members.get("pod", POD)["metadata"]["uid"] == uid
