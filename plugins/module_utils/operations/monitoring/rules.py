# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Prometheus alert rules of one cluster. Pure.

The metrics of ``status`` describe the moment of its last run, and stay the same until the next run. A ``for``
clause therefore cannot filter out a short disturbance that a run happened to see. Rules on those metrics
ignore a run that coincided with an operation or with the start of a member.
"""

from __future__ import annotations

import re
import typing as t
from collections.abc import Callable, Iterator

from ...base.aliases import Object
from ...base.errors import BadInput
from ...cluster.health.sizing import HIGH_MEMORY_PERCENT
from ...server import log_hold
from ...server.duties import FAILED_TOPICS
from ..schedule.render import WRITING_PLAYBOOKS
from .target import STATUS_MAX_AGE_SECONDS, Target

RUNBOOK_PAGE = "docs/docsite/rst/alerts.rst"  # relative to the installed collection
ALERT_PREFIX = "PlacementCenter"
MEMBERS_JOB = "placement-center-members"  # the ``job`` label of the server's own metrics
AGENTS_JOB = "placement-center-agents"

HOUR_SECONDS, DAY_SECONDS = 3600, 86400
MEMBER_SETTLE_SECONDS = 180  # a leader can take 140 s to reconnect to a restarted member
OPERATION_LEASE_SECONDS = 180  # a live holder renews within seconds; the rest allows for scrapes and clocks
CREDENTIALS_WARNING_DAYS = 7
DISK_WARNING_HOURS = 30  # leaves a day after the alert's delay, also if the rate varies
LOOKBACK_AGE_LIMITS = 5  # enough to add up the running time of a cluster that runs only in office hours
STEPS_PER_AGE_LIMIT = 100  # the running time is sampled this often
# A backup fails with these codes during an upgrade, a drain or hibernation. If such a state lasts, other
# alerts report it. A scheduled Job that fails with one of them still raises an alert.
TRANSIENT_BACKUP_FAILURES = (
    *("operation_running", "asleep", "no_members", "pod_missing", "pod_not_ready", "pod_terminating"),
    *("no_answer", "no_leader", "lagging", "voter_not_fit", "no_voter_fit", "not_safe_to_stop"),
)


class Alert(t.NamedTuple):
    """One alert rule. ``name`` has no prefix, and ``duration`` is the rule's ``for``."""

    name: str
    severity: str
    duration: str
    expression: str
    summary: str


def build_rule_groups(target: Target) -> Object:
    """Return the content of a Prometheus rule file, which is also the ``spec`` of a PrometheusRule."""
    alerts = (
        *_list_member_alerts(target),
        *_list_data_alerts(target),
        *_list_backup_run_alerts(target),
        *_list_listener_alerts(target),
        *_list_process_alerts(target),
    )
    rules = [
        {
            "alert": ALERT_PREFIX + alert.name,
            "expr": alert.expression,
            "for": alert.duration,
            "labels": {"severity": alert.severity, "namespace": target.namespace, "statefulset": target.name},
            "annotations": {
                "summary": f"{target.namespace}/{target.name}: {alert.summary}",
                **_build_runbook_annotations(ALERT_PREFIX + alert.name, target.runbook_url),
            },
        }
        for alert in alerts
    ]
    return {"groups": [{"name": f"placement-center/{target.namespace}/{target.name}", "rules": rules}]}


def parse_runbook_url(value: str | None) -> str:
    """Return the page's address without a fragment; empty if the option is unset.

    :raises BadInput: the value is not an HTTP URL, has credentials, or has braces. Prometheus would expand
        braces as a template.
    """
    url = (value or "").strip().partition("#")[0]
    if url and not re.fullmatch(r"https?://[^\s{}/@]+(/[^\s{}]*)?", url):
        raise BadInput(
            "runbook_url",
            re.sub(r"//.*@", "//", url),
            "it must be an HTTP or HTTPS URL without credentials, spaces or braces.",
            f"Set ``pc_runbook_url`` to the URL at which you serve the page {RUNBOOK_PAGE}.",
        )
    return url


def _build_runbook_annotations(alert_name: str, page_url: str) -> dict[str, str]:
    """Return where the alert's runbook section is, and a link to it if the page has an address."""
    location = f"Section {alert_name} in {RUNBOOK_PAGE} of the Ansible collection robustmq.placement_center"
    link = {"runbook_url": f"{page_url}#{alert_name.lower()}"} if page_url else {}
    return {"runbook": location, **link}


def _unless(expression: str, *exceptions: str) -> str:
    return " unless on () ".join(f"({part})" for part in (expression, *exceptions))


def _any_of(*expressions: str) -> str:
    return " or ".join(f"({part})" for part in expressions)


def _query_replicas(target: Target) -> str:
    return f"max({target.select('kube_statefulset_replicas')})"


def _query_ready(target: Target) -> str:
    return f"max({target.select('kube_statefulset_status_replicas_ready')})"


def _query_operation_running(target: Target) -> str:
    """Return a query that has a result while an operation that may restart members holds the Lease.

    Backups do not count, because a frequent schedule would hide a lost member.
    """
    holder = target.select_lease(
        "kube_lease_owner", "operation", 'lease_holder!=""', 'lease_holder!~".* backup"'
    )
    return f"{target.query_lease_age('operation')} < {OPERATION_LEASE_SECONDS} and on () {holder}"


def _ignore_disturbed_status(target: Target, expression: str) -> str:
    """Return the expression, without a result if the last ``status`` run did not see a settled cluster."""
    checked_at = f"max({target.select_status('status_timestamp_seconds')})"
    # OpenShift drops every kube_*_created metric. A pod has a start time only after it is scheduled.
    started_at = " or ".join(map(target.select_pods, ("kube_pod_created", "kube_pod_start_time")))
    return _unless(
        expression,
        f"{target.query_status('hibernated')} == 1",
        f"{target.query_status('operation_running')} == 1",
        f"{checked_at} - max({started_at}) < {MEMBER_SETTLE_SECONDS}",
    )


def _list_member_alerts(target: Target) -> Iterator[Alert]:
    replicas, ready = _query_replicas(target), _query_ready(target)
    planned = (f"{replicas} == 0", _query_operation_running(target))

    no_leader = _ignore_disturbed_status(target, f"min({target.query_status('raft_leaders')}) == 0")
    yield Alert(
        "NoLeader",
        "critical",
        "2m",
        _unless(_any_of(f"{ready} <= {replicas} / 2", no_leader), *planned),
        "a raft group has no leader, or no majority of the members is Ready. Writes fail.",
    )

    bare_majority = f"{ready} == floor({replicas} / 2) + 1 and {ready} < {replicas}"
    at_risk = f"max({target.query_status('quorum_at_risk')}) == 1"
    at_risk = _unless(_ignore_disturbed_status(target, at_risk), f"{replicas} < 3")
    yield Alert(
        "QuorumAtRisk",
        "critical",
        "10m",
        _unless(_any_of(bare_majority, at_risk), *planned),
        "writes stop if one more member fails.",
    )
    yield Alert(
        "MemberDown",
        "warning",
        "10m",
        _unless(f"{replicas} - {ready} > 0", *planned),
        "{{ $value }} member(s) are missing or not Ready.",
    )
    # A replaced pod counts from 0 again, so the restarts of its predecessor do not keep the alert firing.
    restarts = target.select_pods("kube_pod_container_status_restarts_total")
    # A new image restarts the server in its pod, which is no crash.
    containers = target.select_pods("kube_pod_container_info")
    images = f"count by (pod, container, image_spec) (count_over_time({containers}[30m]))"
    new_image = f"count by (pod, container) ({images}) > 1"
    crashes = f"(increase({restarts}[30m]) and {restarts} > 3) unless on (pod, container) {new_image}"
    yield Alert(
        "MemberRestarting",
        "warning",
        "5m",
        _unless(f"max by (pod) ({crashes}) > 3", *planned),
        "pod {{ $labels.pod }} keeps restarting.",
    )

    if target.metrics_path:
        failures, requests = (
            f"sum(rate({target.select(f'raft_write_{kind}_total')}[2m]))" for kind in ("failures", "requests")
        )
        yield Alert(
            "WriteFailures",
            "critical",
            "10m",
            _unless(f"{failures} / {requests} > 0.05", *planned),
            "{{ $value | humanizePercentage }} of the raft writes fail.",
        )


def _list_data_alerts(target: Target) -> Iterator[Alert]:
    hibernating = f"{_query_replicas(target)} == 0"
    findings = target.query_status("reason", 'code=~"content_missing|content_surplus|content_stale"')
    incomplete = f"max by (pod) ({target.query_status('missing_records')} > 0 or {findings} > 0)"
    yield Alert(
        "MemberIncomplete",
        "critical",
        "5m",
        _unless(_ignore_disturbed_status(target, incomplete), hibernating, _query_operation_running(target)),
        "member {{ $labels.pod }} does not have the same records as the other members.",
    )

    several = target.query_status("reason", 'code="brokers_several"')
    yield Alert(
        "SeveralBrokers",
        "critical",
        "2m",
        _unless(f"max({several}) > 0", hibernating),
        "more than one broker is registered, so clients can receive other clients' messages.",
    )
    if target.broker_pvc:
        ready = target.select_broker("kube_statefulset_status_replicas_ready")
        yield Alert(
            "BrokerDown",
            "critical",
            "3m",  # an old broker can need two minutes to restart
            _unless(f"max({ready}) == 0", hibernating, _query_operation_running(target)),
            "the broker is not Ready, so MQTT clients cannot connect.",
        )
        yield Alert(
            "DutyFailed",
            "warning",
            "5m",
            f"min by (pod, duty) ({target.select('placement_center_agent_duty_working')}) == 0",
            "the duty {{ $labels.duty }} of the agent in pod {{ $labels.pod }} does not work.",
        )
    stalled = f"min({target.query_status('messages_flow')}) == 0"
    yield Alert(
        "MessagesNotFlowing",
        "critical",
        "2m",
        _unless(_ignore_disturbed_status(target, stalled), hibernating, _query_operation_running(target)),
        "MQTT clients are not served: the broker or a listener is down, or test messages have failed.",
    )
    failed_writes = f"max({target.query_status('broker_failed_writes')})"
    yield Alert(
        "BrokerWritesFailed",
        "critical",
        "2m",
        f"increase({failed_writes}[{STATUS_MAX_AGE_SECONDS}s:1m]) > 0",
        "the broker has failed to store messages. MQTT 3.1.1 clients got no error, so theirs are lost.",
    )
    counter = target.select("placement_center_agent_events_total", f'duty="{FAILED_TOPICS}"')
    counted = f"max(increase({counter}[{STATUS_MAX_AGE_SECONDS}s]))"
    reported = f"increase(max({target.query_status('broker_failed_topics')})[{STATUS_MAX_AGE_SECONDS}s:1m])"
    yield Alert(
        "TopicCreationFailed",
        "critical",
        "2m",
        f"({counted} or {reported}) > 0",
        "the broker has failed to create topics. MQTT 3.1.1 clients got no error, so messages are lost.",
    )

    room = f"min by (group) ({target.query_status('log_hold_room_entries')})"
    yield Alert(
        "LogHoldFilling",
        "critical",
        "2m",
        _unless(f"{room} < {log_hold.LIMITS.max_entries // 2}", hibernating),
        "the log hold, which keeps the raft log for an absent member, has room for only {{ $value }} more"
        " entries in raft group {{ $labels.group }}.",
    )

    # A volume that is being filled from the other members grows fast, so the trend counts only above half.
    free = target.query_volumes("available_bytes")
    free_ratio = f"{free} / {target.query_volumes('capacity_bytes')}"
    is_watched = f"{free_ratio} < 0.5"
    if target.broker_pvc:  # messages can fill the second half of a small volume within a day
        own = target.select_in_namespace(
            "kubelet_volume_stats_capacity_bytes", f'persistentvolumeclaim="{target.broker_pvc}"'
        )
        is_watched = _any_of(is_watched, f"{free_ratio} < 0.8 and on (persistentvolumeclaim) {own}")
    filling = f"({is_watched}) and predict_linear({free}[6h:5m], {DISK_WARNING_HOURS * HOUR_SECONDS}) < 0"
    yield Alert(
        "DiskFilling",
        "warning",
        "30m",
        _any_of(filling, f"{free_ratio} < 0.05"),
        "PVC {{ $labels.persistentvolumeclaim }} is almost full, or will be full within"
        f" {DISK_WARNING_HOURS} hours.",
    )
    used = target.query_servers("container_memory_rss")
    limit = target.query_servers("kube_pod_container_resource_limits", 'resource="memory"')
    yield Alert(
        "MemoryHigh",
        "warning",
        "5m",
        f"{used} / {limit} > {HIGH_MEMORY_PERCENT / 100}",
        "pod {{ $labels.pod }} uses {{ $value | humanizePercentage }} of its memory limit.",
    )

    if hours := target.backup_max_age_hours:
        expression = _query_too_old(target, "last-backup", hours * HOUR_SECONDS)
        yield Alert("BackupTooOld", "critical", "15m", expression, f"no backup has succeeded in {hours} h.")
    if days := target.restore_test_max_age_days:
        expression = _query_too_old(target, "last-drill", days * DAY_SECONDS)
        if not target.expects_restore_tests:
            has_passed = target.select_lease("kube_lease_renew_time", "last-drill")
            is_scheduled = target.select_cronjob("kube_cronjob_status_active", "drill")
            expression = f"({expression}) and on () ({_any_of(has_passed, is_scheduled)})"
        summary = f"no restore test has passed in {days} day(s)."
        yield Alert("RestoreTestTooOld", "warning", "15m", expression, summary)

    yield Alert(
        "BackupIncomplete",
        "warning",
        "15m",
        f"min({target.query_status('backup_complete')}) == 0",
        "the newest backup is missing the messages of a volume.",
    )


def _list_backup_run_alerts(target: Target) -> Iterator[Alert]:
    """Yield the alerts about failed backups and restore tests. They work with only kube-state-metrics."""

    def query_each_playbook(build_query: Callable[[Target, str], str]) -> str:
        queries = (_add_label(build_query(target, each), "operation", each) for each in WRITING_PLAYBOOKS)
        return _unless(_any_of(*queries), f"{_query_replicas(target)} == 0")

    yield Alert(
        "BackupFailed",
        "warning",
        "5m",
        query_each_playbook(_query_failure),
        "the last {{ $labels.operation }} failed with reason code {{ $labels.reason }}.",
    )
    yield Alert(
        "BackupNotStarted",
        "warning",
        "15m",  # allows for a new node and the download of the image
        query_each_playbook(_query_waiting_job),
        "the Job of the scheduled {{ $labels.operation }} has no running pod.",
    )


def _add_label(expression: str, name: str, value: str) -> str:
    return f'label_replace({expression}, "{name}", "{value}", "", "")'


def _query_failure(target: Target, playbook: str) -> str:
    """Return a query that has a result, with the label ``reason``, if the playbook's last run has failed.

    A run records its reason code on a Lease. If a Job cannot do that, its CronJob still shows the failure.
    Only ``status`` notices that any other run was killed.
    """
    transient = "|".join(TRANSIENT_BACKUP_FAILURES)
    lease = target.select_lease("kube_lease_owner", f"last-{playbook}", f'lease_holder!~"|{transient}"')
    recorded = f'max by (reason) (label_replace({lease}, "reason", "$1", "lease_holder", "(.+)"))'
    results = target.query_status("operation_success", f'operation="{playbook}"', f'reason!~"{transient}"')
    reported = f"min by (reason) ({results}) == 0"

    due_at, active, succeeded_at = (
        f"max({target.select_cronjob(f'kube_cronjob_status_{name}', playbook)})"
        for name in ("last_schedule_time", "active", "last_successful_time")
    )
    ended = f"{due_at} and {active} == 0"
    # The window keeps the failure visible while the next Job runs.
    last_ended = f"({ended}) or max_over_time(({ended})[1h:1m])"
    job_failed = f"({last_ended}) > ({succeeded_at} or vector(0)) and {due_at}"
    return " or on () ".join((recorded, reported, _add_label(job_failed, "reason", "schedule_failed")))


def _query_waiting_job(target: Target, playbook: str) -> str:
    active = target.select_cronjob("kube_cronjob_status_active", playbook)
    return _unless(f"max({active}) > 0", target.query_job_pods(playbook, 'phase="Running"'))


def _query_certificate(target: Target, name: str) -> str:
    """Return a query for a fact about the served certificate. The last ``status`` may predate a renewal."""
    agent = target.select(f"placement_center_agent_certificate_{name}")
    # The window covers the restart that loads the renewal.
    return f"(min(last_over_time({agent}[5m])) or min({target.query_status(f'broker_certificate_{name}')}))"


def _list_listener_alerts(target: Target) -> Iterator[Alert]:
    hibernating = f"{_query_replicas(target)} == 0"
    down = f"min by (listener) ({target.query_status('broker_listener_up')}) == 0"
    yield Alert(
        "ListenerDown",
        "critical",
        "2m",
        _unless(_ignore_disturbed_status(target, down), hibernating, _query_operation_running(target)),
        "the broker's listener {{ $labels.listener }} does not serve new clients.",
    )
    expired = f"{_query_certificate(target, 'expiry_timestamp_seconds')} < time()"
    yield Alert(
        "CertificateExpired",
        "critical",
        "2m",
        _unless(expired, hibernating),
        "the broker serves an expired certificate, so TLS clients cannot connect.",
    )
    yield Alert(
        "CertificateExpiring",
        "warning",
        "15m",
        _unless(f"{_query_certificate(target, 'expiring')} == 1", expired, hibernating),
        "the certificate that the broker serves is about to expire.",
    )
    yield Alert(
        "CertificateNotLoaded",
        "warning",
        "15m",
        _unless(f"{_query_certificate(target, 'current')} == 0", hibernating),
        "the broker does not serve the certificate that its TLS Secret has.",
    )


def _query_too_old(target: Target, lease: str, limit_seconds: int) -> str:
    """Return a query that has a result if the Lease is older than the limit, or was never renewed.

    Nothing can be backed up during hibernation. So for a cluster that hibernated within the limit, only the
    time in which it was running counts.
    """
    never = _unless(
        f"max({target.select_lease('kube_lease_owner', lease)})",
        target.select_lease("kube_lease_renew_time", lease),
    )
    has_hibernated = f"min_over_time({target.select('kube_statefulset_replicas')}[{limit_seconds}s]) == 0"
    return _unless(
        _any_of(f"{target.query_lease_age(lease)} > {limit_seconds}", never),
        f"{_query_replicas(target)} == 0",
        _unless(has_hibernated, _query_ran_longer_than(target, lease, limit_seconds)),
    )


def _query_ran_longer_than(target: Target, lease: str, limit_seconds: int) -> str:
    """Return a query that has a result if the running time since the Lease's renewal exceeds the limit."""
    # Inside a subquery, time() is the time of each step, and ``@ end()`` selects the Lease as it is now.
    before_renewal = f"{target.select_lease('kube_lease_renew_time', lease)} @ end() > time()"
    running = _unless(f"{_query_replicas(target)} > 0", before_renewal)
    steps = f"[{LOOKBACK_AGE_LIMITS * limit_seconds}s:{limit_seconds // STEPS_PER_AGE_LIMIT}s]"
    return f"count_over_time(({running}){steps}) > {STEPS_PER_AGE_LIMIT}"


def _list_process_alerts(target: Target) -> Iterator[Alert]:
    yield Alert(
        "OperationUnfinished",
        "warning",
        "15m",
        _unless(f"max({target.query_status('operation_unfinished')}) == 1", _query_operation_running(target)),
        "an operation stopped halfway, and no run is finishing it.",
    )
    # Other operations are started by a person, who logs in again for the next run.
    expiry = target.query_status("credentials_expiry_timestamp_seconds", 'used_by=~"status|backup|drill"')
    yield Alert(
        "CredentialsExpiring",
        "warning",
        "15m",
        f"min by (used_by) ({expiry}) - time() < {CREDENTIALS_WARNING_DAYS * DAY_SECONDS}",
        f"the credentials for {{{{ $labels.used_by }}}} expire within {CREDENTIALS_WARNING_DAYS} days.",
    )
    silent_sources = (
        _add_label(f"count({expression})", "source", source)
        for source, expression in _query_silent_sources(target).items()
    )
    yield Alert(
        "MonitoringSilent",
        "warning",
        "15m",
        " or ".join(silent_sources),
        "no current metrics from {{ $labels.source }}. Alerts that need them cannot fire.",
    )


def _query_silent_sources(target: Target) -> dict[str, str]:
    """Return, for each source of metrics, a query that has a result while that source delivers nothing."""
    window = f"[{STATUS_MAX_AGE_SECONDS}s]"
    checked_at = target.select_status("status_timestamp_seconds")
    lease = target.select_lease("kube_lease_owner", "last-backup")
    has_members = f"{_query_ready(target)} > 0"
    queries = {
        "kube-state-metrics": _any_of(
            f"absent({target.select('kube_statefulset_replicas')})",
            f"absent({lease})",
            _unless(has_members, target.select_pods("kube_pod_status_phase")),
            _unless(
                target.query_job_pods("backup", 'phase="Succeeded"'),
                target.select_cronjob("kube_cronjob_status_last_successful_time", "backup"),
            ),
        ),
        # A kubelet that Prometheus scrapes still has no statistics of hostPath volumes.
        "kubelet": _unless(has_members, target.query_volumes("capacity_bytes"), "kubelet_running_pods"),
        "cadvisor": _unless(has_members, target.query_servers("container_memory_rss")),
        "status": _any_of(
            f"time() - max({checked_at}) > {STATUS_MAX_AGE_SECONDS}",
            target.keep_newest_source(
                f"max_over_time({target.select_status('status_success')}{window}) == 0"
            ),
            # A Pushgateway that has restarted is empty until the next run. A new set-up gets the same time.
            f"absent_over_time({checked_at}{window}) and on () {lease} offset {STATUS_MAX_AGE_SECONDS}s",
        ),
    }
    if target.metrics_path:
        scraped = target.select("up", f'job="{MEMBERS_JOB}"')
        queries["members"] = _unless(has_members, f"{scraped} == 1")
    if target.broker_pvc:
        is_ready = target.select_in_namespace("kube_pod_status_ready", 'condition="true"')
        scraped = target.select("up", f'job="{AGENTS_JOB}"')
        queries["agents"] = f"{scraped} == 0 and on (pod) {is_ready} == 1"
    return queries
