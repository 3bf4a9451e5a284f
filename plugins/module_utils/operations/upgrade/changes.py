# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which of an upgrade's options reach the pod template, and whether they change it. Pure."""

from __future__ import annotations

import copy
import typing as t

from ...base.aliases import Object, Options
from ...base.options import ModuleOptions
from ...cluster import object_defaults
from ...cluster.health import sizing
from ...cluster.object_defaults import ObjectDefaults
from ...engine.restarts.resize_rules import is_resource_only_change
from ...k8s.option_validation import validate_resources
from ...render import config, field_ownership, probes, settings
from ...render.admin_credentials import MQTT_PASSWORD_PATH
from ...render.pod_template import TemplateOptions, list_deferred_fields, render_pod_template
from ...render.settings import ClusterSpec
from ...render.template_fields import (
    copy_fields,
    format_path,
    get_field,
    is_equivalent,
    list_optional_fields,
    set_field,
)
from ...server.profiles import Profile


class Changes(t.NamedTuple):
    """The requested changes to the members' pod template and configuration."""

    template: Object | None  # a whole pod template from a deployment
    options: TemplateOptions
    config: Options
    log_level: str


def parse_changes(profile: Profile, params: ModuleOptions) -> Changes:
    """Return the changes that the module's parameters request, or raise BadInput."""
    image, resources, overrides = params.image, params.resources, params.config or {}
    if params.probes is not None:
        probes.build_probes(profile, params.probes, None)
    if resources is not None:
        resources = validate_resources("resources", resources)
        sizing.reject_limit_below_idle_use(sizing.MEMBER, profile, resources)
    config.validate_user_env(profile, params.env or {})
    options = TemplateOptions(
        image=image and settings.validate_image(image),
        resources=resources,
        probes=params.probes,
        env=params.env,
        drops_mqtt_password=bool(config.get_by_dotted_path(overrides, MQTT_PASSWORD_PATH)),
        grace_period=params.grace_period,
        pre_stop=params.pre_stop,
        member_settings=object_defaults.parse_object_default_options(params.member_settings or {}),
    )
    return Changes(params.template, options, overrides, config.validate_log_level(params.log_level))


def limit_member_settings(
    cluster: ClusterSpec, statefulset: Object, options: TemplateOptions
) -> tuple[TemplateOptions, list[str]]:
    """Return the options and warnings. Only a template that a deployment wrote gets ``member_settings``.

    :raises BadInput: a label would replace one that selects the members.
    """
    if field_ownership.has_deployed_template(statefulset):
        selector = statefulset["spec"]["selector"]["matchLabels"]
        object_defaults.reject_selector_label_override(selector, options.member_settings)
        return options, []

    current = statefulset["spec"]["template"]
    template = render_pod_template(
        cluster, TemplateOptions(member_settings=options.member_settings), current, current["spec"]
    )
    fields = ", ".join(
        format_path(path)
        for path in list_optional_fields(template)
        if get_field(template, path) != get_field(current, path)
    )
    warning = (
        f"These settings apply only to this collection's helper pods, not to the members: {fields}. The"
        f" deploy playbook of this release has not written the pod template of StatefulSet {cluster.name}."
        " Add the settings with the tool that wrote the template."
    )
    return options._replace(member_settings=ObjectDefaults()), [warning] if fields else []


def choose_template(
    cluster: ClusterSpec, statefulset: Object, options: TemplateOptions, requested: Object
) -> Object:
    """Return the pod template to write. Deferred and leftover fields change only if members restart anyway.

    :param requested: the running template with the options applied, as the API server would store it.
    """
    current = statefulset["spec"]["template"]
    leftovers = field_ownership.find_reported_leftovers(statefulset)
    dropped = [path for path in leftovers if get_field(requested, path) is None]
    deferred = [*dropped, *list_deferred_fields(cluster.profile, current, requested)]
    if is_equivalent(current, copy_fields(requested, current, deferred)):
        return t.cast(Object, current)
    resized = copy_fields(requested, current, [path for path in deferred if path[0] != "resources"])
    if is_resource_only_change(current, resized):
        return resized
    if not leftovers:
        return requested

    base = copy.deepcopy(current)
    for path in leftovers:
        set_field(base, path, None)
    return render_pod_template(cluster, options, base, current["spec"])
