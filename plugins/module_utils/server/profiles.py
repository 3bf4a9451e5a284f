# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One description per server generation: the only place that knows a path, port or key of the server.

Facts: RobustMQ's sources at v0.1.28 and v0.4.11 and measurements on the running v0.4.11; the ``contract``
is the service that this collection's documentation describes.
"""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field, replace

Version = tuple[int, int, int]

# What a member has of the entries that a snapshot of raft stood for, once it was filled by one: all of them;
# none; what they set, but nothing that they deleted is gone.
SNAPSHOT_COMPLETE, SNAPSHOT_EMPTY, SNAPSHOT_KEEPS_DELETED = "complete", "empty", "additive"


class RaftSnapshotBehavior(t.NamedTuple):
    """What a server's snapshots carry, and how many entries behind a member has to be before it is filled by
    one.
    """

    completeness: str = SNAPSHOT_COMPLETE
    lag_threshold_entries: int = 0


DEFAULT_SNAPSHOT_BEHAVIOR = RaftSnapshotBehavior()


# What the keys of a store may begin with. A list of its records wants at least one whole character, and there
# are too many others to ask for each.
ASCII_KEY_PREFIXES = "".join(map(chr, range(0x20, 0x7F)))
INTERNAL_KEY_PREFIX = "/"  # what the keys begin with under which the server keeps records of its own

LOG_LEVELS = ("trace", "debug", "info", "warn", "error")


@dataclass(frozen=True)
class Profile:
    """How one generation is started, configured, reached and asked."""

    name: str
    container_name: str
    first_ordinal: int  # ordinals count from here; RobustMQ's ids start at 1
    binary_path: str
    argument_templates: tuple[str, ...]  # where the program is told of {config} and {data}
    # the configuration that all members share, of the cluster's name and of raft id -> address
    base_config_builder: t.Callable[[Profile, str, dict[str, str]], dict[str, t.Any]]
    config_dir: str
    config_file: str
    data_dir: str
    grpc_port: int
    engine_port: int | None  # of a new cluster's storage engine; ``defaults`` knows the port of any other
    http_port: int | None
    ready_path: str | None
    alive_path: str | None
    # from this release on a path says that its ports listen: enough for a probe, no proof of health
    versioned_readiness_path: tuple[Version, str] | None
    raft_status_path: str  # gRPC method that answers raft metrics
    single_raft_group_name: str | None  # the name to give the one group of a reply without names
    kv_service: str  # gRPC service with the methods Set, Get, Delete
    kv_raft_group: str  # the raft group that keeps them
    raft_groups: tuple[str, ...]  # that every member has; there may be more, as the configuration says
    # gRPC methods, for the leader of all groups, that take a member out of every group and bring one in
    leave_cluster_path: str
    join_cluster_path: str
    change_membership_path: str  # or the one that names all voters; empty where there are the others
    # and the one that makes a learner, where a new member waits to be taken in; empty where it joins by
    # itself
    add_learner_path: str
    env_prefix: str  # of variables that override a key of the server's file; empty where none is known
    node_id_env_var: str | None  # set per pod from its index, where the server cannot tell its id itself
    advertised_address_key: (
        str  # the key of the address that a node registers for other nodes; empty if there is none
    )
    quorum_ack_stale_ms: int
    election_timeout_range_ms: tuple[
        int, int
    ]  # shortest and longest election timeout, where the configuration names none
    # how long a restarted member is away, its image on the node, as measured where its pod came up within a
    # second
    restart_downtime_ms: int
    election_settle_ms: int  # from the first vote until writes are taken again
    # elections that a returning member costs on average: one that was cut off has raised its term
    elections_per_restart: float
    # how long a leader may go on calling a returned member at its old address; 0: it finds the new one at
    # once
    reconnect_seconds: int
    storage_format_change_versions: tuple[
        tuple[int, int, int], ...
    ]  # versions that do not find the data of those before them
    max_minor_version_jump: int  # how many minor releases an update may span
    termination_grace_seconds: int  # how long a member may take to stop by itself
    logger_config_file: str  # beside the configuration: where its log goes to; empty where it needs none
    has_per_target_log_levels: (
        bool  # does an appender of it have a level for each part of the program, or one for all?
    )
    writes_logs: bool  # does it write a log at all?
    # run in the container first, where the server does not heed SIGTERM; by a shell, which the image may lack
    pre_stop_command: tuple[str, ...]
    # key of the administrator's login -> variable that replaces it in the file; none without an administrator
    admin_credential_env_vars: t.Mapping[str, str]
    # files of the data directory that name the member; without any it starts on any member's copy
    identity_files: tuple[str, ...]
    peers_config_key: tuple[str, ...] = ("node", "nodes")  # where its configuration lists the members
    raft_snapshots: RaftSnapshotBehavior = DEFAULT_SNAPSHOT_BEHAVIOR
    env: t.Mapping[str, str] = field(default_factory=dict)  # of its container; the operator's goes before it
    disk_flush_delay_seconds: int = (
        0  # how long the disk may lack what was acknowledged; 0: the server syncs it
    )
    listable_key_prefixes: str = ASCII_KEY_PREFIXES  # of keys whose records a member lists
    # What follows ``OWN_RECORDS`` in the keys of its own records, where a list that has one of them fails;
    # empty where they are listed like all others.
    unlistable_internal_prefixes: str = ""
    uncompared_data_description: str = ""  # what no call lists, in words
    # what a leader's turn costs clients beyond the time without writes, as far as known
    client_impact_warning: str = ""
    # From this release on, a new member exits if the only peer it reaches has no data; None: never.
    join_guard_min_version: Version | None = None

    @property
    def compared_key_prefixes(self) -> str:
        """What the keys begin with by whose records members are compared."""
        return self.listable_key_prefixes + (INTERNAL_KEY_PREFIX if self.unlistable_internal_prefixes else "")

    def member_id(self, ordinal: int) -> int:
        """Raft id of an ordinal: ids start at 1 in every generation."""
        return ordinal - self.first_ordinal + 1

    def build_command(self) -> list[str]:
        """The container's command, word for word."""
        paths = {"config": f"{self.config_dir}/{self.config_file}", "data": self.data_dir}
        arguments = [each.format(**paths) for each in self.argument_templates]
        return [self.binary_path, *arguments]

    @property
    def log_dir(self) -> str:
        """Where the server makes its folder of logs: on the volume, which is all that its user is sure to
        own.
        """
        return f"{self.data_dir}/logs"

    def find_readiness_path(self, version: Version | None) -> str | None:
        """What a readiness probe asks of this release; None where there is only the port."""
        if self.ready_path or self.versioned_readiness_path is None or version is None:
            return self.ready_path
        first, path = self.versioned_readiness_path
        return path if version >= first else None

    def build_log_config(self) -> dict[str, t.Any]:
        """The part of the configuration without which a server with a log of its own does not start as an
        unprivileged user.
        """
        if not self.logger_config_file:
            return {}
        return {
            "log": {"log_config": f"{self.config_dir}/{self.logger_config_file}", "log_path": self.log_dir}
        }

    def build_env_var_name(self, path: str) -> str:
        """Return the environment variable that overrides a key, such as ``storage_runtime.tcp_port``."""
        return self.env_prefix + path.upper().replace(".", "_")

    @property
    def advertised_address_env_var(self) -> str:
        """The environment variable that overrides ``address_key``."""
        return self.build_env_var_name(self.advertised_address_key)

    def build_admin_config(self) -> dict[str, t.Any]:
        """The keys that the administrator's variables replace. No text, so that a server without them does
        not start: any text would be a login.
        """
        return (
            {"admin": dict.fromkeys(self.admin_credential_env_vars, False)}
            if self.admin_credential_env_vars
            else {}
        )

    def build_logger_file_config(self, level: str) -> dict[str, t.Any]:
        """The tables of the logger's file: the console alone, which is where Kubernetes reads; empty where
        the server needs none.
        """
        if not self.logger_config_file:
            return {}
        told: dict[str, t.Any] = {"level": level}
        # the server logs its whole configuration as it starts, logins and all; that part of it says nothing
        # else
        if self.has_per_target_log_levels:
            told = {
                "targets": [{"path": "", "level": level}, {"path": "broker_server::common", "level": "error"}]
            }
        return {"stdout": {"kind": "console", **told}}

    def build_base_config(self, cluster: str, peers: t.Mapping[int, str]) -> dict[str, t.Any]:
        """The configuration that every member shares, before the operator's own keys.

        :param cluster: the cluster's name.
        :param peers: raft id -> ``host:port`` of every member.
        """
        addresses = {str(i): address for i, address in sorted(peers.items())}
        return self.base_config_builder(self, cluster, addresses)


def _build_placement_center_config(profile: Profile, cluster: str, nodes: dict[str, str]) -> dict[str, t.Any]:
    node: dict[str, t.Any] = {"node_id": 1, "nodes": nodes} if profile.node_id_env_var else {"nodes": nodes}
    return {
        "cluster_name": cluster,
        "node": node,
        "network": {"local_ip": "0.0.0.0", "grpc_port": profile.grpc_port, "http_port": 1227},
        "rocksdb": {"data_path": profile.data_dir},
    }


def _build_broker_server_config(profile: Profile, cluster: str, nodes: dict[str, str]) -> dict[str, t.Any]:
    return {
        "cluster_name": cluster,
        "broker_id": 1,  # replaced per pod: the override only reaches a key that stands in the file
        "roles": ["meta", "engine"],  # "meta" alone does not survive its first start
        "grpc_port": profile.grpc_port,
        "http_port": profile.http_port,
        "data_path": profile.data_dir,
        "meta_addrs": nodes,
        # As many worker threads as cores (the default) stalls small machines for good.
        "runtime": {"server_worker_threads": 16},
        "meta_runtime": {"meta_worker_threads": 16},
        "storage_runtime": {"data_path": [f"{profile.data_dir}/engine"]},
    }


_CONTRACT_PROFILE = Profile(
    name="contract",
    container_name="placement-center",
    first_ordinal=0,
    binary_path="/robustmq/libs/placement-center",
    argument_templates=("--conf", "{config}", "--data-path", "{data}"),
    base_config_builder=_build_placement_center_config,
    config_dir="/etc/robustmq",
    config_file="placement-center.toml",
    data_dir="/robustmq/data",
    grpc_port=1228,
    engine_port=None,
    http_port=1227,
    ready_path="/health/ready",
    alive_path="/health/alive",
    versioned_readiness_path=None,
    raft_status_path="/meta.service.common.MetaServiceService/ClusterStatus",
    single_raft_group_name=None,
    kv_service="/meta.service.common.MetaServiceService",
    kv_raft_group="metadata_0",
    raft_groups=("metadata_0",),
    leave_cluster_path="/meta.service.common.MetaServiceService/LeaveCluster",
    join_cluster_path="/meta.service.common.MetaServiceService/JoinCluster",
    change_membership_path="",
    add_learner_path="",
    env_prefix="",
    node_id_env_var=None,
    advertised_address_key="",
    quorum_ack_stale_ms=2000,
    election_timeout_range_ms=(1000, 2000),
    restart_downtime_ms=1900,
    election_settle_ms=0,
    elections_per_restart=0.0,
    reconnect_seconds=0,
    storage_format_change_versions=(),
    max_minor_version_jump=1,
    termination_grace_seconds=60,
    logger_config_file="",
    has_per_target_log_levels=False,
    writes_logs=True,
    pre_stop_command=(),
    admin_credential_env_vars={},
    identity_files=("raft/metadata", "config/node.conf"),
)


# Until Linux has written what no program syncs: that waits for 30 s, is looked after each 5 s, and xfs
# has a log that waits for 30 s more.
LINUX_WRITEBACK_SECONDS = 75

PROFILES: dict[str, Profile] = {
    "contract": _CONTRACT_PROFILE,
    "v0_1": replace(
        _CONTRACT_PROFILE,
        name="v0_1",
        argument_templates=("--conf", "{config}"),
        first_ordinal=1,
        http_port=None,
        ready_path=None,
        alive_path=None,
        raft_status_path="/placement.center.inner.PlacementCenterService/ClusterStatus",
        single_raft_group_name="placement_center",
        kv_service="/placement.center.kv.KvService",
        kv_raft_group="placement_center",
        raft_groups=("placement_center",),
        leave_cluster_path="",
        join_cluster_path="",
        change_membership_path="/placement.center.openraft.OpenRaftService/ChangeMembership",
        add_learner_path="/placement.center.openraft.OpenRaftService/AddLearner",
        election_timeout_range_ms=(299, 300),
        restart_downtime_ms=2200,
        election_settle_ms=400,
        elections_per_restart=0.5,
        # its connection attempts have no limit of their own, so that the kernel's counts
        reconnect_seconds=140,
        env_prefix="PLACEMENT_CENTER_",
        # It has as many worker threads as the container has processors; with one of them it hangs for good
        # as it starts; its configuration has no key that counts.
        env={"TOKIO_WORKER_THREADS": "16"},
        node_id_env_var="PLACEMENT_CENTER_NODE_NODE_ID",
        termination_grace_seconds=30,
        logger_config_file="logger.toml",
        writes_logs=False,
        # It only ever listens for SIGINT, and the first process of a container has no default.
        pre_stop_command=("/bin/sh", "-c", "kill -INT 1"),
        identity_files=(),
        disk_flush_delay_seconds=LINUX_WRITEBACK_SECONDS,
        raft_snapshots=RaftSnapshotBehavior(
            SNAPSHOT_KEEPS_DELETED, 1000
        ),  # one each 5,000 entries, of which the last 1,000 are kept
        listable_key_prefixes=ASCII_KEY_PREFIXES.replace(INTERNAL_KEY_PREFIX, ""),
        uncompared_data_description="the server's own records, keys that begin beyond ASCII",
        unlistable_internal_prefixes="cijmo",  # clusters, config, idempotent, journal, mqtt, offset
    ),
    "v0_4": replace(
        _CONTRACT_PROFILE,
        name="v0_4",
        first_ordinal=1,
        binary_path="/robustmq/libs/broker-server",
        argument_templates=("--conf={config}",),
        base_config_builder=_build_broker_server_config,
        peers_config_key=("meta_addrs",),
        config_dir="/robustmq/config",
        config_file="server.toml",
        http_port=58080,
        engine_port=1779,
        ready_path=None,  # what it has only knows that ports listen
        alive_path=None,
        versioned_readiness_path=(
            (0, 4, 12),
            "/health/ready",
        ),  # before it, /api/health/ready answers kubelet 401
        env_prefix="ROBUST_MQ_SERVER_",
        node_id_env_var="ROBUST_MQ_SERVER_BROKER_ID",
        advertised_address_key="broker_ip",
        raft_groups=("metadata_0", "offset_0", "data_0"),
        admin_credential_env_vars={
            key: f"ROBUST_MQ_SERVER_ADMIN_{key.upper()}" for key in ("username", "password", "jwt_secret")
        },
        election_timeout_range_ms=(10000, 20000),
        restart_downtime_ms=2500,  # 1.9 s were seen on a quick node, 3.3 to 3.8 s on slow ones
        termination_grace_seconds=30,  # its own watchdog ends it after 20
        logger_config_file="logger.toml",
        has_per_target_log_levels=True,
        identity_files=(),
        disk_flush_delay_seconds=LINUX_WRITEBACK_SECONDS,  # up to v0.4.11
        # One each 100 entries; installing it recovers nothing (v0.4.11, and the head after it).
        raft_snapshots=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000),
        client_impact_warning=(
            "MQTT clients feel the leader's turn for longer than writes wait: new topics are slow for about a"
            " minute after it, longer on busy nodes"
        ),
        uncompared_data_description=(
            "messages, transient sessions, offsets of groups other than 200 MQTT subscriptions and share"
            " groups, details of the other records (see the page on status)"
        ),
        join_guard_min_version=(0, 4, 4),
        storage_format_change_versions=(
            (0, 4, 1),
        ),  # the data directory and its key were renamed, without a migration
    ),
}


def find_server_container(spec: dict[str, t.Any], name: str) -> dict[str, t.Any]:
    """The member's container, in a pod or its template: the one of that name. A set made by hand may call it
    otherwise, and others may stand before it: then the one that starts a server that is known, then the one
    that mounts a claim, then the first.
    """
    every: list[dict[str, t.Any]] = spec["containers"]
    programs = {_basename(profile.binary_path) for profile in PROFILES.values()}
    volumes = spec.get("volumes") or ()
    passing = {each["name"] for each in volumes if "persistentVolumeClaim" not in each}

    def rank(each: dict[str, t.Any]) -> tuple[bool, bool, bool]:
        command = [*(each.get("command") or ()), *(each.get("args") or ())]
        starts_a_server = bool(command) and _basename(command[0]) in programs

        mounted = {mount["name"] for mount in each.get("volumeMounts") or ()}
        mounts_a_claim = bool(mounted - passing)
        return each["name"] == name, starts_a_server, mounts_a_claim

    return max(every, key=rank)


def detect_profile_from_container(container: t.Mapping[str, t.Any]) -> Profile | None:
    """The profile whose server a member's container starts; None where its command leaves a doubt."""
    command = [*(container.get("command") or ()), *(container.get("args") or ())]
    variables = {each["name"] for each in container.get("env") or ()}
    program = _basename(command[0]) if command else ""

    def as_ours(profile: Profile) -> bool:
        if profile.node_id_env_var:
            return profile.node_id_env_var in variables
        return profile.build_command() == command

    known = [profile for profile in PROFILES.values() if _basename(profile.binary_path) == program]
    if len(known) > 1:  # one name for two servers: ours are told apart by what else we give them
        known = [profile for profile in known if as_ours(profile)]
    return known[0] if len(known) == 1 else None


def _basename(path: str) -> str:
    return path.rpartition("/")[2]
