# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One pass over a cluster and all its members, concurrently, into one Observation. No verdict here."""

from __future__ import annotations

import time
import typing as t
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from ..aliases import Object
from ..errors import call_or_describe_error
from ..k8s.client import Kube, ObjectList
from ..k8s.connections import MAX_POOL_CONNECTIONS
from ..k8s.event_messages import find_pod_creation_error
from ..k8s.lookups import list_object_events
from ..k8s.pod_references import find_config_references
from ..k8s.rest import HttpResponse
from ..server import calls, metrics
from ..server.calls import RecordComparer
from ..server.content import RecordComparison
from ..server.metrics import ProbeResult, RaftGroupView
from ..server.profiles import DEFAULT_SNAPSHOT_BEHAVIOR, INTERNAL_KEY_PREFIX, Profile
from . import content, scheduling
from . import views as cluster_views
from .content import ComparableMembers
from .members import find_orphaned_pods
from .model import Member, Observation, Pod, Pvc, PvcMount, Reason, StatefulSetView, VolumeUsage
from .related_objects import (
    CrashLogCache,
    NodeReader,
    RelatedObjectReader,
    add_autoscaler_status,
    add_crash_log,
    value_or_none,
)

SHORT_TIMEOUT_SECONDS = 1.0  # seconds
COMPARE_AUTO, COMPARE_FULL, COMPARE_OFF = "auto", "full", "off"
COMPARE_IF_LOG_PURGED = (
    "purged"  # no option's value: as full, but for logs that reach back to their beginning
)
NOT_QUERIED = ProbeResult(None)
CONTAINER_NOT_STARTED = ProbeResult(False, "not_started", "its container does not run")


class PendingMemberQueries(t.NamedTuple):
    """The questions to one member, under way."""

    ready: Future[HttpResponse | calls.FailedCall | None]
    alive: Future[HttpResponse | calls.FailedCall | None]
    raft: Future[tuple[dict[str, RaftGroupView] | None, ProbeResult]]


class ComparisonCache:
    """What was found when the members' content was last compared: it holds while the same processes run."""

    MATCH_TTL_SECONDS, MISMATCH_TTL_SECONDS = 30.0, 2.0  # seconds for which it is believed

    def __init__(self) -> None:
        self._expires_at = 0.0
        self._cache_keys: dict[int, tuple[object, ...]] = {}
        self._comparisons: dict[int, RecordComparison] = {}

    def lookup(self, processes: t.Mapping[int, tuple[object, ...]]) -> dict[int, RecordComparison] | None:
        """It, where it has all of these processes and is not too old. :param processes: by ordinal."""
        if time.monotonic() > self._expires_at or not processes.items() <= self._cache_keys.items():
            return None
        return {ordinal: self._comparisons[ordinal] for ordinal in processes}

    def store(self, processes: dict[int, tuple[object, ...]], found: dict[int, RecordComparison]) -> None:
        """Remember it."""
        different = any(each != RecordComparison(each.record_count) for each in found.values())
        believed = self.MISMATCH_TTL_SECONDS if different else self.MATCH_TTL_SECONDS
        self._expires_at = time.monotonic() + believed
        self._cache_keys = processes
        self._comparisons = found


@dataclass(frozen=True)
class Observer:
    """Looks at one cluster; keep one for a whole wait, so that connections are reused."""

    kube: Kube
    namespace: str
    name: str
    profile: Profile
    measure: bool = True  # ask the nodes what the volumes have left
    # Is this pod about to go? Its address swallows what is sent to it, so that it is not waited for.
    leaving: t.Callable[[int, Pod, StatefulSetView], bool] = lambda ordinal, pod, sts: False
    # Compare what members hold: where it may differ, always (``full``), or never (``off``).
    content: str = COMPARE_AUTO
    comparison_cache: ComparisonCache = field(default_factory=ComparisonCache, compare=False)
    crash_log_cache: CrashLogCache = field(default_factory=dict, compare=False)  # by servers that have ended
    restart_pod_uids: frozenset[str] = frozenset()  # UIDs of pods that are to be made anew as they are
    # the profile of the set as each look finds it, where nobody has read the set before
    profile_of: t.Callable[[Object | None], Profile] | None = None
    # Record a snapshot install on the StatefulSet. For operations that write, outside check mode.
    records_installs: bool = False

    def observe(self) -> Observation:
        """One pass."""
        start = time.monotonic()
        before = self.kube.request_count
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            seen = self._read_cluster(pool)
        if self.records_installs:
            seen = self._record_snapshot_installs(seen)

        took_ms = round((time.monotonic() - start) * 1000)
        return replace(seen, duration_ms=took_ms, request_count=self.kube.request_count - before)

    def _record_snapshot_installs(self, seen: Observation) -> Observation:
        """Return the observation with the annotated StatefulSet. The next pass retries a failed write."""
        value = content.build_snapshot_installs_annotation(seen)
        if value is None or seen.sts is None:
            return seen
        meta = {
            "resourceVersion": seen.sts.resource_version,
            "annotations": {content.SNAPSHOT_INSTALLS_ANNOTATION: value},
        }
        sts = call_or_describe_error(
            Reason, self.kube.merge_patch, "StatefulSet", self.namespace, self.name, {"metadata": meta}
        )
        if isinstance(sts, Reason):
            return seen
        written = sts["metadata"]
        view = replace(
            seen.sts, annotations=written["annotations"], resource_version=written["resourceVersion"]
        )
        return replace(seen, sts=view)

    def refresh_pods(self, before: Observation, query_raft: bool) -> Observation:
        """The set and its pods anew, and the raft of all where it is asked; all else as it was ``before``:
        enough to tell of, never to act on.
        """
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            found = pool.submit(self.kube.get, "StatefulSet", self.name, self.namespace)
            pods = self.kube.list_objects("Pod", self.namespace)
            sts = found.result()
            owned = cluster_views.find_owned_pods(pods.items, sts)
            views = self._build_pod_views(owned, [m.ordinal for m in before.members])

            asked = {}
            for ordinal, pod in views.items():
                if query_raft and pod and pod.container_running:
                    asked[ordinal] = pool.submit(self.read_raft_status, pod.name, SHORT_TIMEOUT_SECONDS)

            members = []
            for m in before.members:
                raft = asked[m.ordinal].result() if m.ordinal in asked else None
                members.append(_refresh_member(m, views[m.ordinal], raft))

        view = self._parse_statefulset(sts)
        return replace(
            before,
            timestamp=self.kube.now(),
            sts=view,
            members=tuple(members),
            pods_resource_version=pods.resource_version,
        )

    def _parse_statefulset(self, sts: Object | None) -> StatefulSetView | None:
        if sts is None:
            return None
        return replace(
            cluster_views.parse_statefulset(sts, self.profile), restart_pod_uids=self.restart_pod_uids
        )

    def _build_pod_views(
        self, owned: t.Mapping[int, Object], ordinals: t.Iterable[int]
    ) -> dict[int, Pod | None]:
        views: dict[int, Pod | None] = dict.fromkeys(ordinals)
        for ordinal in views.keys() & owned.keys():
            pod = owned[ordinal]
            view = cluster_views.parse_pod(pod, self.profile.container_name)
            view = add_crash_log(self.kube, self.namespace, view, pod, self.crash_log_cache)
            views[ordinal] = add_autoscaler_status(self.kube, self.namespace, view)
        return views

    def _read_cluster(self, pool: ThreadPoolExecutor) -> Observation:
        found = pool.submit(self.kube.get, "StatefulSet", self.name, self.namespace)
        around = RelatedObjectReader(pool, self.kube, self.namespace)
        pods = self.kube.list_objects("Pod", self.namespace)
        sts = found.result()

        observer = self
        if self.profile_of:
            observer = replace(self, profile=self.profile_of(sts))
        return observer._build_observation(pool, around, pods, sts)

    def _build_observation(
        self, pool: ThreadPoolExecutor, around: RelatedObjectReader, pods: ObjectList, sts: Object | None
    ) -> Observation:
        view = self._parse_statefulset(sts)
        owned = cluster_views.find_owned_pods(pods.items, sts)
        seen = self._build_pod_views(owned, cluster_views.list_desired_ordinals(view))

        asked = self._query_running_members(pool, seen, view)
        mounted = self._fetch_required_config_maps(pool, sts)
        running = {pod.node for pod in seen.values() if pod and pod.node}
        nodes = NodeReader(pool, self.kube, self.namespace, running, self.measure)
        if view and None in seen.values():
            view = replace(view, pod_create_error=self._read_pod_create_error(view))

        claim_names = {view.pvc_name(o): o for o in seen} if view else {}
        mounts = cluster_views.find_pvc_mounts(pods.items, sts)
        live_claims = value_or_none(around.pvcs.result())
        claims = _parse_member_pvcs(live_claims or [], claim_names, mounts, nodes.collect_volume_usage())
        if self.measure:
            claims = self._mark_unmeasurable_pvcs(pool, claims)

        node_views, nodes_unknown = nodes.collect_node_views()
        members = tuple(self._build_member(o, pod, claims.get(o), asked.get(o)) for o, pod in seen.items())

        strangers = owned if sts else find_orphaned_pods(pods.items, self.name)
        foreign_pods = [pod["metadata"]["name"] for o, pod in strangers.items() if o not in seen]
        pod_names = [f"{self.name}-{o}" for o in seen]

        return Observation(
            timestamp=self.kube.now(),
            duration_ms=0,
            request_count=0,
            sts=view,
            members=members,
            pods_resource_version=pods.resource_version,
            foreign_pods=tuple(foreign_pods),
            missing_config_maps=tuple(name for name, found in mounted.items() if found.result() is None),
            foreign_pvc_writers=tuple(_find_foreign_pvc_writers(claim_names, mounts)),
            nodes=node_views,
            unschedulable_reasons=self._find_unschedulable_members(
                {o: pod for o, pod in owned.items() if o in seen}, nodes, claims
            ),
            pvcs_readable=live_claims is not None,
            read_errors=around.list_read_errors() + nodes_unknown,
            profile=self.profile.name,
            snapshot_behavior=self.profile.raft_snapshots,
            content_comparisons=self._compare_content_if_needed(pool, members),
            **around.build_observation_fields({self.name, *pod_names, *claim_names}, sts),
        )

    def _find_unschedulable_members(
        self, pods: t.Mapping[int, Object], nodes: NodeReader, claims: t.Mapping[int, Pvc]
    ) -> dict[int, str]:
        """Members that no node would take again; others are asked only where their own would not."""
        closed = nodes.find_scheduling_obstacles(pods)
        every = (
            value_or_none(call_or_describe_error(Reason, self.kube.list_objects, "Node")) if closed else None
        )
        if every is None:  # few may list them: the scheduler has the last word
            return {}

        found = {}
        for ordinal, why in closed.items():
            name = claims[ordinal].volume if ordinal in claims else ""
            volume = (
                value_or_none(call_or_describe_error(Reason, self.kube.get, "PersistentVolume", name))
                if name
                else None
            )
            taken = [pod["spec"].get("nodeName", "") for other, pod in pods.items() if other != ordinal]
            if not scheduling.list_schedulable_nodes(pods[ordinal], volume, every.items, taken):
                found[ordinal] = f"{why}, and no other would take its pod and its volume"
        return found

    def _mark_unmeasurable_pvcs(self, pool: ThreadPoolExecutor, claims: dict[int, Pvc]) -> dict[int, Pvc]:
        """The claims; those are marked whose volume is of a kind that no kubelet measures."""
        asked = {}
        for ordinal, claim in claims.items():
            if claim.volume and not isinstance(claim.usage, VolumeUsage):
                asked[ordinal] = pool.submit(
                    call_or_describe_error, Reason, self.kube.get, "PersistentVolume", claim.volume
                )

        found = dict(claims)
        for ordinal, answer in asked.items():
            volume = value_or_none(answer.result())
            if volume and not cluster_views.has_kubelet_stats(volume):
                found[ordinal] = replace(claims[ordinal], usage=cluster_views.HOST_PATH_HAS_NO_STATS)
        return found

    def _fetch_required_config_maps(
        self, pool: ThreadPoolExecutor, sts: Object | None
    ) -> dict[str, Future[Object | Reason | None]]:
        """Those that no pod starts without; one that may not be read is taken for there."""
        named = find_config_references(sts["spec"]["template"]) if sts else {}
        return {
            name: pool.submit(call_or_describe_error, Reason, self.kube.get, kind, name, self.namespace)
            for (kind, name), needed in named.items()
            if needed and kind == "ConfigMap"
        }

    def _compare_content_if_needed(
        self, pool: ThreadPoolExecutor, members: tuple[Member, ...]
    ) -> t.Mapping[int, RecordComparison] | None:
        """What the members hold beside each other, by ordinal; None where nobody has to be asked."""
        if self.content == COMPARE_OFF:
            return None

        full = self.content == COMPARE_FULL
        thorough = full or self.content == COMPARE_IF_LOG_PURGED
        snapshots = self.profile.raft_snapshots
        group = self.profile.kv_raft_group
        if content.has_separate_clusters(members, group):
            return self._compare_separate_clusters(pool, members)
        if snapshots == DEFAULT_SNAPSHOT_BEHAVIOR and not thorough:
            return None

        found = content.find_comparable_members(members, group, snapshots, full)
        if found is None:
            return None

        processes = {m.ordinal: content.build_content_cache_key(m, snapshots) for m in found.members}
        compared = None if thorough else self.comparison_cache.lookup(processes)
        if compared is None:
            compared = self._compare_content(pool, found)
            self.comparison_cache.store(processes, compared)
        return compared

    def _compare_content(
        self, pool: ThreadPoolExecutor, found: ComparableMembers
    ) -> dict[int, RecordComparison]:
        pods = {}
        images = set()
        for m in found.members:
            if m.pod:
                pods[m.id] = m.pod.name
                images.add(m.pod.image)

        whole = found.is_first_term and self.content == COMPARE_AUTO
        comparer = RecordComparer(
            self.kube,
            self.namespace,
            self.profile,
            pool,
            members_run_same_release=len(images) == 1,
            leader_has_all_records=whole,
        )
        told = comparer.compare(pods, found.leader_id)
        return {m.ordinal: told[m.id] for m in found.members}

    def _compare_separate_clusters(
        self, pool: ThreadPoolExecutor, members: tuple[Member, ...]
    ) -> t.Mapping[int, RecordComparison] | None:
        """Members that have nothing to do with each other, where none of them holds a record."""
        if INTERNAL_KEY_PREFIX not in self.profile.listable_key_prefixes:
            return None  # it does not list what brokers write

        snapshots = self.profile.raft_snapshots
        processes = {m.ordinal: content.build_content_cache_key(m, snapshots) for m in members if m.pod}
        found = self.comparison_cache.lookup(processes)
        if found is None:
            comparer = RecordComparer(self.kube, self.namespace, self.profile, pool)
            found = {m.ordinal: comparer.count_member_records(m.pod.name) for m in members if m.pod}
            self.comparison_cache.store(processes, found)

        nothing = all(each == RecordComparison() for each in found.values())
        return found if nothing else None

    def _read_pod_create_error(self, sts: StatefulSetView) -> str:
        return find_pod_creation_error(list_object_events(self.kube, self.namespace, sts.uid))

    def _query_running_members(
        self, pool: ThreadPoolExecutor, pods: t.Mapping[int, Pod | None], sts: StatefulSetView | None
    ) -> dict[int, PendingMemberQueries]:
        """Every member whose container runs."""
        asked = {}
        for ordinal, pod in pods.items():
            if pod and pod.container_running:
                patience = self._choose_query_timeout(ordinal, pod, sts)
                asked[ordinal] = self._query_member(pool, pod.name, patience)
        return asked

    def _choose_query_timeout(self, ordinal: int, pod: Pod, sts: StatefulSetView | None) -> float | None:
        return SHORT_TIMEOUT_SECONDS if sts and self.leaving(ordinal, pod, sts) else None

    def _query_member(
        self, pool: ThreadPoolExecutor, pod: str, seconds: float | None
    ) -> PendingMemberQueries:
        return PendingMemberQueries(
            ready=pool.submit(self._query_health_endpoint, pod, self.profile.ready_path, seconds),
            alive=pool.submit(self._query_health_endpoint, pod, self.profile.alive_path, seconds),
            raft=pool.submit(self.read_raft_status, pod, seconds),
        )

    def _build_member(
        self, ordinal: int, pod: Pod | None, claim: Pvc | None, asked: PendingMemberQueries | None
    ) -> Member:
        member_id = self.profile.member_id(ordinal)
        if asked is None:
            return Member(
                ordinal,
                member_id,
                pod,
                claim,
                CONTAINER_NOT_STARTED,
                CONTAINER_NOT_STARTED,
                None,
                CONTAINER_NOT_STARTED,
            )

        ready = _parse_health_reply(asked.ready.result(), metrics.parse_readiness_reply)
        alive = _parse_health_reply(asked.alive.result(), metrics.parse_liveness_reply)
        raft, raft_error = asked.raft.result()
        return Member(ordinal, member_id, pod, claim, ready, alive, raft, raft_error)

    def _query_health_endpoint(
        self, pod: str, path: str | None, seconds: float | None
    ) -> HttpResponse | calls.FailedCall | None:
        if path is None or self.profile.http_port is None:
            return None
        return calls.send_http_get(self.kube, self.namespace, pod, self.profile.http_port, path, seconds)

    def read_raft_status(
        self, pod: str, seconds: float | None = None
    ) -> tuple[dict[str, RaftGroupView] | None, ProbeResult]:
        """What one pod says of every raft group, or why it says nothing."""
        said = calls.read_raft_status(self.kube, self.namespace, pod, self.profile, seconds)
        if isinstance(said, calls.FailedCall):
            return None, said.failure
        return said, NOT_QUERIED


def _parse_member_pvcs(
    listed: list[Object],
    names: t.Mapping[str, int],
    mounts: t.Mapping[str, tuple[PvcMount, ...]],
    measured: cluster_views.VolumeUsageByNode,
) -> dict[int, Pvc]:
    """The members' claims by ordinal; ``names`` are theirs."""
    found = {}
    for claim in listed:
        name = claim["metadata"]["name"]
        if name in names:
            ordinal = names[name]
            found[ordinal] = cluster_views.parse_pvc(claim, ordinal, mounts.get(name, ()), measured)
    return found


def _find_foreign_pvc_writers(
    names: t.Mapping[str, int], mounts: t.Mapping[str, tuple[PvcMount, ...]]
) -> t.Iterator[tuple[str, int]]:
    """Pods that mount a member's claim and are not that member; ``names`` are the claims'."""
    for claim, ordinal in names.items():
        for pod in cluster_views.list_foreign_writers(mounts.get(claim, ()), ordinal):
            yield pod, ordinal


def _refresh_member(
    m: Member, pod: Pod | None, raft: tuple[dict[str, RaftGroupView] | None, ProbeResult] | None
) -> Member:
    """What a process said before holds for that process only."""
    if raft is not None:
        views, error = raft
        return replace(m, pod=pod, raft=views, raft_error=error)
    if pod and m.pod and _get_process_identity(pod) == _get_process_identity(m.pod):
        return replace(m, pod=pod)
    return replace(m, pod=pod, raft=None, raft_error=CONTAINER_NOT_STARTED)


def _get_process_identity(pod: Pod) -> tuple[str, int, bool]:
    return pod.uid, pod.restart_count, pod.container_running


def _parse_health_reply(
    said: HttpResponse | calls.FailedCall | None, parse: t.Callable[[int, bytes], ProbeResult]
) -> ProbeResult:
    if said is None:
        return NOT_QUERIED
    return said.failure if isinstance(said, calls.FailedCall) else parse(said.status, said.body)
