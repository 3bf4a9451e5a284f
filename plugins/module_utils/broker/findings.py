# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The warnings about brokers and the MQTT password that ``status`` and the operations report."""

from __future__ import annotations

from collections.abc import Sequence

from ..base.aliases import Object
from ..base.errors import PcError, Refused
from ..cluster.broker import broker_names
from ..cluster.broker.managed_broker import Broker, find_managed_broker
from ..cluster.history import check_unfinished_rollout, has_unfinished_rollout
from ..cluster.model import Reason
from ..cluster.names import COLD_REPLICAS_ANNOTATION
from ..engine.context import ModuleContext
from ..engine.messages import message_placement
from ..k8s.objects import get_annotations
from ..render.broker.config import list_missing_defaults
from ..render.probes import has_raft_probes
from ..server import access_rules, engine_role
from ..server.command import list_duties
from ..server.duties import ENGINE_ROLE, LOST_WRITES, TOPIC_REPAIR
from ..server.mqtt_calls import MqttClient
from ..server.mqtt_records import PUBLISHED_LOGIN
from ..server.profiles import Profile
from ..server.protocol import MalformedReply
from ..server.shards import Shard, format_topics, has_message_storage
from .members import Members
from .messages import placement_findings
from .messages.offsets import sample_topics_past_end
from .messages.placement_findings import RESTART_HINT
from .messages.topics import list_unusable_topics


def check_published_password(mqtt: MqttClient) -> list[Reason]:
    """Return a warning if the server's published credentials log in."""
    text = (
        "The MQTT user admin has the server's publicly known default password, so anyone who reaches a broker"
        " can log in."
    )
    return [Reason("mqtt_published", text)] if mqtt.accepts(PUBLISHED_LOGIN) else []


def check_access_rules(mqtt: MqttClient) -> list[Reason]:
    """Return a warning if a stored access rule has no effect."""
    try:
        rules = mqtt.read_list(access_rules.LIST_RULES, access_rules.decode_rule)
        text = access_rules.describe_ineffective_rules(rules, mqtt.list_users()) if rules else ""
    except Refused as error:  # only a raft leader lists the rules
        return [Reason("unknown_fact", f"Cannot check the MQTT access rules. {error}")]
    return [Reason("acl_ineffective", text)] if text else []


def check_broker_count(mqtt: MqttClient) -> list[Reason]:
    """Return a warning if more than one broker is registered."""
    brokers = mqtt.list_brokers()
    text = (
        f"Confidentiality risk: {len(brokers)} brokers are registered. With more than one broker, RobustMQ"
        " can deliver a client's messages to other clients. Registered brokers:"
        f" {', '.join(map(str, brokers[:5]))}."
    )
    return [Reason("brokers_several", text)] if len(brokers) > 1 else []


def check_failed_topics(count: int | None) -> list[Reason]:
    """Return a warning if topic creations have failed since the broker started."""
    text = (
        f"The broker failed {count} time(s) to create a topic since it started. MQTT 3.1.1 clients get no"
        " error for that, so each such message from them is lost."
    )
    hint = (
        "A new topic needs the members' raft leaders. If the count still rises, check the members. The count"
        " returns to 0 when the broker restarts."
    )
    return [Reason("broker_writes_failed", text, hint=hint)] if count else []


def check_managed_broker(broker: Broker, members: Object, profile: Profile) -> list[Reason]:
    """Return a warning if the ``broker`` playbook has something to do. ``members`` is their StatefulSet."""
    image = profile.find_template_container(members)["image"]
    replicas = members["spec"]["replicas"]
    problems = {
        "is not ready, so MQTT clients cannot connect": not broker.is_ready,
        "must be restarted after a change to the cluster's members or MQTT users": broker.is_restart_due,
        "has restarted, and clients with persistent sessions get no messages unless they subscribe again": (
            not broker.has_subscriptions
        ),
        f"runs image {broker.container['image']}, and does not run the members' image {image}": (
            broker.container["image"] != image and not has_unfinished_rollout(members)
        ),
        f"is not configured for {replicas} members": (
            broker.annotations.get(broker_names.MEMBERS_ANNOTATION)
            != get_annotations(members).get(COLD_REPLICAS_ANNOTATION, str(replicas))
        ),
    }
    problem = next((text for text, applies in problems.items() if applies), "")
    text = f"The broker in pod {broker_names.get_pod_name(broker.name)} {problem}."
    return [Reason("broker_outdated", text)] if problem and replicas else []


def check_offsets(members: Members, broker: Broker, shards: Sequence[Shard] | None = None) -> Reason | None:
    """Return a problem if a sampled subscriber skips new messages, or ``unknown_fact`` if a read fails.

    :param shards: None if they have not been read yet.
    """
    try:
        topics = sample_topics_past_end(members, broker.name, shards)
    except (PcError, MalformedReply) as error:
        text = f"Cannot check whether subscribers skip new messages. {error}"
        hint = "This check needs a port-forward, which the Role in docs/permissions/observer.yml allows."
        return Reason("unknown_fact", text, hint=hint)
    text = (
        "Subscribers skip new MQTT messages, because the broker's volume has lost writes and stored offsets"
        f" are past the end of these topics: {format_topics(topics)}."
    )
    return Reason("clients_stalled", text, hint=RESTART_HINT) if topics else None


def check_power_loss_protection(members: Members, broker: Broker) -> list[Reason]:
    """Return a warning if a restart would add the duty against lost writes."""
    if LOST_WRITES in list_duties(broker.container):
        return []
    text = (
        "If the broker's node loses power, about 30 seconds of acknowledged messages are lost, and"
        " subscribers then skip as many new messages. One restart of the broker adds the protection against"
        " that."
    )
    is_offered = members.image_facts.can_offer(broker.container["image"], LOST_WRITES)
    return [Reason("restarts_unprotected", text, hint=RESTART_HINT)] if is_offered else []


def check_topics_have_shards(
    members: Members, broker: Broker | None, shards: Sequence[Shard]
) -> list[Reason]:
    """Return a warning that names the topics without a shard. ``broker`` is None for a user's own broker."""
    is_repaired = broker is not None and TOPIC_REPAIR in list_duties(broker.container)
    can_get_repair = broker is not None and members.image_facts.can_offer(
        broker.container["image"], TOPIC_REPAIR
    )
    return placement_findings.check_unusable_topics(
        list_unusable_topics(members.mqtt, shards), is_repaired, can_get_repair
    )


def check_new_defaults(member_container: Object, broker: Broker, config: str) -> list[Reason]:
    """Return a warning if the switch of an older cluster has skipped the broker, which had its probes."""
    is_switched = has_raft_probes(member_container) and broker.has_startup_probe
    if not is_switched or not config or not (paths := list_missing_defaults(config)):
        return []
    text = (
        "One waiting client can stall other MQTT clients, because the broker does not have these settings of"
        f" a new broker: {', '.join(paths)}."
    )
    hint = (
        "Set each of these keys to null in ``pc_broker_config``, which selects its default, and run the"
        " ``broker`` playbook. That run disconnects all MQTT clients."
    )
    return [Reason("restarts_unprotected", text, hint=hint)]


def check_placement(members: Members, config: str, shards: Sequence[Shard]) -> list[Reason]:
    """Return the warnings about topics that members store or can get. ``config`` is the broker's file."""
    profile, pods = members.spec.profile, members.pod_by_id
    if not message_placement.has_duty(profile, members.statefulset):
        can_opt_in = members.image_facts.can_offer(members.container["image"], ENGINE_ROLE)
        return placement_findings.check_topics(
            shards, pods, placement_findings.OPT_IN_HINT if can_opt_in else ""
        )
    if not message_placement.is_wanted(profile, members.statefulset, config):
        return []
    engines = {each.id for each in members.mqtt.list_member_registrations() if engine_role.ROLE in each.roles}
    return [
        *placement_findings.check_roles([pod for node, pod in pods.items() if node in engines]),
        *placement_findings.check_topics(shards, pods, placement_findings.MOVE_HINT),
        *placement_findings.check_system_topics(shards),
    ]


def check_release(ctx: ModuleContext, profile: Profile, members: Object) -> list[Reason]:
    """Return a warning unless the members and the managed broker all have the latest image."""
    if unfinished := check_unfinished_rollout(members, profile):
        return unfinished
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name) if has_message_storage(profile) else None
    is_behind = broker and broker.container["image"] != profile.find_template_container(members)["image"]
    return check_managed_broker(broker, members, profile) if broker and is_behind else []


def add_warning_if_outdated(ctx: ModuleContext, result: Object) -> Object:
    """Return a finished operation's result, with a warning if the managed broker needs an update."""
    if (
        ctx.check_mode
        or result.get("state") not in ("done", "rolled_back")
        or not has_message_storage(ctx.profile)
    ):
        return result
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    members = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace) if broker else None
    for reason in check_managed_broker(broker, members, ctx.profile) if broker and members else ():
        result = {**result, "warnings": [*result.get("warnings", ()), f"{reason.code}: {reason.message}"]}
    return result
