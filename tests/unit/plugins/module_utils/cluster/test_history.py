# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""ControllerRevisions: their owner, the previous revision, the changes in each, and the history table."""

from __future__ import annotations

import copy

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.timestamps import parse_timestamp
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import history, names
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import profiles

from tests.support.messages import mentions

from ..contract import CONTRACT_SET, Object

PROFILE = profiles.PROFILES["contract"]
CREATED_AT = "2026-01-01T00:00:00Z"
NOW = (parse_timestamp(CREATED_AT) or 0) + 300
TEMPLATE: Object = CONTRACT_SET["spec"]["template"]


def build_template(image: str = "0.3.0", **container: object) -> Object:
    result = copy.deepcopy(TEMPLATE)
    result["spec"]["containers"][0].update(image=f"robustmq/placement-center:{image}", **container)
    return result


def build_revision(name: str, number: int, pod_template: Object, owner: str = "u1") -> Object:
    data = {"spec": {"template": {**pod_template, "$patch": "replace"}}}
    return {
        "metadata": {"name": name, "creationTimestamp": CREATED_AT, "ownerReferences": [{"uid": owner}]},
        "revision": number,
        "data": data,
    }


def build_statefulset(current: str, update: str, partition: int = 0, **annotations: str) -> Object:
    result = copy.deepcopy(CONTRACT_SET)
    result["metadata"] |= {
        "uid": "u1",
        "annotations": {names.KEY_PREFIX + k: v for k, v in annotations.items()},
    }
    result["spec"]["updateStrategy"]["rollingUpdate"]["partition"] = partition
    result["status"] = {"currentRevision": current, "updateRevision": update}
    return result


def build_pod(ordinal: int, running: str, image: str = "0.3.0", ready: bool = True) -> Object:
    meta = {
        "name": f"placement-center-{ordinal}",
        "uid": f"p{ordinal}",
        "ownerReferences": [{"uid": "u1"}],
        "labels": {"controller-revision-hash": running},
        "creationTimestamp": CREATED_AT,
    }
    conditions = [{"type": "Ready", "status": str(ready)}]
    return {
        "metadata": meta,
        "spec": build_template(image)["spec"],
        "status": {"phase": "Running", "conditions": conditions},
    }


OLD, NEW = build_revision("pc-a", 1, build_template()), build_revision("pc-b", 2, build_template("0.4.0"))


def test_only_revisions_owned_by_the_statefulset_are_listed_newest_first() -> None:
    foreign = build_revision("pc-x", 9, build_template(), owner="another")
    assert [
        r["metadata"]["name"]
        for r in history.list_owned_revisions([OLD, foreign, NEW], build_statefulset("pc-a", "pc-b"))
    ] == ["pc-b", "pc-a"]


def test_revision_template_is_returned_without_the_patch_directive() -> None:
    assert history.get_revision_template(OLD) == build_template()


THIRD = build_revision("pc-c", 3, build_template("0.5.0"))
PREVIOUS_REVISION_CASES = [
    ("no other revision", [OLD], build_statefulset("pc-a", "pc-a"), None),
    ("recorded at staging", [OLD, NEW, THIRD], build_statefulset("pc-b", "pc-c", previous="pc-a"), "pc-a"),
    ("recorded but deleted", [NEW, THIRD], build_statefulset("pc-b", "pc-c", previous="pc-a"), "pc-b"),
    (
        "recorded, but the StatefulSet was rolled back to it",
        [OLD, NEW],
        build_statefulset("pc-a", "pc-a", previous="pc-a"),
        "pc-b",
    ),
    (
        "during a rollout: the current revision, not an earlier attempt",
        [OLD, NEW, THIRD],
        build_statefulset("pc-a", "pc-c"),
        "pc-a",
    ),
    ("no rollout: the newest other revision", [OLD, NEW, THIRD], build_statefulset("pc-c", "pc-c"), "pc-b"),
]


@pytest.mark.parametrize(
    "revisions, statefulset, name",
    [c[1:] for c in PREVIOUS_REVISION_CASES],
    ids=[c[0] for c in PREVIOUS_REVISION_CASES],
)
def test_rollback_target_is_the_annotated_revision_else_the_current_else_the_newest_other_revision(
    revisions: list[Object], statefulset: Object, name: str | None
) -> None:
    previous = history.find_previous_revision(revisions, statefulset)
    assert (previous and previous["metadata"]["name"]) == name


UNFINISHED_ROLLOUT_CASES = [
    ("never updated", {}, False),
    ("paused before any update", {"state": "paused", "paused": "true"}, False),
    ("staged and killed", {"staged": "t", "state": "rolling"}, True),
    ("a canary", {"staged": "t", "state": "canary"}, True),
    ("held during the rollout", {"staged": "t", "state": "held", "reason": "pod_crashing"}, True),
    ("paused during the rollout, then resumed", {"staged": "t"}, True),
    ("a new rollout after a finished one", {"staged": "u", "state": "held", "finished": "t"}, True),
    ("done", {"staged": "t", "state": "done", "finished": "t"}, False),
    ("done, then paused", {"staged": "t", "state": "paused", "finished": "t"}, False),
    (
        "done, then a run that stopped on an unhealthy cluster",
        {"staged": "t", "state": "held", "reason": "step_timeout", "finished": "t"},
        False,
    ),
    ("a rollback that was killed", {"staged": "t", "state": "rolling-back", "returning": "pc-a"}, True),
]


@pytest.mark.parametrize(
    "annotations, expected",
    [c[1:] for c in UNFINISHED_ROLLOUT_CASES],
    ids=[c[0] for c in UNFINISHED_ROLLOUT_CASES],
)
def test_rollout_counts_as_unfinished_only_if_its_pod_template_is_annotated_staged_but_not_finished(
    annotations: dict[str, str], expected: bool
) -> None:
    assert history.has_unfinished_rollout(build_statefulset("pc-a", "pc-b", **annotations)) == expected


def test_history_of_a_canary_update_lists_revisions_members_and_rollout_state() -> None:
    statefulset = build_statefulset("pc-a", "pc-b", 2, state="canary", reason="canary", previous="pc-a")
    pods = [build_pod(0, "pc-a"), build_pod(2, "pc-b", "0.4.0", ready=False)]
    result = history.build_history_result(statefulset, pods, [OLD, NEW], PROFILE, NOW)
    new, old = result["revisions"]
    assert (new["staged"], new["target"], new["current"], new["members"]) == (True, True, False, [2])
    assert (old["staged"], old["target"], old["current"], old["members"]) == (False, False, True, [0])
    assert (
        new["change"] == ["image: robustmq/placement-center:0.3.0 -> robustmq/placement-center:0.4.0"]
        and old["change"] == []
    )
    assert (new["version"], new["config_map"], new["age"]) == ("0.4.0", "placement-center-config", "5m")
    assert [(m["ordinal"], m["phase"], m["ready"], m["version"]) for m in result["members"]] == [
        (0, "Running", True, "0.3.0"),
        (1, "Missing", False, ""),
        (2, "Running", False, "0.4.0"),
    ]
    assert (result["partition"], result["state"], result["reason"], result["paused"], result["previous"]) == (
        2,
        "canary",
        "canary",
        False,
        "pc-a",
    )


def test_history_table_aligns_its_columns_and_shows_the_rollout_state() -> None:
    statefulset = build_statefulset("pc-a", "pc-b", 2, state="paused", paused="true")
    lines = history.build_history_result(statefulset, [build_pod(0, "pc-a")], [OLD, NEW], PROFILE, NOW)[
        "table"
    ]
    assert lines[0].split() == ["NAME", "READY", "AGE", "VERSION", "REVISION", "PHASE"]
    assert lines[1].split() == ["placement-center-0", "yes", "5m", "0.3.0", "pc-a", "Running"]
    assert lines[5].index("STATE") == lines[6].index("target+staged") == lines[7].index("current+previous")
    assert mentions(lines[-1], "paused", 2) and lines[-1].count("paused") == 2  # the state and the annotation


def build_env(**values: str) -> list[Object]:
    return [{"name": k, "value": v} for k, v in values.items()]


CHANGES = [
    ("nothing", build_template(), build_template(), []),
    (
        "a new variable, its value hidden",
        build_template(),
        build_template(env=build_env(A="1")),
        ["env.A: none -> ..."],
    ),
    (
        "one of several variables removed",
        build_template(env=build_env(A="1", B="2")),
        build_template(env=build_env(B="2")),
        ["env.A: ... -> none"],
    ),
    (
        "a limit",
        build_template(resources={"limits": {"cpu": "1"}}),
        build_template(resources={"limits": {"cpu": "2"}}),
        ["resources.limits.cpu: 1 -> 2"],
    ),
    (
        "a long value",
        build_template(command=["x" * 90]),
        build_template(command=["y" * 90]),
        ["command: ... -> ..."],
    ),
]


@pytest.mark.parametrize("old, new, expected", [c[1:] for c in CHANGES], ids=[c[0] for c in CHANGES])
def test_pod_template_diff_lists_changed_fields_and_hides_env_and_long_values(
    old: Object, new: Object, expected: list[str]
) -> None:
    assert history.diff_pod_templates(old, new, PROFILE) == expected
