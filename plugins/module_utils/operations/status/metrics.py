# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats results of ``pc_health`` as text that both Prometheus and OpenMetrics parsers accept. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Iterator, Mapping

from ...base.aliases import Object

PREFIX = "placement_center_"
# Every metric is a gauge. A value that is unknown has no sample.
DESCRIPTIONS = {
    "status_timestamp_seconds": "When the status check ran.",
    "status_success": "1 if the status check could read the cluster from the Kubernetes API.",
    "healthy": "1 if the cluster passed all health checks.",
    "reason": "1 for each reason code that the status check reported.",
    "writes_possible": "1 if every raft group has a leader that a majority follows.",
    "messages_flow": "1 if MQTT test messages passed through a broker on every test topic.",
    "broker_failed_writes": "The number of messages that the broker has failed to store since it started.",
    "broker_failed_topics": "The number of topic creations that have failed since the broker started.",
    "broker_listener_up": "1 if an exposed listener of the broker passed its test.",
    "broker_certificate_expiry_timestamp_seconds": "When the certificate that the broker serves expires.",
    "broker_certificate_expiring": "1 if the served certificate has expired or is about to expire.",
    "broker_certificate_current": "1 if the broker serves the certificate that its TLS Secret has.",
    "broker_connections": "The number of connections to the broker.",
    "broker_sessions": "The number of MQTT sessions in the broker.",
    "broker_subscriptions": "The number of subscriptions in the broker.",
    "broker_topics": "The number of topics that the broker knows.",
    "broker_received_messages": "The number of messages that the broker has received since it started.",
    "broker_sent_messages": "The number of messages that the broker has sent since it started.",
    "broker_failed_logins": "The number of MQTT logins that the broker has rejected since it started.",
    "quorum_at_risk": "1 if the failure of one more member would stop writes, or if writes have stopped.",
    "hibernated": "1 if the hibernate playbook has stopped the cluster.",
    "raft_voters": "The number of voters in a raft group.",
    "raft_leaders": "1 if a raft group has exactly one leader, otherwise 0.",
    "raft_leader": "1 for the pod that leads a raft group, 0 for the others.",
    "raft_term": "The term of a raft group's leader.",
    "raft_lag_entries": "The number of raft log entries by which a member lags its leader.",
    "log_hold_room_entries": "The number of further raft log entries that the log hold can keep.",
    "member_ready": "1 if a member's pod is Ready.",
    "content_compared": "1 if a member's records were compared with the other members' records.",
    "missing_records": "The number of records that a member is missing or has in an outdated version.",
    "single_copy_topics": "The number of topics that have their only good copy on a member.",
    "volume_free_bytes": "The free space on a member's volume.",
    "volume_capacity_bytes": "The size of a member's volume.",
    "backup_timestamp_seconds": "When the newest usable backup was created; 0 if there is none.",
    "backup_complete": "1 if the newest usable backup has the messages of every volume.",
    "restore_test_timestamp_seconds": "When a backup last passed a restore test; 0 if none has.",
    "unprotected_entries": "The number of raft log entries that were applied after the newest backup.",
    "operation_success": "1 if the last run of an operation succeeded.",
    "operation_timestamp_seconds": "When the last run of an operation ended.",
    "operation_running": "1 if an operation was running during the status check.",
    "operation_unfinished": "1 if an operation has stopped halfway and no run continues it.",
    "credentials_expiry_timestamp_seconds": "When the Kubernetes credentials that a playbook used expire.",
}

Labels = Mapping[str, str]
Sample: t.TypeAlias = "tuple[str, Labels, float | None]"


def render_metrics(clusters: Iterable[tuple[Labels, Object]], now: float) -> str:
    """Return the metrics of one or more clusters.

    :param clusters: each cluster's labels and its ``pc_health`` result. For a check that failed without a
        result, pass a dictionary with the key ``reason``.
    """
    series: dict[str, dict[str, float]] = {name: {} for name in DESCRIPTIONS}
    for cluster_labels, result in clusters:
        for name, labels, value in _list_samples(result, cluster_labels.get("statefulset", ""), now):
            if value is not None:
                series[name][_format_labels({**cluster_labels, **labels})] = value

    lines = []
    for name, values in series.items():
        if values:
            lines += [f"# HELP {PREFIX}{name} {DESCRIPTIONS[name]}", f"# TYPE {PREFIX}{name} gauge"]
            lines += [f"{PREFIX}{name}{{{labels}}} {int(value)}" for labels, value in values.items()]
    return "\n".join([*lines, "# EOF", ""])


def _format_labels(labels: Labels) -> str:
    escapes = str.maketrans({"\\": r"\\", '"': r"\"", "\n": r"\n"})
    return ",".join(f'{name}="{str(value).translate(escapes)}"' for name, value in labels.items())


def _list_samples(result: Object, name: str, now: float) -> Iterator[Sample]:
    problems = result.get("reasons")
    if problems is None:
        problems = [{"code": result.get("reason") or "failed"}]
    was_read = bool(result.get("rollout")) or any(problem["code"] == "set_missing" for problem in problems)
    yield "status_timestamp_seconds", {}, now
    yield "status_success", {}, was_read
    yield "healthy", {}, bool(result.get("healthy"))
    for severity, findings in (("problem", problems), ("warning", result.get("concerns") or ())):
        for finding in findings:
            pod = "" if finding.get("member") is None else f"{name}-{finding['member']}"
            yield "reason", {"code": finding["code"], "severity": severity, "pod": pod}, 1
    yield "credentials_expiry_timestamp_seconds", {"used_by": "status"}, result.get("credentials_expire")
    if was_read and "members" in result:
        yield from _list_raft_samples(result)
        yield from _list_broker_samples(result)
        yield from _list_member_samples(result)
        yield from _list_protection_samples(result.get("protection") or {}, result.get("operations") or {})


def _list_raft_samples(result: Object) -> Iterator[Sample]:
    yield "writes_possible", {}, result["writes_possible"]
    yield "messages_flow", {}, result.get("messages_flow")
    yield "broker_failed_writes", {}, result.get("broker_failed_writes")
    yield "broker_failed_topics", {}, result.get("broker_failed_topics")
    yield "quorum_at_risk", {}, result["quorum_at_risk"]
    for group in result["groups"]:
        labels = {"group": group["name"]}
        yield "raft_voters", labels, len(group["voters"])
        yield "raft_leaders", labels, group["leader"] is not None
        yield "raft_term", labels, group["term"]
        yield "log_hold_room_entries", labels, result.get("log_hold_room", {}).get(group["name"])
        for member in result["members"]:
            member_labels = {**labels, "pod": member["name"]}
            yield "raft_leader", member_labels, member["ordinal"] == group["leader"]
            yield "raft_lag_entries", member_labels, member["lags"].get(group["name"])


def _list_broker_samples(result: Object) -> Iterator[Sample]:
    for name, is_serving in (result.get("broker_listeners") or {}).items():
        yield "broker_listener_up", {"listener": name}, is_serving
    if certificate := result.get("broker_certificate"):
        yield "broker_certificate_expiry_timestamp_seconds", {}, certificate["expires"]
        yield "broker_certificate_expiring", {}, certificate["expiring"]
        yield "broker_certificate_current", {}, certificate["matches_secret"]
    for name, value in (result.get("broker_statistics") or {}).items():
        yield f"broker_{name}", {}, value


def _list_member_samples(result: Object) -> Iterator[Sample]:
    single_copies = result["single_copy_topics"]
    topic_counts = {entry["member"]: entry["count"] for entry in single_copies or ()}
    for member in result["members"]:
        labels, content, disk = {"pod": member["name"]}, member["content"], member["disk"] or {}
        yield "member_ready", labels, member["ready"]
        yield "content_compared", labels, content is not None
        yield "missing_records", labels, content["missing"] + content["stale"] if content else None
        if single_copies is not None:
            yield "single_copy_topics", labels, topic_counts.get(member["ordinal"], 0)
        yield "volume_free_bytes", labels, disk.get("free_bytes")
        yield "volume_capacity_bytes", labels, disk.get("capacity_bytes")


def _list_protection_samples(protection: Object, operations: Object) -> Iterator[Sample]:
    yield "backup_timestamp_seconds", {}, protection.get("backup_time")
    if protection.get("backup_id"):
        yield "backup_complete", {}, protection["backup_complete"]
    yield "restore_test_timestamp_seconds", {}, protection.get("restore_test_time")
    for group, count in (protection.get("unprotected_entries") or {}).items():
        yield "unprotected_entries", {"group": group}, count
    yield "hibernated", {}, operations.get("hibernated")
    yield "operation_running", {}, operations.get("running")
    yield "operation_unfinished", {}, operations.get("unfinished")
    for run in operations.get("last") or ():
        labels = {"operation": run["operation"]}
        yield (
            "operation_success",
            {**labels, "state": run["state"], "reason": run["reason"]},
            run["succeeded"],
        )
        yield "operation_timestamp_seconds", labels, run["ended"]
        yield "credentials_expiry_timestamp_seconds", {"used_by": run["operation"]}, run["credentials_expire"]
