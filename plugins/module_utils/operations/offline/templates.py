# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the members' pod templates of an offline upgrade, and the patch that writes one. Pure."""

from __future__ import annotations

import copy
from dataclasses import replace

from ...base.aliases import Object
from ...cluster import names
from ...cluster.image_facts import ImageFacts
from ...k8s.objects import get_annotations
from ...records import state_annotations
from ...records.state_annotations import HibernationRecord, OfflineUpgradeRecord
from ...render import member_duties


def replace_image(facts: ImageFacts, current: Object, image: str) -> Object:
    """Return the pod template with this image, and with the agent that the image's trial has tested."""
    template = copy.deepcopy(current)
    facts.profile.find_container(template["spec"])["image"] = image
    member_duties.remove_unusable(facts, template["spec"], current["spec"])
    member_duties.update_agent(facts, template["spec"])
    return template


def build_patch_for_all_members(
    statefulset: Object, staging_patch: Object, record: OfflineUpgradeRecord
) -> Object:
    """Return the patch that stops all members, gives all of them a template, and stores the record.

    :param staging_patch: writes the template as the first step of a rolling update.
    """
    patch = copy.deepcopy(staging_patch)
    patch["spec"] |= {
        "replicas": 0,
        "updateStrategy": {"type": "RollingUpdate", "rollingUpdate": {"partition": 0}},
    }
    annotations = patch["metadata"]["annotations"]
    digest = annotations[names.STAGED_ANNOTATION]
    annotations |= {
        names.FINISHED_ANNOTATION: digest,
        names.STATE_ANNOTATION: "done",
        names.OFFLINE_ANNOTATION: state_annotations.serialize_record_for_annotation(record),
    }
    if hibernation := state_annotations.read_record_from_annotation(
        HibernationRecord, get_annotations(statefulset), names.HIBERNATION_ANNOTATION
    ):  # the members wake only on the template that this record names
        text = state_annotations.serialize_record_for_annotation(replace(hibernation, template=digest))
        annotations[names.HIBERNATION_ANNOTATION] = text
    return patch
