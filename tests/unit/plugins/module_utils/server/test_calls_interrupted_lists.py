# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a list of records from an HTTP server that drops the connection."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import calls, protocol
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..k8s.http.test_transport import REFUSED, disconnect, hang, serve_responses

RECORD = protocol.encode_frame(protocol.encode_message_field(1, b"record"))


def build_records_handler(count, is_complete):
    def handle_request(request):
        request.send_response(200)
        request.send_header("Transfer-Encoding", "chunked")
        request.send_header("grpc-status", "0")
        request.end_headers()
        request.wfile.write(b"%x\r\n%s\r\n" % (len(RECORD), RECORD) * count)
        if is_complete:
            request.wfile.write(b"0\r\n\r\n")
        request.close_connection = not is_complete

    return handle_request


COMPLETE, PARTIAL = build_records_handler(3, is_complete=True), build_records_handler(2, is_complete=False)


@pytest.mark.parametrize("name", ["k", "agents"], ids=["key prefix", "record kind"])
@pytest.mark.parametrize("broken_handler", [PARTIAL, disconnect], ids=["in the body", "before the headers"])
def test_interrupted_record_list_is_read_again_and_no_record_counts_twice(name, broken_handler):
    with serve_responses(broken_handler, COMPLETE) as kube:
        lists = calls.read_member_records(kube, "n", "p", PROFILES["v0_4"], [name])
    assert not isinstance(lists, str) and len(lists[name]) == 3, lists


@pytest.mark.parametrize(
    "handler, timeout_seconds, request_count", [(PARTIAL, 60, 3), (REFUSED, 60, 1), (hang, 0.5, 1)]
)
def test_persistent_failure_to_read_a_record_list_returns_an_error_after_limited_retries(
    monkeypatch, handler, timeout_seconds, request_count
):
    monkeypatch.setattr(calls, "LONG_LIST_TIMEOUT_SECONDS", timeout_seconds)
    with serve_responses(handler) as kube:
        assert isinstance(calls.read_member_records(kube, "n", "p", PROFILES["v0_4"], ["k"]), str)
        assert kube.request_count == request_count
