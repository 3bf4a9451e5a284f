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
from . import existing, remains, storage_class
from .admin import Source
from .kept_settings import InUse
from .remains import Left
from .settings import Cluster

_NOT_OURS = ("managedFields", "resourceVersion", "generation", "uid", "creationTimestamp", "selfLink")
NO_CONFIGS = InUse()


@dataclass(frozen=True)
class Facts:
    """What was read before anything is decided; None is absent, except where it says otherwise."""

    namespace: Object | None
    stateful_set: Object | None
    storage_class: Object | None
    config_map: Object | None
    drivers: frozenset[str] = frozenset()
    claims: t.Mapping[str, Object] = field(default_factory=dict)
    left: t.Mapping[str, Left] = field(default_factory=dict)  # claim that is gone -> its volume
    quotas: tuple[Object, ...] = ()
    nodes: tuple[Object, ...] | None = None  # None: not allowed to know
    api_servers: tuple[str, ...] = ()
    denied: tuple[str, ...] = ()  # "verb resource" that this user may not
    recreating: bool = False  # a set that was deleted to be made again, and is not yet
    founding: bool = False  # the StatefulSet exists and has not finished its first start
    never_ran: bool = False  # in addition, it is known that no server has run on its volumes
    bootstrap: bool = False  # the members are to be started one by one, as raft confirms them
    storage_classes: tuple[Object, ...] | None = (
        None  # read if the class or its driver is missing; None: unknown
    )
    # ordinal -> pod that a deleted set has left
    orphans: t.Mapping[int, Object] = field(default_factory=dict)
    scaled_in: bool = False  # members are away whose volumes are all there
    revisions: tuple[Object, ...] = ()  # ControllerRevisions; read where there are orphans
    restoring: str = ""  # the backup of a restore that is under way
    domain: str = ""  # that the cluster's pods look names up in; empty: not known, or of no interest
    image_named: bool = True  # else it is the default
    policies: tuple[Object, ...] = ()  # NetworkPolicies of the namespace
    admin: Source | None = None  # the administrator's Secret, where the server has one
    in_use: InUse = NO_CONFIGS  # of the StatefulSet and its pods, or of the orphans

    def own_claims(self, where: Cluster) -> list[Object]:
        """The members' claims that are there."""
        return [self.claims[name] for name in where.claims if name in self.claims]

    def met(self, where: Cluster) -> list[Object]:
        """The members' claims, as far as there is anything for them."""
        return remains.met(where, self.claims, self.left)


@dataclass(frozen=True)
class Step:
    """One object: what is there, what is wanted, what would be there."""

    desired: Object
    live: Object | None
    would_be: Object

    @property
    def action(self) -> str:
        """``create``, ``change`` or ``unchanged``."""
        if self.live is None:
            return "create"
        return "unchanged" if normalized(self.live) == normalized(self.would_be) else "change"


def normalized(obj: Object | None) -> Object:
    """An object without what the API server keeps in it for itself."""
    if obj is None:
        return {}
    meta = {key: value for key, value in obj.get("metadata", {}).items() if key not in _NOT_OURS}
    others = {key: value for key, value in obj.items() if key not in ("status", "metadata")}
    return {**others, "metadata": meta}


def provisioner(given: str, facts: Facts) -> str:
    """The class's provisioner: the one asked for, the class's own, else the EBS driver that exists."""
    if given:
        return given
    if facts.storage_class is not None and facts.storage_class["provisioner"] in EBS_PROVISIONERS:
        return str(facts.storage_class["provisioner"])
    return EBS_PROVISIONERS[0]


def refusals(where: Cluster, facts: Facts, wanted: t.Sequence[Object], require_driver: bool) -> list[Refused]:
    """Every reason against it that can be seen before the API server is asked; none is a go."""
    found = [denied(d) for d in facts.denied]
    if any("namespace" in o["metadata"] for o in wanted):
        found += _namespace(facts)

    if facts.stateful_set:
        noted = check_unfinished_operations(facts.stateful_set.get("metadata", {}).get("annotations") or {})
        found += [Refused(each.code, each.message) for each in noted if each.code != "bootstrap_unfinished"]

    by_kind = {o["kind"]: o for o in wanted}
    if facts.stateful_set and not facts.never_ran:
        found += _profile(where, facts.stateful_set, facts.founding)
    if "StorageClass" in by_kind:
        drivers = facts.drivers if require_driver else None
        found += storage_class.refusals(
            by_kind["StorageClass"], facts.storage_class, drivers, facts.storage_classes
        )
    if "StatefulSet" in by_kind:
        found += _domain(where, facts)
        found += _set(where, by_kind["StatefulSet"], facts, "StorageClass" in by_kind)
    return found


def crowded(steps: t.Iterable[Step], quotas: t.Iterable[Object]) -> list[Refused]:
    """Quotas on numbers of objects that have room for each new one, and not for all."""
    made = Counter(rest.get_group_and_plural(step.desired["kind"]) for step in steps if step.live is None)
    need = {".".join(filter(None, (plural, group))): Fraction(n) for (group, plural), n in made.items()}
    return [
        Refused("quota_exceeded", f"{short}, a deployment makes more", "raise the quota")
        for short, _more in find_exceeded_quotas(quotas, need)
    ]


def template_change(steps: t.Iterable[Step]) -> Step | None:
    """The step that would give a set that exists another pod template, which restarts its members."""
    for step in steps:
        if (
            step.desired["kind"] == "StatefulSet"
            and step.live is not None
            and step.live["spec"]["template"] != step.would_be["spec"]["template"]
        ):
            return step
    return None


def template_refusal(step: Step) -> Refused:
    """Why a deployment that was not told to stage it does not change a template."""
    fields = ", ".join(
        sorted(changed_paths("", (step.live or {})["spec"]["template"], step.would_be["spec"]["template"]))
    )
    hint = (
        "a change of the template restarts members: set stage and move them with pc_partition_step, as the"
        " playbooks do"
    )
    return Refused("template_changed", f"the running StatefulSet has another pod template: {fields}", hint)


def founding(where: Cluster, live: Object | None, claims: t.Container[str]) -> bool:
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


def needs_bootstrap(where: Cluster, facts: Facts, deploys_members: bool) -> bool:
    """Check whether the members are to be started one by one: only a cluster that was never complete is."""
    live = facts.stateful_set
    if live is not None and get_bootstrap_replicas(live):
        return True
    was_complete = any(
        note and note.members for note in map(data_annotations.read_data_annotation, facts.met(where))
    )
    if not deploys_members or facts.orphans or was_complete:
        return False
    if live is None:
        return True
    return facts.founding and not foreign(live) and (where.replicas > 1 or facts.never_ran)


def leftover_warnings(where: Cluster, facts: Facts) -> list[str]:
    """Name the PVCs that a corrected first deployment no longer uses, because its first ordinal changes."""
    before = get_desired_ordinals(facts.stateful_set) if facts.stateful_set and facts.never_ran else ()
    unused = [format_pvc_name(where.name, ordinal) for ordinal in before if ordinal not in where.ordinals]
    return [
        f"PVC {name} is no longer used, because the members of profile {where.profile.name} start at ordinal"
        f" {where.ordinals[0]}. No server has run on it, so you can delete it."
        for name in unused
        if name in facts.claims
    ]


def denied(what: str) -> Refused:
    """A permission that is missing: ``what`` names verb and resource."""
    return Refused("forbidden", f"this user may not {what}", "grant it to the user of these credentials")


def _namespace(facts: Facts) -> t.Iterator[Refused]:
    if facts.namespace and facts.namespace.get("status", {}).get("phase") == "Terminating":
        name = facts.namespace["metadata"]["name"]
        yield Refused(
            "namespace_terminating",
            f"namespace {name} is being deleted",
            "wait until it is gone, or name another",
        )


def _profile(where: Cluster, live: Object, unfinished: bool) -> t.Iterator[Refused]:
    """Reject another profile than the StatefulSet's, because its volumes can hold that server's data."""
    for each in check_profile_matches(live, where.profile.name):
        if each.reason == "profile_differs" and unfinished:
            text = f"{each}; a member has run on its volumes, or that cannot be ruled out"
            yield Refused(
                each.reason, text, f"keep the profile and its image, or discard the volumes: {remains.ANEW}"
            )
        else:
            yield each


def _domain(where: Cluster, facts: Facts) -> t.Iterator[Refused]:
    """Members that do not find each other would each found a cluster of its own."""
    if facts.domain and facts.domain != where.domain.strip(".").lower():
        text = f"pods here look names up under {facts.domain}, and the members' would end in {where.domain}"
        hint = f"give ``cluster_domain: {facts.domain}`` (``pc_cluster_domain={facts.domain}``)"
        yield Refused("domain_differs", text, hint)


def _set(where: Cluster, wanted: Object, facts: Facts, makes_class: bool) -> t.Iterator[Refused]:
    live = facts.stateful_set
    spec = wanted["spec"]
    claim = spec["volumeClaimTemplates"][0]["spec"]
    if facts.restoring:  # members would start on empty volumes, or let clients in to some that are not proven
        text = f"a restore from backup {facts.restoring} is under way: {where.name}-restore has how far it is"
        yield Refused("restore_unfinished", text)
    all_claimed = len(facts.own_claims(where)) == where.replicas
    if facts.storage_class is None and not makes_class and not all_claimed:
        text = f"StorageClass {claim['storageClassName']} does not exist"
        yield Refused(
            "class_missing",
            text,
            f"{storage_class.alternatives(facts.storage_classes)}; or create it with the role storage",
        )

    if live is None and not facts.orphans:
        yield from remains.refusals(where, facts.claims, facts.left)
    if (live is None or facts.founding) and not facts.orphans:
        yield from _data(where, spec["template"], facts)
    if live is None:
        yield from _recreating(where, facts)
        yield from remains.differing(where, claim, facts.claims)
        if not facts.orphans:  # which it counts already
            yield from _quota(where, wanted, facts)
        resources = spec["template"]["spec"]["containers"][0]["resources"]
        yield from too_large(resources.get("requests", {}), facts.nodes or ())
        return

    replicas = get_bootstrap_replicas(live) or live["spec"].get("replicas")
    if replicas != where.replicas and not facts.scaled_in:
        yield from remains.scaled(where, replicas, facts.claims, facts.left)
    yield from existing.refusals(live, wanted, facts.own_claims(where))
    if not facts.never_ran:
        yield from existing.ordinal_refusals(live, wanted)


def _data(where: Cluster, template: Object, facts: Facts) -> t.Iterator[Refused]:
    """A server that may not follow the one that has written to the claims. A first deployment that never got
    on its feet has written nothing that counts.
    """
    wanted = DataAnnotation(
        find_server_container(template["spec"], where.profile.container_name)["image"], where.replicas
    )
    notes = filter(None, map(data_annotations.read_data_annotation, facts.met(where)))
    accepted = ("", where.profile.name, versions.detect_profile_from_image(wanted.image))
    other = next(
        (each.image for each in notes if versions.detect_profile_from_image(each.image) not in accepted), ""
    )
    if other and versions.is_official_image(wanted.image):
        text = (
            f"Cannot start {wanted.image} on the existing PVCs: another server, {other}, has written to them"
        )
        hint = f"name the image that they had, pc_image={other}; or discard them: {remains.ANEW}"
        yield Refused("profile_differs", text, hint)
        return
    yield from data_annotations.check_existing_pvcs(
        where.profile, facts.met(where), wanted, facts.image_named or facts.founding
    )


def _recreating(where: Cluster, facts: Facts) -> t.Iterator[Refused]:
    if facts.recreating:
        text = f"the set was deleted to be made again with larger claims: {where.name}-recreate has it"
        yield Refused("recreate_pending", text, "run the playbook expand again, which makes it as it was")


def _quota(where: Cluster, wanted: Object, facts: Facts) -> t.Iterator[Refused]:
    claim = wanted["spec"]["volumeClaimTemplates"][0]["spec"]
    size = claim["resources"]["requests"]["storage"]
    missing = sum(name not in facts.claims for name in where.claims)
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


def spread_of(where: Cluster, wanted: Object, storage: Options | None, facts: Facts) -> list[Object]:
    """The rules that keep members apart: a node that comes or goes changes no template."""
    there = [facts.stateful_set["spec"]["template"]] if facts.stateful_set else list(facts.orphans.values())
    if there and not facts.founding:
        return spread.extract_existing_constraints(there[0]["spec"], where.labels)

    kind = facts.storage_class or {"volumeBindingMode": storage and storage["binding_mode"]}
    follows = kind.get("volumeBindingMode") == "WaitForFirstConsumer" and not kind.get("allowedTopologies")
    notes = (facts.namespace or {}).get("metadata", {}).get("annotations") or {}
    pinned = any(value and key.endswith("/node-selector") for key, value in notes.items())
    new = facts.founding or not facts.met(where)
    return spread.build_initial_constraints(
        wanted, facts.nodes or (), is_placement_unrestricted=follows and new and not pinned
    )


def too_large(requests: t.Mapping[str, t.Any], every: t.Iterable[Object]) -> t.Iterator[Refused]:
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


def changed_paths(path: str, old: object, new: object) -> t.Iterator[str]:
    """The places where two trees differ, as short paths."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key in sorted(old.keys() | new.keys()):
            place = f"{path}.{key}" if path else key
            yield from changed_paths(place, old.get(key), new.get(key))
        return

    if isinstance(old, list) and isinstance(new, list) and len(old) == len(new):
        for index, (before, after) in enumerate(zip(old, new)):
            yield from changed_paths(f"{path}[{index}]", before, after)
        return

    if old != new:
        yield path


SHOWN = 6  # fields of one object


def foreign(live: Object | None) -> bool:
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


def is_adopted(where: Cluster, facts: Facts) -> bool:
    """Check whether the StatefulSet keeps its pod template and its configuration in this deployment."""
    return foreign(facts.stateful_set) or existing.keeps_own_template(where.profile)


def adopted_objects(objects: t.Sequence[Object], live: Object) -> list[Object]:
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


def refusal(live: Object, steps: t.Sequence[Step], wanted: Object) -> Refused:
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
            told.append(f"{step.action} {obj['kind']} {obj['metadata']['name']}{_fields(step)}")

    text = (
        f"StatefulSet {live['metadata']['name']} was made by {', '.join(makers) or 'somebody'}; to take it"
        f" over would {'; '.join(told) or 'change nothing'}"
    )
    stays = list(changed_paths("", live["spec"]["template"], wanted))
    if stays:
        text += f"; its pod template stays as it is, which differs in {_few(stays)}"
    return Refused("set_foreign", text)


def _fields(step: Step) -> str:
    if step.live is None:
        return ""
    changed = changed_paths("", normalized(step.live), normalized(step.would_be))
    return f" ({_few(list(changed))})"


def _few(fields: list[str]) -> str:
    more = len(fields) - SHOWN
    return ", ".join(fields[:SHOWN]) + (f" and {more} more" if more > 0 else "")
