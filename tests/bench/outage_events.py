# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The events of ``make bench-outages``, and the node setting that it can change."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Iterable, Iterator, Mapping

from testbed import topology
from testbed.processes import run_command
from testbed.progress import CommandError
from tests.integration.support.members import faults, unplanned
from tests.real.support.members import RealCluster

ALL_NODES = ("-l", "kubernetes.io/hostname")
ICMP_RATEMASK = "/proc/sys/net/ipv4/icmp_ratemask"


FAULTS: dict[str, Callable[[RealCluster, int], contextlib.AbstractContextManager[None]]] = {
    "killed": unplanned.keep_members_dead,
    "frozen": faults.suspend_members,
    "cut-off": faults.isolate_members,
}
# The leader's faults are last, because they can leave the raft groups with different leaders.
MAX_GAP_SECONDS_BY_EVENT = {
    "nothing": 2,  # shows what the workload alone causes
    "upgrade": 2,
    **{f"follower-{fault}": 2 for fault in FAULTS},
    **{f"leader-{fault}": 6 for fault in FAULTS},
}


def choose_member(role: str, leaders: Mapping[str, int], ordinals: Iterable[int]) -> int:
    """Return the leader of ``metadata_0``, or as the follower another member that leads the fewest groups."""
    if role == "leader":
        return leaders["metadata_0"]
    others = sorted(set(ordinals) - {leaders["metadata_0"]}, reverse=True)
    return min(others, key=list(leaders.values()).count)


def run_event(cluster: RealCluster, event: str, fault_seconds: float) -> str:
    """Run an upgrade, or cause a fault and end it. Return a description of what was changed."""
    if event == "nothing":
        time.sleep(fault_seconds)
        return "no change"
    if event == "upgrade":
        current = cluster.list_member_pods()[0]["spec"]["containers"][0]["image"]
        image = cluster.server.image if current.startswith(cluster.server.next) else cluster.server.next
        run = cluster.play_successfully("upgrade", quick=False, pc_image=image, pc_allow_downgrade=True)
        if not run.changed:
            raise CommandError(f"The upgrade to {image} changed nothing.")
        return f"to {image}"
    role, _dash, fault = event.partition("-")
    leaders = cluster.wait_for_leaders()
    ordinal = choose_member(role, leaders, cluster.ordinals)
    with FAULTS[fault](cluster, ordinal):
        time.sleep(fault_seconds)
    groups = [group for group, leader in leaders.items() if leader == ordinal]
    return f"member {ordinal}, which led {', '.join(groups) or 'no group'}"


@contextlib.contextmanager
def disable_icmp_rate_limit() -> Iterator[None]:
    """Set ``net.ipv4.icmp_ratemask=0`` in the nodes' network namespaces until the block ends.

    :raises CommandError: the testbed has one node, which uses the host's network namespace.
    """
    nodes = topology.list_current_nodes()
    if topology.HOST_NODE in nodes:
        raise CommandError("Cannot set icmp_ratemask on the host. Run `python3 -m testbed up --nodes 4`.")
    with contextlib.ExitStack() as stack:
        for node in nodes:
            write = node.wrap_command(["tee", ICMP_RATEMASK])
            stack.callback(
                run_command, write, run_command(node.wrap_command(["cat", ICMP_RATEMASK])).encode()
            )
            run_command(write, b"0")
        yield
