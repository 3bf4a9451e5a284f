# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The permission check, and what each module needs."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Forbidden
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac import check, needs, table
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.rbac.model import (
    ADMIN,
    OBSERVER,
    Permission,
    Target,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.protect import protection

TARGET = Target("mq", "pc", "scratch")
EVERYTHING = {"verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]}
OPERATION = needs.for_operation(ModuleOptions.from_params({}))


class FakeKube:
    """Lists the given rules by namespace, and answers access reviews with a function."""

    def __init__(self, rules, answer=lambda _permission: False, has_namespace=True):
        self.rules, self.answer, self.has_namespace, self.requests = rules, answer, has_namespace, []

    def list_rules(self, namespace):
        self.requests.append(namespace)
        if self.rules is None:
            raise Forbidden("a gateway denies reviews")
        return self.rules.get(namespace, [])

    def is_allowed(self, verb, group, resource, namespace, name):
        self.requests.append(verb)
        return self.answer(Permission(verb, resource, group, namespace, name))

    def read_username(self):
        return "ada"

    def get(self, _kind, _name):
        return {} if self.has_namespace else None


def list_permissions(some_needs):
    return {each for need in some_needs for rule in need.rules for each in rule.list_permissions(TARGET)}


def expect_error(kube, some_needs=OPERATION):
    with pytest.raises(Forbidden) as raised:
        check.require_permissions(kube, TARGET, some_needs)
    return raised.value


def deny(*denied):
    return lambda each: each.verb != "*" and (each.verb, each.resource) not in denied


def reject_review(_permission):
    raise Forbidden("a gateway denies reviews")


def test_account_with_rbac_rules_costs_one_request_for_each_scope():
    kube = FakeKube({"mq": [EVERYTHING], check.NO_NAMESPACE: [EVERYTHING]})
    check.require_permissions(kube, TARGET, OPERATION)
    assert len(kube.requests) == 2


def test_no_needs_cost_no_request():
    kube = FakeKube({})
    check.require_permissions(kube, TARGET, [])
    assert not kube.requests


def test_administrator_of_an_authorizer_that_lists_no_rules_costs_two_requests_for_each_scope():
    kube = FakeKube({}, lambda _permission: True)
    check.require_permissions(kube, TARGET, OPERATION)
    assert len(kube.requests) == 4


@pytest.mark.parametrize(
    ("rules", "answer"), [({}, deny()), (None, deny()), (None, reject_review), ({}, lambda _permission: None)]
)
def test_permission_that_is_not_listed_is_missing_only_if_a_review_denies_it(rules, answer):
    check.require_permissions(FakeKube(rules, answer), TARGET, OPERATION)


def test_wildcard_in_the_namespace_does_not_count_at_the_cluster_scope():
    error = expect_error(FakeKube({"mq": [EVERYTHING]}))
    assert "At the cluster scope: get, list nodes;" in str(error) and "In namespace" not in str(error)


def test_error_names_the_account_every_missing_permission_and_the_file():
    error = expect_error(FakeKube({}, deny(("list", "events"), ("create", "pods"), ("patch", "pods"))))
    assert all(each in str(error) for each in ('"ada"', "list events", "create, patch pods"))
    assert "docs/permissions/operator.yml" in error.hint


def test_possible_need_fails_no_check_but_is_named_when_a_check_fails():
    check.require_permissions(FakeKube({}, deny(("patch", "persistentvolumes"))), TARGET, OPERATION)
    error = expect_error(FakeKube({}, deny(("patch", "persistentvolumes"), ("create", "pods"))))
    assert "patch persistentvolumes" in str(error)


def test_hint_points_out_a_namespace_that_does_not_exist():
    assert "Namespace mq does not exist" in expect_error(FakeKube({}, has_namespace=False)).hint


def test_error_for_an_account_without_any_permission_fits_into_one_message():
    assert len(expect_error(FakeKube({}), table.NEEDS).full_message) < 4000


@pytest.mark.parametrize(
    ("rule", "name", "is_granted"),
    [
        ({"resourceNames": ["a"]}, "a", True),
        ({"resourceNames": ["a"]}, "b", False),
        ({"resourceNames": ["a"]}, "", False),
        ({"resources": ["pods"]}, "", False),
        ({"apiGroups": ["apps"]}, "", False),
        ({"verbs": None}, "", False),
    ],
)
def test_rule_grants_a_permission_only_if_every_part_matches(rule, name, is_granted):
    assert Permission("get", "pods/log", name=name).is_granted_by({**EVERYTHING, **rule}) == is_granted


def test_operation_is_not_required_to_write_cluster_scoped_objects():
    certain = list_permissions(need for need in OPERATION if need.is_certain)
    assert {each.verb for each in certain if not each.namespace} == {"get", "list"}


def test_observer_reads_no_secret_and_writes_no_object():
    granted = list_permissions(need for need in table.NEEDS if need.role == OBSERVER)
    assert "secrets" not in {each.resource for each in granted}
    others = {each.resource for each in granted if each.verb not in ("get", "list", "watch")}
    assert others == {"pods/proxy", "pods/portforward"}


def test_only_admin_can_reach_kubelets_nodes_rbac_admission_or_the_pods_of_other_namespaces():
    granted = list_permissions(need for need in table.NEEDS if need.role != ADMIN)
    writes = {each.resource for each in granted if not each.namespace and each.verb not in ("get", "list")}
    assert writes == {"persistentvolumes", "volumesnapshotcontents", "storageclasses"}
    assert not {"nodes/proxy", "roles", "rolebindings"} & {each.resource for each in granted}


def test_table_has_the_names_that_the_code_gives_its_objects():
    assert {each.name for each in list_permissions(table.NEEDS)} >= {
        names.get_signing_key_secret_name("pc"),
        *map(names.get_operation_lease_name, ("pc", names.get_drill_lease_scope("pc"))),
        *(names.get_last_run_lease_name("pc", each) for each in ("backup", "drill")),
        protection.build_policy_name("mq", "pc"),
    }


def test_no_secret_name_gives_no_rule():
    assert table.read_secrets([]).rules == table.read_secrets([""]).rules == ()
