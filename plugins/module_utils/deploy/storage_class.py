# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validate StorageClass parameters, and check that a StorageClass can be created or used. Does no I/O."""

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


def parse_parameters(provisioner: str, configured: Options | None) -> dict[str, str]:
    """Return the StorageClass parameters as strings. Parameters of the EBS driver are also validated."""
    is_ebs = provisioner in EBS_PROVISIONERS
    parameters = stringify_values(
        "storage.parameters", DEFAULT_EBS_PARAMETERS if configured is None and is_ebs else configured or {}
    )
    if not is_ebs:
        return parameters
    for key in parameters:
        if key not in EBS_PARAMETER_NAMES and not key.startswith("tagSpecification_"):
            raise BadInput(
                "storage.parameters",
                key,
                f"provisioner {provisioner} has no such parameter.",
                suggest_closest_name(key, EBS_PARAMETER_NAMES),
                "class_parameter",
            )
    volume_type = parameters.get("type", "gp3")
    if volume_type not in EBS_VOLUME_TYPES:
        raise BadInput(
            "storage.parameters.type",
            volume_type,
            "it is not an EBS volume type.",
            suggest_closest_name(volume_type, EBS_VOLUME_TYPES),
            "class_parameter",
        )
    # The driver silently treats any other value as false.
    for key in sorted(EBS_BOOLEAN_PARAMETERS & parameters.keys()):
        if parameters[key] not in ("true", "false"):
            raise BadInput(
                f"storage.parameters.{key}",
                parameters[key],
                "it must be true or false.",
                "Write true or false in lower case.",
                "class_parameter",
            )
    for key, minimum, supported_types in (("iops", 100, {"gp3", "io1", "io2"}), ("throughput", 125, {"gp3"})):
        value = parameters.get(key)
        if value is not None and (
            volume_type not in supported_types or (parse_non_negative_int(value) or 0) < minimum
        ):
            hint = (
                f"Use an integer of at least {minimum}, and set this parameter only for volume type"
                f" {' or '.join(sorted(supported_types))}."
            )
            raise BadInput(
                f"storage.parameters.{key}",
                value,
                f"it is not valid for volume type {volume_type}.",
                hint,
                "class_parameter",
            )
    return parameters


def format_available_classes_hint(classes: t.Sequence[Object] | None) -> str:
    """Return a hint that lists the available StorageClasses and the variables that select one.

    :param classes: the cluster's StorageClasses; None if they are unknown.
    """
    ordered = sorted(
        classes or (),
        key=lambda storage_class: (not _is_default_class(storage_class), storage_class["metadata"]["name"]),
    )
    name = ordered[0]["metadata"]["name"] if ordered else "NAME"
    variables = f"-e pc_storage_class={name} -e pc_storage_class_managed=false"
    if classes is None:
        return f"This account cannot list StorageClasses. To use an existing one, add ``{variables}``."
    if not ordered:
        return (
            "The Kubernetes cluster has no usable StorageClass. After you create one, select it with"
            f" ``{variables}``."
        )
    listing = ", ".join(
        f"{storage_class['metadata']['name']}"
        f" ({storage_class['provisioner']}{', default' * _is_default_class(storage_class)})"
        for storage_class in ordered
    )
    return f"Available StorageClasses: {listing}. Select one with ``{variables}``."


def _is_default_class(storage_class: Object) -> bool:
    return (storage_class["metadata"].get("annotations") or {}).get(DEFAULT_CLASS_ANNOTATION) == "true"


def check_storage_class(
    desired: Object,
    current: Object | None,
    drivers: t.Collection[str] | None,
    classes: t.Sequence[Object] | None = None,
) -> t.Iterator[Refused]:
    """Yield the reasons why this StorageClass cannot be created or used.

    :param drivers: the installed CSI drivers; None if the StorageClass does not need one.
    :param classes: the cluster's StorageClasses; None if they are unknown.
    """
    name = desired["metadata"]["name"]
    driver = EBS_PROVISIONERS[0] if desired["provisioner"] in EBS_PROVISIONERS else desired["provisioner"]
    # A different provisioner is reported below, as class_differs.
    provisioner_differs = current is not None and current["provisioner"] != desired["provisioner"]
    if drivers is not None and driver not in drivers and not provisioner_differs:
        usable = classes and [
            storage_class
            for storage_class in classes
            if storage_class["provisioner"] != desired["provisioner"]
        ]
        installed = ", ".join(sorted(drivers)) or "none"
        hint = (
            f"{format_available_classes_hint(usable)}"
            " Alternatively, install the missing CSI driver, or choose"
            f" another driver with ``pc_storage_provisioner``. Installed CSI drivers: {installed}. For a"
            " provisioner that is not a CSI driver, set ``pc_storage_require_driver=false``."
        )
        yield Refused(
            "driver_missing", f"StorageClass {name} needs CSI driver {driver}, which is not installed.", hint
        )

    if current is None:
        return
    for key in ("provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"):
        if (current.get(key) or {}) != (desired[key] or {}):
            text = (
                f"Cannot change {key} of the existing StorageClass {name} from {current.get(key)!r} to"
                f" {desired[key]!r}."
            )
            hint = (
                "This field is immutable. Use the StorageClass as it is"
                " (``pc_storage_class_managed=false``), or choose another name (``pc_storage_class``)."
            )
            yield Refused("class_differs", text, hint)
