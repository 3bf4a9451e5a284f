# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Benchmark ``deploy`` and its default probes, and deploy clusters for other benchmarks."""

from __future__ import annotations

import json
import os
import pathlib
import statistics
import subprocess
import sys
import tempfile
import time
import typing as t
from collections.abc import Callable, Iterator

from testbed.progress import CommandError
from tests.bench import baseline
from tests.bench.report import report_ratio
from tests.integration.support.cluster import QUICK_VARIABLES, Cluster
from tests.scripts import real

KUBECTL_NAMESPACE = "bench-kubectl"
PROBES = {"preset": "basic", "readiness": {"initialDelaySeconds": 5, "periodSeconds": 2}}
RESOURCES = {"requests": {"cpu": "20m", "memory": "32Mi"}, "limits": {"cpu": "1000m", "memory": "256Mi"}}
DEPLOY_VARIABLES = {
    "pc_image": "robustmq/placement-center:0.3.0",
    "pc_probes": PROBES,
    "pc_resources": RESOURCES,
    "pc_storage_size": "1Gi",
    "pc_stable_seconds": 0,
}
DEPLOY_PLAYBOOK = "robustmq.placement_center.deploy"
MAX_TIME_RATIO = 1.5
MAX_DEFAULT_PROBES_RATIO = 2.0
REFERENCE_V0_4_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"


def run_command(*command: str, text: str | None = None, check: bool = True, **env: str) -> str:
    """Run a command and return its stdout. If it fails and ``check`` is true, exit with its output."""
    process = subprocess.run(
        command, input=text, capture_output=True, text=True, env={**os.environ, **env}, check=False
    )
    if check and process.returncode:
        sys.exit(f"{' '.join(command)}\n{process.stdout}{process.stderr}")
    return process.stdout


def time_call(action: Callable[..., object], *arguments: object) -> float:
    """Call a function and return how many seconds it took."""
    start = time.monotonic()
    action(*arguments)
    return time.monotonic() - start


def delete_namespace(namespace: str) -> None:
    """Delete the namespace with its volumes and ClusterRoleBinding, and wait until it is gone."""
    baseline.delete_role_binding(namespace)
    Cluster(namespace).remove()
    run_command("kubectl", "wait", "--for=delete", f"namespace/{namespace}", "--timeout=300s")


def deploy_with_playbook(namespace: str, **extra_variables: object) -> None:
    """Deploy a cluster with the ``deploy`` playbook, including its final health check."""
    run_command(
        "ansible-playbook",
        DEPLOY_PLAYBOOK,
        "-e",
        json.dumps({**DEPLOY_VARIABLES, "pc_namespace": namespace, **extra_variables}),
    )


def deploy_test_cluster(cluster: Cluster, **variables: t.Any) -> None:
    """Deploy three members with the tests' settings and no stability window. Use it for untimed setup."""
    cluster.play_successfully("deploy", pc_stable_seconds=0, **variables)


def export_manifests(namespace: str, folder: pathlib.Path) -> pathlib.Path:
    """Write the deployed objects to a file for ``kubectl apply``, and return its path."""
    kinds = "configmap,service,pdb,networkpolicy,statefulset"
    items = json.loads(
        run_command("kubectl", "get", kinds, "-n", namespace, "-l", "app=robustmq", "-o", "json")
    )["items"]
    for item in items:
        item.pop("status", None)
        item["metadata"] = {
            "name": item["metadata"]["name"],
            "namespace": KUBECTL_NAMESPACE,
            "labels": item["metadata"]["labels"],
        }
        if item["kind"] == "Service":
            item["spec"] = {
                k: v
                for k, v in item["spec"].items()
                if k in ("ports", "selector", "publishNotReadyAddresses")
            } | ({"clusterIP": "None"} if item["spec"]["clusterIP"] == "None" else {})
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": items}).replace(
        f".{namespace}.svc", f".{KUBECTL_NAMESPACE}.svc"
    )
    path = folder / "objects.json"
    path.write_text(text)
    return path


def deploy_with_kubectl(path: pathlib.Path) -> None:
    """Apply the exported manifests and wait with ``kubectl rollout status``."""
    run_command("kubectl", "create", "namespace", KUBECTL_NAMESPACE)
    run_command("kubectl", "apply", "-f", str(path))
    run_command(
        "kubectl",
        "rollout",
        "status",
        "statefulset/placement-center",
        "-n",
        KUBECTL_NAMESPACE,
        "--timeout=300s",
    )


def measure(namespace: str, rounds: int) -> Iterator[bool]:
    """Deploy with the playbook and with kubectl in turn, and yield whether the playbook is fast enough."""
    playbook_seconds, kubectl_seconds = [], []
    delete_namespace(KUBECTL_NAMESPACE)
    with tempfile.TemporaryDirectory() as folder:
        for _ in range(rounds):
            playbook_seconds.append(time_call(deploy_with_playbook, namespace))
            path = export_manifests(namespace, pathlib.Path(folder))
            delete_namespace(namespace)
            kubectl_seconds.append(time_call(deploy_with_kubectl, path))
            delete_namespace(KUBECTL_NAMESPACE)
    medians = statistics.median(playbook_seconds), statistics.median(kubectl_seconds)
    yield report_ratio("deploy", *medians, "kubectl apply and rollout status", MAX_TIME_RATIO)


def _choose_v0_4_image() -> str:
    """Return the image of the real server that ``SERVER`` names, or else of the reference member."""
    if not (path := os.environ.get("SERVER")):
        return REFERENCE_V0_4_IMAGE
    try:
        selection = real.validate_servers(pathlib.Path(path), None)
        if selection.server.generation.profile != "v0_4":
            raise CommandError(f"The part probes needs RobustMQ 0.4, and {path} is another version.")
        return real.import_images(selection).image
    except CommandError as error:
        sys.exit(f"bench: {error}")


def measure_default_probes(namespace: str, rounds: int) -> Iterator[bool]:
    """Deploy ``v0_4`` with the default probes and a 1-second probe, and yield whether the target is met."""
    image = _choose_v0_4_image()
    resources = {**RESOURCES, "limits": {"cpu": "2000m", "memory": "1Gi"}}  # enough for the real server
    variables = {"pc_image": image, "pc_profile": "v0_4", "pc_resources": resources}

    def time_deployment(probes: object) -> float:
        seconds = time_call(lambda: deploy_with_playbook(namespace, pc_probes=probes, **variables))
        delete_namespace(namespace)
        return seconds

    default_seconds, fast_seconds = [], []
    for _ in range(rounds):
        default_seconds.append(time_deployment(""))  # an empty variable counts as unset
        fast_seconds.append(time_deployment(QUICK_VARIABLES["pc_probes"]))
    medians = statistics.median(default_seconds), statistics.median(fast_seconds)
    name = f"deploy of {image} with default probes"
    yield report_ratio(name, *medians, "a 1-second probe", MAX_DEFAULT_PROBES_RATIO)
