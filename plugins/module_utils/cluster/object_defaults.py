# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a cluster's objects carry because somebody wants it of all, and what a pod beside the members is given
so that it may run where they do. Pure.
"""

from __future__ import annotations

import copy
import typing as t
from dataclasses import dataclass, field

from ..aliases import Object, Options
from ..errors import BadInput
from ..k8s.namespace_limits import fit_to_limit_ranges
from ..k8s.option_validation import stringify_values
from ..k8s.quantities import parse_quantity
from ..server.profiles import PROFILES, find_server_container
from .names import KEY_PREFIX

StringMap = t.Mapping[str, str]

LABELS_SPEC: dict[str, t.Any] = {
    "labels": {"type": "dict", "default": {}},
    "annotations": {"type": "dict", "default": {}},
}
OBJECT_DEFAULTS_SPEC: dict[str, t.Any] = {
    **LABELS_SPEC,
    "pull_secrets": {"type": "list", "elements": "str", "default": [], "no_log": False},  # their names
    "node_selector": {"type": "dict", "default": {}},
    "tolerations": {"type": "list", "elements": "dict", "default": []},
    "priority_class": {"type": "str", "default": ""},
}

# Of a pod's specification; what else a member has is about its data.
INHERITED_POD_FIELDS = (
    *("imagePullSecrets", "tolerations", "nodeSelector", "priorityClassName"),
    *("serviceAccountName", "runtimeClassName"),
)
MERGED_LIST_FIELDS = ("imagePullSecrets", "tolerations")  # what is told comes beside the set's
# Written by programs about the one object that has it, or naming a container of it; then what others are told
# to do with a member: to scrape it, to freeze its files, to bring it secrets.
NON_INHERITED_KEY_PREFIXES = (
    KEY_PREFIX,
    *("kubectl.kubernetes.io/", "apps.kubernetes.io/", "statefulset.kubernetes.io/"),
    "container.apparmor.security.beta.kubernetes.io/",
    *("prometheus.io/", "vault.hashicorp.com/"),
    *("backup.velero.io/", "pre.hook.backup.velero.io/", "post.hook.backup.velero.io/"),
)
# By these a tool that deploys from a repository knows what is its own, and removes what it has not made.
GITOPS_KEY_PREFIXES = ("argocd.argoproj.io/", "app.kubernetes.io/instance", "app.kubernetes.io/managed-by")

# A quota may want to be told; what is asked for holds nobody back, and restic needs some memory.
HELPER_POD_REQUESTS = {"cpu": "1m", "memory": "16Mi"}
MIN_MEMORY_LIMIT = "1Gi"
EPHEMERAL_STORAGE, MIN_EPHEMERAL_STORAGE_LIMIT = (
    "ephemeral-storage",
    "2Gi",
)  # of the node; told where members tell it, as a quota wants of all
DEFAULT_HELPER_RESOURCES: Object = {
    "requests": HELPER_POD_REQUESTS,
    "limits": {"memory": MIN_MEMORY_LIMIT},
}  # what is broken takes no node down
MEMBER_CONTAINER = PROFILES["contract"].container_name  # in every profile
# Nobody ever sets this condition, so that the pod is never Ready: no service sends it a client, whatever
# labels that selects by.
NEVER_READY_GATE = {"readinessGates": [{"conditionType": f"{KEY_PREFIX}serves"}]}
KUEUE_QUEUE_LABEL = "kueue.x-k8s.io/queue-name"  # Kueue may begin a Job anew whose pods do not become Ready


@dataclass(frozen=True)
class ObjectDefaults:
    """``labels`` and ``annotations`` are for all, those of ``pod_`` for pods beside the members."""

    labels: StringMap = field(default_factory=dict)
    annotations: StringMap = field(default_factory=dict)
    pod_labels: StringMap = field(default_factory=dict)
    pod_annotations: StringMap = field(default_factory=dict)
    inherited_pod_spec: Object = field(default_factory=dict)  # the set's
    configured_pod_spec: Object = field(default_factory=dict)  # the operator's, which goes over it
    resources: Object = field(
        default_factory=lambda: DEFAULT_HELPER_RESOURCES
    )  # of a container that says nothing of them
    member_selectors: tuple[StringMap, ...] = ()  # by which members are found


def defaults_from_options(params: Options) -> ObjectDefaults:
    """What the operator says.

    :raises BadInput: a value is no text, or a name is one of ours.
    """
    marks = {}
    for option in ("labels", "annotations"):
        marks[option] = stringify_values(option, params.get(option) or {})
        for name in marks[option]:
            if name.startswith(KEY_PREFIX):
                raise BadInput(f"{option}.{name}", "...", "is a note of this collection", "leave it out")

    wishes = {
        "imagePullSecrets": [{"name": name} for name in params.get("pull_secrets") or ()],
        "nodeSelector": stringify_values("node_selector", params.get("node_selector") or {}),
        "tolerations": normalize_tolerations("tolerations", params.get("tolerations") or ()),
        "priorityClassName": params.get("priority_class") or "",
    }
    given = {key: value for key, value in wishes.items() if value}
    return ObjectDefaults(marks["labels"], marks["annotations"], configured_pod_spec=given)


def normalize_tolerations(option: str, given: t.Iterable[Object]) -> list[Object]:
    """With values that are texts, as those of taints are: ``value: true`` is a truth value to YAML.

    :raises BadInput: a value has no text.
    """
    found = []
    for each in given:
        own = {"value": each["value"]} if each.get("value") is not None else {}
        found.append({**each, **stringify_values(option, own)})
    return found


def inherit_from_statefulset(
    set_object: Object | None, wish: ObjectDefaults, selectors: t.Sequence[StringMap] = ()
) -> ObjectDefaults:
    """The same, with what the set has where nothing is told.

    :param selectors: of services that lead to the members, beside the set's own.
    """
    if set_object is None:
        return wish
    template = set_object["spec"]["template"]
    own = set_object["spec"]["selector"].get("matchLabels") or {}
    apart = {key for each in (own, *selectors) for key in each}

    found: dict[str, dict[str, str]] = {}
    for kind in ("labels", "annotations"):
        pods = _filter_inheritable_metadata(template.get("metadata") or {}, kind, apart)
        of_set = set_object["metadata"].get(kind) or {}
        everywhere = {key: value for key, value in pods.items() if of_set.get(key) == value}
        found[f"pod_{kind}"] = pods
        found[kind] = {k: v for k, v in everywhere.items() if not k.startswith(GITOPS_KEY_PREFIXES)}

    spec = {key: template["spec"][key] for key in INHERITED_POD_FIELDS if template["spec"].get(key)}
    nodes = (template["spec"].get("affinity") or {}).get("nodeAffinity")
    if nodes:  # what else stands there is about the members among themselves
        spec["affinity"] = {"nodeAffinity": nodes}
    return ObjectDefaults(
        labels={**found["labels"], **wish.labels},
        annotations={**found["annotations"], **wish.annotations},
        pod_labels={**found["pod_labels"], **wish.labels},
        pod_annotations={**found["pod_annotations"], **wish.annotations},
        inherited_pod_spec=spec,
        configured_pod_spec=wish.configured_pod_spec,
        resources=_derive_helper_resources(template["spec"]),
        member_selectors=(own, *selectors),
    )


def has_inheritable_labels(set_object: Object) -> bool:
    """Have its pods labels that a pod beside them would carry too?"""
    own = set_object["spec"]["selector"].get("matchLabels") or {}
    return bool(
        _filter_inheritable_metadata(set_object["spec"]["template"].get("metadata") or {}, "labels", own)
    )


def _filter_inheritable_metadata(meta: Object, kind: str, apart: t.Container[str]) -> dict[str, str]:
    given = meta.get(kind) or {}
    found = {}
    for name, value in given.items():
        if name not in apart and not name.startswith(NON_INHERITED_KEY_PREFIXES):
            found[name] = str(value)
    return found


def _derive_helper_resources(spec: Object) -> Object:
    """Limits as a member has them, and of memory in any case."""
    resources = find_server_container(spec, MEMBER_CONTAINER).get("resources") or {}
    own = resources.get("limits") or {}
    limits = {name: value for name, value in own.items() if name in HELPER_POD_REQUESTS}
    limits["memory"] = max(limits.get("memory", MIN_MEMORY_LIMIT), MIN_MEMORY_LIMIT, key=parse_quantity)

    requests = {}
    if EPHEMERAL_STORAGE in own or EPHEMERAL_STORAGE in (resources.get("requests") or {}):
        limits[EPHEMERAL_STORAGE] = max(
            own.get(EPHEMERAL_STORAGE, MIN_EPHEMERAL_STORAGE_LIMIT),
            MIN_EPHEMERAL_STORAGE_LIMIT,
            key=parse_quantity,
        )
        requests[EPHEMERAL_STORAGE] = "1Mi"
    for name, value in HELPER_POD_REQUESTS.items():
        limit = limits.get(name, value)
        requests[name] = min(value, limit, key=parse_quantity)
    return {"requests": requests, "limits": limits}


HELPER_WORKLOAD_KINDS = ("Pod", "Job")  # kinds that are made beside the members


def apply_defaults(obj: Object, dress: ObjectDefaults, home: str, ranges: t.Sequence[Object] = ()) -> Object:
    """An object that is made, dressed; what it has of its own stays.

    :param home: the members' namespace. A set elsewhere is a copy of theirs, so its pods are no members.
    :param ranges: LimitRanges that a pod beside the members has to fit.
    """
    found = {**obj, "metadata": merge_metadata(obj["metadata"], dress.labels, dress.annotations)}
    kind = obj["kind"]
    if kind == "Pod":
        owners = obj["metadata"].get("ownerReferences") or ()
        is_member = any(each.get("controller") for each in owners)  # it shows whether such a one is let in
        return found if is_member else _apply_to_helper_pod(found, dress, ranges)
    if kind == "Job":
        return {
            **found,
            "spec": {
                **found["spec"],
                "template": _apply_to_helper_pod(found["spec"]["template"], dress, ranges),
            },
        }
    if kind == "StatefulSet" and obj["metadata"].get("namespace") != home:
        template = found["spec"]["template"]
        worn = {
            "metadata": merge_metadata(
                template.get("metadata") or {}, dress.pod_labels, dress.pod_annotations
            ),
            "spec": _merge_pod_spec(template["spec"], dress.configured_pod_spec),
        }
        return {**found, "spec": {**found["spec"], "template": {**template, **worn}}}
    return found


def merge_metadata(meta: Object, labels: StringMap, annotations: StringMap) -> Object:
    """Metadata with these too; its own are stronger."""
    found = dict(meta)
    for kind, more in (("labels", labels), ("annotations", annotations)):
        if more:
            found[kind] = {**more, **(meta.get(kind) or {})}
    return found


def _apply_to_helper_pod(pod: Object, dress: ObjectDefaults, ranges: t.Sequence[Object]) -> Object:
    """A pod, or the template of one, that is no member and that nobody may take for one."""
    own = pod.get("metadata") or {}
    given = dress.pod_labels or dress.labels
    if pod.get("kind") == "Pod" and not own.get("ownerReferences"):  # who owns none is taken for a tool's own
        given = {k: v for k, v in given.items() if k in dress.labels or not k.startswith(GITOPS_KEY_PREFIXES)}
    meta = merge_metadata(own, given, dress.pod_annotations)
    labels = meta.get("labels") or {}
    for selector in dress.member_selectors:
        if selector and selector.items() <= labels.items():
            labels = {key: value for key, value in labels.items() if key not in selector}

    joined = {
        key: dress.inherited_pod_spec[key] for key in MERGED_LIST_FIELDS if key in dress.inherited_pod_spec
    }
    gates = {} if KUEUE_QUEUE_LABEL in labels else NEVER_READY_GATE
    spec = _merge_pod_spec({**gates, **dress.inherited_pod_spec, **pod["spec"]}, joined)
    spec = _merge_pod_spec(spec, dress.configured_pod_spec)
    spec.pop("affinity", None)
    inherited = (
        {} if "nodeSelector" in dress.configured_pod_spec else dress.inherited_pod_spec.get("affinity", {})
    )  # else other nodes
    if affinity := {**inherited, **pod["spec"].get("affinity", {})}:
        spec["affinity"] = affinity
    if spec.get("nodeName"):  # its node was chosen; these could only keep it away
        for keeps_away in ("nodeSelector", "affinity"):
            spec.pop(keeps_away, None)
        if repels := pod["spec"].get("affinity", {}).get("podAntiAffinity"):  # which is about other pods
            spec["affinity"] = {"podAntiAffinity": repels}

    spec["containers"] = [
        {
            **each,
            "resources": fit_to_limit_ranges(
                _fill_in_resources(each.get("resources"), dress.resources), ranges
            ),
        }
        for each in spec["containers"]
    ]
    return {**pod, "metadata": {**meta, "labels": labels}, "spec": spec}


def _fill_in_resources(own: Object | None, room: Object) -> Object:
    """What a container says of itself, with the disk that a quota may want to be told; else all the room."""
    if not own:
        return copy.deepcopy(room)
    found = dict(own)
    for kind in ("requests", "limits"):
        if EPHEMERAL_STORAGE in (room.get(kind) or {}):
            found[kind] = {EPHEMERAL_STORAGE: room[kind][EPHEMERAL_STORAGE], **(own.get(kind) or {})}
    return found


def _merge_pod_spec(spec: Object, more: Object) -> Object:
    """A pod's specification with these fields; of lists, with what they lack."""
    found = {**spec, **more}
    for key in MERGED_LIST_FIELDS:
        own = list(spec.get(key) or ())
        joined = own + [each for each in more.get(key) or () if each not in own]
        if joined:
            found[key] = joined
    return found


def apply_to_statefulset(made: Object, wish: ObjectDefaults, live: Object | None) -> Object:
    """The set as a deployment makes it, its pods and claims marked too. A claim template cannot be changed,
    so that of a set that is there stays as it is.
    """
    spec = made["spec"]
    template = spec["template"]
    there: list[Object] = [] if live is None else live["spec"].get("volumeClaimTemplates") or []
    claims = []
    for number, each in enumerate(spec["volumeClaimTemplates"]):
        if live is None:
            meta = merge_metadata(each["metadata"], wish.labels, wish.annotations)
        else:
            own = there[number]["metadata"] if number < len(there) else {}
            kept = {k: v for k, v in own.items() if k in ("labels", "annotations")}
            meta = {**each["metadata"], **kept}
        claims.append({**each, "metadata": meta})

    pods = {**template, "metadata": merge_metadata(template["metadata"], wish.labels, wish.annotations)}
    return {**made, "spec": {**spec, "template": pods, "volumeClaimTemplates": claims}}


def reject_selector_label_override(own: StringMap, wish: ObjectDefaults) -> None:
    """:raises BadInput: a label that selects the members is wanted with another value."""
    for name, value in own.items():
        if wish.labels.get(name, value) != value:
            text = f"is what the members are found by, as {value!r}"
            raise BadInput(f"labels.{name}", wish.labels[name], text, "choose another name for it")


def build_metadata_patch(live: Object, would_be: Object) -> Object | None:
    """The merge patch by which an object gets the other's labels and annotations, and nothing else; None
    where it has them.
    """
    found = {}
    for kind in ("labels", "annotations"):
        have = live["metadata"].get(kind) or {}
        want = would_be["metadata"].get(kind) or {}
        new = {name: value for name, value in want.items() if have.get(name) != value}
        gone = {name: None for name in have if name not in want}
        if gone or new:
            found[kind] = gone | new
    if not found:
        return None
    return {"metadata": {"resourceVersion": live["metadata"]["resourceVersion"], **found}}
