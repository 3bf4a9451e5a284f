# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Upgrades a test cluster and rolls it back, and checks its data after each step.

No agent runs here, so a failure is the server's own.
"""

from __future__ import annotations

from ...cluster.broker.broker_names import BROKER_ID
from ...cluster.image_facts import ROLLBACK, TOGETHER, UPGRADE
from . import samples
from .samples import Sample
from .servers import MEMBER_IDS, CheckFailed, ServerExited, Servers, TrialBlocked, choose_other_name

# The third member keeps the old image, and so follows a new leader.
LEADER, FOLLOWER = MEMBER_IDS[:2]


class DataTest:
    """The test of one change of image. Each attempt needs a new test cluster."""

    def __init__(self, old_image: str, new_image: str) -> None:
        """Prepare the test. Both images are named by their digests."""
        self._old, self._new = old_image, new_image
        self._step = ""  # the latest one, for the text of a failure
        self.certain: dict[str, str] = {}  # the failures that a slow node cannot have caused

    def find_failures(self, servers: Servers) -> dict[str, str]:
        """Return what went wrong, by check. All servers change at once if they cannot run together."""
        try:
            for node_id in (*MEMBER_IDS, BROKER_ID):
                servers.add(node_id, self._old)
                servers.wait_until_started(node_id)
            first = samples.store(servers)
            samples.check_records(servers, first)
        except CheckFailed as error:
            raise TrialBlocked(f"With the running image, {error}") from error

        failures, latest = {key: text for key, text in self.certain.items() if key == TOGETHER}, first
        try:
            if not failures:
                latest = self._upgrade_one_by_one(servers, first)
        except CheckFailed as error:
            failures[TOGETHER] = self._describe(TOGETHER, error)
        check = UPGRADE
        try:
            if failures:
                latest = self._upgrade_all_at_once(servers, first)
            check, self._step = ROLLBACK, "the return to the earlier image"
            if failures:
                servers.restart_all_twice(self._old)
            else:
                servers.restart(self._old, FOLLOWER, LEADER, BROKER_ID)
            for sample in (first, latest):
                samples.check_records(servers, sample)
            samples.check_messages(servers, latest)
        except CheckFailed as error:
            failures[check] = self._describe(check, error)
        return failures

    def _describe(self, check: str, error: CheckFailed) -> str:
        text = f"after {self._step}, {error}"
        # A failed offline upgrade is repeated, because the attempt at a rolling update may have caused it.
        if isinstance(error, ServerExited) and check != UPGRADE:
            self.certain[check] = text
        return text

    def _upgrade_one_by_one(self, servers: Servers, first: Sample) -> Sample:
        with servers.forbidding_exits():
            for node_id, role in (
                (FOLLOWER, "a follower"),
                (LEADER, "the leader"),
                (BROKER_ID, "the broker"),
            ):
                self._step = f"the upgrade of {role}"
                servers.restart(self._new, node_id)
                if node_id == BROKER_ID:
                    samples.check_messages(servers, first)
                else:
                    samples.check_records(servers, first)
                latest = samples.store(servers)
                samples.check_records(servers, latest)
        return latest

    def _upgrade_all_at_once(self, servers: Servers, first: Sample) -> Sample:
        self._step = "the upgrade of all servers at once"
        servers.restart_all_twice(choose_other_name(self._new))
        samples.check_records(servers, first)
        samples.check_messages(servers, first)
        latest = samples.store(servers)
        samples.check_records(servers, latest)
        return latest
