# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the broker's pod template that let it recover from a crash or an eviction. Pure.

``lifecycle.start`` adds them while the broker is stopped, so they cause no restart of their own.
"""

from __future__ import annotations

from ...base.aliases import Object
from ...cluster.image_facts import ImageFacts
from ...cluster.nodes.spread import build_preferred_anti_affinity
from ...cluster.scheduling import HOSTNAME_LABEL
from ...render.probes import STARTUP_PROBE_TIMING, build_port_startup_probe
from ...server import pod_scripts
from ...server.listeners import list_cache_script_arguments
from ...server.pod_scripts import BROKER_ALIVE, LOAD_SUBSCRIPTIONS, TOPIC_REPAIR, Scripts

# Karpenter's do-not-disrupt and a PodDisruptionBudget are left out, because they would block node upgrades.
AUTOSCALER_ANNOTATIONS = {
    "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
    "controller.kubernetes.io/pod-deletion-cost": str(2**31 - 1),  # Karpenter then prefers other nodes
}
# A restart disconnects all clients, so the broker gets 30 seconds. A frozen process would ignore SIGTERM.
LIVENESS_TIMING = {
    "periodSeconds": 10,
    "timeoutSeconds": 20,
    "failureThreshold": 3,
    "terminationGracePeriodSeconds": 1,
}
# The server closes its MQTT ports at once, but exits only after ten seconds. Killing it loses no message.
GRACE_SECONDS, KUBERNETES_GRACE_SECONDS = 2, 30
STARTUP_TIMING = STARTUP_PROBE_TIMING | {"timeoutSeconds": 600}
REPAIR_SECONDS = 60  # by then, the server has given up creating a topic's shard


def add_topic_repair(facts: ImageFacts, image: str, scripts: Scripts) -> Scripts:
    """Return the scripts with the repair of topics, if the image can run it."""
    if not scripts or facts.explain_unusable_script(image, TOPIC_REPAIR):
        return scripts
    arguments = *list_cache_script_arguments(facts.profile), facts.profile.http_port, REPAIR_SECONDS
    # This one is last, because earlier releases take an unknown script for the start of the server's command.
    return scripts | {TOPIC_REPAIR: pod_scripts.build_words(TOPIC_REPAIR, *arguments)}


def set_probes(facts: ImageFacts, container: Object, has_scripts: bool) -> None:
    """Set the probes that the container's image can run. The user's own probes stay."""
    profile, image = facts.profile, container["image"]
    for script in (LOAD_SUBSCRIPTIONS, BROKER_ALIVE):
        container.pop(pod_scripts.find_probe(container, script), None)
    port_probe = build_port_startup_probe(profile)
    if container.get("startupProbe") == port_probe:
        del container["startupProbe"]
    if has_scripts and not facts.explain_unusable_script(image, BROKER_ALIVE):
        probe = pod_scripts.build_probe(BROKER_ALIVE, profile.grpc_port)
        container.setdefault("livenessProbe", probe | LIVENESS_TIMING)
    if has_scripts and not facts.explain_unusable_script(image, LOAD_SUBSCRIPTIONS):
        probe = pod_scripts.build_probe(LOAD_SUBSCRIPTIONS, *list_cache_script_arguments(profile))
        container.setdefault("startupProbe", probe | STARTUP_TIMING)
    # The server replays its write-ahead files before it opens a port, and a liveness probe would kill it.
    container.setdefault("startupProbe", port_probe)


def prepare_for_evictions(template: Object, member_selector: Object) -> None:
    """Make the pod's evictions rare and short. The user's own values stay."""
    metadata, spec = template["metadata"], template["spec"]
    metadata["annotations"] = AUTOSCALER_ANNOTATIONS | metadata.get("annotations", {})
    spec["affinity"] = build_preferred_anti_affinity(member_selector, [HOSTNAME_LABEL]) | spec.get(
        "affinity", {}
    )
    if spec.get("terminationGracePeriodSeconds") == KUBERNETES_GRACE_SECONDS:
        spec["terminationGracePeriodSeconds"] = GRACE_SECONDS
