# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A note on a set restarts nobody, whatever an admission makes of each write."""

from __future__ import annotations

import copy
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.statefulset_patch import (
    patch_without_restart,
)

Object = dict[str, t.Any]
LIVE: Object = {"metadata": {"name": "pc", "namespace": "n"}, "spec": {"template": {"spec": {}}}}
NOTE: Object = {"metadata": {"annotations": {"paused": "true"}}}


class Api:
    """An API server whose admission adds this to the pods of every set that is written."""

    def __init__(self, **adds: t.Any) -> None:
        self.adds, self.written = adds, list[Object]()

    def merge_patch(
        self, kind: str, namespace: str, name: str, patch: Object, dry_run: bool = False
    ) -> Object:
        assert (kind, namespace, name) == ("StatefulSet", "n", "pc")
        if not dry_run:
            self.written.append(patch)
        made = copy.deepcopy(LIVE)
        made["spec"]["template"]["spec"] |= self.adds
        return made


def test_it_is_written_where_the_pods_stay_as_they_are() -> None:
    api = Api()
    patch_without_restart(t.cast(t.Any, api), LIVE, NOTE)
    assert api.written == [NOTE]


def test_it_is_refused_where_all_members_would_restart_for_it() -> None:
    api = Api(tolerations=[{"key": "team"}])
    with pytest.raises(Refused) as refused:
        patch_without_restart(t.cast(t.Any, api), LIVE, NOTE)
    assert refused.value.reason == "template_changed" and "deploy" in refused.value.hint
    assert not api.written
