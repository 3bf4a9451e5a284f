# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each problem with the connection settings is reported in one line, with a remedy and without a secret."""

from __future__ import annotations

import base64
import contextlib
import copy
import json
import os
import pathlib
import socket
import ssl
import threading
import typing as t
from collections.abc import Iterator

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import client, kubectl_commands
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import auth, kubeconfig

from tests.support.messages import are_distinct, mentions

from ..certificates import CertificateAndKey, create_certificate, get_time_in_days
from .http.test_transport import read, respond_with_error, serve_responses

Map = dict[str, t.Any]
SECRET = "s3cret-trout"
RESERVED_SOCKET = socket.socket()  # bound but not listening, so its port refuses connections
RESERVED_SOCKET.bind(("127.0.0.1", 0))
CLOSED_PORT_URL = f"https://127.0.0.1:{RESERVED_SOCKET.getsockname()[1]}"
VALID_KUBECONFIG: Map = {
    "current-context": "here",
    "contexts": [{"name": name, "context": {"cluster": "c", "user": "u"}} for name in ("here", "europe")],
    "clusters": [{"name": "c", "cluster": {"server": CLOSED_PORT_URL}}],
    "users": [{"name": "u", "user": {"token": SECRET}}],
}


EXEC = {
    "apiVersion": "client.authentication.k8s.io/v1",
    "command": "log-me-in-trout",
    "interactiveMode": "Never",
}


def dump_kubeconfig(**fields: t.Any) -> str:
    return yaml.safe_dump({**copy.deepcopy(VALID_KUBECONFIG), **fields})


def dump_kubeconfig_with_user(**fields: str) -> str:
    return dump_kubeconfig(users=[{"name": "u", "user": fields}])


# Case, content of the file (None: no file), other options, facts in the message, facts in the hint.
# FILE stands for the file, HERE for its folder, and FETCH for the hint to fetch the kubeconfig again.
CASES: list[tuple[str, str | None, Map, str, str]] = [
    ("no file", None, {}, "FILE kubeconfig", "pc_kubeconfig=PATH"),
    ("an empty file", " \n", {}, "FILE", "pc_kubeconfig=PATH"),
    ("not YAML", f"users:\n- token: {SECRET}\n  x: ]", {}, "FILE YAML 3", "FETCH"),
    ("not text", "\udcff", {}, "FILE UTF-8", "UTF-8"),
    ("YAML that is not a mapping", "just words", {}, "FILE", "pc_kubeconfig=PATH"),
    ("no contexts", "kind: Pod", {}, "FILE contexts", "pc_kubeconfig=PATH"),
    (
        "an unknown context",
        dump_kubeconfig(),
        {"context": "europa"},
        "FILE europa",
        "pc_context=europe here europe",
    ),
    (
        "no current context",
        dump_kubeconfig(**{"current-context": ""}),
        {},
        "FILE",
        "pc_context=NAME here europe",
    ),
    (
        "no such cluster",
        dump_kubeconfig(clusters=None),
        {},
        "FILE c",
        "FETCH",
    ),
    (
        "no certificate",
        dump_kubeconfig_with_user(**{"client-certificate": "pki/me.crt"}),
        {},
        "HERE/pki/me.crt FILE client-certificate",
        "FETCH",
    ),
    (
        "not PEM",
        dump_kubeconfig_with_user(**{"client-certificate-data": "aGVsbG8="}),
        {},
        "FILE client-certificate-data PEM",
        "FETCH",
    ),
    (
        "not base64",
        dump_kubeconfig_with_user(**{"client-certificate-data": "%"}),
        {},
        "FILE client-certificate-data base64",
        "FETCH",
    ),
    ("no token file", dump_kubeconfig_with_user(tokenFile="gone"), {}, "HERE/gone FILE tokenFile", "FETCH"),
    ("a token of two lines", dump_kubeconfig_with_user(token=f"{SECRET}\nmore"), {}, "FILE token", "line"),
    (
        "two users of one name",
        dump_kubeconfig(users=VALID_KUBECONFIG["users"] * 2),
        {},
        "FILE users u",
        "rename",
    ),
    ("users as a mapping", dump_kubeconfig(users={"u": SECRET}), {}, "FILE users", "FETCH"),
    (
        "as-groups as a string",
        dump_kubeconfig_with_user(**{"as": "me", "as-groups": "a"}),
        {},
        "FILE as-groups",
        "list",
    ),
    ("no server", dump_kubeconfig(clusters=[{"name": "c", "cluster": {}}]), {}, "URL", "K8S_AUTH_HOST"),
    (
        "a server without a scheme",
        dump_kubeconfig(
            clusters=[{"name": "c", "cluster": {"server": CLOSED_PORT_URL.removeprefix("https://")}}]
        ),
        {},
        "scheme",
        CLOSED_PORT_URL,
    ),
    (
        "a host without a scheme",
        dump_kubeconfig(),
        {"host": CLOSED_PORT_URL.replace("https://127.0.0.1", "localhost")},
        "scheme",
        "https",
    ),
    ("a bad proxy", dump_kubeconfig(), {"proxy": f"ftp://me:{SECRET}@p"}, "socks5", "K8S_AUTH_PROXY"),
    (
        "a quoted boolean",
        dump_kubeconfig(
            clusters=[
                {"name": "c", "cluster": {"server": CLOSED_PORT_URL, "insecure-skip-tls-verify": "false"}}
            ]
        ),
        {},
        "FILE insecure-skip-tls-verify",
        "quotes",
    ),
    (
        "JSON with tabs and an unknown context",
        json.dumps(VALID_KUBECONFIG, indent="\t"),
        {"context": "her"},
        "FILE her",
        "pc_context=here",
    ),
]
# Faults that the client accepts silently, and that show only when the server rejects the request.
SILENT_FAULTS: list[tuple[str, Map, str]] = [
    ("no such user", {"users": []}, "u"),
    (
        "missing credential plugin",
        {"users": [{"name": "u", "user": {"exec": EXEC}}]},
        "log-me-in-trout PATH",
    ),
]


ASIA = {"K8S_AUTH_HOST": "https://asia", "K8S_AUTH_API_KEY": "k"}
# The options, the environment, and the server that is chosen; empty if the settings are rejected.
CONFLICTING_SETTINGS: list[tuple[Map, dict[str, str], str]] = [
    ({"context": "europe"}, ASIA, ""),
    ({"kubeconfig": {"contexts": []}}, ASIA, ""),
    ({"context": "europe", "host": "https://europe"}, ASIA, "https://europe"),
    ({"context": None, "kubeconfig": None}, ASIA, "https://asia"),
    ({"kubeconfig": VALID_KUBECONFIG, "context": "europe"}, {"K8S_AUTH_CONTEXT": "asia"}, CLOSED_PORT_URL),
    ({"kubeconfig": VALID_KUBECONFIG}, {"K8S_AUTH_HOST": ""}, ""),
    ({"kubeconfig": VALID_KUBECONFIG, "context": ""}, {}, ""),
]


@pytest.mark.parametrize("options, env, server", CONFLICTING_SETTINGS, ids=range(len(CONFLICTING_SETTINGS)))
def test_k8s_auth_variables_never_redirect_an_explicitly_chosen_cluster(
    options: Map, env: dict[str, str], server: str
) -> None:
    if server:
        assert auth.read_connection_settings(options, env).host == server
    else:
        with pytest.raises(BadInput):
            auth.read_connection_settings(options, env)


@pytest.fixture(autouse=True)
def clean_environment(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    for name in os.environ:
        if name.startswith(("K8S_AUTH_", "KUBE")) or name.lower().endswith("_proxy"):
            monkeypatch.delenv(name)
    monkeypatch.setenv("HOME", str(tmp_path))


def connect_expecting_error(options: Map) -> PcError:
    with pytest.raises(PcError) as caught:
        client.Kube(options, 2).read_server_version()
    assert SECRET not in caught.value.full_message and "\n" not in caught.value.full_message
    return caught.value


@pytest.mark.parametrize("text, options, problem, hint", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_unusable_kubeconfig_is_reported_with_the_fault_and_a_hint(
    tmp_path: pathlib.Path, text: str | None, options: Map, problem: str, hint: str
) -> None:
    path = tmp_path / "config"
    if text is not None:
        path.write_bytes(text.encode(errors="surrogateescape"))
    error = connect_expecting_error({"kubeconfig": str(path), **options})
    in_message, in_hint = (
        [
            fact.replace("FILE", str(path))
            .replace("HERE", str(tmp_path))
            .replace("FETCH", kubeconfig.REFETCH_KUBECONFIG_HINT)
            for fact in facts.split()
        ]
        for facts in (problem, hint)
    )
    assert mentions(error, *in_message) and mentions(error.hint, *in_hint), error.full_message


def test_every_fault_of_a_kubeconfig_has_its_own_message(tmp_path: pathlib.Path) -> None:
    path, messages = tmp_path / "config", []
    for _case, text, options, _problem, _hint in CASES:
        path.unlink(missing_ok=True)
        if text is not None:
            path.write_bytes(text.encode(errors="surrogateescape"))
        messages.append(connect_expecting_error({"kubeconfig": str(path), **options}))
    assert are_distinct(*messages)


@pytest.mark.parametrize(
    "fields, hint_facts", [s[1:] for s in SILENT_FAULTS], ids=[s[0] for s in SILENT_FAULTS]
)
def test_hint_for_a_401_names_the_missing_user_or_credential_plugin(fields: Map, hint_facts: str) -> None:
    with serve_responses(respond_with_error(401, "Unauthorized")) as kube:
        config = {
            **copy.deepcopy(VALID_KUBECONFIG),
            **fields,
            "clusters": [{"name": "c", "cluster": {"server": kube.host}}],
        }
        error = connect_expecting_error({"kubeconfig": config})
    assert "Unauthorized" in str(error) and mentions(error.hint, *hint_facts.split())


KUBECONFIG_SOURCES = [
    ("K8S_AUTH_KUBECONFIG", "K8S_AUTH_KUBECONFIG"),
    ("KUBECONFIG", "KUBECONFIG"),
    ("", "/.kube/config"),
]


@pytest.mark.parametrize("variable, expected", KUBECONFIG_SOURCES)
def test_missing_kubeconfig_error_names_where_the_path_came_from(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, variable: str, expected: str
) -> None:
    if variable:
        monkeypatch.setenv(variable, str(tmp_path / "gone"))
    assert mentions(connect_expecting_error({}), expected)


def test_directory_as_kubeconfig_is_rejected(tmp_path: pathlib.Path) -> None:
    assert mentions(connect_expecting_error({"kubeconfig": str(tmp_path)}), tmp_path, "Is a directory")


def test_error_names_only_the_invalid_file_among_several_kubeconfigs(tmp_path: pathlib.Path) -> None:
    (tmp_path / "a").write_text(dump_kubeconfig())
    (tmp_path / "b").write_text(f"{SECRET}: [")
    error = connect_expecting_error({"kubeconfig": f"{tmp_path}/gone:{tmp_path}/a:{tmp_path}/b"})
    assert mentions(error, tmp_path / "b", "YAML") and not mentions(error, tmp_path / "a")


KUBECTL_CASES: list[tuple[Map, dict[str, str], str]] = [
    ({}, {}, ""),
    ({"kubeconfig": "~/.kube/config"}, {}, ""),
    ({"kubeconfig": "/a/kc"}, {"KUBECONFIG": "/a/kc"}, " --kubeconfig=/a/kc"),
    ({}, {"KUBECONFIG": "/a/kc"}, " --kubeconfig=/a/kc"),
    (
        {"impersonate_user": "me"},
        {"K8S_AUTH_IMPERSONATE_GROUPS": "a,b"},
        " --as=me --as-group=a --as-group=b",
    ),
    ({}, {"K8S_AUTH_SSL_CA_CERT": "/a/ca"}, " --certificate-authority=/a/ca"),
    ({"validate_certs": False}, {}, " --insecure-skip-tls-verify"),
    ({"kubeconfig": "/a/kc", "context": "eu"}, {}, " --kubeconfig=/a/kc --context=eu"),
    ({}, {"K8S_AUTH_KUBECONFIG": "/a/kc"}, " --kubeconfig=/a/kc"),
    ({"host": "https://h", "api_key": SECRET}, {}, " --server=https://h"),
    ({"kubeconfig": VALID_KUBECONFIG, "context": "europe"}, {}, f" --server={CLOSED_PORT_URL}"),
]


@pytest.mark.parametrize("options, env, flags", KUBECTL_CASES, ids=range(len(KUBECTL_CASES)))
def test_kubectl_prefix_has_the_flags_to_reach_the_same_cluster(
    options: Map, env: dict[str, str], flags: str
) -> None:
    assert kubectl_commands.build_kubectl_prefix(options, env) == f"kubectl{flags}"


def test_suggested_kubectl_command_passes_several_kubeconfig_files_in_the_kubeconfig_env_var() -> None:
    prefix = kubectl_commands.build_kubectl_prefix({"kubeconfig": "/a:/b", "context": "eu"}, {})
    assert prefix == "env KUBECONFIG=/a:/b kubectl --context=eu"


def test_refused_connection_and_unresolvable_host_each_get_a_hint(monkeypatch: pytest.MonkeyPatch) -> None:
    def fail_to_resolve(*_arguments: object) -> None:
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")

    error = connect_expecting_error({"host": CLOSED_PORT_URL, "api_key": "k"})
    assert "refused" in str(error) and f"curl -k -m 5 {CLOSED_PORT_URL}/version" in error.hint
    monkeypatch.setattr(socket, "getaddrinfo", fail_to_resolve)
    assert (
        connect_expecting_error({"host": "https://nowhere.invalid", "api_key": "k"}).hint
        == rest.HINT_BY_CONNECTION_ERROR["Failed to resolve"]
    )


@contextlib.contextmanager
def serve_tls(signed: CertificateAndKey, folder: pathlib.Path) -> Iterator[tuple[str, str]]:
    """Run a server that only completes the TLS handshake. Yield its URL and its certificate's path as CA."""
    (folder / "it").write_bytes(signed.cert + signed.key)
    (folder / "ca").write_bytes(signed.cert)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "it")
    listener = socket.create_server(("127.0.0.1", 0))

    def serve() -> None:
        while True:
            with contextlib.suppress(ssl.SSLError, ConnectionError):
                try:
                    connection = listener.accept()[0]
                except OSError:
                    return
                context.wrap_socket(connection, server_side=True).close()

    threading.Thread(target=serve, daemon=True).start()
    try:
        yield f"https://127.0.0.1:{listener.getsockname()[1]}", str(folder / "ca")
    finally:
        listener.shutdown(socket.SHUT_RDWR)
        listener.close()


def test_expired_server_certificate_gets_its_own_hint(tmp_path: pathlib.Path) -> None:
    with serve_tls(create_certificate(get_time_in_days(-1)), tmp_path) as (host, ca):
        assert (
            connect_expecting_error({"host": host, "api_key": "k", "ca_cert": ca}).hint
            == rest.HINT_BY_CONNECTION_ERROR["certificate has expired"]
        )


def test_server_certificate_with_the_wrong_ca_or_name_gets_a_matching_hint(tmp_path: pathlib.Path) -> None:
    with serve_tls(create_certificate(get_time_in_days(1)), tmp_path) as (host, _ca):
        other = tmp_path / "other"
        other.write_bytes(create_certificate(get_time_in_days(1)).cert)
        assert mentions(
            connect_expecting_error({"host": host, "api_key": "k", "ca_cert": str(other)}).hint,
            "K8S_AUTH_CA_CERT",
        )
    with serve_tls(create_certificate(get_time_in_days(1), "127.0.0.2"), tmp_path) as (host, ca):
        assert (
            "tls-server-name" in connect_expecting_error({"host": host, "api_key": "k", "ca_cert": ca}).hint
        )


def test_https_to_a_plain_http_server_gets_its_own_hint() -> None:
    with serve_responses(respond_with_error(401, "Unauthorized")) as kube:
        error = connect_expecting_error({"host": kube.host.replace("http:", "https:"), "api_key": "k"})
        assert error.hint == rest.HINT_BY_CONNECTION_ERROR["wrong version number"]


def test_hint_for_an_expired_client_certificate_has_the_expiry_time(tmp_path: pathlib.Path) -> None:
    expiry = get_time_in_days(-3)
    for name, text in zip(("cert", "key"), create_certificate(expiry)):
        (tmp_path / name).write_bytes(text)
    with serve_responses(respond_with_error(401, "Unauthorized")) as kube, pytest.raises(PcError) as caught:
        read(
            client.Kube(
                {
                    "host": kube.host,
                    "client_cert": str(tmp_path / "cert"),
                    "client_key": str(tmp_path / "key"),
                },
                2,
            )
        )
    assert mentions(
        caught.value.hint, "certificate", f"{expiry:%Y-%m-%d}", f"{expiry:%H:%M} UTC", rest.LOG_IN_AGAIN_HINT
    )


def test_hint_for_an_expired_token_has_the_expiry_time_but_not_the_token() -> None:
    expiry = get_time_in_days(-1)
    token = ".".join(
        base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=")
        for part in ({"alg": "x"}, {"exp": expiry.timestamp()}, {})
    )
    with serve_responses(respond_with_error(401, "Unauthorized")) as kube:
        error = connect_expecting_error({"host": kube.host, "api_key": token})
    assert mentions(error.hint, "token", f"{expiry:%Y-%m-%d}", f"{expiry:%H:%M} UTC", "api_key")
    assert token not in error.full_message


def test_host_without_credentials_uses_the_default_kubeconfig_or_fails_with_a_hint(
    tmp_path: pathlib.Path,
) -> None:
    assert mentions(
        connect_expecting_error({"host": CLOSED_PORT_URL}).full_message, "host", "K8S_AUTH_API_KEY"
    )
    (tmp_path / ".kube").mkdir()
    (tmp_path / ".kube/config").write_text(dump_kubeconfig())
    assert auth.read_connection_settings({"host": CLOSED_PORT_URL}, os.environ).token == SECRET


def test_every_connection_error_hint_is_one_short_line() -> None:
    assert not [hint for hint in rest.HINT_BY_CONNECTION_ERROR.values() if "\n" in hint or len(hint) > 160]


def test_a_kubeconfig_in_base64_is_rejected_and_not_shown() -> None:
    encoded = base64.b64encode(yaml.safe_dump(VALID_KUBECONFIG).encode()).decode()
    with pytest.raises(PcError) as raised:
        kubeconfig.read_documents(encoded, "the option kubeconfig")
    message = raised.value.full_message
    assert "base64" in message and encoded[:24] not in message and encoded[-24:] not in message
