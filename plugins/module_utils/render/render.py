# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the Kubernetes objects of a cluster as plain dictionaries.

With the profile ``contract`` and default options, the objects match its reference manifests field by field.
"""

from __future__ import annotations

import copy
import hashlib
import typing as t
from collections.abc import Mapping

from ..base.aliases import Object, Options
from ..base.options import ModuleOptions, StatefulSetOptions
from ..cluster import object_defaults
from ..cluster.health import sizing
from ..cluster.names import (
    DEFAULT_PVC_TEMPLATE,
    FIRST_ORDINAL_ANNOTATION,
    POD_INDEX_LABEL,
    PROFILE_ANNOTATION,
)
from ..cluster.nodes import spread
from ..cluster.object_defaults import ObjectDefaults
from ..k8s.option_validation import stringify_values, validate_resources, validate_size
from ..k8s.security import DEFAULT_RUN_AS_USER
from ..server import config_keys, versions
from ..server.profiles import PROFILES, Version
from . import admin_credentials, agent, node_address, probes, settings
from . import config as deploy_config
from . import storage_class as deploy_storage_class
from .ebs_parameters import EBS_DRIVER
from .pod_template import TemplateOptions, render_pod_template
from .settings import ClusterSpec


class TemplateFacts(t.NamedTuple):
    """What a deployment has read or decided for the pod template, in addition to the options."""

    admin_secret_name: str = ""  # empty if the configuration does not use administrator credentials
    running_spec: Object | None = None  # the members' pod spec; None for a new cluster
    metadata: ObjectDefaults = ObjectDefaults()  # the labels and annotations of all objects
    duties: list[str] | None = None
    spread_constraints: list[Object] | None = None  # None for the default


NO_FACTS = TemplateFacts()


def validate_options(cluster: ClusterSpec, params: ModuleOptions, is_image_specified: bool = True) -> None:
    """Validate the module options.

    This runs early, when only the StatefulSet has been read to detect the server profile.

    :param is_image_specified: False if the user set no image. Configuration keys are then not checked against
        a server version, because the members may keep their current image.
    :raises BadInput: an option is invalid.
    """
    storage = params.storage
    config = params.config
    sts_options = params.statefulset
    object_defaults.reject_selector_label_override(
        cluster.labels, object_defaults.read_object_defaults(params)
    )

    if storage:
        provisioner = storage["provisioner"] or EBS_DRIVER
        deploy_storage_class.parse_parameters(provisioner, storage["parameters"])
    if config:
        admin_credentials.validate_secret_name(cluster, config["admin_secret"])
        version = parse_image_version(params) if is_image_specified else None
        deploy_config.render_config_files(cluster, config["values"], config["log_level"], version)
    if sts_options:
        settings.validate_image(settings.get_server_image(params))
        admin_credentials.validate_secret_name(cluster, sts_options["admin_secret"])
        deploy_config.validate_user_env(cluster.profile, sts_options["env"])
        build_statefulset(cluster, sts_options, cluster.config_map_name, {})
        sizing.reject_limit_below_idle_use(sizing.MEMBER, cluster.profile, sts_options["resources"] or {})


def list_option_warnings(cluster: ClusterSpec, params: ModuleOptions) -> list[str]:
    """Return warnings about options that are valid but may not have the intended effect."""
    config = params.config
    sts_options = params.statefulset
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
        and probes.fill_in_preset(profile, sts_options["probes"], None)["preset"] != probes.RAFT_PRESET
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


def parse_image_version(params: ModuleOptions) -> Version | None:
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


def build_config_maps(cluster: ClusterSpec, files: Mapping[str, str], versioned: bool) -> list[Object]:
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


def build_versioned_config_map_name(cluster: ClusterSpec, files: Mapping[str, str]) -> str:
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
    options: StatefulSetOptions,
    config_map: str,
    files: Mapping[str, str],
    facts: TemplateFacts = NO_FACTS,
) -> Object:
    """Return the StatefulSet that runs the members.

    :param config_map: the name of the ConfigMap that the members mount.
    :param files: the content of that ConfigMap, by file name.
    :raises BadInput: an option is invalid.
    """
    profile = cluster.profile
    template_options = _fill_in_defaults(cluster, options, config_map, files, facts)
    template = render_pod_template(cluster, template_options, None, facts.running_spec)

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


def _fill_in_defaults(
    cluster: ClusterSpec,
    options: StatefulSetOptions,
    config_map: str,
    files: Mapping[str, str],
    facts: TemplateFacts,
) -> TemplateOptions:
    """Return a deployment's options for the pod template, in which each omitted option has its default."""
    profile, running_spec, metadata = cluster.profile, facts.running_spec, facts.metadata
    stringify_values("statefulset.env", options["env"])  # so that an error names this option
    constraints = facts.spread_constraints
    if constraints is None:
        constraints = spread.extract_own_spread_constraints({}, cluster.labels)
    annotations = stringify_values("statefulset.annotations", options["annotations"])
    default_handler = (
        {"exec": {"command": list(profile.pre_stop_command)}} if profile.pre_stop_command else {}
    )
    return TemplateOptions(
        image=options["image"],
        config_map=config_map,
        resources=validate_resources(
            "statefulset.resources",
            options["resources"] or sizing.choose_member_resources(profile, running_spec),
        ),
        probes={} if options["probes"] is None else options["probes"],
        env={**sizing.choose_member_allocator_env(profile, running_spec), **options["env"]},
        default_env=_list_default_env(cluster, files, facts.admin_secret_name),
        grace_period=(
            profile.termination_grace_seconds if options["grace_period"] is None else options["grace_period"]
        ),
        pre_stop=default_handler if options["pre_stop"] is None else options["pre_stop"],
        member_settings=ObjectDefaults(
            labels=metadata.labels,
            annotations={**metadata.annotations, **annotations},
            configured_pod_spec=object_defaults.parse_pod_settings(options, "statefulset."),
        ),
        user=DEFAULT_RUN_AS_USER if options["user"] is None else options["user"],
        # The server writes nothing outside its volume if the configuration keeps the logs there.
        has_read_only_root=profile.logger_config_file in files
        and deploy_config.has_logs_on_data_volume(profile, files),
        spread_constraints=spread.apply_spread_option(constraints, options["spread"]),
        duties=facts.duties,
        agent_image=agent.validate_python_image(options["agent_image"]),
    )


def _list_default_env(cluster: ClusterSpec, files: Mapping[str, str], admin_secret_name: str) -> list[Object]:
    profile = cluster.profile
    pod_index = {"fieldRef": {"fieldPath": f"metadata.labels['{POD_INDEX_LABEL}']"}}
    values = {**profile.env, **node_address.build_dns_name_env_var(cluster, files)}
    return [
        *([{"name": profile.node_id_env_var, "valueFrom": pod_index}] if profile.node_id_env_var else []),
        *({"name": name, "value": value} for name, value in values.items()),
        *admin_credentials.build_credential_env_vars(
            profile, admin_secret_name, deploy_config.reads_mqtt_password_from_env(profile, files)
        ),
    ]


def _build_kubernetes_object(
    cluster: ClusterSpec, api_version: str, kind: str, name: str, **fields: t.Any
) -> Object:
    metadata = {"name": name, "namespace": cluster.namespace, "labels": cluster.labels}
    return copy.deepcopy({"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields})
