# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses between the two paths to a pod: the API server's pod proxy and a port-forward.

The proxy comes first, because it is cheaper and uses the pod's real address. A NetworkPolicy can block the
proxy, either by dropping or by rejecting packets. A port-forward is not subject to any policy.

- A read that the proxy does not answer quickly is also sent through a port-forward, with the same deadline.
- A write takes the other path only if the first path has certainly not delivered the write.
- Once only the port-forward has answered, all requests to that pod start there.
"""

from __future__ import annotations

import re
import threading
import time
import typing as t
from collections.abc import Callable
from concurrent.futures import FIRST_COMPLETED, Future, wait

from ...base.errors import Unreachable
from .pod_request import PodRequest, PortClosed, PortForwardUnavailable
from .rest import HttpResponse
from .transport import ConnectionLost, Transport

if t.TYPE_CHECKING:
    from .port_forward import PortForwarder

Send: t.TypeAlias = Callable[[PodRequest], HttpResponse]
PodKey: t.TypeAlias = tuple[str, str]  # namespace and name
PortKey: t.TypeAlias = tuple[PodKey, int]

PROXY_HEAD_START_SECONDS = 1.0  # at most a third of the request's timeout
# How long the proxy may answer after the port-forward. A member that starts or resumes answers on both paths.
PROXY_GRACE_SECONDS = 0.25
# A restarting member's port is closed on both paths. Its polls open a port-forward only this often.
CLOSED_PORT_RECHECK_SECONDS = 3.0
HICCUP_SECONDS = 5.0  # a path that has worked counts as lost only if it fails for longer than this
# The API server's errors for a connection that it could not open: directly, on k3s and with Konnectivity.
NOT_CONNECTED_PATTERN = re.compile(
    r"error trying to reach service: .*(dial tcp|while dialing|No agent available)"
)


class PodRoutes:
    """What a run has learned about the paths to its pods. All API clients of the run share one instance."""

    def __init__(self) -> None:
        # False if the proxy has answered, True if only the port-forward has. Other pods have no entry.
        self.needs_port_forward: dict[PodKey, bool] = {}
        # For a port that answered on neither path: why the port-forward did not show the pod to be at fault.
        # Ports are separate, because a connection that is older than a policy's enforcement keeps working.
        self.inconclusive: dict[PortKey, str] = {}
        self.failing_since: dict[PortKey, float] = {}
        self.unavailable_by_namespace: dict[str, str] = {}  # why no port-forward can be opened at all
        self.closed_until: dict[PodKey, float] = {}

    def record_answer(self, key: PodKey, port: int, needs_port_forward: bool) -> None:
        """Record the path on which a pod has answered."""
        self.needs_port_forward[key] = needs_port_forward
        self.record_failure(key, port, "")

    def record_failure(self, key: PodKey, port: int, port_forward_problem: str) -> None:
        """Record why a port-forward could not reach a silent port; empty if the port-forward did reach it."""
        if port_forward_problem:
            self.failing_since.setdefault((key, port), time.monotonic())
            self.inconclusive[key, port] = port_forward_problem
        else:
            self.inconclusive.pop((key, port), None)
            self.failing_since.pop((key, port), None)

    def list_unreachable_pods(self, namespace: str, only_lasting: bool = False) -> dict[str, str]:
        """Return the pods with a port to which neither path leads, each with the port-forward's problem.

        A pod that has answered earlier in this run is listed only once it has failed repeatedly.

        :param only_lasting: require repeated failures of every pod.
        """
        now = time.monotonic()
        return {
            key[1]: problem
            for (key, port), problem in self.inconclusive.copy().items()
            if key[0] == namespace
            and (
                now - self.failing_since.get((key, port), now) >= HICCUP_SECONDS
                or not (only_lasting or key in self.needs_port_forward)
            )
        }


class _OtherPathIsStreaming(Exception):
    """Ends a streamed response, because the caller receives the same response from the other path."""


class _SinkGate:
    """Passes only the chunks of the path that answers first on to a request's sink."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._owner = ""

    @property
    def is_taken(self) -> bool:
        """Whether a path has started to deliver its response."""
        return bool(self._owner)

    def take(self, path: str) -> bool:
        """Reserve the sink unless another path has it, and return whether this path has the sink."""
        with self._lock:
            self._owner = self._owner or path
            return self._owner == path

    def guard(self, request: PodRequest, path: str) -> PodRequest:
        """Return the request with a sink that works only while this path has the gate."""
        sink = request.sink
        if sink is None:
            return request

        def deliver(chunk: bytes) -> None:
            if not self.take(path):
                raise _OtherPathIsStreaming
            sink(chunk)

        return request._replace(sink=deliver)


class PodRouter:
    """A thread-safe sender of requests to pods, on whichever path works."""

    def __init__(self, transport: Transport, send_through_proxy: Send) -> None:
        self.routes = PodRoutes()
        self._transport = transport
        self._send_through_proxy = send_through_proxy
        self._forwarder: PortForwarder | None = None
        self._forwarder_lock = threading.Lock()

    def send(self, request: PodRequest) -> HttpResponse:
        """Send a request and return the pod's response. The errors are those of ``Kube.proxy``."""
        key = request.namespace, request.pod
        deadline = time.monotonic() + request.timeout_seconds
        if self.routes.needs_port_forward.get(key):
            problem = ""
            try:
                return self._send_through_port_forward(request)
            except PortForwardUnavailable as exc:
                problem = str(exc)
                if time.monotonic() >= deadline:
                    raise Unreachable(f"Cannot {request.action} through a port-forward: {exc}") from exc
                request = _limit_to_deadline(request, deadline)
            finally:
                self.routes.record_failure(key, request.port, problem)
        return self._send_read(request, deadline) if request.retry else self._send_write(request, deadline)

    def get_forwarder(self) -> PortForwarder:
        """Return the object that opens port-forwards. The first call creates it."""
        with self._forwarder_lock:
            if self._forwarder is None:
                from . import port_forward  # imported late: a run whose proxy works never needs it

                self._forwarder = port_forward.PortForwarder(self._transport)
            return self._forwarder

    def _send_write(self, request: PodRequest, deadline: float) -> HttpResponse:
        try:
            return self._send_through_proxy(request)
        except Unreachable as proxy_error:
            if not NOT_CONNECTED_PATTERN.search(str(proxy_error)) or self._is_port_known_closed(request):
                raise
            try:
                return self._send_through_port_forward(_limit_to_deadline(request, deadline))
            except (PortForwardUnavailable, PortClosed) as forward_error:
                self._record_failure(request, proxy_error, forward_error)
                raise proxy_error from proxy_error.__cause__

    def _send_read(self, request: PodRequest, deadline: float) -> HttpResponse:
        key = request.namespace, request.pod
        gate = _SinkGate()
        proxied = self._start_proxy_attempt(gate.guard(request, "proxy"))
        head_start_seconds = min(PROXY_HEAD_START_SECONDS, request.timeout_seconds / 3)
        if request.sink and self.routes.needs_port_forward.get(key) is False:
            head_start_seconds = request.timeout_seconds / 2  # a member needs time to list many records
        wait([proxied], head_start_seconds)
        if gate.is_taken or (
            proxied.done() and (not _may_be_blocked(proxied) or self._is_port_known_closed(request))
        ):
            return proxied.result()

        forwarded = _start_in_background(
            self._send_through_port_forward, _limit_to_deadline(gate.guard(request, "forward"), deadline)
        )
        wait([proxied, forwarded], return_when=FIRST_COMPLETED)
        if proxied.done() and not _may_be_blocked(proxied) and gate.take("proxy"):
            return proxied.result()

        forward_error = forwarded.exception()
        if forward_error is None:
            gate.take("forward")
            self._remember_port_forward(request, proxied, deadline)
            return forwarded.result()
        if gate.is_taken and gate.take("forward"):  # the sink has part of this response
            raise forward_error
        if (proxy_error := proxied.exception()) and _may_be_blocked(proxied):
            self._record_failure(request, proxy_error, forward_error)
        return proxied.result()

    def _start_proxy_attempt(self, request: PodRequest) -> Future[HttpResponse]:
        """Send a request through the proxy in the background. Any answer, even a late one, is remembered."""
        key = request.namespace, request.pod

        def send_and_remember(request: PodRequest) -> HttpResponse:
            try:
                response = self._send_through_proxy(request)
            except _OtherPathIsStreaming:
                self.routes.record_answer(key, request.port, needs_port_forward=False)
                raise
            self.routes.record_answer(key, request.port, needs_port_forward=False)
            return response

        return _start_in_background(send_and_remember, request)

    def _remember_port_forward(
        self, request: PodRequest, proxied: Future[HttpResponse], deadline: float
    ) -> None:
        """Record that the pod needs the port-forward, unless the proxy answers after all."""
        key = request.namespace, request.pod
        if proxied.done() and _may_be_blocked(proxied):  # the member may have opened its port since then
            proxied = self._start_proxy_attempt(_limit_to_deadline(request._replace(sink=_discard), deadline))
        wait([proxied], PROXY_GRACE_SECONDS)
        self.routes.record_answer(key, request.port, not proxied.done() or _may_be_blocked(proxied))

    def _record_failure(
        self, request: PodRequest, proxy_error: BaseException, forward_error: BaseException
    ) -> None:
        """Record what the failure of both paths says about the pod."""
        key = request.namespace, request.pod
        is_closed = isinstance(forward_error, PortClosed)
        was_rejected = bool(NOT_CONNECTED_PATTERN.search(str(proxy_error)))
        if isinstance(forward_error, PortForwardUnavailable):
            self.routes.record_failure(key, request.port, str(forward_error))
        elif is_closed and not was_rejected:  # as in a sandboxed runtime, which has its own network stack
            self.routes.record_failure(key, request.port, "nothing listens on the pod's loopback address")
        else:
            self.routes.record_failure(key, request.port, "")
        if is_closed and was_rejected and self.routes.needs_port_forward.get(key) is False:
            self.routes.closed_until[key] = time.monotonic() + CLOSED_PORT_RECHECK_SECONDS

    def _is_port_known_closed(self, request: PodRequest) -> bool:
        return time.monotonic() < self.routes.closed_until.get((request.namespace, request.pod), 0.0)

    def _send_through_port_forward(self, request: PodRequest) -> HttpResponse:
        if reason := self.routes.unavailable_by_namespace.get(request.namespace):
            raise PortForwardUnavailable(reason)
        try:
            return self.get_forwarder().send(request)
        except PortForwardUnavailable as exc:
            if exc.is_permanent:
                self.routes.unavailable_by_namespace[request.namespace] = str(exc)
            raise


def _may_be_blocked(proxied: Future[HttpResponse]) -> bool:
    """Return whether a finished proxy request has failed in a way that a NetworkPolicy can cause."""
    error = proxied.exception()
    if not isinstance(error, Unreachable):
        return False
    if isinstance(error.__cause__, ConnectionLost):
        return not error.__cause__.never_sent
    return bool(NOT_CONNECTED_PATTERN.search(str(error)))


def _limit_to_deadline(request: PodRequest, deadline: float) -> PodRequest:
    return request._replace(timeout_seconds=max(0.01, deadline - time.monotonic()))


def _discard(_chunk: bytes) -> None:
    """Ignore a chunk of a response."""


def _start_in_background(send: Send, request: PodRequest) -> Future[HttpResponse]:
    """Send a request in a daemon thread, so that a request that hangs does not delay the module's exit."""
    future: Future[HttpResponse] = Future()

    def send_and_store_outcome() -> None:
        try:
            future.set_result(send(request))
        except Exception as exc:
            future.set_exception(exc)

    threading.Thread(target=send_and_store_outcome, name="pod-request", daemon=True).start()
    return future
