# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read, recover or generate the administrator Secret.

Before a server starts from a backup, the existing Secret is reused, the backup's own is restored, a new one
is generated, or the run fails with an error that names the Secret.
"""

from __future__ import annotations

import copy
import secrets
from dataclasses import replace

from ..base.aliases import Object
from ..base.errors import Refused
from ..cluster import names
from ..k8s.client import Kube
from ..records.manifest import Manifest
from . import admin_credentials
from .admin_credentials import AdminSecret
from .settings import ClusterSpec


def read_or_generate_secret(kube: Kube, cluster: ClusterSpec, configured_name: str) -> AdminSecret | None:
    """Read the administrator Secret, or build it in memory if it does not exist. Nothing is written.

    If the Secret was deleted, it is rebuilt with the values that the members use, because new credentials
    would lock out all users. Return None if this server has no administrator account.

    :param configured_name: the ``admin_secret`` option; empty for the default name.
    :raises Refused: the Secret that the user named does not exist.
    """
    if not cluster.profile.admin_credential_env_vars:
        return None
    name = names.get_admin_secret_name(cluster.name, configured_name)
    existing = kube.get("Secret", name, cluster.namespace)
    if existing is not None:
        return AdminSecret(existing)
    if configured_name:
        raise admin_credentials.build_missing_secret_error(cluster, name)
    recovered = _recover_deleted_secret(kube, cluster)
    if recovered is not None:
        return AdminSecret(recovered, needs_creation=True, is_recovered=True)
    return AdminSecret(
        admin_credentials.build_admin_secret(cluster, secrets.token_urlsafe(24), secrets.token_urlsafe(48)),
        needs_creation=True,
    )


def _recover_deleted_secret(kube: Kube, cluster: ClusterSpec) -> Object | None:
    """Rebuild a deleted administrator Secret from the immutable copy that the StatefulSet references.

    Return None if there is no usable copy.
    """
    statefulset = kube.get("StatefulSet", cluster.name, cluster.namespace)
    name = (
        admin_credentials.get_referenced_secret_name(cluster.profile, statefulset["spec"]["template"])
        if statefulset
        else ""
    )
    secret_copy = kube.get("Secret", name, cluster.namespace) if name else None
    return admin_credentials.recover_secret_from_copy(cluster, secret_copy) if secret_copy else None


def add_missing_secrets_to_backup_manifest(
    kube: Kube,
    cluster: ClusterSpec,
    manifest: Manifest,
    statefulset: Object | None,
    configured_name: str,
    restored: Object | None = None,
) -> Manifest:
    """Return the backup manifest with the administrator Secrets that a restore must create.

    The members read their credentials from an immutable copy of the administrator Secret. That copy is added
    to the manifest's objects:

    - If the StatefulSet is missing, the copy gets the current credentials, or newly generated ones.
    - If the StatefulSet exists, the copy must have its original values, because its name contains their hash.

    :param configured_name: the ``admin_secret`` option; empty for the default name.
    :param restored: the administrator Secret from the backup, if the cluster's is lost.
    :raises Refused: the copy cannot be recreated, so the pods would never start.
    :raises Forbidden: this account is not allowed to check whether the Secret exists.
    """
    effective_sts = statefulset or next(
        (obj for obj in manifest.objects if obj["kind"] == "StatefulSet"), None
    )
    referenced_name = (
        admin_credentials.get_referenced_secret_name(cluster.profile, effective_sts["spec"]["template"])
        if effective_sts
        else ""
    )
    has_copy = bool(referenced_name) and kube.exists(
        "Secret", referenced_name, cluster.namespace, strict=True
    )
    if not referenced_name or (has_copy and statefulset):
        return manifest

    admin_secret = (
        AdminSecret(restored, needs_creation=True)
        if restored
        else read_or_generate_secret(kube, cluster, configured_name)
    )
    if admin_secret is None or (has_copy and admin_secret.needs_creation):
        return manifest  # the backup's copy has the only credentials that are known
    secret_copy = admin_credentials.build_immutable_secret_copy(
        cluster, admin_credentials.parse_credentials(admin_secret.secret)
    )
    name = secret_copy["metadata"]["name"]
    if name != referenced_name and statefulset is not None:
        problem = "does not exist either" if admin_secret.needs_creation else "now contains different values"
        text = (
            f"The members read the administrator credentials from Secret {referenced_name}, which does not"
            f" exist. It was a copy of Secret {admin_secret.name} and cannot be recreated, because that"
            f" Secret {problem}."
        )
        raise Refused("named_missing", text)

    completed = replace(manifest, objects=copy.deepcopy(manifest.objects))
    for obj in completed.objects:
        if obj["kind"] == "StatefulSet":
            admin_credentials.set_referenced_secret_name(cluster.profile, obj["spec"]["template"], name)
    completed.objects.extend(
        [admin_secret.secret, secret_copy] if admin_secret.needs_creation else [secret_copy]
    )
    return completed


def build_restore_test_secrets(cluster: ClusterSpec, sts: Object) -> list[Object]:
    """Return a Secret with random credentials for a temporary cluster that only verifies a backup.

    The Secret has the name that the pod template references, and its values are never shown. The list is
    empty if the template references no Secret.
    """
    name = admin_credentials.get_referenced_secret_name(cluster.profile, sts["spec"]["template"])
    if not name:
        return []
    secret_copy = admin_credentials.build_immutable_secret_copy(
        cluster, admin_credentials.Credentials("admin", secrets.token_urlsafe(24), secrets.token_urlsafe(48))
    )
    secret_copy["metadata"]["name"] = name
    return [secret_copy]
