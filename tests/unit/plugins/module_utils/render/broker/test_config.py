# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's configuration, its certificate's dates, the trial server's objects and the quoted error."""

from __future__ import annotations

import base64
import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import trial
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker import certificate
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.managed_broker import (
    Broker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.server_files import (
    ServerFiles,
    encode,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health.server_exit import (
    explain_exit,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.trial import objects
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.broker import config
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import defaults, toml
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

CLUSTER = ClusterSpec("mq", "pc", 3, "", PROFILES["v0_4"])
MEMBER_SETTINGS = {defaults.TOPIC_PARTITIONS_KEY: 1, defaults.TOPIC_REPLICAS_KEY: 3}
CUSTOM_SETTINGS = {"broker_network": {"queue_size": 9}, "mqtt_runtime": {"keep_alive": {"enable": False}}}


def render_config(current="", overrides=None):
    access = {"cluster_name": "pc", "meta_addrs": {"1": "member.mq.svc:1228"}}
    return config.render_config(CLUSTER, access, MEMBER_SETTINGS, current, overrides or {}, None)


def test_rendering_an_existing_broker_config_does_not_add_a_default_setting_that_it_omits():
    old = render_config().replace("accept_thread_num = 1024\n", "")
    assert render_config(old) == old != render_config()
    assert not config.list_undeclared_settings(CLUSTER, MEMBER_SETTINGS, old, {})


def test_null_overrides_leave_an_existing_brokers_connection_and_message_expiry_limits_unchanged():
    limits = {
        "cluster_limit": {"max_connection_per_ip": None},
        "mqtt_runtime": {"protocol": {"max_message_expiry_interval": None}},
    }
    old = render_config().replace("[cluster_limit]\nmax_connection_per_ip = 100000000\n\n", "")
    old = old.replace("max_message_expiry_interval = 3153600000", "max_message_expiry_interval = 604800")
    assert len(config.list_changed_settings(old, render_config())) == 2
    assert render_config(old) == render_config(old, limits) == old
    assert render_config(render_config(), limits) == render_config()
    assert not config.list_missing_defaults(old)
    assert not config.list_undeclared_settings(CLUSTER, MEMBER_SETTINGS, old, {})


def test_custom_broker_setting_is_listed_as_undeclared_only_if_the_users_overrides_omit_it():
    arguments = CLUSTER, MEMBER_SETTINGS, render_config("", CUSTOM_SETTINGS)
    assert not config.list_undeclared_settings(*arguments, CUSTOM_SETTINGS)
    assert config.list_undeclared_settings(*arguments, {}) == [
        "broker_network.queue_size",
        "mqtt_runtime.keep_alive.enable",
    ]


@pytest.mark.parametrize(
    "nulls",
    [
        {"broker_network": {"queue_size": None}, "mqtt_runtime": {"keep_alive": {"enable": None}}},
        {"broker_network": None, "mqtt_runtime": None, "roles": None},
    ],
)
def test_null_override_resets_a_broker_setting_to_its_default(nulls):
    assert (
        render_config(render_config("", CUSTOM_SETTINGS), nulls)
        == render_config(render_config(), nulls)
        == render_config()
    )


@pytest.mark.parametrize(
    ("days", "problem"), [(-2, "is not valid before"), (-1.001, ""), (3650, "expired at")]
)
def test_certificate_is_reported_as_invalid_only_outside_its_validity_period(days, problem):
    now = 1_800_000_000
    encoded = encode(certificate.create_self_signed(["broker"], now)["tls.crt"])
    assert certificate.explain_invalid_dates(encoded, now + days * 86400).partition(" 20")[0] == problem


def test_broker_trial_pod_is_network_isolated_and_has_no_label_env_volume_or_password_of_the_live_cluster():
    container = {"name": "broker", "image": "server", "env": [{"name": "live"}]}
    template = {
        "metadata": {"labels": {"app": "live"}},
        "spec": {"containers": [container], "volumes": [{"name": "live"}]},
    }
    statefulset = {"metadata": {"name": "pc", "namespace": "mq"}, "spec": {"template": template}}
    pod = trial.build_pod(statefulset, CLUSTER.profile, Broker(statefulset, None), "python:3")
    pod["metadata"]["uid"] = "1"
    tables = toml.parse(render_config())
    tables["admin"] = {"password": "live", "jwt_secret": "live"}
    tables["mqtt_runtime"]["auth"] = {"default_user": "live", "default_password": "live"}
    files = ServerFiles(config.render_trial_config(CLUSTER.profile, toml.render(tables), "of-the-trial"))
    policy, secret = objects.build_dependents(pod, CLUSTER.profile, files)
    assert "live" not in json.dumps(pod)
    trial_config = base64.b64decode(secret["data"]["server.toml"]).decode()
    assert "member.mq" not in trial_config
    assert '"live"' not in trial_config and trial_config.count('"of-the-trial"') == 4
    assert policy["spec"].pop("podSelector")["matchLabels"].items() <= pod["metadata"]["labels"].items()
    assert policy["spec"] == {"policyTypes": ["Ingress", "Egress"]}


@pytest.mark.parametrize(
    ("log", "quoted"),
    [
        ("INFO other\nthread 'main' panicked at a.rs:1:2:\nbad\nvalue\nnote: other", '"bad value"'),
        ("\x1b[31mERROR\x1b[0m no key\nINFO other", '"no key"'),
        ("ERROR common_base::version: other", "logged no error"),
        ('panicked at a.rs\n7 | default_password = "other"', "default_password"),
    ],
)
def test_exit_explanation_quotes_only_the_error_from_the_server_log(log, quoted):
    status = {"name": "broker", "lastState": {"terminated": {"exitCode": 1, "message": log}}}
    text = explain_exit({"status": {"containerStatuses": [status]}})
    assert quoted in text and "other" not in text


def test_only_a_new_broker_gets_one_expiry_task_for_each_shard():
    old = render_config().replace("expire_scan_task_num = 1000000\n", "")
    assert render_config(old) == old != render_config() and not config.list_missing_defaults(old)
