# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Settings, keys and TLS connections that could stop the managed broker."""

from __future__ import annotations

import contextlib
import re
import socket
import ssl

import pytest
from cryptography.hazmat.primitives.asymmetric import ec, rsa

from tests.integration.broker.support import assert_refused_without_change
from tests.integration.support.cluster import kubectl
from tests.integration.support.members.login import apply_secret
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.certificates import HOST, create_tls_data

SECRET = "site-tls"
TLS_PORT = 1885
# On a busy node, the server exits before its logger has written the error.
KEY_ERROR = re.compile("code 1 and (reported .*failed to parse private key|logged no error)")


@pytest.fixture(scope="module")
def working_tls_data(members):
    """Give the broker a new RSA certificate, and return the Secret's data."""
    data = create_tls_data(rsa.generate_private_key(65537, 2048))
    apply_secret(members, SECRET, **data)
    members.play_successfully("broker", pc_broker_tls_secret=SECRET)
    return data


@pytest.fixture(scope="module")
def broker(members):
    members.server.skip_unless_profile("v0_4", "this version's broker is a separate binary")
    return ManagedBroker.deploy(members)


def assert_serves_certificate(broker, data):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=data["ca.crt"])
    with socket.create_connection((broker.address, TLS_PORT), 10) as stream:
        context.wrap_socket(stream, server_hostname=HOST).close()


def test_tls_clients_connect_during_100_unfinished_handshakes(broker, working_tls_data):
    address = broker.address, TLS_PORT
    with contextlib.ExitStack() as stack:
        for number in range(100):
            stack.enter_context(socket.create_connection(address, 10)).sendall(b"\x16\x03"[: number % 3])
        assert_serves_certificate(broker, working_tls_data)
        broker.assert_delivers()


@pytest.mark.parametrize(
    ("config", "texts"),
    [
        ({"mqtt_runtime": {"protocol": {"receive_max": 100000}}}, ["protocol.receive_max", "expected u16"]),
        ({"broker_network": {"queue_size": 0}}, ["broker_network.queue_size", "cannot be zero"]),
    ],
    ids=["too large", "zero"],
)
def test_broker_config_with_a_number_out_of_range_is_refused(members, broker, config, texts):
    message = assert_refused_without_change(members, "config_invalid", pc_broker_config=config)
    assert all(text in message for text in texts), message
    broker.assert_delivers()


def test_broker_keeps_its_working_certificate_when_the_secret_gets_an_unloadable_key(
    members, broker, working_tls_data
):
    apply_secret(members, SECRET, **create_tls_data(ec.generate_private_key(ec.SECP521R1())))
    for action in ("deploy", "restart"):
        message = assert_refused_without_change(members, "tls_secret_invalid", pc_broker_action=action)
        assert KEY_ERROR.search(message), message
    assert_serves_certificate(broker, working_tls_data)

    kubectl("delete", "pod", POD, "-n", members.namespace)
    broker.wait_until_ready()
    assert_refused_without_change(members, "tls_secret_invalid")
    assert_serves_certificate(broker, working_tls_data)
    broker.assert_delivers()

    renewed = create_tls_data()
    apply_secret(members, SECRET, **renewed)
    members.play_successfully("broker")
    assert_serves_certificate(broker, renewed)
    assert members.play_successfully("broker").changed == 0
