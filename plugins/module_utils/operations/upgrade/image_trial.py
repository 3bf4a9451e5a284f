# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether a new pod template needs a trial of its image, and runs that trial."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ...base.aliases import Object
from ...base.errors import raise_first
from ...broker.members import read_members
from ...broker.messages.retention import read_stored_seconds
from ...cluster import views
from ...cluster.broker.managed_broker import find_managed_broker
from ...cluster.image_facts import ImageFacts
from ...engine.context import ModuleContext
from ...engine.new_pods.image_digests import list_running_images
from ...engine.restarts.resize_rules import is_resource_only_change
from ...k8s.objects import replace_pod_template
from ...server.command import list_duties
from . import checks, stage


class TriedImage(t.NamedTuple):
    """What is known after a trial."""

    statefulset: Object
    facts: ImageFacts
    plan_lines: Sequence[str] = ()


def try_image(
    ctx: ModuleContext, statefulset: Object, template: Object, options: stage.StageOptions
) -> TriedImage:
    """Test the template's image if necessary.

    :raises Refused: the members must not get this image.
    """
    facts, name = ImageFacts.from_statefulset(ctx.profile, statefulset), ctx.profile.container_name
    current = statefulset["spec"]["template"]
    old, new = (views.find_server_container(each["spec"], name) for each in (current, template))
    image, untried = new["image"], TriedImage(statefulset, facts)
    if (
        not facts.list_trials(image, [old["image"]])
        or template == current
        or is_resource_only_change(current, template)
    ):
        return untried

    observation, health = stage.observe_health_after_transient_problems(ctx, records_installs=False)
    if checks.must_repair_first(observation, health):  # a repair brings no new image, and must not wait
        return untried
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    pods = views.find_owned_pods(ctx.kube.list_objects("Pod", ctx.namespace).items, statefulset).values()
    running = member_images = list_running_images(pods, name)
    raise_first(
        [
            *ImageFacts(ctx.profile).check_version_change(running, image, options.allow_downgrade, True),
            *checks.check_update_can_start(observation, health, statefulset, image),
        ]
    )
    # Imported here, so that a run with a known release loads neither the trial nor the backup package.
    from ...broker.runtime.image_change import approve_image, list_broker_protections
    from ...copies.trial.run import ImageTrial

    protections = [each for each in list_duties(new) if each in list_duties(old)]
    if image != old["image"] and broker:  # the broker may be a release behind, and must work with the members
        running = list_running_images([broker.pod] if broker.pod else [], name) | running
        seconds = read_stored_seconds(read_members(ctx, must_be_healthy=False))
        protections += list_broker_protections(broker, seconds)
    trial = ImageTrial(ctx, facts, replace_pod_template(statefulset, template), image, running)
    saved, lines = approve_image(trial, statefulset, protections, member_images)
    # The caller's plan is based on the earlier spec, so its write must still fail after any other edit.
    metadata = statefulset["metadata"] | {"annotations": saved["metadata"].get("annotations", {})}
    return TriedImage({**statefulset, "metadata": metadata}, trial.facts, lines)
