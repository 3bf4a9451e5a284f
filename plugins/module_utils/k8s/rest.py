# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API server's REST, without a socket: where a kind lives, and what a refusal means."""

from __future__ import annotations

import re
import typing as t
from urllib.parse import quote, urlencode

from ..aliases import Object
from ..errors import (
    ApiServerFailing,
    Conflict,
    FieldConflict,
    Forbidden,
    InvalidObject,
    PcError,
    Unauthorized,
    Unreachable,
)
from ..redact import format_safe_excerpt
from ..untrusted import parse_json

FIELD_MANAGER = "robustmq.placement_center"

_ADMISSION_API_PREFIX = "apis/admissionregistration.k8s.io/v1"
# kind -> (API prefix, plural, namespaced)
API_RESOURCE_BY_KIND: dict[str, tuple[str, str, bool]] = {
    "ConfigMap": ("api/v1", "configmaps", True),
    "ControllerRevision": ("apis/apps/v1", "controllerrevisions", True),
    "CSIDriver": ("apis/storage.k8s.io/v1", "csidrivers", False),
    "DaemonSet": ("apis/apps/v1", "daemonsets", False),  # asked for in all namespaces
    "EndpointSlice": ("apis/discovery.k8s.io/v1", "endpointslices", True),
    "Event": ("api/v1", "events", True),
    "Job": ("apis/batch/v1", "jobs", True),
    "Lease": ("apis/coordination.k8s.io/v1", "leases", True),
    "LimitRange": ("api/v1", "limitranges", True),
    "Namespace": ("api/v1", "namespaces", False),
    "NetworkPolicy": ("apis/networking.k8s.io/v1", "networkpolicies", True),
    "Node": ("api/v1", "nodes", False),
    "PersistentVolume": ("api/v1", "persistentvolumes", False),
    "PersistentVolumeClaim": ("api/v1", "persistentvolumeclaims", True),
    "Pod": ("api/v1", "pods", True),
    "PodDisruptionBudget": ("apis/policy/v1", "poddisruptionbudgets", True),
    "ResourceQuota": ("api/v1", "resourcequotas", True),
    "Secret": ("api/v1", "secrets", True),
    "SelfSubjectAccessReview": ("apis/authorization.k8s.io/v1", "selfsubjectaccessreviews", False),
    "SelfSubjectReview": ("apis/authentication.k8s.io/v1", "selfsubjectreviews", False),
    "Service": ("api/v1", "services", True),
    "StatefulSet": ("apis/apps/v1", "statefulsets", True),
    "StorageClass": ("apis/storage.k8s.io/v1", "storageclasses", False),
    "ValidatingAdmissionPolicy": (_ADMISSION_API_PREFIX, "validatingadmissionpolicies", False),
    "ValidatingAdmissionPolicyBinding": (_ADMISSION_API_PREFIX, "validatingadmissionpolicybindings", False),
    "VolumeAttachment": ("apis/storage.k8s.io/v1", "volumeattachments", False),
    "VolumeSnapshot": ("apis/snapshot.storage.k8s.io/v1", "volumesnapshots", True),
    "VolumeSnapshotClass": ("apis/snapshot.storage.k8s.io/v1", "volumesnapshotclasses", False),
    "VolumeSnapshotContent": ("apis/snapshot.storage.k8s.io/v1", "volumesnapshotcontents", False),
}


LOG_IN_AGAIN_HINT = "log in again, or fetch the kubeconfig anew"
CREDENTIALS_REJECTED_MESSAGE = "the credentials are missing, wrong or expired"
SLOW_REAUTHENTICATION_MESSAGE = "the new login came after the time of this write"
# What stands in the words of a connection that failed -> what to do; the first that fits.
HINT_BY_CONNECTION_ERROR = {
    SLOW_REAUTHENTICATION_MESSAGE: "run again; a program that is slow to log in needs more request_timeout",
    "alert certificate expired": f"the client's certificate has expired: {LOG_IN_AGAIN_HINT}",
    "certificate has expired": (
        "the API server's certificate has expired: renew it (kubeadm certs renew apiserver), or set this"
        " host's clock: date"
    ),
    "certificate is not yet valid": "set this host's clock: date",
    "certificate is not valid for": (
        "take an address that the certificate names, or name it in the kubeconfig: tls-server-name"
    ),
    "mismatch, certificate": (
        "take an address that the certificate names, or name it in the kubeconfig: tls-server-name"
    ),
    "certificate verify failed": (
        "the API server's certificate is not signed by the kubeconfig's authority: fetch the kubeconfig anew,"
        " or name it: K8S_AUTH_CA_CERT=PATH"
    ),
    "wrong version number": (
        "nothing speaks TLS there: correct the port, or https, of server in the kubeconfig"
    ),
    "Failed to resolve": (
        "no such host: correct server in the kubeconfig; ``kubectl config view --minify`` shows it"
    ),
}
MAX_ATTEMPTS = (
    10  # attempts; of 20 requests that each fail with 30 %, all succeed but once in ten thousand times
)


class HttpResponse(t.NamedTuple):
    """One HTTP answer, whole."""

    status: int
    headers: t.Mapping[str, str]
    body: bytes


def get_group_and_plural(kind: str) -> tuple[str, str]:
    """API group and plural of a kind, as RBAC names them; the core group is an empty string."""
    prefix, plural, _namespaced = API_RESOURCE_BY_KIND[kind]
    return prefix.split("/")[1] if prefix.startswith("apis/") else "", plural


def build_path(
    kind: str, namespace: str = "", name: str = "", query: t.Mapping[str, str] | None = None, part: str = ""
) -> str:
    """Where the API server keeps an object, a subresource (``part``), or with no name all of a kind."""
    prefix, plural, namespaced = API_RESOURCE_BY_KIND[kind]
    parts = [prefix]
    if namespaced:
        parts += ["namespaces", quote(namespace, safe="")]
    parts.append(plural)
    if name:
        parts.append(quote(name, safe=""))
    if part:
        parts.append(part)

    where = "/" + "/".join(parts)
    return f"{where}?{urlencode(query)}" if query else where


# Its words for a field that is unknown or of another type, which it tells as a failure of its own (500).
SCHEMA_MISMATCH_MESSAGE = "failed to create typed patch object"


def parse_status_object(body: bytes) -> Object | None:
    """The API server's own failure (``kind: Status``), or None where the body is somebody else's."""
    try:
        found = parse_json(body)
    except ValueError:
        return None
    is_status = isinstance(found, dict) and (found.get("kind"), found.get("apiVersion")) == ("Status", "v1")
    return found if is_status else None


# What an API server says of those behind it, which it has to ask and which do not answer as they should.
BACKEND_FAILURE_PATTERN = re.compile(
    r"failed calling (admission )?webhook|conversion webhook for|database space exceeded"
)
ANONYMOUS_USER = "system:anonymous"  # whom an API server sees that has been shown nothing
# With this number answers whoever stands in front of a server, as a balancer.
GATEWAY_ERROR_STATUSES = (502, 503, 504)


def is_authentication_failure(reply: HttpResponse, path: str) -> bool:
    """Does the API server, or who stands in front of it, want another login? A member and a kubelet have
    words of their own.
    """
    if reply.status == 403:
        return ANONYMOUS_USER in str((parse_status_object(reply.body) or {}).get("message"))
    return reply.status == 401 and ("/proxy/" not in path or parse_status_object(reply.body) is not None)


def is_access_denied(reply: HttpResponse, path: str) -> bool:
    """Does the API server say that this user may not, or is none?"""
    if reply.status != 403:
        return is_authentication_failure(reply, path)
    status = parse_status_object(reply.body) or {}
    return "User " in str(status.get("message"))


def is_certificate_error(words: str) -> bool:
    """Did a handshake fail because one side does not accept the other's certificate?"""
    return "certificate" in words or "unknown ca" in words


HTML_TAG_PATTERN = re.compile(r"<(style|script).*?</\1>|<[^>]*>", re.DOTALL)
MAX_ERROR_PAGE_BYTES, MAX_ERROR_PAGE_EXCERPT_LENGTH = (
    4000,
    200,
)  # bytes of another's page that are read, and characters that are told
MAX_RETRY_AFTER_SECONDS = 1.0  # of several API servers another may answer at once


def read_retry_after_seconds(reply: HttpResponse) -> float:
    """After how many seconds a busy server wants to be asked again; 0 where it does not say."""
    wish = str(reply.headers.get("Retry-After") or "")
    return min(MAX_RETRY_AFTER_SECONDS, float(wish)) if wish.isascii() and wish.isdigit() else 0.0


def get_max_attempts(reply: HttpResponse, safe: bool, member: bool) -> int:
    """How often a request that ended so may be sent altogether.

    :param safe: sending it twice changes nothing. :param member: it went on to a member, whose own words are
        final.
    """
    if member:
        status = parse_status_object(reply.body)
        if status is None:
            return MAX_ATTEMPTS if reply.status in GATEWAY_ERROR_STATUSES and not _is_json(reply.body) else 1
        if reply.status != 429 and reply.status < 500:
            return 1
        stale = "error trying to reach service" in str(status.get("message"))  # as its old connection may be
        return 2 if stale else MAX_ATTEMPTS
    if reply.status == 429:
        return MAX_ATTEMPTS
    return (
        MAX_ATTEMPTS
        if safe and reply.status >= 500 and SCHEMA_MISMATCH_MESSAGE.encode() not in reply.body
        else 1
    )


def build_api_error(reply: HttpResponse, doing: str, host: str) -> PcError:
    """The error that a refusal means; ``doing`` completes "could not"."""
    status = parse_status_object(reply.body)
    said = "" if status is None else str(status.get("message") or f"HTTP {reply.status} from {host}")
    text = f"could not {doing}: {said or _format_error_page(reply, host)}"

    if reply.status == 401:
        return Unauthorized(text, f"{CREDENTIALS_REJECTED_MESSAGE}: {LOG_IN_AGAIN_HINT}")
    if reply.status == 403 and status is None:
        return Forbidden(text, "Kubernetes has not said this: ask who keeps the gateway or proxy before it")
    if reply.status == 403 and "User " in said:  # else admission speaks: a quota, a namespace that ends
        return Forbidden(text, "grant that verb on that resource to this user")
    if reply.status == 409 and status is not None:
        return _build_conflict_error(status, text)
    if SCHEMA_MISMATCH_MESSAGE in said:
        return InvalidObject(text, "correct the name or the type of the field at the end of these words")
    if 400 <= reply.status < 500 and reply.status != 429:
        return InvalidObject(text)
    return ApiServerFailing(text) if BACKEND_FAILURE_PATTERN.search(said) else Unreachable(text)


def _build_conflict_error(status: Object, text: str) -> Conflict:
    causes = status.get("details", {}).get("causes", [])
    owners = [str(c.get("message")) for c in causes if c.get("reason") == "FieldManagerConflict"]
    if not owners:
        return Conflict(text, "run again: the state is read afresh")
    own = all(f'conflict with "{FIELD_MANAGER}"' in owner for owner in owners)
    hint = "say ``force: true`` (``pc_force=true``) to take these fields over, or leave them to their owner"
    return FieldConflict(text, hint, own)


def _format_error_page(reply: HttpResponse, host: str) -> str:
    """An answer that is none of the API server's, in words: a gateway's, a balancer's, a proxy's."""
    page = reply.body[:MAX_ERROR_PAGE_BYTES].decode(errors="replace")
    said = format_safe_excerpt(HTML_TAG_PATTERN.sub(" ", page), MAX_ERROR_PAGE_EXCERPT_LENGTH)
    return f"HTTP {reply.status} from {host}{said and f': {said}'}"


def _is_json(body: bytes) -> bool:
    try:
        parse_json(body)
    except ValueError:
        return False
    return True


def get_connection_hint(words: str, host: str) -> str:
    """What to do about an API server that could not be asked."""
    return next(
        (way for mark, way in HINT_BY_CONNECTION_ERROR.items() if mark in words),
        f"is the API server up, and this its address? curl -k -m 5 {host}/version",
    )


def format_urllib3_error(exc: Exception) -> str:
    """urllib3's message without the pool object in front."""
    return str(exc).split(">: ", 1)[-1]
