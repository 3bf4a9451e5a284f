# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection reaches the same server as the real kubectl, as the same user.

Both connect to loopback servers that record who asks. These tests need the testbed only for its kubectl.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import pathlib
import subprocess
import sys
import typing as t
from dataclasses import dataclass, field

import pytest
import yaml

from tests.integration.support.access import connect_once
from tests.integration.support.cluster import Object
from tests.recording_servers import Authority, RecordingApiServer, RecordingProxy, Request
from tools import environment

TOKEN, OTHER_TOKEN = "first-secret-token", "second-secret-token"
AS_USER, AS_OTHER = f"authorization: Bearer {TOKEN}", f"authorization: Bearer {OTHER_TOKEN}"
FLAG_BY_OPTION = {
    "kubeconfig": "kubeconfig",
    "context": "context",
    "host": "server",
    "api_key": "token",
    "impersonate_user": "as",
    "impersonate_groups": "as-group",
}
# Gives the command a service account at the usual path, in a mount namespace of its own.
ENTER_POD = (
    'mount -t tmpfs none /var/run && mkdir -p /var/run/secrets/kubernetes.io && cp -r "$0" '
    '/var/run/secrets/kubernetes.io/serviceaccount && exec "$@"'
)


class Outcome(t.NamedTuple):
    """The server that a client reached and the identity that it presented. Both are empty if it gave up."""

    server: str = ""
    identity: tuple[str, ...] = ()


def reaches(server: str, *identity: str) -> Outcome:
    return Outcome(server, tuple(sorted(identity)))


REFUSES, USUAL = Outcome(), reaches("a", AS_USER)


@dataclass
class Setting:
    """A user's files, environment and options, and the servers ``a``, ``b``, ``old`` and ``pod``."""

    home: pathlib.Path
    servers: dict[str, RecordingApiServer]
    proxy: RecordingProxy
    env: dict[str, str] = field(default_factory=dict)
    options: Object = field(default_factory=dict)
    is_in_pod: bool = False

    def build(self, server: str = "a", cluster: Object | None = None, user: Object | None = None) -> Object:
        """Return a kubeconfig with one context, which is named after the server."""
        target = self.servers[server]
        fields = {"server": target.url, "certificate-authority-data": encode(target.authority.pem)}
        fields = {key: value for key, value in (fields | (cluster or {})).items() if value is not None}
        return {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": server,
            "contexts": [{"name": server, "context": {"cluster": server, "user": server}}],
            "clusters": [{"name": server, "cluster": fields}],
            "users": [{"name": server, "user": {"token": TOKEN} if user is None else user}],
        }

    def dump(self, server: str = "a") -> str:
        return yaml.safe_dump(self.build(server))

    def write(self, name: str, content: Object | str | bytes) -> str:
        """Write a file under the home directory, and return its path."""
        text = yaml.safe_dump(content) if isinstance(content, dict) else content
        path = self.home / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(text.encode() if isinstance(text, str) else text)
        return str(path)

    def use(self, *contents: Object | str | bytes, **options: t.Any) -> Setting:
        """Write the kubeconfigs, list them in KUBECONFIG, and set the module options."""
        paths = [self.write(f"conf/{number}", content) for number, content in enumerate(contents)]
        self.env["KUBECONFIG"] = os.pathsep.join(paths)
        self.options |= options
        return self

    def with_env(self, **env: str) -> Setting:
        self.env |= env
        return self

    def in_pod(self) -> Setting:
        pod = self.servers["pod"]
        self.write("account/token", OTHER_TOKEN)
        self.write("account/ca.crt", pod.authority.pem)
        self.is_in_pod = True
        return self.with_env(
            KUBERNETES_SERVICE_HOST="127.0.0.1", KUBERNETES_SERVICE_PORT=str(pod.server_port)
        )

    def token_file(self, content: str = f"{TOKEN}\n") -> Object:
        self.write("conf/token", content)
        return {"tokenFile": "token"}

    def certificate(self) -> Object:
        cert, key = self.servers["a"].authority.issue("carol")
        self.write("conf/pki/key", key)
        return {"client-certificate-data": encode(cert), "client-key": "pki/key"}

    def plugin(self, status: Object | None = None) -> Object:
        """Return a user whose credential plugin has a relative path and reads its own environment."""
        version = "client.authentication.k8s.io/v1"
        reply = {"apiVersion": version, "kind": "ExecCredential", "status": status or {"token": TOKEN}}
        os.chmod(self.write("conf/bin/login", '#!/bin/sh\nprintf %s "$REPLY"\n'), 0o755)
        env = [{"name": "REPLY", "value": json.dumps(reply)}]
        return {
            "exec": {"apiVersion": version, "command": "./bin/login", "env": env, "interactiveMode": "Never"}
        }

    def run_kubectl(self, *arguments: str) -> str:
        flags = [
            f"--{FLAG_BY_OPTION[name]}={value}"
            for name, values in self.options.items()
            for value in (values if isinstance(values, list) else [values])
        ]
        return self._run("kubectl", *flags, *(arguments or ("get", "pods", "-n", "n", "-o", "name"))).stdout

    def run_collection(self, action: str = "list", python: str = sys.executable) -> Object:
        process = self._run(python, "-P", connect_once.__file__, action, json.dumps(self.options))
        assert process.returncode == 0, process.stderr
        assert "secret-token" not in process.stdout + process.stderr
        result: Object = json.loads(process.stdout)
        return result

    def _run(self, *command: str) -> subprocess.CompletedProcess[str]:
        for server in self.servers.values():
            server.requests.clear()
        self.proxy.credentials.clear()
        if self.is_in_pod:
            command = ("unshare", "--mount", "sh", "-c", ENTER_POD, str(self.home / "account"), *command)
        env = {"PATH": os.environ["PATH"], "PYTHONPATH": os.environ["ANSIBLE_COLLECTIONS_PATH"]}
        return subprocess.run(
            command,
            env={**env, "HOME": str(self.home), **self.env},
            cwd=self.home,
            input="",
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )

    def read_outcome(self) -> Outcome:
        """Return what the servers recorded during the last command."""
        outcomes = {
            reaches(name, *request.identity, *(f"proxy: {each}" for each in self.proxy.credentials))
            for name, server in self.servers.items()
            for request in server.requests
        }
        assert len(outcomes) <= 1, outcomes
        return next(iter(outcomes), REFUSES)


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


def with_duplicate(s: Setting, kind: str) -> Object:
    """Return the kubeconfig of server a with a second entry of the same name."""
    config = s.build()
    other = {"context": {"cluster": "a"}, "cluster": {"server": s.servers["b"].url}, "user": {"token": "x"}}
    config[f"{kind}s"].append({"name": "a", kind: other[kind]})
    return config


def without_current_context(config: Object) -> Object:
    return {**config, "current-context": ""}


def untrusted(s: Setting, skip_verify: object) -> Object:
    return s.build(cluster={"certificate-authority-data": None, "insecure-skip-tls-verify": skip_verify})


@pytest.fixture
def setting(tmp_path: pathlib.Path) -> t.Iterator[Setting]:
    with contextlib.ExitStack() as stack:
        servers = {
            name: stack.enter_context(
                RecordingApiServer(Authority(name, is_old=name == "old"), tmp_path).serve_in_background()
            )
            for name in ("a", "b", "old", "pod")
        }
        yield Setting(
            tmp_path, servers, stack.enter_context(RecordingProxy(servers["a"]).serve_in_background())
        )


Prepare = t.Callable[[Setting], object]
VIEWER = {"token": TOKEN, "as": "viewer", "as-groups": ["readers", "cn=x,ou=y"]}
AS_VIEWER = ("impersonate-user: viewer", "impersonate-group: readers", "impersonate-group: cn=x,ou=y")

SAME: dict[str, tuple[Prepare, Outcome]] = {
    "a token": (lambda s: s.use(s.build()), USUAL),
    "the default location": (lambda s: s.write(".kube/config", s.build()), USUAL),
    "a client certificate": (
        lambda s: s.use(s.build(user=s.certificate())),
        reaches("a", "certificate: carol"),
    ),
    "a password": (
        lambda s: s.use(s.build(user={"username": "me", "password": "pw"})),
        reaches("a", "authorization: Basic bWU6cHc="),
    ),
    "a credential plugin": (lambda s: s.use(s.build(user=s.plugin())), USUAL),
    "a plugin that returns a certificate": (
        lambda s: s.use(
            s.build(
                user=s.plugin(
                    dict(
                        zip(
                            ("clientCertificateData", "clientKeyData"),
                            map(bytes.decode, s.servers["a"].authority.issue("dave")),
                        )
                    )
                )
            )
        ),
        reaches("a", "certificate: dave"),
    ),
    "a plugin and a certificate": (
        lambda s: s.use(s.build(user=s.plugin() | s.certificate())),
        reaches("a", "certificate: carol"),
    ),
    # Tokens
    "a token file with a line end": (lambda s: s.use(s.build(user=s.token_file(f"{TOKEN}\r\n"))), USUAL),
    "a token file with a line end, and a proxy variable": (
        lambda s: s.use(s.build(user=s.token_file())).with_env(no_proxy="127.0.0.1"),
        USUAL,
    ),
    "a token file and a token": (
        lambda s: s.use(s.build(user=s.token_file() | {"token": OTHER_TOKEN})),
        USUAL,
    ),
    "a token of two lines": (lambda s: s.use(s.build(user={"token": f"{TOKEN}\n{OTHER_TOKEN}"})), REFUSES),
    "api_key and a token": (lambda s: s.use(s.build(), api_key=OTHER_TOKEN), reaches("a", AS_OTHER)),
    "api_key and a plugin": (
        lambda s: s.use(s.build(user=s.plugin()), api_key=OTHER_TOKEN),
        reaches("a", AS_OTHER),
    ),
    "api_key and a certificate": (
        lambda s: s.use(s.build(user=s.certificate()), api_key=OTHER_TOKEN),
        reaches("a", AS_OTHER, "certificate: carol"),
    ),
    # Impersonation
    "as and as-groups": (lambda s: s.use(s.build(user=VIEWER)), reaches("a", AS_USER, *AS_VIEWER)),
    "as with a plugin": (
        lambda s: s.use(s.build(user=s.plugin() | {"as": "Jürgen 笺"})),
        reaches("a", AS_USER, "impersonate-user: Jürgen 笺"),
    ),
    "as-uid and as-user-extra": (
        lambda s: s.use(s.build(user=VIEWER | {"as-uid": "7", "as-user-extra": {"a.io/b": ["c", "d"]}})),
        reaches(
            "a",
            AS_USER,
            *AS_VIEWER,
            "impersonate-uid: 7",
            "impersonate-extra-a.io%2fb: c",
            "impersonate-extra-a.io%2fb: d",
        ),
    ),
    "the impersonation options": (
        lambda s: s.use(s.build(), impersonate_user="viewer", impersonate_groups=["readers", "cn=x,ou=y"]),
        reaches("a", AS_USER, *AS_VIEWER),
    ),
    "impersonate_groups and as-groups": (
        lambda s: s.use(s.build(user=VIEWER), impersonate_groups=["others"]),
        reaches("a", AS_USER, "impersonate-user: viewer", "impersonate-group: others"),
    ),
    "groups without a user": (lambda s: s.use(s.build(), impersonate_groups=["readers"]), REFUSES),
    # Files as people save them
    "a last line of three dashes": (lambda s: s.use(f"{s.dump()}---\n"), USUAL),
    "two documents": (lambda s: s.use(f"---\n{s.dump()}---\n{s.dump('b')}"), USUAL),
    "a context of the second document": (
        lambda s: s.use(f"{s.dump()}---\n{s.dump('b')}", context="b"),
        REFUSES,
    ),
    "UTF-16": (lambda s: s.use(s.dump().replace("\n", "\r\n").encode("utf-16")), USUAL),
    "big-endian UTF-16": (lambda s: s.use(f"\ufeff{s.dump()}".encode("utf-16-be")), USUAL),
    "UTF-16 with a plugin": (
        lambda s: s.use(yaml.safe_dump(s.build(user=s.plugin())).encode("utf-16")),
        USUAL,
    ),
    "a byte order mark": (lambda s: s.use(f"\ufeff{s.dump()}"), USUAL),
    "JSON with tabs": (lambda s: s.use(json.dumps(s.build(), indent="\t")), USUAL),
    "a date as a context's name": (
        lambda s: s.use(s.dump().replace(": a\n", ": 2026-01-31\n"), context="2026-01-31"),
        USUAL,
    ),
    "two contexts of one name": (lambda s: s.use(with_duplicate(s, "context")), REFUSES),
    "two clusters of one name": (lambda s: s.use(with_duplicate(s, "cluster")), REFUSES),
    "two users of one name": (lambda s: s.use(with_duplicate(s, "user")), REFUSES),
    # Several files
    "one name in two files": (
        lambda s: s.use(s.build(), s.build(cluster={"server": s.servers["b"].url}, user={"token": "x"})),
        USUAL,
    ),
    "an empty file in the list": (lambda s: s.use("", s.build()), USUAL),
    "a last file without a current context": (
        lambda s: s.use(s.build(), without_current_context(s.build("b"))),
        USUAL,
    ),
    "a context of the second file": (
        lambda s: s.use(s.build(), s.build("b"), context="b"),
        reaches("b", AS_USER),
    ),
    # TLS
    "verification turned off": (lambda s: s.use(untrusted(s, True)), USUAL),
    "a CA, and verification turned off": (
        lambda s: s.use(s.build(cluster={"insecure-skip-tls-verify": True})),
        REFUSES,
    ),
    "an unknown CA": (lambda s: s.use(untrusted(s, False)), REFUSES),
    "a quoted false": (lambda s: s.use(untrusted(s, "false")), REFUSES),
    "a quoted true": (lambda s: s.use(untrusted(s, "true")), REFUSES),
    "a wrong tls-server-name": (lambda s: s.use(s.build(cluster={"tls-server-name": "other"})), REFUSES),
    "an old CA that did not sign the certificate": (
        lambda s: s.use(s.build("old", {"server": s.servers["a"].url})),
        REFUSES,
    ),
    # Proxies
    "proxy-url with a password": (
        lambda s: s.use(s.build(cluster={"proxy-url": f"http://me:p%40ss@{s.proxy.address}"})),
        reaches("a", AS_USER, f"proxy: Basic {encode(b'me:p@ss')}"),
    ),
    "proxy-url, NO_PROXY and impersonation": (
        lambda s: s.use(s.build("a", {"proxy-url": f"http://{s.proxy.address}"}, VIEWER)).with_env(
            NO_PROXY="*"
        ),
        reaches("a", AS_USER, *AS_VIEWER, "proxy: none"),
    ),
    # Inside a pod
    "a pod and the option kubeconfig": (lambda s: s.in_pod().use(s.build(), kubeconfig="conf/0"), USUAL),
    "a pod and the option context": (lambda s: s.in_pod().use(s.build(), context="a"), USUAL),
    "a pod and a KUBECONFIG for its own cluster": (
        lambda s: s.in_pod().use(s.build("pod")),
        reaches("pod", AS_USER),
    ),
}


@pytest.mark.parametrize("prepare, expected", SAME.values(), ids=SAME)
def test_modules_and_support_bundles_connect_as_kubectl_does(
    setting: Setting, prepare: Prepare, expected: Outcome
) -> None:
    prepare(setting)
    setting.run_kubectl()
    assert setting.read_outcome() == expected, "kubectl"
    for action in ("list", "evidence"):
        result = setting.run_collection(action)
        assert setting.read_outcome() == expected, (action, result)
        assert result["pods"] == (["p0"] if expected.server else [])


# The situation, kubectl's outcome, ours, and the words that our error must contain.
DIFFERENT: dict[str, tuple[Prepare, Outcome, Outcome, str]] = {
    # Following kubectl would move users of earlier releases to another cluster.
    "KUBECONFIG in a pod": (lambda s: s.in_pod().use(s.build()), USUAL, REFUSES, "KUBECONFIG=/dev/null"),
    "the default kubeconfig in a pod": (
        lambda s: s.in_pod().write(".kube/config", s.build()),
        USUAL,
        REFUSES,
        "pc_kubeconfig=",
    ),
    "two current contexts": (lambda s: s.use(s.build(), s.build("b")), USUAL, REFUSES, "pc_context=a"),
    # These have only one meaning.
    "a CA, and verification turned off by K8S_AUTH_VERIFY_SSL too": (
        lambda s: s.use(s.build(cluster={"insecure-skip-tls-verify": True})).with_env(
            K8S_AUTH_VERIFY_SSL="false"
        ),
        REFUSES,
        USUAL,
        "",
    ),
    "a token with a line end": (lambda s: s.use(s.build(user={"token": f"{TOKEN}\n"})), REFUSES, USUAL, ""),
    "api_key with a carriage return": (lambda s: s.use(s.build(), api_key=f"{TOKEN}\r"), REFUSES, USUAL, ""),
    "a plugin's token with a line end": (
        lambda s: s.use(s.build(user=s.plugin({"token": f"{TOKEN}\n"}))),
        REFUSES,
        USUAL,
        "",
    ),
    "a duplicate name that is not used": (
        lambda s: s.use({**s.build(), "users": s.build()["users"] + s.build("b")["users"] * 2}),
        REFUSES,
        USUAL,
        "",
    ),
    "api_key and a token file": (  # kubectl ignores --token here
        lambda s: s.use(s.build(user=s.token_file()), api_key=OTHER_TOKEN),
        USUAL,
        reaches("a", AS_OTHER),
        "",
    ),
    # Earlier releases used the proxy, and behind it a loopback address is another machine.
    "HTTPS_PROXY and a loopback address": (
        lambda s: s.use(s.build()).with_env(HTTPS_PROXY=s.proxy.address),
        USUAL,
        reaches("a", AS_USER, "proxy: none"),
        "",
    ),
}


@pytest.mark.parametrize("prepare, of_kubectl, ours, words", DIFFERENT.values(), ids=DIFFERENT)
def test_the_documented_differences_from_kubectl(
    setting: Setting, prepare: Prepare, of_kubectl: Outcome, ours: Outcome, words: str
) -> None:
    prepare(setting)
    setting.run_kubectl()
    assert setting.read_outcome() == of_kubectl, "kubectl"
    result = setting.run_collection()
    assert setting.read_outcome() == ours and words in result.get("msg", ""), result


def test_both_remedies_for_a_kubeconfig_in_a_pod_work(setting: Setting) -> None:
    path = setting.in_pod().write(".kube/config", setting.build())
    for action in ("list", "evidence"):
        setting.with_env(KUBECONFIG="/dev/null", K8S_AUTH_KUBECONFIG="").run_collection(action)
        assert setting.read_outcome() == reaches("pod", AS_OTHER)
        setting.with_env(KUBECONFIG="", K8S_AUTH_KUBECONFIG=path).run_collection(action)
        assert setting.read_outcome() == USUAL


@pytest.mark.parametrize("has_plugin", [False, True])
def test_an_old_ca_is_accepted_on_the_newest_python(setting: Setting, has_plugin: bool) -> None:
    """From Python 3.13 on, urllib3 demands key identifiers by default."""
    setting.use(setting.build("old", user=setting.plugin() if has_plugin else None)).run_kubectl()
    assert setting.read_outcome() == reaches("old", AS_USER)
    result = setting.run_collection(python=str(environment.ensure_environment() / "bin/python"))
    assert setting.read_outcome() == reaches("old", AS_USER), result


def test_a_long_list_is_read_in_the_same_compressed_pages(setting: Setting) -> None:
    server = setting.servers["a"]
    server.pod_count = 1200

    def describe(requests: list[Request]) -> list[object]:
        return [(request.query, request.accepts_gzip) for request in requests]

    names = [line.removeprefix("pod/") for line in setting.use(setting.build()).run_kubectl().split()]
    of_kubectl = describe(server.requests)
    assert setting.run_collection()["pods"] == names and len(names) == 1200
    assert describe(server.requests) == of_kubectl and len(of_kubectl) == 3


@pytest.mark.parametrize("action", ["list", "proxy", "stream"])
def test_a_throttled_request_is_repeated_after_retry_after(setting: Setting, action: str) -> None:
    server = setting.servers["a"]
    arguments = () if action == "list" else ("get", "--raw", "/api/v1/namespaces/n/pods/p:1/proxy/x")
    setting.use(setting.build())
    for run in (lambda: setting.run_kubectl(*arguments), lambda: setting.run_collection(action)):
        server.throttled_count = 1
        assert "p0" in str(run())
        first, second = server.requests
        assert second.received_at - first.received_at >= 2
