# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Plans what a restore does about a missing administrator Secret and a missing TLS Secret.

A Secret is created only if it is missing, and only under a name that does not come from the backup.
"""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..backup import manifests, stored_secrets
from ..backup.manifests import BackupRef
from ..backup.stored_secrets import ADMIN, TLS, SecretData, SecretsUnavailable
from ..broker.plan import get_default_tls_secret
from ..broker.render import BrokerObjects
from ..cluster import certificate, names
from ..cluster.managed_broker import find_managed_broker
from ..cluster.model import Reason
from ..context import ModuleContext
from ..copies.job_runner import JobRunner
from ..definition import admin_credentials, admin_secret
from ..definition.settings import ClusterSpec
from ..errors import Refused, end_sentence
from . import manifest_objects

NOT_STORED = "the backup does not contain it (see pc_backup_include_secrets)"
DAMAGED = "the backup's copy is damaged, too large or was replaced"


class SecretsPlan(t.NamedTuple):
    """The Secrets that a restore creates, and what the user must know about them."""

    manifest: Object  # with those Secrets among its objects, so it must never be stored or shown
    lines: list[str]
    warnings: list[Reason]


def plan_secrets(
    ctx: ModuleContext, runner: JobRunner, cluster: ClusterSpec, manifest: Object, statefulset: Object | None
) -> SecretsPlan:
    """Read the missing Secrets from the backup if it has them, and return the plan.

    :param statefulset: the members' existing StatefulSet; None if it is missing.
    :raises PcError: the members could not start, or the repository cannot be read now.
    """
    planner = _SecretsPlanner(ctx, cluster, manifest, statefulset)
    missing = {ADMIN: planner.find_missing_admin_secret(), TLS: planner.find_missing_tls_secret()}
    kinds = [kind for kind in stored_secrets.list_stored_kinds(manifest) if missing[kind]]
    data: dict[str, SecretData] = {}
    cause = DAMAGED
    try:
        if kinds:
            ref = BackupRef(ctx.namespace, ctx.name, manifest["id"])
            data = stored_secrets.read_secrets(runner, ref, manifest, kinds)
    except SecretsUnavailable as error:
        cause = str(error)

    admin, tls = (
        plan(missing[kind], data.get(kind, {}), cause if kind in kinds else NOT_STORED)
        if missing[kind]
        else None
        for kind, plan in ((ADMIN, planner.plan_admin_secret), (TLS, planner.plan_tls_secret))
    )
    manifest = admin_secret.add_missing_secrets_to_backup_manifest(
        ctx.kube, cluster, manifest, statefulset, ctx.params["admin_secret"], admin
    )
    restored = [secret["metadata"]["name"] for secret in (admin, tls) if secret]
    lines = [f"Secret {name} gets the values that the backup has" for name in restored]
    return SecretsPlan(
        {**manifest, "objects": [*manifest["objects"], tls]} if tls else manifest,
        [f"  {line}" for line in (*lines, *(warning.message for warning in planner.warnings))],
        planner.warnings,
    )


class _SecretsPlanner:
    """Finds the missing Secrets, checks the backup's values, and collects the warnings."""

    def __init__(
        self, ctx: ModuleContext, cluster: ClusterSpec, manifest: Object, statefulset: Object | None
    ) -> None:
        self._ctx, self._cluster = ctx, cluster
        self._saved_statefulset = manifest_objects.find_statefulset(manifest)
        self._statefulset = statefulset or self._saved_statefulset
        self._broker_settings = manifests.read_broker_settings(manifest)
        self.warnings: list[Reason] = []

    def _exists(self, secret_name: str) -> bool:
        return self._ctx.kube.exists("Secret", secret_name, self._cluster.namespace)

    def _get_copy_name(self, statefulset: Object | None) -> str:
        """Return the Secret from which a StatefulSet's members read the credentials; empty if none."""
        if statefulset is None:
            return ""
        template = statefulset["spec"]["template"]
        return admin_credentials.get_referenced_secret_name(self._cluster.profile, template)

    def find_missing_admin_secret(self) -> str:
        """Return the administrator Secret's name if the credentials are lost, and else an empty string."""
        name = names.get_admin_secret_name(self._cluster.name, self._ctx.params["admin_secret"])
        copy_name = self._get_copy_name(self._statefulset)
        return "" if not copy_name or self._exists(copy_name) or self._exists(name) else name

    def find_missing_tls_secret(self) -> str:
        """Return the name of the TLS Secret that the broker will use, if that Secret is missing."""
        settings = self._broker_settings
        if settings is None:
            return ""
        if broker := find_managed_broker(self._ctx.kube, self._cluster.namespace, self._cluster.name):
            name = broker.tls_secret
        else:
            name, supplied = get_default_tls_secret(settings.name), settings.tls_secret
            if supplied not in ("", name):
                if self._exists(supplied):
                    return ""
                self._warn_about_tls(
                    f"TLS Secret {supplied} is missing, so the broker uses Secret {name}. Before you run the"
                    " broker playbook, recreate the missing Secret, or unset pc_broker_tls_secret."
                )
        return "" if not name or self._exists(name) else name

    def plan_admin_secret(self, name: str, data: SecretData, cause: str) -> Object | None:
        """Return the Secret with the backup's credentials, or warn with the cause and return None."""
        # The name of the members' copy, which is in the manifest, has a hash of the values.
        secret_copy = {"metadata": {"name": self._get_copy_name(self._saved_statefulset)}, "data": data}
        if secret := admin_credentials.recover_secret_from_copy(self._cluster, secret_copy):
            return {**secret, "metadata": {**secret["metadata"], "name": name}}
        text = (
            f"Secret {name} is missing, and cannot be restored: {end_sentence(cause)} The administrator gets"
            " new credentials, unless you create that Secret before the restore. MQTT passwords stay valid."
        )
        self.warnings.append(Reason("secrets_omitted", text))
        return None

    def plan_tls_secret(self, name: str, data: SecretData, cause: str) -> Object | None:
        """Return the Secret with the backup's certificate, or warn with the cause and return None."""
        if not self._broker_settings or not _is_certificate_with_key(data):
            self._warn_about_tls(
                f"TLS Secret {name} is missing, and cannot be restored: {end_sentence(cause)} Unless you"
                " create that Secret before the restore, the broker loses its certificate. A new, self-signed"
                " one locks out every device that checks the certificate."
            )
            return None
        if problem := certificate.explain_invalid_dates(data["tls.crt"], self._ctx.kube.now()):
            self._warn_about_tls(
                f"The backup's certificate {problem}, so devices that check its dates reject the broker. Put"
                f" a valid certificate into Secret {name}, and run the broker playbook."
            )
        builder = BrokerObjects(self._cluster, self._statefulset or {}, self._broker_settings)
        return {**builder.build_secret(name, {}, "kubernetes.io/tls"), "data": data}

    def _warn_about_tls(self, text: str) -> None:
        self.warnings.append(Reason("tls_secret_invalid", text))


def _is_certificate_with_key(data: SecretData) -> bool:
    try:
        return bool(data) and bool(certificate.check_secret("", {"data": data}))
    except Refused as error:
        if error.reason != "tls_secret_invalid":
            raise
        return False
