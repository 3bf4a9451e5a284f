# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Kubernetes API client. It returns plain dicts and raises this collection's errors.

All API access goes through this client. It sends plain REST requests over one connection pool
(``k8s/http/transport``), because API discovery and typed models take longer than the requests themselves.
"""

from __future__ import annotations

import email.utils
import re
import time
import typing as t
from collections.abc import Callable, Iterable, Iterator, Mapping
from urllib.parse import urlencode

from ..base.aliases import Object
from ..base.errors import (
    Conflict,
    FieldConflict,
    Forbidden,
    InvalidObject,
    PcError,
    Refused,
    Unreachable,
    end_sentence,
)
from ..base.run_guard import require_right_to_write, sleep
from ..base.untrusted import parse_json
from .http import rest
from .http.pod_request import PodRequest
from .http.pod_routes import PodRouter
from .http.rest import FIELD_MANAGER, HttpResponse
from .http.transport import ConnectionLost, Transport

# The start of a watch response that fails immediately, for example because the resourceVersion is too old.
WATCH_ERROR_PREFIX = b'{"type":"ERROR"'
# A webhook may take 30 s to reject an object. Waiting that long is safe, because a dry run writes nothing.
DRY_RUN_TIMEOUT_SECONDS = 35.0
CLOCK_SKEW_TOLERANCE_SECONDS = 30.0  # a smaller difference from the API server's clock is ignored
FALLBACK_POLL_SECONDS = 1.0  # polling interval when a watch is not possible

# The API server reuses its connections to a pod, and does not retry a POST if the pod has just closed one.
# A gRPC server closes the connection after a method that it does not implement.
STALE_CONNECTION_PATTERN = re.compile(
    r"closed idle connection|closed network connection|broken pipe|reset by peer|EOF"
)
PAGE_SIZE = 500  # objects in one page of a list, as in kubectl
MAX_RESPONSE_BYTES = 1 << 26  # after decompression
MAX_STREAM_ATTEMPTS = 4  # the transport does not retry streamed requests, so ``Kube.proxy`` does


class _ResponseTooLarge(Unreachable):
    """A response has more than ``MAX_RESPONSE_BYTES``."""


class ObjectList(t.NamedTuple):
    """The objects from a list request, and the resourceVersion from which to start a watch."""

    items: list[dict[str, t.Any]]
    resource_version: str
    has_more: bool = False  # this is a page, and another one follows


class Kube:
    """A thread-safe client for the API server of one Kubernetes cluster."""

    def __init__(self, auth: Mapping[str, t.Any], request_timeout: float = 5.0) -> None:
        """Open the connection.

        :param auth: kubernetes.core's connection options.
        :param request_timeout: timeout in seconds for one request, including its retries.
        """
        self._transport = Transport(auth, request_timeout)
        self.host, self.request_timeout = self._transport.host, request_timeout
        self.pod_router = PodRouter(self._transport, self._send_through_proxy)
        self._clock_offset_seconds: float | None = None  # from the Date header of the first response
        # Adds the object defaults to everything that is created or applied, so that no caller can omit them.
        self.inject_defaults: Callable[[Object], Object] = lambda obj: obj
        # Called with the kind and each object that ``get`` finds. The callback may raise.
        self.on_object_read: Callable[[str, Object], None] = lambda kind, obj: None

    @property
    def request_count(self) -> int:
        """Return the number of requests sent so far."""
        return self._transport.request_count

    def describe_expiring_credentials(self) -> str:
        """Return a warning about credentials that expire soon, or an empty string if none do."""
        return self._transport.describe_expiring_credentials()

    def read_credential_expiry(self) -> int | None:
        """Return the Unix time at which the credentials expire; None if unknown or renewed automatically."""
        return self._transport.read_credential_expiry()

    def close(self) -> None:
        """Close the idle connections. A later request opens a new connection."""
        self._transport.close()

    # Reading

    def get(self, kind: str, name: str, namespace: str = "") -> dict[str, t.Any] | None:
        """Return an object, or None if it does not exist."""
        obj = self._request_json(
            "GET", rest.build_api_path(kind, namespace, name), f"get {kind} {name}", missing_ok=True
        )
        if obj:
            self.on_object_read(kind, obj)
        return obj

    def exists(self, kind: str, name: str, namespace: str, strict: bool = False) -> bool:
        """Return whether an object exists.

        For a Secret, this method avoids reading the object. It sends a dry-run create instead, which fails
        with a conflict if the Secret exists. If the dry run is rejected for another reason, the Secret is
        assumed to exist.

        :raises PcError: ``strict`` is set and the Secret's existence cannot be determined.
        """
        if kind != "Secret":
            return self.get(kind, name, namespace) is not None
        meta = {"name": name, "namespace": namespace}
        try:
            self.create({"apiVersion": "v1", "kind": kind, "metadata": meta}, dry_run=True)
        except Conflict:
            return True
        except (Forbidden, InvalidObject) as exc:
            is_unknown = 'namespaces "' not in str(exc)  # a missing namespace has no Secrets
            if is_unknown and strict:
                raise
            return is_unknown  # a quota or admission policy rejects the request before the name is checked
        return False

    def list_objects(
        self, kind: str, namespace: str = "", label_selector: str = "", field_selector: str = ""
    ) -> ObjectList:
        """List the objects of a kind that match the selectors. Cluster-scoped kinds ignore ``namespace``."""
        pages = list(self.iter_pages(kind, namespace, label_selector, field_selector))
        return ObjectList([item for page in pages for item in page.items], pages[0].resource_version)

    def iter_pages(
        self,
        kind: str,
        namespace: str = "",
        label_selector: str = "",
        field_selector: str = "",
        first_page_size: int = PAGE_SIZE,
    ) -> Iterator[ObjectList]:
        """Yield a list in one or more pages. Each page is requested only when the caller asks for it.

        Each page has the full request timeout.
        """
        selectors = {"labelSelector": label_selector, "fieldSelector": field_selector}
        query = {key: value for key, value in selectors.items() if value}
        page_size, next_page_size = first_page_size, PAGE_SIZE
        while True:
            path = rest.build_api_path(kind, namespace, query={**query, "limit": str(page_size)})
            try:
                listing = self._request_json("GET", path, f"list {kind}", missing_ok="continue" not in query)
            except _ResponseTooLarge:
                if page_size == 1:
                    raise
                page_size = next_page_size = max(1, page_size // 10)
                continue
            metadata, items = (listing or {}).get("metadata") or {}, (listing or {}).pop("items", None) or []
            token = str(metadata.get("continue") or "")
            if token and token == query.get("continue"):
                raise Unreachable(
                    f"Cannot list {kind}: {self.host} returns the same page again and again.",
                    "Check that the gateway in front of the API server passes query parameters on.",
                )
            items = [{**item, "kind": kind} for item in items]
            yield ObjectList(items, str(metadata.get("resourceVersion", "")), bool(token))
            if not token:
                return
            query["continue"], page_size = token, next_page_size
            del items  # a page of nodes takes tens of megabytes

    def read_server_version(self) -> dict[str, t.Any]:
        """Return the API server's version object. This is the cheapest check that the server responds."""
        return self._request_json("GET", "/version", "read the API server's version") or {}

    def is_kind_served(self, kind: str) -> bool:
        """Check whether the API server offers this kind in the API version that this collection uses."""
        prefix, plural, _namespaced = rest.API_RESOURCE_BY_KIND[kind]
        discovery = (
            self._request_json("GET", f"/{prefix}", f"discover the API of {kind}", missing_ok=True) or {}
        )
        return any(resource.get("name") == plural for resource in discovery.get("resources", ()))

    def has_api_group(self, group: str) -> bool:
        """Return whether the API server serves this API group, for example one that an add-on installs."""
        return (
            self._request_json("GET", f"/apis/{group}", f"discover API group {group}", missing_ok=True)
            is not None
        )

    def read_pod_log(
        self,
        namespace: str,
        pod: str,
        container: str,
        lines: int = 0,
        max_bytes: int = 1 << 24,
        previous: bool = False,
        timeout_seconds: float | None = None,
    ) -> str:
        """Return at most ``max_bytes`` of a container's log.

        :param lines: how many of the newest lines to return; 0 returns all that the node still has.
        :param previous: read the log from before the container's last restart.
        :param timeout_seconds: overrides the request timeout.
        """
        query = f"?container={container}" + (f"&tailLines={lines}" if lines else "")
        query += "&previous=true" if previous else ""
        action = f"read the log of pod {pod}"
        try:
            path = rest.build_api_path("Pod", namespace, pod) + f"/log{query}"
            response = self._transport.send_with_retries(
                "GET",
                path,
                None,
                {},
                is_idempotent=True,
                max_bytes=max_bytes,
                timeout_seconds=timeout_seconds,
            )
        except ConnectionLost as exc:
            raise Unreachable(end_sentence(f"Cannot {action} (API server {self.host}): {exc}")) from exc
        if response.status >= 400:
            raise self._build_response_error(response, action)
        return response.body.decode(errors="replace")

    def clock_offset_seconds(self) -> float:
        """Return how far the API server's clock is ahead of the local one; 0 if it sends no Date header."""
        if self._clock_offset_seconds is None:
            self.read_server_version()
        return self._clock_offset_seconds or 0.0

    def now(self) -> float:
        """Return the Unix time, by the API server's clock if the local clock differs noticeably from it.

        The timestamps in API objects come from the API server's clock.
        """
        offset_seconds = self._clock_offset_seconds or 0.0
        return time.time() + (offset_seconds if abs(offset_seconds) > CLOCK_SKEW_TOLERANCE_SECONDS else 0.0)

    def list_pods_on_node(self, node: str) -> list[Object]:
        """Return the pods of all namespaces that use a node's capacity.

        :raises Forbidden: ``list`` on ``pods`` is not allowed at the cluster scope.
        """
        selector = f"spec.nodeName={node},status.phase!=Succeeded,status.phase!=Failed"
        query = urlencode({"fieldSelector": selector, "resourceVersion": "0"})  # the cache has a node index
        listing = self._request_json("GET", f"/api/v1/pods?{query}", f"list the pods of node {node}")
        return list((listing or {}).get("items") or ())

    def read_kubelet_stats(self, node: str) -> dict[str, t.Any]:
        """Return a kubelet's usage statistics for its pods and their volumes.

        :raises Forbidden: ``get`` on ``nodes/proxy`` is not allowed.
        """
        action = f"get statistics of node {node} (get on nodes/proxy)"
        return (
            self._request_json("GET", f"{rest.build_api_path('Node', name=node)}/proxy/stats/summary", action)
            or {}
        )

    def read_kubelet_config(self, node: str) -> dict[str, t.Any]:
        """Return a kubelet's configuration, or an empty dict if the response contains none.

        :raises Forbidden: ``get`` on ``nodes/proxy`` is not allowed.
        """
        action = f"get the configuration of node {node} (get on nodes/proxy)"
        configz = (
            self._request_json("GET", f"{rest.build_api_path('Node', name=node)}/proxy/configz", action) or {}
        )
        config = configz.get("kubeletconfig")
        return config if isinstance(config, dict) else {}

    def list_rules(self, namespace: str) -> list[Object]:
        """Return this account's RBAC rules in a namespace. Other authorizers may allow more."""
        return list(
            self._review("SelfSubjectRulesReview", {"namespace": namespace}).get("resourceRules") or ()
        )

    def is_allowed(self, verb: str, group: str, resource: str, namespace: str, name: str = "") -> bool | None:
        """Return whether the API server would allow a request; None if an authorizer has failed.

        ``resource`` may name a subresource, as in ``pods/proxy``.
        """
        plural, _slash, subresource = resource.partition("/")
        attributes = {"verb": verb, "group": group, "resource": plural, "subresource": subresource}
        spec = {"resourceAttributes": {**attributes, "namespace": namespace, "name": name}}
        status = self._review("SelfSubjectAccessReview", spec)
        if status.get("allowed"):
            return True
        return None if status.get("evaluationError") and not status.get("denied") else False

    def _review(self, kind: str, spec: Object) -> Object:
        path, action = rest.build_api_path(kind), "check this account's permissions"
        return (self._request_json("POST", path, action, {"spec": spec}) or {}).get("status") or {}

    def read_username(self) -> str:
        """Return the username that the API server associates with the current credentials."""
        review = (
            self._request_json(
                "POST", rest.build_api_path("SelfSubjectReview"), "look up the current user", {}
            )
            or {}
        )
        return str(review.get("status", {}).get("userInfo", {}).get("username", ""))

    def is_reachable(self, timeout_seconds: float = 1.0) -> bool:
        """Return whether the API server responds to a single request, without retries."""
        try:
            return (
                self._transport.send_once(
                    "GET", "/version", None, {}, timeout_seconds, max_bytes=1 << 16
                ).status
                < 500
            )
        except ConnectionLost:
            return False

    def wait_for_change(
        self, kind: str, namespace: str, since_version: str, timeout_seconds: float, name: str = ""
    ) -> None:
        """Wait until an object of the kind changes after ``since_version``, or until the timeout expires.

        :param name: watch only this object. Set it when ``since_version`` is that object's own
            resourceVersion, because other objects may already be newer.
        :raises Refused: the run must stop.
        """
        query = {"watch": "1", "resourceVersion": since_version, "timeoutSeconds": "60"}
        if name:
            query["fieldSelector"] = f"metadata.name={name}"
        next_poll_at = time.monotonic() + min(timeout_seconds, FALLBACK_POLL_SECONDS)
        try:
            path = rest.build_api_path(kind, namespace, query=query)
            response = self._transport.send_once(
                "GET", path, None, {}, timeout_seconds, max_bytes=len(WATCH_ERROR_PREFIX)
            )
            saw_change = response.status == 200 and response.body not in (b"", WATCH_ERROR_PREFIX)
        except ConnectionLost:
            saw_change = False  # a timeout only means that nothing changed
        # The pause avoids a busy loop when the watch fails at once, as when it is forbidden.
        sleep(0.0 if saw_change else next_poll_at - time.monotonic())

    # Writing

    def apply(self, obj: dict[str, t.Any], dry_run: bool = False, force: bool = False) -> dict[str, t.Any]:
        """Apply an object with server-side apply. A ``resourceVersion`` in the object is a precondition.

        :returns: the stored object or, in a dry run, the object that would be stored.
        """
        obj = self.inject_defaults(obj)
        meta = obj["metadata"]
        query = {**_build_write_query_params(dry_run), "force": str(force).lower()}
        path = rest.build_api_path(obj["kind"], meta.get("namespace", ""), meta["name"], query)
        action = f"apply {obj['kind']} {meta['name']}"
        try:
            return (
                self._request_json("PATCH", path, action, obj, content_type="application/apply-patch+yaml")
                or {}
            )
        except FieldConflict as exc:
            # The API server counts this collection's patches and its applies as two field owners, so an apply
            # can conflict with an upgrade's patch.
            if force or not exc.is_own_manager:
                raise
        return self.apply(obj, dry_run, force=True)

    def create(self, obj: Object, dry_run: bool = False, has_defaults: bool = False) -> Object:
        """Create an object that has a ``name`` or a ``generateName``, and return it.

        :param has_defaults: the caller has added the common labels and pod settings.
        :raises Conflict: the object already exists.
        """
        obj = obj if has_defaults else self.inject_defaults(obj)
        meta = obj["metadata"]
        path = rest.build_api_path(
            obj["kind"], meta.get("namespace", ""), query=_build_write_query_params(dry_run)
        )
        action = f"create {obj['kind']} {meta.get('name') or meta['generateName']}"
        return self._request_json("POST", path, action, obj) or {}

    def merge_patch(
        self,
        kind: str,
        namespace: str,
        name: str,
        patch: Object,
        dry_run: bool = False,
        subresource: str = "",
    ) -> dict[str, t.Any]:
        """Send a JSON merge patch and return the patched object.

        A null value removes a field. A ``metadata.resourceVersion`` in the patch is a precondition.

        :raises Conflict: the object has a different resourceVersion.
        """
        path = rest.build_api_path(kind, namespace, name, _build_write_query_params(dry_run), subresource)
        action = f"patch {kind} {name}"
        return (
            self._request_json("PATCH", path, action, patch, content_type="application/merge-patch+json")
            or {}
        )

    def delete(
        self,
        obj: dict[str, t.Any],
        dry_run: bool = False,
        orphan: bool = False,
        if_unchanged: bool = False,
        force: bool = False,
    ) -> None:
        """Delete an object, with its UID as a precondition. An object that is already gone is not an error.

        :param orphan: keep the object's dependents, and also make its resourceVersion a precondition.
        :param if_unchanged: also make the object's resourceVersion a precondition.
        :param force: remove a pod without waiting for its kubelet.
        """
        meta = obj["metadata"]
        body: dict[str, t.Any] = {"preconditions": {"uid": meta["uid"]}, "propagationPolicy": "Background"}
        if force:
            body["gracePeriodSeconds"] = 0
        if orphan or if_unchanged:
            body["preconditions"]["resourceVersion"] = meta["resourceVersion"]
        if orphan:
            body["propagationPolicy"] = "Orphan"

        if dry_run:
            body["dryRun"] = ["All"]
        path = rest.build_api_path(obj["kind"], meta.get("namespace", ""), meta["name"])
        self._request_json("DELETE", path, f"delete {obj['kind']} {meta['name']}", body, missing_ok=True)

    # Requests to pods

    def proxy(
        self,
        namespace: str,
        pod: str,
        port: int,
        path: str,
        body: bytes | None = None,
        headers: Mapping[str, str] | None = None,
        max_bytes: int = 1 << 20,
        retry: bool = True,
        timeout_seconds: float | None = None,
        sink: Callable[[bytes], None] | None = None,
    ) -> HttpResponse:
        """Send a request to a pod through the API server: a POST if there is a body, otherwise a GET.

        The request uses the pod proxy, or a port-forward if only that reaches the pod (``http/pod_routes``).

        :param max_bytes: the maximum number of response bytes to read.
        :param retry: retry when that may help. If False, the pod receives the request at most once.
        :param timeout_seconds: overrides the request timeout.
        :param sink: receives the body of a successful response in chunks. No chunk is delivered twice.
        :raises Unreachable: the pod did not respond. If the API server did, ``partial_result["status"]`` is
            its HTTP status.
        :raises Forbidden: access to ``pods/proxy`` is not allowed.
        :raises Unauthorized: the API server rejected the credentials.
        """
        seconds = timeout_seconds or self.request_timeout
        return self.pod_router.send(
            PodRequest(namespace, pod, port, path, body, headers or {}, max_bytes, retry, seconds, sink)
        )

    def _send_through_proxy(self, request: PodRequest) -> HttpResponse:
        namespace, pod, port, path, body, headers, max_bytes, retry, timeout_seconds, sink = request
        url = f"/api/v1/namespaces/{namespace}/pods/{pod}:{port}/proxy{path}"
        action, method = request.action, request.method
        for _attempt in range(MAX_STREAM_ATTEMPTS if retry and sink else 1):
            try:
                if retry and sink is None:
                    response = self._transport.send_with_retries(
                        method,
                        url,
                        body,
                        headers,
                        is_idempotent=True,
                        is_proxied=True,
                        max_bytes=max_bytes,
                        timeout_seconds=timeout_seconds,
                    )
                elif retry:
                    response = self._transport.send_until_admitted(
                        method, url, body, headers, timeout_seconds, max_bytes, sink
                    )
                else:
                    response = self._transport.send_once(
                        method, url, body, headers, timeout_seconds, max_bytes, sink
                    )
            except ConnectionLost as exc:
                raise Unreachable(end_sentence(f"Cannot {action}: {exc}")) from exc
            status = rest.parse_status_object(response.body)
            if status is None or not STALE_CONNECTION_PATTERN.search(str(status.get("message"))):
                break

        if rest.is_throttled(response):
            error = self._build_response_error(response, action)
            error.partial_result["status"] = response.status
            raise error
        if status is None:  # the response comes from the pod, not from the API server
            return response
        if response.status == 401:
            raise self._build_response_error(response, action)
        if response.status == 403:
            raise Forbidden(end_sentence(f"Cannot {action}: {status.get('message')}"))
        raise Unreachable(
            end_sentence(f"Cannot {action}: {status.get('message')}"),
            partial_result={"status": response.status},
        )

    # Internal helpers

    def _build_response_error(self, response: HttpResponse, action: str) -> PcError:
        error = rest.build_api_error(response, action, self.host)
        if response.status == 401 or "system:anonymous" in str(error):
            error.hint = self._transport.diagnose_rejected_credentials()
        return error

    def _request_json(
        self,
        method: str,
        path: str,
        action: str,
        body: dict[str, t.Any] | None = None,
        content_type: str = "application/json",
        missing_ok: bool = False,
    ) -> dict[str, t.Any] | None:
        is_read = method == "GET" or path.endswith("reviews")
        if not (is_read or "dryRun=" in path or (method == "DELETE" and "dryRun" in (body or {}))):
            require_right_to_write()
        data = None if body is None else rest.encode_request_body(body)
        headers = {"Accept": "application/json", "Accept-Encoding": "gzip", "Content-Type": content_type}
        try:
            timeout_seconds = DRY_RUN_TIMEOUT_SECONDS if "dryRun=" in path else None
            response = self._transport.send_with_retries(
                method,
                path,
                data,
                headers,
                is_idempotent=is_read,
                max_bytes=MAX_RESPONSE_BYTES,
                timeout_seconds=timeout_seconds,
            )
        except ConnectionLost as exc:
            raise Unreachable(
                end_sentence(f"Cannot {action} (API server {self.host}): {exc}"),
                rest.get_connection_error_hint(str(exc), self.host),
            ) from exc
        if self._clock_offset_seconds is None and "Date" in response.headers:
            server_time = email.utils.parsedate_to_datetime(response.headers["Date"])
            self._clock_offset_seconds = server_time.timestamp() - time.time()
        if response.status == 404 and missing_ok:
            return None
        if response.status >= 400:
            raise self._build_response_error(response, action)
        if len(response.body) >= MAX_RESPONSE_BYTES:
            raise _ResponseTooLarge(
                f"Cannot {action}: the response from {self.host} is larger than"
                f" {MAX_RESPONSE_BYTES >> 20} MiB.",
                "Check that this address belongs to a Kubernetes API server.",
            )
        try:
            parsed = parse_json(response.body)
        except ValueError as exc:
            raise Unreachable(
                f"Cannot {action}: the response from {self.host} is not JSON.",
                "Check that this address belongs to a Kubernetes API server.",
            ) from exc
        return parsed if isinstance(parsed, dict) else {}


def _build_write_query_params(dry_run: bool) -> dict[str, str]:
    """Return the query parameters for a write request: the field manager and, if set, the dry-run flag."""
    return {"fieldManager": FIELD_MANAGER, **({"dryRun": "All"} if dry_run else {})}


def require_statefulset(kube: Kube, namespace: str, name: str) -> dict[str, t.Any]:
    """Return a StatefulSet that must exist.

    :raises Refused: the StatefulSet does not exist.
    """
    statefulset = kube.get("StatefulSet", name, namespace)
    if statefulset is None:
        message = f"StatefulSet {name} does not exist in namespace {namespace}."
        raise Refused("set_missing", message, "Deploy the cluster first, or correct the name or namespace.")
    return statefulset


def check_configmaps_and_secrets_exist(
    kube: Kube,
    namespace: str,
    references: Mapping[tuple[str, str], bool],
    planned_objects: Iterable[Object] = (),
    referrer: str = "the pod template",
) -> list[Refused]:
    """Return a failed precondition for each missing ConfigMap or Secret that a pod needs to start.

    :param references: the result of ``pod_references.find_configmap_and_secret_references``.
    :param planned_objects: objects that are about to be created, and therefore count as existing.
    :param referrer: the words that name the pod template in the error message.
    """
    planned = {(obj["kind"], obj["metadata"]["name"]) for obj in planned_objects}
    refusals = []
    for (kind, name), is_required in sorted(references.items()):
        if not is_required or (kind, name) in planned:
            continue
        if not kube.exists(kind, name, namespace):
            message = f"{kind} {name} does not exist in namespace {namespace}, but {referrer} requires it."
            refusals.append(Refused("named_missing", message))

    return refusals
