# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which duties the members' agent gets."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.image_facts import ImageFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.messages import (
    message_placement,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.migrate import pvc_settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.records.annotations import TrialRecord
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import (
    agent,
    member_duties,
    probes,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import defaults, profiles
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.command import (
    get_server_command,
    list_duties,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.duties import (
    BROKER_PROBE,
    ENGINE_ROLE,
    LOG_HOLD,
    MEMBER_DUTIES,
    MEMBER_PROBES,
    VOLUME_GUARD,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

V0_4, IMAGE, BOTH = PROFILES["v0_4"], "robustmq:v0.4.11", [LOG_HOLD, ENGINE_ROLE]
STANDARD = [name for name in MEMBER_DUTIES if name not in (VOLUME_GUARD, *BOTH, MEMBER_PROBES)]


def build_spec(duties, current=None, image=IMAGE):
    spec = {"containers": [{"name": V0_4.container_name, "image": image, "command": V0_4.build_command()}]}
    member_duties.set_duties(V0_4, spec, duties, current)
    return spec


def choose(current, settings=(), **options):
    """Return the duties that options select, and the warnings about those duties."""
    (guard, *others), warnings = member_duties.choose_duties(
        V0_4,
        {"image": IMAGE, "log_hold": None, "messages_on_broker": None, **options},
        defaults.build_new_cluster_settings(V0_4) | dict(settings),
        None if current is None else build_spec(current),
    )
    assert guard == VOLUME_GUARD
    return (
        [name for name in others if name not in STANDARD],
        [text for text in warnings if not any(name in text for name in STANDARD)],
    )


def choose_for_spec(current, profile=V0_4, can_restart=True, image=IMAGE):
    options = {"image": image, "log_hold": None, "messages_on_broker": None}
    settings = defaults.build_new_cluster_settings(profile)
    return member_duties.choose_duties(profile, options, settings, current, can_restart)[0]


@pytest.mark.parametrize("profile", ["contract", "v0_1"])
def test_earlier_server_generations_get_no_duty(profile):
    assert choose_for_spec(None, PROFILES[profile], image="robustmq/placement-center:0.3.0") == []


def test_volume_guard_is_not_added_while_the_members_cannot_restart():
    assert choose_for_spec(build_spec(BOTH), can_restart=False) == BOTH
    assert choose_for_spec(build_spec([VOLUME_GUARD]), can_restart=False) == [VOLUME_GUARD]


@pytest.mark.parametrize(
    "current, options, expected",
    [
        (None, {}, BOTH),
        (None, {"image": "robustmq:nightly"}, BOTH),  # a trial decides later
        (None, {"log_hold": False}, [ENGINE_ROLE]),
        (None, {"messages_on_broker": False}, [LOG_HOLD]),
        *((duties, {}, duties) for duties in ([], [LOG_HOLD], [ENGINE_ROLE], BOTH)),
        ([], {"messages_on_broker": True}, BOTH),
        ([], {"messages_on_broker": True, "log_hold": False}, [ENGINE_ROLE]),
        ([ENGINE_ROLE], {"messages_on_broker": True}, [ENGINE_ROLE]),
        (BOTH, {"messages_on_broker": False}, [LOG_HOLD]),
    ],
)
def test_log_hold_and_engine_role_duties_are_default_for_a_new_cluster_and_opt_in_for_an_old_one(
    current, options, expected
):
    assert choose(current, **options) == (expected, [])


@pytest.mark.parametrize(
    "obstacle",
    [
        {"image": "robustmq:v0.4.9"},
        {"image": "robustmq:v0.4.7"},
        {"settings": {defaults.TOPIC_REPLICAS_KEY: 3}},
        {"settings": {defaults.NODE_TIMEOUT_KEY: 30_000}},
    ],
)
def test_messages_on_broker_is_ignored_with_a_warning_if_the_image_or_config_does_not_support_it(obstacle):
    assert choose(None, **obstacle) == ([] if obstacle.get("image") == "robustmq:v0.4.7" else [LOG_HOLD], [])
    duties, (warning,) = choose([], messages_on_broker=True, **obstacle)
    assert not duties and warning.startswith("messages_on_members:")


def build_spec_of_another_release(names):
    spec = build_spec(names)
    for variable in agent.find_init_container(spec)["env"]:
        variable["value"] = "earlier"
    return spec


def test_members_keep_their_agent_until_their_image_or_duties_change_or_they_restart_anyway():
    current = build_spec_of_another_release([LOG_HOLD])
    assert build_spec([LOG_HOLD], current) == current
    for spec in (build_spec(BOTH, current), build_spec([LOG_HOLD], current, "robustmq:v0.4.10")):
        assert "earlier" not in str(spec)
        assert get_server_command(spec["containers"][0]) == V0_4.build_command()
        assert profiles.detect_profile_from_container(spec["containers"][0]) == V0_4
    member_duties.update_agent(ImageFacts(V0_4), current)
    assert current == build_spec([LOG_HOLD, *STANDARD])


def test_duties_that_no_option_selects_come_with_a_new_cluster_or_a_new_agent(monkeypatch):
    added = BROKER_PROBE  # stands for a duty that a release adds
    monkeypatch.setattr(member_duties, "MEMBER_DUTIES", (*MEMBER_DUTIES, added))
    monkeypatch.setattr(member_duties, "_STANDARD_DUTIES", [added])
    assert added in choose_for_spec(None) and added in choose_for_spec(build_spec([]))
    assert added in choose_for_spec(build_spec([VOLUME_GUARD, added]), can_restart=False)
    for failures in ({}, {added: "it broke"}):
        spec = build_spec_of_another_release([VOLUME_GUARD])
        assert added not in choose_for_spec(spec)
        facts = ImageFacts(V0_4, (TrialRecord("", IMAGE, "", failures),))
        member_duties.update_agent(facts, spec)
        assert spec == build_spec([VOLUME_GUARD] if failures else [VOLUME_GUARD, added])
    (warning,) = member_duties.remove_unusable(facts, build_spec([VOLUME_GUARD, added]), None)
    assert added in warning


def test_agent_of_a_later_release_keeps_its_code_its_duties_and_its_settings():
    current = build_spec([VOLUME_GUARD])
    server = current["containers"][0]
    server["command"] = [word.replace('"]}', '", "later-duty"], "later": 1}') for word in server["command"]]
    agent.find_init_container(current)["env"][1]["value"] = "10.0.0"
    spec = build_spec(choose_for_spec(current), current)
    member_duties.update_agent(ImageFacts(V0_4), spec)
    assert spec == current and "later-duty" in list_duties(server)


@pytest.mark.parametrize("check", [MEMBER_PROBES, "member-ready"])
def test_request_for_probes_that_have_failed_their_trial_leaves_the_members_as_they_are(check):
    current = build_spec_of_another_release([VOLUME_GUARD])
    current["containers"][0] |= probes.build_probes(V0_4, "quick", None)
    spec = build_spec([VOLUME_GUARD, MEMBER_PROBES], current)
    spec["containers"][0] |= probes.build_probes(V0_4, "raft", None)
    facts = ImageFacts(V0_4, (TrialRecord("", IMAGE, "", {check: "it broke"}),))
    (warning,) = member_duties.remove_unusable(facts, spec, current)
    assert spec == current and warning.startswith("restarts_unprotected:")


def test_container_without_a_command_cannot_get_the_agent():
    with pytest.raises(BadInput) as caught:
        member_duties.set_duties(V0_4, {"containers": [{"name": "a", "image": IMAGE}]}, [MEMBER_PROBES], None)
    assert caught.value.reason == "probes_invalid"


@pytest.mark.parametrize("replicas", [1, 2])
def test_messages_are_stored_on_the_broker_alone_only_if_its_topics_have_one_replica(replicas):
    members = {"spec": {"template": {"spec": build_spec(BOTH)}}}
    config = f"{defaults.TOPIC_REPLICAS_KEY} = {replicas}"
    assert message_placement.is_wanted(V0_4, members, config) == (replicas == 1)


@pytest.mark.parametrize("metadata, duties", [({}, BOTH), ({"uid": "of an early release"}, [LOG_HOLD])])
def test_recovered_cluster_gets_the_engine_role_duty_unless_its_pvcs_are_from_an_early_release(
    metadata, duties
):
    settings = pvc_settings.infer_settings(V0_4, [{"metadata": metadata}], IMAGE)
    assert choose(None, settings)[0] == duties


@pytest.mark.parametrize("replicas, duties", [(1, BOTH), (2, [LOG_HOLD])])
def test_upgrade_to_replicated_topics_warns_and_removes_the_duty_that_keeps_messages_off_members(
    replicas, duties
):
    spec = build_spec(BOTH)
    text = f"{defaults.TOPIC_REPLICAS_KEY} = {replicas}\n{defaults.NODE_TIMEOUT_KEY} = {10**12}"
    warnings = member_duties.remove_if_config_is_unsuitable(
        V0_4, {"spec": spec}, [{"data": {V0_4.config_file: text}}]
    )
    assert list_duties(spec["containers"][0]) == duties and len(warnings) == replicas - 1
