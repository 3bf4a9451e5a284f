# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A StorageClass: its parameters, checked where the driver's own are known, and its refusals. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object, Options
from ..errors import BadInput, Refused
from ..k8s.option_validation import stringify_values
from ..untrusted import parse_non_negative_int
from ..volumes.model import EBS_PROVISIONERS
from .config import suggest_closest_name

DEFAULT_CLASS_ANNOTATION = "storageclass.kubernetes.io/is-default-class"
DEFAULT_EBS_PARAMETERS = {"type": "gp3", "iops": "3000", "throughput": "125"}
EBS_VOLUME_TYPES = {"gp2", "gp3", "io1", "io2", "st1", "sc1", "standard"}
EBS_BOOLEAN_PARAMETERS = {"allowAutoIOPSPerGBIncrease", "encrypted", "blockExpress"}
EBS_PARAMETER_NAMES = {
    "type",
    "iops",
    "throughput",
    "iopsPerGB",
    "allowAutoIOPSPerGBIncrease",
    "encrypted",
    "kmsKeyId",
    "blockExpress",
    "blockSize",
    "inodeSize",
    "bytesPerInode",
    "numberOfInodes",
    "fsType",
    "csi.storage.k8s.io/fstype",
}


def parse_parameters(provisioner: str, given: Options | None) -> dict[str, str]:
    """A StorageClass's parameters, checked where the driver's own are known; all are strings to
    Kubernetes.
    """
    ebs = provisioner in EBS_PROVISIONERS
    found = stringify_values(
        "storage.parameters", DEFAULT_EBS_PARAMETERS if given is None and ebs else given or {}
    )
    if not ebs:
        return found
    for key in found:
        if key not in EBS_PARAMETER_NAMES and not key.startswith("tagSpecification_"):
            raise BadInput(
                "storage.parameters",
                key,
                f"is no parameter of {provisioner}",
                suggest_closest_name(key, EBS_PARAMETER_NAMES),
                "class_parameter",
            )
    kind = found.get("type", "gp3")
    if kind not in EBS_VOLUME_TYPES:
        raise BadInput(
            "storage.parameters.type",
            kind,
            "is no EBS volume type",
            suggest_closest_name(kind, EBS_VOLUME_TYPES),
            "class_parameter",
        )
    for key in sorted(
        EBS_BOOLEAN_PARAMETERS & found.keys()
    ):  # the driver takes any other word for false, and says nothing
        if found[key] not in ("true", "false"):
            raise BadInput(
                f"storage.parameters.{key}",
                found[key],
                "is neither true nor false",
                "write true or false, in small letters",
                "class_parameter",
            )
    for key, least, kinds in (("iops", 100, {"gp3", "io1", "io2"}), ("throughput", 125, {"gp3"})):
        value = found.get(key)
        if value is not None and (kind not in kinds or (parse_non_negative_int(value) or 0) < least):
            hint = f"a whole number from {least}, and only with type {' or '.join(sorted(kinds))}"
            raise BadInput(
                f"storage.parameters.{key}", value, f"does not fit type {kind}", hint, "class_parameter"
            )
    return found


def format_alternatives_hint(classes: t.Sequence[Object] | None) -> str:
    """Return the cluster's StorageClasses and the variables that select one; None means they are unknown."""
    ordered = sorted(classes or (), key=lambda each: (not _is_default(each), each["metadata"]["name"]))
    name = ordered[0]["metadata"]["name"] if ordered else "NAME"
    variables = f"-e pc_storage_class={name} -e pc_storage_class_managed=false"
    if classes is None:
        return f"use one of the cluster's StorageClasses, which this account cannot list: {variables}"
    if not ordered:
        return f"the cluster has no StorageClass; after you create one, use it with {variables}"
    listed = ", ".join(
        f"{each['metadata']['name']} ({each['provisioner']}{', default' * _is_default(each)})"
        for each in ordered
    )
    return f"the cluster's StorageClasses are {listed}; use one with {variables}"


def _is_default(storage_class: Object) -> bool:
    return (storage_class["metadata"].get("annotations") or {}).get(DEFAULT_CLASS_ANNOTATION) == "true"


def check_storage_class(
    wanted: Object,
    live: Object | None,
    drivers: t.Collection[str] | None,
    classes: t.Sequence[Object] | None = None,
) -> t.Iterator[Refused]:
    """Return the reasons why this StorageClass cannot be created or used.

    :param drivers: the installed CSI drivers; None if the class does not need one.
    :param classes: the cluster's StorageClasses; None if they are unknown.
    """
    name = wanted["metadata"]["name"]
    driver = EBS_PROVISIONERS[0] if wanted["provisioner"] in EBS_PROVISIONERS else wanted["provisioner"]
    anothers = live is not None and live["provisioner"] != wanted["provisioner"]  # which is told below
    if drivers is not None and driver not in drivers and not anothers:
        usable = classes and [each for each in classes if each["provisioner"] != wanted["provisioner"]]
        there = ", ".join(sorted(drivers)) or "none"
        hint = (
            f"{format_alternatives_hint(usable)}. Or install the driver, or name another (``pc_storage_provisioner``);"
            f" the installed drivers are: {there}. For a provisioner that is not a CSI driver, set"
            " ``pc_storage_require_driver=false``"
        )
        yield Refused("driver_missing", f"class {name}: no CSI driver {driver} in this cluster", hint)

    if live is None:
        return
    for key in ("provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"):
        if (live.get(key) or {}) != (wanted[key] or {}):
            text = f"StorageClass {name} exists with {key} {live.get(key)!r}, wanted is {wanted[key]!r}"
            hint = (
                "these fields cannot be changed: use this class as it is"
                " (``pc_storage_class_managed=false``), or choose another name (``pc_storage_class``)"
            )
            yield Refused("class_differs", text, hint)
