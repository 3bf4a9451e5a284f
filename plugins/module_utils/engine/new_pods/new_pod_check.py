# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The one check before a member or the broker is stopped: that the pod which replaces it can start.

It judges the new pod's template, the namespace's ResourceQuotas and the nodes. The new pod is the result of a
server-side dry run, which includes LimitRange defaults, injected sidecars and added tolerations. A full quota
prevents that dry run, and the pod is then predicted from the running one.
"""

from __future__ import annotations

from collections.abc import Container, Iterable, Sequence
from functools import cached_property

from ...base.aliases import Object
from ...base.errors import Forbidden, Refused, end_sentence
from ...base.wait import poll_until_timeout
from ...cluster import members, names, views
from ...cluster.health import sizing
from ...cluster.nodes import next_pod
from ...cluster.nodes.fit import Successor, is_pod_working
from ...cluster.observe import read_revision_templates
from ...cluster.volumes.pvc_findings import check_can_be_mounted_again
from ...k8s import namespace_limits
from ...k8s.client import check_configmaps_and_secrets_exist, require_statefulset
from ...k8s.lookups import try_read_volume
from ...k8s.objects import get_desired_ordinals, replace_pod_template
from ...k8s.pod_references import find_configmap_and_secret_references
from ...records.names import format_pvc_name
from ..context import ModuleContext
from ..restarts import resize_rules
from ..restarts.pod_resize import explain_why_pods_cannot_resize
from .admission_checks import dry_run_pod
from .placeholders import FitCheck

QUOTA_RECOUNT_SECONDS = 3.0  # a quota still counts a deleted pod for a moment
QUOTA_POLL_SECONDS = 1.0
ADMISSION_HINT = (
    "Fix the problem that the API server reports. The playbook tested the pod in a dry run with your account,"
    " so a policy that applies only to your account can cause a false alarm: the StatefulSet controller"
    " creates the real pod. In that case, exempt your account from that policy."
)


class ServerPods:
    """The pods of the members' or the broker's StatefulSet, as they are now."""

    def __init__(self, ctx: ModuleContext, statefulset: Object) -> None:
        self._ctx, self.statefulset = ctx, statefulset
        self.in_namespace = ctx.kube.list_objects("Pod", ctx.namespace).items
        self.by_ordinal = views.find_owned_pods(self.in_namespace, statefulset)
        self.templates = read_revision_templates(ctx.kube, statefulset)

    @cached_property
    def _pvcs(self) -> dict[int, Object]:
        """The pods' PVCs by ordinal."""
        items = self._ctx.kube.list_objects("PersistentVolumeClaim", self._ctx.namespace).items
        by_name = {pvc["metadata"]["name"]: pvc for pvc in items}
        name, template = self.statefulset["metadata"]["name"], names.find_data_pvc_template(self.statefulset)
        pvcs = {ordinal: by_name.get(format_pvc_name(name, ordinal, template)) for ordinal in self.by_ordinal}
        return {ordinal: pvc for ordinal, pvc in pvcs.items() if pvc}

    def check_mounts(self, ordinals: Container[int]) -> list[Refused]:
        """Return an error for each of these working pods whose successor might not get its volume."""
        return [
            finding.to_error()
            for ordinal, pvc in self._pvcs.items()
            if ordinal in ordinals and is_pod_working(self.by_ordinal[ordinal])
            for finding in check_can_be_mounted_again(views.parse_pvc(pvc, ordinal))
        ]

    def get_template(self, pod: Object) -> Object | None:
        """Return the template from which a pod was created; None if that is unknown."""
        return self.templates.get(next_pod.get_revision(pod))

    def read_successors(self, ordinals: Container[int], template: Object) -> list[Successor]:
        """Return the predicted successors of those pods with these ordinals that have a node."""
        placed = {ordinal: pod for ordinal, pod in self.by_ordinal.items() if pod["spec"].get("nodeName")}
        volumes = {ordinal: pvc["spec"].get("volumeName", "") for ordinal, pvc in self._pvcs.items()}
        return [
            Successor(
                pod,
                next_pod.predict_pod(pod, template, self.get_template(pod)),
                try_read_volume(self._ctx.kube, volumes.get(ordinal, "")),
                [peer["spec"]["nodeName"] for other, peer in placed.items() if other != ordinal],
            )
            for ordinal, pod in sorted(placed.items())
            if ordinal in ordinals
        ]


class NewPodCheck:
    """The check of the pods that one template gives. Only ``fit.carry_out`` writes."""

    def __init__(
        self,
        ctx: ModuleContext,
        pods: ServerPods,
        template: Object,
        successors: Sequence[Successor],
        server: sizing.Server = sizing.MEMBER,
    ) -> None:
        self._ctx, self._pods, self._template, self._server = ctx, pods, template, server
        self._admission = dry_run_pod(ctx.kube, replace_pod_template(pods.statefulset, template))
        successors = [each._replace(new_pod=self._admission.pod or each.new_pod) for each in successors]
        self._working = [each for each in successors if each.is_working]
        self.fit = FitCheck(ctx, successors, server)

    def check_template(
        self, planned: Sequence[Object] = (), referrer: str = "the pod template"
    ) -> list[Refused]:
        """Return errors if the API server would reject the pod, or if a ConfigMap or Secret is missing.

        :param planned: the objects that will be written together with the template.
        :param referrer: how error messages refer to the template.
        """
        ctx, refusals = self._ctx, []
        references = find_configmap_and_secret_references(self._template)
        refusals += check_configmaps_and_secrets_exist(ctx.kube, ctx.namespace, references, planned, referrer)
        if self._admission.error:
            text = (
                f"Cannot restart a pod of StatefulSet {self._pods.statefulset['metadata']['name']}, because"
                f" the API server would reject its new pod: {self._admission.error}"
            )
            refusals.append(Refused("pod_cannot_be_created", text, ADMISSION_HINT))
        return refusals

    def check_quotas(self, is_in_place: bool = False, is_imminent: bool = False) -> list[Refused]:
        """Return an error for each ResourceQuota limit that would reject the successor of a working pod.

        :param is_in_place: the pods are resized, and not replaced.
        :param is_imminent: the pod stops next, so this run's helper pods keep their share of the quota.
        """
        if not self._working:
            return []
        helpers = [] if is_imminent else list(filter(self._is_temporary_helper, self._pods.in_namespace))
        limits: list[str] = []
        for _attempt in poll_until_timeout(0 if is_imminent else QUOTA_RECOUNT_SECONDS, QUOTA_POLL_SECONDS):
            quotas = self._read_quotas()
            replacements = self._list_replacements() if quotas else []
            limits = list(
                namespace_limits.find_quotas_blocking_replacements(quotas, replacements, helpers, is_in_place)
            )
            if not limits or is_imminent:
                break

        pod_names = ", ".join(each.pod["metadata"]["name"] for each in self._working)
        hint = (
            "Raise the ResourceQuota, delete other pods in the namespace, or request fewer resources in"
            f" ``{self._server.resources_variable}``."
        )
        text = f"Cannot replace {pod_names}, because the API server would reject a new pod:"
        return [Refused("quota_exceeded", f"{text} {end_sentence(limit)}", hint) for limit in limits]

    def _is_temporary_helper(self, pod: Object) -> bool:
        """Return whether a run deletes this pod when it takes the Lease."""
        labels = pod["metadata"].get("labels") or {}
        is_ours = labels.get(names.SEED_LABEL) == self._ctx.name
        return is_ours and labels.get(names.ROLE_LABEL) in (names.MOUNT_ROLE, names.TRIAL_ROLE)

    def _read_quotas(self) -> list[Object]:
        ctx = self._ctx
        try:
            return ctx.kube.list_objects("ResourceQuota", ctx.namespace).items
        except Forbidden:  # the Job of a scheduled cold backup, whose one new pod the dry run has judged
            if self._admission.pod:
                return []
            if quota := namespace_limits.parse_rejecting_quota(self._admission.quota_error):
                return [quota]
            raise

    def _list_replacements(self) -> list[namespace_limits.PodReplacement]:
        limit_ranges = self._ctx.kube.list_objects("LimitRange", self._ctx.namespace).items
        stated_demand = namespace_limits.parse_rejected_demand(self._admission.quota_error)
        return [
            namespace_limits.PodReplacement(
                each.pod, namespace_limits.add_limit_range_defaults(each.new_pod, limit_ranges), stated_demand
            )
            for each in self._working
        ]


def check_member_update(
    ctx: ModuleContext,
    statefulset: Object,
    template: Object,
    planned: Sequence[Object] = (),
    referrer: str = "the pod template",
    may_resize: bool = True,
) -> tuple[list[Refused], FitCheck]:
    """Return why the members cannot get this template, and the check of the nodes to carry out.

    While a member is down, only the template is judged, because the update may be its repair. The rolling
    update checks each working member again before it stops that member.
    """
    pods = ServerPods(ctx, statefulset)
    outdated = {
        ordinal: pod
        for ordinal, pod in pods.by_ordinal.items()
        if not next_pod.is_same_template(pods.get_template(pod), template)
    }
    working = {ordinal for ordinal, pod in pods.by_ordinal.items() if is_pod_working(pod)}
    is_repair = not working.issuperset(get_desired_ordinals(statefulset))
    check = NewPodCheck(ctx, pods, template, [] if is_repair else pods.read_successors(outdated, template))
    quota_errors = check.check_quotas()
    # Also without a quota error, so that a missing permission to resize is found before the first write.
    is_in_place = may_resize and outdated and _can_resize(ctx, pods, list(outdated.values()), template)
    if quota_errors and is_in_place:
        quota_errors = check.check_quotas(is_in_place=True)
    mount_errors = [] if is_in_place else pods.check_mounts(outdated)
    return [*check.check_template(planned, referrer), *quota_errors, *mount_errors], check.fit


def _can_resize(ctx: ModuleContext, pods: ServerPods, outdated: list[Object], template: Object) -> bool:
    return all(
        old
        and resize_rules.is_resource_only_change(old, template)
        and not resize_rules.explain_why_resize_needs_restart(old, template)
        for old in map(pods.get_template, outdated)
    ) and not explain_why_pods_cannot_resize(ctx, outdated, template)


def check_member_restart(
    ctx: ModuleContext,
    ordinals: Iterable[int],
    is_update: bool = False,
    is_imminent: bool = False,
    keeps_volume: bool = True,
) -> list[Refused]:
    """Return why one of these members could not start again after its pod is deleted.

    :param is_update: the members get the newest template, even if they are below the partition now.
    :param is_imminent: see ``check_quotas``. For a member that is down, only the nodes are judged then.
    :param keeps_volume: False if the members get new volumes, which may be on other nodes.
    """
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    pods, sts = ServerPods(ctx, statefulset), views.parse_statefulset(statefulset, ctx.profile)
    ordinals_by_revision: dict[str, list[int]] = {}
    for ordinal in ordinals:
        revision = sts.update_revision if is_update else members.predict_pod_revision(ordinal, sts)
        ordinals_by_revision.setdefault(revision, []).append(ordinal)

    refusals = []
    for revision, group in ordinals_by_revision.items():
        newest = statefulset["spec"]["template"]
        template = newest if revision == sts.update_revision else pods.templates.get(revision, newest)
        successors = pods.read_successors(group, template)
        if keeps_volume:
            refusals += pods.check_mounts(group)
        else:
            successors = [each._replace(volume=None) for each in successors]
        if is_imminent and not any(each.is_working for each in successors):
            refusals += FitCheck(ctx, successors, sizing.MEMBER).check_without_placeholders()
        else:
            check = NewPodCheck(ctx, pods, template, successors)
            refusals += check.fit.check_without_placeholders() + check.check_template()
            refusals += check.check_quotas(is_imminent=is_imminent)
    return refusals
