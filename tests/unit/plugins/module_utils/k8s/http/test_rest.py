# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Mapping of API server errors to reason codes, and construction of API paths."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import calls

from tests.support.messages import mentions

FORBIDDEN = (
    'storageclasses.storage.k8s.io is forbidden: User "u" cannot create resource "storageclasses" at the'
    " cluster scope"
)
QUOTA = 'pods "x" is forbidden: exceeded quota: small, requested: pods=1, used: pods=2, limited: pods=2'
CONFLICT = 'Apply failed with 1 conflict: conflict with "kubectl-edit" using apps/v1: .spec.replicas'

CASES: list[tuple[str, int, dict[str, t.Any], str]] = [
    ("no permission", 403, {"message": FORBIDDEN, "reason": "Forbidden"}, "forbidden"),
    ("a quota", 403, {"message": QUOTA, "reason": "Forbidden"}, "invalid_object"),
    ("an expired token", 401, {"message": "Unauthorized"}, "unauthorized"),
    (
        "concurrent update",
        409,
        {"message": "the object has been modified", "reason": "Conflict"},
        "changed_meanwhile",
    ),
    (
        "field of another manager",
        409,
        {"message": CONFLICT, "details": {"causes": [{"reason": "FieldManagerConflict"}]}},
        "field_conflict",
    ),
    (
        "a field of another type",
        500,
        {"message": "failed to create typed patch object (a/x; apps/v1, Kind=StatefulSet): .spec.a"},
        "invalid_object",
    ),
    ("a bad object", 422, {"message": 'StatefulSet "x" is invalid', "reason": "Invalid"}, "invalid_object"),
    ("throttled", 429, {"message": "too many requests"}, "unreachable"),
    ("etcd timeout", 500, {"message": "etcdserver: request timed out"}, "unreachable"),
    (
        "a webhook that is down",
        500,
        {"message": 'Internal error occurred: failed calling webhook "w": connection refused'},
        "api_failing",
    ),
    ("etcd is full", 500, {"message": "etcdserver: mvcc: database space exceeded"}, "api_failing"),
]


@pytest.mark.parametrize("status, fields, reason", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_api_error_keeps_the_server_message_and_gets_a_reason_code(
    status: int, fields: dict[str, t.Any], reason: str
) -> None:
    body = json.dumps({"kind": "Status", "apiVersion": "v1", **fields}).encode()
    error = rest.build_api_error(rest.HttpResponse(status, {}, body), "do it", "https://host")
    assert error.reason == reason and fields["message"] in str(error)


def test_error_page_that_is_not_a_status_object_is_reported_with_status_code_and_host() -> None:
    error = rest.build_api_error(
        rest.HttpResponse(502, {}, b"<html>bad gateway</html>"), "do it", "https://host"
    )
    assert error.reason == "unreachable" and mentions(error, 502, "https://host")


PATHS = [
    (("Pod", "n", "p"), "/api/v1/namespaces/n/pods/p"),
    (("StorageClass", "", "ssd"), "/apis/storage.k8s.io/v1/storageclasses/ssd"),
    (("StatefulSet", "n"), "/apis/apps/v1/namespaces/n/statefulsets"),
    (("ConfigMap", "a/b", "../x"), "/api/v1/namespaces/a%2Fb/configmaps/..%2Fx"),
]


@pytest.mark.parametrize("given, path", PATHS)
def test_api_path_is_built_from_kind_namespace_and_name_with_escaping(
    given: tuple[str, ...], path: str
) -> None:
    assert rest.build_api_path(*given) == path


@pytest.mark.parametrize("kind, expected", [("Pod", ("", "pods")), ("StatefulSet", ("apps", "statefulsets"))])
def test_kind_maps_to_its_rbac_api_group_and_resource(kind: str, expected: tuple[str, str]) -> None:
    assert rest.get_api_group_and_resource(kind) == expected


PROXY_ERRORS = [
    (
        "error trying to reach service: dial tcp 10.0.0.1:1228: connect: connection refused",
        503,
        "port_closed",
    ),
    ("Read timed out. (read timeout=5)", None, "no_answer"),
    ("error trying to reach service: dial tcp 10.0.0.1:1228: i/o timeout", 503, "no_answer"),
    ('pods "x-1" not found', 404, "pod_missing"),
    ("error trying to reach service: EOF", 502, "connection_cut"),
    ("read: connection reset by peer", 502, "connection_cut"),
]


@pytest.mark.parametrize("message, status, code", PROXY_ERRORS)
def test_pod_proxy_errors_are_classified_by_message_and_status(
    message: str, status: int | None, code: str
) -> None:
    assert calls._classify_proxy_error(message, status) == code
