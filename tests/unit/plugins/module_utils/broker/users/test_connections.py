# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The search for all connections of a broker that lists only 100 at a time."""

import hashlib

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.users.connections import (
    PAGE_SIZE,
    Connection,
    NoAnswer,
    iter_connections,
)

SERIAL = [f"device-{number:05}" for number in range(3000)]
RANDOM = [hashlib.sha256(each.encode()).hexdigest()[:32] for each in SERIAL]


def search(client_ids, after_each_request=lambda _connections: None):
    connections = [Connection(number, each, "user") for number, each in enumerate(client_ids)]
    requests = []

    def list_page(text):
        requests.append(text)
        page = len(connections), [each for each in connections if text in each.client_id][:PAGE_SIZE]
        after_each_request(connections)
        return page

    return {each.client_id for each in iter_connections(list_page)}, len(requests)


@pytest.mark.parametrize(
    "client_ids, most_requests",
    [([], 1), (SERIAL[:100], 1), ([*SERIAL[:150], "backend"], 1000), (SERIAL, 1500), (RANDOM, 4000)],
)
def test_every_connection_is_found(client_ids, most_requests):
    found, requests = search(client_ids)
    assert found == set(client_ids) and requests <= most_requests


def test_a_connection_that_no_filter_finds_makes_the_answer_unknown():
    with pytest.raises(NoAnswer):
        search([*SERIAL[:150], "ü"])


def test_clients_that_leave_during_the_search_do_not_make_up_for_one_that_is_missed():
    def disconnect_one(connections):
        if len(connections) > 140:
            del connections[0]

    with pytest.raises(NoAnswer):
        search([*SERIAL[:150], "ü"], disconnect_one)
