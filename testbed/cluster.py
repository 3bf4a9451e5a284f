# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Start the cluster: create a new one, repair a running one, or replace one that was killed."""

import fcntl
import hashlib
import json
import os
import socket
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

from testbed import (
    addons,
    artifacts,
    certificates,
    cgroups,
    cleanup,
    conda,
    control_plane,
    dns,
    images,
    kernel,
    kubernetes,
    network,
    node,
    packages,
    paths,
    power,
    programs,
    python_image,
    registry,
    topology,
    volumes,
)
from testbed.api import ApiClient
from testbed.processes import Daemon, find_running_pid, kill_daemon, start_daemon
from testbed.progress import CommandError, log_progress, wait_for
from testbed.settings import (
    API_PORT,
    BRIDGE_ADDRESS,
    CONTROLLER_MANAGER_PORT,
    CSI_DRIVERS,
    ETCD_PORT,
    IS_STRICT,
    SCHEDULER_PORT,
)
from testbed.topology import HOST_NODE, Node

_START_TIMEOUT_SECONDS = 60
_NODE_UNAVAILABLE_TAINTS = ("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable")
Binaries = Mapping[str, Path]


@contextmanager
def lock_testbed() -> Iterator[None]:
    """Take a host-wide lock, so that only one command from any checkout changes the testbed at a time."""
    if os.geteuid() != 0:
        raise CommandError("The testbed must run as root, because it creates mounts, a bridge and cgroups.")
    paths.STATE_DIR.parent.mkdir(parents=True, exist_ok=True)
    folder = os.open(paths.STATE_DIR.parent, os.O_RDONLY)
    try:
        fcntl.flock(folder, fcntl.LOCK_EX)
        yield
    finally:
        os.close(folder)


def list_daemons(binaries: Binaries, nodes: Sequence[Node]) -> list[Daemon]:
    """Return all daemons of the cluster in start order, except the NetworkPolicy firewalls."""
    kube = binaries["kube"]
    proxy = binaries.get("kube-proxy", kube)
    multi_node = len(nodes) > 1
    daemons = control_plane.list_daemons(kube)
    for cluster_node in nodes:
        daemons += [
            node.configure_containerd(cluster_node),
            node.configure_kubelet(cluster_node, kube),
            node.configure_kube_proxy(cluster_node, proxy),
        ]
        if multi_node:
            daemons += volumes.build_driver_daemons(cluster_node, binaries["csi-driver"], multi_node)
    if multi_node:
        daemons.append(registry.configure_daemon(binaries["registry"]))
    return [
        *daemons,
        dns.configure_coredns(binaries["coredns"]),
        *volumes.build_host_daemons(binaries, multi_node),
    ]


def compute_fingerprint(binaries: Binaries, node_count: int) -> str:
    """Return a hash of the node count, the strict mode, the daemons' binaries and the testbed's source code.

    Binaries that run in pods are excluded, because their images can be updated in a running cluster.
    """
    daemon_binaries = {
        name: path for name, path in binaries.items() if name not in artifacts.IMAGE_BINARY_NAMES
    }
    source_files = [*sorted(paths.TESTBED_DIR.glob("*.py")), paths.TESTBED_DIR / "csi" / "objects.yaml"]
    hash_inputs = sorted(path.parent.name for path in daemon_binaries.values())
    hash_inputs += [hashlib.sha256(path.read_bytes()).hexdigest() for path in source_files]
    return hashlib.sha256("\n".join([str(node_count), str(IS_STRICT), *hash_inputs]).encode()).hexdigest()


def _read_stored_fingerprint() -> str | None:
    """Return the current cluster's fingerprint, or None if no cluster was completely created."""
    try:
        return str(json.loads(paths.FINGERPRINT_FILE.read_text())["fingerprint"])
    except (FileNotFoundError, ValueError, KeyError):
        return None


def ensure_running(node_count: int = 1, version: str | None = None, is_demo: bool = False) -> None:
    """Ensure that a healthy cluster with ``node_count`` nodes is running and matches this checkout.

    :param version: a minor version of Kubernetes; None selects the default.
    """
    packages.install_missing()
    binaries = programs.ensure_all_binaries(node_count, version, is_demo)
    nodes = topology.build_nodes(node_count)
    desired_fingerprint = compute_fingerprint(binaries, node_count)
    with lock_testbed():
        if not _try_reuse_cluster(binaries, nodes, desired_fingerprint):
            cleanup.tear_down()
            _create_cluster(binaries, nodes)
            paths.FINGERPRINT_FILE.write_text(json.dumps({"fingerprint": desired_fingerprint}))
        for cluster_node in nodes:
            start_daemon(node.build_firewall_daemon(cluster_node, binaries["policies"]))
        _import_images(binaries)  # the kubelet deletes images when the disk is full
    log_progress(f"Kubernetes {kubernetes.read_version(binaries['kube'])} is running")
    log_progress(f"ready: export KUBECONFIG={paths.ADMIN_KUBECONFIG}; kubectl is {paths.BIN_DIR}/kubectl")


def upgrade_control_plane(version: str) -> None:
    """Restart the API server, the controllers and the scheduler in the next minor version.

    etcd, kubelet, kube-proxy and the pods keep running. The next ``up`` creates a new cluster.
    """
    kube = conda.install_kubernetes(version)
    with lock_testbed():
        server_version = ApiClient().get("/version") if paths.SYSTEM_KUBECONFIG.exists() else None
        if server_version is None:
            raise CommandError("No cluster is running. Start one with `up --kubernetes VERSION`.")
        if int(server_version["minor"]) + 1 != kubernetes.read_minor_version(kube):
            raise CommandError(
                f"Cannot upgrade the control plane from {server_version['gitVersion']} to {version}:"
                " Kubernetes supports only an upgrade to the next minor version."
            )

        paths.FINGERPRINT_FILE.unlink(missing_ok=True)
        _etcd, *replaced = control_plane.list_daemons(kube)
        for daemon in reversed(replaced):
            kill_daemon(daemon)
        api = _start_control_plane(kube)
        for daemon in replaced:
            start_daemon(daemon)
        for port in (CONTROLLER_MANAGER_PORT, SCHEDULER_PORT):
            wait_for(
                f"the control plane's port {port}",
                _build_listen_check(("127.0.0.1", port)),
                _START_TIMEOUT_SECONDS,
            )
        _wait_until_healthy(api, topology.list_current_nodes())
    log_progress(f"the control plane runs Kubernetes {kubernetes.read_version(kube)}")


def _try_reuse_cluster(binaries: Binaries, nodes: Sequence[Node], desired_fingerprint: str) -> bool:
    """Reuse the running cluster if its fingerprint matches, and restart any daemons that have exited.

    Return False if a new cluster must be created.
    """
    stored_fingerprint = _read_stored_fingerprint()
    if stored_fingerprint is None:
        return False
    if stored_fingerprint != desired_fingerprint:
        log_progress(
            "recreating the cluster: its nodes, mode, binaries or testbed code differ from this checkout"
        )
        return False
    daemons = list_daemons(binaries, nodes)
    if not any(find_running_pid(daemon) for daemon in daemons):
        log_progress("recreating the cluster: none of its daemons is running")
        return False
    _start_nodes(nodes)
    for daemon in daemons:
        if start_daemon(daemon):
            log_progress(f"restarted {daemon.name}")
    _wait_until_healthy(ApiClient(), nodes)
    return True


def _start_nodes(nodes: Sequence[Node]) -> None:
    """Set up the network of each node and start its containerd, unless that is already done."""
    network.create(nodes)
    for cluster_node in nodes:
        if cluster_node != HOST_NODE:
            power.start_node(cluster_node, nodes)
        network.write_cni_config(cluster_node)
        start_daemon(node.configure_containerd(cluster_node))
    for cluster_node in nodes:
        wait_for(
            "containerd", _build_listen_check(str(cluster_node.containerd_socket)), _START_TIMEOUT_SECONDS
        )


def _import_images(binaries: Mapping[str, Path]) -> None:
    specs = [images.build_pause_spec(binaries["pause"]), python_image.build_spec(binaries)]
    images.import_missing(images.add_earlier_tags([*specs, *images.build_all_specs(binaries)]))


def _create_cluster(binaries: Binaries, nodes: Sequence[Node]) -> None:
    """Create and start a new cluster."""
    kube = binaries["kube"]
    paths.create_state_dirs()
    for name in ("kube", "kubectl"):
        (paths.BIN_DIR / name).symlink_to(binaries[name])
    node.redirect_pod_logs(HOST_NODE, kube)
    kernel.load_conntrack_module()
    kernel.record_settings()
    cgroups.enable_root_controllers()
    cgroups.create()
    multi_node = len(nodes) > 1
    if multi_node:
        power.share_mounts()
        registry.create_certificate()
    _start_nodes(nodes)

    with ThreadPoolExecutor() as pool:
        image_import = pool.submit(_import_images, binaries)
        certificates.create(kube, nodes)
        log_progress("created the certificates")
        api = _start_control_plane(kube)
        image_import.result()
    addons.apply_objects(api)
    volumes.apply_objects(api, binaries, multi_node)
    for daemon in list_daemons(binaries, nodes):
        start_daemon(daemon)
    log_progress("started all daemons")
    wait_for("the snapshot CRDs", lambda: volumes.apply_snapshot_classes(api), _START_TIMEOUT_SECONDS)
    _wait_until_healthy(api, nodes)


def _start_control_plane(kube: Path) -> ApiClient:
    """Start etcd and the API server, wait until the API server is ready, and return a client."""
    etcd, apiserver, *_ = control_plane.list_daemons(kube)
    start_daemon(etcd)
    wait_for("etcd", _build_listen_check(("127.0.0.1", ETCD_PORT)), _START_TIMEOUT_SECONDS)
    start_daemon(apiserver)
    wait_for("the API server's port", _build_listen_check((BRIDGE_ADDRESS, API_PORT)), _START_TIMEOUT_SECONDS)
    api = ApiClient()
    wait_for("the API server", api.is_ready, _START_TIMEOUT_SECONDS)
    log_progress("the API server is ready")
    return api


def _build_listen_check(address: str | tuple[str, int]) -> Callable[[], bool]:
    """Return a function that checks whether a Unix socket path or TCP address accepts connections."""
    family = socket.AF_UNIX if isinstance(address, str) else socket.AF_INET

    def is_listening() -> bool:
        with socket.socket(family) as client:
            client.settimeout(1)
            return client.connect_ex(address) == 0

    return is_listening


def _wait_until_healthy(api: ApiClient, nodes: Sequence[Node]) -> None:
    """Wait for the API server, the nodes, the CSI drivers, DNS and the default ServiceAccount."""
    wait_for("the API server", api.is_ready, _START_TIMEOUT_SECONDS)
    wait_for(
        "the nodes to be Ready",
        lambda: all(_is_node_ready(api, n.name) for n in nodes),
        _START_TIMEOUT_SECONDS,
    )
    log_progress("all nodes are Ready")
    wait_for(
        "the CSI drivers to register",
        lambda: all(_has_all_csi_drivers(api, n.name) for n in nodes),
        _START_TIMEOUT_SECONDS,
    )
    wait_for("the cluster's DNS", dns.is_working, _START_TIMEOUT_SECONDS)
    account = "/api/v1/namespaces/default/serviceaccounts/default"
    wait_for("the default ServiceAccount", lambda: api.get(account) is not None, _START_TIMEOUT_SECONDS)
    log_progress("DNS works and the CSI drivers are registered")


def _is_node_ready(api: ApiClient, name: str) -> bool:
    node_object = api.get(f"/api/v1/nodes/{name}")
    if node_object is None or any(
        taint["key"] in _NODE_UNAVAILABLE_TAINTS for taint in node_object["spec"].get("taints", ())
    ):
        return False
    conditions = {item["type"]: item["status"] for item in node_object["status"].get("conditions", [])}
    return conditions.get("Ready") == "True"


def _has_all_csi_drivers(api: ApiClient, name: str) -> bool:
    csi_node = api.get(f"/apis/storage.k8s.io/v1/csinodes/{name}")
    names = {driver["name"] for driver in (csi_node or {}).get("spec", {}).get("drivers") or []}
    return names.issuperset(CSI_DRIVERS)


def stop_kubelet(cluster_node: Node) -> None:
    """Kill a node's kubelet. The node's pods keep running."""
    kill_daemon(node.configure_kubelet(cluster_node, (paths.BIN_DIR / "kube").resolve()))


# The parts of a node that `stop` can stop in a multi-node cluster. `up` starts them again.
STOP_ACTIONS: dict[str, Callable[[Node], None]] = {
    "all": power.stop_node,
    "kubelet": stop_kubelet,
    "network": network.detach_from_bridge,
}
