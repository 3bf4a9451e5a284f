# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""All that a drill will make, tried before anything is copied: quotas, policies and webhooks speak first."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..copies import jobs, verification
from ..copies.jobs import MoverConfig
from ..deploy import admin_secret
from ..deploy.settings import ClusterSpec
from ..errors import Conflict, Forbidden, InvalidObject, Refused
from ..k8s.client import Kube
from ..k8s.namespace_limits import is_quota_error
from ..server.profiles import Profile
from . import objects
from .objects import DrillJournal

PLACEHOLDER_SERVICE_IP = "127.0.0.1"  # in place of those that services are given
NAMESPACE_IN_USE_HINT = (
    "wait where another cluster's drill runs there; else give a namespace without it: pc_drill_namespace"
)


def dry_run_drill_objects(
    kube: Kube, paper: Object, profile: Profile, journal: DrillJournal, mover: MoverConfig, sts: Object
) -> None:
    """Nothing of it is stored.

    :raises PcError: something will be refused; in the words of whoever refuses it.
    """
    if not journal.prepared_namespace:
        kube.create(objects.build_scratch_namespace(journal.scratch_namespace, journal.labels), dry_run=True)

    where = ClusterSpec(journal.scratch_namespace, journal.name, journal.replicas, "cluster.local", profile)
    secrets = admin_secret.build_throwaway_secrets(where, sts)
    _check_secrets_readable(kube, journal, sts, [each["metadata"]["name"] for each in secrets])
    for each in [
        *build_drill_objects(paper, profile, journal, sts),
        *secrets,
        *build_sample_job_and_pods(journal, mover, sts),
    ]:
        try:
            kube.create(adapt_for_dry_run(each, journal), dry_run=True)
        except InvalidObject as exc:
            if journal.prepared_namespace or not is_quota_error(exc):  # a new namespace has none of these
                raise
        except Conflict:
            name = f"{each['kind']} {each['metadata']['name']}"
            text = f"namespace {journal.scratch_namespace} has {name} already, which no drill of this cluster has made"
            raise Refused("namespace_in_use", text, NAMESPACE_IN_USE_HINT) from None
        except Forbidden:
            if each["kind"] != "Pod":  # those are made by controllers: few operators may
                raise


def _check_secrets_readable(kube: Kube, journal: DrillJournal, sts: Object, made: t.Container[str]) -> None:
    """:raises Forbidden: a Secret without which no copy starts may not be read. :raises Refused: it is not
    there.
    """
    copies = objects.build_drill_statefulset(sts, journal.scratch_namespace, journal.replicas, {})
    for name, needed in objects.list_referenced_secrets(copies["spec"]["template"]).items():
        if needed and name not in made and kube.get("Secret", name, journal.namespace) is None:
            text = f"the members' pod template names Secret {name}, which does not exist"
            raise Refused("named_missing", text)


def adapt_for_dry_run(obj: Object, journal: DrillJournal) -> Object:
    """An object where it can be tried: in a prepared namespace as it will be there, else in the cluster's
    own, under a name that nothing has.
    """
    if journal.prepared_namespace and obj["metadata"].get("namespace") == journal.prepared_namespace:
        return objects.add_drill_labels(obj, journal.labels)
    meta = {"namespace": journal.namespace, "name": journal.backup_ref.object_name("try")}
    return {**obj, "metadata": {**obj["metadata"], **meta}}


def build_drill_objects(paper: Object, profile: Profile, journal: DrillJournal, sts: Object) -> list[Object]:
    """What will be made by this account, but for the namespace and its Secrets."""
    scratch = journal.scratch_namespace
    own = journal.labels
    first = journal.first
    hosts = dict.fromkeys(objects.read_member_hostnames(paper, profile).values(), PLACEHOLDER_SERVICE_IP)
    return [
        objects.build_staging_pvc(journal, first, ""),
        objects.build_drill_network_policy(scratch, own),
        objects.build_drill_member_pvc(scratch, journal, first, "volume"),
        *objects.build_drill_config_maps(paper, scratch),
        objects.build_drill_member_service(scratch, journal.name, first, profile, own),
        objects.build_drill_statefulset(sts, scratch, journal.replicas, hosts),
    ]


def build_sample_job_and_pods(journal: DrillJournal, mover: MoverConfig, sts: Object) -> t.Iterator[Object]:
    """The pods that controllers will make of it: a program's, and a copy's."""
    name = journal.backup_ref.object_name("try")
    hashing = jobs.build_hash_task(name, journal.staging_pvc_name(journal.first))
    job = jobs.build_job(mover, hashing)
    yield job
    template = job["spec"]["template"]
    yield {"apiVersion": "v1", "kind": "Pod", "metadata": template["metadata"], "spec": template["spec"]}

    copies = objects.build_drill_statefulset(sts, journal.scratch_namespace, journal.replicas, {})
    labels = sts["spec"]["template"].get("metadata", {}).get("labels", {})
    claim = journal.member_pvc_name(journal.first)
    yield verification.build_verification_pod(copies, journal.first, claim, name, labels)
