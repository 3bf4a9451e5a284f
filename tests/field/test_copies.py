# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What happened to others who bring data from one place to another in Jobs."""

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


def test_a_line_end_in_a_key_is_found_before_the_storage_says_invalid_header() -> None:
    """https://github.com/argoproj/argo-workflows/issues/981: a Secret's value with a line end behind it."""
    data = {"AWS_ACCESS_KEY_ID": "AKIA\n", "AWS_SECRET_ACCESS_KEY": "s3cr3t"}
    encoded = {name: base64.b64encode(value.encode()).decode() for name, value in data.items()}
    assert find_keys_with_trailing_newline(encoded) == ["AWS_ACCESS_KEY_ID"]


def test_a_copy_has_ended_though_the_proxy_beside_it_runs_on() -> None:
    """https://github.com/istio/istio/issues/11045: a sidecar of a mesh keeps the pod of a Job running."""
    proxy = {"name": "istio-proxy", "state": {"running": {}}}
    program = {"name": "restic", "state": {"terminated": {"exitCode": 0}}}
    pod = {"status": {"phase": "Running", "containerStatuses": [proxy, program]}}
    assert get_exit_code(pod, "restic") == 0


def test_a_volume_that_is_read_beside_its_server_keeps_its_label_of_selinux() -> None:
    """https://github.com/mariadb-operator/mariadb-operator/issues/1592: the backup's pod gave every file its
    own label, and the database could not read them any more.
    """
    mover = jobs.DataMoverConfig("n", {}, {}, {"rclone": "r"})
    pod = jobs.build_job(mover, jobs.build_file_hashing_task("h", "data-pc-0", "node"))["spec"]["template"][
        "spec"
    ]
    (data,) = [each for each in pod["volumes"] if each["name"] == "data"]
    assert data["persistentVolumeClaim"]["readOnly"]


def test_no_autoscaler_takes_a_copy_away_from_its_node() -> None:
    """https://github.com/kubernetes-sigs/karpenter/issues/701: the node of a lone Job looks empty, and
    it begins again elsewhere.
    """
    made = jobs.build_job(
        jobs.DataMoverConfig("n", {}, {}, {"rclone": "r"}), jobs.build_file_hashing_task("h", "data-pc-0")
    )
    notes = made["spec"]["template"]["metadata"]["annotations"]
    assert notes["karpenter.sh/do-not-disrupt"] == "true"


def test_a_restore_writes_as_the_user_that_the_servers_container_names() -> None:
    """https://github.com/pando85/kaniop/issues/1005: the volume is of user 389, the restore's pod of none."""
    found = build_helper_pod_security_context(
        {"securityContext": {"fsGroup": 389}}, {"securityContext": {"runAsUser": 389}}
    )
    assert (found["runAsUser"], found["fsGroup"]) == (389, 389)
