# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The testbed's names, addresses and ports, defined in one place to avoid collisions."""

import os

# A strict cluster uses Kubernetes' defaults instead of the settings that make tests faster.
IS_STRICT = os.environ.get("PC_TESTBED_STRICT") == "1"

KUBERNETES_VERSION = "1.37.2"  # of the compiled Kubernetes; conda-packages.txt has the downloaded versions
COMPILES_EVERYTHING = os.environ.get("PC_TESTBED_COMPILE") == "1"
RESTIC_VERSION = "0.20.0"
RCLONE_VERSION = "1.76.1"
DEMO_RCLONE_IMAGE = "docker.io/rclone/rclone:1.73.3"  # conda-packages.txt pins the same version
AGENT_PYTHON = "3.15"
PYTHON_IMAGE = "docker.io/library/python:3.15.3-slim-trixie"  # conda-packages.txt pins the same minor version

HOST_NODE_NAME = "testbed"  # the host's node name in a single-node cluster
ZONES = ("zone-a", "zone-b", "zone-c", "zone-a")  # the zones of node-1 to node-4
BRIDGE_NAME = "pc-testbed"
CGROUP = "pc-testbed"

# These ranges avoid Docker (172.17), kubeadm's usual 10.96 and 10.244, k3s (10.42, 10.43) and minikube.
BRIDGE_ADDRESS = "10.231.0.1"
POD_SUBNET = "10.231.0.0/24"
CLUSTER_SUBNET = "10.231.0.0/16"  # contains the nodes and the pods of every node
FIRST_POD_ADDRESS = "10.231.0.10"
SERVICE_SUBNET = "10.232.0.0/16"
DNS_SERVICE_IP = "10.232.0.10"
DNS_DOMAIN = "cluster.local"
KUBERNETES_DNS_CACHE_SECONDS = 30  # in Kubernetes' CoreDNS manifest; CoreDNS's own default is 5
DNS_CACHE_SECONDS = KUBERNETES_DNS_CACHE_SECONDS if IS_STRICT else 5

# The default Kubernetes ports plus 10000, so that another cluster can run on the same host.
API_PORT = 16443
ETCD_PORT = 12379
ETCD_PEER_PORT = 12380
KUBELET_PORT = 20250
KUBELET_HEALTH_PORT = 20248
PROXY_METRICS_PORT = 20249
PROXY_HEALTH_PORT = 20256
CONTROLLER_MANAGER_PORT = 20257
SCHEDULER_PORT = 20259
REGISTRY_ADDRESS = f"{BRIDGE_ADDRESS}:15000"

# The first driver simulates the cloud driver that the collection's default StorageClass uses.
CSI_DRIVERS = ("ebs.csi.aws.com", "loop.csi.testbed")
# VolumeSnapshotClass name -> driver and parameters. If the user names no class, the collection picks the
# driver's first class by name, which here is the one that freezes the filesystem.
SNAPSHOT_CLASSES: dict[str, tuple[str, dict[str, str]]] = {
    "ebs-snapshots": ("ebs.csi.aws.com", {}),
    "ebs-unfrozen": ("ebs.csi.aws.com", {"freeze": "false"}),
    # This class belongs to a driver that is not installed. loop.csi.testbed has no class.
    "foreign-snapshots": ("foreign.csi.testbed", {}),
}

PAUSE_IMAGE = "docker.io/robustmq-testbed/pause:1"
