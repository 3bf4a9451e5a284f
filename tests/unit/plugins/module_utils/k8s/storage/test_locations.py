# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which volumes have one folder, and which volumes belong to one node."""

from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.storage import locations, volumes

from tests.support.messages import mentions

MINIKUBE = "/tmp/hostpath-provisioner/mq/data-pc-1"


def build_volume(name, path=MINIKUBE, affinity=None, pvc="data-pc-1", uid="u1"):
    spec = {
        "hostPath": {"path": path},
        "storageClassName": "standard",
        "claimRef": {"namespace": "mq", "name": pvc, "uid": uid},
        "persistentVolumeReclaimPolicy": "Retain",
    }
    if affinity:
        expressions = [{"key": key, "operator": "In", "values": values} for key, values in affinity.items()]
        spec["nodeAffinity"] = {"required": {"nodeSelectorTerms": [{"matchExpressions": expressions}]}}
    annotations = {"pv.kubernetes.io/provisioned-by": "k8s.io/minikube-hostpath"}
    return {"metadata": {"name": name, "annotations": annotations, "resourceVersion": "1"}, "spec": spec}


def on_node(name):
    return {"kubernetes.io/hostname": [name]}


@pytest.mark.parametrize(
    "path, affinity, is_shared",
    [
        (MINIKUBE, on_node("a"), True),
        (f"{MINIKUBE}/", None, True),
        (MINIKUBE, on_node("b"), False),
        (f"{MINIKUBE}0", on_node("a"), False),
    ],
)
def test_volumes_share_a_folder_only_with_the_same_path_on_the_same_node(path, affinity, is_shared):
    both = [build_volume("pvc-a1", affinity=on_node("a")), build_volume("pvc-b2", path, affinity)]
    assert locations.list_volumes_sharing_folder(both[0], both) == ["pvc-b2"] * is_shared


def test_volume_with_a_shared_folder_never_gets_the_reclaim_policy_delete():
    kept, live, patches = build_volume("pvc-kept"), build_volume("pvc-live", uid="u2"), []
    kube = SimpleNamespace(
        get=lambda *_args: kept,
        list_objects=lambda _kind: SimpleNamespace(items=[kept, live]),
        merge_patch=lambda *args: patches.append(args),
    )
    with pytest.raises(Refused) as caught:
        patch = {"spec": {"persistentVolumeReclaimPolicy": "Delete"}}
        volumes.patch_pv_after_owner_check(kube, "pvc-kept", patch, lambda _claim: True)
    assert caught.value.reason == "folder_shared" and mentions(caught.value, "pvc-live") and not patches


@pytest.mark.parametrize(
    "volume, namespace, class_name, is_taken",
    [
        (build_volume("pvc-a1"), "mq", "standard", True),
        (build_volume("pvc-a1", "/srv/nfs/mq-data-pc-1"), "mq", None, True),
        (build_volume("pvc-a1"), "other", "standard", False),
        (build_volume("pvc-a1"), "mq", "fast", False),
        (build_volume("pvc-a1", uid=""), "mq", "standard", False),
        (build_volume("pvc-a1", f"{MINIKUBE}0", pvc="data-pc-10"), "mq", "standard", False),
        (build_volume("pvc-a1", "/var/lib/rancher/k3s/storage/pvc-a1_mq_data-pc-1"), "mq", "standard", False),
    ],
    ids=["minikube", "NFS", "other namespace", "other class", "reserved", "longer name", "k3s"],
)
def test_new_pvc_is_refused_only_if_it_would_get_an_existing_folder(volume, namespace, class_name, is_taken):
    errors = locations.check_folders_are_free([volume], namespace, ["data-pc-1"], class_name)
    assert [error.reason for error in errors] == ["folder_shared"] * is_taken


@pytest.mark.parametrize(
    "key, values, is_node",
    [
        ("kubernetes.io/hostname", ["a"], True),
        ("topology.topolvm.io/node", ["a"], True),
        ("openebs.io/nodeid", ["a"], True),
        ("openebs.io/nodename", ["a"], True),
        ("kubernetes.io/hostname", ["a", "b"], False),
        ("topology.kubernetes.io/zone", ["a"], False),
        ("topology.ebs.csi.aws.com/zone", ["a"], False),
    ],
)
def test_zonal_disk_does_not_count_as_a_volume_of_one_node(key, values, is_node):
    label = locations.find_node_label(build_volume("pvc-a1", affinity={key: values}))
    assert label == ({key: "a"} if is_node else {})


@pytest.mark.parametrize(
    "path, command",
    [(MINIKUBE, f"minikube ssh -- sudo rm -r {MINIKUBE}"), ("/srv/mq/data-pc-1", "pc_delete_kept=pvc-a1")],
)
def test_hint_for_a_taken_folder_of_minikube_removes_the_folder_itself(path, command):
    (error,) = locations.check_folders_are_free([build_volume("pvc-a1", path)], "mq", ["data-pc-1"], None)
    assert command in error.hint
