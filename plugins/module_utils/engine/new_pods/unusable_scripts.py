# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes the scripts that an image cannot run from the members' pod template."""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster.image_facts import ImageFacts
from ...render import probes
from ...render.script_setup import split_by_obstacle
from ...server import pod_scripts
from ...server.pod_scripts import MEMBER_ALIVE, MEMBER_READY, get_scripts
from ..context import ModuleContext
from .image_check import explain_unusable_image, find_working_image

_PROBES_WARNING = (
    "restarts_unprotected: The members get the probes of the preset quick, so Kubernetes can evict a member"
    " while another one is still catching up. Cause: {cause} With an image that can run the scripts, set"
    " pc_probes to raft."
)


def remove_if_unusable(
    ctx: ModuleContext, facts: ImageFacts, statefulset: Object, current: Object | None
) -> list[str]:
    """Remove the scripts that the image cannot run from a StatefulSet's template, and return the warnings.

    :param current: the template that the members run; None for a new cluster.
    """
    profile = facts.profile
    server = profile.find_template_container(statefulset)
    old = profile.find_container(current["spec"]) if current else {}
    scripts, image = get_scripts(server), server["image"]
    running = pod_scripts.list_names(old) if old.get("image") == image else []
    obstacles = {
        name: "" if name in running else facts.explain_unusable_script(image, name)
        for name in pod_scripts.list_names(server)
    }
    if not all(obstacles.values()) and not facts.find_record(image):
        lacks_bash = explain_unusable_image(ctx, profile, statefulset, image, find_working_image(old))
        obstacles = {name: cause or lacks_bash for name, cause in obstacles.items()}
    names, warnings = split_by_obstacle({name: obstacles[name] for name in scripts})
    if scripts:
        pod_scripts.set_scripts(server, {name: scripts[name] for name in names})
    if cause := obstacles.get(MEMBER_READY) or obstacles.get(MEMBER_ALIVE):
        probes.remove_script_probes(profile, server)
        warnings.append(_PROBES_WARNING.format(cause=cause))
    return warnings
