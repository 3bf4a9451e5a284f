# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill removes what drills have made, and nothing that merely bears their labels."""

from __future__ import annotations

import contextlib
import copy
import typing as t
from dataclasses import fields

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.backup import manifests
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import ObjectList
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore import drill_cleanup, objects
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.drill import RestoreTester
from ansible_collections.robustmq.placement_center.plugins.module_utils.restore.drill_cleanup import (
    DrillObjectFilter,
)

Object = dict[str, t.Any]
ID = "20261125-070501-4f3a"
SCRATCH = objects.build_scratch_namespace_name("pc", ID)
FILLED = f"pc-b-{ID}-d0"
OWN = objects.build_drill_labels("ns", "pc")
MADE_ANEW, PREPARED = DrillObjectFilter("ns", "pc"), DrillObjectFilter("ns", "pc", "drills")


def thing(kind: str, namespace: str, name: str, **spec: t.Any) -> Object:
    """An object with a drill's labels."""
    meta = {"name": name, "namespace": namespace, "uid": f"{kind}/{name}", "labels": OWN}
    return {"kind": kind, "metadata": meta, "spec": spec}


def claim(owner: str, volume: str) -> Object:
    """A claim with a drill's labels that names a volume."""
    namespace, _slash, name = owner.partition("/")
    return thing("PersistentVolumeClaim", namespace, name, volumeName=volume)


def volume(name: str, owner: str, labels: t.Mapping[str, str] | None = None) -> Object:
    """A volume that its owner's claim is bound to."""
    namespace, _slash, claimed = owner.partition("/")
    spec: Object = {"claimRef": {"namespace": namespace, "name": claimed, "uid": "u"}}
    meta = {"name": name, "resourceVersion": "7", "labels": dict(labels or {})}
    spec["persistentVolumeReclaimPolicy"] = "Retain"
    return {"kind": "PersistentVolume", "metadata": meta, "spec": spec}


class Server:
    """Keeps objects, and removes a namespace with all that is in it, a volume with its claim.

    ``writes``: after so many whoever writes is killed.
    """

    def __init__(self, *things: Object, writes: int = 100) -> None:
        self.things = [copy.deepcopy(each) for each in things]
        self.done: list[str] = []
        self.writes = writes

    def write(self, what: str) -> None:
        if len(self.done) == self.writes:
            raise KeyboardInterrupt
        self.done.append(what)

    def list_objects(self, kind: str, namespace: str = "", label_selector: str = "") -> ObjectList:
        assert kind != "PersistentVolume", "nobody need list those of the whole cluster"
        found = [o for o in self.things if o.get("kind") == kind]
        return ObjectList([o for o in found if o["metadata"]["namespace"] == namespace], "1")

    def get(self, kind: str, name: str, namespace: str = "") -> Object | None:
        found = [o for o in self.things if (o["kind"], o["metadata"]["name"]) == (kind, name)]
        return next((o for o in found if o["metadata"].get("namespace", "") == namespace), None)

    def create(self, obj: Object) -> None:
        self.write(f"create {obj['kind']} {obj['metadata']['name']}")
        self.things.append({**obj, "metadata": {"uid": "new", **obj["metadata"]}})

    def merge_patch(self, _kind: str, _namespace: str, name: str, patch: Object, _dry_run: bool) -> None:
        found = self.get("PersistentVolume", name)
        assert found and patch["metadata"]["resourceVersion"] == "7"
        policy = patch["spec"].get("persistentVolumeReclaimPolicy")
        self.write(f"{'discard' if policy else 'aim'} {name}")
        found["spec"].update(patch["spec"])

    def delete(self, obj: Object) -> None:
        name = obj["metadata"]["name"]
        self.write(f"delete {obj['kind']} {name}")
        gone = [o for o in self.things if o.get("metadata", {}).get("uid") == obj["metadata"]["uid"]]
        if obj["kind"] == "Namespace":
            gone += [o for o in self.things if o["metadata"].get("namespace") == name]
        claims = [(o["metadata"].get("namespace"), o["metadata"]["name"]) for o in gone]
        for each in self.things:
            ref = each["spec"].get("claimRef", {})
            if (ref.get("namespace"), ref.get("name")) in claims:
                gone.append(each)
        self.things = [o for o in self.things if o not in gone]


def left(drills: DrillObjectFilter, *things: Object) -> list[str]:
    found = drill_cleanup.find_leftover_objects(t.cast(t.Any, Server(*things)), drills)
    return [each["metadata"]["name"] for each in found]


@pytest.fixture(autouse=True)
def _at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_cleanup, "POLL_INTERVAL_SECONDS", 0)


def test_only_a_namespace_that_a_drill_can_have_made_is_removed() -> None:
    assert left(MADE_ANEW, thing("Namespace", "", SCRATCH), thing("Namespace", "", "team-b")) == [SCRATCH]
    assert left(PREPARED, thing("Namespace", "", SCRATCH), thing("Namespace", "", "drills")) == []


VOLUMES = [
    ("filled", MADE_ANEW, f"ns/{FILLED}", f"ns/{FILLED}", {}, True),
    ("handed over", MADE_ANEW, f"{SCRATCH}/data-pc-0", f"{SCRATCH}/data-pc-0", OWN, True),
    ("on its way", MADE_ANEW, f"ns/{FILLED}", f"{SCRATCH}/data-pc-0", OWN, True),
    ("in a prepared namespace", PREPARED, "drills/data-pc-0", "drills/data-pc-0", OWN, True),
    ("another's in there", PREPARED, "drills/data-pc-0", "drills/data-pc-0", {}, False),
    ("a member's", MADE_ANEW, "ns/data-pc-0", "ns/data-pc-0", {}, False),
    ("another team's, only named", MADE_ANEW, f"ns/{FILLED}", "team-b/data", {}, False),
    ("nobody's", MADE_ANEW, f"ns/{FILLED}", "/", {}, False),
]


@pytest.mark.parametrize("drills, named, owner, labels, goes", [v[1:] for v in VOLUMES], ids=lambda _v: "")
def test_a_volume_goes_that_a_drill_has_filled(
    drills: DrillObjectFilter, named: str, owner: str, labels: t.Mapping[str, str], goes: bool
) -> None:
    space = thing("Namespace", "", SCRATCH)
    found = left(drills, space, claim(named, "pv"), volume("pv", owner, labels))
    assert ("pv" in found) is goes


def test_a_namespace_in_which_somebody_else_lives_is_not_removed() -> None:
    with pytest.raises(Refused) as refused:
        left(MADE_ANEW, thing("Namespace", "", SCRATCH), thing("StatefulSet", SCRATCH, "shop"))
    assert refused.value.reason == "namespace_in_use" and "shop" in str(refused.value)


def test_a_prepared_namespace_stays_and_the_way_out_is_closed_until_no_copy_runs() -> None:
    server = Server(
        thing("Namespace", "", "drills"),
        thing("NetworkPolicy", "drills", "no-way-out"),
        thing("StatefulSet", "drills", "pc"),
        thing("Secret", "drills", "login"),
        claim("drills/data-pc-0", "pv"),
        volume("pv", "drills/data-pc-0", OWN),
    )
    assert len(drill_cleanup.delete_leftover_objects(t.cast(t.Any, server), PREPARED, 5)) == 5
    assert [o["metadata"]["name"] for o in server.things] == ["drills"]
    assert server.done[0] == "discard pv", "while its claim still tells of it"
    assert server.done[-1] == "delete NetworkPolicy no-way-out"


@pytest.mark.parametrize("writes", range(4))
def test_a_volume_that_is_handed_over_is_found_wherever_the_drill_is_killed(writes: int) -> None:
    journal = objects.DrillJournal(
        ID, "drill", "", "ns", "pc", "data", 0, 1, None, {"size": "1Gi", "class": "", "mode": "x"}
    )
    filled = claim(f"ns/{FILLED}", "pv")
    server = Server(thing("Namespace", "", SCRATCH), filled, volume("pv", f"ns/{FILLED}", OWN), writes=writes)
    parts = dict.fromkeys(f.name for f in fields(RestoreTester) if f.name != "volumes")
    driller = RestoreTester(**{**parts, "kube": server, "journal": journal})  # type: ignore[arg-type]
    with contextlib.suppress(KeyboardInterrupt):
        driller._move_volume_to_member_pvc(0, "pv")
    assert len(server.done) == min(writes, 3)
    found = drill_cleanup.find_leftover_objects(t.cast(t.Any, server), MADE_ANEW)
    assert "pv" in [each["metadata"]["name"] for each in found]


@pytest.mark.parametrize("name", ["p" * 52, "pc", "a-b-c"])
def test_a_name_is_known_again(name: str) -> None:
    made = objects.build_scratch_namespace_name(name, ID)
    assert (
        manifests.parse_object_name_suffix(name, made) == objects.SCRATCH_NAMESPACE_SUFFIX
        and manifests.parse_object_name_suffix("other", made) is None
    )
    assert manifests.parse_object_name_suffix(
        name, f"{made}s"
    ) != objects.SCRATCH_NAMESPACE_SUFFIX and not manifests.parse_object_name_suffix(name, "kube-system")
