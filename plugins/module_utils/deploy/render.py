# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Kubernetes objects of one cluster, as plain dicts. With no option set they are the contract's, field by
field.
"""

from __future__ import annotations

import copy
import hashlib
import typing as t

from .. import errors
from ..aliases import Object, Options
from ..cluster import object_defaults
from ..cluster.names import DEFAULT_PVC_TEMPLATE, FIRST_ORDINAL_ANNOTATION, PROFILE_ANNOTATION
from ..k8s.option_validation import stringify_values, validate_resources, validate_size
from ..k8s.security import CONTAINER_SECURITY_CONTEXT, DEFAULT_RUN_AS_USER, build_pod_security_context
from ..nodes import spread
from ..server import config_keys, versions
from ..server.profiles import PROFILES, Profile, Version
from ..volumes import model
from . import admin_credentials, network, node_address, settings
from . import config as deploy_config
from . import storage_class as deploy_storage_class
from .config import FIRST_GENERATION, LATEST_GENERATION
from .settings import ClusterSpec

# preset -> probe -> initial delay, period, timeout (seconds), successes, failures
PROBE_PRESETS: dict[str, dict[str, tuple[int, int, int, int, int]]] = {
    "tcp": {"readiness": (30, 10, 5, 1, 3)},
    "basic": {"readiness": (30, 10, 5, 1, 3), "liveness": (60, 30, 10, 1, 3)},
    "tuned": {"readiness": (45, 10, 5, 1, 3), "liveness": (90, 30, 15, 1, 5)},
    "update": {"readiness": (60, 10, 5, 1, 6), "liveness": (90, 30, 15, 1, 5)},
}
_PROBE_TIMING_FIELDS = (
    "initialDelaySeconds",
    "periodSeconds",
    "timeoutSeconds",
    "successThreshold",
    "failureThreshold",
)
# Until its port listens a member replays its log, for minutes where the log is long, and no other probe may
# judge it. Asked each second, so that a quick start is seen at once; one that has not listened after an hour
# never will.
STARTUP_PROBE_TIMING = {
    "periodSeconds": 1,
    "timeoutSeconds": 5,
    "successThreshold": 1,
    "failureThreshold": 3600,
}


DEFAULT_RESOURCES = {
    "requests": {"memory": "512Mi", "cpu": "500m"},
    "limits": {"memory": "1Gi", "cpu": "1000m"},
}


def validate_options(where: ClusterSpec, params: Options, image_named: bool = True) -> None:
    """Refuse options that cannot work, before anything but the set's profile is read.

    :param image_named: else the members may keep another than the options say, whose version is not known.
    :raises BadInput: names the option, the value and the way out.
    """
    storage = params["storage"]
    config = params["config"]
    members = params["statefulset"]
    object_defaults.reject_selector_label_override(
        where.labels, object_defaults.defaults_from_options(params)
    )

    if storage:
        provisioner = storage["provisioner"] or model.EBS_PROVISIONERS[0]
        deploy_storage_class.parse_parameters(provisioner, storage["parameters"])
    if config:
        admin_credentials.validate_secret_name(where, config["admin_secret"])
        version = parse_image_version(members) if image_named else None
        deploy_config.render_config_files(where, config["values"], config["log_level"], version)
    if members:
        settings.validate_image(members["image"])
        admin_credentials.validate_secret_name(where, members["admin_secret"])
        deploy_config.validate_user_env(where.profile, members["env"])
        build_statefulset(where, members, where.config_map_name, {})


def list_option_warnings(where: ClusterSpec, params: Options) -> list[str]:
    """What works, and is perhaps not what was meant; told with every deployment."""
    config = params["config"]
    members = params["statefulset"]
    profile = where.profile
    found = []

    tables = deploy_config.list_ignored_tables(profile, config["values"]) if config else []
    if tables:
        found.append(f"config.values: no release of this server reads {', '.join(tables)}")
    if config and config["log_level"] and not profile.writes_logs:
        found.append(
            f"config.log_level: a server of profile {profile.name} writes no log at any level; only a crash"
            " says something"
        )

    if members and profile.versioned_readiness_path and parse_image_version(members) is None:
        text = (
            f"image {members['image']} names no version, so readiness is asked of the port alone: Ready then"
            " says less"
        )
        found.append(
            f"{text}; a tag such as v{config_keys.format_version(profile.versioned_readiness_path[0])} says it"
        )
    return found


def parse_image_version(members: Options | None) -> Version | None:
    """The server's version as far as an image that is asked for tells it."""
    return versions.parse_image_version(members["image"]) if members else None


def build_storage_class(options: Options, provisioner: str) -> Object:
    """The class of the members' volumes; the data outlives pod and claim."""
    return {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": options["name"]},
        "provisioner": provisioner,
        "parameters": deploy_storage_class.parse_parameters(provisioner, options["parameters"]),
        "allowVolumeExpansion": options["expandable"],
        "reclaimPolicy": options["reclaim_policy"],
        "volumeBindingMode": options["binding_mode"],
    }


def build_namespace(where: ClusterSpec) -> Object:
    """The namespace alone."""
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": where.namespace}}


def build_config_maps(where: ClusterSpec, data: t.Mapping[str, str], versioned: bool) -> list[Object]:
    """The current configuration, file by file, and its immutable copy that a revision names."""
    plain = _build_object(where, "v1", "ConfigMap", where.config_map_name, data=data)
    if not versioned:
        return [plain]
    return [
        plain,
        _build_object(
            where, "v1", "ConfigMap", build_versioned_config_map_name(where, data), data=data, immutable=True
        ),
    ]


def build_versioned_config_map_name(where: ClusterSpec, data: t.Mapping[str, str]) -> str:
    """The name of the immutable copy of this content."""
    texts = [f"{name}\0{content}" for name, content in sorted(data.items())]
    text = "\0".join(texts)
    digest = hashlib.sha256(text.encode()).hexdigest()
    return f"{where.config_map_name}-{digest[:10]}"


def build_pdb(where: ClusterSpec) -> Object:
    """At most one member down by anybody's planned doing.

    By Kubernetes' default a member that is not Ready may go while the others are, so that it keeps no node
    from being drained. ``AlwaysAllow`` would let it go with its node, and a local volume, whoever is well.
    """
    spec = {"maxUnavailable": 1, "selector": {"matchLabels": where.labels}}
    return _build_object(where, "policy/v1", "PodDisruptionBudget", where.name, spec=spec)


def build_statefulset(
    where: ClusterSpec,
    options: Options,
    config_map: str,
    data: t.Mapping[str, str],
    generation: int = LATEST_GENERATION,
    admin_secret_name: str = "",
) -> Object:
    """The members.

    :param config_map: which they mount. :param data: what is in it, file by file.
    :param generation: of the template: what it had in the collection's first release, or all that has come
        since.
    :param admin: the Secret of which the administrator's login comes; empty where the configuration asks for
        none.
    """
    profile = where.profile
    login = admin_credentials.build_env_vars(profile, admin_secret_name)
    annotations = stringify_values("statefulset.annotations", options["annotations"])
    template = {
        "metadata": {"labels": where.labels, **_drop_empty_fields(annotations=annotations)},
        "spec": _build_pod_spec(where, options, config_map, data, generation, login),
    }

    capacity = validate_size("statefulset.storage_size", options["storage_size"])
    claim = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": options["storage_class"],
        "resources": {"requests": {"storage": capacity}},
    }

    spec: Object = {
        "serviceName": where.headless_service_name,
        "replicas": where.replicas,
        "podManagementPolicy": "OrderedReady",
        "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}},
        "selector": {"matchLabels": where.labels},
        "template": template,
        "volumeClaimTemplates": [{"metadata": {"name": DEFAULT_PVC_TEMPLATE}, "spec": claim}],
    }
    if profile.first_ordinal:
        spec["ordinals"] = {"start": profile.first_ordinal}
    made = _build_object(where, "apps/v1", "StatefulSet", where.name, spec=spec)
    made["metadata"]["annotations"] = {
        PROFILE_ANNOTATION: profile.name
    }  # the template's would restart the members
    if profile.first_ordinal != PROFILES[profile.name].first_ordinal:
        made["metadata"]["annotations"][FIRST_ORDINAL_ANNOTATION] = str(profile.first_ordinal)
    return made


def _build_pod_spec(
    where: ClusterSpec,
    options: Options,
    config_map: str,
    data: t.Mapping[str, str],
    generation: int,
    more: list[Object],
) -> Object:
    profile = where.profile
    address = [
        {"name": name, "value": value}
        for name, value in node_address.build_env(where, data).items()
        if name not in options["env"]
    ]
    env = [*_build_env_vars(profile, options["env"], generation), *address, *more]
    container = {
        "name": profile.container_name,
        "image": options["image"],
        "imagePullPolicy": "IfNotPresent",
        "command": profile.build_command(),
        "ports": network.build_container_ports(profile),
        "resources": validate_resources("statefulset.resources", options["resources"] or DEFAULT_RESOURCES),
        "volumeMounts": [
            {"name": DEFAULT_PVC_TEMPLATE, "mountPath": profile.data_dir},
            {"name": "config", "mountPath": profile.config_dir},
        ],
        "securityContext": build_container_security_context(profile, data, generation),
        **_drop_empty_fields(env=env, lifecycle=build_lifecycle_hooks(profile, options["pre_stop"])),
        **build_probes(
            profile, options["probes"], versions.parse_image_version(options["image"]), generation
        ),
    }

    return {
        "containers": [container],
        "volumes": [{"name": "config", "configMap": {"name": config_map}}],
        "securityContext": build_pod_security_context(
            DEFAULT_RUN_AS_USER if options["user"] is None else options["user"]
        ),
        "terminationGracePeriodSeconds": (
            profile.termination_grace_seconds if options["grace_period"] is None else options["grace_period"]
        ),
        # A Service called like the server's prefix would inject variables that override its configuration.
        "enableServiceLinks": False,
        "automountServiceAccountToken": False,
        spread.SPREAD_CONSTRAINTS_KEY: spread.apply_spread_option(
            spread.extract_existing_constraints({}, where.labels), options["spread"]
        ),
        **_drop_empty_fields(
            imagePullSecrets=[{"name": n} for n in options["pull_secrets"]],
            nodeSelector=stringify_values("statefulset.node_selector", options["node_selector"]),
            tolerations=object_defaults.normalize_tolerations(
                "statefulset.tolerations", options["tolerations"]
            ),
            priorityClassName=options["priority_class"],
        ),
    }


def build_container_security_context(profile: Profile, data: t.Mapping[str, str], generation: int) -> Object:
    """No privileges; and nothing to be written but the volume, where the configuration is seen to keep the
    server's logs on it.
    """
    closed = (
        generation > FIRST_GENERATION
        and profile.logger_config_file in data
        and deploy_config.has_logs_on_data_volume(profile, data)
    )
    return {**CONTAINER_SECURITY_CONTEXT, **({"readOnlyRootFilesystem": True} if closed else {})}


def build_lifecycle_hooks(profile: Profile, own: Options | None) -> Object:
    """What is done before a member is told to stop: the operator's handler (an empty one is none), else what
    the server needs.
    """
    needed = {"exec": {"command": list(profile.pre_stop_command)}} if profile.pre_stop_command else {}
    handler = needed if own is None else dict(own)
    return {"preStop": handler} if handler else {}


def build_probes(
    profile: Profile, wish: str | Options, version: Version | None, generation: int = LATEST_GENERATION
) -> Object:
    """A preset by name, or a table: ``preset`` (tuned) with fields of ``readiness``, ``liveness`` and
    ``startup`` over it.

    :param version: of the server, which decides whether there is something better to ask than its port; None
        where nobody knows.
    """
    own: Object = {"preset": wish} if isinstance(wish, str) else dict(wish)
    name = own.pop("preset", "tuned")
    if name not in PROBE_PRESETS or set(own) - {"readiness", "liveness", "startup"}:
        hint = f"presets are {', '.join(PROBE_PRESETS)}; a table has preset, readiness, liveness, startup"
        raise errors.BadInput(
            "statefulset.probes", wish, "is no preset of probes and no table of them", hint, "probes_invalid"
        )

    port = build_probe_handler(profile, None)
    made: Object = {}
    if generation > FIRST_GENERATION:
        made["startupProbe"] = {**port, **STARTUP_PROBE_TIMING, **(own.get("startup") or {})}

    paths = {"readiness": _get_readiness_path(profile, version, generation), "liveness": profile.alive_path}
    for kind, path in paths.items():
        times = PROBE_PRESETS[name].get(kind)
        fields = own.get(kind) or {}
        if times is None and not fields:
            continue
        if kind == "liveness" and path is None:
            continue  # a tcp connect succeeds against a dead server too: nothing to decide a restart on
        how = port if name == "tcp" else build_probe_handler(profile, path)
        made[f"{kind}Probe"] = {**how, **dict(zip(_PROBE_TIMING_FIELDS, times or ())), **fields}
    return made


def build_probe_handler(profile: Profile, path: str | None) -> Object:
    """What a probe does: asks a path, or connects to the port where there is none."""
    if path is None:
        return {"tcpSocket": {"port": profile.grpc_port}}
    return {"httpGet": {"path": path, "port": profile.http_port}}


def adapt_readiness_probe_to_version(profile: Profile, container: Object, version: Version | None) -> None:
    """Have the readiness probe of a container ask what this version answers, where it asks what the image
    before it did; all else of it stays.
    """
    image = versions.parse_image_version(container["image"])
    before = build_probe_handler(profile, profile.find_readiness_path(image))
    after = build_probe_handler(profile, profile.find_readiness_path(version))
    probe = container.get("readinessProbe")
    if not probe or before == after:
        return

    for how, what in before.items():
        if not _has_fields(probe.get(how), what):
            return
    rest = {key: value for key, value in probe.items() if key not in before}
    container["readinessProbe"] = {**rest, **after}


def _has_fields(live: object, wanted: Object) -> bool:
    """Has an object all of these fields? The API server adds defaults of its own."""
    if not isinstance(live, dict):
        return False
    return all(live.get(key) == value for key, value in wanted.items())


def _get_readiness_path(profile: Profile, version: Version | None, generation: int) -> str | None:
    return profile.find_readiness_path(version if generation > FIRST_GENERATION else None)


def _build_env_vars(profile: Profile, own: Options, generation: int) -> list[Object]:
    values = stringify_values("statefulset.env", own)
    if generation == FIRST_GENERATION:  # it wrote a truth value as Python does
        values = {name: str(value) for name, value in own.items()}
    found: list[Object] = [{"name": name, "value": value} for name, value in values.items()]
    if profile.node_id_env_var:
        index = {"fieldRef": {"fieldPath": "metadata.labels['apps.kubernetes.io/pod-index']"}}
        found.append({"name": profile.node_id_env_var, "valueFrom": index})
    if generation > FIRST_GENERATION:
        found += [{"name": name, "value": value} for name, value in profile.env.items() if name not in values]
    return found


def _build_object(where: ClusterSpec, api_version: str, kind: str, name: str, **rest: t.Any) -> Object:
    metadata = {"name": name, "namespace": where.namespace, "labels": where.labels}
    return copy.deepcopy({"apiVersion": api_version, "kind": kind, "metadata": metadata, **rest})


def _drop_empty_fields(**fields: t.Any) -> Object:
    """Only what has a value: an empty list in an object would be one more byte than the contract."""
    return {name: value for name, value in fields.items() if value}
