# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every key that a server can list is compared, regardless of its first character."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import HttpResponse
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.calls import (
    MAX_CONCURRENT_LIST_READS,
    RecordComparer,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from .test_content import encode_list_reply

ERROR_HEADERS = {
    "grpc-status": "13",
    "grpc-message": "invalid type: map, expected a string at line 1 column 0",
}


class FakeMember:
    """A fake RobustMQ 0.1 member. A list request fails if it would include an internal record."""

    def __init__(self, *keys: str, internal_keys: Sequence[str] = ()) -> None:
        self.keys, self.internal_keys, self.request_count = keys, internal_keys, 0

    def proxy(
        self,
        _namespace: str,
        _pod: str,
        _port: int,
        path: str,
        body: bytes,
        *_headers: t.Any,
        **options: t.Any,
    ) -> HttpResponse:
        if not path.endswith("/GetPrefix"):
            return HttpResponse(200, {"grpc-status": "12"}, b"")
        self.request_count += 1
        prefix = body[7:].decode()  # after the frame header, the field tag and the length
        if any(key.startswith(prefix) for key in self.internal_keys):
            return HttpResponse(200, ERROR_HEADERS, b"")
        options["sink"](encode_list_reply(f"value of {key}" for key in self.keys if key.startswith(prefix)))
        return HttpResponse(200, {}, b"")


def count_listed_records(member: FakeMember, profile: str) -> int:
    """Return the number of records that the member lists."""
    with ThreadPoolExecutor(max_workers=4) as pool:
        comparer = RecordComparer(t.cast(t.Any, member), "n", PROFILES[profile], pool)
        return sum(
            map(len, comparer.read_record_lists("pc-1", comparer.profile.compared_key_prefixes).values())
        )


@pytest.mark.parametrize("profile", PROFILES)
@pytest.mark.parametrize("key", ["a", "~", " with a space", "/mine", "//", "/é"])
def test_key_with_any_first_character_is_listed_exactly_once(profile: str, key: str) -> None:
    assert count_listed_records(FakeMember(key), profile) == 1


def test_key_listing_on_v0_1_misses_only_user_keys_that_share_a_prefix_with_internal_records() -> None:
    internal_keys = ["/mqtt/user/c/u", "/clusters/c"]
    assert (
        count_listed_records(FakeMember("a", "/x", "/yours", "/é", internal_keys=internal_keys), "v0_1") == 3
    )
    assert count_listed_records(FakeMember("/menu", internal_keys=internal_keys), "v0_1") == 0, (
        "the status page documents this limit"
    )


def test_listing_keys_needs_one_request_per_prefix_if_there_are_no_internal_records() -> None:
    member = FakeMember("/x")
    count_listed_records(member, "v0_1")
    assert member.request_count == len(PROFILES["v0_1"].compared_key_prefixes)


@pytest.fixture(autouse=True)
def no_lag(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make every member appear to have applied the same log entries as the leader."""
    monkeypatch.setattr(RecordComparer, "_read_applied_indexes", lambda *_arguments: {})


def compare_members(*members: FakeMember) -> list[tuple[int, int, str]]:
    """Return each member's missing count, surplus count and differing key prefixes.

    The first member is the leader.
    """
    members_by_pod = {f"pc-{number}": each for number, each in enumerate(members, 1)}
    kube = SimpleNamespace(
        proxy=lambda namespace, pod, *rest, **options: members_by_pod[pod].proxy(
            namespace, pod, *rest, **options
        ),
        now=lambda: 0,
    )

    with ThreadPoolExecutor(max_workers=8) as pool:
        comparer = RecordComparer(t.cast(t.Any, kube), "n", PROFILES["v0_4"], pool)
        results = comparer.compare(dict(enumerate(members_by_pod, 1)), 1)
    return [(each.missing, each.surplus, each.differing_key_prefixes) for each in results.values()]


def test_leader_missing_all_keys_of_a_prefix_is_reported_as_the_differing_member() -> None:
    results = compare_members(FakeMember("a"), FakeMember("a", "z1", "z2"), FakeMember("a", "z1", "z2"))
    assert results == [(2, 0, "z"), (0, 0, ""), (0, 0, "")]


def test_record_comparison_rereads_only_the_key_prefixes_that_differ() -> None:
    leader, incomplete = FakeMember("a", "b", "c"), FakeMember("b")
    assert compare_members(leader, FakeMember("a", "b", "c"), incomplete)[2] == (2, 0, "ac")

    requests_per_read = len(PROFILES["v0_4"].compared_key_prefixes)
    assert (leader.request_count, incomplete.request_count) == (
        requests_per_read + 3 * 2,
        requests_per_read + 2,
    )


def test_slash_is_a_listable_key_prefix_in_the_v0_4_server_profile_but_not_in_v0_1() -> None:
    """The check before bootstrapping again counts records only if the server can list all its keys."""
    assert "/" not in PROFILES["v0_1"].listable_key_prefixes and "/" in PROFILES["v0_4"].listable_key_prefixes


@pytest.mark.parametrize("failing_key", [" first", "middle", "~last"])
def test_counting_records_fails_if_any_list_request_fails(failing_key: str) -> None:
    member = FakeMember("a", "z", internal_keys=[failing_key])
    with ThreadPoolExecutor(max_workers=64) as pool:
        comparer = RecordComparer(t.cast(t.Any, member), "n", PROFILES["v0_4"], pool)
        assert "grpc-status 13" in comparer.count_member_records("pod").error


def test_counting_records_stops_early_when_a_member_fails_every_request() -> None:
    member = FakeMember(internal_keys=PROFILES["v0_4"].listable_key_prefixes)
    with ThreadPoolExecutor(max_workers=64) as pool:
        comparer = RecordComparer(t.cast(t.Any, member), "n", PROFILES["v0_4"], pool)
        assert comparer.count_member_records("pod").error
    assert member.request_count <= MAX_CONCURRENT_LIST_READS
