# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Define and validate the options of a deployment. The doc fragment ``parts`` documents them.

Validation happens before anything is read. Each error names the option, its value and the remedy.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..base.errors import BadInput
from ..base.options import ModuleOptions
from ..cluster.health.sizing import MEMBER
from ..cluster.names import build_selector_labels
from ..k8s.option_validation import validate_pinned_image
from ..records.names import format_pvc_name
from ..server.profiles import Profile
from ..server.versions import detect_profile_from_image

_DNS_LABEL_PATTERN = re.compile(r"[a-z0-9]([-a-z0-9]*[a-z0-9])?")
# A label value has at most 63 characters, and the controller appends a dash and a 10-character revision hash.
MAX_CLUSTER_NAME_LENGTH = 52

DEFAULT_REPLICAS = 3  # for a new cluster
DEFAULT_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"  # for a new cluster
DEFAULT_STORAGE_CLASS = "ssd"
DEFAULT_STORAGE_SIZE = MEMBER.volume_size  # for a new cluster
CONTRACT_IMAGE = "robustmq/placement-center:0.3.0"  # the default for the other profiles; it is not published

STORAGE_SPEC: dict[str, t.Any] = {
    "name": {"type": "str", "default": DEFAULT_STORAGE_CLASS},
    "provisioner": {"type": "str", "default": ""},
    "parameters": {"type": "dict"},
    "expandable": {"type": "bool", "default": True},
    "reclaim_policy": {"type": "str", "default": "Retain", "choices": ["Retain", "Delete"]},
    "binding_mode": {
        "type": "str",
        "default": "WaitForFirstConsumer",
        "choices": ["WaitForFirstConsumer", "Immediate"],
    },
    "require_driver": {"type": "bool", "default": True},
}
CONFIG_SPEC: dict[str, t.Any] = {
    "image": {"type": "str"},
    "values": {"type": "dict", "default": {}},
    "log_level": {"type": "str", "default": ""},
    "versioned": {"type": "bool", "default": True},
    "admin_secret": {"type": "str", "default": "", "no_log": False},  # the Secret's name, not its content
}
STATEFULSET_SPEC: dict[str, t.Any] = {
    "image": {"type": "str"},
    "storage_class": {"type": "str", "default": DEFAULT_STORAGE_CLASS},
    "storage_size": {"type": "str"},
    "reclaim_policy": STORAGE_SPEC["reclaim_policy"],
    "probes": {"type": "raw"},
    "resources": {"type": "dict"},
    "config_versioned": {"type": "bool", "default": True},
    "user": {"type": "int"},
    "grace_period": {"type": "int"},
    "pre_stop": {"type": "dict"},
    "spread": {"type": "str", "default": "auto", "choices": ["auto", "ScheduleAnyway", "DoNotSchedule"]},
    "disruption_budget": {"type": "bool", "default": True},
    "agent_image": {"type": "str"},
    "log_hold": {"type": "bool"},
    "messages_on_broker": {"type": "bool"},
    "member_services": {"type": "bool"},
    "network_policy": {"type": "bool", "default": True},
    "clients": {
        "type": "list",
        "elements": "dict",
        "default": [{"podSelector": {"matchLabels": {"app": "robustmq"}}}],
    },
    "http_clients": {"type": "list", "elements": "dict", "default": []},
    "admin_secret": {"type": "str", "default": "", "no_log": False},  # the Secret's name, not its content
    "api_server_cidrs": {"type": "list", "elements": "raw"},
    "discard_messages": {"type": "list", "elements": "str", "default": []},
    "guard_claims": {"type": "bool", "default": False},
    "env": {"type": "dict", "default": {}},
    "annotations": {"type": "dict", "default": {}},
    "node_selector": {"type": "dict", "default": {}},
    "tolerations": {"type": "list", "elements": "dict", "default": []},
    "priority_class": {"type": "str", "default": ""},
    "pull_secrets": {"type": "list", "elements": "str", "default": [], "no_log": False},
}
COMPONENTS_SPEC: dict[str, t.Any] = {
    "storage": {"type": "dict", "options": STORAGE_SPEC},
    "config": {"type": "dict", "options": CONFIG_SPEC},
    "statefulset": {"type": "dict", "options": STATEFULSET_SPEC},
}


@dataclass(frozen=True)
class ClusterSpec:
    """The namespace, name, replica count, DNS domain and profile of a cluster."""

    namespace: str
    name: str
    replicas: int
    domain: str
    profile: Profile

    @property
    def ordinals(self) -> range:
        """Return the members' pod ordinals."""
        return range(self.profile.first_ordinal, self.profile.first_ordinal + self.replicas)

    @property
    def pvcs(self) -> list[str]:
        """Return the names of the member PVCs, in ordinal order."""
        return [format_pvc_name(self.name, ordinal) for ordinal in self.ordinals]

    @property
    def labels(self) -> dict[str, str]:
        """Return the two labels that select the member pods."""
        return build_selector_labels(self.name)

    @property
    def headless_service_name(self) -> str:
        """Return the name of the Service that gives each member its DNS name."""
        return f"{self.name}-headless"

    @property
    def config_map_name(self) -> str:
        """Return the name of the ConfigMap that contains the current configuration."""
        return f"{self.name}-config"

    def build_peer_addresses(self) -> dict[int, str]:
        """Return the gRPC address of every member, by raft id."""
        domain = f"{self.headless_service_name}.{self.namespace}.svc.{self.domain}"
        return {
            self.profile.member_id(ordinal): f"{self.name}-{ordinal}.{domain}:{self.profile.grpc_port}"
            for ordinal in self.ordinals
        }


def parse_cluster_spec(params: ModuleOptions, profile: Profile) -> ClusterSpec:
    """Validate the namespace, name and replica count, and return the ClusterSpec."""
    for option, max_length in (("namespace", 63), ("name", MAX_CLUSTER_NAME_LENGTH)):
        value = getattr(params, option)
        if not _DNS_LABEL_PATTERN.fullmatch(value) or len(value) > max_length:
            hint = (
                f"Use at most {max_length} lower-case letters, digits and dashes. Start and end with a"
                " letter or digit."
            )
            raise BadInput(
                option, value, "it is not a valid Kubernetes name, or it is too long.", hint, "name_invalid"
            )
    replicas = DEFAULT_REPLICAS if params.replicas is None else require_odd_replicas(params.replicas)
    return ClusterSpec(params.namespace, params.name, replicas, params.cluster_domain, profile)


def require_odd_replicas(replicas: int) -> int:
    """Return the replica count, or raise BadInput if it is not a positive odd number."""
    if replicas < 1 or replicas % 2 == 0:
        hint = "Use an odd number of raft members: 3 members tolerate one failure, and 5 tolerate two."
        raise BadInput("replicas", replicas, "it must be a positive odd number.", hint, "replicas_even")
    return replicas


def validate_image(value: str) -> str:
    """Return the server image, or raise BadInput if it is not a valid, pinned image reference."""
    return validate_pinned_image("image", value, DEFAULT_IMAGE)


def get_server_image(params: ModuleOptions) -> str:
    """Return the image of the ``statefulset`` option, or else of the ``config`` option; empty if unset."""
    return str((params.statefulset or params.config or {}).get("image") or "")


def choose_default_image(profile: Profile) -> str:
    """Return the image of a new cluster whose user names none."""
    return DEFAULT_IMAGE if profile.name == detect_profile_from_image(DEFAULT_IMAGE) else CONTRACT_IMAGE
