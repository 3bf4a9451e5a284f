# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A first deployment: profile selection, unused volumes, the StorageClass, and broker connection details."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import (
    AUTO_PROFILE,
    FIRST_POD_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.volumes.data_annotations import (
    DATA_ANNOTATION_KEY,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.deploy.startup import (
    bootstrap,
    member_startup,
    unused_volumes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    broker_access,
    config,
    network,
    render,
    storage_class,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.preserved_settings import (
    MemberConfig,
)

from ...render.test_render import DEFAULTS, build_cluster_spec

PUBLISHED_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"
DIGEST = "@sha256:" + "a" * 64


@pytest.mark.parametrize(
    "image, expected",
    [
        ("", "v0_4"),
        (PUBLISHED_IMAGE, "v0_4"),
        (PUBLISHED_IMAGE + DIGEST, "v0_4"),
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
def test_server_profile_is_detected_from_the_image_and_an_unknown_image_needs_pc_profile(
    image: str, expected: str
) -> None:
    try:
        assert member_startup.choose_desired_profile(None, AUTO_PROFILE, image).name == expected
    except Refused as error:
        assert error.reason == expected and "pc_profile" in error.hint
    assert member_startup.choose_desired_profile(None, "v0_1", image).name == "v0_1"


@pytest.mark.parametrize(
    "config_image, statefulset, expected",
    [
        (PUBLISHED_IMAGE, None, PUBLISHED_IMAGE),
        (None, None, ""),
        ("team/own:1.0.0", None, ""),
        (PUBLISHED_IMAGE, {"image": "team/own:1.0.0"}, "team/own:1.0.0"),
    ],
)
def test_config_image_option_selects_the_profile_only_if_recognized_and_without_statefulset_options(
    config_image: str | None, statefulset: dict[str, str] | None, expected: str
) -> None:
    params = {"config": {"image": config_image}, "statefulset": statefulset}
    assert member_startup.choose_image_for_profile(ModuleOptions.from_params(params)) == expected


def test_config_only_deploy_rejects_keys_that_the_server_release_of_its_image_does_not_have() -> None:
    values = {"mqtt_runtime": {"protocol": {"receive_max": 100}}}
    options = {"values": values, "log_level": "", "admin_secret": ""}
    params = {"storage": None, "statefulset": None, "config": {**options, "image": PUBLISHED_IMAGE}}
    render.validate_options(build_cluster_spec("v0_4"), ModuleOptions.from_params(params))
    older = {**options, "image": "ghcr.io/robustmq/robustmq:v0.4.9"}
    with pytest.raises(BadInput) as caught:
        render.validate_options(
            build_cluster_spec("v0_4"), ModuleOptions.from_params({**params, "config": older})
        )
    assert caught.value.reason == "config_other_version"


@pytest.mark.parametrize(
    "profile, current_image, requested_image, expected",
    [
        ("contract", "robustmq/placement-center:0.3.0", PUBLISHED_IMAGE, "v0_4"),
        ("contract", "team/own:1.0.0", "team/own:1.0.1", "contract"),
        ("v0_4", "team/placement-center:0.4.10", "team/placement-center:0.4.11", "v0_4"),
        ("v0_1", "team/placement-center:0.1.28", "", "v0_1"),
    ],
)
def test_statefulset_keeps_its_server_profile_unless_the_new_image_belongs_to_another_profile(
    profile: str, current_image: str, requested_image: str, expected: str
) -> None:
    live = render.build_statefulset(
        build_cluster_spec(profile), {**DEFAULTS, "image": current_image}, "c", {}
    )
    assert member_startup.choose_desired_profile(live, AUTO_PROFILE, requested_image).name == expected


def build_pvc(annotations: t.Any = None, **spec: t.Any) -> t.Any:
    meta = {
        "name": "data",
        "uid": "u",
        "creationTimestamp": "2026-01-01T00:00:00Z",
        "annotations": annotations,
    }
    return {"metadata": meta, "spec": {"volumeName": "pvc-u", **spec}}


def build_pod(created: str = "00:01", node: str = "n", **status: t.Any) -> t.Any:
    spec = {
        "nodeName": node,
        "containers": [{"name": "placement-center"}],
        "volumes": [{"name": "data", "persistentVolumeClaim": {"claimName": "data"}}],
    }
    container_status = {
        "name": "placement-center",
        "state": {"waiting": {"reason": "ImagePullBackOff"}},
        **status,
    }
    meta = {"uid": "p", "creationTimestamp": f"2026-01-01T00:{created}Z"}
    return {"metadata": meta, "spec": spec, "status": {"containerStatuses": [container_status]}}


def build_crashed_pod(reason: str) -> t.Any:
    waiting = {"waiting": {"reason": "CrashLoopBackOff"}}
    return build_pod(state=waiting, lastState={"terminated": {"reason": reason}}, restartCount=3)


PVC_CASES = {
    "the image cannot be pulled": (build_pvc(), [build_pod()], True),
    "the image lacks the binary": (build_pvc(), [build_crashed_pod("StartError")], True),
    "no node": (build_pvc(), [build_pod(node="", state={})], True),
    "no volume": (build_pvc(volumeName=""), [], True),
    "a later pod that was recorded": (build_pvc({FIRST_POD_ANNOTATION: "p"}), [build_pod("10:00")], True),
    "a later pod": (build_pvc({FIRST_POD_ANNOTATION: "other"}), [build_pod("10:00")], False),
    "no pod": (build_pvc(), [], False),
    "crashed": (build_pvc(), [build_crashed_pod("Error")], False),
    "running": (build_pvc(), [build_pod(state={"running": {}})], False),
    "about to start": (build_pvc(), [build_pod(state={"waiting": {"reason": "ContainerCreating"}})], False),
    "restarted": (build_pvc(), [build_pod(restartCount=1)], False),
    "an existing volume": (build_pvc(volumeName="disk-1"), [build_pod()], False),
    "from a snapshot": (build_pvc(dataSource={"name": "s"}), [build_pod()], False),
    "recorded as written": (build_pvc({DATA_ANNOTATION_KEY: "{}"}), [build_pod()], False),
}


@pytest.mark.parametrize("member_pvc, pods, expected", PVC_CASES.values(), ids=PVC_CASES)
def test_pvc_counts_as_unused_only_when_it_is_certain_that_robustmq_never_ran_on_it(
    member_pvc: t.Any, pods: list[t.Any], expected: bool
) -> None:
    assert unused_volumes.are_pvcs_untouched_by_server([member_pvc], pods) is expected


def test_hint_for_a_missing_csi_driver_lists_usable_storage_classes_and_suggests_the_default_one() -> None:
    desired = {"metadata": {"name": "ssd"}, "provisioner": "ebs.csi.aws.com"}
    default = {"name": "standard", "annotations": {storage_class.DEFAULT_CLASS_ANNOTATION: "true"}}
    classes = [
        {"metadata": {"name": "fast"}, "provisioner": "a.example.com"},
        {"metadata": {"name": "gp3"}, "provisioner": "ebs.csi.aws.com"},
        {"metadata": default, "provisioner": "rancher.io/local-path"},
    ]
    for existing_classes, name in ((classes, "standard"), ([], "NAME"), (None, "NAME")):
        (error,) = storage_class.check_storage_class(desired, None, (), existing_classes)
        assert error.reason == "driver_missing" and "gp3" not in error.hint
        assert f"-e pc_storage_class={name} -e pc_storage_class_managed=false" in error.hint
        assert ("fast (a.example.com)" in error.hint) == bool(existing_classes)


def test_broker_connection_info_lists_addresses_ids_client_labels_and_ports() -> None:
    spec = build_cluster_spec("v0_4")
    files = config.render_config_files(
        spec, {"cluster_name": "mq", "storage_runtime": {"tcp_port": 2000}}, "", None
    )
    member = MemberConfig("", bootstrap.set_split_brain_guard(spec.profile, files, True), PUBLISHED_IMAGE)

    def describe(clients: list[t.Any] | None) -> t.Any:
        policy = None if clients is None else network.build_network_policy(spec, clients, [], ["10.0.0.1/32"])
        return broker_access.build_connection_info(spec.profile, member, policy)

    info = describe([{"podSelector": {"matchLabels": {"app": "broker"}}}])
    assert "app=broker" in info.pop("summary")
    assert info == {
        "cluster_name": "mq",
        "meta_addrs": {str(key): address for key, address in spec.build_peer_addresses().items()},
        "ids": {"first": 101, "last": 2147483647},
        "client_labels": {"app": "broker"},
        "ports": {"grpc": 1228, "http": 58080, "engine": 2000},
    }
    assert describe(None)["client_labels"] == {}
    assert describe([{"ipBlock": {"cidr": "10.1.0.0/16"}}])["client_labels"] is None
