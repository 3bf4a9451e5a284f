# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""No playbook silently loses MQTT data that a real broker acknowledged.

The tests share one cluster and one broker. Each uses new topics and can run alone. ``drain`` needs several
nodes and is in ``tests/nodes/test_broker.py``.
"""

from __future__ import annotations

import time
import typing as t
from collections.abc import Callable

import pytest

from tests.integration.membership.support import assert_member_count, run_successfully, stop_all_members
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.members import login
from tests.integration.support.members.elections import split_leaders
from tests.integration.support.playbooks import backup_runs
from tests.integration.support.playbooks.restore_runs import destroy_members_and_data, run_restore
from tests.real.support.broker import POD, Broker
from tests.real.support.members import STEP_TIMEOUTS, RealCluster
from tests.real.support.message_check import compare
from tests.real.support.messages import Sample, wait_for
from tests.real.support.mqtt import SUCCESS, Connection, Credentials, LoginRejected, Message
from tests.real.support.servers import Server

from .conftest import RecordFigure

DataLossCheck = Callable[..., None]
FIRST_POD = f"{NAME}-1"  # creates the system topics, so its volume has all retained messages
HEARTBEAT_TIMEOUT_SECONDS = 30  # after this the server marks an absent member's shards as unavailable


@pytest.fixture(scope="module", autouse=True)
def required_profile(server: Server) -> None:
    """Skip before anything is deployed."""
    server.skip_unless_profile("v0_4", "this version's broker is a separate binary")


@pytest.fixture(scope="module")
def broker(members: RealCluster, tmp_path_factory: pytest.TempPathFactory) -> Broker:
    """Install the broker of the documentation, connected to this file's members."""
    return Broker.install(members, tmp_path_factory.mktemp("broker"))


@pytest.fixture
def check_no_data_loss(cluster: RealCluster, broker: Broker, row: RecordFigure) -> DataLossCheck:
    """Run an operation and its control, add both to the table, and require that nothing was lost."""

    def run(operation: Callable[[Sample], str], **options: bool) -> None:
        result = compare(broker, operation, **options)
        row("operation", f"{result.outcome}, {result.seconds:.0f} s")
        for line in result.format():
            row("data", line)
        assert result.list_losses() == []

    return run


def play(cluster: RealCluster, playbook: str, **variables: t.Any) -> str:
    """Run a playbook that must succeed."""
    run_successfully(cluster, playbook, **variables)
    return "done"


def play_expecting_refusal(cluster: RealCluster, sample: Sample, playbook: str, **variables: t.Any) -> str:
    """Run a playbook that must change nothing and name topics that it would lose."""
    failure = cluster.play(playbook, quick=False, **STEP_TIMEOUTS | variables).failure()
    assert (failure["reason"], failure["changed"]) == ("messages_at_risk", False), failure["msg"]
    at_risk = [topic for each in cluster.probe_health()["single_copy_topics"] for topic in each["topics"]]
    assert set(sample.topics) & set(at_risk) and any(topic in failure["msg"] for topic in at_risk)
    return "refused (messages_at_risk)"


def test_broker_installed_as_documented_rejects_default_passwords_and_logs_no_secret(
    cluster: RealCluster, broker: Broker
) -> None:
    with broker.connect() as connection:
        assert wait_for(lambda: connection.publish("hello", "world") == SUCCESS, 60)
    with pytest.raises(LoginRejected):
        Connection(broker.address, Credentials("admin", "robustmq"))
    assert login.can_log_in(broker.address, "admin", broker.secrets["admin-password"])
    assert not login.can_log_in(broker.address, "admin", "admin")
    log = kubectl("logs", POD, "-n", cluster.namespace)
    assert log and not any(secret in log for secret in broker.secrets.values())


def test_a_qos_1_subscription_to_a_retained_message_delays_other_subscribers(
    broker: Broker, row: RecordFigure
) -> None:
    """A fault of the server that ``limits.rst`` describes. No member is disturbed here."""
    with broker.connect() as publisher, broker.connect() as subscriber:
        subscriber.subscribe("delay/live")

        def measure_delivery_seconds(payload: str) -> float:
            started_at = time.monotonic()
            assert wait_for(lambda: publisher.publish("delay/live", payload) == SUCCESS, 60)
            assert wait_for(lambda: Message("delay/live", payload) in subscriber.received, 90)
            return time.monotonic() - started_at

        assert wait_for(lambda: publisher.publish("delay/retained", "kept", retain=True) == SUCCESS, 60)
        measure_delivery_seconds("creates the topic")
        usual = measure_delivery_seconds("usual")
        with broker.connect() as new_client:
            new_client.request_retained("delay/retained", qos=1)
            assert wait_for(
                lambda: len(new_client.received) >= 2, 30
            )  # retained, and replayed from the topic
            delayed = measure_delivery_seconds("delayed")
    row("delivery", f"{usual:.1f} s, and {delayed:.1f} s after another client subscribed")
    assert delayed > usual + 10


@pytest.mark.core
def test_upgrade_loses_no_mqtt_data(cluster: RealCluster, check_no_data_loss: DataLossCheck) -> None:
    check_no_data_loss(lambda _sample: play(cluster, "upgrade", pc_image=cluster.server.next))


def test_restart_loses_no_mqtt_data(cluster: RealCluster, check_no_data_loss: DataLossCheck) -> None:
    check_no_data_loss(lambda _sample: play(cluster, "restart"))


def test_hibernate_and_wake_lose_no_mqtt_data(
    cluster: RealCluster, check_no_data_loss: DataLossCheck
) -> None:
    def hibernate_and_wake(_sample: Sample) -> str:
        play(cluster, "hibernate")
        return play(cluster, "wake")

    check_no_data_loss(hibernate_and_wake)


def test_fence_needs_a_confirmation_and_loses_no_mqtt_data_once_lifted(
    cluster: RealCluster, check_no_data_loss: DataLossCheck
) -> None:
    def fence_and_lift(sample: Sample) -> str:
        refusal = play_expecting_refusal(cluster, sample, "fence", pc_ordinal=1)
        play(cluster, "fence", pc_ordinal=1, pc_discard_messages=FIRST_POD)
        time.sleep(HEARTBEAT_TIMEOUT_SECONDS + 10)
        return f"{refusal}, then confirmed: {play(cluster, 'fence', pc_ordinal=1, pc_fence=False)}"

    check_no_data_loss(fence_and_lift)


def test_gather_loses_no_mqtt_data(cluster: RealCluster, check_no_data_loss: DataLossCheck) -> None:
    split_leaders(cluster)
    check_no_data_loss(lambda _sample: play(cluster, "gather"))


@pytest.mark.core
def test_replace_member_refuses_to_discard_mqtt_messages(
    cluster: RealCluster, check_no_data_loss: DataLossCheck
) -> None:
    options = {"pc_ordinal": 1, "pc_fill": "seed", "pc_discard": FIRST_POD}
    check_no_data_loss(lambda sample: play_expecting_refusal(cluster, sample, "replace_member", **options))


@pytest.mark.parametrize("method", [pytest.param("snapshot", marks=pytest.mark.core), "restic"])
def test_backup_and_restore_lose_no_mqtt_data(
    cluster: RealCluster, check_no_data_loss: DataLossCheck, method: str
) -> None:
    options = backup_runs.RESTIC if method == "restic" else {}
    if options:
        backup_runs.create_repository(cluster)

    def back_up_and_restore(_sample: Sample) -> str:
        backup = backup_runs.create_backup(cluster, pc_step_timeout=300, **options)
        destroy_members_and_data(cluster)
        run = run_restore(cluster, backup["id"], pc_step_timeout=300, **options)
        assert run.exit_code == 0, run.output
        return "done"

    check_no_data_loss(back_up_and_restore, restores=True)


def test_recover_from_released_volumes_loses_no_mqtt_data(
    cluster: RealCluster, check_no_data_loss: DataLossCheck
) -> None:
    def delete_pvcs_and_recover(_sample: Sample) -> str:
        stop_all_members(cluster)
        kubectl("delete", "pvc", "-n", cluster.namespace, *(f"data-{NAME}-{o}" for o in cluster.ordinals))
        return play(cluster, "recover", pc_confirm=NAME)

    check_no_data_loss(delete_pvcs_and_recover)


def test_scale_out_loses_no_mqtt_data(cluster: RealCluster, check_no_data_loss: DataLossCheck) -> None:
    def add_two_members(_sample: Sample) -> str:
        outcome = play(cluster, "scale", pc_replicas=5, pc_gather=True)
        assert_member_count(cluster, 5)
        return outcome

    check_no_data_loss(add_two_members)


def test_scale_in_refuses_to_discard_mqtt_messages(
    cluster: RealCluster, check_no_data_loss: DataLossCheck
) -> None:
    play(cluster, "scale", pc_replicas=5, pc_gather=True)  # changes nothing after the previous test
    assert_member_count(cluster, 5)
    check_no_data_loss(
        lambda sample: play_expecting_refusal(cluster, sample, "scale", pc_replicas=3, pc_gather=True)
    )
