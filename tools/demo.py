# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make demo`: deploy three raft members on a local Kubernetes cluster, and run the main playbooks."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time

from tools.progress import format_duration
from tools.stages import is_cluster_running

STARTED = time.monotonic()
# The demo differs from the defaults to save time: the readiness probe starts sooner, and the members request
# fewer resources so that they fit on a small machine.
VARIABLES = {
    "pc_probes": {"preset": "tuned", "readiness": {"initialDelaySeconds": 3, "periodSeconds": 1}},
    "pc_resources": {
        "requests": {"cpu": "100m", "memory": "128Mi"},
        "limits": {"cpu": "1000m", "memory": "512Mi"},
    },
    "pc_stable_seconds": 5,
}
NAMESPACE = "robustmq"
PLAYBOOK_COMMAND_PREFIX = "ansible-playbook robustmq.placement_center."


def run_demo_step(title: str, command: str, quiet: bool = False) -> None:
    """Print a title and a shell command, then run the command. Exit if it fails."""
    print(f"\n=== {format_duration(time.monotonic() - STARTED)}  {title}\n    $ {command}\n", flush=True)
    process = subprocess.run(command, shell=True, check=False, stdout=subprocess.DEVNULL if quiet else None)
    if process.returncode:
        print(f"\nThe demo stopped: the command failed with exit code {process.returncode}.", file=sys.stderr)
        sys.exit(1)


def main() -> None:
    """Run the demo. Remove the test cluster afterwards, unless it was already running or KEEP=1 is set."""
    keeps_cluster = is_cluster_running() or os.environ.get("KEEP") == "1"
    extra_vars = f"-e '{json.dumps(VARIABLES)}'"
    run_demo_step("Start a Kubernetes cluster on this machine", f"{sys.executable} -m testbed up --minimal")
    try:
        run_demo_step(
            "Deploy: everything is planned first, then the members start one after the other",
            f"{PLAYBOOK_COMMAND_PREFIX}deploy {extra_vars}",
        )
        run_demo_step("Each member has a volume of its own", f"kubectl get pods,pvc -n {NAMESPACE}")
        run_demo_step("Show the status", f"{PLAYBOOK_COMMAND_PREFIX}status")
        run_demo_step("A second deploy finds nothing to do", f"{PLAYBOOK_COMMAND_PREFIX}deploy {extra_vars}")
        upgrade_command = (
            f"{PLAYBOOK_COMMAND_PREFIX}upgrade -e pc_image=robustmq/placement-center:0.4.0"
            " -e pc_stable_seconds=2"
        )
        run_demo_step("Upgrade one member at a time, with a health check after each", upgrade_command)
        run_demo_step("Delete a pod", f"kubectl delete pod placement-center-2 -n {NAMESPACE}")
        run_demo_step(
            "Wait until the new pod is healthy on the same volume",
            "ansible localhost -m robustmq.placement_center.pc_health -a 'wait_timeout=120 stable_seconds=3"
            " must_pass=true'",
            quiet=True,
        )
        run_demo_step("Show the status again", f"{PLAYBOOK_COMMAND_PREFIX}status")
        run_demo_step(
            "Destroy the cluster and keep its data",
            f"{PLAYBOOK_COMMAND_PREFIX}destroy -e pc_confirm=placement-center",
        )
    finally:
        if not keeps_cluster:
            subprocess.run([sys.executable, "-m", "testbed", "down"], check=False)
    duration = format_duration(time.monotonic() - STARTED)
    print(f'\nDone in {duration} minutes. To explore a cluster, run make up, then eval "$(make -s env)".')


if __name__ == "__main__":
    main()
