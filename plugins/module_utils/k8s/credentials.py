# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificates and keys as files and as text, and what a program that logs in has said."""

from __future__ import annotations

import contextlib
import logging
import tempfile
import threading
import typing as t

from ..errors import Unauthorized
from ..redact import format_safe_excerpt

T = t.TypeVar("T")
CREDENTIAL_PLUGIN_TIMEOUT_SECONDS = 60.0  # for a program that logs in; one that asks the cloud takes a few


def read_pem(pem: str | bytes | None) -> bytes:
    """What is in it: a path, or the text itself."""
    if not isinstance(pem, str):
        return pem or b""
    with open(pem, "rb") as file:
        return file.read()


@contextlib.contextmanager
def pem_as_file(pem: str | bytes) -> t.Iterator[str]:
    """The path of it, for a moment where it is a text."""
    if not isinstance(pem, bytes):
        yield pem
        return
    with tempfile.NamedTemporaryFile() as file:  # readable by this user only
        file.write(pem)
        file.flush()
        yield file.name


class CredentialErrorHandler(logging.Handler):
    """Why the program that is to log in has given nothing: the Kubernetes client goes on without a login, and
    only logs it.
    """

    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self._last_message = ""

    def emit(self, record: logging.LogRecord) -> None:
        """Keep the last."""
        self._last_message = record.getMessage()

    @property
    def error_message(self) -> str:
        """In a sentence; empty where nothing was said."""
        words = format_safe_excerpt(self._last_message.removeprefix("exec: "))
        return f"the program that logs in has failed: {words}" if words else ""


@contextlib.contextmanager
def capture_credential_errors() -> t.Iterator[CredentialErrorHandler]:
    """Listen to the client while this lasts."""
    heard = CredentialErrorHandler()
    logging.getLogger().addHandler(heard)
    try:
        yield heard
    finally:
        logging.getLogger().removeHandler(heard)


def authenticate_with_timeout(login: t.Callable[[], T], seconds: float) -> T:
    """What it returns. A program that logs in may wait for a person, who sees nothing of it here.

    :raises Unauthorized: it has not ended in time. It is left behind: nobody but the client knows it.
    """
    found: list[T] = []
    failed: list[Exception] = []

    def run() -> None:
        try:
            found.append(login())
        except Exception as exc:
            failed.append(exc)

    waits = threading.Thread(target=run, name="login", daemon=True)
    waits.start()
    waits.join(seconds)
    if failed:
        raise failed[0]
    if not found:
        text = f"the program that logs in has not ended after {seconds:.0f} s: it may wait for a person"
        raise Unauthorized(text, "log in by hand first: ``kubectl config view --minify`` shows the program")
    return found[0]
