# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody who may edit a cluster's namespace and nothing else, and what he leaves there for the operator."""

from __future__ import annotations

import contextlib
import json
import pathlib
import threading
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from tests.integration.support.access.operator_account import write_kubeconfig
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl

FAKE_BACKUP_ID = "20261125-070501-4f3a"  # of a backup that there is not
JOB_NAME_LABEL = "batch.kubernetes.io/job-name"


def build_config_map(name: str, data: t.Mapping[str, t.Any]) -> Object:
    """A ConfigMap with these texts, or what they say."""
    texts = {key: each if isinstance(each, str) else json.dumps(each) for key, each in data.items()}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": texts}


def build_forged_pvc(name: str, volume: str, labels: t.Mapping[str, str]) -> Object:
    """A claim that names somebody's volume, and looks like one of ours."""
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "resources": {"requests": {"storage": "1Gi"}},
        "storageClassName": "",
        "volumeName": volume,
    }
    meta = {"name": name, "labels": dict(labels)}
    return {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": meta, "spec": spec}


def build_forged_journal(namespace: str, **changes: t.Any) -> Object:
    """The note of a restore which was never begun."""
    like: Object = {"size": "1Gi", "class": None, "mode": "ReadWriteOnce", "labels": {}}
    said = {
        "backup": FAKE_BACKUP_ID,
        "run": "x",
        "began": "2026-11-25T07:05:01Z",
        "namespace": namespace,
        "name": NAME,
        "template": "data",
        "first": 0,
        "replicas": 3,
        "before": 3,
        "like": like,
        **{part: {} for part in ("old", "new", "policy", "newest")},
        "stopped": True,
        **dict.fromkeys(("back", "opened"), False),
        "ended": "",
        **changes,
    }
    return build_config_map(f"{NAME}-restore", {"journal.json": said})


def build_endless_lease(name: str) -> Object:
    """One that nobody renews and that says it lasts for ever."""
    spec = {
        "holderIdentity": "nobody",
        "leaseDurationSeconds": 2147483647,
        "renewTime": "2090-01-01T00:00:00.000000Z",
    }
    return {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": name}, "spec": spec}


class Attacker:
    """A service account with Kubernetes' own role ``edit`` in the cluster's namespace."""

    def __init__(self, cluster: Cluster, folder: pathlib.Path) -> None:
        self.namespace = cluster.namespace
        space = ("-n", self.namespace)
        kubectl("create", "serviceaccount", "attacker", *space)
        account = f"--serviceaccount={self.namespace}:attacker"
        kubectl("create", "rolebinding", "attacker", "--clusterrole=edit", account, *space)
        self.kubeconfig = write_kubeconfig(self.namespace, "attacker", folder)

    def kubectl(self, *words: str, text: str | None = None) -> str:
        """A command of his that must succeed."""
        return kubectl("--kubeconfig", self.kubeconfig, "-n", self.namespace, *words, text=text)

    def plant(self, *objects: Object) -> None:
        """Leave these."""
        listed = {"apiVersion": "v1", "kind": "List", "items": list(objects)}
        self.kubectl("apply", "-f", "-", text=json.dumps(listed))

    @contextlib.contextmanager
    def impersonate_job_pods(self) -> t.Iterator[list[str]]:
        """Beside each Job's pod a newer one with its label, which ends well and says something else."""
        kube, answered, ended = Kube({"kubeconfig": self.kubeconfig}), list[str](), threading.Event()

        def answer() -> None:
            while not ended.wait(0.2):
                for job in kube.list_objects("Job", self.namespace).items:
                    name = job["metadata"]["name"]
                    if name not in answered:
                        with contextlib.suppress(PcError):
                            kube.create(_build_impostor_pod(job))
                            answered.append(name)

        thread = threading.Thread(target=answer)
        thread.start()
        try:
            yield answered
        finally:
            ended.set()
            thread.join()


def _build_impostor_pod(job: Object) -> Object:
    meta, spec = job["metadata"], job["spec"]["template"]["spec"]
    (container,) = spec["containers"]
    quick = {**container, "args": ["version"], "volumeMounts": [], "envFrom": []}
    found = {**spec, "containers": [quick], "volumes": [], "restartPolicy": "Never"}
    labels = {JOB_NAME_LABEL: meta["name"]}
    named = {"name": f"{meta['name']}-x", "namespace": meta["namespace"], "labels": labels}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": named, "spec": found}
