# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An OpenShift project's UID range: when it is waited for, and how a saved pod template is fitted to it."""

from __future__ import annotations

import copy
import typing as t
from dataclasses import dataclass

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import InvalidObject
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import openshift, security

Object = dict[str, t.Any]
FIRST_UID, OLD_UID = 1000990000, 1000680000
ANNOTATIONS = {"openshift.io/sa.scc.uid-range": f"{FIRST_UID}/10000", "openshift.io/sa.scc.mcs": "s0:c31,c30"}
PROJECT = {"metadata": {"annotations": ANNOTATIONS}}


@pytest.mark.parametrize(
    "text, uids",
    [("100/10", range(100, 110)), ("100-109", range(100, 110)), ("", range(0)), ("x/1", range(0))],
)
def test_openshift_uid_range_is_parsed_from_start_and_size_or_from_first_and_last_uid(
    text: str, uids: range
) -> None:
    namespace = {"metadata": {"annotations": {security.OPENSHIFT_UID_RANGE_ANNOTATION: text}}}
    assert security.read_uid_range(namespace) == uids


def build_statefulset(pod_context: Object, container_context: Object) -> Object:
    containers = [{"name": "server", "securityContext": container_context}]
    return {"spec": {"template": {"spec": {"securityContext": pod_context, "containers": containers}}}}


# The saved contexts of the pod and the container, and the fitted ones.
CONTEXTS: dict[str, tuple[Object, Object, Object, Object]] = {
    "another project": (
        security.build_pod_security_context(OLD_UID),
        {},
        security.build_pod_security_context(FIRST_UID),
        {},
    ),
    "plain Kubernetes": (
        security.build_pod_security_context(1000),
        {},
        security.build_pod_security_context(FIRST_UID),
        {},
    ),
    "a user in the range": ({"runAsUser": FIRST_UID + 5}, {}, {"runAsUser": FIRST_UID + 5}, {}),
    "no user": ({}, {}, {}, {}),
    "the container's user": (
        {},
        {"runAsUser": 7, "runAsGroup": 0},
        {"fsGroup": FIRST_UID},
        {"runAsUser": FIRST_UID, "runAsGroup": 0},
    ),
    "only an fsGroup": ({"fsGroup": 999}, {}, {"fsGroup": FIRST_UID}, {}),
    "an SELinux level": (
        {"seLinuxOptions": {"level": "s0:c26,c0"}},
        {},
        {"seLinuxOptions": {"level": "s0:c31,c30"}},
        {},
    ),
}


@pytest.mark.parametrize("contexts", CONTEXTS.values(), ids=CONTEXTS)
def test_saved_security_context_is_fitted_to_the_openshift_project(contexts: tuple[Object, ...]) -> None:
    saved = build_statefulset(*contexts[:2])
    original = copy.deepcopy(saved)
    fitted = security.fit_statefulset_to_project(saved, PROJECT)
    assert fitted == build_statefulset(*contexts[2:]) and saved == original
    assert bool(security.describe_security_context_change(saved, fitted)) == (fitted != saved)
    assert security.fit_statefulset_to_project(saved, {"metadata": {}}) == original


@dataclass
class ApiServer:
    """A namespace that was created at time 0 and has its range from the third read on."""

    age_seconds: float = 1.0
    system_namespace: Object | None = None
    pod_error: str = ""
    reads: int = 0

    def now(self) -> float:
        return self.age_seconds

    def get(self, kind: str, name: str) -> Object | None:
        if name == "kube-system":
            return self.system_namespace
        self.reads += 1
        metadata = {"name": name, "creationTimestamp": "1970-01-01T00:00:00Z"}
        return {"metadata": {**metadata, "annotations": ANNOTATIONS if self.reads >= 3 else {}}}

    def create(self, obj: Object, dry_run: bool) -> None:
        assert dry_run
        if self.pod_error:
            raise InvalidObject(self.pod_error, "")


@pytest.mark.parametrize(
    "settings, has_range",
    [
        ({"system_namespace": PROJECT}, True),
        ({"pod_error": "unable to find annotation openshift.io/sa.scc.uid-range"}, True),
        ({"system_namespace": PROJECT, "age_seconds": 3600}, False),
        ({"pod_error": "denied: the image is not signed"}, False),
        ({}, False),
    ],
)
def test_uid_range_annotation_is_waited_for_only_in_a_newly_created_openshift_namespace(
    settings: Object, has_range: bool
) -> None:
    kube = t.cast(t.Any, ApiServer(**settings))
    namespace = openshift.wait_for_uid_range(kube, kube.get("Namespace", "new"))
    assert bool(security.read_uid_range(namespace)) == has_range
