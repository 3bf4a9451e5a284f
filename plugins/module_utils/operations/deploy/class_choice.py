# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the members' StorageClass if the user names none. Does no I/O."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from ...base.aliases import Object, Options
from ...base.options import ModuleOptions
from ...render import storage_class
from ...render.ebs_parameters import ALL_EBS_PROVISIONERS
from ...render.settings import DEFAULT_STORAGE_CLASS, STORAGE_SPEC, ClusterSpec
from . import existing_objects, plan
from .plan import ClassChoice, DeployFacts


def is_class_open(params: ModuleOptions) -> bool:
    """Return whether ``choose_class`` must decide, as the user has chosen no StorageClass."""
    storage, members = params.storage, params.statefulset
    return bool(members and not members["storage_class"] and not (storage and _is_set(storage)))


def fill_in_class_names(params: ModuleOptions) -> ModuleOptions:
    """Return the options without an empty StorageClass name."""
    storage, members = params.storage, params.statefulset
    name = (storage["name"] if storage else "") or DEFAULT_STORAGE_CLASS
    return replace(
        params,
        storage=storage | {"name": name} if storage else None,
        statefulset=members | {"storage_class": members["storage_class"] or name} if members else None,
    )


def _is_set(storage: Options) -> bool:
    others = (storage[key] != option.get("default") for key, option in STORAGE_SPEC.items() if key != "name")
    return bool(storage["name"]) or any(others)


def choose_class(cluster: ClusterSpec, facts: DeployFacts, creates_class: bool) -> ClassChoice:
    """Return the existing StorageClass, if any, that replaces the collection's own.

    :param creates_class: the deployment would otherwise create the collection's own StorageClass.
    """
    current = _find_class_in_use(cluster, facts)
    if current is not None:
        return ClassChoice(None if current == DEFAULT_STORAGE_CLASS else current)
    provisioner = plan.choose_provisioner("", facts)
    has_driver = storage_class.get_csi_driver(provisioner) in facts.csi_drivers
    has_other_provisioner = facts.storage_class and facts.storage_class["provisioner"] != provisioner
    if not creates_class or facts.statefulset or has_driver or has_other_provisioner:
        return ClassChoice()
    return _choose_default_class(facts.storage_classes)


def _find_class_in_use(cluster: ClusterSpec, facts: DeployFacts) -> str | None:
    """Return the StorageClass of the cluster's volumes; None if there are none, or their classes differ."""
    pvcs = facts.list_member_pvcs(cluster)
    if facts.statefulset and (templates := facts.statefulset["spec"].get("volumeClaimTemplates")):
        return existing_objects.get_storage_class_name(templates[0]["spec"], pvcs)
    reserved = {each.pv_name for each in facts.leftover_volumes.values() if each.awaits_new_pvc}
    volumes = [each for each in facts.volumes if each["metadata"]["name"] in reserved]
    return existing_objects.get_storage_class_name({}, [*pvcs, *volumes])


def _choose_default_class(classes: Sequence[Object] | None) -> ClassChoice:
    if classes is None:
        return ClassChoice()  # the hint of the missing driver says that the account cannot list them
    defaults = [each for each in classes if storage_class.is_default_class(each)]
    names = ", ".join(sorted(each["metadata"]["name"] for each in defaults))
    if not defaults:
        return ClassChoice(obstacle="The Kubernetes cluster has no default StorageClass to use instead.")
    if len(defaults) > 1:
        return ClassChoice(obstacle=f"Several StorageClasses are marked as the default: {names}.")
    if defaults[0]["provisioner"] in ALL_EBS_PROVISIONERS:
        return ClassChoice(obstacle=f"The default StorageClass, {names}, also needs an EBS driver.")
    if storage_class.is_shared_file_system(defaults[0]):
        return ClassChoice(
            obstacle=f"The default StorageClass, {names}, is a shared file system"
            f" ({defaults[0]['provisioner']}). The members' databases need the file locks and fsync of a"
            " local disk or a block volume."
        )
    note = (
        f"No EBS driver is installed, so the volumes use the default StorageClass, {names}, and get the"
        " reclaim policy Retain."
    )
    return ClassChoice(names, note=note)
