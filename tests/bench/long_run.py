# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A long run: random operations, evictions and crashes under the MQTT workload, and ``status`` after each.

The run decides without the collection's code when the cluster has recovered. A failure of ``status`` after
that is a false alarm, unless a member goes down by itself meanwhile.
"""

from __future__ import annotations

import collections
import contextlib
import random
import shutil
import subprocess
import time
import traceback
import typing as t
from collections.abc import Iterator, Sequence

from tests.bench.long_run_cluster import RecordedCluster
from tests.bench.long_run_events import EVENTS, Events
from tests.bench.long_run_tally import Finding, choose_events
from tests.integration.support.cluster import NAME
from tests.integration.support.eventually import wait_until
from tests.integration.support.members import unplanned
from tests.integration.support.playbooks import playbook_runs
from tests.real.support.broker import POD
from tests.real.support.losses import Account, Evidence, Loss, Period, account_for
from tests.real.support.members import RealCluster
from tests.real.support.outage_watch import OutageWatch, has_leaders, read_all_metrics
from tests.real.support.sensors import Sensors
from tools.environment import ROOT

RECOVERY_SECONDS = 600  # after a dead node, clients need twice their keep-alive to reconnect
STABLE_SECONDS = 10
DELIVERY_SECONDS = 60
MIN_FREE_GIB = 5
STATUS_ATTEMPTS = 3
MAX_LOSS_LINES = 10


class Plan(t.NamedTuple):
    """The events of a run. It starts no event after ``minutes``, or after ``rounds`` of all events."""

    events: Sequence[str]
    seed: int
    minutes: float
    rounds: int | None = None


class LongRun:
    """One run. ``evidence`` must get the members' outages."""

    def __init__(self, cluster: RecordedCluster, sensors: Sensors, evidence: Evidence, seed: int) -> None:
        self._cluster, self._sensors, self._evidence = cluster, sensors, evidence
        self._events = Events(cluster, sensors.devices, evidence, random.Random(seed))
        self._accounted_until = 0.0
        self._restart_counts: dict[str, int] = {}  # by the pod's UID
        self._list_unplanned_restarts()

    def run_event(self, name: str) -> None:
        """Run an event, wait for the recovery, run ``status``, and log what the clients saw."""
        cluster, start = self._cluster, time.monotonic()
        alarm_count = cluster.tally.alarm_count
        cluster.tally.events[name] += 1
        cluster.log(f"event {cluster.tally.events.total()}: {name}")
        with self._record_errors(f"{name} broke off"):
            EVENTS[name](self._events)
        with self._record_errors(f"no recovery after {name}"):
            self._wait_for_recovery()
            cluster.log(f"  recovered {time.monotonic() - start:.0f} s after the event's start")
        with self._record_errors(f"the checks after {name} broke off"):
            self._run_status()
            has_losses = self._log_clients()
            self._save_logs(is_needed=has_losses or cluster.tally.alarm_count > alarm_count)
            self._events.delete_kept_volumes()

    def finish(self) -> bool:
        """Test every topic, log the counts, and return whether there was no alarm, loss or unusable topic."""
        cluster, sensors, start = self._cluster, self._sensors, time.monotonic()
        cluster.log("final checks")
        unusable = sensors.devices.list_unusable_topics()
        with self._record_errors("the last status broke off"):
            self._run_status(pc_status_probe=True, pc_content="full")
        accounts = self._account_since(0)
        unusable += sensors.log.list_silent_topics(start, sensors.log.topics)
        misdelivered = sensors.log.wrong_topic + sensors.devices.log.wrong_topic
        lost = [loss for account in accounts.values() for loss in account.outside_limits]
        with self._record_errors("the servers' logs were not saved"):
            self._save_logs(is_needed=True)
        (cluster.folder / "lost.txt").write_text("".join(f"{self._describe(each)}\n" for each in lost))
        for line in (
            *cluster.tally.format_counts(),
            f"devices: {sensors.devices.log}",
            *(f"messages of the {name}: {account}" for name, account in accounts.items()),
            f"deliveries on a wrong topic or to a wrong client: {misdelivered}",
            f"topics that do not work: {len(unusable)} {' '.join(unusable)}",
        ):
            cluster.log(line)
        return not (cluster.tally.alarm_count or lost or misdelivered or unusable)

    @contextlib.contextmanager
    def _record_errors(self, subject: str) -> Iterator[None]:
        try:
            yield
        except (AssertionError, OSError, LookupError, subprocess.SubprocessError):
            path = self._cluster.reserve_path("error.log")
            path.write_text(traceback.format_exc())
            self._cluster.tally.problems.append(finding := Finding(subject, str(path)))
            self._cluster.log(f"  PROBLEM: {finding}")

    def _run_status(self, **variables: t.Any) -> None:
        """Run ``status``. If it fails while a member is down, wait for the recovery and run it again."""
        for _attempt in range(STATUS_ATTEMPTS):
            start = time.monotonic()
            if not self._cluster.play("status", pc_must_pass=True, **variables).exit_code:
                return
            if not self._evidence.was_member_down(start):
                return
            self._cluster.tally.confirm_failed_status()
            self._cluster.log("  That alarm is true: a member was down.")
            self._wait_for_recovery()
        raise AssertionError("A member went down during every run of status.")

    def _list_unplanned_restarts(self) -> list[str]:
        """Return a pod's name for each restart of its container since the last call that no event caused."""
        restarts: collections.Counter[str] = collections.Counter()
        for pod in self._cluster.get("pods")["items"]:
            name, uid = pod["metadata"]["name"], pod["metadata"]["uid"]
            count = sum(each["restartCount"] for each in pod["status"].get("containerStatuses", ()))
            restarts[name], self._restart_counts[uid] = count - self._restart_counts.get(uid, 0), count
        restarts.subtract(self._events.killed_pods)
        self._events.killed_pods.clear()
        return list(restarts.elements())

    def _save_logs(self, is_needed: bool) -> None:
        """Count the unplanned restarts. Save the servers' logs if there was one, or if they are needed."""
        cluster, restarted = self._cluster, self._list_unplanned_restarts()
        if is_needed or restarted:
            cluster.save_diagnostics(folder := cluster.reserve_path("diagnostics"))
            cluster.log(f"  the servers' logs are in {folder}")
            for pod in restarted:
                cluster.tally.unplanned_restarts.append(Finding(pod, str(folder / f"{pod}.previous.log")))
                cluster.log(f"  {pod} has restarted by itself")

    def _wait_for_recovery(self) -> None:
        """Wait until all pods are Ready, raft has been undisturbed for a while, and messages flow."""
        cluster = self._cluster
        cluster.refresh_ordinals()
        pods = [POD, *(f"{NAME}-{ordinal}" for ordinal in cluster.ordinals)]
        wait_until(
            lambda: [pod for pod in pods if not unplanned.read_container(cluster, pod).get("ready")],
            lambda unready: not unready,
            RECOVERY_SECONDS,
            pause=2,
        )
        self._sensors.wait_for_flow(RECOVERY_SECONDS)
        wait_until(self._is_raft_stable, seconds=RECOVERY_SECONDS, pause=2, message="raft is not stable")

    def _is_raft_stable(self) -> bool:
        """Return whether no member is down for a while, and all then have what any had applied before."""
        start, before = time.monotonic(), read_all_metrics(self._cluster)
        time.sleep(STABLE_SECONDS)
        after = read_all_metrics(self._cluster)
        if self._evidence.was_member_down(start):
            return False
        return (
            has_leaders(before)
            and has_leaders(after)
            and all(
                (new[group]["last_applied"] or {}).get("index", 0)
                >= (view["last_applied"] or {}).get("index", 0)
                for old in before
                for group, view in old.items()
                for new in after
            )
        )

    def _account_since(self, start: float) -> dict[str, Account]:
        period = Period(start, time.monotonic())
        self._accounted_until = period.end

        def read_sensors() -> Account:
            return account_for(list(self._sensors.log.readings.values()), period, self._evidence)

        devices = self._sensors.devices.account(self._evidence, start, DELIVERY_SECONDS)
        with contextlib.suppress(AssertionError):  # the account shows what has not arrived
            wait_until(read_sensors, lambda account: not account.outside_limits, DELIVERY_SECONDS, pause=1)
        return {"sensors": read_sensors(), "devices": devices}

    def _log_clients(self) -> bool:
        """Log the messages since the previous call, and return whether one is lost outside the limits."""
        start = self._accounted_until
        accounts = self._account_since(start)
        figures = self._sensors.measure(0)
        self._sensors.log.disconnects -= figures.disconnects
        self._cluster.log(
            f"  sensors: gap {figures.longest_gap_seconds:.1f} s,"
            f" delay {figures.longest_delay_seconds:.1f} s,"
            f" {accounts['sensors']}; devices: {accounts['devices']}"
        )
        lost = [loss for account in accounts.values() for loss in account.outside_limits]
        for loss in lost[:MAX_LOSS_LINES]:
            self._cluster.log(f"  NOT DELIVERED so far: {self._describe(loss)}")
        return bool(lost)

    def _describe(self, loss: Loss) -> str:
        reading = loss.reading
        acknowledged_at = reading.acknowledged_at or reading.sent_at
        clock = time.localtime(time.time() - time.monotonic() + reading.sent_at)
        was_down = self._evidence.was_member_down(reading.sent_at, acknowledged_at)
        return (
            f"{reading.topic}, sent at {time.strftime('%H:%M:%S', clock)} with MQTT"
            f" {'5' if reading.is_mqtt5 else '3.1.1'} while {'a' if was_down else 'no'} member was down,"
            f" acknowledged after {acknowledged_at - reading.sent_at:.1f} s: {loss.cause or 'unknown cause'}"
        )


def run_plan(members: RealCluster, sensors: Sensors, plan: Plan) -> bool:
    """Do a long run, and return whether it had no alarm, no loss outside the limits and no unusable topic."""
    playbook_runs.TIMEOUT_SECONDS = 3600  # ``scale`` may need many elections to gather the leaders
    cluster = RecordedCluster(**vars(members), folder=ROOT / "tests/output" / members.namespace)
    cluster.folder.mkdir(parents=True, exist_ok=True)
    cluster.log(f"namespace {cluster.namespace}, seed {plan.seed}; the output is in {cluster.folder}")
    deadline = time.monotonic() + 60 * plan.minutes
    with OutageWatch(cluster) as watch:
        run = LongRun(cluster, sensors, watch.evidence, plan.seed)
        cluster.play("status", pc_must_pass=True)
        for name in choose_events(plan.events, plan.seed, plan.rounds):
            if time.monotonic() > deadline:
                break
            if shutil.disk_usage("/var/lib").free < MIN_FREE_GIB * 2**30:
                cluster.tally.problems.append(Finding(f"less than {MIN_FREE_GIB} GiB are free", "/var/lib"))
                break
            run.run_event(name)
        return run.finish()
