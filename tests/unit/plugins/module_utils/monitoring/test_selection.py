# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which labels the rule gets for the selectors of the Prometheus Operator's servers."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import MONITORING_LABEL
from ansible_collections.robustmq.placement_center.plugins.module_utils.monitoring import selection

KIND = "PrometheusRule"
NAMESPACE = {"metadata": {"name": "mq", "labels": {"team": "mq"}}}
STACK, OTHER = {"release": "stack"}, {"release": "other"}


def build_server(selector: Object | None, namespace: str = "monitoring", **spec: object) -> Object:
    spec = {"ruleSelector": selector, "ruleNamespaceSelector": {}, **spec}
    return {"kind": "Prometheus", "metadata": {"namespace": namespace, "name": "main"}, "spec": spec}


def select(labels: Object, **spec: t.Any) -> Object:
    return build_server({"matchLabels": labels}, **spec)


def require(operator: str, *values: str) -> Object:
    return build_server({"matchExpressions": [{"key": "release", "operator": operator, "values": values}]})


def plan(
    objects: list[Object] | None, existing: Object, configured: Object | None = None, **defaults: str
) -> tuple[Object, str]:
    """Return the rule's metadata and the warning."""
    servers = None if objects is None else selection.list_watching_servers(objects, KIND, NAMESPACE)
    metadata = selection.choose_metadata(
        {"namespace": "mq", "labels": defaults}, existing, configured, servers
    )
    return metadata, selection.describe_selection_problem(KIND, metadata, servers)


@pytest.mark.parametrize(
    ("servers", "labels"),
    [
        ([select(STACK), select(STACK)], STACK),
        ([require("In", "stack", "other")], STACK),
        ([require("Exists")], {"release": "true"}),
        ([select(STACK, namespace="mq", ruleNamespaceSelector=None)], STACK),
        ([select(STACK, ruleNamespaceSelector={"matchLabels": {"team": "mq"}})], STACK),
        ([select(STACK), select(OTHER, ruleNamespaceSelector=None), require("Misspelled")], STACK),
        # As on OpenShift: the label would move the rule from Thanos Ruler to a server with fewer metrics.
        ([require("In", "leaf"), require("NotIn", "leaf")], {}),
    ],
)
def test_the_required_labels_are_found_and_kept(servers: list[Object], labels: Object) -> None:
    metadata, warning = plan(servers, {})
    assert (metadata["labels"], warning) == (labels, "")
    assert plan(servers, metadata) == plan(None, metadata) == (metadata, "")


@pytest.mark.parametrize(
    ("servers", "advice"),
    [
        (None, "ClusterRole"),
        ([], "ruleNamespaceSelector"),
        ([build_server(None)], "ruleSelector"),
        ([select(STACK, ruleNamespaceSelector={"matchLabels": {"team": "web"}})], "ruleNamespaceSelector"),
        ([select(STACK), select(OTHER)], "pc_monitoring_labels"),
        ([select({"release": "{{ 1 }}"})], "pc_monitoring_labels"),
        ([select({MONITORING_LABEL: "other"})], "pc_monitoring_labels"),
    ],
)
def test_a_rule_that_may_not_load_gets_a_warning(servers: list[Object] | None, advice: str) -> None:
    metadata, warning = plan(servers, {})
    assert not metadata["labels"] and advice in warning


def test_configured_labels_win_until_an_empty_dictionary_discards_them() -> None:
    servers = [select(STACK)]
    metadata, warning = plan(servers, {"labels": {"earlier": "yes"}}, OTHER)
    assert metadata["labels"] == OTHER and "stack" in warning
    assert plan(servers, metadata, release="of-the-statefulset") == (metadata, warning)
    assert plan(servers, metadata, {})[0]["labels"] == STACK


def test_an_account_without_the_cluster_role_keeps_the_labels_of_an_earlier_release() -> None:
    assert plan(None, {"labels": STACK})[0]["labels"] == STACK


def test_an_empty_dictionary_ends_the_warning_about_the_cluster_role() -> None:
    metadata, warning = plan(None, {}, {})
    assert not warning and plan(None, metadata) == (metadata, "")
