# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which labels the rule gets for the selectors of the Prometheus Operator's servers."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.aliases import Object
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.names import MONITORING_LABEL
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.monitoring import selection

KIND = "PrometheusRule"
NAMESPACE = {"metadata": {"name": "mq", "labels": {"team": "mq"}}}
STACK, OTHER = {"release": "stack"}, {"release": "other"}


def build_server(selector: Object | None, namespace: str = "monitoring", **spec: object) -> Object:
    spec = {"ruleSelector": selector, "ruleNamespaceSelector": {}, **spec}
    return {"kind": "Prometheus", "metadata": {"namespace": namespace, "name": "main"}, "spec": spec}


def build_server_matching(labels: Object, **spec: t.Any) -> Object:
    return build_server({"matchLabels": labels}, **spec)


def build_server_requiring(operator: str, *values: str) -> Object:
    return build_server({"matchExpressions": [{"key": "release", "operator": operator, "values": values}]})


def plan_metadata(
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
        ([build_server_matching(STACK), build_server_matching(STACK)], STACK),
        ([build_server_requiring("In", "stack", "other")], STACK),
        ([build_server_requiring("Exists")], {"release": "true"}),
        ([build_server_matching(STACK, namespace="mq", ruleNamespaceSelector=None)], STACK),
        ([build_server_matching(STACK, ruleNamespaceSelector={"matchLabels": {"team": "mq"}})], STACK),
        (
            [
                build_server_matching(STACK),
                build_server_matching(OTHER, ruleNamespaceSelector=None),
                build_server_requiring("Misspelled"),
            ],
            STACK,
        ),
        # As on OpenShift: the label would move the rule from Thanos Ruler to a server with fewer metrics.
        ([build_server_requiring("In", "leaf"), build_server_requiring("NotIn", "leaf")], {}),
    ],
)
def test_prometheus_rule_gets_and_keeps_the_labels_that_the_servers_select(
    servers: list[Object], labels: Object
) -> None:
    metadata, warning = plan_metadata(servers, {})
    assert (metadata["labels"], warning) == (labels, "")
    assert plan_metadata(servers, metadata) == plan_metadata(None, metadata) == (metadata, "")


@pytest.mark.parametrize(
    ("servers", "advice"),
    [
        ([], "ruleNamespaceSelector"),
        ([build_server(None)], "ruleSelector"),
        (
            [build_server_matching(STACK, ruleNamespaceSelector={"matchLabels": {"team": "web"}})],
            "ruleNamespaceSelector",
        ),
        ([build_server_matching(STACK), build_server_matching(OTHER)], "pc_monitoring_labels"),
        ([build_server_matching({"release": "{{ 1 }}"})], "pc_monitoring_labels"),
        ([build_server_matching({MONITORING_LABEL: "other"})], "pc_monitoring_labels"),
    ],
)
def test_warning_names_the_setting_to_fix_if_prometheus_might_not_select_the_prometheus_rule(
    servers: list[Object], advice: str
) -> None:
    metadata, warning = plan_metadata(servers, {})
    assert not metadata["labels"] and advice in warning


def test_user_set_prometheus_rule_labels_override_detected_labels_until_set_to_an_empty_dictionary() -> None:
    servers = [build_server_matching(STACK)]
    metadata, warning = plan_metadata(servers, {"labels": {"earlier": "yes"}}, OTHER)
    assert metadata["labels"] == OTHER and "stack" in warning
    assert plan_metadata(servers, metadata, release="of-the-statefulset") == (metadata, warning)
    assert plan_metadata(servers, metadata, {})[0]["labels"] == STACK


def test_prometheus_rule_keeps_its_labels_if_the_account_may_not_list_prometheus_servers() -> None:
    assert plan_metadata(None, {"labels": STACK})[0]["labels"] == STACK


def test_empty_monitoring_labels_option_silences_the_warning_that_prometheus_servers_cannot_be_listed() -> (
    None
):
    metadata, warning = plan_metadata(None, {}, {})
    assert not warning and plan_metadata(None, metadata) == (metadata, "")
