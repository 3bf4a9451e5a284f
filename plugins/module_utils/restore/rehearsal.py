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
from .objects import Scratch

ADDRESS = "127.0.0.1"  # in place of those that services are given
OCCUPIED = (
    "wait where another cluster's drill runs there; else give a namespace without it: pc_drill_namespace"
)


def rehearse(
    kube: Kube, paper: Object, profile: Profile, journal: Scratch, mover: MoverConfig, sts: Object
) -> None:
    """Nothing of it is stored.

    :raises PcError: something will be refused; in the words of whoever refuses it.
    """
    if not journal.prepared:
        kube.create(objects.namespace(journal.space, journal.labels), dry_run=True)

    where = ClusterSpec(journal.space, journal.name, journal.replicas, "cluster.local", profile)
    secrets = admin_secret.build_throwaway_secrets(where, sts)
    _readable(kube, journal, sts, [each["metadata"]["name"] for each in secrets])
    for each in [*wanted(paper, profile, journal, sts), *secrets, *pods(journal, mover, sts)]:
        try:
            kube.create(placed(each, journal), dry_run=True)
        except InvalidObject as exc:
            if journal.prepared or not is_quota_error(exc):  # a new namespace has none of these
                raise
        except Conflict:
            name = f"{each['kind']} {each['metadata']['name']}"
            text = f"namespace {journal.space} has {name} already, which no drill of this cluster has made"
            raise Refused("namespace_in_use", text, OCCUPIED) from None
        except Forbidden:
            if each["kind"] != "Pod":  # those are made by controllers: few operators may
                raise


def _readable(kube: Kube, journal: Scratch, sts: Object, made: t.Container[str]) -> None:
    """:raises Forbidden: a Secret without which no copy starts may not be read. :raises Refused: it is not
    there.
    """
    copies = objects.stateful_set(sts, journal.space, journal.replicas, {})
    for name, needed in objects.secrets(copies["spec"]["template"]).items():
        if needed and name not in made and kube.get("Secret", name, journal.namespace) is None:
            text = f"the members' pod template names Secret {name}, which does not exist"
            raise Refused("named_missing", text)


def placed(obj: Object, journal: Scratch) -> Object:
    """An object where it can be tried: in a prepared namespace as it will be there, else in the cluster's
    own, under a name that nothing has.
    """
    if journal.prepared and obj["metadata"].get("namespace") == journal.prepared:
        return objects.labelled(obj, journal.labels)
    meta = {"namespace": journal.namespace, "name": journal.ref.object_name("try")}
    return {**obj, "metadata": {**obj["metadata"], **meta}}


def wanted(paper: Object, profile: Profile, journal: Scratch, sts: Object) -> list[Object]:
    """What will be made by this account, but for the namespace and its Secrets."""
    scratch = journal.space
    own = journal.labels
    first = journal.first
    hosts = dict.fromkeys(objects.hosts(paper, profile).values(), ADDRESS)
    return [
        objects.copy_claim(journal, first, ""),
        objects.policy(scratch, own),
        objects.scratch_claim(scratch, journal, first, "volume"),
        *objects.maps(paper, scratch),
        objects.service(scratch, journal.name, first, profile, own),
        objects.stateful_set(sts, scratch, journal.replicas, hosts),
    ]


def pods(journal: Scratch, mover: MoverConfig, sts: Object) -> t.Iterator[Object]:
    """The pods that controllers will make of it: a program's, and a copy's."""
    name = journal.ref.object_name("try")
    hashing = jobs.build_hash_task(name, journal.copy(journal.first))
    job = jobs.build_job(mover, hashing)
    yield job
    template = job["spec"]["template"]
    yield {"apiVersion": "v1", "kind": "Pod", "metadata": template["metadata"], "spec": template["spec"]}

    copies = objects.stateful_set(sts, journal.space, journal.replicas, {})
    labels = sts["spec"]["template"].get("metadata", {}).get("labels", {})
    claim = journal.claim(journal.first)
    yield verification.build_verification_pod(copies, journal.first, claim, name, labels)
