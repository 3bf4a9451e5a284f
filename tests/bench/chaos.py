# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Inject random faults into a cluster under write load, then kill upgrades at random moments.

The cluster must become healthy after each fault, each upgrade must complete, and every acknowledged write
must exist at the end. The environment variables ROUNDS and KILLS set the number of faults and kills.

A cluster with a broker then gets a long run (``long_run.py``) of MINUTES under the MQTT workload, in the
order of SEED. SERVER=PATH selects a real server for that part instead of the reference member.
"""

import os
import random
import sys
import time

from tests.bench import clients, deploy, long_run
from tests.bench.long_run_events import ONE_NODE_EVENTS
from tests.bench.unattended import build_sensors
from tests.integration.support.cluster import NAME, Cluster, kubectl
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks.upgrade_runs import (
    PlaybookProcess,
    list_unready_members,
    read_member_versions,
    run_upgrade,
    start_upgrade,
)
from tests.real.support.members import RealCluster
from tests.real.support.servers import REFERENCE_SERVER

ROUNDS = int(os.environ.get("ROUNDS", "15"))
KILLS = int(os.environ.get("KILLS", "30"))
MINUTES = float(os.environ.get("MINUTES", "15"))
SENSOR_COUNT = 10
FAULTS = (
    "delete one pod",
    "delete all pods",
    "kill one process",
    "kill all processes",
    "full disk",
    "lost peers",
)
VERSIONS = ("0.4.0", "0.4.1")


def inject_fault(cluster: Cluster, fault_name: str) -> None:
    """Inject one of ``FAULTS``. Faults inside a member end by themselves after three seconds."""
    ordinals = (
        [random.randrange(3)]
        if "one" in fault_name or fault_name in ("full disk", "lost peers")
        else [0, 1, 2]
    )
    pods = [f"{NAME}-{ordinal}" for ordinal in ordinals]
    if fault_name.startswith("delete"):
        kubectl("delete", "pod", *pods, "-n", cluster.namespace, "--wait=false")
        return
    fault = {"full disk": "disk_full", "lost peers": "peers_lost"}.get(fault_name, "crash")
    for pod in pods:
        kubectl(
            "exec",
            pod,
            "-n",
            cluster.namespace,
            "--",
            "/robustmq/libs/placement-center",
            "fault",
            fault,
            "--seconds",
            "3",
            check=False,
        )


def survives_random_faults(cluster: Cluster, writer: Writer) -> bool:
    """Inject ``ROUNDS`` random faults, and return whether the cluster became healthy after each one."""
    for turn in range(ROUNDS):
        fault_name = random.choice(FAULTS)
        time.sleep(random.uniform(0.5, 2.0))
        inject_fault(cluster, fault_name)
        time.sleep(1)
        health = cluster.run_module(
            "pc_health", wait_timeout=300, stable_seconds=2, wait_patience=300, must_pass=True
        )
        print(
            f"{turn + 1}/{ROUNDS} {fault_name}: {health.get('summary')} ({len(writer.acknowledged)} writes"
            " acknowledged)",
            flush=True,
        )
        if not health.get("healthy"):
            print(health.get("msg"), file=sys.stderr)
            return False
    return True


def survives_killed_upgrades(cluster: Cluster, writer: Writer) -> bool:
    """Return whether every killed upgrade resumed and completed, with at most one member unavailable."""
    kills, completed = 0, 0
    while kills < KILLS:
        version, order = VERSIONS[completed % 2], random.choice(("ordinal", "leader_last"))
        for _kill in range(random.randint(1, 3)):
            run = start_upgrade(
                cluster, version, pc_allow_downgrade=True, pc_order=order, pc_stable_seconds=2
            )
            sleep_until_random_moment(run)
            exit_code = run.process.poll()
            last_phase, unavailable = run.kill(), list_unready_members(cluster)
            kills += exit_code is None
            print(
                f"{kills}/{KILLS} to {version}, {order}: {'killed' if exit_code is None else 'ended'},"
                f" {last_phase or 'before it restarted a member'}",
                flush=True,
            )
            if len(unavailable) > 1 or exit_code not in (None, 0):
                print(f"unavailable members: {unavailable}\n{run.output}", file=sys.stderr)
                return False
        final_run = run_upgrade(cluster, version, pc_allow_downgrade=True, pc_order=order)
        completed += 1
        print(
            f"to {version}: {read_member_versions(cluster)} ({len(writer.acknowledged)} writes"
            f" acknowledged, longest gap {writer.longest_gap_seconds:.1f} s)",
            flush=True,
        )
        if final_run.exit_code or read_member_versions(cluster) != [version] * 3:
            print(final_run.output, file=sys.stderr)
            return False
    return True


def sleep_until_random_moment(run: PlaybookProcess) -> None:
    """Sleep for a random time during an upgrade run.

    One time in three, the delay counts from the start of the run. Otherwise it counts from when the run
    starts to update a member, because a run that follows a kill first waits for its Lease.
    """
    if random.random() > 1 / 3:
        while run.process.poll() is None and not run.last_progress_line:
            time.sleep(0.05)
        time.sleep(random.uniform(0, 12))
    else:
        time.sleep(random.uniform(1, 25))


def survives_long_run() -> bool:
    """Return whether a cluster with a broker passes a long run. A cluster that fails is kept."""
    seed = int(os.environ.get("SEED") or random.randrange(10**6))
    server = clients.import_server() if os.environ.get("SERVER") else REFERENCE_SERVER
    cluster = RealCluster.for_server(server, f"chaos-mqtt-{time.strftime('%H%M%S')}")
    cluster.play_successfully("deploy", quick=False, pc_storage_size="1Gi")
    expose: dict[str, object] = {"listeners": {"mqtt": {}, "mqtts": {}}}
    cluster.play_successfully(
        "broker", quick=False, pc_broker_service_type="NodePort", pc_broker_expose=expose
    )
    with build_sensors(cluster, seed, SENSOR_COUNT) as sensors:
        has_passed = long_run.run_plan(cluster, sensors, long_run.Plan(list(ONE_NODE_EVENTS), seed, MINUTES))
    if has_passed:
        deploy.delete_namespace(cluster.namespace)
    return has_passed


def main() -> int:
    """Return 0 if nothing was lost, the cluster always recovered and no alarm was false, otherwise 1."""
    cluster = Cluster("chaos")
    cluster.remove()
    kubectl("wait", "--for=delete", "namespace/chaos", "--timeout=60s", check=False)
    if cluster.play("deploy").exit_code:
        return 1
    with Writer(cluster) as writer:
        has_survived = survives_random_faults(cluster, writer) and survives_killed_upgrades(cluster, writer)
    if not has_survived:
        return 1
    lost = writer.find_lost_writes()
    print(f"{len(writer.acknowledged)} acknowledged writes, {len(lost)} missing on some member", flush=True)
    cluster.remove()
    return 1 if lost or not survives_long_run() else 0


if __name__ == "__main__":
    sys.exit(main())
