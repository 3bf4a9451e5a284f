# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the settings and the certificate with which the broker has served, and puts them back.

The copy is a Secret, because a renewal overwrites the user's Secret. The copy only names the pod template's
ControllerRevision, so the right to write Secrets is not enough to define a pod. The broker mounts the copy
only after a failed start, so any other restart loads a renewed certificate.
"""

from __future__ import annotations

import base64
import contextlib
import copy
import typing as t
from functools import partial

from ...base.aliases import Object
from ...base.errors import Conflict, InvalidObject
from ...cluster.broker_names import BROKER_LABEL, CONFIG_FILE, CONTAINER, MEMBERS_ANNOTATION, is_managed
from ...cluster.managed_broker import Broker, get_secret_of_volume, patch_statefulset
from ...cluster.server_files import ServerFiles, encode
from ...engine.context import ModuleContext
from ...k8s.objects import build_merge_patch
from ...k8s.preconditions import write_unless_edited
from ...render.broker.config import TLS_DIR
from ...render.pod_specs import REVISION_LABEL, build_owner_reference
from ...server import toml
from ...server.command import has_agent
from ...server.profiles import find_server_container
from . import self_recovery

COPY_VOLUME = "last-working"


class LastWorking(t.NamedTuple):
    """The files and the pod template of a broker that has served."""

    files: ServerFiles
    template: Object


def get_secret_name(broker_name: str) -> str:
    """Return the name of the Secret that has the copy."""
    return f"{broker_name}-last-working"


def get_mounted_tls_secret(template: Object) -> str:
    """Return the name of the Secret from which a pod gets its certificate; empty if there is none."""
    return get_secret_of_volume(template, _find_tls_mount(template).get("name", ""))


def read_files(ctx: ModuleContext, broker: Broker) -> ServerFiles:
    """Return the files that a new pod of this broker would get."""
    config_map = _read(ctx, "ConfigMap", broker.name)
    secret = _read(ctx, "Secret", get_mounted_tls_secret(broker.template))
    return ServerFiles.from_tls_secret(config_map.get("data", {}).get(CONFIG_FILE, ""), secret)


def read(ctx: ModuleContext, broker: Broker) -> LastWorking | None:
    """Return the copy, or None if it is missing, damaged or from another StatefulSet."""
    secret = _read(ctx, "Secret", get_secret_name(broker.name))
    with contextlib.suppress(KeyError, ValueError):
        config, name = (base64.b64decode(secret["data"][key]).decode() for key in (CONFIG_FILE, "revision"))
        if not isinstance(toml.parse(config)["meta_addrs"], dict) or not _is_owned(secret, broker):
            return None
        for revision in ctx.kube.list_objects("ControllerRevision", ctx.namespace).items:
            if revision["metadata"]["name"] == name and _is_owned(revision, broker):
                template = {key: revision["data"]["spec"]["template"][key] for key in ("metadata", "spec")}
                return LastWorking(ServerFiles.from_tls_secret(config, secret), template)
    return None


def save(ctx: ModuleContext, broker: Broker, files: ServerFiles) -> None:
    """Record that the broker's pod serves with these files. A rejected write causes only a warning."""
    name, revision = get_secret_name(broker.name), (broker.pod or {})["metadata"]["labels"][REVISION_LABEL]
    metadata = {
        "name": name,
        "namespace": ctx.namespace,
        "labels": {BROKER_LABEL: ctx.name},
        "ownerReferences": [build_owner_reference(broker.statefulset)],
    }
    data = {**files.to_secret_data(), "revision": encode(revision)}
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data}
    try:
        current = ctx.kube.get("Secret", name, ctx.namespace)
        if current and is_managed(current, ctx.name):
            write_unless_edited(
                ctx.kube, current, secret, partial(ctx.kube.merge_patch, "Secret", ctx.namespace, name)
            )
        else:
            ctx.kube.create(secret)
    except (Conflict, InvalidObject) as error:
        ctx.warnings.append(
            f"{error.reason}: A failed change cannot return to the broker's current settings. {error}"
        )


def put_back(ctx: ModuleContext, broker: Broker, saved: LastWorking) -> Broker:
    """Write the copy into the ConfigMap and the StatefulSet of a stopped broker, and return that broker."""
    kube, files, template = ctx.kube, saved.files, copy.deepcopy(saved.template)
    if config_map := kube.get("ConfigMap", broker.name, ctx.namespace):
        patch = partial(kube.merge_patch, "ConfigMap", ctx.namespace, broker.name)
        write_unless_edited(kube, config_map, {"data": {CONFIG_FILE: files.config}}, patch)
    secret = _read(ctx, "Secret", get_mounted_tls_secret(template))
    if files.certificate and files != ServerFiles.from_tls_secret(files.config, secret):
        # The volume with the user's Secret stays, because later runs and backups read its name there.
        template["spec"]["volumes"].append(
            {"name": COPY_VOLUME, "secret": {"secretName": get_secret_name(broker.name)}}
        )
        _find_tls_mount(template)["name"] = COPY_VOLUME

    if not has_agent(find_server_container(template["spec"], CONTAINER)):
        _remove_agent(ctx, broker)
    metadata = {key: broker.statefulset["metadata"][key] for key in ("name", "namespace", "uid", "labels")}
    member_count = len(toml.parse(files.config)["meta_addrs"])
    statefulset = {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        "metadata": {
            **metadata,
            "annotations": {**broker.annotations, MEMBERS_ANNOTATION: str(member_count)},
        },
        "spec": {**broker.statefulset["spec"], "template": template},
    }
    return Broker(kube.apply(statefulset, force=True), None)


def _remove_agent(ctx: ModuleContext, broker: Broker) -> None:
    """Remove the agent with a patch, because an apply keeps the fields that a start has added."""
    template = copy.deepcopy(broker.template)
    self_recovery.remove_agent(template["spec"])
    patch_statefulset(ctx.kube, broker, {}, {"template": build_merge_patch(broker.template, template)})


def _find_tls_mount(template: Object) -> Object:
    mounts = find_server_container(template["spec"], CONTAINER).get("volumeMounts", ())
    return next((each for each in mounts if each["mountPath"] == TLS_DIR), {})


def _is_owned(obj: Object, broker: Broker) -> bool:
    owners = obj["metadata"].get("ownerReferences") or ()
    return any(each["uid"] == broker.statefulset["metadata"]["uid"] for each in owners)


def _read(ctx: ModuleContext, kind: str, name: str) -> Object:
    """Return an object; empty if it is missing."""
    return (ctx.kube.get(kind, name, ctx.namespace) if name else None) or {}
