# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the preconditions of a deployment, and work out what it changes or adopts. Does no I/O."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from fractions import Fraction

from ...base.aliases import Object, Options
from ...base.errors import Refused, end_sentence
from ...base.reasons import get_hint
from ...cluster.members import check_unfinished_operations
from ...cluster.names import (
    DECLARED_FIELDS_ANNOTATION,
    PVC_RECORD_ANNOTATION,
    check_server_profile_matches,
    get_bootstrap_replica_count,
)
from ...cluster.nodes import spread
from ...cluster.nodes.fit import check_resource_requests_fit_on_a_node
from ...cluster.volumes import data_annotations
from ...k8s.api_server_peers import ApiServerSource
from ...k8s.http import rest
from ...k8s.namespace_limits import compute_quota_needed_for_pvcs, find_exceeded_quotas
from ...k8s.objects import get_annotations, get_desired_ordinals, strip_server_fields
from ...k8s.quantities import parse_quantity
from ...k8s.storage import locations
from ...records.annotations import DataAnnotation
from ...records.names import format_pvc_name
from ...render import field_ownership, leftover_volumes, storage_class
from ...render.admin_credentials import AdminSecret
from ...render.changes import ObjectChange, is_externally_created, iter_changed_paths
from ...render.ebs_parameters import ALL_EBS_PROVISIONERS, AUTO_MODE_DRIVER, EBS_DRIVER
from ...render.leftover_volumes import LeftoverVolume
from ...render.member_services import AddressPlan
from ...render.preserved_settings import ActiveConfigs
from ...render.settings import ClusterSpec
from ...server import versions
from ...server.shards import has_message_storage
from . import existing_objects

NO_ACTIVE_CONFIGS = ActiveConfigs()


@dataclass(frozen=True)
class ClassChoice:
    """The StorageClass that a deployment has chosen, because the user named none."""

    name: str | None = None  # an existing StorageClass; None to keep the one in the options
    note: str = ""  # for the summary, if the class is the Kubernetes cluster's default
    obstacle: str = ""  # why that default cannot be used


@dataclass(frozen=True)
class DeployFacts:
    """The cluster state that is read before planning. Unless noted, None means that the object is absent."""

    namespace: Object | None
    statefulset: Object | None
    storage_class: Object | None
    config_map: Object | None
    csi_drivers: frozenset[str] = frozenset()
    pvcs: Mapping[str, Object] = field(default_factory=dict)
    # name of a deleted PVC -> its volume
    leftover_volumes: Mapping[str, LeftoverVolume] = field(default_factory=dict)
    volumes: Collection[Object] = ()  # all PersistentVolumes, if PVCs must be created
    quotas: tuple[Object, ...] = ()
    nodes: tuple[Object, ...] | None = None  # None if this account may not list nodes
    api_server_cidrs: tuple[ApiServerSource, ...] = ()
    is_recreate_pending: bool = False  # the StatefulSet was deleted for recreation and is not back yet
    is_first_start_unfinished: bool = False  # the StatefulSet exists and has not finished its first start
    server_never_ran: bool = False  # the first start is unfinished, and no server has run on the volumes
    needs_bootstrap: bool = False  # the members must start one at a time, as raft confirms each
    # Read only if the StorageClass or its driver is missing. None means unknown.
    storage_classes: tuple[Object, ...] | None = None
    # ordinal -> pod that a deleted StatefulSet left behind
    orphaned_pods: Mapping[int, Object] = field(default_factory=dict)
    is_scaled_in: bool = False  # the StatefulSet was scaled in, and all member volumes still exist
    controller_revisions: tuple[Object, ...] = ()  # read only if there are orphaned pods
    restoring_backup_id: str = ""  # the backup of a restore that is in progress
    cluster_domain: str = ""  # the DNS domain that pods use; empty if unknown or not needed
    is_image_specified: bool = True  # False if the user did not set an image
    network_policies: tuple[Object, ...] = ()  # NetworkPolicies of the namespace
    admin_secret: AdminSecret | None = None  # None if the server has no administrator account
    active_configs: ActiveConfigs = NO_ACTIVE_CONFIGS  # of the StatefulSet and its pods, or the orphaned pods
    addresses: AddressPlan = field(default_factory=AddressPlan)
    class_choice: ClassChoice = ClassChoice()

    @property
    def is_first_start(self) -> bool:
        """Whether the pod template is written directly, because no cluster runs yet."""
        return not self.orphaned_pods and (self.statefulset is None or self.is_first_start_unfinished)

    def has_no_data(self, cluster: ClusterSpec) -> bool:
        """Return whether no server has run on the cluster's volumes."""
        return self.server_never_ran or not (self.statefulset or self.list_reusable_pvcs(cluster))

    def list_member_pvcs(self, cluster: ClusterSpec) -> list[Object]:
        """Return the member PVCs that exist."""
        return [self.pvcs[name] for name in cluster.pvcs if name in self.pvcs]

    def get_member_pod_spec(self) -> Object | None:
        """Return the spec of the pod template or of an orphaned pod; None if no member has been started."""
        pods = [self.statefulset["spec"]["template"]] if self.statefulset else [*self.orphaned_pods.values()]
        return pods[0]["spec"] if pods and not self.server_never_ran else None

    def list_reusable_pvcs(self, cluster: ClusterSpec) -> list[Object]:
        """Return the member PVCs that the deployment would reuse.

        These are the existing PVCs, and a placeholder for each deleted PVC whose old PersistentVolume will
        bind to the recreated PVC.
        """
        return leftover_volumes.list_reusable_pvcs(cluster, self.pvcs, self.leftover_volumes)


def choose_provisioner(requested: str, facts: DeployFacts) -> str:
    """Return the provisioner for the StorageClass.

    The user's choice takes precedence. Otherwise an existing StorageClass keeps its AWS EBS provisioner. A
    new StorageClass gets the EBS driver, or that of EKS Auto Mode if only that one is installed.
    """
    if requested:
        return requested
    if facts.storage_class is not None and facts.storage_class["provisioner"] in ALL_EBS_PROVISIONERS:
        return str(facts.storage_class["provisioner"])
    is_auto_mode = AUTO_MODE_DRIVER in facts.csi_drivers and EBS_DRIVER not in facts.csi_drivers
    return AUTO_MODE_DRIVER if is_auto_mode else EBS_DRIVER


def check_preconditions(
    cluster: ClusterSpec, facts: DeployFacts, desired_objects: Sequence[Object], require_driver: bool
) -> list[Refused]:
    """Return all failed preconditions that can be detected without a dry run; empty if there are none."""
    refusals: list[Refused] = []
    if any("namespace" in obj["metadata"] for obj in desired_objects):
        refusals += _check_namespace_not_terminating(facts)

    if facts.statefulset:
        unfinished = check_unfinished_operations(get_annotations(facts.statefulset))
        refusals += [reason.to_error() for reason in unfinished if reason.code != "bootstrap_unfinished"]

    by_kind = {obj["kind"]: obj for obj in desired_objects}
    if facts.statefulset and not facts.server_never_ran:
        refusals += _check_profile_unchanged(cluster, facts.statefulset, facts.is_first_start_unfinished)
    if "StorageClass" in by_kind:
        drivers = facts.csi_drivers if require_driver else None
        refusals += storage_class.check_storage_class(
            by_kind["StorageClass"],
            facts.storage_class,
            drivers,
            facts.storage_classes,
            facts.class_choice.obstacle,
        )
    if "StatefulSet" in by_kind:
        refusals += _check_cluster_domain(cluster, facts)
        refusals += _check_statefulset_preconditions(
            cluster, by_kind["StatefulSet"], facts, "StorageClass" in by_kind
        )
    return refusals


def check_ip_family(cluster: ClusterSpec, changes: Iterable[ObjectChange]) -> list[Refused]:
    """Return an error if a new Service would lead to addresses on which the server does not listen."""
    names = [
        change.desired["metadata"]["name"]
        for change in changes
        if change.desired["kind"] == "Service" and change.current is None
        if change.dry_run_result["spec"].get("ipFamilies") == ["IPv6"]
    ]
    if not (names and has_message_storage(cluster.profile)):
        return []
    text = (
        f"Cannot deploy {cluster.name}: Service {names[0]} would get IPv6, but RobustMQ listens only on IPv4."
    )
    return [Refused("ip_family_unsupported", text)]


def check_object_count_quotas(changes: Iterable[ObjectChange], quotas: Iterable[Object]) -> list[Refused]:
    """Return an error for each object count quota that the new objects would exceed together."""
    new_counts = Counter(
        rest.get_api_group_and_resource(change.desired["kind"])
        for change in changes
        if change.current is None
    )
    demand = {
        ".".join(filter(None, (plural, group))): Fraction(count)
        for (group, plural), count in new_counts.items()
    }
    return [
        Refused(
            "quota_exceeded",
            f"The new objects would exceed a ResourceQuota: {end_sentence(quota_usage)}",
            "Raise the ResourceQuota.",
        )
        for quota_usage, _needed in find_exceeded_quotas(quotas, demand)
    ]


def find_pod_template_change(changes: Iterable[ObjectChange]) -> ObjectChange | None:
    """Return the change that modifies an existing StatefulSet's pod template; None if there is none."""
    for change in changes:
        if (
            change.desired["kind"] == "StatefulSet"
            and change.current is not None
            and change.current["spec"]["template"] != change.dry_run_result["spec"]["template"]
        ):
            return change
    return None


def build_template_changed_error(change: ObjectChange) -> Refused:
    """Return the error for a pod template change that the caller has not allowed.

    The ``stage`` option allows it. The module then returns the new template for a later rolling update.
    """
    fields = ", ".join(
        sorted(
            iter_changed_paths(
                "", (change.current or {})["spec"]["template"], change.dry_run_result["spec"]["template"]
            )
        )
    )
    hint = (
        "Changing the pod template restarts the members, so this module does not apply the change. Set the"
        " module option ``stage: true`` to get the new template in the module's result. Then roll that"
        " template out with the modules pc_stage and pc_partition_step, as the playbooks do."
    )
    return Refused(
        "template_changed",
        f"The running StatefulSet has a different pod template. Fields that differ: {fields}.",
        hint,
    )


def is_first_start_unfinished(
    cluster: ClusterSpec, statefulset: Object | None, pvc_names: Container[str]
) -> bool:
    """Return whether the StatefulSet exists but has not finished starting for the first time.

    The bootstrap annotation normally shows that. A StatefulSet without the annotation also counts if no
    member is Ready, only the first member has a PVC, and no annotation lists the members' PVCs.
    """
    if statefulset is not None and get_bootstrap_replica_count(statefulset):
        return True
    if statefulset is None or statefulset.get("status", {}).get("readyReplicas"):
        return False
    has_pvc_record = cluster.replicas > 1 and PVC_RECORD_ANNOTATION in get_annotations(statefulset)
    first_ordinal = (statefulset.get("spec", {}).get("ordinals") or {}).get("start", 0)
    later_pvc_names = (
        format_pvc_name(cluster.name, first_ordinal + index) for index in range(1, cluster.replicas)
    )
    return not has_pvc_record and not any(name in pvc_names for name in later_pvc_names)


def needs_bootstrap(cluster: ClusterSpec, facts: DeployFacts, deploys_members: bool) -> bool:
    """Return whether the members must be started one at a time.

    That is necessary until the cluster has run with all of its members at least once.
    """
    statefulset = facts.statefulset
    if statefulset is not None and get_bootstrap_replica_count(statefulset):
        return True
    was_complete = any(
        annotation and annotation.members
        for annotation in map(data_annotations.read_data_annotation, facts.list_reusable_pvcs(cluster))
    )
    if not deploys_members or facts.orphaned_pods or was_complete:
        return False
    if statefulset is None:
        return True
    return (
        facts.is_first_start_unfinished
        and not is_externally_created(statefulset)
        and (cluster.replicas > 1 or facts.server_never_ran)
    )


def list_unused_pvc_warnings(cluster: ClusterSpec, facts: DeployFacts) -> list[str]:
    """Return a warning for each PVC that this deployment leaves unused.

    That happens when the user switches to a server profile whose pods start at a different ordinal.
    """
    old_ordinals = (
        get_desired_ordinals(facts.statefulset) if facts.statefulset and facts.server_never_ran else ()
    )
    unused = [
        format_pvc_name(cluster.name, ordinal) for ordinal in old_ordinals if ordinal not in cluster.ordinals
    ]
    return [
        f"PVC {name} is no longer used, because with server profile {cluster.profile.name} the StatefulSet's"
        f" pods start at ordinal {cluster.ordinals[0]}. No server has ever run on this PVC, so you can"
        " delete it."
        for name in unused
        if name in facts.pvcs
    ]


def _check_namespace_not_terminating(facts: DeployFacts) -> Iterator[Refused]:
    if facts.namespace and facts.namespace.get("status", {}).get("phase") == "Terminating":
        name = facts.namespace["metadata"]["name"]
        yield Refused(
            "namespace_terminating",
            f"Namespace {name} is being deleted.",
            "Wait until the namespace is gone, or choose another one with ``pc_namespace``. To get back a"
            " cluster that was in the namespace, run the ``recover`` playbook instead. PVCs with this"
            " collection's finalizer (``pc_guard_claims``) keep the namespace in Terminating until that"
            " playbook releases them.",
        )


def _check_profile_unchanged(
    cluster: ClusterSpec, statefulset: Object, is_first_start_unfinished: bool
) -> Iterator[Refused]:
    """Yield an error if the deployment would switch an existing StatefulSet to another server profile.

    The switch is rejected because the volumes may contain data from the current server.
    """
    for refusal in check_server_profile_matches(statefulset, cluster.profile.name):
        if refusal.reason == "profile_differs" and is_first_start_unfinished:
            text = (
                f"{end_sentence(str(refusal))} The profile cannot be changed because a member has, or may"
                " have, already written to the volumes."
            )
            yield Refused(
                refusal.reason,
                text,
                "Keep the current server version: do not change ``pc_profile`` or ``pc_image``. To"
                f" discard the volumes instead, {leftover_volumes.START_OVER_HINT}.",
            )
        else:
            yield refusal


def _check_cluster_domain(cluster: ClusterSpec, facts: DeployFacts) -> Iterator[Refused]:
    """Yield an error if the configured DNS domain differs from the Kubernetes cluster's.

    With the wrong domain, members cannot find each other, and each would bootstrap a separate cluster.
    """
    if facts.cluster_domain and facts.cluster_domain != cluster.domain.strip(".").lower():
        text = (
            f"This Kubernetes cluster uses the DNS domain {facts.cluster_domain}, but the members' addresses"
            f" would end in {cluster.domain}."
        )
        hint = (
            f"Set ``cluster_domain: {facts.cluster_domain}`` (``pc_cluster_domain={facts.cluster_domain}``)."
        )
        yield Refused("domain_differs", text, hint)


def _check_statefulset_preconditions(
    cluster: ClusterSpec, desired: Object, facts: DeployFacts, creates_storage_class: bool
) -> Iterator[Refused]:
    statefulset = facts.statefulset
    spec = desired["spec"]
    pvc_spec = spec["volumeClaimTemplates"][0]["spec"]
    # During a restore, members would start on empty volumes, or serve clients from unverified ones.
    if facts.restoring_backup_id:
        text = (
            f"A restore from backup {facts.restoring_backup_id} is in progress. ConfigMap"
            f" {cluster.name}-restore records its state."
        )
        hint = get_hint("restore_unfinished", backup_id=facts.restoring_backup_id)
        yield Refused("restore_unfinished", text, hint)
    all_pvcs_exist = len(facts.list_member_pvcs(cluster)) == cluster.replicas
    if facts.storage_class is None and not creates_storage_class and not all_pvcs_exist:
        text = f"StorageClass {pvc_spec['storageClassName']} does not exist."
        yield Refused(
            "class_missing",
            text,
            f"{storage_class.format_available_classes_hint(facts.storage_classes)} Or create the missing"
            " StorageClass with the ``storage`` role.",
        )

    if statefulset is None and not facts.orphaned_pods:
        yield from leftover_volumes.check_leftover_storage(cluster, facts.pvcs, facts.leftover_volumes)
        new_pvcs = [name for name in cluster.pvcs if name not in facts.pvcs]
        if len(new_pvcs) == cluster.replicas:
            yield from storage_class.check_class_fits_nodes(facts.storage_class, len(facts.nodes or ()))
        yield from locations.check_folders_are_free(
            facts.volumes, cluster.namespace, new_pvcs, pvc_spec["storageClassName"]
        )
    if facts.is_first_start:
        yield from _check_data_compatibility(cluster, spec["template"], facts)
    if statefulset is None:
        yield from _check_no_statefulset_recreation_pending(cluster, facts)
        yield from leftover_volumes.check_pvcs_match_template(cluster, pvc_spec, facts.pvcs)
        if not facts.orphaned_pods:  # the quota already counts orphaned pods
            yield from _check_resource_quotas(cluster, desired, facts)
        resources = spec["template"]["spec"]["containers"][0]["resources"]
        yield from check_resource_requests_fit_on_a_node(resources.get("requests", {}), facts.nodes or ())
        return

    replicas = get_bootstrap_replica_count(statefulset) or statefulset["spec"].get("replicas")
    if replicas != cluster.replicas and not facts.is_scaled_in:
        yield from leftover_volumes.iter_replica_count_change_errors(
            cluster, replicas, facts.pvcs, facts.leftover_volumes
        )
    yield from existing_objects.check_immutable_fields(statefulset, desired, facts.list_member_pvcs(cluster))
    if not facts.server_never_ran:
        yield from existing_objects.check_start_ordinal_unchanged(statefulset, desired)


def _check_data_compatibility(
    cluster: ClusterSpec, template: Object, facts: DeployFacts
) -> Iterator[Refused]:
    """Yield an error if the desired image cannot use the data on the existing PVCs.

    Data is ignored if it comes from a first deployment that never finished starting.
    """
    desired = DataAnnotation(cluster.profile.find_container(template["spec"])["image"], cluster.replicas)
    annotations = filter(None, map(data_annotations.read_data_annotation, facts.list_reusable_pvcs(cluster)))
    accepted_profiles = ("", cluster.profile.name, versions.detect_profile_from_image(desired.image))
    other_image = next(
        (
            annotation.image
            for annotation in annotations
            if versions.detect_profile_from_image(annotation.image) not in accepted_profiles
        ),
        "",
    )
    if other_image and versions.is_official_image(desired.image):
        text = (
            f"Cannot start {desired.image} on the existing PVCs: a different server version, {other_image},"
            " has written to them."
        )
        hint = (
            f"Set the image that wrote the data: ``pc_image={other_image}``. To discard the PVCs instead,"
            f" {leftover_volumes.START_OVER_HINT}."
        )
        yield Refused("profile_differs", text, hint)
        return
    yield from data_annotations.check_pvcs_can_be_reused(
        cluster.profile,
        facts.list_reusable_pvcs(cluster),
        desired,
        facts.is_image_specified or facts.is_first_start_unfinished,
    )


def _check_no_statefulset_recreation_pending(cluster: ClusterSpec, facts: DeployFacts) -> Iterator[Refused]:
    if facts.is_recreate_pending:
        text = (
            f"StatefulSet {cluster.name} was deleted so that it can be recreated with larger PVCs. ConfigMap"
            f" {cluster.name}-recreate contains its definition."
        )
        yield Refused(
            "recreate_pending",
            text,
            "Run the ``expand`` playbook again. It recreates the StatefulSet from its saved definition.",
        )


def _check_resource_quotas(cluster: ClusterSpec, desired: Object, facts: DeployFacts) -> Iterator[Refused]:
    pvc_spec = desired["spec"]["volumeClaimTemplates"][0]["spec"]
    size = pvc_spec["resources"]["requests"]["storage"]
    missing_pvc_count = sum(name not in facts.pvcs for name in cluster.pvcs)
    demand = {"pods": parse_quantity(cluster.replicas)}
    demand |= compute_quota_needed_for_pvcs(pvc_spec["storageClassName"], size, missing_pvc_count)

    pod_spec = desired["spec"]["template"]["spec"]
    resources = pod_spec["containers"][0]["resources"]
    for kind in ("requests", "limits"):
        for name, value in resources.get(kind, {}).items():
            total = parse_quantity(value) * cluster.replicas
            demand[f"{kind}.{name}"] = total
            if kind == "requests":
                demand[name] = total

    for quota_usage, _needed in find_exceeded_quotas(facts.quotas, demand, pod_spec):
        text = f"The {cluster.replicas} members would exceed a ResourceQuota: {end_sentence(quota_usage)}"
        yield Refused("quota_exceeded", text)


def choose_spread_constraints(
    cluster: ClusterSpec, desired: Object, storage: Options | None, facts: DeployFacts
) -> list[Object]:
    """Return the topology spread constraints for the members.

    A running cluster keeps its constraints, so that adding or removing a node does not change the pod
    template. A constraint that is hard only because the user asked for it is returned as soft, and the option
    ``spread`` makes it hard again if it is still set.
    """
    existing_pods = (
        [facts.statefulset["spec"]["template"]] if facts.statefulset else list(facts.orphaned_pods.values())
    )
    if existing_pods and not facts.is_first_start_unfinished:
        constraints = spread.extract_own_spread_constraints(existing_pods[0]["spec"], cluster.labels)
        recorded = field_ownership.read_field_names(facts.statefulset, DECLARED_FIELDS_ANNOTATION)
        if field_ownership.HARD_SPREAD_ENTRY not in recorded:
            return constraints
        requested = spread.build_spread_constraint(
            spread.HOSTNAME_LABEL, spread.DO_NOT_SCHEDULE, cluster.labels
        )
        soft = {**requested, "whenUnsatisfiable": spread.SCHEDULE_ANYWAY}
        return [soft if constraint == requested else constraint for constraint in constraints]

    class_fields = facts.storage_class or {"volumeBindingMode": storage and storage["binding_mode"]}
    volume_follows_pod = class_fields.get(
        "volumeBindingMode"
    ) == "WaitForFirstConsumer" and not class_fields.get("allowedTopologies")
    namespace_annotations = (facts.namespace or {}).get("metadata", {}).get("annotations") or {}
    has_node_selector = any(
        value and key.endswith("/node-selector") for key, value in namespace_annotations.items()
    )
    is_new = facts.is_first_start_unfinished or not facts.list_reusable_pvcs(cluster)
    return spread.build_initial_spread_constraints(
        desired,
        facts.nodes or (),
        is_placement_unrestricted=volume_follows_pod and is_new and not has_node_selector,
    )


MAX_FIELDS_SHOWN = 6  # per object, in messages


def must_keep_existing_pod_template(cluster: ClusterSpec, facts: DeployFacts) -> bool:
    """Return whether this deployment must leave the existing pod template and configuration unchanged.

    That is the case if another tool created the StatefulSet, or if this collection's pod template would
    change the members' raft ids.
    """
    return is_externally_created(facts.statefulset) or existing_objects.would_new_template_change_raft_ids(
        cluster.profile
    )


def build_objects_for_adoption(objects: Sequence[Object], statefulset: Object) -> list[Object]:
    """Return the objects to apply when adopting a StatefulSet.

    The StatefulSet keeps its pod template and update strategy. ConfigMaps and Secrets are left out.
    """
    to_apply = []
    for obj in objects:
        if obj["kind"] == "StatefulSet":
            preserved = {
                key: statefulset["spec"][key]
                for key in ("template", "updateStrategy")
                if key in statefulset["spec"]
            }
            annotations = dict(get_annotations(obj))
            annotations.pop(DECLARED_FIELDS_ANNOTATION, None)  # the options' template is not written
            metadata = {**obj["metadata"], "annotations": annotations}
            obj = {**obj, "metadata": metadata, "spec": {**obj["spec"], **preserved}}
        if obj["kind"] not in ("ConfigMap", "Secret"):
            to_apply.append(obj)
    return to_apply


def build_adoption_required_error(
    statefulset: Object, changes: Sequence[ObjectChange], desired_template: Object
) -> Refused:
    """Return the error for a StatefulSet that another tool created, when ``adopt`` is not set.

    The message lists what adoption would create and change, and how the preserved pod template differs.

    :param desired_template: the pod template that a new deployment would have.
    """
    entries = statefulset["metadata"].get("managedFields", [])
    managers = sorted({entry["manager"] for entry in entries if not entry.get("subresource")})

    descriptions = []
    for change in changes:
        if change.action != "unchanged":
            obj = change.desired
            descriptions.append(
                f"{change.action} {obj['kind']} {obj['metadata']['name']}{_format_changed_fields(change)}"
            )

    text = (
        f"StatefulSet {statefulset['metadata']['name']} was created by"
        f" {', '.join(managers) or 'another tool'}. Adopting it would"
        f" {'; '.join(descriptions) or 'change nothing'}."
    )
    template_differences = list(iter_changed_paths("", statefulset["spec"]["template"], desired_template))
    if template_differences:
        text += (
            " Its pod template would stay unchanged, although it differs from this collection's template in"
            f" {_format_field_list(template_differences)}."
        )
    return Refused("set_foreign", text)


def _format_changed_fields(change: ObjectChange) -> str:
    if change.current is None:
        return ""
    changed = iter_changed_paths(
        "", strip_server_fields(change.current), strip_server_fields(change.dry_run_result)
    )
    return f" ({_format_field_list(list(changed))})"


def _format_field_list(fields: list[str]) -> str:
    omitted_count = len(fields) - MAX_FIELDS_SHOWN
    return ", ".join(fields[:MAX_FIELDS_SHOWN]) + (f" and {omitted_count} more" if omitted_count > 0 else "")
