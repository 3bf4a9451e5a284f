# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Predicts the pod that will replace a running pod, including what admission adds to its template. Pure."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable

from ...base.aliases import Object
from ...k8s.pod_references import find_configmap_and_secret_references
from ...k8s.pod_resources import sum_resources
from .. import history
from . import scheduling


def get_revision(pod: Object) -> str:
    """Return the name of the ControllerRevision from which a StatefulSet's pod was created."""
    return str((pod["metadata"].get("labels") or {}).get("controller-revision-hash", ""))


def index_templates_by_revision(revisions: Iterable[Object], statefulset: Object) -> dict[str, Object]:
    """Return the StatefulSet's pod templates by revision name.

    The API server does not validate a revision's data, so a template that cannot be evaluated is left out.
    """
    templates = {}
    for revision in history.list_owned_revisions(revisions, statefulset):
        with contextlib.suppress(KeyError, TypeError, AttributeError, ValueError):
            template = history.get_revision_template(revision)
            _evaluate(template)
            templates[revision["metadata"]["name"]] = template
    status = statefulset.get("status", {})
    if status.get("observedGeneration") == statefulset["metadata"].get("generation"):
        templates[status.get("updateRevision", "")] = statefulset["spec"]["template"]
    return templates


def _evaluate(template: Object) -> None:
    pod = predict_pod(template, template, template)
    node = {"metadata": {"name": "any"}, "spec": {"unschedulable": True}}
    scheduling.explain_blocking_taint(node, pod)
    scheduling.build_node_label_selector(pod, None)
    scheduling.list_schedulable_nodes(pod, None, [node], ())
    find_configmap_and_secret_references(pod)
    sum_resources(pod, "requests")


def is_same_template(first: Object | None, second: Object | None) -> bool:
    """Return whether two pod templates differ in nothing but empty fields."""
    return bool(history.drop_empty_fields(first, (None, {})) == history.drop_empty_fields(second, (None, {})))


def predict_pod(pod: Object, template: Object, old_template: Object | None = None) -> Object:
    """Return the pod that a template gives, if admission adds again what it has added to the running pod.

    :param old_template: the running pod's template. Without it, nothing counts as removed from the template.
    """
    running, new, old = pod["spec"], template["spec"], old_template["spec"] if old_template else {}
    spec = {key: value for key, value in running.items() if key not in old} | new

    def list_added(field: str, identify: Callable[[Object], object]) -> list[Object]:
        declared = [identify(each) for source in (old, new) for each in source.get(field) or ()]
        return [each for each in running.get(field) or () if identify(each) not in declared]

    spec["tolerations"] = [*list_added("tolerations", dict), *(new.get("tolerations") or ())]
    for field in ("initContainers", "containers"):
        spec[field] = [*list_added(field, lambda each: each["name"]), *(new.get(field) or ())]
    if old_template:
        labels, declared_labels = running.get("nodeSelector") or {}, old.get("nodeSelector") or {}
        added_labels = {key: value for key, value in labels.items() if key not in declared_labels}
        spec["nodeSelector"] = added_labels | (new.get("nodeSelector") or {})
    return {"metadata": pod["metadata"] | (template.get("metadata") or {}), "spec": spec}
