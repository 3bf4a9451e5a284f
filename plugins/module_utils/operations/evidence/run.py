# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the ``pc_evidence`` module: collect, redact and write the support bundle."""

from __future__ import annotations

import json
import os
import time
import typing as t
from datetime import datetime

from ...base import local_files
from ...base.compat import UTC
from ...base.errors import BadInput, PcError
from ...base.redact import Redactor
from ...base.wait import describe_wait, wait_scope
from ...engine.connection import AUTH_SPEC
from ...engine.context import ModuleContext
from ...k8s.login import auth, credentials
from ...server.profiles import Profile
from . import collect, oc, selection
from .collect import collect_bundle_items


@wait_scope()
def collect_support_bundle(ctx: ModuleContext) -> dict[str, t.Any]:
    """Collect the support bundle, redact its secrets, write the archive and return the module's result."""
    params, now = ctx.options, datetime.now(UTC)
    if params.tail < 1:
        raise BadInput(
            "tail",
            params.tail,
            "it must be 1 or more.",
            "Set ``pc_evidence_tail`` to the number of log lines to collect from each container.",
        )
    binary_path = oc.find_cli_binary(params.client)
    auth_options = params.select(AUTH_SPEC)
    profile = _get_profile_or_default(ctx)
    directory = local_files.resolve_output_directory("dest", params.dest, "evidence")
    base_path = local_files.reserve_name(
        directory, f"{ctx.namespace}-{ctx.name}", ctx.identify_cluster(), ctx.check_mode
    )
    path = f"{base_path}-{now:%Y%m%dT%H%M%SZ}.tar.gz"
    with oc.provide_kubeconfig(auth_options, os.environ) as kubeconfig_path:
        if ctx.check_mode:
            return {
                "changed": True,
                "path": path,
                "size": 0,
                "summary": "A support bundle would be collected, but this run is in check mode.",
                "entries": [],
                "failed_items": [],
                "notes": selection.list_bundle_limitations(profile),
            }
        collect.ensure_writable_directory(directory)
        describe_wait("The objects and logs for the support bundle are still being collected.")
        collected = collect_bundle_items(
            ctx,
            oc.CliClient(binary_path, kubeconfig_path, ctx.namespace, params.item_timeout),
            params.tail,
        )
    redactor = Redactor(
        known_secrets=credentials.list_used_secrets() | auth.find_kubeconfig_secrets(params.kubeconfig),
        public_values=(ctx.namespace, ctx.name, profile.container_name),
    )
    files = selection.render_redacted_files(collected.content_by_path, redactor)
    failures = redactor.redact_known_secrets(
        [{**item, "reason": redactor.redact_text(item["reason"])} for item in collected.failures]
    )
    files["manifest.json"] = _build_bundle_manifest(ctx, profile, now, files, failures)
    size = collect.write_archive(path, files, int(time.time()))
    return {
        "changed": True,
        "path": path,
        "size": size,
        "summary": (
            f"Wrote a support bundle of {len(files)} files. Items that could not be collected:"
            f" {len(failures)}."
        ),
        "entries": sorted(files),
        "failed_items": failures,
        "notes": selection.list_bundle_limitations(profile),
    }


def _get_profile_or_default(ctx: ModuleContext) -> Profile:
    """Return the cluster's server profile, or the default profile if detection fails.

    A failed detection must not prevent collecting the support bundle.
    """
    try:
        return ctx.profile
    except PcError:
        return ctx.choose_server_profile(None)


def _build_bundle_manifest(
    ctx: ModuleContext,
    profile: Profile,
    now: datetime,
    files: dict[str, bytes],
    failures: list[dict[str, str]],
) -> bytes:
    manifest = {
        "cluster": {"namespace": ctx.namespace, "name": ctx.name, "profile": profile.name},
        "collected": f"{now:%Y-%m-%dT%H:%M:%SZ}",
        "log_lines_at_most": ctx.options.tail,
        "entries": [{"name": name, "bytes": len(content)} for name, content in files.items()],
        "failed": failures,
        "notes": selection.list_bundle_limitations(profile),
    }
    return (json.dumps(manifest, indent=1) + "\n").encode()
