# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A change of the broker is tested first, and undone if the broker does not start."""

from __future__ import annotations

import contextlib

import pytest

from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.login import apply_secret
from tests.integration.support.playbooks.killed_runs import run_until_killed
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.certificates import create_tls_data

from .support import (
    assert_messages_kept,
    assert_refused_without_change,
    can_log_in,
    deploy_with_messages,
    read_pod_uids,
)

OUT_OF_RANGE = {"runtime": {"default_topic_partition_num": -1}}


@pytest.mark.long
def test_bad_broker_change_is_refused_or_rolled_back_and_the_broker_keeps_its_messages(members, operator):
    account = operator("operator").kubeconfig
    broker = deploy_with_messages(members)
    check_bad_input_is_refused(members, account)
    with leave_no_quota_for_a_trial(members):
        check_a_failed_start_is_undone_after_kills(members, account)
    check_an_undeclared_setting_is_reported_and_removed(members)
    check_a_missing_last_working_secret_is_recreated(members)
    assert_messages_kept(broker)


def check_a_missing_last_working_secret_is_recreated(members):
    pods = read_pod_uids(members)
    kubectl("delete", "secret", "broker-last-working", "-n", members.namespace)
    members.play_successfully("broker")
    assert members.get("secret", "broker-last-working")["data"]["tls.key"] and read_pod_uids(members) == pods


def check_bad_input_is_refused(members, account):
    message = assert_refused_without_change(
        members, "config_invalid", pc_broker_config=OUT_OF_RANGE, pc_kubeconfig=account
    )
    assert "runtime.default_topic_partition_num" in message and "expected u32" in message
    apply_secret(members, "old", **create_tls_data(days=(-9, -1)))
    assert "expired" in assert_refused_without_change(
        members, "tls_secret_invalid", pc_broker_tls_secret="old"
    )


def check_an_undeclared_setting_is_reported_and_removed(members):
    def set_value(value):
        return members.play_successfully(
            "broker", pc_broker_config={"mqtt_runtime": {"keep_alive": {"max_time": value}}}
        )

    before = members.get("configmap", "broker")["data"]
    output = set_value(900).output
    assert "keep_alive.max_time" not in output and "unknown_fact" not in output
    run = members.play_successfully("broker")
    assert "mqtt_runtime.keep_alive.max_time" in run.output and run.changed == 0
    set_value(None)
    assert members.get("configmap", "broker")["data"] == before


@contextlib.contextmanager
def leave_no_quota_for_a_trial(members):
    kubectl("create", "quota", "servers", "--hard=pods=4", "-n", members.namespace)
    wait_until(lambda: members.get("resourcequota", "servers").get("status", {}).get("used"))
    yield
    kubectl("delete", "quota", "servers", "-n", members.namespace)


def check_a_failed_start_is_undone_after_kills(members, account):
    def read_state():
        return members.get("configmap", "broker")["data"], members.get("pod", POD)["spec"]["containers"]

    before, writes, broker = read_state(), [], ManagedBroker(members)
    leaked = broker.superuser
    apply_secret(members, f"{NAME}-mqtt", username=leaked.user, password="replaced-in-the-same-run")
    options = {
        "config": OUT_OF_RANGE,
        "resources": {"limits": {"memory": "1Gi", "cpu": "1"}},
        "kubeconfig": str(account),
    }
    while "patch ConfigMap broker" not in writes:  # the first write that puts a setting back
        writes.append(run_until_killed(members, "pc_broker", writes, **options))
        assert writes[-1]
    failure = members.play("broker", pc_broker_config=OUT_OF_RANGE, pc_kubeconfig=account).failure()
    assert failure["reason"] == "clients_stalled" and "expected u32" in failure["msg"]
    assert read_state() == before
    assert can_log_in(broker, broker.superuser) and not can_log_in(broker, leaked)
    assert members.play_successfully("broker").changed == 0
