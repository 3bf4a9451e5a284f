# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the running broker whether a client can still use credentials that are no longer valid."""

from __future__ import annotations

import itertools
import string
import time
import typing as t
from collections import deque
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass
from urllib.parse import urlencode

from ...base.errors import PcError
from ...base.untrusted import read_record, try_parse_record
from ...cluster.broker.broker_names import get_pod_name
from ...k8s.http.pod_request import PodRequest, PortForwardUnavailable
from ...server.mqtt_records import TENANT
from ..members import Members

PAGE_SIZE = 100  # the server lists no more connections for one filter, whatever the page
SEARCH_SECONDS = 30
MAX_REPLY_BYTES = 64 << 20
_COMMON_CHARACTERS = string.ascii_letters + string.digits


class NoAnswer(Exception):
    """The broker has not given the complete answer. The message is a clause that says why."""


class Connection(t.NamedTuple):
    """One client's connection."""

    id: int
    client_id: str
    username: str | None  # None while the client logs in


@dataclass(frozen=True)
class _Page:
    data: list[t.Any]
    total_count: int


@dataclass(frozen=True)
class _Reply:
    data: _Page


@dataclass(frozen=True)
class _UserRow:
    username: str
    create_time: int


@dataclass(frozen=True)
class _Login:
    login_user: str | None = None


@dataclass(frozen=True)
class _ClientRow:
    connection_id: int
    client_id: str
    mqtt_connection: _Login


# Returns the number of all connections, and some of those whose client ID contains the text.
ListPage: t.TypeAlias = Callable[[str], tuple[int, list[Connection]]]


def find_connected_users(members: Members, broker_name: str, names: Collection[str]) -> set[str]:
    """Return those of the users that may have a connection.

    :raises NoAnswer: that is unknown.
    """
    deadline = time.monotonic() + SEARCH_SECONDS

    def list_page(text: str) -> tuple[int, list[Connection]]:
        if time.monotonic() > deadline:
            raise NoAnswer(f"the broker has not listed all of its clients within {SEARCH_SECONDS} s")
        page = _read_page(members, broker_name, "mqtt/client/list", limit=PAGE_SIZE, client_id=text)
        return page.total_count, list(map(_parse_connection, page.data))

    connected = set()
    for connection in iter_connections(list_page):
        if connection.username is None:
            raise NoAnswer("a client is logging in")
        connected |= {connection.username, connection.username.partition("@")[2]}  # TENANT@NAME logs in too
        if not connected.isdisjoint(names):
            break
    return connected.intersection(names)


def iter_connections(list_page: ListPage) -> Iterator[Connection]:
    """Yield every connection that lasts for the whole search, and possibly others.

    Beyond one page, the search filters by ever longer beginnings of the client IDs. It then reads the same
    pages again: the connections in both rounds existed when they were counted in between.

    :raises NoAnswer: a connection may be missing.
    """
    total, page = list_page("")
    yield from page
    if len(page) >= total:
        return
    found, useful, asked = {each.id: each for each in page}, [""], {""}
    crowded, likely = [""], deque(sorted({each.client_id[:1] for each in page}))
    guesses = (text + each for text in crowded for each in _COMMON_CHARACTERS)  # ``crowded`` still grows
    while len(found) < total:
        text = next(itertools.chain([likely.popleft()] if likely else [], guesses), None)
        if text is None:
            break
        if text in asked:
            continue
        asked.add(text)
        total, page = list_page(text)
        if new := [each for each in page if each.id not in found]:
            yield from new
            found |= {each.id: each for each in new}
            useful.append(text)
        longer = {each.client_id[: len(text) + 1] for each in page if each.client_id.startswith(text)}
        if len(page) >= PAGE_SIZE and longer:
            crowded.append(text)
            likely.extend(sorted(longer))

    total = list_page("")[0]
    if len({each.id for text in useful for each in list_page(text)[1]} & found.keys()) < total:
        raise NoAnswer(f"the broker has not listed all of its {total} clients")


def read_cached_users(members: Members, broker_name: str) -> dict[str, int]:
    """Return the creation time of each user that the broker accepts. The broker can miss a change.

    :raises NoAnswer: the broker has not listed all users.
    """
    page = _read_page(members, broker_name, "cluster/user/list", limit=2**31 - 1, tenant=TENANT)
    rows = read_record(list[_UserRow], page.data, skips_damage=True)
    if len(rows) != page.total_count:
        raise NoAnswer("the broker has not listed all of its users")
    return {row.username: row.create_time for row in rows}


def _parse_connection(row: object) -> Connection:
    try:
        client = read_record(_ClientRow, row, skips_damage=True)
    except ValueError:
        raise NoAnswer("the broker lists its clients in an unknown format") from None
    return Connection(client.connection_id, client.client_id, client.mqtt_connection.login_user)


def _read_page(members: Members, broker_name: str, path: str, **query: object) -> _Page:
    """Call the broker's HTTP API through a port-forward, which needs no login and ignores policies."""
    kube, spec = members.mqtt.kube, members.spec
    request = PodRequest(
        spec.namespace,
        get_pod_name(broker_name),
        spec.profile.http_port or 0,
        f"/api/{path}?{urlencode({key: value for key, value in query.items() if value})}",
        body=None,
        headers={},
        max_bytes=MAX_REPLY_BYTES,
        retry=True,
        timeout_seconds=kube.request_timeout,
        sink=None,
    )
    try:
        response = kube.pod_router.get_forwarder().send(request)
    except PortForwardUnavailable as error:
        raise NoAnswer(f"no port-forward to the broker is possible: {error}") from error
    except PcError as error:
        raise NoAnswer("the broker's HTTP API does not answer") from error
    reply = try_parse_record(_Reply, response.body.decode(errors="replace"))
    if reply is None:
        raise NoAnswer("the broker's HTTP API does not list its clients and users")
    return reply.data
