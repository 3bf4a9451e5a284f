# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs ``oc`` or ``kubectl`` through openshift-client. No other file imports that library.

Secrets are passed in a file, never on the command line.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import shutil
import tempfile
import typing as t

from .. import compat
from ..aliases import Object, ReadOnlyDict
from ..errors import BadInput, MissingLibrary, Unreachable
from ..k8s import auth
from ..untrusted import parse_json_object

try:
    import openshift_client as oc
except ImportError as exc:
    OPENSHIFT_CLIENT_IMPORT_ERROR: ImportError | None = exc
else:
    OPENSHIFT_CLIENT_IMPORT_ERROR = None


UNSUPPORTED_AUTH_OPTIONS = ("username", "password", "proxy", "no_proxy", "proxy_headers")


class ConnectionFlags(t.NamedTuple):
    """The connection arguments for ``oc`` or ``kubectl``.

    If ``kubeconfig`` is None, the program uses its default kubeconfig.
    """

    kubeconfig: str | None
    flags: list[str]


class CliClient:
    """Runs ``oc`` or ``kubectl`` commands in one namespace. It is thread-safe."""

    def __init__(
        self, binary_path: str, connection: ConnectionFlags, namespace: str, timeout_seconds: float
    ) -> None:
        """Create a client whose commands each time out after ``timeout_seconds``."""
        self._binary_path = binary_path
        self._connection_flags = connection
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
            oc.api_server(kubeconfig_path=self._connection_flags.kubeconfig),
            oc.project(self._namespace),
            oc.timeout(self._timeout_seconds),
        ):
            try:
                result = oc.invoke(verb, [*args, *self._connection_flags.flags], auto_raise=False)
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
def prepare_connection_flags(options: ReadOnlyDict, env: ReadOnlyDict) -> t.Iterator[ConnectionFlags]:
    """Convert kubernetes.core's connection options and environment variables to ``oc``/``kubectl`` flags.

    This is a context manager. If it creates a temporary kubeconfig, it deletes that file on exit.

    :raises BadInput: an option is set that cannot be passed to the CLI.
    """
    names = [*auth.AUTH_OPTION_ALIASES, *UNSUPPORTED_AUTH_OPTIONS, "impersonate_user", "impersonate_groups"]
    configured = {name: value for name in names if (value := _get_auth_option(options, env, name))}
    simple_env = {
        key: value
        for key, value in env.items()
        if not key.lower().endswith("_proxy") and not _is_unknown_auth_variable(key)
    }
    settings = auth.read_basic_connection_settings(
        {name: options.get(name) for name in auth.AUTH_OPTION_ALIASES}, simple_env
    )

    for name in configured:
        is_ignored = (
            settings is None and name in auth.AUTH_OPTION_ALIASES and name not in ("kubeconfig", "context")
        )
        if is_ignored or name in UNSUPPORTED_AUTH_OPTIONS:
            raise BadInput(
                name,
                "(set)",
                "it cannot be passed to oc or kubectl, the program that collects the support bundle.",
                "Put this setting into a kubeconfig instead.",
            )

    flags = _build_impersonation_flags(configured)
    if settings is None and "context" in configured:
        flags.append(f"--context={configured['context']}")
    config = configured.get("kubeconfig") if settings is None else build_kubeconfig(settings)
    if not isinstance(config, dict):
        yield ConnectionFlags(os.path.expanduser(config) if config else None, flags)
        return

    with tempfile.TemporaryDirectory(prefix="pc-evidence-") as directory:
        path = os.path.join(directory, "kubeconfig")
        with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="utf-8") as file:
            json.dump(config, file)
        yield ConnectionFlags(path, flags)


def _build_impersonation_flags(options: ReadOnlyDict) -> list[str]:
    user = options.get("impersonate_user")
    groups = options.get("impersonate_groups") or []
    if isinstance(groups, str):
        groups = groups.split(",")
    user_flags = [f"--as={user}"] if user else []
    return [*user_flags, *(f"--as-group={group}" for group in groups)]


def build_kubeconfig(settings: auth.ConnectionSettings) -> Object:
    """Return a kubeconfig with these connection settings."""
    cluster: Object = {"server": settings.host}
    if settings.tls_server_name:
        cluster["tls-server-name"] = settings.tls_server_name
    cluster |= (
        _build_pem_field("certificate-authority", settings.ca)
        if settings.verify
        else {"insecure-skip-tls-verify": True}
    )

    user: Object = {"token": settings.token} if settings.token else {}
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


def find_connection_secrets(options: ReadOnlyDict, env: ReadOnlyDict) -> set[str]:
    """Return the tokens, passwords and keys of the connection, so that they can be redacted."""
    secrets = auth.find_kubeconfig_secrets(options.get("kubeconfig"))
    for name in ("api_key", "password"):
        value = _get_auth_option(options, env, name)
        if value:
            secrets.add(str(value))

    env_without_proxies = {name: value for name, value in env.items() if not name.lower().endswith("_proxy")}
    settings = auth.read_basic_connection_settings(
        {name: options.get(name) for name in auth.AUTH_OPTION_ALIASES}, env_without_proxies
    )
    if settings and settings.token:
        secrets.add(settings.token)
    return secrets


def _get_auth_option(options: ReadOnlyDict, env: ReadOnlyDict, name: str) -> t.Any:
    if options.get(name) is not None:
        return options[name]
    for spelling in (name, auth.AUTH_OPTION_ALIASES.get(name, name)):
        value = env.get(f"K8S_AUTH_{spelling.upper()}")
        if value:
            return value
    return None


def _is_unknown_auth_variable(key: str) -> bool:
    """Return whether ``key`` is a K8S_AUTH_* variable that ``k8s/auth.py`` cannot read itself.

    The caller either passes such a variable to the CLI as a flag, or rejects it.
    """
    known = {f"K8S_AUTH_{name.upper()}" for pair in auth.AUTH_OPTION_ALIASES.items() for name in pair}
    return key.startswith("K8S_AUTH_") and key not in known
