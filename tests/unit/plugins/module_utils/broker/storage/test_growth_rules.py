# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions about the size, the checks and the replacement of the broker's PVC."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.storage import growth_rules
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.broker_names import (
    BROKER_LABEL,
    SIZE_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import (
    Pvc,
    PvcMount,
    VolumeUsage,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import broker_pvc
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.monitoring.dashboard import (
    build_dashboard,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.monitoring.target import (
    Target,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.recover.broker_rules import (
    choose_rebind,
)

PVC = Pvc(
    "data-broker-101", 101, "uid", "Bound", "2Gi", "2Gi", "pv", mounts=(PvcMount("broker-101", "node", 101),)
)
GROWING_PVC = replace(PVC, requested_size="9Gi")
FAILED_RESIZE_PVC = replace(GROWING_PVC, resize_status="ControllerResizeInfeasible")


def build_pvc_with_usage(used_mib):
    return replace(PVC, usage=VolumeUsage(2000 << 20, (2000 - used_mib) << 20, 9, 9, "1970-01-01T00:00:01Z"))


def build_pvc(volume, cluster="placement-center", **metadata):
    return {
        "metadata": {"name": PVC.name, "labels": {BROKER_LABEL: cluster} if cluster else {}, **metadata},
        "spec": {"volumeName": volume},
        "status": {"phase": "Bound" if volume else "Pending"},
    }


@pytest.mark.parametrize(
    ("pvc", "size", "expected"),
    [
        (PVC, "", False),
        (PVC, "2048Mi", False),
        (PVC, "1Gi", False),
        (PVC, "3Gi", True),
        (GROWING_PVC, "3Gi", False),
        (FAILED_RESIZE_PVC, "3Gi", True),
        (FAILED_RESIZE_PVC, "2Gi", False),
    ],
)
def test_broker_pvc_size_request_is_lowered_only_if_the_resize_is_failing(pvc, size, expected):
    assert growth_rules.needs_request(pvc, size) is expected


@pytest.mark.parametrize(
    ("pvc", "failed_writes", "expected"),
    [
        (PVC, 1, True),
        (build_pvc_with_usage(960), 0, False),
        (build_pvc_with_usage(960), None, True),
        (build_pvc_with_usage(500), None, False),
        (PVC, None, None),
    ],
)
def test_broker_volume_counts_as_full_by_failed_writes_or_by_disk_usage_if_those_are_unknown(
    pvc, failed_writes, expected
):
    assert growth_rules.has_been_full(pvc, "1Gi", failed_writes) is expected


@pytest.mark.parametrize(
    ("annotations", "expected"),
    [
        (growth_rules.build_size_record(PVC), "2Gi"),
        (growth_rules.build_size_record(GROWING_PVC), "1Gi"),
        ({SIZE_ANNOTATION: "large"}, "1Gi"),
    ],
)
def test_broker_pvc_size_is_read_from_the_pvc_template_until_a_finished_resize_is_annotated(
    annotations, expected
):
    spec = {"volumeClaimTemplates": [{"spec": {"resources": {"requests": {"storage": "1Gi"}}}}]}
    assert growth_rules.get_known_size({"metadata": {"annotations": annotations}, "spec": spec}) == expected


def test_full_broker_volume_fails_status_with_a_hint_to_expand_it():
    (reason,) = broker_pvc.check_for_status(build_pvc_with_usage(1990), 2, None).reasons
    assert (reason.code, reason.member) == ("volume_full", None)
    assert "pc_broker_storage_size=4Gi" in reason.format_hint()
    assert not broker_pvc.check_for_status(build_pvc_with_usage(1990), 2, 0).reasons


@pytest.mark.parametrize(("minimum", "warning_count"), [(None, 0), (10, 1)])
def test_unknown_free_space_on_the_broker_volume_does_not_fail_status(minimum, warning_count):
    findings = broker_pvc.check_for_status(PVC, 2, minimum)
    assert not findings.reasons and len(findings.concerns) == warning_count


def test_broker_pvc_for_an_existing_volume_gets_its_size_storage_class_and_the_broker_label():
    spec = {"claimRef": {"namespace": "mq"}, "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "7Gi"}}
    pvc = broker_pvc.build_for_volume({"metadata": {"name": "pv"}, "spec": spec}, "pc", "broker", True)
    assert (pvc["spec"]["resources"]["requests"]["storage"], pvc["spec"]["storageClassName"]) == ("7Gi", "")
    assert names.has_guard_finalizer(pvc)
    assert broker_pvc.filter_broker_pvcs([pvc, build_pvc("a"), build_pvc("b", "")], "pc") == [pvc]


@pytest.mark.parametrize(
    ("pvc", "named_volume", "recorded_volume", "is_lost", "expected"),
    [
        (build_pvc("a"), "", "", False, None),
        (build_pvc("a"), "a", "a", False, None),
        (build_pvc("a"), "", "b", False, None),
        (build_pvc("a", ""), "a", "", True, ("a", "a")),
        (build_pvc("empty", ""), "a", "", True, ("empty", "a")),
        (build_pvc("", ""), "a", "", True, ("", "a")),
        (build_pvc("a", deletionTimestamp="now"), "", "", False, ("a", "a")),
        (build_pvc("empty", "", deletionTimestamp="now"), "", "", True, ("empty", "")),
        (build_pvc("empty", "", deletionTimestamp="now"), "", "a", True, ("empty", "a")),
        (None, "", "a", True, ("", "a")),
        (None, "", "", True, None),
    ],
)
def test_broker_recovery_rebinds_its_pvc_only_to_a_volume_that_the_user_named_or_that_has_messages(
    pvc, named_volume, recorded_volume, is_lost, expected
):
    assert choose_rebind(pvc, named_volume, recorded_volume, is_lost) == expected


def test_prometheus_volume_queries_also_on_the_dashboard_match_the_member_pvcs_and_the_broker_pvc():
    target = Target("mq", "pc", {}, ("data",), None, "http", 0, 0, broker_pvc=PVC.name)
    assert '"(data)-pc-[0-9]+|data-broker-101"' in target.query_volumes("available_bytes")
    queries = [
        each["expr"] for panel in build_dashboard(target)["panels"] for each in panel.get("targets", ())
    ]
    volume_queries = [query for query in queries if "kubelet_volume_stats" in query]
    assert volume_queries and all(PVC.name in query for query in volume_queries)
