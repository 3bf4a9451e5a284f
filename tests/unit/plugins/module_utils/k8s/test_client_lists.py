# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists arrive in compressed pages, request bodies survive a YAML parser, and throttling is waited out."""

from __future__ import annotations

import gzip
import json
import pathlib
from collections.abc import Callable, Iterator
from http.server import BaseHTTPRequestHandler

import pytest
import yaml
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Unreachable
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import client
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import rest
from hypothesis import example, given
from hypothesis import strategies as st

from tests.support.recording_servers import Authority, RecordingApiServer

from .http.test_transport import (
    Answer,
    proxy_get,
    read,
    respond_with_error,
    respond_with_json,
    serve_responses,
    stream,
)


@pytest.fixture
def server(tmp_path: pathlib.Path) -> Iterator[RecordingApiServer]:
    """Yield a server whose CA has no key identifiers, which Python 3.13 would reject by default."""
    authority = Authority("old", is_old=True)
    (tmp_path / "ca").write_bytes(authority.pem)
    with RecordingApiServer(authority, tmp_path).serve_in_background() as running:
        running.pod_count = 1200
        yield running


@pytest.fixture
def kube(server: RecordingApiServer, tmp_path: pathlib.Path) -> client.Kube:
    return client.Kube({"host": server.url, "api_key": "k", "ca_cert": str(tmp_path / "ca")}, 30)


def test_listing_objects_reads_every_page_with_the_same_label_selector(
    server: RecordingApiServer, kube: client.Kube
) -> None:
    listing = kube.list_objects("Pod", "n", "a=b")
    assert [pod["metadata"]["name"] for pod in listing.items] == [f"p{number}" for number in range(1200)]
    assert listing.resource_version == "7"
    assert [(each.query["labelSelector"], each.accepts_gzip) for each in server.requests] == [
        ("a=b", True)
    ] * 3


def test_next_page_of_an_object_list_is_not_requested_until_the_caller_reads_it(
    server: RecordingApiServer, kube: client.Kube
) -> None:
    assert len(next(kube.iter_pages("Pod", "n", first_page_size=10)).items) == 10
    assert len(server.requests) == 1


def test_list_pages_shrink_until_they_fit_the_response_size_limit(
    kube: client.Kube, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(client, "MAX_RESPONSE_BYTES", 4000)
    assert len(kube.list_objects("Pod", "n").items) == 1200
    monkeypatch.setattr(client, "MAX_RESPONSE_BYTES", 50)
    with pytest.raises(Unreachable, match="larger than"):
        kube.list_objects("Pod", "n")


FIRST_PAGE = respond_with_json(200, metadata={"continue": "next"}, items=[{"metadata": {"name": "a"}}])


@pytest.mark.parametrize(
    "second_page", [respond_with_error(410, "too old"), respond_with_error(500, "etcd"), FIRST_PAGE]
)
def test_listing_objects_fails_instead_of_returning_a_partial_list_when_a_later_page_fails(
    second_page: Answer,
) -> None:
    with serve_responses(FIRST_PAGE, *[second_page] * rest.MAX_ATTEMPTS) as kube, pytest.raises(Unreachable):
        kube.list_objects("Pod", "n")


def respond_with_bytes(status: int, body: bytes, headers: dict[str, str]) -> Answer:
    def answer(request: BaseHTTPRequestHandler) -> None:
        request.send_response(status)
        for name, value in {**headers, "Content-Length": str(len(body))}.items():
            request.send_header(name, value)
        request.end_headers()
        request.wfile.write(body)

    return answer


@pytest.mark.parametrize(
    "body", [b"not gzip", gzip.compress(b'{"items": [1, 2, 3]}')[:20]], ids=["not gzip", "cut short"]
)
def test_a_damaged_compressed_response_is_an_error(body: bytes) -> None:
    with (
        serve_responses(respond_with_bytes(200, body, {"Content-Encoding": "gzip"})) as kube,
        pytest.raises(Unreachable),
    ):
        kube.list_objects("Pod", "n")


SHUTTING_DOWN = respond_with_bytes(
    429, b"The apiserver is shutting down, please try again later.", {"Retry-After": "0"}
)


@pytest.mark.parametrize("act", [read, proxy_get, stream])
def test_plain_text_throttling_is_retried_and_never_taken_for_a_members_reply(
    act: Callable[[client.Kube], object],
) -> None:
    with serve_responses(SHUTTING_DOWN, respond_with_json(200, good=True)) as kube:
        assert act(kube) == {"good": True}
    with serve_responses(SHUTTING_DOWN) as kube, pytest.raises(Unreachable, match="shutting down") as caught:
        act(kube)
    assert "pc_request_timeout" in caught.value.hint


@pytest.mark.parametrize(
    "status, header, remaining_seconds, delay_seconds",
    [(429, "3", 5, 3), (429, "30", 5, 1), (429, "3", 1, 0.5), (503, "3", 5, 1), (429, "tomorrow", 5, 0)],
)
def test_retry_after_is_followed_as_far_as_the_timeout_allows(
    status: int, header: str, remaining_seconds: float, delay_seconds: float
) -> None:
    response = rest.HttpResponse(status, {"Retry-After": header}, b"")
    assert rest.choose_retry_delay_seconds(response, remaining_seconds) == delay_seconds


@given(st.text())
@example("🚀 Größe 笺 \x7f\x85\u2028\ufffe\\ud83d")
def test_any_text_in_an_api_request_body_is_decoded_unchanged_by_both_json_and_yaml_parsers(
    text: str,
) -> None:
    body = rest.encode_request_body({"note": text})
    assert json.loads(body) == yaml.load(body, yaml.CSafeLoader) == {"note": text}
