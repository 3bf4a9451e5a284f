# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Configure the CSI drivers, their sidecars, and the API objects for volumes and snapshots."""

import json
import re
from collections.abc import Mapping
from pathlib import Path

from testbed import paths
from testbed.api import ApiClient
from testbed.processes import Daemon
from testbed.settings import CSI_DRIVERS, IS_STRICT, SNAPSHOT_CLASSES
from testbed.topology import HOST_NODE, Node

_LOW_MEMORY_GO_ENV = {"GOGC": "60", "GOMEMLIMIT": "60MiB"}
# Without this flag, the snapshot daemons wait 30 seconds at startup for the group snapshot CRDs, which are
# not installed.
_DISABLE_GROUP_SNAPSHOTS_FLAG = "--feature-gates=CSIVolumeGroupSnapshot=false"
_SNAPSHOT_API = "/apis/snapshot.storage.k8s.io/v1"


def _build_retry_flag(max_seconds: int) -> str:
    """Return the flag that limits a sidecar's backoff. A strict cluster gets the default of five minutes."""
    return f"--retry-interval-max={300 if IS_STRICT else max_seconds}s"


def apply_objects(api: ApiClient, binaries: Mapping[str, Path], multi_node: bool) -> None:
    """Apply the CSIDriver objects and the snapshot CRDs, which the daemons need at startup."""
    template = (paths.TESTBED_DIR / "csi" / "objects.yaml").read_text()
    if multi_node:
        template = template.replace("attachRequired: false", "attachRequired: true")
    for name in CSI_DRIVERS:
        api.apply(f"/apis/storage.k8s.io/v1/csidrivers/{name}", template.replace("@NAME@", name))
    for name, definition in parse_crds(binaries["snapshot-crds"].read_text()).items():
        api.apply(f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{name}", definition)


def parse_crds(text: str) -> dict[str, str]:
    """Split a multi-document YAML file of CRDs and return each document by CRD name."""
    definitions = [part for part in re.split(r"^---$", text, flags=re.MULTILINE) if part.strip()]
    return {re.findall(r"^  name: (\S+)$", part, re.MULTILINE)[0]: part for part in definitions}


def apply_snapshot_classes(api: ApiClient) -> bool:
    """Apply the VolumeSnapshotClasses. Return False if the API server does not serve that kind yet."""
    if api.get(f"{_SNAPSHOT_API}/volumesnapshotclasses") is None:
        return False
    for name, (driver, parameters) in SNAPSHOT_CLASSES.items():
        manifest = {
            "apiVersion": "snapshot.storage.k8s.io/v1",
            "kind": "VolumeSnapshotClass",
            "metadata": {"name": name},
            "driver": driver,
            "parameters": parameters,
            "deletionPolicy": "Delete",
        }
        api.apply(f"{_SNAPSHOT_API}/volumesnapshotclasses/{name}", json.dumps(manifest))
    return True


def _csi_socket_path(node: Node, name: str) -> Path:
    return node.kubelet_dir / "plugins" / name / "csi.sock"


def build_driver_daemons(node: Node, binary: Path, multi_node: bool) -> list[Daemon]:
    """Return a node's CSI driver daemons. The host's drivers also provision the volumes of all nodes."""
    registration = node.kubelet_dir / "plugins_registry"
    registration.mkdir(parents=True, exist_ok=True)
    daemons = []
    for name in CSI_DRIVERS:
        _csi_socket_path(node, name).parent.mkdir(parents=True, exist_ok=True)
        command = [
            str(binary), f"--name={name}", f"--node-id={node.name}",
            f"--endpoint=unix://{_csi_socket_path(node, name)}",
            f"--registration-dir={registration}", f"--state={paths.STATE_DIR}/csi/{name}",
            f"--several={multi_node}", f"--zone={node.zone}",
        ]  # fmt: skip
        daemons.append(
            Daemon(node.prefix_name(f"csi-driver-{name}"), command, _LOW_MEMORY_GO_ENV, node.cgroup)
        )
    return daemons


def build_host_daemons(binaries: Mapping[str, Path], multi_node: bool) -> list[Daemon]:
    """Return the host's CSI drivers, plus the sidecars and snapshot controller that are in ``binaries``."""
    flags = [f"--kubeconfig={paths.SYSTEM_KUBECONFIG}", "--leader-election=false"]
    sidecars = {
        "csi-provisioner": ["--extra-create-metadata", "--default-fstype=ext4", _build_retry_flag(10)],
        "csi-resizer": [_build_retry_flag(5), "--handle-volume-inuse-error=false"],
        "csi-snapshotter": [
            "--extra-create-metadata",
            _build_retry_flag(5),
            _DISABLE_GROUP_SNAPSHOTS_FLAG,
        ],
        "csi-attacher": [_build_retry_flag(5)],
    }

    controller_command = [
        str(binaries["snapshot-controller"]),
        *flags,
        _build_retry_flag(5),
        _DISABLE_GROUP_SNAPSHOTS_FLAG,
    ]
    host_daemons = [Daemon("snapshot-controller", controller_command, _LOW_MEMORY_GO_ENV)]
    host_daemons += build_driver_daemons(HOST_NODE, binaries["csi-driver"], multi_node)
    for name in CSI_DRIVERS:
        common = [f"--csi-address=unix://{_csi_socket_path(HOST_NODE, name)}", *flags, "--timeout=60s"]
        host_daemons += [
            Daemon(f"{program}-{name}", [str(binaries[program]), *common, *sidecar_flags], _LOW_MEMORY_GO_ENV)
            for program, sidecar_flags in sidecars.items()
            if program in binaries
        ]
    return host_daemons
