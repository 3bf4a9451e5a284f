# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy that the server has opened reaches nobody, and nobody but the API server reaches it, from before it
runs.
"""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import isolation
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.verification import (
    VolumeCopyVerifier,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Forbidden
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.selectors import matches_selector
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.wait import Waiter

from tests.messages import mentions

from ..contract import CONTRACT_SET

Object = dict[str, t.Any]
API, CLIENT = ({"ipBlock": {"cidr": cidr}} for cidr in ("10.0.0.1/32", "10.1.0.0/16"))
NAMED = {"g": {"nodes": {"1": "pc-0.pc-headless:1228", "2": "127.0.0.1:1228"}}}


class Api:
    """An API server that notes what is made, in order."""

    def __init__(self, policy: Object | None, forbidden: bool = False) -> None:
        self.policy = policy
        self.forbidden = forbidden
        self.done: list[str] = []
        self.made: list[Object] = []

    def get(self, kind: str, _name: str, _namespace: str) -> Object | None:
        if kind == "NetworkPolicy":
            return self.policy
        return self.made[-1] if kind == "Pod" and "delete Pod" not in self.done else None

    def exists(self, *_what: str) -> bool:
        return True

    def list_objects(self, kind: str, _namespace: str = "", label_selector: str = "") -> ObjectList:
        return ObjectList([] if kind == "Node" else [{"endpoints": [{"addresses": ["10.0.0.1"]}]}], "1")

    def has_api_group(self, _group: str) -> bool:
        return False

    def apply(self, obj: Object, _dry_run: bool = False, force: bool = False) -> Object:
        if self.forbidden:
            raise Forbidden("networkpolicies", "grant it")
        return self.create(obj)

    def create(self, obj: Object) -> Object:
        self.done.append(f"make {obj['kind']}")
        running = {"name": "placement-center", "state": {"running": {}}}
        status = {"phase": "Running", "containerStatuses": [running]}
        meta = {**obj["metadata"], "uid": "u", "resourceVersion": "1"}
        self.made.append({**obj, "metadata": meta, "status": status})
        return self.made[-1]

    def delete(self, obj: Object) -> None:
        self.done.append(f"delete {obj['kind']}")


def opened(api: Api, groups: Object) -> t.Any:
    said = {"g": t.cast(t.Any, "a view")}
    observer = SimpleNamespace(
        kube=api,
        namespace="n",
        name="placement-center",
        profile=PROFILES["contract"],
        read_raft_status=lambda _pod: (said, ProbeResult(True)),
    )
    opener = VolumeCopyVerifier(t.cast(t.Any, observer), {}, Waiter(1.0))
    contents = opener.inspect_copy(CONTRACT_SET, 0, "claim", "open", groups)
    return contents if isinstance(contents, str) else contents.raft


def members_policy(*sources: Object) -> Object:
    return {"spec": {"podSelector": {}, "ingress": [{"from": list(sources)}]}}


def test_the_policy_is_there_before_the_pod_and_after_it() -> None:
    api = Api(members_policy(CLIENT, API))
    assert opened(api, NAMED) == {"g": "a view"}
    assert api.done == ["make NetworkPolicy", "make Pod", "delete Pod"]
    policy, pod = api.made
    spec = policy["spec"]
    assert matches_selector(spec["podSelector"], pod["metadata"]["labels"])
    assert not matches_selector(spec["podSelector"], CONTRACT_SET["spec"]["template"]["metadata"]["labels"])
    assert spec["policyTypes"] == ["Ingress", "Egress"]
    assert (spec["ingress"], spec["egress"]) == ([{"from": [API]}], [])


def test_without_a_policy_of_the_members_it_still_reaches_nobody() -> None:
    api = Api(None)
    opened(api, NAMED)
    spec = api.made[0]["spec"]
    assert (spec["policyTypes"], spec["egress"]) == (["Egress"], []) and "ingress" not in spec


@pytest.mark.parametrize("address", ["10.2.0.7:1228", "[fd00::7]:1228"])
def test_a_copy_that_would_find_the_members_by_address_is_not_started(address: str) -> None:
    api = Api(members_policy(API))
    said = opened(api, {"g": {"nodes": {"1": "pc-0:1228", "2": address}}})
    assert address in said and api.done == []


def test_one_that_may_not_be_kept_apart_is_not_started() -> None:
    api = Api(members_policy(API), forbidden=True)
    assert mentions(opened(api, NAMED), "networkpolicies") and api.done == []


def test_copies_of_a_drill_speak_to_one_another() -> None:
    among = {"podSelector": {"matchLabels": {"a": "b"}}}
    spec = isolation.build_network_policy_spec({"a": "b"}, [among], [API])
    assert (spec["egress"], spec["ingress"]) == ([{"to": [among]}], [{"from": [among, API]}])
