# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Install rancher/local-path-provisioner, the storage of k3s, in the running cluster."""

import argparse
import json
import sys
import typing as t
from collections.abc import Sequence
from pathlib import Path

from testbed import artifacts, cluster, images, oci, packages, paths, topology
from testbed.api import ApiClient
from testbed.processes import Daemon, start_daemon
from testbed.progress import CommandError, log_progress

LOCAL_PATH_CLASS = "local-path"
BY_NAME_CLASS = "local-path-by-name"
BY_NAME_PATTERN = "{{ .PVC.Namespace }}/{{ .PVC.Name }}/"
HELPER_IMAGE = "docker.io/robustmq-testbed/local-path-helper:1"
# Defined here because a change to artifacts.py or images.py makes `up` recreate the cluster.
PROVISIONER = artifacts.Artifact(
    "local-path-provisioner", "builds/local-path-provisioner", "github.com/rancher/local-path-provisioner"
)

_NAMESPACE = "local-path-storage"
_NAME = "local-path"  # of the helper pods' ConfigMap and ServiceAccount
_Object = dict[str, t.Any]


def get_storage_dir(node: topology.Node) -> Path:
    """Return the directory of a node's volumes. All nodes see the host's files, so each has its own path."""
    return node.state_dir / "local-path"


def build_storage_class(name: str, volume_type: str, path_pattern: str = "") -> _Object:
    """Return a StorageClass of the provisioner.

    :param volume_type: ``local`` or ``hostPath``, the field in which a PersistentVolume has its path.
    :param path_pattern: the template of a volume's folder. Empty selects ``PV_NAMESPACE_PVC``.
    """
    storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": name, "annotations": {"defaultVolumeType": volume_type}},
        "provisioner": "rancher.io/local-path",
        "reclaimPolicy": "Delete",
        "volumeBindingMode": "WaitForFirstConsumer",
    }
    # The API server rejects a second write of empty parameters as a change.
    return {**storage_class, "parameters": {"pathPattern": path_pattern}} if path_pattern else storage_class


def build_objects() -> dict[str, _Object]:
    """Return the StorageClasses and the objects that the helper pods need, by API path."""
    helper_pod = {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": "helper-pod"},
        # The provisioner reads the log of the container with this name.
        "spec": {"containers": [{"name": "helper-pod", "image": HELPER_IMAGE}]},
    }
    files = {
        "helperPod.yaml": json.dumps(helper_pod),
        # As on k3s, every user can write to a volume, but only root can reach the volume on the node.
        "setup": 'mkdir -p -m 777 "$VOL_DIR" && chmod 700 "${VOL_DIR%/*}"',
        "teardown": 'rm -rf "$VOL_DIR"',
    }
    classes = (
        build_storage_class(LOCAL_PATH_CLASS, "local"),
        build_storage_class(BY_NAME_CLASS, "hostPath", BY_NAME_PATTERN),
    )
    namespace = f"/api/v1/namespaces/{_NAMESPACE}"
    common = {"apiVersion": "v1", "metadata": {"name": _NAME}}
    return {
        namespace: {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": _NAMESPACE}},
        f"{namespace}/serviceaccounts/{_NAME}": {**common, "kind": "ServiceAccount"},
        f"{namespace}/configmaps/{_NAME}": {**common, "kind": "ConfigMap", "data": files},
        **{f"/apis/storage.k8s.io/v1/storageclasses/{item['metadata']['name']}": item for item in classes},
    }


def build_daemon(binary: Path, nodes: Sequence[topology.Node]) -> Daemon:
    """Return the provisioner's daemon. It runs on the host, so that it outlives a stopped or drained node."""
    config = {"nodePathMap": [{"node": node.name, "paths": [str(get_storage_dir(node))]} for node in nodes]}
    command = [
        str(binary),
        "start",
        f"--kubeconfig={paths.SYSTEM_KUBECONFIG}",
        f"--config={json.dumps(config)}",
        f"--namespace={_NAMESPACE}",
        f"--configmap-name={_NAME}",
        f"--service-account-name={_NAME}",
        # The health server would listen on all of the host's addresses. With this port it only logs an error.
        "--health-port=-1",
    ]
    return Daemon(PROVISIONER.name, command)


def install() -> None:
    """Build and start the provisioner and create its StorageClasses, unless that is already done.

    Parallel calls are safe. All nodes must be running, because each one gets the helper pods' image.
    """
    if not paths.SYSTEM_KUBECONFIG.exists():
        raise CommandError("No cluster is running. Run `python3 -m testbed up` first.")
    with packages.lock_cache(PROVISIONER.name):
        (binary,) = artifacts.ensure_built([PROVISIONER]).values()
    programs = images.read_host_binaries("/bin/sh", "/bin/chmod", "/bin/mkdir", "/bin/rm")
    with cluster.lock_testbed():
        images.import_missing([oci.ImageSpec(HELPER_IMAGE, oci.pack_layer(programs, {}), ("/bin/sh",))])
        api = ApiClient()
        for path, manifest in build_objects().items():
            api.apply(path, json.dumps(manifest))
        start_daemon(build_daemon(binary, topology.list_current_nodes()))


def main() -> None:
    """Install the provisioner."""
    argparse.ArgumentParser(prog="python3 -m testbed.switches.local_path", description=__doc__).parse_args()
    try:
        install()
    except CommandError as error:
        sys.exit(str(error))
    log_progress(f"installed the StorageClasses {LOCAL_PATH_CLASS} and {BY_NAME_CLASS}")


if __name__ == "__main__":
    main()
