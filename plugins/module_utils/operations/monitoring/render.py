# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the monitoring objects of one cluster, and the plain files that can replace some of them. Pure."""

from __future__ import annotations

import json
import re
import typing as t
from collections.abc import Mapping, Sequence

from ...agent.settings import METRICS_PATH
from ...base.aliases import Object
from ...cluster import names
from ...cluster.names import MONITORING_LABEL
from ...render import agent
from ..schedule.render import METRICS_LABEL
from .dashboard import build_dashboard
from .rules import AGENTS_JOB, MEMBERS_JOB, build_rule_groups
from .target import Target

SCRAPE_INTERVAL = "30s"
OPERATOR_KINDS = ("PodMonitor", "PrometheusRule")
API_VERSION_BY_KIND = {
    **dict.fromkeys(OPERATOR_KINDS, "monitoring.coreos.com/v1"),
    "ConfigMap": "v1",
    "Lease": "coordination.k8s.io/v1",
    "NetworkPolicy": "networking.k8s.io/v1",
}
RULES_FILE, SCRAPE_FILE, DASHBOARD_FILE = FILE_NAMES = ("rules.yml", "scrape.yml", "dashboard.json")


class ObjectKey(t.NamedTuple):
    """One of the monitoring objects. Its name is ``NAME-suffix``."""

    kind: str
    suffix: str


BACKUP_LEASE, DRILL_LEASE = ObjectKey("Lease", "last-backup"), ObjectKey("Lease", "last-drill")
POLICY = ObjectKey("NetworkPolicy", names.MONITORING_POLICY_SUFFIX)
BROKER_POLICY = ObjectKey("NetworkPolicy", "broker-scrapers")
PUSHGATEWAY_POLICY = ObjectKey("NetworkPolicy", "metrics-scrapers")
MEMBERS_MONITOR, STATUS_MONITOR = ObjectKey("PodMonitor", "members"), ObjectKey("PodMonitor", "status")
AGENTS_MONITOR, BROKER_MONITOR = ObjectKey("PodMonitor", "agents"), ObjectKey("PodMonitor", "broker-agent")
RULES, DASHBOARD = ObjectKey("PrometheusRule", "alerts"), ObjectKey("ConfigMap", "dashboard")
COMMON_KEYS = (BACKUP_LEASE, DRILL_LEASE, POLICY, BROKER_POLICY, PUSHGATEWAY_POLICY)
# Plain files replace these.
OPERATOR_KEYS = (MEMBERS_MONITOR, AGENTS_MONITOR, BROKER_MONITOR, STATUS_MONITOR, RULES, DASHBOARD)


class ScrapeJob(t.NamedTuple):
    """Pods to scrape. ``labels`` are set on every series; without any, the pods' own series labels win."""

    pod_labels: Mapping[str, str]
    port_name: str
    path: str
    labels: Mapping[str, str]


def build_reference(namespace: str, name: str, key: ObjectKey) -> Object:
    """Return the fields that identify a monitoring object."""
    metadata = {"name": f"{name}-{key.suffix}", "namespace": namespace}
    return {"apiVersion": API_VERSION_BY_KIND[key.kind], "kind": key.kind, "metadata": metadata}


def _build_object(target: Target, key: ObjectKey, **fields: Object) -> Object:
    obj = build_reference(target.namespace, target.name, key)
    obj["metadata"]["labels"] = {MONITORING_LABEL: target.name}
    return {**obj, **fields}


def build_lease(target: Target, key: ObjectKey, renew_time: str | None, existing: Object | None) -> Object:
    """Return a Lease that records the last success. An existing Lease keeps its time.

    :param renew_time: the time for a new Lease; None if there has been no success.
    """
    if existing:
        renew_time = (existing.get("spec") or {}).get("renewTime")
    lease = _build_object(target, key, spec={"renewTime": renew_time} if renew_time else {})
    if existing:  # a backup that ends in the meantime must not have its time overwritten
        lease["metadata"]["resourceVersion"] = existing["metadata"]["resourceVersion"]
    return lease


def list_peers(policy: Object) -> list[Object]:
    """Return the peers of all ingress rules of a NetworkPolicy."""
    return [peer for rule in policy["spec"].get("ingress") or () for peer in rule.get("from") or ()]


def build_policy(
    target: Target, key: ObjectKey, main_policy: Object, scrapers: Sequence[Object], *ports: int
) -> Object:
    """Return a NetworkPolicy that admits the scrapers to ports of the pods that ``main_policy`` protects.

    Alone, the new policy would block all other traffic to those pods. The main policy therefore owns the new
    one, and Kubernetes deletes both together.
    """
    rule = {"from": list(scrapers), "ports": [{"port": port, "protocol": "TCP"} for port in ports]}
    spec = {
        "podSelector": main_policy["spec"]["podSelector"],
        "policyTypes": ["Ingress"],
        "ingress": [rule],
    }
    policy = _build_object(target, key, spec=spec)
    owner = {field: main_policy["metadata"][field] for field in ("name", "uid")}
    policy["metadata"]["ownerReferences"] = [
        {"apiVersion": policy["apiVersion"], "kind": policy["kind"], **owner}
    ]
    return policy


def _list_scrape_jobs(target: Target) -> dict[ObjectKey, ScrapeJob]:
    jobs = {STATUS_MONITOR: ScrapeJob({METRICS_LABEL: target.name}, "metrics", "/metrics", {})}
    if target.metrics_path:
        labels = {"job": MEMBERS_JOB, "statefulset": target.name}
        jobs[MEMBERS_MONITOR] = ScrapeJob(
            target.member_labels, target.metrics_port_name, target.metrics_path, labels
        )
    if target.broker_pvc:  # a pod that has no agent yet has no port with this name, and is not scraped
        labels = {"job": AGENTS_JOB, "statefulset": target.name}
        broker_labels = names.build_selector_labels(target.broker_name)
        jobs[AGENTS_MONITOR] = ScrapeJob(target.member_labels, agent.NAME, METRICS_PATH, labels)
        jobs[BROKER_MONITOR] = ScrapeJob(broker_labels, agent.NAME, METRICS_PATH, labels)
    return jobs


def format_dashboard(target: Target) -> str:
    """Return the dashboard as JSON text."""
    return json.dumps(build_dashboard(target), indent=2) + "\n"


def build_operator_objects(target: Target) -> dict[ObjectKey, Object]:
    """Return the PodMonitors, the PrometheusRule, and the ConfigMap for Grafana's dashboard sidecar."""
    objects = {}
    for key, job in _list_scrape_jobs(target).items():
        endpoint: Object = {"port": job.port_name, "path": job.path, "interval": SCRAPE_INTERVAL}
        if job.labels:
            endpoint["relabelings"] = [
                {"action": "replace", "targetLabel": label, "replacement": value}
                for label, value in job.labels.items()
            ]
        else:
            endpoint["honorLabels"] = True
            # The Operator would put the Pushgateway's pod on every series that names no member.
            endpoint["relabelings"] = [{"action": "labeldrop", "regex": "pod|container"}]
        spec = {"selector": {"matchLabels": dict(job.pod_labels)}, "podMetricsEndpoints": [endpoint]}
        objects[key] = _build_object(target, key, spec=spec)

    objects[RULES] = _build_object(target, RULES, spec=build_rule_groups(target))
    # The sidecar writes the dashboards of all namespaces into one directory.
    files = {f"{target.namespace}.{target.name}.json": format_dashboard(target)}
    objects[DASHBOARD] = _build_object(target, DASHBOARD, data=files)
    objects[DASHBOARD]["metadata"]["labels"]["grafana_dashboard"] = "1"
    return objects


def build_scrape_configs(target: Target) -> Object:
    """Return the Prometheus scrape configuration that is equivalent to the PodMonitors."""
    configs = []
    for key, job in _list_scrape_jobs(target).items():
        required = {
            f"label_{re.sub(r'[^A-Za-z0-9]', '_', name)}": text for name, text in job.pod_labels.items()
        }
        required["container_port_name"] = job.port_name
        steps: list[Object] = [
            {"action": "keep", "source_labels": [f"__meta_kubernetes_pod_{name}"], "regex": re.escape(text)}
            for name, text in required.items()
        ]
        if job.labels:
            steps.append({"source_labels": ["__meta_kubernetes_pod_name"], "target_label": "pod"})
            labels = {"namespace": target.namespace, **job.labels}
            steps += [{"target_label": label, "replacement": value} for label, value in labels.items()]
        configs.append(
            {
                "job_name": f"{target.namespace}/{target.name}-{key.suffix}",
                "scrape_interval": SCRAPE_INTERVAL,
                "metrics_path": job.path,
                "honor_labels": not job.labels,
                "kubernetes_sd_configs": [{"role": "pod", "namespaces": {"names": [target.namespace]}}],
                "relabel_configs": steps,
            }
        )
    return {"scrape_configs": configs}
