# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pod scripts of releases 0.3.0 to 0.6.0 are recognized and kept, until the agent replaces them."""

import copy

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import self_recovery
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.managed_broker import (
    Broker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.image_facts import ImageFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.verification import (
    build_verification_pod,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import member_duties, probes
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.pod_template import (
    TemplateOptions,
    render_pod_template,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.render.settings import ClusterSpec
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import (
    command,
    defaults,
    duties,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.duties import MEMBER_DUTIES
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

from tests.compatibility.recordings import NAME, load
from tests.integration.support.playbooks.releases import FIFTH, FOURTH, SEVENTH, SIXTH

V0_4, BOTH = PROFILES["v0_4"], ["log-hold", "engine-role"]
CLUSTER = ClusterSpec("n", NAME, 3, "cluster.local", V0_4)
each_cluster = pytest.mark.parametrize(
    "release, step, stored_duties",
    [
        (FOURTH, "deploy", []),
        (FOURTH, "log_hold", ["log-hold"]),
        (FIFTH, "deploy", BOTH),
        (FIFTH, "raft_probes", [*BOTH, "member-probes"]),
        (SIXTH, "deploy", BOTH),
        (SEVENTH, "deploy", BOTH),
    ],
)


def load_members(release, step):
    return load(f"{release}/v0_4", step, "StatefulSet", NAME)[-1]


def render_deployment(template, can_restart):
    """Return what a deployment without variables renders onto the template's other fields."""
    base, running = copy.deepcopy(template), template["spec"]
    base["spec"]["containers"][0]["command"] = V0_4.build_command()
    options = {"log_hold": None, "messages_on_broker": None, "image": running["containers"][0]["image"]}
    settings = defaults.build_new_cluster_settings(V0_4)
    names, warnings = member_duties.choose_duties(V0_4, options, settings, running, can_restart)
    assert not warnings
    is_raft = probes.has_raft_probes(running["containers"][0])
    return render_pod_template(
        CLUSTER, TemplateOptions(probes={} if is_raft else None, duties=names), base, running
    )


@each_cluster
def test_members_get_an_agent_with_the_same_duties_and_the_volume_guard(release, step, stored_duties):
    template = load_members(release, step)["spec"]["template"]
    assert command.list_duties(template["spec"]["containers"][0]) == stored_duties
    (server,) = render_deployment(template, can_restart=True)["spec"]["containers"]
    turned_off = {"log-hold", "engine-role", "member-probes"}.difference(stored_duties)
    assert command.list_duties(server) == [name for name in MEMBER_DUTIES if name not in turned_off]
    assert "bash" not in str(server)
    assert command.get_server_command(server) == V0_4.build_command()


@each_cluster
def test_members_that_must_not_restart_keep_their_scripts(release, step, stored_duties):
    template = load_members(release, step)["spec"]["template"]
    assert render_deployment(template, can_restart=False) == template


@each_cluster
def test_upgrade_to_another_image_replaces_the_scripts(release, step, stored_duties):
    template = load_members(release, step)["spec"]["template"]
    options = TemplateOptions(image="mirror/robustmq:v0.4.11")
    (server,) = render_pod_template(CLUSTER, options, template, template["spec"])["spec"]["containers"]
    assert command.list_duties(server) == stored_duties and "bash" not in str(server)


@each_cluster
def test_verification_pod_keeps_only_the_log_hold(release, step, stored_duties):
    (server,) = build_verification_pod(load_members(release, step), 1, "pvc", "pod", {})["spec"]["containers"]
    assert command.list_duties(server) == stored_duties[:1]
    assert command.get_server_command(server) == V0_4.build_command()


@pytest.mark.parametrize(
    "release, added",
    [
        (FIFTH, ()),
        (SIXTH, ("lost-writes", "message-retention")),
        (SEVENTH, ("lost-writes", "message-retention", "topic-repair")),
    ],
)
def test_broker_gets_the_agent_in_place_of_its_scripts(release, added):
    broker = Broker(load(f"{release}/v0_4", "broker", "StatefulSet", "broker")[-1], None)
    stored = {"volume-guard", "subscriptions", "broker-probe", *added}
    assert broker.has_run and set(command.list_duties(broker.container)) == stored
    self_recovery.add_agent(ImageFacts(V0_4), broker.template["spec"], "python:3")
    assert command.list_duties(broker.container) == list(duties.BROKER_DUTIES)
    assert "bash" not in str(broker.container)
