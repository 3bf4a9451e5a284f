# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The monitoring playbook with the real Prometheus Operator and kube-prometheus-stack's label selectors."""

from __future__ import annotations

import base64
import gzip
import json
import pathlib
import typing as t
from collections.abc import Callable, Iterator

import pytest
import urllib3
import yaml

from testbed import conda
from tests.integration.support.access.operator_account import Operator, load_documented_roles
from tests.integration.support.cluster import NAME, Cluster, Object, PlaybookResult, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.playbooks.schedule_runs import create_schedules
from tests.integration.support.services.local_programs import run_server
from tests.integration.support.services.monitoring import (
    install_operator_crds,
    run_prometheus_operator,
)

pytestmark = pytest.mark.long

V0_4: Object = {"pc_profile": "v0_4", "pc_image": "ghcr.io/robustmq/robustmq:v0.4.11", "pc_replicas": 1}
NAMESPACE_LABEL = "kubernetes.io/metadata.name"


@pytest.fixture
def prometheus_stack(cluster: Cluster) -> Iterator[Cluster]:
    """Yield another namespace, with a Prometheus object that has no pods."""
    install_operator_crds()
    prometheus_cluster = Cluster(f"{cluster.namespace}-stack")
    spec: Object = {"replicas": 0}
    for kind in ("rule", "podMonitor"):
        spec[f"{kind}Selector"] = {"matchLabels": {"release": "stack"}}
        # The chart selects all namespaces, which would change the labels in tests that run at the same time.
        spec[f"{kind}NamespaceSelector"] = {"matchLabels": {NAMESPACE_LABEL: cluster.namespace}}
    prometheus = {
        "apiVersion": "monitoring.coreos.com/v1",
        "kind": "Prometheus",
        "metadata": {"name": "main"},
        "spec": spec,
    }
    kubectl("create", "namespace", prometheus_cluster.namespace)
    kubectl("create", "-n", prometheus_cluster.namespace, "-f", "-", text=json.dumps(prometheus))
    yield prometheus_cluster
    prometheus_cluster.remove()


def read_generated_config(prometheus_stack: Cluster) -> tuple[list[str], list[str]]:
    """Return the rule files that the Operator has written, and the PodMonitors that became scrape jobs."""
    secret = wait_until(lambda: prometheus_stack.find("secret", "prometheus-main"))
    config = yaml.safe_load(gzip.decompress(base64.b64decode(secret["data"]["prometheus.yaml.gz"])))
    files = prometheus_stack.find("configmap", "prometheus-main-rulefiles-0").get("data", {})
    return list(files.values()), sorted(job["job_name"].split("/")[2] for job in config["scrape_configs"])


def list_alerts_in_prometheus(rule_file: str, folder: pathlib.Path) -> set[str]:
    (folder / "rules.yml").write_text(rule_file)
    (folder / "prometheus.yml").write_text("rule_files: [rules.yml]")
    with run_server("prometheus", [str(conda.install_program("prometheus"))], folder) as address:
        (group,) = urllib3.request("GET", f"http://{address}/api/v1/rules", timeout=30).json()["data"][
            "groups"
        ]
    return {rule["name"] for rule in group["rules"]}


def has_warning(run: PlaybookResult, text: str) -> bool:
    output = " ".join(run.output.split())
    return text in output and "No action is needed" not in output


def test_prometheus_operator_loads_the_alert_rules_and_later_runs_keep_them_and_admit_the_scraper(
    cluster: Cluster, prometheus_stack: Cluster, operator: Callable[..., Operator], tmp_path: pathlib.Path
) -> None:
    account, (role, cluster_role) = operator(), load_documented_roles("operator")[:2]
    account.grant(role)
    cluster.play_successfully("deploy", **V0_4)
    generation = cluster.get("statefulset", NAME)["metadata"]["generation"]

    def run_monitoring(**variables: t.Any) -> PlaybookResult:
        return cluster.play_successfully(
            "monitoring", quick=False, pc_kubeconfig=account.kubeconfig, **variables
        )

    failure = cluster.play("monitoring", quick=False, pc_kubeconfig=account.kubeconfig).failure()
    assert failure["reason"] == "forbidden" and "pc_monitoring_labels" in failure["hint"], failure
    with run_prometheus_operator(tmp_path, cluster.namespace, prometheus_stack.namespace):
        assert read_generated_config(prometheus_stack) == ([], [])

        account.grant(cluster_role)
        assert not has_warning(run_monitoring(), "pc_monitoring_labels")
        monitors = [f"{NAME}-{suffix}" for suffix in ("agents", "broker-agent", "members", "status")]
        loaded = wait_until(
            lambda: read_generated_config(prometheus_stack),
            lambda config: config[0] and config[1] == monitors,
        )
        (group,) = cluster.get("prometheusrule", f"{NAME}-alerts")["spec"]["groups"]
        assert list_alerts_in_prometheus(loaded[0][0], tmp_path) == {rule["alert"] for rule in group["rules"]}

        assert has_warning(run_monitoring(pc_monitoring_labels={"release": "wrong"}), "No Prometheus loads")
        wait_until(lambda: read_generated_config(prometheus_stack) == ([], []))
        run_monitoring(pc_monitoring_labels={})
        wait_until(lambda: read_generated_config(prometheus_stack) == loaded)

    account.grant({**cluster_role, "rules": []})
    later = run_monitoring()
    assert not later.changed and not has_warning(later, "pc_monitoring_labels")
    cluster.play_successfully("deploy", pc_monitoring_labels={"release": "stack"}, **V0_4)
    assert cluster.get("statefulset", NAME)["metadata"]["generation"] == generation

    check_one_run_admits_the_scraper_to_the_members_and_the_pushgateway(cluster, prometheus_stack)


def check_one_run_admits_the_scraper_to_the_members_and_the_pushgateway(
    cluster: Cluster, prometheus_stack: Cluster
) -> None:
    create_schedules(cluster, "status")
    blocked = cluster.play_successfully("monitoring", quick=False)
    assert all(has_warning(blocked, f"{NAME}-{name} does not admit") for name in ("monitoring", "metrics"))

    peers = [{"namespaceSelector": {"matchLabels": {NAMESPACE_LABEL: prometheus_stack.namespace}}}]
    assert (
        "No action is needed"
        in cluster.play_successfully("monitoring", quick=False, pc_http_clients=peers).output
    )
    for suffix, main_name, numbers in (
        ("monitoring", NAME, (58080, 1229)),
        ("metrics-scrapers", f"{NAME}-metrics", (9091,)),
    ):
        policy, main = (cluster.get("networkpolicy", name) for name in (f"{NAME}-{suffix}", main_name))
        assert policy["spec"]["podSelector"] == main["spec"]["podSelector"]
        ports = [{"port": number, "protocol": "TCP"} for number in numbers]
        assert policy["spec"]["ingress"] == [{"from": peers, "ports": ports}]
        assert policy["metadata"]["ownerReferences"][0]["uid"] == main["metadata"]["uid"]
