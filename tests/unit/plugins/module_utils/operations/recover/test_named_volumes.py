# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A recovery accepts the volumes of one destroyed cluster, and no mixture of two clusters."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Forbidden, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    PVC_RECORD_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes import (
    kept,
    used_together,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.destroy import (
    cluster_objects,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.recover import (
    named_volumes,
    without_statefulset,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import leftover_volumes
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

SPEC = ClusterSpec("ns", "pc", 3, "", PROFILES["contract"])
PVCS = [*SPEC.pvcs, "data-broker-101"]


class Storage:
    """The released volumes of clusters a and b. Volumes a3 and b3 belonged to the brokers."""

    def __init__(self, recorded="ab"):
        self.volumes, self.write_count, self.may_patch = {}, 0, True
        for cluster in "ab":
            for index in range(4):
                self.add(f"{cluster}{index}")
            if cluster in recorded:
                assert self.record(*(f"{cluster}{index}" for index in range(4))) == []

    def add(self, name):
        self.volumes[name] = {
            "metadata": {
                "name": name,
                "resourceVersion": "1",
                "creationTimestamp": f"2026-01-01T00:00:{len(self.volumes):02}Z",
                "annotations": {used_together.PROVISIONED_ANNOTATION: "csi"},
            },
            "spec": {
                "claimRef": {"namespace": "ns", "name": PVCS[int(name[1])], "uid": f"uid-{name}"},
                "capacity": {"storage": "1Gi"},
                "persistentVolumeReclaimPolicy": "Retain",
            },
            "status": {"phase": "Released"},
        }

    def get(self, _kind, name):
        return self.volumes[name]

    def merge_patch(self, _kind, _namespace, name, patch, _dry_run):
        if not self.may_patch:
            raise Forbidden("Not allowed.")
        assert patch["metadata"]["resourceVersion"]
        self.write_count += 1
        self.volumes[name]["metadata"]["annotations"] |= patch["metadata"]["annotations"]

    def record(self, *names):
        pvcs = [
            {"metadata": self.volumes[name]["spec"]["claimRef"], "spec": {"volumeName": name}}
            for name in names
        ]
        return cluster_objects.record_volumes_used_together(self, "ns", pvcs, False)

    def select(self, *names):
        volumes = kept.index_cluster_volumes(self.volumes.values(), "ns", "pc", "data", "broker")
        return named_volumes.select_named_volumes(names, volumes, SPEC.pvcs)

    def accepts(self, *names):
        try:
            return bool(self.select(*names))
        except Refused as error:
            assert error.reason == "bad_input"
            return False


@pytest.mark.parametrize("recorded", ["ab", "a", "b", ""])
def test_recovery_accepts_only_volumes_that_belonged_to_the_same_cluster(recorded):
    storage = Storage(recorded)
    choices = itertools.product(("a0", "b0"), ("a1", "b1"), ("a2", "b2"))
    assert [each for each in choices if storage.accepts(*each)] == [("a0", "a1", "a2"), ("b0", "b1", "b2")]
    assert bool(named_volumes.describe_unverified_volumes(storage.select("a0", "a1"))) == (
        "a" not in recorded
    )


@pytest.mark.parametrize("recorded", ["ab", ""])
def test_resumed_recovery_refuses_volumes_of_a_different_cluster_than_the_killed_run_had_chosen(recorded):
    storage = Storage(recorded)
    del storage.volumes["a0"]["spec"]["claimRef"]["uid"]
    storage.volumes["a0"]["status"]["phase"] = "Available"
    assert storage.accepts("a0", "a1", "a2") and not storage.accepts("a0", "b1", "b2")


def test_recovery_accepts_a_newer_replacement_volume_if_no_volume_records_which_cluster_it_was_in():
    storage = Storage("")
    storage.add("c2")
    assert storage.accepts("b0", "b1", "c2") and storage.accepts("a0", "a1", "a2")


def test_recovery_ignores_an_outdated_or_damaged_record_of_which_volumes_were_used_together():
    storage = Storage()
    storage.add("c2")
    assert not storage.accepts("a0", "a1", "c2")
    storage.volumes["a0"]["spec"]["claimRef"]["uid"] = "reused"
    storage.volumes["a1"]["metadata"]["annotations"][PVC_RECORD_ANNOTATION] = "[1"
    assert storage.accepts("a0", "a1", "c2")


def test_repeated_destroy_rewrites_the_record_of_volumes_used_together_only_if_a_volume_changed():
    storage = Storage("a")
    storage.record("a1", "a2")
    assert storage.write_count == 4
    storage.add("c2")
    storage.record("a0", "a1", "c2")
    assert storage.accepts("a0", "a1", "c2") and not storage.accepts("a0", "a1", "a2")


def test_destroy_without_permission_to_annotate_volumes_gives_one_warning_that_names_them_all():
    storage = Storage("")
    storage.may_patch = False
    (warning,) = storage.record("a0", "a1", "a2")
    assert mentions(warning, "a0", "a1", "a2")


def test_recovery_gives_the_broker_only_a_volume_from_the_same_destroyed_cluster_as_the_members():
    storage = Storage()
    assert storage.accepts("a0", "a1", "a2", "a3") and not storage.accepts("a0", "a1", "a2", "b3")
    volumes = list(storage.volumes.values())
    assert used_together.prefer_volume_of_running_cluster(volumes, "ns", PVCS[3]) == volumes
    storage.volumes["a0"]["status"]["phase"] = "Bound"
    assert used_together.prefer_volume_of_running_cluster(volumes, "ns", PVCS[3]) == volumes[:-1]


@pytest.mark.parametrize(
    "leftover_names, codes", [(("a0", "b1", "b2"), ["volumes_left"]), (("b1", "b2"), [])]
)
def test_recovery_refuses_volumes_of_two_clusters_even_if_no_volume_is_named(leftover_names, codes):
    volumes = [Storage().volumes[name] for name in leftover_names]
    reserved = {PVCS[int(name[1])]: leftover_volumes.LeftoverVolume(name, True) for name in leftover_names}
    assert [
        each.reason for each in without_statefulset.check_volumes_belong_together(SPEC, {}, reserved, volumes)
    ] == codes
