# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the ``upgrade`` playbook as a user does, and watch or kill a playbook while it runs."""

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
from collections.abc import Callable

from tests.integration.support import eventually
from tests.integration.support.cluster import COLLECTION, NAME, Cluster, Object, PlaybookResult
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.playbooks import playbook_runs

IMAGE_PREFIX = "robustmq/placement-center:"
STEP_TIMEOUTS: Object = {"pc_stable_seconds": 1, "pc_wait_patience": 5, "pc_step_timeout": 90}


# Playbook runs that block until they finish


def deploy_cluster(cluster: Cluster, **variables: t.Any) -> None:
    """Run the ``deploy`` playbook, which must succeed. The default is three members of version 0.3.0."""
    cluster.play_successfully("deploy", **variables)


def run_upgrade(cluster: Cluster, version: str = "", *flags: str, **variables: t.Any) -> PlaybookResult:
    """Run the ``upgrade`` playbook with short timeouts and with the members in ordinal order."""
    return cluster.play("upgrade", *flags, quick=False, **_build_variables(version, variables))


def run_rollback(cluster: Cluster, **variables: t.Any) -> PlaybookResult:
    """Run the ``rollback`` playbook with short timeouts and with the members in ordinal order."""
    return cluster.play("rollback", quick=False, **_build_variables("", variables))


def _build_variables(version: str, variables: Object) -> Object:
    """Return the playbook variables. The order is fixed, because the automatic choice depends on load."""
    return {
        **STEP_TIMEOUTS,
        "pc_order": "ordinal",
        **variables,
        **({"pc_image": IMAGE_PREFIX + version} if version else {}),
    }


# The state of the cluster


def read_member_versions(cluster: Cluster) -> list[str]:
    """Return the version that each member's pod runs, in ordinal order; "" for a member without a pod."""
    versions = {}
    for pod in cluster.get("pods")["items"]:
        # The first container may be a sidecar.
        images = {container["name"]: container["image"] for container in pod["spec"]["containers"]}
        image = images.get(NAME) or next(iter(images.values()))
        versions[pod["metadata"]["name"]] = image.removeprefix(IMAGE_PREFIX)
    return [versions.get(f"{NAME}-{ordinal}", "") for ordinal in cluster.ordinals]


def read_annotation(cluster: Cluster, name: str) -> str:
    """Return one of the collection's annotations on the StatefulSet, or "" if it is not set."""
    annotations = cluster.get("statefulset", NAME)["metadata"].get("annotations", {})
    return str(annotations.get(f"placement-center.robustmq.io/{name}", ""))


def read_partition(cluster: Cluster) -> int | None:
    """Return the StatefulSet's partition, or None if its update strategy is not RollingUpdate."""
    strategy = cluster.get("statefulset", NAME)["spec"]["updateStrategy"]
    return (
        strategy.get("rollingUpdate", {}).get("partition", 0) if strategy["type"] == "RollingUpdate" else None
    )


def list_unready_members(cluster: Cluster) -> list[str]:
    """Return the names of the member pods that are missing, terminating or not Ready."""
    pods = {pod["metadata"]["name"]: pod for pod in cluster.get("pods")["items"]}
    return [
        name
        for name in (f"{NAME}-{ordinal}" for ordinal in cluster.ordinals)
        if not _is_ready(pods.get(name, {}))
    ]


def is_ready_on_version(cluster: Cluster, ordinal: int, version: str) -> bool:
    """Return whether a member's pod is Ready and runs this version."""
    pod = cluster.find("pod", f"{NAME}-{ordinal}")
    return _is_ready(pod) and pod["spec"]["containers"][0]["image"] == IMAGE_PREFIX + version


def _is_ready(pod: Object) -> bool:
    conditions = {
        condition["type"]: condition["status"] for condition in pod.get("status", {}).get("conditions", [])
    }
    if conditions.get("Ready") != "True" or "deletionTimestamp" in pod["metadata"]:
        return False
    planned = pod["metadata"].get("annotations", {}).get("placement-center.robustmq.io/planned-restart", "")
    return not any(each["containerID"] in planned for each in pod["status"]["containerStatuses"])


def read_pod_uid(cluster: Cluster, ordinal: int) -> str:
    """Return the UID of a member's pod, or "" if the pod is missing or terminating."""
    meta = cluster.find("pod", f"{NAME}-{ordinal}").get("metadata", {})
    return "" if "deletionTimestamp" in meta else str(meta.get("uid", ""))


def identify_server(cluster: Cluster, ordinal: int) -> tuple[str, str]:
    """Return a value that changes when a playbook restarts the member, with or without its pod."""
    labels = cluster.find("pod", f"{NAME}-{ordinal}").get("metadata", {}).get("labels", {})
    return read_pod_uid(cluster, ordinal), labels.get("controller-revision-hash", "")


def wait_for_condition(condition: Callable[[], t.Any], description: str, seconds: float = 120) -> None:
    """Wait until the condition is true. On a timeout, fail with the description."""
    eventually.wait_until(condition, seconds=seconds, message=f"timed out waiting for: {description}")


def wait_for_writes(writer: Writer) -> None:
    """Wait until more than five further writes are acknowledged."""
    before = len(writer.acknowledged)
    wait_for_condition(lambda: len(writer.acknowledged) > before + 5, "writes are acknowledged", 30)


# Playbook runs in the background

MARKER_VARIABLE = "PC_TEST_RUN"  # set in the environment of every process of a background run


def _list_pids() -> list[int]:
    return [int(folder.name) for folder in pathlib.Path("/proc").glob("[0-9]*")]


def _read_environment(pid: int) -> bytes:
    with contextlib.suppress(OSError):
        return pathlib.Path(f"/proc/{pid}/environ").read_bytes()
    return b""


def list_marked_pids(marker: str) -> list[int]:
    """Return the PIDs of all processes that have this marker in their environment."""
    return [pid for pid in _list_pids() if marker.encode() in _read_environment(pid)]


def kill_marked_processes(marker: str, reap: Callable[[], t.Any]) -> None:
    """Kill all processes with this marker in their environment, as if their machine had crashed.

    Killing the playbook's process group is not enough, because Ansible runs each task's worker, and so the
    module, in a session of its own.

    :param reap: collects a child process that has exited, so that it is not found again.
    """
    while pids := list_marked_pids(marker):
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
        reap()


class PlaybookProcess:
    """A playbook that runs in the background. A test can read its output live and kill all its processes."""

    def __init__(self, cluster: Cluster, playbook: str, variables: Object) -> None:
        extra_vars = {"pc_namespace": cluster.namespace, **variables}
        command = ["ansible-playbook", f"{COLLECTION}.{playbook}", "-e", json.dumps(extra_vars)]
        self._env_marker = f"{MARKER_VARIABLE}={uuid.uuid4()}"
        env = playbook_runs.make_environment({**cluster.env, **dict([self._env_marker.split("=")])})
        self.process = subprocess.Popen(
            command,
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
        """The playbook's console output so far."""
        return "\n".join(self.lines)

    @property
    def last_progress_line(self) -> str:
        """The latest progress line about a member, or "" if there is none yet."""
        return next(
            (line.strip() for line in reversed(self.lines) if f"{NAME}-" in line and " -> " in line), ""
        )

    def wait_until(self, condition: Callable[[], t.Any], description: str, seconds: float = 120) -> None:
        """Wait until the condition is true. Fail if the playbook ends first or the timeout expires."""
        deadline = time.monotonic() + seconds

        def is_met() -> bool:
            has_ended = self.process.poll() is not None
            if condition():
                return True
            assert not has_ended, (
                f"the playbook ended while the test was waiting for: {description}\n{self.output}"
            )
            assert time.monotonic() < deadline, f"timed out waiting for: {description}\n{self.output}"
            return False

        eventually.wait_until(is_met, seconds=math.inf, pause=0.05)

    def wait_for_output(self, text: str) -> None:
        """Wait until the playbook has printed this text."""
        self.wait_until(lambda: text in self.output, text, 300)

    def has_member_line(self, ordinal: int, *fragments: str) -> bool:
        """Return whether any output line about this member contains one of the fragments."""
        return any(
            f"{NAME}-{ordinal} " in line and any(fragment in line for fragment in fragments)
            for line in list(self.lines)
        )

    def kill(self) -> str:
        """Kill the playbook and every process that it started. Return the last progress line."""
        kill_marked_processes(self._env_marker, self.process.poll)
        self.process.wait()
        self._reader.join()
        return self.last_progress_line

    def kill_group(self) -> str:
        """Kill only the playbook's process group, as a shell or AWX does. Return the last progress line."""
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        return self.last_progress_line

    @property
    def has_live_processes(self) -> bool:
        """Whether any process that the playbook started is still running."""
        return bool(list_marked_pids(self._env_marker))

    def wait_for_exit(self, seconds: float = 240) -> int:
        """Wait until the playbook ends, and return its exit code. Kill it and fail on a timeout."""
        try:
            code = self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            raise AssertionError(
                f"{self.kill()}: the playbook did not end within {seconds:.0f} s\n{self.output}"
            ) from None
        self._reader.join()
        return code


def start_upgrade(
    cluster: Cluster, version: str = "", playbook: str = "upgrade", **variables: t.Any
) -> PlaybookProcess:
    """Start the ``upgrade`` playbook, or another playbook with the same variables, in the background."""
    return PlaybookProcess(cluster, playbook, _build_variables(version, variables))


def wait_for_restart(cluster: Cluster, run: PlaybookProcess, ordinal: int) -> None:
    """Wait until the playbook has deleted this member's current pod, or has changed its image."""
    before = identify_server(cluster, ordinal)
    run.wait_until(lambda: identify_server(cluster, ordinal) != before, f"member {ordinal} restarts")


def wait_for_leader_among(cluster: Cluster, *candidates: int) -> int:
    """Wait until one of these members leads a raft group, and return its ordinal."""
    leaders: list[int] = []

    def find_leaders() -> bool:
        for ordinal in candidates:
            with contextlib.suppress(OSError, ValueError):
                leaders.extend(
                    [ordinal]
                    if any(
                        group["state"] == "Leader" for group in cluster.read_raft_metrics(ordinal).values()
                    )
                    else []
                )
        return bool(leaders)

    wait_for_condition(find_leaders, f"a leader among {candidates}", 30)
    return leaders[0]
