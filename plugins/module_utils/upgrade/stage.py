# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes a new template behind a partition, and reads what its forecast stands on."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..aliases import Object, Options
from ..cluster import evaluation as cluster_verdict
from ..cluster import views
from ..cluster.members import check_unfinished_operations
from ..cluster.model import Health, Observation
from ..cluster.names import STAGED_ANNOTATION
from ..context import ModuleContext
from ..deploy import admission_checks
from ..deploy.config import find_unsupported_key, parse_peer_addresses
from ..deploy.plan import check_requests_fit_a_node
from ..deploy.preserved_settings import MemberConfig
from ..deploy.render import build_config_maps
from ..deploy.settings import ClusterSpec
from ..errors import Refused
from ..k8s.client import Kube, check_references_exist
from ..k8s.lookups import ignore_node_size_if_autoscaled
from ..k8s.pod_references import find_config_references
from ..server import versions
from ..server.profiles import Profile
from ..volumes.pvc_record import is_transient
from ..wait import Clock, wait_until_stable
from . import checks
from . import template as upgrade_template

HEALTH_TIMEOUT_SECONDS = 15.0  # seconds for a member that has answered late, or an election


@dataclass(frozen=True)
class StageOptions:
    """What the operator means to allow, and how the members are to go."""

    allow_downgrade: bool = False
    allow_unknown_version: bool = False
    leader_last: bool = False
    state_annotation: str = "rolling"
    rollback_revision: str = ""  # the revision that a rollback brings members back to


@dataclass(frozen=True)
class StagedTemplate:
    """What staging would write, or has written."""

    statefulset: Object
    patched_statefulset: Object
    patch: Object

    @property
    def changed(self) -> bool:
        """Is there another template to be staged, or one of somebody else's to be adopted?"""
        template = self.patched_statefulset["spec"]["template"]
        if self.statefulset["spec"]["template"] != template:
            return True
        return STAGED_ANNOTATION in self.statefulset["metadata"].get(
            "annotations", {}
        ) and not views.is_template_staged(self.statefulset)


def dry_run_template(kube: Kube, live: Object, template: Object, rules: StageOptions) -> StagedTemplate:
    """Ask the API server what this template would be, without writing it."""

    def patch(digest: str) -> Object:
        return upgrade_template.build_staging_patch(
            live, template, digest, rules.leader_last, rules.state_annotation, rules.rollback_revision
        )

    meta = live["metadata"]
    would_be = kube.merge_patch("StatefulSet", meta["namespace"], meta["name"], patch(""), dry_run=True)
    digest = views.hash_pod_template(would_be["spec"]["template"])
    return StagedTemplate(live, would_be, patch(digest))


def check_preconditions(
    kube: Kube,
    profile: Profile,
    seen: Observation,
    verdict: Health,
    staged: StagedTemplate,
    rules: StageOptions,
    coming: t.Sequence[Object] = (),
) -> list[Refused]:
    """Every reason against putting this template behind the partition; none is a go. :param coming:
    ConfigMaps that are written with it.
    """
    template = staged.patched_statefulset["spec"]["template"]
    namespace = staged.statefulset["metadata"]["namespace"]
    wanted = views.find_server_container(template["spec"], profile.container_name)
    running = {m.pod.image for m in seen.members if m.pod}
    requests = wanted.get("resources", {}).get("requests", {})

    found = [
        *versions.check_version_change(
            profile, running, wanted["image"], rules.allow_downgrade, rules.allow_unknown_version
        ),
        *checks.check_external_template_change(seen, namespace),
        *checks.check_members_schedulable(seen, {m.ordinal for m in seen.members}),
        *check_pods_can_start(kube, staged, coming),
        *check_requests_fit_a_node(requests, kube.list_objects("Node").items),
        *checks.check_cluster_health(seen, verdict, seen.members[-1:], staged.statefulset),
    ]
    return ignore_node_size_if_autoscaled(kube, found)


def check_pods_can_start(
    kube: Kube, staged: StagedTemplate, coming: t.Sequence[Object] = (), what: str = "the pod template"
) -> list[Refused]:
    """Why no member could start on this template, so that none may go for it."""
    wanted = staged.patched_statefulset
    named = find_config_references(wanted["spec"]["template"])
    found = check_references_exist(kube, wanted["metadata"]["namespace"], named, coming, what)
    found += [
        Refused(r.code, r.message)
        for r in check_unfinished_operations(staged.statefulset["metadata"].get("annotations") or {})
    ]
    if words := admission_checks.find_pod_admission_error(kube, wanted):
        text = f"a member that goes would not come back: {words}"
        hint = (
            "put right what these words name; where they are meant for this account's own pods alone, use one"
            " that may not create pods: of that nothing is asked"
        )
        found.append(Refused("pod_cannot_be_created", text, hint))
    return found


def check_peer_count(kube: Kube, profile: Profile, staged: StagedTemplate) -> list[Refused]:
    """Why a revision from before a change of the number of members is none to go back to."""
    current, wanted = (
        views.find_config_volume(sts["spec"]["template"])["configMap"].get("name")
        for sts in (staged.statefulset, staged.patched_statefulset)
    )
    if not wanted or wanted == current:
        return []

    mounted = kube.get("ConfigMap", wanted, staged.statefulset["metadata"]["namespace"])
    listed, there = len(parse_peer_addresses(profile, mounted)), staged.statefulset["spec"].get("replicas", 1)
    if listed in (0, there):
        return []
    hint = "name what it had to ``upgrade``; the number of members is changed by the playbook scale"
    return [
        Refused("replicas_changed", f"its configuration lists {listed} members, and there are {there}", hint)
    ]


def observe_settled_health(job: ModuleContext, records_installs: bool) -> tuple[Observation, Health]:
    """A look, judged: the last one, where what speaks against health may pass by itself within seconds."""
    limits = job.health_limits()
    observer = job.new_observer(measure=limits.min_free_percent > 0, records_installs=records_installs)

    def judged() -> tuple[Observation, Health]:
        seen = observer.observe()
        return seen, cluster_verdict.evaluate_health(seen, limits)

    return wait_until_stable(
        observe=judged,
        is_good=lambda last: last[1].healthy or not is_transient(last[1].reasons),
        stable_seconds=0,
        timeout_seconds=HEALTH_TIMEOUT_SECONDS,
        clock=Clock(),
    ).last_observation


def rebuild_missing_config_map(kube: Kube, where: ClusterSpec, template: Object) -> list[Object]:
    """The copy of the configuration that this template mounts, where somebody has deleted it and the current
    configuration still has its content.
    """
    name = views.find_config_volume(template)["configMap"].get("name", "")
    if not name or kube.exists("ConfigMap", name, where.namespace):
        return []

    current = kube.get("ConfigMap", where.config_map_name, where.namespace) or {}
    made = build_config_maps(where, current.get("data", {}), True)
    copies = made[1:]
    return [each for each in copies if each["metadata"]["name"] == name]


def build_changed_config_maps(
    kube: Kube, where: ClusterSpec, template: Object, want: Options, again: list[Object]
) -> list[Object]:
    """The ConfigMaps that a changed configuration needs; none where none is asked for.

    :param template: that members have now. :param again: the ConfigMap that they mount, where it is to be
        made again.
    :raises BadInput: a key is not one of the server that will read it. :raises Refused: what members have now
        is not known, and would be lost.
    """
    values, level = want["config"] or {}, want["log_level"]
    current_image = views.find_server_container(template["spec"], where.profile.container_name)["image"]
    image = want["image"] or current_image
    version = versions.parse_image_version(image)
    if not values and not level and not want["image"]:
        return []

    name = views.find_config_volume(template)["configMap"]["name"]
    mounted = again[0] if again else kube.get("ConfigMap", name, where.namespace) if name else None
    if mounted is None and name:
        raise Refused("named_missing", f"ConfigMap {name}, which members mount, does not exist")
    now = (mounted or {}).get("data", {})
    lost = find_unsupported_key(where.profile, upgrade_template.parse_server_config(where, now), version)
    if lost and not values and not level:
        text = (
            f"the configuration that members have now has {lost}, which {image} would ignore without a word"
        )
        hint = "give the setting's new place with ``config`` (``pc_config``), in the same change"
        raise Refused("config_other_version", text, hint)

    at_risk = upgrade_template.find_settings_to_preserve(
        where, MemberConfig(name, now, current_image), values, version
    )
    if values or level or at_risk:
        return upgrade_template.build_config_maps(where, now, values, level, version, at_risk)
    return []


def build_rollback_config_map(kube: Kube, where: ClusterSpec, template: Object) -> list[Object]:
    """The current text becomes that of the revision again, where the revision has a copy of its own."""
    name = views.find_config_volume(template)["configMap"]["name"]
    copy = kube.get("ConfigMap", name, where.namespace) if name else None
    if copy is None or name == where.config_map_name:
        return []
    labels = copy["metadata"].get("labels", {})
    meta = {"name": where.config_map_name, "namespace": where.namespace, "labels": labels}
    return [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": copy.get("data", {})}]


def apply_config_maps(kube: Kube, configs: t.Sequence[Object], force: bool, dry_run: bool = False) -> None:
    """The ConfigMaps that the template names.

    :raises Conflict: another field manager has set them.
    """
    for config in configs:
        kube.apply(config, dry_run=dry_run, force=force)


def write_template(kube: Kube, staged: StagedTemplate) -> Object:
    """The template."""
    meta = staged.statefulset["metadata"]
    return kube.merge_patch("StatefulSet", meta["namespace"], meta["name"], staged.patch)
