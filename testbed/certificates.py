# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Create the cluster's certificates and kubeconfigs with `kubeadm init phase`."""

from collections.abc import Iterable
from pathlib import Path

from testbed import kubernetes, paths
from testbed.processes import run_command
from testbed.settings import API_PORT, BRIDGE_ADDRESS, DNS_DOMAIN, HOST_NODE_NAME, POD_SUBNET, SERVICE_SUBNET
from testbed.topology import HOST_NODE, Node

_FIRST_MINOR_WITH_V1BETA4 = 31


def _render_kubeadm_config(kube: Path) -> str:
    """Return the kubeadm configuration.

    The configuration selects ECDSA keys. They take milliseconds to generate, while RSA keys take seconds on a
    small machine.
    """
    api, ecdsa = "v1beta4", "encryptionAlgorithm: ECDSA-P256"
    if kubernetes.read_minor_version(kube) < _FIRST_MINOR_WITH_V1BETA4:
        api, ecdsa = "v1beta3", "featureGates: {PublicKeysECDSA: true}"
    return f"""\
apiVersion: kubeadm.k8s.io/{api}
kind: InitConfiguration
localAPIEndpoint: {{advertiseAddress: {BRIDGE_ADDRESS}, bindPort: {API_PORT}}}
nodeRegistration: {{name: {HOST_NODE_NAME}, criSocket: "unix://{HOST_NODE.containerd_socket}", taints: []}}
---
apiVersion: kubeadm.k8s.io/{api}
kind: ClusterConfiguration
kubernetesVersion: v{kubernetes.read_version(kube)}
certificatesDir: {paths.PKI_DIR}
{ecdsa}
networking: {{dnsDomain: {DNS_DOMAIN}, podSubnet: {POD_SUBNET}, serviceSubnet: {SERVICE_SUBNET}}}
"""


def create(kube: Path, nodes: Iterable[Node]) -> None:
    """Create every certificate and kubeconfig that the cluster components need."""
    config = paths.write_config("kubeadm.yaml", _render_kubeadm_config(kube))
    kubeadm = kubernetes.build_command(kube, "kubeadm")
    phase = [*kubeadm, "init", "phase"]
    run_command([*phase, "certs", "all", "--config", config])
    run_command([*phase, "kubeconfig", "all", "--config", config, "--kubeconfig-dir", paths.CONFIG_DIR])
    for node in set(nodes) - {HOST_NODE}:
        identity_flags = [f"--client-name=system:node:{node.name}", "--org=system:nodes"]
        kubeconfig = run_command([*kubeadm, "kubeconfig", "user", "--config", config, *identity_flags])
        paths.write_config(node.prefix_name("kubelet.conf"), kubeconfig)
