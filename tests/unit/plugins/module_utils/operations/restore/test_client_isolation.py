# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A restore warns about clients that can reach the members before verification, or if it cannot check."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.act import (
    RestoreExecutor,
)

Object = dict[str, t.Any]
SERVER, OFFICE = ({"ipBlock": {"cidr": cidr}} for cidr in ("10.0.0.1/32", "10.1.0.0/16"))
ALLOW_ALL_POLICY = {"metadata": {"name": "for-all"}, "spec": {"podSelector": {}, "ingress": [{}]}}


def describe_unblocked_clients(ingress: list[Object], policies: list[Object] | None, *servers: str) -> str:
    def list_objects(_kind: str, _namespace: str) -> ObjectList:
        return ObjectList(policies, "1")

    policy = {"spec": {"ingress": [{"from": ingress}]}} if ingress else {}
    journal = SimpleNamespace(
        namespace="ns", name="pc", policy=policy, like=SimpleNamespace(labels={"app": "robustmq"})
    )
    unused = t.cast(t.Any, None)
    kube = t.cast(t.Any, SimpleNamespace(list_objects=list_objects))
    return RestoreExecutor(
        kube, unused, unused, t.cast(t.Any, journal), servers, {}, unused
    ).describe_clients_not_blocked()


@pytest.mark.parametrize(
    "ingress, policies, servers, expected_text",
    [
        ([SERVER, OFFICE], [], ["10.0.0.1/32"], ""),
        ([], [], [], ""),
        ([SERVER, OFFICE], [], [], "10.0.0.1/32, 10.1.0.0/16"),
        ([OFFICE], [], ["10.0.0.1/32"], "10.1.0.0/16"),
        ([SERVER], [ALLOW_ALL_POLICY], ["10.0.0.1/32"], "NetworkPolicy for-all"),
    ],
)
def test_restore_warning_lists_the_cidrs_and_network_policies_that_still_allow_clients(
    ingress: list[Object], policies: list[Object] | None, servers: list[str], expected_text: str
) -> None:
    warning = describe_unblocked_clients(ingress, policies, *servers)
    assert expected_text in warning and bool(warning) == bool(expected_text)
