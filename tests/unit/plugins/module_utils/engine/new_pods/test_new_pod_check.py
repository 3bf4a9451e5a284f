# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which pods the check before a stop judges, and what it does without a permission."""

import copy
import types

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Forbidden,
    InvalidObject,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.new_pods import new_pod_check
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList

from ...cluster.test_observe_unrelated_objects import NAME, PROFILE, FakeNamespaceApi


class QuotaApi(FakeNamespaceApi):
    """Three members in a namespace that has more pods than its quota allows."""

    def __init__(self):
        super().__init__()
        self.unlistable_kind = ""
        self.rejection = "exceeded quota: q, requested: pods=1, used: pods=4, limited: pods=3"
        self.statefulset["metadata"]["generation"] = 1
        self.statefulset["status"] |= {"currentRevision": "old", "updateRevision": "old"}
        self.template = self.statefulset["spec"]["template"]
        for pod in self.members:
            pod["metadata"]["labels"] = {"controller-revision-hash": "old"}
        status = {"hard": {"pods": "3"}, "used": {"pods": "4"}}
        self.objects["ResourceQuota"] = [{"metadata": {"name": "q"}, "status": status}]

    def get(self, kind, name, _namespace=""):
        return {"metadata": {"name": name}} if kind == "Node" else super().get(kind, name)

    def list_objects(self, kind, *_arguments):
        if kind == self.unlistable_kind:
            raise Forbidden("no")
        return ObjectList(self.objects.get(kind, []), "1")

    def exists(self, *_arguments):
        return True

    def create(self, _pod, dry_run):
        assert dry_run
        raise InvalidObject(self.rejection)


@pytest.fixture
def ctx(monkeypatch):
    monkeypatch.setattr(new_pod_check, "QUOTA_RECOUNT_SECONDS", 0)
    return types.SimpleNamespace(kube=QuotaApi(), namespace="ns", name=NAME, profile=PROFILE, warnings=[])


def check_update(ctx, is_changed=True):
    template = copy.deepcopy(ctx.kube.template)
    template["spec"] |= {"hostname": "changed"} if is_changed else {}
    errors, _fit = new_pod_check.check_member_update(ctx, ctx.kube.statefulset, template)
    return [each.reason for each in errors]


def check_restart(ctx, ordinal, **options):
    return [each.reason for each in new_pod_check.check_member_restart(ctx, [ordinal], **options)]


def test_exceeded_quota_blocks_an_update_and_a_restart(ctx):
    assert check_update(ctx) == check_restart(ctx, 0) == ["quota_exceeded"]


def test_exceeded_quota_allows_a_rollback_to_the_template_that_all_pods_still_have(ctx):
    assert check_update(ctx, is_changed=False) == []


def test_exceeded_quota_allows_a_repair_but_not_the_restart_of_a_working_member(ctx):
    ctx.kube.members[2]["status"]["conditions"] = []
    assert check_update(ctx) == check_restart(ctx, 2) == check_restart(ctx, 2, is_imminent=True) == []
    assert check_restart(ctx, 1, is_imminent=True) == ["quota_exceeded"]


def test_exceeded_quota_allows_an_update_while_a_member_has_no_pod(ctx):
    ctx.kube.objects["Pod"].pop()
    assert check_update(ctx) == []


def test_trial_pod_of_a_killed_run_counts_only_immediately_before_a_restart(ctx):
    labels = {names.SEED_LABEL: NAME, names.ROLE_LABEL: names.TRIAL_ROLE}
    ctx.kube.objects["Pod"].append(
        {"metadata": {"name": "trial", "labels": labels}, "spec": {"containers": []}}
    )
    assert check_update(ctx) == []
    assert check_restart(ctx, 0, is_imminent=True) == ["quota_exceeded"]


@pytest.mark.parametrize(("used", "reasons"), [(4, ["quota_exceeded"]), (3, [])])
def test_job_that_may_not_list_quotas_judges_a_restart_by_the_rejected_dry_run(ctx, used, reasons):
    ctx.kube.unlistable_kind = "ResourceQuota"
    ctx.kube.rejection = f"exceeded quota: q, requested: pods=1, used: pods={used}, limited: pods=3."
    assert check_restart(ctx, 0) == reasons


def test_quotas_are_never_left_unchecked(ctx):
    ctx.kube.unlistable_kind, ctx.kube.rejection = "ResourceQuota", "the webhook does not support dry run"
    with pytest.raises(Forbidden):
        check_restart(ctx, 0)
