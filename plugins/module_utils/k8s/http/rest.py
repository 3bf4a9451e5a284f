# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build REST paths for the Kubernetes API, and interpret its error responses. Pure."""

from __future__ import annotations

import json
import re
import typing as t
from collections.abc import Mapping
from urllib.parse import quote, urlencode

from ...base.aliases import Object
from ...base.errors import (
    ApiServerFailing,
    Conflict,
    FieldConflict,
    Forbidden,
    InvalidObject,
    PcError,
    Unauthorized,
    Unreachable,
    end_sentence,
)
from ...base.redact import format_safe_excerpt
from ...base.untrusted import parse_json, parse_non_negative_int

# Patches and applies share this name. Users have configured their GitOps tools with it, so it must stay.
FIELD_MANAGER = "robustmq.placement_center"

_ADMISSION_API_PREFIX = "apis/admissionregistration.k8s.io/v1"
# kind -> (API prefix, plural, namespaced)
API_RESOURCE_BY_KIND: dict[str, tuple[str, str, bool]] = {
    "ClusterRole": ("apis/rbac.authorization.k8s.io/v1", "clusterroles", False),
    "ClusterRoleBinding": ("apis/rbac.authorization.k8s.io/v1", "clusterrolebindings", False),
    "ConfigMap": ("api/v1", "configmaps", True),
    "ControllerRevision": ("apis/apps/v1", "controllerrevisions", True),
    "CronJob": ("apis/batch/v1", "cronjobs", True),
    "CSIDriver": ("apis/storage.k8s.io/v1", "csidrivers", False),
    "Deployment": ("apis/apps/v1", "deployments", True),
    "Endpoints": ("api/v1", "endpoints", True),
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
    "PodMonitor": ("apis/monitoring.coreos.com/v1", "podmonitors", True),
    # These three kinds are namespaced, but are always listed across all namespaces.
    "Prometheus": ("apis/monitoring.coreos.com/v1", "prometheuses", False),
    "PrometheusAgent": ("apis/monitoring.coreos.com/v1alpha1", "prometheusagents", False),
    "ThanosRuler": ("apis/monitoring.coreos.com/v1", "thanosrulers", False),
    "PrometheusRule": ("apis/monitoring.coreos.com/v1", "prometheusrules", True),
    "ResourceQuota": ("api/v1", "resourcequotas", True),
    "Role": ("apis/rbac.authorization.k8s.io/v1", "roles", True),
    "RoleBinding": ("apis/rbac.authorization.k8s.io/v1", "rolebindings", True),
    "Secret": ("api/v1", "secrets", True),
    "SelfSubjectAccessReview": ("apis/authorization.k8s.io/v1", "selfsubjectaccessreviews", False),
    "SelfSubjectRulesReview": ("apis/authorization.k8s.io/v1", "selfsubjectrulesreviews", False),
    "SelfSubjectReview": ("apis/authentication.k8s.io/v1", "selfsubjectreviews", False),
    "Service": ("api/v1", "services", True),
    "ServiceAccount": ("api/v1", "serviceaccounts", True),
    "StatefulSet": ("apis/apps/v1", "statefulsets", True),
    "StorageClass": ("apis/storage.k8s.io/v1", "storageclasses", False),
    "ValidatingAdmissionPolicy": (_ADMISSION_API_PREFIX, "validatingadmissionpolicies", False),
    "ValidatingAdmissionPolicyBinding": (_ADMISSION_API_PREFIX, "validatingadmissionpolicybindings", False),
    "VolumeAttachment": ("apis/storage.k8s.io/v1", "volumeattachments", False),
    "VolumeSnapshot": ("apis/snapshot.storage.k8s.io/v1", "volumesnapshots", True),
    "VolumeSnapshotClass": ("apis/snapshot.storage.k8s.io/v1", "volumesnapshotclasses", False),
    "VolumeSnapshotContent": ("apis/snapshot.storage.k8s.io/v1", "volumesnapshotcontents", False),
}


LOG_IN_AGAIN_HINT = "Log in again, or download the kubeconfig again."
CREDENTIALS_REJECTED_MESSAGE = "The Kubernetes credentials are missing, wrong or expired."
SLOW_REAUTHENTICATION_MESSAGE = "the write was not retried, because renewing the credentials took too long"
_RAISE_TIMEOUT_ADVICE = "set ``pc_request_timeout=30`` (module option request_timeout)."
THROTTLED_HINT = f"The API server is overloaded or shutting down. To wait longer, {_RAISE_TIMEOUT_ADVICE}"
# Text in a connection error -> hint. The first match is used.
HINT_BY_CONNECTION_ERROR = {
    SLOW_REAUTHENTICATION_MESSAGE: (
        f"Run the playbook again. If the credential plugin is slow, {_RAISE_TIMEOUT_ADVICE}"
    ),
    "alert certificate expired": f"The client certificate has expired. {LOG_IN_AGAIN_HINT}",
    "certificate has expired": (
        "The API server's certificate has expired. Renew it (``kubeadm certs renew apiserver``), or correct"
        " this host's clock if ``date`` shows the wrong time."
    ),
    "certificate is not yet valid": "Check this host's clock with ``date``, and correct it.",
    "certificate is not valid for": (
        "Use an address that is listed in the API server's certificate, or set tls-server-name in the"
        " kubeconfig to a listed name."
    ),
    "mismatch, certificate": (
        "Use an address that is listed in the API server's certificate, or set tls-server-name in the"
        " kubeconfig to a listed name."
    ),
    "certificate verify failed": (
        "The API server's certificate is not signed by the kubeconfig's CA. Download the kubeconfig again, or"
        " set ``K8S_AUTH_CA_CERT=PATH`` to the right CA file."
    ),
    "wrong version number": (
        "The server does not use TLS on this port. Correct the port or the scheme (https) of the server URL"
        " in the kubeconfig."
    ),
    "Read timed out": f"If the API server or the network is slow, {_RAISE_TIMEOUT_ADVICE}",
    "connect to proxy": "Check the proxy in K8S_AUTH_PROXY, in the kubeconfig's proxy-url or in HTTPS_PROXY.",
    "Failed to resolve": (
        "The API server's host name does not resolve. Correct the server URL in the kubeconfig."
        " ``kubectl config view --minify`` shows that URL."
    ),
}
# If 30% of all attempts fail, a series of 20 requests still fails only about once in 10,000 runs.
MAX_ATTEMPTS = 10


class HttpResponse(t.NamedTuple):
    """An HTTP response whose body has been read."""

    status: int
    headers: Mapping[str, str]
    body: bytes


def get_api_group_and_resource(kind: str) -> tuple[str, str]:
    """Return a kind's API group and plural name as RBAC uses them. The core group is an empty string."""
    prefix, plural, _namespaced = API_RESOURCE_BY_KIND[kind]
    return prefix.split("/")[1] if prefix.startswith("apis/") else "", plural


def build_api_path(
    kind: str,
    namespace: str = "",
    name: str = "",
    query: Mapping[str, str] | None = None,
    subresource: str = "",
) -> str:
    """Return the API path of an object or of its subresource.

    If ``name`` is empty, return the path that lists all objects of the kind.
    """
    prefix, plural, namespaced = API_RESOURCE_BY_KIND[kind]
    parts = [prefix]
    if namespaced:
        parts += ["namespaces", quote(namespace, safe="")]
    parts.append(plural)
    if name:
        parts.append(quote(name, safe=""))
    if subresource:
        parts.append(subresource)

    path = "/" + "/".join(parts)
    return f"{path}?{urlencode(query)}" if query else path


# The API server's message for an unknown or wrongly typed field. It reports this client error as HTTP 500.
SCHEMA_MISMATCH_MESSAGE = "failed to create typed patch object"


def parse_status_object(body: bytes) -> Object | None:
    """Return the body as a Kubernetes ``Status`` object, or None if the body is anything else."""
    try:
        parsed = parse_json(body)
    except ValueError:
        return None
    is_status = isinstance(parsed, dict) and (parsed.get("kind"), parsed.get("apiVersion")) == (
        "Status",
        "v1",
    )
    return parsed if is_status else None


# The API server's messages for a failure in something that it depends on: a webhook or etcd.
BACKEND_FAILURE_PATTERN = re.compile(
    r"failed calling (admission )?webhook|conversion webhook for|database space exceeded"
)
ANONYMOUS_USER = "system:anonymous"  # the username of a request without credentials
# Statuses that a load balancer or gateway in front of a server returns.
GATEWAY_ERROR_STATUSES = (502, 503, 504)


def is_authentication_failure(response: HttpResponse, path: str) -> bool:
    """Return whether the API server, or a gateway in front of it, rejected the credentials.

    A 401 that a member or a kubelet sends through the API server's proxy does not count.
    """
    if response.status == 403:
        return ANONYMOUS_USER in str((parse_status_object(response.body) or {}).get("message"))
    return response.status == 401 and (
        "/proxy/" not in path or parse_status_object(response.body) is not None
    )


def is_access_denied(response: HttpResponse, path: str) -> bool:
    """Return whether the request failed authentication or was denied by RBAC."""
    if response.status != 403:
        return is_authentication_failure(response, path)
    status = parse_status_object(response.body) or {}
    return "User " in str(status.get("message"))


def is_certificate_error(error_text: str) -> bool:
    """Return whether a TLS handshake failed because one side rejected the other's certificate."""
    return "certificate" in error_text or "unknown ca" in error_text


HTML_TAG_PATTERN = re.compile(r"<(style|script).*?</\1>|<[^>]*>", re.DOTALL)
# How many bytes of a gateway's error page are read, and how many characters of it are shown.
MAX_ERROR_PAGE_BYTES, MAX_ERROR_PAGE_EXCERPT_LENGTH = 4000, 200
SHORT_RETRY_DELAY_SECONDS = 1.0
_ESCAPED_CHARACTER_PATTERN = re.compile(r"[\x7f-\uffff]")


def is_throttled(response: HttpResponse) -> bool:
    """Return whether the API server, or a gateway in front of it, turned the request away with HTTP 429.

    An API server that is overloaded or shutting down sends plain text with ``Retry-After``, not a Status.
    """
    return response.status == 429 and (
        "Retry-After" in response.headers or parse_status_object(response.body) is not None
    )


def choose_retry_delay_seconds(response: HttpResponse, remaining_seconds: float) -> float:
    """Return how long to wait before the next attempt, from ``Retry-After``; 0 if the response has none.

    A throttled request waits as long as the server asks, if the timeout leaves time for an attempt after
    that. Any other request waits only briefly, because another API server replica may respond at once.
    """
    requested = parse_non_negative_int(response.headers.get("Retry-After")) or 0
    if response.status == 429 and requested + SHORT_RETRY_DELAY_SECONDS <= remaining_seconds:
        return requested
    return min(requested, SHORT_RETRY_DELAY_SECONDS, remaining_seconds / 2)


def encode_request_body(body: Object) -> bytes:
    """Encode an object as JSON that is also valid YAML, which is how a server-side apply is parsed.

    YAML rejects the surrogate pairs with which JSON escapes an emoji, so such characters stay as UTF-8. All
    others are escaped, because YAML treats some of them as line breaks or forbids them.
    """
    text = json.dumps(body, ensure_ascii=False)
    return _ESCAPED_CHARACTER_PATTERN.sub(lambda match: f"\\u{ord(match[0]):04x}", text).encode()


def get_max_attempts(response: HttpResponse, is_idempotent: bool, is_proxied: bool) -> int:
    """Return the total number of attempts allowed for a request that got this response.

    :param is_idempotent: sending the request twice is harmless.
    :param is_proxied: the request was proxied to a member. A response from the member itself is final.
    """
    if is_throttled(response):
        return MAX_ATTEMPTS
    if is_proxied:
        status = parse_status_object(response.body)
        if status is None:
            return (
                MAX_ATTEMPTS
                if response.status in GATEWAY_ERROR_STATUSES and not _is_json(response.body)
                else 1
            )
        if response.status < 500:
            return 1
        # The API server may have reused a stale connection to the pod, so one retry is worthwhile.
        may_be_stale = "error trying to reach service" in str(status.get("message"))
        return 2 if may_be_stale else MAX_ATTEMPTS
    if response.status == 429:
        return MAX_ATTEMPTS
    return (
        MAX_ATTEMPTS
        if is_idempotent and response.status >= 500 and SCHEMA_MISMATCH_MESSAGE.encode() not in response.body
        else 1
    )


def build_api_error(response: HttpResponse, action: str, host: str) -> PcError:
    """Return the exception for an error response.

    :param action: what the request tried to do. It follows "Cannot" in the message.
    """
    status = parse_status_object(response.body)
    server_message = (
        "" if status is None else str(status.get("message") or f"HTTP {response.status} from {host}")
    )
    message = end_sentence(f"Cannot {action}: {server_message or _format_error_page(response, host)}")

    if response.status == 401:
        return Unauthorized(message, f"{CREDENTIALS_REJECTED_MESSAGE} {LOG_IN_AGAIN_HINT}")
    if response.status == 403 and status is None:
        return Forbidden(
            message,
            "A gateway or proxy in front of the API server denied the request. Contact its administrator.",
        )
    # Any other 403 comes from admission control, for example for a quota or a terminating namespace.
    if response.status == 403 and "User " in server_message:
        return Forbidden(message)
    if response.status == 409 and status is not None:
        return _build_conflict_error(status, message)
    if SCHEMA_MISMATCH_MESSAGE in server_message:
        return InvalidObject(message, "Correct the name or type of the field named at the end of the error.")
    if response.status == 429:
        return Unreachable(message, THROTTLED_HINT)
    if response.status == 410:  # the list changed too much between two pages
        return Unreachable(message, "Run the playbook again.")
    if 400 <= response.status < 500:
        return InvalidObject(message)
    return (
        ApiServerFailing(message) if BACKEND_FAILURE_PATTERN.search(server_message) else Unreachable(message)
    )


def _build_conflict_error(status: Object, message: str) -> PcError:
    causes = status.get("details", {}).get("causes", [])
    conflicts = [
        str(cause.get("message")) for cause in causes if cause.get("reason") == "FieldManagerConflict"
    ]
    if not conflicts:
        return Conflict(message, "Run the playbook again. It will read the object's current state.")
    is_own_manager = all(f'conflict with "{FIELD_MANAGER}"' in conflict for conflict in conflicts)
    hint = (
        "Set ``pc_force=true`` (module option ``force: true``) to take ownership of the conflicting fields,"
        " or leave them to their current field manager."
    )
    return FieldConflict(message, hint, is_own_manager)


def _format_error_page(response: HttpResponse, host: str) -> str:
    """Summarize an error page from a gateway, load balancer or proxy in one line."""
    page = response.body[:MAX_ERROR_PAGE_BYTES].decode(errors="replace")
    excerpt = format_safe_excerpt(HTML_TAG_PATTERN.sub(" ", page), MAX_ERROR_PAGE_EXCERPT_LENGTH)
    return f"HTTP {response.status} from {host}{excerpt and f': {excerpt}'}"


def _is_json(body: bytes) -> bool:
    try:
        parse_json(body)
    except ValueError:
        return False
    return True


def get_connection_error_hint(error_text: str, host: str) -> str:
    """Return the hint for a failed connection to the API server."""
    return next(
        (hint for fragment, hint in HINT_BY_CONNECTION_ERROR.items() if fragment in error_text),
        f"Check that the API server is running at this address: ``curl -k -m 5 {host}/version``.",
    )


def format_urllib3_error(exc: Exception) -> str:
    """Return urllib3's error message without the leading description of the pool object."""
    return str(exc).split(">: ", 1)[-1]
