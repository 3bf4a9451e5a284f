# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of the broker's pod template that let it recover from a crash or an eviction. Pure.

``lifecycle.start`` adds them while the broker is stopped, so they cause no restart of their own.
"""

from __future__ import annotations

from ...agent.settings import ALIVE_PATH, LAST_WORKING_DIR, PROFILE, STARTED_PATH, Settings
from ...base.aliases import Object
from ...cluster.broker.broker_names import CONTAINER, PERMIT_FILE
from ...cluster.image_facts import ImageFacts
from ...cluster.nodes.scheduling import HOSTNAME_LABEL
from ...cluster.nodes.spread import build_preferred_anti_affinity
from ...render import agent, probes
from ...server.command import find_script_probes
from ...server.duties import BROKER_DUTIES, BROKER_PROBE, VOLUME_GUARD
from ...server.profiles import find_server_container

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
SAVED_VOLUME = "saved-certificate"


def add_agent(facts: ImageFacts, spec: Object, python_image: str, admits_clients: bool = True) -> None:
    """Give the pod this release's agent, with the duties that its image can have, and with their probes.

    :param admits_clients: if False, the agent only guards the volume.
    """
    container = find_server_container(spec, CONTAINER)
    wanted = BROKER_DUTIES if admits_clients else (VOLUME_GUARD,)
    duties = [name for name in wanted if not facts.explain_unusable_duty(container["image"], name)]
    options = {VOLUME_GUARD: {"permit_file": f"{PROFILE.config_dir}/{PERMIT_FILE}"}}
    agent.add_agent(spec, container, Settings(duties, options=options), python_image)
    _remove_probes(container)
    if BROKER_PROBE in duties:
        container.setdefault("livenessProbe", probes.build_agent_handler(ALIVE_PATH) | LIVENESS_TIMING)
    container.setdefault(
        "startupProbe", probes.build_agent_handler(STARTED_PATH) | probes.STARTUP_PROBE_TIMING
    )


def mount_saved_certificate(spec: Object, secret_name: str) -> None:
    """Give the agent the last working certificate, for a new pod whose TLS Secret is unusable."""
    files = [{"key": name, "path": name} for name in ("tls.crt", "tls.key")]
    source = {"secretName": secret_name, "items": files, "optional": True}
    if all(volume["name"] != SAVED_VOLUME for volume in spec["volumes"]):
        spec["volumes"].append({"name": SAVED_VOLUME, "secret": source})
        mount = {"name": SAVED_VOLUME, "mountPath": LAST_WORKING_DIR}
        find_server_container(spec, CONTAINER)["volumeMounts"].append(mount)


def remove_agent(spec: Object) -> None:
    """Undo ``add_agent``."""
    container = find_server_container(spec, CONTAINER)
    agent.remove_agent(spec, container)
    _remove_probes(container)


def _remove_probes(container: Object) -> None:
    """Remove the startup and liveness probes of any release. The user's own probes stay."""
    for key in (*find_script_probes(container), *probes.list_agent_probes(container)):
        del container[key]
    if container.get("startupProbe") == probes.build_port_startup_probe(PROFILE):
        del container["startupProbe"]


def prepare_for_evictions(template: Object, member_selector: Object) -> None:
    """Make the pod's evictions rare and short. The user's own values stay."""
    metadata, spec = template["metadata"], template["spec"]
    metadata["annotations"] = AUTOSCALER_ANNOTATIONS | metadata.get("annotations", {})
    spec["affinity"] = build_preferred_anti_affinity(member_selector, [HOSTNAME_LABEL]) | spec.get(
        "affinity", {}
    )
    if spec.get("terminationGracePeriodSeconds") == KUBERNETES_GRACE_SECONDS:
        spec["terminationGracePeriodSeconds"] = GRACE_SECONDS
