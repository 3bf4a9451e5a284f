# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the Secrets that the collection has created for a cluster, and that outlive its StatefulSet."""

from __future__ import annotations

from collections.abc import Iterable

from ...base.aliases import Object
from ...broker.runtime import last_working
from ...broker.users import user_store
from ...cluster import names
from ...cluster.broker import broker_names
from ...records.names import STATEFULSET_LABEL, list_possible_broker_names


def select_own_secrets(secrets: Iterable[Object], cluster_name: str) -> list[Object]:
    """Return those Secrets, sorted by name. A Secret that the user has created has none of the labels."""
    own_names = {
        names.get_admin_secret_name(cluster_name),
        names.get_signing_key_secret_name(cluster_name),
        broker_names.get_login_secret_name(cluster_name),
        user_store.get_secret_name(cluster_name),
    }
    for name in list_possible_broker_names(cluster_name):
        own_names |= {
            broker_names.get_credentials_name(name),
            broker_names.get_default_tls_secret(name),
            last_working.get_secret_name(name),
        }

    def is_own(metadata: Object) -> bool:
        owners = map(
            (metadata.get("labels") or {}).get, ("component", STATEFULSET_LABEL, broker_names.BROKER_LABEL)
        )
        return metadata["name"] in own_names and cluster_name in owners

    own = [{**secret, "kind": "Secret"} for secret in secrets if is_own(secret["metadata"])]
    return sorted(own, key=lambda secret: secret["metadata"]["name"])
