# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a cluster and queries all its members concurrently to build an Observation. Evaluates no health."""

from __future__ import annotations

import contextlib
import time
import typing as t
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from ..base.aliases import Object
from ..base.errors import Forbidden, PcError, call_or_return_failure
from ..k8s.client import Kube, ObjectList
from ..k8s.event_messages import find_pod_creation_error
from ..k8s.http.connections import MAX_POOL_CONNECTIONS
from ..k8s.http.rest import HttpResponse
from ..k8s.lookups import list_object_events
from ..k8s.pod_references import find_configmap_and_secret_references
from ..server import calls, metrics
from ..server.calls import RecordComparer
from ..server.content import RecordComparison
from ..server.metrics import ProbeResult, RaftGroupView
from ..server.profiles import DEFAULT_SNAPSHOT_BEHAVIOR, INTERNAL_KEY_PREFIX, Profile
from . import views as cluster_views
from .health import content
from .health.agent_status import read_damaged_groups
from .health.content import ComparableMembers
from .health.held_logs import compute_room_by_group
from .health.policy_reader import diagnose_silent_members
from .members import find_member, find_orphaned_pods, predict_pod_revision
from .model import Member, Observation, Pod, Pvc, PvcMount, Reason, StatefulSetView, VolumeUsage
from .nodes import next_pod, node_search, scheduling
from .related_objects import (
    CrashLogCache,
    NodeReader,
    RelatedObjectReader,
    add_autoscaler_status,
    add_crash_log,
    get_value_unless_failed,
)
from .volumes.pvc_holders import find_holders

SHORT_TIMEOUT_SECONDS = 1.0
COMPARE_AUTO, COMPARE_FULL, COMPARE_OFF = "auto", "full", "off"
# Internal, not an option value. Like COMPARE_FULL, but skips the comparison if no raft log has been purged.
COMPARE_IF_LOG_PURGED = "purged"
NOT_QUERIED = ProbeResult(None)
CONTAINER_NOT_STARTED = ProbeResult(False, "not_started", "The server container is not running.")


class PendingMemberQueries(t.NamedTuple):
    """The readiness, liveness and raft queries to one member that are in flight."""

    ready: Future[HttpResponse | calls.FailedCall | None]
    alive: Future[HttpResponse | calls.FailedCall | None]
    raft: Future[tuple[dict[str, RaftGroupView] | None, ProbeResult]]


class RecordComparisonCache:
    """Caches the last comparison of the members' records until it expires or a member restarts."""

    MATCH_TTL_SECONDS, MISMATCH_TTL_SECONDS = 30.0, 2.0

    def __init__(self) -> None:
        self._expires_at = 0.0
        self._cache_keys: dict[int, tuple[object, ...]] = {}
        self._comparisons: dict[int, RecordComparison] = {}

    def lookup(self, cache_keys: Mapping[int, tuple[object, ...]]) -> dict[int, RecordComparison] | None:
        """Return the cached comparisons by ordinal, or None if they have expired or any cache key differs."""
        if time.monotonic() > self._expires_at or not cache_keys.items() <= self._cache_keys.items():
            return None
        return {ordinal: self._comparisons[ordinal] for ordinal in cache_keys}

    def store(
        self, cache_keys: dict[int, tuple[object, ...]], comparisons: dict[int, RecordComparison]
    ) -> None:
        """Cache the results of comparing the members' records. A mismatch is cached for a shorter time."""
        has_mismatch = any(
            comparison != RecordComparison(comparison.record_count) for comparison in comparisons.values()
        )
        ttl_seconds = self.MISMATCH_TTL_SECONDS if has_mismatch else self.MATCH_TTL_SECONDS
        self._expires_at = time.monotonic() + ttl_seconds
        self._cache_keys = cache_keys
        self._comparisons = comparisons


@dataclass(frozen=True)
class Observer:
    """Reads the state of one cluster. Reuse the instance while polling, so that connections are reused."""

    kube: Kube
    namespace: str
    name: str
    profile: Profile
    measure: bool = True  # read the volumes' free space from the kubelets
    # Returns whether a pod is about to terminate. Requests to such a pod hang, so they get a short timeout.
    leaving: Callable[[int, Pod, StatefulSetView], bool] = lambda ordinal, pod, sts: False
    # When to compare the members' records: if they may differ (auto), always (full), or never (off).
    content: str = COMPARE_AUTO
    comparison_cache: RecordComparisonCache = field(default_factory=RecordComparisonCache, compare=False)
    crash_log_cache: CrashLogCache = field(default_factory=dict, compare=False)
    restart_pod_uids: frozenset[str] = frozenset()  # pods to recreate although their template is unchanged
    # Chooses the profile from the StatefulSet in each observation, for callers that have not read it yet.
    profile_of: Callable[[Object | None], Profile] | None = None
    # Record a snapshot install on the StatefulSet. For operations that write, outside check mode.
    records_installs: bool = False

    def observe(self) -> Observation:
        """Read the cluster's current state once."""
        started_at = time.monotonic()
        initial_request_count = self.kube.request_count
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            observation = self._read_cluster(pool)
        if self.records_installs:
            observation = self._save_snapshot_installs_annotation(observation)

        duration_ms = round((time.monotonic() - started_at) * 1000)
        return replace(
            observation,
            duration_ms=duration_ms,
            request_count=self.kube.request_count - initial_request_count,
        )

    def _save_snapshot_installs_annotation(self, observation: Observation) -> Observation:
        """Save in a StatefulSet annotation which members have installed an empty raft snapshot.

        Return the observation with the updated annotation. If the write fails, the next observation tries
        again.
        """
        value = content.build_snapshot_installs_annotation(observation)
        if value is None or observation.sts is None:
            return observation
        metadata = {
            "resourceVersion": observation.sts.resource_version,
            "annotations": {content.SNAPSHOT_INSTALLS_ANNOTATION: value},
        }
        statefulset = call_or_return_failure(
            Reason, self.kube.merge_patch, "StatefulSet", self.namespace, self.name, {"metadata": metadata}
        )
        if isinstance(statefulset, Reason):
            return observation
        new_metadata = statefulset["metadata"]
        sts = replace(
            observation.sts,
            annotations=new_metadata["annotations"],
            resource_version=new_metadata["resourceVersion"],
        )
        return replace(observation, sts=sts)

    def refresh_pods(self, previous: Observation) -> Observation:
        """Return the previous observation with a fresh StatefulSet and fresh pods.

        All other fields are stale. Use the result to report progress, never to make a decision.
        """
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            statefulset_future = pool.submit(self.kube.get, "StatefulSet", self.name, self.namespace)
            pod_list = self.kube.list_objects("Pod", self.namespace)
            statefulset = statefulset_future.result()
            owned_pods = cluster_views.find_owned_pods(pod_list.items, statefulset)
            pods = self._build_pod_views(owned_pods, [member.ordinal for member in previous.members])

        members = [_refresh_member(member, pods[member.ordinal], None) for member in previous.members]
        sts = self._parse_statefulset(statefulset)
        return replace(
            previous,
            timestamp=self.kube.now(),
            sts=sts,
            members=tuple(members),
            pods_resource_version=pod_list.resource_version,
        )

    def has_statefulset_changed(self, previous: Observation) -> bool:
        """Return whether the StatefulSet or its status, which counts the Ready pods, has changed."""
        sts = self._parse_statefulset(self.kube.get("StatefulSet", self.name, self.namespace))
        return not (sts and previous.sts and sts.resource_version == previous.sts.resource_version)

    def refresh_raft_progress(self, previous: Observation, ordinal: int) -> Observation:
        """Return the previous observation with one member's fresh raft status.

        If that status has changed, the leaders are queried afterwards, so that the member's progress is never
        compared with an older log of a leader. All other fields are stale, as in ``refresh_pods``.
        """
        before = find_member(previous, ordinal)
        if before is None:
            return previous
        member = self._refresh_raft_status(before)
        refreshed = {ordinal: member}
        if member.raft and member.raft != before.raft:
            with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
                peers = pool.map(self._refresh_raft_status, _list_peers_to_query(member, previous.members))
                refreshed |= {peer.ordinal: peer for peer in peers}
        members = tuple(refreshed.get(each.ordinal, each) for each in previous.members)
        return replace(previous, timestamp=self.kube.now(), members=members)

    def _refresh_raft_status(self, member: Member) -> Member:
        pod = member.pod
        if pod is None or not pod.container_running:
            return member
        return _refresh_member(member, pod, self.read_raft_status(pod.name, SHORT_TIMEOUT_SECONDS))

    def _parse_statefulset(self, statefulset: Object | None) -> StatefulSetView | None:
        if statefulset is None:
            return None
        return replace(
            cluster_views.parse_statefulset(statefulset, self.profile), restart_pod_uids=self.restart_pod_uids
        )

    def _build_pod_views(
        self, owned_pods: Mapping[int, Object], ordinals: Iterable[int]
    ) -> dict[int, Pod | None]:
        pods: dict[int, Pod | None] = dict.fromkeys(ordinals)
        for ordinal in pods.keys() & owned_pods.keys():
            raw_pod = owned_pods[ordinal]
            pod = cluster_views.parse_pod(raw_pod, self.profile.container_name)
            pod = add_crash_log(self.kube, self.namespace, pod, raw_pod, self.crash_log_cache)
            pods[ordinal] = add_autoscaler_status(self.kube, self.namespace, pod)
        return pods

    def _read_cluster(self, pool: ThreadPoolExecutor) -> Observation:
        statefulset_future = pool.submit(self.kube.get, "StatefulSet", self.name, self.namespace)
        related = RelatedObjectReader(pool, self.kube, self.namespace)
        pod_list = self.kube.list_objects("Pod", self.namespace)
        statefulset = statefulset_future.result()

        observer = self
        if self.profile_of:
            observer = replace(self, profile=self.profile_of(statefulset))
        return observer._build_observation(pool, related, pod_list, statefulset)

    def _build_observation(
        self,
        pool: ThreadPoolExecutor,
        related: RelatedObjectReader,
        pod_list: ObjectList,
        statefulset: Object | None,
    ) -> Observation:
        sts = self._parse_statefulset(statefulset)
        owned_pods = cluster_views.find_owned_pods(pod_list.items, statefulset)
        pods = self._build_pod_views(owned_pods, cluster_views.list_desired_ordinals(sts))

        queries = self._query_running_members(pool, pods, sts)
        config_maps = self._fetch_required_config_maps(pool, statefulset)
        node_names = {pod.node for pod in pods.values() if pod and pod.node}
        node_reader = NodeReader(pool, self.kube, self.namespace, node_names, self.measure)
        if sts and None in pods.values():
            sts = replace(sts, pod_create_error=self._read_pod_create_error(sts))

        ordinals_by_pvc = {sts.pvc_name(ordinal): ordinal for ordinal in pods} if sts else {}
        mounts = cluster_views.find_pvc_mounts(pod_list.items, statefulset)
        raw_pvcs = get_value_unless_failed(related.pvcs.result())
        pvcs = _parse_member_pvcs(raw_pvcs or [], ordinals_by_pvc, mounts, node_reader.collect_volume_usage())
        holders = find_holders(pod_list.items)
        pvcs = {ordinal: replace(pvc, holders=holders.get(pvc.name, ())) for ordinal, pvc in pvcs.items()}
        if self.measure:
            pvcs = self._mark_unmeasurable_pvcs(pool, pvcs)

        nodes, node_errors = node_reader.collect_node_conditions()
        members = tuple(
            self._build_member(ordinal, pod, pvcs.get(ordinal), queries.get(ordinal))
            for ordinal, pod in pods.items()
        )
        if not all(member.raft for member in members):  # only then can an agent have stopped its server
            members = tuple(pool.map(self._add_damaged_groups, members))

        existing_pods = owned_pods if statefulset else find_orphaned_pods(pod_list.items, self.name)
        foreign_pods = [
            pod["metadata"]["name"] for ordinal, pod in existing_pods.items() if ordinal not in pods
        ]
        pod_names = [f"{self.name}-{ordinal}" for ordinal in pods]
        member_pods = {ordinal: pod for ordinal, pod in owned_pods.items() if ordinal in pods}
        recreated, updated = self._predict_pods(statefulset, sts, member_pods, node_reader)
        obstacles = node_reader.find_scheduling_obstacles(recreated)
        read_errors = related.list_read_errors() + node_errors
        blocked_proxy = None
        # A failing API server explains silent members by itself.
        if statefulset and all(error.code == "forbidden" for error in read_errors):
            blocked_proxy = diagnose_silent_members(self.kube, statefulset, members, nodes)

        snapshots = self.profile.raft_snapshots._replace(
            hold_room_entries=compute_room_by_group(sts, members)
        )
        related_fields = related.build_observation_fields(
            {self.name, *pod_names, *ordinals_by_pvc}, statefulset
        )
        return Observation(
            timestamp=self.kube.now(),
            duration_ms=0,
            request_count=0,
            sts=sts,
            members=members,
            pods_resource_version=pod_list.resource_version,
            foreign_pods=tuple(foreign_pods),
            missing_config_maps=tuple(
                name for name, future in config_maps.items() if future.result() is None
            ),
            foreign_pvc_writers=tuple(_find_other_pods_writing_to_pvcs(ordinals_by_pvc, mounts)),
            nodes=nodes,
            displaced_ordinals=frozenset(node_reader.find_scheduling_obstacles(updated)),
            unschedulable_reasons=self._find_unschedulable_members(recreated, obstacles, pvcs),
            pvcs_readable=raw_pvcs is not None,
            read_errors=read_errors,
            profile=self.profile.name,
            snapshot_behavior=content.add_dns_cache(snapshots, related_fields["addresses"]),
            content_comparisons=self._compare_records_if_needed(pool, members),
            blocked_proxy=blocked_proxy,
            **related_fields,
        )

    def _predict_pods(
        self,
        statefulset: Object | None,
        sts: StatefulSetView | None,
        pods: dict[int, Object],
        node_reader: NodeReader,
    ) -> tuple[dict[int, Object], dict[int, Object]]:
        """Return the members' next pods: after a deletion now, and after an update.

        The revisions are read only during an update, and only if a node has a taint.
        """
        intolerant = {
            ordinal: {"spec": {**pod["spec"], "tolerations": ()}}
            for ordinal, pod in pods.items()
            if sts
            and not next_pod.get_revision(pod) == predict_pod_revision(ordinal, sts) == sts.update_revision
        }
        if not (statefulset and sts and node_reader.find_scheduling_obstacles(intolerant)):
            return pods, pods
        templates = read_revision_templates(self.kube, statefulset)
        recreated, updated = {}, {}
        for ordinal, pod in pods.items():
            old, new = (
                templates.get(each)
                for each in (next_pod.get_revision(pod), predict_pod_revision(ordinal, sts))
            )
            recreated[ordinal] = next_pod.predict_pod(pod, new, old) if new else pod
            updated[ordinal] = next_pod.predict_pod(pod, statefulset["spec"]["template"], old)
        return recreated, updated

    def _find_unschedulable_members(
        self, pods: Mapping[int, Object], obstacles: Mapping[int, str], pvcs: Mapping[int, Pvc]
    ) -> dict[int, str]:
        """Return the members whose pod no node would accept if it were recreated, as ordinal -> explanation.

        The other nodes are only listed if a member's own node would reject its pod.

        :param pods: the pods that the members would get.
        :param obstacles: why a member's own node would reject its pod, by ordinal.
        """
        requests = {}
        for ordinal in obstacles:
            volume_name = pvcs[ordinal].volume if ordinal in pvcs else ""
            volume = (
                get_value_unless_failed(
                    call_or_return_failure(Reason, self.kube.get, "PersistentVolume", volume_name)
                )
                if volume_name
                else None
            )
            peer_nodes = [pod["spec"].get("nodeName", "") for other, pod in pods.items() if other != ordinal]
            requests[ordinal] = node_search.PodToPlace(pods[ordinal], volume, peer_nodes)
        if not requests:
            return {}
        try:
            nodes = node_search.read_nodes_for_moves(
                self.kube, list(requests.values()), page_size=node_search.SMALL_PAGE_SIZE
            )
        except PcError:  # a scheduled Job may not list nodes; leave the decision to the scheduler
            return {}

        reasons = {}
        for ordinal, (pod, volume, peers) in requests.items():
            if not scheduling.list_schedulable_nodes(pod, volume, nodes.values(), peers):
                obstacle, location = obstacles[ordinal], scheduling.describe_volume_location(volume)
                reasons[ordinal] = (
                    f"{obstacle}, and no other node can run pod {self.name}-{ordinal} with its volume."
                    + (f" The volume needs a node {location}." if location else "")
                )
        return reasons

    def _mark_unmeasurable_pvcs(self, pool: ThreadPoolExecutor, pvcs: dict[int, Pvc]) -> dict[int, Pvc]:
        """Return the PVCs, with the usage marked as unavailable for volume types that no kubelet measures."""
        volume_futures = {}
        for ordinal, pvc in pvcs.items():
            if pvc.volume and not isinstance(pvc.usage, VolumeUsage):
                volume_futures[ordinal] = pool.submit(
                    call_or_return_failure, Reason, self.kube.get, "PersistentVolume", pvc.volume
                )

        marked = dict(pvcs)
        for ordinal, future in volume_futures.items():
            volume = get_value_unless_failed(future.result())
            if volume and not cluster_views.has_kubelet_stats(volume):
                marked[ordinal] = replace(pvcs[ordinal], usage=cluster_views.HOST_PATH_HAS_NO_STATS)
        return marked

    def _fetch_required_config_maps(
        self, pool: ThreadPoolExecutor, statefulset: Object | None
    ) -> dict[str, Future[Object | Reason | None]]:
        """Start reading the ConfigMaps that a pod needs to start. An unreadable one is assumed to exist."""
        references = (
            find_configmap_and_secret_references(statefulset["spec"]["template"]) if statefulset else {}
        )
        return {
            name: pool.submit(call_or_return_failure, Reason, self.kube.get, kind, name, self.namespace)
            for (kind, name), is_required in references.items()
            if is_required and kind == "ConfigMap"
        }

    def _compare_records_if_needed(
        self, pool: ThreadPoolExecutor, members: tuple[Member, ...]
    ) -> Mapping[int, RecordComparison] | None:
        """Return the comparison of each member's records by ordinal, or None if no comparison is made."""
        if self.content == COMPARE_OFF:
            return None

        is_full = self.content == COMPARE_FULL
        is_requested = is_full or self.content == COMPARE_IF_LOG_PURGED
        snapshots = self.profile.raft_snapshots
        group = self.profile.kv_raft_group
        if content.is_each_member_its_own_cluster(members, group):
            return self._count_records_of_separate_clusters(pool, members)
        if snapshots == DEFAULT_SNAPSHOT_BEHAVIOR and not is_requested:
            return None

        comparable = content.find_comparable_members(members, group, snapshots, is_full)
        if comparable is None:
            return None

        cache_keys = {
            member.ordinal: content.build_comparison_cache_key(member, snapshots)
            for member in comparable.members
        }
        comparisons = None if is_requested else self.comparison_cache.lookup(cache_keys)
        if comparisons is None:
            comparisons = self._compare_member_records(pool, comparable)
            self.comparison_cache.store(cache_keys, comparisons)
        return comparisons

    def _compare_member_records(
        self, pool: ThreadPoolExecutor, comparable: ComparableMembers
    ) -> dict[int, RecordComparison]:
        pod_names = {}
        images = set()
        for member in comparable.members:
            if member.pod:
                pod_names[member.id] = member.pod.name
                images.add(member.pod.image)

        leader_has_all_records = comparable.is_first_term and self.content == COMPARE_AUTO
        comparer = RecordComparer(
            self.kube,
            self.namespace,
            self.profile,
            pool,
            members_run_same_release=len(images) == 1,
            leader_has_all_records=leader_has_all_records,
        )
        comparisons_by_id = comparer.compare(pod_names, comparable.leader_id)
        return {member.ordinal: comparisons_by_id[member.id] for member in comparable.members}

    def _count_records_of_separate_clusters(
        self, pool: ThreadPoolExecutor, members: tuple[Member, ...]
    ) -> Mapping[int, RecordComparison] | None:
        """Count each member's records, for the case that every member has formed a cluster of its own.

        Return the counts by ordinal if all members are empty, otherwise None.
        """
        if INTERNAL_KEY_PREFIX not in self.profile.listable_key_prefixes:
            return None  # this server cannot list the records that brokers write

        snapshots = self.profile.raft_snapshots
        cache_keys = {
            member.ordinal: content.build_comparison_cache_key(member, snapshots)
            for member in members
            if member.pod
        }
        counts = self.comparison_cache.lookup(cache_keys)
        if counts is None:
            comparer = RecordComparer(self.kube, self.namespace, self.profile, pool)
            counts = {
                member.ordinal: comparer.count_member_records(member.pod.name)
                for member in members
                if member.pod
            }
            self.comparison_cache.store(cache_keys, counts)

        all_empty = all(count == RecordComparison() for count in counts.values())
        return counts if all_empty else None

    def _read_pod_create_error(self, sts: StatefulSetView) -> str:
        return find_pod_creation_error(list_object_events(self.kube, self.namespace, sts.uid))

    def _query_running_members(
        self, pool: ThreadPoolExecutor, pods: Mapping[int, Pod | None], sts: StatefulSetView | None
    ) -> dict[int, PendingMemberQueries]:
        """Start the health queries of every member whose container is running, and return them by ordinal."""
        queries = {}
        for ordinal, pod in pods.items():
            if pod and pod.container_running:
                timeout_seconds = self._choose_query_timeout(ordinal, pod, sts)
                queries[ordinal] = self._query_member(pool, pod.name, timeout_seconds)
        return queries

    def _choose_query_timeout(self, ordinal: int, pod: Pod, sts: StatefulSetView | None) -> float | None:
        return SHORT_TIMEOUT_SECONDS if sts and self.leaving(ordinal, pod, sts) else None

    def _query_member(
        self, pool: ThreadPoolExecutor, pod_name: str, timeout_seconds: float | None
    ) -> PendingMemberQueries:
        return PendingMemberQueries(
            ready=pool.submit(
                self._query_health_endpoint, pod_name, self.profile.ready_path, timeout_seconds
            ),
            alive=pool.submit(
                self._query_health_endpoint, pod_name, self.profile.alive_path, timeout_seconds
            ),
            raft=pool.submit(self.read_raft_status, pod_name, timeout_seconds),
        )

    def _build_member(
        self, ordinal: int, pod: Pod | None, pvc: Pvc | None, queries: PendingMemberQueries | None
    ) -> Member:
        member_id = self.profile.member_id(ordinal)
        if queries is None:
            return Member(
                ordinal,
                member_id,
                pod,
                pvc,
                CONTAINER_NOT_STARTED,
                CONTAINER_NOT_STARTED,
                None,
                CONTAINER_NOT_STARTED,
            )

        ready = _parse_health_reply(queries.ready.result(), metrics.parse_readiness_reply)
        alive = _parse_health_reply(queries.alive.result(), metrics.parse_liveness_reply)
        raft, raft_error = queries.raft.result()
        return Member(ordinal, member_id, pod, pvc, ready, alive, raft, raft_error)

    def _add_damaged_groups(self, member: Member) -> Member:
        pod = member.pod
        if not (pod and pod.has_record_guard and pod.container_running) or pod.terminating:
            return member
        if (
            member.raft is None and member.raft_error.reason == "no_answer"
        ):  # the agent would not answer either
            return member
        return replace(member, damaged_groups=read_damaged_groups(self.kube, self.namespace, pod.name))

    def _query_health_endpoint(
        self, pod_name: str, path: str | None, timeout_seconds: float | None
    ) -> HttpResponse | calls.FailedCall | None:
        if path is None or self.profile.http_port is None:
            return None
        return calls.send_http_get(
            self.kube, self.namespace, pod_name, self.profile.http_port, path, timeout_seconds
        )

    def read_raft_status(
        self, pod_name: str, timeout_seconds: float | None = None
    ) -> tuple[dict[str, RaftGroupView] | None, ProbeResult]:
        """Query a pod's raft status and return ``(status by raft group, error)``.

        On success, the error is an empty ProbeResult. On failure, the status is None.
        """
        response = calls.read_raft_status(self.kube, self.namespace, pod_name, self.profile, timeout_seconds)
        if isinstance(response, calls.FailedCall):
            return None, response.failure
        return response, NOT_QUERIED


def read_revision_templates(kube: Kube, statefulset: Object) -> dict[str, Object]:
    """Return a StatefulSet's pod templates by revision name. Without permission, only the newest."""
    revisions = []
    with contextlib.suppress(Forbidden):  # in the namespace of a restore test, which has only one revision
        revisions = kube.list_objects("ControllerRevision", statefulset["metadata"]["namespace"]).items
    return next_pod.index_templates_by_revision(revisions, statefulset)


def _parse_member_pvcs(
    raw_pvcs: list[Object],
    ordinals_by_pvc: Mapping[str, int],
    mounts: Mapping[str, tuple[PvcMount, ...]],
    usage_by_node: cluster_views.VolumeUsageByNode,
) -> dict[int, Pvc]:
    """Return the members' PVCs by ordinal. Other PVCs in the list are ignored."""
    pvcs = {}
    for raw_pvc in raw_pvcs:
        name = raw_pvc["metadata"]["name"]
        if name in ordinals_by_pvc:
            ordinal = ordinals_by_pvc[name]
            pvcs[ordinal] = cluster_views.parse_pvc(raw_pvc, ordinal, mounts.get(name, ()), usage_by_node)
    return pvcs


def _find_other_pods_writing_to_pvcs(
    ordinals_by_pvc: Mapping[str, int], mounts: Mapping[str, tuple[PvcMount, ...]]
) -> Iterator[tuple[str, int]]:
    """Find pods, other than the member's own, that can write to a member's PVC.

    Yield each such pod's name with the ordinal of the member that owns the PVC.
    """
    for pvc_name, ordinal in ordinals_by_pvc.items():
        for pod_name in cluster_views.list_other_pods_writing_to_pvc(mounts.get(pvc_name, ()), ordinal):
            yield pod_name, ordinal


def _list_peers_to_query(member: Member, members: Iterable[Member]) -> list[Member]:
    """Return the other members that lead a raft group, or all of them if the leadership may have changed."""
    peers = [peer for peer in members if peer.ordinal != member.ordinal]
    leadership = _get_leader_and_term_by_group(member)
    leader_ids = {leader for leader, _term in leadership.values()}
    if None in leader_ids or any(_get_leader_and_term_by_group(peer) != leadership for peer in peers):
        return peers
    return [peer for peer in peers if peer.id in leader_ids]


def _get_leader_and_term_by_group(member: Member) -> dict[str, tuple[int | None, int | None]]:
    return {group: (view.leader, view.term) for group, view in (member.raft or {}).items()}


def _refresh_member(
    member: Member, pod: Pod | None, raft: tuple[dict[str, RaftGroupView] | None, ProbeResult] | None
) -> Member:
    """Return the member with its pod updated, and with its raft status updated if ``raft`` is given.

    Otherwise the old raft status is kept, unless the server process has changed since.
    """
    if raft is not None:
        views, error = raft
        return replace(member, pod=pod, raft=views, raft_error=error)
    if pod and member.pod and _get_process_identity(pod) == _get_process_identity(member.pod):
        return replace(member, pod=pod)
    return replace(member, pod=pod, raft=None, raft_error=CONTAINER_NOT_STARTED)


def _get_process_identity(pod: Pod) -> tuple[str, int, bool]:
    return pod.uid, pod.restart_count, pod.container_running


def _parse_health_reply(
    response: HttpResponse | calls.FailedCall | None, parse: Callable[[int, bytes], ProbeResult]
) -> ProbeResult:
    if response is None:
        return NOT_QUERIED
    return (
        response.failure if isinstance(response, calls.FailedCall) else parse(response.status, response.body)
    )
