# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which scripts the members get."""

from __future__ import annotations

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine import message_placement
from ansible_collections.robustmq.placement_center.plugins.module_utils.migrate import pvc_settings
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import script_setup
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import defaults
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.command import (
    get_server_command,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.pod_scripts import (
    ENGINE_ROLE,
    LOG_HOLD,
    VOLUME_GUARD,
    get_scripts,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

V0_4, IMAGE, BOTH = PROFILES["v0_4"], "robustmq:v0.4.11", [LOG_HOLD, ENGINE_ROLE]


def build_spec(scripts, current=None, image=IMAGE):
    spec = {"containers": [{"name": V0_4.container_name, "image": image, "command": V0_4.build_command()}]}
    script_setup.add_to_pod_spec(V0_4, spec, scripts, current)
    return spec


def choose(current, settings=(), **options):
    """Return the scripts after the volume guard, which always comes first, and the warnings."""
    (guard, *others), warnings = script_setup.choose_scripts(
        V0_4,
        {"image": IMAGE, "log_hold": None, "messages_on_broker": None, **options},
        defaults.build_new_cluster_settings(V0_4) | dict(settings),
        None if current is None else build_spec(current),
    )
    assert guard == VOLUME_GUARD
    return others, warnings


def choose_for_spec(current, profile=V0_4, can_restart=True, image=IMAGE):
    options = {"image": image, "log_hold": None, "messages_on_broker": None}
    settings = defaults.build_new_cluster_settings(profile)
    return script_setup.choose_scripts(profile, options, settings, current, can_restart)[0]


@pytest.mark.parametrize("profile", ["contract", "v0_1"])
def test_earlier_server_generations_get_no_script(profile):
    assert choose_for_spec(None, PROFILES[profile], image="robustmq/placement-center:0.3.0") == []


def test_volume_guard_is_not_added_while_the_members_cannot_restart():
    assert choose_for_spec(build_spec(BOTH), can_restart=False) == BOTH
    assert choose_for_spec(build_spec([VOLUME_GUARD]), can_restart=False) == [VOLUME_GUARD]


def test_image_that_could_not_run_the_volume_guard_is_not_tried_again():
    current = build_spec([VOLUME_GUARD])
    current["containers"][0]["command"] = V0_4.build_command()
    assert choose_for_spec(current) == [] and build_spec([], current) == current
    assert choose_for_spec(current, image="robustmq:v0.4.10") == [VOLUME_GUARD]


@pytest.mark.parametrize(
    "current, options, expected",
    [
        (None, {}, BOTH),
        (None, {"image": "robustmq:nightly"}, BOTH),  # a trial decides later
        (None, {"log_hold": False}, [ENGINE_ROLE]),
        (None, {"messages_on_broker": False}, [LOG_HOLD]),
        *((scripts, {}, scripts) for scripts in ([], [LOG_HOLD], [ENGINE_ROLE], BOTH)),
        ([], {"messages_on_broker": True}, BOTH),
        ([], {"messages_on_broker": True, "log_hold": False}, [ENGINE_ROLE]),
        ([ENGINE_ROLE], {"messages_on_broker": True}, [ENGINE_ROLE]),
        (BOTH, {"messages_on_broker": False}, [LOG_HOLD]),
    ],
)
def test_log_hold_and_engine_role_scripts_are_default_for_a_new_cluster_and_opt_in_for_an_old_one(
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
    scripts, (warning,) = choose([], messages_on_broker=True, **obstacle)
    assert not scripts and warning.startswith("messages_on_members:")


def test_members_keep_their_deployed_startup_script_text_until_the_image_or_script_list_changes():
    current = build_spec([LOG_HOLD])
    current["containers"][0]["command"][2] = "earlier"
    assert build_spec([LOG_HOLD], current) == current
    for spec in (build_spec(BOTH, current), build_spec([LOG_HOLD], current, "robustmq:v0.4.10")):
        assert "earlier" not in get_scripts(spec["containers"][0])[LOG_HOLD]
        assert get_server_command(spec["containers"][0]) == V0_4.build_command()


@pytest.mark.parametrize("replicas", [1, 2])
def test_messages_are_stored_on_the_broker_alone_only_if_its_topics_have_one_replica(replicas):
    members = {"spec": {"template": {"spec": build_spec(BOTH)}}}
    config = f"{defaults.TOPIC_REPLICAS_KEY} = {replicas}"
    assert message_placement.is_wanted(V0_4, members, config) == (replicas == 1)


@pytest.mark.parametrize("metadata, scripts", [({}, BOTH), ({"uid": "of an early release"}, [LOG_HOLD])])
def test_recovered_cluster_gets_the_engine_role_script_unless_its_pvcs_are_from_an_early_release(
    metadata, scripts
):
    settings = pvc_settings.infer_settings(V0_4, [{"metadata": metadata}], IMAGE)
    assert choose(None, settings)[0] == scripts


@pytest.mark.parametrize("replicas, scripts", [(1, BOTH), (2, [LOG_HOLD])])
def test_upgrade_to_replicated_topics_warns_and_removes_the_script_that_keeps_messages_off_members(
    replicas, scripts
):
    spec = build_spec(BOTH)
    text = f"{defaults.TOPIC_REPLICAS_KEY} = {replicas}\n{defaults.NODE_TIMEOUT_KEY} = {10**12}"
    warnings = script_setup.remove_if_config_is_unsuitable(
        V0_4, {"spec": spec}, [{"data": {V0_4.config_file: text}}]
    )
    assert list(get_scripts(spec["containers"][0])) == scripts and len(warnings) == replicas - 1
