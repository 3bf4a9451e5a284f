# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A kubeconfig whose token expires on demand, as cloud providers' tokens do every few minutes.

A ServiceAccount token lasts at least ten minutes, but a token that is bound to a Secret expires when the
Secret is deleted. The API server still accepts a recently used token for another ten seconds.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
from collections.abc import Iterator

from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess

ACCOUNT = "short"
TOKEN_CACHE_SECONDS = 30  # how long the API server may cache a token on a busy machine


class ExpiringTokens:
    """A sequence of tokens for one cluster-admin account. Its kubeconfigs always use the newest token."""

    def __init__(self, cluster: Cluster, folder: pathlib.Path) -> None:
        self.cluster, self.folder = cluster, folder
        self.expired_count = 0
        self._binding = f"{ACCOUNT}-{cluster.namespace}"
        kubectl("create", "serviceaccount", ACCOUNT, "-n", cluster.namespace)
        kubectl(
            "create",
            "clusterrolebinding",
            self._binding,
            "--clusterrole=cluster-admin",
            f"--serviceaccount={cluster.namespace}:{ACCOUNT}",
        )
        self._token = self._issue_token()

    def _issue_token(self) -> str:
        """Create a new token, write it to the files that the kubeconfigs read, and return it."""
        name = f"login-{self.expired_count}"
        kubectl("create", "secret", "generic", name, "-n", self.cluster.namespace, "--from-literal=a=b")
        binding_flags = ("--bound-object-kind=Secret", f"--bound-object-name={name}")
        token = kubectl("create", "token", ACCOUNT, "-n", self.cluster.namespace, *binding_flags).strip()
        credential = {
            "apiVersion": "client.authentication.k8s.io/v1",
            "kind": "ExecCredential",
            "status": {"token": token},
        }
        for file, text in (("token", token), ("credential", json.dumps(credential))):
            temporary = self.folder / f"{file}.new"
            temporary.write_text(text)
            temporary.rename(self.folder / file)  # atomic, so that no client reads a partial file
        return token

    def write_kubeconfig(self, method: str) -> str:
        """Write a kubeconfig and return its path.

        :param method: ``exec`` for a credential plugin, or ``tokenFile`` for a token file that is renewed.
        """
        exec_plugin = {
            "apiVersion": "client.authentication.k8s.io/v1",
            "command": "cat",
            "args": [str(self.folder / "credential")],
            "interactiveMode": "Never",
        }
        user = {"exec": exec_plugin, "tokenFile": str(self.folder / "token")}
        config = json.loads(kubectl("config", "view", "--raw", "--minify", "--flatten", "-o", "json"))
        config["users"] = [
            {"name": entry["name"], "user": {method: user[method]}} for entry in config["users"]
        ]
        path = self.folder / f"{method}.json"
        path.write_text(json.dumps(config))
        return str(path)

    def expire_token(self) -> None:
        """Replace the current token, and wait until the API server rejects the old one."""
        old_token, secret = self._token, f"login-{self.expired_count}"
        self.expired_count += 1
        self._token = self._issue_token()
        kubectl("delete", "secret", secret, "-n", self.cluster.namespace)
        wait_until(
            lambda: not is_token_accepted(old_token),
            seconds=TOKEN_CACHE_SECONDS,
            pause=0.5,
            message="the API server still accepts the old token",
        )

    def expire_tokens_during(self, run: PlaybookProcess, times: int) -> None:
        """Expire the token ``times`` times, and assert that the playbook is still running throughout."""
        for number in range(1, times + 1):
            assert run.process.poll() is None, f"the run ended before token {number} expired\n{run.output}"
            self.expire_token()
        assert run.process.poll() is None, f"the run ended before the last token expired\n{run.output}"

    def remove(self) -> None:
        kubectl("delete", "clusterrolebinding", self._binding, "--ignore-not-found")


def is_token_accepted(token: str) -> bool:
    """Return whether the API server authenticates this token."""
    review = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": token}}
    response = json.loads(kubectl("create", "-f", "-", "-o", "json", text=json.dumps(review)))
    return bool(response["status"].get("authenticated"))


@contextlib.contextmanager
def expiring_tokens(cluster: Cluster, folder: pathlib.Path) -> Iterator[ExpiringTokens]:
    """Yield ``ExpiringTokens``, and delete their ClusterRoleBinding afterwards. The namespace must exist."""
    tokens = ExpiringTokens(cluster, folder)
    try:
        yield tokens
    finally:
        tokens.remove()
