# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A rejected first deployment leaves no namespace behind."""

from __future__ import annotations

import json
import typing as t

import pytest

from tests.integration.support.cluster import Cluster, kubectl
from tests.integration.support.eventually import wait_until

BAD_INPUTS = {
    "limits below requests": (
        {"pc_resources": {"requests": {"cpu": "2"}, "limits": {"cpu": "1"}}},
        "requests",
    ),
    "no such priority class": ({"pc_priority_class": "nobodys"}, "nobodys"),
    "an invalid label value": ({"pc_labels": {"owner": "a b"}}, "a b"),
}


@pytest.mark.parametrize("variables, message_part", BAD_INPUTS.values(), ids=BAD_INPUTS)
def test_rejected_first_deploy_leaves_no_namespace_behind(
    cluster: Cluster, variables: dict[str, t.Any], message_part: str
) -> None:
    failure = cluster.play("deploy", **variables).failure()
    assert message_part in failure["msg"], failure
    wait_until(
        lambda: read_namespace_phase(cluster) in ("", "Terminating"), message="the namespace is not deleted"
    )


def read_namespace_phase(cluster: Cluster) -> str:
    output = kubectl("get", "namespace", cluster.namespace, "--ignore-not-found", "-o", "json")
    return str(json.loads(output)["status"]["phase"]) if output else ""
