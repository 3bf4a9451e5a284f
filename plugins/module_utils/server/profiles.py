# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The profiles: one description per server generation, with its paths, ports and configuration keys.

The facts come from RobustMQ's source at v0.1.28 and v0.4.11, and from measurements on a running v0.4.11. The
``contract`` profile is the service that this collection's documentation describes.
"""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, replace

from .command import get_server_command

Version = tuple[int, int, int]

# What a member has after it installs a raft snapshot:
# - complete: the effect of every entry that the snapshot covers;
# - empty: the effect of none of those entries;
# - additive: the records that those entries wrote, but also the records that they deleted.
SNAPSHOT_COMPLETE, SNAPSHOT_EMPTY, SNAPSHOT_KEEPS_DELETED = "complete", "empty", "additive"


class RaftSnapshotBehavior(t.NamedTuple):
    """How a server version handles raft snapshots.

    ``completeness`` says which records a member has after it installs a snapshot. ``lag_threshold_entries``
    is how far a member must lag before the leader sends it a snapshot.
    """

    completeness: str = SNAPSHOT_COMPLETE
    lag_threshold_entries: int = 0
    # Set in an observation: how long a member keeps falling behind after its start, if its address changes.
    dns_cache_seconds: int = 0
    # Set in an observation: by raft group, how many more entries a log hold that is seen to work can keep.
    hold_room_entries: Mapping[str, int] = {}

    def get_missable_entries(self, group: str) -> int:
        """Return how many entries of a raft group a member may miss without needing a snapshot."""
        return max(self.lag_threshold_entries, self.hold_room_entries.get(group, 0))


DEFAULT_SNAPSHOT_BEHAVIOR = RaftSnapshotBehavior()


# The key prefixes that are listed. A list request needs a prefix of at least one full character, and there
# are too many characters outside printable ASCII to request each one.
ASCII_KEY_PREFIXES = "".join(map(chr, range(0x20, 0x7F)))
INTERNAL_KEY_PREFIX = "/"  # the server stores its internal records under keys with this prefix

LOG_LEVELS = ("trace", "debug", "info", "warn", "error")


@dataclass(frozen=True)
class Profile:
    """How one generation of the server is started, configured, reached and queried."""

    name: str
    container_name: str
    first_ordinal: int  # the StatefulSet's first ordinal; RobustMQ's raft ids start at 1
    binary_path: str
    argument_templates: tuple[str, ...]  # command arguments, with {config} and {data} as path placeholders
    # Builds the configuration that all members share, from the cluster name and a map of raft id -> address.
    base_config_builder: Callable[[Profile, str, dict[str, str]], dict[str, t.Any]]
    config_dir: str
    config_file: str
    data_dir: str
    grpc_port: int
    # The storage engine's port in a new cluster. The ``defaults`` module finds it for an existing cluster.
    engine_port: int | None
    http_port: int | None
    ready_path: str | None
    alive_path: str | None
    # A readiness path and the first release that has it. The path reports only that the server's ports are
    # listening. That is enough for a readiness probe, but does not show that the member is healthy.
    versioned_readiness_path: tuple[Version, str] | None
    raft_status_path: str  # the gRPC method that returns the raft metrics
    single_raft_group_name: str | None  # the name to use if the server reports one unnamed raft group
    kv_service: str  # the gRPC service with the methods Set, Get and Delete
    kv_raft_group: str  # the raft group that stores the key-value records
    raft_groups: tuple[str, ...]  # the groups that every member has; the configuration can add more
    # The gRPC methods that remove a member from all raft groups and add one. They must be called on a member
    # that leads all groups.
    leave_cluster_path: str
    join_cluster_path: str
    # The gRPC method that sets the full list of voters. Empty if the server has the two methods above.
    change_membership_path: str
    # The gRPC method that adds a new member as a learner. Empty if a new member joins by itself.
    add_learner_path: str
    env_prefix: str  # prefix of environment variables that override configuration keys; empty if unknown
    node_id_env_var: str | None  # set from the pod index, if the server cannot determine its own raft id
    # The configuration key for the address that a node registers for other nodes. Empty if there is none.
    advertised_address_key: str
    quorum_ack_stale_ms: int
    election_timeout_range_ms: tuple[int, int]  # minimum and maximum, unless the configuration sets them
    # How long a restarted member is down. Measured with the image already on the node and a pod that started
    # within a second.
    restart_downtime_ms: int
    election_settle_ms: int  # the time from the first vote until the cluster accepts writes again
    # The average number of elections that a returning member causes. An isolated member raises its term.
    elections_per_restart: float
    # How long a leader can keep calling a restarted member at its old address. 0: the leader finds the new
    # address immediately.
    reconnect_seconds: int
    # The versions that cannot read the data of earlier versions.
    storage_format_change_versions: tuple[tuple[int, int, int], ...]
    max_minor_version_jump: int  # how many minor releases one upgrade may advance
    termination_grace_seconds: int  # how long a member may take to shut down gracefully
    # The file that sets the log destination, in the configuration directory. Empty if the server needs none.
    logger_config_file: str
    has_per_target_log_levels: bool  # True: a log appender has one level per module; False: one for all
    writes_logs: bool  # False if the server never logs anything
    # The preStop hook for a server that ignores SIGTERM. It needs a shell, which the image may not have. A
    # sleep would not help raft: the leader keeps leading during the sleep, and is then down for just as long.
    pre_stop_command: tuple[str, ...]
    # Key of the administrator credentials -> the environment variable that overrides it in the configuration.
    # Empty if the server has no administrator.
    admin_credential_env_vars: Mapping[str, str]
    # Files in the data directory that identify the member. If there are none, a member can start on a copy of
    # any other member's volume.
    identity_files: tuple[str, ...]
    peers_config_key: tuple[str, ...] = ("node", "nodes")  # path of the key that lists the members
    raft_snapshots: RaftSnapshotBehavior = DEFAULT_SNAPSHOT_BEHAVIOR
    # Environment variables for the server container. The user's variables take precedence.
    env: Mapping[str, str] = field(default_factory=dict)
    # How long an acknowledged write can take to reach the disk. 0: the server syncs before it acknowledges.
    disk_flush_delay_seconds: int = 0
    listable_key_prefixes: str = ASCII_KEY_PREFIXES  # first characters of the keys that a member can list
    # The characters that follow ``INTERNAL_KEY_PREFIX`` in the keys of internal records, if a list request
    # that matches such a record fails. Empty if internal records can be listed like any others.
    unlistable_internal_prefixes: str = ""
    uncompared_data_description: str = ""  # text for the user about the data that no call lists
    # Text for the user about the known effects of a leader restart on clients, apart from the write pause.
    client_impact_warning: str = ""
    # From this release on, a new member exits if the only peer it reaches has no data; None: never.
    join_guard_min_version: Version | None = None
    metrics_path: str | None = None  # the Prometheus endpoint on the HTTP port; None if there is none
    default_probe_preset: str = "tuned"  # for a new cluster that does not get the preset "raft"
    has_agent: bool = False  # the agent starts this server, and can read its raft status
    hang_probe_path: str | None = None  # any HTTP path that shows that the process is not frozen
    # The lists of versions cover the releases up to this one. None: no image of this profile needs a trial.
    last_listed_version: Version | None = None
    log_hold_versions: tuple[Version, ...] = ()  # the releases on which the log hold may run
    engine_role_versions: tuple[Version, ...] = ()  # the releases whose node record may be rewritten

    @property
    def compared_key_prefixes(self) -> str:
        """The key prefixes, one character each, whose records are compared between members."""
        return self.listable_key_prefixes + (INTERNAL_KEY_PREFIX if self.unlistable_internal_prefixes else "")

    def find_container(self, pod_spec: dict[str, t.Any]) -> dict[str, t.Any]:
        """Return the server container of a pod spec."""
        return find_server_container(pod_spec, self.container_name)

    def find_template_container(self, statefulset: dict[str, t.Any]) -> dict[str, t.Any]:
        """Return the server container of a StatefulSet's pod template."""
        return self.find_container(statefulset["spec"]["template"]["spec"])

    def member_id(self, ordinal: int) -> int:
        """Return the raft id of the member with this ordinal. Raft ids start at 1 in every generation."""
        return ordinal - self.first_ordinal + 1

    def build_command(self) -> list[str]:
        """Return the server container's command, including its arguments."""
        paths = {"config": f"{self.config_dir}/{self.config_file}", "data": self.data_dir}
        arguments = [template.format(**paths) for template in self.argument_templates]
        return [self.binary_path, *arguments]

    @property
    def log_dir(self) -> str:
        """The server's log directory. It is on the data volume, because other paths may be read-only."""
        return f"{self.data_dir}/logs"

    def get_readiness_probe_path(self, version: Version | None) -> str | None:
        """Return the HTTP path for this release's readiness probe, or None if only a TCP probe works."""
        if self.ready_path or self.versioned_readiness_path is None or version is None:
            return self.ready_path
        first_version, path = self.versioned_readiness_path
        return path if version >= first_version else None

    def build_log_config_section(self) -> dict[str, t.Any]:
        """Return the ``[log]`` section of the server's configuration.

        Without this section, the server fails to start as an unprivileged user. The result is empty if this
        server version has no separate logging configuration file.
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
        """The environment variable that overrides ``advertised_address_key``."""
        return self.build_env_var_name(self.advertised_address_key)

    def build_admin_config_section(self) -> dict[str, t.Any]:
        """Return the ``[admin]`` section of the server's configuration, with placeholder credentials.

        Environment variables override the placeholders with the real credentials. The placeholders are
        booleans, so the server fails to start if the variables are missing. A string placeholder would be
        accepted as a real password.
        """
        return (
            {"admin": dict.fromkeys(self.admin_credential_env_vars, False)}
            if self.admin_credential_env_vars
            else {}
        )

    def build_logger_file_config(self, level: str) -> dict[str, t.Any]:
        """Return the content of the logging configuration file; empty if the server needs no such file.

        The file sends all logs to the console, where Kubernetes collects them.
        """
        if not self.logger_config_file:
            return {}
        level_settings: dict[str, t.Any] = {"level": level}
        # At startup the server logs its entire configuration, including credentials. The module that does so
        # logs nothing else, so it is limited to errors.
        if self.has_per_target_log_levels:
            level_settings = {
                "targets": [{"path": "", "level": level}, {"path": "broker_server::common", "level": "error"}]
            }
        return {"stdout": {"kind": "console", **level_settings}}

    def build_base_config(self, cluster_name: str, peers: Mapping[int, str]) -> dict[str, t.Any]:
        """Return the configuration that all members share, before the user's settings are merged in.

        :param peers: raft id -> ``host:port`` of every member.
        """
        addresses = {str(raft_id): address for raft_id, address in sorted(peers.items())}
        return self.base_config_builder(self, cluster_name, addresses)


def _build_placement_center_config(
    profile: Profile, cluster_name: str, addresses: dict[str, str]
) -> dict[str, t.Any]:
    node_table: dict[str, t.Any] = (
        {"node_id": 1, "nodes": addresses} if profile.node_id_env_var else {"nodes": addresses}
    )
    return {
        "cluster_name": cluster_name,
        "node": node_table,
        "network": {"local_ip": "0.0.0.0", "grpc_port": profile.grpc_port, "http_port": 1227},
        "rocksdb": {"data_path": profile.data_dir},
    }


def _build_broker_server_config(
    profile: Profile, cluster_name: str, addresses: dict[str, str]
) -> dict[str, t.Any]:
    return {
        "cluster_name": cluster_name,
        "broker_id": 1,  # overridden per pod; an environment variable overrides only a key in the file
        "roles": ["meta", "engine"],  # with only "meta", the server exits at its first start
        "grpc_port": profile.grpc_port,
        "http_port": profile.http_port,
        "data_path": profile.data_dir,
        "meta_addrs": addresses,
        # With the default of one worker thread per core, the server hangs permanently on small machines.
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


# How long Linux can take to write unsynced data to disk. Dirty pages expire after 30 s, writeback runs every
# 5 s, and the XFS log can wait another 30 s.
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
        # The server sets no connect timeout, so the kernel's timeout applies.
        reconnect_seconds=140,
        env_prefix="PLACEMENT_CENTER_",
        # The server starts one worker thread per CPU of the container. With a single thread, it hangs
        # permanently at startup. No configuration key has an effect on the number of threads.
        env={"TOKIO_WORKER_THREADS": "16"},
        node_id_env_var="PLACEMENT_CENTER_NODE_NODE_ID",
        termination_grace_seconds=30,
        logger_config_file="logger.toml",
        writes_logs=False,
        # The server handles only SIGINT, and PID 1 of a container has no default action for SIGTERM.
        pre_stop_command=("/bin/sh", "-c", "kill -INT 1"),
        identity_files=(),
        disk_flush_delay_seconds=LINUX_WRITEBACK_SECONDS,
        # The server takes a snapshot every 5,000 entries, and keeps the last 1,000 entries in its log.
        raft_snapshots=RaftSnapshotBehavior(SNAPSHOT_KEEPS_DELETED, 1000),
        listable_key_prefixes=ASCII_KEY_PREFIXES.replace(INTERNAL_KEY_PREFIX, ""),
        uncompared_data_description=(
            "the server's internal records; keys that start with a non-ASCII character"
        ),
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
        metrics_path="/metrics",
        engine_port=1779,
        ready_path=None,  # the server's readiness endpoint checks only that its ports are listening
        alive_path=None,
        # Earlier releases have only /api/health/ready, which answers the kubelet with HTTP 401.
        versioned_readiness_path=((0, 4, 12), "/health/ready"),
        default_probe_preset="quick",
        has_agent=True,
        hang_probe_path="/metrics",  # answers without credentials, and without a quorum
        env_prefix="ROBUST_MQ_SERVER_",
        node_id_env_var="ROBUST_MQ_SERVER_BROKER_ID",
        advertised_address_key="broker_ip",
        raft_groups=("metadata_0", "offset_0", "data_0"),
        admin_credential_env_vars={
            key: f"ROBUST_MQ_SERVER_ADMIN_{key.upper()}" for key in ("username", "password", "jwt_secret")
        },
        election_timeout_range_ms=(10000, 20000),
        restart_downtime_ms=2500,  # measured: 1.9 s on a fast node, 3.3 to 3.8 s on slow ones
        termination_grace_seconds=30,  # the server's own watchdog exits after 20 s
        logger_config_file="logger.toml",
        has_per_target_log_levels=True,
        identity_files=(),
        disk_flush_delay_seconds=LINUX_WRITEBACK_SECONDS,  # releases up to v0.4.11 do not sync their log
        # The server takes a snapshot every 100 entries. Installing a snapshot restores no records (seen on
        # v0.4.11 and on the main branch after it).
        raft_snapshots=RaftSnapshotBehavior(SNAPSHOT_EMPTY, 1000),
        client_impact_warning=(
            "After the leader restarts, MQTT clients see delays even after the cluster accepts writes"
            " again. Newly created topics are slow for about a minute, and for longer on busy nodes."
        ),
        uncompared_data_description=(
            "messages; transient sessions; offsets, except those of the first 200 share groups and MQTT"
            " subscriptions; details of other records (see docs/docsite/rst/status.rst)"
        ),
        join_guard_min_version=(0, 4, 4),
        last_listed_version=(0, 4, 11),
        # These have the same snapshot and log code, and openraft 0.9.24.
        engine_role_versions=((0, 4, 10), (0, 4, 11)),
        log_hold_versions=((0, 4, 8), (0, 4, 9), (0, 4, 10), (0, 4, 11)),
        # No release migrates data. Records and raft entries are stored with bincode, which identifies a field
        # or variant only by its position. So even a new last field with a default is incompatible.
        storage_format_change_versions=(
            (0, 4, 1),  # renamed the data directory and its configuration key
            (0, 4, 2),  # added a field to node records
            (0, 4, 4),  # added fields to node, shard and segment records, and renumbered raft entry types
            (0, 4, 5),  # reordered the fields of segment records
            (0, 4, 6),  # added a field to shard records
            (0, 4, 7),  # moved messages to other keys
            (0, 4, 8),  # renumbered raft entry types
            (0, 4, 9),  # renumbered raft entry types
        ),
    ),
}


def find_server_container(spec: dict[str, t.Any], name: str) -> dict[str, t.Any]:
    """Return the server container of a pod spec.

    A hand-written StatefulSet can use another container name, and can list other containers first. In order
    of preference, the result is:

    1. the container with the given name;
    2. a container that starts a known server binary;
    3. a container that mounts a PVC;
    4. the first container.
    """
    containers: list[dict[str, t.Any]] = spec["containers"]
    server_binaries = {_basename(profile.binary_path) for profile in PROFILES.values()}
    volumes = spec.get("volumes") or ()
    non_pvc_volumes = {volume["name"] for volume in volumes if "persistentVolumeClaim" not in volume}

    def rank_container(container: dict[str, t.Any]) -> tuple[bool, bool, bool]:
        command = get_server_command(container)
        starts_server = bool(command) and _basename(command[0]) in server_binaries

        mounted_volumes = {mount["name"] for mount in container.get("volumeMounts") or ()}
        mounts_pvc = bool(mounted_volumes - non_pvc_volumes)
        return container["name"] == name, starts_server, mounts_pvc

    return max(containers, key=rank_container)


def detect_profile_from_container(container: Mapping[str, t.Any]) -> Profile | None:
    """Return the profile of the server that a container starts, or None if it is unknown or ambiguous."""
    command = get_server_command(container)
    env_names = {variable["name"] for variable in container.get("env") or ()}
    binary = _basename(command[0]) if command else ""

    def is_container_of_profile(profile: Profile) -> bool:
        if profile.node_id_env_var:
            return profile.node_id_env_var in env_names
        return profile.build_command() == command

    candidates = [profile for profile in PROFILES.values() if _basename(profile.binary_path) == binary]
    # Two servers share a binary name. The variables and arguments that this collection sets distinguish them.
    if len(candidates) > 1:
        candidates = [profile for profile in candidates if is_container_of_profile(profile)]
    return candidates[0] if len(candidates) == 1 else None


def _basename(path: str) -> str:
    return path.rpartition("/")[2]
