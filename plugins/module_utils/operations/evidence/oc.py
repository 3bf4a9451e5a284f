# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs ``oc`` or ``kubectl`` through openshift-client. No other file imports that library.

Readers of a bundle know the output of these tools. Secrets are passed in a file, never on the command line.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import shutil
import tempfile
from collections.abc import Iterator

from ...base import compat
from ...base.aliases import Object, ReadOnlyDict
from ...base.errors import BadInput, MissingLibrary, Unreachable
from ...base.untrusted import parse_json_object
from ...k8s.login import auth, credential_plugins, credentials

try:
    import openshift_client as oc
except ImportError as exc:
    OPENSHIFT_CLIENT_IMPORT_ERROR: ImportError | None = exc
else:
    OPENSHIFT_CLIENT_IMPORT_ERROR = None


UNSUPPORTED_AUTH_OPTIONS = ("no_proxy", "proxy_headers")  # a kubeconfig has no fields for these


class CliClient:
    """Runs ``oc`` or ``kubectl`` commands in one namespace. It is thread-safe."""

    def __init__(
        self, binary_path: str, kubeconfig_path: str, namespace: str, timeout_seconds: float
    ) -> None:
        """Create a client whose commands each time out after ``timeout_seconds``."""
        self._binary_path = binary_path
        self._kubeconfig_path = kubeconfig_path
        self._namespace = namespace
        self._timeout_seconds = timeout_seconds

    def get_objects(self, *resources: str) -> list[Object]:
        """Return the objects for each ``resource`` or ``resource/name``. Missing objects are left out."""
        output = self.run_command("get", "-o=json", "--ignore-not-found", *resources)
        response = parse_json_object(output) if output.strip() else {"items": []}
        items: list[Object] = response.get("items", [response])
        return items

    def run_command(self, verb: str, *args: str) -> str:
        """Run one command and return its standard output.

        :raises Unreachable: the command could not be started, timed out or failed. For a failure, the message
            is the last line of its error output.
        """
        with (
            oc.client_path(self._binary_path),
            oc.api_server(kubeconfig_path=self._kubeconfig_path),
            oc.project(self._namespace),
            oc.timeout(self._timeout_seconds),
        ):
            try:
                result = oc.invoke(verb, list(args), auto_raise=False)
            except OSError as exc:
                raise Unreachable(f"Cannot run {self._binary_path}: {exc}") from exc

        if result.get_timeout():
            raise Unreachable(
                f"The command '{verb} {args[-1]}' timed out after {self._timeout_seconds:.0f} s."
            )
        if result.status():
            error_output = result.err().strip() or f"The command failed with exit code {result.status()}."
            raise Unreachable(error_output.splitlines()[-1])
        return str(result.out())


def find_cli_binary(configured: str | None) -> str:
    """Return the path of the command-line client: the configured one, or else ``oc``, or else ``kubectl``.

    :raises MissingLibrary: the binary is not found, or openshift-client is not installed.
    """
    if OPENSHIFT_CLIENT_IMPORT_ERROR:
        raise compat.build_missing_library_error(
            "Cannot collect a support bundle", OPENSHIFT_CLIENT_IMPORT_ERROR
        )

    names = [configured] if configured else ["oc", "kubectl"]
    binary_path = next((path for path in map(shutil.which, names) if path), None)
    if binary_path is None:
        raise MissingLibrary(
            f"Cannot collect a support bundle: the program {' or '.join(names)} was not found.",
            "Install oc (or kubectl) on the host that runs this task, or set ``pc_evidence_client`` to the"
            " program's path.",
        )
    return binary_path


@contextlib.contextmanager
def provide_kubeconfig(options: ReadOnlyDict, env: ReadOnlyDict) -> Iterator[str]:
    """Yield the path of a temporary kubeconfig with which ``oc`` or ``kubectl`` connects as the module does.

    :raises BadInput: an option is set that cannot be passed to the CLI.
    """
    for name in UNSUPPORTED_AUTH_OPTIONS:
        if auth.get_option(options, env, name):
            raise BadInput(
                name,
                "(set)",
                "it cannot be passed to oc or kubectl, the program that collects the support bundle.",
                "Set proxy exceptions in the environment variable NO_PROXY, and put the proxy's credentials"
                " into the proxy's URL.",
            )
    settings = auth.read_connection_settings(options, env)
    credentials.remember_secrets(settings.list_secrets())
    with tempfile.TemporaryDirectory(prefix="pc-evidence-") as directory:
        path = os.path.join(directory, "kubeconfig")
        with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="utf-8") as file:
            json.dump(build_kubeconfig(settings), file, ensure_ascii=False, default=str)
        yield path


def build_kubeconfig(settings: auth.ConnectionSettings) -> Object:
    """Return a kubeconfig with these connection settings."""
    cluster: Object = {"server": settings.host}
    if settings.tls_server_name:
        cluster["tls-server-name"] = settings.tls_server_name
    if settings.proxy:
        cluster["proxy-url"] = settings.proxy.replace("socks5h:", "socks5:", 1)
    cluster |= (
        _build_pem_field("certificate-authority", settings.ca)
        if settings.verify
        else {"insecure-skip-tls-verify": True}
    )

    username, _colon, password = settings.basic_auth.partition(":")
    fields = {
        "token": settings.token,
        "username": username,
        "password": password,
        "as": settings.impersonation.user,
        "as-groups": settings.impersonation.groups,
        "as-uid": settings.impersonation.uid,
        "as-user-extra": settings.impersonation.extra,
    }
    user: Object = {key: value for key, value in fields.items() if value}
    if context := settings.plugin_context:
        user |= credential_plugins.build_plugin_fields(context)
        cluster["extensions"] = context.cluster.fields.get("extensions")  # a plugin may read them
    user |= _build_pem_field("client-certificate", settings.cert) | _build_pem_field(
        "client-key", settings.key
    )

    return {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": "it", "cluster": cluster}],
        "users": [{"name": "me", "user": user}],
        "contexts": [{"name": "here", "context": {"cluster": "it", "user": "me"}}],
        "current-context": "here",
    }


def _build_pem_field(name: str, value: str | bytes | None) -> Object:
    """Return the kubeconfig field for a certificate or key, given as content (bytes) or as a path."""
    if value is None:
        return {}
    if isinstance(value, bytes):
        return {f"{name}-data": base64.b64encode(value).decode()}
    return {name: os.path.abspath(value)}
