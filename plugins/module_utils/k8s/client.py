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
from .rest import FIELD_MANAGER, Reply
from .transport import ConnectionLost, Transport

TOO_OLD = b'{"type":"ERROR"'  # how a watch begins that ends at once, as from a version that is forgotten
REHEARSAL = 35.0  # seconds: a webhook may take thirty to say what is wrong, and nothing is written late
SKEW = 30.0  # seconds between two clocks that count as the same
UNWATCHED = 1.0  # seconds between two looks where nobody says that something has changed

# The API server reuses its connections to a pod, and does not repeat a POST if the pod has just closed one.
# A gRPC server closes the connection after a method that it does not implement.
STALE_CONNECTION = re.compile(
    r"closed idle connection|closed network connection|broken pipe|reset by peer|EOF"
)
STREAM_ATTEMPTS = 4  # the transport repeats other requests, but none whose answer is streamed


class Found(t.NamedTuple):
    """The objects of one list, and the version from which a watch goes on."""

    items: list[dict[str, t.Any]]
    version: str


class Kube:
    """A connection to one cluster; safe to use from several threads."""

    def __init__(self, auth: t.Mapping[str, t.Any], deadline: float = 5.0) -> None:
        """:param auth: kubernetes.core's connection options. :param deadline: seconds for one request with
        its repetitions.
        """
        self._wire = Transport(auth, deadline)
        self.host, self.deadline = self._wire.host, deadline
        self._ahead: float | None = None  # seconds, as the first answer tells its clock
        # What is made is given what its surroundings want of it; no caller could forget that.
        self.dress: t.Callable[[Object], Object] = lambda obj: obj
        # Called with the kind and each object that ``get`` finds; it can raise.
        self.check_read: t.Callable[[str, Object], None] = lambda kind, found: None

    @property
    def requests(self) -> int:
        """How many were sent so far."""
        return self._wire.requests

    def login_ends(self) -> str:
        """Which part of the login ends within days, in words; empty where none does."""
        return self._wire.ends_soon()

    # Reading

    def get(self, kind: str, name: str, namespace: str = "") -> dict[str, t.Any] | None:
        """One object, or None where there is none."""
        found = self._json("GET", rest.path(kind, namespace, name), f"get {kind} {name}", missing_ok=True)
        if found:
            self.check_read(kind, found)
        return found

    def exists(self, kind: str, name: str, namespace: str, surely: bool = False) -> bool:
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
            if unknown and surely:
                raise
            return unknown  # a quota or a policy speaks before anybody looks
        return False

    def find(self, kind: str, namespace: str = "", selector: str = "", fields: str = "") -> Found:
        """Every object of a kind, of one namespace where the kind has namespaces, with these labels and
        fields.
        """
        asked = {"labelSelector": selector, "fieldSelector": fields}
        path = rest.path(kind, namespace, query={key: value for key, value in asked.items() if value})
        found = self._json("GET", path, f"list {kind}", missing_ok=True) or {}
        items = [{**item, "kind": kind} for item in found.get("items", [])]

        return Found(items, str(found.get("metadata", {}).get("resourceVersion", "")))

    def version(self) -> dict[str, t.Any]:
        """The API server's version object; the cheapest proof that it answers."""
        return self._json("GET", "/version", "ask the API server's version") or {}

    def has_kind(self, kind: str) -> bool:
        """Check whether the API server offers this kind in the API version that this collection uses."""
        prefix, plural, _namespaced = rest.KINDS[kind]
        found = self._json("GET", f"/{prefix}", f"discover the API of {kind}", missing_ok=True) or {}
        return any(resource.get("name") == plural for resource in found.get("resources", ()))

    def serves(self, group: str) -> bool:
        """Has the API server this group, as an extension brings one?"""
        return self._json("GET", f"/apis/{group}", f"look for {group}", missing_ok=True) is not None

    def log(
        self,
        namespace: str,
        pod: str,
        container: str,
        lines: int = 0,
        limit: int = 1 << 24,
        before: bool = False,
        seconds: float | None = None,
    ) -> str:
        """What a container has printed: the newest ``lines``, or (0) all of what the node still keeps, at
        most ``limit`` bytes. :param before: it was started again since. :param seconds: instead of the
        deadline.
        """
        query = f"?container={container}" + (f"&tailLines={lines}" if lines else "")
        query += "&previous=true" if before else ""
        doing = f"read the log of pod {pod}"
        try:
            path = rest.path("Pod", namespace, pod) + f"/log{query}"
            reply = self._wire.send("GET", path, None, {}, safe=True, limit=limit, seconds=seconds)
        except ConnectionLost as exc:
            raise Unreachable(f"could not {doing} at {self.host}: {exc}") from exc
        if reply.status >= 400:
            raise self._refused(reply, doing)
        return reply.body.decode(errors="replace")

    def clock_offset(self) -> float:
        """Seconds by which the API server's clock is ahead of ours; 0 where it does not tell its time."""
        if self._ahead is None:
            self.version()
        return self._ahead or 0.0

    def now(self) -> float:
        """Unix time by the API server's clock, which has stamped all that it tells, where ours is another."""
        ahead = self._ahead or 0.0
        return time.time() + (ahead if abs(ahead) > SKEW else 0.0)

    def stats(self, node: str) -> dict[str, t.Any]:
        """A kubelet's own statistics: what its pods and their volumes use.

        :raises Forbidden: ``get`` on ``nodes/proxy`` is not allowed.
        """
        doing = f"get statistics of node {node} (get on nodes/proxy)"
        return self._json("GET", f"{rest.path('Node', name=node)}/proxy/stats/summary", doing) or {}

    def settings(self, node: str) -> dict[str, t.Any]:
        """A kubelet's own configuration.

        :raises Forbidden: ``get`` on ``nodes/proxy`` is not allowed.
        """
        doing = f"get the configuration of node {node} (get on nodes/proxy)"
        found = self._json("GET", f"{rest.path('Node', name=node)}/proxy/configz", doing) or {}
        told = found.get("kubeletconfig")
        return told if isinstance(told, dict) else {}

    def allowed(self, verb: str, group: str, resource: str, namespace: str) -> bool:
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
        path = rest.path("SelfSubjectAccessReview")
        review = self._json("POST", path, f"ask for permission to {verb} {resource}", body) or {}
        return bool(review.get("status", {}).get("allowed"))

    def user(self) -> str:
        """Whom the API server takes us for."""
        review = self._json("POST", rest.path("SelfSubjectReview"), "ask whose login this is", {}) or {}
        return str(review["status"]["userInfo"]["username"])

    def answers(self, seconds: float = 1.0) -> bool:
        """Does the API server itself answer now? Asked once."""
        try:
            return self._wire.once("GET", "/version", None, {}, seconds, limit=1 << 16).status < 500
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
        end = time.monotonic() + min(seconds, UNWATCHED)
        try:
            path = rest.path(kind, namespace, query=query)
            said = self._wire.once("GET", path, None, {}, seconds, limit=len(TOO_OLD))
            watched = said.status == 200 and said.body not in (b"", TOO_OLD)
        except ConnectionLost:
            watched = False  # silence for that long is an answer here
        if not watched:  # who may not watch looks from time to time, and not as often as he can
            time.sleep(max(0.0, end - time.monotonic()))

    # Writing

    def apply(self, obj: dict[str, t.Any], dry_run: bool = False, force: bool = False) -> dict[str, t.Any]:
        """Server-side apply; a ``resourceVersion`` in the object is its precondition.

        :returns: the object as it is (or, in a dry run, would be) stored.
        """
        obj = self.dress(obj)
        meta = obj["metadata"]
        query = {**_written(dry_run), "force": str(force).lower()}
        path = rest.path(obj["kind"], meta.get("namespace", ""), meta["name"], query)
        doing = f"apply {obj['kind']} {meta['name']}"
        try:
            return self._json("PATCH", path, doing, obj, content="application/apply-patch+yaml") or {}
        except FieldConflict as exc:
            if force or not exc.is_own_manager:
                raise
        return self.apply(obj, dry_run, force=True)

    def create(self, obj: dict[str, t.Any], dry_run: bool = False) -> dict[str, t.Any]:
        """Make an object that must not exist yet; ``generateName`` is as good as a name.

        :raises Conflict: it exists.
        """
        obj = self.dress(obj)
        meta = obj["metadata"]
        path = rest.path(obj["kind"], meta.get("namespace", ""), query=_written(dry_run))
        doing = f"create {obj['kind']} {meta.get('name') or meta['generateName']}"
        return self._json("POST", path, doing, obj) or {}

    def merge(
        self, kind: str, namespace: str, name: str, patch: Object, dry_run: bool = False, part: str = ""
    ) -> dict[str, t.Any]:
        """JSON merge patch: null removes a field; a ``metadata.resourceVersion`` in it is its precondition.

        :param part: a subresource. :raises Conflict: the object is of another version.
        """
        path = rest.path(kind, namespace, name, _written(dry_run), part)
        doing = f"patch {kind} {name}"
        return self._json("PATCH", path, doing, patch, content="application/merge-patch+json") or {}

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
        path = rest.path(obj["kind"], meta.get("namespace", ""), meta["name"])
        self._json("DELETE", path, f"delete {obj['kind']} {meta['name']}", body, missing_ok=True)

    # Reaching a pod

    def proxy(
        self,
        namespace: str,
        pod: str,
        port: int,
        path: str,
        body: bytes | None = None,
        headers: t.Mapping[str, str] | None = None,
        limit: int = 1 << 20,
        repeat: bool = True,
        seconds: float | None = None,
        sink: t.Callable[[bytes], None] | None = None,
    ) -> Reply:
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
        for _attempt in range(STREAM_ATTEMPTS if repeat and sink else 1):
            try:
                if repeat and sink is None:
                    reply = self._wire.send(
                        method, url, body, headers or {}, safe=True, member=True, limit=limit, seconds=seconds
                    )
                else:
                    seconds = seconds or self._wire.deadline
                    reply = self._wire.once(
                        method, url, body, headers or {}, seconds, limit, sink, safe=repeat
                    )
            except ConnectionLost as exc:
                raise Unreachable(f"could not {doing}: {exc}") from exc
            status = rest.status_object(reply.body)
            if status is None or not STALE_CONNECTION.search(str(status.get("message"))):
                break

        if status is None:  # the member's own words
            return reply
        if reply.status == 401:
            raise self._refused(reply, doing)
        if reply.status == 403:
            raise Forbidden(
                f"could not {doing}: {status.get('message')}", f"allow {method.lower()} on pods/proxy"
            )
        raise Unreachable(
            f"could not {doing}: {status.get('message')}", partial_result={"status": reply.status}
        )

    # Inside

    def _refused(self, reply: Reply, doing: str) -> PcError:
        error = rest.error(reply, doing, self.host)
        if reply.status == 401 or "system:anonymous" in str(error):
            error.hint = self._wire.doubts()
        return error

    def _json(
        self,
        method: str,
        path: str,
        doing: str,
        body: dict[str, t.Any] | None = None,
        content: str = "application/json",
        missing_ok: bool = False,
    ) -> dict[str, t.Any] | None:
        data = None if body is None else json.dumps(body).encode()
        headers = {"Accept": "application/json", "Content-Type": content}
        try:
            seconds = REHEARSAL if "dryRun=" in path else None
            reply = self._wire.send(method, path, data, headers, safe=method == "GET", seconds=seconds)
        except ConnectionLost as exc:
            raise Unreachable(
                f"could not {doing} at {self.host}: {exc}", rest.way_out(str(exc), self.host)
            ) from exc
        if self._ahead is None and "Date" in reply.headers:
            told = email.utils.parsedate_to_datetime(reply.headers["Date"])
            self._ahead = told.timestamp() - time.time()
        if reply.status == 404 and missing_ok:
            return None
        if reply.status >= 400:
            raise self._refused(reply, doing)
        try:
            found = parse_json(reply.body)
        except ValueError as exc:
            raise Unreachable(
                f"could not {doing}: {self.host} does not speak JSON", "is this a Kubernetes API server?"
            ) from exc
        return found if isinstance(found, dict) else {}


def _written(dry_run: bool) -> dict[str, str]:
    """The query of all that is written: in whose name, and whether only to try it."""
    return {"fieldManager": FIELD_MANAGER, **({"dryRun": "All"} if dry_run else {})}


def live_set(kube: Kube, namespace: str, name: str) -> dict[str, t.Any]:
    """The StatefulSet.

    :raises Refused: there is none.
    """
    found = kube.get("StatefulSet", name, namespace)
    if found is None:
        text = f"StatefulSet {name} does not exist in namespace {namespace}"
        raise Refused("set_missing", text, "deploy first, or correct the name or namespace")
    return found


def missing_names(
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
