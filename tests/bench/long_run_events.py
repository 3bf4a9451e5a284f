# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operations, evictions and crashes of a long run. The run waits for the recovery after each one."""

from __future__ import annotations

import random
import signal
import time
import typing as t
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from tests.bench import unattended_events
from tests.bench.long_run_cluster import RecordedCluster
from tests.integration.support.cluster import NAME, PlaybookResult, kubectl
from tests.integration.support.members import unplanned
from tests.integration.support.members.messages import Messages
from tests.real.support.broker import POD
from tests.real.support.devices import Devices
from tests.real.support.losses import Evidence, Period

KEPT_BACKUPS = 2
ABSENCE_SECONDS = 70  # longer than a visitor's session, and than an election


@dataclass
class Events:
    """What the events share. Each public method is an event, or cleans up after one."""

    cluster: RecordedCluster
    devices: Devices
    evidence: Evidence
    dice: random.Random
    has_backup: bool = False
    killed_pods: list[str] = field(default_factory=list)  # whose containers the current event restarts

    def back_up(self) -> str:
        """Return the ID of a new backup; empty if the playbook fails."""
        run = self._operate("backup", pc_keep_last=KEPT_BACKUPS)
        self.has_backup |= not run.exit_code
        return "" if run.exit_code else str(run.last_result("pc_backup")["id"])

    def drill(self) -> None:
        if self.has_backup or self.back_up():
            self._operate("drill")

    def restore(self) -> None:
        """Restore a new backup. That discards the messages from its start until the broker stops."""
        backup_at = time.monotonic()
        if backup := self.back_up():
            restore_at = time.monotonic()
            self._operate("restore", pc_backup_id=backup, pc_confirm=NAME, pc_confirm_backup=backup)
            stops = [each for each in self.devices.backend.disconnected_at if each > restore_at]
            self.evidence.restores += [Period(backup_at, stop) for stop in stops[:1]]

    def upgrade(self) -> None:
        """Give the members the other one of the server's two images. The event ``broker`` follows suit."""
        server, current = self.cluster.server, self.cluster.list_member_pods()[0]["spec"]["containers"][0]
        image = server.image if current["image"].startswith(server.next) else server.next
        self._operate("upgrade", pc_image=image, pc_allow_downgrade=True)

    def restart(self) -> None:
        self._operate("restart")

    def update_broker(self) -> None:
        self._operate("broker")

    def restart_broker(self) -> None:
        self._operate("broker", pc_broker_action="restart")

    def replace_member(self) -> None:
        ordinal = self._choose_ordinal()
        self._operate("replace_member", [ordinal], pc_ordinal=ordinal, pc_discard=f"{NAME}-{ordinal}")

    def scale(self) -> None:
        """Grow to five members, and shrink to three."""
        self._operate("scale", pc_replicas=5, pc_gather=True)
        self._operate("scale", [4, 5], pc_replicas=3, pc_gather=True)

    def hibernate(self) -> None:
        self._operate("hibernate", pc_backup_first=False)
        self._operate("wake")

    def drain(self) -> None:
        pod = self.dice.choice([POD, *self._list_members()])
        node = self.cluster.get("pod", pod)["spec"]["nodeName"]
        try:
            self._operate("drain", pc_node=node, pc_cordon=True)
        finally:
            kubectl("uncordon", node)

    def evict_member(self) -> None:
        unplanned.evict(self.cluster, f"{NAME}-{self._choose_ordinal()}")

    def signal_server(self, signal_number: int, pod: str = "") -> None:
        """Kill or freeze a server, by default a random member, and wait for its restart."""
        pod = pod or f"{NAME}-{self._choose_ordinal()}"
        self.killed_pods.append(pod)
        with unplanned.expect_restart(self.cluster, pod):
            unplanned.send_signal(self.cluster, pod, signal_number)

    def keep_member_dead(self) -> None:
        with unplanned.keep_members_dead(self.cluster, self._choose_ordinal()):
            time.sleep(ABSENCE_SECONDS)

    def cut_broker_power(self) -> None:
        with unplanned.cut_power(self.cluster, POD) as cut_at:
            self.evidence.power_cuts.append(cut_at)

    def delete_kept_volumes(self) -> None:
        """Free the disk space of the volumes that operations have left."""
        released = [
            volume["metadata"]["name"]
            for volume in self.cluster.get("pv")["items"]
            if volume["spec"].get("claimRef", {}).get("namespace") == self.cluster.namespace
            and volume["status"]["phase"] == "Released"
            and volume["spec"]["persistentVolumeReclaimPolicy"] == "Retain"
        ]
        if released:
            self.cluster.play("backup", pc_delete_kept=",".join(released), pc_confirm=NAME)

    def _choose_ordinal(self) -> int:
        ordinal = self.dice.choice(self.cluster.ordinals)
        self.cluster.log(f"  member {ordinal}")
        return ordinal

    def _list_members(self) -> list[str]:
        return [f"{NAME}-{ordinal}" for ordinal in self.cluster.ordinals]

    def _operate(self, playbook: str, discarded: Sequence[int] = (), **variables: t.Any) -> PlaybookResult:
        """Run a playbook. If it stops half done, run it again, so that it does not block all later ones.

        :param discarded: the members that lose their volumes. If they store a topic, a refusal is right.
        """
        shards = Messages(self.cluster).list_shards() if discarded else []
        true_code = "messages_at_risk" if any(shard.leader in discarded for shard in shards) else ""
        start, tally = time.monotonic(), self.cluster.tally
        failed_count = len(tally.failed_operations)
        run = self.cluster.play(playbook, true_code=true_code, **variables)
        if run.exit_code and run.changed:
            return self.cluster.play(playbook, true_code=true_code, **variables)
        if len(tally.failed_operations) > failed_count and self.evidence.was_member_down(start):
            tally.true_alarms.append(tally.failed_operations.pop())
            self.cluster.log("  That refusal is true: a member was down.")
        return run


def _reuse(name: str) -> Callable[[Events], object]:
    return lambda events: unattended_events.EVENTS[name].run(events.cluster)


ONE_NODE_EVENTS: dict[str, Callable[[Events], object]] = {
    "backup": Events.back_up,
    "drill": Events.drill,
    "restore": Events.restore,
    "upgrade": Events.upgrade,
    "restart": Events.restart,
    "broker": Events.update_broker,
    "broker-restart": Events.restart_broker,
    "replace_member": Events.replace_member,
    "scale": Events.scale,
    "hibernate": Events.hibernate,
    "member-evicted": Events.evict_member,
    "member-killed": lambda events: events.signal_server(signal.SIGKILL),
    "member-frozen": lambda events: events.signal_server(signal.SIGSTOP),
    "broker-killed": lambda events: events.signal_server(signal.SIGKILL, POD),
    "member-absent": Events.keep_member_dead,
    "power-loss": Events.cut_broker_power,
    **{name: _reuse(name) for name in ("rollout-restart", "broker-evicted", "all-deleted")},
}
EVENTS = {
    **ONE_NODE_EVENTS,
    "drain": Events.drain,
    "kubectl-drain": _reuse("drain"),
    "dead-node": _reuse("dead-node"),
}
