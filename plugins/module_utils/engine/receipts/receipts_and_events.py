# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores receipts (records of operations) in a ConfigMap and in files, and writes Kubernetes Events."""

from __future__ import annotations

import contextlib
import os
import secrets
import socket
import time

from ...base import local_files
from ...base.aliases import Object
from ...base.errors import BadInput, PcError, end_sentence, retry_on_conflict
from ...base.redact import Redactor
from ...cluster.model import Reason
from ...cluster.names import build_selector_labels
from ...k8s.client import Kube
from ...k8s.http.rest import FIELD_MANAGER
from ...records.receipts import StoredReceipt, parse_stored_receipt
from . import receipt as operation_receipt
from .receipt import Receipt


def save_receipt(kube: Kube, receipt: Receipt, dest: str | None) -> tuple[str, list[Reason]]:
    """Store the receipt (operation record) in the cluster's receipts ConfigMap and in a local file.

    Return the file's path and a warning for each write that failed. The path is empty if no file was written.
    """
    path, concerns = "", []
    try:
        store_receipt_in_configmap(kube, receipt)
    except PcError as error:
        concerns.append(
            Reason(
                "receipt_not_stored",
                end_sentence(f"The receipt (operation record) could not be stored in its ConfigMap: {error}"),
            )
        )

    try:
        path = write_receipt_file(receipt, dest, kube.host)
    except PcError as error:
        concerns.append(
            Reason(
                "receipt_not_written",
                end_sentence(f"The receipt (operation record) file could not be written: {error}"),
            )
        )

    return path, concerns


def store_receipt_in_configmap(kube: Kube, receipt: Receipt) -> None:
    """Store the receipt (operation record) in the cluster's receipts ConfigMap.

    An earlier version of the same receipt is replaced.

    :raises PcError: the ConfigMap could not be written.
    """
    name = f"{receipt.name}-receipts"
    key = operation_receipt.get_receipt_filename(receipt)
    text = operation_receipt.serialize_receipt(receipt)

    def create_or_patch_configmap() -> None:
        config_map = kube.get("ConfigMap", name, receipt.namespace)
        if config_map is None:
            metadata = {
                "name": name,
                "namespace": receipt.namespace,
                "labels": build_selector_labels(receipt.name),
            }
            kube.create({"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {key: text}})
            return

        data_patch = operation_receipt.build_patch_to_add_receipt(config_map.get("data") or {}, key, text)
        precondition = {"resourceVersion": config_map["metadata"]["resourceVersion"]}
        kube.merge_patch("ConfigMap", receipt.namespace, name, {"metadata": precondition, "data": data_patch})

    retry_on_conflict(create_or_patch_configmap)


def list_stored_receipts(kube: Kube, namespace: str, name: str) -> list[StoredReceipt]:
    """Return the receipts (operation records) in the cluster's receipts ConfigMap, newest first.

    Receipts that cannot be parsed are skipped.
    """
    config_map = kube.get("ConfigMap", f"{name}-receipts", namespace) or {}
    texts = [text for _key, text in sorted((config_map.get("data") or {}).items(), reverse=True)]
    return [receipt for receipt in map(parse_stored_receipt, texts) if receipt is not None]


def write_receipt_file(receipt: Receipt, dest: str | None, api_server_url: str) -> str:
    """Write the receipt (operation record) to a local file, and return the file's path.

    An earlier version of the same receipt is replaced, and the oldest receipt files are deleted. Return an
    empty string if receipt files are turned off.

    :param dest: the parent directory for all clusters. None selects the user's default directory. An empty
        string turns receipt files off.
    :raises BadInput: the directory is not writable.
    """
    if dest == "":
        return ""

    parent = local_files.resolve_output_directory("receipt_dest", dest, "receipts")
    cluster = (api_server_url, receipt.namespace, receipt.name)
    directory = local_files.reserve_name(os.path.join(parent, receipt.namespace), receipt.name, cluster)
    path = os.path.join(directory, operation_receipt.get_receipt_filename(receipt))

    try:
        local_files.write_atomically(path, operation_receipt.serialize_receipt(receipt) + "\n")
        surplus_files = operation_receipt.list_receipt_files_to_delete(
            os.listdir(directory), os.path.basename(path)
        )
    except OSError as error:
        raise BadInput(
            "receipt_dest",
            directory,
            f"the directory is not writable: {error.strerror}.",
            "Set ``pc_receipt_dest`` to a directory that the current user can write to.",
        ) from error

    for name in surplus_files:
        with contextlib.suppress(OSError):
            os.unlink(os.path.join(directory, name))
    return path


MAX_EVENT_MESSAGE_BYTES = 1000  # the API server rejects Event messages longer than 1024 bytes


def emit_event(kube: Kube, statefulset: Object, event_type: str, code: str, message: str) -> Reason | None:
    """Create an Event on the StatefulSet. Return a warning if that fails, and None otherwise.

    :param event_type: "Normal" or "Warning".
    :param code: a reason code, which becomes the Event's reason in CamelCase.
    """
    try:
        kube.create(build_event(statefulset, event_type, code, message, time.time()))
    except PcError as error:
        return build_warning_for_failed_event(statefulset["metadata"]["name"], error.full_message)
    return None


def build_warning_for_failed_event(statefulset_name: str, error_text: str) -> Reason:
    """Return the warning for an Event that could not be created."""
    message = f"The Event for StatefulSet {statefulset_name} could not be created: {error_text}"
    return Reason("event_not_written", end_sentence(message))


def build_event(statefulset: Object, event_type: str, code: str, message: str, now: float) -> Object:
    """Return an Event object for the StatefulSet, with its message redacted and truncated."""
    metadata = statefulset["metadata"]
    timestamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now))
    involved_object = {
        "apiVersion": "apps/v1",
        "kind": "StatefulSet",
        **{key: metadata[key] for key in ("name", "namespace", "uid", "resourceVersion")},
    }

    return {
        "apiVersion": "v1",
        "kind": "Event",
        "metadata": {
            "name": f"{metadata['name']}.{int(now * 1e6):x}{secrets.token_hex(3)}",
            "namespace": metadata["namespace"],
        },
        "involvedObject": involved_object,
        "type": event_type,
        "reason": to_camel_case(code),
        "message": Redactor()
        .redact_text(message)
        .encode()[:MAX_EVENT_MESSAGE_BYTES]
        .decode("utf-8", "ignore"),
        "firstTimestamp": timestamp,
        "lastTimestamp": timestamp,
        "count": 1,
        "source": {"component": FIELD_MANAGER},
        "reportingComponent": FIELD_MANAGER,
        "reportingInstance": f"{socket.gethostname()}:{os.getpid()}",
    }


def to_camel_case(code: str) -> str:
    """Convert a reason code to the form of an Event's reason: ``write_lost`` becomes ``WriteLost``."""
    words = code.split("_")
    return "".join(word[:1].upper() + word[1:] for word in words)
