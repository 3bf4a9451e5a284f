# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A node's programs: containerd, kubelet, kube-proxy, and the firewall that enforces policies."""

from pathlib import Path

from testbed import kubernetes, paths
from testbed.processes import RARE_COLLECTIONS, Daemon
from testbed.progress import Failure
from testbed.settings import (
    DNS_DOMAIN,
    DNS_SERVICE,
    KUBELET_HEALTH_PORT,
    KUBELET_PORT,
    PAUSE_IMAGE,
    PROXY_HEALTH_PORT,
    PROXY_METRICS_PORT,
    REGISTRY,
    SERVICE_SUBNET,
)
from testbed.topology import MACHINE, Node

_POD_LOGS_DIR_SINCE = 30


def _containerd_config(node: Node) -> str:
    return f"""\
version = 2
root = "{node.state}/containerd"
state = "{node.run}/containerd"
disabled_plugins = ["io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs",
  "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.devmapper",
  "io.containerd.internal.v1.opt"]
[grpc]
  address = "{node.socket}"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "{PAUSE_IMAGE}"
  restrict_oom_score_adj = true              # for machines without CAP_SYS_RESOURCE
  netns_mounts_under_state_dir = true
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "overlayfs"
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
    Root = "{node.run}/runc"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "{node.run}/cni.d"
  [plugins."io.containerd.grpc.v1.cri".registry.configs."{REGISTRY}".tls]
    ca_file = "{paths.REGISTRY_CERTIFICATE}"
"""


def _versioned_kubelet_config(node: Node, minor: int) -> str:
    """Return the settings that older kubelets do not know."""
    since = {_POD_LOGS_DIR_SINCE: f"podLogsDir: {node.pod_logs}\n", 31: "failCgroupV1: false\n"}
    return "".join(line for first, line in since.items() if minor >= first)


def _kubelet_config(node: Node) -> str:
    return f"""\
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: {node.address}
port: {KUBELET_PORT}
healthzPort: {KUBELET_HEALTH_PORT}
authentication:
  anonymous: {{enabled: false}}
  webhook: {{enabled: true}}
  x509: {{clientCAFile: {paths.PKI}/ca.crt}}
authorization: {{mode: Webhook}}
cgroupDriver: cgroupfs
cgroupRoot: /{node.cgroup}
failSwapOn: false
# Both for machines without CAP_SYS_RESOURCE: what kubelet may not set there is passed over.
featureGates: {{KubeletInUserNamespace: true}}
oomScoreAdj: 0
# Its chains would outlive the testbed, and kube-proxy does not need them.
makeIPTablesUtilChains: false
clusterDNS: [{DNS_SERVICE}]
clusterDomain: {DNS_DOMAIN}
resolvConf: ""
containerRuntimeEndpoint: unix://{node.socket}
rotateCertificates: false
evictionHard: {{nodefs.available: "1%", imagefs.available: "1%", memory.available: 100Mi}}
imageGCHighThresholdPercent: 100
volumePluginDir: {node.state}/volume-plugins
registerNode: true
nodeStatusUpdateFrequency: 10s
nodeStatusReportFrequency: 1m
volumeStatsAggPeriod: 10s
# A volume that has grown is looked at with its pod, by default once a minute.
syncFrequency: 10s
"""


def _proxy_config(node: Node) -> str:
    """On the machine itself every connection through a service is masqueraded: pods share one bridge, and an
    answer that crossed it directly would carry the pod's address instead of the service's.
    """
    return f"""\
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: nftables
nftables: {{masqueradeAll: {str(node == MACHINE).lower()}}}
clientConnection: {{kubeconfig: {paths.SYSTEM_KUBECONFIG}}}
clusterCIDR: {node.pods}
hostnameOverride: {node.name}
healthzBindAddress: 127.0.0.1:{PROXY_HEALTH_PORT}
metricsBindAddress: 127.0.0.1:{PROXY_METRICS_PORT}
conntrack: {{maxPerCore: 0}}
"""


def containerd(node: Node) -> Daemon:
    """Configure containerd, which neither knows nor needs the control plane."""
    config = paths.write_config(node.own("containerd.toml"), _containerd_config(node))
    command = ["containerd", f"--config={config}", "--log-level=warn"]
    return node.daemon("containerd", command, RARE_COLLECTIONS)


def kubelet(node: Node, kube: Path) -> Daemon:
    """Configure kubelet."""
    settings = _kubelet_config(node) + _versioned_kubelet_config(node, kubernetes.minor(kube))
    config = paths.write_config(node.own("kubelet.yaml"), settings)
    command = [
        *kubernetes.command(kube, "kubelet"),
        f"--config={config}",
        f"--kubeconfig={paths.CONFIG / node.own('kubelet.conf')}",
        f"--hostname-override={node.name}",
        f"--node-ip={node.address}",
        f"--root-dir={node.kubelet}",
        f"--cert-dir={paths.PKI / node.own('kubelet')}",
    ]  # fmt: skip
    return node.daemon("kubelet", command, RARE_COLLECTIONS)


def redirect_pod_logs(node: Node, kube: Path) -> None:
    """Link the fixed log folder of an older kubelet to the node's own, so that `down` removes the logs."""
    if kubernetes.minor(kube) >= _POD_LOGS_DIR_SINCE:
        return
    if paths.FIXED_POD_LOGS.exists():
        raise Failure(
            f"the kubelet of Kubernetes {kubernetes.version(kube)} would delete the logs of other pods in"
            f" {paths.FIXED_POD_LOGS}; move that folder away, or choose a newer version"
        )
    node.pod_logs.mkdir()
    paths.FIXED_POD_LOGS.symlink_to(node.pod_logs)


def kube_proxy(node: Node, kube: Path) -> Daemon:
    """Configure kube-proxy."""
    config = paths.write_config(node.own("kube-proxy.yaml"), _proxy_config(node))
    command = [*kubernetes.command(kube, "kube-proxy"), f"--config={config}"]
    return node.daemon("kube-proxy", command, RARE_COLLECTIONS)


def firewall(node: Node, binary: Path) -> Daemon:
    """Configure what enforces NetworkPolicy; it ends at once unless its node has registered."""
    command = [
        str(binary),
        f"--kubeconfig={paths.SYSTEM_KUBECONFIG}",
        f"--hostname-override={node.name}",
        f"--service-cluster-ip-range={SERVICE_SUBNET}",
    ]
    return node.daemon("policies", command, RARE_COLLECTIONS)
