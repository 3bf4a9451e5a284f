# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup records that it omits the broker's volume, and retention keeps that volume's last backup."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups import (
    coverage,
    gaps,
    retention,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.backups.catalog import RetentionPolicy
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.broker_names import (
    BROKER_LABEL,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup import broker_volume
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.manifest import (
    Lineage,
    RestoreLayout,
    SavedBroker,
    ShardGroup,
    ShardSummary,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import Shard

from tests.support.manifests import ReadableBackup, build_manifest
from tests.support.messages import mentions

from ...cluster.test_evaluation import build_three_members

PVC = "PersistentVolumeClaim"


def build_object(cluster="placement-center", phase="Bound", **metadata):
    metadata |= {"name": "broker", "uid": "1", "labels": {BROKER_LABEL: cluster}}
    return {
        "metadata": metadata,
        "spec": {"resources": {"requests": {"storage": "1Gi"}}},
        "status": {"phase": phase},
    }


MANAGED_OBJECT = build_object()


@pytest.mark.parametrize(
    "objects, expected_text",
    [
        ({}, ""),
        (dict.fromkeys(("StatefulSet", "ConfigMap", PVC), build_object("other")), ""),
        ({"StatefulSet": MANAGED_OBJECT}, "data-broker-101"),
        ({"StatefulSet": MANAGED_OBJECT, PVC: build_object(phase="Lost")}, "data-broker-101"),
        (
            {"StatefulSet": MANAGED_OBJECT, PVC: build_object(deletionTimestamp="2026-01-01T00:00:00Z")},
            "Terminating",
        ),
        ({PVC: MANAGED_OBJECT}, "StatefulSet broker"),
        ({"ConfigMap": MANAGED_OBJECT}, "StatefulSet broker"),
    ],
)
def test_backup_records_an_omission_when_a_managed_brokers_volume_cannot_be_copied(objects, expected_text):
    def get(kind, _name, _namespace):
        return objects.get(kind)

    kube = SimpleNamespace(get=get, list_objects=lambda *_args, **_options: SimpleNamespace(items=[]))
    run = SimpleNamespace(kube=kube, store=SimpleNamespace(namespace="ns", name="placement-center"))
    copy, omission = broker_volume.plan_broker_copy(run, build_three_members().members[0])
    assert copy is None
    assert mentions(omission, expected_text) if expected_text else not omission


BROKER = SavedBroker("broker", "", {}, "", "ClusterIP", {})


def omit_shard_of(node):
    return ShardSummary((), (ShardGroup(node, 1, 1, ("topic",), "on_broker"),))


def build_backup(day, fields):
    manifest = build_manifest(created=f"2026-01-0{day}T00:00:00Z", cluster={"profile": "v0_4", "replicas": 1})
    changes = {"id": str(day), "lineage": Lineage("1", False, day), "shards": ShardSummary((), ()), **fields}
    return ReadableBackup(replace(manifest, **changes))


@pytest.mark.parametrize(
    "later_fields, expired",
    [
        ({"broker_omitted": "The PVC is missing."}, "13"),
        ({"shards": omit_shard_of(101)}, "13"),
        ({"shards": None}, "13"),
        ({"shards": omit_shard_of(102)}, "123"),
        ({"broker": BROKER, "shards": None}, "123"),
        ({}, "123"),  # the broker was removed with its topics
    ],
)
def test_retention_keeps_the_last_backup_with_the_brokers_volume_while_newer_backups_omit_that_volume(
    later_fields, expired
):
    backups = [build_backup(day, {"broker": BROKER} if day < 3 else later_fields) for day in (4, 3, 2, 1)]
    selected, _warnings = retention.select_expired_backups(
        backups, backups[0].manifest, RetentionPolicy(1, 0, 0)
    )
    assert [each.id for each in selected] == list(expired)


@pytest.mark.parametrize(
    "leaders, copied, is_complete, has_messages",
    [
        ([101], [1, 2, 101], True, True),
        ([3, 101], [1, 2, 101], False, True),
        ([101], [1, 2, 3], False, False),
        ([1, 101], [1, 2, 3], True, True),  # the user's own broker
    ],
)
def test_backup_warns_of_message_loss_exactly_when_it_omits_the_volume_of_a_shard_leader(
    leaders, copied, is_complete, has_messages
):
    shards = [Shard(str(node), "topic", 0, node, (node,), (node,)) for node in leaders]
    layout = RestoreLayout({node: node if node in copied else 1 for node in (1, 2, 3)}, ())
    manifest = replace(
        build_manifest(cluster={"profile": "v0_4"}),
        broker=BROKER if 101 in copied else None,
        layout=layout,
        shards=coverage.summarize_shard_coverage(shards, (1, 2, 3), copied),
    )
    warnings = gaps.list_message_loss_warnings(manifest)
    assert manifest.restores_every_member == is_complete
    assert bool(warnings) != set(leaders).issubset(copied)
    assert manifest.shards.omits_all_messages != has_messages
