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

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils import kubectl_commands
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput, PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import client
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import auth, kubeconfig

from tests.messages import are_distinct, mentions

from ..certificates import Signed, certificate, in_days
from .test_transport import answering, fails, read

Map = dict[str, t.Any]
SECRET = "s3cret-trout"
RESERVED_SOCKET = socket.socket()  # bound but not listening, so its port refuses connections
RESERVED_SOCKET.bind(("127.0.0.1", 0))
CLOSED = f"https://127.0.0.1:{RESERVED_SOCKET.getsockname()[1]}"
GOOD: Map = {
    "current-context": "here",
    "contexts": [{"name": name, "context": {"cluster": "c", "user": "u"}} for name in ("here", "europe")],
    "clusters": [{"name": "c", "cluster": {"server": CLOSED}}],
    "users": [{"name": "u", "user": {"token": SECRET}}],
}


EXEC = {
    "apiVersion": "client.authentication.k8s.io/v1",
    "command": "log-me-in-trout",
    "interactiveMode": "Never",
}


def but(**fields: t.Any) -> str:
    return yaml.safe_dump({**copy.deepcopy(GOOD), **fields})


def user(**fields: str) -> str:
    return but(users=[{"name": "u", "user": fields}])


# what is wrong, the file's text (None: no file), options beside it, what is told; FILE is the file and HERE
# its folder
# Case, content of the file, options, facts in the message, facts in the hint.
CASES: list[tuple[str, str | None, Map, str, str]] = [
    ("no file", None, {}, "FILE kubeconfig", "pc_kubeconfig=PATH"),
    ("an empty one", " \n", {}, "FILE", "pc_kubeconfig=PATH"),
    ("not YAML", f"users:\n- token: {SECRET}\n  x: ]", {}, "FILE YAML 3", "ANEW"),
    ("not text", "\udcff", {}, "FILE UTF-8", "UTF-8"),
    ("another YAML", "just words", {}, "FILE", "pc_kubeconfig=PATH"),
    ("no contexts", "kind: Pod", {}, "FILE contexts", "pc_kubeconfig=PATH"),
    (
        "an unknown context",
        but(),
        {"context": "europa"},
        "FILE europa",
        "pc_context=europe here europe",
    ),
    (
        "no current context",
        but(**{"current-context": ""}),
        {},
        "FILE",
        "pc_context=NAME here europe",
    ),
    (
        "no such cluster",
        but(clusters=None),
        {},
        "FILE c",
        "ANEW",
    ),
    (
        "no certificate",
        user(**{"client-certificate": "pki/me.crt"}),
        {},
        "HERE/pki/me.crt FILE client-certificate",
        "ANEW",
    ),
    (
        "no PEM",
        user(**{"client-certificate-data": "aGVsbG8="}),
        {},
        "FILE client-certificate-data PEM",
        "ANEW",
    ),
    (
        "no base64",
        user(**{"client-certificate-data": "%"}),
        {},
        "FILE client-certificate-data base64",
        "ANEW",
    ),
    ("no token file", user(tokenFile="gone"), {}, "HERE/gone FILE tokenFile", "ANEW"),
    ("a token of two lines", user(token=f"{SECRET}\nmore"), {}, "FILE token", "line"),
    ("two users of one name", but(users=GOOD["users"] * 2), {}, "FILE users u", "rename"),
    ("users as a mapping", but(users={"u": SECRET}), {}, "FILE users", "ANEW"),
    ("as-groups as a string", user(**{"as": "me", "as-groups": "a"}), {}, "FILE as-groups", "list"),
    ("no server", but(clusters=[{"name": "c", "cluster": {}}]), {}, "URL", "K8S_AUTH_HOST"),
    (
        "a server without a scheme",
        but(clusters=[{"name": "c", "cluster": {"server": CLOSED.removeprefix("https://")}}]),
        {},
        "scheme",
        CLOSED,
    ),
    (
        "a host without a scheme",
        but(),
        {"host": CLOSED.replace("https://127.0.0.1", "localhost")},
        "scheme",
        "https",
    ),
    ("a bad proxy", but(), {"proxy": f"ftp://me:{SECRET}@p"}, "socks5", "K8S_AUTH_PROXY"),
    (
        "a quoted boolean",
        but(clusters=[{"name": "c", "cluster": {"server": CLOSED, "insecure-skip-tls-verify": "false"}}]),
        {},
        "FILE insecure-skip-tls-verify",
        "quotes",
    ),
    (
        "JSON with tabs and an unknown context",
        json.dumps(GOOD, indent="\t"),
        {"context": "her"},
        "FILE her",
        "pc_context=here",
    ),
]
# What the client takes without a word, and a server then refuses.
SILENT: list[tuple[str, Map, str]] = [
    ("no such user", {"users": []}, "u"),
    (
        "no program to log in",
        {"users": [{"name": "u", "user": {"exec": EXEC}}]},
        "log-me-in-trout PATH",
    ),
]


ASIA = {"K8S_AUTH_HOST": "https://asia", "K8S_AUTH_API_KEY": "k"}
# The options, the environment, and the server that is chosen; empty if the settings are rejected.
OVERRULED: list[tuple[Map, dict[str, str], str]] = [
    ({"context": "europe"}, ASIA, ""),
    ({"kubeconfig": {"contexts": []}}, ASIA, ""),
    ({"context": "europe", "host": "https://europe"}, ASIA, "https://europe"),
    ({"context": None, "kubeconfig": None}, ASIA, "https://asia"),
    ({"kubeconfig": GOOD, "context": "europe"}, {"K8S_AUTH_CONTEXT": "asia"}, CLOSED),
    ({"kubeconfig": GOOD}, {"K8S_AUTH_HOST": ""}, ""),
    ({"kubeconfig": GOOD, "context": ""}, {}, ""),
]


@pytest.mark.parametrize("options, env, server", OVERRULED, ids=range(len(OVERRULED)))
def test_another_cluster_is_never_taken_for_the_one_that_was_named(
    options: Map, env: dict[str, str], server: str
) -> None:
    if server:
        assert auth.read_connection_settings(options, env).host == server
    else:
        with pytest.raises(BadInput):
            auth.read_connection_settings(options, env)


@pytest.fixture(autouse=True)
def bare(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    for name in os.environ:
        if name.startswith(("K8S_AUTH_", "KUBE")) or name.lower().endswith("_proxy"):
            monkeypatch.delenv(name)
    monkeypatch.setenv("HOME", str(tmp_path))


def told(options: Map) -> PcError:
    with pytest.raises(PcError) as caught:
        client.Kube(options, 2).read_server_version()
    assert SECRET not in caught.value.full_message and "\n" not in caught.value.full_message
    return caught.value


@pytest.mark.parametrize("text, options, problem, hint", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_a_kubeconfig_that_cannot_be_used(
    tmp_path: pathlib.Path, text: str | None, options: Map, problem: str, hint: str
) -> None:
    path = tmp_path / "config"
    if text is not None:
        path.write_bytes(text.encode(errors="surrogateescape"))
    error = told({"kubeconfig": str(path), **options})
    in_message, in_hint = (
        [
            fact.replace("FILE", str(path))
            .replace("HERE", str(tmp_path))
            .replace("ANEW", kubeconfig.REFETCH_KUBECONFIG_HINT)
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
        messages.append(told({"kubeconfig": str(path), **options}))
    assert are_distinct(*messages)


@pytest.mark.parametrize("fields, words", [s[1:] for s in SILENT], ids=[s[0] for s in SILENT])
def test_what_only_a_refusal_brings_to_light(fields: Map, words: str) -> None:
    with answering(fails(401, "Unauthorized")) as kube:
        config = {
            **copy.deepcopy(GOOD),
            **fields,
            "clusters": [{"name": "c", "cluster": {"server": kube.host}}],
        }
        error = told({"kubeconfig": config})
    assert "Unauthorized" in str(error) and mentions(error.hint, *words.split())


WHO = [
    ("K8S_AUTH_KUBECONFIG", "K8S_AUTH_KUBECONFIG"),
    ("KUBECONFIG", "KUBECONFIG"),
    ("", "/.kube/config"),
]


@pytest.mark.parametrize("variable, words", WHO)
def test_who_has_named_the_file_is_told(
    tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, variable: str, words: str
) -> None:
    if variable:
        monkeypatch.setenv(variable, str(tmp_path / "gone"))
    assert mentions(told({}), words)


def test_a_folder_is_no_kubeconfig(tmp_path: pathlib.Path) -> None:
    assert mentions(told({"kubeconfig": str(tmp_path)}), tmp_path, "Is a directory")


def test_one_of_several_files_that_is_not_yaml_is_named(tmp_path: pathlib.Path) -> None:
    (tmp_path / "a").write_text(but())
    (tmp_path / "b").write_text(f"{SECRET}: [")
    error = told({"kubeconfig": f"{tmp_path}/gone:{tmp_path}/a:{tmp_path}/b"})
    assert mentions(error, tmp_path / "b", "YAML") and not mentions(error, tmp_path / "a")


CALLS: list[tuple[Map, dict[str, str], str]] = [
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
    ({"kubeconfig": GOOD, "context": "europe"}, {}, f" --server={CLOSED}"),
]


@pytest.mark.parametrize("options, env, words", CALLS, ids=range(len(CALLS)))
def test_how_a_person_calls_kubectl_for_the_same_cluster(
    options: Map, env: dict[str, str], words: str
) -> None:
    assert kubectl_commands.build_kubectl_prefix(options, env) == f"kubectl{words}"


def test_kubectl_gets_several_files_through_its_environment() -> None:
    prefix = kubectl_commands.build_kubectl_prefix({"kubeconfig": "/a:/b", "context": "eu"}, {})
    assert prefix == "env KUBECONFIG=/a:/b kubectl --context=eu"


def test_a_server_that_is_not_there(monkeypatch: pytest.MonkeyPatch) -> None:
    def fail_to_resolve(*_arguments: object) -> None:
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")

    error = told({"host": CLOSED, "api_key": "k"})
    assert "refused" in str(error) and f"curl -k -m 5 {CLOSED}/version" in error.hint
    monkeypatch.setattr(socket, "getaddrinfo", fail_to_resolve)
    assert (
        told({"host": "https://nowhere.invalid", "api_key": "k"}).hint
        == rest.HINT_BY_CONNECTION_ERROR["Failed to resolve"]
    )


@contextlib.contextmanager
def over_tls(signed: Signed, folder: pathlib.Path) -> t.Iterator[tuple[str, str]]:
    """A server that shakes hands and no more; its address, and its certificate as the authority."""
    (folder / "it").write_bytes(signed.cert + signed.key)
    (folder / "ca").write_bytes(signed.cert)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "it")
    listening = socket.create_server(("127.0.0.1", 0))

    def serve() -> None:
        while True:
            with contextlib.suppress(ssl.SSLError, ConnectionError):
                try:
                    found = listening.accept()[0]
                except OSError:
                    return
                context.wrap_socket(found, server_side=True).close()

    threading.Thread(target=serve, daemon=True).start()
    try:
        yield f"https://127.0.0.1:{listening.getsockname()[1]}", str(folder / "ca")
    finally:
        listening.shutdown(socket.SHUT_RDWR)
        listening.close()


def test_a_servers_certificate_that_has_expired(tmp_path: pathlib.Path) -> None:
    with over_tls(certificate(in_days(-1)), tmp_path) as (host, ca):
        assert (
            told({"host": host, "api_key": "k", "ca_cert": ca}).hint
            == rest.HINT_BY_CONNECTION_ERROR["certificate has expired"]
        )


def test_a_server_of_another_authority_or_name(tmp_path: pathlib.Path) -> None:
    with over_tls(certificate(in_days(1)), tmp_path) as (host, _ca):
        other = tmp_path / "other"
        other.write_bytes(certificate(in_days(1)).cert)
        assert mentions(told({"host": host, "api_key": "k", "ca_cert": str(other)}).hint, "K8S_AUTH_CA_CERT")
    with over_tls(certificate(in_days(1), "127.0.0.2"), tmp_path) as (host, ca):
        assert "tls-server-name" in told({"host": host, "api_key": "k", "ca_cert": ca}).hint


def test_a_server_without_tls() -> None:
    with answering(fails(401, "Unauthorized")) as kube:
        error = told({"host": kube.host.replace("http:", "https:"), "api_key": "k"})
        assert error.hint == rest.HINT_BY_CONNECTION_ERROR["wrong version number"]


def test_an_expired_client_certificate_is_told_by_its_day(tmp_path: pathlib.Path) -> None:
    end = in_days(-3)
    for name, text in zip(("cert", "key"), certificate(end)):
        (tmp_path / name).write_bytes(text)
    with answering(fails(401, "Unauthorized")) as kube, pytest.raises(PcError) as caught:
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
        caught.value.hint, "certificate", f"{end:%Y-%m-%d}", f"{end:%H:%M} UTC", rest.LOG_IN_AGAIN_HINT
    )


def test_an_expired_token_is_told_by_its_end() -> None:
    end = in_days(-1)
    token = ".".join(
        base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=")
        for part in ({"alg": "x"}, {"exp": end.timestamp()}, {})
    )
    with answering(fails(401, "Unauthorized")) as kube:
        error = told({"host": kube.host, "api_key": token})
    assert mentions(error.hint, "token", f"{end:%Y-%m-%d}", f"{end:%H:%M} UTC", "api_key")
    assert token not in error.full_message


def test_a_host_and_nothing_to_log_in_with(tmp_path: pathlib.Path) -> None:
    assert mentions(told({"host": CLOSED}).full_message, "host", "K8S_AUTH_API_KEY")
    (tmp_path / ".kube").mkdir()
    (tmp_path / ".kube/config").write_text(but())
    assert auth.read_connection_settings({"host": CLOSED}, os.environ).token == SECRET


def test_every_way_out_is_one_line() -> None:
    assert not [way for way in rest.HINT_BY_CONNECTION_ERROR.values() if "\n" in way or len(way) > 160]


def test_a_kubeconfig_in_base64_is_rejected_and_not_shown() -> None:
    encoded = base64.b64encode(yaml.safe_dump(GOOD).encode()).decode()
    with pytest.raises(PcError) as raised:
        kubeconfig.read_documents(encoded, "the option kubeconfig")
    message = raised.value.full_message
    assert "base64" in message and encoded[:24] not in message and encoded[-24:] not in message
