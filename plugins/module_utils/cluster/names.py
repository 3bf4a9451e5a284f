# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Object names, labels, annotations and finalizers that this collection writes, and helpers to read them.

Nothing here does I/O.
"""

from __future__ import annotations

import hashlib
import re
import typing as t
from collections.abc import Container, Iterable, Iterator, Mapping
from dataclasses import replace

from ..base.aliases import Object
from ..base.errors import Refused, raise_first
from ..base.untrusted import parse_non_negative_int, try_parse_record
from ..k8s.objects import get_annotations
from ..records import formats
from ..records.names import DEFAULT_PVC_TEMPLATE, KEY_PREFIX
from ..records.state_annotations import (
    PHASE_DONE,
    UNREADABLE_REPLACEMENT,
    HibernatedRange,
    ReplacementRecord,
)
from ..server import profiles, versions
from ..server.profiles import PROFILES, Profile

(
    STAGED_ANNOTATION,
    PREVIOUS_REVISION_ANNOTATION,
    STATE_ANNOTATION,
    REASON_ANNOTATION,
    PAUSED_ANNOTATION,
    ROLLBACK_ANNOTATION,
) = (KEY_PREFIX + suffix for suffix in ("staged", "previous", "state", "reason", "paused", "returning"))
# Hash of the staged pod template once all members have passed their health check on it. STATE_ANNOTATION
# cannot show this, because a later run that stops overwrites it.
FINISHED_ANNOTATION = f"{KEY_PREFIX}finished"
# Identifies the unfinished update before whose first restart MQTT messages flowed.
CLIENTS_FLOWED_ANNOTATION = f"{KEY_PREFIX}clients-flowed"
# What is being restarted, and the UIDs of its pods before the restart.
RESTARTING_ANNOTATION = f"{KEY_PREFIX}restarting"
SCALING_ANNOTATION, HIBERNATION_ANNOTATION, FENCED_ANNOTATION = (
    KEY_PREFIX + suffix for suffix in ("scaling", "asleep", "fenced")
)
OFFLINE_ANNOTATION = f"{KEY_PREFIX}offline-upgrade"  # an OfflineUpgradeRecord as JSON
# While a cold backup has stopped a member: the number of replicas to go back to.
COLD_REPLICAS_ANNOTATION = f"{KEY_PREFIX}cold-replicas"
COLD_STRATEGY_ANNOTATION = f"{KEY_PREFIX}cold-strategy"  # a cold backup has replaced the strategy OnDelete
# On the PodDisruptionBudget: what it allowed before an operation blocked evictions.
EVICTIONS_BLOCKED_ANNOTATION = f"{KEY_PREFIX}closed"
PVC_RECORD_ANNOTATION = f"{KEY_PREFIX}claims"  # the PVC and the volume that each member uses
# On the members' volumeClaimTemplate: the playbooks give the cluster's volumes the reclaim policy Retain.
RETAIN_ANNOTATION = f"{KEY_PREFIX}retain-volumes"
PROFILE_ANNOTATION = f"{KEY_PREFIX}profile"  # the server generation that the StatefulSet runs
# On the PVCs of a destroyed cluster: the settings that the cluster must keep when it is deployed again.
SETTINGS_ANNOTATION = f"{KEY_PREFIX}settings"
# JSON lists of pod template fields: those that the options have ever declared, and those that an earlier
# release left behind. ``render/field_ownership`` explains them.
DECLARED_FIELDS_ANNOTATION = f"{KEY_PREFIX}declared-fields"
LEFTOVER_FIELDS_ANNOTATION = f"{KEY_PREFIX}leftover-fields"
BOOTSTRAP_ANNOTATION = f"{KEY_PREFIX}bootstrap"  # during the first start: the final number of members
# A digest of the NetworkPolicy rules that have passed the test in ``engine/network_test``, or "off".
NETWORK_TEST_ANNOTATION = f"{KEY_PREFIX}network-test"
# The ordinal that has raft id 1, if it differs from the profile's.
FIRST_ORDINAL_ANNOTATION = f"{KEY_PREFIX}first-ordinal"
# On a PVC: the UID of its first pod. No server ran on the volume before that pod.
FIRST_POD_ANNOTATION = f"{KEY_PREFIX}first-pod"
POD_NAME_LABEL = "statefulset.kubernetes.io/pod-name"
POD_INDEX_LABEL = "apps.kubernetes.io/pod-index"  # Kubernetes' label with a pod's ordinal
# The id of the split-brain guard, which ``deploy/startup/bootstrap`` explains. The server tries its peers in
# the text order of their ids, so this id comes last.
JOIN_GUARD_PEER_ID = "999"


def build_selector_labels(name: str) -> dict[str, str]:
    """Return the two labels that select a cluster's objects, including its pods."""
    return {"app": "robustmq", "component": name}


def get_annotation(statefulset: Object, name: str) -> str:
    """Return the StatefulSet's annotation ``KEY_PREFIX + name``, or an empty string if it is not set."""
    return str(get_annotations(statefulset).get(KEY_PREFIX + name, ""))


def get_bootstrap_replica_count(statefulset: Object) -> int:
    """Return how many members the first deployment will start, or 0 if no first deployment is in progress."""
    return parse_non_negative_int(get_annotations(statefulset).get(BOOTSTRAP_ANNOTATION, "")) or 0


def check_no_controller_owner(statefulset: Object) -> list[Refused]:
    """Return a failed precondition if an ownerReference shows that a controller manages the StatefulSet.

    Helm or Argo CD labels alone do not make a StatefulSet controlled.
    """
    metadata = statefulset["metadata"]
    return [
        Refused(
            "set_controlled",
            f"Cannot change StatefulSet {metadata['name']}: it is controlled by {owner.get('kind')}"
            f" {owner.get('name')}, whose controller would undo the changes.",
        )
        for owner in metadata.get("ownerReferences") or ()
        if owner.get("controller") is True
    ]


def get_recreation_state_config_map_name(name: str) -> str:
    """Return the name of the ConfigMap that stores state while the StatefulSet is being recreated."""
    return f"{name}-recreate"


# On a Lease, followed by "backup" or "drill": how the last run ended, as JSON.
LAST_RUN_ANNOTATION_PREFIX = f"{KEY_PREFIX}last-"


def get_operation_lease_name(scope: str) -> str:
    """Return the name of the Lease that a running operation owns. The scope is usually the cluster's name."""
    return f"{scope}-operation"


def get_drill_lease_scope(name: str) -> str:
    """Return the scope of a restore test's Lease. Other operations can run during a restore test."""
    return f"{name}-drill"


def get_last_run_lease_name(name: str, operation: str) -> str:
    """Return the name of the Lease whose renew time is the last success of ``backup`` or ``drill``."""
    return f"{name}-last-{operation}"


MAX_CRONJOB_NAME_LENGTH, MAX_SERVICE_NAME_LENGTH = 52, 63


def get_cronjob_name(name: str, playbook: str) -> str:
    """Return the name of the CronJob that runs ``backup``, ``drill`` or ``status`` for a cluster."""
    return _add_suffix_within_length(name, playbook, MAX_CRONJOB_NAME_LENGTH)


def get_pushgateway_name(name: str) -> str:
    """Return the name of the Pushgateway's Service, Deployment and NetworkPolicy."""
    return _add_suffix_within_length(name, "metrics", MAX_SERVICE_NAME_LENGTH)


def _add_suffix_within_length(name: str, suffix: str, max_length: int) -> str:
    """Return ``NAME-SUFFIX``. If that is too long, a hash replaces the end of the name."""
    if len(f"{name}-{suffix}") <= max_length:
        return f"{name}-{suffix}"
    ending = f"{hashlib.sha256(name.encode()).hexdigest()[:6]}-{suffix}"
    return name[: max_length - len(ending)] + ending


MEMBER_CONTAINER = PROFILES["contract"].container_name  # the same in every profile


def _find_member_container(statefulset: Object) -> Object:
    return PROFILES[DEFAULT_PROFILE].find_template_container(statefulset)


def find_data_pvc_template(statefulset: Object) -> str:
    """Return the name of the volumeClaimTemplate that stores the server's data.

    The candidates, in order of preference:

    1. The template that is mounted at the server's data directory.
    2. The template with the default name.
    3. The first template that the server container mounts.
    4. The first template.
    """
    templates = statefulset["spec"].get("volumeClaimTemplates") or []
    template_names = [str(template["metadata"]["name"]) for template in templates]
    if len(template_names) < 2:
        return next(iter(template_names), DEFAULT_PVC_TEMPLATE)

    container = _find_member_container(statefulset)
    mounts = container.get("volumeMounts") or ()
    mount_paths = {mount["name"]: mount.get("mountPath", "") for mount in mounts}
    data_dirs = {profile.data_dir for profile in PROFILES.values()}

    def rank_pvc_template(name: str) -> tuple[bool, bool, bool]:
        has_data = mount_paths.get(name) in data_dirs
        return has_data, name == DEFAULT_PVC_TEMPLATE, name in mount_paths

    return max(template_names, key=rank_pvc_template)


WHEN_SCALED_IN = "scaled in"  # the trigger with which scaling in deletes PVCs; messages show it too


def list_pvc_deletion_triggers(statefulset: Object) -> tuple[str, ...]:
    """Return the cases in which the PVC retention policy deletes PVCs: ``deleted``, ``scaled in``."""
    policy = statefulset["spec"].get("persistentVolumeClaimRetentionPolicy") or {}
    triggers = {"whenDeleted": "deleted", "whenScaled": WHEN_SCALED_IN}
    return tuple(trigger for field, trigger in triggers.items() if policy.get(field) == "Delete")


def parse_pvc_ordinal(pvc_name: str, name: str, template: str) -> int | None:
    """Return the ordinal in a PVC name, or None if the name does not fit this StatefulSet and template."""
    match = re.fullmatch(re.escape(f"{template}-{name}-") + "(0|[1-9][0-9]*)", pvc_name)
    return int(match[1]) if match else None


def filter_cluster_pvcs(
    pvcs: Iterable[Object], name: str, statefulset: Object | None, pods: Iterable[Object]
) -> list[Object]:
    """Return the PVCs that belong to StatefulSet ``name``, whatever its volumeClaimTemplates are called.

    A PVC is recognized by the StatefulSet's templates, or because a pod with a member's name mounts it. If
    the StatefulSet and the pods are gone, it is recognized by its ``component`` label or its default name.

    :param pods: all pods in the namespace.
    """
    spec = statefulset["spec"] if statefulset else {}
    templates = spec.get("volumeClaimTemplates") or ()
    template_names = {DEFAULT_PVC_TEMPLATE, *(template["metadata"]["name"] for template in templates)}

    mounted_pvc_names = set()
    pod_name_pattern = re.compile(rf"{re.escape(name)}-[0-9]+")
    for pod in pods:
        if pod_name_pattern.fullmatch(pod["metadata"]["name"]):
            volumes = pod["spec"].get("volumes") or ()
            mounted_pvc_names |= {
                volume.get("persistentVolumeClaim", {}).get("claimName") for volume in volumes
            }

    def is_cluster_pvc(pvc: Object) -> bool:
        metadata = pvc["metadata"]
        template, ordinal = split_pvc_name(metadata["name"], name)
        if not ordinal:
            return False
        has_cluster_label = (metadata.get("labels") or {}).get("component") == name
        return template in template_names or has_cluster_label or metadata["name"] in mounted_pvc_names

    return [pvc for pvc in pvcs if is_cluster_pvc(pvc)]


def split_pvc_name(pvc_name: str, name: str) -> tuple[str, str]:
    """Split a PVC name into its volumeClaimTemplate name and its ordinal.

    Return two empty strings if the PVC name does not belong to StatefulSet ``name``.
    """
    match = re.fullmatch(rf"(.+)-{re.escape(name)}-(0|[1-9][0-9]*)", pvc_name)
    return (match[1], match[2]) if match else ("", "")


# The administrator credentials, and the copies of Secrets and ConfigMaps that a revision refers to

ADMIN_HASH_LENGTH = 10  # hexadecimal digits


def get_signing_key_secret_name(name: str) -> str:
    """Return the name of the Secret with the keys that sign and verify the cluster's backups."""
    return f"{name}-backup-key"


def get_admin_secret_name(cluster: str, configured_name: str = "") -> str:
    """Return the name of the Secret in which the user maintains the administrator credentials."""
    return configured_name or f"{cluster}-admin"


def is_admin_secret_copy(name: str, cluster: str) -> bool:
    """Return whether this is the name of a per-revision copy of the administrator Secret."""
    return bool(re.fullmatch(rf"{re.escape(cluster)}-admin-[0-9a-f]{{{ADMIN_HASH_LENGTH}}}", name))


def is_per_revision_secret_or_config_map(obj: Object, cluster: str) -> bool:
    """Return whether the Secret or ConfigMap is a copy that was created for one pod template revision."""
    name = obj["metadata"]["name"]
    if obj["kind"] == "Secret":
        return is_admin_secret_copy(name, cluster)
    return bool(re.fullmatch(rf"{re.escape(cluster)}-config-[0-9a-f]{{10}}", name))


# Finalizers on PVCs. A StatefulSet creates no pod while that pod's PVC is terminating. Without the guard
# finalizer a deleted PVC would disappear and the controller would create an empty one. A member that starts
# on an empty volume while its peers are down bootstraps a separate cluster.

GUARD_FINALIZER = f"{KEY_PREFIX}guard"
GUARD_ANNOTATION = f"{KEY_PREFIX}guard-claims"  # on the StatefulSet: new PVCs get the guard finalizer
REPLACING_FINALIZER = f"{KEY_PREFIX}replacing"  # set while the member's volume is being replaced
# On a PersistentVolume: the UID of its PVC, which was deleted on purpose.
RETIRED_VOLUME_ANNOTATION = f"{KEY_PREFIX}given-up"

# On a PersistentVolume that a restore or a recovery has replaced: since when, and which PVC used the volume.
RETAINED_ANNOTATION = f"{KEY_PREFIX}kept"
# On a PersistentVolume: its member has left raft, so no member may vote with this data again.
LEFT_RAFT_ANNOTATION = f"{KEY_PREFIX}left"
# On a pod in which the server opens a copy of a volume. The value is the cluster's name.
COPY_OF_LABEL = f"{KEY_PREFIX}copy-of"


def get_network_policy_name_for_copies(name: str) -> str:
    """Return the name of the NetworkPolicy for helper pods that run the server on a copy of a volume."""
    return f"{name}-copies"


# The NetworkPolicy ``NAME-monitoring`` admits the scraper to the members' HTTP port.
MONITORING_POLICY_SUFFIX = "monitoring"
DEFAULT_SCRAPER_PEER: Object = {
    "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "monitoring"}},
    "podSelector": {"matchLabels": {"app.kubernetes.io/name": "prometheus"}},
}
OPENSHIFT_SCRAPER_PEER: Object = {
    **DEFAULT_SCRAPER_PEER,
    "namespaceSelector": {
        "matchLabels": {"kubernetes.io/metadata.name": "openshift-user-workload-monitoring"}
    },
}


# On every object that is created to clone one member's volume for another member (a seed). The value is the
# StatefulSet's name.
SEED_LABEL = f"{KEY_PREFIX}seed"
ROLE_LABEL = f"{KEY_PREFIX}move"  # the purpose of a helper pod of a restart
TRIAL_ROLE = "trial"  # tests an image or the broker's settings, or reserves a node
MOUNT_ROLE = "mount"  # keeps a member's volume mounted
SEED_KINDS = ("Pod", "PersistentVolumeClaim", "VolumeSnapshot")  # in deletion order


def get_fencing_pod_name(name: str) -> str:
    """Return the name of the pod that keeps a fenced (deliberately stopped) member from starting.

    That pod also reads the member's volume.
    """
    return f"{name}-fence"


def is_volume_clone_object(obj: Object, name: str) -> bool:
    """Return whether the object was created to clone a member's volume.

    Both the object's seed label and its name prefix must match, because anyone can set the label.
    """
    metadata = obj["metadata"]
    labels = metadata.get("labels") or {}
    return labels.get(SEED_LABEL) == name and metadata["name"].startswith(f"{name}-seed-")


def is_terminating(obj: Object) -> bool:
    """Return whether the object is being deleted."""
    return "deletionTimestamp" in obj["metadata"]


def has_guard_finalizer(pvc: Object) -> bool:
    """Return whether the PVC has the finalizer that protects it from accidental deletion."""
    return GUARD_FINALIZER in pvc["metadata"].get("finalizers", ())


def build_guard_finalizer_patch(pvc: Object, enabled: bool) -> Object | None:
    """Return the merge patch that adds or removes the finalizer that protects a PVC from deletion.

    Return None if nothing has to change, or if the PVC is terminating. Kubernetes accepts no new finalizer on
    a terminating PVC, and removing the finalizer would let the deletion complete.
    """
    if is_terminating(pvc) or has_guard_finalizer(pvc) == enabled:
        return None
    return _build_finalizers_patch(pvc, (GUARD_FINALIZER,), enabled)


def has_guard_or_replacement_finalizer(finalizers: Container[str]) -> bool:
    """Return whether any of these finalizers belongs to this Ansible collection, which alone removes them.

    There are two: one guards a PVC against deletion, and the other is set while a member's volume is being
    replaced. An abandoned replacement can leave the second one behind.
    """
    return GUARD_FINALIZER in finalizers or REPLACING_FINALIZER in finalizers


def build_finalizer_removal_patch(pvc: Object) -> Object | None:
    """Return the merge patch that removes this collection's finalizers from a PVC, or None if it has none.

    Use it when a PVC is deleted on purpose.
    """
    needs_patch = has_guard_or_replacement_finalizer(pvc["metadata"].get("finalizers", ()))
    return (
        _build_finalizers_patch(pvc, (GUARD_FINALIZER, REPLACING_FINALIZER), False) if needs_patch else None
    )


def _build_finalizers_patch(pvc: Object, to_remove: Container[str], add_guard: bool) -> Object:
    metadata = pvc["metadata"]
    finalizers = [finalizer for finalizer in metadata.get("finalizers", ()) if finalizer not in to_remove]
    if add_guard:
        finalizers.append(GUARD_FINALIZER)
    return {"metadata": {"resourceVersion": metadata["resourceVersion"], "finalizers": finalizers or None}}


# The state of a volume replacement, as far as it cannot be observed from the cluster itself

REPLACING_ANNOTATION = f"{KEY_PREFIX}replacing"  # on the StatefulSet: a ReplacementRecord as JSON


def parse_replacement_annotation(annotations: Mapping[str, str]) -> ReplacementRecord | None:
    """Return the progress of a member's volume replacement from the StatefulSet's annotations.

    Return None if the annotation is missing, and ``UNREADABLE_REPLACEMENT`` if it is invalid.
    """
    if REPLACING_ANNOTATION not in annotations:
        return None
    return try_parse_record(ReplacementRecord, annotations[REPLACING_ANNOTATION]) or UNREADABLE_REPLACEMENT


def build_replacement_annotation_patch(
    resource_version: str, record: ReplacementRecord | None
) -> dict[str, t.Any]:
    """Return the merge patch that saves a volume replacement's progress in a StatefulSet annotation.

    If ``record`` is None, the patch removes the annotation.
    """
    text = None if record is None else formats.serialize_with_version(record)
    return {"metadata": {"resourceVersion": resource_version, "annotations": {REPLACING_ANNOTATION: text}}}


def read_unfinished_replacement(annotations: Mapping[str, str]) -> ReplacementRecord | None:
    """Return the saved progress of an unfinished volume replacement, or None if there is none."""
    record = parse_replacement_annotation(annotations)
    return None if record is None or record.phase == PHASE_DONE else record


# The profile (server generation) of a StatefulSet. An annotation or the container command identifies it.

AUTO_PROFILE = "auto"  # option value: detect the profile from the StatefulSet
DEFAULT_PROFILE = "contract"  # for a missing StatefulSet, and for one whose profile cannot be detected
MAX_SHOWN_ANNOTATION_CHARS = 40  # anyone may have written the annotation, so messages truncate it


def choose_profile(statefulset: Object | None, requested: str) -> Profile:
    """Return the profile (the settings for one server version) to use for a cluster.

    :param requested: the value of the ``profile`` option.
    :raises Refused: the StatefulSet has another or an unknown profile, or an annotation of a newer format.
    """
    if not statefulset:
        return PROFILES[DEFAULT_PROFILE if requested == AUTO_PROFILE else requested]
    raise_first(list(check_server_profile_matches(statefulset, requested)))
    for key, text in get_annotations(statefulset).items():
        if key.startswith(KEY_PREFIX):
            formats.raise_if_newer(text, f"annotation {key} of StatefulSet {statefulset['metadata']['name']}")
    name = next(iter(detect_statefulset_profiles(statefulset).values()), requested)
    if name == AUTO_PROFILE:
        image = _find_member_container(statefulset).get("image", "")
        name = get_profile_for_image(image).name if versions.is_official_image(image) else DEFAULT_PROFILE
    return set_first_ordinal_on_profile(PROFILES[name], statefulset)


def get_profile_for_image(image: str) -> Profile:
    """Return the profile (the settings for one server version) that matches an image's name.

    :raises Refused: the name does not identify a profile.
    """
    if name := versions.detect_profile_from_image(image):
        return PROFILES[name]
    hint = (
        "Name the server version in ``pc_profile`` (module option ``profile``). Use ``pc_profile=v0_4`` for"
        " RobustMQ 0.4, ``pc_profile=v0_1`` for RobustMQ 0.1, or ``pc_profile=contract`` for"
        " servers that behave like robustmq/placement-center:0.3.0."
    )
    text = f"Cannot detect which server the image {image} contains: its name or tag is not a known one."
    raise Refused("profile_unknown", text, hint)


def set_first_ordinal_on_profile(profile: Profile, statefulset: Object) -> Profile:
    """Return the server profile with ``first_ordinal`` set to the ordinal of the member that has raft id 1.

    The StatefulSet's ``ordinals.start`` is only used if nothing else determines the raft ids. Hibernation and
    some recovery steps change that field temporarily, and the raft ids must not change with it.
    """
    annotations = get_annotations(statefulset)
    first_ordinal = parse_non_negative_int(annotations.get(FIRST_ORDINAL_ANNOTATION, ""))
    if (
        first_ordinal is None
        and PROFILE_ANNOTATION not in annotations
        and not _is_raft_id_derived_from_ordinal(profile, statefulset)
    ):
        if hibernation := try_parse_record(HibernatedRange, annotations.get(HIBERNATION_ANNOTATION)):
            first_ordinal = parse_non_negative_int(hibernation.first)
        else:
            first_ordinal = (statefulset["spec"].get("ordinals") or {}).get("start", 0)
    return profile if first_ordinal is None else replace(profile, first_ordinal=first_ordinal)


def _is_raft_id_derived_from_ordinal(profile: Profile, statefulset: Object) -> bool:
    for variable in _find_member_container(statefulset).get("env") or ():
        field_path = ((variable.get("valueFrom") or {}).get("fieldRef") or {}).get("fieldPath", "")
        if variable["name"] == profile.node_id_env_var and POD_INDEX_LABEL in field_path:
            return True
    return False


def check_server_profile_matches(statefulset: Object, requested: str) -> Iterator[Refused]:
    """Yield an error if the StatefulSet's profile is unknown, ambiguous or not the requested one."""
    declared = detect_statefulset_profiles(statefulset)
    sources = " and ".join(
        f"profile {value[:MAX_SHOWN_ANNOTATION_CHARS]!r} according to {source}"
        for source, value in declared.items()
    )
    text = f"StatefulSet {statefulset['metadata']['name']} has {sources}"

    profile_names = set(declared.values())
    if requested != AUTO_PROFILE:
        profile_names.add(requested)

    if not profile_names <= PROFILES.keys():
        supported = ", ".join(sorted(PROFILES))
        yield Refused(
            "profile_unknown",
            f"{text}, but this release of the collection only supports the server profiles {supported}.",
        )
    elif len(profile_names) > 1:
        conflict = "" if requested == AUTO_PROFILE else f", but profile {requested!r} was requested"
        yield Refused("profile_differs", f"{text}{conflict}.")


def detect_statefulset_profiles(statefulset: Object) -> dict[str, str]:
    """Return the server profiles that the StatefulSet's annotation and its container command indicate.

    Each key describes the source, for use in messages, and each value is a profile name. The result is empty
    if neither source identifies a profile with certainty.
    """
    declared = {}
    if annotated := get_annotation(statefulset, "profile"):
        declared[f"its annotation {PROFILE_ANNOTATION}"] = annotated
    container = _find_member_container(statefulset)
    if detected := profiles.detect_profile_from_container(container):
        declared["its container command"] = detected.name
    return declared


MONITORING_LABEL = f"{KEY_PREFIX}monitoring"  # on the monitoring objects; the value is the cluster's name


def is_monitoring_object(obj: Object, name: str) -> bool:
    """Return whether the object was created to monitor the cluster ``name``."""
    return bool((obj["metadata"].get("labels") or {}).get(MONITORING_LABEL) == name)
