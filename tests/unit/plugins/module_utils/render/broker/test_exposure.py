# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which listeners the broker exposes, and what ``status`` reports about their certificate."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.listeners import (
    certificate_rules,
    services,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker import broker_service
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.broker_names import (
    BrokerSettings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records import manifest
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.broker import (
    expose_option,
    exposure,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import listeners

DAY = 86400
NEW_SETTINGS, APP_SOURCES = BrokerSettings("broker", service_type="NodePort"), [{"podSelector": {}}]
MOVED_WEBSOCKET = "[mqtt_runtime.server]\nwebsocket_port = {}\n"


def apply_expose_option(settings=NEW_SETTINGS, service_type="", **option):
    return exposure.apply_option(settings, expose_option.parse_expose_option(option), {}, service_type)


def build_single_service(service_type, *ports):
    """Return the settings of a broker with one Service, as release 0.6.0 exposed it."""
    entries = [{"port": port, "targetPort": port} for port in ports]
    if service_type != "ClusterIP":
        entries = [each | {"nodePort": 30000 + each["port"] % 1000} for each in entries]
    return BrokerSettings("broker", service_type=service_type, service={"ports": entries})


def list_ports(settings):
    """Return the external and the internal port numbers."""
    lists = exposure.list_external_ports(settings), exposure.list_internal_ports(settings)
    return tuple(sorted(port["port"] for port in ports) for ports in lists)


def build_rule(*ports, sources=()):
    return {"from": sources, "ports": [{"port": port, "protocol": "TCP"} for port in ports]}


@pytest.mark.parametrize(
    "option, text",
    [
        ({"listeners": {"mqtt": None, "mqtts": {"port": "1883"}}}, "mqtt and mqtts cannot both"),
        ({"listeners": {"ws": {"node_port": 30001}, "wss": {"node_port": 30001}}}, "ws and wss cannot both"),
        *(({"listeners": {"ws": {"port": port}}}, "1 to 65535") for port in (0, 65536, True, 1.5, "x")),
        ({"listeners": {"mqtt": False}}, "dictionary"),
        ({"listeners": {"quic": {}}}, "mqtt, mqtts, ws, wss"),
        ({"listeners": {}}, "at least one"),
        ({"listeners": {"mqtt": {"internal": "yes"}}}, "true or false"),
        ({"listeners": {"mqtt": {"internal": True, "node_port": 30001}}}, "no node port"),
        ({"listeners": {"mqtt": {"internal": True}}}, "would have no port"),
        ({"listeners": {"mqtt": {"internal": True, "port": 1885}, "mqtts": {}}}, "cannot both"),
        ({"listener": {}}, "possible keys"),
        ({"annotations": {"a": []}}, "string"),
        ({"source_ranges": "10.0.0.0/8"}, "list"),
        ({"source_ranges": ["10.1.2.3/8"]}, "host bits"),
        ({"source_ranges": ["10.0.0.0/8"]}, "only a load balancer"),
    ],
)
def test_invalid_listeners_ports_or_source_ranges_for_exposing_the_broker_are_rejected(option, text):
    with pytest.raises(BadInput, match=text):
        apply_expose_option(**option)


@pytest.mark.parametrize(
    "before, names, after",
    [
        ([build_rule(1883, 1885, 9, sources=APP_SOURCES)], "wss", [build_rule(9, 8085, sources=APP_SOURCES)]),
        ([build_rule("mqtt", sources=APP_SOURCES), build_rule(1885)], "mqtts", [build_rule(1885)]),
        (
            [build_rule(1883, sources=APP_SOURCES), build_rule(1885)],
            "ws wss",
            [build_rule(8083, sources=APP_SOURCES), build_rule(8085)],
        ),
        ([{"from": APP_SOURCES}], "ws", [{"from": APP_SOURCES}]),
        ([], "mqtts", [{"ports": build_rule(1885)["ports"]}]),
    ],
)
def test_changing_exposed_broker_listeners_updates_network_policy_ports_and_keeps_allowed_sources(
    before, names, after
):
    declared = dict.fromkeys(names.split())
    settings = apply_expose_option(NEW_SETTINGS._replace(policy={"ingress": before}), listeners=declared)
    assert settings.policy["ingress"] == after
    assert apply_expose_option(settings, listeners=declared) == apply_expose_option(settings) == settings


@pytest.mark.parametrize(
    "before, declared, external, internal",
    [
        (BrokerSettings("broker"), None, [1885], [1883, 1885]),
        (build_single_service("ClusterIP", 1883, 1885, 8083, 9092), None, [1885], [1883, 1885, 8083, 9092]),
        (build_single_service("LoadBalancer", 1883, 1885), None, [1885], [1883, 1885]),
        (build_single_service("LoadBalancer", 1885), None, [1885], [1885]),
        (build_single_service("LoadBalancer", 1883), None, [1883], [1883]),  # TLS ends in the load balancer
        (BrokerSettings("broker"), {"mqtt": {}, "mqtts": {}}, [1883, 1885], [1883, 1885]),
        (BrokerSettings("broker"), {"mqtts": {"port": 8883}}, [8883], [8883]),
        (BrokerSettings("broker"), {"mqtt": {"internal": True}, "wss": {"port": 443}}, [443], [443, 1883]),
    ],
)
def test_only_tls_and_listed_listeners_leave_kubernetes_and_a_run_without_variables_keeps_them(
    before, declared, external, internal
):
    settings = apply_expose_option(before, "LoadBalancer", listeners=declared)
    assert list_ports(settings) == (external, internal)
    assert bool(exposure.check_plaintext(settings)) == (1883 in external)
    assert apply_expose_option(settings) == exposure.confine_plaintext(settings) == settings
    closed = apply_expose_option(settings, "ClusterIP")
    assert list_ports(closed) == list_ports(exposure.limit_to_cluster(settings)) == ([], internal)
    assert not exposure.check_plaintext(closed) and not closed.service["annotations"]


def test_a_listed_plaintext_listener_of_an_earlier_release_keeps_its_node_port():
    before = build_single_service("NodePort", 1883, 1885)
    settings = apply_expose_option(before, listeners={"mqtt": {}, "mqtts": {}})
    assert [port["nodePort"] for port in exposure.list_external_ports(settings)] == [30883, 30885]


def test_a_broker_with_only_plaintext_is_not_exposed_unless_that_listener_is_listed():
    with pytest.raises(BadInput, match="would have no port"):
        apply_expose_option(build_single_service("ClusterIP", 1883), "NodePort")


@pytest.mark.parametrize(
    "current, ports, desired, has_external, names",
    [
        ("ClusterIP", (1883, 1885), "ClusterIP", False, ("broker", "")),
        ("ClusterIP", (1883, 1885), "LoadBalancer", False, ("broker", "broker-external")),
        ("NodePort", (1883, 1885), "NodePort", False, ("broker", "broker-external")),
        ("NodePort", (1883, 1885), "LoadBalancer", False, ("broker", "broker-external")),
        ("NodePort", (1885,), "NodePort", False, ("broker", "broker")),
        ("NodePort", (1885,), "NodePort", True, ("broker", "broker-external")),
        ("LoadBalancer", (1883, 1885), "LoadBalancer", False, ("broker-internal", "broker")),
        ("LoadBalancer", (1885,), "LoadBalancer", False, ("broker", "broker")),
    ],
)
def test_pods_keep_the_brokers_name_unless_a_load_balancer_has_it(
    current, ports, desired, has_external, names
):
    settings = apply_expose_option(build_single_service(current, *ports), desired)
    assert services.choose_names(settings, current, has_external) == names


@pytest.mark.parametrize("internal", [None, [1], [{"port": "1"}]])
def test_a_backup_with_malformed_internal_ports_has_no_usable_service(internal):
    fields = {"ports": [], "annotations": {}, "labels": {}}
    assert manifest._drop_damaged_service(fields) == fields
    assert not manifest._drop_damaged_service(fields | {broker_service.INTERNAL_PORTS: internal})


@pytest.mark.parametrize(
    "current, desired, has_warning",
    [(None, 80, True), (30000, 32768, True), (80, 80, False), (80, 32767, False), (80, None, False)],
)
def test_a_new_node_port_outside_the_default_range_causes_a_warning(current, desired, has_warning):
    old, new = ({"spec": {"ports": [{"nodePort": number}]}} for number in (current, desired))
    assert bool(exposure.check_new_node_ports(old if current else None, new)) == has_warning


def test_broker_service_follows_a_changed_listener_port_unless_another_listener_has_that_port():
    settings = apply_expose_option(
        NEW_SETTINGS._replace(policy={"ingress": [build_rule(1883)]}), listeners={"ws": {}}
    )
    moved = exposure.replace_config(settings, MOVED_WEBSOCKET.format(9001))
    assert exposure.find_exposed_listeners(moved)[listeners.WS]["targetPort"] == 9001
    with pytest.raises(BadInput, match="mqtt and ws cannot both"):
        exposure.replace_config(settings, MOVED_WEBSOCKET.format(1883))


def test_env_overrides_that_close_broker_listeners_add_only_port_keys_missing_from_the_config_file():
    values = listeners.build_closing_overrides(MOVED_WEBSOCKET.format(9001))
    assert values["mqtt_runtime.server.tcp_port"] == "1884\nwebsockets_port = 1888"
    assert values["mqtt_runtime.server.websocket_port"] == "1887"


@pytest.mark.parametrize(
    "lifetime_days, age_days, text",
    [(90, 75, ""), (90, 77, "expires"), (6, 4, ""), (6, 5, "expires"), (6, 7, "expired"), (6, -1, "before")],
)
def test_broker_certificate_is_reported_if_it_is_about_to_expire_has_expired_or_is_not_yet_valid(
    lifetime_days, age_days, text
):
    served = certificate_rules.CertificateFacts(b"", 0, lifetime_days * DAY)
    findings = certificate_rules.check_served_certificate(served, "tls", False, age_days * DAY)
    assert [text in each.message for each in findings] == ([True] if text else [])
