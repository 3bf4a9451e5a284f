# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The only door to openshift-client, and through it to ``oc`` or ``kubectl``. A secret is handed over in a
file, never on a command line.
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
    """How the program reaches the cluster; no kubeconfig means that it finds its own."""

    kubeconfig: str | None
    flags: list[str]


class CliClient:
    """Questions to one namespace; safe to use from several threads."""

    def __init__(self, program: str, access: ConnectionFlags, namespace: str, seconds: float) -> None:
        """:param seconds: how long one question may take."""
        self._binary_path = program
        self._connection_flags = access
        self._namespace = namespace
        self._timeout_seconds = seconds

    def get_objects(self, *what: str) -> list[Object]:
        """Objects, by ``resource`` or by ``resource/name``, any number; none for what is missing."""
        said = self.run_command("get", "-o=json", "--ignore-not-found", *what)
        found = parse_json_object(said) if said.strip() else {"items": []}
        items: list[Object] = found.get("items", [found])
        return items

    def run_command(self, verb: str, *words: str) -> str:
        """What the program prints.

        :raises Unreachable: it failed; the message is its own.
        """
        with (
            oc.client_path(self._binary_path),
            oc.api_server(kubeconfig_path=self._connection_flags.kubeconfig),
            oc.project(self._namespace),
            oc.timeout(self._timeout_seconds),
        ):
            try:
                done = oc.invoke(verb, [*words, *self._connection_flags.flags], auto_raise=False)
            except OSError as exc:
                raise Unreachable(f"could not run {self._binary_path}: {exc}") from exc

        if done.get_timeout():
            raise Unreachable(f"{verb} {words[-1]} took more than {self._timeout_seconds:.0f} s")
        if done.status():
            said = done.err().strip() or f"exit code {done.status()}"
            raise Unreachable(said.splitlines()[-1])
        return str(done.out())


def find_cli_binary(wanted: str | None) -> str:
    """The program's path: the one that is wanted, else ``oc``, else ``kubectl``.

    :raises MissingLibrary: there is none, or openshift-client is missing.
    """
    if OPENSHIFT_CLIENT_IMPORT_ERROR:
        raise compat.build_missing_library_error("cannot collect evidence", OPENSHIFT_CLIENT_IMPORT_ERROR)

    names = [wanted] if wanted else ["oc", "kubectl"]
    found = next((path for path in map(shutil.which, names) if path), None)
    if found is None:
        raise MissingLibrary(
            f"cannot find {' or '.join(names)}",
            "install oc, or kubectl, where this task runs; or name its path: ``client``"
            " (``pc_evidence_client``)",
        )
    return found


@contextlib.contextmanager
def prepare_connection_flags(options: ReadOnlyDict, env: ReadOnlyDict) -> t.Iterator[ConnectionFlags]:
    """What kubernetes.core's options and environment mean for the program; a file made for it lasts as long
    as the block.

    :raises BadInput: they say what no file can.
    """
    names = [*auth.AUTH_OPTION_ALIASES, *UNSUPPORTED_AUTH_OPTIONS, "impersonate_user", "impersonate_groups"]
    given = {name: value for name in names if (value := _get_auth_option(options, env, name))}
    plain = {
        key: value
        for key, value in env.items()
        if not key.lower().endswith("_proxy") and not _is_unknown_auth_variable(key)
    }
    settings = auth.read_simple_settings(
        {name: options.get(name) for name in auth.AUTH_OPTION_ALIASES}, plain
    )

    for name in given:
        unread = (
            settings is None and name in auth.AUTH_OPTION_ALIASES and name not in ("kubeconfig", "context")
        )
        if unread or name in UNSUPPORTED_AUTH_OPTIONS:
            raise BadInput(
                name, "(set)", "cannot be handed to the program that collects", "say it in a kubeconfig"
            )

    flags = _build_impersonation_flags(given)
    if settings is None and "context" in given:
        flags.append(f"--context={given['context']}")
    config = given.get("kubeconfig") if settings is None else build_kubeconfig(settings)
    if not isinstance(config, dict):
        yield ConnectionFlags(os.path.expanduser(config) if config else None, flags)
        return

    with tempfile.TemporaryDirectory(prefix="pc-evidence-") as folder:
        path = os.path.join(folder, "kubeconfig")
        with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="utf-8") as file:
            json.dump(config, file)
        yield ConnectionFlags(path, flags)


def _build_impersonation_flags(given: ReadOnlyDict) -> list[str]:
    user = given.get("impersonate_user")
    groups = given.get("impersonate_groups") or []
    if isinstance(groups, str):
        groups = groups.split(",")
    found = [f"--as={user}"] if user else []
    return [*found, *(f"--as-group={group}" for group in groups)]


def build_kubeconfig(found: auth.ConnectionSettings) -> Object:
    """A plain connection as a kubeconfig."""
    cluster: Object = {"server": found.host}
    if found.tls_server_name:
        cluster["tls-server-name"] = found.tls_server_name
    cluster |= (
        _build_pem_field("certificate-authority", found.ca)
        if found.verify
        else {"insecure-skip-tls-verify": True}
    )

    user: Object = {"token": found.token} if found.token else {}
    user |= _build_pem_field("client-certificate", found.cert) | _build_pem_field("client-key", found.key)

    return {
        "apiVersion": "v1",
        "kind": "Config",
        "clusters": [{"name": "it", "cluster": cluster}],
        "users": [{"name": "me", "user": user}],
        "contexts": [{"name": "here", "context": {"cluster": "it", "user": "me"}}],
        "current-context": "here",
    }


def _build_pem_field(name: str, value: str | bytes | None) -> Object:
    """A certificate or key: its content, or the path of its file."""
    if value is None:
        return {}
    if isinstance(value, bytes):
        return {f"{name}-data": base64.b64encode(value).decode()}
    return {name: os.path.abspath(value)}


def find_connection_secrets(options: ReadOnlyDict, env: ReadOnlyDict) -> set[str]:
    """The connection's own secrets."""
    found = auth.find_kubeconfig_secrets(options.get("kubeconfig"))
    for name in ("api_key", "password"):
        value = _get_auth_option(options, env, name)
        if value:
            found.add(str(value))

    direct = {name: value for name, value in env.items() if not name.lower().endswith("_proxy")}
    settings = auth.read_simple_settings(
        {name: options.get(name) for name in auth.AUTH_OPTION_ALIASES}, direct
    )
    if settings and settings.token:
        found.add(settings.token)
    return found


def _get_auth_option(options: ReadOnlyDict, env: ReadOnlyDict, name: str) -> t.Any:
    if options.get(name) is not None:
        return options[name]
    for each in (name, auth.AUTH_OPTION_ALIASES.get(name, name)):
        value = env.get(f"K8S_AUTH_{each.upper()}")
        if value:
            return value
    return None


def _is_unknown_auth_variable(key: str) -> bool:
    """An option in the environment that a plain connection knows nothing of; what it means is handed over by
    other means, or refused.
    """
    known = {f"K8S_AUTH_{name.upper()}" for pair in auth.AUTH_OPTION_ALIASES.items() for name in pair}
    return key.startswith("K8S_AUTH_") and key not in known
