# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a cluster of release 0.6.0 or earlier gets with layout 1. Pure.

Every deployment adds the agent with the volume guard, and the administrator credentials. It also retains the
volumes and tests the NetworkPolicy. This file has what a deployment would otherwise leave as it is.
"""

from __future__ import annotations

from ..base.aliases import Object, Options
from ..cluster.broker.managed_broker import Broker
from ..cluster.health import sizing
from ..cluster.image_facts import ImageFacts
from ..render import probes
from ..server.command import has_agent, list_duties
from ..server.duties import ENGINE_ROLE, SUBSCRIPTIONS
from ..server.profiles import Profile

# The options that protect a restart, with the values that a new cluster gets.
PROTECTIONS: Options = {
    "probes": probes.RAFT_PRESET,
    "log_hold": True,
    "messages_on_broker": True,
    "member_services": True,
}


def has_layout(profile: Profile, pod_spec: Object) -> bool:
    """Return whether the members' pods need no restart for this layout."""
    return not profile.has_agent or has_agent(profile.find_container(pod_spec))


def choose_protections(profile: Profile, pod_spec: Object, options: Options) -> Options:
    """Return values for the omitted options of members from release 0.3.0 or earlier.

    Later releases turned the protections on by default, so their members lack only what the user turned off.
    """
    server = profile.find_container(pod_spec)
    is_from_later_release = (
        probes.has_raft_probes(server)
        or ENGINE_ROLE in list_duties(server)
        or sizing.choose_member_allocator_env(profile, pod_spec)
    )
    if has_layout(profile, pod_spec) or is_from_later_release:
        return {}
    return {name: value for name, value in PROTECTIONS.items() if options[name] is None}


def is_broker_restart_needed(facts: ImageFacts, template: Object, broker: Broker | None) -> bool:
    """Return whether the members have the probes ``raft``, and a restart would give the broker its probes.

    A broker with another image waits for the ``broker`` playbook, which also changes that image.
    """
    server = facts.profile.find_container(template["spec"])
    return (
        probes.has_raft_probes(server)
        and broker is not None
        and broker.container.get("startupProbe") in (None, probes.build_port_startup_probe(facts.profile))
        and broker.container["image"] == server["image"]
        and not facts.explain_unusable_duty(server["image"], SUBSCRIPTIONS)
    )
