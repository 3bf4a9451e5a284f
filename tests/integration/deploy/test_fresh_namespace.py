# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A first deployment that is refused leaves no namespace behind, and one that is not needs none before."""

from __future__ import annotations

import json
import typing as t

import pytest

from tests.integration.support.cluster import Cluster, kubectl, wait_healthy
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


def test_a_plan_makes_no_namespace_and_a_deployment_does(cluster: Cluster) -> None:
    assert cluster.play("deploy", "--check").exit_code == 0 and not there(cluster)
    done = cluster.play("deploy")
    assert done.exit_code == 0, done.output
    wait_healthy(cluster)
