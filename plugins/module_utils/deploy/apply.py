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
from . import (
    active_config,
    admin_credentials,
    admin_secret,
    admission_checks,
    bootstrap,
    config_plan,
    existing_objects,
    leftover_volumes,
    member_startup,
    network,
    plan,
    render,
    unused_volumes,
)
from . import config as deploy_config
from .plan import DeployFacts, ObjectChange
from .preserved_settings import ActiveConfigs
from .settings import ClusterSpec


def read_facts(kube: Kube, where: ClusterSpec, params: Options) -> DeployFacts:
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
    rights = _list_required_permissions(where, members) if members else ()

    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:

        def ask(needed: object, read: t.Callable[..., t.Any], *what: t.Any) -> Future[t.Any] | None:
            return pool.submit(read, *what) if needed else None

        space = where.namespace
        namespace = ask(inside, kube.get, "Namespace", space)
        stateful_set = ask(inside, kube.get, "StatefulSet", where.name, space)
        config_map = ask(inside, kube.get, "ConfigMap", where.config_map_name, space)
        recreate = ask(members, kube.get, "ConfigMap", names.recreate_config_map_name(where.name), space)
        restore = ask(members, kube.get, "ConfigMap", names.restore_config_map_name(where.name), space)
        admin = ask(
            members, lambda: admin_secret.read_or_generate_secret(kube, where, members["admin_secret"])
        )
        storage_class = ask(class_name, kube.get, "StorageClass", class_name)
        drivers = ask(storage, kube.list_objects, "CSIDriver")
        claim_list = ask(inside, kube.list_objects, "PersistentVolumeClaim", space)
        quotas = ask(members, kube.list_objects, "ResourceQuota", space)
        nodes = ask(members, try_list_nodes, kube)
        servers = ask(members, _find_api_server_cidrs, kube, members)
        policies = ask(members and members["network_policy"], _list_network_policies, kube, space)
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

        live = _get_future_result(stateful_set)
        orphans, revisions = (
            _find_orphaned_pods_and_revisions(kube, where) if members and live is None else ({}, ())
        )
        claims = {claim["metadata"]["name"]: claim for claim in _get_future_items(claim_list)}
        left = (
            _find_leftover_volumes(kube, where, claims)
            if members and not orphans and _is_missing_or_scaled_to_zero(live)
            else {}
        )
        there = {
            claim["metadata"]["name"]: claim
            for claim in leftover_volumes.list_reusable_pvcs(where, claims, left)
        }
        anew = plan.is_first_start_unfinished(where, live, claims)
        first = members and (live is None or anew)
        never_ran = anew and _has_server_never_run(kube, where, live, claims)
        live_class = _get_future_result(storage_class)
        driver_names = frozenset(driver["metadata"]["name"] for driver in _get_future_items(drivers))
        lacks_storage = class_name and (
            live_class is None or (storage and not driver_names >= {EBS_PROVISIONERS[0]})
        )
        facts = DeployFacts(
            namespace=_get_future_result(namespace),
            statefulset=live,
            is_first_start_unfinished=anew,
            server_never_ran=never_ran,
            storage_classes=_list_storage_classes(kube) if lacks_storage else None,
            is_scaled_in=bool(members)
            and not anew
            and member_startup.is_scaled_in_with_volumes_intact(where, live, claims | there),
            orphaned_pods=orphans,
            leftover_volumes=left,
            controller_revisions=revisions,
            cluster_domain=read_cluster_domain(kube, _get_future_result(nodes) or ()) if first else "",
            storage_class=live_class,
            config_map=_get_future_result(config_map),
            is_recreate_pending=_get_future_result(recreate) is not None,
            restoring_backup_id=names.get_unfinished_restore_backup(_get_future_result(restore)),
            csi_drivers=driver_names,
            pvcs=claims,
            quotas=tuple(_get_future_items(quotas)),
            nodes=_get_future_result(nodes),
            api_server_cidrs=_get_future_result(servers) or (),
            admin_secret=_get_future_result(admin),
            active_configs=_read_active_configs(kube, where, live, orphans),
            network_policies=_get_future_result(policies) or (),
            missing_permissions=tuple(
                _format_permission(right, space) for right, answer in asked.items() if not answer.result()
            ),
        )
    return replace(facts, needs_bootstrap=plan.needs_bootstrap(where, facts, bool(members)))


def build_desired_objects(where: ClusterSpec, params: Options, facts: DeployFacts) -> list[Object]:
    """The objects of the parts that were asked for, in the order in which they are written.

    :raises BadInput: an option cannot work. :raises Refused: the members' configuration does not exist yet.
    """
    storage = params["storage"]
    config = params["config"]
    members = params["statefulset"]
    objects: list[Object] = []

    if storage:
        provisioner = plan.choose_provisioner(storage["provisioner"], facts)
        objects.append(render.build_storage_class(storage, provisioner))
    if (config or members) and params["create_namespace"] and facts.namespace is None:
        objects.append(render.build_namespace(where))
    if config:
        objects += config_plan.plan_config_maps(where, params, facts)
    if not members:
        return objects

    objects += network.build_services(where)
    if members["disruption_budget"]:
        objects.append(render.build_pdb(where))
    if members["network_policy"]:
        shut_in = network.is_egress_restricted(facts.network_policies, where)
        clients, http = members["clients"], members["http_clients"]
        engine = config_plan.list_required_engine_ports(where, params, facts)
        objects.append(
            network.build_network_policy(where, clients, http, facts.api_server_cidrs, shut_in, engine)
        )
    _name, data = config_plan.resolve_mounted_config(where, params, facts)
    objects += admin_credentials.build_required_secrets(where, facts.admin_secret, data)
    objects.append(_build_desired_statefulset(where, params, facts))
    return objects


def _build_desired_statefulset(
    where: ClusterSpec, params: Options, facts: DeployFacts, generation: int = deploy_config.LATEST_GENERATION
) -> Object:
    name, data = config_plan.resolve_mounted_config(where, params, facts)
    admin = admin_credentials.get_secret_name_for_template(where, facts.admin_secret, data)
    made = render.build_statefulset(where, params["statefulset"], name, data, generation, admin)
    rules = plan.choose_spread_constraints(where, made, params["storage"], facts)
    made["spec"]["template"]["spec"][spread.SPREAD_CONSTRAINTS_KEY] = spread.apply_spread_option(
        rules, params["statefulset"]["spread"]
    )

    live = facts.statefulset
    # The partition of an update that is under way is not a deployment's to move.
    if live is not None and not facts.is_first_start_unfinished:
        made["spec"]["updateStrategy"] = live["spec"]["updateStrategy"]
    if live is not None and facts.is_scaled_in:  # ``bring_back`` does it, whoever has scaled it
        made["spec"]["replicas"] = live["spec"]["replicas"]
    made = object_defaults.apply_to_statefulset(made, object_defaults.defaults_from_options(params), live)
    return bootstrap.build_bootstrapping_statefulset(made, live) if facts.needs_bootstrap else made


def list_default_credentials_warnings(where: ClusterSpec, params: Options, facts: DeployFacts) -> list[str]:
    """Members that an older release of this collection gave no login of their own keep everybody's until a
    change is asked for; this says so.
    """
    if (
        not params["statefulset"]
        or facts.admin_secret is None
        or admin_credentials.uses_env_credentials(
            where.profile, config_plan.resolve_mounted_config(where, params, facts)[1]
        )
    ):
        return []
    text = "the members have the administrator's login of the server's own template, which everybody knows"
    return [
        f"{text}: make a Secret and name it (admin_secret, pc_admin_secret), which updates them one by one"
    ]


def dry_run_objects(
    kube: Kube, where: ClusterSpec, objects: list[Object], facts: DeployFacts, force: bool
) -> list[ObjectChange]:
    """Ask the API server what each write would make, without writing: validation, admission and permission
    included.

    :raises Refused: each alone is let in, and all of them are not.
    """
    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
        asked = [pool.submit(_dry_run_object, kube, where, obj, facts, force) for obj in objects]
    steps = [a.result() for a in asked]
    raise_first(plan.check_object_count_quotas(steps, facts.quotas))
    return steps


def avoid_needless_template_change(
    kube: Kube,
    where: ClusterSpec,
    params: Options,
    facts: DeployFacts,
    steps: list[ObjectChange],
    force: bool,
) -> list[ObjectChange]:
    """The steps, with the set's template left as it is where an older generation of this collection made just
    that of the same wishes.

    What a newer collection adds to a template comes with the next change that is asked for: to bring a newer
    collection restarts nobody. Pods that a deleted set has left behind are taken over the same way.

    :raises Refused: those pods would be restarted.
    """

    def first() -> ObjectChange:
        return _dry_run_object(
            kube,
            where,
            _build_desired_statefulset(where, params, facts, deploy_config.FIRST_GENERATION),
            facts,
            force,
        )

    if facts.orphaned_pods and params["statefulset"]:
        return member_startup.adopt_orphaned_pods(where, facts, steps, first)
    changed = plan.find_template_change(steps)
    if changed is None or facts.is_first_start_unfinished:
        return steps
    older = first()
    if plan.find_template_change([older]):
        return steps
    return [older if step is changed else step for step in steps]


def apply_changes(kube: Kube, steps: list[ObjectChange], force: bool) -> None:
    """Write what differs; each write carries the version that the plan was made on."""
    for step in steps:
        if step.action == "unchanged":
            continue
        obj = step.desired
        if obj["kind"] == "Secret":
            kube.create(obj)
            continue
        if step.current is not None:
            version = step.current["metadata"]["resourceVersion"]
            obj = {**obj, "metadata": {**obj["metadata"], "resourceVersion": version}}
        kube.apply(obj, force=force)


def plan_pvc_guard_changes(
    kube: Kube, where: ClusterSpec, on: bool, facts: DeployFacts
) -> list[ObjectChange]:
    """The members' claims that are there, with the guard or without; each write is rehearsed, those that are
    right are ``unchanged``.
    """
    found = []
    for name in where.pvcs:
        claim = facts.pvcs.get(name)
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
        found.append(ObjectChange({"kind": kind, "metadata": named}, live, would_be))
    return found


def apply_pvc_guard_changes(kube: Kube, steps: list[ObjectChange]) -> None:
    """Write the guards that differ, each under the version that was read."""
    for step in steps:
        if step.action != "unchanged":
            meta = step.desired["metadata"]
            kube.merge_patch(step.desired["kind"], meta["namespace"], meta["name"], {"metadata": meta})


def list_uncreated_pvcs(where: ClusterSpec, facts: DeployFacts) -> list[str]:
    """Members' claims that Kubernetes is yet to make: nothing can be written on them."""
    return [name for name in where.pvcs if name not in facts.pvcs]


def _list_required_permissions(where: ClusterSpec, members: Options) -> tuple[Permission, ...]:
    return (
        *HEALTH_PERMISSIONS,
        *([PVC_GUARD_PERMISSION] if members["guard_claims"] else []),
        *(ADMIN_SECRET_PERMISSIONS if where.profile.admin_credential_env_vars else ()),
    )


def _dry_run_object(
    kube: Kube, where: ClusterSpec, obj: Object, facts: DeployFacts, force: bool
) -> ObjectChange:
    kind = obj["kind"]
    meta = obj["metadata"]
    space = meta.get("namespace", "")
    if space and facts.namespace is None:  # nothing to rehearse in: its namespace is only planned
        return admission_checks.dry_run_without_namespace(kube, obj)

    if kind == "Secret":
        return _dry_run_secret(kube, obj)
    live = kube.get(kind, meta["name"], space)
    if live and is_blocking_evictions(live):  # a budget, by an operation: not to be opened by the way
        return ObjectChange(obj, live, live)
    if live and facts.needs_bootstrap and bootstrap.differs_only_by_join_guard(where.profile, live, obj):
        return ObjectChange(obj, live, live)
    fitted = existing_objects.preserve_existing_fields(obj, live)
    return ObjectChange(fitted, live, kube.apply(fitted, dry_run=True, force=force))


def _dry_run_secret(kube: Kube, wanted: Object) -> ObjectChange:
    """A Secret is made once and never written over; none is read but by its name.

    :raises Refused: there is another under the copy's name.
    """
    meta = wanted["metadata"]
    live = kube.get("Secret", meta["name"], meta["namespace"])
    if live is None:
        return ObjectChange(wanted, None, kube.create(wanted, dry_run=True))
    if live.get("data") != wanted["data"]:
        text = f"Secret {meta['name']} exists, and does not hold what its name says"
        removal = f"kubectl delete secret {meta['name']} -n {meta['namespace']}"
        raise Refused("admin_copy_differs", text, f"delete that copy and run again: ``{removal}``")
    return ObjectChange(wanted, live, live)


def _has_server_never_run(
    kube: Kube, where: ClusterSpec, live: Object, claims: t.Mapping[str, Object]
) -> bool:
    """Check the PVCs that the StatefulSet uses now, and those that it would use with the desired profile."""
    used = {names.format_pvc_name(where.name, ordinal) for ordinal in get_desired_ordinals(live)} | set(
        where.pvcs
    )
    try:
        pods = kube.list_objects("Pod", where.namespace).items
    except Forbidden:
        return False
    return not plan.is_externally_created(live) and unused_volumes.has_server_never_run(
        [claims[name] for name in used & claims.keys()], pods
    )


def _list_storage_classes(kube: Kube) -> tuple[Object, ...] | None:
    try:
        return tuple(kube.list_objects("StorageClass").items)
    except Forbidden:
        return None


def _read_active_configs(
    kube: Kube, where: ClusterSpec, live: Object | None, orphans: t.Mapping[int, Object]
) -> ActiveConfigs:
    if live is not None:
        return active_config.read_active_configs(kube, where.profile, live)
    pods = orphans.values() if where.profile.engine_port else ()
    return ActiveConfigs(active_config.read_member_configs(kube, where.profile, where.namespace, pods))


def _find_orphaned_pods_and_revisions(
    kube: Kube, where: ClusterSpec
) -> tuple[dict[int, Object], tuple[Object, ...]]:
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


def _is_missing_or_scaled_to_zero(live: Object | None) -> bool:
    """Does no member run, or come by itself?"""
    return live is None or live["spec"].get("replicas") == 0


def _find_leftover_volumes(
    kube: Kube, where: ClusterSpec, claims: t.Mapping[str, Object]
) -> dict[str, leftover_volumes.LeftoverVolume]:
    """Those of members' claims that are gone; none for whoever may not list volumes."""
    if claims.keys() >= set(where.pvcs):
        return {}
    try:
        return leftover_volumes.find_leftover_volumes(
            where, claims, kube.list_objects("PersistentVolume").items
        )
    except Forbidden:
        return {}


def _list_network_policies(kube: Kube, namespace: str) -> tuple[Object, ...]:
    try:
        return tuple(kube.list_objects("NetworkPolicy", namespace).items)
    except Forbidden:
        return ()  # the members will say whether they find each other


def _find_api_server_cidrs(kube: Kube, members: Options) -> tuple[str, ...]:
    """Where the API server's pod proxy comes from: named by the operator, else the endpoints of the service
    kubernetes.
    """
    named = members["api_server_cidrs"]
    if named is not None or not members["network_policy"]:
        return tuple(named or ())

    return list_api_server_cidrs(kube)


def _format_permission(right: Permission, namespace: str) -> str:
    return (
        f"{right.verb} {right.resource}"
        f" {'at the cluster scope' if right.is_cluster_scoped else f'in namespace {namespace}'}"
    )


def _get_future_result(future: Future[t.Any] | None) -> t.Any:
    return None if future is None else future.result()


def _get_future_items(future: Future[t.Any] | None) -> list[Object]:
    return [] if future is None else future.result().items
