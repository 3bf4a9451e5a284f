# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends the objects of a drill (restore test) as a server-side dry run, before any data is copied.

A ResourceQuota, admission policy or webhook that rejects one of the objects then fails the drill early.
"""

from __future__ import annotations

from collections.abc import Container, Iterator

from ...base.aliases import Object
from ...base.errors import Conflict, Forbidden, InvalidObject, Refused
from ...copies import jobs, verification
from ...copies.jobs import DataMoverConfig
from ...k8s.client import Kube
from ...k8s.namespace_limits import is_quota_error
from ...records.manifest import Manifest
from ...render import admin_secret
from ...render.settings import ClusterSpec
from ...server.profiles import Profile
from ..restore import objects
from ..restore.objects import DrillJournal

PLACEHOLDER_SERVICE_IP = "127.0.0.1"  # replaces the IPs of the Services, which do not exist yet
NAMESPACE_IN_USE_HINT = (
    "If a drill (restore test) of another cluster is using the same namespace, wait until that drill ends."
    " Otherwise set ``pc_drill_namespace`` to a namespace that does not contain the conflicting object."
)


def check_drill_objects_can_be_created(
    kube: Kube,
    manifest: Manifest,
    profile: Profile,
    journal: DrillJournal,
    mover: DataMoverConfig,
    statefulset: Object,
) -> None:
    """Check with a server-side dry run that the objects of the drill (restore test) can be created.

    :raises PcError: an object would be rejected. The error contains the API server's message.
    """
    if not journal.prepared_namespace:
        kube.create(objects.build_scratch_namespace(journal.scratch_namespace, journal.labels), dry_run=True)

    cluster_spec = ClusterSpec(
        journal.scratch_namespace, journal.name, journal.replicas, "cluster.local", profile
    )
    admin_secrets = admin_secret.build_restore_test_secrets(cluster_spec, statefulset)
    _check_secrets_readable(
        kube, journal, statefulset, [secret["metadata"]["name"] for secret in admin_secrets]
    )
    for obj in [
        *build_sample_drill_objects(manifest, profile, journal, statefulset),
        *admin_secrets,
        *build_sample_job_and_pods(journal, mover, statefulset),
    ]:
        try:
            kube.create(adapt_object_for_dry_run(obj, journal), dry_run=True)
        except InvalidObject as exc:
            if journal.prepared_namespace or not is_quota_error(exc):  # a new namespace has no quota
                raise
        except Conflict:
            kind_and_name = f"{obj['kind']} {obj['metadata']['name']}"
            message = (
                f"Cannot run the restore test in namespace {journal.scratch_namespace}: {kind_and_name}"
                " already exists there, and does not belong to a restore test of this cluster."
            )
            raise Refused("namespace_in_use", message, NAMESPACE_IN_USE_HINT) from None
        except Forbidden:
            # Controllers create the real pods, so the account needs no permission to create pods.
            if obj["kind"] != "Pod":
                raise


def _check_secrets_readable(
    kube: Kube, journal: DrillJournal, statefulset: Object, generated_names: Container[str]
) -> None:
    """Check that the Secrets which the test pods require can be copied from the cluster's namespace.

    :param generated_names: the Secrets that the restore test generates instead of copying them.
    :raises Forbidden: the account is not allowed to read a required Secret.
    :raises Refused: a required Secret does not exist.
    """
    drill_statefulset = objects.build_drill_statefulset(
        statefulset, journal.scratch_namespace, journal.replicas, {}
    )
    for name, is_required in objects.list_referenced_secrets(drill_statefulset["spec"]["template"]).items():
        if (
            is_required
            and name not in generated_names
            and kube.get("Secret", name, journal.namespace) is None
        ):
            message = (
                f"Cannot run the restore test: the members' pod template references Secret {name},"
                " which does not exist."
            )
            raise Refused("named_missing", message)


def adapt_object_for_dry_run(obj: Object, journal: DrillJournal) -> Object:
    """Return a copy of the object that can be sent to the API server as a dry run.

    The temporary test namespace does not exist yet. The copy therefore uses the production cluster's
    namespace and a name that is unused there.

    If the object is meant for an existing test namespace that the user provided, the copy keeps its namespace
    and name.
    """
    if journal.prepared_namespace and obj["metadata"].get("namespace") == journal.prepared_namespace:
        return objects.add_drill_labels(obj, journal.labels)
    overrides = {"namespace": journal.namespace, "name": journal.backup_ref.object_name("try")}
    return {**obj, "metadata": {**obj["metadata"], **overrides}}


def build_sample_drill_objects(
    manifest: Manifest, profile: Profile, journal: DrillJournal, statefulset: Object
) -> list[Object]:
    """Return samples of the objects that a drill (restore test) creates, for a server-side dry run.

    The Namespace, the Secrets, the Jobs and the pods are not included.
    """
    namespace = journal.scratch_namespace
    labels = journal.labels
    ordinal = journal.first
    service_ips = dict.fromkeys(
        objects.read_member_hostnames(manifest, profile).values(), PLACEHOLDER_SERVICE_IP
    )
    return [
        objects.build_staging_pvc(journal, ordinal, ""),
        objects.build_drill_network_policy(namespace, labels),
        objects.build_drill_member_pvc(namespace, journal, ordinal, "volume"),
        *objects.build_drill_config_maps(manifest, namespace),
        objects.build_drill_member_service(namespace, journal.name, ordinal, profile, labels),
        objects.build_drill_statefulset(statefulset, namespace, journal.replicas, service_ips),
    ]


def build_sample_job_and_pods(
    journal: DrillJournal, mover: DataMoverConfig, statefulset: Object
) -> Iterator[Object]:
    """Yield three sample objects for a dry run: a Job, that Job's pod, and a test member's pod."""
    name = journal.backup_ref.object_name("try")
    hash_task = jobs.build_file_hashing_task(name, journal.staging_pvc_name(journal.first))
    job = jobs.build_job(mover, hash_task)
    yield job
    template = job["spec"]["template"]
    yield {"apiVersion": "v1", "kind": "Pod", "metadata": template["metadata"], "spec": template["spec"]}

    drill_statefulset = objects.build_drill_statefulset(
        statefulset, journal.scratch_namespace, journal.replicas, {}
    )
    labels = statefulset["spec"]["template"].get("metadata", {}).get("labels", {})
    pvc_name = journal.member_pvc_name(journal.first)
    yield verification.build_verification_pod(drill_statefulset, journal.first, pvc_name, name, labels)
