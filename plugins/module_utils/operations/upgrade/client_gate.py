# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the client probe during a rolling update, and reports whether the next member may restart."""

from __future__ import annotations

import time
import typing as t

from ...base.hint_steps import strip_backticks
from ...base.reasons import get_rule
from ...base.run_guard import sleep
from ...cluster.model import Health, Observation, Reason
from ...cluster.names import CLIENTS_FLOWED_ANNOTATION
from ...cluster.volumes.shard_loss import rank_members_for_listing_shards
from ...engine.clients.broker_lookup import BrokerLookup
from ...engine.clients.model import NoBrokerRegistered
from ...engine.clients.probe import ClientProbe
from ...engine.context import ModuleContext
from ...server.shards import has_message_storage
from . import client_rules
from .client_rules import NO_CLIENT_WAIT, ClientCheck
from .decide import UpgradeOptions, has_member_to_restart

# After a rollback's last member, a stall is measured for this long: two of the broker's request timeouts.
FINAL_MEASUREMENT_SECONDS = 65.0
POLL_SECONDS = 0.2


class ClientGate:
    """The client probe of one run. The probe starts only if the run has a member to restart."""

    def __init__(self, ctx: ModuleContext, restart_annotation: str, has_write_probe: bool) -> None:
        self._ctx = ctx
        self._restart_annotation = restart_annotation
        self.warnings: list[Reason] = []
        # The annotation value that makes later runs of this update wait for clients; empty if they must not.
        self.flow_marker = ""
        self._probe: ClientProbe | None = None
        self._skip_reason = (
            "" if has_write_probe else "Test writes and MQTT test messages are turned off (pc_write_probe)."
        )
        self._has_flowed = False
        self._started_at = 0.0
        self._measured_since: float | None = None
        self._restarted_at: float | None = None
        self._disturbed_at = 0.0  # only a message that was sent after this time shows a recovery

    def check(self, observation: Observation, health: Health, options: UpgradeOptions) -> ClientCheck:
        """Start the probe when it is due, and return what the update must wait for."""
        sts, profile = observation.sts, self._ctx.profile
        if sts is None or not options.probes_clients or not has_message_storage(profile):
            return NO_CLIENT_WAIT
        marker = client_rules.build_flow_marker(sts.template_hash, self._restart_annotation)
        if sts.annotations.get(CLIENTS_FLOWED_ANNOTATION) == marker and not options.is_rollback:
            self.flow_marker = marker
        is_due = self.flow_marker or (health.healthy and has_member_to_restart(observation, options))
        if self._skip_reason or not (self._probe or is_due):
            return NO_CLIENT_WAIT

        probe = self._probe or self._start_probe(observation, options)
        probe.lookup.member_pods = self._list_member_pods(observation) or probe.lookup.member_pods
        if not health.healthy:
            self._disturbed_at = time.monotonic()
            return NO_CLIENT_WAIT  # the health checks allow only a repair now

        status = probe.get_status(self._disturbed_at)
        if not status.problem and not self._has_flowed:
            self._record_first_flow(probe)
            self.flow_marker = "" if options.is_rollback else marker
        rollback_seconds = time.monotonic() - self._started_at if options.is_rollback else None
        check = client_rules.check_clients(status, self._has_flowed, bool(self.flow_marker), rollback_seconds)
        if check is None:
            probe.stop()
            self._probe, self._skip_reason = None, status.problem
            if not isinstance(status.failure, NoBrokerRegistered):
                hint = strip_backticks(get_rule("clients_not_measured").hint)
                self._warn_not_measured(
                    f"The effect on MQTT clients is not measured. {status.problem} {hint}"
                )
        return check or NO_CLIENT_WAIT

    def record_restart(self) -> None:
        """Start the measurement of one member's restart."""
        self._restarted_at = self._disturbed_at = time.monotonic()

    def measure_restart(self) -> tuple[int | None, int | None]:
        """Return the publish gap and delivery delay of the latest restart in ms; None if not measured."""
        since = self._restarted_at
        if not self._probe or since is None or self._measured_since is None or since < self._measured_since:
            return None, None
        figures = self._probe.measure(since)
        return figures["publish_gap_ms"], figures["delivery_delay_ms"]

    def measure_final_stall(self) -> None:
        """Wait a limited time for messages to flow, so that a rollback's figures include its last stall."""
        probe, ctx = self._probe, self._ctx
        if not probe or not self._has_flowed or not probe.get_status(self._disturbed_at).problem:
            return
        seconds = min(FINAL_MEASUREMENT_SECONDS, self._ctx.waiter.timeout_seconds)
        self._ctx.log(
            f"All members are rolled back. Checking that MQTT messages flow, for at most {seconds:.0f} s."
        )
        deadline = time.monotonic() + seconds
        while (status := probe.get_status(self._disturbed_at)).problem:
            if status.failure or time.monotonic() > deadline or ctx.progress.abandoned:
                message = f"MQTT messages do not flow after the rollback. {status.problem}"
                self._add_warning(Reason("clients_stalled", message))
                return
            sleep(POLL_SECONDS)

    def build_summary(self) -> dict[str, t.Any]:
        """Return the receipt's key ``clients``; empty if the profile has no client probe."""
        if not has_message_storage(self._ctx.profile):
            return {}
        problem = self._probe.get_status(self._disturbed_at).problem if self._probe else self._skip_reason
        if self._probe and self._measured_since is not None:
            return {"measured": True, "flowing": not problem, **self._probe.measure(self._measured_since)}
        reason = problem or "No MQTT test ran, because the cluster was unhealthy before each restart."
        return {"measured": False, "reason": reason}

    def _start_probe(self, observation: Observation, options: UpgradeOptions) -> ClientProbe:
        ctx = self._ctx
        pods = self._list_member_pods(observation)
        self._probe = ClientProbe(
            BrokerLookup(
                ctx.create_api_client(), ctx.namespace, ctx.name, ctx.profile, options.mqtt_secret, pods
            ),
            {member.id: member.ordinal for member in observation.members},
            lambda topic_count: client_rules.compute_publish_interval_seconds(
                topic_count, options.probe_writes_per_second
            ),
        )
        self._started_at = time.monotonic()
        if self.flow_marker:  # the previous run may have left clients stalled
            self._measured_since = self._started_at
        self._probe.start()
        self._ctx.lock.on_release(self._probe.stop)
        return self._probe

    def _list_member_pods(self, observation: Observation) -> list[str]:
        ranked = rank_members_for_listing_shards(observation, self._ctx.profile.kv_raft_group)
        return [member.pod.name for member in ranked if member.pod]

    def _record_first_flow(self, probe: ClientProbe) -> None:
        self._has_flowed = True
        if self._measured_since is None:
            self._measured_since = time.monotonic()
            if self._restarted_at is not None:
                self._warn_not_measured(
                    "The MQTT client delays that this run reports do not include the first restarts,"
                    " because measuring began only after the broken members were repaired."
                )
        figures = probe.measure(self._measured_since)
        self._ctx.log(f"MQTT messages flow through the broker in pod {figures['broker']}.")
        if probe.untested_ordinals:
            self._warn_not_measured(
                "MQTT delays are not measured for topics on member"
                f" {', '.join(map(str, probe.untested_ordinals))}, because no test topic is stored there."
                " The server places new topics on other nodes."
            )

    def _warn_not_measured(self, message: str) -> None:
        self._add_warning(Reason("clients_not_measured", message))

    def _add_warning(self, warning: Reason) -> None:
        self._ctx.log(f"warning: {warning.code}: {warning.message}")
        self.warnings.append(warning)
