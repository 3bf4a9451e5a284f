# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A first deployment that is refused leaves no namespace behind."""

from __future__ import annotations

import json
import typing as t

import pytest

from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.eventually import wait_until

WRONG = {
    "limits below requests": (
        {"pc_resources": {"requests": {"cpu": "2"}, "limits": {"cpu": "1"}}},
        "requests",
    ),
    "no such priority class": ({"pc_priority_class": "nobodys"}, "nobodys"),
    "a label that is none": ({"pc_labels": {"owner": "a b"}}, "a b"),
}


@pytest.mark.parametrize("given, words", WRONG.values(), ids=WRONG)
def test_nothing_stays_behind_a_refusal(cluster: Cluster, given: dict[str, t.Any], words: str) -> None:
    refused = cluster.play("deploy", **given).failure()
    assert words in refused["msg"], refused
    wait_until(lambda: there(cluster) in ("", "Terminating"), message="the namespace stays")


def there(cluster: Cluster) -> str:
    found = kubectl("get", "namespace", cluster.namespace, "--ignore-not-found", "-o", "json")
    return str(json.loads(found)["status"]["phase"]) if found else ""
