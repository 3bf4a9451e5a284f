# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the restored broker the certificate that devices trust.

The backup's certificate replaces only a missing one, or one that was generated because the Secrets were lost.
Any other certificate is the user's choice, and stays. The Secret is written after the journal's end, so a
rollback has nothing to undo. An unsigned backup never chooses the name of a new Secret.
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace

from ...backups import manifests
from ...base.aliases import Object
from ...base.errors import end_sentence
from ...broker.listeners import certificate_copy
from ...broker.members import Members
from ...broker.runtime import last_working
from ...broker.summary import show_steps
from ...cluster.broker import broker_names, certificate
from ...cluster.broker.broker_names import BrokerSettings
from ...cluster.broker.managed_broker import find_managed_broker, request_restart
from ...cluster.model import Reason
from ...engine.context import ModuleContext
from ...records.manifest import Manifest
from ...render.broker.render import BrokerObjects


@dataclass(frozen=True)
class CertificatePlan:
    """Where the restored broker's certificate comes from."""

    broker_name: str = ""  # empty if there will be no broker
    secret_name: str = ""  # the Secret that the broker will mount
    is_due: bool = False  # that Secret is to be written
    data: dict[str, str] = field(default_factory=dict, repr=False)  # empty for the restored members' copy
    lines: tuple[str, ...] = ()
    warnings: tuple[Reason, ...] = ()

    @property
    def needs_backup(self) -> bool:
        """Whether the certificate must come from the backup."""
        return self.is_due and not self.data

    def add_warning(self, text: str) -> CertificatePlan:
        """Return the plan with one more warning."""
        return replace(self, warnings=(*self.warnings, Reason("tls_secret_invalid", text)))


def is_replaceable(secret: Object | None, backup_time: str) -> bool:
    """Return whether a TLS Secret is missing, or has a namespace's first certificate from after a backup.

    A certificate from before the backup was in use then, or the user has returned to it.
    """
    if secret is None:
        return True
    metadata = secret["metadata"]
    first = (metadata.get("annotations") or {}).get(broker_names.FIRST_CERTIFICATE_ANNOTATION)
    is_first = first == certificate.compute_fingerprint(secret.get("data") or {})
    return is_first and bool(metadata["creationTimestamp"] > backup_time)


def plan_certificate(ctx: ModuleContext, manifest: Manifest, is_signed: bool) -> CertificatePlan:
    """Choose the broker's TLS Secret, and decide whether it is written. The backup's data is not read."""
    plan = _choose_secret(ctx, manifest, is_signed)
    if not plan.secret_name:
        return plan
    secret = _read_secret(ctx, plan.secret_name)
    if not is_replaceable(secret, manifest.created):
        saved = manifest.certificate
        if saved and secret and saved != certificate.compute_fingerprint(secret.get("data") or {}):
            line = f"Secret {plan.secret_name} keeps its certificate, which differs from the backup's"
            return replace(plan, lines=(line,))
        return plan
    served = None if secret else _read_secret(ctx, last_working.get_secret_name(plan.broker_name))
    if data := certificate.extract_key_pair((served or {}).get("data")):  # may be newer than the backup's
        line = f"Secret {plan.secret_name} gets the certificate that the broker last served"
        return replace(plan, is_due=True, data=data, lines=(line,))
    return replace(plan, is_due=True)


def _read_secret(ctx: ModuleContext, name: str) -> Object | None:
    return ctx.kube.get("Secret", name, ctx.namespace)


def _choose_secret(ctx: ModuleContext, manifest: Manifest, is_signed: bool) -> CertificatePlan:
    if broker := find_managed_broker(ctx.kube, ctx.namespace, ctx.name):
        return CertificatePlan(broker.name, broker.tls_secret)
    settings = manifests.read_broker_settings(manifest)
    if settings is None:
        return CertificatePlan()
    # The broker's Secrets outlive its StatefulSet, and show which certificate the user chose last.
    credentials = _read_secret(ctx, broker_names.get_credentials_name(settings.name)) or {"metadata": {}}
    chosen = (credentials["metadata"].get("annotations") or {}).get(broker_names.TLS_SECRET_ANNOTATION)
    name = chosen or settings.tls_secret
    default_name = broker_names.get_default_tls_secret(settings.name)
    plan = CertificatePlan(settings.name, name or default_name)
    is_trusted = name == settings.tls_secret and (is_signed or name == ctx.options.tls_secret)
    if plan.secret_name == default_name or is_trusted or _read_secret(ctx, name):
        return plan
    return _use_default_secret(plan)


def _use_default_secret(plan: CertificatePlan) -> CertificatePlan:
    """Return the plan for a broker whose own TLS Secret cannot return. Only the default one is generated."""
    default_name = broker_names.get_default_tls_secret(plan.broker_name)
    return replace(plan, secret_name=default_name).add_warning(
        f"TLS Secret {plan.secret_name} is missing, so the broker uses Secret {default_name}. Before you run"
        " the broker playbook, recreate the missing Secret, or unset pc_broker_tls_secret."
    )


def add_backup_data(
    ctx: ModuleContext, plan: CertificatePlan, manifest: Manifest, stored: Object, cause: str
) -> CertificatePlan:
    """Complete a plan that needs the backup's certificate.

    :param stored: the Secret's data from the repository; empty if it was not read.
    :param cause: why that data is unusable, if it is.
    """
    data = certificate.extract_key_pair(stored)
    if data or manifest.certificate:
        line = f"Secret {plan.secret_name} gets the certificate that the backup has"
        return _check_dates(ctx, replace(plan, data=data, lines=(line,)))
    if manifests.read_broker_settings(manifest) is None and _read_secret(ctx, plan.secret_name):
        return plan  # the backup is from before the first broker
    is_default = plan.secret_name == broker_names.get_default_tls_secret(plan.broker_name)
    if not is_default and find_managed_broker(ctx.kube, ctx.namespace, ctx.name) is None:
        plan = _use_default_secret(plan)
    return plan.add_warning(
        f"The broker's earlier certificate cannot be restored: {end_sentence(cause)} If you have a copy, put"
        f" it into Secret {plan.secret_name} before the restore. A new, self-signed certificate locks out"
        " every device that checks the certificate."
    )


def _check_dates(ctx: ModuleContext, plan: CertificatePlan) -> CertificatePlan:
    if problem := certificate.explain_invalid_dates(plan.data.get("tls.crt", ""), ctx.kube.now()):
        return plan.add_warning(
            f"The backup's certificate {problem}, so devices that check its dates reject the broker. Put a"
            f" valid certificate into Secret {plan.secret_name}, and run the broker playbook."
        )
    return plan


def restore_certificate(
    ctx: ModuleContext, members: Members, manifest: Manifest, plan: CertificatePlan
) -> tuple[list[str], list[Reason]]:
    """Write the Secret if that is due, and update the members' copy. Return the changes and the warnings."""
    if not plan.secret_name:
        return [], []
    lines, warnings = [], []
    stored, secret = certificate_copy.read_copy(members.mqtt), _read_secret(ctx, plan.secret_name)
    data = plan.data or stored.data
    if plan.is_due and data and is_replaceable(secret, manifest.created):
        lines = [f"put the earlier certificate into Secret {plan.secret_name}"]
        if show_steps(ctx, lines):
            _write_secret(ctx, members, replace(plan, data=data), secret)
        secret = {"data": data}
        if not plan.data:
            warnings = list(_check_dates(ctx, replace(plan, data=data, warnings=())).warnings)
    desired = stored.update(secret)  # otherwise a replaced certificate would return after the next loss
    if show_steps(ctx, desired.describe_write(stored)):
        certificate_copy.replace_copy(members.mqtt, stored, desired)
    return [*lines, *desired.describe_write(stored)], warnings


def _write_secret(ctx: ModuleContext, members: Members, plan: CertificatePlan, secret: Object | None) -> None:
    broker = find_managed_broker(ctx.kube, ctx.namespace, ctx.name)
    if broker:  # first, so that a killed run leaves the restart due
        request_restart(ctx.kube, broker)
    if secret is None:
        builder = BrokerObjects(members.spec, members.statefulset, BrokerSettings(plan.broker_name))
        ctx.kube.create(
            {**builder.build_secret(plan.secret_name, {}, "kubernetes.io/tls"), "data": plan.data}
        )
    else:
        metadata = {
            "resourceVersion": secret["metadata"]["resourceVersion"],
            "annotations": {broker_names.FIRST_CERTIFICATE_ANNOTATION: None},
        }
        ctx.kube.merge_patch(
            "Secret", ctx.namespace, plan.secret_name, {"metadata": metadata, "data": plan.data}
        )
