# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which exits of a test server count against its image."""

import itertools
import types

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.broker_names import (
    CONTAINER,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.trial import servers
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES


def build_pod(node_id, starts):
    """Return a pod whose container has been started that often. A negative number means it has exited."""
    state = {"terminated": {"exitCode": 1}} if starts < 0 else {"running": {}}
    status = {"name": CONTAINER, "restartCount": abs(starts) - 1, "containerID": f"id-{abs(starts)}"}
    return {
        "metadata": {"name": f"test-{node_id}", "uid": str(node_id)},
        "spec": {"containers": [{"name": CONTAINER, "image": "old"}]},
        "status": {
            "phase": "Running",
            "containerStatuses": [{**status, "state": state, "started": starts > 0}],
        },
    }


def build_servers(*steps):
    """Return two servers. Each step has the ``starts`` of both, and the last one lasts."""
    lists = (
        [build_pod(*each) for each in enumerate(step, 1)]
        for step in itertools.chain(steps, itertools.repeat(steps[-1]))
    )
    kube = types.SimpleNamespace(
        list_objects=lambda *_args: types.SimpleNamespace(items=next(lists)),
        merge_patch=lambda *_args: None,
        now=lambda: 0,
    )
    pods = {node_id: build_pod(node_id, 1) for node_id in (1, 2)}
    return servers.Servers(kube, PROFILES["v0_4"], {"metadata": {"namespace": "ns"}}, Waiter(30), pods=pods)


def test_exits_beside_an_old_server_do_not_count_when_all_servers_get_an_image_at_once():
    cluster = build_servers((1, 1), (-2, 1), (-3, 1), (-4, 1), (-4, 2), (5, 2))
    cluster.restart("new", 1, 2)
    assert cluster.get_status(1)["restartCount"] == 4


def test_server_that_keeps_exiting_after_the_last_old_server_has_stopped_fails():
    with pytest.raises(servers.ServerExited):
        build_servers((1, 1), (-2, 1), (-2, 2), (-3, 2), (-4, 2)).restart("new", 1, 2)


def test_single_exit_that_no_poll_has_seen_fails_a_rolling_update():
    cluster = build_servers((1, 1), (1, 1), (3, 1))
    with pytest.raises(servers.ServerExited), cluster.forbidding_exits():
        cluster.restart("new", 1)
