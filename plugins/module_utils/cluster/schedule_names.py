# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The labels and names that identify the objects of a cluster's schedules. Pure."""

from __future__ import annotations

from .names import KEY_PREFIX

CLUSTER_LABEL = f"{KEY_PREFIX}schedule-of"  # the StatefulSet's name
NAMESPACE_LABEL = f"{KEY_PREFIX}schedule-namespace"  # the StatefulSet's namespace
VERSION_ANNOTATION = f"{KEY_PREFIX}collection-version"  # on a CronJob: the release that its Jobs run
CONTAINER = "ansible"  # runs the playbook in a scheduled Job
JOB_VARIABLE = "_PC_SCHEDULED"  # an environment variable that only the scheduled Jobs have


def build_labels(namespace: str, name: str) -> dict[str, str]:
    """Return the labels of every object that belongs to the schedules of a cluster."""
    return {CLUSTER_LABEL: name, NAMESPACE_LABEL: namespace}


def build_label_selector(namespace: str, name: str) -> str:
    """Return the selector for ``build_labels``."""
    return ",".join(f"{key}={value}" for key, value in build_labels(namespace, name).items())
