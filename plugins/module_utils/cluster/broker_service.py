# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of the broker's Service that decide who can connect, as backups store them. Pure."""

from __future__ import annotations

from ..aliases import Object
from ..untrusted import is_dict_with_value_types

METADATA_FIELDS = ("annotations", "labels")  # both can select a private load balancer
SOURCE_RANGES = "loadBalancerSourceRanges"
SPEC_FIELDS = (
    "ports",
    SOURCE_RANGES,
    "loadBalancerClass",
    "loadBalancerIP",
    "allocateLoadBalancerNodePorts",
    "externalTrafficPolicy",
    "internalTrafficPolicy",
)


def extract_fields(service: Object) -> Object:
    """Return the fields in one flat dictionary."""
    return {
        **{key: service["metadata"].get(key) or {} for key in METADATA_FIELDS},
        **{key: service["spec"][key] for key in SPEC_FIELDS if key in service["spec"]},
    }


def replace_fields(service: Object, service_type: str, fields: Object) -> Object:
    """Return a Service with this type and these fields. An empty field is removed."""

    def merge(part: Object, keys: tuple[str, ...]) -> Object:
        merged = part | {key: fields[key] for key in keys if key in fields}
        return {key: value for key, value in merged.items() if value not in ([], {})}

    return {
        **service,
        "metadata": merge(service["metadata"], METADATA_FIELDS),
        "spec": merge(service["spec"], SPEC_FIELDS) | {"type": service_type},
    }


def are_valid_fields(fields: object) -> bool:
    """Return whether untrusted data has the shape of the fields. The API server checks the values."""
    return is_dict_with_value_types(fields, {"ports": list, **dict.fromkeys(METADATA_FIELDS, dict)}) and all(
        is_dict_with_value_types(port, {"port": int}) for port in fields["ports"]
    )
