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
from .write_probe_log import WriteLog, merge_overlapping_spans, sum_overlap_seconds

PROBE_KEY_PREFIX = "placement-center-canary"
FAILOVER_AFTER_SECONDS = 0.25  # seconds after which another member is asked, while the first may still answer
MAX_REQUESTS_IN_FLIGHT = 8  # requests at once, when members hang
PROCESS_PAUSE_THRESHOLD_SECONDS = (
    0.2  # seconds; a thread that wakes so much too late shows that the process was kept from running
)
MIN_REPORTED_GAP_SECONDS = 0.25  # seconds; a shorter time without an acknowledgement is not told as a stop
MAX_REPORTED_GAPS = 20  # stops told, the longest
NOT_SENT_ERROR_TEXTS = (
    "dial tcp",
    "not found",
)  # the API server's words where no connection to the pod came about


monotonic_now = time.monotonic


class WriteOutcome(t.NamedTuple):
    """What became of one write; ``leader`` is the pod that the answer names."""

    acknowledged: bool
    leader_pod: str | None = None
    error_message: str = ""


class WriteProbe:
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
        self._pod_names = list(pods)
        self._leader_pod = self._pod_names[0]
        self._operation_id = operation
        self._interval_seconds = interval

        self._write_log = WriteLog()
        self._lock = threading.Lock()
        self._pool = ThreadPoolExecutor(max_workers=MAX_REQUESTS_IN_FLIGHT + 1, thread_name_prefix="canary")
        self._writes_in_flight: set[Future[WriteOutcome]] = set()
        self._threads = [
            threading.Thread(target=loop, name="canary", daemon=True)
            for loop in (self._write_until_stopped, self._detect_process_pauses)
        ]
        self._stop_event = threading.Event()

        self._started_at = self._window_started_at = self._last_round_ended_at = monotonic_now()
        self._stopped_at: float | None = None
        self._last_api_failure_at: float | None = None
        self.last_error = ""  # what the newest write that failed was told

    # What it has seen

    @property
    def request_count(self) -> int:
        """How many it has sent."""
        return self._kube.request_count

    @property
    def acknowledged_count(self) -> int:
        """How many writes were."""
        return len(self._write_log.acknowledgement_times)

    def start_measurement_window(self) -> None:
        """``gap_ms`` counts from here on."""
        self._window_started_at = monotonic_now()

    @property
    def longest_gap_ms(self) -> int:
        """The longest time without an acknowledged write since the mark, one that is under way included."""
        with self._lock:
            return round(
                1000
                * self._write_log.find_longest_gap_seconds(
                    self._window_started_at, self._stopped_at or monotonic_now()
                )
            )

    @property
    def latency_ms(self) -> dict[str, float] | None:
        """How long acknowledged writes took since the mark."""
        with self._lock:
            return self._write_log.compute_latency_percentiles(
                self._window_started_at, self._stopped_at or monotonic_now()
            )

    @property
    def total_gap_ms(self) -> int:
        """Since the mark, the sum of the times of a quarter of a second and more without one."""
        with self._lock:
            stops = self._write_log.list_write_gaps(
                self._window_started_at, self._stopped_at or monotonic_now(), MIN_REPORTED_GAP_SECONDS
            )
        return round(1000 * sum(seconds for _at, seconds in stops))

    def build_summary(self) -> dict[str, t.Any]:
        """The whole life of it, for a receipt; our own silence or the API server's is in ``excused_ms``."""
        began = self._started_at
        until = self._stopped_at or monotonic_now()
        with self._lock:
            stops = self._write_log.list_write_gaps(began, until, MIN_REPORTED_GAP_SECONDS)
            longest = self._write_log.find_longest_gap_seconds(began, until)
            acknowledged = self.acknowledged_count
            latency = self._write_log.compute_latency_percentiles(began, until)
            excused = sum_overlap_seconds(
                merge_overlapping_spans(self._write_log.excluded_intervals), began, until
            )

        worst = sorted(stops, key=lambda stop: -stop[1])[:MAX_REPORTED_GAPS]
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
            "requests": self.request_count,
        }

    # Its life

    def start(self) -> WriteProbe:
        """Begin."""
        self._started_at = self._window_started_at = self._last_round_ended_at = monotonic_now()
        for thread in self._threads:
            thread.start()
        return self

    def stop(self) -> None:
        """Write no more; what is under way is waited for, and counts."""
        self._stop_event.set()
        for thread in self._threads:
            if thread.is_alive():
                thread.join()
        self._stopped_at = self._stopped_at or monotonic_now()
        any_of(self._writes_in_flight)

    def verify_acknowledged_writes(self, seconds: float = 60.0) -> tuple[Reason, ...]:
        """After ``stop``: is everything acknowledged there? Read from the member that leads, behind a last
        write; then the keys are removed.
        """
        self.stop()
        self._write_log.switch_to_next_key()
        end = monotonic_now() + seconds
        words = "no write was acknowledged"
        found: dict[int, int] | None = None

        while monotonic_now() < end:
            if (
                self._write_through_any_member()
            ):  # whoever acknowledges has applied all that was acknowledged before
                try:
                    found = self._read_stored_numbers()
                    break
                except (PcError, MalformedReply) as exc:
                    words = str(exc)
            time.sleep(self._interval_seconds)

        if found is None:
            text = f"what the canary wrote could not be read back within {round(seconds)} s"
            reason = Reason(
                "write_unverified", f"{text}: {self.last_error or words}", group=self._profile.kv_raft_group
            )
            return (reason,)

        self._pool.shutdown(wait=False)
        missing = self._write_log.find_lost_writes(found)
        if not missing:
            self._delete_probe_keys(found)
        return tuple(
            self._build_write_lost_reason(page, number, found[page]) for page, number in missing.items()
        )

    def _build_write_lost_reason(self, page: int, number: int, found: int) -> Reason:
        text = (
            f"write {number} was acknowledged, but {self._build_key_name(page)} on {self._leader_pod} holds"
            f" {found or 'nothing'}"
        )
        return Reason("write_lost", text, group=self._profile.kv_raft_group)

    # Writing

    def _write_until_stopped(self) -> None:
        while not self._stop_event.is_set():
            started = monotonic_now()
            if started - self._last_round_ended_at > 2 * self._interval_seconds:
                # We were kept from writing: no fault of the cluster's.
                self._exclude_interval(self._last_round_ended_at + self._interval_seconds, started)
            self._write_through_any_member()
            self._last_round_ended_at = monotonic_now()
            self._stop_event.wait(self._interval_seconds)

    def _detect_process_pauses(self) -> None:
        while not self._stop_event.is_set():
            before = monotonic_now()
            self._stop_event.wait(self._interval_seconds)
            if monotonic_now() - before - self._interval_seconds > PROCESS_PAUSE_THRESHOLD_SECONDS:
                self._exclude_interval(before + self._interval_seconds, monotonic_now())

    def _exclude_interval(self, start: float, end: float) -> None:
        with self._lock:
            self._write_log.exclude_interval(start, end)

    def _write_through_any_member(self) -> bool:
        """One write through the leader; if it fails, through the others, first the one it named."""
        left = [self._leader_pod, *(p for p in self._pod_names if p != self._leader_pod)]
        while left:
            pod = left.pop(0)
            outcome = self._write_with_timeout(pod)
            if outcome.acknowledged:
                self._leader_pod = pod
                return True

            self.last_error = outcome.error_message
            if outcome.leader_pod in left:
                left.sort(key=lambda p: p != outcome.leader_pod)
        return False

    def _write_with_timeout(self, pod: str) -> WriteOutcome:
        """Its outcome, as far as it comes soon enough; a late one still counts when it comes."""
        if len(self._writes_in_flight) >= MAX_REQUESTS_IN_FLIGHT:
            any_of(self._writes_in_flight, self._kube.request_timeout, FIRST_COMPLETED)

        with self._lock:
            number, page = self._write_log.allocate_write_number()
        future = self._pool.submit(self._send_write, pod, page, number)
        self._writes_in_flight = {f for f in self._writes_in_flight if not f.done()} | {future}

        try:
            return future.result(FAILOVER_AFTER_SECONDS)
        except TimeoutError:
            with self._lock:
                self._write_log.record_unconfirmed(page, number)
            return WriteOutcome(
                False, error_message=f"{pod} has not answered within {FAILOVER_AFTER_SECONDS} s"
            )

    def _send_write(self, pod: str, page: int, number: int) -> WriteOutcome:
        started = monotonic_now()
        blind = False
        body = protocol.encode_set_request(self._build_key_name(page), str(number))
        try:
            said = protocol.parse_write_reply(*self._call_kv_service(pod, "Set", body))
        except (Forbidden, Unauthorized, Unreachable) as exc:
            said = protocol.WriteResult(False, None, str(exc))
            blind = self._is_api_server_failure(exc)
            if any(words in said.message for words in NOT_SENT_ERROR_TEXTS) and not blind:
                self._last_api_failure_at = None
                return WriteOutcome(False, error_message=said.message)

        with self._lock:
            if said.acknowledged:
                self._write_log.record_acknowledged(page, number, monotonic_now(), monotonic_now() - started)
            else:
                self._write_log.record_unconfirmed(page, number)
            if blind:  # and so was the rest since the write before it, if that was blind too
                self._write_log.exclude_interval(
                    min(started, self._last_api_failure_at or started), monotonic_now()
                )
            self._last_api_failure_at = monotonic_now() if blind else None
        return WriteOutcome(said.acknowledged, self._find_pod_for_raft_id(said.leader_id), said.message)

    def _is_api_server_failure(self, exc: PcError) -> bool:
        """Was it the way to the cluster that failed, and not the member?"""
        if isinstance(exc, (Forbidden, Unauthorized)):
            return True
        if "status" in exc.partial_result:  # the API server's own words; all but these are about itself
            return "error trying to reach service" not in str(exc) and exc.partial_result["status"] != 404
        refused = isinstance(exc.__cause__, ConnectionLost) and exc.__cause__.never_sent
        return refused or not self._kube.is_reachable()

    def _find_pod_for_raft_id(self, raft_id: int | None) -> str | None:
        if raft_id is None or not 0 < raft_id <= len(self._pod_names):
            return None
        return self._pod_names[raft_id - 1]

    # The server's calls

    def _build_key_name(self, page: int) -> str:
        return f"{PROBE_KEY_PREFIX}/{self._operation_id}/{page}"

    def _call_kv_service(self, pod: str, method: str, body: bytes) -> tuple[int, t.Mapping[str, str], bytes]:
        path = f"{self._profile.kv_service}/{method}"
        return self._kube.proxy(
            self._namespace, pod, self._profile.grpc_port, path, body, GRPC_WEB_HEADERS, retry=False
        )

    def _read_stored_numbers(self) -> dict[int, int]:
        """The number that stands in each key which holds something acknowledged; 0 where there is none."""
        found = {}
        for page, written in enumerate(self._write_log.writes_by_key):
            if written.last_acknowledged:
                key = protocol.encode_key_request(self._build_key_name(page))
                value = protocol.parse_get_reply(*self._call_kv_service(self._leader_pod, "Get", key))
                found[page] = parse_non_negative_int(value) or 0
        return found

    def _delete_probe_keys(self, pages: t.Iterable[int]) -> None:
        for page in pages:
            with contextlib.suppress(PcError):  # a key that stays is no harm
                self._call_kv_service(
                    self._leader_pod, "Delete", protocol.encode_key_request(self._build_key_name(page))
                )
