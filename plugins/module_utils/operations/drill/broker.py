# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts a broker on a drill's copy of the broker's volume, and reads its messages as a client does."""

from __future__ import annotations

import functools
from collections.abc import Iterable, Mapping

from ...base.aliases import Object
from ...broker.messages.offsets import list_shortened_topics
from ...cluster.broker import broker_names
from ...cluster.broker.broker_names import BROKER_ID, BrokerSettings
from ...cluster.health import sizing
from ...cluster.names import POD_NAME_LABEL
from ...copies.isolation import lower_cpu_requests, parse_ip_address
from ...copies.trial import objects as trial_objects
from ...copies.trial import samples
from ...copies.trial.node_config import Node
from ...copies.trial.servers import CheckFailed, Servers, TrialBlocked
from ...render.preserved_settings import parse_config
from ...server import defaults, shards
from ...server.mqtt_records import TENANT, build_request, decode_topic
from ...server.profiles import Profile
from ...server.shard_calls import read_all_shards, read_shard_offsets
from ...server.shards import ByteReader
from ..restore import objects
from ..restore.objects import DrillJournal

SAMPLED_TOPICS = 10
MAX_CANDIDATES = 200  # topics that are asked whether they have messages
MARKER = b"placement-center-drill"  # arrives first in a topic that has no other message


def _get_name(journal: DrillJournal) -> str:
    return journal.broker.name if journal.broker else ""


def get_hostname(journal: DrillJournal) -> str:
    """Return the name under which the members know the broker."""
    name = _get_name(journal)
    return f"{broker_names.get_pod_name(name)}.{name}-headless.{journal.namespace}.svc"


def build_service(journal: DrillJournal, profile: Profile) -> Object:
    """Return the Service through which the test members reach the test broker."""
    service = objects.build_drill_member_service(
        journal.scratch_namespace, _get_name(journal), BROKER_ID, profile, journal.labels
    )
    service["spec"]["ports"].append({"name": "engine", "port": defaults.ENGINE_PORT_WITHOUT_TABLE})
    return service


def start(
    servers: Servers,
    journal: DrillJournal,
    settings: BrokerSettings,
    raft_hosts: Mapping[str, str],
    is_low_cpu: bool,
) -> None:
    """Start the test broker. It gets none of the user's settings, which can name servers outside.

    :param raft_hosts: the test address for each name in the raft membership.
    """
    profile, members = servers.profile, servers.build_client()
    servers.expect("the connectors could not be deleted", lambda: _delete_connectors(servers))
    members.set_superuser(servers.superuser)
    ips = {member: servers.pods[member]["status"]["podIP"] for member in servers.member_ids}
    try:
        aliases = servers.expect(
            "a registered node was outside the test cluster", lambda: _map_hosts(servers, ips)
        )
    except CheckFailed as error:
        raise TrialBlocked(f"The test broker cannot be isolated, because {error}") from error
    aliases |= raft_hosts
    cluster_name = parse_config(profile, {profile.config_file: settings.config}).get("cluster_name")
    node = Node(BROKER_ID, ips, get_hostname(journal), str(cluster_name or journal.name))

    fields = node.build_container_fields(profile, servers.get_container(servers.member_ids[0])["image"])
    fields["resources"] = settings.resources or sizing.BROKER.resources
    volume = {"persistentVolumeClaim": {"claimName": journal.member_pvc_name(BROKER_ID)}}
    pod = trial_objects.build_pod(servers.statefulset, profile, str(BROKER_ID), fields, volume)
    pod["spec"]["hostAliases"] = [{"ip": ip, "hostnames": [host]} for host, ip in aliases.items()]
    if is_low_cpu:
        lower_cpu_requests(pod["spec"])
    del pod["spec"]["activeDeadlineSeconds"]  # the pod ends with the test members
    labels = {**journal.labels, POD_NAME_LABEL: broker_names.get_pod_name(settings.name)}
    servers.create(node, objects.add_drill_labels(pod, labels))
    servers.wait_until_started(BROKER_ID, seconds=servers.waiter.timeout_seconds)


def check_end_offsets(servers: Servers, expected: Mapping[str, int]) -> None:
    """Check that the shards reach the offsets that they had before the broker's volume was copied."""
    members, pod = servers.build_client(), servers.get_pod_name(BROKER_ID)
    (topics,) = servers.expect(
        "the broker reported no offsets", lambda: (list_shortened_topics(members, pod, expected),)
    )
    if topics:
        raise CheckFailed(f"messages from before the backup are missing in {shards.format_topics(topics)}")


def _list_shards(servers: Servers) -> list[shards.Shard]:
    pod = servers.get_pod_name(servers.member_ids[0])
    return servers.expect(
        "the members listed no shard",
        lambda: read_all_shards(servers.kube, servers.namespace, pod, servers.profile),
    )


def choose_topics(servers: Servers) -> list[str]:
    """Return some of the clients' topics that have messages on the broker's volume."""
    members = servers.build_client()
    kube, namespace, profile = servers.kube, servers.namespace, servers.profile
    names = {
        each.name
        for each in members.read_list(build_request("ListTopic"), decode_topic)
        if each.tenant == TENANT
    }
    candidates = [
        each
        for each in _list_shards(servers)
        if each.leader == BROKER_ID and each.topic in names and not each.topic.startswith("$")
    ]
    topics: set[str] = set()
    for shard in candidates[:MAX_CANDIDATES]:
        stored = read_shard_offsets(kube, namespace, servers.get_pod_name(BROKER_ID), profile, shard)
        if stored and stored.end > stored.start:
            topics.add(shard.topic)
        if len(topics) == SAMPLED_TOPICS:
            break
    return sorted(topics)


def count_readable_topics(servers: Servers, topics: Iterable[str]) -> int:
    """Return how many topics deliver a message of the backup. The messages of the others may have expired."""

    def read_oldest(topic: str) -> list[bytes]:
        with servers.connect(servers.superuser) as connection:
            samples.send(connection, topic, MARKER)
            connection.subscribe([topic])  # a new subscriber starts at the oldest message
            connection.wait_for_delivery(lambda: connection.deliveries)
            return [payload for _topic, payload in connection.deliveries]

    count = 0
    for topic in topics:
        failure = f"topic {shards.format_topics([topic])} delivered no message"
        count += servers.expect(failure, functools.partial(read_oldest, topic))[0] != MARKER
    return count


def _delete_connectors(servers: Servers) -> bool:
    """Delete the connectors, which would write to the user's databases. Return whether none was left."""
    records = {
        record
        for member in servers.member_ids
        for record in servers.build_client(member).read_list(build_request("ListConnectors"), bytes)
    }
    for reader in map(ByteReader, records):
        servers.build_client().write(
            build_request("DeleteConnector", reader.read_string(), reader.read_string())
        )
    return not records


def _map_hosts(servers: Servers, member_ips: Mapping[int, str]) -> dict[str, str] | None:
    """Return the address in the test cluster for each registered name; None if an address is outside."""
    ips = {**member_ips, BROKER_ID: "127.0.0.1"}
    hosts = dict(servers.build_client().read_list(shards.LIST_NODES, shards.decode_node_id_and_host))
    if any(parse_ip_address(host) and host not in ips.values() for host in hosts.values()):
        return None
    return {host: ips[node] for node, host in hosts.items() if node in ips and not parse_ip_address(host)}
