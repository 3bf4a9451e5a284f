# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of the broker's Services that decide who can connect, as backups store them. Pure.

A NodePort or LoadBalancer Service exposes all of its ports. An exposed broker therefore has an *external*
Service of that type, and an *internal* one of the type ClusterIP. One dictionary describes both.
"""

from __future__ import annotations

from ...base.aliases import Object
from ...base.untrusted import try_parse_record
from ...records.annotations import NodePorts
from ..names import KEY_PREFIX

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
INTERNAL_PORTS = "internal_ports"  # of the internal Service; missing if there is only one Service
HAS_INTERNAL_NAME = "has_internal_name"  # the Service NAME-internal exists, so pods may use that name

# On the external Service: the listeners without TLS that the user has listed, separated by commas.
PLAINTEXT_ANNOTATION = f"{KEY_PREFIX}broker-plaintext"
# On the external Service: by port, the node ports that the Service has yet to take over.
NODE_PORTS_ANNOTATION = f"{KEY_PREFIX}broker-node-ports"
# On the internal Service, and so on its EndpointSlices: the name of the external Service.
EXTERNAL_LABEL = f"{KEY_PREFIX}broker-external"


def list_service_names(broker_name: str) -> tuple[str, str, str]:
    """Return the possible names of the Services for MQTT clients."""
    return broker_name, f"{broker_name}-external", f"{broker_name}-internal"


def combine_services(
    named: Object | None, external: Object | None, internal: Object | None
) -> tuple[str, Object]:
    """Return the type and the fields for the Services of ``list_service_names``. None is a missing one."""
    main = external or named or internal
    if main is None:
        return "ClusterIP", {}
    fields = extract_fields(main)
    fields["labels"] = {key: text for key, text in fields["labels"].items() if key != EXTERNAL_LABEL}
    fields["annotations"] = dict(fields["annotations"])
    text = fields["annotations"].pop(NODE_PORTS_ANNOTATION, None)
    due = try_parse_record(NodePorts, text, skips_damage=True) or {}
    fields["ports"] = [
        port | {"nodePort": due[port["port"]]} if port["port"] in due else port
        for port in fields.get("ports", ())
    ]
    if main["spec"]["type"] != "ClusterIP" and (external or internal):
        inside = (named or internal) if external else internal
        fields[INTERNAL_PORTS] = remove_node_ports(inside["spec"].get("ports", []) if inside else [])
    return main["spec"]["type"], fields | ({HAS_INTERNAL_NAME: True} if internal else {})


def remove_node_ports(ports: list[Object]) -> list[Object]:
    """Return these ports for a ClusterIP Service."""
    return [{key: value for key, value in port.items() if key != "nodePort"} for port in ports]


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
