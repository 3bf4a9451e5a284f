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

DATA = "/data"  # where a volume is mounted
SOURCE = "/source"  # and another, of which that one gets the files
REPOSITORY = "/repository"  # where a claim is that serves as repository
PAPERS = "/papers"  # where a ConfigMap is that goes with the data
# A certificate is no secret: it comes with the pod, as a note that is mounted as a file.
CA, CA_NOTE, CA_FILE = "/ca", f"{KEY_PREFIX}ca", "ca.crt"
LONGEST_CA = 200_000  # characters; a pod's annotations have 256 KiB together
FILES = ("manifest.json", "seal.json")
LOST = "lost+found"  # ext4's own, which only root may read
RETRIES = 6  # pods of one Job that may be killed before it fails
# Exit codes that a repetition would only repeat: restic has repeated for a quarter of an hour before it ends
# with 1.
FINAL = (1, 2, 3, 10, 12)
# Where nobody is there to end a Job, it and the Secret's contents in its pod are gone after a day of work and
# one of rest; the next run still finds how it ended.
DAY = 86400
ROOM = "2Gi"  # for restic's cache, on the node's own disk


DISRUPTED = "DisruptionTarget"  # the condition of an evicted pod
# An evicted pod is replaced whatever its exit code, so this rule comes first.
EVICTED = {"action": "Ignore", "onPodConditions": [{"type": DISRUPTED, "status": "True"}]}


@dataclass(frozen=True)
class Mover:
    """What every program of one operation shares."""

    namespace: str
    labels: t.Mapping[str, str]
    security: Object  # of its pods: what they read and write is the members'
    images: t.Mapping[str, str]  # program -> image
    resources: t.Mapping[str, t.Any] = field(default_factory=dict)
    repository: str = ""  # restic's name of it, or pvc:CLAIM[/folder]
    secret: str = ""  # password and keys, as environment variables
    ca: str = ""  # by which restic knows the repository's server, instead of those that its image has

    def on_claim(self) -> tuple[str, str] | None:
        """Claim and folder, where the repository is a claim."""
        if not self.repository.startswith("pvc:"):
            return None
        claim, _slash, folder = self.repository.removeprefix("pvc:").partition("/")
        return claim, folder


# Autoscalers empty nodes on which little is asked for, and a copy that is evicted begins again.
NOT_MOVED = {
    "cluster-autoscaler.kubernetes.io/safe-to-evict": "false",
    "karpenter.sh/do-not-disrupt": "true",
}


class Task(t.NamedTuple):
    """One run of one program."""

    name: str
    program: str  # restic or rclone
    args: tuple[str, ...]
    claim: str = ""  # mounted at DATA
    write: bool = False
    papers: str = ""  # a ConfigMap mounted at PAPERS
    node: str = ""  # a live claim can only be mounted where its member runs
    paths: tuple[str, ...] = FILES  # where its keys are there; a slash of a path is a dot of the key
    affinity: t.Mapping[str, t.Any] | None = None  # where the volume has to be made
    repository: bool = False  # it needs the mover's, mounted at REPOSITORY where that is a claim
    source: str = ""  # a claim that is mounted at SOURCE, to be read
    owner: Object | None = None  # a pod with which its Job goes
    command: tuple[str, ...] = ()  # in place of the image's own program
    seconds: int = DAY  # after which it is ended


_CREDENTIALS = re.compile(r"://.*@", re.DOTALL)  # a password may have a slash, and a token stands alone
_SSH_USER = re.compile(r"sftp://[^:/@]+@[^@]*")
_CLAIM = re.compile(r"pvc:[a-z0-9][-a-z0-9.]*(/(?!\.\.(/|$))[^/]+)*/?")


def checked_repository(repository: str) -> str:
    """The name of a repository, which stands in a Job for everybody to read.

    :raises BadInput: it may hold a password, or names no claim.
    """
    if _CREDENTIALS.search(repository) and not _SSH_USER.fullmatch(repository):
        hidden = _CREDENTIALS.sub("://…@", repository)
        raise BadInput(
            "repository",
            hidden,
            "holds a login",
            "leave it out, and put RESTIC_REST_USERNAME and RESTIC_REST_PASSWORD into the Secret; an @ that"
            " belongs to a folder is written %40",
        )
    if repository.startswith("pvc:") and not _CLAIM.fullmatch(repository):
        raise BadInput("repository", repository, "is no claim and folder", "write it as pvc:CLAIM/folder")
    return repository


_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----")


def checked_ca(text: str, said: str) -> str:
    """The certificates of a PEM text, and nothing else that is in it. :param said: the option's value.

    :raises BadInput: there is none, or they are too many.
    """
    found = "".join(f"{each}\n" for each in _CERTIFICATE.findall(text))
    if not found:
        hint = "give the CA's certificate as PEM: -----BEGIN CERTIFICATE-----"
        raise BadInput("ca", said, "has no certificate", hint)
    if len(found) > LONGEST_CA:
        hint = "give the certificate alone that has signed the server's, not all that a system trusts"
        raise BadInput("ca", said, f"has more than {LONGEST_CA} characters of certificates", hint)
    return found


def job(mover: Mover, task: Task) -> Object:
    """The Job of a task."""
    pod: Object = {
        "restartPolicy": "Never",
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "securityContext": dict(mover.security),
        "containers": [_container(mover, task)],
        "volumes": _volumes(mover, task),
    }
    if task.node:
        pod["nodeName"] = task.node
    if task.affinity:
        pod["affinity"] = dict(task.affinity)

    labels = dict(mover.labels)
    pod_meta: Object = {"labels": labels, "annotations": dict(NOT_MOVED)}
    if _trusts(mover, task):
        pod_meta["annotations"][CA_NOTE] = mover.ca
    spec = {
        "activeDeadlineSeconds": task.seconds,
        "ttlSecondsAfterFinished": DAY,
        "backoffLimit": RETRIES,
        "podFailurePolicy": {"rules": [EVICTED, _final(task.program)]},
        "template": {"metadata": pod_meta, "spec": pod},
    }
    meta: Object = {"name": task.name, "namespace": mover.namespace, "labels": labels}
    if task.owner:
        named = {part: task.owner["metadata"][part] for part in ("name", "uid")}
        meta["ownerReferences"] = [{"apiVersion": "v1", "kind": "Pod", **named}]

    return {
        "apiVersion": "batch/v1",
        "kind": "Job",
        "metadata": meta,
        "spec": spec,
    }


def same(live: Object, wanted: Object) -> bool:
    """Does a Job that is there do what the wanted one would?"""
    program = wanted["spec"]["template"]["spec"]["containers"][0]["name"]
    return _work(live, program) == _work(wanted, program)


def _work(job: Object, program: str) -> tuple[object, ...]:
    """By which image, how, and on which claims."""
    pod = job["spec"]["template"]["spec"]
    volumes = [v["persistentVolumeClaim"] for v in pod.get("volumes") or () if "persistentVolumeClaim" in v]
    claims = {volume["claimName"] for volume in volumes}

    named = [each for each in pod["containers"] if each["name"] == program]
    container: Object = named[0] if named else {}
    return container.get("image"), container.get("args"), claims


def _trusts(mover: Mover, task: Task) -> bool:
    return bool(mover.ca) and task.program == "restic"


def _final(program: str) -> Object:
    return {
        "action": "FailJob",
        "onExitCodes": {"containerName": program, "operator": "In", "values": list(FINAL)},
    }


def _container(mover: Mover, task: Task) -> Object:
    env = {
        "HOME": "/tmp",
        "RCLONE_CONFIG": "/dev/null",
        "RESTIC_CACHE_DIR": "/tmp/cache",
        "RESTIC_PROGRESS_FPS": "1",
        "TMPDIR": "/tmp",
    }
    more: Object = {"command": list(task.command)} if task.command else {}
    if task.program == "restic":
        where = mover.on_claim()
        env["RESTIC_REPOSITORY"] = f"{REPOSITORY}/{where[1]}" if where else mover.repository
        if mover.ca:
            env["RESTIC_CACERT"] = f"{CA}/{CA_FILE}"
        more["envFrom"] = [{"secretRef": {"name": mover.secret}}]

    return {
        "name": task.program,
        "image": mover.images[task.program],
        "imagePullPolicy": "IfNotPresent",
        "args": list(task.args),
        "env": [{"name": name, "value": value} for name, value in sorted(env.items())],
        "resources": dict(mover.resources),
        "securityContext": {**CONTAINER_SECURITY_CONTEXT, "readOnlyRootFilesystem": True},
        "volumeMounts": _mounts(mover, task),
        **more,
    }


def _mounts(mover: Mover, task: Task) -> list[Object]:
    found: list[Object] = [{"name": "tmp", "mountPath": "/tmp"}]
    if task.claim:
        found.append({"name": "data", "mountPath": DATA, "readOnly": not task.write})
    if task.source:
        found.append({"name": "source", "mountPath": SOURCE, "readOnly": True})

    if _trusts(mover, task):
        found.append({"name": "ca", "mountPath": CA, "readOnly": True})
    if task.papers:  # one by one: the folder of a ConfigMap is made of links
        for path in task.paths:
            mount = {"name": "papers", "mountPath": f"{PAPERS}/{path}", "subPath": map_key(path)}
            found.append({**mount, "readOnly": True})
    if task.repository and mover.on_claim():
        found.append({"name": "repository", "mountPath": REPOSITORY})
    return found


def map_key(path: str) -> str:
    """Under which key a ConfigMap has a file: it takes no slash."""
    return path.replace("/", ".")


def _volumes(mover: Mover, task: Task) -> list[Object]:
    found: list[Object] = [{"name": "tmp", "emptyDir": {"sizeLimit": ROOM}}]
    if task.claim:
        source: Object = {"claimName": task.claim}
        if task.node:  # else its files get this pod's group and SELinux label, and its member loses them
            source["readOnly"] = True
        found.append({"name": "data", "persistentVolumeClaim": source})
    if task.source:
        read = {"claimName": task.source, "readOnly": True}
        found.append({"name": "source", "persistentVolumeClaim": read})
    if task.papers:
        found.append({"name": "papers", "configMap": {"name": task.papers}})
    if _trusts(mover, task):
        item = {"path": CA_FILE, "fieldRef": {"fieldPath": f"metadata.annotations['{CA_NOTE}']"}}
        found.append({"name": "ca", "downwardAPI": {"items": [item]}})
    where = mover.on_claim() if task.repository else None
    if where:
        found.append({"name": "repository", "persistentVolumeClaim": {"claimName": where[0]}})
    return found


def rclone(name: str, *words: str, claim: str = "") -> Task:
    """One command of rclone."""
    return Task(name, "rclone", (*words, "--log-level", "ERROR"), claim)


def hashing(name: str, claim: str, node: str = "") -> Task:
    """List every file of a volume with its hash."""
    words = ("lsjson", "--recursive", "--files-only", "--hash", "--hash-type", "sha256", "--metadata")
    return rclone(name, *words, "--exclude", f"/{LOST}/**", DATA, claim=claim)._replace(node=node)


def copying(name: str, source: str, claim: str) -> Task:
    """Bring every file of one claim to another; rclone compares the hashes of both."""
    words = ("copy", "--create-empty-src-dirs", "--links", "--exclude", f"/{LOST}/**", SOURCE, DATA)
    return rclone(name, *words, claim=claim)._replace(source=source, write=True)


SYNCED = "synced"
# The first process of a container ends by no signal that it does not ask for.
SYNCING = f"trap exit TERM; while sync -f {DATA}; do echo {SYNCED}; sleep 0.1; done; exit 1"


def syncing(name: str, claim: str, node: str, seconds: int) -> Task:
    """Bring what a member has written to its disk, again and again; by the shell of rclone's image."""
    return Task(name, "rclone", (SYNCING,), claim, node=node, command=("/bin/sh", "-c"), seconds=seconds)


def restic(
    name: str, *words: str, claim: str = "", write: bool = False, papers: str = "", node: str = ""
) -> Task:
    """One command of restic."""
    return Task(name, "restic", ("--json", *words), claim, write, papers, node, repository=True)


def storing(name: str, claim: str, host: str, tags: t.Sequence[str], node: str = "") -> Task:
    """Back a volume up. The parent is named by nobody: restic finds the last one of this host and path, or
    reads everything.
    """
    return restic(
        name,
        "backup",
        "--host",
        host,
        "--tag",
        ",".join(tags),
        "--exclude",
        f"{DATA}/{LOST}",
        DATA,
        claim=claim,
        node=node,
    )


def filling(name: str, snapshot: str, claim: str) -> Task:
    """Write one exact snapshot into an empty volume. Whoever asks for it has every file hashed afterwards, so
    restic need not read it too.
    """
    return restic(name, "restore", f"{snapshot}:{DATA}", "--target", DATA, claim=claim, write=True)
