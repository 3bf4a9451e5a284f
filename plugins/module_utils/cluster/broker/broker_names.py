# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names, labels and settings of the broker that the ``broker`` playbook manages. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ...base.aliases import Object
from ...records.names import BROKER_ID, DEFAULT_BROKER_NAME, format_pvc_name
from ..names import KEY_PREFIX

CONTAINER = DEFAULT_BROKER_NAME
CONFIG_FILE = "server.toml"
# In the ConfigMap while the broker may start on an empty volume. Withdrawing a file restarts nothing.
PERMIT_FILE = "allow-empty-volume"
SERVICE_TYPES = ("ClusterIP", "NodePort", "LoadBalancer")

BROKER_LABEL = f"{KEY_PREFIX}broker-of"  # the cluster's name
RESTART_ANNOTATION = f"{KEY_PREFIX}broker-restart"  # the UID of the pod that must be replaced, if any
STOPPED_ANNOTATION = f"{KEY_PREFIX}broker-stopped"  # a BrokerStop as JSON
SUBSCRIBED_ANNOTATION = f"{KEY_PREFIX}broker-subscribed"  # the container that has the subscriptions
OFFSETS_ANNOTATION = f"{KEY_PREFIX}broker-check-offsets"  # the volume may be older than the consumer offsets
SIZE_ANNOTATION = f"{KEY_PREFIX}broker-size"  # the PVC size for which the server needs no restart
RESIZE_ANNOTATION = f"{KEY_PREFIX}broker-resize"  # the update strategy is OnDelete until a resize has ended
REBIND_ANNOTATION = f"{KEY_PREFIX}broker-rebind"  # the PersistentVolume that a recovery gives a new PVC
MEMBERS_ANNOTATION = f"{KEY_PREFIX}broker-members"  # the number of members in the configuration
MOVED_ANNOTATION = f"{KEY_PREFIX}broker-moved"  # on the PVC: the last backup of a move; empty until it exists
DIGEST_ANNOTATION = f"{KEY_PREFIX}broker-digest"  # on the pod: a hash of the configuration
# On a TLS Secret that was generated while the namespace had no Secret of a broker: the fingerprint.
FIRST_CERTIFICATE_ANNOTATION = f"{KEY_PREFIX}first-certificate"
TLS_SECRET_ANNOTATION = f"{KEY_PREFIX}broker-tls-secret"  # on the credentials, which outlive the StatefulSet


class BrokerSettings(t.NamedTuple):
    """What a user can choose for the broker. Backup manifests store these fields by name.

    A backup stores these settings and not the broker's objects, so that a manifest cannot define its pod.
    """

    name: str
    config: str = ""  # TOML
    resources: Mapping[str, Object] = {}
    tls_secret: str = ""
    service_type: str = "ClusterIP"
    policy: Mapping[str, list[Object]] = {}  # the NetworkPolicy's ``ingress``, which users may edit
    service: Object = {}  # see ``broker_service``; empty if unknown. A manifest stores this field separately.


def get_pod_name(name: str) -> str:
    """Return the name of the broker's pod."""
    return f"{name}-{BROKER_ID}"


def get_pvc_name(name: str) -> str:
    """Return the name of the broker's PVC."""
    return format_pvc_name(name, BROKER_ID)


def get_default_tls_secret(name: str) -> str:
    """Return the name of the TLS Secret that is generated if it is missing."""
    return f"{name}-tls"


def get_credentials_name(name: str) -> str:
    """Return the name of the Secret from which the server gets its passwords."""
    return f"{name}-credentials"


def is_managed(obj: Object, cluster_name: str) -> bool:
    """Return whether an object belongs to this cluster's managed broker."""
    return bool((obj["metadata"].get("labels") or {}).get(BROKER_LABEL) == cluster_name)


def get_login_secret_name(cluster_name: str) -> str:
    """Return the name of the Secret that has the MQTT superuser's credentials."""
    return f"{cluster_name}-mqtt"
