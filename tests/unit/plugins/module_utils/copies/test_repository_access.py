# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which repositories restic's Jobs can use, and which credentials the Jobs get."""

from __future__ import annotations

import base64
import typing as t
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import BadInput, Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import object_defaults
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import (
    job_runner,
    jobs,
    mover_options,
    mover_output,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.repository_access import (
    check_repository_type,
)

PUBLISHED_IMAGES = [
    mover_options.DEFAULT_RESTIC_IMAGE,
    "restic/restic:0.17.3",
    "ghcr.io/restic/restic:0.19.0",
]
NEED_OWN_IMAGE = ["sftp:me@host:/pc", "sftp://me@host//pc", "rclone:remote:pc", "/backups", "local:/pc", "s3"]
MOVER = jobs.DataMoverConfig(
    "ns", {}, {"runAsUser": 1000}, {"restic": "r:1", "rclone": "c:1"}, {}, "s3:host/pc", "pc-backup"
)
RESTIC_TASK, RCLONE_TASK = jobs.build_restic_task("x", "version"), jobs.build_file_hashing_task("x", "data")


@pytest.mark.parametrize("image", PUBLISHED_IMAGES)
@pytest.mark.parametrize("repository", NEED_OWN_IMAGE)
def test_published_restic_image_is_refused_for_an_unsupported_repository_type(
    repository: str, image: str
) -> None:
    with pytest.raises(Refused) as caught:
        check_repository_type(repository, image)
    assert caught.value.reason == "repository_unsupported" and repository in str(caught.value)


@pytest.mark.parametrize("repository", NEED_OWN_IMAGE)
def test_custom_restic_image_may_use_any_repository_type(repository: str) -> None:
    assert check_repository_type(repository, "registry.example.com/restic/restic:0.20.0") is None


@pytest.mark.parametrize("kind", ["s3", "rest", "azure", "gs", "b2", "swift", "pvc"])
def test_default_restic_image_is_accepted_for_repository_types_that_are_built_into_restic(kind: str) -> None:
    assert check_repository_type(f"{kind}:place", mover_options.DEFAULT_RESTIC_IMAGE) is None


def build_pod(mover: jobs.DataMoverConfig, task: jobs.DataMoverTask) -> dict[str, t.Any]:
    """Return the Job's pod template in a cluster whose members have the ServiceAccount ``members``."""
    defaults = object_defaults.ObjectDefaults(inherited_pod_spec={"serviceAccountName": "members"})
    return dict(
        object_defaults.apply_defaults(jobs.build_job(mover, task), defaults, "ns")["spec"]["template"]
    )


def test_only_restic_jobs_get_the_configured_service_account_and_the_repository_secret() -> None:
    mover = replace(MOVER, service_account="movers", repository="azure:container:/pc")
    restic, rclone = build_pod(mover, RESTIC_TASK), build_pod(mover, RCLONE_TASK)
    assert restic["spec"]["serviceAccountName"] == "movers"
    assert "automountServiceAccountToken" not in restic["spec"]
    assert restic["metadata"]["labels"] == {"azure.workload.identity/use": "true"}
    assert rclone["spec"]["serviceAccountName"] == "members" and rclone["metadata"]["labels"] == {}
    assert rclone["spec"]["automountServiceAccountToken"] is False and "pc-backup" not in str(rclone)


def test_restic_job_defaults_to_the_members_service_account_without_a_token() -> None:
    spec = build_pod(MOVER, RESTIC_TASK)["spec"]
    assert (spec["serviceAccountName"], spec["automountServiceAccountToken"]) == ("members", False)


@pytest.mark.parametrize("change", [{"service_account": "movers"}, {"security_context": {"runAsUser": 7}}])
def test_existing_mover_job_is_not_reused_if_the_service_account_or_security_context_changed(
    change: dict[str, t.Any],
) -> None:
    existing = {"spec": {"template": build_pod(MOVER, RESTIC_TASK)}}
    assert jobs.is_equivalent_job(existing, jobs.build_job(MOVER, RESTIC_TASK))
    assert not jobs.is_equivalent_job(existing, jobs.build_job(replace(MOVER, **change), RESTIC_TASK))


@pytest.mark.parametrize("name", ["arn:aws:iam::1:role/backup", "me@project.iam.example", "ns/name", "A"])
def test_service_account_option_rejects_cloud_iam_identities_and_other_invalid_names(name: str) -> None:
    kube = SimpleNamespace(get=lambda *args: None)
    ctx = SimpleNamespace(options=ModuleOptions(service_account=name), namespace="ns", name="pc", kube=kube)
    with pytest.raises(BadInput, match="service_account"):
        mover_options.build_data_mover_config(t.cast(t.Any, ctx), {}, {})


def test_trailing_newline_in_the_repository_secret_is_reported_for_variables_but_not_for_files() -> None:
    values = {"aws.ini": "[default]\n", "AWS_SHARED_CREDENTIALS_FILE": "/credentials/aws.ini\n"}
    data = {key: base64.b64encode(value.encode()).decode() for key, value in values.items()}
    assert job_runner.find_keys_with_trailing_newline(data) == ["AWS_SHARED_CREDENTIALS_FILE"]


def test_restic_failure_for_missing_credentials_is_classified_as_repository_forbidden() -> None:
    log = "Fatal: unable to open repository at s3:host/pc: s3.getCredentials: no credentials found."
    assert mover_output.classify_failure("restic", 1, log).code == "repository_forbidden"
