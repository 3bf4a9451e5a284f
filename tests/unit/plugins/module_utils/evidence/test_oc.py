# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connection settings reach oc or kubectl in a file or as non-secret flags, or they are rejected."""

from __future__ import annotations

import json
import pathlib
import stat

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import (
    BadInput,
    MissingLibrary,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.evidence import oc
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.auth import ConnectionSettings

from tests.messages import mentions

HOST = {"host": "https://api:6443", "api_key": "t0ken-of-mine"}
EMPTY_ENV = {"PATH": "/bin"}
CONFIG = {
    "clusters": [{"name": "c", "cluster": {"server": "https://api:6443"}}],
    "users": [{"name": "u", "user": {"exec": {"command": "login"}}}],
    "contexts": [{"name": "Here", "context": {"cluster": "c", "user": "u"}}],
    "current-context": "Here",
}


def test_a_token_is_passed_in_a_private_temporary_file() -> None:
    with oc.prepare_connection_flags(HOST, EMPTY_ENV) as connection:
        path = pathlib.Path(str(connection.kubeconfig))
        assert connection.flags == [] and stat.S_IMODE(path.stat().st_mode) == 0o600
        assert json.loads(path.read_text())["users"][0]["user"] == {"token": "t0ken-of-mine"}
    assert not path.exists() and not path.parent.exists()


def test_a_kubeconfig_with_exec_credentials_is_passed_by_path(tmp_path: pathlib.Path) -> None:
    own = tmp_path / "config"
    own.write_text(json.dumps(CONFIG))
    with oc.prepare_connection_flags({"kubeconfig": str(own), "context": "Here"}, EMPTY_ENV) as connection:
        assert connection == (str(own), ["--context=Here"])
    with oc.prepare_connection_flags({}, {**EMPTY_ENV, "K8S_AUTH_KUBECONFIG": str(own)}) as connection:
        assert connection == (str(own), [])


def test_a_kubeconfig_given_as_a_dictionary_is_handed_over_as_it_is() -> None:
    with oc.prepare_connection_flags({"kubeconfig": CONFIG}, EMPTY_ENV) as connection:
        assert json.loads(pathlib.Path(str(connection.kubeconfig)).read_text()) == CONFIG


def test_without_options_the_cli_uses_its_default_kubeconfig(tmp_path: pathlib.Path) -> None:
    with oc.prepare_connection_flags({}, {**EMPTY_ENV, "KUBECONFIG": str(tmp_path / "none")}) as connection:
        assert connection == (None, [])


def test_impersonation_and_proxies_of_the_environment() -> None:
    env = {**EMPTY_ENV, "HTTPS_PROXY": "http://p", "K8S_AUTH_IMPERSONATE_GROUPS": "a,b"}
    with oc.prepare_connection_flags({**HOST, "impersonate_user": "eve"}, env) as connection:
        assert connection.kubeconfig and connection.flags == ["--as=eve", "--as-group=a", "--as-group=b"]


REFUSED = [
    ("a user name", {**HOST, "username": "u"}, {}),
    ("a proxy in the environment", HOST, {"K8S_AUTH_PROXY": "http://p"}),
    ("a host with a kubeconfig that uses exec", {"kubeconfig": CONFIG, "host": "https://other"}, {}),
]


@pytest.mark.parametrize("options, env", [r[1:] for r in REFUSED], ids=[r[0] for r in REFUSED])
def test_a_setting_that_cannot_be_passed_is_rejected(options: dict[str, str], env: dict[str, str]) -> None:
    with pytest.raises(BadInput), oc.prepare_connection_flags(options, {**EMPTY_ENV, **env}):
        pass


def test_certificates_by_content_and_by_path() -> None:
    config = oc.build_kubeconfig(
        ConnectionSettings("https://api", ca=b"pem", cert="/c.pem", key=b"k", tls_server_name="n")
    )
    assert config["clusters"][0]["cluster"] == {
        "server": "https://api",
        "tls-server-name": "n",
        "certificate-authority-data": "cGVt",
    }
    assert config["users"][0]["user"] == {"client-certificate": "/c.pem", "client-key-data": "aw=="}


def test_the_ca_is_omitted_when_verification_is_off() -> None:
    cluster = oc.build_kubeconfig(ConnectionSettings("https://api", verify=False, ca=b"pem"))["clusters"][0][
        "cluster"
    ]
    assert cluster == {"server": "https://api", "insecure-skip-tls-verify": True}


def test_the_connections_own_secrets_are_known() -> None:
    assert "t0ken-of-mine" in oc.find_connection_secrets(HOST, EMPTY_ENV)
    assert "t0ken-of-mine" in oc.find_connection_secrets(
        {"host": "https://api"}, {**EMPTY_ENV, "K8S_AUTH_API_KEY": "t0ken-of-mine"}
    )


def test_oc_is_preferred_to_kubectl_and_a_missing_binary_is_reported(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(MissingLibrary, check=lambda error: mentions(error, "oc", "kubectl")):
        oc.find_cli_binary(None)
    for name in ("kubectl", "oc"):
        (tmp_path / name).write_text("#!/bin/sh\n")
        (tmp_path / name).chmod(0o755)
        assert oc.find_cli_binary(None) == str(tmp_path / name)
    with pytest.raises(MissingLibrary, match="/no/where"):
        oc.find_cli_binary("/no/where")


def build_fake_client(folder: pathlib.Path, text: str) -> oc.CliClient:
    path = folder / "kubectl"
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return oc.CliClient(str(path), oc.ConnectionFlags("/k", ["--as=eve"]), "ns", 1)


def test_the_command_line_has_the_kubeconfig_namespace_and_flags(tmp_path: pathlib.Path) -> None:
    output = build_fake_client(tmp_path, 'echo "$@"').run_command("logs", "pod/a")
    assert output.split() == ["logs", "--kubeconfig=/k", "--namespace=ns", "pod/a", "--as=eve"]


ANSWERS = [
    ("nothing", "", []),
    ("one", '{"kind":"Pod"}', [{"kind": "Pod"}]),
    ("a list", '{"kind":"List","items":[{"a":1}]}', [{"a": 1}]),
]


@pytest.mark.parametrize("text, objects", [a[1:] for a in ANSWERS], ids=[a[0] for a in ANSWERS])
def test_get_objects_always_returns_a_list(
    tmp_path: pathlib.Path, text: str, objects: list[dict[str, str]]
) -> None:
    assert build_fake_client(tmp_path, f"printf '{text}'").get_objects("pods") == objects


FAILURES = [
    ("error output", "echo first >&2; echo 'pods is forbidden' >&2; exit 1", "pods is forbidden"),
    ("timeout", "exec sleep 9", r"get pods.*\b1 ?s"),
]


@pytest.mark.parametrize("text, output", [f[1:] for f in FAILURES], ids=[f[0] for f in FAILURES])
def test_a_failed_command_reports_its_cause(tmp_path: pathlib.Path, text: str, output: str) -> None:
    with pytest.raises(Unreachable, match=output):
        build_fake_client(tmp_path, text).run_command("get", "pods")
