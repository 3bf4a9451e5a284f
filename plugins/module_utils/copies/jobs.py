# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the mover Jobs, which run restic or rclone to read or fill a volume. Pure.

restic moves the data, and rclone lists a volume's files with their hashes. Both run unprivileged. They get
their credentials from a Secret, as environment variables and files, so a Job manifest never contains any.
"""

from __future__ import annotations

import math
import re
import typing as t
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..base.aliases import Object
from ..base.errors import BadInput
from ..cluster.names import KEY_PREFIX
from ..k8s.security import CONTAINER_SECURITY_CONTEXT

DATA_MOUNT = "/data"  # the PVC that the task reads or fills
SOURCE_MOUNT = "/source"  # the source PVC of a file copy
REPOSITORY_MOUNT = "/repository"  # a PVC that contains the restic repository
CONFIGMAP_MOUNT = "/papers"  # a ConfigMap with files that accompany the data
CREDENTIALS_MOUNT = "/credentials"  # each key of the backup Secret, as a file
CREDENTIALS_FILE_MODE = 0o440  # the files belong to root and to the pod's fsGroup
# Azure injects a workload identity only into pods with this label. AWS and Google need no label.
AZURE_WORKLOAD_IDENTITY_LABELS = {"azure.workload.identity/use": "true"}
# A CA certificate is not secret, so it is stored in a pod annotation and mounted as a file.
CA_MOUNT, CA_ANNOTATION, CA_FILE = "/ca", f"{KEY_PREFIX}ca", "ca.crt"
MAX_CA_LENGTH = 200_000  # characters; a pod's annotations are limited to 256 KiB in total
MANIFEST_FILES = ("manifest.json", "seal.json")
LOST_AND_FOUND_DIR = "lost+found"  # created by ext4 and readable only by root
BACKOFF_LIMIT = 6  # how many pods of a Job may be killed before the Job fails
# Exit codes that a retry would not fix. restic has already retried for 15 minutes when it exits with 1.
FATAL_EXIT_CODES = (1, 2, 3, 10, 12)
LOCKED_EXIT_CODE = 11
# An abandoned Job runs for at most a day and is deleted a day later, which also removes the Secret's values
# in its pod. Until then, the next run can still read the Job's result.
DAY_SECONDS = 86400
CACHE_SIZE_LIMIT = "2Gi"  # for restic's cache, on the node's own disk


DISRUPTION_CONDITION = "DisruptionTarget"  # the condition of an evicted pod
# An evicted pod is replaced whatever its exit code, so this rule comes first.
IGNORE_EVICTION_RULE = {
    "action": "Ignore",
    "onPodConditions": [{"type": DISRUPTION_CONDITION, "status": "True"}],
}


@dataclass(frozen=True)
class DataMoverConfig:
    """The settings that all data mover Jobs (restic and rclone) of one operation share."""

    namespace: str
    labels: Mapping[str, str]
    security_context: Object  # for the Job's pods, which read and write files that the members own
    images: Mapping[str, str]  # program -> image
    resources: Mapping[str, t.Any] = field(default_factory=dict)
    repository: str = ""  # a restic repository URL, or pvc:CLAIM[/folder]
    secret_name: str = ""  # the Secret with the repository password and the access keys
    ca_certificate: str = ""  # verifies the repository's server, instead of the image's own CA bundle
    service_account: str = ""  # for restic's pods; if empty, they inherit the members' ServiceAccount

    def parse_pvc_repository(self) -> tuple[str, str] | None:
        """Return the PVC name and folder of a ``pvc:`` repository, or None for any other repository."""
        if not self.repository.startswith("pvc:"):
            return None
        pvc_name, _slash, folder = self.repository.removeprefix("pvc:").partition("/")
        return pvc_name, folder


# Autoscalers drain underused nodes, and an evicted copy has to start over.
DO_NOT_EVICT_ANNOTATIONS = {
    "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
    "karpenter.sh/do-not-disrupt": "true",
}


class DataMoverTask(t.NamedTuple):
    """The description of one restic or rclone run, from which a Job is built."""

    name: str
    program: str  # restic or rclone
    args: tuple[str, ...]
    pvc: str = ""  # mounted at DATA_MOUNT
    is_writable: bool = False
    configmap: str = ""  # mounted at CONFIGMAP_MOUNT
    node: str = ""  # a PVC that is in use can only be mounted on its member's node
    # The ConfigMap's files, relative to CONFIGMAP_MOUNT. A slash in a path is a dot in the key.
    configmap_paths: tuple[str, ...] = MANIFEST_FILES
    affinity: Mapping[str, t.Any] | None = None  # determines where the volume is provisioned
    needs_repository: bool = False  # if the repository is a PVC, it is mounted at REPOSITORY_MOUNT
    source_pvc: str = ""  # mounted read-only at SOURCE_MOUNT
    extra_volumes: tuple[Object, ...] = ()
    extra_mounts: tuple[Object, ...] = ()
    companion: DataMoverTask | None = None  # a server in a second container, which ends with the Job
    command: tuple[str, ...] = ()  # overrides the image's entrypoint
    working_dir: str = ""  # overrides the image's working directory, which is read-only
    deadline_seconds: int = DAY_SECONDS  # the Job's activeDeadlineSeconds
    fatal_exit_codes: tuple[int, ...] = FATAL_EXIT_CODES
    retry_seconds: int = DAY_SECONDS  # how long restic may retry an error without progress
    stall_seconds: float = math.inf  # how long the program may log no progress, if less than the step timeout
    password_key: str = ""  # the key of the backup Secret that restic uses in place of RESTIC_PASSWORD
    is_optional: bool = False  # as one of a pod's last steps, it may fail without failing the earlier ones
    joins_previous: bool = False  # as one of a pod's last steps, it may run together with the step before it
    tests_repository: bool = False  # until the step shows progress, a repository that fails ends it
    # The remaining fields are set by ``combine_steps``.
    earlier_steps: tuple[DataMoverTask, ...] = ()  # the other containers of this task's pod
    name_suffix: str = ""  # of the container and its cache, if an earlier step runs the same program
    pvc_volume: str = "data"  # the name of the pod's volume for ``pvc``

    @property
    def steps(self) -> tuple[DataMoverTask, ...]:
        """Return the tasks of the pod's containers, in the order in which they run."""
        return (*self.earlier_steps, self)

    @property
    def init_steps(self) -> tuple[DataMoverTask, ...]:
        """Return the steps that run in init containers. The remaining steps then run together."""
        return self.steps[: max(index for index, step in enumerate(self.steps) if not step.joins_previous)]

    @property
    def container(self) -> str:
        """Return the name of the task's container."""
        return self.program + self.name_suffix


def combine_steps(tasks: Sequence[DataMoverTask]) -> DataMoverTask:
    """Return a task whose pod runs these tasks in order. The first one names and places the pod.

    Each restic gets an empty cache, so that it reads from the repository what an earlier step has stored.
    """
    pvcs = list(dict.fromkeys(task.pvc for task in tasks if task.pvc))
    steps = []
    for index, task in enumerate(tasks):
        repeats = sum(earlier.program == task.program for earlier in tasks[:index])
        volume = "data" + _format_suffix(pvcs.index(task.pvc) if task.pvc else 0)
        steps.append(
            task._replace(name=tasks[0].name, name_suffix=_format_suffix(repeats), pvc_volume=volume)
        )
    return steps[-1]._replace(earlier_steps=tuple(steps[:-1]), node=tasks[0].node, affinity=tasks[0].affinity)


def _format_suffix(index: int) -> str:
    return f"-{index + 1}" if index else ""


# The pattern is broad because a password may contain a slash, and a token has no user name before it.
_URL_CREDENTIALS_PATTERN = re.compile(r"://.*@", re.DOTALL)
_SFTP_USER_PATTERN = re.compile(r"sftp://[^:/@]+@[^@]*")
_PVC_REPOSITORY_PATTERN = re.compile(r"pvc:[a-z0-9][-a-z0-9.]*(/(?!\.\.(/|$))[^/]+)*/?")


def validate_repository(repository: str) -> str:
    """Check the restic repository address, and return it unchanged.

    The address is stored in Job specs that other users can read, so it must not contain credentials.

    :raises BadInput: the URL may contain a password or has a line break, or a ``pvc:`` value is malformed.
    """
    if _URL_CREDENTIALS_PATTERN.search(repository) and not _SFTP_USER_PATTERN.fullmatch(repository):
        redacted = _URL_CREDENTIALS_PATTERN.sub("://…@", repository)
        raise BadInput(
            "repository",
            redacted,
            "it must not contain credentials.",
            "Remove the credentials from the URL, and put RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD into"
            " the backup Secret. If the @ is part of a folder name, write it as %40.",
        )
    if not repository.isprintable():
        hint = "Remove that character from ``pc_backup_repository``. In YAML, a value after | ends with one."
        raise BadInput("repository", repository, "it contains a line break or a control character.", hint)
    if repository.startswith("pvc:") and not _PVC_REPOSITORY_PATTERN.fullmatch(repository):
        raise BadInput(
            "repository",
            repository,
            "it does not consist of a valid PVC name and an optional folder.",
            "Use the form ``pvc:CLAIM/folder``.",
        )
    return repository


_PEM_CERTIFICATE_PATTERN = re.compile(r"-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")


def extract_ca_certificates(text: str, option_value: str) -> str:
    """Return only the certificates from a PEM text.

    :param option_value: how an error message shows the option's value.
    :raises BadInput: there is no certificate, or the certificates are too long.
    """
    certificates = "".join(f"{block}\n" for block in _PEM_CERTIFICATE_PATTERN.findall(text))
    if not certificates:
        hint = "Provide the CA certificate in PEM format, which starts with ``-----BEGIN CERTIFICATE-----``."
        raise BadInput("ca", option_value, "it contains no certificate.", hint)
    if len(certificates) > MAX_CA_LENGTH:
        hint = "Provide only the CA that signed the server's certificate, not the system's whole CA bundle."
        raise BadInput(
            "ca", option_value, f"its certificates are longer than {MAX_CA_LENGTH} characters.", hint
        )
    return certificates


def build_job(mover: DataMoverConfig, task: DataMoverTask) -> Object:
    """Return the manifest of the Job that runs a task."""
    volumes = {volume["name"]: volume for step in task.steps for volume in _build_volumes(mover, step)}
    pod_spec: Object = {
        "restartPolicy": "Never",
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "securityContext": dict(mover.security_context),
        "containers": [_build_container(mover, step) for step in task.steps[len(task.init_steps) :]],
        "volumes": list(volumes.values()),
    }
    if task.init_steps:
        pod_spec["initContainers"] = [_build_container(mover, step) for step in task.init_steps]
    if task.node:
        pod_spec["nodeName"] = task.node
    if task.affinity:
        pod_spec["affinity"] = dict(task.affinity)
    if task.companion:
        pod_spec["containers"].append(_build_container(mover, task.companion))

    labels = dict(mover.labels)
    pod_metadata: Object = {"labels": labels, "annotations": dict(DO_NOT_EVICT_ANNOTATIONS)}
    if any(_needs_custom_ca(mover, step) for step in task.steps):
        pod_metadata["annotations"][CA_ANNOTATION] = mover.ca_certificate
    if mover.service_account and any(step.program == "restic" for step in task.steps):
        pod_spec["serviceAccountName"] = mover.service_account
        del pod_spec["automountServiceAccountToken"]  # the ServiceAccount's own setting applies
        if mover.repository.startswith("azure:"):
            pod_metadata["labels"] = {**labels, **AZURE_WORKLOAD_IDENTITY_LABELS}
    spec = {
        "activeDeadlineSeconds": max(step.deadline_seconds for step in task.steps),
        "ttlSecondsAfterFinished": DAY_SECONDS,
        "backoffLimit": BACKOFF_LIMIT,
        "podFailurePolicy": {"rules": [IGNORE_EVICTION_RULE, *map(_build_fatal_exit_code_rule, task.steps)]},
        "template": {"metadata": pod_metadata, "spec": pod_spec},
    }
    metadata: Object = {"name": task.name, "namespace": mover.namespace, "labels": labels}

    return {
        "apiVersion": "batch/v1",
        "kind": "Job",
        "metadata": metadata,
        "spec": spec,
    }


def is_equivalent_job(existing: Object, desired: Object) -> bool:
    """Return whether an existing Job has the desired Job's image, arguments, storage and identity."""
    existing_spec, desired_spec = (job["spec"]["template"]["spec"] for job in (existing, desired))
    existing_account = existing_spec.get("serviceAccountName")  # it may be inherited from the members
    if desired_spec.get("serviceAccountName", existing_account) != existing_account:
        return False
    existing_user, desired_user = (
        (spec.get("securityContext") or {}).get("runAsUser") for spec in (existing_spec, desired_spec)
    )
    if existing_user != desired_user:
        return False
    return all(
        _read_task_settings(existing_spec, kind, container["name"])
        == _read_task_settings(desired_spec, kind, container["name"])
        for kind in ("initContainers", "containers")
        for container in desired_spec.get(kind, ())
    )


def _read_task_settings(pod_spec: Object, container_kind: str, name: str) -> tuple[object, ...]:
    volumes = [
        volume["persistentVolumeClaim"]
        for volume in pod_spec.get("volumes") or ()
        if "persistentVolumeClaim" in volume
    ]
    pvc_names = {volume["claimName"] for volume in volumes}

    matches = [candidate for candidate in pod_spec.get(container_kind) or () if candidate["name"] == name]
    container: Object = matches[0] if matches else {}
    repository = [each for each in container.get("env") or () if each["name"] == "RESTIC_REPOSITORY"]
    return container.get("image"), container.get("args"), pvc_names, repository, container.get("envFrom")


def _needs_custom_ca(mover: DataMoverConfig, task: DataMoverTask) -> bool:
    return bool(mover.ca_certificate) and task.program == "restic"


def _build_fatal_exit_code_rule(task: DataMoverTask) -> Object:
    return {
        "action": "FailJob",
        "onExitCodes": {
            "containerName": task.container,
            "operator": "In",
            # restic also exits with 1 when its pod is deleted. Only the runner can tell the two cases apart.
            "values": sorted(set(task.fatal_exit_codes) - {1}),
        },
    }


def _build_container(mover: DataMoverConfig, task: DataMoverTask) -> Object:
    env = {
        "HOME": "/tmp",
        "RCLONE_CONFIG": "/dev/null",
        "RESTIC_CACHE_DIR": "/tmp/cache",
        "RESTIC_PROGRESS_FPS": "1",
        "TMPDIR": "/tmp",
    }
    extra_fields: Object = {"command": list(task.command)} if task.command else {}
    if task.working_dir:
        extra_fields["workingDir"] = task.working_dir
    if task.program == "restic":
        pvc_repository = mover.parse_pvc_repository()
        env["RESTIC_REPOSITORY"] = (
            f"{REPOSITORY_MOUNT}/{pvc_repository[1]}" if pvc_repository else mover.repository
        )
        if mover.ca_certificate:
            env["RESTIC_CACERT"] = f"{CA_MOUNT}/{CA_FILE}"
        extra_fields["envFrom"] = [{"secretRef": {"name": mover.secret_name}}]
    variables: list[Object] = [{"name": name, "value": value} for name, value in sorted(env.items())]
    if task.password_key:
        source = {"secretKeyRef": {"name": mover.secret_name, "key": task.password_key}}
        variables.append({"name": "RESTIC_PASSWORD", "valueFrom": source})

    return {
        "name": task.container,
        "image": mover.images[task.program],
        "imagePullPolicy": "IfNotPresent",
        "args": list(task.args),
        "env": variables,
        "resources": dict(mover.resources),
        "securityContext": {**CONTAINER_SECURITY_CONTEXT, "readOnlyRootFilesystem": True},
        "volumeMounts": _build_volume_mounts(mover, task),
        **extra_fields,
    }


def _build_volume_mounts(mover: DataMoverConfig, task: DataMoverTask) -> list[Object]:
    mounts: list[Object] = [{"name": f"tmp{task.name_suffix}", "mountPath": "/tmp"}, *task.extra_mounts]
    if task.pvc:
        mounts.append({"name": task.pvc_volume, "mountPath": DATA_MOUNT, "readOnly": not task.is_writable})
    if task.source_pvc:
        mounts.append({"name": "source", "mountPath": SOURCE_MOUNT, "readOnly": True})

    if task.program == "restic":
        mounts.append({"name": "credentials", "mountPath": CREDENTIALS_MOUNT, "readOnly": True})
    if _needs_custom_ca(mover, task):
        mounts.append({"name": "ca", "mountPath": CA_MOUNT, "readOnly": True})
    if task.configmap:  # mount each file separately, because a ConfigMap directory contains symlinks
        for path in task.configmap_paths:
            mount = {
                "name": "papers",
                "mountPath": f"{CONFIGMAP_MOUNT}/{path}",
                "subPath": to_configmap_key(path),
            }
            mounts.append({**mount, "readOnly": True})
    if task.needs_repository and mover.parse_pvc_repository():
        mounts.append({"name": "repository", "mountPath": REPOSITORY_MOUNT})
    return mounts


def to_configmap_key(path: str) -> str:
    """Return the ConfigMap key for a file path. A key cannot contain a slash."""
    return path.replace("/", ".")


def _build_volumes(mover: DataMoverConfig, task: DataMoverTask) -> list[Object]:
    volumes: list[Object] = [
        {"name": f"tmp{task.name_suffix}", "emptyDir": {"sizeLimit": CACHE_SIZE_LIMIT}},
        *task.extra_volumes,
    ]
    if task.pvc:
        data_volume: Object = {"claimName": task.pvc}
        # A writable volume's files would get this pod's group and SELinux label, locking the member out.
        if task.node:
            data_volume["readOnly"] = True
        volumes.append({"name": task.pvc_volume, "persistentVolumeClaim": data_volume})
    if task.source_pvc:
        source_volume = {"claimName": task.source_pvc, "readOnly": True}
        volumes.append({"name": "source", "persistentVolumeClaim": source_volume})
    if task.configmap:
        volumes.append({"name": "papers", "configMap": {"name": task.configmap}})
    if task.program == "restic":
        # A missing Secret is reported through envFrom, which fails sooner and more clearly than a mount.
        secret = {"secretName": mover.secret_name, "defaultMode": CREDENTIALS_FILE_MODE, "optional": True}
        volumes.append({"name": "credentials", "secret": secret})
    if _needs_custom_ca(mover, task):
        item = {"path": CA_FILE, "fieldRef": {"fieldPath": f"metadata.annotations['{CA_ANNOTATION}']"}}
        volumes.append({"name": "ca", "downwardAPI": {"items": [item]}})
    pvc_repository = mover.parse_pvc_repository() if task.needs_repository else None
    if pvc_repository:
        volumes.append({"name": "repository", "persistentVolumeClaim": {"claimName": pvc_repository[0]}})
    return volumes


def build_rclone_task(name: str, *args: str, pvc: str = "") -> DataMoverTask:
    """Return a task that runs one rclone command."""
    return DataMoverTask(name, "rclone", (*args, "--log-level", "ERROR"), pvc)


def build_file_listing_task(name: str, pvc_name: str, *options: str) -> DataMoverTask:
    """Return a task that lists every file on a PVC."""
    args = ("lsjson", "--recursive", "--files-only", *options, "--exclude", f"/{LOST_AND_FOUND_DIR}/**")
    return build_rclone_task(name, *args, DATA_MOUNT, pvc=pvc_name)


def build_file_hashing_task(name: str, pvc_name: str) -> DataMoverTask:
    """Return a task that lists every file on a PVC with its hash."""
    return build_file_listing_task(name, pvc_name, "--hash", "--hash-type", "sha256", "--metadata")


def build_pvc_copy_task(name: str, source_pvc_name: str, target_pvc_name: str) -> DataMoverTask:
    """Return a task that copies every file from one PVC to another with rclone.

    rclone verifies each copied file by comparing its hash with that of the source file.
    """
    args = (
        "copy",
        "--create-empty-src-dirs",
        "--links",
        "--exclude",
        f"/{LOST_AND_FOUND_DIR}/**",
        SOURCE_MOUNT,
        DATA_MOUNT,
    )
    return build_rclone_task(name, *args, pvc=target_pvc_name)._replace(
        source_pvc=source_pvc_name, is_writable=True
    )


SYNC_READY_LINE = "synced"
# The trap is needed because PID 1 of a container ignores signals for which it has no handler.
SYNC_LOOP_SCRIPT = (
    f"trap exit TERM; while sync -f {DATA_MOUNT}; do echo {SYNC_READY_LINE}; sleep 0.1; done; exit 1"
)


def build_disk_sync_task(name: str, pvc_name: str, node: str, deadline_seconds: int) -> DataMoverTask:
    """Return a task that keeps flushing a member's writes to disk, using the shell in the rclone image."""
    return DataMoverTask(
        name,
        "rclone",
        (SYNC_LOOP_SCRIPT,),
        pvc_name,
        node=node,
        command=("/bin/sh", "-c"),
        deadline_seconds=deadline_seconds,
    )


def build_restic_task(
    name: str, *args: str, pvc: str = "", is_writable: bool = False, configmap: str = "", node: str = ""
) -> DataMoverTask:
    """Return a task that runs one restic command."""
    return DataMoverTask(
        name, "restic", ("--json", *args), pvc, is_writable, configmap, node, needs_repository=True
    )


def limit_wait_for_lock(task: DataMoverTask, seconds: int = 45) -> DataMoverTask:
    """Return a restic task that fails if the repository stays locked for this long.

    Kubernetes would retry for ten minutes, although only ``restic unlock`` ends a stale lock.
    """
    return task._replace(
        args=(*task.args, "--retry-lock", f"{seconds}s"),
        fatal_exit_codes=(*task.fatal_exit_codes, LOCKED_EXIT_CODE),
    )


def add_repository_test(task: DataMoverTask) -> DataMoverTask:
    """Return a restic task that soon fails if the repository is locked or does not open."""
    return limit_wait_for_lock(task, 0)._replace(tests_repository=True)


def build_backup_task(
    name: str, pvc_name: str, host: str, tags: Sequence[str], node: str = "", reads_all: bool = False
) -> DataMoverTask:
    """Return a task that backs up a PVC with restic.

    The task does not name a parent snapshot. restic therefore uses the latest snapshot of the same host and
    path as the parent, and reads every file if there is no such snapshot.

    :param reads_all: use no parent, which may be damaged.
    """
    return build_restic_task(
        name,
        "backup",
        *(("--force",) if reads_all else ()),
        "--host",
        host,
        "--tag",
        ",".join(tags),
        "--exclude",
        f"{DATA_MOUNT}/{LOST_AND_FOUND_DIR}",
        DATA_MOUNT,
        pvc=pvc_name,
        node=node,
    )


def build_restore_task(name: str, snapshot_id: str, pvc_name: str, *filters: str) -> DataMoverTask:
    """Return a task that restores one specific restic snapshot to an empty PVC.

    restic does not verify the files, because the caller hashes every file afterwards. For the same
    reason the task needs no lock, so the lock of a dead pod cannot block a restore.

    :param filters: restic's options that select the snapshot, if its ID is ``latest``.
    """
    return build_restic_task(
        name,
        "restore",
        "--no-lock",
        *filters,
        f"{snapshot_id}:{DATA_MOUNT}",
        "--target",
        DATA_MOUNT,
        pvc=pvc_name,
        is_writable=True,
    )
