# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the broker's pod template that let it recover from a crash or an eviction. Pure.

``lifecycle.start`` adds them while the broker is stopped, so they cause no restart of their own.
"""

from __future__ import annotations

from ..aliases import Object
from ..cluster.broker_names import CONFIG_FILE
from ..cluster.scheduling import HOSTNAME_LABEL
from ..deploy.probes import STARTUP_PROBE_TIMING, build_probe_handler
from ..nodes.spread import build_preferred_anti_affinity
from ..server import engine_role, pod_scripts
from ..server.pod_scripts import BROKER_ALIVE, LOAD_SUBSCRIPTIONS
from ..server.profiles import Profile
from .config import MQTT_PORTS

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


def list_cache_arguments(profile: Profile) -> tuple[str, int, int]:
    """Return the arguments of a script that uses ``broker-cache.sh``."""
    return f"{profile.config_dir}/{CONFIG_FILE}", profile.grpc_port, MQTT_PORTS["mqtt"]


def set_probes(profile: Profile, container: Object, is_wanted: bool) -> None:
    """Add or remove the probes that run scripts. The user's own probes stay."""
    for script in (LOAD_SUBSCRIPTIONS, BROKER_ALIVE):
        container.pop(pod_scripts.find_probe(container, script), None)
    port_probe = build_probe_handler(profile, None) | STARTUP_PROBE_TIMING
    if container.get("startupProbe") == port_probe:
        del container["startupProbe"]
    if not is_wanted:
        return
    container.setdefault(
        "livenessProbe", pod_scripts.build_probe(BROKER_ALIVE, profile.grpc_port) | LIVENESS_TIMING
    )
    if engine_role.supports_image(profile, container["image"]):  # the record formats are known
        arguments = list_cache_arguments(profile)
        container.setdefault(
            "startupProbe", pod_scripts.build_probe(LOAD_SUBSCRIPTIONS, *arguments) | STARTUP_TIMING
        )
    # The server replays its write-ahead files before it opens a port, and the liveness probe would kill it.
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
