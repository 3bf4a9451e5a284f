# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Volumes and their snapshots: the drivers, their sidecars, and the objects that make them known."""

import json
import re
from collections.abc import Mapping
from pathlib import Path

from testbed import paths
from testbed.api import Api
from testbed.processes import Daemon
from testbed.settings import CSI_DRIVERS, SNAPSHOT_CLASSES
from testbed.topology import MACHINE, Node

_ENV = {"GOGC": "60", "GOMEMLIMIT": "60MiB"}
# Without it they look half a minute for the kinds of group snapshots, which nobody made, before they start.
_NO_GROUPS = "--feature-gates=CSIVolumeGroupSnapshot=false"
_SNAPSHOT_API = "/apis/snapshot.storage.k8s.io/v1"


def has_snapshots(binaries: Mapping[str, Path]) -> bool:
    """Check whether a cluster of these programs can take snapshots; a minimal cluster cannot."""
    return "snapshot-controller" in binaries


def apply_objects(api: Api, binaries: Mapping[str, Path], several: bool) -> None:
    """Write what the daemons look for as they start: the drivers and the snapshots' kinds."""
    template = (paths.TESTBED / "csi" / "objects.yaml").read_text()
    if several:
        template = template.replace("attachRequired: false", "attachRequired: true")
    for name in CSI_DRIVERS:
        api.apply(f"/apis/storage.k8s.io/v1/csidrivers/{name}", template.replace("@NAME@", name))
    crds = binaries["snapshot-crds"].read_text() if has_snapshots(binaries) else ""
    for name, definition in parse_crds(crds).items():
        api.apply(f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions/{name}", definition)


def parse_crds(text: str) -> dict[str, str]:
    """Split a file of many definitions, and give each by its name."""
    definitions = [part for part in re.split(r"^---$", text, flags=re.MULTILINE) if part.strip()]
    return {re.findall(r"^  name: (\S+)$", part, re.MULTILINE)[0]: part for part in definitions}


def apply_snapshot_classes(api: Api) -> bool:
    """Write the classes of snapshots; tell whether the API server takes them yet."""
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


def _socket(node: Node, name: str) -> Path:
    return node.kubelet / "plugins" / name / "csi.sock"


def drivers(node: Node, binary: Path, several: bool) -> list[Daemon]:
    """List a node's drivers; those of the machine itself also make the volumes of all."""
    registration = node.kubelet / "plugins_registry"
    registration.mkdir(parents=True, exist_ok=True)
    listed = []
    for name in CSI_DRIVERS:
        _socket(node, name).parent.mkdir(parents=True, exist_ok=True)
        serve = [
            str(binary), f"--name={name}", f"--node-id={node.name}",
            f"--endpoint=unix://{_socket(node, name)}",
            f"--registration-dir={registration}", f"--state={paths.STATE}/csi/{name}",
            f"--several={several}", f"--zone={node.zone}",
        ]  # fmt: skip
        listed.append(Daemon(node.own(f"csi-driver-{name}"), serve, _ENV, node.cgroup))
    return listed


def daemons(binaries: Mapping[str, Path], several: bool) -> list[Daemon]:
    """List the machine's drivers, and the sidecars and the snapshot controller if they are in binaries."""
    flags = [f"--kubeconfig={paths.SYSTEM_KUBECONFIG}", "--leader-election=false"]
    sidecars = {
        "csi-provisioner": ["--extra-create-metadata", "--default-fstype=ext4", "--retry-interval-max=10s"],
        "csi-resizer": ["--retry-interval-max=5s", "--handle-volume-inuse-error=false"],
        "csi-snapshotter": ["--extra-create-metadata", "--retry-interval-max=5s", _NO_GROUPS],
        "csi-attacher": ["--retry-interval-max=5s"],
    }

    listed = []
    if has_snapshots(binaries):
        snapshots = [str(binaries["snapshot-controller"]), *flags, "--retry-interval-max=5s", _NO_GROUPS]
        listed.append(Daemon("snapshot-controller", snapshots, _ENV))
    listed += drivers(MACHINE, binaries["csi-driver"], several)
    for name in CSI_DRIVERS:
        common = [f"--csi-address=unix://{_socket(MACHINE, name)}", *flags, "--timeout=60s"]
        listed += [
            Daemon(f"{program}-{name}", [str(binaries[program]), *common, *own], _ENV)
            for program, own in sidecars.items()
            if program in binaries
        ]
    return listed
