# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads what a broker needs to know about the members."""

from __future__ import annotations

import time
import typing as t

from ..base.aliases import Object
from ..base.errors import Refused
from ..base.timing import STUCK_TIMEOUT_SECONDS
from ..base.wait import StuckDetector, describe_wait_by_reasons, poll_until_timeout
from ..cluster.health import evaluation
from ..cluster.image_facts import ImageFacts
from ..cluster.model import Observation
from ..cluster.observe import Observer
from ..cluster.volumes import shard_loss
from ..engine.context import ModuleContext
from ..engine.observers import build_health_limits, create_observer
from ..k8s.client import require_statefulset
from ..render.settings import ClusterSpec
from ..server.mqtt_calls import MqttClient
from ..server.shards import has_message_storage


class Members(t.NamedTuple):
    """A cluster's members, and a client for their MQTT records."""

    spec: ClusterSpec
    statefulset: Object
    mqtt: MqttClient

    @property
    def pod_by_id(self) -> dict[int, str]:
        """The name of each member's pod, by the member's node id."""
        spec = self.spec
        return {spec.profile.member_id(ordinal): f"{spec.name}-{ordinal}" for ordinal in spec.ordinals}

    @property
    def image_facts(self) -> ImageFacts:
        """What is known about the cluster's images."""
        return ImageFacts.from_statefulset(self.spec.profile, self.statefulset)

    @property
    def container(self) -> Object:
        """The server's container in the pod template."""
        return self.spec.profile.find_template_container(self.statefulset)


def build_members(observer: Observer, observation: Observation, statefulset: Object) -> Members:
    """Return the members, with a client that asks only those with complete records."""
    profile = observer.profile
    ranked = shard_loss.rank_members_for_listing_shards(observation, profile.kv_raft_group)
    pods = [f"{observer.name}-{member.ordinal}" for member in ranked]
    spec = ClusterSpec(observer.namespace, observer.name, statefulset["spec"]["replicas"], "", profile)
    return Members(spec, statefulset, MqttClient(observer.kube, observer.namespace, profile, pods))


def summarize_standstill(observation: Observation) -> str:
    """Return an empty string while a member is starting, and otherwise a text that changes with the pods."""
    pods = [(member.pod, member.raft) for member in observation.members if member.pod]
    is_starting = any(not (pod.ready or pod.problem_code or pod.restart_count or raft) for pod, raft in pods)
    return "" if is_starting else f"{len(pods)} pods"


def read_members(ctx: ModuleContext, must_be_healthy: bool = True) -> Members:
    """Return the members, which must at least accept writes.

    :raises Refused: the profile has no brokers, or the cluster is still not usable after a short wait.
        If a quorum is enough, the wait lasts while members are starting.
    """
    statefulset = require_statefulset(ctx.kube, ctx.namespace, ctx.name)
    profile = ctx.choose_server_profile(statefulset)
    if not has_message_storage(profile):
        text = f"Cannot manage a broker for profile {profile.name}. Only profile v0_4 is supported."
        raise Refused(
            "other_profile",
            text,
            "This collection manages a broker only for RobustMQ 0.4. For this cluster, run the broker from"
            " your own Kubernetes manifests.",
        )
    observer = create_observer(ctx, profile)
    is_stuck, started_at = StuckDetector(STUCK_TIMEOUT_SECONDS, summarize_standstill), time.monotonic()
    timeout_seconds = STUCK_TIMEOUT_SECONDS if must_be_healthy else ctx.options.step_timeout
    for _attempt in poll_until_timeout(max(timeout_seconds, STUCK_TIMEOUT_SECONDS), 1.0):
        observation = observer.observe()
        health = evaluation.evaluate_health(observation, build_health_limits(ctx, profile))
        accepts_writes = health.groups and all(group.writes_possible for group in health.groups)
        if health.healthy or (accepts_writes and not must_be_healthy):
            return build_members(observer, observation, statefulset)
        describe_wait_by_reasons(health.reasons)
        if is_stuck(observation, time.monotonic() - started_at):
            break
    reason = health.reasons[0]
    text = f"Cannot change the broker while the cluster is unhealthy. {reason.message}"
    raise Refused(reason.code, text, reason.format_hint())
