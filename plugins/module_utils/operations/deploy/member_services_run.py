# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan and apply the option ``member_services`` of a deployment."""

from __future__ import annotations

from ...base.errors import BadInput, Refused, raise_first
from ...engine.context import ModuleContext
from ...k8s.rbac import table
from ...k8s.tested_versions import parse_kubernetes_version
from ...render import member_dns, member_services, preserved_settings
from ...render.member_services import AddressPlan
from ...render.settings import ClusterSpec
from . import config_plan, plan
from .plan import DeployFacts


def plan_addresses(ctx: ModuleContext, cluster: ClusterSpec, facts: DeployFacts) -> AddressPlan:
    """Return how the members are addressed after this deployment, without changing anything.

    If the option is unset, an existing cluster keeps its addresses, and a new cluster gets member Services
    if that is possible.

    :raises BadInput: the server profile cannot have member Services.
    :raises Refused: the member Services are requested or in use, but cannot be written.
    """
    kube, options = ctx.kube, ctx.options.statefulset
    requested = options["member_services"] if options else None
    if requested and not member_services.is_supported(cluster.profile):
        problem = (
            "only the profile v0_4 has member Services (one Service per member), and this cluster uses the"
            f" profile {cluster.profile.name}."
        )
        raise BadInput("statefulset.member_services", requested, problem, "Unset ``pc_member_services``.")
    if not options or not member_services.is_supported(cluster.profile):
        return AddressPlan()
    existing = member_dns.read_own_services(kube, cluster.namespace, cluster.name)
    if requested is False:
        return AddressPlan(unused_services=tuple(existing))

    pod = (
        facts.statefulset["spec"]["template"]
        if facts.statefulset
        else next(iter(facts.orphaned_pods.values()), None)
    )
    handler = member_services.find_stop_delay_handler(cluster.profile, pod)
    headless = kube.get("Service", cluster.headless_service_name, cluster.namespace)
    is_in_use = member_services.has_no_selector(headless) if headless else bool(existing)
    if not (requested or is_in_use or _is_new(facts)):
        return AddressPlan(pre_stop=handler)

    addresses = member_dns.read_addresses(kube, cluster, member_services.list_service_ordinals(cluster))
    needs_records = headless is None or not addresses.are_stable
    refusals = _check_members_serve_no_clients(ctx, cluster, facts)
    if needs_records and facts.namespace is None:  # the other checks follow when the namespace exists
        ctx.require_permissions(table.FIX_ADDRESSES)
    elif needs_records:
        refusals += member_dns.check_can_publish(kube, cluster)
    if refusals and not (requested or is_in_use):
        return AddressPlan(warnings=(member_services.format_fallback_warning(refusals[0]),))
    raise_first(refusals)

    engine_ports = config_plan.list_required_engine_ports(cluster, ctx.options, facts)
    if handler is None:
        version = parse_kubernetes_version(str(kube.read_server_version().get("gitVersion", "")))
        handler = member_services.build_stop_delay_handler(version)
    return AddressPlan(
        services=tuple(member_services.build_services(cluster, engine_ports, existing).values()),
        pre_stop=handler,
        endpoints_action=("change" if headless else "create") if needs_records else "",
    )


def apply_addresses(ctx: ModuleContext, cluster: ClusterSpec, facts: DeployFacts) -> None:
    """Write the DNS records, or delete the member Services. The other Services must already be written."""
    if facts.addresses.endpoints_action:
        member_dns.publish_addresses(
            ctx.kube, cluster, (), ctx.progress.log, wait_for_caches=not _is_new(facts)
        )
    if facts.addresses.unused_services:
        member_dns.wait_for_dns_caches(ctx.progress.log)
    for service in facts.addresses.unused_services:
        ctx.kube.delete(service)


def list_actions(cluster: ClusterSpec, addresses: AddressPlan) -> list[dict[str, str]]:
    """Return the writes of ``apply_addresses`` as entries for the module's result."""
    writes = [("delete", "Service", service["metadata"]["name"]) for service in addresses.unused_services]
    if addresses.endpoints_action:
        writes.append((addresses.endpoints_action, "Endpoints", cluster.headless_service_name))
    return [{"action": action, "kind": kind, "name": name} for action, kind, name in writes]


def _is_new(facts: DeployFacts) -> bool:
    return facts.server_never_ran or (facts.statefulset is None and not facts.orphaned_pods)


def _check_members_serve_no_clients(
    ctx: ModuleContext, cluster: ClusterSpec, facts: DeployFacts
) -> list[Refused]:
    """Return an error if the members are also brokers, whose client ports the member Services lack."""
    if plan.must_keep_existing_pod_template(cluster, facts):
        config = facts.active_configs.configs[0]
    else:
        config = config_plan.build_desired_member_config(cluster, ctx.options, facts)
    roles = preserved_settings.parse_config(cluster.profile, config.files).get("roles")
    if not isinstance(roles, list) or "broker" not in roles:
        return []
    text = (
        "Cannot use member Services (one Service per member): the members also run as MQTT brokers, and"
        " these Services do not expose a broker's client ports. The members' configuration lists broker"
        " under roles."
    )
    return [
        Refused(
            "config_invalid",
            text,
            "Run the broker in its own pod instead of in the members' pods, or set"
            " ``pc_member_services=false``.",
        )
    ]
