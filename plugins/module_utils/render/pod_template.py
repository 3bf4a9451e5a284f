# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Renders the members' pod template, for a deployment and for an upgrade. Pure.

An upgrade renders its options onto the running template, so an omitted option changes nothing. A deployment
gives every option a value and renders onto a template that has only the fixed fields. Server-side apply then
keeps what other tools have added.
"""

from __future__ import annotations

import copy
import typing as t
from collections.abc import Sequence

from ..base.aliases import Object, Options
from ..cluster import history, views
from ..cluster.names import DEFAULT_PVC_TEMPLATE
from ..cluster.object_defaults import SAFE_VOLUMES_ANNOTATION, ObjectDefaults
from ..k8s.option_validation import stringify_values
from ..k8s.security import CONTAINER_SECURITY_CONTEXT, build_pod_security_context
from ..server import versions
from ..server.command import has_agent, list_duties
from ..server.duties import MEMBER_PROBES
from ..server.profiles import Profile
from . import agent, member_duties, network, probes
from .admin_credentials import is_mqtt_password_variable
from .settings import ClusterSpec
from .template_fields import PROBE_SECTIONS, FieldPath, get_field, set_field

EMPTY_TOLERATION_VALUES = (None, "")  # the API server drops such fields


class TemplateOptions(t.NamedTuple):
    """What a pod template is to have. An option with its default value leaves its fields as they are."""

    image: str | None = None
    config_map: str = ""
    resources: Object | None = None
    probes: str | Options | None = None
    env: Options | None = None  # merged into the container's variables
    default_env: Sequence[Object] = ()  # entries that follow ``env``, unless they exist
    drops_mqtt_password: bool = False  # the generated password would override that of the configuration
    grace_period: int | None = None
    pre_stop: Options | None = None  # an empty dictionary removes the handler
    member_settings: ObjectDefaults = ObjectDefaults()  # added to the existing entries
    user: int | None = None
    has_read_only_root: bool = False
    spread_constraints: list[Object] | None = None
    duties: list[str] | None = None  # of the agent, other than the probes
    agent_image: str = ""


def render_pod_template(
    cluster: ClusterSpec, options: TemplateOptions, base: Object | None, running_spec: Object | None
) -> Object:
    """Return a copy of ``base`` with the options applied.

    :param base: None for a template that has only the fixed fields.
    :param running_spec: the members' pod spec; None for a new cluster. The members keep its probe preset, its
        agent's code and its spelling of booleans, because a change of those would restart the members.
    :raises BadInput: the option ``probes`` or ``env`` is invalid.
    """
    profile = cluster.profile
    template = copy.deepcopy(base) if base else _build_fixed_fields(cluster)
    spec = template["spec"]
    server = profile.find_container(spec)
    duties = _list_duties(profile, server, options, running_spec)
    _set_server_fields(profile, server, options, running_spec)
    if options.config_map:
        views.find_config_volume(template)["configMap"]["name"] = options.config_map
    if options.grace_period is not None:
        spec["terminationGracePeriodSeconds"] = options.grace_period
    if options.user is not None:
        spec["securityContext"] = build_pod_security_context(options.user)
    if options.spread_constraints is not None:
        spec["topologySpreadConstraints"] = options.spread_constraints
    is_unchanged = base and member_duties.is_unchanged(server, duties, profile.find_container(base["spec"]))
    if options.duties is not None or (base and not is_unchanged):
        member_duties.set_duties(profile, spec, duties, running_spec, options.agent_image)
        if has_agent(server):
            set_field(template, ("annotations", SAFE_VOLUMES_ANNOTATION), agent.NAME)
    if options.probes is not None and running_spec and not has_agent(server):
        overrides = probes.fill_in_preset(profile, options.probes, running_spec)
        probes.keep_script_probes(server, profile.find_container(running_spec), overrides)
    _add_member_settings(template, options.member_settings)
    return template


def list_deferred_fields(profile: Profile, current: Object, rendered: Object) -> list[FieldPath]:
    """Return the rendered fields that wait for the members' next restart, instead of causing a restart.

    That is the default startup probe, which the reference manifests of the profile ``contract`` do not have.
    """
    path = ("startupProbe",)
    is_default = get_field(rendered, path) == probes.build_port_startup_probe(profile)
    return [path] if is_default and get_field(current, path) is None else []


def _build_fixed_fields(cluster: ClusterSpec) -> Object:
    profile = cluster.profile
    server = {
        "name": profile.container_name,
        "imagePullPolicy": "IfNotPresent",
        "command": profile.build_command(),
        "ports": network.build_container_ports(profile),
        "volumeMounts": [
            {"name": DEFAULT_PVC_TEMPLATE, "mountPath": profile.data_dir},
            {"name": "config", "mountPath": profile.config_dir},
        ],
        "securityContext": CONTAINER_SECURITY_CONTEXT,
    }
    spec = {
        "containers": [server],
        "volumes": [{"name": "config", "configMap": {"name": cluster.config_map_name}}],
        # A Service named like the server's variable prefix would inject variables that override its settings.
        "enableServiceLinks": False,
        "automountServiceAccountToken": False,
    }
    return copy.deepcopy({"metadata": {"labels": cluster.labels}, "spec": spec})


def _list_duties(
    profile: Profile, server: Object, options: TemplateOptions, running_spec: Object | None
) -> set[str]:
    """Return the duties that a container has after the options are applied."""
    duties = set(list_duties(server) if options.duties is None else options.duties)
    if options.probes is None:
        return duties
    is_raft = probes.fill_in_preset(profile, options.probes, running_spec)["preset"] == probes.RAFT_PRESET
    return duties | {MEMBER_PROBES} if is_raft else duties - {MEMBER_PROBES}


def _set_server_fields(
    profile: Profile, server: Object, options: TemplateOptions, running_spec: Object | None
) -> None:
    running = profile.find_container(running_spec) if running_spec else {}
    if options.image:
        if "image" in server:
            version = versions.parse_image_version(options.image)
            probes.adapt_readiness_probe_to_version(profile, server, version)
        server["image"] = options.image
    if options.resources is not None:
        server["resources"] = options.resources
    if options.probes is not None:
        for kind in PROBE_SECTIONS:
            server.pop(kind, None)
        option = probes.fill_in_preset(profile, options.probes, running_spec)
        server |= probes.build_probes(profile, option, versions.parse_image_version(server["image"]))
    _set_env(server, options, running)
    if options.pre_stop is not None:
        _set_pre_stop_handler(server, options.pre_stop)
    if options.has_read_only_root:
        server["securityContext"] = {**server.get("securityContext", {}), "readOnlyRootFilesystem": True}


def _set_env(server: Object, options: TemplateOptions, running: Object) -> None:
    values = stringify_values("env", options.env or {})
    running_values = _get_env_values(running)
    for name, value in (options.env or {}).items():
        if running_values.get(str(name)) == str(value):  # a boolean can also be spelled "True"
            values[str(name)] = str(value)

    env = server.get("env", [])
    if not values.items() <= _get_env_values(server).items():
        env = [each for each in env if each["name"] not in values]
        env += [{"name": name, "value": value} for name, value in values.items()]
    names = {each["name"] for each in env}
    env = [*env, *(each for each in options.default_env if each["name"] not in names)]
    if options.drops_mqtt_password:
        env = [each for each in env if not is_mqtt_password_variable(each)]
    if env or "env" in server:
        server["env"] = env


def _get_env_values(container: Object) -> dict[str, str]:
    return {
        each["name"]: each.get("value", "") for each in container.get("env", []) if "valueFrom" not in each
    }


def _set_pre_stop_handler(server: Object, handler: Options) -> None:
    hooks = {name: hook for name, hook in server.pop("lifecycle", {}).items() if name != "preStop"}
    if handler:
        hooks["preStop"] = dict(handler)
    if hooks:
        server["lifecycle"] = hooks


def _add_member_settings(template: Object, settings: ObjectDefaults) -> None:
    for section, entries in (("labels", settings.labels), ("annotations", settings.annotations)):
        for key, value in entries.items():
            set_field(template, (section, key), value)

    spec = template["spec"]
    for section, value in settings.configured_pod_spec.items():
        if isinstance(value, dict):
            spec[section] = {**spec.get(section, {}), **value}
        elif isinstance(value, list):
            existing = spec.get(section, [])
            items = history.drop_empty_fields(value, EMPTY_TOLERATION_VALUES)
            spec[section] = [*existing, *(item for item in items if item not in existing)]
        else:
            spec[section] = value
