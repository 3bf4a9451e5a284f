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
from . import auth, expiry, rest
from .connections import Connection, open_connection
from .rest import Reply

with contextlib.suppress(ImportError):  # opening a connection reports the missing library
    import urllib3


# So many requests at once share as many connections. The next waits for one of these for so many seconds: a
# handshake costs more than a quick answer, and a hanging member must not hold up the others.
EAGER, WAIT = 4, 0.1
AGAIN = 5.0  # seconds until a login that could not be made anew is tried once more
SHORT_ATTEMPT_SECONDS = 1.0  # a request that had less time may have timed out on a healthy server
PIECE = 1 << 16  # bytes of an answer that somebody reads as it comes
# What was allowed before and is refused now is asked again for so many seconds: an API server that has just
# started does not know everybody yet.
ALLOWED, ALLOWED_PAUSE = 10.0, 0.5


class ConnectionLost(Exception):
    """No answer: could not connect, was cut off, or took too long. ``refused``: the request was never
    sent. ``distrusted``: nor was it heard, for a certificate, of which there may be a newer one.
    """

    def __init__(self, words: str, refused: bool = False, distrusted: bool = False) -> None:
        super().__init__(words)
        self.refused = refused
        self.distrusted = distrusted


class Transport:
    """Requests to one API server; safe to use from several threads."""

    def __init__(self, options: t.Mapping[str, t.Any], deadline: float) -> None:
        """:param options: kubernetes.core's connection options. :param deadline: seconds for one request with
            all its repetitions.
        :raises Unreachable: they say nothing that could be used. :raises MissingLibrary: only kubernetes.core
            could tell.
        """
        self.deadline = deadline
        self.requests = 0
        self._options = options
        self._count = threading.Lock()
        self._turns = threading.Semaphore(EAGER)
        self._login = threading.Lock()
        self._tried = float("-inf")
        self._allowed: set[tuple[str, str]] = set()  # method and path of what was not refused
        self._way = open_connection(options)
        self._failed = self._way.failed
        self.host = self._way.host

    def doubts(self) -> str:
        """What is wrong with a login that is not taken, as far as it tells by itself, and what to do."""
        if problem := auth.problem(self._options, os.environ):
            return ": ".join(problem)
        said = self._failed or self._expired() or rest.NOT_TAKEN
        return f"{said}: {auth.another_token(self._options, os.environ) or rest.LOG_IN}"

    def _expired(self) -> str:
        return expiry.expired(self._way.cert, self._way.token, time.time())

    def ends_soon(self) -> str:
        """Which part of the login ends within days, in words; nothing where another takes its place by
        itself.
        """
        way = self._way
        return "" if way.renewed else expiry.soon(way.cert, way.token, time.time())

    def _logged_in_anew(self, before: Connection) -> bool:
        """Is there another login than ``before``, which was refused? Whoever gave that one is asked again."""
        with self._login:
            if self._way is not before:  # another request has seen to it
                return True
            if time.monotonic() - self._tried < AGAIN:
                return False
            self._tried = time.monotonic()
            try:
                fresh = open_connection(self._options)
            except PcError as exc:
                self._failed = str(exc)
                if isinstance(exc, Unauthorized):  # nobody comes
                    self._tried = float("inf")
                return False
            self._failed = fresh.failed
            # A login that is half written, or was not given, is none. Of a kubeconfig that means another
            # cluster meanwhile, nothing is taken.
            nobody = not (fresh.token or fresh.cert)
            if nobody or fresh.failed or fresh.shown == before.shown or fresh.host != before.host:
                return False
            self._way = fresh
            return True

    def send(
        self,
        method: str,
        path: str,
        data: bytes | None,
        headers: t.Mapping[str, str],
        safe: bool,
        member: bool = False,
        limit: int = 1 << 26,
        seconds: float | None = None,
    ) -> Reply:
        """The last answer within ``seconds``, else the deadline; ``safe`` and ``member`` as ``rest.tries``
        has them.

        :raises ConnectionLost: there is none.
        """
        start = time.monotonic()
        end = start + (seconds or self.deadline)
        what = method, path.partition("?")[0]
        attempt = 0
        failure: ConnectionLost | None = None
        while True:
            attempt += 1
            earlier, failure = failure, None
            wish = 0.0
            left = max(0.01, end - time.monotonic())
            try:
                reply = self.once(method, path, data, headers, left, limit, safe=safe)
                tries = rest.tries(reply, safe, member)
                wish = rest.wished_pause(reply)
                # No write lands late: another may have the cluster by then.
                last = start + ALLOWED if safe and not member else min(end, start + ALLOWED)
                if self._may_pass(what, reply, last):
                    end, attempt = max(end, last), 0
                    continue
            except ConnectionLost as exc:
                # An attempt that the deadline cut short must not hide why the one before it failed.
                is_cut_short = time.monotonic() >= end and left < SHORT_ATTEMPT_SECONDS
                failure = earlier if earlier and is_cut_short else exc
                tries = rest.MANY if safe or exc.refused else 1
            if attempt < tries and _paused(attempt, end, wish):
                continue
            if failure:
                raise failure
            return reply

    def _may_pass(self, what: tuple[str, str], reply: Reply, end: float) -> bool:
        """Wait, where somebody is refused what was allowed before. An API server that has just started, or
        cannot ask who a token is, refuses everybody for a moment. No login that has ended comes back.
        """
        if not rest.refuses_person(reply, what[1]):
            self._allowed.add(what)
            return False
        if what not in self._allowed:
            return False

        ended = reply.status == 401 and not self._way.renewed and self._expired()
        if ended or time.monotonic() + ALLOWED_PAUSE >= end:
            self._allowed.discard(what)
            return False
        time.sleep(ALLOWED_PAUSE)
        return True

    def once(
        self,
        method: str,
        path: str,
        data: bytes | None,
        headers: t.Mapping[str, str],
        seconds: float,
        limit: int,
        sink: t.Callable[[bytes], None] | None = None,
        safe: bool = False,
    ) -> Reply:
        """One request, sent once; at most ``limit`` bytes of its answer. One that the API server refuses for
        its login has done nothing: it is sent again where there is another login.

        :param sink: gets the body of a good answer piece by piece, and nothing of it is kept.
        :param safe: it changes nothing, so that it may come late; as any GET.
        :raises ConnectionLost: no answer.
        """
        way = self._way
        end = time.monotonic() + seconds
        try:
            reply = self._sent(way, method, path, data, headers, seconds, limit, sink)
        except ConnectionLost as exc:
            if not exc.distrusted or not self._logged_in_anew(way):
                raise
        else:
            if not rest.refuses_login(reply, path) or not self._logged_in_anew(way):
                return reply
        # A program that logs in may take longer than a request may: a question has the whole time once more.
        if not safe and method != "GET":
            seconds = end - time.monotonic()
            if seconds <= 0:
                raise ConnectionLost(rest.LATE_LOGIN, refused=True)
        return self._sent(self._way, method, path, data, headers, seconds, limit, sink)

    def _sent(
        self,
        way: Connection,
        method: str,
        path: str,
        data: bytes | None,
        headers: t.Mapping[str, str],
        seconds: float,
        limit: int,
        sink: t.Callable[[bytes], None] | None,
    ) -> Reply:
        with self._count:
            self.requests += 1
        end = time.monotonic() + seconds
        mine = self._turns.acquire(timeout=min(WAIT, seconds))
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
            body = _body(reply, limit, end, sink if reply.status == 200 else None)
            return Reply(reply.status, reply.headers, body)
        except urllib3.exceptions.HTTPError as exc:
            words = rest.plain(exc)
            never_sent = isinstance(exc, urllib3.exceptions.NewConnectionError)
            distrusted = isinstance(exc, urllib3.exceptions.SSLError) and rest.of_certificates(words)
            raise ConnectionLost(words, never_sent, distrusted) from exc
        finally:
            if mine:
                self._turns.release()


def _paused(attempt: int, end: float, wish: float = 0.0) -> bool:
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


def _body(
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
            more = read(min(limit - taken, PIECE) if sink else limit - taken, decode_content=False)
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
