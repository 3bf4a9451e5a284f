# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Objects that a restore and a drill make. Pure.

Raft's membership holds the members' own DNS names, those of production. So the copies know no DNS at all;
what they know of those names is in their hosts file, and points into their own namespace. A network policy
says the same once more.
"""

from __future__ import annotations

import copy
import json
import typing as t
from dataclasses import dataclass

from ..aliases import Object
from ..backup import manifests
from ..cluster.names import KEY_PREFIX, find_data_pvc_template
from ..copies import isolation
from ..errors import Refused
from ..k8s.objects import DISABLED_DNS_SETTINGS
from ..k8s.pod_references import find_config_references
from ..k8s.quantities import parse_quantity
from ..k8s.volume_specs import build_pvc
from ..server.profiles import Profile
from ..volumes import data_annotations
from . import verify
from .journal import RETAINED_ANNOTATION, Journal
from .journal import build_restore_labels as journal_labels


def build_pvc_settings(paper: t.Mapping[str, t.Any], sts: Object, template: str) -> Object:
    """What the new claims ask for: what the template does, and as much as the copy needs."""
    source = paper["source"]
    found: Object = {}
    for each in sts["spec"]["volumeClaimTemplates"]:
        if each["metadata"]["name"] == template:
            found = each["spec"]
            break

    sizes = [found.get("resources", {}).get("requests", {}).get("storage", "0")]
    for volume in manifests.list_volumes(paper):
        _method, where = manifests.read_storage_location(volume)
        pvc = volume["source"]
        sizes += [pvc["size"], pvc.get("capacity") or "0", str(where.get("size") or 0)]
    modes = found.get("accessModes") or [source["mode"] or "ReadWriteOnce"]
    return {
        "size": max(sizes, key=parse_quantity),
        "class": found.get("storageClassName", source["class"]),
        "mode": modes[0],
        "labels": sts["spec"]["selector"].get("matchLabels", {}),
    }


def build_staging_pvc(journal: Journal, ordinal: int, snapshot: str) -> Object:
    """The claim that the copy is brought to: of a snapshot, or empty."""
    return build_pvc(
        journal.namespace, journal.staging_pvc_name(ordinal), journal.labels, journal.like, snapshot
    )


def build_member_pvc(journal: Journal, ordinal: int, volume: str) -> Object:
    """A member's own claim for a volume that is there."""
    name = journal.member_pvc_name(ordinal)
    found = build_pvc(journal.namespace, name, journal.like["labels"], journal.like)
    old = journal.old.get(ordinal)
    if old is not None and old.volume == volume:
        found["spec"] = {k: v for k, v in old.pvc["spec"].items() if k not in ("dataSource", "dataSourceRef")}
        found["metadata"]["labels"] = old.pvc.get("labels", {})
        if old.pvc.get("wrote"):
            found["metadata"]["annotations"] = {data_annotations.DATA_ANNOTATION_KEY: str(old.pvc["wrote"])}
    found["spec"]["volumeName"] = volume
    return found


def summarize_pvc_for_journal(live: Object) -> Object:
    """A claim as the journal keeps it."""
    meta = live["metadata"]
    wrote = (meta.get("annotations") or {}).get(data_annotations.DATA_ANNOTATION_KEY, "")
    return {"uid": meta["uid"], "labels": meta.get("labels", {}), "wrote": wrote, "spec": live["spec"]}


def build_retained_volume_patch(version: str, journal: Journal, ordinal: int, on: bool) -> Object:
    """The patch by which a volume says that it was kept, or no longer does."""
    claim = f"{journal.namespace}/{journal.member_pvc_name(ordinal)}"
    own: Object = dict(journal_labels(journal.name, journal.backup))
    notes: Object = {RETAINED_ANNOTATION: json.dumps({"since": journal.began, "claim": claim})}
    if not on:
        own = dict.fromkeys(own)
        notes = dict.fromkeys(notes)
    return {"metadata": {"resourceVersion": version, "labels": own, "annotations": notes}}


DRILL_LABEL = f"{KEY_PREFIX}drill"  # label of all that a drill makes; the namespace that it is a drill of
SCRATCH_NAMESPACE_SUFFIX = "drill"  # part that names the namespace of the copies
POD_NAME_LABEL = "statefulset.kubernetes.io/pod-name"


@dataclass(frozen=True)
class DrillJournal(Journal):
    """What the copies are brought to: volumes like a restore's, under names of their own."""

    prepared_namespace: str = ""  # the operator's namespace for them; empty: one is made

    @property
    def scratch_namespace(self) -> str:
        """The namespace in which the copies run."""
        return self.prepared_namespace or build_scratch_namespace_name(self.name, self.backup)

    @property
    def labels(self) -> dict[str, str]:
        """What all that it makes carries."""
        return build_drill_labels(self.namespace, self.name)

    def staging_pvc_name(self, ordinal: int) -> str:
        """The claim that the copy is brought to first."""
        return self.backup_ref.object_name(f"d{ordinal}")


def build_drill_labels(namespace: str, name: str) -> dict[str, str]:
    """What all that it makes carries; never a backup's or a restore's own label."""
    return {manifests.STATEFULSET_LABEL: name, DRILL_LABEL: namespace}


def build_drill_label_selector(namespace: str, name: str) -> str:
    """All of it."""
    return ",".join(f"{key}={value}" for key, value in build_drill_labels(namespace, name).items())


def build_scratch_namespace_name(name: str, backup: str) -> str:
    """The namespace that a drill makes."""
    return manifests.build_object_name(name, backup, SCRATCH_NAMESPACE_SUFFIX)


def read_member_hostnames(paper: t.Mapping[str, t.Any], profile: Profile) -> dict[int, str]:
    """Ordinal -> the name under which raft knows a member.

    :raises Refused: an address is no name, or a port differs: nothing in a hosts file could lead it
        elsewhere.
    """
    found = {}
    for number, who in verify.read_member_identities(paper).items():
        host, _colon, port = who.address.rpartition(":")
        if not host or port != str(profile.grpc_port) or isolation.parse_ip_address(host):
            text = f"raft knows member {number} as {who.address}, which cannot be made to mean a copy"
            raise Refused("drill_impossible", text)
        found[number + profile.first_ordinal - 1] = host

    return found


POD_SECURITY_LABEL_PREFIX = "pod-security.kubernetes.io/"  # labels by which a namespace refuses pods
OPENSHIFT_SCC_ANNOTATION_PREFIX = (
    "openshift.io/sa.scc."  # annotations: as whom an OpenShift project has its pods run
)


def build_scratch_namespace(scratch: str, own: t.Mapping[str, str], members: Object | None = None) -> Object:
    """Where the copies live. It takes and refuses the pods that the members' namespace does, so that whoever
    writes a manifest starts no others here than there, and copies run as the members' user.
    """
    given = (members or {}).get("metadata") or {}
    standard = {
        name: v
        for name, v in (given.get("labels") or {}).items()
        if name.startswith(POD_SECURITY_LABEL_PREFIX)
    }
    project = {
        name: v
        for name, v in (given.get("annotations") or {}).items()
        if name.startswith(OPENSHIFT_SCC_ANNOTATION_PREFIX)
    }
    meta = {"name": scratch, "labels": {**standard, **own}, **({"annotations": project} if project else {})}
    return {"apiVersion": "v1", "kind": "Namespace", "metadata": meta}


def add_drill_labels(obj: Object, own: t.Mapping[str, str]) -> Object:
    """With the labels of a drill, on the pods of a set too."""
    meta = obj["metadata"]
    labels = {**meta.get("labels", {}), **own}
    found = {**obj, "metadata": {**meta, "labels": labels}}
    if obj["kind"] == "StatefulSet":
        spec = obj["spec"]
        pods = add_drill_labels({"kind": "", "metadata": {}, **spec["template"]}, own)
        template = {**spec["template"], "metadata": pods["metadata"]}
        found["spec"] = {**spec, "template": template}
    return found


def build_drill_network_policy(
    scratch: str, own: t.Mapping[str, str], asking: t.Sequence[Object] = ()
) -> Object:
    """Copies speak to copies alone, and nobody but the API server to them. Others that live in a prepared
    namespace are let alone.

    :param asking: where the API server comes from.
    """
    copies = {"podSelector": {"matchLabels": dict(own)}}
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": "no-way-out", "namespace": scratch, "labels": dict(own)},
        "spec": isolation.build_network_policy_spec(own, [copies], asking),
    }


def build_drill_member_service(
    scratch: str, name: str, ordinal: int, profile: Profile, own: t.Mapping[str, str]
) -> Object:
    """One copy's own address, whether it is ready or not."""
    member = f"{name}-{ordinal}"
    grpc = {
        "name": "grpc",
        "port": profile.grpc_port,
        "targetPort": profile.grpc_port,
        "protocol": "TCP",
    }
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": member, "namespace": scratch, "labels": dict(own)},
        "spec": {
            "selector": {POD_NAME_LABEL: member},
            "publishNotReadyAddresses": True,
            "ports": [grpc],
        },
    }


def list_referenced_secrets(template: Object) -> dict[str, bool]:
    """Names of the Secrets that a template's pods are made with; False for those that they can do without."""
    pulls = template["spec"].get("imagePullSecrets") or ()
    named = {
        name: needed for (kind, name), needed in find_config_references(template).items() if kind == "Secret"
    }
    return {each["name"]: False for each in pulls} | named


def build_drill_secret(live: Object, scratch: str, own: t.Mapping[str, str]) -> Object:
    """A Secret of the members for their copies."""
    meta = {"name": live["metadata"]["name"], "namespace": scratch, "labels": dict(own)}
    text: Object = {key: live[key] for key in ("type", "data") if key in live}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": meta, **text}


def build_drill_config_maps(paper: t.Mapping[str, t.Any], scratch: str) -> list[Object]:
    """The configuration, word for word: it names the members as production does."""
    found = [copy.deepcopy(o) for o in paper["objects"] if o["kind"] == "ConfigMap"]
    for each in found:
        each["metadata"]["namespace"] = scratch
    return found


def build_drill_statefulset(
    sts: Object, scratch: str, replicas: int, addresses: t.Mapping[str, str]
) -> Object:
    """The copies. :param addresses: host name -> where that is in here."""
    found = copy.deepcopy(sts)
    found["metadata"]["namespace"] = scratch
    spec = found["spec"]
    pod = isolation.strip_sidecars(spec["template"]["spec"])
    meta = isolation.disable_mesh_injection(spec["template"].get("metadata") or {})
    spec["template"] = {"metadata": meta, "spec": pod}
    data = find_data_pvc_template(sts)
    pod["volumes"] += isolation.build_placeholder_volumes(sts, data)
    claims = spec.get("volumeClaimTemplates") or ()
    spec["volumeClaimTemplates"] = [each for each in claims if each["metadata"]["name"] == data]
    # All at once: each has its data, and a name that has an address is waited for.
    spec |= {
        "replicas": replicas,
        "podManagementPolicy": "Parallel",
        "updateStrategy": {"type": "RollingUpdate"},
    }
    spec.pop("persistentVolumeClaimRetentionPolicy", None)

    for gone in (
        "topologySpreadConstraints",
        "affinity",
        "hostNetwork",
        "serviceAccountName",
        "serviceAccount",
    ):
        pod.pop(gone, None)

    pod |= copy.deepcopy(DISABLED_DNS_SETTINGS)
    pod["hostAliases"] = [{"ip": address, "hostnames": [host]} for host, address in sorted(addresses.items())]
    return found


def build_drill_member_pvc(scratch: str, journal: Journal, ordinal: int, volume: str) -> Object:
    """The claim that a copy mounts."""
    own = build_drill_labels(journal.namespace, journal.name)
    found = build_pvc(scratch, journal.member_pvc_name(ordinal), own, journal.like)
    found["spec"]["volumeName"] = volume
    return found
