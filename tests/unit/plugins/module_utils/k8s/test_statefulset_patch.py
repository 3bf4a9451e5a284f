# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Annotating a StatefulSet restarts no pod, even if a mutating admission webhook changes each write."""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.statefulset_patch import (
    patch_without_restart,
)

Object = dict[str, t.Any]
LIVE: Object = {"metadata": {"name": "pc", "namespace": "n"}, "spec": {"template": {"spec": {}}}}
ANNOTATION_PATCH: Object = {"metadata": {"annotations": {"paused": "true"}}}


class FakeKube:
    """An API server whose admission adds the given fields to the pod spec of every patched StatefulSet."""

    def __init__(self, **injected_fields: t.Any) -> None:
        self.injected_fields, self.written = injected_fields, list[Object]()

    def merge_patch(
        self, kind: str, namespace: str, name: str, patch: Object, dry_run: bool = False
    ) -> Object:
        assert (kind, namespace, name) == ("StatefulSet", "n", "pc")
        if not dry_run:
            self.written.append(patch)
        statefulset = copy.deepcopy(LIVE)
        statefulset["spec"]["template"]["spec"] |= self.injected_fields
        return statefulset


def test_statefulset_patch_is_written_when_the_pod_template_stays_the_same() -> None:
    api = FakeKube()
    patch_without_restart(t.cast(t.Any, api), LIVE, ANNOTATION_PATCH)
    assert api.written == [ANNOTATION_PATCH]


def test_statefulset_patch_is_refused_when_admission_would_change_the_pod_template() -> None:
    api = FakeKube(tolerations=[{"key": "team"}])
    with pytest.raises(Refused) as caught:
        patch_without_restart(t.cast(t.Any, api), LIVE, ANNOTATION_PATCH)
    assert caught.value.reason == "template_changed" and "deploy" in caught.value.hint
    assert not api.written
