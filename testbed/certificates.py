# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Certificates and kubeconfigs, made by kubeadm's own phases."""

from collections.abc import Iterable
from pathlib import Path

from testbed import kubernetes, paths
from testbed.processes import run
from testbed.settings import API_PORT, BRIDGE_ADDRESS, DNS_DOMAIN, NODE, POD_SUBNET, SERVICE_SUBNET
from testbed.topology import MACHINE, Node

_V1BETA4_SINCE = 31


def _kubeadm_config(kube: Path) -> str:
    """Ask for ECDSA keys: they take milliseconds, where RSA keys take seconds on a small machine."""
    api, ecdsa = "v1beta4", "encryptionAlgorithm: ECDSA-P256"
    if kubernetes.minor(kube) < _V1BETA4_SINCE:
        api, ecdsa = "v1beta3", "featureGates: {PublicKeysECDSA: true}"
    return f"""\
apiVersion: kubeadm.k8s.io/{api}
kind: InitConfiguration
localAPIEndpoint: {{advertiseAddress: {BRIDGE_ADDRESS}, bindPort: {API_PORT}}}
nodeRegistration: {{name: {NODE}, criSocket: "unix://{MACHINE.socket}", taints: []}}
---
apiVersion: kubeadm.k8s.io/{api}
kind: ClusterConfiguration
kubernetesVersion: v{kubernetes.version(kube)}
certificatesDir: {paths.PKI}
{ecdsa}
networking: {{dnsDomain: {DNS_DOMAIN}, podSubnet: {POD_SUBNET}, serviceSubnet: {SERVICE_SUBNET}}}
"""


def create(kube: Path, nodes: Iterable[Node]) -> None:
    """Make every certificate and kubeconfig the cluster's programs need."""
    config = paths.write_config("kubeadm.yaml", _kubeadm_config(kube))
    kubeadm = kubernetes.command(kube, "kubeadm")
    phase = [*kubeadm, "init", "phase"]
    run([*phase, "certs", "all", "--config", config])
    run([*phase, "kubeconfig", "all", "--config", config, "--kubeconfig-dir", paths.CONFIG])
    for node in set(nodes) - {MACHINE}:
        who = [f"--client-name=system:node:{node.name}", "--org=system:nodes"]
        made = run([*kubeadm, "kubeconfig", "user", "--config", config, *who])
        paths.write_config(node.own("kubelet.conf"), made)
