# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The control plane components and their command-line flags."""

from pathlib import Path

from testbed import kubernetes, paths
from testbed.processes import INFREQUENT_GC_ENV, Daemon
from testbed.settings import (
    API_PORT,
    BRIDGE_ADDRESS,
    CONTROLLER_MANAGER_PORT,
    ETCD_PEER_PORT,
    ETCD_PORT,
    HOST_NODE_NAME,
    IS_STRICT,
    SCHEDULER_PORT,
    SERVICE_SUBNET,
)

ETCD_URL = f"https://127.0.0.1:{ETCD_PORT}"

# Tests change pods with a MutatingAdmissionPolicy, which is off by default before Kubernetes 1.36.
_BETA_POLICY_FLAGS = (
    "--feature-gates=MutatingAdmissionPolicy=true",
    "--runtime-config=admissionregistration.k8s.io/v1beta1=true",
)

# The controllers that tests of a stateful service need. Cloud, autoscaling and bootstrap token controllers
# are omitted.
CONTROLLERS = (
    "clusterrole-aggregation-controller",
    "cronjob-controller",
    "daemonset-controller",
    "deployment-controller",
    "disruption-controller",
    "endpoints-controller",
    "endpointslice-controller",
    "endpointslice-mirroring-controller",
    "ephemeral-volume-controller",
    "garbage-collector-controller",
    "job-controller",
    "namespace-controller",
    "node-lifecycle-controller",
    "persistentvolume-attach-detach-controller",
    "persistentvolume-binder-controller",
    "persistentvolume-expander-controller",
    "persistentvolume-protection-controller",
    "persistentvolumeclaim-protection-controller",
    "pod-garbage-collector-controller",
    "replicaset-controller",
    "resourcequota-controller",
    "root-ca-certificate-publisher-controller",
    "service-cidr-controller",
    "serviceaccount-controller",
    "serviceaccount-token-controller",
    "statefulset-controller",
    "taint-eviction-controller",
    "ttl-after-finished-controller",
)


def list_daemons(kube: Path) -> list[Daemon]:
    """Return the control plane daemons in start order."""
    return [
        _build_etcd_daemon(kube),
        _build_apiserver_daemon(kube),
        _build_controller_manager_daemon(kube),
        _build_scheduler_daemon(kube),
    ]


def _build_etcd_daemon(kube: Path) -> Daemon:
    peer = f"https://127.0.0.1:{ETCD_PEER_PORT}"
    tls = paths.PKI_DIR / "etcd"
    return Daemon(
        "etcd",
        [
            *kubernetes.build_command(kube, "etcd"),
            f"--name={HOST_NODE_NAME}",
            f"--data-dir={paths.STATE_DIR}/etcd",
            # The data does not need to survive a host crash, so skip fsync.
            f"--unsafe-no-fsync={str(not IS_STRICT).lower()}",
            "--log-level=warn",
            f"--listen-client-urls={ETCD_URL}",
            f"--advertise-client-urls={ETCD_URL}",
            f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}",
            f"--initial-cluster={HOST_NODE_NAME}={peer}",
            f"--cert-file={tls}/server.crt",
            f"--key-file={tls}/server.key",
            f"--trusted-ca-file={tls}/ca.crt",
            "--client-cert-auth",
            f"--peer-cert-file={tls}/peer.crt",
            f"--peer-key-file={tls}/peer.key",
            f"--peer-trusted-ca-file={tls}/ca.crt",
            "--peer-client-cert-auth",
        ],
        INFREQUENT_GC_ENV,
    )  # fmt: skip


def _build_apiserver_daemon(kube: Path) -> Daemon:
    pki = paths.PKI_DIR
    return Daemon(
        "kube-apiserver",
        [
            *kubernetes.build_command(kube, "kube-apiserver"),
            f"--advertise-address={BRIDGE_ADDRESS}",
            f"--bind-address={BRIDGE_ADDRESS}",
            f"--secure-port={API_PORT}",
            "--allow-privileged=true",
            "--authorization-mode=Node,RBAC",
            "--enable-admission-plugins=NodeRestriction",
            *(_BETA_POLICY_FLAGS if kubernetes.read_minor_version(kube) in (34, 35) else ()),
            f"--client-ca-file={pki}/ca.crt",
            f"--tls-cert-file={pki}/apiserver.crt",
            f"--tls-private-key-file={pki}/apiserver.key",
            f"--etcd-servers={ETCD_URL}",
            f"--etcd-cafile={pki}/etcd/ca.crt",
            f"--etcd-certfile={pki}/apiserver-etcd-client.crt",
            f"--etcd-keyfile={pki}/apiserver-etcd-client.key",
            f"--kubelet-client-certificate={pki}/apiserver-kubelet-client.crt",
            f"--kubelet-client-key={pki}/apiserver-kubelet-client.key",
            "--kubelet-preferred-address-types=InternalIP",
            "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
            f"--service-account-key-file={pki}/sa.pub",
            f"--service-account-signing-key-file={pki}/sa.key",
            f"--service-cluster-ip-range={SERVICE_SUBNET}",
            f"--requestheader-client-ca-file={pki}/front-proxy-ca.crt",
            "--requestheader-allowed-names=front-proxy-client",
            "--requestheader-username-headers=X-Remote-User",
            "--requestheader-group-headers=X-Remote-Group",
            "--requestheader-extra-headers-prefix=X-Remote-Extra-",
            f"--proxy-client-cert-file={pki}/front-proxy-client.crt",
            f"--proxy-client-key-file={pki}/front-proxy-client.key",
            "--profiling=false",
        ],
        INFREQUENT_GC_ENV,
    )  # fmt: skip


def _build_component_flags(program: str, port: int) -> list[str]:
    """Return the flags that connect a component to the API server and bind it to a localhost port."""
    config = paths.CONFIG_DIR / f"{program}.conf"
    return [
        f"--kubeconfig={config}",
        f"--authentication-kubeconfig={config}",
        f"--authorization-kubeconfig={config}",
        "--bind-address=127.0.0.1",
        f"--secure-port={port}",
        f"--leader-elect={str(IS_STRICT).lower()}",
        "--profiling=false",
    ]


def _build_controller_manager_daemon(kube: Path) -> Daemon:
    pki = paths.PKI_DIR
    return Daemon(
        "kube-controller-manager",
        [
            *kubernetes.build_command(kube, "kube-controller-manager"),
            *_build_component_flags("controller-manager", CONTROLLER_MANAGER_PORT),
            f"--controllers={'*' if IS_STRICT else ','.join(CONTROLLERS)}",
            "--use-service-account-credentials=true",
            f"--root-ca-file={pki}/ca.crt",
            f"--client-ca-file={pki}/ca.crt",
            f"--requestheader-client-ca-file={pki}/front-proxy-ca.crt",
            f"--service-account-private-key-file={pki}/sa.key",
        ],
        INFREQUENT_GC_ENV,
    )  # fmt: skip


def _build_scheduler_daemon(kube: Path) -> Daemon:
    command = [
        *kubernetes.build_command(kube, "kube-scheduler"),
        *_build_component_flags("scheduler", SCHEDULER_PORT),
    ]
    return Daemon("kube-scheduler", command, INFREQUENT_GC_ENV)
