# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new pod template, put where no pod is restarted by it: what was asked, over what is there. Pure."""

from __future__ import annotations

import copy
import typing as t

from .. import errors
from ..aliases import Object, Options
from ..cluster import views
from ..cluster.names import (
    FINISHED_ANNOTATION,
    PREVIOUS_REVISION_ANNOTATION,
    REASON_ANNOTATION,
    RESTARTING_ANNOTATION,
    ROLLBACK_ANNOTATION,
    STAGED_ANNOTATION,
    STATE_ANNOTATION,
)
from ..deploy import config, render, settings
from ..deploy.preserved_settings import MemberConfig
from ..deploy.settings import ClusterSpec
from ..k8s.option_validation import stringify_values, validate_resources
from ..server import defaults, toml, versions
from ..server.config_keys import KEYS_BY_PROFILE
from ..server.defaults import Settings
from ..server.profiles import Version

PROBE_FIELDS = ("readinessProbe", "livenessProbe", "startupProbe")
# What the API server fills in, or omits, when it stores a probe.
PROBE_DEFAULTS = {
    "initialDelaySeconds": 0,
    "timeoutSeconds": 1,
    "periodSeconds": 10,
    "successThreshold": 1,
    "failureThreshold": 3,
}


def build_updated_template(where: ClusterSpec, template: Object, want: Options, config_map: str) -> Object:
    """The template with what was asked for, and nothing else: whoever made it, all other fields stay.

    :param want: ``image``, ``resources``, ``probes``, ``env``, ``grace_period``, ``pre_stop``; None leaves a
        field as it is.
    :param config_map: the ConfigMap to mount; empty leaves that as it is.
    :raises BadInput: an option cannot work.
    """
    new: Object = copy.deepcopy(template)
    container = views.find_server_container(new["spec"], where.profile.container_name)
    if want.get("image"):
        wanted = settings.validate_image(want["image"])
        render.adapt_readiness_probe_to_version(
            where.profile, container, versions.parse_image_version(wanted)
        )
        container["image"] = wanted

    if want.get("resources") is not None:
        container["resources"] = validate_resources("resources", want["resources"])

    if want.get("probes") is not None and not _has_probes_of_first_release(where, template, want["probes"]):
        made = render.build_probes(
            where.profile, want["probes"], versions.parse_image_version(container["image"])
        )
        for kind in PROBE_FIELDS:
            container.pop(kind, None)
        container.update(made)

    if want.get("env"):
        config.validate_user_env(where.profile, want["env"])
        own = stringify_values("env", want["env"])
        env = [variable for variable in container.get("env", []) if variable["name"] not in own]
        env += [{"name": name, "value": value} for name, value in own.items()]
        container["env"] = env

    if want.get("grace_period") is not None:
        new["spec"]["terminationGracePeriodSeconds"] = want["grace_period"]

    if want.get("pre_stop") is not None:
        hooks = container.pop("lifecycle", {})
        hooks.pop("preStop", None)
        hooks |= render.build_lifecycle_hooks(where.profile, want["pre_stop"])
        if hooks:
            container["lifecycle"] = hooks

    if config_map:
        views.find_config_volume(new)["configMap"]["name"] = config_map
    return new


def _has_probes_of_first_release(where: ClusterSpec, template: Object, option: str | Options) -> bool:
    """Return whether the template has the probes that the collection's first release created for this option.

    Those probes are kept: adding the startup probe would restart every member although no variable changed.
    """
    if not isinstance(option, str) and "startup" in option:
        return False
    container = views.find_server_container(template["spec"], where.profile.container_name)
    first = render.build_probes(
        where.profile, option, versions.parse_image_version(container["image"]), config.FIRST_GENERATION
    )
    return _probes_with_defaults(container) == _probes_with_defaults(first)


def _probes_with_defaults(container: Object) -> Object:
    probes = {kind: {**PROBE_DEFAULTS, **container[kind]} for kind in PROBE_FIELDS if kind in container}
    for probe in probes.values():
        if "httpGet" in probe:
            probe["httpGet"] = {"scheme": "HTTP", **probe["httpGet"]}
    return probes


def build_config_maps(
    where: ClusterSpec,
    data: t.Mapping[str, str],
    values: Options,
    level: str,
    version: Version | None,
    settings: Settings | None = None,
) -> list[Object]:
    """The ConfigMaps that carry ``values`` over the text that members have now: the current one, and its
    immutable copy.

    :param level: of the log; empty leaves it as it is. :param version: of the server that will read it; None
        where nobody knows.
    :param settings: written explicitly, so that they keep their values.
    :raises BadInput: a key is unknown to the profile or the version, or the text now is no TOML.
    """
    profile = where.profile
    now = parse_server_config(where, data)

    # What a change of the configuration brings along.
    log = {**profile.build_log_config().get("log", {}), **now.get("log", {})}
    if level and "level" in KEYS_BY_PROFILE[profile.name]["log"]:
        log["level"] = level
    if log:
        now = {**now, "log": log}
    text = config.render_config_with_overrides(
        where, config.merge_settings(now, settings or {}), values, version
    )

    logger = config.render_logger_config(profile, level)
    if not level:  # as it is, where it is there
        logger = {name: data.get(name, made) for name, made in logger.items()}
    return render.build_config_maps(where, {**data, profile.config_file: text, **logger}, True)


def find_settings_to_preserve(
    where: ClusterSpec, current: MemberConfig, values: Options, version: Version | None
) -> Settings:
    """Return the current values of the settings that would change although ``values`` does not name them.

    Another release can have another default, and so can a table that ``values`` adds.
    """
    profile = where.profile
    if profile.config_file not in current.files:
        return {}
    now = parse_server_config(where, current.files)
    before = defaults.resolve_effective_settings(profile, now, versions.parse_image_version(current.image))
    after = defaults.resolve_effective_settings(profile, {**dict.fromkeys(values), **now}, version)
    named = defaults.read_explicit_settings(profile, values)
    return {path: value for path, value in before.items() if after[path] != value and path not in named}


def parse_server_config(where: ClusterSpec, data: t.Mapping[str, str]) -> dict[str, t.Any]:
    """The server's configuration that is in a ConfigMap's data.

    :raises BadInput: it is no TOML.
    """
    try:
        return toml.parse(data.get(where.profile.config_file, ""))
    except ValueError as exc:
        hint = f"correct the ConfigMap {where.config_map_name} first"
        raise errors.BadInput(
            "config", where.config_map_name, f"holds no TOML: {exc}", hint, "config_invalid"
        ) from exc


def build_staging_patch(
    live: Object, template: Object, digest: str, leader_last: bool, state: str, returning: str = ""
) -> Object:
    """One write: the new template, nobody taken, and what is needed to go on from here or back; a merge patch
    with its precondition.

    :param returning: the revision that a rollback brings members back to.
    """
    strategy: Object = {"type": "OnDelete", "rollingUpdate": None}
    if not leader_last:
        strategy = {"type": "RollingUpdate", "rollingUpdate": {"partition": live["spec"].get("replicas", 1)}}

    notes = {
        STAGED_ANNOTATION: digest,
        FINISHED_ANNOTATION: None,
        PREVIOUS_REVISION_ANNOTATION: get_previous_revision(live),
        STATE_ANNOTATION: state,
        REASON_ANNOTATION: None,
        ROLLBACK_ANNOTATION: returning or None,
        RESTARTING_ANNOTATION: None,
    }
    return {
        "metadata": {"resourceVersion": live["metadata"]["resourceVersion"], "annotations": notes},
        "spec": {
            "updateStrategy": strategy,
            "template": build_merge_patch(live["spec"]["template"], template),
        },
    }


def get_previous_revision(live: Object) -> str:
    """The revision to return to: where the pods are, or in mid-roll where they came from."""
    return str(live.get("status", {}).get("currentRevision", ""))


def build_merge_patch(old: object, new: object) -> t.Any:
    """The JSON merge patch (RFC 7386) that makes ``new`` of ``old``."""
    if not isinstance(old, dict) or not isinstance(new, dict):
        return new
    found: Object = {key: None for key in old if key not in new}
    for key, value in new.items():
        if old.get(key) != value:
            found[key] = build_merge_patch(old.get(key), value)
    return found


def build_state_patch(
    version: str, state: str, why: str = "", finished: str = "", restarting: str = ""
) -> Object:
    """What people see of the operation on the StatefulSet. :param finished: digest of the template with which
    it is done. :param restarting: what a restart goes on from; any other operation ends it.
    """
    notes = {
        STATE_ANNOTATION: state,
        REASON_ANNOTATION: why or None,
        RESTARTING_ANNOTATION: restarting or None,
    }
    if finished:
        notes[FINISHED_ANNOTATION] = finished
    return {"metadata": {"resourceVersion": version, "annotations": notes}}
