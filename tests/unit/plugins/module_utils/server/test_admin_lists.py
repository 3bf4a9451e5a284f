# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lists of a broker's admin API."""

import itertools
import json

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import admin_lists
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.protocol import MalformedReply

ROWS = [{"client_id": 'ü"}],{\n', "nested": {"list": [1]}}, {}]
REPLY = json.dumps({"code": 0, "data": {"data": ROWS, "total_count": 2}}, ensure_ascii=False).encode()


@pytest.mark.parametrize("size", [1, 7, 1000])
def test_rows_can_arrive_in_chunks_of_any_size(size):
    assert list(admin_lists.split_rows(REPLY[at : at + size] for at in range(0, len(REPLY), size))) == ROWS


@pytest.mark.parametrize(
    "chunks",
    [[], [REPLY[:50]], [b'{"code":100,"data":"","error":"[]"}'], itertools.repeat(b"x" * 65536)],
    ids=["empty", "cut", "error", "endless"],
)
def test_anything_but_a_complete_list_is_an_error(chunks):
    with pytest.raises(MalformedReply):
        list(admin_lists.split_rows(chunks))
