# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands as a user types them, and what kubectl says afterwards."""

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
STATE_DIR = pathlib.Path(__file__).parents[3] / "tests/output/state"  # not the home of whoever runs the tests

# Small and quick, so that tests run side by side on two cores.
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

# The kernel grows a mounted ext4 only for whoever has CAP_SYS_RESOURCE, and xfs for every root.
XFS = {
    "pc_storage_class": "ssd-xfs",
    "pc_storage_parameters": {"type": "gp3", "csi.storage.k8s.io/fstype": "xfs"},
}

# A profile, an image that it runs, and how many raft groups its members have.
GENERATIONS = [
    ("contract", "robustmq/placement-center:0.4.0", 1),
    ("v0_1", "robustmq/placement-center:0.1.28", 1),
    ("v0_4", "ghcr.io/robustmq/robustmq:v0.4.11", 3),
]


def kubectl(*words: str, check: bool = True, text: str | None = None) -> str:
    """Output of one kubectl command."""
    done = subprocess.run(
        ["kubectl", *words], check=False, input=text, capture_output=True, text=True, timeout=120
    )
    if check and done.returncode:
        raise AssertionError(f"kubectl {' '.join(words)}: {done.stderr}")
    return done.stdout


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


@functools.cache
def _connect_to_api_server() -> tuple[str, urllib3.PoolManager]:
    """Its address, and connections with the certificate that kubectl has."""
    config = json.loads(kubectl("config", "view", "--raw", "--minify", "-o", "json"))
    server, user = config["clusters"][0]["cluster"], config["users"][0]["user"]
    tls = ssl.create_default_context(cadata=base64.b64decode(server["certificate-authority-data"]).decode())
    with tempfile.NamedTemporaryFile(buffering=0) as login:
        login.write(
            b"".join(base64.b64decode(user[f"client-{part}-data"]) for part in ("certificate", "key"))
        )
        tls.load_cert_chain(login.name)
    return server["server"], urllib3.PoolManager(ssl_context=tls, maxsize=16, timeout=120)


def _request(method: str, path: str, patch: Object | None = None) -> Object:
    """Return what kubectl would print; empty if the object does not exist."""
    address, pool = _connect_to_api_server()
    headers = {"Content-Type": "application/merge-patch+json"} if patch else {}
    reply = pool.request(method, address + path, body=patch and json.dumps(patch), headers=headers)
    assert reply.status in (200, 404), reply.data
    if reply.status == 404:
        return {}

    found: Object = json.loads(reply.data)
    for each in found.get("items", [found]):
        each |= {"apiVersion": found["apiVersion"], "kind": found["kind"].removesuffix("List")}
        each["metadata"].pop("managedFields", None)
    return found


@dataclass(frozen=True)
class PlaybookResult:
    """One ansible-playbook run: its exit code, what a person sees, and the results by task."""

    exit_code: int
    output: str
    tasks: list[Object]

    @property
    def changed(self) -> int:
        """Number of tasks that changed something."""
        return sum(bool(task.get("changed")) for task in self.tasks)

    def last_result(self, action: str) -> Object:
        """The newest result of a module."""
        return [task for task in self.tasks if task["action"].endswith(action)][-1]

    def failure(self) -> Object:
        """The result that ended the play."""
        assert self.exit_code, self.output
        return next(task for task in self.tasks if task.get("failed"))


@dataclass
class Cluster:
    """One placement-center in a namespace of its own."""

    namespace: str
    env: dict[str, str] = field(default_factory=dict)
    profile: str = "contract"
    ordinals: tuple[int, ...] = (0, 1, 2)
    service: str = SERVICE  # that keeps keys and values

    def play(self, playbook: str, *flags: str, quick: bool = True, **variables: t.Any) -> PlaybookResult:
        """``ansible-playbook robustmq.placement_center.PLAYBOOK`` with these variables."""
        given = {"pc_namespace": self.namespace, **(QUICK_VARIABLES if quick else {}), **variables}
        run = self._run_ansible(
            ["ansible-playbook", f"{COLLECTION}.{playbook}", "-e", json.dumps(given), *flags]
        )
        # `make test` reads this file to check that every playbook was tested.
        if run.exit_code == 0 and "--check" not in flags and (path := os.environ.get("PLAYBOOK_LOG")):
            with open(path, "a", encoding="utf-8") as log:
                log.write(f"{playbook}\n")
        return run

    def run_module(self, name: str, *flags: str, **options: t.Any) -> Object:
        """One module's result, called by itself."""
        play = {
            "hosts": "localhost",
            "connection": "local",
            "gather_facts": False,
            "tasks": [{f"{COLLECTION}.{name}": {"namespace": self.namespace, **options}}],
        }
        run = self._run_ansible(["ansible-playbook", *flags, "/dev/stdin"], text=json.dumps([play]))
        assert run.tasks, run.output
        return run.tasks[-1]

    def _run_ansible(self, words: list[str], text: str = "") -> PlaybookResult:
        done = playbook_runs.run(words, {"XDG_STATE_HOME": str(STATE_DIR), **self.env}, text)
        lines = done.stdout.splitlines()
        results = [
            json.loads(line.removeprefix(RESULT_PREFIX)) for line in lines if line.startswith(RESULT_PREFIX)
        ]
        screen = "\n".join(line for line in lines if not line.startswith(RESULT_PREFIX)) + done.stderr
        return PlaybookResult(done.returncode, screen, results)

    def get(self, kind: str, name: str = "") -> Object:
        """An object, or the list of its kind, as kubectl tells it."""
        found = self.find(kind, name)
        assert found, f"there is no {kind} {name} in namespace {self.namespace}"
        return found

    def find(self, kind: str, name: str = "") -> Object:
        """The same; empty where there is no such object."""
        if kind in API_PATHS:
            return _request("GET", self._build_api_path(kind, name))
        named = [name, "--ignore-not-found"] if name else []
        return t.cast(
            Object, json.loads(kubectl("get", kind, *named, "-n", self.namespace, "-o", "json") or "{}")
        )

    def _build_api_path(self, kind: str, name: str) -> str:
        return API_PATHS[kind].format(f"namespaces/{self.namespace}") + (name and f"/{name}")

    def _patch(self, kind: str, found: Object, patch: Object) -> None:
        with contextlib.suppress(AssertionError):  # a controller may be deleting the object
            _request("PATCH", self._build_api_path(kind, found["metadata"]["name"]), patch)

    def read_resource_versions(self) -> dict[str, str]:
        """Every object of the cluster with its resourceVersion: what a write would move."""
        kinds = (
            "statefulset,service,configmap,persistentvolumeclaim,poddisruptionbudget,networkpolicy,"
            "serviceaccount,secret,resourcequota"
        )
        items = self.get(kinds)["items"]
        return {f"{o['kind']}/{o['metadata']['name']}": o["metadata"]["resourceVersion"] for o in items}

    def read_raft_metrics(self, ordinal: int) -> Object:
        """A member's raft metrics, straight from its pod's address, decoded here without the collection's
        code.
        """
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
        for claim in self.get("pvc")["items"]:
            finalizers = claim["metadata"].get("finalizers", [])
            others = [name for name in finalizers if not name.startswith("placement-center.robustmq.io/")]
            if others != finalizers:  # a finalizer of ours would keep the namespace
                self._patch("pvc", claim, {"metadata": {"finalizers": others or None}})
        for volume in self.get("pv")["items"]:
            if volume["spec"].get("claimRef", {}).get("namespace") == self.namespace:
                self._patch("pv", volume, {"spec": {"persistentVolumeReclaimPolicy": "Delete"}})

    def save_diagnostics(self, folder: pathlib.Path) -> None:
        """Logs, events and health of every member."""
        folder.mkdir(parents=True, exist_ok=True)
        kinds = "all,pvc,configmap,networkpolicy,pdb"
        (folder / "objects.yaml").write_text(
            kubectl("get", kinds, "-n", self.namespace, "-o", "yaml", check=False)
        )
        (folder / "events.txt").write_text(
            kubectl("get", "events", "-n", self.namespace, "--sort-by=.lastTimestamp", check=False)
        )
        for ordinal in self.ordinals:
            pod = f"{NAME}-{ordinal}"
            for suffix, more in (("", []), (".previous", ["--previous"])):
                (folder / f"{pod}{suffix}.log").write_text(
                    kubectl("logs", pod, "-n", self.namespace, *more, check=False)
                )
        (folder / "health.json").write_text(json.dumps(self.run_module("pc_health"), indent=1))


RESULT_PREFIX = "RESULT "


def wait_healthy(cluster: Cluster) -> Object:
    """What ``pc_health`` says once the cluster is healthy; a failure where it does not become so."""
    found = cluster.run_module("pc_health", wait_timeout=90, stable_seconds=1, must_pass=True)
    assert found.get("healthy"), found
    return found


def ready_since(pod: Object) -> datetime:
    """When a pod that is Ready became so."""
    (found,) = [
        c["lastTransitionTime"]
        for c in pod["status"]["conditions"]
        if c["type"] == "Ready" and c["status"] == "True"
    ]
    return datetime.fromisoformat(found)
