# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores the broker's certificate and the administrator credentials in a restic repository, and reads them.

The Secrets are mounted into restic's pod, so the account that takes a backup need not read them. They are a
restic snapshot of their own, whose ID is in the signed manifest and is a hash of their content.

A pod's log ends up on its node's disk, so the values return by another path: restic writes them to a folder
in memory, rclone serves that folder on the pod's loopback address, and a port-forward reads it.
"""

from __future__ import annotations

import base64
import hashlib
import secrets
import typing as t

from ..base.aliases import Object
from ..base.errors import PcError, Refused, Unreachable, end_sentence
from ..base.reasons import get_rule
from ..base.wait import describe_wait
from ..cluster.model import Reason
from ..copies import jobs, mover_output
from ..copies.job_runner import JobRunner
from ..k8s.http.pod_request import PodRequest, PortForwardUnavailable
from ..records.manifest import Manifest, StoredSecrets
from ..records.names import BackupRef
from ..render import admin_credentials
from ..server.profiles import Profile
from .restic_manifests import generate_read_only_job_prefix
from .restic_tags import DATA_TAG, build_tags

ADMIN, TLS = "admin", "tls"
# Only these keys are stored and read, each as the file FOLDER/KEY.
KEYS_BY_KIND = {ADMIN: admin_credentials.SECRET_KEYS, TLS: ("tls.crt", "tls.key")}
FOLDER, PORT, USER = "/secrets", 8080, "restore"
MAX_VALUE_BYTES = 256 << 10
MEMORY_FOLDER_SIZE = "32Mi"
POD_DEADLINE_SECONDS = 600  # ends the pod of a killed run
SERVER_START_SECONDS = 60.0
# The pod's specification has only the hash of the password.
SERVE_SCRIPT = (
    f'echo "$1" > /tmp/users && exec rclone serve http {FOLDER} --addr 127.0.0.1:{PORT} --htpasswd /tmp/users'
    " --log-level ERROR"
)
# These failures would happen again. After any other, the run ends, so that a second attempt is possible.
LASTING_FAILURE_CODES = ("snapshot_gone", "data_damaged", "repository_full", "mover_failed")

SecretData = dict[str, str]  # the field ``data`` of a Secret


class SecretsUnavailable(Exception):
    """The backup's Secrets cannot be read. The message is a clause that says why."""


def store_secrets(
    runner: JobRunner, ref: BackupRef, tls_secret: str, statefulset: Object, profile: Profile
) -> tuple[StoredSecrets | None, list[Reason]]:
    """Store the Secrets that the members and the broker use, and read them back.

    Return the manifest's entry, if any, and the warnings. A missing Secret does not block the backup.

    :param tls_secret: the name of the broker's TLS Secret; empty if there is none.
    :raises Refused: the repository is damaged.
    """
    wanted = {
        ADMIN: admin_credentials.get_referenced_secret_name(profile, statefulset["spec"]["template"]),
        TLS: tls_secret,
    }
    names, problems, stored = {}, [], None
    try:
        for kind, name in wanted.items():
            if name and runner.kube.exists("Secret", name, ref.namespace):
                names[kind] = name
            elif name:
                problems.append(f"Secret {name} does not exist.")
        if names:
            stored = StoredSecrets(_store(runner, ref, names), tuple(sorted(names)))
            runner.log(f"stored these Secrets in the repository: {', '.join(names.values())}")
    except PcError as error:
        if get_rule(error.reason).control_lost or error.reason == "data_damaged":
            raise
        problems.append(end_sentence(str(error)))
    return stored, [
        Reason("secrets_omitted", f"The backup lacks a Secret: {problem}") for problem in problems
    ]


def _store(runner: JobRunner, ref: BackupRef, names: t.Mapping[str, str]) -> str:
    """Store the Secrets with these names, by kind, and return the ID of the restic snapshot."""
    mounts = tuple(  # each file separately, because a Secret's folder contains symlinks
        {"name": kind, "mountPath": f"{FOLDER}/{key}", "subPath": key, "readOnly": True}
        for kind in names
        for key in KEYS_BY_KIND[kind]
    )
    volumes = tuple(
        {"name": kind, "secret": {"secretName": name, "optional": True}} for kind, name in names.items()
    )
    args = ("backup", "--host", ref.name, "--tag", ",".join(build_tags(ref, DATA_TAG)), "--force", FOLDER)
    task = jobs.build_restic_task(ref.object_name("secrets"), *args)
    log = runner.run_or_raise(task._replace(extra_mounts=mounts, extra_volumes=volumes)).log
    summary = next(iter(mover_output.list_messages_of_type(log, "summary")), {})
    if summary.get("total_files_processed") != len(mounts):
        raise Refused("secrets_omitted", f"A key is missing in Secret {' or '.join(names.values())}.")
    snapshot_id = mover_output.validate_snapshot_id(summary.get("snapshot_id"))
    # Unchanged Secrets are not uploaded again, so they depend on the pack file of an earlier backup.
    runner.run_or_raise(_build_reading_task(ref.object_name("reread"), snapshot_id))
    return snapshot_id


def list_stored_kinds(manifest: Manifest) -> list[str]:
    """Return the kinds of Secrets that a backup has."""
    return [kind for kind in KEYS_BY_KIND if manifest.secrets and kind in manifest.secrets.kinds]


def read_secrets(
    runner: JobRunner, ref: BackupRef, manifest: Manifest, kinds: t.Iterable[str]
) -> dict[str, SecretData]:
    """Return the data of the backup's Secrets, by kind. A value that is missing or too large is left out.

    :raises SecretsUnavailable: another attempt would fail too.
    :raises PcError: another attempt may succeed.
    """
    password, found = secrets.token_hex(32), {}

    def download_all(pod_name: str) -> None:
        for kind in kinds:
            values = {key: _download(runner, pod_name, key, password) for key in KEYS_BY_KIND[kind]}
            found[kind] = {key: base64.b64encode(value).decode() for key, value in values.items() if value}

    try:
        snapshot_id = mover_output.validate_snapshot_id(manifest.secrets.snapshot if manifest.secrets else "")
        task = _build_serving_task(f"{generate_read_only_job_prefix(ref)}-secrets", snapshot_id, password)
        runner.run_or_raise(task, use_pod=download_all)
    except Refused as error:
        if error.reason not in LASTING_FAILURE_CODES:
            raise
        raise SecretsUnavailable(str(error)) from error
    return found


def _build_reading_task(job_name: str, snapshot_id: str) -> jobs.DataMoverTask:
    included = (f"--include=/{key}" for keys in KEYS_BY_KIND.values() for key in keys)
    args = ("restore", "--no-lock", f"{snapshot_id}:{FOLDER}", "--target", FOLDER, *included)
    return jobs.build_restic_task(job_name, *args)._replace(
        extra_mounts=({"name": "secrets", "mountPath": FOLDER},),
        extra_volumes=(
            {"name": "secrets", "emptyDir": {"medium": "Memory", "sizeLimit": MEMORY_FOLDER_SIZE}},
        ),
        deadline_seconds=POD_DEADLINE_SECONDS,
    )


def _build_serving_task(job_name: str, snapshot_id: str, password: str) -> jobs.DataMoverTask:
    task = _build_reading_task(job_name, snapshot_id)
    digest = base64.b64encode(hashlib.sha1(password.encode(), usedforsecurity=False).digest()).decode()
    server = jobs.DataMoverTask(
        job_name,
        "rclone",
        (SERVE_SCRIPT, "sh", f"{USER}:{{SHA}}{digest}"),
        command=("/bin/sh", "-c"),
        extra_mounts=task.extra_mounts,
    )
    return task._replace(companion=server)


def _download(runner: JobRunner, pod_name: str, key: str, password: str) -> bytes:
    """Return one value; empty if it is missing or too large."""
    kube = runner.kube
    headers = {"Authorization": f"Basic {base64.b64encode(f'{USER}:{password}'.encode()).decode()}"}
    request = PodRequest(
        runner.mover.namespace,
        pod_name,
        PORT,
        f"/{key}",
        body=None,
        headers=headers,
        max_bytes=MAX_VALUE_BYTES + 1,
        retry=True,
        timeout_seconds=kube.request_timeout,
        sink=None,
    )
    cause = ""
    for _attempt in runner.waiter.poll(0.2, SERVER_START_SECONDS):
        try:
            response = kube.pod_router.get_forwarder().send(request)
        except (PortForwardUnavailable, Unreachable) as error:  # rclone may still be starting
            cause = str(error)
            describe_wait(f"Pod {pod_name} does not serve the backup's Secrets yet.", runner.mover.namespace)
        else:
            return response.body if response.status == 200 and len(response.body) <= MAX_VALUE_BYTES else b""
    raise SecretsUnavailable(f"no port-forward reaches pod {pod_name}: {cause}")
