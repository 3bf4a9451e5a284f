# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A test account that can only edit the cluster's namespace, and the forged objects that it creates there."""

from __future__ import annotations

import contextlib
import json
import pathlib
import threading
import typing as t
from collections.abc import Iterator, Mapping

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube

from tests.integration.support.access.operator_account import write_kubeconfig
from tests.integration.support.cluster import NAME, Cluster, Object, kubectl

FAKE_BACKUP_ID = "20261125-070501-4f3a"  # no backup has this ID
JOB_NAME_LABEL = "batch.kubernetes.io/job-name"


def build_config_map(name: str, data: Mapping[str, t.Any]) -> Object:
    """Return a ConfigMap with this data. Values that are not strings are encoded as JSON."""
    texts = {key: value if isinstance(value, str) else json.dumps(value) for key, value in data.items()}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": texts}


def build_forged_pvc(name: str, volume: str, labels: Mapping[str, str]) -> Object:
    """Return a PVC that refers to another team's PersistentVolume but looks like one of the collection's."""
    spec = {
        "accessModes": ["ReadWriteOnce"],
        "resources": {"requests": {"storage": "1Gi"}},
        "storageClassName": "",
        "volumeName": volume,
    }
    meta = {"name": name, "labels": dict(labels)}
    return {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": meta, "spec": spec}


def build_forged_journal(namespace: str, **changes: t.Any) -> Object:
    """Return the journal ConfigMap of a restore that was never started."""
    pvc_template: Object = {"size": "1Gi", "class": None, "mode": "ReadWriteOnce", "labels": {}}
    journal = {
        "backup": FAKE_BACKUP_ID,
        "run": "x",
        "began": "2026-11-25T07:05:01Z",
        "namespace": namespace,
        "name": NAME,
        "template": "data",
        "first": 0,
        "replicas": 3,
        "before": 3,
        "like": pvc_template,
        **{part: {} for part in ("old", "new", "policy", "newest")},
        "stopped": True,
        **dict.fromkeys(("back", "opened"), False),
        "ended": "",
        **changes,
    }
    return build_config_map(f"{NAME}-restore", {"journal.json": journal})


def build_endless_lease(name: str) -> Object:
    """Return a Lease that no process renews and that never expires."""
    spec = {
        "holderIdentity": "nobody",
        "leaseDurationSeconds": 2147483647,
        "renewTime": "2090-01-01T00:00:00.000000Z",
    }
    return {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": name}, "spec": spec}


class Attacker:
    """A ServiceAccount with the built-in ``edit`` ClusterRole in the cluster's namespace."""

    def __init__(self, cluster: Cluster, folder: pathlib.Path) -> None:
        self.namespace = cluster.namespace
        namespace_flags = ("-n", self.namespace)
        kubectl("create", "serviceaccount", "attacker", *namespace_flags)
        account = f"--serviceaccount={self.namespace}:attacker"
        kubectl("create", "rolebinding", "attacker", "--clusterrole=edit", account, *namespace_flags)
        self.kubeconfig = write_kubeconfig(self.namespace, "attacker", folder)

    def kubectl(self, *args: str, text: str | None = None) -> str:
        """Run kubectl as this account and return its output. The command must succeed."""
        return kubectl("--kubeconfig", self.kubeconfig, "-n", self.namespace, *args, text=text)

    def plant(self, *objects: Object) -> None:
        """Create or update these objects as this account."""
        object_list = {"apiVersion": "v1", "kind": "List", "items": list(objects)}
        self.kubectl("apply", "-f", "-", text=json.dumps(object_list))

    @contextlib.contextmanager
    def impersonate_job_pods(self) -> Iterator[list[str]]:
        """Give each Job an extra pod that has the Job's label and succeeds with different output.

        The extra pod is newer than the Job's own. Yields a growing list of the Jobs that have one.
        """
        kube, job_names, stop_event = Kube({"kubeconfig": self.kubeconfig}), list[str](), threading.Event()

        def create_impostors() -> None:
            while not stop_event.wait(0.2):
                for job in kube.list_objects("Job", self.namespace).items:
                    name = job["metadata"]["name"]
                    if name not in job_names:
                        with contextlib.suppress(PcError):
                            kube.create(_build_impostor_pod(job))
                            job_names.append(name)

        thread = threading.Thread(target=create_impostors)
        thread.start()
        try:
            yield job_names
        finally:
            stop_event.set()
            thread.join()


def _build_impostor_pod(job: Object) -> Object:
    meta, spec = job["metadata"], job["spec"]["template"]["spec"]
    (container,) = spec["containers"]
    impostor = {**container, "args": ["version"], "volumeMounts": [], "envFrom": []}
    pod_spec = {**spec, "containers": [impostor], "volumes": [], "restartPolicy": "Never"}
    labels = {JOB_NAME_LABEL: meta["name"]}
    pod_meta = {"name": f"{meta['name']}-x", "namespace": meta["namespace"], "labels": labels}
    return {"apiVersion": "v1", "kind": "Pod", "metadata": pod_meta, "spec": pod_spec}
