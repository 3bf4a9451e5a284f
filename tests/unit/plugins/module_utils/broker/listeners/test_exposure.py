# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which listeners the broker exposes, and what ``status`` reports about their certificate."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.listeners import (
    expose_option,
    exposure,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import certificate_rules
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker_names import (
    BrokerSettings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import listeners

DAY = 86400
NEW_SETTINGS, APP_SOURCES = BrokerSettings("broker", service_type="NodePort"), [{"podSelector": {}}]
MOVED_WEBSOCKET = "[mqtt_runtime.server]\nwebsocket_port = {}\n"


def apply_expose_option(settings=NEW_SETTINGS, **option):
    return exposure.apply_option(settings, expose_option.parse_expose_option(option), {})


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


def test_plaintext_listener_causes_a_warning_only_if_exposed_outside_kubernetes():
    assert "mqtt (port 1883)" in exposure.check_plaintext(NEW_SETTINGS)[0].message
    assert not exposure.check_plaintext(exposure.limit_to_cluster(NEW_SETTINGS))
    assert not exposure.check_plaintext(
        apply_expose_option()._replace(policy={"ingress": [build_rule(1885)]})
    )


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
