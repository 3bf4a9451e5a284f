# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The StorageClass of a deployment that names none."""

import dataclasses

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy import class_choice
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.plan import (
    DeployFacts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import settings, storage_class
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.leftover_volumes import (
    LeftoverVolume,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.messages import mentions

CLUSTER = settings.ClusterSpec("robustmq", "placement-center", 3, "cluster.local", PROFILES["contract"])
PVC = CLUSTER.pvcs[0]
EBS = frozenset({"ebs.csi.aws.com"})


def build_class(
    name, provisioner="rancher.io/local-path", key=storage_class.DEFAULT_CLASS_ANNOTATION, **fields
):
    return {"metadata": {"name": name, "annotations": {key: "true"}}, "provisioner": provisioner, **fields}


def use(class_name, name=PVC):
    return {"metadata": {"name": name}, "spec": {"storageClassName": class_name}}


def build_statefulset(template):
    return {"spec": {"volumeClaimTemplates": [template]}}


def choose(creates_class=True, **facts):
    laptop = DeployFacts(None, None, None, None, storage_classes=(build_class("standard"),))
    return class_choice.choose_class(CLUSTER, dataclasses.replace(laptop, **facts), creates_class)


CHOICES = {
    "a laptop": ({}, "standard"),
    "the beta annotation": (
        {"storage_classes": [build_class("old", key=storage_class.BETA_DEFAULT_CLASS_ANNOTATION)]},
        "old",
    ),
    "ssd exists without its driver": ({"storage_class": build_class("ssd", "ebs.csi.aws.com")}, "standard"),
    "ssd is another provisioner's": ({"storage_class": build_class("ssd")}, None),
    "EBS": ({"csi_drivers": EBS}, None),
    "EKS Auto Mode": ({"csi_drivers": frozenset({"ebs.csi.eks.amazonaws.com"})}, None),
    "the class is not managed": ({"creates_class": False}, None),
    "the classes are unreadable": ({"storage_classes": None}, None),
    "a cluster on ssd": ({"statefulset": build_statefulset(use("ssd"))}, None),
    "a cluster on another class": ({"statefulset": build_statefulset(use("old")), "csi_drivers": EBS}, "old"),
    "a template without a class": (
        {"statefulset": build_statefulset({"spec": {}}), "pvcs": {PVC: use("old")}},
        "old",
    ),
    "a cluster whose class is unknown": ({"statefulset": build_statefulset({"spec": {}})}, None),
    "PVCs of a destroyed cluster": ({"pvcs": {PVC: use("old")}}, "old"),
    "a volume that waits for its PVC": (
        {"leftover_volumes": {PVC: LeftoverVolume("pv", True)}, "volumes": [use("old", "pv")]},
        "old",
    ),
    "a released volume": (
        {"leftover_volumes": {PVC: LeftoverVolume("pv")}, "volumes": [use("old", "pv")]},
        "standard",
    ),
}


@pytest.mark.parametrize("facts, expected", CHOICES.values(), ids=CHOICES)
def test_existing_volumes_keep_their_class_and_the_default_only_replaces_a_missing_driver(facts, expected):
    choice = choose(**facts)
    assert (choice.name, choice.obstacle) == (expected, "")


@pytest.mark.parametrize(
    "classes, words",
    [
        ([], ["no default"]),
        ([build_class("a", key="other")], ["no default"]),
        ([build_class("a"), build_class("b")], ["a, b"]),
        ([build_class("gp2", "kubernetes.io/aws-ebs")], ["gp2", "EBS"]),
        ([build_class("files", "nfs.csi.k8s.io")], ["files", "nfs.csi.k8s.io"]),
    ],
)
def test_unusable_default_class_is_not_chosen_and_the_cause_is_named(classes, words):
    choice = choose(storage_classes=classes)
    assert choice.name is None and mentions(choice.obstacle, *words)


@pytest.mark.parametrize(
    "provisioner, fields, is_shared",
    [
        ("cluster.local/nfs-subdir-external-provisioner", {}, True),
        ("efs.csi.aws.com", {}, True),
        ("file.csi.azure.com", {}, True),
        ("filestore.csi.storage.gke.io", {}, True),
        ("rook-ceph.cephfs.csi.ceph.com", {}, True),
        ("smb.csi.k8s.io", {}, True),
        ("ibm.io/ibmc-file", {}, True),
        ("cinder.csi.openstack.org", {"metadata": {"name": "sys11-quobyte-external-provisioner"}}, False),
        ("csi.trident.netapp.io", {"parameters": {"backendType": "ontap-nas"}}, True),
        ("fuseim.pri/ifs", {"mountOptions": ["nfsvers=4.1"]}, True),
        ("csi.trident.netapp.io", {"parameters": {"backendType": "ontap-san"}}, False),
        ("driver.longhorn.io", {"parameters": {"fromBackup": "nfs://host/x", "fsType": "ext4"}}, False),
        ("rook-ceph.rbd.csi.ceph.com", {}, False),
        ("disk.csi.azure.com", {}, False),
        ("pd.csi.storage.gke.io", {}, False),
        ("k8s.io/minikube-hostpath", {}, False),
    ],
)
def test_only_classes_of_shared_file_systems_count_as_shared(provisioner, fields, is_shared):
    assert storage_class.is_shared_file_system(build_class("a", provisioner, **fields)) is is_shared


@pytest.mark.parametrize(
    "storage, class_name, expected",
    [
        ({}, "", (True, "ssd")),
        (None, "", (True, "ssd")),
        ({"name": "ssd"}, "ssd", (False, "ssd")),
        ({"name": "fast"}, "", (False, "fast")),
        ({"provisioner": "csi.example.com"}, "", (False, "ssd")),
        ({"parameters": {"type": "gp2"}}, "", (False, "ssd")),
        ({"require_driver": False}, "", (False, "ssd")),
    ],
)
def test_any_storage_option_turns_the_choice_off(storage, class_name, expected):
    defaults = {key: option.get("default") for key, option in settings.STORAGE_SPEC.items()} | {"name": ""}
    params = {
        "storage": None if storage is None else defaults | storage,
        "statefulset": {"storage_class": class_name},
    }
    given = ModuleOptions(**params)
    assert (
        class_choice.is_class_open(given),
        class_choice.fill_in_class_names(given).members["storage_class"],
    ) == expected
    assert given.members["storage_class"] == class_name


@pytest.mark.parametrize(
    "provisioner, node_count, is_rejected",
    [("k8s.io/minikube-hostpath", 2, True), ("k8s.io/minikube-hostpath", 1, False), ("other", 2, False)],
)
def test_minikubes_own_class_is_rejected_on_several_nodes(provisioner, node_count, is_rejected):
    errors = storage_class.check_class_fits_nodes(build_class("standard", provisioner), node_count)
    assert ["csi-hostpath" in error.hint for error in errors] == [True] * is_rejected
