# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks, without writing anything, that restic's Jobs can use the configured repository."""

from __future__ import annotations

import re

from ..base.errors import Forbidden, InvalidObject, Refused
from ..k8s.client import Kube
from . import jobs
from .jobs import DataMoverConfig

# The repository types that need nothing but restic itself and the backup Secret.
SELF_CONTAINED_TYPES = ("azure", "b2", "gs", "pvc", "rest", "s3", "swift")
OBSTACLE_BY_TYPE = {
    "sftp": "ssh has no key, no known hosts and no user entry in the image {image}",
    "rclone": "the image {image} does not contain rclone",
}
LOCAL_PATH_OBSTACLE = (
    "it is a local path or has an unknown type, and files written inside a restic pod are"
    " deleted with the pod"
)
_PUBLISHED_IMAGE_PATTERN = re.compile(r"((index\.|registry-1\.)?docker\.io/|ghcr\.io/)?restic/restic[:@].*")
_MISSING_SERVICE_ACCOUNT_PATTERN = re.compile(r"serviceaccount \S+ not found")


def check_repository_access(kube: Kube, mover: DataMoverConfig) -> None:
    """Check the repository's type, its PVC and the Jobs' ServiceAccount.

    :raises Refused: restic's Jobs cannot work with these settings.
    """
    check_repository_type(mover.repository, mover.images["restic"])
    pvc_name, _folder = mover.parse_pvc_repository() or ("", "")
    if pvc_name and not kube.exists("PersistentVolumeClaim", pvc_name, mover.namespace):
        raise Refused(
            "named_missing",
            f"Cannot use the restic repository: PVC {pvc_name} does not exist in namespace"
            f" {mover.namespace}.",
            "Create that PVC, or correct ``pc_backup_repository``.",
        )
    if mover.service_account:
        _check_service_account_exists(kube, mover)


def check_repository_type(repository: str, restic_image: str) -> None:
    """Check that restic's published image can use the repository. Any other image may use every type.

    :raises Refused: the repository needs a program, a key or a volume that the published image lacks.
    """
    repository_type, colon, _location = repository.partition(":")
    is_self_contained = colon and repository_type in SELF_CONTAINED_TYPES
    if is_self_contained or not _PUBLISHED_IMAGE_PATTERN.fullmatch(restic_image):
        return
    obstacle = OBSTACLE_BY_TYPE.get(repository_type, LOCAL_PATH_OBSTACLE).format(image=restic_image)
    raise Refused("repository_unsupported", f"Cannot use the restic repository {repository}: {obstacle}.")


def _check_service_account_exists(kube: Kube, mover: DataMoverConfig) -> None:
    """Send a mover's pod as a dry run, which needs no permission to read ServiceAccounts.

    Every other rejection is left to the Job, because its pod is admitted with the Job controller's rights.
    """
    template = jobs.build_job(mover, jobs.build_restic_task("", "version"))["spec"]["template"]
    metadata = {**template["metadata"], "generateName": "restic-dry-run-", "namespace": mover.namespace}
    try:
        kube.create({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": template["spec"]}, True)
    except (Forbidden, InvalidObject) as exc:
        if _MISSING_SERVICE_ACCOUNT_PATTERN.search(str(exc)):
            raise Refused(
                "named_missing",
                f"Cannot run restic: ServiceAccount {mover.service_account} does not exist in namespace"
                f" {mover.namespace}.",
                "Create that ServiceAccount, or correct ``pc_backup_service_account``.",
            ) from exc
