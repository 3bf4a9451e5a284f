# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds an updated pod template, its ConfigMaps, and the patch that stages it without a restart. Pure."""

from __future__ import annotations

import copy
import typing as t

from .. import errors
from ..aliases import Object, Options
from ..cluster import sizing, views
from ..cluster.names import (
    FINISHED_ANNOTATION,
    PREVIOUS_REVISION_ANNOTATION,
    REASON_ANNOTATION,
    RESTARTING_ANNOTATION,
    ROLLBACK_ANNOTATION,
    STAGED_ANNOTATION,
    STATE_ANNOTATION,
)
from ..definition import config, field_ownership, render
from ..definition.admin_credentials import MQTT_PASSWORD_PATH, is_mqtt_password_variable
from ..definition.preserved_settings import MemberConfig
from ..definition.probes import (
    adapt_readiness_probe_to_version,
    build_probes,
    fill_in_preset,
    keep_script_texts,
)
from ..definition.settings import ClusterSpec
from ..k8s.objects import build_merge_patch
from ..k8s.option_validation import stringify_values, validate_resources
from ..server import defaults, toml, versions
from ..server.config_keys import KEYS_BY_PROFILE
from ..server.defaults import Settings
from ..server.profiles import Version

PROBE_FIELDS = ("readinessProbe", "livenessProbe", "startupProbe")
# The default values that the API server fills in, or omits, when it stores a probe.
PROBE_DEFAULTS = {
    "initialDelaySeconds": 0,
    "timeoutSeconds": 1,
    "periodSeconds": 10,
    "successThreshold": 1,
    "failureThreshold": 3,
}


class TemplateOptions(t.NamedTuple):
    """The requested changes to the members' pod template and configuration. None changes nothing."""

    template: Object | None = None  # a whole pod template from a deployment
    image: str | None = None
    config: Object | None = None
    log_level: str = ""
    resources: Object | None = None
    probes: str | Options | None = None
    env: Object | None = None
    grace_period: int | None = None
    pre_stop: Object | None = None
    member_settings: Object | None = None


def build_updated_template(
    spec: ClusterSpec, template: Object, options: TemplateOptions, config_map_name: str
) -> Object:
    """Return a copy of the pod template with the requested changes. All other fields stay as they are.

    :param config_map_name: the ConfigMap to mount. An empty string keeps the current ConfigMap.
    :raises BadInput: an option is invalid.
    """
    updated: Object = copy.deepcopy(template)
    container = spec.profile.find_container(updated["spec"])
    if options.image:
        adapt_readiness_probe_to_version(spec.profile, container, versions.parse_image_version(options.image))
        container["image"] = options.image

    if options.resources is not None:
        container["resources"] = validate_resources("resources", options.resources)
        sizing.reject_limit_below_idle_use(sizing.MEMBER, spec.profile, options.resources)

    if options.probes is not None:
        _replace_probes(spec, template, container, options.probes)

    if options.env:
        config.validate_user_env(spec.profile, options.env)
        _merge_env(container, options.env)

    if config.get_by_dotted_path(options.config or {}, MQTT_PASSWORD_PATH) and "env" in container:
        # The generated password would override the user's.
        container["env"] = [each for each in container["env"] if not is_mqtt_password_variable(each)]

    if options.grace_period is not None:
        updated["spec"]["terminationGracePeriodSeconds"] = options.grace_period

    if options.pre_stop is not None:
        hooks = container.pop("lifecycle", {})
        hooks.pop("preStop", None)
        hooks |= render.build_lifecycle_hooks(spec.profile, options.pre_stop)
        if hooks:
            container["lifecycle"] = hooks

    if config_map_name:
        views.find_config_volume(updated)["configMap"]["name"] = config_map_name
    return updated


def _replace_probes(spec: ClusterSpec, current: Object, container: Object, requested: str | Options) -> None:
    """Give the container the requested probes. ``current`` is the pod template before the update."""
    option = fill_in_preset(spec.profile, requested, current["spec"])
    if not _has_legacy_probes(spec, current, option):
        for kind in PROBE_FIELDS:
            container.pop(kind, None)
        container |= build_probes(spec.profile, option, versions.parse_image_version(container["image"]))
        keep_script_texts(container, spec.profile.find_container(current["spec"]))


def _merge_env(container: Object, requested: Options) -> None:
    """Set the requested environment variables in the container, unless it already has all of them."""
    if not _has_env_values(container, requested):
        user_env = stringify_values("env", requested)
        env = [variable for variable in container.get("env", []) if variable["name"] not in user_env]
        container["env"] = env + [{"name": name, "value": value} for name, value in user_env.items()]


def _has_env_values(container: Object, requested: Options) -> bool:
    """Return whether the container already has the requested environment variables, in any order.

    The collection's first release wrote booleans as ``True`` and ``False``. Those spellings count as equal.
    """
    current = {
        variable["name"]: variable.get("value", "")
        for variable in container.get("env", [])
        if "valueFrom" not in variable
    }
    strings = stringify_values("env", requested)
    return all(
        current.get(str(name)) in (strings[str(name)], str(value)) for name, value in requested.items()
    )


def _has_legacy_probes(spec: ClusterSpec, template: Object, option: Options) -> bool:
    """Return whether the template still has the probes that this collection's first release generated.

    The comparison uses the given ``probes`` option. Such probes are left unchanged, because adding the newer
    startup probe would restart every member although the user changed no variable.
    """
    if "startup" in option:
        return False
    container = spec.profile.find_container(template["spec"])
    version = versions.parse_image_version(container["image"])
    # An image update may have switched the readiness probe to the latest handler since.
    return any(
        _get_probes_with_defaults(container)
        == _get_probes_with_defaults(
            {kind: probe for kind, probe in probes.items() if kind != "startupProbe"}
        )
        for probes in (
            build_probes(spec.profile, option, version, generation)
            for generation in (config.FIRST_GENERATION, config.LATEST_GENERATION)
        )
    )


def _get_probes_with_defaults(container: Object) -> Object:
    probes = {kind: {**PROBE_DEFAULTS, **container[kind]} for kind in PROBE_FIELDS if kind in container}
    for probe in probes.values():
        if "httpGet" in probe:
            probe["httpGet"] = {"scheme": "HTTP", **probe["httpGet"]}
    return probes


def has_config_values(
    spec: ClusterSpec, data: t.Mapping[str, str], overrides: Options, log_level: str, version: Version | None
) -> bool:
    """Return whether a ConfigMap's data already has the requested settings and log level.

    :raises BadInput: the profile or the version does not support a key, or ``data`` contains invalid TOML.
    """
    current = parse_server_config(spec, data)
    if toml.parse(config.render_config_with_overrides(spec, current, overrides, version)) != current:
        return False
    if not log_level:
        return True
    if "level" in KEYS_BY_PROFILE[spec.profile.name]["log"]:  # ``overrides`` take precedence
        return "level" in overrides.get("log", {}) or current.get("log", {}).get("level") == log_level
    return config.render_logger_config(spec.profile, log_level).items() <= data.items()


def build_config_maps(
    spec: ClusterSpec,
    data: t.Mapping[str, str],
    overrides: Options,
    log_level: str,
    version: Version | None,
    preserved_settings: Settings | None = None,
) -> list[Object]:
    """Return the cluster's main ConfigMap and its immutable copy, with ``overrides`` applied.

    :param data: the data of the ConfigMap that the members mount now.
    :param log_level: the new log level. An empty string keeps the current level.
    :param version: the server version that will read the configuration, or None if it is unknown.
    :param preserved_settings: settings to write explicitly, so that they keep their current values.
    :raises BadInput: the profile or the version does not support a key, or ``data`` contains invalid TOML.
    """
    profile = spec.profile
    current = parse_server_config(spec, data)

    # Every configuration change also adds the profile's log settings. Existing values take precedence.
    log_table = {**profile.build_log_config_section().get("log", {}), **current.get("log", {})}
    if log_level and "level" in KEYS_BY_PROFILE[profile.name]["log"]:
        log_table["level"] = log_level
    if log_table:
        current = {**current, "log": log_table}
    config_text = config.render_config_with_overrides(
        spec, config.merge_settings_into_config(current, preserved_settings or {}), overrides, version
    )

    logger_files = config.render_logger_config(profile, log_level)
    if not log_level:  # keep the logger files that already exist
        logger_files = {name: data.get(name, default_text) for name, default_text in logger_files.items()}
    return render.build_config_maps(spec, {**data, profile.config_file: config_text, **logger_files}, True)


def find_settings_to_preserve(
    spec: ClusterSpec, current: MemberConfig, overrides: Options, version: Version | None
) -> Settings:
    """Return the server settings whose defaults would change unintentionally, with their current values.

    A default can change with the server version, or when ``overrides`` adds a TOML table. Settings that
    ``overrides`` names are left out.
    """
    profile = spec.profile
    if profile.config_file not in current.files:
        return {}
    parsed = parse_server_config(spec, current.files)
    before = defaults.resolve_effective_settings(profile, parsed, versions.parse_image_version(current.image))
    after = defaults.resolve_effective_settings(profile, {**dict.fromkeys(overrides), **parsed}, version)
    overridden = defaults.read_settings_from_config(profile, overrides)
    return {path: value for path, value in before.items() if after[path] != value and path not in overridden}


def parse_server_config(spec: ClusterSpec, data: t.Mapping[str, str]) -> dict[str, t.Any]:
    """Return the parsed server configuration from a ConfigMap's data.

    :raises BadInput: the configuration file is not valid TOML.
    """
    try:
        return toml.parse(data.get(spec.profile.config_file, ""))
    except ValueError as exc:
        hint = f"Correct the configuration file in ConfigMap {spec.config_map_name} first."
        raise errors.BadInput(
            "config",
            spec.config_map_name,
            f"this ConfigMap does not contain valid TOML: {errors.end_sentence(str(exc))}",
            hint,
            "config_invalid",
        ) from exc


def build_template_patch_without_restart(
    statefulset: Object,
    template: Object,
    digest: str,
    leader_last: bool,
    state: str,
    rollback_revision: str = "",
) -> Object:
    """Return the merge patch that writes a new pod template to the StatefulSet without restarting a pod.

    The patch sets an update strategy under which the controller replaces no pod. It adds the annotations that
    a later run needs to resume the update or roll it back. The resourceVersion is its precondition.

    :param rollback_revision: the target revision of a rollback. Empty for an update.
    """
    strategy: Object = {"type": "OnDelete", "rollingUpdate": None}
    if not leader_last:
        strategy = {
            "type": "RollingUpdate",
            "rollingUpdate": {"partition": statefulset["spec"].get("replicas", 1)},
        }

    annotations = {
        STAGED_ANNOTATION: digest,
        FINISHED_ANNOTATION: None,
        PREVIOUS_REVISION_ANNOTATION: get_previous_revision(statefulset),
        STATE_ANNOTATION: state,
        REASON_ANNOTATION: None,
        ROLLBACK_ANNOTATION: rollback_revision or None,
        RESTARTING_ANNOTATION: None,
    }
    if not rollback_revision:  # an earlier revision can have fields that no option declared
        annotations |= field_ownership.build_annotation_patch_for_update(statefulset, template)
    return {
        "metadata": {
            "resourceVersion": statefulset["metadata"]["resourceVersion"],
            "annotations": annotations,
        },
        "spec": {
            "updateStrategy": strategy,
            "template": build_merge_patch(statefulset["spec"]["template"], template),
        },
    }


def get_previous_revision(statefulset: Object) -> str:
    """Return the revision to roll back to, which is the StatefulSet's ``status.currentRevision``.

    During an unfinished rollout, that is the revision that the pods ran before the rollout.
    """
    return str(statefulset.get("status", {}).get("currentRevision", ""))


def build_state_annotation_patch(
    resource_version: str,
    state: str,
    reason_code: str = "",
    finished_digest: str = "",
    restart_annotation: str = "",
) -> Object:
    """Return the merge patch that records the operation's state in the StatefulSet's annotations.

    :param finished_digest: the digest of the pod template whose rollout has finished, if any.
    :param restart_annotation: the record from which a later run resumes a restart. An empty string removes
        the record, so any other operation cancels an unfinished restart.
    """
    annotations = {
        STATE_ANNOTATION: state,
        REASON_ANNOTATION: reason_code or None,
        RESTARTING_ANNOTATION: restart_annotation or None,
    }
    if finished_digest:
        annotations[FINISHED_ANNOTATION] = finished_digest
    return {"metadata": {"resourceVersion": resource_version, "annotations": annotations}}
