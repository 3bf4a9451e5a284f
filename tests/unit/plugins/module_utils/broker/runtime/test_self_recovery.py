# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The broker's probes, and the script that repairs topics."""

from __future__ import annotations

import itertools

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import self_recovery
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.image_facts import ImageFacts
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.profiles import PROFILES

FACTS = ImageFacts(PROFILES["v0_4"])
KNOWN_IMAGE, LATER_IMAGE = (f"ghcr.io/robustmq/robustmq:{tag}" for tag in ("v0.4.11", "v0.4.99"))


@pytest.mark.parametrize(("before", "after"), list(itertools.product((KNOWN_IMAGE, LATER_IMAGE), repeat=2)))
def test_broker_startup_probe_allows_at_least_an_hour_on_both_known_and_later_releases(before, after):
    container = {}
    for image in (before, after):
        container["image"] = image
        self_recovery.set_probes(FACTS, container, has_scripts=True)
    startup = container["startupProbe"]
    assert "livenessProbe" in container and startup["periodSeconds"] * startup["failureThreshold"] >= 3600
    assert ("exec" in startup) == (after == KNOWN_IMAGE)

    self_recovery.set_probes(FACTS, container, has_scripts=False)
    assert "tcpSocket" in container.pop("startupProbe") and container == {"image": after}


@pytest.mark.parametrize(
    ("image", "before", "after"),
    [
        (KNOWN_IMAGE, ["volume-guard", "lost-writes"], ["volume-guard", "lost-writes", "topic-repair"]),
        (KNOWN_IMAGE, ["lost-writes", "topic-repair"], ["lost-writes", "topic-repair"]),
        (KNOWN_IMAGE, [], []),  # the image has no Bash
        (LATER_IMAGE, ["volume-guard"], ["volume-guard"]),
    ],
)
def test_topic_repair_is_added_only_for_a_tested_image_and_follows_the_older_scripts(image, before, after):
    assert list(self_recovery.add_topic_repair(FACTS, image, {name: [] for name in before})) == after
