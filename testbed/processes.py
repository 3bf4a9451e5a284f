# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Start and kill detached daemons. A daemon is identified by PID and start time, never by name."""

import json
import os
import signal
import subprocess
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from testbed import cgroups, paths
from testbed.progress import CommandError, wait_for
from testbed.settings import CGROUP

# Makes busy Go daemons collect garbage less often. They use about three times the memory and less CPU.
INFREQUENT_GC_ENV = {"GOGC": "300"}


@dataclass(frozen=True)
class Daemon:
    """A long-running process: its name, command, additional environment variables and cgroup."""

    name: str
    command: Sequence[str]
    env: Mapping[str, str] = field(default_factory=dict)
    cgroup: str = CGROUP

    @property
    def log_file(self) -> Path:
        """The file that receives the daemon's stdout and stderr."""
        return paths.LOGS_DIR / f"{self.name}.log"

    @property
    def pid_file(self) -> Path:
        """The JSON file that stores the daemon's PID and start time."""
        return paths.PID_FILES_DIR / f"{self.name}.json"


@dataclass(frozen=True)
class ProcessStat:
    """The fields of /proc/PID/stat that the testbed uses. Times are in clock ticks."""

    state: str
    cpu_ticks: int
    start_ticks: int
    rss_pages: int


def parse_stat(text: str) -> ProcessStat:
    """Parse /proc/PID/stat. The process name in parentheses may itself contain spaces and parentheses."""
    fields = text.rpartition(")")[2].split()
    return ProcessStat(fields[0], int(fields[11]) + int(fields[12]), int(fields[19]), int(fields[21]))


def read_stat(pid: int) -> ProcessStat | None:
    """Return the statistics of a process, or None if the process does not exist or is a zombie."""
    try:
        stat = parse_stat(Path(f"/proc/{pid}/stat").read_text())
    except (FileNotFoundError, ProcessLookupError):
        return None
    return None if stat.state in "ZX" else stat


def has_exited(pid: int) -> bool:
    """Return whether all threads of a process have ended.

    A process is a zombie as soon as its main thread ends, but its other threads keep its ports open.
    """
    try:
        return read_stat(pid) is None and len(list(Path(f"/proc/{pid}/task").iterdir())) <= 1
    except (FileNotFoundError, ProcessLookupError):
        return True


def find_running_pid(daemon: Daemon) -> int | None:
    """Return the daemon's PID, or None if the process that the testbed started is not running."""
    try:
        record = json.loads(daemon.pid_file.read_text())
    except (FileNotFoundError, json.JSONDecodeError):
        return None
    stat = read_stat(record["pid"])
    return record["pid"] if stat and stat.start_ticks == record["start_ticks"] else None


def start_daemon(daemon: Daemon) -> bool:
    """Start the daemon and return True. Return False if the daemon is already running."""
    if find_running_pid(daemon):
        return False
    enter_groups = "".join(
        f"echo $$ > {procs} && " for procs in cgroups.list_daemon_procs_files(daemon.cgroup)
    )
    with daemon.log_file.open("ab") as log:
        process = subprocess.Popen(
            ["/bin/sh", "-c", f'{enter_groups}exec "$@"', "sh", *daemon.command],
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            env={**os.environ, **daemon.env},
            cwd="/",
            start_new_session=True,
        )
    stat = read_stat(process.pid)
    if stat is None:
        raise CommandError(f"{daemon.name} exited immediately after it started. See {daemon.log_file}.")
    daemon.pid_file.write_text(json.dumps({"pid": process.pid, "start_ticks": stat.start_ticks}))
    return True


def kill_daemon(daemon: Daemon) -> None:
    """Kill the daemon if it is running, and wait until it exits."""
    if pid := find_running_pid(daemon):
        os.kill(pid, signal.SIGKILL)
        wait_for(f"{daemon.name} to exit", lambda: has_exited(pid), timeout_seconds=20)


def kill_all(cgroup: str = CGROUP) -> None:
    """Kill every process in a testbed cgroup, and repeat until the cgroup is empty."""

    def kill_remaining() -> bool:
        living = [pid for pid in cgroups.list_pids(cgroup) if read_stat(pid)]
        for pid in living:
            try:
                os.kill(pid, signal.SIGKILL)
            except ProcessLookupError:
                pass
        return not living

    cgroups.thaw()
    wait_for("the testbed's processes to exit", kill_remaining, timeout_seconds=20, poll_seconds=0.05)


def run_command(command: Sequence[str | Path], stdin: bytes | None = None) -> str:
    """Run a command and return its stdout.

    :raises CommandError: the command failed. The message includes the command's error output.
    """
    result = subprocess.run([str(word) for word in command], input=stdin, capture_output=True, check=False)
    if result.returncode:
        error_output = (result.stderr or result.stdout).decode(errors="replace").strip()
        raise CommandError(f"{' '.join(map(str, command[:4]))} failed: {error_output}")
    return result.stdout.decode()
