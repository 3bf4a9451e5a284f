# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the new files and saves the working ones, before the ``broker`` playbook changes anything."""

from __future__ import annotations

import re
import typing as t
from collections.abc import Sequence
from dataclasses import replace

from ...base.errors import Refused
from ...cluster.broker import certificate
from ...cluster.broker.broker_names import DIGEST_ANNOTATION, is_managed
from ...cluster.broker.managed_broker import Broker
from ...cluster.broker.server_files import ServerFiles
from ...cluster.health.server_exit import MEMORY_HINT
from ...engine.context import ModuleContext
from ...k8s.pod_diagnosis import OOM_KILLED
from ...render import agent
from ...render.broker.config import list_changed_settings
from ...render.broker.render import compute_digest
from ..members import Members
from . import last_working, trial
from .pod import choose_python_image

_CERTIFICATE = "certificate"
_TLS_ERROR = re.compile(r"private key|certificate", re.IGNORECASE)


class Precautions(t.NamedTuple):
    """The planned steps."""

    current: Broker | None
    desired: Broker
    files_to_test: ServerFiles | None = None
    files_to_save: ServerFiles | None = None
    changes: Sequence[str] = ()  # what the trial tests

    def describe(self) -> list[str]:
        """Return the plan lines."""
        secret = last_working.get_secret_name(self.desired.name)
        steps = {
            "test the settings and the certificate on an isolated trial server": self.files_to_test,
            f"save the running broker's settings in Secret {secret}": self.files_to_save,
        }
        return [line for line, files in steps.items() if files]

    def carry_out(self, ctx: ModuleContext, members: Members) -> None:
        """Take the steps, or raise Refused if the trial server fails."""
        if self.files_to_test and (
            cause := trial.explain_failed_start(ctx, members, self.desired, self.files_to_test)
        ):
            raise self._build_refusal(cause)
        if self.current and self.files_to_save:
            last_working.save(ctx, self.current, self.files_to_save)

    def _build_refusal(self, cause: str) -> Refused:
        outcome = f"in a trial, {cause}. The broker was not changed."
        if _TLS_ERROR.search(cause) or (self.changes == [_CERTIFICATE] and OOM_KILLED not in cause):
            secret = last_working.get_mounted_tls_secret(self.desired.template)
            hint = "Put a certificate with an RSA 2048 or ECDSA P-256 key into the Secret."
            return Refused("tls_secret_invalid", f"Cannot use TLS Secret {secret}: {outcome}", hint)
        hint = (
            "Correct the setting in ``pc_broker_config``, or set it to null there to return to its default."
        )
        text = f"Cannot use the broker's new settings ({', '.join(self.changes)}): {outcome}"
        return Refused("config_invalid", text, MEMORY_HINT if OOM_KILLED in cause else hint)


def plan_precautions(
    ctx: ModuleContext,
    members: Members,
    current: Broker | None,
    desired: Broker,
    files: ServerFiles,
    needs_start: bool,
) -> Precautions:
    """Return the steps before the broker gets these files.

    :raises Refused: a new certificate has expired or is not valid yet.
    """
    saved = last_working.read(ctx, current) if current else None
    # A trial would prolong an outage, and a failed start is undone.
    if current and saved and not current.is_ready:
        _check_dates(ctx, desired, files, is_refused=False)
        return Precautions(current, desired)

    to_save = _read_unsaved_files(ctx, current, saved) if current else None
    working = to_save or (saved.files if saved else ServerFiles())
    is_first_or_serving = current is None or current.is_ready
    _check_dates(
        ctx, desired, files, is_refused=is_first_or_serving and files.certificate != working.certificate
    )
    if current and current.is_ready:
        changes = _list_changes(current, desired, working, files)
        if agent.get_python_image(current.template["spec"]) != choose_python_image(ctx, members, current):
            changes.append("agent")
    else:  # the defaults need no trial
        given = {"pc_broker_config": ctx.options.config, _CERTIFICATE: ctx.options.tls_secret}
        changes = [name for name, value in given.items() if value]
    return Precautions(current, desired, files if needs_start and changes else None, to_save, changes)


def _list_changes(current: Broker, desired: Broker, old: ServerFiles, new: ServerFiles) -> list[str]:
    return [
        *(list_changed_settings(old.config, new.config) if old.config else ["configuration"]),
        *(key for key in ("image", "resources") if current.container.get(key) != desired.container.get(key)),
        *([_CERTIFICATE] if (old.certificate, old.key) != (new.certificate, new.key) else []),
    ]


def _read_unsaved_files(
    ctx: ModuleContext, broker: Broker, saved: last_working.LastWorking | None
) -> ServerFiles | None:
    """Return the files of a serving broker that has loaded a renewal, or has no complete copy."""
    if not broker.is_ready or broker.is_restart_due or not is_managed(broker.statefulset, ctx.name):
        return None
    files = last_working.read_files(ctx, broker)
    if saved and saved.files.certificate:
        renewed = replace(files, config=saved.files.config)
        is_renewed = renewed != saved.files and last_working.is_certificate_served(ctx, broker, files)
        return renewed if is_renewed else None
    digest = (broker.pod or {})["metadata"].get("annotations", {}).get(DIGEST_ANNOTATION)
    if digest == compute_digest(files.config, files.certificate) or (
        digest == compute_digest(files.config) and last_working.is_certificate_served(ctx, broker, files)
    ):
        return files
    return None if saved else ServerFiles(files.config)  # only the running server has the old certificate


def _check_dates(ctx: ModuleContext, broker: Broker, files: ServerFiles, is_refused: bool) -> None:
    """Refuse or warn if clients would reject the certificate. A warning does not block a repair."""
    if problem := certificate.explain_invalid_dates(files.certificate, ctx.kube.now()):
        text = (
            f"The certificate in TLS Secret {last_working.get_mounted_tls_secret(broker.template)} {problem}."
        )
        hint = "Put a certificate that is valid now into the Secret, and run the ``broker`` playbook."
        if is_refused:
            raise Refused("tls_secret_invalid", text, hint)
        ctx.warnings.append(f"tls_secret_invalid: {text} TLS clients reject this certificate.")
