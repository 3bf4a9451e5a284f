# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A first deployment into a namespace of its own leaves nothing behind a refusal."""

from __future__ import annotations

import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import admission_checks
from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy.plan import ObjectChange
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import (
    Conflict,
    Forbidden,
    InvalidObject,
    PcError,
    Refused,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList

from tests.messages import mentions

Object = dict[str, t.Any]
NAMESPACE: Object = {"kind": "Namespace", "metadata": {"name": "n"}}
CLASS: Object = {"kind": "StorageClass", "metadata": {"name": "ssd"}}
SET: Object = {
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
CLAIM = "create_PersistentVolumeClaim"
STEPS = [ObjectChange(each, None, each) for each in (CLASS, NAMESPACE, SET)]


class Api:
    """Answers by what is asked: an error, or the object; and remembers."""

    def __init__(self, **answers: PcError) -> None:
        self.answers, self.done = answers, []

    def _asked(self, verb: str, obj: Object, dry_run: bool) -> Object:
        what = f"{verb}_{obj['kind']}"
        self.done.append(what if dry_run else what.upper())
        if what in self.answers:
            raise self.answers[what]
        return {**obj, "metadata": {**obj["metadata"], "uid": "u"}}

    def create(self, obj: Object, dry_run: bool = False) -> Object:
        return self._asked("create", obj, dry_run)

    def apply(self, obj: Object, dry_run: bool = False, force: bool = False) -> Object:
        return self._asked("apply", obj, dry_run)

    def delete(self, obj: Object) -> None:
        assert obj["metadata"]["uid"] == "u"
        self._asked("delete", obj, False)

    def list_objects(self, kind: str, _namespace: str, _selector: str = "") -> ObjectList:
        return ObjectList([{"kind": kind}] if f"used_{kind}" in self.answers else [], "")

    def is_allowed(self, verb: str, _group: str, resource: str, _space: str) -> bool:
        return f"may_{verb}_{resource}" not in self.answers


def opened(api: Api) -> list[ObjectChange]:
    def rehearse(objects: list[Object]) -> list[ObjectChange]:
        return [ObjectChange(each, None, api.apply(each, dry_run=True)) for each in objects]

    return admission_checks.create_namespace_and_dry_run_objects(t.cast(t.Any, api), STEPS, rehearse)


def test_everything_is_rehearsed_once_the_namespace_is_there() -> None:
    api = Api()
    found = opened(api)
    assert api.done == ["CREATE_NAMESPACE", "apply_StatefulSet", "create_Pod", CLAIM]
    assert [step.desired for step in found] == [CLASS, NAMESPACE, SET]


@pytest.mark.parametrize("what", ["apply_StatefulSet", "create_Pod", CLAIM])
def test_a_namespace_goes_again_where_something_in_it_is_refused(what: str) -> None:
    api = Api(**{what: InvalidObject("a label owner is wanted")})
    with pytest.raises(InvalidObject, match="owner"):
        opened(api)
    assert api.done[0] == "CREATE_NAMESPACE" and api.done[-1] == "DELETE_NAMESPACE"


def test_one_that_somebody_else_has_made_meanwhile_stays() -> None:
    api = Api(create_Namespace=Conflict("it exists"), apply_StatefulSet=InvalidObject("no"))
    with pytest.raises(InvalidObject):
        opened(api)
    assert "DELETE_NAMESPACE" not in api.done


def test_one_that_another_cluster_was_deployed_into_meanwhile_stays() -> None:
    api = Api(apply_StatefulSet=InvalidObject("no"), used_ConfigMap=Conflict(""))
    with pytest.raises(InvalidObject, check=lambda error: mentions(error, "no", "n")):
        opened(api)
    assert "DELETE_NAMESPACE" not in api.done


def test_who_may_not_remove_it_is_told_so() -> None:
    api = Api(apply_StatefulSet=InvalidObject("no"), delete_Namespace=Forbidden("you may not"))
    with pytest.raises(InvalidObject, check=lambda error: mentions(error, "no", "n", "you may not")):
        opened(api)


def test_a_namespace_that_is_there_is_left_alone() -> None:
    api = Api()
    assert (
        admission_checks.create_namespace_and_dry_run_objects(
            t.cast(t.Any, api), [STEPS[2]], lambda _objects: []
        )
        == [STEPS[2]]
        and not api.done
    )


@pytest.mark.parametrize(
    "error, refused",
    [
        (InvalidObject("spec.x: Invalid value: 2: must be less"), True),
        (InvalidObject("spec.x: Forbidden: not here"), True),
        (InvalidObject('admission webhook "w" denied the request: not in default'), False),
        (InvalidObject("ValidatingAdmissionPolicy 'p' with binding 'b' denied request: no"), False),
        (InvalidObject('pods "x" is forbidden: exceeded quota'), False),
        (Forbidden("not in default"), False),
    ],
)
def test_what_is_wrong_with_an_object_is_learned_in_another_namespace_and_its_rules_are_not(
    error: PcError, refused: bool
) -> None:
    api = Api(apply_StatefulSet=error)
    if refused:
        with pytest.raises(InvalidObject):
            admission_checks.dry_run_before_namespace_exists(t.cast(t.Any, api), SET)
    else:
        assert admission_checks.dry_run_before_namespace_exists(t.cast(t.Any, api), SET).action == "create"


def test_a_right_that_is_missing_is_told_by_name() -> None:
    with pytest.raises(Refused, check=lambda error: mentions(error, "patch", "statefulsets", "n")):
        admission_checks.dry_run_before_namespace_exists(
            t.cast(t.Any, Api(may_patch_statefulsets=Forbidden("no"))), SET
        )


@pytest.mark.parametrize("error", [InvalidObject("the webhook does not support dry run"), Forbidden("no")])
def test_a_pod_that_cannot_be_rehearsed_is_none_that_is_refused(error: PcError) -> None:
    admission_checks.check_pod_and_pvc_admission(t.cast(t.Any, Api(create_Pod=error)), [STEPS[2]])


@pytest.mark.parametrize(
    "error, told",
    [
        (InvalidObject('violates PodSecurity "restricted:latest"'), True),
        (InvalidObject('error looking up service account n/x: serviceaccount "x" not found'), True),
        (InvalidObject("exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3"), False),
        (InvalidObject("the webhook does not support dry run"), False),
        (Forbidden("no"), False),
    ],
)
def test_a_member_goes_only_where_it_would_be_let_in_again(error: PcError, told: bool) -> None:
    assert admission_checks.find_pod_admission_error(t.cast(t.Any, Api(create_Pod=error)), SET) == (
        str(error) if told else ""
    )
    assert not admission_checks.find_pod_admission_error(t.cast(t.Any, Api()), SET)


def test_the_account_of_a_new_namespace_is_waited_for(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(admission_checks, "SERVICE_ACCOUNT_TIMEOUT_SECONDS", 0.05)
    api = Api(
        create_Pod=InvalidObject(
            'error looking up service account n/default: serviceaccount "default" not found'
        )
    )
    admission_checks.check_pod_and_pvc_admission(t.cast(t.Any, api), [STEPS[2]])
    assert len(api.done) > 1


def test_the_first_pod_is_the_templates_with_every_volume() -> None:
    pod = admission_checks.build_dry_run_pod(SET)
    assert pod["metadata"] == {"labels": {"a": "b"}, "generateName": "pc-rehearsal-", "namespace": "n"}
    assert [each["name"] for each in pod["spec"]["volumes"]] == ["c", "data"]


def test_a_claim_is_rehearsed_as_the_controller_makes_it() -> None:
    template = {"metadata": {"name": "data", "labels": {"owner": "a"}}, "spec": {"storageClassName": "ssd"}}
    spec = {"selector": {"matchLabels": {"app": "x"}}, "volumeClaimTemplates": [template]}
    (claim,) = admission_checks.build_dry_run_pvcs({**SET, "spec": spec})
    assert claim["metadata"]["labels"] == {"owner": "a", "app": "x"} and claim["spec"] == template["spec"]


def test_what_is_met_again_is_not_counted_twice() -> None:
    full = Api(create_Pod=InvalidObject("pods is forbidden: exceeded quota: q, requested: pods=1"))
    admission_checks.check_pod_and_pvc_admission(t.cast(t.Any, full), [STEPS[2]], already_in_quota=True)
    with pytest.raises(InvalidObject, match="exceeded"):
        admission_checks.check_pod_and_pvc_admission(t.cast(t.Any, full), [STEPS[2]])
