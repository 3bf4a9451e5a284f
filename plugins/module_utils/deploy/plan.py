# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deployment would change, and what it may adopt. Pure."""

from __future__ import annotations

import typing as t
from collections import Counter
from dataclasses import dataclass, field
from fractions import Fraction

from ..aliases import Object, Options
from ..cluster.members import check_unfinished_operations
from ..cluster.names import (
    PVC_RECORD_ANNOTATION,
    check_profile_matches,
    format_pvc_name,
    get_bootstrap_replicas,
)
from ..errors import Refused
from ..k8s import rest
from ..k8s.namespace_limits import compute_pvc_quota_demand, find_exceeded_quotas
from ..k8s.objects import get_desired_ordinals
from ..k8s.quantities import parse_quantity
from ..nodes import spread
from ..server import versions
from ..server.profiles import find_server_container
from ..volumes import data_annotations
from ..volumes.data_annotations import DataAnnotation
from ..volumes.model import EBS_PROVISIONERS
from . import existing_objects, leftover_volumes, storage_class
from .admin_credentials import AdminSecret
from .leftover_volumes import LeftoverVolume
from .preserved_settings import ActiveConfigs
from .settings import ClusterSpec

_SERVER_MANAGED_METADATA = (
    "managedFields",
    "resourceVersion",
    "generation",
    "uid",
    "creationTimestamp",
    "selfLink",
)
NO_ACTIVE_CONFIGS = ActiveConfigs()


@dataclass(frozen=True)
class DeployFacts:
    """What was read before anything is decided; None is absent, except where it says otherwise."""

    namespace: Object | None
    statefulset: Object | None
    storage_class: Object | None
    config_map: Object | None
    csi_drivers: frozenset[str] = frozenset()
    pvcs: t.Mapping[str, Object] = field(default_factory=dict)
    leftover_volumes: t.Mapping[str, LeftoverVolume] = field(
        default_factory=dict
    )  # claim that is gone -> its volume
    quotas: tuple[Object, ...] = ()
    nodes: tuple[Object, ...] | None = None  # None: not allowed to know
    api_server_cidrs: tuple[str, ...] = ()
    missing_permissions: tuple[str, ...] = ()  # "verb resource" that this user may not
    is_recreate_pending: bool = False  # a set that was deleted to be made again, and is not yet
    is_first_start_unfinished: bool = False  # the StatefulSet exists and has not finished its first start
    server_never_ran: bool = False  # in addition, it is known that no server has run on its volumes
    needs_bootstrap: bool = False  # the members are to be started one by one, as raft confirms them
    storage_classes: tuple[Object, ...] | None = (
        None  # read if the class or its driver is missing; None: unknown
    )
    # ordinal -> pod that a deleted set has left
    orphaned_pods: t.Mapping[int, Object] = field(default_factory=dict)
    is_scaled_in: bool = False  # members are away whose volumes are all there
    controller_revisions: tuple[Object, ...] = ()  # ControllerRevisions; read where there are orphans
    restoring_backup_id: str = ""  # the backup of a restore that is under way
    cluster_domain: str = ""  # that the cluster's pods look names up in; empty: not known, or of no interest
    is_image_specified: bool = True  # else it is the default
    network_policies: tuple[Object, ...] = ()  # NetworkPolicies of the namespace
    admin_secret: AdminSecret | None = None  # the administrator's Secret, where the server has one
    active_configs: ActiveConfigs = NO_ACTIVE_CONFIGS  # of the StatefulSet and its pods, or of the orphans

    def list_member_pvcs(self, where: ClusterSpec) -> list[Object]:
        """The members' claims that are there."""
        return [self.pvcs[name] for name in where.pvcs if name in self.pvcs]

    def list_reusable_pvcs(self, where: ClusterSpec) -> list[Object]:
        """The members' claims, as far as there is anything for them."""
        return leftover_volumes.list_reusable_pvcs(where, self.pvcs, self.leftover_volumes)


@dataclass(frozen=True)
class ObjectChange:
    """One object: what is there, what is wanted, what would be there."""

    desired: Object
    current: Object | None
    dry_run_result: Object

    @property
    def action(self) -> str:
        """``create``, ``change`` or ``unchanged``."""
        if self.current is None:
            return "create"
        return (
            "unchanged"
            if strip_server_fields(self.current) == strip_server_fields(self.dry_run_result)
            else "change"
        )


def strip_server_fields(obj: Object | None) -> Object:
    """An object without what the API server keeps in it for itself."""
    if obj is None:
        return {}
    meta = {
        key: value for key, value in obj.get("metadata", {}).items() if key not in _SERVER_MANAGED_METADATA
    }
    others = {key: value for key, value in obj.items() if key not in ("status", "metadata")}
    return {**others, "metadata": meta}


def choose_provisioner(given: str, facts: DeployFacts) -> str:
    """The class's provisioner: the one asked for, the class's own, else the EBS driver that exists."""
    if given:
        return given
    if facts.storage_class is not None and facts.storage_class["provisioner"] in EBS_PROVISIONERS:
        return str(facts.storage_class["provisioner"])
    return EBS_PROVISIONERS[0]


def check_preconditions(
    where: ClusterSpec, facts: DeployFacts, wanted: t.Sequence[Object], require_driver: bool
) -> list[Refused]:
    """Every reason against it that can be seen before the API server is asked; none is a go."""
    found = [build_permission_error(d) for d in facts.missing_permissions]
    if any("namespace" in o["metadata"] for o in wanted):
        found += _check_namespace_terminating(facts)

    if facts.statefulset:
        noted = check_unfinished_operations(facts.statefulset.get("metadata", {}).get("annotations") or {})
        found += [Refused(each.code, each.message) for each in noted if each.code != "bootstrap_unfinished"]

    by_kind = {o["kind"]: o for o in wanted}
    if facts.statefulset and not facts.server_never_ran:
        found += _check_profile(where, facts.statefulset, facts.is_first_start_unfinished)
    if "StorageClass" in by_kind:
        drivers = facts.csi_drivers if require_driver else None
        found += storage_class.check_storage_class(
            by_kind["StorageClass"], facts.storage_class, drivers, facts.storage_classes
        )
    if "StatefulSet" in by_kind:
        found += _check_cluster_domain(where, facts)
        found += _check_statefulset(where, by_kind["StatefulSet"], facts, "StorageClass" in by_kind)
    return found


def check_object_count_quotas(steps: t.Iterable[ObjectChange], quotas: t.Iterable[Object]) -> list[Refused]:
    """Quotas on numbers of objects that have room for each new one, and not for all."""
    made = Counter(rest.get_group_and_plural(step.desired["kind"]) for step in steps if step.current is None)
    need = {".".join(filter(None, (plural, group))): Fraction(n) for (group, plural), n in made.items()}
    return [
        Refused("quota_exceeded", f"{short}, a deployment makes more", "raise the quota")
        for short, _more in find_exceeded_quotas(quotas, need)
    ]


def find_template_change(steps: t.Iterable[ObjectChange]) -> ObjectChange | None:
    """The step that would give a set that exists another pod template, which restarts its members."""
    for step in steps:
        if (
            step.desired["kind"] == "StatefulSet"
            and step.current is not None
            and step.current["spec"]["template"] != step.dry_run_result["spec"]["template"]
        ):
            return step
    return None


def build_template_changed_error(step: ObjectChange) -> Refused:
    """Why a deployment that was not told to stage it does not change a template."""
    fields = ", ".join(
        sorted(
            iter_changed_paths(
                "", (step.current or {})["spec"]["template"], step.dry_run_result["spec"]["template"]
            )
        )
    )
    hint = (
        "a change of the template restarts members: set stage and move them with pc_partition_step, as the"
        " playbooks do"
    )
    return Refused("template_changed", f"the running StatefulSet has another pod template: {fields}", hint)


def is_first_start_unfinished(where: ClusterSpec, live: Object | None, claims: t.Container[str]) -> bool:
    """Check whether a StatefulSet exists that has not finished its first start.

    Without the annotation of a bootstrap, that means: no member is Ready, only the first has a PVC, and no
    PVCs were ever recorded.
    """
    if live is not None and get_bootstrap_replicas(live):
        return True
    if live is None or live.get("status", {}).get("readyReplicas"):
        return False
    served = where.replicas > 1 and PVC_RECORD_ANNOTATION in (
        live.get("metadata", {}).get("annotations") or {}
    )
    first = (live.get("spec", {}).get("ordinals") or {}).get("start", 0)
    later = (format_pvc_name(where.name, first + index) for index in range(1, where.replicas))
    return not served and not any(name in claims for name in later)


def needs_bootstrap(where: ClusterSpec, facts: DeployFacts, deploys_members: bool) -> bool:
    """Check whether the members are to be started one by one: only a cluster that was never complete is."""
    live = facts.statefulset
    if live is not None and get_bootstrap_replicas(live):
        return True
    was_complete = any(
        note and note.members
        for note in map(data_annotations.read_data_annotation, facts.list_reusable_pvcs(where))
    )
    if not deploys_members or facts.orphaned_pods or was_complete:
        return False
    if live is None:
        return True
    return (
        facts.is_first_start_unfinished
        and not is_externally_created(live)
        and (where.replicas > 1 or facts.server_never_ran)
    )


def list_unused_pvc_warnings(where: ClusterSpec, facts: DeployFacts) -> list[str]:
    """Name the PVCs that a corrected first deployment no longer uses, because its first ordinal changes."""
    before = get_desired_ordinals(facts.statefulset) if facts.statefulset and facts.server_never_ran else ()
    unused = [format_pvc_name(where.name, ordinal) for ordinal in before if ordinal not in where.ordinals]
    return [
        f"PVC {name} is no longer used, because the members of profile {where.profile.name} start at ordinal"
        f" {where.ordinals[0]}. No server has run on it, so you can delete it."
        for name in unused
        if name in facts.pvcs
    ]


def build_permission_error(what: str) -> Refused:
    """A permission that is missing: ``what`` names verb and resource."""
    return Refused("forbidden", f"this user may not {what}", "grant it to the user of these credentials")


def _check_namespace_terminating(facts: DeployFacts) -> t.Iterator[Refused]:
    if facts.namespace and facts.namespace.get("status", {}).get("phase") == "Terminating":
        name = facts.namespace["metadata"]["name"]
        yield Refused(
            "namespace_terminating",
            f"namespace {name} is being deleted",
            "wait until it is gone, or name another",
        )


def _check_profile(where: ClusterSpec, live: Object, unfinished: bool) -> t.Iterator[Refused]:
    """Reject another profile than the StatefulSet's, because its volumes can hold that server's data."""
    for each in check_profile_matches(live, where.profile.name):
        if each.reason == "profile_differs" and unfinished:
            text = f"{each}; a member has run on its volumes, or that cannot be ruled out"
            yield Refused(
                each.reason,
                text,
                f"keep the profile and its image, or discard the volumes: {leftover_volumes.START_OVER_HINT}",
            )
        else:
            yield each


def _check_cluster_domain(where: ClusterSpec, facts: DeployFacts) -> t.Iterator[Refused]:
    """Members that do not find each other would each found a cluster of its own."""
    if facts.cluster_domain and facts.cluster_domain != where.domain.strip(".").lower():
        text = f"pods here look names up under {facts.cluster_domain}, and the members' would end in {where.domain}"
        hint = (
            f"give ``cluster_domain: {facts.cluster_domain}`` (``pc_cluster_domain={facts.cluster_domain}``)"
        )
        yield Refused("domain_differs", text, hint)


def _check_statefulset(
    where: ClusterSpec, wanted: Object, facts: DeployFacts, makes_class: bool
) -> t.Iterator[Refused]:
    live = facts.statefulset
    spec = wanted["spec"]
    claim = spec["volumeClaimTemplates"][0]["spec"]
    if (
        facts.restoring_backup_id
    ):  # members would start on empty volumes, or let clients in to some that are not proven
        text = f"a restore from backup {facts.restoring_backup_id} is under way: {where.name}-restore has how far it is"
        yield Refused("restore_unfinished", text)
    all_claimed = len(facts.list_member_pvcs(where)) == where.replicas
    if facts.storage_class is None and not makes_class and not all_claimed:
        text = f"StorageClass {claim['storageClassName']} does not exist"
        yield Refused(
            "class_missing",
            text,
            f"{storage_class.format_alternatives_hint(facts.storage_classes)}; or create it with the role storage",
        )

    if live is None and not facts.orphaned_pods:
        yield from leftover_volumes.check_leftover_storage(where, facts.pvcs, facts.leftover_volumes)
    if (live is None or facts.is_first_start_unfinished) and not facts.orphaned_pods:
        yield from _check_data_compatibility(where, spec["template"], facts)
    if live is None:
        yield from _check_pending_recreate(where, facts)
        yield from leftover_volumes.check_pvcs_match_template(where, claim, facts.pvcs)
        if not facts.orphaned_pods:  # which it counts already
            yield from _check_resource_quotas(where, wanted, facts)
        resources = spec["template"]["spec"]["containers"][0]["resources"]
        yield from check_requests_fit_a_node(resources.get("requests", {}), facts.nodes or ())
        return

    replicas = get_bootstrap_replicas(live) or live["spec"].get("replicas")
    if replicas != where.replicas and not facts.is_scaled_in:
        yield from leftover_volumes.list_replica_change_refusals(
            where, replicas, facts.pvcs, facts.leftover_volumes
        )
    yield from existing_objects.check_immutable_fields(live, wanted, facts.list_member_pvcs(where))
    if not facts.server_never_ran:
        yield from existing_objects.check_start_ordinal(live, wanted)


def _check_data_compatibility(
    where: ClusterSpec, template: Object, facts: DeployFacts
) -> t.Iterator[Refused]:
    """A server that may not follow the one that has written to the claims. A first deployment that never got
    on its feet has written nothing that counts.
    """
    wanted = DataAnnotation(
        find_server_container(template["spec"], where.profile.container_name)["image"], where.replicas
    )
    notes = filter(None, map(data_annotations.read_data_annotation, facts.list_reusable_pvcs(where)))
    accepted = ("", where.profile.name, versions.detect_profile_from_image(wanted.image))
    other = next(
        (each.image for each in notes if versions.detect_profile_from_image(each.image) not in accepted), ""
    )
    if other and versions.is_official_image(wanted.image):
        text = (
            f"Cannot start {wanted.image} on the existing PVCs: another server, {other}, has written to them"
        )
        hint = f"name the image that they had, pc_image={other}; or discard them: {leftover_volumes.START_OVER_HINT}"
        yield Refused("profile_differs", text, hint)
        return
    yield from data_annotations.check_existing_pvcs(
        where.profile,
        facts.list_reusable_pvcs(where),
        wanted,
        facts.is_image_specified or facts.is_first_start_unfinished,
    )


def _check_pending_recreate(where: ClusterSpec, facts: DeployFacts) -> t.Iterator[Refused]:
    if facts.is_recreate_pending:
        text = f"the set was deleted to be made again with larger claims: {where.name}-recreate has it"
        yield Refused("recreate_pending", text, "run the playbook expand again, which makes it as it was")


def _check_resource_quotas(where: ClusterSpec, wanted: Object, facts: DeployFacts) -> t.Iterator[Refused]:
    claim = wanted["spec"]["volumeClaimTemplates"][0]["spec"]
    size = claim["resources"]["requests"]["storage"]
    missing = sum(name not in facts.pvcs for name in where.pvcs)
    need = {"pods": parse_quantity(where.replicas)}
    need |= compute_pvc_quota_demand(claim["storageClassName"], size, missing)

    pod = wanted["spec"]["template"]["spec"]
    resources = pod["containers"][0]["resources"]
    for kind in ("requests", "limits"):
        for name, value in resources.get(kind, {}).items():
            of_all = parse_quantity(value) * where.replicas
            need[f"{kind}.{name}"] = of_all
            if kind == "requests":
                need[name] = of_all

    for short, _more in find_exceeded_quotas(facts.quotas, need, pod):
        text = f"{short}, {where.replicas} members need more"
        yield Refused("quota_exceeded", text, "raise the quota, or ask for less")


def choose_spread_constraints(
    where: ClusterSpec, wanted: Object, storage: Options | None, facts: DeployFacts
) -> list[Object]:
    """The rules that keep members apart: a node that comes or goes changes no template."""
    there = (
        [facts.statefulset["spec"]["template"]] if facts.statefulset else list(facts.orphaned_pods.values())
    )
    if there and not facts.is_first_start_unfinished:
        return spread.extract_existing_constraints(there[0]["spec"], where.labels)

    kind = facts.storage_class or {"volumeBindingMode": storage and storage["binding_mode"]}
    follows = kind.get("volumeBindingMode") == "WaitForFirstConsumer" and not kind.get("allowedTopologies")
    notes = (facts.namespace or {}).get("metadata", {}).get("annotations") or {}
    pinned = any(value and key.endswith("/node-selector") for key, value in notes.items())
    new = facts.is_first_start_unfinished or not facts.list_reusable_pvcs(where)
    return spread.build_initial_constraints(
        wanted, facts.nodes or (), is_placement_unrestricted=follows and new and not pinned
    )


def check_requests_fit_a_node(
    requests: t.Mapping[str, t.Any], every: t.Iterable[Object]
) -> t.Iterator[Refused]:
    """A member that fits on no node, however empty, would wait for ever."""
    nodes = [node for node in every if not node["spec"].get("unschedulable")]
    if not nodes:
        return
    for resource, value in requests.items():
        most = max((node["status"]["allocatable"].get(resource, "0") for node in nodes), key=parse_quantity)
        if parse_quantity(most) < parse_quantity(value):
            text = (
                f"a member requests {resource} {value}; the largest of {len(nodes)} nodes has {most}"
                " allocatable"
            )
            yield Refused("node_too_small", text, "ask for less, or add a larger node")


def iter_changed_paths(path: str, old: object, new: object) -> t.Iterator[str]:
    """The places where two trees differ, as short paths."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key in sorted(old.keys() | new.keys()):
            place = f"{path}.{key}" if path else key
            yield from iter_changed_paths(place, old.get(key), new.get(key))
        return

    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, (before, after) in enumerate(zip(old, new)):
            yield from iter_changed_paths(f"{path}[{index}]", before, after)
        return

    if old != new:
        yield path


MAX_FIELDS_SHOWN = 6  # fields of one object


def is_externally_created(live: Object | None) -> bool:
    """Is there a set that we have neither applied nor, as a restore does, made? An update patches others'
    sets too, but only a maker has set the selector.
    """
    if live is None:
        return False
    for entry in live.get("metadata", {}).get("managedFields", []):
        if entry.get("manager") != rest.FIELD_MANAGER:
            continue
        made = "f:selector" in entry.get("fieldsV1", {}).get("f:spec", {})
        if made or entry.get("operation") == "Apply":
            return False
    return True


def is_adopted(where: ClusterSpec, facts: DeployFacts) -> bool:
    """Check whether the StatefulSet keeps its pod template and its configuration in this deployment."""
    return is_externally_created(facts.statefulset) or existing_objects.must_keep_pod_template(where.profile)


def build_objects_for_adoption(objects: t.Sequence[Object], live: Object) -> list[Object]:
    """What is applied to take it over: its members' template and update strategy as they are, and its
    configuration left alone.
    """
    found = []
    for obj in objects:
        if obj["kind"] == "StatefulSet":
            kept = {
                part: live["spec"][part] for part in ("template", "updateStrategy") if part in live["spec"]
            }
            obj = {**obj, "spec": {**obj["spec"], **kept}}
        if obj["kind"] not in ("ConfigMap", "Secret"):
            found.append(obj)
    return found


def build_adoption_required_error(live: Object, steps: t.Sequence[ObjectChange], wanted: Object) -> Refused:
    """Why it is not taken over unasked; tells what that would add and change, and what of the template would
    stay as it is.

    :param wanted: the pod template that a deployment from nothing would make.
    """
    entries = live["metadata"].get("managedFields", [])
    makers = sorted({entry["manager"] for entry in entries if not entry.get("subresource")})

    told = []
    for step in steps:
        if step.action != "unchanged":
            obj = step.desired
            told.append(
                f"{step.action} {obj['kind']} {obj['metadata']['name']}{_format_changed_fields(step)}"
            )

    text = (
        f"StatefulSet {live['metadata']['name']} was made by {', '.join(makers) or 'somebody'}; to take it"
        f" over would {'; '.join(told) or 'change nothing'}"
    )
    stays = list(iter_changed_paths("", live["spec"]["template"], wanted))
    if stays:
        text += f"; its pod template stays as it is, which differs in {_format_field_list(stays)}"
    return Refused("set_foreign", text)


def _format_changed_fields(step: ObjectChange) -> str:
    if step.current is None:
        return ""
    changed = iter_changed_paths(
        "", strip_server_fields(step.current), strip_server_fields(step.dry_run_result)
    )
    return f" ({_format_field_list(list(changed))})"


def _format_field_list(fields: list[str]) -> str:
    more = len(fields) - MAX_FIELDS_SHOWN
    return ", ".join(fields[:MAX_FIELDS_SHOWN]) + (f" and {more} more" if more > 0 else "")
