# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a restore use another StorageClass than the one that the backup names. Pure."""

from __future__ import annotations

import copy
from collections.abc import Sequence
from dataclasses import replace

from ...base.aliases import Object
from ...base.errors import Refused
from ...cluster.names import find_data_pvc_template
from ...records.journal import RestoreJournal
from ...records.manifest import Manifest
from ...render.storage_class import is_default_class
from . import manifest_objects, objects


def get_class_name(manifest: Manifest, statefulset: Object) -> str:
    """Return the StorageClass of the volumes that a restore creates for this StatefulSet."""
    return objects.build_pvc_settings(manifest, statefulset, find_data_pvc_template(statefulset)).class_name


def set_class_in_manifest(manifest: Manifest, class_name: str) -> Manifest:
    """Return the manifest, in which the saved StatefulSet has this class. An empty name changes nothing."""
    changed = replace(manifest, objects=copy.deepcopy(manifest.objects))
    statefulset = manifest_objects.find_statefulset(changed)
    if not class_name or not statefulset or get_class_name(manifest, statefulset) == class_name:
        return manifest
    for template in statefulset["spec"]["volumeClaimTemplates"]:
        if template["metadata"]["name"] == find_data_pvc_template(statefulset):
            template["spec"]["storageClassName"] = class_name
    return changed


def choose_replacement(classes: Sequence[Object]) -> str:
    """Return the cluster's only StorageClass, or else its only default one; empty if there is neither."""
    candidates = classes if len(classes) == 1 else list(filter(is_default_class, classes))
    return str(candidates[0]["metadata"]["name"]) if len(candidates) == 1 else ""


def check_class_can_be_used(journal: RestoreJournal, requested: str) -> list[Refused]:
    """Return an error if an existing StatefulSet, or a restore that is under way, fixes another class."""
    current = journal.like.class_name
    if requested in ("", current):
        return []
    text = f"Cannot restore to StorageClass {requested}"
    if journal.stopped:
        text += f": an unfinished restore uses StorageClass {current}."
        hint = (
            f"Finish that restore with ``pc_restore_storage_class={current}``. To undo it instead, set"
            " ``pc_restore_rollback`` to true."
        )
        return [Refused("restore_unfinished", text, hint)]
    hint = (
        "Delete the StatefulSet with ``robustmq.placement_center.destroy``, which keeps the PVCs. Then repeat"
        " the restore."
    )
    text += (
        f": StatefulSet {journal.name} has StorageClass {current} in its volumeClaimTemplate, and"
        " Kubernetes cannot change that template."
    )
    return [Refused("claim_template_changed", text, hint)]


def format_plan_lines(manifest: Manifest, journal: RestoreJournal) -> list[str]:
    """Return the plan line about a change of the StorageClass; an empty list if there is none."""
    old, new = manifest.source.class_name, journal.like.class_name
    line = (
        f"  the new volumes have StorageClass {new} instead of the backup's {old or '(none)'}; later"
        f" deployments need pc_storage_class={new}"
    )
    return [line] if new and new != old else []


def describe_recreation(lost_class: Object | None) -> list[str]:
    """Return the plan line about a StorageClass that the restore creates; an empty list if there is none."""
    if lost_class is None:
        return []
    return [f"  StorageClass/{lost_class['metadata']['name']} is missing and will be recreated"]
