# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the duties of the members' agent, and puts the agent into their pod template. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from ..agent.settings import Settings as AgentSettings
from ..base import errors
from ..base.aliases import Object, Options
from ..cluster.image_facts import ImageFacts
from ..cluster.model import Reason
from ..cluster.volumes import volume_guard
from ..server import engine_role
from ..server.command import has_agent, list_duties, remove_duties, split_command
from ..server.defaults import Settings
from ..server.duties import ENGINE_ROLE, LOG_HOLD, MEMBER_DUTIES, MEMBER_PROBES, VOLUME_GUARD
from ..server.profiles import Profile
from . import agent, preserved_settings, probes

# No option turns the other duties off, so a new one reaches every cluster with the new agent.
_CHOSEN_DUTIES = (VOLUME_GUARD, LOG_HOLD, ENGINE_ROLE, MEMBER_PROBES)
_STANDARD_DUTIES = [name for name in MEMBER_DUTIES if name not in _CHOSEN_DUTIES]
_STANDARD_WARNING = "version_unknown: The members' agent runs without its duty {name}. Cause: {cause}"
_WARNINGS = {
    LOG_HOLD: (
        "log_not_held: The log hold is off, so the raft log is not kept for a restarting member, and"
        " restarts are safe only at lower write rates. Cause: {cause} To turn the log hold on, set pc_image"
        " to an image that meets the requirements in docs/docsite/rst/architecture.rst, and set"
        " pc_log_hold to true."
    ),
    ENGINE_ROLE: (
        "messages_on_members: New MQTT topics are also stored on the members, so clients notice a member's"
        " outage. Cause: {cause} The requirements are in docs/docsite/rst/broker.rst."
        " When they are met, set pc_messages_on_broker to true."
    ),
    MEMBER_PROBES: (
        "restarts_unprotected: The members get the probes of the preset quick, so Kubernetes can evict a"
        " member while another one is still catching up. Cause: {cause} With an image that passes the trial,"
        " set pc_probes to raft."
    ),
}


def choose_duties(
    profile: Profile,
    options: Options,
    settings: Settings,
    current_spec: Object | None,
    can_restart: bool = True,
) -> tuple[list[str], list[str]]:
    """Return the members' duties other than their probes, and a warning for each that they cannot have.

    An image that needs a trial gets its duties here, and loses them in ``remove_unusable``.

    :param current_spec: the pod spec that the members run; None for a new cluster.
    :param can_restart: False if this deployment could not restart the members to add the volume guard.
    """
    container = profile.find_container(current_spec) if current_spec else {}
    current = list_duties(container)
    facts = ImageFacts(profile).assume_passed(options["image"])
    obstacles = {name: facts.explain_unusable_duty(options["image"], name) for name in MEMBER_DUTIES}
    obstacles[ENGINE_ROLE] = obstacles[ENGINE_ROLE] or engine_role.explain_unsuitable_settings(settings)

    wanted = {LOG_HOLD: options["log_hold"], ENGINE_ROLE: options["messages_on_broker"]}
    if wanted[ENGINE_ROLE] is None:
        wanted[ENGINE_ROLE] = ENGINE_ROLE in current if current_spec else not obstacles[ENGINE_ROLE]
    if wanted[LOG_HOLD] is None:  # with messages on the broker, clients keep writing while a member is down
        is_switching = wanted[ENGINE_ROLE] and not obstacles[ENGINE_ROLE] and ENGINE_ROLE not in current
        wanted[LOG_HOLD] = (LOG_HOLD in current or is_switching) if current_spec else not obstacles[LOG_HOLD]
    wanted = {VOLUME_GUARD: profile.has_agent and (can_restart or VOLUME_GUARD in current), **wanted}
    if not current_spec or (can_restart and not has_agent(container)):
        wanted |= dict.fromkeys(_STANDARD_DUTIES, profile.has_agent)
    else:  # ``update_agent`` adds to these. A later release's agent can have duties that this one lacks.
        wanted |= {name: True for name in current if name not in _CHOSEN_DUTIES}
    return _split_by_obstacle({name: obstacles.get(name, "") for name in wanted if wanted[name]})


def is_unchanged(server: Object, names: Iterable[str], running: Object) -> bool:
    """Return whether a container with these duties can keep the agent or the scripts of ``running``."""
    return server.get("image") == running.get("image") and set(names) == set(list_duties(running))


def set_duties(
    profile: Profile,
    spec: Object,
    names: Collection[str],
    running_spec: Object | None,
    python_image: str = "",
) -> None:
    """Give the members an agent with these duties, or no agent if there are none.

    The members keep the code that they run unless their image or their duties change. ``update_agent``
    replaces that code.

    :raises BadInput: the container has no command that the agent could start.
    """
    server = profile.find_container(spec)
    running = profile.find_container(running_spec) if running_spec else {}
    keeps_code = is_unchanged(server, names, running)
    if VOLUME_GUARD in names and not volume_guard.has_permit_volume(server):
        volume_guard.add_permit_volume(spec, server)
    if not names:
        agent.remove_agent(spec, server)
        remove_duties(server, MEMBER_DUTIES)
    elif keeps_code and not has_agent(running):
        agent.remove_agent(spec, server)
        if scripts := split_command(running)[0]:
            server["command"] = [*scripts, *split_command(server)[1]]
    elif not server.get("command"):
        text = f"the agent cannot start the server, because container {server['name']} has no command."
        hint = "Add the server's command to the StatefulSet, or omit ``pc_probes``."
        raise errors.BadInput("probes", probes.RAFT_PRESET, text, hint, "probes_invalid")
    else:
        settings = AgentSettings([name for name in MEMBER_DUTIES if name in names])
        agent.add_agent(spec, server, settings, python_image, running_spec, keeps_code)
        probes.replace_script_probes(server)


def update_agent(facts: ImageFacts, spec: Object) -> None:
    """Give members that have an agent this release's code and standard duties, which needs their restart."""
    server = facts.profile.find_container(spec)
    if has_agent(server) and not agent.has_newer_agent(spec):
        added = [name for name in _STANDARD_DUTIES if not facts.explain_unusable_duty(server["image"], name)]
        set_duties(facts.profile, spec, [*list_duties(server), *added], None)


def remove_unusable(facts: ImageFacts, spec: Object, running_spec: Object | None) -> list[str]:
    """Remove the new duties that the image cannot have from a pod spec, and return the warnings."""
    profile = facts.profile
    server = profile.find_container(spec)
    running = profile.find_container(running_spec) if running_spec else {}
    working = list_duties(running) if running.get("image") == server["image"] else []
    obstacles = {
        name: "" if name in working else facts.explain_unusable_duty(server["image"], name)
        for name in list_duties(server)
    }
    names, warnings = _split_by_obstacle(obstacles)
    if obstacles.get(MEMBER_PROBES):
        probes.remove_raft_probes(profile, server)
    if warnings:
        set_duties(profile, spec, names, running_spec, agent.get_python_image(spec))
    return warnings


def check_probes(profile: Profile, members: Object) -> list[Reason]:
    """Return a warning if the members have a default preset, although their image can run better probes."""
    server = profile.find_template_container(members)
    facts = ImageFacts.from_statefulset(profile, members)
    if not (profile.has_agent and facts.can_offer(server["image"], MEMBER_PROBES)):
        return []
    text = "The cluster is not prepared for a node upgrade: a member is Ready before it has caught up."
    return [Reason("restarts_unprotected", text)] if probes.has_plain_default(profile, server) else []


def remove_if_config_is_unsuitable(
    profile: Profile, template: Object, config_maps: list[Object]
) -> list[str]:
    """Let the members store topics again if their new configuration needs that, and return the warning."""
    if not config_maps:
        return []
    config = preserved_settings.build_member_config(profile, template["spec"], "", config_maps[-1])
    cause = engine_role.explain_unsuitable_settings(
        preserved_settings.get_effective_settings(profile, config)
    )
    server = profile.find_container(template["spec"])
    if cause and ENGINE_ROLE in list_duties(server):
        remove_duties(server, [ENGINE_ROLE])
        return [_WARNINGS[ENGINE_ROLE].format(cause=cause)]
    return []


def _split_by_obstacle(obstacles: dict[str, str]) -> tuple[list[str], list[str]]:
    """Return the duties that have no obstacle, and the warnings about the others."""
    return (
        [name for name, cause in obstacles.items() if not cause],
        [
            _WARNINGS.get(name, _STANDARD_WARNING).format(name=name, cause=cause)
            for name, cause in obstacles.items()
            if cause
        ],
    )
