# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who reaches restored members before they are proven is told, also where nobody may know."""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Forbidden
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.act import RestoreExecutor

from tests.messages import are_distinct

Object = dict[str, t.Any]
SERVER, OFFICE = ({"ipBlock": {"cidr": cidr}} for cidr in ("10.0.0.1/32", "10.1.0.0/16"))
OPEN = {"metadata": {"name": "for-all"}, "spec": {"podSelector": {}, "ingress": [{}]}}


def told(ingress: list[Object], policies: list[Object] | None, *servers: str) -> str:
    def find(_kind: str, _namespace: str) -> ObjectList:
        if policies is None:
            raise Forbidden("networkpolicies")
        return ObjectList(policies, "1")

    policy = {"spec": {"ingress": [{"from": ingress}]}} if ingress else {}
    journal = SimpleNamespace(namespace="ns", name="pc", policy=policy, like={"labels": {"app": "robustmq"}})
    nobody = t.cast(t.Any, None)
    kube = t.cast(t.Any, SimpleNamespace(list_objects=find))
    return RestoreExecutor(
        kube, nobody, nobody, t.cast(t.Any, journal), servers, {}, nobody
    ).describe_clients_not_blocked()


@pytest.mark.parametrize(
    "ingress, policies, servers, words",
    [
        ([SERVER, OFFICE], [], ["10.0.0.1/32"], ""),
        ([], [], [], ""),
        ([SERVER, OFFICE], [], [], "10.0.0.1/32, 10.1.0.0/16"),
        ([OFFICE], [], ["10.0.0.1/32"], "10.1.0.0/16"),
        ([SERVER], [OPEN], ["10.0.0.1/32"], "NetworkPolicy for-all"),
    ],
)
def test_who_gets_in_all_the_same(
    ingress: list[Object], policies: list[Object] | None, servers: list[str], words: str
) -> None:
    said = told(ingress, policies, *servers)
    assert words in said and bool(said) == bool(words)


def test_policies_that_cannot_be_listed_are_a_warning_of_their_own() -> None:
    assert are_distinct(told([SERVER], None, "10.0.0.1/32"), told([SERVER], [OPEN], "10.0.0.1/32"))
