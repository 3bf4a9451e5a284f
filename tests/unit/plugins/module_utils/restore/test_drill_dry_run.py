# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill is refused before it copies anything, by whatever would refuse what it makes."""

from __future__ import annotations

import copy
import typing as t
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import (
    Conflict,
    Forbidden,
    InvalidObject,
    Refused,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import drill_dry_run, objects
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from ..contract import CONTRACT_SET
from ..copies.test_jobs import MOVER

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
    like={"size": "1Gi", "class": "ssd", "mode": "ReadWriteOnce"},
)
PAPER = {
    "groups": {"metadata_0": {"nodes": {str(i): f"pc-{i - 1}.h.prod.svc:1228" for i in (1, 2, 3)}}},
    "objects": [{"kind": "ConfigMap", "metadata": {"name": "pc-config", "namespace": "prod"}, "data": {}}],
}


class Server:
    """Refuses one kind."""

    def __init__(self, kind: str = "", exc: Exception | None = None) -> None:
        self.kind, self.exc = kind, exc
        self.asked: list[tuple[str, str]] = []

    def create(self, obj: Object, dry_run: bool) -> Object:
        assert dry_run, "nothing is stored"
        self.asked.append((obj["kind"], obj["metadata"].get("namespace", "")))
        if obj["kind"] == self.kind and self.exc:
            raise self.exc
        return obj

    def get(self, kind: str, name: str, _namespace: str) -> Object | None:
        return {} if (kind, name) == ("Secret", "there") else None


def tried(server: Server, journal: objects.DrillJournal = JOURNAL, **container: t.Any) -> None:
    kube = t.cast(Kube, server)
    members = copy.deepcopy(CONTRACT_SET)
    members["spec"]["template"]["spec"]["containers"][0] |= container
    drill_dry_run.check_drill_objects_can_be_created(
        kube, PAPER, PROFILES["contract"], journal, MOVER, members
    )


def test_a_secret_that_copies_would_wait_for_is_missed_before_anything_is_copied() -> None:
    tried(Server(), envFrom=[{"secretRef": {"name": "there"}}])
    with pytest.raises(Refused, match="Secret gone") as refused:
        tried(Server(), envFrom=[{"secretRef": {"name": "gone"}}])
    assert refused.value.reason == "named_missing"


def test_everything_is_tried_where_there_is_a_namespace() -> None:
    server = Server()
    tried(server)
    assert server.asked[0] == ("Namespace", "")
    assert {space for _kind, space in server.asked[1:]} == {"prod"}
    kinds = {"PersistentVolumeClaim", "NetworkPolicy", "ConfigMap", "Service", "StatefulSet", "Job", "Pod"}
    assert {kind for kind, _space in server.asked[1:]} == kinds


def test_in_a_prepared_namespace_each_is_tried_where_it_will_be() -> None:
    server, journal = Server(), replace(JOURNAL, prepared_namespace="drills")
    tried(server, journal)
    assert {space for _kind, space in server.asked} == {"prod", "drills"}
    assert {kind for kind, space in server.asked if space == "prod"} == {
        "PersistentVolumeClaim",
        "Job",
        "Pod",
    }
    with pytest.raises(InvalidObject):
        tried(Server("Service", InvalidObject("exceeded quota: q, requested: services=1")), journal)
    with pytest.raises(Refused) as refused:
        tried(Server("ConfigMap", Conflict("it exists")), journal)
    assert refused.value.reason == "namespace_in_use" and "ConfigMap pc-config" in str(refused.value)


@pytest.mark.parametrize("kind", ["Namespace", "StatefulSet", "Pod", "Job"])
def test_a_policy_refuses_at_once(kind: str) -> None:
    with pytest.raises(InvalidObject, match="a label owner"):
        tried(Server(kind, InvalidObject("denied request: a label owner")))


def test_what_only_concerns_the_place_of_the_trial_is_no_refusal() -> None:
    tried(Server("Service", InvalidObject("exceeded quota: q, requested: services=1")))
    tried(Server("Pod", Forbidden('User "u" cannot create resource "pods"')))
    with pytest.raises(Forbidden):
        tried(Server("StatefulSet", Forbidden('User "u" cannot create resource "statefulsets"')))
