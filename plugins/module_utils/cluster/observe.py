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
from . import content, places
from . import views as cluster_views
from .content import Comparable
from .members import orphans
from .model import Claim, Member, Mount, Observation, Pod, Reason, SetView, Usage
from .surroundings import KubernetesFacts, Nodes, Said, learned, with_last_words, with_room

HASTE = 1.0  # seconds
AUTO, FULL, OFF = "auto", "full", "off"
PURGED = "purged"  # no option's value: as full, but for logs that reach back to their beginning
NOT_ASKED = ProbeResult(None)
NOT_STARTED = ProbeResult(False, "not_started", "its container does not run")


class PendingAnswers(t.NamedTuple):
    """The questions to one member, under way."""

    ready: Future[HttpResponse | calls.FailedCall | None]
    alive: Future[HttpResponse | calls.FailedCall | None]
    raft: Future[tuple[dict[str, RaftGroupView] | None, ProbeResult]]


class LastComparison:
    """What was found when the members' content was last compared: it holds while the same processes run."""

    SAME, DIFFERENT = 30.0, 2.0  # seconds for which it is believed

    def __init__(self) -> None:
        self._until = 0.0
        self._processes: dict[int, tuple[object, ...]] = {}
        self._found: dict[int, RecordComparison] = {}

    def recall(self, processes: t.Mapping[int, tuple[object, ...]]) -> dict[int, RecordComparison] | None:
        """It, where it has all of these processes and is not too old. :param processes: by ordinal."""
        if time.monotonic() > self._until or not processes.items() <= self._processes.items():
            return None
        return {ordinal: self._found[ordinal] for ordinal in processes}

    def keep(self, processes: dict[int, tuple[object, ...]], found: dict[int, RecordComparison]) -> None:
        """Remember it."""
        different = any(each != RecordComparison(each.record_count) for each in found.values())
        believed = self.DIFFERENT if different else self.SAME
        self._until = time.monotonic() + believed
        self._processes = processes
        self._found = found


@dataclass(frozen=True)
class Observer:
    """Looks at one cluster; keep one for a whole wait, so that connections are reused."""

    kube: Kube
    namespace: str
    name: str
    profile: Profile
    measure: bool = True  # ask the nodes what the volumes have left
    # Is this pod about to go? Its address swallows what is sent to it, so that it is not waited for.
    leaving: t.Callable[[int, Pod, SetView], bool] = lambda ordinal, pod, sts: False
    # Compare what members hold: where it may differ, always (``full``), or never (``off``).
    content: str = AUTO
    last: LastComparison = field(default_factory=LastComparison, compare=False)
    said: Said = field(default_factory=dict, compare=False)  # by servers that have ended
    restarting: frozenset[str] = frozenset()  # UIDs of pods that are to be made anew as they are
    # the profile of the set as each look finds it, where nobody has read the set before
    profile_of: t.Callable[[Object | None], Profile] | None = None
    # Record a snapshot install on the StatefulSet. For operations that write, outside check mode.
    records_installs: bool = False

    def look(self) -> Observation:
        """One pass."""
        start = time.monotonic()
        before = self.kube.request_count
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            seen = self._look(pool)
        if self.records_installs:
            seen = self._record_installs(seen)

        took_ms = round((time.monotonic() - start) * 1000)
        return replace(seen, took_ms=took_ms, requests=self.kube.request_count - before)

    def _record_installs(self, seen: Observation) -> Observation:
        """Return the observation with the annotated StatefulSet. The next pass retries a failed write."""
        value = content.installs_to_record(seen)
        if value is None or seen.set is None:
            return seen
        meta = {"resourceVersion": seen.set.version, "annotations": {content.SNAPSHOT_INSTALLS: value}}
        sts = call_or_describe_error(
            Reason, self.kube.merge_patch, "StatefulSet", self.namespace, self.name, {"metadata": meta}
        )
        if isinstance(sts, Reason):
            return seen
        written = sts["metadata"]
        view = replace(seen.set, annotations=written["annotations"], version=written["resourceVersion"])
        return replace(seen, set=view)

    def refresh_pods(self, before: Observation, ask: bool) -> Observation:
        """The set and its pods anew, and the raft of all where it is asked; all else as it was ``before``:
        enough to tell of, never to act on.
        """
        with ThreadPoolExecutor(max_workers=MAX_POOL_CONNECTIONS) as pool:
            found = pool.submit(self.kube.get, "StatefulSet", self.name, self.namespace)
            pods = self.kube.list_objects("Pod", self.namespace)
            sts = found.result()
            owned = cluster_views.owned(pods.items, sts)
            views = self._pod_views(owned, [m.ordinal for m in before.members])

            asked = {}
            for ordinal, pod in views.items():
                if ask and pod and pod.started:
                    asked[ordinal] = pool.submit(self.raft, pod.name, HASTE)

            members = []
            for m in before.members:
                raft = asked[m.ordinal].result() if m.ordinal in asked else None
                members.append(_again(m, views[m.ordinal], raft))

        view = self._set_view(sts)
        return replace(
            before, at=self.kube.now(), set=view, members=tuple(members), version=pods.resource_version
        )

    def _set_view(self, sts: Object | None) -> SetView | None:
        if sts is None:
            return None
        return replace(cluster_views.set_view(sts, self.profile), restarting=self.restarting)

    def _pod_views(self, owned: t.Mapping[int, Object], ordinals: t.Iterable[int]) -> dict[int, Pod | None]:
        views: dict[int, Pod | None] = dict.fromkeys(ordinals)
        for ordinal in views.keys() & owned.keys():
            pod = owned[ordinal]
            view = cluster_views.pod_view(pod, self.profile.container_name)
            view = with_last_words(self.kube, self.namespace, view, pod, self.said)
            views[ordinal] = with_room(self.kube, self.namespace, view)
        return views

    def _look(self, pool: ThreadPoolExecutor) -> Observation:
        found = pool.submit(self.kube.get, "StatefulSet", self.name, self.namespace)
        around = KubernetesFacts(pool, self.kube, self.namespace)
        pods = self.kube.list_objects("Pod", self.namespace)
        sts = found.result()

        observer = self
        if self.profile_of:
            observer = replace(self, profile=self.profile_of(sts))
        return observer._observation(pool, around, pods, sts)

    def _observation(
        self, pool: ThreadPoolExecutor, around: KubernetesFacts, pods: ObjectList, sts: Object | None
    ) -> Observation:
        view = self._set_view(sts)
        owned = cluster_views.owned(pods.items, sts)
        seen = self._pod_views(owned, cluster_views.ordinals(view))

        asked = self._ask_all(pool, seen, view)
        mounted = self._config_maps(pool, sts)
        running = {pod.node for pod in seen.values() if pod and pod.node}
        nodes = Nodes(pool, self.kube, self.namespace, running, self.measure)
        if view and None in seen.values():
            view = replace(view, create_failure=self._create_failure(view))

        claim_names = {view.claim(o): o for o in seen} if view else {}
        mounts = cluster_views.mounts(pods.items, sts)
        live_claims = learned(around.claims.result())
        claims = _claims(live_claims or [], claim_names, mounts, nodes.measured())
        if self.measure:
            claims = self._without_statistics(pool, claims)

        node_views, nodes_unknown = nodes.views()
        members = tuple(self._member(o, pod, claims.get(o), asked.get(o)) for o, pod in seen.items())

        strangers = owned if sts else orphans(pods.items, self.name)
        foreign_pods = [pod["metadata"]["name"] for o, pod in strangers.items() if o not in seen]
        pod_names = [f"{self.name}-{o}" for o in seen]

        return Observation(
            at=self.kube.now(),
            took_ms=0,
            requests=0,
            set=view,
            members=members,
            version=pods.resource_version,
            foreign_pods=tuple(foreign_pods),
            missing=tuple(name for name, found in mounted.items() if found.result() is None),
            intruders=tuple(_intruders(claim_names, mounts)),
            nodes=node_views,
            nowhere_to_go=self._nowhere_to_go(
                {o: pod for o, pod in owned.items() if o in seen}, nodes, claims
            ),
            claims_known=live_claims is not None,
            unknown=around.unknown() + nodes_unknown,
            profile=self.profile.name,
            snapshots=self.profile.raft_snapshots,
            content=self._compared(pool, members),
            **around.facts({self.name, *pod_names, *claim_names}, sts),
        )

    def _nowhere_to_go(
        self, pods: t.Mapping[int, Object], nodes: Nodes, claims: t.Mapping[int, Claim]
    ) -> dict[int, str]:
        """Members that no node would take again; others are asked only where their own would not."""
        closed = nodes.closed(pods)
        every = learned(call_or_describe_error(Reason, self.kube.list_objects, "Node")) if closed else None
        if every is None:  # few may list them: the scheduler has the last word
            return {}

        found = {}
        for ordinal, why in closed.items():
            name = claims[ordinal].volume if ordinal in claims else ""
            volume = (
                learned(call_or_describe_error(Reason, self.kube.get, "PersistentVolume", name))
                if name
                else None
            )
            taken = [pod["spec"].get("nodeName", "") for other, pod in pods.items() if other != ordinal]
            if not places.open_to(pods[ordinal], volume, every.items, taken):
                found[ordinal] = f"{why}, and no other would take its pod and its volume"
        return found

    def _without_statistics(self, pool: ThreadPoolExecutor, claims: dict[int, Claim]) -> dict[int, Claim]:
        """The claims; those are marked whose volume is of a kind that no kubelet measures."""
        asked = {}
        for ordinal, claim in claims.items():
            if claim.volume and not isinstance(claim.usage, Usage):
                asked[ordinal] = pool.submit(
                    call_or_describe_error, Reason, self.kube.get, "PersistentVolume", claim.volume
                )

        found = dict(claims)
        for ordinal, answer in asked.items():
            volume = learned(answer.result())
            if volume and not cluster_views.measurable(volume):
                found[ordinal] = replace(claims[ordinal], usage=cluster_views.UNMEASURABLE)
        return found

    def _config_maps(
        self, pool: ThreadPoolExecutor, sts: Object | None
    ) -> dict[str, Future[Object | Reason | None]]:
        """Those that no pod starts without; one that may not be read is taken for there."""
        named = find_config_references(sts["spec"]["template"]) if sts else {}
        return {
            name: pool.submit(call_or_describe_error, Reason, self.kube.get, kind, name, self.namespace)
            for (kind, name), needed in named.items()
            if needed and kind == "ConfigMap"
        }

    def _compared(
        self, pool: ThreadPoolExecutor, members: tuple[Member, ...]
    ) -> t.Mapping[int, RecordComparison] | None:
        """What the members hold beside each other, by ordinal; None where nobody has to be asked."""
        if self.content == OFF:
            return None

        full = self.content == FULL
        thorough = full or self.content == PURGED
        snapshots = self.profile.raft_snapshots
        group = self.profile.kv_raft_group
        if content.apart(members, group):
            return self._held(pool, members)
        if snapshots == DEFAULT_SNAPSHOT_BEHAVIOR and not thorough:
            return None

        found = content.comparable(members, group, snapshots, full)
        if found is None:
            return None

        processes = {m.ordinal: content.process(m, snapshots) for m in found.members}
        compared = None if thorough else self.last.recall(processes)
        if compared is None:
            compared = self._compare(pool, found)
            self.last.keep(processes, compared)
        return compared

    def _compare(self, pool: ThreadPoolExecutor, found: Comparable) -> dict[int, RecordComparison]:
        pods = {}
        images = set()
        for m in found.members:
            if m.pod:
                pods[m.id] = m.pod.name
                images.add(m.pod.image)

        whole = found.first_term and self.content == AUTO
        comparer = RecordComparer(
            self.kube,
            self.namespace,
            self.profile,
            pool,
            members_run_same_release=len(images) == 1,
            leader_has_all_records=whole,
        )
        told = comparer.compare(pods, found.leader)
        return {m.ordinal: told[m.id] for m in found.members}

    def _held(
        self, pool: ThreadPoolExecutor, members: tuple[Member, ...]
    ) -> t.Mapping[int, RecordComparison] | None:
        """Members that have nothing to do with each other, where none of them holds a record."""
        if INTERNAL_KEY_PREFIX not in self.profile.listable_key_prefixes:
            return None  # it does not list what brokers write

        snapshots = self.profile.raft_snapshots
        processes = {m.ordinal: content.process(m, snapshots) for m in members if m.pod}
        found = self.last.recall(processes)
        if found is None:
            comparer = RecordComparer(self.kube, self.namespace, self.profile, pool)
            found = {m.ordinal: comparer.count_member_records(m.pod.name) for m in members if m.pod}
            self.last.keep(processes, found)

        nothing = all(each == RecordComparison() for each in found.values())
        return found if nothing else None

    def _create_failure(self, sts: SetView) -> str:
        return find_pod_creation_error(list_object_events(self.kube, self.namespace, sts.uid))

    def _ask_all(
        self, pool: ThreadPoolExecutor, pods: t.Mapping[int, Pod | None], sts: SetView | None
    ) -> dict[int, PendingAnswers]:
        """Every member whose container runs."""
        asked = {}
        for ordinal, pod in pods.items():
            if pod and pod.started:
                patience = self._patience(ordinal, pod, sts)
                asked[ordinal] = self._asked(pool, pod.name, patience)
        return asked

    def _patience(self, ordinal: int, pod: Pod, sts: SetView | None) -> float | None:
        return HASTE if sts and self.leaving(ordinal, pod, sts) else None

    def _asked(self, pool: ThreadPoolExecutor, pod: str, seconds: float | None) -> PendingAnswers:
        return PendingAnswers(
            ready=pool.submit(self._ask, pod, self.profile.ready_path, seconds),
            alive=pool.submit(self._ask, pod, self.profile.alive_path, seconds),
            raft=pool.submit(self.raft, pod, seconds),
        )

    def _member(
        self, ordinal: int, pod: Pod | None, claim: Claim | None, asked: PendingAnswers | None
    ) -> Member:
        member_id = self.profile.member_id(ordinal)
        if asked is None:
            return Member(ordinal, member_id, pod, claim, NOT_STARTED, NOT_STARTED, None, NOT_STARTED)

        ready = _read(asked.ready.result(), metrics.parse_readiness_reply)
        alive = _read(asked.alive.result(), metrics.parse_liveness_reply)
        raft, raft_error = asked.raft.result()
        return Member(ordinal, member_id, pod, claim, ready, alive, raft, raft_error)

    def _ask(
        self, pod: str, path: str | None, seconds: float | None
    ) -> HttpResponse | calls.FailedCall | None:
        if path is None or self.profile.http_port is None:
            return None
        return calls.send_http_get(self.kube, self.namespace, pod, self.profile.http_port, path, seconds)

    def raft(
        self, pod: str, seconds: float | None = None
    ) -> tuple[dict[str, RaftGroupView] | None, ProbeResult]:
        """What one pod says of every raft group, or why it says nothing."""
        said = calls.read_raft_status(self.kube, self.namespace, pod, self.profile, seconds)
        if isinstance(said, calls.FailedCall):
            return None, said.failure
        return said, NOT_ASKED


def _claims(
    listed: list[Object],
    names: t.Mapping[str, int],
    mounts: t.Mapping[str, tuple[Mount, ...]],
    measured: cluster_views.Measured,
) -> dict[int, Claim]:
    """The members' claims by ordinal; ``names`` are theirs."""
    found = {}
    for claim in listed:
        name = claim["metadata"]["name"]
        if name in names:
            ordinal = names[name]
            found[ordinal] = cluster_views.claim_view(claim, ordinal, mounts.get(name, ()), measured)
    return found


def _intruders(
    names: t.Mapping[str, int], mounts: t.Mapping[str, tuple[Mount, ...]]
) -> t.Iterator[tuple[str, int]]:
    """Pods that mount a member's claim and are not that member; ``names`` are the claims'."""
    for claim, ordinal in names.items():
        for pod in cluster_views.intruders(mounts.get(claim, ()), ordinal):
            yield pod, ordinal


def _again(
    m: Member, pod: Pod | None, raft: tuple[dict[str, RaftGroupView] | None, ProbeResult] | None
) -> Member:
    """What a process said before holds for that process only."""
    if raft is not None:
        views, error = raft
        return replace(m, pod=pod, raft=views, raft_error=error)
    if pod and m.pod and _process(pod) == _process(m.pod):
        return replace(m, pod=pod)
    return replace(m, pod=pod, raft=None, raft_error=NOT_STARTED)


def _process(pod: Pod) -> tuple[str, int, bool]:
    return pod.uid, pod.restarts, pod.started


def _read(
    said: HttpResponse | calls.FailedCall | None, parse: t.Callable[[int, bytes], ProbeResult]
) -> ProbeResult:
    if said is None:
        return NOT_ASKED
    return said.failure if isinstance(said, calls.FailedCall) else parse(said.status, said.body)
