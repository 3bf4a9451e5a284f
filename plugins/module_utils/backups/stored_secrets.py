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
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ..base.aliases import Object
from ..base.errors import PcError, Refused, Unreachable, end_sentence
from ..base.reasons import get_rule
from ..base.wait import describe_wait
from ..cluster.model import Reason
from ..copies import jobs, mover_output
from ..copies.job_runner import JobRunner
from ..k8s.client import Kube
from ..k8s.http.pod_request import PodRequest, PortForwardUnavailable
from ..records.manifest import Manifest, StoredSecrets
from ..records.names import BackupRef
from ..render import admin_credentials
from ..server.profiles import Profile
from .manifests import ExtraSteps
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


@dataclass(frozen=True)
class SecretsToStore:
    """The Secrets that the members and the broker use. A missing Secret does not block the backup."""

    names: Mapping[str, str]  # of those that exist, by kind
    problems: tuple[str, ...]  # why the others are left out

    def build_steps(self, ref: BackupRef) -> ExtraSteps | None:
        """Return the steps with which another Job stores the Secrets; None if there are no Secrets."""
        if not self.names:
            return None
        filters = ("--host", ref.name, "--tag", ",".join(build_tags(ref, DATA_TAG)), "--path", FOLDER)
        return ExtraSteps(self._build_storing_task(ref), _build_reading_task("", "latest", *filters))

    def store(
        self, runner: JobRunner, ref: BackupRef, step_log: str = ""
    ) -> tuple[StoredSecrets | None, list[Reason]]:
        """Store the Secrets and read them back. Return the manifest's entry, if any, and the warnings.

        :param step_log: the log of the storing step, if another Job has run ``build_steps``.
        :raises Refused: the repository is damaged.
        """
        problems, stored = list(self.problems), None
        try:
            if self.names:
                stored = StoredSecrets(self._store(runner, ref, step_log), tuple(sorted(self.names)))
                runner.log(f"stored these Secrets in the repository: {', '.join(self.names.values())}")
        except PcError as error:
            if get_rule(error.reason).control_lost or error.reason == "data_damaged":
                raise
            problems.append(end_sentence(str(error)))
        return stored, [
            Reason("secrets_omitted", f"The backup lacks a Secret: {problem}") for problem in problems
        ]

    def _store(self, runner: JobRunner, ref: BackupRef, step_log: str) -> str:
        """Return the ID of the restic snapshot."""
        task = self._build_storing_task(ref)
        log = step_log or runner.run_or_raise(task).log
        summary = next(iter(mover_output.list_messages_of_type(log, "summary")), {})
        if summary.get("total_files_processed") != len(task.extra_mounts):
            names = " or ".join(self.names.values())
            raise Refused("secrets_omitted", f"A key is missing in Secret {names}.")
        snapshot_id = mover_output.validate_snapshot_id(summary.get("snapshot_id"))
        if not step_log:
            # Unchanged Secrets are not uploaded again, so they depend on the pack file of an earlier backup.
            runner.run_or_raise(_build_reading_task(ref.object_name("reread"), snapshot_id))
        return snapshot_id

    def _build_storing_task(self, ref: BackupRef) -> jobs.DataMoverTask:
        mounts = tuple(  # each file separately, because a Secret's folder contains symlinks
            {"name": kind, "mountPath": f"{FOLDER}/{key}", "subPath": key, "readOnly": True}
            for kind in self.names
            for key in KEYS_BY_KIND[kind]
        )
        volumes = tuple(
            {"name": kind, "secret": {"secretName": name, "optional": True}}
            for kind, name in self.names.items()
        )
        args = ("backup", "--host", ref.name, "--tag", ",".join(build_tags(ref, DATA_TAG)), "--force", FOLDER)
        task = jobs.build_restic_task(ref.object_name("secrets"), *args)
        return task._replace(extra_mounts=mounts, extra_volumes=volumes)


def find_secrets(kube: Kube, tls_secret: str, statefulset: Object, profile: Profile) -> SecretsToStore:
    """Return the Secrets that a backup should have.

    :param tls_secret: the name of the broker's TLS Secret; empty if there is none.
    """
    wanted = {
        ADMIN: admin_credentials.get_referenced_secret_name(profile, statefulset["spec"]["template"]),
        TLS: tls_secret,
    }
    names, problems = {}, []
    for kind, name in wanted.items():
        try:
            if name and kube.exists("Secret", name, statefulset["metadata"]["namespace"]):
                names[kind] = name
            elif name:
                problems.append(f"Secret {name} does not exist.")
        except PcError as error:
            if get_rule(error.reason).control_lost:
                raise
            problems.append(end_sentence(str(error)))
    return SecretsToStore(names, tuple(problems))


def list_stored_kinds(manifest: Manifest) -> list[str]:
    """Return the kinds of Secrets that a backup has."""
    return [kind for kind in KEYS_BY_KIND if manifest.secrets and kind in manifest.secrets.kinds]


def read_secrets(
    runner: JobRunner, ref: BackupRef, manifest: Manifest, kinds: Iterable[str]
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


def _build_reading_task(job_name: str, snapshot_id: str, *filters: str) -> jobs.DataMoverTask:
    included = (f"--include=/{key}" for keys in KEYS_BY_KIND.values() for key in keys)
    args = ("restore", "--no-lock", *filters, f"{snapshot_id}:{FOLDER}", "--target", FOLDER, *included)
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
