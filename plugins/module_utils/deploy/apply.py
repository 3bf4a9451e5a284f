# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what a deployment stands on, rehearses it, and carries it out."""

from __future__ import annotations

import typing as t
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace

from ..aliases import Object, Options
from ..cluster import members as cluster_members
from ..cluster import names, object_defaults
from ..cluster.views import is_blocking_evictions
from ..errors import Forbidden, Refused, raise_first
from ..k8s.client import Kube
from ..k8s.connections import MAX_POOL_CONNECTIONS
from ..k8s.lookups import list_api_server_cidrs, read_cluster_domain
from ..k8s.objects import get_desired_ordinals
from ..k8s.permissions import ADMIN_SECRET_PERMISSIONS, HEALTH_PERMISSIONS, PVC_GUARD_PERMISSION, Permission
from ..nodes import spread
from ..nodes.observe import try_list_nodes
from ..volumes.model import EBS_PROVISIONERS
from . import admin as deploy_admin
from . import (
    admin_secret,
    bootstrap,
    config_plan,
    existing,
    founding,
    fresh,
    in_use,
    manifests,
    network,
    plan,
    remains,
    unused_volumes,
)
from . import config as deploy_config
from .kept_settings import InUse
from .plan import Facts, Step
from .settings import Cluster


def gather(kube: Kube, where: Cluster, params: Options) -> Facts:
    """Everything that the plan stands on, read at once."""
    kube.read_server_version()  # first and alone: an API server that is not there is said once, not a dozen times
    storage = params["storage"]
    members = params["statefulset"]
    inside = members or params["config"]
    class_name = ""
    if storage:
        class_name = storage["name"]
    elif members:
        class_name = members["storage_class"]
    # The health proof after a deployment needs these, and no rehearsed write would show it.
    rights = _needed(where, members) if members else ()

    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:

        def ask(needed: object, read: t.Callable[..., t.Any], *what: t.Any) -> Future[t.Any] | None:
            return pool.submit(read, *what) if needed else None

        space = where.namespace
        namespace = ask(inside, kube.get, "Namespace", space)
        stateful_set = ask(inside, kube.get, "StatefulSet", where.name, space)
        config_map = ask(inside, kube.get, "ConfigMap", where.config_map, space)
        recreate = ask(members, kube.get, "ConfigMap", names.recreate_config_map_name(where.name), space)
        restore = ask(members, kube.get, "ConfigMap", names.restore_config_map_name(where.name), space)
        admin = ask(members, lambda: admin_secret.source(kube, where, members["admin_secret"]))
        storage_class = ask(class_name, kube.get, "StorageClass", class_name)
        drivers = ask(storage, kube.list_objects, "CSIDriver")
        claim_list = ask(inside, kube.list_objects, "PersistentVolumeClaim", space)
        quotas = ask(members, kube.list_objects, "ResourceQuota", space)
        nodes = ask(members, try_list_nodes, kube)
        servers = ask(members, _api_servers, kube, members)
        policies = ask(members and members["network_policy"], _policies, kube, space)
        asked = {
            right: pool.submit(
                kube.is_allowed,
                right.verb,
                right.group,
                right.resource,
                "" if right.is_cluster_scoped else space,
            )
            for right in rights
        }

        live = _result(stateful_set)
        orphans, revisions = _left(kube, where) if members and live is None else ({}, ())
        claims = {claim["metadata"]["name"]: claim for claim in _items(claim_list)}
        left = _volumes_left(kube, where, claims) if members and not orphans and _idle(live) else {}
        there = {claim["metadata"]["name"]: claim for claim in remains.met(where, claims, left)}
        anew = plan.founding(where, live, claims)
        first = members and (live is None or anew)
        never_ran = anew and _has_never_run(kube, where, live, claims)
        live_class = _result(storage_class)
        driver_names = frozenset(driver["metadata"]["name"] for driver in _items(drivers))
        lacks_storage = class_name and (
            live_class is None or (storage and not driver_names >= {EBS_PROVISIONERS[0]})
        )
        facts = Facts(
            namespace=_result(namespace),
            stateful_set=live,
            founding=anew,
            never_ran=never_ran,
            storage_classes=_storage_classes(kube) if lacks_storage else None,
            scaled_in=bool(members) and not anew and founding.scaled_in(where, live, claims | there),
            orphans=orphans,
            left=left,
            revisions=revisions,
            domain=read_cluster_domain(kube, _result(nodes) or ()) if first else "",
            storage_class=live_class,
            config_map=_result(config_map),
            recreating=_result(recreate) is not None,
            restoring=names.get_unfinished_restore_backup(_result(restore)),
            drivers=driver_names,
            claims=claims,
            quotas=tuple(_items(quotas)),
            nodes=_result(nodes),
            api_servers=_result(servers) or (),
            admin=_result(admin),
            in_use=_read_in_use(kube, where, live, orphans),
            policies=_result(policies) or (),
            denied=tuple(_named(right, space) for right, answer in asked.items() if not answer.result()),
        )
    return replace(facts, bootstrap=plan.needs_bootstrap(where, facts, bool(members)))


def wanted(where: Cluster, params: Options, facts: Facts) -> list[Object]:
    """The objects of the parts that were asked for, in the order in which they are written.

    :raises BadInput: an option cannot work. :raises Refused: the members' configuration does not exist yet.
    """
    storage = params["storage"]
    config = params["config"]
    members = params["statefulset"]
    objects: list[Object] = []

    if storage:
        provisioner = plan.provisioner(storage["provisioner"], facts)
        objects.append(manifests.storage_class(storage, provisioner))
    if (config or members) and params["create_namespace"] and facts.namespace is None:
        objects.append(manifests.namespace(where))
    if config:
        objects += config_plan.config_maps(where, params, facts)
    if not members:
        return objects

    objects += network.services(where)
    if members["disruption_budget"]:
        objects.append(manifests.disruption_budget(where))
    if members["network_policy"]:
        shut_in = network.shut_in(facts.policies, where)
        clients, http = members["clients"], members["http_clients"]
        engine = config_plan.engine_ports(where, params, facts)
        objects.append(network.policy(where, clients, http, facts.api_servers, shut_in, engine))
    _name, data = config_plan.mounted_config(where, params, facts)
    objects += deploy_admin.objects(where, facts.admin, data)
    objects.append(_stateful_set(where, params, facts))
    return objects


def _stateful_set(
    where: Cluster, params: Options, facts: Facts, generation: int = deploy_config.NEWEST
) -> Object:
    name, data = config_plan.mounted_config(where, params, facts)
    admin = deploy_admin.mounted(where, facts.admin, data)
    made = manifests.stateful_set(where, params["statefulset"], name, data, generation, admin)
    rules = plan.spread_of(where, made, params["storage"], facts)
    made["spec"]["template"]["spec"][spread.SPREAD_CONSTRAINTS_KEY] = spread.apply_spread_option(
        rules, params["statefulset"]["spread"]
    )

    live = facts.stateful_set
    # The partition of an update that is under way is not a deployment's to move.
    if live is not None and not facts.founding:
        made["spec"]["updateStrategy"] = live["spec"]["updateStrategy"]
    if live is not None and facts.scaled_in:  # ``bring_back`` does it, whoever has scaled it
        made["spec"]["replicas"] = live["spec"]["replicas"]
    made = object_defaults.apply_to_statefulset(made, object_defaults.defaults_from_options(params), live)
    return bootstrap.starting(made, live) if facts.bootstrap else made


def open_to_all(where: Cluster, params: Options, facts: Facts) -> list[str]:
    """Members that an older release of this collection gave no login of their own keep everybody's until a
    change is asked for; this says so.
    """
    if (
        not params["statefulset"]
        or facts.admin is None
        or deploy_admin.asked(where.profile, config_plan.mounted_config(where, params, facts)[1])
    ):
        return []
    text = "the members have the administrator's login of the server's own template, which everybody knows"
    return [
        f"{text}: make a Secret and name it (admin_secret, pc_admin_secret), which updates them one by one"
    ]


def rehearse(kube: Kube, where: Cluster, objects: list[Object], facts: Facts, force: bool) -> list[Step]:
    """Ask the API server what each write would make, without writing: validation, admission and permission
    included.

    :raises Refused: each alone is let in, and all of them are not.
    """
    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
        asked = [pool.submit(_rehearse_one, kube, where, obj, facts, force) for obj in objects]
    steps = [a.result() for a in asked]
    raise_first(plan.crowded(steps, facts.quotas))
    return steps


def settled(
    kube: Kube, where: Cluster, params: Options, facts: Facts, steps: list[Step], force: bool
) -> list[Step]:
    """The steps, with the set's template left as it is where an older generation of this collection made just
    that of the same wishes.

    What a newer collection adds to a template comes with the next change that is asked for: to bring a newer
    collection restarts nobody. Pods that a deleted set has left behind are taken over the same way.

    :raises Refused: those pods would be restarted.
    """

    def first() -> Step:
        return _rehearse_one(
            kube, where, _stateful_set(where, params, facts, deploy_config.FIRST), facts, force
        )

    if facts.orphans and params["statefulset"]:
        return founding.taken_over(where, facts, steps, first)
    changed = plan.template_change(steps)
    if changed is None or facts.founding:
        return steps
    older = first()
    if plan.template_change([older]):
        return steps
    return [older if step is changed else step for step in steps]


def perform(kube: Kube, steps: list[Step], force: bool) -> None:
    """Write what differs; each write carries the version that the plan was made on."""
    for step in steps:
        if step.action == "unchanged":
            continue
        obj = step.desired
        if obj["kind"] == "Secret":
            kube.create(obj)
            continue
        if step.live is not None:
            version = step.live["metadata"]["resourceVersion"]
            obj = {**obj, "metadata": {**obj["metadata"], "resourceVersion": version}}
        kube.apply(obj, force=force)


def guards(kube: Kube, where: Cluster, on: bool, facts: Facts) -> list[Step]:
    """The members' claims that are there, with the guard or without; each write is rehearsed, those that are
    right are ``unchanged``.
    """
    found = []
    for name in where.claims:
        claim = facts.claims.get(name)
        if claim is None:
            continue
        live = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", **claim}
        kind = live["kind"]
        meta = claim["metadata"]
        named = {"name": meta["name"], "namespace": meta["namespace"]}

        patch = names.build_guard_finalizer_patch(claim, on)
        would_be = live
        if patch is not None:
            named |= patch["metadata"]
            would_be = kube.merge_patch(kind, meta["namespace"], meta["name"], patch, dry_run=True)
        found.append(Step({"kind": kind, "metadata": named}, live, would_be))
    return found


def guard(kube: Kube, steps: list[Step]) -> None:
    """Write the guards that differ, each under the version that was read."""
    for step in steps:
        if step.action != "unchanged":
            meta = step.desired["metadata"]
            kube.merge_patch(step.desired["kind"], meta["namespace"], meta["name"], {"metadata": meta})


def claims_to_come(where: Cluster, facts: Facts) -> list[str]:
    """Members' claims that Kubernetes is yet to make: nothing can be written on them."""
    return [name for name in where.claims if name not in facts.claims]


def _needed(where: Cluster, members: Options) -> tuple[Permission, ...]:
    return (
        *HEALTH_PERMISSIONS,
        *([PVC_GUARD_PERMISSION] if members["guard_claims"] else []),
        *(ADMIN_SECRET_PERMISSIONS if where.profile.admin_credential_env_vars else ()),
    )


def _rehearse_one(kube: Kube, where: Cluster, obj: Object, facts: Facts, force: bool) -> Step:
    kind = obj["kind"]
    meta = obj["metadata"]
    space = meta.get("namespace", "")
    if space and facts.namespace is None:  # nothing to rehearse in: its namespace is only planned
        return fresh.outside(kube, obj)

    if kind == "Secret":
        return _rehearse_secret(kube, obj)
    live = kube.get(kind, meta["name"], space)
    if live and is_blocking_evictions(live):  # a budget, by an operation: not to be opened by the way
        return Step(obj, live, live)
    if live and facts.bootstrap and bootstrap.is_unlocked(where.profile, live, obj):
        return Step(obj, live, live)
    fitted = existing.fitted(obj, live)
    return Step(fitted, live, kube.apply(fitted, dry_run=True, force=force))


def _rehearse_secret(kube: Kube, wanted: Object) -> Step:
    """A Secret is made once and never written over; none is read but by its name.

    :raises Refused: there is another under the copy's name.
    """
    meta = wanted["metadata"]
    live = kube.get("Secret", meta["name"], meta["namespace"])
    if live is None:
        return Step(wanted, None, kube.create(wanted, dry_run=True))
    if live.get("data") != wanted["data"]:
        text = f"Secret {meta['name']} exists, and does not hold what its name says"
        removal = f"kubectl delete secret {meta['name']} -n {meta['namespace']}"
        raise Refused("admin_copy_differs", text, f"delete that copy and run again: ``{removal}``")
    return Step(wanted, live, live)


def _has_never_run(kube: Kube, where: Cluster, live: Object, claims: t.Mapping[str, Object]) -> bool:
    """Check the PVCs that the StatefulSet uses now, and those that it would use with the desired profile."""
    used = {names.format_pvc_name(where.name, ordinal) for ordinal in get_desired_ordinals(live)} | set(
        where.claims
    )
    try:
        pods = kube.list_objects("Pod", where.namespace).items
    except Forbidden:
        return False
    return not plan.foreign(live) and unused_volumes.has_never_run(
        [claims[name] for name in used & claims.keys()], pods
    )


def _storage_classes(kube: Kube) -> tuple[Object, ...] | None:
    try:
        return tuple(kube.list_objects("StorageClass").items)
    except Forbidden:
        return None


def _read_in_use(kube: Kube, where: Cluster, live: Object | None, orphans: t.Mapping[int, Object]) -> InUse:
    if live is not None:
        return in_use.read_in_use(kube, where.profile, live)
    pods = orphans.values() if where.profile.engine_port else ()
    return InUse(in_use.read_configs(kube, where.profile, where.namespace, pods))


def _left(kube: Kube, where: Cluster) -> tuple[dict[int, Object], tuple[Object, ...]]:
    """The pods that a deleted set has left behind, and the revisions that may be theirs."""
    try:
        orphans = cluster_members.find_orphaned_pods(
            kube.list_objects("Pod", where.namespace).items, where.name
        )
        return orphans, tuple(
            kube.list_objects("ControllerRevision", where.namespace).items
        ) if orphans else ()
    except Forbidden:
        return {}, ()  # the right to list pods is asked for anyway, and its absence refused


def _idle(live: Object | None) -> bool:
    """Does no member run, or come by itself?"""
    return live is None or live["spec"].get("replicas") == 0


def _volumes_left(kube: Kube, where: Cluster, claims: t.Mapping[str, Object]) -> dict[str, remains.Left]:
    """Those of members' claims that are gone; none for whoever may not list volumes."""
    if claims.keys() >= set(where.claims):
        return {}
    try:
        return remains.left(where, claims, kube.list_objects("PersistentVolume").items)
    except Forbidden:
        return {}


def _policies(kube: Kube, namespace: str) -> tuple[Object, ...]:
    try:
        return tuple(kube.list_objects("NetworkPolicy", namespace).items)
    except Forbidden:
        return ()  # the members will say whether they find each other


def _api_servers(kube: Kube, members: Options) -> tuple[str, ...]:
    """Where the API server's pod proxy comes from: named by the operator, else the endpoints of the service
    kubernetes.
    """
    named = members["api_server_cidrs"]
    if named is not None or not members["network_policy"]:
        return tuple(named or ())

    return list_api_server_cidrs(kube)


def _named(right: Permission, namespace: str) -> str:
    return (
        f"{right.verb} {right.resource}"
        f" {'at the cluster scope' if right.is_cluster_scoped else f'in namespace {namespace}'}"
    )


def _result(future: Future[t.Any] | None) -> t.Any:
    return None if future is None else future.result()


def _items(future: Future[t.Any] | None) -> list[Object]:
    return [] if future is None else future.result().items
