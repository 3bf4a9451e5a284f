# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The memory and volume sizes that RobustMQ 0.4 needs, and the warnings about smaller ones. Pure.

The server's RocksDB settings are fixed. Its caches and write-ahead files therefore grow to the same sizes
under any load, and a light load only takes longer.
"""

from __future__ import annotations

import json
import math
import typing as t
from collections.abc import Iterable

from ...base.aliases import Object
from ...base.errors import BadInput
from ...k8s.quantities import format_quantity, parse_quantity
from ...server.profiles import Profile
from ...server.shards import has_message_storage
from ..model import Reason

MIB, GIB = 1 << 20, 1 << 30
HIGH_MEMORY_PERCENT = 85  # of the limit; a server with the default limit stays below that
MAX_WRITE_AHEAD_BYTES = 11 * GIB  # RocksDB starts to flush its oldest buffers at 10.5 GiB
# Otherwise glibc keeps RocksDB's freed buffers, in up to eight arenas for each of the node's cores.
ALLOCATOR_ENV = {"MALLOC_ARENA_MAX": "2", "MALLOC_MMAP_THRESHOLD_": "131072"}
MIN_LIMIT_GIB, DEFAULT_LIMIT_GIB = 2, 3  # each is one more without these variables


class Server(t.NamedTuple):
    """The sizes for the members or for the broker, and how a user changes them."""

    subject: str
    resources: Object  # the default for a new cluster
    earlier_resources: Object  # the default of releases up to 0.4.0, and of the other profiles
    idle_memory: str  # the server cannot start with less
    volume_size: str  # the default for a new cluster
    min_volume_size: str
    resources_variable: str
    resize_step: str
    expand_hint: str


MEMBER = Server(
    subject="each member",
    resources={
        "requests": {"memory": "1Gi", "cpu": "500m"},
        "limits": {"memory": f"{DEFAULT_LIMIT_GIB}Gi", "cpu": "1000m"},
    },
    earlier_resources={
        "requests": {"memory": "512Mi", "cpu": "500m"},
        "limits": {"memory": "1Gi", "cpu": "1000m"},
    },
    idle_memory="192Mi",
    volume_size="20Gi",
    min_volume_size="16Gi",  # the write-ahead files, the data files, and the log hold's free space
    resources_variable="pc_resources",
    resize_step="run the ``upgrade`` playbook with that file. Where Kubernetes can resize pods in place, no"
    " member restarts.",
    expand_hint="Put the line ``pc_storage_size: 20Gi`` into your variables file. If the volumes exist, run"
    " the ``expand`` playbook with ``pc_storage_size=20Gi``.",
)
BROKER = Server(
    subject="the broker",
    resources={"requests": {"cpu": "100m", "memory": "1Gi"}, "limits": {"memory": f"{DEFAULT_LIMIT_GIB}Gi"}},
    earlier_resources={"requests": {"cpu": "100m", "memory": "256Mi"}, "limits": {"memory": "2Gi"}},
    idle_memory="448Mi",
    volume_size="100Gi",
    min_volume_size="32Gi",  # the history of metrics also grows without clients
    resources_variable="pc_broker_resources",
    resize_step="run the ``broker`` playbook with that file. Where Kubernetes can resize pods in place, the"
    " broker does not restart.",
    expand_hint="Put the line ``pc_broker_storage_size: 100Gi`` into your variables file. If the volume"
    " exists, run the ``broker`` playbook with ``pc_broker_storage_size=100Gi``.",
)


def choose_member_resources(profile: Profile, pod_spec: Object | None) -> Object:
    """Return the members' resources if the user sets none. A cluster keeps an earlier default that it has.

    :param pod_spec: the spec of the existing members; None for a new cluster.
    """
    current = profile.find_container(pod_spec).get("resources") if pod_spec else None
    is_earlier = not has_message_storage(profile) or _has_earlier_memory(MEMBER, current or {})
    return MEMBER.earlier_resources if is_earlier else MEMBER.resources


def choose_member_allocator_env(profile: Profile, pod_spec: Object | None) -> dict[str, str]:
    """Return the allocator's variables for the members. Existing members get only those that they have.

    :param pod_spec: the spec of the existing members; None for a new cluster.
    """
    if not has_message_storage(profile):
        return {}
    return _get_allocator_env(profile.find_container(pod_spec)) if pod_spec else ALLOCATOR_ENV


def list_missing_allocator_env(container: Object) -> list[Object]:
    """Return the entries for the allocator's variables that a container does not set."""
    names = {each["name"] for each in container.get("env", ())}
    return [{"name": name, "value": value} for name, value in ALLOCATOR_ENV.items() if name not in names]


def choose_broker_volume_size(member_size: str) -> str:
    """Return the size of a new broker's volume if the user sets none. A size for the members applies too."""
    is_default = parse_quantity(member_size) == parse_quantity(MEMBER.volume_size)
    return BROKER.volume_size if is_default else member_size


def get_memory_limit_bytes(resources: Object) -> int | None:
    """Return a container's memory limit; None if it has none."""
    limits = resources.get("limits")
    limit = limits.get("memory") if isinstance(limits, dict) else None
    return None if limit is None else int(parse_quantity(limit))


def reject_limit_below_idle_use(server: Server, profile: Profile, resources: Object) -> None:
    """Raise BadInput if the server could not even start within its memory limit."""
    limit = get_memory_limit_bytes(resources)
    if has_message_storage(profile) and limit is not None and limit < parse_quantity(server.idle_memory):
        raise BadInput(
            "resources.limits.memory",
            resources["limits"]["memory"],
            f"{server.subject} needs at least {server.idle_memory} to start, and would be OOMKilled.",
            f"Set the memory limit in ``{server.resources_variable}`` to"
            f" {server.resources['limits']['memory']}.",
            "size_invalid",
        )


def check_memory(
    server: Server, profile: Profile, container: Object, used_bytes: int = 0, was_killed: bool = False
) -> list[Reason]:
    """Return a warning if the memory limit is too low.

    :param used_bytes: the highest current use among the server's pods; 0 if it is unknown.
    :param was_killed: the running server's predecessor was OOMKilled.
    """
    resources = container.get("resources") or {}
    extra_gib = int(_get_allocator_env(container) != ALLOCATOR_ENV)
    needed_gib = MIN_LIMIT_GIB + extra_gib
    limit = get_memory_limit_bytes(resources)
    if limit is None:
        return []
    advised = math.ceil(1.5 * limit / GIB) * GIB
    if has_message_storage(profile) and limit < needed_gib * GIB:
        advised = (DEFAULT_LIMIT_GIB + extra_gib) * GIB
        cause = (
            f"RobustMQ's caches grow for days, and with less than {needed_gib}Gi the server can be OOMKilled"
        )
    elif was_killed:
        cause = "the server was OOMKilled"
    elif 100 * used_bytes > HIGH_MEMORY_PERCENT * limit:
        cause = f"the server already uses {used_bytes // MIB}Mi"
    else:
        return []
    text = f"The memory limit of {server.subject}, {resources['limits']['memory']}, is too low: {cause}."
    line = f"{server.resources_variable}: {json.dumps(_raise_limit(server, resources, advised))}"
    hint = f"Put the line ``{line}`` into your variables file. Then {server.resize_step}"
    return [Reason("undersized", text, hint=hint)]


def check_volume(server: Server, profile: Profile, size: str) -> list[Reason]:
    """Return a warning if a volume is too small even for a light load. An empty size is unknown."""
    if (
        not has_message_storage(profile)
        or not size
        or parse_quantity(size) >= parse_quantity(server.min_volume_size)
    ):
        return []
    text = (
        f"The volume of {server.subject}, {size}, is too small: RobustMQ's write-ahead files alone can grow"
        f" to {MAX_WRITE_AHEAD_BYTES // GIB} GiB, so the volume needs at least {server.min_volume_size}."
    )
    return [Reason("undersized", text, hint=server.expand_hint)]


def check_members(profile: Profile, statefulset: Object, used_bytes: int = 0) -> list[Reason]:
    """Return the warnings about the memory limit and the volume size in the members' StatefulSet."""
    spec = statefulset["spec"]
    container = profile.find_container(spec["template"]["spec"])
    sizes = [
        each["spec"]["resources"]["requests"]["storage"] for each in spec.get("volumeClaimTemplates") or ()
    ]
    return [
        *check_memory(MEMBER, profile, container, used_bytes),
        *check_volume(MEMBER, profile, max(sizes, key=parse_quantity, default="")),
    ]


def format_warnings(warnings: Iterable[Reason]) -> list[str]:
    """Return the warnings as the lines that a plan shows."""
    return [f"{each.code}: {each.message} {each.format_hint()}" for each in warnings]


def _get_allocator_env(container: Object) -> dict[str, str]:
    env = {each["name"]: each.get("value") for each in container.get("env", ())}
    return {name: value for name, value in ALLOCATOR_ENV.items() if env.get(name) == value}


def _has_earlier_memory(server: Server, resources: Object) -> bool:
    return all(
        (resources.get(section) or {}).get("memory") == quantities["memory"]
        for section, quantities in server.earlier_resources.items()
    )


def _raise_limit(server: Server, resources: Object, limit_bytes: int) -> Object:
    """Return the resources with a new memory limit. A request that the user has chosen stays."""
    limit, requests = format_quantity(parse_quantity(limit_bytes)), dict(resources.get("requests") or {})
    if _has_earlier_memory(server, resources):
        requests["memory"] = server.resources["requests"]["memory"]
    elif requests.get("memory") == resources["limits"]["memory"]:  # a resize cannot change the QoS class
        requests["memory"] = limit
    return {**resources, "requests": requests, "limits": {**resources["limits"], "memory": limit}}
