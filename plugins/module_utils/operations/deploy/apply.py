# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the current state, build the desired objects, dry-run them and write them."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Iterable, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import Refused, raise_first
from ...base.options import ModuleOptions, StatefulSetOptions
from ...cluster import members as cluster_members
from ...cluster import names, object_defaults
from ...cluster.broker.broker_names import get_login_secret_name
from ...cluster.image_facts import ImageFacts
from ...cluster.layout import LAYOUT, LAYOUT_ANNOTATION, get_layout
from ...cluster.nodes.observe import try_list_nodes
from ...cluster.views import is_blocking_evictions
from ...cluster.volumes.broker_pvc import filter_broker_pvcs
from ...engine.new_pods import admission_checks
from ...k8s.api_server_peers import ApiServerSource, parse_configured_sources
from ...k8s.client import Kube
from ...k8s.http.connections import MAX_POOL_CONNECTIONS
from ...k8s.lookups import discover_api_server_sources, read_cluster_domain
from ...k8s.objects import get_desired_ordinals, replace_pod_template
from ...k8s.storage.volumes import try_list_volumes
from ...migrate import agent_update, layout_1
from ...migrate.storage_class import keep_existing_parameters
from ...records.journal import get_backup_id_of_unfinished_restore
from ...records.names import format_pvc_name, get_restore_journal_config_map_name
from ...render import (
    active_config,
    admin_credentials,
    admin_secret,
    field_ownership,
    leftover_volumes,
    member_duties,
    network,
    pod_template,
    preserved_settings,
    render,
)
from ...render.changes import ObjectChange, is_externally_created
from ...render.preserved_settings import ActiveConfigs
from ...render.settings import ClusterSpec, get_server_image
from ...render.storage_class import encrypt_by_default
from ...render.template_fields import copy_fields
from . import config_plan, convergence, existing_objects, plan, volume_safety
from .plan import DeployFacts
from .startup import bootstrap, member_startup, unused_volumes


def read_deploy_facts(kube: Kube, cluster: ClusterSpec, params: ModuleOptions) -> DeployFacts:
    """Read everything that the deployment plan depends on, with parallel requests."""
    # This request goes first, so that an unreachable API server is reported once and not by every request.
    kube.read_server_version()
    storage = params.storage
    sts_options = params.statefulset
    needs_namespace = sts_options or params.config
    class_name = ""
    if storage:
        class_name = storage["name"]
    elif sts_options:
        class_name = sts_options["storage_class"]

    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:

        def submit_if(needed: object, read: Callable[..., t.Any], *args: t.Any) -> Future[t.Any] | None:
            return pool.submit(read, *args) if needed else None

        namespace = cluster.namespace
        namespace_future = submit_if(needs_namespace, kube.get, "Namespace", namespace)
        sts_future = submit_if(needs_namespace, kube.get, "StatefulSet", cluster.name, namespace)
        config_map_future = submit_if(
            needs_namespace, kube.get, "ConfigMap", cluster.config_map_name, namespace
        )
        recreate_future = submit_if(
            sts_options,
            kube.get,
            "ConfigMap",
            names.get_recreation_state_config_map_name(cluster.name),
            namespace,
        )
        restore_future = submit_if(
            sts_options,
            kube.get,
            "ConfigMap",
            get_restore_journal_config_map_name(cluster.name),
            namespace,
        )
        admin_secret_future = submit_if(
            sts_options,
            lambda: admin_secret.read_or_generate_secret(kube, cluster, params.members["admin_secret"]),
        )
        storage_class_future = submit_if(class_name, kube.get, "StorageClass", class_name)
        drivers_future = submit_if(storage, kube.list_objects, "CSIDriver")
        pvcs_future = submit_if(needs_namespace, kube.list_objects, "PersistentVolumeClaim", namespace)
        quotas_future = submit_if(sts_options, kube.list_objects, "ResourceQuota", namespace)
        nodes_future = submit_if(sts_options, try_list_nodes, kube)
        policies_future = submit_if(
            sts_options and sts_options["network_policy"], _list_network_policies, kube, namespace
        )

        statefulset = _get_result_or_none(sts_future)
        orphans, revisions = (
            _find_orphaned_pods_and_revisions(kube, cluster)
            if sts_options and statefulset is None
            else ({}, ())
        )
        pvcs = {pvc["metadata"]["name"]: pvc for pvc in _get_listed_objects_or_empty(pvcs_future)}
        may_create_pvcs = sts_options and not orphans and _is_missing_or_scaled_to_zero(statefulset)
        volumes = try_list_volumes(kube) if may_create_pvcs and not pvcs.keys() >= set(cluster.pvcs) else []
        leftovers = leftover_volumes.find_leftover_volumes(cluster, pvcs, volumes)
        reusable_pvcs = {
            pvc["metadata"]["name"]: pvc
            for pvc in leftover_volumes.list_reusable_pvcs(cluster, pvcs, leftovers)
        }
        is_first_start_unfinished = plan.is_first_start_unfinished(cluster, statefulset, pvcs)
        is_first_deployment = sts_options and (statefulset is None or is_first_start_unfinished)
        never_ran = is_first_start_unfinished and _are_pvcs_untouched_by_server(
            kube, cluster, statefulset, pvcs
        )
        storage_class = _get_result_or_none(storage_class_future)
        secret = _get_result_or_none(admin_secret_future)
        driver_names = frozenset(
            driver["metadata"]["name"] for driver in _get_listed_objects_or_empty(drivers_future)
        )
        is_storage_missing = class_name and (
            storage_class is None or (storage and storage_class["provisioner"] not in driver_names)
        )
        facts = DeployFacts(
            namespace=_get_result_or_none(namespace_future),
            statefulset=statefulset,
            is_first_start_unfinished=is_first_start_unfinished,
            server_never_ran=never_ran,
            storage_classes=_list_storage_classes(kube) if is_storage_missing else None,
            is_scaled_in=bool(sts_options)
            and not is_first_start_unfinished
            and member_startup.is_scaled_in_with_volumes_intact(cluster, statefulset, pvcs | reusable_pvcs),
            orphaned_pods=orphans,
            leftover_volumes=leftovers,
            volumes=volumes,
            controller_revisions=revisions,
            cluster_domain=read_cluster_domain(kube, _get_result_or_none(nodes_future) or ())
            if is_first_deployment
            else "",
            storage_class=storage_class,
            config_map=_get_result_or_none(config_map_future),
            is_recreate_pending=_get_result_or_none(recreate_future) is not None,
            restoring_backup_id=get_backup_id_of_unfinished_restore(_get_result_or_none(restore_future)),
            csi_drivers=driver_names,
            pvcs=pvcs,
            quotas=tuple(_get_listed_objects_or_empty(quotas_future)),
            nodes=_get_result_or_none(nodes_future),
            api_server_cidrs=_find_api_server_sources(
                kube,
                cluster,
                sts_options,
                _get_result_or_none(nodes_future),
                _get_result_or_none(policies_future) or (),
            ),
            admin_secret=secret,
            active_configs=_read_active_configs(kube, cluster, statefulset, orphans),
            network_policies=_get_result_or_none(policies_future) or (),
        )
    return replace(facts, needs_bootstrap=plan.needs_bootstrap(cluster, facts, bool(sts_options)))


def build_desired_objects(cluster: ClusterSpec, params: ModuleOptions, facts: DeployFacts) -> list[Object]:
    """Return the Kubernetes objects that the module options ask for, in the order in which to write them.

    :raises BadInput: an option is invalid.
    :raises Refused: the members' ConfigMap does not exist yet.
    """
    storage = params.storage
    config = params.config
    sts_options = params.statefulset
    objects: list[Object] = []

    if storage:
        provisioner = plan.choose_provisioner(storage["provisioner"], facts)
        desired_class = encrypt_by_default(
            render.build_storage_class(storage, provisioner), facts.storage_class
        )
        objects.append(
            keep_existing_parameters(
                desired_class, facts.storage_class, storage, facts.statefulset is not None
            )
        )
    if (config or sts_options) and params.create_namespace and facts.namespace is None:
        objects.append(render.build_namespace(cluster))
    if config:
        objects += config_plan.build_desired_config_maps(cluster, params, facts)
    if not sts_options:
        return objects

    objects += facts.addresses.services
    objects += network.build_services(cluster, has_member_services=bool(facts.addresses.services))
    if sts_options["disruption_budget"]:
        objects.append(render.build_pdb(cluster))
    if sts_options["network_policy"]:
        egress_restricted = network.is_egress_restricted(facts.network_policies, cluster)
        clients, http_clients = sts_options["clients"], sts_options["http_clients"]
        engine_ports = config_plan.list_required_engine_ports(cluster, params, facts)
        objects.append(
            network.build_network_policy(
                cluster,
                clients,
                http_clients,
                facts.api_server_cidrs,
                egress_restricted,
                engine_ports,
                are_api_servers_configured=sts_options["api_server_cidrs"] is not None,
            )
        )
    _name, files = config_plan.resolve_mounted_config(cluster, params, facts)
    objects += admin_credentials.build_required_secrets(cluster, facts.admin_secret, files)
    statefulset = _build_desired_statefulset(cluster, params, facts)
    if (
        facts.has_no_data(cluster)
        and facts.admin_secret
        and admin_credentials.has_mqtt_password(statefulset["spec"]["template"])
    ):
        objects.append(admin_credentials.build_first_mqtt_secret(cluster, facts.admin_secret))
    return [*objects, statefulset]


def _build_desired_statefulset(cluster: ClusterSpec, params: ModuleOptions, facts: DeployFacts) -> Object:
    config_map_name, files = config_plan.resolve_mounted_config(cluster, params, facts)
    secret_name = admin_credentials.get_secret_name_for_template(cluster, facts.admin_secret, files)
    options = params.members
    if options["pre_stop"] is None:
        options = options | {"pre_stop": facts.addresses.pre_stop}
    metadata = object_defaults.read_object_defaults(params)
    duties, _warnings = choose_member_duties(cluster, params, facts)
    template_facts = render.TemplateFacts(secret_name, facts.get_member_pod_spec(), metadata, duties)
    # Where the members can be spread depends on the rest of their pod template.
    draft = render.build_statefulset(cluster, options, config_map_name, files, template_facts)
    template_facts = template_facts._replace(
        spread_constraints=plan.choose_spread_constraints(cluster, draft, params.storage, facts)
    )
    desired = render.build_statefulset(cluster, options, config_map_name, files, template_facts)

    current = facts.statefulset
    if current and agent_update.is_due(current) and not explain_kept_agent(cluster, params, facts):
        image_facts = ImageFacts.from_statefulset(cluster.profile, current).assume_passed(
            get_server_image(params)
        )
        member_duties.update_agent(image_facts, desired["spec"]["template"]["spec"])
    # A deployment must not change the partition of a rolling update that is in progress.
    if current is not None and not facts.is_first_start_unfinished:
        desired["spec"]["updateStrategy"] = current["spec"]["updateStrategy"]
    if current is not None and facts.is_scaled_in:  # restore_replica_count() scales it back up later
        desired["spec"]["replicas"] = current["spec"]["replicas"]
    if current is None and facts.class_choice.name:  # an existing template keeps its annotations
        desired["spec"]["volumeClaimTemplates"][0]["metadata"]["annotations"] = {
            names.RETAIN_ANNOTATION: "true"
        }
    if _has_current_layout(cluster, facts):  # otherwise the end of the conversion writes the number
        desired["metadata"]["annotations"][LAYOUT_ANNOTATION] = str(LAYOUT)
    desired = object_defaults.apply_metadata_to_pvc_templates(desired, metadata, current)
    desired = field_ownership.record_declared_fields(desired, current, options["spread"])
    if not facts.needs_bootstrap:
        return desired
    pvcs_with_data = volume_safety.list_pvcs_with_data(cluster, facts)
    return bootstrap.build_bootstrapping_statefulset(desired, current, pvcs_with_data)


def explain_kept_agent(cluster: ClusterSpec, params: ModuleOptions, facts: DeployFacts) -> str:
    """Return a clause that says why this run does not replace an outdated agent; empty if it does."""
    if params.adopt or plan.must_keep_existing_pod_template(cluster, facts):
        return "pc_adopt keeps the pod template"
    if not params.stage:
        return "the module option stage is not set"
    if facts.statefulset is None or facts.is_first_start or facts.needs_bootstrap or facts.is_scaled_in:
        return "not all members have started"
    return agent_update.explain_delay(facts.statefulset)


def _has_current_layout(cluster: ClusterSpec, facts: DeployFacts) -> bool:
    if facts.orphaned_pods:
        return all(layout_1.has_layout(cluster.profile, pod["spec"]) for pod in facts.orphaned_pods.values())
    return facts.is_first_start or get_layout(facts.statefulset) == LAYOUT


def choose_member_duties(
    cluster: ClusterSpec, params: ModuleOptions, facts: DeployFacts
) -> tuple[list[str], list[str]]:
    """Return the duties of the members' agent, and a warning for each that they cannot have."""
    config = config_plan.build_desired_member_config(cluster, params, facts)
    settings = preserved_settings.get_effective_settings(cluster.profile, config)
    can_restart = not (facts.orphaned_pods or facts.is_scaled_in)
    return member_duties.choose_duties(
        cluster.profile, params.members, settings, facts.get_member_pod_spec(), can_restart
    )


def dry_run_objects(
    kube: Kube, cluster: ClusterSpec, objects: list[Object], facts: DeployFacts, force: bool
) -> list[ObjectChange]:
    """Return the change that each write would make, using a server-side dry run.

    The dry run covers validation, admission and permissions.

    :raises Refused: a ResourceQuota allows each new object alone, but not all of them together.
    """
    with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
        futures = [pool.submit(_dry_run_object, kube, cluster, obj, facts, force) for obj in objects]
    changes = [future.result() for future in futures]
    raise_first(
        [*plan.check_ip_family(cluster, changes), *plan.check_object_count_quotas(changes, facts.quotas)]
    )
    return changes


def keep_pod_template_if_options_unchanged(
    kube: Kube,
    cluster: ClusterSpec,
    params: ModuleOptions,
    facts: DeployFacts,
    changes: list[ObjectChange],
    force: bool,
) -> tuple[list[ObjectChange], list[str]]:
    """Return the changes without an unrequested pod template change, and the template's leftover fields.

    Leftover and deferred fields alone restart no member. They change with the next change that the user
    requests.

    Orphaned pods, whose StatefulSet was deleted, keep their pod template in the same way.

    :raises Refused: adopting the orphaned pods would restart them.
    """
    if not params.statefulset or facts.is_first_start_unfinished:
        return changes, []
    sts_change = next(change for change in changes if change.desired["kind"] == "StatefulSet")
    if facts.orphaned_pods:
        running = next(iter(facts.orphaned_pods.values()))
        rendered = sts_change.desired["spec"]["template"]
        if deferred := pod_template.list_deferred_fields(cluster.profile, running, rendered):
            kept = replace_pod_template(sts_change.desired, copy_fields(rendered, running, deferred))
            settled_change = _dry_run_object(kube, cluster, kept, facts, force)
        else:
            settled_change = sts_change
        member_startup.check_orphaned_pods_match(cluster, facts, settled_change)
        leftovers: list[str] = []
    elif sts_change.current is None:
        return changes, []
    else:
        rendered = _build_desired_statefulset(cluster, params, facts)["spec"]["template"]
        settled_change, leftovers = convergence.keep_template_unless_change_is_requested(
            cluster.profile, sts_change, rendered
        )
    return [settled_change if change is sts_change else change for change in changes], leftovers


def plan_pvc_finalizer_changes(
    kube: Kube, cluster: ClusterSpec, enabled: bool, facts: DeployFacts
) -> list[ObjectChange]:
    """Plan to add or remove the finalizer that protects the members' and the broker's PVCs from deletion.

    Each patch is sent as a dry run. Return one change per PVC. A PVC that is already in the desired state
    gets the action ``unchanged``.
    """
    changes = []
    member_pvcs = [facts.pvcs[name] for name in cluster.pvcs if name in facts.pvcs]
    for pvc in (*member_pvcs, *filter_broker_pvcs(facts.pvcs.values(), cluster.name)):
        current = {"apiVersion": "v1", "kind": "PersistentVolumeClaim", **pvc}
        kind = current["kind"]
        meta = pvc["metadata"]
        patch_metadata = {"name": meta["name"], "namespace": meta["namespace"]}

        patch = names.build_guard_finalizer_patch(pvc, enabled)
        dry_run_result = current
        if patch is not None:
            patch_metadata |= patch["metadata"]
            dry_run_result = kube.merge_patch(kind, meta["namespace"], meta["name"], patch, dry_run=True)
        changes.append(ObjectChange({"kind": kind, "metadata": patch_metadata}, current, dry_run_result))
    return changes


def apply_pvc_finalizer_changes(kube: Kube, changes: list[ObjectChange]) -> None:
    """Add or remove the finalizers that protect the PVCs from deletion.

    Each patch includes the PVC's resourceVersion, so it fails if the PVC has changed since it was read.
    """
    for change in changes:
        if change.action != "unchanged":
            meta = change.desired["metadata"]
            kube.merge_patch(change.desired["kind"], meta["namespace"], meta["name"], {"metadata": meta})


def list_pvcs_not_yet_created(cluster: ClusterSpec, facts: DeployFacts) -> list[str]:
    """Return the names of the member PVCs that Kubernetes has not created yet."""
    return [name for name in cluster.pvcs if name not in facts.pvcs]


def _dry_run_object(
    kube: Kube, cluster: ClusterSpec, obj: Object, facts: DeployFacts, force: bool
) -> ObjectChange:
    kind = obj["kind"]
    meta = obj["metadata"]
    namespace = meta.get("namespace", "")
    if namespace and facts.namespace is None:  # the namespace does not exist yet
        return admission_checks.dry_run_before_namespace_exists(kube, obj)

    if kind == "Secret":
        return _dry_run_secret(kube, obj, cluster.name)
    current = kube.get(kind, meta["name"], namespace)
    # An operation uses this PodDisruptionBudget to block evictions. A deployment must not undo that.
    if current and is_blocking_evictions(current):
        return ObjectChange(obj, current, current)
    if (
        current
        and facts.needs_bootstrap
        and bootstrap.differs_only_by_split_brain_guard(cluster.profile, current, obj)
    ):
        return ObjectChange(obj, current, current)
    desired = existing_objects.preserve_existing_fields(obj, current)
    if kind == "StatefulSet" and current and not facts.is_first_start_unfinished:
        return convergence.dry_run_statefulset(kube, desired, current, force)
    return ObjectChange(desired, current, kube.apply(desired, dry_run=True, force=force))


def _dry_run_secret(kube: Kube, desired: Object, cluster_name: str) -> ObjectChange:
    """Dry-run the creation of a Secret. If the Secret exists, only compare its data; never overwrite it.

    :raises Refused: a Secret with this name exists and has different data.
    """
    meta = desired["metadata"]
    current = kube.get("Secret", meta["name"], meta["namespace"])
    if current is None:
        return ObjectChange(desired, None, kube.create(desired, dry_run=True))
    data = current.get("data") or {}
    is_intact = data.items() <= desired["data"].items() and data.keys() >= set(admin_credentials.SECRET_KEYS)
    if not is_intact and meta["name"] != get_login_secret_name(cluster_name):  # users may change that one
        text = (
            f"Secret {meta['name']} should be an exact copy of the administrator credentials, but it"
            " contains different data. Its data no longer matches the hash at the end of its name."
        )
        delete_command = f"kubectl delete secret {meta['name']} -n {meta['namespace']}"
        raise Refused(
            "admin_copy_differs",
            text,
            f"Delete that Secret with ``{delete_command}``, then run the playbook again to recreate it.",
        )
    return ObjectChange(desired, current, current)


def _are_pvcs_untouched_by_server(
    kube: Kube, cluster: ClusterSpec, statefulset: Object, pvcs: Mapping[str, Object]
) -> bool:
    """Return True only if it is certain that no RobustMQ server has run on the cluster's PVCs.

    This checks the PVCs that the StatefulSet uses now. It also checks the PVCs that the StatefulSet would use
    with the desired server profile, which can start at another ordinal.
    """
    pvc_names = {
        format_pvc_name(cluster.name, ordinal) for ordinal in get_desired_ordinals(statefulset)
    } | set(cluster.pvcs)
    pods = kube.list_objects("Pod", cluster.namespace).items
    return not is_externally_created(statefulset) and unused_volumes.are_pvcs_untouched_by_server(
        [pvcs[name] for name in pvc_names & pvcs.keys()], pods
    )


def _list_storage_classes(kube: Kube) -> tuple[Object, ...] | None:
    return tuple(kube.list_objects("StorageClass").items)


def _read_active_configs(
    kube: Kube, cluster: ClusterSpec, statefulset: Object | None, orphans: Mapping[int, Object]
) -> ActiveConfigs:
    if statefulset is not None:
        return active_config.read_active_configs(kube, cluster.profile, statefulset)
    pods = orphans.values() if cluster.profile.engine_port else ()
    return ActiveConfigs(active_config.read_member_configs(kube, cluster.profile, cluster.namespace, pods))


def _find_orphaned_pods_and_revisions(
    kube: Kube, cluster: ClusterSpec
) -> tuple[dict[int, Object], tuple[Object, ...]]:
    """Return the pods of a deleted StatefulSet by ordinal, and the namespace's ControllerRevisions."""
    orphans = cluster_members.find_orphaned_pods(
        kube.list_objects("Pod", cluster.namespace).items, cluster.name
    )
    return orphans, tuple(kube.list_objects("ControllerRevision", cluster.namespace).items) if orphans else ()


def _is_missing_or_scaled_to_zero(statefulset: Object | None) -> bool:
    return statefulset is None or statefulset["spec"].get("replicas") == 0


def _list_network_policies(kube: Kube, namespace: str) -> tuple[Object, ...]:
    return tuple(kube.list_objects("NetworkPolicy", namespace).items)


def _find_api_server_sources(
    kube: Kube,
    cluster: ClusterSpec,
    sts_options: StatefulSetOptions | None,
    nodes: Iterable[Object] | None,
    policies: Iterable[Object],
) -> tuple[ApiServerSource, ...]:
    """Return the CIDRs and peers from which the API server connects to pods when it proxies a request.

    They come from the ``api_server_cidrs`` option, or else they are discovered.
    """
    if not sts_options or not sts_options["network_policy"]:
        return ()
    if sts_options["api_server_cidrs"] is not None:
        return parse_configured_sources(sts_options["api_server_cidrs"])
    own_policy = next((policy for policy in policies if policy["metadata"]["name"] == cluster.name), None)
    return discover_api_server_sources(kube, nodes, own_policy)


def _get_result_or_none(future: Future[t.Any] | None) -> t.Any:
    return None if future is None else future.result()


def _get_listed_objects_or_empty(future: Future[t.Any] | None) -> list[Object]:
    return [] if future is None else future.result().items
