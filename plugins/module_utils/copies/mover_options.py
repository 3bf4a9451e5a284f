# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a module's options say of its movers."""

from __future__ import annotations

import contextlib
import os
import typing as t
from dataclasses import replace

from ..aliases import Object
from ..cluster import names, views
from ..cluster.raft import MAX_LAG_SPEC
from ..context import ModuleContext
from ..errors import BadInput, PcError
from ..k8s.option_validation import validate_pinned_image, validate_resources
from ..k8s.security import DEFAULT_RUN_AS_USER, get_openshift_project_uid, inherit_security_context
from ..timing import STEP_TIMEOUT_SPEC
from .jobs import MoverConfig, extract_ca_certificates, validate_repository

DEFAULT_RESTIC_IMAGE, DEFAULT_RCLONE_IMAGE = "restic/restic:0.18.1", "rclone/rclone:1.76.0"


RCLONE_SPEC: dict[str, t.Any] = {
    "rclone_image": {"type": "str", "default": DEFAULT_RCLONE_IMAGE},
    "mover_resources": {"type": "dict", "default": {}},
}
MOVER_SPEC: dict[str, t.Any] = {
    "repository": {"type": "str"},
    "secret": {"type": "str", "no_log": False},  # its name
    "ca": {"type": "str"},
    "restic_image": {"type": "str", "default": DEFAULT_RESTIC_IMAGE},
    **RCLONE_SPEC,
    "signing_key_file": {"type": "path", "no_log": False},  # its name
    **MAX_LAG_SPEC,
    **STEP_TIMEOUT_SPEC,
    "progress_file": {"type": "path"},
}


def build_rclone_config(job: ModuleContext, labels: t.Mapping[str, str], template: Object) -> MoverConfig:
    """The movers of a module that knows no repository.

    :param template: the pod template's spec; movers run as the same user, or as the project's where OpenShift
        gives the members one.
    """
    want = job.params
    member = views.find_server_container(template, names.MEMBER_CONTAINER) if template else {}
    user = None
    with contextlib.suppress(PcError):
        user = get_openshift_project_uid(job.kube.get("Namespace", job.namespace))
    return MoverConfig(
        namespace=job.namespace,
        labels=labels,
        security_context=inherit_security_context(
            template, member, DEFAULT_RUN_AS_USER if user is None else user
        ),
        images={"rclone": validate_pinned_image("rclone_image", want["rclone_image"], DEFAULT_RCLONE_IMAGE)},
        resources=validate_resources("mover_resources", want["mover_resources"]),
    )


def build_mover_config(job: ModuleContext, labels: t.Mapping[str, str], template: Object) -> MoverConfig:
    """The same with restic and its repository."""
    want = job.params
    mover = build_rclone_config(job, labels, template)
    return replace(
        mover,
        images={
            "restic": validate_pinned_image("restic_image", want["restic_image"], DEFAULT_RESTIC_IMAGE),
            **mover.images,
        },
        repository=validate_repository(want["repository"] or ""),
        secret_name=want["secret"] or f"{job.name}-backup",
        ca_certificate=_load_ca_certificates(want["ca"] or ""),
    )


def _load_ca_certificates(given: str) -> str:
    """The CA's, of a text or of the file that it names.

    :raises BadInput: it has none, or cannot be read.
    """
    if not given or "-----BEGIN" in given:
        return extract_ca_certificates(given, "(a text)") if given else ""
    path = os.path.expanduser(given)
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return extract_ca_certificates(file.read(), path)
    except OSError as exc:
        hint = "name a file on the host where the task runs, or give its text"
        raise BadInput("ca", path, f"cannot be read: {exc.strerror}", hint) from exc
