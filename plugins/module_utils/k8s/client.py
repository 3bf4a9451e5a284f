# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The only way to a cluster: verbs in, plain dicts out, errors translated once.

Requests are plain REST over one pool (``k8s/transport``), because discovery and typed models cost more than
the requests themselves.
"""

from __future__ import annotations

import email.utils
import json
import re
import time
import typing as t

from ..aliases import Object
from ..errors import Conflict, FieldConflict, Forbidden, InvalidObject, PcError, Refused, Unreachable
from ..untrusted import parse_json
from . import rest
from .rest import FIELD_MANAGER, HttpResponse
from .transport import ConnectionLost, Transport

WATCH_ERROR_PREFIX = (
    b'{"type":"ERROR"'  # how a watch begins that ends at once, as from a version that is forgotten
)
DRY_RUN_TIMEOUT_SECONDS = (
    35.0  # seconds: a webhook may take thirty to say what is wrong, and nothing is written late
)
CLOCK_SKEW_TOLERANCE_SECONDS = 30.0  # seconds between two clocks that count as the same
FALLBACK_POLL_SECONDS = 1.0  # seconds between two looks where nobody says that something has changed

# The API server reuses its connections to a pod, and does not repeat a POST if the pod has just closed one.
# A gRPC server closes the connection after a method that it does not implement.
STALE_CONNECTION_PATTERN = re.compile(
    r"closed idle connection|closed network connection|broken pipe|reset by peer|EOF"
)
MAX_STREAM_ATTEMPTS = 4  # the transport repeats other requests, but none whose answer is streamed


class ObjectList(t.NamedTuple):
    """The objects of one list, and the version from which a watch goes on."""

    items: list[dict[str, t.Any]]
    resource_version: str


class Kube:
    """A connection to one cluster; safe to use from several threads."""

    def __init__(self, auth: t.Mapping[str, t.Any], request_timeout: float = 5.0) -> None:
        """:param auth: kubernetes.core's connection options. :param deadline: seconds for one request with
        its repetitions.
        """
        self._transport = Transport(auth, request_timeout)
        self.host, self.request_timeout = self._transport.host, request_timeout
        self._clock_offset_seconds: float | None = None  # seconds, as the first answer tells its clock
        # What is made is given what its surroundings want of it; no caller could forget that.
        self.inject_defaults: t.Callable[[Object], Object] = lambda obj: obj
        # Called with the kind and each object that ``get`` finds; it can raise.
        self.on_object_read: t.Callable[[str, Object], None] = lambda kind, found: None

    @property
    def request_count(self) -> int:
        """How many were sent so far."""
        return self._transport.request_count

    def describe_expiring_credentials(self) -> str:
        """Which part of the login ends within days, in words; empty where none does."""
        return self._transport.describe_expiring_credentials()

    # Reading

    def get(self, kind: str, name: str, namespace: str = "") -> dict[str, t.Any] | None:
        """One object, or None where there is none."""
        found = self._request_json(
            "GET", rest.build_path(kind, namespace, name), f"get {kind} {name}", missing_ok=True
        )
        if found:
            self.on_object_read(kind, found)
        return found

    def exists(self, kind: str, name: str, namespace: str, strict: bool = False) -> bool:
        """Is it there? A Secret is not read for that: its name is taken, or is not. Who may not know takes it
        for there.

        :raises PcError: nobody says it, where it has to be known ``surely``.
        """
        if kind != "Secret":
            return self.get(kind, name, namespace) is not None
        meta = {"name": name, "namespace": namespace}
        try:
            self.create({"apiVersion": "v1", "kind": kind, "metadata": meta}, dry_run=True)
        except Conflict:
            return True
        except (Forbidden, InvalidObject) as exc:
            unknown = 'namespaces "' not in str(exc)  # else there is none
            if unknown and strict:
                raise
            return unknown  # a quota or a policy speaks before anybody looks
        return False

    def list_objects(
        self, kind: str, namespace: str = "", label_selector: str = "", field_selector: str = ""
    ) -> ObjectList:
        """Every object of a kind, of one namespace where the kind has namespaces, with these labels and
        fields.
        """
        asked = {"labelSelector": label_selector, "fieldSelector": field_selector}
        path = rest.build_path(kind, namespace, query={key: value for key, value in asked.items() if value})
        found = self._request_json("GET", path, f"list {kind}", missing_ok=True) or {}
        items = [{**item, "kind": kind} for item in found.get("items", [])]

        return ObjectList(items, str(found.get("metadata", {}).get("resourceVersion", "")))

    def read_server_version(self) -> dict[str, t.Any]:
        """The API server's version object; the cheapest proof that it answers."""
        return self._request_json("GET", "/version", "ask the API server's version") or {}

    def has_kind(self, kind: str) -> bool:
        """Check whether the API server offers this kind in the API version that this collection uses."""
        prefix, plural, _namespaced = rest.API_RESOURCE_BY_KIND[kind]
        found = self._request_json("GET", f"/{prefix}", f"discover the API of {kind}", missing_ok=True) or {}
        return any(resource.get("name") == plural for resource in found.get("resources", ()))

    def has_api_group(self, group: str) -> bool:
        """Has the API server this group, as an extension brings one?"""
        return self._request_json("GET", f"/apis/{group}", f"look for {group}", missing_ok=True) is not None

    def read_pod_log(
        self,
        namespace: str,
        pod: str,
        container: str,
        lines: int = 0,
        limit: int = 1 << 24,
        previous: bool = False,
        timeout_seconds: float | None = None,
    ) -> str:
        """What a container has printed: the newest ``lines``, or (0) all of what the node still keeps, at
        most ``limit`` bytes. :param before: it was started again since. :param seconds: instead of the
        deadline.
        """
        query = f"?container={container}" + (f"&tailLines={lines}" if lines else "")
        query += "&previous=true" if previous else ""
        doing = f"read the log of pod {pod}"
        try:
            path = rest.build_path("Pod", namespace, pod) + f"/log{query}"
            reply = self._transport.send_with_retries(
                "GET", path, None, {}, is_idempotent=True, max_bytes=limit, timeout_seconds=timeout_seconds
            )
        except ConnectionLost as exc:
            raise Unreachable(f"could not {doing} at {self.host}: {exc}") from exc
        if reply.status >= 400:
            raise self._build_response_error(reply, doing)
        return reply.body.decode(errors="replace")

    def clock_offset_seconds(self) -> float:
        """Seconds by which the API server's clock is ahead of ours; 0 where it does not tell its time."""
        if self._clock_offset_seconds is None:
            self.read_server_version()
        return self._clock_offset_seconds or 0.0

    def now(self) -> float:
        """Unix time by the API server's clock, which has stamped all that it tells, where ours is another."""
        ahead = self._clock_offset_seconds or 0.0
        return time.time() + (ahead if abs(ahead) > CLOCK_SKEW_TOLERANCE_SECONDS else 0.0)

    def read_kubelet_stats(self, node: str) -> dict[str, t.Any]:
        """A kubelet's own statistics: what its pods and their volumes use.

        :raises Forbidden: ``get`` on ``nodes/proxy`` is not allowed.
        """
        doing = f"get statistics of node {node} (get on nodes/proxy)"
        return (
            self._request_json("GET", f"{rest.build_path('Node', name=node)}/proxy/stats/summary", doing)
            or {}
        )

    def read_kubelet_config(self, node: str) -> dict[str, t.Any]:
        """A kubelet's own configuration.

        :raises Forbidden: ``get`` on ``nodes/proxy`` is not allowed.
        """
        doing = f"get the configuration of node {node} (get on nodes/proxy)"
        found = self._request_json("GET", f"{rest.build_path('Node', name=node)}/proxy/configz", doing) or {}
        told = found.get("kubeletconfig")
        return told if isinstance(told, dict) else {}

    def is_allowed(self, verb: str, group: str, resource: str, namespace: str) -> bool:
        """May we? ``resource`` can name a subresource as ``pods/proxy``."""
        plural, _slash, sub = resource.partition("/")
        attributes = {
            "verb": verb,
            "group": group,
            "resource": plural,
            "subresource": sub,
            "namespace": namespace,
        }
        body = {"spec": {"resourceAttributes": attributes}}
        path = rest.build_path("SelfSubjectAccessReview")
        review = self._request_json("POST", path, f"ask for permission to {verb} {resource}", body) or {}
        return bool(review.get("status", {}).get("allowed"))

    def read_username(self) -> str:
        """Whom the API server takes us for."""
        review = (
            self._request_json("POST", rest.build_path("SelfSubjectReview"), "ask whose login this is", {})
            or {}
        )
        return str(review["status"]["userInfo"]["username"])

    def is_reachable(self, seconds: float = 1.0) -> bool:
        """Does the API server itself answer now? Asked once."""
        try:
            return (
                self._transport.send_once("GET", "/version", None, {}, seconds, max_bytes=1 << 16).status
                < 500
            )
        except ConnectionLost:
            return False

    def wait_for_change(self, kind: str, namespace: str, since: str, seconds: float, name: str = "") -> None:
        """Return when any object of the kind changes after version ``since``, at the latest after
        ``seconds``.

        :param name: of the only one that counts, where ``since`` is its own version: others are newer.
        """
        query = {"watch": "1", "resourceVersion": since, "timeoutSeconds": "60"}
        if name:
            query["fieldSelector"] = f"metadata.name={name}"
        end = time.monotonic() + min(seconds, FALLBACK_POLL_SECONDS)
        try:
            path = rest.build_path(kind, namespace, query=query)
            said = self._transport.send_once(
                "GET", path, None, {}, seconds, max_bytes=len(WATCH_ERROR_PREFIX)
            )
            watched = said.status == 200 and said.body not in (b"", WATCH_ERROR_PREFIX)
        except ConnectionLost:
            watched = False  # silence for that long is an answer here
        if not watched:  # who may not watch looks from time to time, and not as often as he can
            time.sleep(max(0.0, end - time.monotonic()))

    # Writing

    def apply(self, obj: dict[str, t.Any], dry_run: bool = False, force: bool = False) -> dict[str, t.Any]:
        """Server-side apply; a ``resourceVersion`` in the object is its precondition.

        :returns: the object as it is (or, in a dry run, would be) stored.
        """
        obj = self.inject_defaults(obj)
        meta = obj["metadata"]
        query = {**_build_write_query(dry_run), "force": str(force).lower()}
        path = rest.build_path(obj["kind"], meta.get("namespace", ""), meta["name"], query)
        doing = f"apply {obj['kind']} {meta['name']}"
        try:
            return (
                self._request_json("PATCH", path, doing, obj, content_type="application/apply-patch+yaml")
                or {}
            )
        except FieldConflict as exc:
            if force or not exc.is_own_manager:
                raise
        return self.apply(obj, dry_run, force=True)

    def create(self, obj: dict[str, t.Any], dry_run: bool = False) -> dict[str, t.Any]:
        """Make an object that must not exist yet; ``generateName`` is as good as a name.

        :raises Conflict: it exists.
        """
        obj = self.inject_defaults(obj)
        meta = obj["metadata"]
        path = rest.build_path(obj["kind"], meta.get("namespace", ""), query=_build_write_query(dry_run))
        doing = f"create {obj['kind']} {meta.get('name') or meta['generateName']}"
        return self._request_json("POST", path, doing, obj) or {}

    def merge_patch(
        self,
        kind: str,
        namespace: str,
        name: str,
        patch: Object,
        dry_run: bool = False,
        subresource: str = "",
    ) -> dict[str, t.Any]:
        """JSON merge patch: null removes a field; a ``metadata.resourceVersion`` in it is its precondition.

        :param part: a subresource. :raises Conflict: the object is of another version.
        """
        path = rest.build_path(kind, namespace, name, _build_write_query(dry_run), subresource)
        doing = f"patch {kind} {name}"
        return (
            self._request_json("PATCH", path, doing, patch, content_type="application/merge-patch+json") or {}
        )

    def delete(self, obj: dict[str, t.Any], dry_run: bool = False, orphan: bool = False) -> None:
        """Delete exactly this object: its UID is the precondition; one that is already gone is success.

        :param orphan: leave what it owns, and delete only this version of it.
        """
        meta = obj["metadata"]
        body: dict[str, t.Any] = {"preconditions": {"uid": meta["uid"]}, "propagationPolicy": "Background"}
        if orphan:
            body = {
                "preconditions": {k: meta[k] for k in ("uid", "resourceVersion")},
                "propagationPolicy": "Orphan",
            }

        if dry_run:
            body["dryRun"] = ["All"]
        path = rest.build_path(obj["kind"], meta.get("namespace", ""), meta["name"])
        self._request_json("DELETE", path, f"delete {obj['kind']} {meta['name']}", body, missing_ok=True)

    # Reaching a pod

    def proxy(
        self,
        namespace: str,
        pod: str,
        port: int,
        path: str,
        body: bytes | None = None,
        headers: t.Mapping[str, str] | None = None,
        max_bytes: int = 1 << 20,
        retry: bool = True,
        timeout_seconds: float | None = None,
        sink: t.Callable[[bytes], None] | None = None,
    ) -> HttpResponse:
        """A request to a pod through the API server: POST with a body, else GET; at most ``limit`` bytes of
        answer.

        :param repeat: send it again where that may help; without, it is sent exactly once. :param seconds:
            instead of the deadline. :param sink: gets a good answer piece by piece, and never a part
            of one twice.
        :raises Unreachable: the pod gave no answer; ``partial["status"]`` has the API server's own number, if
            it answered.
        :raises Forbidden: ``pods/proxy`` is not allowed. :raises Unauthorized: nor is the login.
        """
        url = f"/api/v1/namespaces/{namespace}/pods/{pod}:{port}/proxy{path}"
        doing = f"reach {pod}:{port}{path}"
        method = "GET" if body is None else "POST"
        for _attempt in range(MAX_STREAM_ATTEMPTS if retry and sink else 1):
            try:
                if retry and sink is None:
                    reply = self._transport.send_with_retries(
                        method,
                        url,
                        body,
                        headers or {},
                        is_idempotent=True,
                        is_proxied=True,
                        max_bytes=max_bytes,
                        timeout_seconds=timeout_seconds,
                    )
                else:
                    timeout_seconds = timeout_seconds or self._transport.request_timeout
                    reply = self._transport.send_once(
                        method,
                        url,
                        body,
                        headers or {},
                        timeout_seconds,
                        max_bytes,
                        sink,
                        is_idempotent=retry,
                    )
            except ConnectionLost as exc:
                raise Unreachable(f"could not {doing}: {exc}") from exc
            status = rest.parse_status_object(reply.body)
            if status is None or not STALE_CONNECTION_PATTERN.search(str(status.get("message"))):
                break

        if status is None:  # the member's own words
            return reply
        if reply.status == 401:
            raise self._build_response_error(reply, doing)
        if reply.status == 403:
            raise Forbidden(
                f"could not {doing}: {status.get('message')}", f"allow {method.lower()} on pods/proxy"
            )
        raise Unreachable(
            f"could not {doing}: {status.get('message')}", partial_result={"status": reply.status}
        )

    # Inside

    def _build_response_error(self, reply: HttpResponse, doing: str) -> PcError:
        error = rest.build_api_error(reply, doing, self.host)
        if reply.status == 401 or "system:anonymous" in str(error):
            error.hint = self._transport.diagnose_rejected_credentials()
        return error

    def _request_json(
        self,
        method: str,
        path: str,
        doing: str,
        body: dict[str, t.Any] | None = None,
        content_type: str = "application/json",
        missing_ok: bool = False,
    ) -> dict[str, t.Any] | None:
        data = None if body is None else json.dumps(body).encode()
        headers = {"Accept": "application/json", "Content-Type": content_type}
        try:
            seconds = DRY_RUN_TIMEOUT_SECONDS if "dryRun=" in path else None
            reply = self._transport.send_with_retries(
                method, path, data, headers, is_idempotent=method == "GET", timeout_seconds=seconds
            )
        except ConnectionLost as exc:
            raise Unreachable(
                f"could not {doing} at {self.host}: {exc}", rest.get_connection_hint(str(exc), self.host)
            ) from exc
        if self._clock_offset_seconds is None and "Date" in reply.headers:
            told = email.utils.parsedate_to_datetime(reply.headers["Date"])
            self._clock_offset_seconds = told.timestamp() - time.time()
        if reply.status == 404 and missing_ok:
            return None
        if reply.status >= 400:
            raise self._build_response_error(reply, doing)
        try:
            found = parse_json(reply.body)
        except ValueError as exc:
            raise Unreachable(
                f"could not {doing}: {self.host} does not speak JSON", "is this a Kubernetes API server?"
            ) from exc
        return found if isinstance(found, dict) else {}


def _build_write_query(dry_run: bool) -> dict[str, str]:
    """The query of all that is written: in whose name, and whether only to try it."""
    return {"fieldManager": FIELD_MANAGER, **({"dryRun": "All"} if dry_run else {})}


def require_statefulset(kube: Kube, namespace: str, name: str) -> dict[str, t.Any]:
    """The StatefulSet.

    :raises Refused: there is none.
    """
    found = kube.get("StatefulSet", name, namespace)
    if found is None:
        text = f"StatefulSet {name} does not exist in namespace {namespace}"
        raise Refused("set_missing", text, "deploy first, or correct the name or namespace")
    return found


def check_references_exist(
    kube: Kube,
    namespace: str,
    references: t.Mapping[tuple[str, str], bool],
    coming: t.Iterable[Object] = (),
    what: str = "the pod template",
) -> list[Refused]:
    """ConfigMaps and Secrets that a pod would wait for in vain.

    :param references: those that it names, as ``objects.references`` tells them. :param coming: objects that
        are about to be made.
    """
    made = {(o["kind"], o["metadata"]["name"]) for o in coming}
    found = []
    for (kind, name), needed in sorted(references.items()):
        if not needed or (kind, name) in made:
            continue
        if not kube.exists(kind, name, namespace):
            text = f"{what} names {kind} {name}, which does not exist in namespace {namespace}"
            found.append(Refused("named_missing", text))

    return found
