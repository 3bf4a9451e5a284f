# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plan which Secrets a restore brings back, and read them from the repository.

The administrator's Secret is created only if it is missing, and only under a name that does not come from the
backup.
"""

from __future__ import annotations

import typing as t

from ...backups import stored_secrets
from ...backups.stored_secrets import ADMIN, TLS, SecretData, SecretsUnavailable
from ...base.aliases import Object
from ...base.errors import end_sentence
from ...cluster import names
from ...cluster.model import Reason
from ...copies.job_runner import JobRunner
from ...engine.context import ModuleContext
from ...records.manifest import Manifest
from ...records.names import BackupRef
from ...render import admin_credentials, admin_secret
from ...render.settings import ClusterSpec
from . import broker_certificate, manifest_objects
from .broker_certificate import CertificatePlan

NOT_STORED = "the backup has no copy"
DAMAGED = "the backup's copy is damaged, too large or was replaced"


class SecretsPlan(t.NamedTuple):
    """The Secrets that a restore writes, and what the user must know about them."""

    manifest: Manifest  # has the administrator's Secrets, so it must never be stored or shown
    lines: list[str]
    warnings: list[Reason]
    certificate: CertificatePlan = CertificatePlan()


def plan_secrets(
    ctx: ModuleContext,
    runner: JobRunner,
    cluster: ClusterSpec,
    manifest: Manifest,
    statefulset: Object | None,
    is_signed: bool,
) -> SecretsPlan:
    """Read the lost Secrets from the repository if it has them, and return the plan.

    :param statefulset: the members' existing StatefulSet; None if it is missing.
    :param is_signed: a signing key has verified the manifest.
    :raises PcError: the members could not start, or the repository cannot be read now.
    """
    saved_statefulset = manifest_objects.find_statefulset(manifest)
    admin_name = _find_missing_admin_secret(ctx, cluster, statefulset or saved_statefulset)
    certificate = broker_certificate.plan_certificate(ctx, manifest, is_signed)
    is_needed = {ADMIN: bool(admin_name), TLS: certificate.needs_backup}
    kinds = [kind for kind in stored_secrets.list_stored_kinds(manifest) if is_needed[kind]]
    data: dict[str, SecretData] = {}
    causes = {kind: DAMAGED if kind in kinds else NOT_STORED for kind in is_needed}
    try:
        if kinds:
            ref = BackupRef(ctx.namespace, ctx.name, manifest.id)
            data = stored_secrets.read_secrets(runner, ref, manifest, kinds)
    except SecretsUnavailable as error:
        causes |= dict.fromkeys(kinds, str(error))

    if certificate.needs_backup:
        certificate = broker_certificate.add_backup_data(
            ctx, certificate, manifest, data.get(TLS, {}), causes[TLS]
        )
    lines, warnings = list(certificate.lines), list(certificate.warnings)
    admin = _build_admin_secret(cluster, admin_name, saved_statefulset, data.get(ADMIN, {}))
    if admin:
        lines.append(f"Secret {admin_name} gets the values that the backup has")
    elif admin_name:
        text = (
            f"Secret {admin_name} is missing, and cannot be restored: {end_sentence(causes[ADMIN])} The"
            " administrator gets new credentials, unless you create that Secret before the restore. MQTT"
            " passwords stay valid."
        )
        warnings.append(Reason("secrets_omitted", text))
    manifest = admin_secret.add_missing_secrets_to_backup_manifest(
        ctx.kube, cluster, manifest, statefulset, ctx.options.admin_secret, admin
    )
    lines += [warning.message for warning in warnings]
    return SecretsPlan(manifest, [f"  {line}" for line in lines], warnings, certificate)


def _get_copy_name(cluster: ClusterSpec, statefulset: Object | None) -> str:
    """Return the Secret from which a StatefulSet's members read the credentials; empty if none."""
    if statefulset is None:
        return ""
    return admin_credentials.get_referenced_secret_name(cluster.profile, statefulset["spec"]["template"])


def _find_missing_admin_secret(ctx: ModuleContext, cluster: ClusterSpec, statefulset: Object | None) -> str:
    """Return the administrator Secret's name if the credentials are lost, and else an empty string."""
    name = names.get_admin_secret_name(cluster.name, ctx.options.admin_secret)
    copy_name = _get_copy_name(cluster, statefulset)
    if not copy_name or any(ctx.kube.exists("Secret", each, cluster.namespace) for each in (copy_name, name)):
        return ""
    return name


def _build_admin_secret(
    cluster: ClusterSpec, name: str, saved_statefulset: Object | None, data: SecretData
) -> Object | None:
    """Return the Secret with the backup's credentials; None if they are missing or were replaced."""
    # The name of the members' copy, which is in the manifest, has a hash of the values.
    secret_copy = {"metadata": {"name": _get_copy_name(cluster, saved_statefulset)}, "data": data}
    secret = admin_credentials.recover_secret_from_copy(cluster, secret_copy)
    return {**secret, "metadata": {**secret["metadata"], "name": name}} if secret else None
