# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connection settings reach oc or kubectl in a private file, or they are rejected."""

from __future__ import annotations

import json
import pathlib
import stat
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    BadInput,
    MissingLibrary,
    Unreachable,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import credentials
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login.auth import (
    ConnectionSettings,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.evidence import oc

from tests.support.messages import mentions

HOST = {"host": "https://api:6443", "api_key": "t0ken-of-mine"}
EMPTY_ENV = {"PATH": "/bin"}
CONFIG = {
    "clusters": [{"name": "c", "cluster": {"server": "https://api:6443"}}],
    "users": [{"name": "u", "user": {"exec": {"command": "login"}}}],
    "contexts": [{"name": "Here", "context": {"cluster": "c", "user": "u"}}],
    "current-context": "Here",
}


def read_provided_kubeconfig(options: dict[str, t.Any], env: dict[str, str]) -> dict[str, t.Any]:
    """Return the fields of the cluster and of the user that the CLI is given."""
    with oc.provide_kubeconfig(options, {**EMPTY_ENV, **env}) as path:
        config = json.loads(pathlib.Path(path).read_text())
    return {**config["clusters"][0]["cluster"], **config["users"][0]["user"]}


def test_token_is_passed_to_the_cli_in_a_private_temporary_kubeconfig() -> None:
    with oc.provide_kubeconfig(HOST, EMPTY_ENV) as name:
        path = pathlib.Path(name)
        assert stat.S_IMODE(path.stat().st_mode) == 0o600
        assert json.loads(path.read_text())["users"][0]["user"] == {"token": "t0ken-of-mine"}
    assert not path.exists() and not path.parent.exists()
    assert "t0ken-of-mine" in credentials.list_used_secrets()


def test_kubeconfig_written_for_oc_or_kubectl_keeps_the_credential_plugin_command() -> None:
    fields = read_provided_kubeconfig({"kubeconfig": CONFIG, "host": "https://other"}, {})
    assert (fields["server"], fields["exec"]) == ("https://other", {"command": "login"})


def test_cli_kubeconfig_includes_impersonation_and_the_proxy_from_the_environment() -> None:
    env = {"HTTPS_PROXY": "http://p", "K8S_AUTH_IMPERSONATE_GROUPS": "a,b"}
    fields = read_provided_kubeconfig({**HOST, "impersonate_user": "eve"}, env)
    assert (fields["as"], fields["as-groups"], fields["proxy-url"]) == ("eve", ["a", "b"], "http://p")


@pytest.mark.parametrize("option", [{"no_proxy": "api"}, {"proxy_headers": {"user_agent": "me"}}])
def test_connection_setting_that_cannot_be_passed_to_the_cli_is_rejected(option: dict[str, t.Any]) -> None:
    with pytest.raises(BadInput):
        read_provided_kubeconfig({**HOST, **option}, {})


def test_cli_kubeconfig_includes_certificates_given_by_content_or_by_path() -> None:
    config = oc.build_kubeconfig(
        ConnectionSettings("https://api", ca=b"pem", cert="/c.pem", key=b"k", tls_server_name="n")
    )
    assert config["clusters"][0]["cluster"] == {
        "server": "https://api",
        "tls-server-name": "n",
        "certificate-authority-data": "cGVt",
    }
    assert config["users"][0]["user"] == {"client-certificate": "/c.pem", "client-key-data": "aw=="}


def test_kubeconfig_written_for_oc_or_kubectl_omits_the_ca_when_tls_verification_is_off() -> None:
    cluster = oc.build_kubeconfig(ConnectionSettings("https://api", verify=False, ca=b"pem"))["clusters"][0][
        "cluster"
    ]
    assert cluster == {"server": "https://api", "insecure-skip-tls-verify": True}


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
    return oc.CliClient(str(path), "/k", "ns", 1)


def test_oc_or_kubectl_is_run_with_the_kubeconfig_and_namespace_flags(tmp_path: pathlib.Path) -> None:
    output = build_fake_client(tmp_path, 'echo "$@"').run_command("logs", "pod/a")
    assert output.split() == ["logs", "--kubeconfig=/k", "--namespace=ns", "pod/a"]


ANSWERS = [
    ("no output", "", []),
    ("one object", '{"kind":"Pod"}', [{"kind": "Pod"}]),
    ("a list", '{"kind":"List","items":[{"a":1}]}', [{"a": 1}]),
]


@pytest.mark.parametrize("text, objects", [a[1:] for a in ANSWERS], ids=[a[0] for a in ANSWERS])
def test_kubectl_get_output_is_parsed_into_a_list_for_no_object_one_object_or_a_list(
    tmp_path: pathlib.Path, text: str, objects: list[dict[str, str]]
) -> None:
    assert build_fake_client(tmp_path, f"printf '{text}'").get_objects("pods") == objects


FAILURES = [
    ("error output", "echo first >&2; echo 'pods is forbidden' >&2; exit 1", "pods is forbidden"),
    ("timeout", "exec sleep 9", r"get pods.*\b1 ?s"),
]


@pytest.mark.parametrize("text, output", [f[1:] for f in FAILURES], ids=[f[0] for f in FAILURES])
def test_failed_cli_command_reports_its_error_output_or_timeout(
    tmp_path: pathlib.Path, text: str, output: str
) -> None:
    with pytest.raises(Unreachable, match=output):
        build_fake_client(tmp_path, text).run_command("get", "pods")
