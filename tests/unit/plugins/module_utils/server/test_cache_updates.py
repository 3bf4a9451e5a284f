# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests that change records in a broker's memory."""

from ansible_collections.robustmq.placement_center.plugins.module_utils.server.cache_updates import (
    MAX_BATCH_BYTES,
    Action,
    CacheUpdate,
    Resource,
    build_requests,
)


def test_an_update_names_its_action_and_resource():
    (request,) = build_requests([CacheUpdate(Resource.SUBSCRIPTION, b"ab", Action.DELETE)])
    assert request.body == bytes.fromhex("00 0000000a 0a08 1002 1802 2202") + b"ab"


def test_a_batch_is_limited_by_its_records_and_by_its_size():
    assert not list(build_requests([]))
    small = build_requests(CacheUpdate(Resource.TOPIC, b"record") for _index in range(401))
    assert [request.body.count(b"record") for request in small] == [200, 200, 1]
    assert len(list(build_requests([CacheUpdate(Resource.TOPIC, bytes(MAX_BATCH_BYTES))] * 3))) == 3
