# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the Kubernetes objects of a cluster as plain dictionaries.

With the profile ``contract`` and default options, the objects match its reference manifests field by field.
"""

from __future__ import annotations

import copy
import hashlib
import typing as t

from ..aliases import Object, Options
from ..cluster import object_defaults, sizing
from ..cluster.names import DEFAULT_PVC_TEMPLATE, FIRST_ORDINAL_ANNOTATION, PROFILE_ANNOTATION
from ..k8s.option_validation import stringify_values, validate_resources, validate_size
from ..k8s.security import CONTAINER_SECURITY_CONTEXT, DEFAULT_RUN_AS_USER, build_pod_security_context
from ..nodes import spread
from ..server import config_keys, versions
from ..server.profiles import PROFILES, Profile, Version
from ..volumes import model
from . import admin_credentials, network, node_address, probes, settings
from . import config as deploy_config
from . import storage_class as deploy_storage_class
from .config import FIRST_GENERATION, LATEST_GENERATION
from .settings import ClusterSpec


def validate_options(cluster: ClusterSpec, params: Options, is_image_specified: bool = True) -> None:
    """Validate the module options.

    This runs early, when only the StatefulSet has been read to detect the server profile.

    :param is_image_specified: False if the user set no image. Configuration keys are then not checked against
        a server version, because the members may keep their current image.
    :raises BadInput: an option is invalid.
    """
    storage = params["storage"]
    config = params["config"]
    sts_options = params["statefulset"]
    object_defaults.reject_selector_label_override(
        cluster.labels, object_defaults.parse_object_default_options(params)
    )

    if storage:
        provisioner = storage["provisioner"] or model.EBS_PROVISIONERS[0]
        deploy_storage_class.parse_parameters(provisioner, storage["parameters"])
    if config:
        admin_credentials.validate_secret_name(cluster, config["admin_secret"])
        version = parse_image_version(params) if is_image_specified else None
        deploy_config.render_config_files(cluster, config["values"], config["log_level"], version)
    if sts_options:
        settings.validate_image(sts_options["image"])
        admin_credentials.validate_secret_name(cluster, sts_options["admin_secret"])
        deploy_config.validate_user_env(cluster.profile, sts_options["env"])
        build_statefulset(cluster, sts_options, cluster.config_map_name, {})
        sizing.reject_limit_below_idle_use(sizing.MEMBER, cluster.profile, sts_options["resources"] or {})


def list_option_warnings(cluster: ClusterSpec, params: Options) -> list[str]:
    """Return warnings about options that are valid but may not have the intended effect."""
    config = params["config"]
    sts_options = params["statefulset"]
    profile = cluster.profile
    warnings = []

    ignored_tables = deploy_config.list_ignored_toml_tables(profile, config["values"]) if config else []
    if ignored_tables:
        warnings.append(
            "These TOML tables in config.values have no effect, because no version of the server reads them:"
            f" {', '.join(ignored_tables)}."
        )
    if config and config["log_level"] and not profile.writes_logs:
        warnings.append(
            f"config.log_level has no effect: the server of profile {profile.name} writes no log at any"
            " level. It only prints output when it crashes."
        )

    if (
        sts_options
        and profile.versioned_readiness_path
        and parse_image_version(params) is None
        and probes.fill_in_preset(profile, sts_options["probes"], None)["preset"] != probes.SCRIPT_PRESET
    ):
        text = (
            f"The tag of image {sts_options['image']} contains no version, so the readiness probe only"
            " checks that the port is open. A Ready pod may not be serving yet."
        )
        warnings.append(
            f"{text} Use a version tag such as"
            f" v{config_keys.format_version(profile.versioned_readiness_path[0])}."
        )
    return warnings


def parse_image_version(params: Options) -> Version | None:
    """Return the server version in the tag of the ``image`` option; None if it is unknown."""
    return versions.parse_image_version(settings.get_server_image(params))


def build_storage_class(options: Options, provisioner: str) -> Object:
    """Return the StorageClass for the members' volumes. By default, the data outlives the pod and the PVC."""
    storage_class = {
        "apiVersion": "storage.k8s.io/v1",
        "kind": "StorageClass",
        "metadata": {"name": options["name"]},
        "provisioner": provisioner,
        "allowVolumeExpansion": options["expandable"],
        "reclaimPolicy": options["reclaim_policy"],
        "volumeBindingMode": options["binding_mode"],
    }
    parameters = deploy_storage_class.parse_parameters(provisioner, options["parameters"])
    return deploy_storage_class.replace_parameters(storage_class, parameters)


def build_namespace(cluster: ClusterSpec) -> Object:
    """Return the cluster's Namespace object."""
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": cluster.namespace}}


def build_config_maps(cluster: ClusterSpec, files: t.Mapping[str, str], versioned: bool) -> list[Object]:
    """Return the ConfigMap with the configuration files and, if ``versioned`` is set, its immutable copy."""
    unversioned = _build_kubernetes_object(cluster, "v1", "ConfigMap", cluster.config_map_name, data=files)
    if not versioned:
        return [unversioned]
    return [
        unversioned,
        _build_kubernetes_object(
            cluster,
            "v1",
            "ConfigMap",
            build_versioned_config_map_name(cluster, files),
            data=files,
            immutable=True,
        ),
    ]


def build_versioned_config_map_name(cluster: ClusterSpec, files: t.Mapping[str, str]) -> str:
    """Return the name of the immutable ConfigMap copy, which ends in a hash of the files."""
    entries = [f"{name}\0{content}" for name, content in sorted(files.items())]
    text = "\0".join(entries)
    digest = hashlib.sha256(text.encode()).hexdigest()
    return f"{cluster.config_map_name}-{digest[:10]}"


def build_pdb(cluster: ClusterSpec) -> Object:
    """Return a PodDisruptionBudget that allows at most one unavailable member.

    ``unhealthyPodEvictionPolicy`` is left at its default. An unready member can then be evicted while the
    others are Ready, so it does not block a node drain. ``AlwaysAllow`` is not used because it would evict
    that member even if the others are unhealthy, and its local volume could be lost with the node.
    """
    spec = {"maxUnavailable": 1, "selector": {"matchLabels": cluster.labels}}
    return _build_kubernetes_object(cluster, "policy/v1", "PodDisruptionBudget", cluster.name, spec=spec)


def build_statefulset(
    cluster: ClusterSpec,
    options: Options,
    config_map: str,
    files: t.Mapping[str, str],
    generation: int = LATEST_GENERATION,
    admin_secret_name: str = "",
) -> Object:
    """Return the StatefulSet that runs the members.

    :param config_map: the name of the ConfigMap that the members mount.
    :param files: the content of that ConfigMap, by file name.
    :param generation: whether to build the pod template of the collection's first release or the latest one.
    :param admin_secret_name: the Secret with the administrator credentials; empty if the configuration does
        not use them.
    """
    profile = cluster.profile
    is_mqtt_password_set = profile.build_env_var_name(admin_credentials.MQTT_PASSWORD_PATH) in options["env"]
    credential_env = admin_credentials.build_credential_env_vars(
        profile,
        admin_secret_name,
        deploy_config.reads_mqtt_password_from_env(profile, files) and not is_mqtt_password_set,
    )
    annotations = stringify_values("statefulset.annotations", options["annotations"])
    template = {
        "metadata": {"labels": cluster.labels, **_drop_empty_fields(annotations=annotations)},
        "spec": _build_pod_spec(cluster, options, config_map, files, generation, credential_env),
    }

    capacity = validate_size(
        "statefulset.storage_size",
        settings.DEFAULT_STORAGE_SIZE if options["storage_size"] is None else options["storage_size"],
    )
    pvc_spec = {
        "accessModes": ["ReadWriteOnce"],
        "storageClassName": options["storage_class"],
        "resources": {"requests": {"storage": capacity}},
    }

    spec: Object = {
        "serviceName": cluster.headless_service_name,
        "replicas": cluster.replicas,
        "podManagementPolicy": "OrderedReady",
        "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}},
        "selector": {"matchLabels": cluster.labels},
        "template": template,
        "volumeClaimTemplates": [{"metadata": {"name": DEFAULT_PVC_TEMPLATE}, "spec": pvc_spec}],
    }
    if profile.first_ordinal:
        spec["ordinals"] = {"start": profile.first_ordinal}
    statefulset = _build_kubernetes_object(cluster, "apps/v1", "StatefulSet", cluster.name, spec=spec)
    # Annotate the StatefulSet itself, because annotating the pod template would restart the members.
    statefulset["metadata"]["annotations"] = {PROFILE_ANNOTATION: profile.name}
    if profile.first_ordinal != PROFILES[profile.name].first_ordinal:
        statefulset["metadata"]["annotations"][FIRST_ORDINAL_ANNOTATION] = str(profile.first_ordinal)
    return statefulset


def _build_pod_spec(
    cluster: ClusterSpec,
    options: Options,
    config_map: str,
    files: t.Mapping[str, str],
    generation: int,
    extra_env: list[Object],
) -> Object:
    profile = cluster.profile
    address_env = [
        {"name": name, "value": value}
        for name, value in node_address.build_dns_name_env_var(cluster, files).items()
        if name not in options["env"]
    ]
    env = [*_build_env_vars(profile, options["env"], generation), *address_env, *extra_env]
    resources = options["resources"] or sizing.choose_member_resources(profile, None)
    container = {
        "name": profile.container_name,
        "image": options["image"],
        "imagePullPolicy": "IfNotPresent",
        "command": profile.build_command(),
        "ports": network.build_container_ports(profile),
        "resources": validate_resources("statefulset.resources", resources),
        "volumeMounts": [
            {"name": DEFAULT_PVC_TEMPLATE, "mountPath": profile.data_dir},
            {"name": "config", "mountPath": profile.config_dir},
        ],
        "securityContext": build_container_security_context(profile, files, generation),
        **_drop_empty_fields(env=env, lifecycle=build_lifecycle_hooks(profile, options["pre_stop"])),
        **probes.build_probes(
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
        # A Service named like the server's variable prefix would inject variables that override its settings.
        "enableServiceLinks": False,
        "automountServiceAccountToken": False,
        spread.SPREAD_CONSTRAINTS_KEY: spread.apply_spread_option(
            spread.extract_own_spread_constraints({}, cluster.labels), options["spread"]
        ),
        **_drop_empty_fields(
            imagePullSecrets=[{"name": name} for name in options["pull_secrets"]],
            nodeSelector=stringify_values("statefulset.node_selector", options["node_selector"]),
            tolerations=object_defaults.normalize_tolerations(
                "statefulset.tolerations", options["tolerations"]
            ),
            priorityClassName=options["priority_class"],
        ),
    }


def build_container_security_context(profile: Profile, files: t.Mapping[str, str], generation: int) -> Object:
    """Return an unprivileged security context for the server container.

    The root filesystem is read-only if the configuration is known to keep the logs on the data volume.
    """
    is_read_only = (
        generation > FIRST_GENERATION
        and profile.logger_config_file in files
        and deploy_config.has_logs_on_data_volume(profile, files)
    )
    return {**CONTAINER_SECURITY_CONTEXT, **({"readOnlyRootFilesystem": True} if is_read_only else {})}


def build_lifecycle_hooks(profile: Profile, user_handler: Options | None) -> Object:
    """Return the container's ``lifecycle`` field, which contains the preStop hook.

    :param user_handler: the user's preStop handler. None selects the default for this server version. An
        empty dictionary disables the hook.
    """
    default_handler = (
        {"exec": {"command": list(profile.pre_stop_command)}} if profile.pre_stop_command else {}
    )
    handler = default_handler if user_handler is None else dict(user_handler)
    return {"preStop": handler} if handler else {}


def _build_env_vars(profile: Profile, user_env: Options, generation: int) -> list[Object]:
    values = stringify_values("statefulset.env", user_env)
    if generation == FIRST_GENERATION:  # the first release wrote booleans as "True" and "False"
        values = {name: str(value) for name, value in user_env.items()}
    env: list[Object] = [{"name": name, "value": value} for name, value in values.items()]
    if profile.node_id_env_var:
        pod_index = {"fieldRef": {"fieldPath": "metadata.labels['apps.kubernetes.io/pod-index']"}}
        env.append({"name": profile.node_id_env_var, "valueFrom": pod_index})
    if generation > FIRST_GENERATION:
        env += [{"name": name, "value": value} for name, value in profile.env.items() if name not in values]
    return env


def _build_kubernetes_object(
    cluster: ClusterSpec, api_version: str, kind: str, name: str, **fields: t.Any
) -> Object:
    metadata = {"name": name, "namespace": cluster.namespace, "labels": cluster.labels}
    return copy.deepcopy({"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields})


def _drop_empty_fields(**fields: t.Any) -> Object:
    """Return the keyword arguments that have a non-empty value.

    Empty fields are dropped so that the objects match the reference manifests, which have none.
    """
    return {name: value for name, value in fields.items() if value}
