# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One call of ``pc_evidence``: collects, redacts and writes the support bundle."""

from __future__ import annotations

import json
import os
import time
import typing as t
from datetime import datetime

from .. import local_files
from ..compat import UTC
from ..connection import AUTH_SPEC
from ..context import ModuleContext
from ..errors import BadInput, PcError
from ..redact import Redactor
from ..server.profiles import Profile
from . import collect, oc, selection
from .collect import collect_items


def collect_evidence(job: ModuleContext) -> dict[str, t.Any]:
    """Collect, redact, write."""
    want, now = job.params, datetime.now(UTC)
    if want["tail"] < 1:
        raise BadInput("tail", want["tail"], "is no number of lines", "give 1 or more")
    program = oc.find_cli_binary(want["client"])
    options = {name: want[name] for name in AUTH_SPEC}
    profile = _get_profile_or_default(job)
    folder = local_files.resolve_output_directory("dest", want["dest"], "evidence")
    path = os.path.join(folder, f"{job.namespace}-{job.name}-{now:%Y%m%dT%H%M%SZ}.tar.gz")
    with oc.prepare_connection_flags(options, os.environ) as access:
        if job.check_mode:
            return {
                "changed": True,
                "path": path,
                "size": 0,
                "summary": "evidence would be collected",
                "entries": [],
                "failed_items": [],
                "notes": selection.list_bundle_limitations(profile),
            }
        collect.ensure_writable_directory(folder)
        basket = collect_items(
            job, oc.CliClient(program, access, job.namespace, want["item_timeout"]), want["tail"]
        )
    redactor = Redactor(
        known_secrets=oc.find_connection_secrets(options, os.environ),
        public_values=(job.namespace, job.name, profile.container_name),
    )
    files = selection.render_redacted_files(basket.content_by_path, redactor)
    failed = redactor.redact_known_secrets(
        [{**item, "reason": redactor.redact_text(item["reason"])} for item in basket.failures]
    )
    files["manifest.json"] = _build_bundle_manifest(job, profile, now, files, failed)
    size = collect.write_archive(path, files, int(time.time()))
    return {
        "changed": True,
        "path": path,
        "size": size,
        "summary": f"{len(files)} files of evidence; {len(failed)} could not be had",
        "entries": sorted(files),
        "failed_items": failed,
        "notes": selection.list_bundle_limitations(profile),
    }


def _get_profile_or_default(job: ModuleContext) -> Profile:
    """The cluster's; evidence of one that nobody can tell is collected all the same."""
    try:
        return job.profile
    except PcError:
        return job.profile_for_statefulset(None)


def _build_bundle_manifest(
    job: ModuleContext, profile: Profile, now: datetime, files: dict[str, bytes], failed: list[dict[str, str]]
) -> bytes:
    said = {
        "cluster": {"namespace": job.namespace, "name": job.name, "profile": profile.name},
        "collected": f"{now:%Y-%m-%dT%H:%M:%SZ}",
        "log_lines_at_most": job.params["tail"],
        "entries": [{"name": name, "bytes": len(content)} for name, content in files.items()],
        "failed": failed,
        "notes": selection.list_bundle_limitations(profile),
    }
    return (json.dumps(said, indent=1) + "\n").encode()
