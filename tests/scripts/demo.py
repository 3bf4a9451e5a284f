# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make demo`: deploy, write, upgrade, back up, lose everything, restore, and read the data back."""

from __future__ import annotations

import json
import os
import re
import secrets
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from testbed import images
from testbed.settings import DEMO_RCLONE_IMAGE
from tests.integration.support.cluster import COLLECTION, NAME, Cluster, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.raw_grpc import list_values
from tools.support.progress import ToolError, format_duration
from tools.support.stages import announce, is_cluster_running

INTRODUCTION = """\
This demo runs the collection's playbooks on a real Kubernetes cluster on this machine.
The server in the pods is NOT RobustMQ. It is this project's reference member, a small raft server that
stands in for RobustMQ in tests. The image tags 0.3.0 and 0.4.0 are two versions of that stand-in.
The playbooks' output is shortened. The manual's tutorial uses the published RobustMQ."""
OLD_IMAGE, NEW_IMAGE = "robustmq/placement-center:0.3.0", "robustmq/placement-center:0.4.0"
MEMBER_COUNT = 3
FIRST_WRITE_COUNT = 50
VARIABLES_FILE = "demo.yml"
# The demo differs from the defaults to save time: the readiness probe starts sooner, and the members request
# fewer resources so that they fit on a small machine.
VARIABLES = {
    "pc_probes": {"preset": "tuned", "readiness": {"initialDelaySeconds": 3, "periodSeconds": 1}},
    "pc_resources": {
        "requests": {"cpu": "100m", "memory": "128Mi"},
        "limits": {"cpu": "1000m", "memory": "512Mi"},
    },
    "pc_storage_size": "1Gi",
    "pc_stable_seconds": 2,
}
PROGRESS_LINE = re.compile(r"Ready and caught up|restored the data for|allowing clients to connect again")
SUMMARY_ROWS = re.compile(r"^  (?:Result|Write gap|Data lost|Warning):.*\n(?: {3,}.*\n)*", re.MULTILINE)


def show(text: str) -> None:
    """Print text, indented below the title of the current step."""
    for line in text.splitlines():
        print(f"    {line}", flush=True)


def start_step(title: str) -> None:
    """Print the title of a step, with the time since the start."""
    print()
    announce(title)


def show_kubectl(*arguments: str) -> None:
    """Run kubectl, and print the command and its output."""
    show(f"$ kubectl {shlex.join(arguments)}")
    show(kubectl(*arguments))


def run_playbook(folder: Path, playbook: str, **variables: str) -> str:
    """Run a playbook, print its main progress lines and summary rows, and return its complete summary.

    :raises ToolError: the playbook failed. Its complete output has been printed.
    """
    command = ["ansible-playbook", f"{COLLECTION}.{playbook}", "-e", f"@{VARIABLES_FILE}"]
    for name, value in variables.items():
        command += ["-e", f"{name}={value}"]
    show(f"$ {shlex.join(command)}")

    output = ""
    with subprocess.Popen(
        command,
        cwd=folder,
        env={**os.environ, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_FORCE_COLOR": "0"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        for line in process.stdout or ():
            output += line
            if PROGRESS_LINE.search(line):
                show(f"  {line.strip()}")
    if process.returncode:
        print(output)
        raise ToolError(f"The playbook {playbook} failed with exit code {process.returncode}.")

    summary = output.rpartition("Summary of ")[2]
    show("".join(SUMMARY_ROWS.findall(summary)))
    return summary


def write_upgrade_and_back_up(cluster: Cluster, folder: Path) -> tuple[str, set[str]]:
    """Upgrade and back up under a writer. Return the backup's id and the values acknowledged before it."""
    start_step("Start a client that writes up to 50 values a second")
    with Writer(cluster) as writer:
        wait_until(lambda: len(writer.acknowledged) >= FIRST_WRITE_COUNT, message="Cannot write any data.")
        show(f"{len(writer.acknowledged)} writes are acknowledged. The client keeps writing.")

        start_step("Upgrade one member at a time while the client writes")
        run_playbook(folder, "upgrade", pc_image=NEW_IMAGE)
        if lost := writer.find_lost_writes():
            raise ToolError(f"After the upgrade, a member is missing {len(lost)} acknowledged writes.")
        show(
            f"Every member has all {len(writer.acknowledged)} acknowledged writes."
            f" The client's longest wait was {writer.longest_gap_seconds:.1f} s."
        )

        start_step("Back up while the client writes")
        expected_values = {str(number) for number in list(writer.acknowledged)}
        summary = run_playbook(folder, "backup")
    show(f"{len(expected_values)} writes were acknowledged before the backup started. The client stops.")

    backup_id = re.search(r"\d{8}-\d{6}-[0-9a-f]{4}", summary)
    if not backup_id:
        raise ToolError(f"The summary of the backup has no backup id: {summary}")
    return backup_id[0], expected_values


def delete_namespace_and_volumes(cluster: Cluster) -> None:
    """Delete the namespace and the members' volumes, and wait until they are gone."""
    pvcs = cluster.get("pvc")["items"]  # the backup's temporary PVC may still be terminating
    volumes = [pvc["spec"]["volumeName"] for pvc in pvcs if "deletionTimestamp" not in pvc["metadata"]]
    for volume in volumes:  # the StorageClass has the policy Retain, so the data would survive
        kubectl("patch", "pv", volume, "-p", '{"spec": {"persistentVolumeReclaimPolicy": "Delete"}}')
    show_kubectl("delete", "namespace", cluster.namespace)
    wait_until(
        lambda: not any(cluster.find("pv", volume) for volume in volumes),
        message="Timed out waiting for the deletion of the volumes.",
    )
    show(f"All {len(volumes)} volumes are deleted. Only the backup's snapshot and the signing key are left.")


def compare_values(cluster: Cluster, expected_values: set[str]) -> None:
    """Read each member's own store, and print how many of the expected values it has.

    :raises ToolError: a member is missing a value.
    """
    incomplete_pods = []
    for ordinal in range(MEMBER_COUNT):
        pod = f"{NAME}-{ordinal}"
        found = expected_values.intersection(list_values(cluster.get("pod", pod)["status"]["podIP"], "w"))
        show(f"{pod} has {len(found)} of the {len(expected_values)} values acknowledged before the backup.")
        if found != expected_values:
            incomplete_pods.append(pod)
    if incomplete_pods:
        raise ToolError(f"Acknowledged writes are missing after the restore on {', '.join(incomplete_pods)}.")


def run_demo(cluster: Cluster, folder: Path) -> None:
    """Run all steps. ``folder`` receives the variables file, the signing key and the receipts."""
    key_file = folder / "signing.key"
    key_file.write_text(secrets.token_hex(32))
    variables = {
        **VARIABLES,
        "pc_namespace": cluster.namespace,
        "pc_backup_signing_key_file": str(key_file),
        "pc_receipt_dest": str(folder),
    }
    if DEMO_RCLONE_IMAGE in images.parse_image_digests(images.run_ctr("images", "ls")):
        variables["pc_rclone_image"] = DEMO_RCLONE_IMAGE  # `up --demo` has not compiled the default
    (folder / VARIABLES_FILE).write_text(json.dumps(variables))

    start_step("Deploy three members")
    run_playbook(folder, "deploy", pc_image=OLD_IMAGE)
    show_kubectl("get", "pods", "-n", cluster.namespace)

    backup_id, expected_values = write_upgrade_and_back_up(cluster, folder)

    start_step("Lose everything: delete the namespace and its volumes")
    delete_namespace_and_volumes(cluster)

    start_step("Restore the backup")
    run_playbook(folder, "restore", pc_backup_id=backup_id, pc_confirm=NAME, pc_confirm_backup=backup_id)
    show("Writes after the backup are lost. The playbook cannot count them, because no old member is left.")

    start_step("Read the data back from each member")
    compare_values(cluster, expected_values)


def remove_demo_objects(cluster: Cluster) -> None:
    """Delete the demo's namespace, volumes and snapshots from a Kubernetes cluster that stays."""
    cluster.remove()
    # The backup's VolumeSnapshotContent has outlived its VolumeSnapshot, so no controller deletes it.
    for content in cluster.get("volumesnapshotcontent")["items"]:
        if content["spec"]["volumeSnapshotRef"]["namespace"] == cluster.namespace:
            name = content["metadata"]["name"]
            kubectl("delete", "volumesnapshotcontent", name, "--ignore-not-found", "--wait=false")


def main() -> None:
    """Run the demo. Remove the test cluster afterwards, unless it was already running or KEEP=1 is set."""
    started = time.monotonic()
    signal.signal(
        signal.SIGTERM, lambda _signal, _frame: sys.exit("demo: Terminated.")
    )  # so that it cleans up
    print(INTRODUCTION)
    was_running = is_cluster_running()
    if was_running:  # `up` would replace a cluster that has other nodes or another version
        start_step("Use the Kubernetes cluster that is already running")
    else:
        start_step("Start a Kubernetes cluster on this machine")
        if subprocess.run([sys.executable, "-m", "testbed", "up", "--demo"], check=False).returncode:
            raise ToolError("Cannot start the Kubernetes cluster.")

    cluster = Cluster(f"demo-{secrets.token_hex(3)}")
    try:
        with tempfile.TemporaryDirectory() as folder:
            run_demo(cluster, Path(folder))
    finally:
        if was_running or os.environ.get("KEEP") == "1":
            start_step(f"Delete the namespace {cluster.namespace}; the Kubernetes cluster keeps running")
            remove_demo_objects(cluster)
        else:
            start_step("Remove the Kubernetes cluster")
            subprocess.run([sys.executable, "-m", "testbed", "down"], check=False)
    print(f"\nDone in {format_duration(time.monotonic() - started)} minutes. The restore brought back every")
    print("write that was acknowledged before the backup.")
    print('To explore a cluster, run make up, then eval "$(make -s env)".')


if __name__ == "__main__":
    try:
        main()
    except (ToolError, AssertionError) as problem:  # the test helpers raise AssertionError
        sys.exit(f"demo: {problem}")
