# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the settings and the certificate with which the broker has served, and puts them back.

The copy is a Secret, because a renewal overwrites the user's Secret. The copy only names the pod template's
ControllerRevision, so the right to write Secrets is not enough to define a pod. The agent uses the copy's
certificate only if the user's Secret is unusable, so any other restart loads a renewed certificate.
"""

from __future__ import annotations

import base64
import contextlib
import copy
import typing as t
from dataclasses import replace
from functools import partial

from ...base.aliases import Object
from ...base.errors import Conflict, InvalidObject
from ...cluster.broker.broker_names import (
    BROKER_LABEL,
    CONFIG_FILE,
    CONTAINER,
    MEMBERS_ANNOTATION,
    is_managed,
)
from ...cluster.broker.managed_broker import Broker, get_secret_of_volume, patch_statefulset
from ...cluster.broker.server_files import ServerFiles, encode
from ...engine.context import ModuleContext
from ...k8s.objects import build_merge_patch
from ...k8s.preconditions import write_unless_edited
from ...render.broker.config import TLS_DIR
from ...render.pod_specs import REVISION_LABEL, build_owner_reference
from ...server import toml
from ...server.command import has_agent, list_duties
from ...server.duties import CERTIFICATE_RENEWAL
from ...server.key_pairs import compute_chain_digest
from ...server.profiles import find_server_container
from . import self_recovery
from .agent_metrics import read_agent_metrics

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


def is_certificate_served(ctx: ModuleContext, broker: Broker, files: ServerFiles) -> bool | None:
    """Return whether the server has loaded this certificate; None if its agent does not report that."""
    digest = read_agent_metrics(ctx.kube, broker).chain_digest
    return digest == compute_chain_digest(base64.b64decode(files.certificate)) if digest else None


def needs_certificate(ctx: ModuleContext, broker: Broker | None, secret: Object | None) -> bool:
    """Return whether a broker must restart to serve a TLS Secret's certificate."""
    if broker is None:
        return False
    files = ServerFiles.from_tls_secret("", secret)
    if (is_served := is_certificate_served(ctx, broker, files)) is not None:
        return not is_served
    saved = read(ctx, broker)  # then only the last start by a playbook is known
    is_new = saved is not None and saved.files.certificate != files.certificate
    if is_new and broker.is_ready and CERTIFICATE_RENEWAL in list_duties(broker.container):
        ctx.warnings.append(
            "unknown_fact: Cannot ask the broker's agent whether it has loaded the renewed certificate. The"
            " agent does that by itself within minutes. To load it now, set pc_broker_action to restart."
        )
        return False
    return is_new


def save_after_start(ctx: ModuleContext, broker: Broker, files: ServerFiles) -> None:
    """Record a started broker's files. If its agent has rejected their certificate, keep the saved one."""
    if is_certificate_served(ctx, broker, files) is False:
        ctx.warnings.append(
            "tls_secret_invalid: The broker serves its last working certificate, because it cannot use the"
            f" one in TLS Secret {broker.tls_secret}. The status playbook shows the cause."
        )
        saved = read(ctx, broker)
        files = replace(saved.files if saved else ServerFiles(), config=files.config)
    save(ctx, broker, files)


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
    container = find_server_container(template["spec"], CONTAINER)
    # An agent that sees the user's Secret chooses by itself, and also loads the next renewal.
    can_agent_choose = bool(secret) and CERTIFICATE_RENEWAL in list_duties(container)
    is_other = files.certificate and files != ServerFiles.from_tls_secret(files.config, secret)
    if is_other and not can_agent_choose:
        # The volume with the user's Secret stays, because later runs and backups read its name there.
        template["spec"]["volumes"].append(
            {"name": COPY_VOLUME, "secret": {"secretName": get_secret_name(broker.name)}}
        )
        _find_tls_mount(template)["name"] = COPY_VOLUME

    if has_agent(container):
        # The apply would own the values that it changes here, and the next run's apply would remove them.
        spec = {"initContainers": template["spec"]["initContainers"]}
        patch_statefulset(kube, broker, {}, {"template": {"spec": spec}})
    else:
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
