# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module options for mover Jobs (restic and rclone), and the configuration built from them."""

from __future__ import annotations

import contextlib
import os
import re
import typing as t
from collections.abc import Mapping
from dataclasses import replace

from ..base.aliases import Object
from ..base.errors import BadInput, PcError
from ..base.timing import STEP_TIMEOUT_SPEC
from ..cluster import names, views
from ..cluster.health.raft import MAX_LAG_SPEC
from ..engine.context import ModuleContext
from ..k8s.option_validation import validate_pinned_image, validate_resources
from ..k8s.security import DEFAULT_RUN_AS_USER, build_helper_pod_security_context, get_openshift_project_uid
from .jobs import DataMoverConfig, extract_ca_certificates, validate_repository

# CRI-O rejects an image name without a registry if the node has several search registries.
DEFAULT_RESTIC_IMAGE = "docker.io/restic/restic:0.20.0"
DEFAULT_RCLONE_IMAGE = "docker.io/rclone/rclone:1.76.1"
MAX_CA_FILE_LENGTH = 16 << 20
_SERVICE_ACCOUNT_PATTERN = re.compile(
    r"(?=.{1,253}$)[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*"
)

RCLONE_SPEC: dict[str, t.Any] = {
    "rclone_image": {"type": "str", "default": DEFAULT_RCLONE_IMAGE},
    "mover_resources": {"type": "dict", "default": {}},
}
MOVER_SPEC: dict[str, t.Any] = {
    "repository": {"type": "str"},
    "secret": {"type": "str", "no_log": False},  # only the Secret's name
    "service_account": {"type": "str"},
    "ca": {"type": "str"},
    "restic_image": {"type": "str", "default": DEFAULT_RESTIC_IMAGE},
    **RCLONE_SPEC,
    "signing_key_file": {"type": "path", "no_log": False},  # only the file's path
    **MAX_LAG_SPEC,
    **STEP_TIMEOUT_SPEC,
    "progress_file": {"type": "path"},
}


def build_rclone_config(ctx: ModuleContext, labels: Mapping[str, str], pod_spec: Object) -> DataMoverConfig:
    """Return the Job settings for a module that runs rclone but needs no restic repository.

    :param pod_spec: the spec of the members' pod template. The Jobs run as the same user as the members, or
        with the project's UID if OpenShift assigns one.
    """
    params = ctx.options
    server_container = views.find_server_container(pod_spec, names.MEMBER_CONTAINER) if pod_spec else {}
    project_uid = None
    with contextlib.suppress(PcError):
        project_uid = get_openshift_project_uid(ctx.kube.get("Namespace", ctx.namespace))
    return DataMoverConfig(
        namespace=ctx.namespace,
        labels=labels,
        security_context=build_helper_pod_security_context(
            pod_spec, server_container, DEFAULT_RUN_AS_USER if project_uid is None else project_uid
        ),
        images={"rclone": validate_pinned_image("rclone_image", params.rclone_image, DEFAULT_RCLONE_IMAGE)},
        resources=validate_resources("mover_resources", params.mover_resources),
    )


def build_data_mover_config(
    ctx: ModuleContext, labels: Mapping[str, str], pod_spec: Object
) -> DataMoverConfig:
    """Return the settings for Jobs that run rclone or restic, including the restic repository."""
    params = ctx.options
    mover = build_rclone_config(ctx, labels, pod_spec)
    return replace(
        mover,
        images={
            "restic": validate_pinned_image("restic_image", params.restic_image, DEFAULT_RESTIC_IMAGE),
            **mover.images,
        },
        repository=validate_repository(params.repository or ""),
        secret_name=params.secret or get_default_secret_name(ctx.name),
        ca_certificate=_load_ca_certificates(params.ca or ""),
        service_account=_validate_service_account(params.service_account or ""),
    )


def get_default_secret_name(cluster_name: str) -> str:
    """Return the default name of the Secret with the repository's password and access keys."""
    return f"{cluster_name}-backup"


def _validate_service_account(name: str) -> str:
    """Return the name unchanged.

    :raises BadInput: the name is neither empty nor a valid name for a ServiceAccount.
    """
    if name and not _SERVICE_ACCOUNT_PATTERN.fullmatch(name):
        hint = (
            "Set ``pc_backup_service_account`` to the name of a Kubernetes ServiceAccount in the cluster's"
            " namespace. To use a cloud role or account, attach it to that ServiceAccount."
        )
        raise BadInput("service_account", name, "it is not a valid ServiceAccount name.", hint)
    return name


def _load_ca_certificates(pem_or_path: str) -> str:
    """Return the CA certificates from PEM text or from a PEM file; empty if the option is not set.

    :raises BadInput: the file cannot be read, or there is no certificate.
    """
    if not pem_or_path or "-----BEGIN" in pem_or_path:
        return extract_ca_certificates(pem_or_path, "(PEM text)") if pem_or_path else ""
    path = os.path.expanduser(pem_or_path)
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return extract_ca_certificates(file.read(MAX_CA_FILE_LENGTH), path)
    except OSError as exc:
        hint = "Set ``pc_backup_ca`` to a file on the host where the task runs, or to the PEM text itself."
        raise BadInput("ca", path, f"the file cannot be read: {exc.strerror}.", hint) from exc
