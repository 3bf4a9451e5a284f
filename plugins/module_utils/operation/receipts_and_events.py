# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Receipts beside the cluster, and Events on its StatefulSet."""

from __future__ import annotations

import contextlib
import os
import secrets
import socket
import time

from .. import local_files
from ..aliases import Object
from ..cluster.model import Reason
from ..cluster.names import build_selector_labels
from ..errors import BadInput, PcError, retry_on_conflict
from ..k8s.client import Kube
from ..k8s.rest import FIELD_MANAGER
from ..redact import Redactor
from ..untrusted import parse_json_object
from . import receipt as operation_receipt
from .receipt import Receipt


def save_receipt(kube: Kube, receipt: Receipt, dest: str | None) -> tuple[str, list[Reason]]:
    """Keep it in both places, and fail in neither; the file's path, and what could not be kept."""
    path, concerns = "", []
    try:
        store_receipt_in_configmap(kube, receipt)
    except PcError as exc:
        concerns.append(Reason("receipt_not_stored", str(exc)))

    try:
        path = write_receipt_file(receipt, dest)
    except PcError as exc:
        concerns.append(Reason("receipt_not_written", str(exc)))

    return path, concerns


def store_receipt_in_configmap(kube: Kube, receipt: Receipt) -> str:
    """Keep it, in place of an earlier state of the same operation; returns its key.

    :raises PcError: it could not be written.
    """
    name = f"{receipt.name}-receipts"
    new = operation_receipt.get_receipt_filename(receipt)
    text = operation_receipt.serialize_receipt(receipt)

    def write() -> None:
        live = kube.get("ConfigMap", name, receipt.namespace)
        if live is None:
            meta = {
                "name": name,
                "namespace": receipt.namespace,
                "labels": build_selector_labels(receipt.name),
            }
            kube.create({"apiVersion": "v1", "kind": "ConfigMap", "metadata": meta, "data": {new: text}})
            return

        change = operation_receipt.build_receipts_patch(live.get("data") or {}, new, text)
        version = {"resourceVersion": live["metadata"]["resourceVersion"]}
        kube.merge_patch("ConfigMap", receipt.namespace, name, {"metadata": version, "data": change})

    retry_on_conflict(write)
    return new


def list_stored_receipts(kube: Kube, namespace: str, name: str) -> list[Object]:
    """Every receipt that is kept and can be read, the newest first."""
    live = kube.get("ConfigMap", f"{name}-receipts", namespace) or {}
    found = []
    for _key, text in sorted((live.get("data") or {}).items(), reverse=True):
        try:
            found.append(parse_json_object(text))
        except ValueError:
            continue  # somebody edited it
    return found


def write_receipt_file(receipt: Receipt, dest: str | None) -> str:
    """Keep it as a file too, in place of an earlier state of the same operation; returns its path, or nothing
    where none is wanted.

    :param dest: a folder for all clusters; empty is none, None the user's own.
    :raises BadInput: nothing can be written there.
    """
    if dest == "":
        return ""

    folder = os.path.join(
        local_files.resolve_output_directory("receipt_dest", dest, "receipts"),
        receipt.namespace,
        receipt.name,
    )
    path = os.path.join(folder, operation_receipt.get_receipt_filename(receipt))

    try:
        local_files.write_atomically(path, operation_receipt.serialize_receipt(receipt) + "\n")
        old = operation_receipt.list_surplus_receipt_files(os.listdir(folder), os.path.basename(path))
    except OSError as exc:
        raise BadInput(
            "receipt_dest",
            folder,
            f"cannot be written to: {exc.strerror}",
            "name a folder that this user may write to",
        ) from exc

    for name in old:
        with contextlib.suppress(OSError):
            os.unlink(os.path.join(folder, name))
    return path


MAX_EVENT_MESSAGE_BYTES = 1000  # bytes of a message; the API server refuses more than 1024


def emit_event(kube: Kube, set_object: Object, kind: str, code: str, message: str) -> Reason | None:
    """Write an Event about the set; what kept it from being written is a concern, never a failure.

    :param kind: Normal or Warning. :param code: a reason code; the Event has it in camel case.
    """
    try:
        kube.create(build_event(set_object, kind, code, message, time.time()))
    except PcError as exc:
        return Reason("event_not_written", exc.full_message)
    return None


def build_event(set_object: Object, kind: str, code: str, message: str, now: float) -> Object:
    """The object that is written."""
    meta = set_object["metadata"]
    stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now))
    about = {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        **{key: meta[key] for key in ("name", "namespace", "uid", "resourceVersion")},
    }

    return {
        "apiVersion": "v1",
        "kind": "Event",
        "metadata": {
            "name": f"{meta['name']}.{int(now * 1e6):x}{secrets.token_hex(3)}",
            "namespace": meta["namespace"],
        },
        "involvedObject": about,
        "type": kind,
        "reason": to_camel_case(code),
        "message": Redactor()
        .redact_text(message)
        .encode()[:MAX_EVENT_MESSAGE_BYTES]
        .decode("utf-8", "ignore"),
        "firstTimestamp": stamp,
        "lastTimestamp": stamp,
        "count": 1,
        "source": {"component": FIELD_MANAGER},
        "reportingComponent": FIELD_MANAGER,
        "reportingInstance": f"{socket.gethostname()}:{os.getpid()}",
    }


def to_camel_case(code: str) -> str:
    """``write_lost`` as Events have it: ``WriteLost``."""
    words = code.split("_")
    return "".join(word[:1].upper() + word[1:] for word in words)
