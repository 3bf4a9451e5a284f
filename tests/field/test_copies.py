# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems that other projects reported with Jobs that copy data."""

from __future__ import annotations

import base64

from ansible_collections.robustmq.placement_center.plugins.module_utils.copies import jobs
from ansible_collections.robustmq.placement_center.plugins.module_utils.copies.job_runner import (
    find_keys_with_trailing_newline,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.objects import get_exit_code
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.security import (
    build_helper_pod_security_context,
)


def test_trailing_newline_in_a_storage_credential_is_detected() -> None:
    """A Secret value with a trailing newline made the storage report an invalid header.

    https://github.com/argoproj/argo-workflows/issues/981
    """
    data = {"AWS_ACCESS_KEY_ID": "AKIA\n", "AWS_SECRET_ACCESS_KEY": "s3cr3t"}
    encoded = {name: base64.b64encode(value.encode()).decode() for name, value in data.items()}
    assert find_keys_with_trailing_newline(encoded) == ["AWS_ACCESS_KEY_ID"]


def test_copy_container_counts_as_finished_while_a_sidecar_still_runs() -> None:
    """A service mesh sidecar keeps the pod of a Job running.

    https://github.com/istio/istio/issues/11045
    """
    proxy = {"name": "istio-proxy", "state": {"running": {}}}
    restic = {"name": "restic", "state": {"terminated": {"exitCode": 0}}}
    pod = {"status": {"phase": "Running", "containerStatuses": [proxy, restic]}}
    assert get_exit_code(pod, "restic") == 0


def test_copy_job_mounts_the_member_volume_read_only_to_keep_its_selinux_label() -> None:
    """A backup pod gave every file its own SELinux label, and the database could no longer read the files.

    https://github.com/mariadb-operator/mariadb-operator/issues/1592
    """
    mover = jobs.DataMoverConfig("n", {}, {}, {"rclone": "r"})
    task = jobs.build_file_listing_task("h", "data-pc-0")._replace(node="node")
    pod = jobs.build_job(mover, task)["spec"]["template"]["spec"]
    (data,) = [each for each in pod["volumes"] if each["name"] == "data"]
    assert data["persistentVolumeClaim"]["readOnly"]


def test_copy_job_pod_has_the_karpenter_do_not_disrupt_annotation() -> None:
    """A node that runs only a Job looks empty to the autoscaler, and the Job then restarts on another node.

    https://github.com/kubernetes-sigs/karpenter/issues/701
    """
    job = jobs.build_job(
        jobs.DataMoverConfig("n", {}, {}, {"rclone": "r"}), jobs.build_file_hashing_task("h", "data-pc-0")
    )
    pod_annotations = job["spec"]["template"]["metadata"]["annotations"]
    assert pod_annotations["karpenter.sh/do-not-disrupt"] == "true"


def test_restore_pod_runs_as_the_user_of_the_server_container() -> None:
    """The volume belonged to user 389, but the restore pod set no user.

    https://github.com/pando85/kaniop/issues/1005
    """
    security_context = build_helper_pod_security_context(
        {"securityContext": {"fsGroup": 389}}, {"securityContext": {"runAsUser": 389}}
    )
    assert (security_context["runAsUser"], security_context["fsGroup"]) == (389, 389)
