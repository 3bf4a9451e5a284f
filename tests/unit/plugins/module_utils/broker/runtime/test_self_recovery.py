# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's agent and its probes."""

from __future__ import annotations

import copy

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import self_recovery
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.image_facts import ImageFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.server import duties
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.command import list_duties
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

FACTS, PYTHON = ImageFacts(PROFILES["v0_4"]), "python:3"
KNOWN_IMAGE, LATER_IMAGE = (f"ghcr.io/robustmq/robustmq:{tag}" for tag in ("v0.4.11", "v0.4.99"))
UNVERSIONED = (
    "volume-guard",
    "full-volume",
    "message-retention",
    "broker-probe",
    "certificate-renewal",
    "shared-groups",
    "failed-topics",
    "call-relay",
)


def build_spec(image=KNOWN_IMAGE, **fields):
    return {"containers": [{"name": "broker", "image": image, "command": ["server"], **fields}]}


@pytest.mark.parametrize(
    "image, admits_clients, expected",
    [
        (KNOWN_IMAGE, True, list(duties.BROKER_DUTIES)),
        (KNOWN_IMAGE, False, ["volume-guard"]),
        (LATER_IMAGE, True, [each for each in duties.BROKER_DUTIES if each in UNVERSIONED]),
    ],
)
def test_start_replaces_the_duties_and_probes_of_the_previous_start(image, admits_clients, expected):
    spec = build_spec()
    self_recovery.add_agent(FACTS, spec, PYTHON)
    (container,) = spec["containers"]
    container["image"] = image
    self_recovery.add_agent(FACTS, spec, PYTHON, admits_clients)
    assert list_duties(container) == expected and ("livenessProbe" in container) == admits_clients
    startup = container["startupProbe"]
    assert startup["periodSeconds"] * startup["failureThreshold"] >= 3600


def test_probe_of_the_user_stays_when_the_agent_is_added_and_removed():
    spec = build_spec(livenessProbe={"tcpSocket": {"port": 1}})
    before = copy.deepcopy(spec)
    self_recovery.add_agent(FACTS, spec, PYTHON)
    self_recovery.remove_agent(spec)
    assert spec == before


def test_saved_certificate_is_mounted_once_and_may_be_missing():
    spec = build_spec(volumeMounts=[]) | {"volumes": []}
    for _start in range(2):
        self_recovery.mount_saved_certificate(spec, "broker-last-working")
    (volume,), (mount,) = spec["volumes"], spec["containers"][0]["volumeMounts"]
    assert volume["secret"]["optional"] and mount["name"] == volume["name"]
