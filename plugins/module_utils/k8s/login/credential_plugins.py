# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Logs in with a kubeconfig's ``exec`` plugin or ``auth-provider``.

The Kubernetes client runs the plugin, but without a timeout, and only logs the plugin's error.
"""

from __future__ import annotations

import logging
import os
import shutil
import threading
from collections.abc import Mapping
from concurrent.futures import Future, wait

from ...base.aliases import Object
from ...base.errors import Unauthorized, end_sentence
from ...base.redact import format_safe_excerpt
from ..http.rest import LOG_IN_AGAIN_HINT
from . import core_client, credentials
from .core_client import Login
from .kubeconfig import Context

CREDENTIAL_PLUGIN_TIMEOUT_SECONDS = 60.0  # a plugin that calls a cloud API takes a few seconds
PLUGIN_KEYS = ("exec", "auth-provider")  # fields of a kubeconfig user that obtain credentials on demand


def build_plugin_fields(context: Context) -> Object:
    """Return the plugin's fields of the context's user. A relative command is made absolute."""
    fields = {key: dict(context.user.fields[key]) for key in PLUGIN_KEYS if context.user.fields.get(key)}
    command = str(fields.get("exec", {}).get("command") or "")
    if os.sep in command:
        fields["exec"]["command"] = os.path.abspath(os.path.join(context.user.document.folder, command))
    return fields


def describe_missing_command(context: Context) -> str:
    """Return a message if the plugin's command is not installed, and otherwise an empty string."""
    fields = build_plugin_fields(context)
    plugin = fields.get("exec", {})
    command = str(plugin.get("command") or "")
    variables = [item for item in plugin.get("env") or () if isinstance(item, Mapping)]
    path = next((item.get("value") for item in variables if item.get("name") == "PATH"), None)
    if not command or "auth-provider" in fields or shutil.which(command, path=path):
        return ""
    return (
        f"Kubeconfig {context.user.document.label} uses the credential plugin {command}, which cannot be"
        f" found. Install {command}, or add its directory to PATH."
    )


class _ErrorHandler(logging.Handler):
    """A log handler that keeps the last error of one thread. Other threads run other plugins."""

    def __init__(self, thread: threading.Thread) -> None:
        super().__init__(logging.ERROR)
        self._thread = thread
        self.last_message = ""

    def emit(self, record: logging.LogRecord) -> None:
        """Remember the error's message."""
        if record.thread == self._thread.ident:
            self.last_message = record.getMessage()


def log_in(
    options: Object, cluster: Object, user: Object, context: Context, persist: bool
) -> tuple[Login, str]:
    """Log in with the context's plugin. Return the login, and the plugin's error if it gave no credentials.

    :param persist: save an auth-provider's refreshed token in the kubeconfig.
    :raises Unauthorized: the plugin timed out. It keeps running, because only the Kubernetes client knows its
        process.
    """
    user = user | build_plugin_fields(context)
    if persist and "auth-provider" in user and context.paths:
        options = options | {"kubeconfig": context.paths, "context": context.name, "persist_config": True}
    core_client.import_client()  # the plugin's timeout does not include the import
    outcome: Future[Login] = Future()

    def log_in_and_store_outcome() -> None:
        try:
            outcome.set_result(core_client.log_in(options, cluster, user, context.cluster.document.path))
        except Exception as exc:
            outcome.set_exception(exc)

    thread = threading.Thread(target=log_in_and_store_outcome, name="login", daemon=True)
    handler = _ErrorHandler(thread)
    logging.getLogger().addHandler(handler)
    thread.start()
    wait([outcome], CREDENTIAL_PLUGIN_TIMEOUT_SECONDS)
    logging.getLogger().removeHandler(handler)
    if not outcome.done():
        raise Unauthorized(
            "The kubeconfig's credential plugin did not finish within"
            f" {CREDENTIAL_PLUGIN_TIMEOUT_SECONDS:.0f} s. It may be waiting for interactive input.",
            "Log in manually first, by running the credential plugin yourself."
            " ``kubectl config view --minify`` shows the plugin's command.",
        )
    login = outcome.result()
    excerpt = format_safe_excerpt(credentials.hide_secrets(handler.last_message.removeprefix("exec: ")))
    if login.token or login.cert or not excerpt:
        return login, ""
    problem = end_sentence(f"The kubeconfig's credential plugin failed: {excerpt}")
    return login, f"{problem} {LOG_IN_AGAIN_HINT}"
