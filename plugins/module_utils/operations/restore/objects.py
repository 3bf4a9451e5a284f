# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the Kubernetes objects that a restore and a drill (restore test) create. Pure.

A drill's test members must never contact the production members, whose DNS names are stored in the restored
raft membership. The test members therefore run without DNS. Their hosts file maps those names to Services in
the drill's namespace. A NetworkPolicy enforces the same isolation a second time.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from ...backups import manifests
from ...base.aliases import Object
from ...base.errors import Refused
from ...cluster.broker.broker_names import BROKER_ID, BROKER_LABEL
from ...cluster.names import KEY_PREFIX, POD_NAME_LABEL, build_selector_labels, find_data_pvc_template
from ...cluster.volumes import data_annotations, member_pvcs
from ...cluster.volumes.kept import build_replacement_annotation
from ...copies import isolation
from ...k8s.objects import DISABLED_DNS_SETTINGS
from ...k8s.pod_references import find_configmap_and_secret_references
from ...k8s.quantities import parse_quantity
from ...k8s.security import OPENSHIFT_SCC_ANNOTATION_PREFIX
from ...k8s.storage.volume_specs import build_pvc
from ...records.formats import to_json_value
from ...records.journal import JournalBroker, PvcSettings, RestoreJournal, SavedPvc
from ...records.manifest import Manifest
from ...records.names import STATEFULSET_LABEL, build_object_name, build_restore_labels
from ...records.volumes import Volume
from ...render.pod_specs import disable_mesh_injection
from ...server.profiles import Profile
from . import verify


def build_pvc_settings(manifest: Manifest, statefulset: Object, template_name: str) -> PvcSettings:
    """Return the size, StorageClass, access mode and labels for the PVCs that a restore creates.

    The settings come from the StatefulSet's volumeClaimTemplate. The size is larger than the template's if
    the backup needs more space.
    """
    source = manifest.source
    template_spec: Object = {}
    for template in statefulset["spec"]["volumeClaimTemplates"]:
        if template["metadata"]["name"] == template_name:
            template_spec = template["spec"]
            break

    sizes = [template_spec.get("resources", {}).get("requests", {}).get("storage", "0")]
    sizes += map(get_saved_size, manifest.member_volumes)
    access_modes = template_spec.get("accessModes") or [source.mode or "ReadWriteOnce"]
    return PvcSettings(
        size=max(sizes, key=parse_quantity),
        class_name=template_spec.get("storageClassName", source.class_name),
        mode=access_modes[0],
        labels=statefulset["spec"]["selector"].get("matchLabels", {}),
    )


def get_saved_size(volume: Volume) -> str:
    """Return the size that a volume had when it was backed up."""
    pvc = volume.source
    return max(pvc.size, pvc.capacity or "0", str(volume.location.size), key=parse_quantity)


def build_broker_entry(manifest: Manifest, member_settings: PvcSettings) -> JournalBroker | None:
    """Return the journal's field ``broker`` for the backup's broker; None if the backup has none.

    :param member_settings: the result of ``build_pvc_settings``, whose StorageClass the broker shares.
    """
    settings = manifests.read_broker_settings(manifest)
    if settings is None:
        return None
    labels = {**build_selector_labels(settings.name), BROKER_LABEL: manifest.cluster.name}
    size = get_saved_size(manifest.find_volume_for_member(BROKER_ID))
    return JournalBroker(settings.name, replace(member_settings, size=size, labels=labels))


def build_staging_pvc(journal: RestoreJournal, ordinal: int, snapshot_name: str) -> Object:
    """Return the temporary PVC into which a member's data is restored.

    :param snapshot_name: the VolumeSnapshot to use as the data source; empty for an empty volume.
    """
    return build_pvc(
        journal.namespace,
        journal.staging_pvc_name(ordinal),
        journal.labels,
        to_json_value(journal.get_pvc_settings(ordinal)),
        snapshot_name,
    )


def build_pvc_for_volume(journal: RestoreJournal, ordinal: int, volume_name: str) -> Object:
    """Return a member's PVC that binds to an existing volume.

    If that volume is the member's original one, as in a rollback, the PVC is rebuilt as it was. It gets its
    original spec and labels, and the annotation that describes the data on the volume.
    """
    pvc_name = journal.member_pvc_name(ordinal)
    settings = journal.get_pvc_settings(ordinal)
    pvc = build_pvc(journal.namespace, pvc_name, settings.labels, to_json_value(settings))
    original = journal.old.get(ordinal)
    if original is not None and original.volume == volume_name:
        pvc["spec"] = original.pvc.spec
        pvc["metadata"]["labels"] = original.pvc.labels
        if original.pvc.wrote:
            pvc["metadata"]["annotations"] = {data_annotations.DATA_ANNOTATION_KEY: original.pvc.wrote}
    return member_pvcs.build_member_pvc(pvc, settings.guarded, volume_name)


def summarize_pvc_for_journal(pvc: Object) -> SavedPvc:
    """Return the parts of a PVC that the journal stores, so that a rollback can recreate the PVC."""
    metadata = pvc["metadata"]
    data_annotation = (metadata.get("annotations") or {}).get(data_annotations.DATA_ANNOTATION_KEY, "")
    return SavedPvc(metadata["uid"], pvc["spec"], metadata.get("labels", {}), data_annotation)


def build_label_patch_for_original_volume(
    resource_version: str, journal: RestoreJournal, ordinal: int, is_retained: bool
) -> Object:
    """Return the patch that marks an original volume as retained, or that removes the mark."""
    labels: Object = dict(build_restore_labels(journal.name, journal.backup))
    annotations = build_replacement_annotation(
        journal.began, journal.namespace, journal.member_pvc_name(ordinal)
    )
    if not is_retained:
        labels = dict.fromkeys(labels)
        annotations = dict.fromkeys(annotations)
    return {"metadata": {"resourceVersion": resource_version, "labels": labels, "annotations": annotations}}


DRILL_LABEL = f"{KEY_PREFIX}drill"  # on every object of a drill; the value is the tested cluster's namespace
SCRATCH_NAMESPACE_SUFFIX = "drill"  # ends the name of a namespace that a drill creates


@dataclass(frozen=True)
class DrillJournal(RestoreJournal):
    """A restore journal for a drill (restore test), which lets the drill reuse the restore code.

    This journal is kept only in memory. It uses different PVC names and labels than a real restore.
    """

    prepared_namespace: str = ""  # a namespace that the user provides; if empty, the drill creates one

    @property
    def scratch_namespace(self) -> str:
        """The namespace in which the test members run."""
        return self.prepared_namespace or build_scratch_namespace_name(self.namespace, self.backup)

    @property
    def labels(self) -> dict[str, str]:
        """The labels for the objects that this drill (restore test) creates."""
        return build_drill_labels(self.namespace, self.name)

    def staging_pvc_name(self, ordinal: int) -> str:
        """Return the name of the temporary PVC into which the test member's data is restored first."""
        return self.backup_ref.object_name(f"d{ordinal}{self.like.name_suffix}")


def build_drill_labels(namespace: str, name: str) -> dict[str, str]:
    """Return the labels for the objects that a drill (restore test) creates.

    The labels that mark the objects of a backup or of a real restore are not included.
    """
    return {STATEFULSET_LABEL: name, DRILL_LABEL: namespace}


def build_drill_label_selector(namespace: str, name: str) -> str:
    """Return the label selector that matches the objects of all drills (restore tests) of this cluster."""
    return ",".join(f"{key}={value}" for key, value in build_drill_labels(namespace, name).items())


def build_scratch_namespace_name(namespace: str, backup_id: str) -> str:
    """Return the name of the temporary namespace that a drill (restore test) creates."""
    return build_object_name(namespace, backup_id, SCRATCH_NAMESPACE_SUFFIX)


def read_member_hostnames(manifest: Manifest, profile: Profile) -> dict[int, str]:
    """Return each member's hostname from the backup's raft membership, by ordinal.

    A restore test uses the pods' hosts file to redirect these hostnames to the test members.

    :raises Refused: an address cannot be redirected, because it has no hostname or has an unexpected port.
    """
    hostnames = {}
    for raft_id, identity in verify.read_member_identities(manifest).items():
        host, _colon, port = identity.address.rpartition(":")
        if not host or port != str(profile.grpc_port) or isolation.parse_ip_address(host):
            message = (
                f"Cannot test the backup: raft node {raft_id} has the address {identity.address}. The test"
                " must redirect each address to a test member, which works only for a hostname with port"
                f" {profile.grpc_port}."
            )
            raise Refused("drill_impossible", message)
        hostnames[raft_id + profile.first_ordinal - 1] = host

    return hostnames


POD_SECURITY_LABEL_PREFIX = "pod-security.kubernetes.io/"  # namespace labels for Pod Security admission


def build_scratch_namespace(
    name: str, drill_labels: Mapping[str, str], cluster_namespace: Object | None = None
) -> Object:
    """Return the Namespace object for a restore test.

    The Namespace copies the pod security settings of the production cluster's namespace, for two reasons:

    - A forged backup manifest cannot start a pod that the production namespace would reject.
    - The test members run as the same user as the production members.
    """
    cluster_metadata = (cluster_namespace or {}).get("metadata") or {}
    security_labels = {
        key: value
        for key, value in (cluster_metadata.get("labels") or {}).items()
        if key.startswith(POD_SECURITY_LABEL_PREFIX)
    }
    scc_annotations = {
        key: value
        for key, value in (cluster_metadata.get("annotations") or {}).items()
        if key.startswith(OPENSHIFT_SCC_ANNOTATION_PREFIX)
    }
    metadata = {
        "name": name,
        "labels": {**security_labels, **drill_labels},
        **({"annotations": scc_annotations} if scc_annotations else {}),
    }
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}


def add_drill_labels(obj: Object, drill_labels: Mapping[str, str]) -> Object:
    """Return a copy of the object with the labels of the drill (restore test) added.

    For a StatefulSet, the labels are also added to the pod template.
    """
    metadata = obj["metadata"]
    labels = {**metadata.get("labels", {}), **drill_labels}
    labelled = {**obj, "metadata": {**metadata, "labels": labels}}
    if obj["kind"] == "StatefulSet":
        spec = obj["spec"]
        labelled_pod = add_drill_labels({"kind": "", "metadata": {}, **spec["template"]}, drill_labels)
        template = {**spec["template"], "metadata": labelled_pod["metadata"]}
        labelled["spec"] = {**spec, "template": template}
    return labelled


def build_drill_network_policy(
    namespace: str, drill_labels: Mapping[str, str], api_server_peers: Sequence[Object] = ()
) -> Object:
    """Return the NetworkPolicy that isolates the members of a test cluster.

    The test members can connect only to each other, and only the API server can reach them from outside. The
    policy does not affect other pods in the same namespace.
    """
    test_members = {"podSelector": {"matchLabels": dict(drill_labels)}}
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": "no-way-out", "namespace": namespace, "labels": dict(drill_labels)},
        "spec": isolation.build_network_policy_spec(drill_labels, [test_members], api_server_peers),
    }


def build_drill_member_service(
    namespace: str, name: str, ordinal: int, profile: Profile, drill_labels: Mapping[str, str]
) -> Object:
    """Return the Service that gives one test member a fixed address, even while its pod is not Ready."""
    pod_name = f"{name}-{ordinal}"
    grpc_port = {
        "name": "grpc",
        "port": profile.grpc_port,
        "targetPort": profile.grpc_port,
        "protocol": "TCP",
    }
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": pod_name, "namespace": namespace, "labels": dict(drill_labels)},
        "spec": {
            "selector": {POD_NAME_LABEL: pod_name},
            "publishNotReadyAddresses": True,
            "ports": [grpc_port],
        },
    }


def list_referenced_secrets(template: Object) -> dict[str, bool]:
    """Return the Secrets that the pod template references, as a dict: name -> whether it is required."""
    pull_secrets = template["spec"].get("imagePullSecrets") or ()
    config_secrets = {
        name: is_required
        for (kind, name), is_required in find_configmap_and_secret_references(template).items()
        if kind == "Secret"
    }
    return {secret["name"]: False for secret in pull_secrets} | config_secrets


def build_drill_secret(secret: Object, namespace: str, drill_labels: Mapping[str, str]) -> Object:
    """Return a copy of one of the members' Secrets for the namespace of a drill (restore test)."""
    metadata = {"name": secret["metadata"]["name"], "namespace": namespace, "labels": dict(drill_labels)}
    content: Object = {key: secret[key] for key in ("type", "data") if key in secret}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, **content}


def build_drill_config_maps(manifest: Manifest, namespace: str) -> list[Object]:
    """Return copies of the backup's ConfigMaps for the namespace of a drill (restore test).

    The production hostnames in the ConfigMaps are not changed.
    """
    config_maps = [copy.deepcopy(obj) for obj in manifest.objects if obj["kind"] == "ConfigMap"]
    for config_map in config_maps:
        config_map["metadata"]["namespace"] = namespace
    return config_maps


def build_drill_statefulset(
    statefulset: Object, namespace: str, replicas: int, service_ips: Mapping[str, str]
) -> Object:
    """Return the StatefulSet that runs the test members, derived from the backup's StatefulSet.

    :param service_ips: production hostname -> IP address of the test member's Service.
    """
    drill_statefulset = copy.deepcopy(statefulset)
    drill_statefulset["metadata"]["namespace"] = namespace
    spec = drill_statefulset["spec"]
    pod_spec = isolation.strip_sidecars(spec["template"]["spec"])
    pod_metadata = disable_mesh_injection(spec["template"].get("metadata") or {})
    spec["template"] = {"metadata": pod_metadata, "spec": pod_spec}
    data_template_name = find_data_pvc_template(statefulset)
    pod_spec["volumes"] += isolation.build_placeholder_volumes(statefulset, data_template_name)
    pvc_templates = spec.get("volumeClaimTemplates") or ()
    spec["volumeClaimTemplates"] = [
        template for template in pvc_templates if template["metadata"]["name"] == data_template_name
    ]
    # Start all pods in parallel: each already has its data, and a member waits for peers whose names resolve.
    spec |= {
        "replicas": replicas,
        "podManagementPolicy": "Parallel",
        "updateStrategy": {"type": "RollingUpdate"},
    }
    spec.pop("persistentVolumeClaimRetentionPolicy", None)

    for field_name in (
        "topologySpreadConstraints",
        "affinity",
        "hostNetwork",
        "serviceAccountName",
        "serviceAccount",
    ):
        pod_spec.pop(field_name, None)

    pod_spec |= copy.deepcopy(DISABLED_DNS_SETTINGS)
    pod_spec["hostAliases"] = [{"ip": ip, "hostnames": [host]} for host, ip in sorted(service_ips.items())]
    return drill_statefulset


def build_drill_member_pvc(namespace: str, journal: RestoreJournal, ordinal: int, volume_name: str) -> Object:
    """Return the PVC through which a test member mounts its restored volume."""
    labels = build_drill_labels(journal.namespace, journal.name)
    pvc = build_pvc(
        namespace, journal.member_pvc_name(ordinal), labels, to_json_value(journal.get_pvc_settings(ordinal))
    )
    pvc["spec"]["volumeName"] = volume_name
    return pvc
