# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The outage benchmark picks the right member, replaces a damaged cluster and leaves the host alone."""

import typing as t
from unittest import mock

import pytest

from testbed import topology
from testbed.progress import CommandError
from tests.bench import outage_events, outages
from tests.real.support.sensor_log import SensorLog


@pytest.mark.parametrize(
    "role, data_leader, expected", [("leader", 3, 1), ("follower", 1, 3), ("follower", 3, 2)]
)
def test_outage_benchmark_picks_the_metadata_leader_or_as_follower_the_member_that_leads_fewest_groups(
    role: str, data_leader: int, expected: int
) -> None:
    assert outage_events.choose_member(role, {"metadata_0": 1, "data_0": data_leader}, (1, 2, 3)) == expected


def test_outage_benchmark_fails_instead_of_changing_the_icmp_rate_limit_of_the_host(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(topology, "list_current_nodes", lambda: [topology.HOST_NODE])
    monkeypatch.setattr(outage_events, "run_command", run_command := mock.Mock())
    with pytest.raises(CommandError), outage_events.disable_icmp_rate_limit():
        pass
    run_command.assert_not_called()


@pytest.mark.parametrize(
    "fault, exit_code, clusters",
    [("duplicates", 0, 1), ("missing", 1, 1), ("refused", 1, 1), ("unanswered", 1, 1), ("wrong_topic", 1, 2)],
)
def test_outage_benchmark_fails_on_any_failed_message_and_redeploys_only_after_misrouting(
    monkeypatch: pytest.MonkeyPatch, fault: t.Any, exit_code: int, clusters: int
) -> None:
    fakes = mock.MagicMock()
    for name in (
        "RealCluster",
        "ManagedBroker",
        "Sensors",
        "OutageWatch",
        "report_devices",
        "deploy",
        "dns_cache",
        "kubectl",
        "outage_events",
    ):
        monkeypatch.setattr(outages, name, getattr(fakes, name))
    monkeypatch.setattr(outages, "SETTLE_SECONDS", 0)
    monkeypatch.delenv("SERVER", raising=False)
    clean = SensorLog(["a"]).summarize(1, 2, 2)
    rounds = [clean._replace(**{fault: 1}), clean]
    fakes.Sensors.return_value.__enter__.return_value.measure.side_effect = rounds

    assert outages.main(["--parts", "leader-frozen"]) == exit_code
    assert fakes.RealCluster.for_server.return_value.save_diagnostics.call_count == clusters
