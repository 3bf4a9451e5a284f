# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a user with sudo does in the virtual machine, and what must come of it."""

import json
import re
import shlex
from collections.abc import Callable, Mapping

from testbed.settings import BRIDGE_NAME
from tools.support.progress import ToolError
from tools.vm import guest

_INSIDE = "$SUDO python3 -m tools.environment run"
_VARIABLES = {
    "pc_image": "robustmq/placement-center:0.3.0",
    "pc_resources": {"requests": {"cpu": "100m", "memory": "128Mi"}},  # the guest has one CPU
    "pc_probes": {"preset": "tuned", "readiness": {"initialDelaySeconds": 5}},
    "pc_storage_size": "1Gi",
}
_STATE_COMMAND = (
    "sysctl -a 2>&1; iptables -S; nft --stateless list ruleset 2>&1; ip -brief link; ip route; losetup;"
    " cat /sys/fs/cgroup/cgroup.subtree_control; find /sys/fs/cgroup /var/lib -maxdepth 1 -name '*testbed'"
)
_STATE_BEFORE = "/var/tmp/state-before"
# These sysctls are counters, or the kernel adjusts them itself.
_VOLATILE = re.compile(
    r"fs\.(aio-nr|dentry-state|file-nr|inode-|quota\.)|kernel\.(ns_last_pid|perf_event_|pty\.nr|random\.)"
    r"|net\.netfilter\.nf_conntrack_count"
)


def _expect_success(script: str, *expected: str) -> None:
    exit_code, output = guest.run(script)
    if exit_code or not all(text in output for text in expected):
        raise ToolError(f"`{script}` ended with exit code {exit_code}. Expected: 0, and {list(expected)}.")


def _expect_problems(script: str, *expected: str) -> None:
    exit_code, output = guest.run(script)
    if not exit_code or "Traceback" in output or not all(text in output for text in expected):
        raise ToolError(f"`{script}` did not fail with a clear message that contains {list(expected)}.")


def list_changes(before: str, after: str) -> list[str]:
    """Return the lines that differ between two states. A newly loaded module's sysctls are no change."""
    old, new = ({line for line in text.splitlines() if not _VOLATILE.match(line)} for text in (before, after))
    added = [line for line in sorted(new - old) if " = " not in line]
    return [*(f"no longer: {line}" for line in sorted(old - new)), *(f"new: {line}" for line in added)]


def _expect_unchanged_machine() -> None:
    if changes := list_changes(guest.run_as_root(f"cat {_STATE_BEFORE}"), guest.run_as_root(_STATE_COMMAND)):
        raise ToolError("The machine has changed:\n" + "\n".join(changes))


def check_machine() -> None:
    """Check that the guest has systemd, cgroup v2 and Docker's firewall, and record its state."""
    _expect_success(
        "uname -rv; ps -o comm= 1; stat -fc %T /sys/fs/cgroup; cat /sys/fs/cgroup/cgroup.subtree_control;"
        " systemctl is-active docker; sudo iptables -S FORWARD",
        "systemd",
        "cgroup2fs",
        "-P FORWARD DROP",
    )
    guest.run_as_root(f"({_STATE_COMMAND}) >{_STATE_BEFORE}")


def check_bad_input() -> None:
    """Check that each unsuitable machine gets its message, and is not changed."""
    _expect_problems("make demo", "needs root")
    _expect_problems("$SUDO setarch i686 make demo", "x86-64")
    guest.run_as_root(
        "mkdir -p /run/full; mount -t tmpfs -o size=4k full /run/full; echo >/run/full/file;"
        " cp /bin/sleep /var/tmp/k3s-server; systemd-run --collect --unit=k3s /var/tmp/k3s-server infinity"
    )
    try:
        _expect_problems("sudo XDG_CACHE_HOME=/run/full make test", "k3s-server", "0.0 GB are free")
    finally:
        guest.run_as_root("systemctl stop k3s; umount /run/full")
    _expect_unchanged_machine()


def start_cluster() -> None:
    """Start the cluster, and check that a second `make up` accepts and keeps it."""
    _expect_success("$SUDO make up")
    exit_code, output = guest.run("$SUDO make up")
    if exit_code or "recreating" in output:
        raise ToolError("The second `make up` did not keep the cluster.")
    _expect_success(f"test $(sudo iptables -S FORWARD | grep -c {BRIDGE_NAME}) = 1")


def _run_playbook(name: str, variables: Mapping[str, object]) -> None:
    extra = shlex.quote(json.dumps(variables))
    _expect_success(f"{_INSIDE} ansible-playbook robustmq.placement_center.{name} -e {extra}")


def check_service() -> None:
    """Check that a member's pod reaches the members through a Service, which Docker's policy would drop."""
    kubectl = f"{_INSIDE} kubectl -n robustmq"
    _expect_success(
        f"{kubectl} expose pod placement-center-1 --name=probe --port=1227;"
        f" address=$({kubectl} get service probe -o jsonpath={{.spec.clusterIP}});"
        " sudo nsenter --net --target $(pgrep -of ^/robustmq/libs/placement-center)"
        " curl -sSf --max-time 20 --retry 5 --retry-all-errors http://$address:1227/health/ready;"
        f" {kubectl} delete service probe",
        "raft_ok",
    )


def remove_cluster() -> None:
    """Remove the cluster, and check that the machine is as it was."""
    _expect_success("$SUDO make down")
    _expect_unchanged_machine()


STEPS: dict[str, Callable[[], None]] = {
    "machine": check_machine,
    "bad-input": check_bad_input,
    "up": start_cluster,
    "deploy": lambda: _run_playbook("deploy", _VARIABLES),
    "status": lambda: _run_playbook("status", {}),
    "service": check_service,
    "down": remove_cluster,
}
