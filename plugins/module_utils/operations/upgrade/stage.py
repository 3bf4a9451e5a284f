# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks and stages a new pod template: writes it to the StatefulSet so that no pod is restarted yet."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ...base.aliases import Object
from ...base.errors import Refused
from ...base.wait import Clock, wait_until_stable
from ...cluster import views
from ...cluster.health import evaluation, sizing
from ...cluster.image_facts import ImageFacts
from ...cluster.model import Health, Observation
from ...cluster.names import STAGED_ANNOTATION
from ...engine.context import ModuleContext
from ...engine.new_pods.new_pod_check import check_member_update
from ...engine.new_pods.placeholders import FitCheck, check_requests_fit_on_a_node
from ...engine.observers import build_health_limits, create_observer
from ...engine.operation import Operation, run_operation
from ...k8s.client import Kube
from ...k8s.statefulset_patch import patch_unless_edited
from ...migrate import agent_update, stamp
from ...render import config_update
from ...render.config import find_unsupported_key, parse_peer_addresses
from ...render.preserved_settings import MemberConfig
from ...render.render import build_config_maps
from ...render.settings import ClusterSpec
from ...server import versions
from ...server.profiles import Profile
from . import checks, patches, storage_format
from .changes import Changes

HEALTH_TIMEOUT_SECONDS = 15.0  # for a transient problem to clear, such as a slow response or an election


@dataclass(frozen=True)
class StageOptions:
    """The options for staging a pod template, which means writing it without restarting any pod.

    They set the allowed version changes and the restart order.
    """

    allow_downgrade: bool = False
    allow_unknown_version: bool = False
    leader_last: bool = False
    state_annotation: str = "rolling"
    rollback_revision: str = ""  # the target revision of a rollback; empty for an update
    is_deployment: bool = False  # the template converts a cluster of an earlier release


@dataclass(frozen=True)
class StagedTemplate:
    """A patch that writes a new pod template, with the StatefulSet before and after that patch."""

    statefulset: Object
    patched_statefulset: Object
    patch: Object

    @property
    def changed(self) -> bool:
        """Whether the patch has to be applied.

        It does if the pod template changes. It also does if another tool wrote the current template, because
        the patch marks that template as written by this collection.
        """
        template = self.patched_statefulset["spec"]["template"]
        if self.statefulset["spec"]["template"] != template:
            return True
        return STAGED_ANNOTATION in self.statefulset["metadata"].get(
            "annotations", {}
        ) and not views.is_template_from_last_rollout(self.statefulset)


def dry_run_pod_template_patch(
    kube: Kube, statefulset: Object, template: Object, options: StageOptions
) -> StagedTemplate:
    """Build the patch that writes the new pod template, and test it with a server-side dry run.

    Return the patch together with the StatefulSet that it would produce.
    """

    def build_patch(digest: str) -> Object:
        patch = patches.build_template_patch_without_restart(
            statefulset,
            template,
            digest,
            options.leader_last,
            options.state_annotation,
            options.rollback_revision,
        )
        if options.is_deployment:
            patch["metadata"]["annotations"] |= stamp.build_start_annotations(statefulset)
            patch["metadata"]["annotations"] |= agent_update.build_start_annotations(statefulset, digest)
        return patch

    patched = patch_unless_edited(kube, statefulset, build_patch(""), dry_run=True)
    digest = views.hash_pod_template(patched["spec"]["template"])
    return StagedTemplate(statefulset, patched, build_patch(digest))


def check_preconditions(
    kube: Kube,
    facts: ImageFacts,
    observation: Observation,
    health: Health,
    staged: StagedTemplate,
    options: StageOptions,
    pod_errors: Sequence[Refused],
) -> list[Refused]:
    """Return every reason why the new pod template must not be written; empty if all checks pass.

    :param pod_errors: from ``check_pods_can_start``.
    """
    template = staged.patched_statefulset["spec"]["template"]
    container = facts.profile.find_container(template["spec"])
    running_images = {member.pod.image for member in observation.members if member.pod}
    return [
        *facts.check_version_change(
            running_images,
            container["image"],
            options.allow_downgrade,
            options.allow_unknown_version,
        ),
        *facts.check_rolling_update(running_images, container["image"]),
        *check_requests_fit_on_a_node(kube, container, sizing.MEMBER),
        *pod_errors,
        *checks.check_update_can_start(observation, health, staged.statefulset, container["image"]),
    ]


def defer_if_offline(ctx: ModuleContext, operation: Operation) -> Object:
    """Run an operation. With the option ``defer_offline``, report work for an offline upgrade as a result."""
    try:
        return {"offline": False, **run_operation(operation)}
    except Refused as error:
        if not (
            ctx.options.defer_offline and error.reason in ("offline_upgrade_needed", "upgrade_unfinished")
        ):
            raise
        return {"offline": True, "changed": False}


def check_staged_storage_format(ctx: ModuleContext, statefulset: Object) -> list[Refused]:
    """Return an error if a pod template that is already written has another storage format than a member."""
    if not ctx.profile.storage_format_change_versions:
        return []
    pods = views.find_owned_pods(ctx.kube.list_objects("Pod", ctx.namespace).items, statefulset).values()
    return storage_format.check_update_can_continue(
        ctx.profile, statefulset, [views.parse_pod(pod, ctx.profile.container_name) for pod in pods]
    )


def check_pods_can_start(
    ctx: ModuleContext,
    staged: StagedTemplate,
    planned_config_maps: Sequence[Object],
    rollback_revision: str = "",
) -> tuple[list[Refused], FitCheck]:
    """Return errors if a member could not start with the staged pod template, and the check of the nodes.

    :param planned_config_maps: the ConfigMaps that will be written together with the template.
    """
    errors, fit = check_member_update(
        ctx,
        staged.statefulset,
        staged.patched_statefulset["spec"]["template"],
        planned_config_maps,
        f"revision {rollback_revision}" if rollback_revision else "the pod template",
        may_resize=not rollback_revision,
    )
    return [*checks.check_no_other_operation(staged.statefulset), *errors], fit


def check_rollback_config_member_count(kube: Kube, profile: Profile, staged: StagedTemplate) -> list[Refused]:
    """Return an error if the rollback revision's configuration is for a different number of members."""
    current_name, target_name = (
        views.find_config_volume(statefulset["spec"]["template"])["configMap"].get("name")
        for statefulset in (staged.statefulset, staged.patched_statefulset)
    )
    if not target_name or target_name == current_name:
        return []

    config_map = kube.get("ConfigMap", target_name, staged.statefulset["metadata"]["namespace"])
    peer_count, replicas = (
        len(parse_peer_addresses(profile, config_map)),
        staged.statefulset["spec"].get("replicas", 1),
    )
    if peer_count in (0, replicas):
        return []
    hint = (
        "To return to that revision's image and settings, run the ``upgrade`` playbook with that image and"
        " those settings. To change the number of members, use the ``scale`` playbook."
    )
    return [
        Refused(
            "replicas_changed",
            f"Cannot roll back: the revision's ConfigMap {target_name} lists {peer_count} members, but the"
            f" cluster now has {replicas}.",
            hint,
        )
    ]


def observe_health_after_transient_problems(
    ctx: ModuleContext, records_installs: bool
) -> tuple[Observation, Health]:
    """Return an observation and its health, after waiting briefly for transient problems to clear."""
    limits = build_health_limits(ctx)
    observer = create_observer(ctx, measure=limits.min_free_percent > 0, records_installs=records_installs)

    def observe_health() -> tuple[Observation, Health]:
        observation = observer.observe()
        return observation, evaluation.evaluate_health(observation, limits)

    return wait_until_stable(
        observe=observe_health,
        is_good=lambda latest: (
            latest[1].healthy or not evaluation.can_problems_clear_by_themselves(latest[1].reasons)
        ),
        stable_seconds=0,
        timeout_seconds=HEALTH_TIMEOUT_SECONDS,
        clock=Clock(),
    ).last_observation


def rebuild_missing_config_map(kube: Kube, spec: ClusterSpec, template: Object) -> list[Object]:
    """Return a replacement for the pod template's immutable ConfigMap, if that ConfigMap was deleted.

    The replacement is built from the cluster's main ConfigMap. Return an empty list if nothing was deleted,
    or if the main ConfigMap's content has changed since.
    """
    name = views.find_config_volume(template)["configMap"].get("name", "")
    if not name or kube.exists("ConfigMap", name, spec.namespace):
        return []

    main_config_map = kube.get("ConfigMap", spec.config_map_name, spec.namespace) or {}
    config_maps = build_config_maps(spec, main_config_map.get("data", {}), True)
    immutable_copies = config_maps[1:]
    return [config_map for config_map in immutable_copies if config_map["metadata"]["name"] == name]


def build_changed_config_maps(
    kube: Kube,
    spec: ClusterSpec,
    template: Object,
    changes: Changes,
    rebuilt_config_maps: list[Object],
) -> list[Object]:
    """Return the ConfigMaps for a changed server configuration, or an empty list if it stays the same.

    :param template: the members' current pod template.
    :param rebuilt_config_maps: the mounted ConfigMap, if it was deleted and is about to be recreated.
    :raises BadInput: the target server version does not support a requested key.
    :raises Refused: the current configuration is missing, or the new image would ignore one of its settings.
    """
    overrides, log_level = changes.config, changes.log_level
    current_image = spec.profile.find_container(template["spec"])["image"]
    image = changes.options.image or current_image
    version = versions.parse_image_version(image)
    if not overrides and not log_level and not changes.options.image:
        return []

    name = views.find_config_volume(template)["configMap"]["name"]
    mounted = (
        rebuilt_config_maps[0]
        if rebuilt_config_maps
        else kube.get("ConfigMap", name, spec.namespace)
        if name
        else None
    )
    if mounted is None and name:
        raise Refused(
            "named_missing",
            f"Cannot read the current configuration: ConfigMap {name}, which the members mount, does not"
            " exist.",
        )
    current_data = (mounted or {}).get("data", {})
    unsupported_key = find_unsupported_key(
        spec.profile, config_update.parse_server_config(spec, current_data), version
    )
    if version == versions.parse_image_version(current_image):
        unsupported_key = ""  # the members already ignore that setting
    if unsupported_key and not overrides and not log_level:
        message = (
            f"Cannot update to image {image}: that version would silently ignore the setting"
            f" {unsupported_key} in the current configuration."
        )
        hint = (
            "Run the upgrade again with ``pc_config`` (module option ``config``), and put the setting under"
            " the key that the new version expects."
        )
        raise Refused("config_other_version", message, hint)

    preserved_settings = config_update.find_settings_to_preserve(
        spec, MemberConfig(name, current_data, current_image), overrides, version
    )
    is_change_requested = (overrides or log_level) and not config_update.has_config_values(
        spec, current_data, overrides, log_level, version
    )
    if is_change_requested or preserved_settings:
        return config_update.build_config_maps(
            spec, current_data, overrides, log_level, version, preserved_settings
        )
    return []


def build_rollback_config_map(kube: Kube, spec: ClusterSpec, template: Object) -> list[Object]:
    """Return the cluster's main ConfigMap with the configuration of the revision to roll back to.

    Return an empty list if that revision has no ConfigMap of its own.
    """
    name = views.find_config_volume(template)["configMap"]["name"]
    mounted = kube.get("ConfigMap", name, spec.namespace) if name else None
    if mounted is None or name == spec.config_map_name:
        return []
    labels = mounted["metadata"].get("labels", {})
    meta = {"name": spec.config_map_name, "namespace": spec.namespace, "labels": labels}
    return [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": mounted.get("data", {})}]


def apply_config_maps(kube: Kube, config_maps: Sequence[Object], force: bool, dry_run: bool = False) -> None:
    """Write the ConfigMaps with server-side apply.

    :raises Conflict: another field manager owns one of the fields.
    """
    for config_map in config_maps:
        kube.apply(config_map, dry_run=dry_run, force=force)


def write_pod_template(kube: Kube, staged: StagedTemplate) -> Object:
    """Patch the StatefulSet with the staged pod template, and return the updated StatefulSet."""
    return patch_unless_edited(kube, staged.statefulset, staged.patch)
