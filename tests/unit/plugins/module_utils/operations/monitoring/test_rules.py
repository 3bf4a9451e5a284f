# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The alert rules, evaluated by ``promtool test rules`` on three hours of a cluster's time series."""

from __future__ import annotations

import dataclasses
import hashlib
import json
import os
import pathlib
import re
import subprocess
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import reasons
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.monitoring import (
    dashboard,
    render,
    rules,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.monitoring.target import (
    SAMPLE_LABELS,
    Target,
)

from testbed import paths
from testbed.packages import ensure_program
from tests.unit.examples import THOROUGH

ROOT = pathlib.Path(__file__).parents[6]
TARGET = Target(
    "mq", "pc", {"app": "robustmq", "example.com/part": "pc"}, ("data",), "/metrics", "http", 26, 8
)
MINUTES, START = 180, 60  # the length of a scenario, and the minute at which its event starts
HOUR, DAY = 3600, 86400

Values = Callable[[int], "float | None"]  # minute -> sample; None if there is none
Series = dict[str, Values]


def format_series(metric: str, **labels: str) -> str:
    pairs = ",".join(f'{key}="{value}"' for key, value in {"namespace": "mq", **labels}.items())
    return f"{metric}{{{pairs}}}"


def format_status_series(metric: str, **labels: str) -> str:
    return format_series(f"placement_center_{metric}", statefulset="pc", **labels)


def always(value: float | None) -> Values:
    return lambda minute: value


def during(value: float | None, otherwise: float | None, minutes: int = MINUTES) -> Values:
    return lambda minute: value if START <= minute < START + minutes else otherwise


REPLICAS = format_series("kube_statefulset_replicas", statefulset="pc")
READY = format_series("kube_statefulset_status_replicas_ready", statefulset="pc")
CREATED = format_series("kube_pod_created", pod="pc-1")
RESTARTS = format_series("kube_pod_container_status_restarts_total", pod="pc-1")
BACKUP, DRILL = (
    format_series("kube_lease_renew_time", lease=f"pc-last-{playbook}") for playbook in ("backup", "drill")
)
FREE = format_series("kubelet_volume_stats_available_bytes", persistentvolumeclaim="data-pc-1")
UP = format_series("up", statefulset="pc", job=rules.MEMBERS_JOB)
FAILURES = format_series("raft_write_failures_total", statefulset="pc")
CHECKED_AT, LEADERS = (
    format_status_series("status_timestamp_seconds"),
    format_status_series("raft_leaders", group="data_0"),
)
AT_RISK, MISSING = format_status_series("quorum_at_risk"), format_status_series("missing_records", pod="pc-1")
EXPIRY = format_status_series("credentials_expiry_timestamp_seconds", used_by="backup")
FAILED_TOPICS = format_status_series("agent_events_total", duty="failed-topics", event="failed")
PHASE = format_series("kube_pod_status_phase", pod="pc-1", phase="Running")
MEMORY = format_series("container_memory_rss", pod="pc-1")
DUE_AT, ACTIVE, SUCCEEDED_AT = (
    format_series(f"kube_cronjob_status_{name}", cronjob="pc-backup")
    for name in ("last_schedule_time", "active", "last_successful_time")
)

HEALTHY: Series = {
    **dict.fromkeys((REPLICAS, READY), always(3)),
    CREATED: always(-30 * DAY),
    **dict.fromkeys((BACKUP, DRILL), always(0)),
    **dict.fromkeys((RESTARTS, FAILURES, AT_RISK, MISSING), always(0)),
    **dict.fromkeys((UP, LEADERS, PHASE, MEMORY, format_status_series("status_success")), always(1)),
    **{
        format_series("kube_lease_owner", lease=f"pc-last-{playbook}"): always(1)
        for playbook in ("backup", "drill")
    },
    FREE: always(900),
    format_series("kubelet_volume_stats_capacity_bytes", persistentvolumeclaim="data-pc-1"): always(1000),
    format_series("raft_write_requests_total", statefulset="pc"): lambda minute: 100 * minute,
    CHECKED_AT: lambda minute: minute // 60 * HOUR,  # an hourly schedule, with a run at START
    EXPIRY: always(30 * DAY),
    # Another cluster in the namespace, whose name starts with this cluster's name, is broken.
    format_series("kube_statefulset_status_replicas_ready", statefulset="pc-b"): always(0),
    format_series("kube_pod_container_status_restarts_total", pod="pc-b-1"): lambda minute: minute,
}


def hold_lease(operation: str, minutes: int, is_killed: bool = False) -> Series:
    owner = format_series("kube_lease_owner", lease="pc-operation", lease_holder=f"host:1:ab {operation}")
    renewed = format_series("kube_lease_renew_time", lease="pc-operation")
    return {
        owner: during(1, None, MINUTES if is_killed else minutes),
        renewed: lambda minute: 60 * min(minute, START + minutes) if minute >= START else None,
    }


def fail_operation(operation: str, reason: str) -> Series:
    return {format_status_series("operation_success", operation=operation, reason=reason): during(0, None)}


def record_failure(operation: str, reason: str) -> Series:
    return {
        format_series("kube_lease_owner", lease=f"pc-last-{operation}", lease_holder=reason): during(1, None)
    }


def run_job(minutes: int, last_phase: str) -> Series:
    """Return the series of a scheduled Job that is active for some minutes, after a good night before."""
    pod = {"pod": "pc-backup-29000000-abcde"}
    succeeded_from = START + minutes if last_phase == "Succeeded" else MINUTES + 1
    phase = "Pending" if last_phase == "Pending" else "Running"
    return {
        DUE_AT: during(60 * START, 1),
        ACTIVE: during(1, 0, minutes),
        SUCCEEDED_AT: lambda minute: 60 * succeeded_from if minute >= succeeded_from else 2,
        format_series("kube_pod_status_phase", phase=phase, **pod): during(1, None, minutes),
    }


def recreate_pod(at_minute: int) -> Series:
    return {CREATED: lambda minute: 60 * at_minute if minute >= at_minute else -30 * DAY}


def fail_writes(minutes: int) -> Series:
    return {FAILURES: lambda minute: 50 * min(max(minute - START, 0), minutes)}


def use_memory(pod: str, percent: int) -> Series:
    labels = {"pod": pod, "container": "server"}
    return {
        format_series("container_memory_rss", **labels): during(percent, 20),
        format_series("container_memory_rss", pod=pod): during(percent, 20),  # the pod's total
        format_series("kube_pod_container_resource_limits", resource="memory", **labels): always(100),
        format_series("kube_pod_container_resource_limits", resource="cpu", **labels): always(1),
    }


def push_from_fleet(checked_at: Values, host: str = "europe", **values: int) -> Series:
    """Return the series of a second source, which a Pushgateway keeps alongside those of ``status``."""
    samples = {
        "status_timestamp_seconds": checked_at,
        **{name: always(each) for name, each in values.items()},
    }
    return {
        format_status_series(name, instance="fleet", inventory_host=host): each
        for name, each in samples.items()
    }


BAD_STATUS: Series = {LEADERS: during(0, 1, 60), AT_RISK: during(1, 0, 60), MISSING: during(5, 0, 60)}
NO_STATUS: Series = {name: always(None) for name in HEALTHY if name.startswith("placement_center_")}
NO_VOLUMES: Series = {name: always(None) for name in HEALTHY if name.startswith("kubelet_")}

# Scenario -> the series that differ from HEALTHY, and every alert that fires at any time.
SCENARIOS: dict[str, tuple[Series, str]] = {
    "healthy": ({}, ""),
    "one member by design": ({REPLICAS: always(1), READY: always(1), AT_RISK: always(1)}, ""),
    "slow upgrade": (
        {
            **hold_lease("update", 30),
            **fail_writes(30),
            **fail_operation("backup", "operation_running"),
            **BAD_STATUS,
            READY: during(2, 3, 30),
            format_status_series("operation_running"): during(1, 0, 60),
        },
        "",
    ),
    "kubectl drain": (
        {
            **BAD_STATUS,
            **recreate_pod(START + 1),
            **fail_writes(1),
            **fail_operation("backup", "pod_not_ready"),
            READY: during(2, 3, 7),
        },
        "",
    ),
    "a drain empties the Pushgateway": (
        {
            name: lambda minute, name=name: during(None, HEALTHY[name](minute), 59)(minute)
            for name in NO_STATUS
        },  # type: ignore[misc]
        "",
    ),
    "long hibernation, then wake": (
        {
            **hold_lease("wake", 5),
            **recreate_pod(START),
            **fail_operation("backup", "asleep"),
            **dict.fromkeys((BACKUP, DRILL), always(-20 * DAY)),
            REPLICAS: during(3, 0),
            READY: lambda minute: 3 if minute >= START + 4 else 0,
            UP: lambda minute: 1 if minute >= START + 4 else None,
            LEADERS: lambda minute: int(minute >= 120),
            format_status_series("hibernated"): lambda minute: int(minute < START),
        },
        "",
    ),
    "a new volume is filled": ({FREE: during(600, 990)}, ""),
    "a volume is mostly full and stable": ({FREE: always(200)}, ""),
    "status finds no leader": ({LEADERS: during(0, 1)}, "NoLeader"),
    "two members are lost": ({**NO_STATUS, READY: during(1, 3)}, "NoLeader MemberDown MonitoringSilent"),
    "one of three members is lost": ({READY: during(2, 3)}, "QuorumAtRisk MemberDown"),
    "one of five members is lost": ({REPLICAS: always(5), READY: during(4, 5)}, "MemberDown"),
    "lost during a backup": ({**hold_lease("backup", 120), READY: during(2, 3)}, "QuorumAtRisk MemberDown"),
    "a Ready member does not vote": ({AT_RISK: during(1, 0)}, "QuorumAtRisk"),
    "a killed upgrade": (
        {
            **hold_lease("update", 2, is_killed=True),
            READY: during(2, 3),
            format_status_series("operation_unfinished"): lambda minute: int(minute >= 120),
        },
        "QuorumAtRisk MemberDown OperationUnfinished",
    ),
    "a member crashes repeatedly": ({RESTARTS: lambda minute: minute // 5}, "MemberRestarting"),
    "a member gets new images in its pod": (
        {
            RESTARTS: lambda minute: minute // 5,
            **{
                format_series("kube_pod_container_info", pod="pc-1", image_spec=each): always(1)
                for each in "ab"
            },
        },
        "",
    ),
    "a crashing member is replaced": ({RESTARTS: during(6, 0, 3)}, ""),
    "writes fail": (fail_writes(20), "WriteFailures"),
    "records are missing": ({MISSING: during(5, 0)}, "MemberIncomplete"),
    "records are stale": (
        {format_status_series("reason", code="content_stale", pod="pc-2"): during(1, None)},
        "MemberIncomplete",
    ),
    "two brokers": (
        {format_status_series("reason", code="brokers_several", pod=""): during(1, None)},
        "SeveralBrokers",
    ),
    "messages stall": ({format_status_series("messages_flow"): during(0, 1)}, "MessagesNotFlowing"),
    "a listener fails": (
        {format_status_series("broker_listener_up", listener="wss"): during(0, 1)},
        "ListenerDown",
    ),
    "the certificate expires between two checks": (
        {format_status_series("broker_certificate_expiry_timestamp_seconds"): always(1.5 * HOUR)},
        "CertificateExpired",
    ),
    "a renewal is overdue": (
        {
            format_status_series("broker_certificate_expiry_timestamp_seconds"): always(DAY),
            format_status_series("broker_certificate_expiring"): during(1, 0),
        },
        "CertificateExpiring",
    ),
    "the TLS Secret is renewed": (
        {format_status_series("broker_certificate_current"): during(0, 1)},
        "CertificateNotLoaded",
    ),
    "the agent has loaded a renewal since the last check": (
        {
            format_status_series("broker_certificate_expiry_timestamp_seconds"): always(1.5 * HOUR),
            format_status_series("broker_certificate_expiring"): during(1, 0),
            format_status_series("broker_certificate_current"): during(0, 1),
            format_status_series("agent_certificate_expiry_timestamp_seconds"): always(90 * DAY),
            format_status_series("agent_certificate_expiring"): always(0),
            format_status_series("agent_certificate_current"): during(0, 1, 4),
        },
        "",
    ),
    "the agent rejects a renewal until the certificate expires": (
        {
            format_status_series("agent_certificate_expiry_timestamp_seconds"): always(1.5 * HOUR),
            format_status_series("agent_certificate_expiring"): always(1),
            format_status_series("agent_certificate_current"): always(0),
        },
        "CertificateExpired CertificateExpiring CertificateNotLoaded",
    ),
    "the agent counts a failed topic": ({FAILED_TOPICS: during(1, 0)}, "TopicCreationFailed"),
    "status reports a failed topic": (
        {format_status_series("broker_failed_topics"): during(1, 0)},
        "TopicCreationFailed",
    ),
    "old failed topics end with a restart": (
        {FAILED_TOPICS: during(0, 9), format_status_series("broker_failed_topics"): during(0, 9)},
        "",
    ),
    "the broker fails to write": (
        {format_status_series("broker_failed_writes"): during(3, 0)},
        "BrokerWritesFailed",
    ),
    "a restarted broker fails again": (
        {format_status_series("broker_failed_writes"): during(3, 9)},
        "BrokerWritesFailed",
    ),
    "old failures end with a restart": ({format_status_series("broker_failed_writes"): during(0, 9)}, ""),
    "old failures are briefly unknown": (
        {format_status_series("broker_failed_writes"): during(None, 9, 60)},
        "",
    ),
    "the log hold fills": (
        {format_status_series("log_hold_room_entries", group="offset_0"): during(90_000, 197_000)},
        "LogHoldFilling",
    ),
    "a volume fills": ({FREE: lambda minute: 500 - minute}, "DiskFilling"),
    "a volume is full": ({FREE: always(10)}, "DiskFilling"),
    "a volume is full in 27 hours": ({FREE: lambda minute: 450 - minute / 4}, "DiskFilling"),
    "a member nears its memory limit": (use_memory("pc-1", 90), "MemoryHigh"),
    "a member's caches are full": (use_memory("pc-1", 80), ""),
    "another cluster nears its memory limit": (use_memory("pc-b-1", 90), ""),
    "old backup": ({BACKUP: always(-24 * HOUR)}, "BackupTooOld"),
    "backup just young enough": ({BACKUP: always(-23 * HOUR)}, ""),
    "never backed up": ({BACKUP: always(None), DRILL: always(None)}, "BackupTooOld"),
    "a scheduled restore test has never passed": (
        {DRILL: always(None), ACTIVE.replace("backup", "drill"): always(0)},
        "RestoreTestTooOld",
    ),
    "incomplete backup": (
        {CHECKED_AT.replace("status_timestamp_seconds", "backup_complete"): always(0)},
        "BackupIncomplete",
    ),
    "old restore test": ({DRILL: always(-8 * DAY)}, "RestoreTestTooOld"),
    "broken repository": (fail_operation("backup", "repository_unreachable"), "BackupFailed"),
    "failed restore test": (fail_operation("drill", "drill_failed"), "BackupFailed"),
    "a backup fails between two checks": (record_failure("backup", "repository_forbidden"), "BackupFailed"),
    "a manual backup meets an upgrade": (record_failure("backup", "operation_running"), ""),
    "a slow Job succeeds": (run_job(40, "Succeeded"), ""),
    "a Job fails": (run_job(1, "Failed"), "BackupFailed"),
    "the first Job fails": (
        {**run_job(1, "Failed"), DUE_AT: during(1, None), SUCCEEDED_AT: always(None)},
        "BackupFailed",
    ),
    "frequent Jobs fail": (
        {DUE_AT: lambda minute: minute // 3 * 180, ACTIVE: lambda minute: int(minute % 3 == 0)},
        "BackupFailed",
    ),
    "a Job's image cannot be pulled": (run_job(MINUTES, "Pending"), "BackupNotStarted"),
    "credentials expire": ({EXPIRY: always(6 * DAY)}, "CredentialsExpiring"),
    "expired credentials of a past upgrade": ({EXPIRY.replace("backup", "upgrade"): always(0)}, ""),
    "an earlier fleet run saw hibernation": (
        {**push_from_fleet(always(-60), hibernated=1, operation_running=1), **BAD_STATUS},
        "NoLeader QuorumAtRisk MemberIncomplete",
    ),
    "an earlier fleet run saw an outage": (
        push_from_fleet(
            always(-60), raft_leaders=0, missing_records=4, backup_complete=0, operation_unfinished=1
        ),
        "",
    ),
    "a later fleet run sees an outage in one of two rows": (
        push_from_fleet(lambda minute: 60 * minute + 1, "asia", raft_leaders=1)
        | push_from_fleet(lambda minute: 60 * minute + 1, raft_leaders=0),
        "NoLeader",
    ),
    "only an earlier fleet run could read": (
        {**push_from_fleet(always(-60), status_success=1), format_status_series("status_success"): always(0)},
        "MonitoringSilent",
    ),
    "the last run saw an outage a day ago": (
        {CHECKED_AT: always(-DAY), LEADERS: always(0)},
        "MonitoringSilent",
    ),
    "the first status run is an hour away": (
        {
            name: lambda minute, name=name: HEALTHY[name](minute) if minute >= START else None
            for name in NO_STATUS
        },  # type: ignore[misc]
        "",
    ),
    "status has stopped": ({CHECKED_AT: always(0)}, "MonitoringSilent"),
    "status never ran": (NO_STATUS, "MonitoringSilent"),
    "status cannot read": ({format_status_series("status_success"): always(0)}, "MonitoringSilent"),
    "no kube-state-metrics": (
        {name: always(None) for name in HEALTHY if name.startswith("kube_")},
        "MonitoringSilent",
    ),
    "no metrics of pods": ({PHASE: always(None)}, "MonitoringSilent"),
    "no metrics of CronJobs": (
        {
            format_series("kube_pod_status_phase", pod="pc-backup-29000000-abcde", phase="Succeeded"): always(
                1
            )
        },
        "MonitoringSilent",
    ),
    "the kubelets are not scraped": (NO_VOLUMES, "MonitoringSilent"),
    "hostPath volumes": ({**NO_VOLUMES, format_series("kubelet_running_pods"): always(9)}, ""),
    "cAdvisor is not scraped": ({MEMORY: always(None)}, "MonitoringSilent"),
    "the members are not scraped": ({UP: during(0, 1)}, "MonitoringSilent"),
}


def list_rules(target: Target = TARGET) -> list[dict[str, t.Any]]:
    return list(rules.build_rule_groups(target)["groups"][0]["rules"])


def run_promtool(folder: pathlib.Path, *args: str, **documents: object) -> None:
    """Assert that promtool accepts the documents. Its answer to the same input is cached, unless THOROUGH."""
    promtool = ensure_program("promtool")
    inputs = json.dumps([promtool.stat().st_size, promtool.stat().st_mtime, args, documents])
    accepted = paths.CACHE_DIR / "promtool-accepted" / hashlib.sha256(inputs.encode()).hexdigest()
    if accepted.exists() and not THOROUGH:
        return
    for name, document in documents.items():
        (folder / f"{name}.yml").write_text(json.dumps(document))
    env = {**os.environ, "GOGC": "800"}  # promtool otherwise spends much of its time on garbage collection
    process = subprocess.run(
        [promtool, *args], cwd=folder, env=env, check=False, capture_output=True, text=True
    )
    assert process.returncode == 0, process.stdout + process.stderr
    accepted.parent.mkdir(exist_ok=True)
    accepted.touch()


def format_samples(values: Values) -> str:
    samples = [values(minute) for minute in range(MINUTES + 1)]
    return " ".join(
        str(sample) if sample is not None else "stale" if minute and samples[minute - 1] is not None else "_"
        for minute, sample in enumerate(samples)
    )


def select_rules(changes: Series, target: Target) -> list[dict[str, t.Any]]:
    """Return the rules whose result may differ from the scenario "healthy", which evaluates every rule."""
    metrics = {name.partition("{")[0] for name in changes}
    return [
        rule
        for rule in list_rules(target)
        if not changes
        or rule not in list_rules()
        or "__name__" in rule["expr"]
        or metrics & set(re.findall(r"\w+", rule["expr"]))
    ]


def run_queries(changes: Series, checks: list[t.Any], folder: pathlib.Path, target: Target = TARGET) -> None:
    series = [{"series": name, "values": format_samples(each)} for name, each in (HEALTHY | changes).items()]
    tests = [{"interval": "1m", "input_series": series, "promql_expr_test": checks}]
    run_promtool(
        folder,
        *("test", "rules", "tests.yml"),
        rules={"groups": [{"name": "changed", "rules": select_rules(changes, target)}]},
        tests={"rule_files": ["rules.yml"], "evaluation_interval": "1m", "tests": tests},
    )


def assert_alerts_fire(changes: Series, expected: str, folder: pathlib.Path, target: Target = TARGET) -> None:
    fired = f'count_over_time(ALERTS{{alertstate="firing",namespace="mq",statefulset="pc"}}[{MINUTES}m])'
    check = {
        "expr": f"group by (alertname) ({fired})",
        "eval_time": f"{MINUTES}m",
        "exp_samples": [
            {"labels": f'{{alertname="{rules.ALERT_PREFIX}{name}"}}', "value": 1} for name in expected.split()
        ],
    }
    run_queries(changes, [check], folder, target)


def test_alerts_fire_if_the_broker_nears_its_memory_limit_and_its_volume_will_be_full_in_a_day(
    tmp_path: pathlib.Path,
) -> None:
    volume = {"persistentvolumeclaim": "data-broker-101"}
    changes = use_memory("broker-101", 90) | {
        format_series("kubelet_volume_stats_capacity_bytes", **volume): always(1000),
        format_series("kubelet_volume_stats_available_bytes", **volume): lambda minute: 820 - minute / 2,
    }
    target = dataclasses.replace(TARGET, broker_pvc="data-broker-101")
    assert_alerts_fire(changes, "DiskFilling MemoryHigh", tmp_path, target)


@pytest.mark.parametrize(
    "changes, expected",
    [({}, "BrokerDown"), ({REPLICAS: always(0), READY: always(0)}, ""), (hold_lease("restore", MINUTES), "")],
    ids=["outage", "hibernation", "restore"],
)
def test_broker_down_alert_fires_for_an_unready_broker_except_during_hibernation_or_a_restore(
    changes, expected, tmp_path
):
    ready = {format_series("kube_statefulset_status_replicas_ready", statefulset="pc-broker"): during(0, 1)}
    target = dataclasses.replace(TARGET, broker_pvc="data-pc-broker-101")
    assert_alerts_fire(changes | ready, expected, tmp_path, target)


DUTY_WORKING = format_status_series("agent_duty_working", pod="broker-101", duty="lost-writes")
AGENT_UP = format_series("up", statefulset="pc", job=rules.AGENTS_JOB, pod="broker-101")
POD_READY = format_series("kube_pod_status_ready", pod="broker-101", condition="true")


@pytest.mark.parametrize(
    "changes, expected",
    [
        ({DUTY_WORKING: during(0, 1)}, "DutyFailed"),
        ({DUTY_WORKING: during(0, 1, 3), AGENT_UP: during(0, 1), POD_READY: during(0, 1)}, ""),
        ({AGENT_UP: always(0), POD_READY: always(1)}, "MonitoringSilent"),
    ],
    ids=["a duty fails", "a short failure and a pod that is down", "the agent is not scraped"],
)
def test_agent_alerts_fire_only_for_a_lasting_problem(changes, expected, tmp_path):
    assert_alerts_fire(changes, expected, tmp_path, dataclasses.replace(TARGET, broker_pvc="data-broker-101"))


@pytest.mark.parametrize("scenario", SCENARIOS)
def test_each_simulated_cluster_scenario_fires_its_own_prometheus_alerts_and_no_others(
    scenario: str, tmp_path: pathlib.Path
) -> None:
    assert_alerts_fire(*SCENARIOS[scenario], tmp_path)


@pytest.mark.parametrize(
    ("backup", "expected"),
    [
        pytest.param(always(0), "BackupTooOld", id="backups have stopped"),
        pytest.param(always(None), "BackupTooOld", id="never backed up"),
        pytest.param(lambda minute: minute // 100 * 6000, "", id="a backup per 50 minutes of running time"),
    ],
)
def test_backup_age_alert_adds_up_the_running_time_between_hibernations(
    backup: Values, expected: str, tmp_path: pathlib.Path
) -> None:
    every_other_25_minutes = dict.fromkeys((REPLICAS, READY), lambda minute: 3 if minute % 50 < 25 else 0)
    target = dataclasses.replace(TARGET, backup_max_age_hours=1)
    assert_alerts_fire({**every_other_25_minutes, BACKUP: backup}, expected, tmp_path, target)


@pytest.mark.parametrize("scenario", ["kubectl drain", "status never ran", "status finds no leader"])
def test_the_alerts_work_without_the_metrics_that_openshift_drops(
    scenario: str, tmp_path: pathlib.Path
) -> None:
    changes, expected = SCENARIOS[scenario]
    series = HEALTHY | changes
    series[format_series("kube_pod_start_time", pod="pc-1")] = series[CREATED]
    dropped = {name: always(None) for name in series if re.match(r"kube_\w+_created", name)}
    assert_alerts_fire(series | dropped, expected, tmp_path)


def test_no_leader_alert_fires_even_if_another_cluster_of_the_same_name_has_a_leader(
    tmp_path: pathlib.Path,
) -> None:
    own = push_from_fleet(lambda minute: 60 * minute + 1, "asia.1", raft_leaders=0)
    other = push_from_fleet(lambda minute: 60 * minute + 2, "asia-1", raft_leaders=1)
    assert_alerts_fire(
        own | other, "NoLeader", tmp_path, dataclasses.replace(TARGET, inventory_host="asia.1")
    )


def test_dashboard_stat_panels_show_the_newest_value_in_the_colour_of_its_severity(
    tmp_path: pathlib.Path,
) -> None:
    expected = {
        "Ready members": (80, "orange"),
        "Healthy at last status": (0, "red"),
        "Quorum at risk at last status": (0, "green"),
        "Time since last status": (60, "green"),
        "Time since last backup": (dashboard.NEVER, "red"),
        "Time since last restore test": (9 * DAY + 60, "red"),
    }
    checks = []
    for panel in dashboard.build_dashboard(TARGET)["panels"]:
        if panel["type"] == "stat":
            value, colour = expected.pop(panel["title"])
            field = panel["fieldConfig"]["defaults"]
            reached = [
                step
                for step in field["thresholds"]["steps"]
                if step["value"] is None or step["value"] <= value
            ]
            assert field["mappings"][0]["options"].get(str(value), reached[-1])["color"] == colour
            samples = [{"labels": "{}", "value": value}]
            checks.append({"expr": panel["targets"][0]["expr"], "eval_time": "1m", "exp_samples": samples})
    assert not expected
    values = {REPLICAS: 5, READY: 4, format_status_series("healthy"): 0, BACKUP: None, DRILL: -9 * DAY}
    earlier = push_from_fleet(always(-60), healthy=1, quorum_at_risk=1)
    run_queries(earlier | {name: always(value) for name, value in values.items()}, checks, tmp_path)


def test_metric_labels_that_monitoring_queries_expect_match_the_labels_in_the_metrics_documentation() -> None:
    cells = re.findall(r"``\w+\{([\w,]+)\}``", (ROOT / "docs/docsite/rst/alerts.rst").read_text())
    assert set(re.findall(r"\w+", " ".join(cells))) == set(SAMPLE_LABELS) - {"exported_pod"}


def test_every_prometheus_alert_is_expected_to_fire_in_at_least_one_test_scenario() -> None:
    covered = {rules.ALERT_PREFIX + name for _changes, names in SCENARIOS.values() for name in names.split()}
    assert covered == {rule["alert"] for rule in list_rules()}


@pytest.mark.parametrize("value", ["https://docs.example.com/a.html", " https://docs.example.com/a.html#top"])
def test_every_alert_links_to_its_section_if_a_runbook_url_is_set(value: str) -> None:
    target = dataclasses.replace(TARGET, runbook_url=rules.parse_runbook_url(value))
    for rule in rules.build_rule_groups(target)["groups"][0]["rules"]:
        assert (
            rule["annotations"]["runbook_url"] == f"https://docs.example.com/a.html#{rule['alert'].lower()}"
        )


@pytest.mark.parametrize(
    "value", ["alerts.html", "https://", "https://example.com/{{ x }}", "https://user:secret@example.com/"]
)
def test_an_invalid_runbook_url_is_rejected(value: str) -> None:
    with pytest.raises(BadInput, match="runbook_url") as error:
        rules.parse_runbook_url(value)
    assert "secret" not in str(error.value)


def test_every_alert_names_its_runbook_section() -> None:
    for rule in list_rules():
        assert "runbook_url" not in rule["annotations"]
        ((heading, page),) = re.findall(r"^Section (\w+) in (\S+) ", rule["annotations"]["runbook"])
        assert heading == rule["alert"]
        section = (ROOT / page).read_text().split(f"\n{heading}\n~~~")[1]
        assert (
            f"{rule['labels']['severity'].capitalize()}, after {rule['for'][:-1]} minutes." in section[:100]
        )


def test_every_backup_failure_code_that_alerts_ignore_is_a_defined_or_documented_reason_code() -> None:
    page = (ROOT / "docs/docsite/rst/reason_codes.rst").read_text()
    unknown = [code for code in rules.TRANSIENT_BACKUP_FAILURES if code not in reasons.RULES]
    assert all(f"\n``{code}``" in page for code in unknown)


def test_alert_rules_are_omitted_if_their_age_limit_is_zero_or_the_server_has_no_metrics_path() -> None:
    bare = dataclasses.replace(TARGET, metrics_path=None, backup_max_age_hours=0, restore_test_max_age_days=0)
    omitted = {rule["alert"] for rule in list_rules()} - {rule["alert"] for rule in list_rules(bare)}
    assert omitted == {
        rules.ALERT_PREFIX + name for name in ("WriteFailures", "BackupTooOld", "RestoreTestTooOld")
    }


def test_prometheus_accepts_the_scrape_configuration_and_the_rules(tmp_path: pathlib.Path) -> None:
    config = {**render.build_scrape_configs(TARGET), "rule_files": ["rules.yml"]}
    for job in config["scrape_configs"]:  # Debian builds Prometheus without Kubernetes service discovery
        assert job.pop("kubernetes_sd_configs") == [{"role": "pod", "namespaces": {"names": ["mq"]}}]
    run_promtool(
        tmp_path, "check", "config", "config.yml", config=config, rules=rules.build_rule_groups(TARGET)
    )
