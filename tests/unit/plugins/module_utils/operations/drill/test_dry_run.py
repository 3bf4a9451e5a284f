# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill (restore test) fails before it copies any data if one of its objects would be rejected."""

from __future__ import annotations

import copy
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import (
    Conflict,
    Forbidden,
    InvalidObject,
    Refused,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.drill import (
    dry_run as drill_dry_run,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import objects
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import PvcSettings
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.support.manifests import build_manifest

from ...contract import CONTRACT_SET
from ...copies.test_jobs import MOVER

Object = dict[str, t.Any]
BACKUP = "20261125-070501-4f3a"
JOURNAL = objects.DrillJournal(
    backup=BACKUP,
    run="drill",
    began="2026-11-25T07:05:01Z",
    namespace="prod",
    name="pc",
    template="data",
    first=0,
    replicas=3,
    before=None,
    like=PvcSettings(size="1Gi", class_name="ssd", mode="ReadWriteOnce", labels={}),
)
MANIFEST = build_manifest(
    groups={
        "metadata_0": {
            "term": 1,
            "voters": [],
            "nodes": {str(i): f"pc-{i - 1}.h.prod.svc:1228" for i in (1, 2, 3)},
        }
    },
    objects=[{"kind": "ConfigMap", "metadata": {"name": "pc-config", "namespace": "prod"}, "data": {}}],
)


class FakeKube:
    """A fake API server that records dry-run requests, and raises the given error for one kind."""

    def __init__(self, kind: str = "", exc: Exception | None = None) -> None:
        self.kind, self.exc = kind, exc
        self.requests: list[tuple[str, str]] = []

    def create(self, obj: Object, dry_run: bool) -> Object:
        assert dry_run, "every request must be a dry run"
        self.requests.append((obj["kind"], obj["metadata"].get("namespace", "")))
        if obj["kind"] == self.kind and self.exc:
            raise self.exc
        return obj

    def get(self, kind: str, name: str, _namespace: str) -> Object | None:
        return {} if (kind, name) == ("Secret", "there") else None


def run_dry_run(server: FakeKube, journal: objects.DrillJournal = JOURNAL, **container: t.Any) -> None:
    kube = t.cast(Kube, server)
    statefulset = copy.deepcopy(CONTRACT_SET)
    statefulset["spec"]["template"]["spec"]["containers"][0] |= container
    drill_dry_run.check_drill_objects_can_be_created(
        kube, MANIFEST, PROFILES["contract"], journal, MOVER, statefulset
    )


def test_drill_dry_run_fails_when_a_required_secret_is_missing() -> None:
    run_dry_run(FakeKube(), envFrom=[{"secretRef": {"name": "there"}}])
    with pytest.raises(Refused, match="Secret gone") as caught:
        run_dry_run(FakeKube(), envFrom=[{"secretRef": {"name": "gone"}}])
    assert caught.value.reason == "named_missing"


def test_drill_dry_run_sends_every_object_kind_to_the_production_namespace() -> None:
    server = FakeKube()
    run_dry_run(server)
    assert server.requests[0] == ("Namespace", "")
    assert {namespace for _kind, namespace in server.requests[1:]} == {"prod"}
    kinds = {"PersistentVolumeClaim", "NetworkPolicy", "ConfigMap", "Service", "StatefulSet", "Job", "Pod"}
    assert {kind for kind, _namespace in server.requests[1:]} == kinds


def test_drill_dry_run_in_a_user_prepared_namespace_fails_on_an_exceeded_quota_or_an_existing_object() -> (
    None
):
    server, journal = FakeKube(), replace(JOURNAL, prepared_namespace="drills")
    run_dry_run(server, journal)
    assert {namespace for _kind, namespace in server.requests} == {"prod", "drills"}
    assert {kind for kind, namespace in server.requests if namespace == "prod"} == {
        "PersistentVolumeClaim",
        "Job",
        "Pod",
    }
    with pytest.raises(InvalidObject):
        run_dry_run(FakeKube("Service", InvalidObject("exceeded quota: q, requested: services=1")), journal)
    with pytest.raises(Refused) as caught:
        run_dry_run(FakeKube("ConfigMap", Conflict("it exists")), journal)
    assert caught.value.reason == "namespace_in_use" and "ConfigMap pc-config" in str(caught.value)


@pytest.mark.parametrize("kind", ["Namespace", "StatefulSet", "Pod", "Job"])
def test_drill_dry_run_fails_when_an_admission_policy_rejects_an_object(kind: str) -> None:
    with pytest.raises(InvalidObject, match="a label owner"):
        run_dry_run(FakeKube(kind, InvalidObject("denied request: a label owner")))


def test_drill_dry_run_ignores_the_production_quota_and_a_missing_permission_to_create_pods() -> None:
    run_dry_run(FakeKube("Service", InvalidObject("exceeded quota: q, requested: services=1")))
    run_dry_run(FakeKube("Pod", Forbidden('User "u" cannot create resource "pods"')))
    with pytest.raises(Forbidden):
        run_dry_run(FakeKube("StatefulSet", Forbidden('User "u" cannot create resource "statefulsets"')))
