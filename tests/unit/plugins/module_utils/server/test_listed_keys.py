# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every key that a server can list is compared, whatever it begins with."""

from __future__ import annotations

import typing as t
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import HttpResponse
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.calls import (
    MAX_CONCURRENT_LIST_READS,
    RecordComparer,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from .test_content import listed

FAILED = {"grpc-status": "13", "grpc-message": "invalid type: map, expected a string at line 1 column 0"}


class Store:
    """A member of 0.1: a list in which one of the server's own records would be fails as a whole."""

    def __init__(self, *keys: str, own: t.Sequence[str] = ()) -> None:
        self.keys, self.own, self.asked = keys, own, 0

    def proxy(
        self, _namespace: str, _pod: str, _port: int, path: str, body: bytes, *_headers: t.Any, **how: t.Any
    ) -> HttpResponse:
        if not path.endswith("/GetPrefix"):
            return HttpResponse(200, {"grpc-status": "12"}, b"")
        self.asked += 1
        prefix = body[7:].decode()  # behind the frame's header, the field and its length
        if any(key.startswith(prefix) for key in self.own):
            return HttpResponse(200, FAILED, b"")
        how["sink"](listed(f"value of {key}" for key in self.keys if key.startswith(prefix)))
        return HttpResponse(200, {}, b"")


def held(store: Store, profile: str) -> int:
    """How many records a member lists."""
    with ThreadPoolExecutor(max_workers=4) as pool:
        comparer = RecordComparer(t.cast(t.Any, store), "n", PROFILES[profile], pool)
        return sum(
            map(len, comparer.read_record_lists("pc-1", comparer.profile.compared_key_prefixes).values())
        )


@pytest.mark.parametrize("profile", PROFILES)
@pytest.mark.parametrize("key", ["a", "~", " with a space", "/mine", "//", "/é"])
def test_a_key_is_listed_once(profile: str, key: str) -> None:
    assert held(Store(key), profile) == 1


def test_the_servers_own_records_hide_only_those_beside_them() -> None:
    own = ["/mqtt/user/c/u", "/clusters/c"]
    assert held(Store("a", "/x", "/yours", "/é", own=own), "v0_1") == 3
    assert held(Store("/menu", own=own), "v0_1") == 0, "documented on the page of status"


def test_a_list_costs_no_more_while_the_server_has_no_records_of_its_own() -> None:
    store = Store("/x")
    held(store, "v0_1")
    assert store.asked == len(PROFILES["v0_1"].compared_key_prefixes)


@pytest.fixture(autouse=True)
def caught_up(monkeypatch: pytest.MonkeyPatch) -> None:
    """Every member has applied what its leader has."""
    monkeypatch.setattr(RecordComparer, "_read_applied_indexes", lambda *_who: {})


def differences(*members: Store) -> list[tuple[int, int, str]]:
    """Missing, surplus, and under which keys, of each; the first one leads."""
    stores = {f"pc-{number}": each for number, each in enumerate(members, 1)}
    kube = SimpleNamespace(proxy=lambda space, pod, *rest, **how: stores[pod].proxy(space, pod, *rest, **how))

    with ThreadPoolExecutor(max_workers=8) as pool:
        comparer = RecordComparer(t.cast(t.Any, kube), "n", PROFILES["v0_4"], pool)
        found = comparer.compare(dict(enumerate(stores, 1)), 1)
    return [(each.missing, each.surplus, each.differing_key_prefixes) for each in found.values()]


def test_a_leader_that_lacks_all_keys_of_one_beginning_is_the_odd_one() -> None:
    found = differences(Store("a"), Store("a", "z1", "z2"), Store("a", "z1", "z2"))
    assert found == [(2, 0, "z"), (0, 0, ""), (0, 0, "")]


def test_only_the_keys_that_differ_are_read_again() -> None:
    leader, incomplete = Store("a", "b", "c"), Store("b")
    assert differences(leader, Store("a", "b", "c"), incomplete)[2] == (2, 0, "ac")

    once = len(PROFILES["v0_4"].compared_key_prefixes)
    assert (leader.asked, incomplete.asked) == (once + 3 * 2, once + 2)


def test_a_store_that_has_only_records_of_the_servers_own_is_not_taken_for_an_empty_one() -> None:
    """Who founds a cluster anew asks only where all that a server keeps is listed."""
    assert "/" not in PROFILES["v0_1"].listable_key_prefixes and "/" in PROFILES["v0_4"].listable_key_prefixes


@pytest.mark.parametrize("failing_key", [" first", "middle", "~last"])
def test_one_failed_list_fails_the_whole_reading(failing_key: str) -> None:
    store = Store("a", "z", own=[failing_key])
    with ThreadPoolExecutor(max_workers=64) as pool:
        comparer = RecordComparer(t.cast(t.Any, store), "n", PROFILES["v0_4"], pool)
        assert "grpc-status 13" in comparer.count_member_records("pod").error


def test_a_member_that_fails_every_request_is_not_asked_for_every_list() -> None:
    store = Store(own=PROFILES["v0_4"].listable_key_prefixes)
    with ThreadPoolExecutor(max_workers=64) as pool:
        comparer = RecordComparer(t.cast(t.Any, store), "n", PROFILES["v0_4"], pool)
        assert comparer.count_member_records("pod").error
    assert store.asked <= MAX_CONCURRENT_LIST_READS
