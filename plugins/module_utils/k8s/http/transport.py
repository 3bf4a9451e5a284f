# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends every request to the API server: counts it, retries it where that helps, and enforces a deadline."""

from __future__ import annotations

import contextlib
import os
import random
import threading
import time
import typing as t
import zlib
from collections.abc import Callable, Mapping

from ...base.errors import PcError, Unauthorized
from ..login import auth, credential_expiry, credentials
from . import rest
from .connections import Connection, open_connection
from .rest import HttpResponse

with contextlib.suppress(ImportError):  # opening a connection reports the missing library
    import urllib3


# Requests beyond the limit wait for a free connection, because a TLS handshake takes longer than a fast
# response. They wait only briefly, so that a hanging member does not delay requests to the others.
MAX_CONCURRENT_REQUESTS, REQUEST_SLOT_WAIT_SECONDS = 4, 0.1
REAUTHENTICATION_INTERVAL_SECONDS = 5.0  # minimum time between attempts to renew the credentials
SHORT_ATTEMPT_SECONDS = 1.0  # a request that had less time may have timed out on a healthy server
STREAM_CHUNK_BYTES = 1 << 16  # chunk size for streamed responses
# How long, and at what interval, to retry a request that was allowed earlier and is now denied. An API server
# that has just started does not know all users and permissions yet.
ACCESS_DENIED_RETRY_SECONDS, ACCESS_DENIED_PAUSE_SECONDS = 10.0, 0.5


class ConnectionLost(Exception):
    """A request got no response: the connection failed, was closed, or timed out.

    ``never_sent`` means that the request was not sent. ``is_certificate_error`` means that the TLS handshake
    failed on a certificate: the server did not see the request, and a newer certificate may be available.
    """

    def __init__(self, message: str, never_sent: bool = False, is_certificate_error: bool = False) -> None:
        super().__init__(message)
        self.never_sent = never_sent
        self.is_certificate_error = is_certificate_error


class UpgradedResponse(HttpResponse):
    """The answer to a request for a protocol upgrade. The caller must close ``stream``, its connection."""

    stream: t.Any  # urllib3's response


class Transport:
    """A thread-safe sender of HTTP requests to one API server."""

    def __init__(self, options: Mapping[str, t.Any], request_timeout: float) -> None:
        """Open the connection.

        :param options: kubernetes.core's connection options.
        :param request_timeout: timeout in seconds for one request, including its retries.
        :raises Unreachable: the options contain no usable connection settings.
        :raises MissingLibrary: the settings need a library that is not installed.
        """
        self.request_timeout = request_timeout
        self.request_count = 0
        self._options = options
        self._request_count_lock = threading.Lock()
        self._request_slots = threading.Semaphore(MAX_CONCURRENT_REQUESTS)
        self._reauthentication_lock = threading.Lock()
        self._last_reauthentication_at = float("-inf")
        self._previously_allowed_requests: set[tuple[str, str]] = set()  # (method, path)
        self._connection = open_connection(options)
        self._authentication_error = self._connection.settings.missing_credentials
        self.host = self._connection.settings.host

    def close(self) -> None:
        """Close the idle connections. A later request opens a new connection."""
        self._connection.pool.clear()

    def diagnose_rejected_credentials(self) -> str:
        """Return the likely reason why the API server rejected the credentials, and what to do about it."""
        if self._authentication_error:
            return self._authentication_error
        cause = self._describe_expired_credentials() or rest.CREDENTIALS_REJECTED_MESSAGE
        return (
            f"{cause} {auth.format_rejected_token_hint(self._options, os.environ) or rest.LOG_IN_AGAIN_HINT}"
        )

    def _describe_expired_credentials(self) -> str:
        return credential_expiry.describe_expired_credentials(
            self._connection.client_cert, self._connection.settings.token, time.time()
        )

    def describe_expiring_credentials(self) -> str:
        """Return a warning about credentials that expire soon.

        Return an empty string if no credential expires soon, or if the credentials are renewed automatically.
        """
        connection = self._connection
        return (
            ""
            if connection.settings.is_auto_renewed
            else credential_expiry.describe_expiring_credentials(
                connection.client_cert, connection.settings.token, time.time()
            )
        )

    def read_credential_expiry(self) -> int | None:
        """Return the Unix time at which the credentials expire; None if unknown or renewed automatically."""
        connection = self._connection
        if connection.settings.is_auto_renewed:
            return None
        return credential_expiry.read_first_expiry(connection.client_cert, connection.settings.token)

    def _try_reauthenticate(self, rejected: Connection) -> bool:
        """Reload the credentials from their source. Return True if new credentials are available for a retry.

        :param rejected: the connection whose credentials were rejected.
        """
        with self._reauthentication_lock:
            if self._connection is not rejected:  # another thread has already renewed the credentials
                return True
            if time.monotonic() - self._last_reauthentication_at < REAUTHENTICATION_INTERVAL_SECONDS:
                return False
            self._last_reauthentication_at = time.monotonic()
            try:
                renewed = open_connection(self._options)
            except PcError as exc:
                self._authentication_error = exc.full_message
                if isinstance(exc, Unauthorized):  # the credential plugin timed out, so do not run it again
                    self._last_reauthentication_at = float("inf")
                return False
            self._authentication_error = renewed.settings.missing_credentials
            # Ignore credentials that are missing or only partly written. Also ignore a kubeconfig that now
            # points to a different cluster.
            has_no_credentials = not (renewed.settings.token or renewed.client_cert)
            if (
                has_no_credentials
                or renewed.settings.missing_credentials
                or renewed.credential_identity == rejected.credential_identity
                or renewed.settings.host != rejected.settings.host
            ):
                return False
            self._connection = renewed
            return True

    def send_with_retries(
        self,
        method: str,
        path: str,
        data: bytes | None,
        headers: Mapping[str, str],
        is_idempotent: bool,
        is_proxied: bool = False,
        max_bytes: int = 1 << 26,
        timeout_seconds: float | None = None,
    ) -> HttpResponse:
        """Send a request, retry it when that may help, and return the last response.

        :param is_idempotent: sending the request twice is harmless.
        :param is_proxied: the request is proxied to a member. A response from the member itself is final.
        :param timeout_seconds: overrides the request timeout.
        :raises ConnectionLost: the last attempt got no response.
        """
        start = time.monotonic()
        deadline = start + (timeout_seconds or self.request_timeout)
        request_key = method, path.partition("?")[0]
        attempt = 0
        failure: ConnectionLost | None = None
        denial: HttpResponse | None = None
        while True:
            attempt += 1
            previous_failure, failure = failure, None
            previous_denial, denial = denial, None
            retry_after_seconds = 0.0
            remaining_seconds = max(0.01, deadline - time.monotonic())
            try:
                response = self.send_once(
                    method, path, data, headers, remaining_seconds, max_bytes, is_idempotent=is_idempotent
                )
                max_attempts = rest.get_max_attempts(response, is_idempotent, is_proxied)
                retry_after_seconds = rest.choose_retry_delay_seconds(response, deadline - time.monotonic())
                # Never retry a write after its deadline: another run may own the Lease by then.
                denial_deadline = (
                    start + ACCESS_DENIED_RETRY_SECONDS
                    if is_idempotent and not is_proxied
                    else min(deadline, start + ACCESS_DENIED_RETRY_SECONDS)
                )
                if self._wait_if_denial_is_transient(request_key, response, denial_deadline):
                    deadline, attempt, denial = max(deadline, denial_deadline), 0, response
                    continue
            except ConnectionLost as exc:
                # An attempt that the deadline cut short must not hide why the one before it failed.
                is_cut_short = time.monotonic() >= deadline and remaining_seconds < SHORT_ATTEMPT_SECONDS
                if previous_denial and is_cut_short and is_idempotent:  # a write may have been applied
                    self._previously_allowed_requests.discard(request_key)
                    return previous_denial
                failure = previous_failure if previous_failure and is_cut_short else exc
                max_attempts = rest.MAX_ATTEMPTS if is_idempotent or exc.never_sent else 1
            if attempt < max_attempts and _sleep_before_retry(attempt, deadline, retry_after_seconds):
                continue
            if failure:
                raise failure
            return response

    def send_until_admitted(
        self,
        method: str,
        path: str,
        data: bytes | None,
        headers: Mapping[str, str],
        timeout_seconds: float,
        max_bytes: int,
        sink: Callable[[bytes], None] | None,
    ) -> HttpResponse:
        """Send a read like ``send_once``, but repeat it while the API server throttles it with HTTP 429."""
        deadline = time.monotonic() + timeout_seconds
        attempt = 0
        while True:
            attempt += 1
            remaining_seconds = max(0.01, deadline - time.monotonic())
            response = self.send_once(
                method, path, data, headers, remaining_seconds, max_bytes, sink, is_idempotent=True
            )
            if not rest.is_throttled(response) or attempt == rest.MAX_ATTEMPTS:
                return response
            delay_seconds = rest.choose_retry_delay_seconds(response, deadline - time.monotonic())
            if not _sleep_before_retry(attempt, deadline, delay_seconds):
                return response

    def _wait_if_denial_is_transient(
        self, request_key: tuple[str, str], response: HttpResponse, deadline: float
    ) -> bool:
        """Return True, after a short sleep, if the caller should retry a request that was denied.

        A retry is worthwhile only if the same request was allowed earlier. An API server briefly denies all
        requests after it starts, or while it cannot verify tokens. A request with expired credentials is
        never retried.
        """
        if not rest.is_access_denied(response, request_key[1]):
            self._previously_allowed_requests.add(request_key)
            return False
        if request_key not in self._previously_allowed_requests:
            return False

        has_expired = (
            response.status == 401
            and not self._connection.settings.is_auto_renewed
            and self._describe_expired_credentials()
        )
        if has_expired or time.monotonic() + ACCESS_DENIED_PAUSE_SECONDS >= deadline:
            self._previously_allowed_requests.discard(request_key)
            return False
        time.sleep(ACCESS_DENIED_PAUSE_SECONDS)
        return True

    def send_once(
        self,
        method: str,
        path: str,
        data: bytes | None,
        headers: Mapping[str, str],
        timeout_seconds: float,
        max_bytes: int,
        sink: Callable[[bytes], None] | None = None,
        is_idempotent: bool = False,
    ) -> HttpResponse:
        """Send a request once and read at most ``max_bytes`` of the response.

        A request whose credentials were rejected had no effect. It is sent a second time if new credentials
        are available.

        :param sink: receives the body of a successful response in chunks. The returned body is then empty.
        :param is_idempotent: the request changes nothing, so it may arrive late. This is assumed for every
            GET.
        :raises ConnectionLost: there was no response.
        """
        connection = self._connection
        deadline = time.monotonic() + timeout_seconds
        try:
            response = self._send_on_connection(
                connection, method, path, data, headers, timeout_seconds, max_bytes, sink
            )
        except ConnectionLost as exc:
            if not exc.is_certificate_error or not self._try_reauthenticate(connection):
                raise
        else:
            if not rest.is_authentication_failure(response, path) or not self._try_reauthenticate(connection):
                return response
        # A credential plugin may use up the timeout. A read gets the full timeout again, but a write gets
        # only the time that is left.
        if not is_idempotent and method != "GET":
            timeout_seconds = deadline - time.monotonic()
            if timeout_seconds <= 0:
                raise ConnectionLost(rest.SLOW_REAUTHENTICATION_MESSAGE, never_sent=True)
        return self._send_on_connection(
            self._connection, method, path, data, headers, timeout_seconds, max_bytes, sink
        )

    def _send_on_connection(
        self,
        connection: Connection,
        method: str,
        path: str,
        data: bytes | None,
        headers: Mapping[str, str],
        timeout_seconds: float,
        max_bytes: int,
        sink: Callable[[bytes], None] | None,
    ) -> HttpResponse:
        with self._request_count_lock:
            self.request_count += 1
        deadline = time.monotonic() + timeout_seconds
        has_slot = self._request_slots.acquire(timeout=min(REQUEST_SLOT_WAIT_SECONDS, timeout_seconds))
        try:
            response = connection.pool.request(
                method,
                self.host + path,
                body=data,
                headers=connection.build_headers(headers),
                timeout=urllib3.Timeout(connect=min(3.0, timeout_seconds), total=timeout_seconds),
                retries=False,
                redirect=False,
                preload_content=False,
            )
            if response.status == 101 and "Upgrade" in headers:
                upgraded = UpgradedResponse(response.status, response.headers, b"")
                upgraded.stream = response
                return upgraded
            body = _read_body(response, max_bytes, deadline, sink if response.status == 200 else None)
            if "Accept-Encoding" in headers and response.headers.get("Content-Encoding") == "gzip":
                body = _decompress(body, max_bytes)
            if response.status >= 300:  # a gateway's error page may quote the request's headers
                text = credentials.hide_secrets(body.decode(errors="surrogateescape"))
                body = text.encode(errors="surrogateescape")
            return HttpResponse(response.status, response.headers, body)
        except urllib3.exceptions.HTTPError as exc:
            message = credentials.hide_secrets(rest.format_urllib3_error(exc))
            never_sent = isinstance(exc, urllib3.exceptions.NewConnectionError)
            is_certificate_error = isinstance(exc, urllib3.exceptions.SSLError) and rest.is_certificate_error(
                message
            )
            raise ConnectionLost(message, never_sent, is_certificate_error) from exc
        finally:
            if has_slot:
                self._request_slots.release()


def _sleep_before_retry(attempt: int, deadline: float, retry_after_seconds: float = 0.0) -> bool:
    """Sleep before the next attempt. Return False if the deadline leaves no time for that attempt.

    :param retry_after_seconds: the delay that the server requested.
    """
    now = time.monotonic()
    backoff_seconds = min(0.2, 0.02 * 2**attempt) * random.uniform(0.5, 1.0)
    pause_seconds = max(backoff_seconds, retry_after_seconds)
    if now + pause_seconds >= deadline:
        return False
    time.sleep(pause_seconds)
    return time.monotonic() < deadline


def _decompress(body: bytes, max_bytes: int) -> bytes:
    """Return at most ``max_bytes`` of the content of a gzip body."""
    if len(body) >= max_bytes:  # the body was cut off, and the caller must see that it was too large
        return body
    try:
        return zlib.decompressobj(wbits=zlib.MAX_WBITS | 16).decompress(body, max_bytes)
    except zlib.error as exc:
        raise urllib3.exceptions.DecodeError(f"The compressed response is damaged: {exc}") from exc


def _read_body(
    response: urllib3.BaseHTTPResponse,
    max_bytes: int,
    deadline: float,
    sink: Callable[[bytes], None] | None,
) -> bytes:
    """Read at most ``max_bytes`` of the body, and fail at ``deadline`` even if data is still arriving.

    The result is empty if a ``sink`` receives the data. The body is not decompressed here, because one
    compressed megabyte can expand to a gigabyte.
    """
    read = getattr(
        response, "read1", response.read
    )  # older urllib3 lacks read1 and waits for the full amount
    body = bytearray()
    bytes_read = 0
    try:
        while bytes_read < max_bytes:
            if sock := getattr(response.connection, "sock", None):
                sock.settimeout(max(0.01, deadline - time.monotonic()))
            chunk = read(
                min(max_bytes - bytes_read, STREAM_CHUNK_BYTES) if sink else max_bytes - bytes_read,
                decode_content=False,
            )
            bytes_read += len(chunk)
            if sink:
                sink(chunk)
            else:
                body += chunk
            if not chunk:
                response.release_conn()
                return bytes(body)
            if time.monotonic() > deadline:
                raise urllib3.exceptions.TimeoutError("Read timed out: the response is arriving too slowly")
    except BaseException:
        response.close()
        raise
    response.close()  # unread data may remain, so this connection cannot be reused
    return bytes(body)
