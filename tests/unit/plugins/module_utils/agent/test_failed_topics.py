# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The count of failed topic creations."""

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.duties.failed_topics import (
    FailedTopics,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.agent.rules.failed_topics import (
    FailureCount,
    Totals,
    parse_totals,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker import findings
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime.agent_metrics import (
    parse_agent_metrics,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.duties import FAILED_TOPICS
from hypothesis import given
from hypothesis import strategies as st

from tests.integration.support.eventually import wait_until

from .agent_process import AgentProcess, create_duty
from .fake_members import ENDLESS


def build_metrics(topics, shards, failed_shards=0):
    """Return metrics in the server's order. It has no series for a call that it has never made."""
    calls = {"ListTopic": 1, **({"CreateTopic": topics} if topics else {})}
    return "\n".join(
        [
            "# TYPE storage_engine_ops counter",
            f'storage_engine_ops_total{{operation="create_shard"}} {shards}',
            "# TYPE storage_engine_ops_fail counter",
            f'storage_engine_ops_fail_total{{operation="create_shard"}} {failed_shards}',
            "# TYPE grpc_client_call_duration_ms histogram",
            *(
                f'grpc_client_call_duration_ms_count{{service="MqttService",method="{method}"}} {count}'
                for method, count in calls.items()
            ),
            "# HELP topic_messages_written Total number of messages written to topic.\n",
        ]
    ).encode()


@pytest.mark.parametrize("topics", [0, 3])
@pytest.mark.parametrize("chunk_bytes", [1, 7, 9999])
def test_lines_that_a_client_has_forged_neither_change_nor_hide_the_totals(topics, chunk_bytes):
    text = build_metrics(topics, 9, 1) + b'topic_messages_written_total{topic="\n' + build_metrics(999, 0, 0)
    chunks = (text[start : start + chunk_bytes] for start in range(0, len(text), chunk_bytes))
    assert parse_totals(chunks) == Totals(topics, 8)


@given(
    st.integers(1, 3),
    st.lists(st.tuples(st.integers(0, 50), st.integers(0, 50), st.integers(0, 3)), max_size=8),
)
def test_count_never_exceeds_the_failures_and_reaches_them_when_creations_pause(partitions, periods):
    """In each period, creations succeed, fail, or are still running at its end."""
    topics, shards, running, failures = 0, 7, 0, 0
    count = FailureCount(Totals(topics, shards), partitions)
    for succeeded, unfinished, failed in [*periods, (0, 0, 0), (0, 0, 0)]:
        topics += succeeded + unfinished + failed
        shards += (running + succeeded) * partitions
        running, failures = unfinished, failures + failed
        count.add_reading(Totals(topics, shards))
        assert count.value <= failures
    assert count.value == failures


def test_creations_that_were_running_at_the_first_reading_hide_no_failure():
    count = FailureCount(Totals(5, 7), 1)
    for totals in (Totals(5, 12), Totals(6, 12), Totals(6, 12)):
        count.add_reading(totals)
    assert count.value == 1


def test_agent_publishes_the_count_and_status_warns_about_it(servers, tmp_path):
    port = servers[1].server_port
    (tmp_path / "config.toml").write_text("[runtime]\ndefault_topic_partition_num = 1")
    servers[1].replies["metrics"] = build_metrics(0, 7)
    settings = {"config_file": str(tmp_path / "config.toml"), "http_port": port, "mqtt_port": port}
    code, options = 'patch("duties.failed_topics", REST_FACTOR=0)', {FAILED_TOPICS: {"pause_seconds": 0.02}}
    with AgentProcess(tmp_path, [FAILED_TOPICS], code, options=options, **settings) as agent:

        def read_count():
            return parse_agent_metrics(agent.get("/metrics")[1].encode()).failed_topics

        wait_until(lambda: read_count() == 0, pause=0.02)
        assert findings.check_failed_topics(read_count()) == []
        servers[1].replies["metrics"] = build_metrics(4, 9, 1)
        wait_until(lambda: read_count() == 3, pause=0.02)
        assert [each.code for each in findings.check_failed_topics(read_count())] == ["broker_writes_failed"]
        assert agent.read_problems() == {}


@pytest.mark.parametrize("reply", [b"# EOF\n", ENDLESS])
def test_count_is_unknown_if_the_server_does_not_have_the_totals(servers, tmp_path, reply):
    servers[1].replies["metrics"] = reply
    duty = create_duty(FailedTopics, tmp_path, servers[1].server_port)
    assert duty.tick() is None and not duty.counters
