# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The verification pod opens a volume copy without joining the cluster.

The raft state that the pod finds is compared with the backup manifest.
"""

from __future__ import annotations

import copy
import json
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    POD_INDEX_LABEL,
    find_data_pvc_template,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import (
    commit_index,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.verification import (
    build_verification_pod,
    move_to_background,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.objects import (
    DISABLED_DNS_SETTINGS,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.formats import to_json_value
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import (
    build_backup_labels,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.metrics import RaftGroupView
from hypothesis import given
from hypothesis import strategies as st

from tests.support.messages import mentions

from ..cluster.test_evaluation import build_raft_group_view
from ..contract import CONTRACT_SET
from .test_commit_index import observe_cluster

Object = dict[str, t.Any]
LABELS = build_backup_labels("placement-center", "20261125-070501-4f3a")


def build_statefulset(**pod_spec_fields: t.Any) -> Object:
    sts = copy.deepcopy(CONTRACT_SET)
    sts["spec"]["template"]["spec"] |= pod_spec_fields
    return sts


def build_pod(sts: Object) -> Object:
    return build_verification_pod(sts, 2, "pc-b-proof", "pc-b-open", LABELS)


CUSTOMIZED_SET = build_statefulset(
    topologySpreadConstraints=[{"maxSkew": 1}],
    affinity={"podAntiAffinity": {}},
    hostAliases=[{"ip": "10.0.0.1", "hostnames": ["placement-center-0"]}],
    hostNetwork=True,
    subdomain="placement-center-headless",
    nodeSelector={"disk": "fast"},
    tolerations=[{"operator": "Exists"}],
)


def test_verification_pod_has_no_label_that_services_or_the_statefulset_select() -> None:
    labels = build_pod(CUSTOMIZED_SET)["metadata"]["labels"]
    selector = CONTRACT_SET["spec"]["selector"]["matchLabels"]
    assert not selector.items() & labels.items() and LABELS.items() <= labels.items()
    assert "ownerReferences" not in build_pod(CUSTOMIZED_SET)["metadata"]


def test_verification_pod_in_the_background_keeps_its_limits_and_memory_but_requests_almost_no_cpu() -> None:
    pod = build_pod(CUSTOMIZED_SET)
    move_to_background(pod, {})
    assert pod["spec"]["affinity"] == build_pod(CUSTOMIZED_SET)["spec"]["affinity"]
    member = CUSTOMIZED_SET["spec"]["template"]["spec"]["containers"][0]["resources"]
    assert member["requests"]["cpu"] == "500m"
    expected = {**member, "requests": {**member["requests"], "cpu": "1m"}}
    assert pod["spec"]["containers"][0]["resources"] == expected


def test_verification_pod_cannot_resolve_member_hostnames() -> None:
    spec = build_pod(CUSTOMIZED_SET)["spec"]
    assert (
        spec["dnsPolicy"] == "None"
        and spec["dnsConfig"]["nameservers"] == ["127.0.0.1"]
        and "searches" not in spec["dnsConfig"]
    )
    assert not {"hostAliases", "hostNetwork", "subdomain"} & spec.keys()


def build_statefulset_with_sidecars() -> Object:
    """Return a custom StatefulSet whose pods have other containers and volumes in addition to the server."""
    sts = build_statefulset(
        initContainers=[
            {"name": "render", "volumeMounts": [{"name": "rendered"}]},
            {"name": "mesh", "restartPolicy": "Always"},
        ],
    )
    spec = sts["spec"]["template"]["spec"]
    spec["containers"].insert(0, {"name": "exporter", "volumeMounts": [{"name": "token"}]})
    server = spec["containers"][1]
    server["ports"] = [{"containerPort": 1228, "hostPort": 1228}]
    server["volumeMounts"].append({"name": "logs", "mountPath": "/logs"})
    spec["volumes"] += [
        {"name": "token", "secret": {"secretName": "token"}},
        {"name": "rendered", "emptyDir": {}},
    ]
    sts["spec"]["volumeClaimTemplates"].append({"metadata": {"name": "logs"}, "spec": {}})
    return sts


def test_verification_pod_runs_the_server_without_sidecars() -> None:
    spec = build_pod(build_statefulset_with_sidecars())["spec"]
    assert [each["name"] for each in spec["containers"]] == ["placement-center"]
    assert [each["name"] for each in spec["initContainers"]] == ["render"]
    assert spec["containers"][0]["ports"] == [{"containerPort": 1228}]
    volumes = {each["name"]: each for each in spec["volumes"]}
    assert volumes.keys() == {"config", "rendered", "logs", "data"}
    assert volumes["logs"] == {"name": "logs", "emptyDir": {}}, "only the data volume is copied"


def test_verification_pod_disables_service_mesh_injection() -> None:
    meta = build_pod(CUSTOMIZED_SET)["metadata"]
    assert meta["labels"]["sidecar.istio.io/inject"] == "false"
    assert meta["annotations"]["linkerd.io/inject"] == "disabled"


def test_verification_pod_has_no_probes_or_hooks_and_stops_immediately() -> None:
    sts = build_statefulset()
    sts["spec"]["template"]["spec"]["containers"][0] |= {
        "lifecycle": {"preStop": {"sleep": {"seconds": 9}}},
        "startupProbe": {"httpGet": {}},
    }
    spec = build_pod(sts)["spec"]
    for each in spec["containers"]:
        assert not {"livenessProbe", "readinessProbe", "startupProbe", "lifecycle"} & each.keys()
    assert spec["restartPolicy"] == "Never" and spec["terminationGracePeriodSeconds"] == 1


def test_verification_pod_has_the_members_hostname_and_container_but_the_copys_pvc() -> None:
    pod = build_pod(CUSTOMIZED_SET)
    spec, member_spec = pod["spec"], CONTRACT_SET["spec"]["template"]["spec"]
    assert spec["hostname"] == "placement-center-2" and pod["metadata"]["labels"][POD_INDEX_LABEL] == "2"
    assert {"name": "data", "persistentVolumeClaim": {"claimName": "pc-b-proof"}} in spec["volumes"]
    assert [
        v["persistentVolumeClaim"]["claimName"] for v in spec["volumes"] if "persistentVolumeClaim" in v
    ] == ["pc-b-proof"]
    assert {"name": "config", "configMap": {"name": "placement-center-config"}} in spec["volumes"]
    container, member_container = spec["containers"][0], member_spec["containers"][0]
    assert all(
        container[part] == member_container[part]
        for part in ("image", "command", "volumeMounts", "ports", "resources")
    )


def test_verification_pod_keeps_node_selector_and_tolerations_but_no_hard_spread_rules() -> None:
    spec = build_pod(CUSTOMIZED_SET)["spec"]
    assert spec["nodeSelector"] == {"disk": "fast"} and spec["tolerations"] == [{"operator": "Exists"}]
    assert "topologySpreadConstraints" not in spec
    assert list(spec["affinity"]["podAntiAffinity"]) == ["preferredDuringSchedulingIgnoredDuringExecution"]


def test_verification_pod_shares_no_mutable_state_with_the_statefulset_or_dns_defaults() -> None:
    before = copy.deepcopy(CUSTOMIZED_SET)
    build_pod(CUSTOMIZED_SET)["spec"]["dnsConfig"]["nameservers"].append("10.0.0.10")
    assert before == CUSTOMIZED_SET and DISABLED_DNS_SETTINGS["dnsConfig"]["nameservers"] == ["127.0.0.1"]  # type: ignore[index]


@pytest.mark.parametrize(
    "names, expected", [(["data"], "data"), (["logs", "data"], "data"), (["store"], "store"), ([], "data")]
)
def test_data_pvc_template_is_the_template_named_data_or_the_only_template(
    names: list[str], expected: str
) -> None:
    sts = build_statefulset()
    sts["spec"]["volumeClaimTemplates"] = [{"metadata": {"name": name}} for name in names]
    assert find_data_pvc_template(sts) == expected


# The raft state in the opened copy

GROUPS = commit_index.describe_raft_groups(*observe_cluster())
ISOLATED_VIEW = build_raft_group_view(3, leader=None, state="Candidate", term=6, applied=95)
RAFT_STATE_CASES: list[tuple[str, RaftGroupView | None, tuple[object, ...]]] = [
    ("all committed entries", ISOLATED_VIEW, ()),
    ("additional entries", replace(ISOLATED_VIEW, last_log=140), ()),
    ("the term of the backup", replace(ISOLATED_VIEW, term=5), ()),
    ("one entry short of the commit index", replace(ISOLATED_VIEW, last_log=99), (99, 100)),
    ("an unknown log", replace(ISOLATED_VIEW, last_log=None), ("g",)),
    ("no such group", None, ("g",)),
    ("an older term", replace(ISOLATED_VIEW, term=4), ("term", 4, 5)),
    ("no term", replace(ISOLATED_VIEW, term=None), ("term", None, 5)),
    ("other voters", replace(ISOLATED_VIEW, voters=(frozenset({1, 2}),)), ([[1, 2]], [[1, 2, 3]])),
    ("no voters", replace(ISOLATED_VIEW, voters=()), ([], [[1, 2, 3]])),
]


@pytest.mark.parametrize(
    "raft_view, mentioned", [c[1:] for c in RAFT_STATE_CASES], ids=[c[0] for c in RAFT_STATE_CASES]
)
def test_opened_copy_must_have_the_commit_index_term_and_voters_of_the_backup(
    raft_view: RaftGroupView | None, mentioned: tuple[object, ...]
) -> None:
    problems = commit_index.find_raft_problems_in_copy(
        {"g": raft_view} if raft_view else {}, {"g": 100}, GROUPS
    )
    assert [(r.code, r.group) for r in problems] == ([("copy_short", "g")] if mentioned else [])
    assert not mentioned or mentions(problems[0].message, *mentioned)


@given(st.integers(0, 200), st.integers(0, 9), st.integers(0, 200))
def test_volume_copy_fails_verification_exactly_when_its_raft_log_or_term_lags_the_backup_start(
    last_log: int, term: int, commit_index_at_start: int
) -> None:
    problems = commit_index.find_raft_problems_in_copy(
        {"g": replace(ISOLATED_VIEW, last_log=last_log, term=term)}, {"g": commit_index_at_start}, GROUPS
    )
    assert bool(problems) == (last_log < commit_index_at_start or term < 5)


def test_raft_state_summary_of_a_copy_is_json_serializable() -> None:
    summary = to_json_value(commit_index.summarize_raft_state_of_copy({"g": ISOLATED_VIEW}))
    assert (
        summary == {"g": {"last_log": 100, "applied": 95, "voters": [[1, 2, 3]]}}
        and json.loads(json.dumps(summary)) == summary
    )
