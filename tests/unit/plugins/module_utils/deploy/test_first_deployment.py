# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A first deployment: its profile, its correction, its StorageClass, and what a broker needs."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    AUTO_PROFILE,
    FIRST_POD_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import (
    broker_access,
    config,
    network,
    render,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.preserved_settings import (
    MemberConfig,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.startup import (
    bootstrap,
    member_startup,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.storage import (
    storage_class,
    unused_volumes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)

from .test_render import DEFAULTS, cluster

PUBLISHED = "ghcr.io/robustmq/robustmq:v0.4.11"
DIGEST = "@sha256:" + "a" * 64


@pytest.mark.parametrize(
    "image, expected",
    [
        ("", "contract"),
        (PUBLISHED, "v0_4"),
        (PUBLISHED + DIGEST, "v0_4"),
        ("ghcr.io/robustmq/robustmq" + DIGEST, "v0_4"),
        ("registry.example.com:5000/ghcr.io/robustmq/robustmq:v0.4.9", "v0_4"),
        ("registry.example.com/mirror/ghcr-robustmq-robustmq:0.4.11", "v0_4"),
        ("registry.example.com/robustmq/placement-center:0.3.0", "contract"),
        ("registry.example.com/placement-center" + DIGEST, "contract"),
        ("robustmq/placement-center:0.4.1", "contract"),
        ("robustmq/placement-center:0.1.28", "profile_unknown"),
        ("ghcr.io/robustmq/robustmq:v0.3.0", "profile_unknown"),
        ("ghcr.io/robustmq/robustmq:v0.5.0", "profile_unknown"),
        ("registry.example.com/robustmq/operator:v0.4.11", "profile_unknown"),
        ("registry.example.com/my-robustmq:v0.4.11", "profile_unknown"),
    ],
)
def test_the_image_selects_the_profile(image: str, expected: str) -> None:
    try:
        assert member_startup.choose_desired_profile(None, AUTO_PROFILE, image).name == expected
    except Refused as refused:
        assert refused.reason == expected and "pc_profile" in refused.hint
    assert member_startup.choose_desired_profile(None, "v0_1", image).name == "v0_1"


@pytest.mark.parametrize(
    "config_image, statefulset, expected",
    [
        (PUBLISHED, None, PUBLISHED),
        (None, None, ""),
        ("team/own:1.0.0", None, ""),
        (PUBLISHED, {"image": "team/own:1.0.0"}, "team/own:1.0.0"),
    ],
)
def test_the_configurations_image_counts_only_if_it_is_known_and_no_members_are_deployed(
    config_image: str | None, statefulset: dict[str, str] | None, expected: str
) -> None:
    params = {"config": {"image": config_image}, "statefulset": statefulset}
    assert member_startup.choose_image_for_profile(params) == expected


def test_a_configuration_alone_is_checked_against_the_release_of_its_image() -> None:
    values = {"mqtt_runtime": {"protocol": {"receive_max": 100}}}
    options = {"values": values, "log_level": "", "admin_secret": ""}
    params = {"storage": None, "statefulset": None, "config": {**options, "image": PUBLISHED}}
    render.validate_options(cluster("v0_4"), params)
    older = {**options, "image": "ghcr.io/robustmq/robustmq:v0.4.9"}
    with pytest.raises(BadInput) as refused:
        render.validate_options(cluster("v0_4"), {**params, "config": older})
    assert refused.value.reason == "config_other_version"


@pytest.mark.parametrize(
    "profile, current, named, expected",
    [
        ("contract", "robustmq/placement-center:0.3.0", PUBLISHED, "v0_4"),
        ("contract", "team/own:1.0.0", "team/own:1.0.1", "contract"),
        ("v0_4", "team/placement-center:0.4.10", "team/placement-center:0.4.11", "v0_4"),
        ("v0_1", "team/placement-center:0.1.28", "", "v0_1"),
    ],
)
def test_a_statefulset_keeps_its_profile_unless_the_image_is_of_another_server(
    profile: str, current: str, named: str, expected: str
) -> None:
    live = render.build_statefulset(cluster(profile), {**DEFAULTS, "image": current}, "c", {})
    assert member_startup.choose_desired_profile(live, AUTO_PROFILE, named).name == expected


def pvc(annotations: t.Any = None, **spec: t.Any) -> t.Any:
    meta = {
        "name": "data",
        "uid": "u",
        "creationTimestamp": "2026-01-01T00:00:00Z",
        "annotations": annotations,
    }
    return {"metadata": meta, "spec": {"volumeName": "pvc-u", **spec}}


def pod(created: str = "00:01", node: str = "n", **status: t.Any) -> t.Any:
    spec = {
        "nodeName": node,
        "containers": [{"name": "placement-center"}],
        "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}],
    }
    mine = {"name": "placement-center", "state": {"waiting": {"reason": "ImagePullBackOff"}}, **status}
    meta = {"uid": "p", "creationTimestamp": f"2026-01-01T00:{created}Z"}
    return {"metadata": meta, "spec": spec, "status": {"containerStatuses": [mine]}}


def ended(reason: str) -> t.Any:
    waiting = {"waiting": {"reason": "CrashLoopBackOff"}}
    return pod(state=waiting, lastState={"terminated": {"reason": reason}}, restartCount=3)


VOLUMES = {
    "the image cannot be pulled": (pvc(), [pod()], True),
    "the image lacks the binary": (pvc(), [ended("StartError")], True),
    "no node": (pvc(), [pod(node="", state={})], True),
    "no volume": (pvc(volumeName=""), [], True),
    "a later pod that was recorded": (pvc({FIRST_POD_ANNOTATION: "p"}), [pod("10:00")], True),
    "a later pod": (pvc({FIRST_POD_ANNOTATION: "other"}), [pod("10:00")], False),
    "no pod": (pvc(), [], False),
    "crashed": (pvc(), [ended("Error")], False),
    "running": (pvc(), [pod(state={"running": {}})], False),
    "about to start": (pvc(), [pod(state={"waiting": {"reason": "ContainerCreating"}})], False),
    "restarted": (pvc(), [pod(restartCount=1)], False),
    "an existing volume": (pvc(volumeName="disk-1"), [pod()], False),
    "from a snapshot": (pvc(dataSource={"name": "s"}), [pod()], False),
    "recorded as written": (pvc({DATA_ANNOTATION_KEY: "{}"}), [pod()], False),
}


@pytest.mark.parametrize("volume, pods, expected", VOLUMES.values(), ids=VOLUMES)
def test_has_never_run(volume: t.Any, pods: list[t.Any], expected: bool) -> None:
    assert unused_volumes.are_pvcs_untouched_by_server([volume], pods) is expected


def test_a_missing_driver_names_the_usable_classes_with_the_default_first() -> None:
    ours = {"metadata": {"name": "ssd"}, "provisioner": "ebs.csi.aws.com"}
    default = {"name": "standard", "annotations": {storage_class.DEFAULT_CLASS_ANNOTATION: "true"}}
    classes = [
        {"metadata": {"name": "fast"}, "provisioner": "a.example.com"},
        {"metadata": {"name": "gp3"}, "provisioner": "ebs.csi.aws.com"},
        {"metadata": default, "provisioner": "rancher.io/local-path"},
    ]
    for known, name in ((classes, "standard"), ([], "NAME"), (None, "NAME")):
        (refused,) = storage_class.check_storage_class(ours, None, (), known)
        assert refused.reason == "driver_missing" and "gp3" not in refused.hint
        assert f"-e pc_storage_class={name} -e pc_storage_class_managed=false" in refused.hint
        assert ("fast (a.example.com)" in refused.hint) == bool(known)


def test_what_a_broker_needs() -> None:
    where = cluster("v0_4")
    files = config.render_config_files(
        where, {"cluster_name": "mq", "storage_runtime": {"tcp_port": 2000}}, "", None
    )
    member = MemberConfig("", bootstrap.set_split_brain_guard(where.profile, files, True), PUBLISHED)

    def describe(clients: list[t.Any] | None, known: bool = True) -> t.Any:
        policy = (
            None if clients is None else network.build_network_policy(where, clients, [], ["10.0.0.1/32"])
        )
        return broker_access.build_connection_info(where.profile, member, policy, known)

    found = describe([{"podSelector": {"matchLabels": {"app": "broker"}}}])
    assert "app=broker" in found.pop("summary")
    assert found == {
        "cluster_name": "mq",
        "meta_addrs": {str(key): address for key, address in where.build_peer_addresses().items()},
        "ids": {"first": 101, "last": 2147483647},
        "client_labels": {"app": "broker"},
        "ports": {"grpc": 1228, "http": 58080, "engine": 2000},
    }
    assert describe(None)["client_labels"] == {}
    assert describe(None, known=False)["client_labels"] is None
    assert describe([{"ipBlock": {"cidr": "10.1.0.0/16"}}])["client_labels"] is None
