# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers for PEM certificates and keys, and for running kubeconfig credential plugins."""

from __future__ import annotations

import contextlib
import logging
import tempfile
import threading
import typing as t

from ..errors import Unauthorized, end_sentence
from ..redact import format_safe_excerpt

T = t.TypeVar("T")
CREDENTIAL_PLUGIN_TIMEOUT_SECONDS = 60.0  # a plugin that calls a cloud API takes a few seconds


def read_pem(pem: str | bytes | None) -> bytes:
    """Return PEM content, given either a path (str) or the content itself (bytes); empty for None."""
    if not isinstance(pem, str):
        return pem or b""
    with open(pem, "rb") as file:
        return file.read()


@contextlib.contextmanager
def provide_pem_file(pem: str | bytes) -> t.Iterator[str]:
    """Yield a path to the PEM data. Content given as bytes is written to a temporary file."""
    if not isinstance(pem, bytes):
        yield pem
        return
    with tempfile.NamedTemporaryFile() as file:  # readable by this user only
        file.write(pem)
        file.flush()
        yield file.name


class CredentialErrorHandler(logging.Handler):
    """A log handler that captures the error of a credential plugin.

    When a plugin fails, the Kubernetes client only logs the error and continues without credentials.
    """

    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self._last_message = ""

    def emit(self, record: logging.LogRecord) -> None:
        """Remember the most recent error message."""
        self._last_message = record.getMessage()

    @property
    def error_message(self) -> str:
        """Return the plugin's error as a sentence, or an empty string if no error was logged."""
        excerpt = format_safe_excerpt(self._last_message.removeprefix("exec: "))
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
