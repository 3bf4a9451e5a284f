# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which pod a registered address selects, and which credentials that pod may receive."""

from __future__ import annotations

import typing as t

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients import broker_pod
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.clients.model import (
    BrokerLogin,
    ProbeUnusable,
)

from tests.support.documented import RST

MANIFEST = RST.parents[2] / "tests/real/support/own_broker/manifest.yml"
PASSWORD_VARIABLE = "ROBUST_MQ_SERVER_MQTT_RUNTIME_AUTH_DEFAULT_PASSWORD"


class DocumentedBroker:
    """The pod, ConfigMap and Secret of a user's own broker."""

    def __init__(self) -> None:
        objects = {obj["kind"]: obj for obj in yaml.safe_load(MANIFEST.read_text())["items"]}
        self.pod = objects["StatefulSet"]["spec"]["template"]
        self.pod["metadata"] |= {"name": "broker-101", "namespace": "mq", "uid": "u"}
        self.pod["spec"] |= {"hostname": "broker-101", "subdomain": "broker-headless"}
        self.pod["status"] = {"phase": "Running", "podIP": "192.0.2.7"}
        self.container = self.pod["spec"]["containers"][0]
        self.config = objects["ConfigMap"]["data"]
        self.data = {
            ("ConfigMap", "broker"): self.config,
            ("Secret", "broker-credentials"): {"mqtt-password": "s3cret"},
            ("Secret", "other"): {"username": "probe", "password": "other"},
        }

    def build_login(self, secret: str = "", cluster_namespace: str = "mq") -> BrokerLogin:
        return broker_pod.build_login(
            self.pod, lambda *key: self.data.get(key, {}), cluster_namespace, "east", secret
        )


@pytest.fixture
def broker() -> DocumentedBroker:
    return DocumentedBroker()


@pytest.mark.parametrize(
    "host, namespace, is_found",
    [
        ("broker-101.broker-headless.edge.svc", "edge", True),
        ("broker-101.broker-headless.edge.svc.cluster.local.", "edge", True),
        ("broker-101.broker-headless", "mq", True),
        ("192.0.2.7", "mq", True),
        ("192.0.2.8", "mq", False),
        ("broker-101.other.mq.svc", "mq", False),
        ("broker-101.broker-headless.a/b", "mq", False),
        ("", "mq", False),
    ],
)
def test_broker_address_resolves_to_a_pod_only_if_exactly_one_running_pod_has_that_ip_or_dns_name(
    broker: DocumentedBroker, host: str, namespace: str, is_found: bool
) -> None:
    assert broker_pod.get_namespace_of_host(host, "mq") == namespace
    assert bool(broker_pod.find_pod(host, [broker.pod])) == is_found
    assert not broker_pod.find_pod(host, [broker.pod, broker.pod])
    assert not broker_pod.find_pod(host, [{**broker.pod, "status": {"phase": "Pending"}}])


def test_mqtt_probe_reads_port_and_credentials_from_a_broker_pod_that_is_set_up_as_documented(
    broker: DocumentedBroker,
) -> None:
    login = broker.build_login()
    assert login == BrokerLogin("mq", "broker-101", "u", 1883, "mqtt-admin", "s3cret")
    assert "s3cret" not in repr(login)


@pytest.mark.parametrize("env", [[], [{"name": PASSWORD_VARIABLE, "value": "'s3cret"}]])
def test_mqtt_probe_is_unusable_if_the_broker_pod_has_no_valid_password_setting(
    broker: DocumentedBroker, env: list[t.Any]
) -> None:
    broker.container["env"] = env
    with pytest.raises(ProbeUnusable) as raised:
        broker.build_login()
    assert "s3cret" not in str(raised.value)


def test_mqtt_probe_resolves_a_broker_password_that_refers_to_a_secret_in_env_from(
    broker: DocumentedBroker,
) -> None:
    broker.container["env"] = [{"name": PASSWORD_VARIABLE, "value": "'$(X_password)$$(X_password)'"}]
    broker.container["envFrom"] = [{"prefix": "X_", "secretRef": {"name": "other"}}]
    assert broker.build_login().password == "other$(X_password)"


@pytest.mark.parametrize("table", ["mqtt_runtime.auth", "mqtt_runtime"])
def test_mqtt_probe_reads_port_and_password_from_a_broker_config_file_mounted_from_a_secret_key(
    broker: DocumentedBroker, table: str
) -> None:
    mount = {"name": "c", "mountPath": "/robustmq/config/server.toml", "subPath": "file"}
    broker.container |= {"env": [], "ports": [], "volumeMounts": [mount]}
    source = {"secretName": "c", "items": [{"key": "k", "path": "file"}]}
    broker.pod["spec"]["volumes"] = [{"name": "c", "secret": source}]
    broker.data["Secret", "c"] = {"k": f"{table}.default_password='p'\nmqtt_runtime.server.tcp_port=2883"}
    assert broker.build_login() == BrokerLogin("mq", "broker-101", "u", 2883, "admin", "p")


@pytest.mark.parametrize(
    "component, labels, is_sent",
    [
        ("broker", None, True),
        ("east-broker", None, True),
        ("west-broker", None, False),
        ("web", None, False),
        ("web", "component=web", True),
        ("broker", "", False),
    ],
)
def test_mqtt_probe_sends_credentials_from_a_users_secret_only_to_a_pod_with_the_required_labels(
    broker: DocumentedBroker, component: str, labels: str | None, is_sent: bool
) -> None:
    broker.pod["metadata"]["labels"]["component"] = component
    if labels is not None:
        broker.data["Secret", "other"]["labels"] = labels
    if is_sent:
        assert broker.build_login("other").password == "other"
    else:
        with pytest.raises(ProbeUnusable, match="labels"):
            broker.build_login("other")


def test_missing_broker_credentials_secret_is_named_in_the_error(broker: DocumentedBroker) -> None:
    with pytest.raises(ProbeUnusable, match="mq/absent"):
        broker.build_login("absent")


def test_mqtt_probe_uses_a_broker_in_another_namespace_only_if_its_meta_addrs_name_this_cluster(
    broker: DocumentedBroker,
) -> None:
    with pytest.raises(ProbeUnusable, match="meta_addrs"):
        broker.build_login(cluster_namespace="copy")
    broker.config["server.toml"] = broker.config["server.toml"].replace(":1228", ".copy.svc:1228")
    assert broker.build_login(cluster_namespace="copy").password == "s3cret"
