# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""OpenShift's UID ranges for the namespaces of one test: a controller and an admission policy."""

from __future__ import annotations

import contextlib
import itertools
import json
import subprocess
import threading
import time
from collections.abc import Iterable, Iterator

from tests.integration.support.cluster import WATCH_QUERY, Cluster, Object, kubectl
from tests.integration.support.eventually import wait_until

RANGE_ANNOTATION = "openshift.io/sa.scc.uid-range"
GROUPS_ANNOTATION = "openshift.io/sa.scc.supplemental-groups"
DRILL_LABEL = "placement-center.robustmq.io/drill"
FIRST_UID, RANGE_SIZE = 1_000_680_000, 10_000
OUTSIDE_RANGE_MESSAGE = "unable to validate against any security context constraint"


class UidRanges:
    """Gives each new namespace of one test its own UID range.

    A test's namespaces are the cluster's own, ``NAMESPACE-drill``, and those that its drills create.
    OpenShift keeps a range that a namespace is created with. This class replaces such a range, so that no two
    namespaces ever share one.
    """

    def __init__(self, cluster: Cluster, delay_seconds: float) -> None:
        self._namespace = cluster.namespace
        self._delay_seconds = delay_seconds
        self._first_uids = itertools.count(FIRST_UID, RANGE_SIZE)
        self._known_uids: set[str] = set()
        self.assigned: list[tuple[str, int]] = []  # each namespace's name and first UID, oldest first

    def read_first_uid(self, namespace: str) -> int:
        """Return the first UID of the range that a namespace of this name got last."""
        return dict(self.assigned)[namespace]

    def follow(self, events: Iterable[str]) -> None:
        """Assign a range to each of the test's namespaces in a stream of watch events."""
        for line in events:
            metadata = json.loads(line)["object"].get("metadata", {})
            is_drill = metadata.get("labels", {}).get(DRILL_LABEL) == self._namespace
            is_ours = is_drill or metadata.get("name") in _list_namespace_names(self._namespace)
            if is_ours and metadata["uid"] not in self._known_uids:
                self._known_uids.add(metadata["uid"])
                time.sleep(self._delay_seconds)
                first_uid = next(self._first_uids)
                self.assigned.append((metadata["name"], first_uid))
                values = [f"{key}={first_uid}/{RANGE_SIZE}" for key in (RANGE_ANNOTATION, GROUPS_ANNOTATION)]
                kubectl("annotate", "--overwrite", "namespace", metadata["name"], *values, check=False)


@contextlib.contextmanager
def assign_uid_ranges(cluster: Cluster, delay_seconds: float = 2.0) -> Iterator[UidRanges]:
    """Make the test's namespaces behave like OpenShift projects during the block.

    A namespace gets its range ``delay_seconds`` after its creation, and admits no pod until then. After that,
    it rejects a pod whose user or fsGroup is outside the range. A pod that names no user is admitted, but
    unlike on OpenShift it is not given one.
    """
    ranges = UidRanges(cluster, delay_seconds)
    policy = json.dumps({"apiVersion": "v1", "kind": "List", "items": _build_policy(cluster.namespace)})
    command = ["kubectl", "get", "--raw", f"/api/v1/namespaces?{WATCH_QUERY}"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as watch:
        controller = threading.Thread(target=ranges.follow, args=(watch.stdout,), daemon=True)
        controller.start()
        try:
            kubectl("apply", "-f", "-", text=policy)
            _wait_until_policy_is_enforced(f"{cluster.namespace}-probe")
            yield ranges
        finally:
            watch.terminate()
            controller.join()
            kubectl("delete", "--ignore-not-found", "-f", "-", text=policy)


def _wait_until_policy_is_enforced(namespace: str) -> None:
    overrides = json.dumps({"spec": {"securityContext": {"runAsUser": 1000}}})
    command = ["kubectl", "run", "x", "--image=x", "--dry-run=server", "--overrides", overrides]
    kubectl("create", "namespace", namespace)
    try:
        wait_until(
            lambda: subprocess.run([*command, "-n", namespace], capture_output=True, text=True, check=False),
            lambda process: OUTSIDE_RANGE_MESSAGE in process.stderr,
        )
    finally:
        kubectl("delete", "namespace", namespace, "--wait=false")


def _build_policy(namespace: str) -> list[Object]:
    """Return the admission policy and its bindings. Its messages are those of OpenShift."""
    api, name = "admissionregistration.k8s.io/v1", f"uid-range-{namespace}"
    variables = {
        "assigned": (
            "has(namespaceObject.metadata.annotations)"
            f" && '{RANGE_ANNOTATION}' in namespaceObject.metadata.annotations"
        ),
        "first": f"int(namespaceObject.metadata.annotations['{RANGE_ANNOTATION}'].split('/')[0])",
        "users": (
            "[object.spec.?securityContext.?runAsUser.orValue(variables.first)]"
            " + (object.spec.containers + object.spec.?initContainers.orValue([]))"
            ".map(each, each.?securityContext.?runAsUser.orValue(variables.first))"
        ),
    }
    validations = {
        f"unable to find annotation {RANGE_ANNOTATION}": "variables.assigned",
        OUTSIDE_RANGE_MESSAGE: (
            "!variables.assigned"
            f" || (variables.users.all(uid, uid >= variables.first && uid < variables.first + {RANGE_SIZE})"
            " && object.spec.?securityContext.?fsGroup.orValue(variables.first) == variables.first)"
        ),
    }
    rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}
    policy = {
        "matchConstraints": {"resourceRules": [rule]},
        "variables": [{"name": key, "expression": value} for key, value in variables.items()],
        "validations": [{"message": key, "expression": value} for key, value in validations.items()],
    }
    objects = [("ValidatingAdmissionPolicy", name, policy)]
    selectors = {"kubernetes.io/metadata.name": _list_namespace_names(namespace), DRILL_LABEL: [namespace]}
    for index, (key, values) in enumerate(selectors.items()):
        selector = {"matchExpressions": [{"key": key, "operator": "In", "values": values}]}
        binding = {
            "policyName": name,
            "validationActions": ["Deny"],
            "matchResources": {"namespaceSelector": selector},
        }
        objects.append(("ValidatingAdmissionPolicyBinding", f"{name}-{index}", binding))
    return [
        {"apiVersion": api, "kind": kind, "metadata": {"name": object_name}, "spec": spec}
        for kind, object_name, spec in objects
    ]


def _list_namespace_names(namespace: str) -> list[str]:
    return [namespace, f"{namespace}-drill", f"{namespace}-probe"]
