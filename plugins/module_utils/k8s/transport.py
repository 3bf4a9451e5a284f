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

from ..errors import PcError, Unauthorized
from . import auth, credential_expiry, rest
from .connections import Connection, open_connection
from .rest import HttpResponse

with contextlib.suppress(ImportError):  # opening a connection reports the missing library
    import urllib3


# So many requests at once share as many connections. The next waits for one of these for so many seconds: a
# handshake costs more than a quick answer, and a hanging member must not hold up the others.
MAX_CONCURRENT_REQUESTS, REQUEST_SLOT_WAIT_SECONDS = 4, 0.1
REAUTHENTICATION_INTERVAL_SECONDS = (
    5.0  # seconds until a login that could not be made anew is tried once more
)
SHORT_ATTEMPT_SECONDS = 1.0  # a request that had less time may have timed out on a healthy server
STREAM_CHUNK_BYTES = 1 << 16  # bytes of an answer that somebody reads as it comes
# What was allowed before and is refused now is asked again for so many seconds: an API server that has just
# started does not know everybody yet.
ACCESS_DENIED_RETRY_SECONDS, ACCESS_DENIED_PAUSE_SECONDS = 10.0, 0.5


class ConnectionLost(Exception):
    """No answer: could not connect, was cut off, or took too long. ``refused``: the request was never
    sent. ``distrusted``: nor was it heard, for a certificate, of which there may be a newer one.
    """

    def __init__(self, words: str, never_sent: bool = False, is_certificate_error: bool = False) -> None:
        super().__init__(words)
        self.never_sent = never_sent
        self.is_certificate_error = is_certificate_error


class Transport:
    """Requests to one API server; safe to use from several threads."""

    def __init__(self, options: t.Mapping[str, t.Any], request_timeout: float) -> None:
        """:param options: kubernetes.core's connection options. :param deadline: seconds for one request with
            all its repetitions.
        :raises Unreachable: they say nothing that could be used. :raises MissingLibrary: only kubernetes.core
            could tell.
        """
        self.request_timeout = request_timeout
        self.request_count = 0
        self._options = options
        self._request_count_lock = threading.Lock()
        self._request_slots = threading.Semaphore(MAX_CONCURRENT_REQUESTS)
        self._reauthentication_lock = threading.Lock()
        self._last_reauthentication_at = float("-inf")
        self._previously_allowed_requests: set[tuple[str, str]] = (
            set()
        )  # method and path of what was not refused
        self._connection = open_connection(options)
        self._authentication_error = self._connection.credential_plugin_error
        self.host = self._connection.host

    def diagnose_rejected_credentials(self) -> str:
        """What is wrong with a login that is not taken, as far as it tells by itself, and what to do."""
        if problem := auth.diagnose_kubeconfig(self._options, os.environ):
            return ": ".join(problem)
        said = (
            self._authentication_error
            or self._describe_expired_credentials()
            or rest.CREDENTIALS_REJECTED_MESSAGE
        )
        return f"{said}: {auth.format_token_hint(self._options, os.environ) or rest.LOG_IN_AGAIN_HINT}"

    def _describe_expired_credentials(self) -> str:
        return credential_expiry.describe_expired(
            self._connection.client_cert, self._connection.bearer_token, time.time()
        )

    def describe_expiring_credentials(self) -> str:
        """Which part of the login ends within days, in words; nothing where another takes its place by
        itself.
        """
        way = self._connection
        return (
            ""
            if way.is_auto_renewed
            else credential_expiry.describe_expiring_soon(way.client_cert, way.bearer_token, time.time())
        )

    def _try_reauthenticate(self, before: Connection) -> bool:
        """Is there another login than ``before``, which was refused? Whoever gave that one is asked again."""
        with self._reauthentication_lock:
            if self._connection is not before:  # another request has seen to it
                return True
            if time.monotonic() - self._last_reauthentication_at < REAUTHENTICATION_INTERVAL_SECONDS:
                return False
            self._last_reauthentication_at = time.monotonic()
            try:
                fresh = open_connection(self._options)
            except PcError as exc:
                self._authentication_error = str(exc)
                if isinstance(exc, Unauthorized):  # nobody comes
                    self._last_reauthentication_at = float("inf")
                return False
            self._authentication_error = fresh.credential_plugin_error
            # A login that is half written, or was not given, is none. Of a kubeconfig that means another
            # cluster meanwhile, nothing is taken.
            nobody = not (fresh.bearer_token or fresh.client_cert)
            if (
                nobody
                or fresh.credential_plugin_error
                or fresh.credential_identity == before.credential_identity
                or fresh.host != before.host
            ):
                return False
            self._connection = fresh
            return True

    def send_with_retries(
        self,
        method: str,
        path: str,
        data: bytes | None,
        headers: t.Mapping[str, str],
        is_idempotent: bool,
        is_proxied: bool = False,
        max_bytes: int = 1 << 26,
        timeout_seconds: float | None = None,
    ) -> HttpResponse:
        """The last answer within ``seconds``, else the deadline; ``safe`` and ``member`` as ``rest.tries``
        has them.

        :raises ConnectionLost: there is none.
        """
        start = time.monotonic()
        end = start + (timeout_seconds or self.request_timeout)
        what = method, path.partition("?")[0]
        attempt = 0
        failure: ConnectionLost | None = None
        while True:
            attempt += 1
            earlier, failure = failure, None
            wish = 0.0
            left = max(0.01, end - time.monotonic())
            try:
                reply = self.send_once(
                    method, path, data, headers, left, max_bytes, is_idempotent=is_idempotent
                )
                tries = rest.get_max_attempts(reply, is_idempotent, is_proxied)
                wish = rest.read_retry_after_seconds(reply)
                # No write lands late: another may have the cluster by then.
                last = (
                    start + ACCESS_DENIED_RETRY_SECONDS
                    if is_idempotent and not is_proxied
                    else min(end, start + ACCESS_DENIED_RETRY_SECONDS)
                )
                if self._wait_if_denial_is_transient(what, reply, last):
                    end, attempt = max(end, last), 0
                    continue
            except ConnectionLost as exc:
                # An attempt that the deadline cut short must not hide why the one before it failed.
                is_cut_short = time.monotonic() >= end and left < SHORT_ATTEMPT_SECONDS
                failure = earlier if earlier and is_cut_short else exc
                tries = rest.MAX_ATTEMPTS if is_idempotent or exc.never_sent else 1
            if attempt < tries and _sleep_before_retry(attempt, end, wish):
                continue
            if failure:
                raise failure
            return reply

    def _wait_if_denial_is_transient(self, what: tuple[str, str], reply: HttpResponse, end: float) -> bool:
        """Wait, where somebody is refused what was allowed before. An API server that has just started, or
        cannot ask who a token is, refuses everybody for a moment. No login that has ended comes back.
        """
        if not rest.is_access_denied(reply, what[1]):
            self._previously_allowed_requests.add(what)
            return False
        if what not in self._previously_allowed_requests:
            return False

        ended = (
            reply.status == 401
            and not self._connection.is_auto_renewed
            and self._describe_expired_credentials()
        )
        if ended or time.monotonic() + ACCESS_DENIED_PAUSE_SECONDS >= end:
            self._previously_allowed_requests.discard(what)
            return False
        time.sleep(ACCESS_DENIED_PAUSE_SECONDS)
        return True

    def send_once(
        self,
        method: str,
        path: str,
        data: bytes | None,
        headers: t.Mapping[str, str],
        seconds: float,
        max_bytes: int,
        sink: t.Callable[[bytes], None] | None = None,
        is_idempotent: bool = False,
    ) -> HttpResponse:
        """One request, sent once; at most ``limit`` bytes of its answer. One that the API server refuses for
        its login has done nothing: it is sent again where there is another login.

        :param sink: gets the body of a good answer piece by piece, and nothing of it is kept.
        :param safe: it changes nothing, so that it may come late; as any GET.
        :raises ConnectionLost: no answer.
        """
        way = self._connection
        end = time.monotonic() + seconds
        try:
            reply = self._send_on_connection(way, method, path, data, headers, seconds, max_bytes, sink)
        except ConnectionLost as exc:
            if not exc.is_certificate_error or not self._try_reauthenticate(way):
                raise
        else:
            if not rest.is_authentication_failure(reply, path) or not self._try_reauthenticate(way):
                return reply
        # A program that logs in may take longer than a request may: a question has the whole time once more.
        if not is_idempotent and method != "GET":
            seconds = end - time.monotonic()
            if seconds <= 0:
                raise ConnectionLost(rest.SLOW_REAUTHENTICATION_MESSAGE, never_sent=True)
        return self._send_on_connection(
            self._connection, method, path, data, headers, seconds, max_bytes, sink
        )

    def _send_on_connection(
        self,
        way: Connection,
        method: str,
        path: str,
        data: bytes | None,
        headers: t.Mapping[str, str],
        seconds: float,
        limit: int,
        sink: t.Callable[[bytes], None] | None,
    ) -> HttpResponse:
        with self._request_count_lock:
            self.request_count += 1
        end = time.monotonic() + seconds
        mine = self._request_slots.acquire(timeout=min(REQUEST_SLOT_WAIT_SECONDS, seconds))
        try:
            reply = way.pool.request(
                method,
                self.host + path,
                body=data,
                headers={**way.headers, **headers},
                timeout=urllib3.Timeout(connect=min(3.0, seconds), total=seconds),
                retries=False,
                redirect=False,
                preload_content=False,
            )
            body = _read_body(reply, limit, end, sink if reply.status == 200 else None)
            return HttpResponse(reply.status, reply.headers, body)
        except urllib3.exceptions.HTTPError as exc:
            words = rest.format_urllib3_error(exc)
            never_sent = isinstance(exc, urllib3.exceptions.NewConnectionError)
            distrusted = isinstance(exc, urllib3.exceptions.SSLError) and rest.is_certificate_error(words)
            raise ConnectionLost(words, never_sent, distrusted) from exc
        finally:
            if mine:
                self._request_slots.release()


def _sleep_before_retry(attempt: int, end: float, wish: float = 0.0) -> bool:
    """Wait for the next attempt; False where no time is left for one, as it may turn out afterwards.

    :param wish: seconds that the server has asked for.
    """
    now = time.monotonic()
    usual = min(0.2, 0.02 * 2**attempt) * random.uniform(0.5, 1.0)
    pause = max(usual, min(wish, (end - now) / 2))  # a wish costs no attempt for which there is time
    if now + pause >= end:
        return False
    time.sleep(pause)
    return time.monotonic() < end


def _read_body(
    reply: urllib3.BaseHTTPResponse, limit: int, end: float, sink: t.Callable[[bytes], None] | None
) -> bytes:
    """At most ``limit`` bytes, and none after ``end``, however slowly they drip; empty where a ``sink`` has
    them.

    They are taken as they come: nobody is asked to compress, and a megabyte can stand for a thousand.
    """
    read = getattr(reply, "read1", reply.read)  # an older urllib3 reads on until it has all
    body = bytearray()
    taken = 0
    try:
        while taken < limit:
            if sock := getattr(reply.connection, "sock", None):
                sock.settimeout(max(0.01, end - time.monotonic()))
            more = read(
                min(limit - taken, STREAM_CHUNK_BYTES) if sink else limit - taken, decode_content=False
            )
            taken += len(more)
            if sink:
                sink(more)
            else:
                body += more
            if not more:
                reply.release_conn()
                return bytes(body)
            if time.monotonic() > end:
                raise urllib3.exceptions.TimeoutError("Read timed out: the answer drips")
    except BaseException:
        reply.close()
        raise
    reply.close()  # there may be more: this connection cannot be used again
    return bytes(body)
