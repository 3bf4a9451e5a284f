# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The facts that the collection keeps as JSON in annotations, apart from an operation's progress. Pure."""

from __future__ import annotations

import hashlib
import typing as t
from collections.abc import Mapping
from dataclasses import dataclass, field

from ..base.aliases import Object
from ..base.redact import sanitize_line
from ..base.untrusted import REQUIRED, between, matching
from .formats import serialize_record
from .names import TRIAL_ANNOTATION_PREFIX

ObjectName: t.TypeAlias = t.Annotated[str, matching(r"[0-9a-z.-]{1,253}")]
UnixTime: t.TypeAlias = t.Annotated[int, between(1, 2**35)]


class PvcBinding(t.NamedTuple):
    """A PVC's UID and the name of its PersistentVolume. The annotation ``claims`` has one for each PVC."""

    uid: t.Annotated[str, matching(r"[0-9A-Za-z-]{1,64}")]
    volume: ObjectName


PvcBindings: t.TypeAlias = dict[ObjectName, PvcBinding]  # by the PVC's name
# The annotation ``snapshot-installs``: by a PVC's UID, the raft groups that installed an empty snapshot.
SnapshotInstalls: t.TypeAlias = dict[str, list[t.Annotated[str, matching(r"[a-z]{1,20}_[0-9]{1,5}")]]]
NodePorts: t.TypeAlias = dict[int, int]  # ``broker-node-ports``: by port, the node port to take over
PreservedSettings: t.TypeAlias = dict[str, int]  # ``settings``: by the server's configuration key
FieldNames: t.TypeAlias = list[str]  # ``declared-fields`` and ``leftover-fields``
SavedPdbLimit: t.TypeAlias = dict[
    t.Annotated[str, matching("maxUnavailable|minAvailable")], int | str
]  # ``closed``
SavedIngress: t.Any = list[Object] | None  # ``ingress``: a NetworkPolicy's rules before clients were blocked


@dataclass(frozen=True)
class DataAnnotation:
    """The value of a PVC's data annotation: the server image that wrote the data, and the cluster size."""

    image: t.Annotated[str, matching(r"[0-9A-Za-z][0-9A-Za-z._:/@-]{0,300}")]
    members: t.Annotated[int, between(0, 2**63)]  # 0 if the cluster never finished bootstrapping


@dataclass(frozen=True)
class RetainedVolume:
    """The annotation ``kept`` of a PersistentVolume that a restore or a recovery has replaced."""

    since: str = "unknown"  # RFC 3339
    claim: str = ""  # NAMESPACE/NAME of the PVC that used the volume


@dataclass(frozen=True)
class LastRun:
    """How the last backup or restore test ended, in an annotation of a Lease."""

    ended: UnixTime
    reason: str  # empty after a success
    credentials_expire: UnixTime | None = None


@dataclass(frozen=True)
class BrokerStop:
    """The annotation ``broker-stopped``: the beginning of an outage, until the broker serves again."""

    at: t.Annotated[float, between(1, 2**35)]  # Unix seconds
    image: str
    cause: str
    process: str = ""  # the container that was stopped


def compute_checksum(text: str) -> str:
    """Return a short hash of a text."""
    return hashlib.sha256(text.encode()).hexdigest()[:16]


@dataclass(frozen=True)
class TrialRecord:
    """The result of a trial: of the change from ``old_image`` or, if that is empty, of the agent's duties."""

    old_image: str
    image: str
    inputs: t.Annotated[str, REQUIRED] = ""  # the two digests, or the agent's checksum and one digest
    # A duty's name, "together", "upgrade" or "rollback" -> what went wrong
    failures: t.Annotated[Mapping[str, str], REQUIRED] = field(default_factory=dict)

    @property
    def text(self) -> str:
        """The annotation's value."""
        return serialize_record(self)

    @property
    def key(self) -> str:
        """The annotation's key, which reveals an edit of the value."""
        return TRIAL_ANNOTATION_PREFIX + compute_checksum(self.text)

    def explain(self, check: str) -> str:
        """Return a sentence that says why a check has failed; empty if it has passed."""
        failure = self.failures.get(check)
        return f"in a trial of image {self.image}, {sanitize_line(failure)}." if failure else ""
