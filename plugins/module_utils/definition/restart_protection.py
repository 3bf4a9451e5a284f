# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out what a cluster lacks to survive restarts that no playbook controls."""

from __future__ import annotations

from ..aliases import Object
from ..cluster.image_facts import ImageFacts
from ..cluster.managed_broker import Broker, find_managed_broker
from ..cluster.model import Reason
from ..context import ModuleContext
from ..server import engine_role
from ..server.defaults import Settings
from ..server.pod_scripts import ENGINE_ROLE, LOAD_SUBSCRIPTIONS, LOG_HOLD, get_scripts
from ..server.profiles import Profile
from .probes import build_port_startup_probe, has_earlier_default, has_script_probes


def check_protection(
    profile: Profile,
    members: Object,
    broker: Broker | None,
    has_fixed_addresses: bool,
    settings: Settings,
) -> list[Reason]:
    """Return one warning that offers everything that the cluster can have and lacks.

    A cluster whose user has chosen other probes gets none.
    """
    server = profile.find_template_container(members)
    facts = ImageFacts.from_statefulset(profile, members).assume_passed(server["image"])
    has_probes, needs_restart = has_script_probes(server), _lacks_probes(facts, server, broker)
    if not profile.has_probe_scripts or not (
        needs_restart if has_probes else has_earlier_default(profile, server)
    ):
        return []
    scripts, image = get_scripts(server), server["image"]
    can_move_topics = (
        broker
        and not engine_role.explain_unsuitable_settings(settings)
        and facts.can_offer(image, ENGINE_ROLE)
    )
    gaps = [
        (not has_probes, "a member is Ready before it has caught up", "pc_probes=raft"),
        (
            LOG_HOLD not in scripts and facts.can_offer(image, LOG_HOLD),
            "a member that is down can lose records",
            "pc_log_hold=true",
        ),
        (not has_fixed_addresses, "a member's restart stalls clients", "pc_member_services=true"),
        (
            can_move_topics and ENGINE_ROLE not in scripts,
            "members store new topics",
            "pc_messages_on_broker=true",
        ),
    ]
    effects = [effect for applies, effect, _variable in gaps if applies]
    variables = [f"``{variable}``" for applies, _effect, variable in gaps if applies]
    hint = f"Run the ``deploy`` playbook with {' and '.join(variables or ['``pc_probes=raft``'])}."
    hint += " Also pass the cluster's usual variables."
    if variables:
        hint += " That run restarts the members one at a time."
    if needs_restart:
        effects.append("a crashed broker forgets its subscriptions")
        hint += " That run restarts the broker once, which disconnects all MQTT clients."
    text = f"The cluster is not prepared for a node upgrade or a crash: {'; '.join(effects)}."
    return [Reason("restarts_unprotected", text, hint=hint)]


def is_broker_restart_needed(ctx: ModuleContext, facts: ImageFacts, template: Object) -> bool:
    """Return whether members with this pod template have opted in, while the managed broker has yet to."""
    server = facts.profile.find_container(template["spec"])
    if not has_script_probes(server):
        return False
    return _lacks_probes(facts, server, find_managed_broker(ctx.kube, ctx.namespace, ctx.name))


def _lacks_probes(facts: ImageFacts, server: Object, broker: Broker | None) -> bool:
    """Return whether a restart would give the broker its probes. Only the members' image is known to work."""
    return (
        broker is not None
        and broker.container.get("startupProbe") in (None, build_port_startup_probe(facts.profile))
        and broker.container["image"] == server["image"]
        and not facts.explain_unusable_script(server["image"], LOAD_SUBSCRIPTIONS)
    )
