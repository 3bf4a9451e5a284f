# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The canary: numbered writes through whoever leads, all the time, so that an operation knows what clients
see of it.
"""

from __future__ import annotations

import contextlib
import threading
import time
import typing as t
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor
from concurrent.futures import wait as any_of

from ..cluster.model import Reason
from ..errors import Forbidden, PcError, Unauthorized, Unreachable
from ..k8s.client import Kube
from ..k8s.transport import ConnectionLost
from ..server import protocol
from ..server.profiles import Profile
from ..server.protocol import GRPC_WEB_HEADERS, MalformedReply
from ..untrusted import parse_non_negative_int
from .canary_log import Journal, merged, overlap

KEY = "placement-center-canary"
PATIENCE = 0.25  # seconds after which another member is asked, while the first may still answer
UNDER_WAY = 8  # requests at once, when members hang
ASLEEP = 0.2  # seconds; a thread that wakes so much too late shows that the process was kept from running
LEAST = 0.25  # seconds; a shorter time without an acknowledgement is not told as a stop
MOST = 20  # stops told, the longest
NEVER_SENT = ("dial tcp", "not found")  # the API server's words where no connection to the pod came about


now = time.monotonic


class Outcome(t.NamedTuple):
    """What became of one write; ``leader`` is the pod that the answer names."""

    acknowledged: bool
    leader: str | None = None
    words: str = ""


class CanaryWriter:
    """Writes numbers from ``start`` to ``stop``; ``verify`` reads them back."""

    def __init__(
        self,
        kube: Kube,
        namespace: str,
        profile: Profile,
        pods: t.Sequence[str],
        operation: str,
        interval: float = 0.05,
    ) -> None:
        """:param kube: a connection of its own, so that it never waits for anybody else. :param pods: of all
        members, by ordinal.
        """
        self._kube = kube
        self._namespace = namespace
        self._profile = profile
        self._pods = list(pods)
        self._leader = self._pods[0]
        self._operation = operation
        self._interval = interval

        self._journal = Journal()
        self._lock = threading.Lock()
        self._pool = ThreadPoolExecutor(max_workers=UNDER_WAY + 1, thread_name_prefix="canary")
        self._under_way: set[Future[Outcome]] = set()
        self._threads = [
            threading.Thread(target=loop, name="canary", daemon=True) for loop in (self._run, self._pulse)
        ]
        self._end = threading.Event()

        self._began = self._since = self._rested = now()
        self._ended: float | None = None
        self._blind_until: float | None = None
        self.trouble = ""  # what the newest write that failed was told

    # What it has seen

    @property
    def requests(self) -> int:
        """How many it has sent."""
        return self._kube.request_count

    @property
    def acknowledged(self) -> int:
        """How many writes were."""
        return len(self._journal.acknowledgements)

    def mark(self) -> None:
        """``gap_ms`` counts from here on."""
        self._since = now()

    @property
    def gap_ms(self) -> int:
        """The longest time without an acknowledged write since the mark, one that is under way included."""
        with self._lock:
            return round(1000 * self._journal.gap(self._since, self._ended or now()))

    @property
    def latency_ms(self) -> dict[str, float] | None:
        """How long acknowledged writes took since the mark."""
        with self._lock:
            return self._journal.latency(self._since, self._ended or now())

    @property
    def stopped_ms(self) -> int:
        """Since the mark, the sum of the times of a quarter of a second and more without one."""
        with self._lock:
            stops = self._journal.stops(self._since, self._ended or now(), LEAST)
        return round(1000 * sum(seconds for _at, seconds in stops))

    def totals(self) -> dict[str, t.Any]:
        """The whole life of it, for a receipt; our own silence or the API server's is in ``excused_ms``."""
        began = self._began
        until = self._ended or now()
        with self._lock:
            stops = self._journal.stops(began, until, LEAST)
            longest = self._journal.gap(began, until)
            acknowledged = self.acknowledged
            latency = self._journal.latency(began, until)
            excused = overlap(merged(self._journal.excused), began, until)

        worst = sorted(stops, key=lambda stop: -stop[1])[:MOST]
        return {
            "acknowledged": acknowledged,
            "longest_gap_ms": round(1000 * longest),
            "stopped_ms": round(1000 * sum(seconds for _at, seconds in stops)),
            "excused_ms": round(1000 * excused),
            "latency_ms": latency,
            "stops": [
                {"after_ms": round(1000 * (at - began)), "ms": round(1000 * seconds)}
                for at, seconds in sorted(worst)
            ],
            "requests": self.requests,
        }

    # Its life

    def start(self) -> CanaryWriter:
        """Begin."""
        self._began = self._since = self._rested = now()
        for thread in self._threads:
            thread.start()
        return self

    def stop(self) -> None:
        """Write no more; what is under way is waited for, and counts."""
        self._end.set()
        for thread in self._threads:
            if thread.is_alive():
                thread.join()
        self._ended = self._ended or now()
        any_of(self._under_way)

    def verify(self, seconds: float = 60.0) -> tuple[Reason, ...]:
        """After ``stop``: is everything acknowledged there? Read from the member that leads, behind a last
        write; then the keys are removed.
        """
        self.stop()
        self._journal.turn()
        end = now() + seconds
        words = "no write was acknowledged"
        found: dict[int, int] | None = None

        while now() < end:
            if self._round():  # whoever acknowledges has applied all that was acknowledged before
                try:
                    found = self._read_pages()
                    break
                except (PcError, MalformedReply) as exc:
                    words = str(exc)
            time.sleep(self._interval)

        if found is None:
            text = f"what the canary wrote could not be read back within {round(seconds)} s"
            reason = Reason(
                "write_unverified", f"{text}: {self.trouble or words}", group=self._profile.kv_raft_group
            )
            return (reason,)

        self._pool.shutdown(wait=False)
        missing = self._journal.missing(found)
        if not missing:
            self._remove(found)
        return tuple(self._lost(page, number, found[page]) for page, number in missing.items())

    def _lost(self, page: int, number: int, found: int) -> Reason:
        text = (
            f"write {number} was acknowledged, but {self._key(page)} on {self._leader} holds"
            f" {found or 'nothing'}"
        )
        return Reason("write_lost", text, group=self._profile.kv_raft_group)

    # Writing

    def _run(self) -> None:
        while not self._end.is_set():
            started = now()
            if started - self._rested > 2 * self._interval:
                # We were kept from writing: no fault of the cluster's.
                self._excuse(self._rested + self._interval, started)
            self._round()
            self._rested = now()
            self._end.wait(self._interval)

    def _pulse(self) -> None:
        while not self._end.is_set():
            before = now()
            self._end.wait(self._interval)
            if now() - before - self._interval > ASLEEP:
                self._excuse(before + self._interval, now())

    def _excuse(self, start: float, end: float) -> None:
        with self._lock:
            self._journal.excuse(start, end)

    def _round(self) -> bool:
        """One write through the leader; if it fails, through the others, first the one it named."""
        left = [self._leader, *(p for p in self._pods if p != self._leader)]
        while left:
            pod = left.pop(0)
            outcome = self._attempt(pod)
            if outcome.acknowledged:
                self._leader = pod
                return True

            self.trouble = outcome.words
            if outcome.leader in left:
                left.sort(key=lambda p: p != outcome.leader)
        return False

    def _attempt(self, pod: str) -> Outcome:
        """Its outcome, as far as it comes soon enough; a late one still counts when it comes."""
        if len(self._under_way) >= UNDER_WAY:
            any_of(self._under_way, self._kube.request_timeout, FIRST_COMPLETED)

        with self._lock:
            number, page = self._journal.begin()
        future = self._pool.submit(self._write, pod, page, number)
        self._under_way = {f for f in self._under_way if not f.done()} | {future}

        try:
            return future.result(PATIENCE)
        except TimeoutError:
            with self._lock:
                self._journal.doubt(page, number)
            return Outcome(False, words=f"{pod} has not answered within {PATIENCE} s")

    def _write(self, pod: str, page: int, number: int) -> Outcome:
        started = now()
        blind = False
        body = protocol.encode_set_request(self._key(page), str(number))
        try:
            said = protocol.parse_write_reply(*self._call(pod, "Set", body))
        except (Forbidden, Unauthorized, Unreachable) as exc:
            said = protocol.WriteResult(False, None, str(exc))
            blind = self._blind(exc)
            if any(words in said.message for words in NEVER_SENT) and not blind:
                self._blind_until = None
                return Outcome(False, words=said.message)

        with self._lock:
            if said.acknowledged:
                self._journal.acknowledge(page, number, now(), now() - started)
            else:
                self._journal.doubt(page, number)
            if blind:  # and so was the rest since the write before it, if that was blind too
                self._journal.excuse(min(started, self._blind_until or started), now())
            self._blind_until = now() if blind else None
        return Outcome(said.acknowledged, self._pod_of(said.leader_id), said.message)

    def _blind(self, exc: PcError) -> bool:
        """Was it the way to the cluster that failed, and not the member?"""
        if isinstance(exc, (Forbidden, Unauthorized)):
            return True
        if "status" in exc.partial_result:  # the API server's own words; all but these are about itself
            return "error trying to reach service" not in str(exc) and exc.partial_result["status"] != 404
        refused = isinstance(exc.__cause__, ConnectionLost) and exc.__cause__.never_sent
        return refused or not self._kube.is_reachable()

    def _pod_of(self, raft_id: int | None) -> str | None:
        if raft_id is None or not 0 < raft_id <= len(self._pods):
            return None
        return self._pods[raft_id - 1]

    # The server's calls

    def _key(self, page: int) -> str:
        return f"{KEY}/{self._operation}/{page}"

    def _call(self, pod: str, method: str, body: bytes) -> tuple[int, t.Mapping[str, str], bytes]:
        path = f"{self._profile.kv_service}/{method}"
        return self._kube.proxy(
            self._namespace, pod, self._profile.grpc_port, path, body, GRPC_WEB_HEADERS, retry=False
        )

    def _read_pages(self) -> dict[int, int]:
        """The number that stands in each key which holds something acknowledged; 0 where there is none."""
        found = {}
        for page, written in enumerate(self._journal.pages):
            if written.acknowledged:
                key = protocol.encode_key_request(self._key(page))
                value = protocol.parse_get_reply(*self._call(self._leader, "Get", key))
                found[page] = parse_non_negative_int(value) or 0
        return found

    def _remove(self, pages: t.Iterable[int]) -> None:
        for page in pages:
            with contextlib.suppress(PcError):  # a key that stays is no harm
                self._call(self._leader, "Delete", protocol.encode_key_request(self._key(page)))
