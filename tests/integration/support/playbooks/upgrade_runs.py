# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Updates as a person starts them, watched while they run, and ended when a test wants it."""

from __future__ import annotations

import contextlib
import json
import math
import os
import pathlib
import signal
import subprocess
import threading
import time
import typing as t
import uuid

from tests.integration.support import eventually
from tests.integration.support.cluster import COLLECTION, NAME, Cluster, Object, PlaybookResult
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks import playbook_runs

IMAGE_PREFIX = "robustmq/placement-center:"
STEP_TIMEOUTS: Object = {"pc_stable_seconds": 1, "pc_wait_patience": 5, "pc_step_timeout": 90}


# Whole runs


def deploy_cluster(cluster: Cluster, **variables: t.Any) -> None:
    """Three members of 0.3.0."""
    run = cluster.play("deploy", **variables)
    assert run.exit_code == 0, run.output


def run_upgrade(cluster: Cluster, version: str = "", *flags: str, **variables: t.Any) -> PlaybookResult:
    """The playbook with nothing but what a person would give."""
    return cluster.play("upgrade", *flags, quick=False, **_build_variables(version, variables))


def run_rollback(cluster: Cluster, **variables: t.Any) -> PlaybookResult:
    """The playbook, as quick as the update."""
    return cluster.play("rollback", quick=False, **_build_variables("", variables))


def _build_variables(version: str, variables: Object) -> Object:
    """By ordinal: which order is cheaper hangs on how busy the machine is."""
    return {
        **STEP_TIMEOUTS,
        "pc_order": "ordinal",
        **variables,
        **({"pc_image": IMAGE_PREFIX + version} if version else {}),
    }


# What the cluster shows of them


def read_member_versions(cluster: Cluster) -> list[str]:
    """The version that each member's pod runs, by ordinal; nothing where it has none."""
    running = {}
    for pod in cluster.get("pods")["items"]:
        named = {c["name"]: c["image"] for c in pod["spec"]["containers"]}  # a sidecar may stand first
        image = named.get(NAME) or next(iter(named.values()))
        running[pod["metadata"]["name"]] = image.removeprefix(IMAGE_PREFIX)
    return [running.get(f"{NAME}-{o}", "") for o in cluster.ordinals]


def read_annotation(cluster: Cluster, name: str) -> str:
    """What the operation says on the StatefulSet."""
    notes = cluster.get("statefulset", NAME)["metadata"].get("annotations", {})
    return str(notes.get(f"placement-center.robustmq.io/{name}", ""))


def read_partition(cluster: Cluster) -> int | None:
    """Where the partition stands; None while the strategy is another one."""
    strategy = cluster.get("statefulset", NAME)["spec"]["updateStrategy"]
    return (
        strategy.get("rollingUpdate", {}).get("partition", 0) if strategy["type"] == "RollingUpdate" else None
    )


def list_unready_members(cluster: Cluster) -> list[str]:
    """Members whose pod is away or not Ready."""
    pods = {p["metadata"]["name"]: p for p in cluster.get("pods")["items"]}
    return [name for name in (f"{NAME}-{o}" for o in cluster.ordinals) if not _is_ready(pods.get(name, {}))]


def is_ready_on_version(cluster: Cluster, ordinal: int, version: str) -> bool:
    """A member is Ready and runs this version."""
    pod = cluster.find("pod", f"{NAME}-{ordinal}")
    return _is_ready(pod) and pod["spec"]["containers"][0]["image"] == IMAGE_PREFIX + version


def _is_ready(pod: Object) -> bool:
    conditions = {each["type"]: each["status"] for each in pod.get("status", {}).get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in pod["metadata"]


def read_pod_uid(cluster: Cluster, ordinal: int) -> str:
    """The UID of a member's pod, or nothing where it has none that stays."""
    meta = cluster.find("pod", f"{NAME}-{ordinal}").get("metadata", {})
    return "" if "deletionTimestamp" in meta else str(meta.get("uid", ""))


def wait_for_condition(condition: t.Callable[[], t.Any], description: str, seconds: float = 120) -> None:
    """Wait until it is so."""
    eventually.wait_until(condition, seconds=seconds, message=f"never seen: {description}")


def wait_for_writes(writer: Writer) -> None:
    """Writes are acknowledged now."""
    before = len(writer.acknowledged)
    wait_for_condition(lambda: len(writer.acknowledged) > before + 5, "writes go on", 30)


# Runs that something happens to

MARKER_VARIABLE = "PC_TEST_RUN"  # in the environment of all that a run starts


def _list_pids() -> list[int]:
    return [int(folder.name) for folder in pathlib.Path("/proc").glob("[0-9]*")]


def _read_environment(pid: int) -> bytes:
    with contextlib.suppress(OSError):
        return pathlib.Path(f"/proc/{pid}/environ").read_bytes()
    return b""


def list_marked_pids(mark: str) -> list[int]:
    """All that has this in its environment."""
    return [pid for pid in _list_pids() if mark.encode() in _read_environment(pid)]


def kill_marked_processes(mark: str, reap: t.Callable[[], t.Any]) -> None:
    """All at once, as when their machine dies; ``reap`` lets go of a child that has ended, so that it is not
    found again.

    Ansible puts each task's worker, and so the module, into a session of its own: who kills the playbook's
    group kills nothing else.
    """
    while mine := list_marked_pids(mark):
        for pid in mine:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        reap()


class PlaybookProcess:
    """A playbook that can be killed with all that it started; what it says is read as it says it."""

    def __init__(self, cluster: Cluster, playbook: str, variables: Object) -> None:
        given = {"pc_namespace": cluster.namespace, **variables}
        words = ["ansible-playbook", f"{COLLECTION}.{playbook}", "-e", json.dumps(given)]
        self._env_marker = f"{MARKER_VARIABLE}={uuid.uuid4()}"
        env = playbook_runs.make_environment({**cluster.env, **dict([self._env_marker.split("=")])})
        self.process = subprocess.Popen(
            words,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
            env=env,
        )
        self.lines: list[str] = []
        self._reader = threading.Thread(target=self._read_output, daemon=True)
        self._reader.start()

    def _read_output(self) -> None:
        for line in t.cast(t.TextIO, self.process.stdout):
            self.lines.append(line.rstrip())

    @property
    def output(self) -> str:
        """All that it has said."""
        return "\n".join(self.lines)

    @property
    def last_progress_line(self) -> str:
        """The newest line of progress."""
        return next(
            (line.strip() for line in reversed(self.lines) if f"{NAME}-" in line and " -> " in line), ""
        )

    def wait_until(self, condition: t.Callable[[], t.Any], description: str, seconds: float = 120) -> None:
        """Wait until it is so; a run that ends before is a failure."""
        end = time.monotonic() + seconds

        def is_seen() -> bool:
            has_ended = self.process.poll() is not None
            if condition():
                return True
            assert not has_ended, f"it ended before: {description}\n{self.output}"
            assert time.monotonic() < end, f"never seen: {description}\n{self.output}"
            return False

        eventually.wait_until(is_seen, seconds=math.inf, pause=0.05)

    def wait_for_output(self, words: str) -> None:
        """Wait until it has said this."""
        self.wait_until(lambda: words in self.output, words, 300)

    def has_member_line(self, ordinal: int, *words: str) -> bool:
        """One of these was said of a member."""
        return any(
            f"{NAME}-{ordinal} " in line and any(word in line for word in words) for line in list(self.lines)
        )

    def kill(self) -> str:
        """All at once; returns the last that was said of a member."""
        kill_marked_processes(self._env_marker, self.process.poll)
        self.process.wait()
        self._reader.join()
        return self.last_progress_line

    def kill_group(self) -> str:
        """Only what shares the playbook's process group, as a shell and AWX do; returns the last that was
        said of a member.
        """
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        return self.last_progress_line

    @property
    def has_live_processes(self) -> bool:
        """Is there anything left of it?"""
        return bool(list_marked_pids(self._env_marker))

    def wait_for_exit(self, seconds: float = 240) -> int:
        """Its exit code, waited for."""
        try:
            code = self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            raise AssertionError(f"{self.kill()}: no end within {seconds:.0f} s\n{self.output}") from None
        self._reader.join()
        return code


def start_upgrade(
    cluster: Cluster, version: str = "", playbook: str = "upgrade", **variables: t.Any
) -> PlaybookProcess:
    """Begin, and return at once."""
    return PlaybookProcess(cluster, playbook, _build_variables(version, variables))


def wait_for_pod_deletion(cluster: Cluster, run: PlaybookProcess, ordinal: int) -> None:
    """Wait until this member has been let go."""
    before = read_pod_uid(cluster, ordinal)
    run.wait_until(lambda: read_pod_uid(cluster, ordinal) != before, f"member {ordinal} let go")


def wait_for_leader_among(cluster: Cluster, *among: int) -> int:
    """Who of these leads."""
    found: list[int] = []

    def asked() -> bool:
        for ordinal in among:
            with contextlib.suppress(OSError, ValueError):
                found.extend(
                    [ordinal]
                    if any(
                        group["state"] == "Leader" for group in cluster.read_raft_metrics(ordinal).values()
                    )
                    else []
                )
        return bool(found)

    wait_for_condition(asked, f"a leader among {among}", 30)
    return found[0]
