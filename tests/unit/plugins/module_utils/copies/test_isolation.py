# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A NetworkPolicy isolates the pod that opens a volume copy, from before the pod starts.

The pod can connect to nothing, and only the API server can connect to the pod.
"""

from __future__ import annotations

import typing as t
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import InvalidObject
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.wait import Waiter
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import isolation
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.verification import (
    VolumeCopyVerifier,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.selectors import matches_selector
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import ProbeResult
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

from ..contract import CONTRACT_SET

Object = dict[str, t.Any]
API, CLIENT = ({"ipBlock": {"cidr": cidr}} for cidr in ("10.0.0.1/32", "10.1.0.0/16"))
GROUPS_WITH_HOSTNAMES = {"g": {"nodes": {"1": "pc-0.pc-headless:1228", "2": "127.0.0.1:1228"}}}


class FakeKube:
    """A fake API server that records creations and deletions in order."""

    def __init__(self, policy: Object | None, is_denied: bool = False) -> None:
        self.policy = policy
        self.is_denied = is_denied
        self.calls: list[str] = []
        self.created: list[Object] = []

    def get(self, kind: str, _name: str, _namespace: str) -> Object | None:
        if kind == "NetworkPolicy":
            return self.policy
        return self.created[-1] if kind == "Pod" and "delete Pod" not in self.calls else None

    def exists(self, *_args: str) -> bool:
        return True

    def list_objects(
        self, kind: str, _namespace: str = "", label_selector: str = "", field_selector: str = ""
    ) -> ObjectList:
        if kind == "Pod":
            assert field_selector == "metadata.name=open"
            return ObjectList(self.created[-1:], "1")
        return ObjectList([] if kind == "Node" else [{"endpoints": [{"addresses": ["10.0.0.1"]}]}], "1")

    def has_api_group(self, _group: str) -> bool:
        return False

    def apply(self, obj: Object, _dry_run: bool = False, force: bool = False) -> Object:
        if self.is_denied:
            raise InvalidObject("an admission policy denies networkpolicies")
        return self.create(obj)

    def create(self, obj: Object) -> Object:
        self.calls.append(f"make {obj['kind']}")
        running = {"name": "placement-center", "state": {"running": {}}}
        status = {"phase": "Running", "containerStatuses": [running]}
        meta = {**obj["metadata"], "uid": "u", "resourceVersion": "1"}
        self.created.append({**obj, "metadata": meta, "status": status})
        return self.created[-1]

    def delete(self, obj: Object) -> None:
        self.calls.append(f"delete {obj['kind']}")


def inspect_copy(api: FakeKube, groups: Object) -> t.Any:
    raft_status = {"g": t.cast(t.Any, "a view")}
    observer = SimpleNamespace(
        kube=api,
        namespace="n",
        name="placement-center",
        profile=PROFILES["contract"],
        read_raft_status=lambda _pod: (raft_status, ProbeResult(True)),
    )
    verifier = VolumeCopyVerifier(t.cast(t.Any, observer), {}, Waiter(1.0))
    contents = verifier.inspect_copy(CONTRACT_SET, 0, "claim", "open", groups)
    return contents if isinstance(contents, str) else contents.raft


def build_members_policy(*sources: Object) -> Object:
    return {"spec": {"podSelector": {}, "ingress": [{"from": list(sources)}]}}


def test_network_policy_isolates_the_verification_pod_before_it_starts_and_outlives_it() -> None:
    api = FakeKube(build_members_policy(CLIENT, API))
    assert inspect_copy(api, GROUPS_WITH_HOSTNAMES) == {"g": "a view"}
    assert api.calls == ["make NetworkPolicy", "make Pod", "delete Pod"]
    policy, pod = api.created
    spec = policy["spec"]
    assert matches_selector(spec["podSelector"], pod["metadata"]["labels"])
    assert not matches_selector(spec["podSelector"], CONTRACT_SET["spec"]["template"]["metadata"]["labels"])
    assert spec["policyTypes"] == ["Ingress", "Egress"]
    assert (spec["ingress"], spec["egress"]) == ([{"from": [API]}], [])


def test_verification_pod_has_no_egress_even_if_the_members_have_no_network_policy() -> None:
    api = FakeKube(None)
    inspect_copy(api, GROUPS_WITH_HOSTNAMES)
    spec = api.created[0]["spec"]
    assert (spec["policyTypes"], spec["egress"]) == (["Egress"], []) and "ingress" not in spec


@pytest.mark.parametrize("address", ["10.2.0.7:1228", "[fd00::7]:1228"])
def test_verification_pod_is_not_started_when_raft_knows_a_member_by_ip_address(address: str) -> None:
    api = FakeKube(build_members_policy(API))
    message = inspect_copy(api, {"g": {"nodes": {"1": "pc-0:1228", "2": address}}})
    assert address in message and api.calls == []


def test_verification_pod_is_not_started_when_creating_its_network_policy_is_denied() -> None:
    api = FakeKube(build_members_policy(API), is_denied=True)
    assert mentions(inspect_copy(api, GROUPS_WITH_HOSTNAMES), "networkpolicies") and api.calls == []


def test_isolation_policy_allows_traffic_between_the_pods_of_a_restore_test() -> None:
    peers = {"podSelector": {"matchLabels": {"a": "b"}}}
    spec = isolation.build_network_policy_spec({"a": "b"}, [peers], [API])
    assert (spec["egress"], spec["ingress"]) == ([{"to": [peers]}], [{"from": [peers, API]}])
