# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The connection options and K8S_AUTH variables mean what they mean in kubernetes.core."""

from __future__ import annotations

import base64
import copy
import os
import pathlib
import typing as t
from collections.abc import Iterator

import kubernetes
import pytest
import yaml
from ansible_collections.kubernetes.core.plugins.module_utils import args_common
from ansible_collections.kubernetes.core.plugins.module_utils.k8s import client as core
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import auth, proxies

Map = dict[str, t.Any]


def encode_pem(label: str) -> str:
    return base64.b64encode(f"-----BEGIN {label}".encode()).decode()


KUBECONFIG: Map = {
    "apiVersion": "v1",
    "current-context": "data",
    "contexts": [
        {"name": n, "context": {"cluster": n, "user": n, "namespace": "n"}}
        for n in ("data", "files", "token", "tokenfile", "named", "plain")
    ]
    + [{"name": "anonymous", "context": {"cluster": "data"}}],
    "clusters": [
        {
            "name": "data",
            "cluster": {
                "server": "https://data:1/",
                "certificate-authority-data": encode_pem("CA"),
                "extensions": [{"name": "x"}],
            },
        },
        {"name": "files", "cluster": {"server": "https://files", "certificate-authority": "pki/ca"}},
        {"name": "token", "cluster": {"server": "https://token", "insecure-skip-tls-verify": True}},
        {"name": "tokenfile", "cluster": {"server": "https://tokenfile", "insecure-skip-tls-verify": False}},
        {"name": "named", "cluster": {"server": "https://named/prefix", "tls-server-name": "other"}},
        {"name": "plain", "cluster": {"server": "http://plain", "certificate-authority": "pki/ca"}},
    ],
    "users": [
        {
            "name": "data",
            "user": {"client-certificate-data": encode_pem("CERT"), "client-key-data": encode_pem("KEY")},
        },
        {"name": "files", "user": {"client-certificate": "pki/cert", "client-key": "../conf/pki/key"}},
        {"name": "token", "user": {"token": "secret"}},
        {"name": "tokenfile", "user": {"tokenFile": "pki/token"}},
        {
            "name": "named",
            "user": {
                "client-certificate-data": encode_pem("CERT"),
                "client-key": "pki/key",
                "token": "t",
            },
        },
        {"name": "plain", "user": {"client-certificate": "pki/cert", "client-key": "pki/key", "token": "t"}},
    ],
}
FILES = {"ca": "-----BEGIN CA", "cert": "-----BEGIN CERT", "key": "-----BEGIN KEY", "token": "from a file"}

# options, environment; HERE is the folder of the kubeconfig
CONNECTION_CASES: list[tuple[Map, Map]] = [
    *(({"context": c["name"], "kubeconfig": "HERE/config"}, {}) for c in KUBECONFIG["contexts"]),
    ({"kubeconfig": "HERE/config"}, {}),
    ({"kubeconfig": KUBECONFIG}, {}),
    ({"kubeconfig": KUBECONFIG, "context": "token"}, {"K8S_AUTH_CONTEXT": "files"}),
    ({}, {"K8S_AUTH_KUBECONFIG": "HERE/config"}),
    ({}, {"K8S_AUTH_KUBECONFIG": "HERE/config", "K8S_AUTH_CONTEXT": "token", "KUBECONFIG": "HERE/gone"}),
    ({}, {"KUBECONFIG": "HERE/config"}),
    ({}, {"KUBECONFIG": "HERE/config:HERE/gone"}),
    ({"kubeconfig": ""}, {"K8S_AUTH_KUBECONFIG": "HERE/gone", "KUBECONFIG": "HERE/config"}),
    ({"kubeconfig": KUBECONFIG, "context": "token", "host": "https://h"}, {}),
    ({"context": "token"}, {"KUBECONFIG": "HERE/config", "KUBERNETES_SERVICE_HOST": "1.2.3.4"}),
    ({"host": "https://h/", "api_key": "k"}, {}),
    (
        {"host": "https://h", "api_key": "k", "validate_certs": False, "ca_cert": "HERE/pki/ca"},
        {"KUBECONFIG": "HERE/config"},
    ),
    ({"host": "https://h", "client_cert": "HERE/pki/cert", "client_key": "HERE/pki/key"}, {}),
    ({"host": "https://h"}, {"KUBECONFIG": "HERE/config"}),
    ({"api_key": "k"}, {"K8S_AUTH_KUBECONFIG": "HERE/config"}),
    (
        {"ca_cert": "HERE/pki/cert", "validate_certs": True},
        {"K8S_AUTH_KUBECONFIG": "HERE/config", "K8S_AUTH_VERIFY_SSL": "no"},
    ),
    (
        {"client_cert": "HERE/pki/ca"},
        {"K8S_AUTH_KUBECONFIG": "HERE/config", "K8S_AUTH_KEY_FILE": "HERE/pki/token"},
    ),
    (
        {},
        {
            "K8S_AUTH_HOST": "https://awx",
            "K8S_AUTH_API_KEY": "k",
            "K8S_AUTH_VERIFY_SSL": "True",
            "K8S_AUTH_SSL_CA_CERT": "HERE/pki/ca",
        },
    ),
    (
        {},
        {
            "K8S_AUTH_HOST": "https://awx",
            "K8S_AUTH_API_KEY": "k",
            "K8S_AUTH_VERIFY_SSL": "False",
            "KUBERNETES_SERVICE_HOST": "1.2.3.4",
        },
    ),
    # AWX's own credential, in a container group's pod, with an unrelated kubeconfig
    (
        {"kubeconfig": None, "context": None},
        {
            "K8S_AUTH_HOST": "https://awx:6443",
            "K8S_AUTH_API_KEY": "k",
            "K8S_AUTH_VERIFY_SSL": "True",
            "K8S_AUTH_SSL_CA_CERT": "HERE/pki/ca",
            "KUBERNETES_SERVICE_HOST": "1.2.3.4",
            "KUBECONFIG": "HERE/config",
        },
    ),
    (
        {"host": "https://mine"},
        {"K8S_AUTH_HOST": "https://awx", "K8S_AUTH_API_KEY": "k", "K8S_AUTH_VALIDATE_CERTS": "0"},
    ),
]


@pytest.fixture
def config_dir(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[pathlib.Path]:
    folder = tmp_path / "conf"
    (folder / "pki").mkdir(parents=True)
    for name, content in FILES.items():
        (folder / "pki" / name).write_text(content)
    (folder / "config").write_text(yaml.safe_dump(KUBECONFIG))
    for name in os.environ:
        if name.startswith(("K8S_AUTH_", "KUBE")) or name.lower().endswith("_proxy"):
            monkeypatch.delenv(name)
    monkeypatch.setattr(kubernetes.client.Configuration, "_default", None)
    yield folder
    kubernetes.client.Configuration._default = None


def expand_paths(config_dir: pathlib.Path, given: Map) -> Map:
    return {
        k: v.replace("HERE", str(config_dir)) if isinstance(v, str) else copy.deepcopy(v)
        for k, v in given.items()
    }


def read_pem_text(pem: str | bytes | None) -> str | None:
    return pem.decode() if isinstance(pem, bytes) else pathlib.Path(pem).read_text() if pem else None


@pytest.mark.parametrize("options, env", CONNECTION_CASES)
def test_connection_settings_equal_the_settings_of_kubernetes_core(
    config_dir: pathlib.Path, monkeypatch: pytest.MonkeyPatch, options: Map, env: Map
) -> None:
    options, env = expand_paths(config_dir, options), expand_paths(config_dir, env)
    for name, value in env.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setattr(
        kubernetes.config.kube_config, "KUBE_CONFIG_DEFAULT_LOCATION", env.get("KUBECONFIG", "")
    )
    ours = auth.read_connection_settings(options, os.environ)
    theirs = core._create_configuration(core._create_auth_spec(None, **options))
    assert (ours.host, ours.verify) == (theirs.host, theirs.verify_ssl)
    assert ([f"Bearer {ours.token}"] if ours.token else []) == list(theirs.api_key.values())
    assert ours.tls_server_name == (theirs.tls_server_name or "")
    assert [read_pem_text(pem) for pem in (ours.ca, ours.cert, ours.key)] == [
        read_pem_text(pem) for pem in (theirs.ssl_ca_cert, theirs.cert_file, theirs.key_file)
    ]


def test_trailing_carriage_returns_are_stripped_from_k8s_auth_environment_variables() -> None:
    values = {"HOST": "https://h", "API_KEY": "k", "VERIFY_SSL": "False", "IMPERSONATE_USER": "eve"}
    settings = auth.read_connection_settings({}, {f"K8S_AUTH_{name}": f"{v}\r" for name, v in values.items()})
    assert (settings.host, settings.verify) == ("https://h", False)
    assert settings.build_headers() == [("Impersonate-User", "eve"), ("Authorization", "Bearer k")]


def test_insecure_skip_tls_verify_as_the_string_true_in_an_inline_kubeconfig_turns_verification_off() -> None:
    config = copy.deepcopy(KUBECONFIG)
    config["clusters"][0]["cluster"] = {"server": "https://api", "insecure-skip-tls-verify": "True"}
    assert not auth.read_connection_settings({"kubeconfig": config}, {}).verify


# The option proxy, the option no_proxy, the kubeconfig's proxy-url, the environment, the chosen proxy
PROXIES: list[tuple[str, str, str, Map, str]] = [
    ("", "", "", {}, ""),
    ("", "", "", {"HTTP_PROXY": "http://env"}, ""),
    ("", "", "", {"HTTPS_PROXY": "env:3128"}, "http://env:3128"),
    ("", "", "", {"ALL_PROXY": "socks5://env"}, "socks5://env"),
    ("", "", "http://file", {"https_proxy": "http://env", "NO_PROXY": "*"}, "http://file"),
    ("http://option", "", "http://file", {}, "http://option"),
    ("", "*", "http://file", {}, ""),
    ("http://option", "", "", {"no_proxy": "*"}, ""),
]


@pytest.mark.parametrize("option, no_proxy, kubeconfig_proxy, env, chosen", PROXIES)
def test_proxy_comes_from_the_option_then_the_kubeconfig_then_the_environment(
    option: str, no_proxy: str, kubeconfig_proxy: str, env: Map, chosen: str
) -> None:
    assert proxies.choose_proxy("https://api.corp.example", option, no_proxy, kubeconfig_proxy, env) == chosen


@pytest.mark.parametrize(
    "server, exceptions, is_direct",
    [
        ("https://api.corp.example", "other, .Corp.example", True),
        ("https://api.corp.example", "*.corp.example", True),
        ("https://api.corp.example", "api.corp.example:443", True),
        ("https://api.corp.example:6443", "api.corp.example:443", False),
        ("https://api.corp.example", "orp.example,,", False),
        ("https://10.1.2.3:6443", "10.0.0.0/8", True),
        ("https://10.1.2.3:6443", "10.1.2.3:6443", True),
        ("https://10.1.2.3:6443", "10.2.0.0/16,::1", False),
        ("https://[fd00::1]:6443", "fd00::/8", True),
    ],
)
def test_http_proxy_is_bypassed_when_no_proxy_matches_the_servers_domain_port_or_ip_range(
    server: str, exceptions: str, is_direct: bool
) -> None:
    env = {"HTTPS_PROXY": "http://p", "NO_PROXY": exceptions}
    assert proxies.choose_proxy(server, "", "", "", env) == ("" if is_direct else "http://p")


def test_secret_values_found_in_a_kubeconfig_are_the_same_that_kubernetes_core_finds() -> None:
    provider = {"config": {"access-token": "access1", "refresh-token": "refresh1", "idp": "issuer1"}}
    config = {"users": [{"user": {"password": "password1", "token": "token1", "auth-provider": provider}}]}
    secrets = {"access1", "refresh1", "password1", "token1"}
    assert auth.find_kubeconfig_secrets(config) == secrets
    if hasattr(args_common, "extract_sensitive_values_from_kubeconfig"):  # older releases look for no secrets
        assert args_common.extract_sensitive_values_from_kubeconfig(config) == secrets


def test_kubeconfig_secrets_include_plugin_provider_and_proxy_secrets_but_no_other_values() -> None:
    user = {
        "client-key": "/home/me/client.key",
        "auth-provider": {"name": "oidc", "config": {"client-id": "kubernetes", "client-secret": "secret1"}},
        "exec": {
            "command": "aws",
            "args": ["--profile", "default", "--token", "secret2"],
            "env": [
                {"name": "AWS_PROFILE", "value": "default"},
                {"name": "AWS_SECRET_ACCESS_KEY", "value": "secret3"},
            ],
        },
    }
    cluster = {"server": "https://h", "proxy-url": "http://me:secret4@proxy:3128"}
    config = {"clusters": [{"cluster": cluster}], "users": [{"user": user}]}
    assert auth.find_kubeconfig_secrets(config) == {"secret1", "secret2", "secret3", "secret4"}
