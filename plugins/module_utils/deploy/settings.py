# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the operator can ask for, and what was asked for, checked: every refusal here names the option, its
value and the way out, before anything is read. The fragment ``parts`` documents the options.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass

from ..aliases import Options
from ..cluster.names import build_selector_labels, format_pvc_name
from ..errors import BadInput
from ..k8s.option_validation import validate_pinned_image
from ..server.profiles import Profile

_DNS_LABEL_PATTERN = re.compile(r"[a-z0-9]([-a-z0-9]*[a-z0-9])?")
MAX_CLUSTER_NAME_LENGTH = 52  # the controller appends a dash and a revision hash of 10, and a label holds 63

DEFAULT_REPLICAS = 3  # of a new cluster for which no number is named
DEFAULT_IMAGE = "robustmq/placement-center:0.3.0"  # of a new cluster for which none is named
PUBLISHED_IMAGE = "ghcr.io/robustmq/robustmq:v0.4.11"

STORAGE_SPEC: dict[str, t.Any] = {
    "name": {"type": "str", "default": "ssd"},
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
    "values": {"type": "dict", "default": {}},
    "log_level": {"type": "str", "default": ""},
    "versioned": {"type": "bool", "default": True},
    "admin_secret": {"type": "str", "default": "", "no_log": False},  # its name
}
STATEFULSET_SPEC: dict[str, t.Any] = {
    "image": {"type": "str"},
    "storage_class": {"type": "str", "default": "ssd"},
    "storage_size": {"type": "str", "default": "20Gi"},
    "probes": {"type": "raw", "default": "tuned"},
    "resources": {"type": "dict"},
    "config_versioned": {"type": "bool", "default": True},
    "user": {"type": "int"},
    "grace_period": {"type": "int"},
    "pre_stop": {"type": "dict"},
    "spread": {"type": "str", "default": "auto", "choices": ["auto", "ScheduleAnyway", "DoNotSchedule"]},
    "disruption_budget": {"type": "bool", "default": True},
    "network_policy": {"type": "bool", "default": True},
    "clients": {
        "type": "list",
        "elements": "dict",
        "default": [{"podSelector": {"matchLabels": {"app": "robustmq"}}}],
    },
    "http_clients": {"type": "list", "elements": "dict", "default": []},
    "admin_secret": {"type": "str", "default": "", "no_log": False},  # its name
    "api_server_cidrs": {"type": "list", "elements": "str"},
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
    """Names and size; everything else is derived from them."""

    namespace: str
    name: str
    replicas: int
    domain: str
    profile: Profile

    @property
    def ordinals(self) -> range:
        """The members' ordinals."""
        return range(self.profile.first_ordinal, self.profile.first_ordinal + self.replicas)

    @property
    def pvcs(self) -> list[str]:
        """The names of the members' claims, by ordinal."""
        return [format_pvc_name(self.name, ordinal) for ordinal in self.ordinals]

    @property
    def labels(self) -> dict[str, str]:
        """The pair that selects the members."""
        return build_selector_labels(self.name)

    @property
    def headless_service_name(self) -> str:
        """The Service that gives each member its DNS name."""
        return f"{self.name}-headless"

    @property
    def config_map_name(self) -> str:
        """The ConfigMap that holds the current text."""
        return f"{self.name}-config"

    def build_peer_addresses(self) -> dict[int, str]:
        """Raft id -> address of every member."""
        host = f"{self.headless_service_name}.{self.namespace}.svc.{self.domain}"
        return {
            self.profile.member_id(o): f"{self.name}-{o}.{host}:{self.profile.grpc_port}"
            for o in self.ordinals
        }


def parse_cluster_spec(params: Options, profile: Profile) -> ClusterSpec:
    """Names and size, checked."""
    for option, longest in (("namespace", 63), ("name", MAX_CLUSTER_NAME_LENGTH)):
        value = str(params[option])
        if not _DNS_LABEL_PATTERN.fullmatch(value) or len(value) > longest:
            rule = (
                f"use lower case letters, digits and dashes, at most {longest}, with a letter or digit at"
                " both ends"
            )
            raise BadInput(option, value, "is no valid name", rule, "name_invalid")
    replicas = DEFAULT_REPLICAS if params["replicas"] is None else require_odd_replicas(params["replicas"])
    return ClusterSpec(params["namespace"], params["name"], replicas, params["cluster_domain"], profile)


def require_odd_replicas(replicas: int) -> int:
    """A number of members, checked."""
    if replicas < 1 or replicas % 2 == 0:
        hint = "raft wants an odd number: 3 survives one loss, 5 survives two"
        raise BadInput("replicas", replicas, "is not odd", hint, "replicas_even")
    return replicas


def validate_image(value: str) -> str:
    """The server's image, checked."""
    return validate_pinned_image("image", value, DEFAULT_IMAGE)


def is_default_image(value: str) -> bool:
    """Check whether this is the default image, with or without the name of Docker Hub."""
    return value.removeprefix("docker.io/") == DEFAULT_IMAGE


def format_published_image_hint(namespace: str, name: str) -> str:
    """Return the command that corrects a first deployment of the default image."""
    where = "" if namespace == "robustmq" else f" -e pc_namespace={namespace}"
    where += "" if name == "placement-center" else f" -e pc_name={name}"
    return (
        f"RobustMQ does not publish the default image {DEFAULT_IMAGE}. Deploy its published image, with the other"
        " variables that you used; no destroy is needed: ansible-playbook robustmq.placement_center.deploy -e"
        f" pc_image={PUBLISHED_IMAGE}{where}"
    )


def apply_default_image(members: t.MutableMapping[str, t.Any] | None) -> bool:
    """Give the members the default image where none is named; returns whether one was."""
    if not members or members["image"]:
        return True
    members["image"] = DEFAULT_IMAGE
    return False
