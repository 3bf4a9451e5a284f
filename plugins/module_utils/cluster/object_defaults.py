# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Default labels, annotations and pod settings for the objects that this collection creates. Does no I/O.

A helper pod is any pod that is not a member, such as a backup pod. Helper pods inherit the members'
scheduling settings, so that they can run wherever the members can.
"""

from __future__ import annotations

import copy
import typing as t
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from ..base.aliases import Object, Options
from ..base.errors import BadInput
from ..base.options import ModuleOptions
from ..k8s.namespace_limits import fit_resources_to_limit_ranges
from ..k8s.objects import replace_pod_template
from ..k8s.option_validation import stringify_values
from ..k8s.quantities import parse_quantity
from ..server.profiles import find_server_container
from .names import KEY_PREFIX, MEMBER_CONTAINER

StringMap = Mapping[str, str]

LABELS_SPEC: dict[str, t.Any] = {
    "labels": {"type": "dict", "default": {}},
    "annotations": {"type": "dict", "default": {}},
}
OBJECT_DEFAULTS_SPEC: dict[str, t.Any] = {
    **LABELS_SPEC,
    "pull_secrets": {"type": "list", "elements": "str", "default": [], "no_log": False},  # only their names
    "node_selector": {"type": "dict", "default": {}},
    "tolerations": {"type": "list", "elements": "dict", "default": []},
    "priority_class": {"type": "str", "default": ""},
}

# The cluster autoscaler evicts no pod with an emptyDir, unless this annotation names the volume.
SAFE_VOLUMES_ANNOTATION = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"
# Fields of the members' pod spec that helper pods inherit. The other fields concern a member's own data.
INHERITED_POD_FIELDS = (
    *("imagePullSecrets", "tolerations", "nodeSelector", "priorityClassName"),
    *("serviceAccountName", "runtimeClassName"),
)
MERGED_LIST_FIELDS = ("imagePullSecrets", "tolerations")  # configured items are added to the inherited ones
# These keys describe one particular object or container, or they tell another tool what to do with a member:
# scrape it, inject secrets into it, or freeze its file system.
NON_INHERITED_KEY_PREFIXES = (
    KEY_PREFIX,
    SAFE_VOLUMES_ANNOTATION,
    *("kubectl.kubernetes.io/", "apps.kubernetes.io/", "statefulset.kubernetes.io/"),
    "container.apparmor.security.beta.kubernetes.io/",
    *("prometheus.io/", "vault.hashicorp.com/"),
    *("backup.velero.io/", "pre.hook.backup.velero.io/", "post.hook.backup.velero.io/"),
)
# A GitOps tool treats an object with these keys as its own, and prunes it if it is not in the repository.
GITOPS_KEY_PREFIXES = ("argocd.argoproj.io/", "app.kubernetes.io/instance", "app.kubernetes.io/managed-by")

# A ResourceQuota may require requests. These are too small to crowd out other pods.
HELPER_POD_REQUESTS = {"cpu": "1m", "memory": "16Mi"}
MIN_MEMORY_LIMIT = "1Gi"  # restic needs this much
# Helper pods set ephemeral storage only if the members do, because a ResourceQuota may then require it.
EPHEMERAL_STORAGE, MIN_EPHEMERAL_STORAGE_LIMIT = "ephemeral-storage", "2Gi"
# The memory limit keeps a faulty helper pod from taking down its node.
DEFAULT_HELPER_RESOURCES: Object = {"requests": HELPER_POD_REQUESTS, "limits": {"memory": MIN_MEMORY_LIMIT}}
# Nothing ever sets this condition, so the pod never becomes Ready. No Service routes clients to the pod, even
# if the Service's selector matches.
NEVER_READY_GATE = {"readinessGates": [{"conditionType": f"{KEY_PREFIX}serves"}]}
KUEUE_QUEUE_LABEL = "kueue.x-k8s.io/queue-name"  # Kueue may restart a Job whose pods do not become Ready


@dataclass(frozen=True)
class ObjectDefaults:
    """The labels, annotations and pod settings to add to new objects."""

    labels: StringMap = field(default_factory=dict)  # for every object
    annotations: StringMap = field(default_factory=dict)  # for every object
    pod_labels: StringMap = field(default_factory=dict)  # for helper pods
    pod_annotations: StringMap = field(default_factory=dict)  # for helper pods
    inherited_pod_spec: Object = field(default_factory=dict)  # from the StatefulSet
    configured_pod_spec: Object = field(default_factory=dict)  # from the options; overrides inherited values
    # For containers that specify no resources.
    resources: Object = field(default_factory=lambda: DEFAULT_HELPER_RESOURCES)
    member_selectors: tuple[StringMap, ...] = ()  # label selectors that a helper pod must not match


def read_object_defaults(options: ModuleOptions) -> ObjectDefaults:
    """Return the defaults in a module's top-level options."""
    return parse_object_default_options(options.select(OBJECT_DEFAULTS_SPEC))


def parse_object_default_options(params: Options) -> ObjectDefaults:
    """Return the labels, annotations and pod settings that the user set in the module options.

    :raises BadInput: a value cannot be converted to a string, or a key uses this collection's prefix.
    """
    metadata = {}
    for option in ("labels", "annotations"):
        metadata[option] = stringify_values(option, params.get(option) or {})
        for key in metadata[option]:
            if key.startswith(KEY_PREFIX):
                raise BadInput(
                    f"{option}.{key}",
                    "...",
                    f"the prefix {KEY_PREFIX} is reserved for this collection.",
                    f"Remove the key from ``pc_{option}``.",
                )

    pod_spec = parse_pod_settings(params)
    return ObjectDefaults(metadata["labels"], metadata["annotations"], configured_pod_spec=pod_spec)


def parse_pod_settings(params: Options, option_prefix: str = "") -> Object:
    """Return the pod spec fields for the pull secrets and scheduling options that are set.

    :raises BadInput: a value cannot be converted to a string.
    """
    pod_settings = {
        "imagePullSecrets": [{"name": name} for name in params.get("pull_secrets") or ()],
        "nodeSelector": stringify_values(f"{option_prefix}node_selector", params.get("node_selector") or {}),
        "tolerations": normalize_tolerations(f"{option_prefix}tolerations", params.get("tolerations") or ()),
        "priorityClassName": params.get("priority_class") or "",
    }
    return {key: value for key, value in pod_settings.items() if value}


def normalize_tolerations(option: str, tolerations: Iterable[Object]) -> list[Object]:
    """Return the tolerations with each ``value`` as a string. YAML parses ``value: true`` as a boolean.

    :raises BadInput: a value cannot be converted to a string.
    """
    normalized = []
    for toleration in tolerations:
        value_field = {"value": toleration["value"]} if toleration.get("value") is not None else {}
        normalized.append({**toleration, **stringify_values(option, value_field)})
    return normalized


def inherit_from_statefulset(
    statefulset: Object | None, configured: ObjectDefaults, service_selectors: Sequence[StringMap] = ()
) -> ObjectDefaults:
    """Return the ``configured`` labels, annotations and pod settings, plus those of the StatefulSet.

    Configured values take precedence over inherited ones.

    :param service_selectors: selectors of the Services that route to the members, in addition to the
        StatefulSet's own selector.
    """
    if statefulset is None:
        return configured
    template = statefulset["spec"]["template"]
    match_labels = statefulset["spec"]["selector"].get("matchLabels") or {}
    selector_keys = {key for selector in (match_labels, *service_selectors) for key in selector}

    inherited: dict[str, dict[str, str]] = {}
    for kind in ("labels", "annotations"):
        on_pods = _filter_inheritable_metadata(template.get("metadata") or {}, kind, selector_keys)
        on_statefulset = statefulset["metadata"].get(kind) or {}
        on_both = {key: value for key, value in on_pods.items() if on_statefulset.get(key) == value}
        inherited[f"pod_{kind}"] = on_pods
        inherited[kind] = {
            key: value for key, value in on_both.items() if not key.startswith(GITOPS_KEY_PREFIXES)
        }

    pod_spec = {key: template["spec"][key] for key in INHERITED_POD_FIELDS if template["spec"].get(key)}
    node_affinity = (template["spec"].get("affinity") or {}).get("nodeAffinity")
    if node_affinity:  # pod affinity and anti-affinity only place the members relative to each other
        pod_spec["affinity"] = {"nodeAffinity": node_affinity}
    return ObjectDefaults(
        labels={**inherited["labels"], **configured.labels},
        annotations={**inherited["annotations"], **configured.annotations},
        pod_labels={**inherited["pod_labels"], **configured.labels},
        pod_annotations={**inherited["pod_annotations"], **configured.annotations},
        inherited_pod_spec=pod_spec,
        configured_pod_spec=configured.configured_pod_spec,
        resources=_derive_helper_pod_resources(template["spec"]),
        member_selectors=(match_labels, *service_selectors),
    )


def has_inheritable_labels(statefulset: Object) -> bool:
    """Return whether the StatefulSet's pod template has labels that a helper pod would inherit."""
    match_labels = statefulset["spec"]["selector"].get("matchLabels") or {}
    return bool(
        _filter_inheritable_metadata(
            statefulset["spec"]["template"].get("metadata") or {}, "labels", match_labels
        )
    )


def _filter_inheritable_metadata(
    metadata: Object, kind: str, excluded_keys: Container[str]
) -> dict[str, str]:
    entries = metadata.get(kind) or {}
    inheritable = {}
    for key, value in entries.items():
        if key not in excluded_keys and not key.startswith(NON_INHERITED_KEY_PREFIXES):
            inheritable[key] = str(value)
    return inheritable


def _derive_helper_pod_resources(member_pod_spec: Object) -> Object:
    """Return the resource requests and limits for a helper (non-member) pod.

    The requests are small. The limits follow those of the members, and always include a memory limit.
    """
    resources = find_server_container(member_pod_spec, MEMBER_CONTAINER).get("resources") or {}
    member_limits = resources.get("limits") or {}
    limits = {name: value for name, value in member_limits.items() if name in HELPER_POD_REQUESTS}
    limits["memory"] = max(limits.get("memory", MIN_MEMORY_LIMIT), MIN_MEMORY_LIMIT, key=parse_quantity)

    requests = {}
    if EPHEMERAL_STORAGE in member_limits or EPHEMERAL_STORAGE in (resources.get("requests") or {}):
        limits[EPHEMERAL_STORAGE] = max(
            member_limits.get(EPHEMERAL_STORAGE, MIN_EPHEMERAL_STORAGE_LIMIT),
            MIN_EPHEMERAL_STORAGE_LIMIT,
            key=parse_quantity,
        )
        requests[EPHEMERAL_STORAGE] = "1Mi"
    for name, value in HELPER_POD_REQUESTS.items():
        limit = limits.get(name, value)
        requests[name] = min(value, limit, key=parse_quantity)
    return {"requests": requests, "limits": limits}


HELPER_WORKLOAD_KINDS = ("Pod", "Job")


def apply_defaults(
    obj: Object, defaults: ObjectDefaults, member_namespace: str, limit_ranges: Sequence[Object] = ()
) -> Object:
    """Return a copy of a new object with the defaults added. Its own labels and annotations take precedence.

    :param member_namespace: the cluster's namespace. A StatefulSet in any other namespace is a copy of the
        cluster, so its pods are not members.
    :param limit_ranges: the LimitRanges that a helper pod must satisfy.
    """
    kind = obj["kind"]
    if kind == "StorageClass":  # other clusters share it
        return obj
    result = {**obj, "metadata": merge_metadata(obj["metadata"], defaults.labels, defaults.annotations)}
    if kind == "Pod":
        owners = obj["metadata"].get("ownerReferences") or ()
        # A pod with a controller stands in for a member, to test whether a member would be admitted.
        is_member = any(owner.get("controller") for owner in owners)
        return result if is_member else _apply_defaults_to_helper_pod(result, defaults, limit_ranges)
    if kind == "Job":
        template = _apply_defaults_to_helper_pod(result["spec"]["template"], defaults, limit_ranges)
        return replace_pod_template(result, template)
    if kind == "StatefulSet" and obj["metadata"].get("namespace") != member_namespace:
        template = result["spec"]["template"]
        overrides = {
            "metadata": merge_metadata(
                template.get("metadata") or {}, defaults.pod_labels, defaults.pod_annotations
            ),
            "spec": _merge_pod_spec(template["spec"], defaults.configured_pod_spec),
        }
        return replace_pod_template(result, {**template, **overrides})
    return result


def merge_metadata(metadata: Object, labels: StringMap, annotations: StringMap) -> Object:
    """Return a copy of the metadata with these labels and annotations added. Existing keys win."""
    merged = dict(metadata)
    for kind, additions in (("labels", labels), ("annotations", annotations)):
        if additions:
            merged[kind] = {**additions, **(metadata.get(kind) or {})}
    return merged


def _apply_defaults_to_helper_pod(
    pod: Object, defaults: ObjectDefaults, limit_ranges: Sequence[Object]
) -> Object:
    """Return a helper (non-member) pod or pod template with the defaults added.

    Labels that would make the pod match the members' label selectors are removed.
    """
    own_metadata = pod.get("metadata") or {}
    default_labels = defaults.pod_labels or defaults.labels
    # A GitOps tool would treat a pod that has its labels and no owner as its own.
    if pod.get("kind") == "Pod" and not own_metadata.get("ownerReferences"):
        default_labels = {
            key: value
            for key, value in default_labels.items()
            if key in defaults.labels or not key.startswith(GITOPS_KEY_PREFIXES)
        }
    metadata = merge_metadata(own_metadata, default_labels, defaults.pod_annotations)
    labels = metadata.get("labels") or {}
    for selector in defaults.member_selectors:
        if selector and selector.items() <= labels.items():
            labels = {key: value for key, value in labels.items() if key not in selector}

    inherited_lists = {
        key: defaults.inherited_pod_spec[key]
        for key in MERGED_LIST_FIELDS
        if key in defaults.inherited_pod_spec
    }
    readiness_gates = {} if KUEUE_QUEUE_LABEL in labels else NEVER_READY_GATE
    spec = _merge_pod_spec({**readiness_gates, **defaults.inherited_pod_spec, **pod["spec"]}, inherited_lists)
    spec = _merge_pod_spec(spec, defaults.configured_pod_spec)
    spec.pop("affinity", None)
    # A configured nodeSelector chooses other nodes, so the members' node affinity does not apply.
    inherited_affinity = (
        {}
        if "nodeSelector" in defaults.configured_pod_spec
        else defaults.inherited_pod_spec.get("affinity", {})
    )
    if affinity := {**inherited_affinity, **pod["spec"].get("affinity", {})}:
        spec["affinity"] = affinity
    if spec.get("nodeName"):  # the node is already chosen, so these fields could only get the pod rejected
        for field_name in ("nodeSelector", "affinity"):
            spec.pop(field_name, None)
        # Pod affinity and anti-affinity are kept, because they also decide where other pods are scheduled.
        own_rules = pod["spec"].get("affinity", {})
        if pod_rules := {kind: rules for kind, rules in own_rules.items() if kind != "nodeAffinity"}:
            spec["affinity"] = pod_rules

    for kind in spec.keys() & {"initContainers", "containers"}:
        spec[kind] = [
            {
                **container,
                "resources": fit_resources_to_limit_ranges(
                    _add_default_resources(container.get("resources"), defaults.resources), limit_ranges
                ),
            }
            for container in spec[kind]
        ]
    return {**pod, "metadata": {**metadata, "labels": labels}, "spec": spec}


def _add_default_resources(resources: Object | None, default_resources: Object) -> Object:
    """Return a container's resource requests and limits, completed from the defaults.

    A container without resources gets all the defaults. Any other only gets the default ephemeral storage.
    """
    if not resources:
        return copy.deepcopy(default_resources)
    merged = dict(resources)
    for kind in ("requests", "limits"):
        if EPHEMERAL_STORAGE in (default_resources.get(kind) or {}):
            merged[kind] = {
                EPHEMERAL_STORAGE: default_resources[kind][EPHEMERAL_STORAGE],
                **(resources.get(kind) or {}),
            }
    return merged


def _merge_pod_spec(spec: Object, overrides: Object) -> Object:
    """Return the pod spec with the overrides applied. ``MERGED_LIST_FIELDS`` are extended, not replaced."""
    merged = {**spec, **overrides}
    for key in MERGED_LIST_FIELDS:
        existing = list(spec.get(key) or ())
        items = existing + [item for item in overrides.get(key) or () if item not in existing]
        if items:
            merged[key] = items
    return merged


def apply_metadata_to_pvc_templates(
    desired: Object, configured: ObjectDefaults, existing: Object | None
) -> Object:
    """Return the desired StatefulSet with the configured labels and annotations on its PVCs.

    The volumeClaimTemplates are immutable, so they keep their metadata if the StatefulSet already exists.
    """
    spec = desired["spec"]
    existing_templates: list[Object] = (
        [] if existing is None else existing["spec"].get("volumeClaimTemplates") or []
    )
    pvc_templates = []
    for index, pvc_template in enumerate(spec["volumeClaimTemplates"]):
        if existing is None:
            metadata = merge_metadata(pvc_template["metadata"], configured.labels, configured.annotations)
        else:
            existing_metadata = (
                existing_templates[index]["metadata"] if index < len(existing_templates) else {}
            )
            preserved = {
                key: value for key, value in existing_metadata.items() if key in ("labels", "annotations")
            }
            metadata = {**pvc_template["metadata"], **preserved}
        pvc_templates.append({**pvc_template, "metadata": metadata})

    return {**desired, "spec": {**spec, "volumeClaimTemplates": pvc_templates}}


def reject_selector_label_override(selector: StringMap, configured: ObjectDefaults) -> None:
    """Check that no configured label changes a label that selects the members.

    :raises BadInput: a configured label has the key of a selector label but a different value.
    """
    for key, value in selector.items():
        if configured.labels.get(key, value) != value:
            problem = f"this label selects the members and must have the value {value!r}."
            raise BadInput(f"labels.{key}", configured.labels[key], problem, "Use a different label key.")


def build_metadata_patch(existing: Object, desired: Object) -> Object | None:
    """Return the merge patch that gives an object exactly the desired labels and annotations.

    Return None if it already has them.
    """
    changes = {}
    for kind in ("labels", "annotations"):
        current = existing["metadata"].get(kind) or {}
        target = desired["metadata"].get(kind) or {}
        to_set = {key: value for key, value in target.items() if current.get(key) != value}
        to_remove = {key: None for key in current if key not in target}
        if to_remove or to_set:
            changes[kind] = to_remove | to_set
    if not changes:
        return None
    return {"metadata": {"resourceVersion": existing["metadata"]["resourceVersion"], **changes}}
