# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run playbooks and modules as a user does, and inspect the cluster independently of the collection."""

from __future__ import annotations

import base64
import contextlib
import functools
import json
import os
import pathlib
import ssl
import subprocess
import tempfile
import typing as t
from dataclasses import dataclass, field
from datetime import datetime

import urllib3

from tests.integration.support.members.raw_grpc import SERVICE, read_metrics
from tests.integration.support.playbooks import playbook_runs

Object = dict[str, t.Any]
NAME = "placement-center"
COLLECTION = "robustmq.placement_center"
STATE_DIR = pathlib.Path(__file__).parents[3] / "tests/output/state"  # keeps state out of the user's home

# Small resource requests and short waits, so that tests can run in parallel on two cores.
QUICK_VARIABLES: Object = {
    "pc_probes": {"preset": "basic", "readiness": {"initialDelaySeconds": 1, "periodSeconds": 1}},
    "pc_resources": {
        "requests": {"cpu": "20m", "memory": "32Mi"},
        "limits": {"cpu": "1000m", "memory": "256Mi"},
    },
    "pc_storage_size": "1Gi",
    "pc_stable_seconds": 1,
    "pc_step_timeout": 120,
}

# Growing a mounted ext4 file system needs CAP_SYS_RESOURCE. Growing XFS only needs root.
XFS = {
    "pc_storage_class": "ssd-xfs",
    "pc_storage_parameters": {"type": "gp3", "encrypted": "true", "csi.storage.k8s.io/fstype": "xfs"},
}

# For each server generation: the profile, an image, and the number of raft groups.
GENERATIONS = [
    ("contract", "robustmq/placement-center:0.4.0", 1),
    ("v0_1", "robustmq/placement-center:0.1.28", 1),
    ("v0_4", "ghcr.io/robustmq/robustmq:v0.4.11", 3),
]


def kubectl(*args: str, check: bool = True, text: str | None = None) -> str:
    """Run kubectl and return its standard output. ``text`` is its standard input."""
    process = subprocess.run(
        ["kubectl", *args], check=False, input=text, capture_output=True, text=True, timeout=120
    )
    if check and process.returncode:
        raise AssertionError(f"kubectl {' '.join(args)}: {process.stderr}")
    return process.stdout


# The kinds that tests read without kubectl, because each start of it takes 0.15 s of processor time.
API_PATHS = {
    "pod": "/api/v1/{}/pods",
    "pods": "/api/v1/{}/pods",
    "pvc": "/api/v1/{}/persistentvolumeclaims",
    "pv": "/api/v1/persistentvolumes",
    "configmap": "/api/v1/{}/configmaps",
    "secret": "/api/v1/{}/secrets",
    "service": "/api/v1/{}/services",
    "job": "/apis/batch/v1/{}/jobs",
    "pdb": "/apis/policy/v1/{}/poddisruptionbudgets",
    "statefulset": "/apis/apps/v1/{}/statefulsets",
    "volumesnapshot": "/apis/snapshot.storage.k8s.io/v1/{}/volumesnapshots",
    "volumesnapshotcontent": "/apis/snapshot.storage.k8s.io/v1/volumesnapshotcontents",
}

# Version 0 starts from the API server's cache. Without a version, the watch fails unless that cache reaches
# etcd's newest revision in 3 s. An old etcd does not report revisions that changed other kinds to the cache.
WATCH_QUERY = "watch=true&resourceVersion=0&timeoutSeconds=7200"


@functools.cache
def connect_to_api_server() -> tuple[str, urllib3.PoolManager]:
    """Return the API server's URL and a connection pool that uses kubectl's client certificate."""
    config = json.loads(kubectl("config", "view", "--raw", "--minify", "-o", "json"))
    server, user = config["clusters"][0]["cluster"], config["users"][0]["user"]
    tls = ssl.create_default_context(cadata=base64.b64decode(server["certificate-authority-data"]).decode())
    with tempfile.NamedTemporaryFile(buffering=0) as pem_file:
        pem_file.write(
            b"".join(base64.b64decode(user[f"client-{part}-data"]) for part in ("certificate", "key"))
        )
        tls.load_cert_chain(pem_file.name)
    return server["server"], urllib3.PoolManager(ssl_context=tls, maxsize=16, timeout=120)


def _request(method: str, path: str, patch: Object | None = None) -> Object:
    """Send an API request, and return the object as kubectl would print it; empty if it does not exist."""
    address, pool = connect_to_api_server()
    headers = {"Content-Type": "application/merge-patch+json"} if patch else {}
    reply = pool.request(method, address + path, body=patch and json.dumps(patch), headers=headers)
    assert reply.status in (200, 404), reply.data
    if reply.status == 404:
        return {}

    obj: Object = json.loads(reply.data)
    for item in obj.get("items", [obj]):
        item |= {"apiVersion": obj["apiVersion"], "kind": obj["kind"].removesuffix("List")}
        item["metadata"].pop("managedFields", None)
    return obj


@dataclass(frozen=True)
class PlaybookResult:
    """The exit code, console output and task results of one ansible-playbook run."""

    exit_code: int
    output: str
    tasks: list[Object]

    @property
    def changed(self) -> int:
        """The number of tasks that reported a change."""
        return sum(bool(task.get("changed")) for task in self.tasks)

    def last_result(self, action: str) -> Object:
        """Return the result of the last task that ran this module."""
        return [task for task in self.tasks if task["action"].endswith(action)][-1]

    def failure(self) -> Object:
        """Assert that the playbook failed, and return the result of the first failed task."""
        assert self.exit_code, self.output
        return next(task for task in self.tasks if task.get("failed"))


@dataclass
class Cluster:
    """One placement-center cluster in its own namespace."""

    namespace: str
    env: dict[str, str] = field(default_factory=dict)
    profile: str = "contract"
    ordinals: tuple[int, ...] = (0, 1, 2)
    service: str = SERVICE  # the gRPC service of the key-value store

    def play(self, playbook: str, *flags: str, quick: bool = True, **variables: t.Any) -> PlaybookResult:
        """Run a playbook of the collection with these variables. ``quick`` adds ``QUICK_VARIABLES``."""
        if playbook in ("deploy", "recover"):
            variables = self._choose_deployment_defaults(variables) | variables
        extra_vars = {"pc_namespace": self.namespace, **(QUICK_VARIABLES if quick else {}), **variables}
        run = self.run_ansible(
            ["ansible-playbook", f"{COLLECTION}.{playbook}", "-e", json.dumps(extra_vars), *flags]
        )
        # `make test-all` reads this file to check that every playbook was tested.
        if run.exit_code == 0 and "--check" not in flags and (path := os.environ.get("PLAYBOOK_LOG")):
            with open(path, "a", encoding="utf-8") as log:
                log.write(f"{playbook}\n")
        return run

    def _choose_deployment_defaults(self, variables: Object) -> Object:
        """Return the variables that give a new cluster its profile, and an earlier release the class ssd."""
        defaults: Object = {}
        is_named = variables.keys() & {"pc_image", "pc_profile"}
        if (
            self.profile == "contract"
            and not is_named
            and not self.find("statefulset", variables.get("pc_name", NAME))
        ):
            defaults["pc_profile"] = "contract"
        if "ANSIBLE_COLLECTIONS_PATH" in self.env and "pc_storage_class" not in variables:
            defaults["pc_storage_parameters"] = {
                "type": "gp3",
                "iops": "3000",
                "throughput": "125",
                "encrypted": "true",
            }
        return defaults

    def play_successfully(self, playbook: str, *flags: str, **variables: t.Any) -> PlaybookResult:
        """Run a playbook and assert that it succeeds."""
        run = self.play(playbook, *flags, **variables)
        assert run.exit_code == 0, run.output
        return run

    def run_module(self, name: str, /, *flags: str, **options: t.Any) -> Object:
        """Run one module in a play of its own, and return its result."""
        play = {
            "hosts": "localhost",
            "connection": "local",
            "gather_facts": False,
            "tasks": [{f"{COLLECTION}.{name}": {"namespace": self.namespace, **options}}],
        }
        run = self.run_ansible(["ansible-playbook", *flags, "/dev/stdin"], text=json.dumps([play]))
        assert run.tasks, run.output
        return run.tasks[-1]

    def run_ansible(self, args: list[str], text: str = "") -> PlaybookResult:
        """Run an ansible-playbook command line, with ``text`` as its standard input."""
        process = playbook_runs.run(args, {"XDG_STATE_HOME": str(STATE_DIR), **self.env}, text)
        lines = process.stdout.splitlines()
        results = [
            json.loads(line.removeprefix(RESULT_PREFIX)) for line in lines if line.startswith(RESULT_PREFIX)
        ]
        output = "\n".join(line for line in lines if not line.startswith(RESULT_PREFIX)) + process.stderr
        return PlaybookResult(process.returncode, output, results)

    def get(self, kind: str, name: str = "") -> Object:
        """Return a Kubernetes object, which must exist. Without a name, return the list of that kind."""
        obj = self.find(kind, name)
        assert obj, f"there is no {kind} {name} in namespace {self.namespace}"
        return obj

    def find(self, kind: str, name: str = "") -> Object:
        """Return a Kubernetes object, or an empty dict if it is missing. Without a name, list the kind."""
        if kind in API_PATHS:
            return _request("GET", self._build_api_path(kind, name))
        name_args = [name, "--ignore-not-found"] if name else []
        return t.cast(
            Object, json.loads(kubectl("get", kind, *name_args, "-n", self.namespace, "-o", "json") or "{}")
        )

    def _build_api_path(self, kind: str, name: str) -> str:
        return API_PATHS[kind].format(f"namespaces/{self.namespace}") + (name and f"/{name}")

    def _patch(self, kind: str, obj: Object, patch: Object) -> None:
        with contextlib.suppress(AssertionError):  # a controller may be deleting the object
            _request("PATCH", self._build_api_path(kind, obj["metadata"]["name"]), patch)

    def read_resource_versions(self) -> dict[str, str]:
        """Return the resourceVersion of each of the cluster's objects, so that a test can detect writes."""
        kinds = (
            "statefulset,service,configmap,persistentvolumeclaim,poddisruptionbudget,networkpolicy,"
            "serviceaccount,secret,resourcequota"
        )
        items = self.get(kinds)["items"]
        return {
            f"{obj['kind']}/{obj['metadata']['name']}": obj["metadata"]["resourceVersion"] for obj in items
        }

    def read_raft_metrics(self, ordinal: int) -> Object:
        """Return a member's raft metrics, read from its pod IP without the collection's code."""
        return read_metrics(self.get("pod", f"{NAME}-{ordinal}")["status"]["podIP"])

    def scale(self, replicas: int) -> None:
        """Change the number of pods with kubectl, without the collection."""
        kubectl("scale", "statefulset", NAME, "-n", self.namespace, f"--replicas={replicas}")

    def remove(self) -> None:
        """Delete the namespace, and the volumes and snapshots that the policy ``Retain`` would leave."""
        for content in self.get("volumesnapshotcontent")["items"]:
            if content["spec"]["volumeSnapshotRef"]["namespace"] == self.namespace:
                self._patch("volumesnapshotcontent", content, {"spec": {"deletionPolicy": "Delete"}})
        kubectl("delete", "namespace", self.namespace, "--wait=false", "--ignore-not-found", check=False)
        for pvc in self.get("pvc")["items"]:
            finalizers = pvc["metadata"].get("finalizers", [])
            others = [name for name in finalizers if not name.startswith("placement-center.robustmq.io/")]
            if others != finalizers:  # the collection's finalizers would block the namespace deletion
                self._patch("pvc", pvc, {"metadata": {"finalizers": others or None}})
        for volume in self.get("pv")["items"]:
            if volume["spec"].get("claimRef", {}).get("namespace") == self.namespace:
                self._patch("pv", volume, {"spec": {"persistentVolumeReclaimPolicy": "Delete"}})

    def save_diagnostics(self, folder: pathlib.Path) -> None:
        """Write the cluster's objects, Events, server logs and health check result to the folder."""
        folder.mkdir(parents=True, exist_ok=True)
        kinds = "all,pvc,configmap,networkpolicy,pdb"
        (folder / "objects.yaml").write_text(
            kubectl("get", kinds, "-n", self.namespace, "-o", "yaml", check=False)
        )
        (folder / "events.txt").write_text(
            kubectl("get", "events", "-n", self.namespace, "--sort-by=.lastTimestamp", check=False)
        )
        for pod in (*(f"{NAME}-{ordinal}" for ordinal in self.ordinals), "broker-101"):
            for suffix, flags in (("", []), (".previous", ["--previous"])):
                (folder / f"{pod}{suffix}.log").write_text(
                    kubectl("logs", pod, "-n", self.namespace, *flags, check=False)
                )
        (folder / "health.json").write_text(json.dumps(self.run_module("pc_health"), indent=1))


RESULT_PREFIX = "RESULT "


def wait_healthy(cluster: Cluster) -> Object:
    """Wait up to 90 s until ``pc_health`` reports a healthy cluster, and return its result."""
    health = cluster.run_module("pc_health", wait_timeout=90, stable_seconds=1, must_pass=True)
    assert health.get("healthy"), health
    return health


def get_ready_time(pod: Object) -> datetime:
    """Return the time at which a Ready pod became Ready."""
    (timestamp,) = [
        condition["lastTransitionTime"]
        for condition in pod["status"]["conditions"]
        if condition["type"] == "Ready" and condition["status"] == "True"
    ]
    return datetime.fromisoformat(timestamp)
