# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Admission dry runs of a first deployment. After a rejection, the new namespace is deleted again."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Conflict,
    Forbidden,
    InvalidObject,
    PcError,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.new_pods import (
    admission_checks,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.changes import ObjectChange

from tests.support.messages import mentions

Object = dict[str, t.Any]
NAMESPACE: Object = {"kind": "Namespace", "metadata": {"name": "n"}}
STORAGE_CLASS: Object = {"kind": "StorageClass", "metadata": {"name": "ssd"}}
STATEFULSET: Object = {
    "kind": "StatefulSet",
    "metadata": {"name": "pc", "namespace": "n"},
    "spec": {
        "template": {
            "metadata": {"labels": {"a": "b"}},
            "spec": {"containers": [], "volumes": [{"name": "c"}]},
        },
        "volumeClaimTemplates": [{"metadata": {"name": "data"}}],
    },
}
CREATE_PVC = "create_PersistentVolumeClaim"
CHANGES = [ObjectChange(each, None, each) for each in (STORAGE_CLASS, NAMESPACE, STATEFULSET)]


class FakeKube:
    """Raises the error configured for a request, or returns the object.

    Requests are recorded as ``verb_Kind``, in upper case unless they are dry runs.
    """

    def __init__(self, **errors: PcError) -> None:
        self.errors, self.requests = errors, []

    def _handle_request(self, verb: str, obj: Object, dry_run: bool) -> Object:
        request = f"{verb}_{obj['kind']}"
        self.requests.append(request if dry_run else request.upper())
        if request in self.errors:
            raise self.errors[request]
        return {**obj, "metadata": {**obj["metadata"], "uid": "u"}}

    def create(self, obj: Object, dry_run: bool = False) -> Object:
        return self._handle_request("create", obj, dry_run)

    def apply(self, obj: Object, dry_run: bool = False, force: bool = False) -> Object:
        return self._handle_request("apply", obj, dry_run)

    def delete(self, obj: Object) -> None:
        assert obj["metadata"]["uid"] == "u"
        self._handle_request("delete", obj, False)

    def list_objects(self, kind: str, _namespace: str, _selector: str = "") -> ObjectList:
        return ObjectList([{"kind": kind}] if f"used_{kind}" in self.errors else [], "")


def create_namespace_and_dry_run(api: FakeKube) -> list[ObjectChange]:
    def dry_run_objects(objects: list[Object]) -> list[ObjectChange]:
        return [ObjectChange(each, None, api.apply(each, dry_run=True)) for each in objects]

    return admission_checks.create_namespace_and_dry_run_objects(t.cast(t.Any, api), CHANGES, dry_run_objects)


def test_statefulset_pod_and_pvc_are_dry_run_after_the_namespace_is_created() -> None:
    api = FakeKube()
    changes = create_namespace_and_dry_run(api)
    assert api.requests == ["CREATE_NAMESPACE", "apply_StatefulSet", "create_Pod", CREATE_PVC]
    assert [step.desired for step in changes] == [STORAGE_CLASS, NAMESPACE, STATEFULSET]


@pytest.mark.parametrize("rejected", ["apply_StatefulSet", "create_Pod", CREATE_PVC])
def test_new_namespace_is_deleted_when_a_dry_run_in_it_is_rejected(rejected: str) -> None:
    api = FakeKube(**{rejected: InvalidObject("a label owner is wanted")})
    with pytest.raises(InvalidObject, match="owner"):
        create_namespace_and_dry_run(api)
    assert api.requests[0] == "CREATE_NAMESPACE" and api.requests[-1] == "DELETE_NAMESPACE"


def test_namespace_created_concurrently_by_another_client_is_not_deleted() -> None:
    api = FakeKube(create_Namespace=Conflict("it exists"), apply_StatefulSet=InvalidObject("no"))
    with pytest.raises(InvalidObject):
        create_namespace_and_dry_run(api)
    assert "DELETE_NAMESPACE" not in api.requests


def test_new_namespace_is_kept_when_another_cluster_was_deployed_into_it() -> None:
    api = FakeKube(apply_StatefulSet=InvalidObject("no"), used_ConfigMap=Conflict(""))
    with pytest.raises(InvalidObject, check=lambda error: mentions(error, "no", "n")):
        create_namespace_and_dry_run(api)
    assert "DELETE_NAMESPACE" not in api.requests


def test_error_reports_that_deleting_the_new_namespace_was_forbidden() -> None:
    api = FakeKube(apply_StatefulSet=InvalidObject("no"), delete_Namespace=Forbidden("you may not"))
    with pytest.raises(InvalidObject, check=lambda error: mentions(error, "no", "n", "you may not")):
        create_namespace_and_dry_run(api)


def test_admission_dry_runs_are_skipped_when_no_namespace_has_to_be_created() -> None:
    api = FakeKube()
    assert (
        admission_checks.create_namespace_and_dry_run_objects(
            t.cast(t.Any, api), [CHANGES[2]], lambda _objects: []
        )
        == [CHANGES[2]]
        and not api.requests
    )


@pytest.mark.parametrize(
    "error, is_rejected",
    [
        (InvalidObject("spec.x: Invalid value: 2: must be less"), True),
        (InvalidObject("spec.x: Forbidden: not here"), True),
        (InvalidObject('admission webhook "w" denied the request: not in default'), False),
        (InvalidObject("ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no"), False),
        (InvalidObject('pods "x" is forbidden: exceeded quota'), False),
        (Forbidden("not in default"), False),
    ],
)
def test_dry_run_in_the_default_namespace_reports_invalid_fields_but_not_policy_denials(
    error: PcError, is_rejected: bool
) -> None:
    api = FakeKube(apply_StatefulSet=error)
    if is_rejected:
        with pytest.raises(InvalidObject):
            admission_checks.dry_run_before_namespace_exists(t.cast(t.Any, api), STATEFULSET)
    else:
        assert (
            admission_checks.dry_run_before_namespace_exists(t.cast(t.Any, api), STATEFULSET).action
            == "create"
        )


@pytest.mark.parametrize("error", [InvalidObject("the webhook does not support dry run")])
def test_pod_that_cannot_be_dry_run_does_not_count_as_rejected(error: PcError) -> None:
    api = FakeKube(create_Pod=error)
    admission_checks.check_pod_and_pvc_admission(t.cast(t.Any, api), [CHANGES[2]])
    assert "create_Pod" in api.requests


@pytest.mark.parametrize(
    "error, is_reported",
    [
        (InvalidObject('violates PodSecurity "restricted:latest"'), True),
        (InvalidObject('error looking up service account n/x: serviceaccount "x" not found'), True),
        (InvalidObject("exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3"), False),
        (InvalidObject("the webhook does not support dry run"), False),
    ],
)
def test_pod_admission_check_reports_rejections_but_not_quota_or_dry_run_errors(
    error: PcError, is_reported: bool
) -> None:
    admission = admission_checks.dry_run_pod(t.cast(t.Any, FakeKube(create_Pod=error)), STATEFULSET)
    assert (admission.pod, admission.error) == (None, str(error) if is_reported else "")
    assert bool(admission.quota_error) == ("exceeded quota" in str(error))
    assert not admission_checks.dry_run_pod(t.cast(t.Any, FakeKube()), STATEFULSET).error


def test_pod_dry_run_is_retried_while_the_default_service_account_is_missing(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(admission_checks, "SERVICE_ACCOUNT_TIMEOUT_SECONDS", 0.05)
    api = FakeKube(
        create_Pod=InvalidObject(
            'error looking up service account n/default: serviceaccount "default" not found'
        )
    )
    admission_checks.check_pod_and_pvc_admission(t.cast(t.Any, api), [CHANGES[2]])
    assert len(api.requests) > 1


def test_dry_run_pod_has_the_template_labels_and_all_volumes() -> None:
    pod = admission_checks.build_dry_run_pod(STATEFULSET)
    assert pod["metadata"] == {"labels": {"a": "b"}, "generateName": "pc-rehearsal-", "namespace": "n"}
    assert [each["name"] for each in pod["spec"]["volumes"]] == ["c", "data"]


def test_dry_run_pvc_gets_the_selector_labels_like_a_pvc_from_the_controller() -> None:
    template = {"metadata": {"name": "data", "labels": {"owner": "a"}}, "spec": {"storageClassName": "ssd"}}
    spec = {"selector": {"matchLabels": {"app": "x"}}, "volumeClaimTemplates": [template]}
    (pvc,) = admission_checks.build_dry_run_pvcs({**STATEFULSET, "spec": spec})
    assert pvc["metadata"]["labels"] == {"owner": "a", "app": "x"} and pvc["spec"] == template["spec"]


def test_quota_error_is_ignored_when_the_quota_already_counts_the_reused_objects() -> None:
    api = FakeKube(create_Pod=InvalidObject("pods is forbidden: exceeded quota: q, requested: pods=1"))
    admission_checks.check_pod_and_pvc_admission(t.cast(t.Any, api), [CHANGES[2]], already_in_quota=True)
    with pytest.raises(InvalidObject, match="exceeded"):
        admission_checks.check_pod_and_pvc_admission(t.cast(t.Any, api), [CHANGES[2]])
