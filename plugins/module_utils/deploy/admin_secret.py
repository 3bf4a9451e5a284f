# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The administrator's Secret: the one that is there, or one with random values. No backup has it, so where a
server is started from a copy it is found again, made anew, or refused by name.
"""

from __future__ import annotations

import copy
import secrets

from ..aliases import Object
from ..cluster import names
from ..errors import Refused
from ..k8s.client import Kube
from . import admin_credentials
from .admin_credentials import AdminSecret
from .settings import ClusterSpec


def read_or_generate_secret(kube: Kube, where: ClusterSpec, given: str) -> AdminSecret | None:
    """The administrator's Secret; None where this server has no administrator. One that somebody has deleted
    is made again as members have it: another login would shut everybody out.

    :raises Refused: the one that was named does not exist.
    """
    if not where.profile.admin_credential_env_vars:
        return None
    name = names.admin_secret_name(where.name, given)
    live = kube.get("Secret", name, where.namespace)
    if live is not None:
        return AdminSecret(live)
    if given:
        raise admin_credentials.build_missing_secret_error(where, name)
    before = _recover_deleted_secret(kube, where)
    if before is not None:
        return AdminSecret(before, needs_creation=True, is_recovered=True)
    return AdminSecret(
        admin_credentials.build_admin_secret(where, secrets.token_urlsafe(24), secrets.token_urlsafe(48)),
        needs_creation=True,
    )


def _recover_deleted_secret(kube: Kube, where: ClusterSpec) -> Object | None:
    """The Secret of the login that the members have; None where that is known nowhere else."""
    live = kube.get("StatefulSet", where.name, where.namespace)
    name = (
        admin_credentials.get_referenced_secret_name(where.profile, live["spec"]["template"]) if live else ""
    )
    copy = kube.get("Secret", name, where.namespace) if name else None
    return admin_credentials.recover_secret_from_copy(where, copy) if copy else None


def add_missing_secrets_to_manifest(
    kube: Kube, where: ClusterSpec, paper: Object, live: Object | None, given: str
) -> Object:
    """A manifest's paper with the Secrets that its members need and the namespace lacks; the paper itself
    where there are none.

    A set that is made again takes the login that is there now, or a new one. One that is there names its
    copy, which is made again only from the values that it had.

    :param given: the administrator's Secret, where that was named.
    :raises Refused: it cannot be made, and members would wait for it. :raises Forbidden: nobody may know.
    """
    described = live or next((o for o in paper["objects"] if o["kind"] == "StatefulSet"), None)
    wanted = (
        admin_credentials.get_referenced_secret_name(where.profile, described["spec"]["template"])
        if described
        else ""
    )
    if not wanted or kube.exists("Secret", wanted, where.namespace, strict=True):
        return paper

    there = read_or_generate_secret(kube, where, given)
    if there is None:
        return paper
    made = admin_credentials.build_secret_copy(where, admin_credentials.parse_credentials(there.secret))
    name = made["metadata"]["name"]
    if name != wanted and live is not None:
        why = "does not exist" if there.needs_creation else "holds other values"
        text = (
            f"the members need Secret {wanted}, which does not exist, and Secret {there.name}, of which it"
            f" was made, {why}"
        )
        raise Refused("named_missing", text)

    found = {**paper, "objects": copy.deepcopy(paper["objects"])}
    for obj in found["objects"]:
        if obj["kind"] == "StatefulSet":
            admin_credentials.set_referenced_secret_name(where.profile, obj["spec"]["template"], name)
    found["objects"] += [there.secret, made] if there.needs_creation else [made]
    return found


def build_throwaway_secrets(where: ClusterSpec, sts: Object) -> list[Object]:
    """For a cluster that lives for a proof alone: a login under the name that its template has, which nobody
    is told.
    """
    name = admin_credentials.get_referenced_secret_name(where.profile, sts["spec"]["template"])
    if not name:
        return []
    made = admin_credentials.build_secret_copy(
        where, admin_credentials.Credentials("admin", secrets.token_urlsafe(24), secrets.token_urlsafe(48))
    )
    made["metadata"]["name"] = name
    return [made]
