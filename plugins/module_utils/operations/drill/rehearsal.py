# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a drill that follow the check of its members: reading messages, and a test upgrade."""

from __future__ import annotations

from collections.abc import Sequence

from ...backups import manifests
from ...base.aliases import Object
from ...base.errors import InvalidObject, Refused, end_sentence
from ...base.run_guard import raise_if_run_must_stop
from ...cluster import views
from ...cluster.broker.broker_names import BROKER_ID, BrokerSettings
from ...cluster.image_facts import ImageFacts
from ...copies.trial import samples
from ...copies.trial.servers import CheckFailed, Servers, TrialBlocked
from ...engine.context import ModuleContext
from ...k8s.client import require_statefulset
from . import broker
from .members import RestoreTester


def rehearse(ctx: ModuleContext, tester: RestoreTester, is_low_cpu: bool) -> Object:
    """Run the test broker and the requested upgrade, and return the keys for the result.

    :raises Refused: messages cannot be read, or the upgrade fails or cannot be tested.
    """
    settings, image = manifests.read_broker_settings(tester.manifest), ctx.options.next_image
    if not settings and not image:
        return {}
    try:
        servers = _adopt_members(tester)
        topics, count = _read_messages(ctx, tester, servers, settings, is_low_cpu) if settings else ([], 0)
        if image:
            _upgrade(tester, servers, image, _is_offline(ctx, servers, image), topics, count)
    except (TrialBlocked, InvalidObject) as error:
        if image:
            hint = "Remove that obstacle, or unset ``pc_drill_next_image``."
            text = end_sentence(f"Cannot test the upgrade to image {image}. {error}")
            raise Refused("drill_impossible", text, hint) from error
        ctx.warnings.append(
            "unknown_fact: The broker's files are intact, but its messages were not read, because the test"
            f" broker could not run. {end_sentence(str(error))}"
        )
        return {}
    return {"topics_read": count} if settings else {}


def _adopt_members(tester: RestoreTester) -> Servers:
    kube, namespace = tester.kube, tester.scratch_namespace
    statefulset = require_statefulset(kube, namespace, tester.journal.name)
    pods = views.find_owned_pods(kube.list_objects("Pod", namespace).items, statefulset)
    servers = Servers(kube, tester.profile, statefulset, tester.waiter)
    servers.pods = {tester.profile.member_id(ordinal): pod for ordinal, pod in pods.items()}
    return servers


def _read_messages(
    ctx: ModuleContext, tester: RestoreTester, servers: Servers, settings: BrokerSettings, is_low_cpu: bool
) -> tuple[list[str], int]:
    """Start the test broker. Return the sampled topics, and how many have delivered a stored message."""
    tester.log("starting a test broker, without connectors, on the copy of the broker's volume")
    try:
        broker.start(servers, tester.journal, settings, tester.prepare_for_broker(), is_low_cpu)
        broker.check_end_offsets(servers, tester.manifest.broker_offsets)
        topics = broker.choose_topics(servers)
        count = broker.count_readable_topics(servers, topics)
    except CheckFailed as error:
        text = f"Backup {tester.journal.backup} did not produce a working broker: {error}."
        raise Refused("drill_failed", text) from error
    tester.log(f"the test broker has delivered stored messages of {count} of {len(topics)} sampled topic(s)")
    if topics and not count:
        ctx.warnings.append(
            "unknown_fact: The test broker delivered new messages, but none of the backup. That is normal"
            " only if all sampled messages have expired."
        )
    return topics, count


def _is_offline(ctx: ModuleContext, servers: Servers, image: str) -> bool:
    """Return whether a trial on the cluster has shown that the image cannot run beside the backup's."""
    statefulset = ctx.kube.get("StatefulSet", ctx.name, ctx.namespace) or servers.statefulset
    old_image = servers.get_container(servers.member_ids[0])["image"]
    return bool(ImageFacts.from_statefulset(servers.profile, statefulset).explain_conflict(image, old_image))


def _upgrade(
    tester: RestoreTester, servers: Servers, image: str, is_offline: bool, topics: Sequence[str], count: int
) -> None:
    """Give the image to each member and then to the broker, or to all at once, and repeat the checks."""
    order = (*reversed(servers.member_ids), *servers.pods.keys() & {BROKER_ID})
    try:
        sample = samples.store(servers) if BROKER_ID in servers.pods else None
        if is_offline:
            tester.log(f"upgrading all test pods to image {image}")
            servers.restart_all_twice(image, tester.waiter.timeout_seconds)
            tester.verify_members_again()
        else:
            for node_id in (each for each in order if servers.get_container(each)["image"] != image):
                tester.log(f"upgrading test pod {servers.get_pod_name(node_id)} to image {image}")
                servers.restart(image, node_id, seconds=tester.waiter.timeout_seconds)
                tester.verify_members_again()
        if sample:
            if count and not broker.count_readable_topics(servers, topics):
                raise CheckFailed(f"the stored messages of all {count} sampled topic(s) were lost")
            broker.check_end_offsets(servers, tester.manifest.broker_offsets)
            samples.check_records(servers, sample)
            samples.check_messages(servers, sample)
    except (CheckFailed, Refused) as error:
        raise_if_run_must_stop()
        text = f"The backup can be restored, but its upgrade to image {image} failed: {error}"
        raise Refused(
            "drill_failed", end_sentence(text), "Do not upgrade the cluster to this image."
        ) from error
