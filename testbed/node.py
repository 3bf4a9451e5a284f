# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Configure a node's daemons: containerd, the kubelet, kube-proxy and the NetworkPolicy firewall."""

from pathlib import Path

from testbed import kubernetes, paths
from testbed.processes import INFREQUENT_GC_ENV, Daemon
from testbed.progress import CommandError
from testbed.settings import (
    DNS_DOMAIN,
    DNS_SERVICE_IP,
    IS_STRICT,
    KUBELET_HEALTH_PORT,
    KUBELET_PORT,
    PAUSE_IMAGE,
    PROXY_HEALTH_PORT,
    PROXY_METRICS_PORT,
    REGISTRY_ADDRESS,
    SERVICE_SUBNET,
)
from testbed.topology import Node

_FIRST_MINOR_WITH_POD_LOGS_DIR = 30
_LENIENT_KUBELET_CONFIG = """\
evictionHard: {nodefs.available: "1%", imagefs.available: "1%", memory.available: 100Mi}
imageGCHighThresholdPercent: 100
volumeStatsAggPeriod: 10s
# The kubelet notices an expanded volume when it syncs the pod, by default once a minute.
syncFrequency: 10s
"""


def _render_containerd_config(node: Node) -> str:
    return f"""\
version = 2
root = "{node.state_dir}/containerd"
state = "{node.run_dir}/containerd"
disabled_plugins = ["io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs",
  "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.devmapper",
  "io.containerd.internal.v1.opt"]
[grpc]
  address = "{node.containerd_socket}"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "{PAUSE_IMAGE}"
  restrict_oom_score_adj = true              # for machines without CAP_SYS_RESOURCE
  netns_mounts_under_state_dir = true
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "overlayfs"
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
    runtime_type = "io.containerd.runc.v2"
  [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
    Root = "{node.run_dir}/runc"
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "{node.run_dir}/cni.d"
  [plugins."io.containerd.grpc.v1.cri".registry.configs."{REGISTRY_ADDRESS}".tls]
    ca_file = "{paths.REGISTRY_CERTIFICATE}"
"""


def _render_versioned_kubelet_config(node: Node, minor: int) -> str:
    """Return the kubelet settings that need a minimum version and that ``minor`` supports."""
    settings_by_minor = {
        _FIRST_MINOR_WITH_POD_LOGS_DIR: f"podLogsDir: {node.pod_logs_dir}\n",
        31: "failCgroupV1: false\n",
    }
    return "".join(line for min_minor, line in settings_by_minor.items() if minor >= min_minor)


def _render_kubelet_config(node: Node) -> str:
    return f"""\
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: {node.address}
port: {KUBELET_PORT}
healthzPort: {KUBELET_HEALTH_PORT}
authentication:
  anonymous: {{enabled: false}}
  webhook: {{enabled: true}}
  x509: {{clientCAFile: {paths.PKI_DIR}/ca.crt}}
authorization: {{mode: Webhook}}
cgroupDriver: cgroupfs
cgroupRoot: /{node.cgroup}
failSwapOn: false
# Both for machines without CAP_SYS_RESOURCE: what kubelet may not set there is passed over.
featureGates: {{KubeletInUserNamespace: true}}
oomScoreAdj: 0
# Its chains would outlive the testbed, and kube-proxy does not need them.
makeIPTablesUtilChains: false
clusterDNS: [{DNS_SERVICE_IP}]
clusterDomain: {DNS_DOMAIN}
resolvConf: ""
containerRuntimeEndpoint: unix://{node.containerd_socket}
rotateCertificates: false
volumePluginDir: {node.state_dir}/volume-plugins
registerNode: true
{"" if IS_STRICT else _LENIENT_KUBELET_CONFIG}"""


def _render_kube_proxy_config(node: Node) -> str:
    return f"""\
apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
mode: nftables
clientConnection: {{kubeconfig: {paths.SYSTEM_KUBECONFIG}}}
clusterCIDR: {node.pod_subnet}
hostnameOverride: {node.name}
healthzBindAddress: 127.0.0.1:{PROXY_HEALTH_PORT}
metricsBindAddress: 127.0.0.1:{PROXY_METRICS_PORT}
conntrack: {{maxPerCore: 0}}
"""


def configure_containerd(node: Node) -> Daemon:
    """Write the containerd configuration and return the daemon, which does not need the control plane."""
    config = paths.write_config(node.prefix_name("containerd.toml"), _render_containerd_config(node))
    command = ["containerd", f"--config={config}", "--log-level=warn"]
    return node.build_daemon("containerd", command, INFREQUENT_GC_ENV)


def configure_kubelet(node: Node, kube: Path) -> Daemon:
    """Write the kubelet configuration and return the daemon."""
    settings = _render_kubelet_config(node) + _render_versioned_kubelet_config(
        node, kubernetes.read_minor_version(kube)
    )
    config = paths.write_config(node.prefix_name("kubelet.yaml"), settings)
    command = [
        *kubernetes.build_command(kube, "kubelet"),
        f"--config={config}",
        f"--kubeconfig={paths.CONFIG_DIR / node.prefix_name('kubelet.conf')}",
        f"--hostname-override={node.name}",
        f"--node-ip={node.address}",
        f"--root-dir={node.kubelet_dir}",
        f"--cert-dir={paths.PKI_DIR / node.prefix_name('kubelet')}",
    ]  # fmt: skip
    return node.build_daemon("kubelet", command, INFREQUENT_GC_ENV)


def redirect_pod_logs(node: Node, kube: Path) -> None:
    """Link an older kubelet's fixed log path to the node's directory, so that `down` removes the logs."""
    if kubernetes.read_minor_version(kube) >= _FIRST_MINOR_WITH_POD_LOGS_DIR:
        return
    if paths.FIXED_POD_LOGS.exists():
        raise CommandError(
            f"The kubelet of Kubernetes {kubernetes.read_version(kube)} would delete the logs of other pods"
            f" in {paths.FIXED_POD_LOGS}. Move that directory elsewhere, or choose a newer version."
        )
    node.pod_logs_dir.mkdir()
    paths.FIXED_POD_LOGS.symlink_to(node.pod_logs_dir)


def configure_kube_proxy(node: Node, kube: Path) -> Daemon:
    """Write the kube-proxy configuration and return the daemon."""
    config = paths.write_config(node.prefix_name("kube-proxy.yaml"), _render_kube_proxy_config(node))
    command = [*kubernetes.build_command(kube, "kube-proxy"), f"--config={config}"]
    return node.build_daemon("kube-proxy", command, INFREQUENT_GC_ENV)


def build_firewall_daemon(node: Node, binary: Path) -> Daemon:
    """Return the daemon that enforces NetworkPolicy. It exits immediately if its node is not registered."""
    command = [
        # A real node's network plugin does not share its processor with the control plane and the playbooks.
        *("nice", "-n", "-15"),
        str(binary),
        f"--kubeconfig={paths.SYSTEM_KUBECONFIG}",
        f"--hostname-override={node.name}",
        f"--service-cluster-ip-range={SERVICE_SUBNET}",
    ]
    return node.build_daemon("policies", command, INFREQUENT_GC_ENV)
