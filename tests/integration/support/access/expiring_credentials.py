# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A kubeconfig whose login really ends, as those of cloud providers do every few minutes.

A token lives ten minutes at least, but one that is bound to a Secret ends with it. The API server believes a
token that it has just seen for ten seconds more.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import typing as t

from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess

ACCOUNT = "short"
TOKEN_CACHE_SECONDS = 30  # what the API server's cache takes, on a busy machine


class ExpiringTokens:
    """Logins of one account with every right, one after the other; whoever asks is given the newest."""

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
        """Another login, from now on the one that is given."""
        name = f"login-{self.expired_count}"
        kubectl("create", "secret", "generic", name, "-n", self.cluster.namespace, "--from-literal=a=b")
        bound = ("--bound-object-kind=Secret", f"--bound-object-name={name}")
        token = kubectl("create", "token", ACCOUNT, "-n", self.cluster.namespace, *bound).strip()
        credential = {
            "apiVersion": "client.authentication.k8s.io/v1",
            "kind": "ExecCredential",
            "status": {"token": token},
        }
        for file, text in (("token", token), ("credential", json.dumps(credential))):
            fresh = self.folder / f"{file}.new"
            fresh.write_text(text)
            fresh.rename(self.folder / file)  # nobody reads half of one
        return token

    def write_kubeconfig(self, way: str) -> str:
        """One that logs in by a program (``exec``), or by a file that somebody renews (``tokenFile``)."""
        program = {
            "apiVersion": "client.authentication.k8s.io/v1",
            "command": "cat",
            "args": [str(self.folder / "credential")],
            "interactiveMode": "Never",
        }
        user = {"exec": program, "tokenFile": str(self.folder / "token")}
        config = json.loads(kubectl("config", "view", "--raw", "--minify", "--flatten", "-o", "json"))
        config["users"] = [{"name": each["name"], "user": {way: user[way]}} for each in config["users"]]
        path = self.folder / f"{way}.json"
        path.write_text(json.dumps(config))
        return str(path)

    def expire_token(self) -> None:
        """The login that is in use ends, and another is there; back once the API server refuses the first."""
        old, secret = self._token, f"login-{self.expired_count}"
        self.expired_count += 1
        self._token = self._issue_token()
        kubectl("delete", "secret", secret, "-n", self.cluster.namespace)
        wait_until(
            lambda: not is_token_accepted(old),
            seconds=TOKEN_CACHE_SECONDS,
            pause=0.5,
            message="the token does not end",
        )

    def expire_tokens_during(self, run: PlaybookProcess, times: int) -> None:
        """Let as many logins end as the run goes on."""
        for number in range(1, times + 1):
            assert run.process.poll() is None, f"it ended before the end of login {number}\n{run.output}"
            self.expire_token()
        assert run.process.poll() is None, f"it ended before the last login did\n{run.output}"

    def remove(self) -> None:
        kubectl("delete", "clusterrolebinding", self._binding, "--ignore-not-found")


def is_token_accepted(token: str) -> bool:
    """Does the API server let this token in?"""
    review = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenReview", "spec": {"token": token}}
    found = json.loads(kubectl("create", "-f", "-", "-o", "json", text=json.dumps(review)))
    return bool(found["status"].get("authenticated"))


@contextlib.contextmanager
def expiring_tokens(cluster: Cluster, folder: pathlib.Path) -> t.Iterator[ExpiringTokens]:
    """Logins for a cluster whose namespace is there; their right is gone afterwards."""
    logins = ExpiringTokens(cluster, folder)
    try:
        yield logins
    finally:
        logins.remove()
