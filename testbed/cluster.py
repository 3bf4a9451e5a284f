# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Bringing the cluster up: from nothing, from a running one, or from what a killed one left."""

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
    images,
    kubernetes,
    network,
    node,
    packages,
    paths,
    power,
    programs,
    registry,
    topology,
    volumes,
)
from testbed.api import Api
from testbed.processes import Daemon, kill, running_pid, start
from testbed.progress import Failure, say, wait_for
from testbed.settings import (
    API_PORT,
    BRIDGE_ADDRESS,
    CONTROLLER_MANAGER_PORT,
    CSI_DRIVERS,
    ETCD_PORT,
    SCHEDULER_PORT,
)
from testbed.topology import MACHINE, Node

_START_SECONDS = 60
_AWAY = ("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable")
Binaries = Mapping[str, Path]


@contextmanager
def alone() -> Iterator[None]:
    """Let one command at a time work on the machine's testbed, from whichever checkout."""
    if os.geteuid() != 0:
        raise Failure("the testbed runs as root: it makes mounts, a bridge and control groups")
    paths.STATE.parent.mkdir(parents=True, exist_ok=True)
    folder = os.open(paths.STATE.parent, os.O_RDONLY)
    try:
        fcntl.flock(folder, fcntl.LOCK_EX)
        yield
    finally:
        os.close(folder)


def all_daemons(binaries: Binaries, nodes: Sequence[Node]) -> list[Daemon]:
    """List every daemon of the cluster but the firewalls, in an order in which they may start."""
    kube = binaries["kube"]
    proxy = binaries.get("kube-proxy", kube)
    several = len(nodes) > 1
    listed = control_plane.daemons(kube)
    for each in nodes:
        listed += [node.containerd(each), node.kubelet(each, kube), node.kube_proxy(each, proxy)]
        if several:
            listed += volumes.drivers(each, binaries["csi-driver"], several)
    if several:
        listed.append(registry.daemon(binaries["registry"]))
    return [*listed, addons.coredns(binaries["coredns"]), *volumes.daemons(binaries, several)]


def fingerprint(binaries: Binaries, count: int) -> str:
    """Name what a cluster is made of: so many nodes, the daemons' binaries and the testbed's own code.

    Programs that run in pods are not in it: their images are brought up to date in a cluster that runs.
    """
    in_pods = {artifact.name for artifact in artifacts.IN_PODS}
    cluster = {name: path for name, path in binaries.items() if name not in in_pods}
    code = [*sorted(paths.TESTBED.glob("*.py")), paths.TESTBED / "csi" / "objects.yaml"]
    facts = sorted(path.parent.name for path in cluster.values())
    facts += [hashlib.sha256(path.read_bytes()).hexdigest() for path in code]
    return hashlib.sha256("\n".join([str(count), *facts]).encode()).hexdigest()


def _running_fingerprint() -> str | None:
    """Read what the complete cluster is made of; None when none was completed."""
    try:
        return str(json.loads(paths.CLUSTER_MARK.read_text())["fingerprint"])
    except (FileNotFoundError, ValueError, KeyError):
        return None


def up(count: int = 1, binaries: Binaries | None = None) -> None:
    """Make sure a healthy cluster of exactly this checkout's content runs, with so many nodes.

    :param binaries: a selection from ``programs``; None means the complete cluster.
    """
    packages.ensure()
    binaries = binaries or programs.complete(count)
    nodes = topology.of(count)
    wanted = fingerprint(binaries, count)
    with alone():
        if not _adopt(binaries, nodes, wanted):
            cleanup.down()
            _create(binaries, nodes)
            paths.CLUSTER_MARK.write_text(json.dumps({"fingerprint": wanted}))
        for each in set(nodes) - {MACHINE}:
            start(node.firewall(each, binaries["policies"]))
        images.load(images.all_specs(binaries))
    say(f"Kubernetes {kubernetes.version(binaries['kube'])} is running")
    say(f"ready: export KUBECONFIG={paths.ADMIN_KUBECONFIG}; kubectl is {paths.BIN}/kubectl")


def upgrade_control_plane(version: str) -> None:
    """Restart the API server, the controllers and the scheduler in the next minor version.

    etcd, kubelet, kube-proxy and the pods keep running. The next ``up`` creates a new cluster.
    """
    kube = conda.kubernetes(version)
    with alone():
        running = Api().get("/version") if paths.SYSTEM_KUBECONFIG.exists() else None
        if running is None:
            raise Failure("no cluster is running; start one with `up --kubernetes VERSION`")
        if int(running["minor"]) + 1 != kubernetes.minor(kube):
            raise Failure(
                f"cannot upgrade the control plane from {running['gitVersion']} to {version}: Kubernetes"
                " supports only an upgrade to the next minor version"
            )

        paths.CLUSTER_MARK.unlink(missing_ok=True)
        _etcd, *replaced = control_plane.daemons(kube)
        for daemon in reversed(replaced):
            kill(daemon)
        api = _start_control_plane(kube)
        for daemon in replaced:
            start(daemon)
        for port in (CONTROLLER_MANAGER_PORT, SCHEDULER_PORT):
            wait_for(f"the control plane's port {port}", _listens(("127.0.0.1", port)), _START_SECONDS)
        _wait_healthy(api, topology.present())
    say(f"the control plane runs Kubernetes {kubernetes.version(kube)}")


def _adopt(binaries: Binaries, nodes: Sequence[Node], wanted: str) -> bool:
    """Keep a running cluster of the wanted content, and restart what died of it."""
    running = _running_fingerprint()
    if running is None:
        return False
    if running != wanted:
        say("the running cluster was made from other content: making it anew")
        return False
    daemons = all_daemons(binaries, nodes)
    if not any(running_pid(daemon) for daemon in daemons):
        say("the last cluster was killed: making a new one")
        return False
    _start_nodes(nodes)
    for daemon in daemons:
        if start(daemon):
            say(f"restarted {daemon.name}")
    _wait_healthy(Api(), nodes)
    return True


def _start_nodes(nodes: Sequence[Node]) -> None:
    """Make sure that each has its network, and runs containers."""
    network.create(nodes)
    for each in nodes:
        if each != MACHINE:
            power.on(each, nodes)
        network.configure_pods(each)
        start(node.containerd(each))
    for each in nodes:
        wait_for("containerd", _listens(str(each.socket)), _START_SECONDS)


def _create(binaries: Binaries, nodes: Sequence[Node]) -> None:
    """Start a cluster from nothing."""
    kube = binaries["kube"]
    paths.make_state()
    for name in ("kube", "kubectl"):
        (paths.BIN / name).symlink_to(binaries[name])
    node.redirect_pod_logs(MACHINE, kube)
    cgroups.create()
    several = len(nodes) > 1
    if several:
        power.share_mounts()
        registry.make_certificate()
    _start_nodes(nodes)

    with ThreadPoolExecutor() as pool:
        loaded = pool.submit(
            lambda: images.load([images.pause_spec(binaries["pause"]), *images.all_specs(binaries)])
        )
        certificates.create(kube, nodes)
        say("certificates made")
        api = _start_control_plane(kube)
        loaded.result()
    addons.apply_objects(api)
    if several:
        addons.name_firewall(api)
    volumes.apply_objects(api, binaries, several)
    for daemon in all_daemons(binaries, nodes):
        start(daemon)
    say("every daemon started")
    if volumes.has_snapshots(binaries):
        wait_for("the snapshots' kinds", lambda: volumes.apply_snapshot_classes(api), _START_SECONDS)
    _wait_healthy(api, nodes)


def _start_control_plane(kube: Path) -> Api:
    """Start etcd and the API server, and wait until it takes objects."""
    etcd, apiserver, *_ = control_plane.daemons(kube)
    start(etcd)
    wait_for("etcd", _listens(("127.0.0.1", ETCD_PORT)), _START_SECONDS)
    start(apiserver)
    wait_for("the API server's port", _listens((BRIDGE_ADDRESS, API_PORT)), _START_SECONDS)
    api = Api()
    wait_for("the API server", api.ready, _START_SECONDS)
    say("API server ready")
    return api


def _listens(address: str | tuple[str, int]) -> Callable[[], bool]:
    """Give the question whether somebody accepts connections at a socket's path or an address."""
    family = socket.AF_UNIX if isinstance(address, str) else socket.AF_INET

    def ask() -> bool:
        with socket.socket(family) as client:
            client.settimeout(1)
            return client.connect_ex(address) == 0

    return ask


def _wait_healthy(api: Api, nodes: Sequence[Node]) -> None:
    """Wait for all that a test takes for granted."""
    wait_for("the API server", api.ready, _START_SECONDS)
    wait_for("the nodes to be Ready", lambda: all(_node_ready(api, n.name) for n in nodes), _START_SECONDS)
    say("every node Ready")
    wait_for(
        "the volume drivers to register",
        lambda: all(_drivers_registered(api, n.name) for n in nodes),
        _START_SECONDS,
    )
    wait_for("the cluster's DNS", addons.dns_answers, _START_SECONDS)
    account = "/api/v1/namespaces/default/serviceaccounts/default"
    wait_for("the default service account", lambda: api.get(account) is not None, _START_SECONDS)
    say("DNS answers, volume drivers registered")


def _node_ready(api: Api, name: str) -> bool:
    seen = api.get(f"/api/v1/nodes/{name}")
    if seen is None or any(taint["key"] in _AWAY for taint in seen["spec"].get("taints", ())):
        return False
    conditions = {item["type"]: item["status"] for item in seen["status"].get("conditions", [])}
    return conditions.get("Ready") == "True"


def _drivers_registered(api: Api, name: str) -> bool:
    seen = api.get(f"/apis/storage.k8s.io/v1/csinodes/{name}")
    names = {driver["name"] for driver in (seen or {}).get("spec", {}).get("drivers") or []}
    return names.issuperset(CSI_DRIVERS)


def stop_kubelet(of: Node) -> None:
    """End a node's kubelet; its pods run on."""
    kill(node.kubelet(of, (paths.BIN / "kube").resolve()))


# What of one of several nodes can be stopped; `up` starts it again.
STOPS: dict[str, Callable[[Node], None]] = {
    "all": power.off,
    "kubelet": stop_kubelet,
    "network": network.unplug,
}
