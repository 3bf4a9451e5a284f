# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Programs that read or fill a volume, as Jobs, and what each is told. Pure.

restic moves the data; rclone lists a volume's files with their hashes. Both run unprivileged. What is
secret reaches them in the environment, from a Secret, and is never part of the object that is written
here.
"""

from __future__ import annotations

import re
import typing as t
from dataclasses import dataclass, field

from ..aliases import Object
from ..cluster.names import KEY_PREFIX
from ..errors import BadInput
from ..k8s.security import CONTAINER_SECURITY_CONTEXT

DATA_MOUNT = "/data"  # where a volume is mounted
SOURCE_MOUNT = "/source"  # and another, of which that one gets the files
REPOSITORY_MOUNT = "/repository"  # where a claim is that serves as repository
CONFIGMAP_MOUNT = "/papers"  # where a ConfigMap is that goes with the data
# A certificate is no secret: it comes with the pod, as a note that is mounted as a file.
CA_MOUNT, CA_ANNOTATION, CA_FILE = "/ca", f"{KEY_PREFIX}ca", "ca.crt"
MAX_CA_LENGTH = 200_000  # characters; a pod's annotations have 256 KiB together
MANIFEST_FILES = ("manifest.json", "seal.json")
LOST_AND_FOUND_DIR = "lost+found"  # ext4's own, which only root may read
BACKOFF_LIMIT = 6  # pods of one Job that may be killed before it fails
# Exit codes that a repetition would only repeat: restic has repeated for a quarter of an hour before it ends
# with 1.
FATAL_EXIT_CODES = (1, 2, 3, 10, 12)
# Where nobody is there to end a Job, it and the Secret's contents in its pod are gone after a day of work and
# one of rest; the next run still finds how it ended.
DAY_SECONDS = 86400
CACHE_SIZE_LIMIT = "2Gi"  # for restic's cache, on the node's own disk


DISRUPTION_CONDITION = "DisruptionTarget"  # the condition of an evicted pod
# An evicted pod is replaced whatever its exit code, so this rule comes first.
IGNORE_EVICTION_RULE = {
    "action": "Ignore",
    "onPodConditions": [{"type": DISRUPTION_CONDITION, "status": "True"}],
}


@dataclass(frozen=True)
class MoverConfig:
    """What every program of one operation shares."""

    namespace: str
    labels: t.Mapping[str, str]
    security_context: Object  # of its pods: what they read and write is the members'
    images: t.Mapping[str, str]  # program -> image
    resources: t.Mapping[str, t.Any] = field(default_factory=dict)
    repository: str = ""  # restic's name of it, or pvc:CLAIM[/folder]
    secret_name: str = ""  # password and keys, as environment variables
    ca_certificate: str = (
        ""  # by which restic knows the repository's server, instead of those that its image has
    )

    def parse_pvc_repository(self) -> tuple[str, str] | None:
        """Claim and folder, where the repository is a claim."""
        if not self.repository.startswith("pvc:"):
            return None
        claim, _slash, folder = self.repository.removeprefix("pvc:").partition("/")
        return claim, folder


# Autoscalers empty nodes on which little is asked for, and a copy that is evicted begins again.
DO_NOT_EVICT_ANNOTATIONS = {
    "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
    "karpenter.sh/do-not-disrupt": "true",
}


class MoverTask(t.NamedTuple):
    """One run of one program."""

    name: str
    program: str  # restic or rclone
    args: tuple[str, ...]
    pvc: str = ""  # mounted at DATA
    is_writable: bool = False
    configmap: str = ""  # a ConfigMap mounted at PAPERS
    node: str = ""  # a live claim can only be mounted where its member runs
    configmap_paths: tuple[str, ...] = (
        MANIFEST_FILES  # where its keys are there; a slash of a path is a dot of the key
    )
    affinity: t.Mapping[str, t.Any] | None = None  # where the volume has to be made
    needs_repository: bool = False  # it needs the mover's, mounted at REPOSITORY where that is a claim
    source_pvc: str = ""  # a claim that is mounted at SOURCE, to be read
    owner_pod: Object | None = None  # a pod with which its Job goes
    command: tuple[str, ...] = ()  # in place of the image's own program
    deadline_seconds: int = DAY_SECONDS  # after which it is ended


_URL_CREDENTIALS_PATTERN = re.compile(
    r"://.*@", re.DOTALL
)  # a password may have a slash, and a token stands alone
_SFTP_USER_PATTERN = re.compile(r"sftp://[^:/@]+@[^@]*")
_PVC_REPOSITORY_PATTERN = re.compile(r"pvc:[a-z0-9][-a-z0-9.]*(/(?!\.\.(/|$))[^/]+)*/?")


def validate_repository(repository: str) -> str:
    """The name of a repository, which stands in a Job for everybody to read.

    :raises BadInput: it may hold a password, or names no claim.
    """
    if _URL_CREDENTIALS_PATTERN.search(repository) and not _SFTP_USER_PATTERN.fullmatch(repository):
        hidden = _URL_CREDENTIALS_PATTERN.sub("://…@", repository)
        raise BadInput(
            "repository",
            hidden,
            "holds a login",
            "leave it out, and put RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD into the Secret; an @ that"
            " belongs to a folder is written %40",
        )
    if repository.startswith("pvc:") and not _PVC_REPOSITORY_PATTERN.fullmatch(repository):
        raise BadInput("repository", repository, "is no claim and folder", "write it as pvc:CLAIM/folder")
    return repository


_PEM_CERTIFICATE_PATTERN = re.compile(r"-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")


def extract_ca_certificates(text: str, said: str) -> str:
    """The certificates of a PEM text, and nothing else that is in it. :param said: the option's value.

    :raises BadInput: there is none, or they are too many.
    """
    found = "".join(f"{each}\n" for each in _PEM_CERTIFICATE_PATTERN.findall(text))
    if not found:
        hint = "give the CA's certificate as PEM: -----BEGIN CERTIFICATE-----"
        raise BadInput("ca", said, "has no certificate", hint)
    if len(found) > MAX_CA_LENGTH:
        hint = "give the certificate alone that has signed the server's, not all that a system trusts"
        raise BadInput("ca", said, f"has more than {MAX_CA_LENGTH} characters of certificates", hint)
    return found


def build_job(mover: MoverConfig, task: MoverTask) -> Object:
    """The Job of a task."""
    pod: Object = {
        "restartPolicy": "Never",
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "securityContext": dict(mover.security_context),
        "containers": [_build_container(mover, task)],
        "volumes": _build_volumes(mover, task),
    }
    if task.node:
        pod["nodeName"] = task.node
    if task.affinity:
        pod["affinity"] = dict(task.affinity)

    labels = dict(mover.labels)
    pod_meta: Object = {"labels": labels, "annotations": dict(DO_NOT_EVICT_ANNOTATIONS)}
    if _needs_custom_ca(mover, task):
        pod_meta["annotations"][CA_ANNOTATION] = mover.ca_certificate
    spec = {
        "activeDeadlineSeconds": task.deadline_seconds,
        "ttlSecondsAfterFinished": DAY_SECONDS,
        "backoffLimit": BACKOFF_LIMIT,
        "podFailurePolicy": {"rules": [IGNORE_EVICTION_RULE, _build_fail_job_rule(task.program)]},
        "template": {"metadata": pod_meta, "spec": pod},
    }
    meta: Object = {"name": task.name, "namespace": mover.namespace, "labels": labels}
    if task.owner_pod:
        named = {part: task.owner_pod["metadata"][part] for part in ("name", "uid")}
        meta["ownerReferences"] = [{"apiVersion": "v1", "kind": "Pod", **named}]

    return {
        "apiVersion": "batch/v1",
        "kind": "Job",
        "metadata": meta,
        "spec": spec,
    }


def is_equivalent_job(live: Object, wanted: Object) -> bool:
    """Does a Job that is there do what the wanted one would?"""
    program = wanted["spec"]["template"]["spec"]["containers"][0]["name"]
    return _read_image_args_and_pvcs(live, program) == _read_image_args_and_pvcs(wanted, program)


def _read_image_args_and_pvcs(job: Object, program: str) -> tuple[object, ...]:
    """By which image, how, and on which claims."""
    pod = job["spec"]["template"]["spec"]
    volumes = [v["persistentVolumeClaim"] for v in pod.get("volumes") or () if "persistentVolumeClaim" in v]
    claims = {volume["claimName"] for volume in volumes}

    named = [each for each in pod["containers"] if each["name"] == program]
    container: Object = named[0] if named else {}
    return container.get("image"), container.get("args"), claims


def _needs_custom_ca(mover: MoverConfig, task: MoverTask) -> bool:
    return bool(mover.ca_certificate) and task.program == "restic"


def _build_fail_job_rule(program: str) -> Object:
    return {
        "action": "FailJob",
        "onExitCodes": {"containerName": program, "operator": "In", "values": list(FATAL_EXIT_CODES)},
    }


def _build_container(mover: MoverConfig, task: MoverTask) -> Object:
    env = {
        "HOME": "/tmp",
        "RCLONE_CONFIG": "/dev/null",
        "RESTIC_CACHE_DIR": "/tmp/cache",
        "RESTIC_PROGRESS_FPS": "1",
        "TMPDIR": "/tmp",
    }
    more: Object = {"command": list(task.command)} if task.command else {}
    if task.program == "restic":
        where = mover.parse_pvc_repository()
        env["RESTIC_REPOSITORY"] = f"{REPOSITORY_MOUNT}/{where[1]}" if where else mover.repository
        if mover.ca_certificate:
            env["RESTIC_CACERT"] = f"{CA_MOUNT}/{CA_FILE}"
        more["envFrom"] = [{"secretRef": {"name": mover.secret_name}}]

    return {
        "name": task.program,
        "image": mover.images[task.program],
        "imagePullPolicy": "IfNotPresent",
        "args": list(task.args),
        "env": [{"name": name, "value": value} for name, value in sorted(env.items())],
        "resources": dict(mover.resources),
        "securityContext": {**CONTAINER_SECURITY_CONTEXT, "readOnlyRootFilesystem": True},
        "volumeMounts": _build_volume_mounts(mover, task),
        **more,
    }


def _build_volume_mounts(mover: MoverConfig, task: MoverTask) -> list[Object]:
    found: list[Object] = [{"name": "tmp", "mountPath": "/tmp"}]
    if task.pvc:
        found.append({"name": "data", "mountPath": DATA_MOUNT, "readOnly": not task.is_writable})
    if task.source_pvc:
        found.append({"name": "source", "mountPath": SOURCE_MOUNT, "readOnly": True})

    if _needs_custom_ca(mover, task):
        found.append({"name": "ca", "mountPath": CA_MOUNT, "readOnly": True})
    if task.configmap:  # one by one: the folder of a ConfigMap is made of links
        for path in task.configmap_paths:
            mount = {
                "name": "papers",
                "mountPath": f"{CONFIGMAP_MOUNT}/{path}",
                "subPath": to_configmap_key(path),
            }
            found.append({**mount, "readOnly": True})
    if task.needs_repository and mover.parse_pvc_repository():
        found.append({"name": "repository", "mountPath": REPOSITORY_MOUNT})
    return found


def to_configmap_key(path: str) -> str:
    """Under which key a ConfigMap has a file: it takes no slash."""
    return path.replace("/", ".")


def _build_volumes(mover: MoverConfig, task: MoverTask) -> list[Object]:
    found: list[Object] = [{"name": "tmp", "emptyDir": {"sizeLimit": CACHE_SIZE_LIMIT}}]
    if task.pvc:
        source: Object = {"claimName": task.pvc}
        if task.node:  # else its files get this pod's group and SELinux label, and its member loses them
            source["readOnly"] = True
        found.append({"name": "data", "persistentVolumeClaim": source})
    if task.source_pvc:
        read = {"claimName": task.source_pvc, "readOnly": True}
        found.append({"name": "source", "persistentVolumeClaim": read})
    if task.configmap:
        found.append({"name": "papers", "configMap": {"name": task.configmap}})
    if _needs_custom_ca(mover, task):
        item = {"path": CA_FILE, "fieldRef": {"fieldPath": f"metadata.annotations['{CA_ANNOTATION}']"}}
        found.append({"name": "ca", "downwardAPI": {"items": [item]}})
    where = mover.parse_pvc_repository() if task.needs_repository else None
    if where:
        found.append({"name": "repository", "persistentVolumeClaim": {"claimName": where[0]}})
    return found


def build_rclone_task(name: str, *words: str, pvc: str = "") -> MoverTask:
    """One command of rclone."""
    return MoverTask(name, "rclone", (*words, "--log-level", "ERROR"), pvc)


def build_hash_task(name: str, claim: str, node: str = "") -> MoverTask:
    """List every file of a volume with its hash."""
    words = ("lsjson", "--recursive", "--files-only", "--hash", "--hash-type", "sha256", "--metadata")
    return build_rclone_task(
        name, *words, "--exclude", f"/{LOST_AND_FOUND_DIR}/**", DATA_MOUNT, pvc=claim
    )._replace(node=node)


def build_copy_task(name: str, source: str, claim: str) -> MoverTask:
    """Bring every file of one claim to another; rclone compares the hashes of both."""
    words = (
        "copy",
        "--create-empty-src-dirs",
        "--links",
        "--exclude",
        f"/{LOST_AND_FOUND_DIR}/**",
        SOURCE_MOUNT,
        DATA_MOUNT,
    )
    return build_rclone_task(name, *words, pvc=claim)._replace(source_pvc=source, is_writable=True)


SYNC_READY_LINE = "synced"
# The first process of a container ends by no signal that it does not ask for.
SYNC_LOOP_SCRIPT = (
    f"trap exit TERM; while sync -f {DATA_MOUNT}; do echo {SYNC_READY_LINE}; sleep 0.1; done; exit 1"
)


def build_disk_sync_task(name: str, claim: str, node: str, seconds: int) -> MoverTask:
    """Bring what a member has written to its disk, again and again; by the shell of rclone's image."""
    return MoverTask(
        name,
        "rclone",
        (SYNC_LOOP_SCRIPT,),
        claim,
        node=node,
        command=("/bin/sh", "-c"),
        deadline_seconds=seconds,
    )


def build_restic_task(
    name: str, *words: str, pvc: str = "", is_writable: bool = False, configmap: str = "", node: str = ""
) -> MoverTask:
    """One command of restic."""
    return MoverTask(
        name, "restic", ("--json", *words), pvc, is_writable, configmap, node, needs_repository=True
    )


def build_backup_task(name: str, claim: str, host: str, tags: t.Sequence[str], node: str = "") -> MoverTask:
    """Back a volume up. The parent is named by nobody: restic finds the last one of this host and path, or
    reads everything.
    """
    return build_restic_task(
        name,
        "backup",
        "--host",
        host,
        "--tag",
        ",".join(tags),
        "--exclude",
        f"{DATA_MOUNT}/{LOST_AND_FOUND_DIR}",
        DATA_MOUNT,
        pvc=claim,
        node=node,
    )


def build_restore_task(name: str, snapshot: str, claim: str) -> MoverTask:
    """Write one exact snapshot into an empty volume. Whoever asks for it has every file hashed afterwards, so
    restic need not read it too.
    """
    return build_restic_task(
        name, "restore", f"{snapshot}:{DATA_MOUNT}", "--target", DATA_MOUNT, pvc=claim, is_writable=True
    )
