# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the scripts that the members run, and adds them to the pod template. Pure."""

from __future__ import annotations

from ..base.aliases import Object, Options
from ..cluster import volume_guard
from ..cluster.image_facts import ImageFacts
from ..cluster.model import Reason
from ..server import engine_role, log_hold, pod_scripts
from ..server.defaults import Settings
from ..server.pod_scripts import ENGINE_ROLE, LOG_HOLD, VOLUME_GUARD, get_scripts
from ..server.profiles import Profile
from . import preserved_settings, probes

_WARNINGS = {
    VOLUME_GUARD: (
        "restarts_unprotected: The members have no volume guard, so a member whose PVC is deleted starts"
        " without its data. Cause: {cause} Set pc_guard_claims to true, or deploy an image that can run the"
        " scripts."
    ),
    LOG_HOLD: (
        "log_not_held: The log hold is off, so the raft log is not kept for a restarting member, and"
        " restarts are safe only at lower write rates. Cause: {cause} To turn the log hold on, set pc_image"
        ' to an image that meets the requirements on the documentation page "Log hold", and set'
        " pc_log_hold to true."
    ),
    ENGINE_ROLE: (
        "messages_on_members: New MQTT topics are also stored on the members, so clients notice a member's"
        ' outage. Cause: {cause} The documentation page "Messages on the broker" lists the requirements.'
        " When they are met, set pc_messages_on_broker to true."
    ),
}


def choose_scripts(
    profile: Profile,
    options: Options,
    settings: Settings,
    current_spec: Object | None,
    can_restart: bool = True,
) -> tuple[list[str], list[str]]:
    """Return the scripts that the members are to run, and a warning for each that they cannot have.

    An image that needs a trial gets its scripts here, and loses them in ``unusable_scripts``.

    :param current_spec: the pod spec that the members run; None for a new cluster.
    :param can_restart: False if this deployment could not restart the members to add the volume guard.
    """
    container = profile.find_container(current_spec) if current_spec else {}
    current = get_scripts(container)
    facts = ImageFacts(profile).assume_passed(options["image"])
    obstacles = {name: facts.explain_unusable_script(options["image"], name) for name in _WARNINGS}
    obstacles[ENGINE_ROLE] = obstacles[ENGINE_ROLE] or engine_role.explain_unsuitable_settings(settings)

    wanted = {LOG_HOLD: options["log_hold"], ENGINE_ROLE: options["messages_on_broker"]}
    if wanted[ENGINE_ROLE] is None:
        wanted[ENGINE_ROLE] = ENGINE_ROLE in current if current_spec else not obstacles[ENGINE_ROLE]
    if wanted[LOG_HOLD] is None:  # with messages on the broker, clients keep writing while a member is down
        is_switching = wanted[ENGINE_ROLE] and not obstacles[ENGINE_ROLE] and ENGINE_ROLE not in current
        wanted[LOG_HOLD] = (LOG_HOLD in current or is_switching) if current_spec else not obstacles[LOG_HOLD]
    # The permit's volume stays in the template after an image has failed to run the guard.
    has_failed = (
        volume_guard.has_permit_volume(container)
        and container["image"] == options["image"]
        and not any((*wanted.values(), *pod_scripts.list_names(container)))
    )
    wants_guard = VOLUME_GUARD in current or (can_restart and not has_failed)
    # The guard comes first, because the log hold writes to the volume.
    wanted = {VOLUME_GUARD: wants_guard and volume_guard.is_supported(profile), **wanted}
    return split_by_obstacle({name: obstacles[name] for name in wanted if wanted[name]})


def add_to_pod_spec(profile: Profile, spec: Object, names: list[str], current_spec: Object | None) -> None:
    """Put these scripts in front of the server's command.

    The members keep the texts that they have until their image or list of scripts changes, so that a new
    release of this collection restarts no member.
    """
    server = profile.find_container(spec)
    current = profile.find_container(current_spec) if current_spec else {}
    scripts = get_scripts(current)
    if list(scripts) != names or current.get("image") != server["image"]:
        scripts = {
            VOLUME_GUARD: volume_guard.build_words(profile),
            LOG_HOLD: log_hold.build_command_prefix(profile.data_dir, profile.grpc_port),
            ENGINE_ROLE: pod_scripts.build_words(ENGINE_ROLE, profile.grpc_port),
        }
    pod_scripts.set_scripts(server, {name: scripts[name] for name in names})
    if VOLUME_GUARD in names or volume_guard.has_permit_volume(current):
        volume_guard.add_permit_volume(spec, server)


def check_probes(profile: Profile, members: Object) -> list[Reason]:
    """Return a warning if the members have a default preset, although their image can run better probes."""
    server = profile.find_template_container(members)
    facts = ImageFacts.from_statefulset(profile, members)
    if not (profile.has_probe_scripts and facts.can_offer(server["image"], pod_scripts.MEMBER_READY)):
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
    if cause and pod_scripts.remove_script(profile.find_container(template["spec"]), ENGINE_ROLE):
        return [_WARNINGS[ENGINE_ROLE].format(cause=cause)]
    return []


def split_by_obstacle(obstacles: dict[str, str]) -> tuple[list[str], list[str]]:
    """Return the scripts that have no obstacle, and the warnings about the others."""
    return (
        [name for name, cause in obstacles.items() if not cause],
        [_WARNINGS[name].format(cause=cause) for name, cause in obstacles.items() if cause],
    )
