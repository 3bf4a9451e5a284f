# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Obtain credentials from a kubeconfig's ``exec`` plugin or ``auth-provider``.

This is the only file that imports the Kubernetes client, which runs the plugin.
"""

from __future__ import annotations

import contextlib
import logging
import os
import shutil
import threading
import typing as t

from ... import compat
from ...aliases import Object
from ...errors import Unauthorized, end_sentence
from ...redact import format_safe_excerpt
from ..http.rest import LOG_IN_AGAIN_HINT
from . import auth, credentials
from .kubeconfig import Context

T = t.TypeVar("T")
CREDENTIAL_PLUGIN_TIMEOUT_SECONDS = 60.0  # a plugin that calls a cloud API takes a few seconds
# The Kubernetes client's modules import each other, so concurrent imports in ``fleet`` can deadlock.
_IMPORT_LOCK = threading.Lock()


def build_plugin_fields(context: Context) -> Object:
    """Return the plugin's fields of the context's user. A relative command is made absolute."""
    fields = {key: dict(context.user.fields[key]) for key in auth.PLUGIN_KEYS if context.user.fields.get(key)}
    command = str(fields.get("exec", {}).get("command") or "")
    if os.sep in command:
        fields["exec"]["command"] = os.path.abspath(os.path.join(context.user.document.folder, command))
    return fields


def add_plugin_credentials(
    settings: auth.ConnectionSettings, context: Context, persist: bool
) -> auth.ConnectionSettings:
    """Run the context's credential plugin, and return the settings with its token or client certificate.

    If the plugin fails, the settings have no credentials, and ``missing_credentials`` says why.

    :param persist: save an auth-provider's refreshed token in the kubeconfig.
    :raises MissingLibrary: the Kubernetes client is not installed.
    :raises Unauthorized: the plugin timed out.
    """
    user = build_plugin_fields(context)
    command = str(user.get("exec", {}).get("command") or "")
    if command and "auth-provider" not in user and not _is_command_installed(command, user["exec"]):
        return settings._replace(
            missing_credentials=f"Kubeconfig {context.user.document.label} uses the credential plugin"
            f" {command}, which cannot be found. Install {command}, or add its directory to PATH."
        )

    try:  # imported late: these imports take longer than observing a cluster
        with _IMPORT_LOCK:
            from kubernetes.client import Configuration
            from kubernetes.config.kube_config import ConfigNode, load_kube_config, load_kube_config_from_dict
    except ImportError as exc:
        raise compat.build_missing_library_error(
            "Cannot run the kubeconfig's credential plugin", exc
        ) from exc

    # The client runs a plugin in the directory of the file that a ConfigNode names.
    cluster = {"name": "cluster", "cluster": {"server": settings.host, **context.cluster.fields}}
    config = {
        "current-context": "context",
        "contexts": [{"name": "context", "context": {"cluster": "cluster", "user": "user"}}],
        "clusters": [ConfigNode("cluster", cluster, context.cluster.document.path or None)],
        "users": [{"name": "user", "user": user}],
    }
    # The client's default configuration is global, so concurrent logins could swap their credentials in it.
    loaded = Configuration()

    def run_plugin() -> None:
        errors.thread_id = threading.get_ident()
        if persist and "auth-provider" in user and context.paths:
            load_kube_config(context.paths, context.name, client_configuration=loaded, persist_config=True)
        else:
            load_kube_config_from_dict(config, client_configuration=loaded, persist_config=False)

    with capture_credential_errors() as errors:
        authenticate_with_timeout(run_plugin, CREDENTIAL_PLUGIN_TIMEOUT_SECONDS)

    header = str(next(iter(loaded.api_key.values()), ""))
    token = auth.clean_token(header.removeprefix("Bearer "), "the kubeconfig's credential plugin")
    if loaded.cert_file:
        cert, key = credentials.read_pem(loaded.cert_file), credentials.read_pem(loaded.key_file)
        return settings._replace(token=token, cert=cert, key=key)
    if not token and errors.error_message:
        return settings._replace(missing_credentials=f"{errors.error_message} {LOG_IN_AGAIN_HINT}")
    return settings._replace(token=token)


def _is_command_installed(command: str, plugin: Object) -> bool:
    """Return whether the command exists, in the PATH that the plugin's own ``env`` sets if there is one."""
    path = next((item.get("value") for item in plugin.get("env") or () if item.get("name") == "PATH"), None)
    return shutil.which(command, path=path) is not None


class CredentialErrorHandler(logging.Handler):
    """A log handler that captures the error of a credential plugin.

    When a plugin fails, the Kubernetes client only logs the error and continues without credentials.
    """

    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self._last_message = ""
        self.thread_id: int | None = None  # the thread that runs the plugin; others run other plugins

    def emit(self, record: logging.LogRecord) -> None:
        """Remember the most recent error message."""
        if record.thread == self.thread_id:
            self._last_message = record.getMessage()

    @property
    def error_message(self) -> str:
        """Return the plugin's error as a sentence, or an empty string if no error was logged."""
        excerpt = format_safe_excerpt(credentials.hide_secrets(self._last_message.removeprefix("exec: ")))
        return end_sentence(f"The kubeconfig's credential plugin failed: {excerpt}") if excerpt else ""


@contextlib.contextmanager
def capture_credential_errors() -> t.Iterator[CredentialErrorHandler]:
    """Capture the errors that the Kubernetes client logs inside the ``with`` block."""
    handler = CredentialErrorHandler()
    logging.getLogger().addHandler(handler)
    try:
        yield handler
    finally:
        logging.getLogger().removeHandler(handler)


def authenticate_with_timeout(authenticate: t.Callable[[], T], timeout_seconds: float) -> T:
    """Call ``authenticate`` in a thread and return its result.

    A credential plugin may wait for interactive input, and the user cannot see its prompt here.

    :raises Unauthorized: the call timed out. The plugin keeps running, because only the Kubernetes client
        knows its process.
    """
    results: list[T] = []
    errors: list[Exception] = []

    def authenticate_in_thread() -> None:
        try:
            results.append(authenticate())
        except Exception as exc:
            errors.append(exc)

    thread = threading.Thread(target=authenticate_in_thread, name="login", daemon=True)
    thread.start()
    thread.join(timeout_seconds)
    if errors:
        raise errors[0]
    if not results:
        message = (
            f"The kubeconfig's credential plugin did not finish within {timeout_seconds:.0f} s."
            " It may be waiting for interactive input."
        )
        raise Unauthorized(
            message,
            "Log in manually first, by running the credential plugin yourself."
            " ``kubectl config view --minify`` shows the plugin's command.",
        )
    return results[0]
