# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three members of a real server: its playbooks with its profile, its own answers, and a client that knows
nothing of the collection.
"""

from __future__ import annotations

import itertools
import typing as t
from dataclasses import dataclass

from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.client_writer import FAST_PAUSE_SECONDS, Writer
from tests.integration.support.members.raw_grpc import (
    SERVICE,
    V0_1_KV_SERVICE,
    list_values,
    read_metrics,
    read_v0_1_metrics,
)
from tests.integration.support.playbooks.call_health import probe_health
from tests.integration.support.playbooks.health_cases import (
    accepts_writes,
    poll_until_healthy,
    read_member_ip,
)
from tests.integration.support.playbooks.upgrade_runs import PlaybookProcess

from .servers import Server

# Quick probes and small claims, so that a story is short; all else is the profile's own.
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
    """A cluster of the server that ``make real`` was given."""

    server: Server = NO_SERVER

    @classmethod
    def for_server(cls, server: Server, namespace: str) -> RealCluster:
        """A namespace that need not exist yet."""
        service = V0_1_KV_SERVICE if server.profile == "v0_1" else SERVICE
        return cls(namespace, profile=server.profile, ordinals=(1, 2, 3), service=service, server=server)

    def play(self, playbook: str, *flags: str, quick: bool = True, **variables: t.Any) -> PlaybookResult:
        """A playbook with the server's profile; ``deploy`` with its image too."""
        image = {"pc_image": self.server.image} if playbook == "deploy" else {}
        given = {"pc_profile": self.profile, **(QUICK_VARIABLES if quick else {}), **image, **variables}
        return super().play(playbook, *flags, quick=False, **given)

    def play_successfully(self, playbook: str, *flags: str, **variables: t.Any) -> PlaybookResult:
        """A playbook that must succeed."""
        run = self.play(playbook, *flags, **variables)
        assert run.exit_code == 0, run.output
        return run

    def start_playbook(self, playbook: str, **variables: t.Any) -> PlaybookProcess:
        """Begin one, and return at once."""
        return PlaybookProcess(self, playbook, {"pc_profile": self.profile, **STEP_TIMEOUTS, **variables})

    def run_module(self, name: str, *flags: str, **options: t.Any) -> Object:
        """One module's result, with the server's profile."""
        return super().run_module(name, *flags, **{"profile": self.profile, **options})

    def read_raft_metrics(self, ordinal: int) -> Object:
        """A member's own raft metrics by group."""
        address = read_member_ip(self, ordinal)
        return read_v0_1_metrics(address) if self.profile == "v0_1" else read_metrics(address)

    def probe_health(self, **options: t.Any) -> Object:
        """What ``pc_health`` says now."""
        return probe_health(
            self.namespace,
            **{"profile": self.profile, "request_timeout": 2, "min_free_percent": 0, **options},
        )

    def wait_until_healthy(self, seconds: float = 150) -> Object:
        """The first healthy answer; a follower that came back under another address may be cut off for two
        minutes.
        """
        return poll_until_healthy(self, seconds, request_timeout=2, min_free_percent=0)

    def wait_for_leaders(self) -> dict[str, int]:
        """Group -> the ordinal that leads it; waited for."""
        found = wait_until(
            self.probe_health,
            lambda said: said["groups"] and all(g["leader"] is not None for g in said["groups"]),
            60,
        )
        return {g["name"]: g["leader"] for g in found["groups"]}

    def read_voters(self, ordinal: int) -> dict[str, list[int]]:
        """Group -> the voters that a member knows, by raft id."""
        found = {}
        for group, said in self.read_raft_metrics(ordinal).items():
            configs = said["membership_config"]["membership"]["configs"]
            found[group] = sorted({i for config in configs for i in config})
        return found

    def read_applied_indexes(self, ordinal: int) -> dict[str, int]:
        """Group -> the newest entry that a member has applied."""
        return {
            group: (said["last_applied"] or {}).get("index", 0)
            for group, said in self.read_raft_metrics(ordinal).items()
        }

    def list_values(self, ordinal: int, prefix: str = "w") -> list[str]:
        """What a member itself holds under the keys that begin so."""
        return list_values(read_member_ip(self, ordinal), prefix, service=self.service)

    def write_key(self, key: str, value: str = "x", seconds: float = 60) -> None:
        """One acknowledged write, through whoever takes it."""
        wait_until(lambda: accepts_writes(self, key, value), seconds=seconds, message=f"nobody takes {key}")

    def list_member_pods(self) -> list[Object]:
        """The members' pods, by ordinal."""
        return [self.get("pod", f"{NAME}-{o}") for o in self.ordinals]


class RealWriter(Writer):
    """The writer; what was acknowledged is read back from each member's own store at once."""

    cluster: RealCluster
    _first_numbers = itertools.count(1, 1_000_000)

    def __init__(self, cluster: RealCluster) -> None:
        super().__init__(cluster, FAST_PAUSE_SECONDS)
        self.first_number = next(self._first_numbers)  # what a writer before it has written would hide a loss

    def count_lost_by_member(self, seconds: float = 60) -> dict[int, int]:
        """Ordinal -> how many acknowledged numbers it does not have; followers are given a moment. Empty is
        what it must be.
        """
        lacks: dict[int, int] = {}

        def count() -> dict[int, int]:
            lacks.clear()
            wanted = {str(number) for number in self.acknowledged}
            for ordinal in self.cluster.ordinals:
                if left := len(wanted - set(self.cluster.list_values(ordinal))):
                    lacks[ordinal] = left
            return lacks

        assert self.acknowledged, "the writer got nothing acknowledged"
        try:
            wait_until(count, lambda found: not found, seconds, pause=0.5)
        except AssertionError:
            for ordinal in lacks:  # which they are tells when it was away
                left = sorted(
                    {str(n) for n in self.acknowledged} - set(self.cluster.list_values(ordinal)), key=int
                )
                print(
                    f"member {ordinal} lacks {len(left)} of {len(self.acknowledged)}: {left[:1]} to"
                    f" {left[-1:]}",
                    flush=True,
                )
            return lacks
        return {}
