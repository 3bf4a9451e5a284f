# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The write probe, which measures how an operation affects clients.

The probe continuously writes increasing numbers through the raft leader. It records the gaps during which no
write was acknowledged, and finally checks that no acknowledged write was lost.
"""

from __future__ import annotations

import contextlib
import threading
import time
import typing as t
from collections.abc import Iterable, Mapping, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor
from concurrent.futures import wait as wait_for_futures

from ...base.errors import Forbidden, PcError, Unauthorized, Unreachable, end_sentence
from ...base.run_guard import sleep
from ...base.untrusted import parse_non_negative_int
from ...base.wait import describe_wait, wait_scope
from ...cluster.model import Reason
from ...k8s.client import Kube
from ...k8s.http.transport import ConnectionLost
from ...server import protocol
from ...server.profiles import Profile
from ...server.protocol import GRPC_WEB_HEADERS, MalformedReply
from .write_probe_log import WriteLog, count_seconds_covered_by_time_spans, merge_overlapping_time_spans

PROBE_KEY_PREFIX = "placement-center-canary"
INTERVAL_SECONDS = 0.05
FAILOVER_AFTER_SECONDS = 0.25  # then try another member, although the first may still answer
MAX_REQUESTS_IN_FLIGHT = 8  # limits the concurrent requests when members hang
PROCESS_PAUSE_THRESHOLD_SECONDS = 0.2  # if a thread wakes up this late, the whole process was paused
MIN_REPORTED_GAP_SECONDS = 0.25  # a shorter time without an acknowledgement is not reported as a gap
MAX_REPORTED_GAPS = 20  # the summary lists only the longest gaps
# Parts of the API server's error text which show that it never connected to the pod.
NOT_SENT_ERROR_TEXTS = ("dial tcp", "not found")


monotonic_now = time.monotonic


class WriteOutcome(t.NamedTuple):
    """The result of one test write.

    ``leader_pod`` is the pod that the server's response named as the raft leader, if it named one.
    """

    acknowledged: bool
    leader_pod: str | None = None
    error_message: str = ""


class WriteProbe:
    """A background client that sends test writes to measure how an operation affects real clients.

    It writes increasing numbers from ``start`` until ``stop``. Afterwards it can verify that no acknowledged
    write was lost.
    """

    def __init__(
        self,
        kube: Kube,
        namespace: str,
        profile: Profile,
        pod_names: Sequence[str],
        operation_id: str,
        interval_seconds: float = INTERVAL_SECONDS,
        idle_seconds: float = 0.0,
    ) -> None:
        """Prepare the probe. Nothing is written until ``start``.

        :param kube: a dedicated API client, so that probe writes never wait behind other requests.
        :param pod_names: the pods of all members, ordered by ordinal.
        :param idle_seconds: an additional wait after each acknowledged write, so that the probe adds fewer
            entries to the raft log. This time does not count towards a write gap.
        """
        self._kube = kube
        self._namespace = namespace
        self._profile = profile
        self._pod_names = list(pod_names)
        self._leader_pod = self._pod_names[0]
        self._operation_id = operation_id
        self._interval_seconds = interval_seconds
        self._idle_seconds = idle_seconds

        self._write_log = WriteLog()
        self._lock = threading.Lock()
        self._pool = ThreadPoolExecutor(max_workers=MAX_REQUESTS_IN_FLIGHT + 1, thread_name_prefix="canary")
        self._writes_in_flight: set[Future[WriteOutcome]] = set()
        self._threads = [
            threading.Thread(target=target, name="canary", daemon=True)
            for target in (self._write_until_stopped, self._detect_process_pauses)
        ]
        self._stop_event = threading.Event()

        self._started_at = self._window_started_at = self._last_round_ended_at = monotonic_now()
        self._stopped_at: float | None = None
        self._last_api_failure_at: float | None = None
        self.last_error = ""  # the error text of the most recent failed write

    # Measurements

    @property
    def request_count(self) -> int:
        """The number of API requests that the probe has sent."""
        return self._kube.request_count

    @property
    def acknowledged_write_count(self) -> int:
        """The number of probe writes that the cluster has acknowledged."""
        return len(self._write_log.acknowledgement_times)

    def start_measurement_window(self) -> None:
        """Restart the measurement of ``longest_gap_ms`` and ``latency_ms`` from now."""
        self._window_started_at = monotonic_now()

    @property
    def longest_gap_ms(self) -> int:
        """The longest time without an acknowledged write since the current measurement started.

        A gap that has not ended yet also counts.
        """
        with self._lock:
            return round(
                1000
                * self._write_log.find_longest_gap_seconds(
                    self._window_started_at, self._stopped_at or monotonic_now()
                )
            )

    @property
    def latency_ms(self) -> dict[str, float] | None:
        """The latency percentiles of the writes acknowledged since the current measurement started.

        None if no write was acknowledged in that time.
        """
        with self._lock:
            return self._write_log.compute_latency_percentiles(
                self._window_started_at, self._stopped_at or monotonic_now()
            )

    def build_summary(self) -> dict[str, t.Any]:
        """Return all measurements since the probe started, for the receipt (operation record).

        The key ``excused_ms`` is the time in which the probe could not measure, because this process was
        paused or the API server was failing.
        """
        started_at = self._started_at
        ended_at = self._stopped_at or monotonic_now()
        with self._lock:
            gaps = self._write_log.list_write_gaps(started_at, ended_at, MIN_REPORTED_GAP_SECONDS)
            longest_gap_seconds = self._write_log.find_longest_gap_seconds(started_at, ended_at)
            acknowledged_count = self.acknowledged_write_count
            latency = self._write_log.compute_latency_percentiles(started_at, ended_at)
            excluded_seconds = count_seconds_covered_by_time_spans(
                merge_overlapping_time_spans(self._write_log.excluded_intervals), started_at, ended_at
            )

        longest_gaps = sorted(gaps, key=lambda gap: -gap[1])[:MAX_REPORTED_GAPS]
        return {
            "acknowledged": acknowledged_count,
            "longest_gap_ms": round(1000 * longest_gap_seconds),
            "stopped_ms": round(1000 * sum(seconds for _at, seconds in gaps)),
            "excused_ms": round(1000 * excluded_seconds),
            "latency_ms": latency,
            "stops": [
                {"after_ms": round(1000 * (at - started_at)), "ms": round(1000 * seconds)}
                for at, seconds in sorted(longest_gaps)
            ],
            "requests": self.request_count,
        }

    # Starting, stopping and verifying

    def start(self) -> WriteProbe:
        """Start the background threads, and return the probe."""
        self._started_at = self._window_started_at = self._last_round_ended_at = monotonic_now()
        for thread in self._threads:
            thread.start()
        return self

    def stop(self) -> None:
        """Stop writing, and wait for the writes in flight, which still count in the measurements."""
        self._stop_event.set()
        for thread in self._threads:
            if thread.is_alive():
                thread.join()
        self._stopped_at = self._stopped_at or monotonic_now()
        wait_for_futures(self._writes_in_flight)

    @wait_scope()
    def verify_acknowledged_writes(self, timeout_seconds: float = 60.0) -> tuple[Reason, ...]:
        """Stop the probe and check that every acknowledged write is stored.

        The probe makes one final write and then reads its test keys from the leader. If no write was lost,
        the probe deletes the keys.

        Return a reason for each key that lost a write, or one reason if the keys could not be read in time.
        """
        self.stop()
        self._write_log.switch_to_next_key()
        deadline = monotonic_now() + timeout_seconds
        read_error = "No write was acknowledged."
        stored_numbers: dict[int, int] | None = None

        while monotonic_now() < deadline:
            describe_wait(f"The test writes could not be read back yet: {read_error}")
            # A member that acknowledges this write has applied every earlier acknowledged write.
            if self._write_through_any_member():
                try:
                    stored_numbers = self._read_probe_key_values()
                    break
                except (PcError, MalformedReply) as error:
                    read_error = str(error)
            sleep(self._interval_seconds)

        if stored_numbers is None:
            message = (
                f"The write probe's test writes could not be read back within {round(timeout_seconds)} s"
            )
            reason = Reason(
                "write_unverified",
                end_sentence(f"{message}: {self.last_error or read_error}"),
                group=self._profile.kv_raft_group,
            )
            return (reason,)

        self._pool.shutdown(wait=False)
        lost_writes = self._write_log.find_lost_writes(stored_numbers)
        if not lost_writes:
            self._delete_probe_keys(stored_numbers)
        return tuple(
            self._build_reason_for_lost_write(key_index, number, stored_numbers[key_index])
            for key_index, number in lost_writes.items()
        )

    def _build_reason_for_lost_write(self, key_index: int, number: int, stored_number: int) -> Reason:
        message = (
            f"The cluster acknowledged test write {number} and then lost it: key"
            f" {self._build_key_name(key_index)} on pod {self._leader_pod} should contain {number}, but"
            f" contains {stored_number or 'nothing'}."
        )
        return Reason("write_lost", message, group=self._profile.kv_raft_group)

    # Writing

    def _write_until_stopped(self) -> None:
        while not self._stop_event.is_set():
            started_at = monotonic_now()
            if started_at - self._last_round_ended_at > 2 * self._interval_seconds:
                # This process was delayed, so the gap is not the cluster's fault.
                self._exclude_interval_from_gaps(
                    self._last_round_ended_at + self._interval_seconds, started_at
                )
            if self._write_through_any_member() and self._idle_seconds:
                self._exclude_interval_from_gaps(monotonic_now(), monotonic_now() + self._idle_seconds)
                self._stop_event.wait(self._idle_seconds)
            self._last_round_ended_at = monotonic_now()
            self._stop_event.wait(self._interval_seconds)

    def _detect_process_pauses(self) -> None:
        """Detect the times when this process was paused, and exclude them from the measured write gaps.

        This thread sleeps in a loop. If it wakes up much too late, the process was not running.
        """
        while not self._stop_event.is_set():
            sleep_started_at = monotonic_now()
            self._stop_event.wait(self._interval_seconds)
            if monotonic_now() - sleep_started_at - self._interval_seconds > PROCESS_PAUSE_THRESHOLD_SECONDS:
                self._exclude_interval_from_gaps(sleep_started_at + self._interval_seconds, monotonic_now())

    def _exclude_interval_from_gaps(self, start: float, end: float) -> None:
        with self._lock:
            self._write_log.exclude_interval_from_gaps(start, end)

    def _write_through_any_member(self) -> bool:
        """Send a test write to the raft leader, and return whether any member acknowledged a write.

        If the write fails, try the other members. A member that the response named as the leader is tried
        first.
        """
        untried_pods = [self._leader_pod, *(name for name in self._pod_names if name != self._leader_pod)]
        while untried_pods:
            pod = untried_pods.pop(0)
            outcome = self._write_with_timeout(pod)
            if outcome.acknowledged:
                self._leader_pod = pod
                return True

            self.last_error = outcome.error_message
            if outcome.leader_pod in untried_pods:
                untried_pods.sort(key=lambda name: name != outcome.leader_pod)
        return False

    def _write_with_timeout(self, pod: str) -> WriteOutcome:
        """Send one write and wait briefly for its outcome. A late acknowledgement is still recorded."""
        if len(self._writes_in_flight) >= MAX_REQUESTS_IN_FLIGHT:
            wait_for_futures(self._writes_in_flight, self._kube.request_timeout, FIRST_COMPLETED)

        with self._lock:
            number, key_index = self._write_log.allocate_write_number()
        future = self._pool.submit(self._send_write, pod, key_index, number)
        self._writes_in_flight = {pending for pending in self._writes_in_flight if not pending.done()} | {
            future
        }

        try:
            return future.result(FAILOVER_AFTER_SECONDS)
        except TimeoutError:
            with self._lock:
                self._write_log.record_unconfirmed_write(key_index, number)
            return WriteOutcome(
                False, error_message=f"Pod {pod} did not answer within {FAILOVER_AFTER_SECONDS} s."
            )

    def _send_write(self, pod: str, key_index: int, number: int) -> WriteOutcome:
        started_at = monotonic_now()
        is_api_failure = False
        body = protocol.encode_kv_set_request(self._build_key_name(key_index), str(number))
        try:
            response = protocol.parse_write_reply(*self._call_kv_service(pod, "Set", body))
        except (Forbidden, Unauthorized, Unreachable) as error:
            response = protocol.WriteResult(False, None, str(error))
            is_api_failure = self._is_api_server_failure(error)
            if any(fragment in response.message for fragment in NOT_SENT_ERROR_TEXTS) and not is_api_failure:
                self._last_api_failure_at = None
                return WriteOutcome(False, error_message=response.message)

        with self._lock:
            if response.acknowledged:
                self._write_log.record_acknowledged_write(
                    key_index, number, monotonic_now(), monotonic_now() - started_at
                )
            else:
                self._write_log.record_unconfirmed_write(key_index, number)
            # If the API server also failed the previous write, exclude the time between the two as well.
            if is_api_failure:
                self._write_log.exclude_interval_from_gaps(
                    min(started_at, self._last_api_failure_at or started_at), monotonic_now()
                )
            self._last_api_failure_at = monotonic_now() if is_api_failure else None
        return WriteOutcome(
            response.acknowledged, self._find_pod_for_raft_id(response.leader_id), response.message
        )

    def _is_api_server_failure(self, error: PcError) -> bool:
        """Return whether the error came from the API server or the connection to it, not from the member."""
        if isinstance(error, (Forbidden, Unauthorized)):
            return True
        # The API server answered with an error. Only a proxy error or a 404 is about the member.
        if "status" in error.partial_result:
            return "error trying to reach service" not in str(error) and error.partial_result["status"] != 404
        was_never_sent = isinstance(error.__cause__, ConnectionLost) and error.__cause__.never_sent
        return was_never_sent or not self._kube.is_reachable()

    def _find_pod_for_raft_id(self, raft_id: int | None) -> str | None:
        if raft_id is None or not 0 < raft_id <= len(self._pod_names):
            return None
        return self._pod_names[raft_id - 1]

    # Calls to the server's key-value service

    def _build_key_name(self, key_index: int) -> str:
        return f"{PROBE_KEY_PREFIX}/{self._operation_id}/{key_index}"

    def _call_kv_service(self, pod: str, method: str, body: bytes) -> tuple[int, Mapping[str, str], bytes]:
        path = f"{self._profile.kv_service}/{method}"
        return self._kube.proxy(
            self._namespace, pod, self._profile.grpc_port, path, body, GRPC_WEB_HEADERS, retry=False
        )

    def _read_probe_key_values(self) -> dict[int, int]:
        """Read the probe's test keys from the leader, and return the stored numbers by key index.

        Only keys with an acknowledged write are read. The number is 0 for a key that does not exist.
        """
        stored_numbers = {}
        for key_index, writes in enumerate(self._write_log.writes_by_key):
            if writes.last_acknowledged:
                request = protocol.encode_kv_get_or_delete_request(self._build_key_name(key_index))
                value = protocol.parse_kv_get_reply(*self._call_kv_service(self._leader_pod, "Get", request))
                stored_numbers[key_index] = parse_non_negative_int(value) or 0
        return stored_numbers

    def _delete_probe_keys(self, key_indexes: Iterable[int]) -> None:
        for key_index in key_indexes:
            with contextlib.suppress(PcError):  # a leftover key is harmless
                self._call_kv_service(
                    self._leader_pod,
                    "Delete",
                    protocol.encode_kv_get_or_delete_request(self._build_key_name(key_index)),
                )
