# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Validate the StorageClass parameters of the AWS EBS drivers. Pure.

A StorageClass is immutable, and the driver rejects a parameter only when the first volume is created.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

from ..base.errors import BadInput
from ..base.untrusted import parse_non_negative_int
from ..cluster.volumes.model import EBS_PROVISIONERS
from .config import suggest_closest_name

EBS_DRIVER, IN_TREE_PROVISIONER = EBS_PROVISIONERS
# EKS Auto Mode has its own driver. It takes the same parameters, but shares no volumes with the other one.
AUTO_MODE_DRIVER = "ebs.csi.eks.amazonaws.com"
ALL_EBS_PROVISIONERS = (*EBS_PROVISIONERS, AUTO_MODE_DRIVER)

DEFAULT_PARAMETERS = {"type": "gp3", "iops": "3000", "throughput": "125"}
ENCRYPTION_KEY = "encrypted"
VOLUME_TYPES = {"gp2", "gp3", "io1", "io2", "st1", "sc1", "standard"}
BOOLEAN_NAMES = {
    *("allowAutoIOPSIncreaseOnModify", "allowAutoIOPSPerGBIncrease", "blockAttachUntilInitialized"),
    *("blockExpress", "encrypted", "ext4BigAlloc", "ext4EncryptionSupport"),
}
# Name -> the minimum, and the volume types that take the parameter.
INTEGER_LIMITS = {
    "iops": (100, {"gp3", "io1", "io2"}),
    "throughput": (125, {"gp3"}),
    "iopsPerGB": (0, VOLUME_TYPES),
    "volumeInitializationRate": (0, VOLUME_TYPES),
}
NAMES = {
    *BOOLEAN_NAMES,
    *INTEGER_LIMITS,
    *("type", "kmsKeyId", "fsType", "blockSize", "inodeSize", "bytesPerInode", "numberOfInodes"),
    "ext4ClusterSize",
}
IN_TREE_NAMES = {"zone", "zones"}  # Kubernetes translates these to topology constraints
FILE_SYSTEM_KEY = "csi.storage.k8s.io/fstype"
# Unlike the names above, these keys are case-sensitive.
CASE_SENSITIVE_KEY_PATTERN = re.compile(
    r"tagSpecification.*|csi\.storage\.k8s\.io/(fstype|[a-z-]+-secret-name(space)?)"
)


def normalize_keys(provisioner: str, parameters: Mapping[str, str]) -> dict[str, str]:
    """Return the parameters with each key that the driver reads in any case in its documented spelling."""
    spellings = {name.lower(): name for name in _list_names(provisioner)}
    return {spellings.get(key.lower(), key): value for key, value in parameters.items()}


def _list_names(provisioner: str) -> set[str]:
    return NAMES | IN_TREE_NAMES if provisioner == IN_TREE_PROVISIONER else NAMES


def validate(provisioner: str, parameters: Mapping[str, str]) -> None:
    """Check that the driver would create volumes with these parameters, and would not ignore any.

    :raises BadInput: a key or a value is invalid.
    """
    normalized, names = normalize_keys(provisioner, parameters), _list_names(provisioner)
    for key in normalized:
        if key not in names and not CASE_SENSITIVE_KEY_PATTERN.fullmatch(key):
            hint = suggest_closest_name(key, {*names, FILE_SYSTEM_KEY})
            raise _build_error("", key, f"provisioner {provisioner} has no such parameter.", hint)
    if len(normalized) < len(parameters):
        problem = "two keys differ only in case, and the driver would use either value."
        raise _build_error("", sorted(parameters), problem, "Remove one of the two keys.")
    _validate_values(normalized)
    if all(parse_non_negative_int(normalized.get(key, "")) for key in ("iops", "iopsPerGB")):
        problem = "the driver creates no volume if iops is set too."
        raise _build_error(".iopsPerGB", normalized["iopsPerGB"], problem, "Remove either iops or iopsPerGB.")


def _validate_values(parameters: Mapping[str, str]) -> None:
    volume_type = parameters.get("type", "gp3")
    if volume_type not in VOLUME_TYPES:
        hint = suggest_closest_name(volume_type, VOLUME_TYPES)
        raise _build_error(".type", volume_type, "it is not an EBS volume type.", hint)
    for key, value in sorted(parameters.items()):
        # The driver silently treats any other value as false.
        if key in BOOLEAN_NAMES and value not in ("true", "false"):
            hint = "Write true or false in lower case."
            raise _build_error(f".{key}", value, "it must be true or false.", hint)
        if key not in INTEGER_LIMITS:
            continue
        minimum, volume_types = INTEGER_LIMITS[key]
        number = parse_non_negative_int(value)
        if number is None or number < minimum or volume_type not in volume_types:
            hint = f"Use an integer of at least {minimum}."
            if volume_types != VOLUME_TYPES:
                hint += f" Set this parameter only for volume type {' or '.join(sorted(volume_types))}."
            raise _build_error(f".{key}", value, f"it is not valid for volume type {volume_type}.", hint)


def _build_error(suffix: str, value: object, problem: str, hint: str) -> BadInput:
    return BadInput(f"storage.parameters{suffix}", value, problem, hint, "class_parameter")
