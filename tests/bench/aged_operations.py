# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operations of ``make bench-aged``. Each one first ages the servers that it restarts or copies."""

import signal
import time
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from tests.bench import aged_load
from tests.bench.aged_usage import MEMBERS, PODS, Sampler
from tests.bench.report import check_at_most, check_strictly, report_result
from tests.integration.broker.support import assert_messages_kept, publish_messages
from tests.integration.support.cluster import NAME, PlaybookResult, kubectl
from tests.integration.support.members import unplanned
from tests.integration.support.playbooks.health_cases import read_member_ip
from tests.real.support.broker import POD, ManagedBroker
from tests.real.support.members import RealCluster
from tests.real.support.sensor_log import SensorFigures
from tests.real.support.sensors import Sensors

SENSOR_COUNT = 40
NODES_IN_ONE_ZONE = ("node-1", "node-4")
MAX_GAP_SECONDS, MAX_CONNECTION_WAIT_SECONDS = 2, 5


@dataclass
class AgedCluster:
    """A cluster with a broker, and the size of the write-ahead files at which a server counts as aged."""

    cluster: RealCluster
    sampler: Sampler
    aged_bytes: int
    backup_id: str = ""

    @property
    def broker(self) -> ManagedBroker:
        """The managed broker."""
        return ManagedBroker(self.cluster)

    def find_leader_ip(self, group: str) -> str:
        """Return the address of a raft group's leader."""
        return read_member_ip(self.cluster, self.cluster.wait_for_leaders()[group])

    def find_leader_pod(self) -> str:
        """Return the pod that leads the raft group of the offsets."""
        return f"{NAME}-{self.cluster.wait_for_leaders()['offset_0']}"

    def age(self, *pods: str) -> None:
        """Write until these servers are aged."""
        self.sampler.release_free_space()

        def are_aged(group: Iterable[str]) -> bool:
            sizes = [self.sampler.measure(pod).write_ahead for pod in group if pod in pods]
            return all(size >= self.aged_bytes for size in sizes)

        leader = self.find_leader_ip("offset_0")
        hosts = [pod["status"]["podIP"] for pod in self.cluster.list_member_pods()]
        with ThreadPoolExecutor() as pool:
            members = pool.submit(aged_load.age_members, leader, hosts, lambda: are_aged(MEMBERS))
            aged_load.age_broker(self.broker, lambda: are_aged([POD]))
            members.result()

    def play(self, playbook: str, **variables: object) -> PlaybookResult:
        """Run a playbook with default variables, and print its duration, forecast and warnings."""
        start = time.monotonic()
        run = self.cluster.play_successfully(playbook, quick=False, **variables)
        print(f"{playbook} took {time.monotonic() - start:.0f} s")
        for line in run.output.splitlines():
            if any(word in line for word in ("forecast:", "write-ahead", "WARNING")):
                print(f"  {line.strip()}", flush=True)
        return run

    def start_sensors(self, count: int = SENSOR_COUNT, is_plant: bool = False) -> Sensors:
        """Return a workload that connects to the broker's pod, which keeps its address if it is killed."""
        return Sensors(self.broker.address, self.broker.superuser, count, is_plant=is_plant)

    def play_upgrade(self) -> None:
        """Replace every member's pod, with the other one of the server's two images."""
        server, pod = self.cluster.server, self.cluster.get("pod", MEMBERS[0])
        is_first = pod["spec"]["containers"][0]["image"] == server.image
        self.play("upgrade", pc_image=server.next if is_first else server.image)


def report_losses(name: str, figures: SensorFigures) -> bool:
    """Print the figures, and return whether every acknowledged message has arrived."""
    return report_result(f"{name}: {figures}", check_strictly(not figures.missing + figures.wrong_topic))


def upgrade(aged: AgedCluster) -> bool:
    """Upgrade the members."""
    aged.age(*MEMBERS)
    with aged.start_sensors() as sensors:
        aged.play_upgrade()
        figures = sensors.measure()
    return report_result(
        f"upgrade: {figures}",
        check_strictly(not figures.failures),
        check_at_most(figures.longest_gap_seconds, MAX_GAP_SECONDS),
        check_at_most(figures.new_connections.longest_wait_seconds, MAX_CONNECTION_WAIT_SECONDS),
    )


def back_up(aged: AgedCluster) -> bool:
    """Back up a member's and the broker's volume."""
    aged.age(*PODS)
    publish_messages(aged.cluster, aged.broker)
    with aged.start_sensors() as sensors:
        aged.backup_id = aged.play("backup").last_result("pc_backup")["id"]
        return report_losses("backup", sensors.measure())


def restore(aged: AgedCluster) -> bool:
    """Restore that backup, and read the messages from before it."""
    is_met = bool(aged.backup_id) or back_up(aged)
    aged.sampler.release_free_space()
    aged.play("restore", pc_backup_id=aged.backup_id, pc_confirm=NAME, pc_confirm_backup=aged.backup_id)
    assert_messages_kept(aged.broker)
    print("restore: all saved messages have arrived", flush=True)
    return is_met


def replace_member(aged: AgedCluster) -> bool:
    """Give a follower a copy of another member's volume."""
    aged.age(*MEMBERS)
    ordinal = max(set(aged.cluster.ordinals) - {aged.cluster.wait_for_leaders()["offset_0"]})
    with aged.start_sensors() as sensors:
        aged.play("replace_member", pc_ordinal=ordinal, pc_discard=f"{NAME}-{ordinal}")
        return report_losses("replace_member", sensors.measure())


def kill(aged: AgedCluster, pod: str) -> bool:
    """Kill a server. Kubernetes must restart it only once."""
    aged.age(pod)
    with aged.start_sensors() as sensors:
        before, start = unplanned.read_container(aged.cluster, pod)["restartCount"], time.monotonic()
        with unplanned.expect_restart(aged.cluster, pod):
            unplanned.send_signal(aged.cluster, pod, signal.SIGKILL)
        count = unplanned.read_container(aged.cluster, pod)["restartCount"] - before
        text = f"kill {pod}: Ready after {time.monotonic() - start:.0f} s and {count} restart(s)"
        return report_result(text, check_strictly(count == 1)) & report_losses(pod, sensors.measure())


def drain(aged: AgedCluster) -> bool:
    """Move a member to the other node of its zone, because its volume cannot leave that zone."""
    nodes = {pod: aged.cluster.get("pod", pod)["spec"]["nodeName"] for pod in MEMBERS}
    pod = next(each for each in MEMBERS if nodes[each] in NODES_IN_ONE_ZONE)
    aged.age(pod)
    try:
        with aged.start_sensors() as sensors:
            aged.play("drain", pc_node=nodes[pod], pc_cordon=True)
            return report_losses("drain", sensors.measure())
    finally:
        kubectl("uncordon", nodes[pod])


# A restart deletes a server's write-ahead files. In this order, the members are aged only twice.
OPERATIONS: dict[str, Callable[[AgedCluster], bool]] = {
    "backup": back_up,
    "upgrade": upgrade,
    "kill-broker": lambda aged: kill(aged, POD),
    "restore": restore,
    "replace_member": replace_member,
    "drain": drain,
    "kill-leader": lambda aged: kill(aged, aged.find_leader_pod()),
}
