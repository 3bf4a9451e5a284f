# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Completes the options that the user has omitted, from the defaults and from what the cluster has."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ...base.options import ModuleOptions, StatefulSetOptions
from ...engine.context import ModuleContext
from ...k8s.openshift import wait_for_uid_range
from ...migrate import stamp
from ...migrate.conversion import Conversion, plan_conversion
from ...render import render, settings
from . import apply, class_choice, existing_objects, plan
from .startup import member_startup


class Request(t.NamedTuple):
    """What a deployment is to produce, and the state of the cluster from which that was derived."""

    options: ModuleOptions
    cluster: settings.ClusterSpec
    facts: plan.DeployFacts
    conversion: Conversion = Conversion()


def complete_request(ctx: ModuleContext) -> Request:
    """Validate the options, read the cluster, and return the request, without changing anything."""
    cluster = member_startup.resolve_cluster_spec(ctx)
    options = class_choice.fill_in_class_names(ctx.options)
    is_image_specified, members = True, options.statefulset
    if members and not members["image"]:
        is_image_specified, members = (
            False,
            members | {"image": settings.choose_default_image(cluster.profile)},
        )
        options = replace(options, statefulset=members)
    render.validate_options(cluster, options, is_image_specified)
    # A deployment defines the object defaults itself and does not inherit them from the StatefulSet.
    ctx.object_defaults.inherit_from_statefulset(None)
    facts = replace(
        apply.read_deploy_facts(ctx.kube, cluster, options), is_image_specified=is_image_specified
    )
    if not members:
        return Request(options, cluster, facts)

    if class_choice.is_class_open(ctx.options):
        choice = class_choice.choose_class(cluster, facts, creates_class=bool(options.storage))
        facts = replace(facts, class_choice=choice)
        if choice.name is not None:  # an existing StorageClass
            options, members = replace(options, storage=None), members | {"storage_class": choice.name}
            facts = replace(
                facts, storage_class=ctx.kube.get("StorageClass", choice.name) if choice.name else None
            )
    if facts.statefulset is None:
        facts = replace(facts, namespace=wait_for_uid_range(ctx.kube, facts.namespace))
    members = _keep_current_values(members, cluster, facts)
    conversion = _plan_conversion(ctx, members, cluster, facts)
    members = t.cast(StatefulSetOptions, {**members, **conversion.options})
    return Request(replace(options, statefulset=members), cluster, facts, conversion)


def _keep_current_values(
    members: StatefulSetOptions, cluster: settings.ClusterSpec, facts: plan.DeployFacts
) -> StatefulSetOptions:
    with_data = None if facts.is_first_start_unfinished else facts.statefulset
    members = existing_objects.add_openshift_user(members, facts.namespace, with_data)
    if not facts.is_image_specified:
        members = existing_objects.keep_current_image(
            members, facts.statefulset, cluster.profile.container_name
        )
    return existing_objects.keep_current_storage_size(
        members, facts.statefulset, facts.list_member_pvcs(cluster)
    )


def _plan_conversion(
    ctx: ModuleContext, members: StatefulSetOptions, cluster: settings.ClusterSpec, facts: plan.DeployFacts
) -> Conversion:
    if facts.statefulset is None or facts.is_first_start or facts.is_scaled_in:
        return Conversion()
    keeps_template = plan.must_keep_existing_pod_template(cluster, facts) or (
        ctx.options.adopt and not stamp.is_outdated(facts.statefulset)
    )
    return plan_conversion(ctx, cluster, facts.statefulset, members, keeps_template)
