# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent's reading of certificates and keys, compared with the package cryptography."""

import datetime
import functools
import random

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.certificate import (
    parse_facts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.key_pairs import (
    inspect_key_pair,
)
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed448, ed25519, rsa

from tests.real.support.certificates import PEM, create_tls_data

GENERATORS = {
    "RSA 2048": lambda: rsa.generate_private_key(65537, 2048),
    "RSA 3072": lambda: rsa.generate_private_key(65537, 3072),
    "P-256": lambda: ec.generate_private_key(ec.SECP256R1()),
    "P-384": lambda: ec.generate_private_key(ec.SECP384R1()),
    "Ed25519": ed25519.Ed25519PrivateKey.generate,
}
UNSUPPORTED = {
    "RSA 1024": lambda: rsa.generate_private_key(65537, 1024),
    "RSA 2560": lambda: rsa.generate_private_key(65537, 2560),
    "exponent 3": lambda: rsa.generate_private_key(3, 2048),
    "P-521": lambda: ec.generate_private_key(ec.SECP521R1()),
    "secp256k1": lambda: ec.generate_private_key(ec.SECP256K1()),
    "Ed448": ed448.Ed448PrivateKey.generate,
}


@functools.cache
def create_pair(kind, _number=0):
    """Return a chain, its key in cert-manager's default encoding, and the key as PKCS#8."""
    key = (GENERATORS | UNSUPPORTED)[kind]()
    data = create_tls_data(key)
    pkcs8 = key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return data["tls.crt"].encode(), data["tls.key"].encode(), pkcs8


@pytest.mark.parametrize("kind", GENERATORS)
def test_chain_matches_its_own_key_in_each_encoding_and_no_other_key(kind):
    chain, *keys = create_pair(kind)
    for key in keys:
        assert inspect_key_pair(chain, key) == (parse_facts(chain), "")
    for other in GENERATORS:
        for key in create_pair(other, 1)[1:]:
            assert "does not match" in inspect_key_pair(chain, key)[1]


@pytest.mark.parametrize("kind", UNSUPPORTED)
def test_key_that_the_server_cannot_load_is_named(kind):
    chain, *keys = create_pair(kind)
    assert all("kind of key" in inspect_key_pair(chain, key)[1] for key in keys)


def test_files_may_have_windows_line_ends_comments_and_other_sections():
    chain, key, _pkcs8 = create_pair("P-256")
    parameters = b"-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"
    combined = (b"Bag Attributes\n" + parameters + key + chain).replace(b"\n", b"\r\n")
    assert inspect_key_pair(combined, combined) == (parse_facts(chain), "")


def test_missing_encrypted_and_doubled_keys_are_defects():
    chain, key, _pkcs8 = create_pair("P-256")
    private_key, password = (
        serialization.load_pem_private_key(key, None),
        serialization.BestAvailableEncryption,
    )
    formats = serialization.PrivateFormat.PKCS8, serialization.PrivateFormat.TraditionalOpenSSL
    for bad in (b"", key + key, *(private_key.private_bytes(PEM, each, password(b"x")) for each in formats)):
        assert "exactly one unencrypted" in inspect_key_pair(chain, bad)[1]
    assert "X.509" in inspect_key_pair(b"", key)[1]


def test_dates_before_2000_and_after_2049_are_read():
    today = datetime.datetime.now(datetime.UTC)
    days = [(datetime.datetime(year, 6, 1, tzinfo=datetime.UTC) - today).days for year in (1999, 9999)]
    data = create_tls_data(days=days)
    chain = data["tls.crt"].encode()
    assert inspect_key_pair(chain, data["tls.key"].encode()) == (parse_facts(chain), "")


@pytest.mark.parametrize("kind", ["RSA 2048", "P-256"])
def test_damaged_files_raise_no_error_and_are_never_quoted(kind):
    generator, defects = random.Random(1), set()
    for _attempt in range(2000):
        files = [bytearray(each) for each in create_pair(kind)[:2]]
        damaged = generator.choice(files)
        damaged[generator.randrange(min(len(damaged), 400))] = generator.choice(b"A/9z=-\xff")
        defects.add(inspect_key_pair(*map(bytes, files))[1])
    assert 2 < len(defects) <= 5
