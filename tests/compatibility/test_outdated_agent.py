# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The agent that release 0.7.0 deployed is named, and is replaced only when the members may restart."""

from __future__ import annotations

import copy

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import lifecycle
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import names
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.managed_broker import (
    Broker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.image_facts import ImageFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http.rest import FIELD_MANAGER
from ansible_collections.robustmq.placement_center.plugins.module_utils.migrate import agent_update
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.status import agents
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import member_duties
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.command import list_duties
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.duties import (
    MEMBER_DUTIES,
    MEMBER_PROBES,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.compatibility.recordings import NAME, load
from tests.integration.support.playbooks.releases import EIGHTH
from tests.support.messages import mentions

V0_4, RELEASE = PROFILES["v0_4"], f"{EIGHTH}/v0_4"
CANARY = {names.STAGED_ANNOTATION: "new", names.STATE_ANNOTATION: "canary"}
PAUSED = {f"{names.KEY_PREFIX}paused": "true"}


def load_members(annotations=(), **status):
    statefulset = load(RELEASE, "deploy", "StatefulSet", NAME)[-1]
    statefulset["metadata"]["annotations"] |= dict(annotations)
    statefulset["metadata"]["managedFields"] = [{"manager": FIELD_MANAGER, "operation": "Apply"}]
    return statefulset | {"status": {"readyReplicas": 3, "updatedReplicas": 3, **status}}


def build_pod(name, statefulset):
    return {"metadata": {"name": name}, "spec": copy.deepcopy(statefulset["spec"]["template"]["spec"])}


def test_new_agent_has_every_duty_and_is_not_replaced_again():
    members = load_members()
    assert agent_update.is_due(members) and not agent_update.explain_delay(members)
    member_duties.update_agent(ImageFacts(V0_4), members["spec"]["template"]["spec"])
    assert {*list_duties(V0_4.find_template_container(members)), MEMBER_PROBES} == set(MEMBER_DUTIES)
    assert not agent_update.is_due(members) and not agent_update.build_start_annotations(members, "new")


@pytest.mark.parametrize(
    "annotations, status",
    [
        (PAUSED, {}),
        (CANARY, {}),
        ({names.SCALING_ANNOTATION: "{}"}, {}),
        ({}, {"readyReplicas": 2}),
        ({}, {"updatedReplicas": 1}),
    ],
)
def test_members_do_not_restart_for_the_agent_during_a_pause_an_outage_or_other_work(annotations, status):
    members = load_members(annotations, **status)
    assert agent_update.explain_delay(members) and not agent_update.should_continue(members)


@pytest.mark.parametrize(
    "later, continues",
    [
        ({}, True),
        (PAUSED, False),
        ({names.FINISHED_ANNOTATION: "new"}, False),
        ({names.STAGED_ANNOTATION: "of an upgrade or a rollback"}, False),
    ],
)
def test_deployment_continues_only_its_own_unfinished_update(later, continues):
    started = agent_update.build_start_annotations(load_members(), "new")
    assert agent_update.should_continue(load_members(CANARY | started | later)) == continues


def test_status_names_each_pod_with_the_earlier_agent():
    members, broker = load_members(), load(RELEASE, "broker", "StatefulSet", "broker")[-1]
    pods = [build_pod(f"{NAME}-{ordinal}", members) for ordinal in (1, 2, 3)]
    member_duties.update_agent(ImageFacts(V0_4), pods[2]["spec"])
    of_members, of_broker = agents.find_outdated_agents(members, pods, build_pod("broker-101", broker))
    assert of_members.code == of_broker.code == "agent_outdated"
    assert mentions(of_members.message, f"{NAME}-1", f"{NAME}-2") and f"{NAME}-3" not in of_members.message
    assert "``deploy``" in of_members.format_hint() and "``broker``" in of_broker.format_hint()
    assert "``deploy``" not in agents.find_outdated_agents(load_members(CANARY), pods, None)[0].format_hint()
    assert not agents.find_outdated_agents(members, pods[2:], None)
    assert lifecycle.describe_new_agent(Broker(broker, None))
