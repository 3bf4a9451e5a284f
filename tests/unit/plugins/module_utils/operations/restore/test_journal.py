# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A user who can edit ConfigMaps cannot delete, take over or move a volume by forging a restore journal."""

from __future__ import annotations

import json
import typing as t
from collections.abc import Mapping
from dataclasses import replace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.model import Hold
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore import (
    journal,
    observe,
    plan,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.decide import (
    decide,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.journal import (
    RETAINED_ANNOTATION,
    SIGNATURE_KEY,
    JournalSigner,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.restore.model import (
    RestoreRunOptions,
    RestoreState,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.journal import (
    JOURNAL_KEY,
    OriginalPvc,
    RestoreJournal,
    SavedPvc,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.names import (
    build_restore_labels,
)

from tests.support.messages import mentions

from ...cluster.test_evaluation import LIMITS
from ...restore_world import NEW_JOURNAL

Object = dict[str, t.Any]
SIGNER = JournalSigner("ns", "pc", (b"a key that is long enough", b"the one before"))
LABELS = build_restore_labels("pc", NEW_JOURNAL.backup)


def get_rejection_reason(signer: JournalSigner, config_map: Object) -> str:
    with pytest.raises(Refused) as caught:
        signer.read_and_verify_journal(config_map)
    return caught.value.reason


@pytest.mark.parametrize(
    "overrides",
    [{"namespace": "kube-system"}, {"name": "another"}, {"backup": "x"}],
    ids=["another namespace", "another cluster", "an invalid backup ID"],
)
def test_restore_journal_of_another_cluster_or_an_invalid_backup_is_refused_even_if_signed(
    overrides: Object,
) -> None:
    config_map = SIGNER.build_signed_config_map(replace(NEW_JOURNAL, **overrides))
    assert (
        get_rejection_reason(SIGNER, config_map)
        == "journal_foreign"
        == get_rejection_reason(JournalSigner("ns", "pc"), config_map)
    )


@pytest.mark.parametrize(
    "damage",
    [
        {"replicas": 10**12},
        {"replicas": True},
        {"first": -1},
        {"before": "3"},
        {"name": ["pc"]},
        {"like": {}},
        {"policy": "open"},
        {"new": []},
        {"old": {"0": [{}, "volume"]}},
        {"old": {"0": "x"}},
        {"more": 1},
    ],
    ids=str,
)
def test_restore_journal_with_an_invalid_field_is_reported_as_damaged(damage: Object) -> None:
    config_map = journal.build_unsigned_config_map(NEW_JOURNAL)
    config_map["data"][JOURNAL_KEY] = json.dumps({**json.loads(config_map["data"][JOURNAL_KEY]), **damage})
    assert get_rejection_reason(JournalSigner("ns", "pc"), config_map) == "journal_damaged"


@pytest.mark.parametrize("text", ["", "[]", "7", "[" * 100_000, "null"], ids=lambda text: text[:4])
def test_restore_journal_that_is_not_a_json_object_is_reported_as_damaged(text: str) -> None:
    config_map = journal.build_unsigned_config_map(NEW_JOURNAL)
    config_map["data"][JOURNAL_KEY] = text
    assert get_rejection_reason(JournalSigner("ns", "pc"), config_map) == "journal_damaged"


def test_signed_restore_journal_is_accepted_unless_its_text_or_signature_was_changed() -> None:
    config_map = SIGNER.build_signed_config_map(NEW_JOURNAL)
    assert SIGNER.read_and_verify_journal(config_map) == NEW_JOURNAL
    older = replace(SIGNER, signing_keys=SIGNER.signing_keys[1:]).build_signed_config_map(NEW_JOURNAL)
    assert SIGNER.read_and_verify_journal(older) == NEW_JOURNAL and older != config_map, (
        "a key that is still accepted"
    )
    config_map["data"][JOURNAL_KEY] = config_map["data"][JOURNAL_KEY].replace(
        '"stopped": false', '"stopped": true'
    )
    assert get_rejection_reason(SIGNER, config_map) == "journal_unproven"
    config_map["data"][SIGNATURE_KEY] = "é"
    assert get_rejection_reason(SIGNER, config_map) == "journal_unproven"
    assert (
        get_rejection_reason(
            replace(SIGNER, accepted_unsigned_text=config_map["data"][JOURNAL_KEY]), config_map
        )
        == "journal_unproven"
    )


def test_unsigned_restore_journal_is_trusted_only_if_the_user_accepts_it_or_no_key_exists() -> None:
    config_map = journal.build_unsigned_config_map(NEW_JOURNAL)
    assert get_rejection_reason(SIGNER, config_map) == "journal_unproven"
    accepting = replace(SIGNER, accepted_unsigned_text=config_map["data"][JOURNAL_KEY])
    assert (
        accepting.read_and_verify_journal(config_map)
        == NEW_JOURNAL
        == JournalSigner("ns", "pc").read_and_verify_journal(config_map)
    )
    assert (
        get_rejection_reason(accepting, journal.build_unsigned_config_map(replace(NEW_JOURNAL, back=True)))
        == "journal_unproven"
    ), "only the accepted text is trusted"
    signed = {
        **config_map,
        "data": {**config_map["data"], **accepting.build_signed_config_map_data(NEW_JOURNAL)},
    }
    assert SIGNER.read_and_verify_journal(signed) == NEW_JOURNAL, "the first write signs it"


def test_journal_of_an_ended_restore_needs_no_signature() -> None:
    ended = replace(NEW_JOURNAL, ended="done")
    assert SIGNER.read_and_verify_journal(journal.build_unsigned_config_map(ended)) == ended


def test_restore_journal_written_without_a_key_drops_its_old_signature() -> None:
    keyless_signer = JournalSigner("ns", "pc")
    assert (
        keyless_signer.build_signed_config_map_data(NEW_JOURNAL)[SIGNATURE_KEY] is None
        and SIGNATURE_KEY not in keyless_signer.build_signed_config_map(NEW_JOURNAL)["data"]
    )


def build_volume(
    namespace: str, pvc_name: str, labels: Object | None = None, is_retained: bool = False
) -> Object:
    meta = {
        "name": "v",
        "labels": labels or {},
        "annotations": {RETAINED_ANNOTATION: "{}"} if is_retained else {},
    }
    spec: Object = {"persistentVolumeReclaimPolicy": "Retain"}
    if pvc_name:
        spec["claimRef"] = {"namespace": namespace, "name": pvc_name, "uid": "u"}
    return {"metadata": {**meta, "resourceVersion": "1"}, "spec": spec}


# the volume, whether a restore may change it, and whether a restore may delete it
VOLUME_CASES: list[tuple[str, Object, bool, bool]] = [
    ("in another namespace", build_volume("team-b", "data-pc-0"), False, False),
    ("of another application in this namespace", build_volume("ns", "data-shop-0"), False, False),
    ("of an ordinal outside the cluster", build_volume("ns", "data-pc-3"), False, False),
    ("unbound", build_volume("", ""), False, False),
    ("a member's original volume", build_volume("ns", "data-pc-0"), True, False),
    ("bound to a staging PVC", build_volume("ns", NEW_JOURNAL.staging_pvc_name(1)), True, True),
    ("a member's restored volume", build_volume("ns", "data-pc-0", LABELS), True, True),
    ("retained", build_volume("ns", "data-pc-0", LABELS, is_retained=True), True, False),
    (
        "retained and now bound in another namespace",
        build_volume("b", "look", LABELS, is_retained=True),
        False,
        False,
    ),
    (
        "restored from another backup",
        build_volume("ns", "data-pc-0", build_restore_labels("pc", "x")),
        True,
        False,
    ),
]


@pytest.mark.parametrize(
    "persistent_volume, is_owned, is_deletable",
    [v[1:] for v in VOLUME_CASES],
    ids=[v[0] for v in VOLUME_CASES],
)
def test_restore_may_change_only_its_clusters_volumes_and_delete_only_unretained_ones_that_it_created(
    persistent_volume: Object, is_owned: bool, is_deletable: bool
) -> None:
    assert (
        journal.is_volume_owned_by_cluster(NEW_JOURNAL, persistent_volume),
        journal.is_volume_safe_to_delete(NEW_JOURNAL, persistent_volume),
    ) == (
        is_owned,
        is_deletable,
    )


class FakeObjectList(t.NamedTuple):
    items: list[Object]


class FakeKube:
    """A fake API server with a journal ConfigMap and the PersistentVolumes of all namespaces."""

    def __init__(self, forged_journal: RestoreJournal, volumes: Mapping[str, Object]) -> None:
        self.config_map = journal.build_unsigned_config_map(forged_journal)
        self.volumes = [{**v, "metadata": {**v["metadata"], "name": name}} for name, v in volumes.items()]

    def get(self, kind: str, _name: str, _namespace: str) -> Object | None:
        return self.config_map if kind == "ConfigMap" else None

    def list_objects(self, kind: str, *_args: str) -> FakeObjectList:
        return FakeObjectList(self.volumes if kind == "PersistentVolume" else [])


class FakeClusterObserver:
    namespace, name = "ns", "pc"


def observe_restore(forged_journal: RestoreJournal, volumes: Mapping[str, Object]) -> RestoreState:
    parts: dict[str, t.Any] = {
        "kube": FakeKube(forged_journal, volumes),
        "cluster_observer": FakeClusterObserver(),
        "kv_client": None,
    }
    return observe.RestoreObserver(
        **parts, health_limits=LIMITS, manifest=None, signer=JournalSigner("ns", "pc")
    ).observe()


TEAM_B = {"pv-team-b": build_volume("team-b", "data-shop-0")}
FOREIGN_PVC = OriginalPvc(SavedPvc("u", {}), "pv-team-b")


@pytest.mark.parametrize("is_rolling_back", [False, True], ids=["rollback requested", "rollback in progress"])
@pytest.mark.parametrize(
    "overrides", [{"new": {0: "pv-team-b"}}, {"old": {0: FOREIGN_PVC}}], ids=["to delete", "to take over"]
)
def test_restore_rollback_stops_when_a_forged_journal_names_another_namespaces_volume(
    overrides: Object, is_rolling_back: bool
) -> None:
    state = observe_restore(replace(NEW_JOURNAL, stopped=True, back=is_rolling_back, **overrides), TEAM_B)
    hold = decide(state, RestoreRunOptions("new", rollback=True))
    assert isinstance(hold, Hold) and hold.reasons[0].code == "volume_foreign"
    assert "pv-team-b" in hold.reasons[0].message and not state.volumes


def test_restore_rollback_plan_distinguishes_deleted_volumes_from_kept_volumes() -> None:
    own_volumes = {
        "copy": build_volume("ns", "data-pc-0", LABELS),
        "half": build_volume("ns", NEW_JOURNAL.staging_pvc_name(1)),
        "live": build_volume("ns", "data-pc-2"),
    }
    in_progress = replace(
        NEW_JOURNAL, new={0: "copy", 2: "live"}, old={0: OriginalPvc(SavedPvc("u", {}), "before")}
    )
    lines = "\n".join(plan.format_rollback_plan(observe_restore(in_progress, own_volumes), in_progress))
    _heading, restored, *volumes = lines.splitlines()
    assert mentions(restored, "data-pc-0", "before")
    copy, half, live = (
        line.replace(name, "NAME", 1) for line, name in zip(volumes, own_volumes, strict=True)
    )
    assert copy == half != live and all("NAME" in line for line in (copy, live)), "both copies are deleted"
