# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is left behind at the end: and that a failure to leave it hides no other."""

from __future__ import annotations

import types
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.model import Reason
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Conflict, Unreachable
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation import reconcile
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.reconcile import End

from tests.messages import mentions

SET = {"metadata": {"name": "pc", "namespace": "ns", "uid": "u", "resourceVersion": "7"}}
HELD = Hold((Reason("lagging", "it lags", 1, "g0"), Reason("no_leader", "nobody leads")))


class Kube:
    """An API server that keeps what is made, or is away."""

    requests = 3

    def __init__(self, away: bool = False) -> None:
        self.away, self.made = away, list[dict[str, t.Any]]()

    def get(self, kind: str, *_place: str) -> dict[str, t.Any] | None:
        if self.away:
            raise Unreachable("away")
        return SET if kind == "StatefulSet" else None

    def create(self, obj: dict[str, t.Any]) -> dict[str, t.Any]:
        if self.away:
            raise Conflict("away")
        self.made.append(obj)
        return obj


def job(kube: Kube) -> t.Any:
    return types.SimpleNamespace(kube=kube, namespace="ns", name="pc", params={"receipt_dest": ""})


def test_an_end_leaves_a_receipt_and_an_event_without_a_secret() -> None:
    kube = Kube()
    end = End("restore", 1.0, 2.0, "failed", "could not open password=hunter2", "unreachable")
    path, concerns = reconcile.record(job(kube), end, {"backup": {"id": "b"}})
    assert (path, concerns) == ("", [])
    kept = {obj["kind"]: obj for obj in kube.made}
    assert kept.keys() == {"ConfigMap", "Event"}
    assert "hunter2" not in str(kube.made)
    assert kept["Event"]["type"] == "Warning" and kept["Event"]["reason"] == "Unreachable"


def test_what_cannot_be_left_is_a_concern_and_no_failure() -> None:
    end = End.of("expand", 1.0, 2.0, HELD, "done", "every claim has 2Gi")
    _path, concerns = reconcile.record(job(Kube(away=True)), end, {})
    assert [r.code for r in concerns] == ["receipt_not_stored", "event_not_written"]


def test_a_hold_is_a_refusal_with_all_its_reasons() -> None:
    refused = reconcile.refusal("the growth", HELD, {"plan": []})
    assert refused.reason == "lagging" and mentions(refused, "the growth", "lagging", "it lags")
    assert refused.partial == {
        "plan": [],
        "state": "held",
        "reasons": [
            {"code": "lagging", "member": 1, "group": "g0", "message": "it lags"},
            {"code": "no_leader", "member": None, "group": None, "message": "nobody leads"},
        ],
    }
