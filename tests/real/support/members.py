# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A three-member cluster of a real RobustMQ server, and a writer that checks it for lost writes."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import Writer
from tests.integration.support.members.raw_grpc import (
    SERVICE,
    V0_1_KV_SERVICE,
    list_values,
    read_metrics,
    read_v0_1_metrics,
)
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.health_cases import (
    poll_until_healthy,
    read_member_ip,
    try_to_write,
)
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess

from .servers import Server

# Fast probes and small PVCs keep the tests short. All other settings are the profile's defaults.
QUICK_VARIABLES: Object = {
    "pc_probes": {"preset": "basic", "readiness": {"initialDelaySeconds": 1, "periodSeconds": 1}},
    "pc_resources": {
        "requests": {"cpu": "20m", "memory": "64Mi"},
        "limits": {"cpu": "2000m", "memory": "1Gi"},
    },
    "pc_storage_size": "1Gi",
    "pc_stable_seconds": 1,
    "pc_step_timeout": 300,
}
STEP_TIMEOUTS: Object = {"pc_stable_seconds": 1, "pc_wait_patience": 5, "pc_step_timeout": 300}
NO_SERVER = Server("", "", "")


@dataclass
class RealCluster(Cluster):
    """A cluster of the server that was passed to ``make real``."""

    server: Server = NO_SERVER
    has_default_probes: bool = False  # their liveness probe would end a test's long freeze

    @classmethod
    def for_server(cls, server: Server, namespace: str) -> RealCluster:
        """Return a cluster of this server. The namespace does not have to exist yet."""
        service = V0_1_KV_SERVICE if server.profile == "v0_1" else SERVICE
        return cls(namespace, profile=server.profile, ordinals=(1, 2, 3), service=service, server=server)

    def play(self, playbook: str, *flags: str, quick: bool = True, **variables: t.Any) -> PlaybookResult:
        """Run a playbook with the server's profile. ``deploy`` also gets the server's image."""
        image = {"pc_image": self.server.image} if playbook == "deploy" else {}
        extra_vars = {"pc_profile": self.profile, **(QUICK_VARIABLES if quick else {}), **image, **variables}
        if self.has_default_probes and "pc_probes" not in variables:
            extra_vars.pop("pc_probes", None)
        return super().play(playbook, *flags, quick=False, **extra_vars)

    def start_playbook(self, playbook: str, **variables: t.Any) -> PlaybookProcess:
        """Start a playbook in the background, with the server's profile and short timeouts."""
        return PlaybookProcess(self, playbook, {"pc_profile": self.profile, **STEP_TIMEOUTS, **variables})

    def run_module(self, name: str, /, *flags: str, **options: t.Any) -> Object:
        """Run one module with the server's profile, and return its result."""
        return super().run_module(name, *flags, **{"profile": self.profile, **options})

    def read_raft_metrics(self, ordinal: int) -> Object:
        """Return a member's raft metrics by group."""
        address = read_member_ip(self, ordinal)
        return read_v0_1_metrics(address) if self.profile == "v0_1" else read_metrics(address)

    def probe_health(self, **options: t.Any) -> Object:
        """Run one health check in the test process, and return its result."""
        return probe_health(
            self.namespace,
            **{"profile": self.profile, "request_timeout": 2, "min_free_percent": 0, **options},
        )

    def wait_until_healthy(self, seconds: float = 150) -> Object:
        """Wait until a health check passes, and return its result.

        The default timeout is long, because a follower that restarts with a new IP address can be cut off
        from its leader for two minutes.
        """
        return poll_until_healthy(self, seconds, request_timeout=2, min_free_percent=0)

    def wait_for_leaders(self) -> dict[str, int]:
        """Wait until every raft group has a leader, and return the leader's ordinal by group."""
        health = wait_until(
            self.probe_health,
            lambda now: now.get("groups") and all(group["leader"] is not None for group in now["groups"]),
            60,
        )
        return {group["name"]: group["leader"] for group in health["groups"]}

    def read_voters(self, ordinal: int) -> dict[str, list[int]]:
        """Return the raft IDs of each group's voters, as this member reports them."""
        voters = {}
        for group, metrics in self.read_raft_metrics(ordinal).items():
            configs = metrics["membership_config"]["membership"]["configs"]
            voters[group] = sorted({raft_id for config in configs for raft_id in config})
        return voters

    def read_applied_indexes(self, ordinal: int) -> dict[str, int]:
        """Return a member's last applied log index by raft group."""
        return {
            group: (metrics["last_applied"] or {}).get("index", 0)
            for group, metrics in self.read_raft_metrics(ordinal).items()
        }

    def list_values(self, ordinal: int, prefix: str = "w") -> list[str]:
        """Return the values in a member's own store for all keys with the prefix."""
        return list_values(read_member_ip(self, ordinal), prefix, service=self.service)

    def write_key(self, key: str, value: str = "x", seconds: float = 60) -> None:
        """Write a key, and retry until a member acknowledges it."""
        wait_until(
            lambda: try_to_write(self, key, value), seconds=seconds, message=f"no member acknowledged {key}"
        )

    def list_member_pods(self) -> list[Object]:
        """Return the members' pods in ordinal order."""
        return [self.get("pod", f"{NAME}-{ordinal}") for ordinal in self.ordinals]


class RealWriter(Writer):
    """A Writer for a real server, whose writes can be checked in each member's own store."""

    cluster: RealCluster

    def count_lost_by_member(self, seconds: float = 60) -> dict[int, int]:
        """Return how many acknowledged writes each member is missing, by ordinal; empty if none is lost.

        :param seconds: how long followers may take to catch up.
        """
        lost: dict[int, int] = {}

        def count_lost() -> dict[int, int]:
            lost.clear()
            expected = {str(number) for number in self.acknowledged}
            for ordinal in self.cluster.ordinals:
                if missing := len(expected - set(self.cluster.list_values(ordinal))):
                    lost[ordinal] = missing
            return lost

        assert self.acknowledged, "no write was acknowledged"
        try:
            wait_until(count_lost, lambda counts: not counts, seconds, pause=0.5)
        except AssertionError:
            for ordinal in lost:  # the missing numbers show when the member was down
                missing = sorted(
                    {str(n) for n in self.acknowledged} - set(self.cluster.list_values(ordinal)), key=int
                )
                print(
                    f"member {ordinal} is missing {len(missing)} of {len(self.acknowledged)}:"
                    f" {missing[:1]} to {missing[-1:]}",
                    flush=True,
                )
            return lost
        return {}
