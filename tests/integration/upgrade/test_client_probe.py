# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client probe, with a user's own broker. ``make real`` runs these tests on the real server."""

from __future__ import annotations

import json
import os
import pathlib
import signal
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import shard_calls
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.shards import PROBE_TOPICS

from tests.integration.membership.support import REAL_SERVER, deploy_generation
from tests.integration.support.access.operator_account import Operator
from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult, kubectl
from tests.integration.support.members.member_processes import list_pod_pids
from tests.integration.support.playbooks import upgrade_runs
from tests.real.support.broker import POD, SUPERUSER, Broker
from tests.real.support.sensors import STORAGE_TIMEOUT_SECONDS, Sensors
from tests.real.support.servers import REFERENCE_SERVER

SERVER = REAL_SERVER or REFERENCE_SERVER
VARIABLES: Object = {"pc_profile": "v0_4", "pc_stable_seconds": 1, "pc_step_timeout": 180}
SHORT_TIMEOUT: Object = {"pc_step_timeout": 20}
# New shards go to the least loaded node, and member 1 starts with the seven system shards. So the other
# three nodes get seven topics each before member 1 gets its first.
SENSOR_COUNT = 25


def install_broker(cluster: Cluster, folder: pathlib.Path) -> Broker:
    return Broker.install(deploy_generation(cluster, "v0_4"), folder)


def play(cluster: Cluster, playbook: str, **variables: t.Any) -> PlaybookResult:
    return cluster.play(playbook, quick=False, **(VARIABLES | variables))


def get_receipt(run: PlaybookResult) -> Object:
    assert run.exit_code == 0, run.output
    return t.cast(Object, next(task["receipt"] for task in run.tasks if task.get("receipt")))


def read_pod_uids(cluster: Cluster) -> list[str]:
    return [upgrade_runs.read_pod_uid(cluster, ordinal) for ordinal in cluster.ordinals]


def list_probe_topics(cluster: Cluster) -> set[str]:
    shards = shard_calls.read_all_shards(Kube({}, 30), cluster.namespace, f"{NAME}-1", PROFILES["v0_4"])
    return {shard.topic for shard in shards or ()} & set(PROBE_TOPICS)


def compute_gap_tolerance_seconds(gap_seconds: float) -> float:
    """Return by how much the gaps of two clients can differ in one outage: 2 s, or more in a long outage.

    The clients publish up to 1 s apart, and their messages wait on different connections of the broker. Each
    connection resumes at its next SYN. Linux repeats a SYN every second at first, then doubles the interval.
    """
    setting = pathlib.Path("/proc/sys/net/ipv4/tcp_syn_linear_timeouts")
    linear_seconds = int(setting.read_text()) if setting.exists() else 0
    return 1 + max(1, (gap_seconds - linear_seconds) / 2)


def assert_not_measured(run: PlaybookResult, cause: str) -> None:
    """Assert that the run succeeded, and that it warned before its first restart."""
    receipt = get_receipt(run)
    clients = receipt["clients"]
    assert not clients["measured"] and cause in clients["reason"], clients
    assert any(clients["reason"] in concern for concern in receipt["concerns"])
    assert run.output.index("clients_not_measured") < run.output.index("all safety checks passed")


@pytest.mark.core
@pytest.mark.long
@pytest.mark.usefixtures("long_dns_cache")
def test_upgrade_stalls_no_mqtt_client_and_reports_the_publish_gap_that_independent_clients_measure(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    broker = install_broker(cluster, tmp_path)
    with Sensors(broker.address, broker.superuser, SENSOR_COUNT, device_seed=None) as sensors:
        run = play(cluster, "upgrade", pc_image=SERVER.next)
        figures = sensors.measure()

    receipt = get_receipt(run)
    clients = receipt["clients"]
    print(figures, clients)
    assert "storage request timed out" not in kubectl("logs", POD, "-n", cluster.namespace)
    assert max(figures.longest_gap_seconds, figures.longest_delay_seconds) < STORAGE_TIMEOUT_SECONDS
    # Members store topics here, so a restart can refuse MQTT 5 messages and lose MQTT 3.1.1 messages.
    assert (figures.missing_mqtt5, figures.wrong_topic, figures.disconnects) == (0, 0, 0)
    assert clients["measured"] and clients["flowing"] and clients["members"] == [1, 2, 3], clients
    shorter, longer = sorted([clients["publish_gap_ms"] / 1000, figures.longest_gap_seconds])
    assert longer - shorter <= compute_gap_tolerance_seconds(longer)
    assert clients["acknowledged"] <= 4 * (receipt["seconds"] + 5)
    for key in ("publish_gap_ms", "delivery_delay_ms"):
        assert all(0 < step[key] <= clients[key] for step in receipt["steps"])
        assert f"{clients[key]} ms" in run.output
    assert not upgrade_runs.read_annotation(cluster, "clients-flowed")
    assert broker.superuser.password not in run.output + json.dumps(run.tasks)


@pytest.mark.long
def test_stopped_broker_blocks_the_rest_of_a_canary_upgrade_but_not_the_rollback(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    broker = install_broker(cluster, tmp_path)
    canary = get_receipt(play(cluster, "upgrade", pc_image=SERVER.next, pc_canary=True))
    assert canary["clients"].get("members") == [1, 2, 3], canary["clients"]
    servers = [upgrade_runs.identify_server(cluster, ordinal) for ordinal in cluster.ordinals]

    broker.stop()
    failure = play(cluster, "upgrade", pc_image=SERVER.next, pc_evidence=False, **SHORT_TIMEOUT).failure()
    assert (failure["reason"], failure["state"]) == ("clients_stalled", "held")
    assert [upgrade_runs.identify_server(cluster, ordinal) for ordinal in cluster.ordinals] == servers

    assert_not_measured(play(cluster, "rollback"), POD)
    assert not upgrade_runs.read_annotation(cluster, "clients-flowed")
    assert_not_measured(play(cluster, "restart", pc_ordinal=3), POD)


@pytest.mark.long
def test_restart_playbook_rerun_after_a_kill_restarts_no_further_member_while_mqtt_clients_stall(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    broker = install_broker(cluster, tmp_path)
    before, pids = read_pod_uids(cluster), list_pod_pids(cluster, POD)
    run = upgrade_runs.PlaybookProcess(cluster, "restart", VARIABLES)
    try:
        run.wait_until(lambda: read_pod_uids(cluster) != before, "the first restart", 300)
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        run.wait_for_output("clients_stalled")
        run.kill()
        assert play(cluster, "restart", **SHORT_TIMEOUT).failure()["reason"] == "clients_stalled"
    finally:
        run.kill()
        for pid in pids:
            os.kill(pid, signal.SIGCONT)
    assert len(set(read_pod_uids(cluster)) - set(before)) == 1
    topics = list_probe_topics(cluster)

    broker.stop()
    run = upgrade_runs.PlaybookProcess(cluster, "restart", VARIABLES)
    try:
        run.wait_for_output("clients_stalled")
        broker.start()
        assert run.wait_for_exit(600) == 0, run.output
    finally:
        run.kill()
    assert not set(read_pod_uids(cluster)) & set(before)
    assert list_probe_topics(cluster) == topics


@pytest.mark.long
def test_rollback_measures_mqtt_traffic_and_status_and_backup_do_not_list_the_measurement_topics(
    cluster: Cluster, tmp_path: pathlib.Path
) -> None:
    install_broker(cluster, tmp_path)
    get_receipt(play(cluster, "upgrade", pc_image=SERVER.next, pc_canary=True))
    clients = get_receipt(play(cluster, "rollback"))["clients"]
    assert clients["measured"] and clients["flowing"], clients

    topics = list_probe_topics(cluster)
    assert topics
    for playbook in ("status", "backup"):
        results = json.dumps(cluster.play_successfully(playbook, quick=False).tasks)
        assert not [topic for topic in topics if topic in results]


@pytest.mark.long
def test_restart_succeeds_with_a_warning_when_its_mqtt_probe_cannot_log_in_to_the_broker(
    cluster: Cluster, operator: Callable[..., Operator], tmp_path: pathlib.Path
) -> None:
    def restart(**variables: t.Any) -> PlaybookResult:
        return play(cluster, "restart", pc_ordinal=3, **variables)

    account = operator("operator")
    deployed = deploy_generation(cluster, "v0_4")
    receipt = get_receipt(restart())
    assert not receipt["clients"]["measured"] and not receipt["concerns"]

    broker = Broker.install(deployed, tmp_path)
    for name, password in (("wrong", "not-the-password"), ("right", broker.superuser.password)):
        literals = (f"--from-literal=username={SUPERUSER}", f"--from-literal=password={password}")
        kubectl("create", "secret", "generic", name, "-n", cluster.namespace, *literals)
    assert get_receipt(restart(pc_mqtt_secret="right"))["clients"]["measured"]
    assert_not_measured(restart(pc_mqtt_secret="wrong"), "credentials")

    with Sensors(broker.address, broker.superuser, 4):  # waits until the unmeasured restarts have no effect
        assert get_receipt(restart(pc_kubeconfig=str(account.kubeconfig)))["clients"]["measured"]

    (tmp_path / "paho.py").write_text("raise ImportError\n")
    cluster.env["PYTHONPATH"] = str(tmp_path)
    assert_not_measured(restart(), "paho-mqtt")
