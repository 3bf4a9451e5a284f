# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The collection reaches the same server as the real kubectl, as the same user.

Both connect to loopback servers that record the user. These tests need the testbed only for its kubectl.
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
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field

import pytest
import yaml

from tests.integration.support.access import connect_once
from tests.integration.support.cluster import Object
from tests.support.recording_servers import Authority, RecordingApiServer, RecordingProxy, Request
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


def build_outcome(server: str, *identity: str) -> Outcome:
    return Outcome(server, tuple(sorted(identity)))


NO_REQUEST, A_AS_USER = Outcome(), build_outcome("a", AS_USER)


@dataclass
class Scenario:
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

    def use(self, *contents: Object | str | bytes, **options: t.Any) -> Scenario:
        """Write the kubeconfigs, list them in KUBECONFIG, and set the module options."""
        paths = [self.write(f"conf/{number}", content) for number, content in enumerate(contents)]
        self.env["KUBECONFIG"] = os.pathsep.join(paths)
        self.options |= options
        return self

    def with_env(self, **env: str) -> Scenario:
        self.env |= env
        return self

    def in_pod(self) -> Scenario:
        pod = self.servers["pod"]
        self.write("account/token", OTHER_TOKEN)
        self.write("account/ca.crt", pod.authority.pem)
        self.is_in_pod = True
        return self.with_env(
            KUBERNETES_SERVICE_HOST="127.0.0.1", KUBERNETES_SERVICE_PORT=str(pod.server_port)
        )

    def token_file_user(self, content: str = f"{TOKEN}\n") -> Object:
        self.write("conf/token", content)
        return {"tokenFile": "token"}

    def certificate_user(self) -> Object:
        cert, key = self.servers["a"].authority.issue("carol")
        self.write("conf/pki/key", key)
        return {"client-certificate-data": encode(cert), "client-key": "pki/key"}

    def plugin_user(self, status: Object | None = None) -> Object:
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
            build_outcome(name, *request.identity, *(f"proxy: {each}" for each in self.proxy.credentials))
            for name, server in self.servers.items()
            for request in server.requests
        }
        assert len(outcomes) <= 1, outcomes
        return next(iter(outcomes), NO_REQUEST)


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


def build_with_duplicate(s: Scenario, kind: str) -> Object:
    """Return the kubeconfig of server a with a second entry of the same name."""
    config = s.build()
    other = {"context": {"cluster": "a"}, "cluster": {"server": s.servers["b"].url}, "user": {"token": "x"}}
    config[f"{kind}s"].append({"name": "a", kind: other[kind]})
    return config


def without_current_context(config: Object) -> Object:
    return {**config, "current-context": ""}


def build_without_ca(s: Scenario, skip_verify: object) -> Object:
    return s.build(cluster={"certificate-authority-data": None, "insecure-skip-tls-verify": skip_verify})


@pytest.fixture
def scenario(tmp_path: pathlib.Path) -> Iterator[Scenario]:
    with contextlib.ExitStack() as stack:
        servers = {
            name: stack.enter_context(
                RecordingApiServer(Authority(name, is_old=name == "old"), tmp_path).serve_in_background()
            )
            for name in ("a", "b", "old", "pod")
        }
        yield Scenario(
            tmp_path, servers, stack.enter_context(RecordingProxy(servers["a"]).serve_in_background())
        )


Prepare = Callable[[Scenario], object]
VIEWER = {"token": TOKEN, "as": "viewer", "as-groups": ["readers", "cn=x,ou=y"]}
AS_VIEWER = ("impersonate-user: viewer", "impersonate-group: readers", "impersonate-group: cn=x,ou=y")

SAME_AS_KUBECTL: dict[str, tuple[Prepare, Outcome]] = {
    "a token": (lambda s: s.use(s.build()), A_AS_USER),
    "the default location": (lambda s: s.write(".kube/config", s.build()), A_AS_USER),
    "a client certificate": (
        lambda s: s.use(s.build(user=s.certificate_user())),
        build_outcome("a", "certificate: carol"),
    ),
    "a password": (
        lambda s: s.use(s.build(user={"username": "me", "password": "pw"})),
        build_outcome("a", "authorization: Basic bWU6cHc="),
    ),
    "a credential plugin": (lambda s: s.use(s.build(user=s.plugin_user())), A_AS_USER),
    "a plugin that returns a certificate": (
        lambda s: s.use(
            s.build(
                user=s.plugin_user(
                    dict(
                        zip(
                            ("clientCertificateData", "clientKeyData"),
                            map(bytes.decode, s.servers["a"].authority.issue("dave")),
                        )
                    )
                )
            )
        ),
        build_outcome("a", "certificate: dave"),
    ),
    "a plugin and a certificate": (
        lambda s: s.use(s.build(user=s.plugin_user() | s.certificate_user())),
        build_outcome("a", "certificate: carol"),
    ),
    # Tokens
    "a token file with a line end": (
        lambda s: s.use(s.build(user=s.token_file_user(f"{TOKEN}\r\n"))),
        A_AS_USER,
    ),
    "a token file with a line end, and a proxy variable": (
        lambda s: s.use(s.build(user=s.token_file_user())).with_env(no_proxy="127.0.0.1"),
        A_AS_USER,
    ),
    "a token file and a token": (
        lambda s: s.use(s.build(user=s.token_file_user() | {"token": OTHER_TOKEN})),
        A_AS_USER,
    ),
    "a token of two lines": (lambda s: s.use(s.build(user={"token": f"{TOKEN}\n{OTHER_TOKEN}"})), NO_REQUEST),
    "api_key and a token": (lambda s: s.use(s.build(), api_key=OTHER_TOKEN), build_outcome("a", AS_OTHER)),
    "api_key and a plugin": (
        lambda s: s.use(s.build(user=s.plugin_user()), api_key=OTHER_TOKEN),
        build_outcome("a", AS_OTHER),
    ),
    "api_key and a certificate": (
        lambda s: s.use(s.build(user=s.certificate_user()), api_key=OTHER_TOKEN),
        build_outcome("a", AS_OTHER, "certificate: carol"),
    ),
    # Impersonation
    "as and as-groups": (lambda s: s.use(s.build(user=VIEWER)), build_outcome("a", AS_USER, *AS_VIEWER)),
    "as with a plugin": (
        lambda s: s.use(s.build(user=s.plugin_user() | {"as": "Jürgen 笺"})),
        build_outcome("a", AS_USER, "impersonate-user: Jürgen 笺"),
    ),
    "as-uid and as-user-extra": (
        lambda s: s.use(s.build(user=VIEWER | {"as-uid": "7", "as-user-extra": {"a.io/b": ["c", "d"]}})),
        build_outcome(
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
        build_outcome("a", AS_USER, *AS_VIEWER),
    ),
    "impersonate_groups and as-groups": (
        lambda s: s.use(s.build(user=VIEWER), impersonate_groups=["others"]),
        build_outcome("a", AS_USER, "impersonate-user: viewer", "impersonate-group: others"),
    ),
    "groups without a user": (lambda s: s.use(s.build(), impersonate_groups=["readers"]), NO_REQUEST),
    # Files as people save them
    "a last line of three dashes": (lambda s: s.use(f"{s.dump()}---\n"), A_AS_USER),
    "two documents": (lambda s: s.use(f"---\n{s.dump()}---\n{s.dump('b')}"), A_AS_USER),
    "a context of the second document": (
        lambda s: s.use(f"{s.dump()}---\n{s.dump('b')}", context="b"),
        NO_REQUEST,
    ),
    "UTF-16": (lambda s: s.use(s.dump().replace("\n", "\r\n").encode("utf-16")), A_AS_USER),
    "big-endian UTF-16": (lambda s: s.use(f"\ufeff{s.dump()}".encode("utf-16-be")), A_AS_USER),
    "UTF-16 with a plugin": (
        lambda s: s.use(yaml.safe_dump(s.build(user=s.plugin_user())).encode("utf-16")),
        A_AS_USER,
    ),
    "a byte order mark": (lambda s: s.use(f"\ufeff{s.dump()}"), A_AS_USER),
    "JSON with tabs": (lambda s: s.use(json.dumps(s.build(), indent="\t")), A_AS_USER),
    "a date as a context's name": (
        lambda s: s.use(s.dump().replace(": a\n", ": 2026-01-31\n"), context="2026-01-31"),
        A_AS_USER,
    ),
    "two contexts of one name": (lambda s: s.use(build_with_duplicate(s, "context")), NO_REQUEST),
    "two clusters of one name": (lambda s: s.use(build_with_duplicate(s, "cluster")), NO_REQUEST),
    "two users of one name": (lambda s: s.use(build_with_duplicate(s, "user")), NO_REQUEST),
    # Several files
    "one name in two files": (
        lambda s: s.use(s.build(), s.build(cluster={"server": s.servers["b"].url}, user={"token": "x"})),
        A_AS_USER,
    ),
    "an empty file in the list": (lambda s: s.use("", s.build()), A_AS_USER),
    "a last file without a current context": (
        lambda s: s.use(s.build(), without_current_context(s.build("b"))),
        A_AS_USER,
    ),
    "a context of the second file": (
        lambda s: s.use(s.build(), s.build("b"), context="b"),
        build_outcome("b", AS_USER),
    ),
    # TLS
    "verification turned off": (lambda s: s.use(build_without_ca(s, True)), A_AS_USER),
    "a CA, and verification turned off": (
        lambda s: s.use(s.build(cluster={"insecure-skip-tls-verify": True})),
        NO_REQUEST,
    ),
    "an unknown CA": (lambda s: s.use(build_without_ca(s, False)), NO_REQUEST),
    "a quoted false": (lambda s: s.use(build_without_ca(s, "false")), NO_REQUEST),
    "a quoted true": (lambda s: s.use(build_without_ca(s, "true")), NO_REQUEST),
    "a wrong tls-server-name": (lambda s: s.use(s.build(cluster={"tls-server-name": "other"})), NO_REQUEST),
    "an old CA that did not sign the certificate": (
        lambda s: s.use(s.build("old", {"server": s.servers["a"].url})),
        NO_REQUEST,
    ),
    # Proxies
    "proxy-url with a password": (
        lambda s: s.use(s.build(cluster={"proxy-url": f"http://me:p%40ss@{s.proxy.address}"})),
        build_outcome("a", AS_USER, f"proxy: Basic {encode(b'me:p@ss')}"),
    ),
    "proxy-url, NO_PROXY and impersonation": (
        lambda s: s.use(s.build("a", {"proxy-url": f"http://{s.proxy.address}"}, VIEWER)).with_env(
            NO_PROXY="*"
        ),
        build_outcome("a", AS_USER, *AS_VIEWER, "proxy: none"),
    ),
    # Inside a pod
    "a pod and the option kubeconfig": (lambda s: s.in_pod().use(s.build(), kubeconfig="conf/0"), A_AS_USER),
    "a pod and the option context": (lambda s: s.in_pod().use(s.build(), context="a"), A_AS_USER),
    "a pod and a KUBECONFIG for its own cluster": (
        lambda s: s.in_pod().use(s.build("pod")),
        build_outcome("pod", AS_USER),
    ),
}


@pytest.mark.parametrize("prepare, expected", SAME_AS_KUBECTL.values(), ids=SAME_AS_KUBECTL)
def test_modules_and_support_bundles_reach_the_same_api_server_as_the_same_user_as_kubectl(
    scenario: Scenario, prepare: Prepare, expected: Outcome
) -> None:
    prepare(scenario)
    scenario.run_kubectl()
    assert scenario.read_outcome() == expected, "kubectl"
    for action in ("list", "evidence"):
        result = scenario.run_collection(action)
        assert scenario.read_outcome() == expected, (action, result)
        assert result["pods"] == (["p0"] if expected.server else [])


# The situation, kubectl's outcome, ours, and the text that our error must contain.
DIFFERENT_FROM_KUBECTL: dict[str, tuple[Prepare, Outcome, Outcome, str]] = {
    # Following kubectl would move users of earlier releases to another cluster.
    "KUBECONFIG in a pod": (
        lambda s: s.in_pod().use(s.build()),
        A_AS_USER,
        NO_REQUEST,
        "KUBECONFIG=/dev/null",
    ),
    "the default kubeconfig in a pod": (
        lambda s: s.in_pod().write(".kube/config", s.build()),
        A_AS_USER,
        NO_REQUEST,
        "pc_kubeconfig=",
    ),
    "two current contexts": (lambda s: s.use(s.build(), s.build("b")), A_AS_USER, NO_REQUEST, "pc_context=a"),
    # These settings are unambiguous, so the collection accepts them.
    "a CA, and verification turned off by K8S_AUTH_VERIFY_SSL too": (
        lambda s: s.use(s.build(cluster={"insecure-skip-tls-verify": True})).with_env(
            K8S_AUTH_VERIFY_SSL="false"
        ),
        NO_REQUEST,
        A_AS_USER,
        "",
    ),
    "a token with a line end": (
        lambda s: s.use(s.build(user={"token": f"{TOKEN}\n"})),
        NO_REQUEST,
        A_AS_USER,
        "",
    ),
    "api_key with a carriage return": (
        lambda s: s.use(s.build(), api_key=f"{TOKEN}\r"),
        NO_REQUEST,
        A_AS_USER,
        "",
    ),
    "a plugin's token with a line end": (
        lambda s: s.use(s.build(user=s.plugin_user({"token": f"{TOKEN}\n"}))),
        NO_REQUEST,
        A_AS_USER,
        "",
    ),
    "a duplicate name that is not used": (
        lambda s: s.use({**s.build(), "users": s.build()["users"] + s.build("b")["users"] * 2}),
        NO_REQUEST,
        A_AS_USER,
        "",
    ),
    "api_key and a token file": (  # kubectl ignores --token here
        lambda s: s.use(s.build(user=s.token_file_user()), api_key=OTHER_TOKEN),
        A_AS_USER,
        build_outcome("a", AS_OTHER),
        "",
    ),
    # Earlier releases used the proxy, and behind it a loopback address is another machine.
    "HTTPS_PROXY and a loopback address": (
        lambda s: s.use(s.build()).with_env(HTTPS_PROXY=s.proxy.address),
        A_AS_USER,
        build_outcome("a", AS_USER, "proxy: none"),
        "",
    ),
}


@pytest.mark.parametrize(
    "prepare, kubectl_outcome, collection_outcome, error_text",
    DIFFERENT_FROM_KUBECTL.values(),
    ids=DIFFERENT_FROM_KUBECTL,
)
def test_collection_picks_another_api_server_or_user_than_kubectl_or_fails_in_the_documented_cases(
    scenario: Scenario,
    prepare: Prepare,
    kubectl_outcome: Outcome,
    collection_outcome: Outcome,
    error_text: str,
) -> None:
    prepare(scenario)
    scenario.run_kubectl()
    assert scenario.read_outcome() == kubectl_outcome, "kubectl"
    result = scenario.run_collection()
    assert scenario.read_outcome() == collection_outcome and error_text in result.get("msg", ""), result


def test_in_a_pod_kubeconfig_dev_null_selects_the_service_account_and_k8s_auth_kubeconfig_the_file(
    scenario: Scenario,
) -> None:
    path = scenario.in_pod().write(".kube/config", scenario.build())
    for action in ("list", "evidence"):
        scenario.with_env(KUBECONFIG="/dev/null", K8S_AUTH_KUBECONFIG="").run_collection(action)
        assert scenario.read_outcome() == build_outcome("pod", AS_OTHER)
        scenario.with_env(KUBECONFIG="", K8S_AUTH_KUBECONFIG=path).run_collection(action)
        assert scenario.read_outcome() == A_AS_USER


@pytest.mark.parametrize("has_plugin", [False, True])
def test_api_server_ca_certificate_without_key_identifiers_is_accepted_on_the_newest_python(
    scenario: Scenario, has_plugin: bool
) -> None:
    """From Python 3.13 on, urllib3 demands key identifiers by default."""
    scenario.use(scenario.build("old", user=scenario.plugin_user() if has_plugin else None)).run_kubectl()
    assert scenario.read_outcome() == build_outcome("old", AS_USER)
    result = scenario.run_collection(python=str(environment.ensure_environment() / "bin/python"))
    assert scenario.read_outcome() == build_outcome("old", AS_USER), result


def test_list_of_1200_pods_is_fetched_in_the_same_gzip_compressed_pages_as_kubectl_requests(
    scenario: Scenario,
) -> None:
    server = scenario.servers["a"]
    server.pod_count = 1200

    def describe(requests: list[Request]) -> list[object]:
        return [(request.query, request.accepts_gzip) for request in requests]

    names = [line.removeprefix("pod/") for line in scenario.use(scenario.build()).run_kubectl().split()]
    kubectl_requests = describe(server.requests)
    assert scenario.run_collection()["pods"] == names and len(names) == 1200
    assert describe(server.requests) == kubectl_requests and len(kubectl_requests) == 3


@pytest.mark.parametrize("action", ["list", "proxy", "stream"])
def test_throttled_kubernetes_api_request_is_retried_after_the_delay_in_the_retry_after_header(
    scenario: Scenario, action: str
) -> None:
    server = scenario.servers["a"]
    arguments = () if action == "list" else ("get", "--raw", "/api/v1/namespaces/n/pods/p:1/proxy/x")
    scenario.use(scenario.build())
    for run in (lambda: scenario.run_kubectl(*arguments), lambda: scenario.run_collection(action)):
        server.throttled_count = 1
        assert "p0" in str(run())
        first, second = server.requests
        assert second.received_at - first.received_at >= 2
