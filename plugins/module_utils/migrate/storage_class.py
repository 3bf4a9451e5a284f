# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Accepts the StorageClass of an earlier release, which no conversion can change. Pure."""

from __future__ import annotations

from ..base.aliases import Object, Options
from ..base.errors import Refused
from ..render import ebs_parameters
from ..render.ebs_parameters import ALL_EBS_PROVISIONERS, AUTO_MODE_DRIVER
from ..render.storage_class import normalize_parameters, replace_parameters


def keep_existing_parameters(
    desired: Object, current: Object | None, options: Options, is_in_use: bool
) -> Object:
    """Return the StorageClass with its existing parameters if the same options have produced them.

    The parameters are immutable, so they are kept if they differ only in spelling. The collection's first
    release wrote booleans as ``True`` and ``False``. The EBS driver reads ``True`` as false, so such a class
    is accepted only for a cluster that already uses it.

    :param is_in_use: the cluster's StatefulSet exists.
    :raises Refused: a new cluster would get volumes with misread parameters.
    """
    if current is None or current["provisioner"] != desired["provisioner"]:
        return desired
    existing = current.get("parameters") or {}
    # Earlier releases had no default parameters for this driver.
    has_earlier_default = (
        desired["provisioner"] == AUTO_MODE_DRIVER and options["parameters"] is None and not existing
    )
    is_same = normalize_parameters(current) == normalize_parameters(desired)
    if is_same and not is_in_use and (text := _describe_misread_booleans(current)):
        hint = f"{_format_recreation_hint(current)} Or choose another name (``pc_storage_class``)."
        raise Refused("class_differs", text, hint)
    return replace_parameters(desired, existing) if has_earlier_default or is_same else desired


def _describe_misread_booleans(storage_class: Object) -> str:
    """Return what follows from parameters that the EBS driver reads as false; empty if there are none."""
    if storage_class["provisioner"] not in ALL_EBS_PROVISIONERS:
        return ""
    parameters = ebs_parameters.normalize_keys(
        storage_class["provisioner"], storage_class.get("parameters") or {}
    )
    keys = sorted(key for key in ebs_parameters.BOOLEAN_NAMES if parameters.get(key) == "True")
    if not keys:
        return ""
    text = (
        f'StorageClass {storage_class["metadata"]["name"]} has the value "True" for {", ".join(keys)}. An'
        " earlier release of this collection wrote the value with that capital letter. The EBS driver reads"
        ' every value other than "true" as false.'
    )
    if "encrypted" in keys:
        text += " The volumes of this class are not encrypted, unless the AWS account encrypts by default."
    return text


def list_parameter_warnings(current: Object | None) -> list[str]:
    """Return a warning if the driver misreads a parameter of the existing StorageClass."""
    if current is None or not (text := _describe_misread_booleans(current)):
        return []
    return [f"{text} {_format_recreation_hint(current)}"]


def _format_recreation_hint(storage_class: Object) -> str:
    return (
        "To correct the StorageClass for new volumes, run ``kubectl delete storageclass"
        f" {storage_class['metadata']['name']}``, then run the playbook again to recreate it. Existing"
        " volumes stay as they are."
    )
