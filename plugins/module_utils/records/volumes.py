# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of a backup manifest that describes the copy of one volume. Pure."""

from __future__ import annotations

import hashlib
import typing as t
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from ..base.untrusted import Key


@dataclass(frozen=True)
class HashedFile:
    """A file on a volume, with the hash of its content."""

    path: str
    size: int
    mode: str  # octal; empty if rclone did not report it
    sha256: str


@dataclass(frozen=True)
class FileSummary:
    """The number of some files, and one hash that covers the path, size and content of each."""

    count: int
    tree: str


def summarize_files(files: Sequence[HashedFile]) -> FileSummary:
    """Return the summary of these files, in whichever order they are listed."""
    lines = (f"{file.sha256} {file.size} {file.path}" for file in sorted(files, key=lambda file: file.path))
    return FileSummary(len(files), hashlib.sha256("\n".join(lines).encode()).hexdigest())


@dataclass(frozen=True, kw_only=True)
class SourcePvc:
    """The member or broker whose volume was copied, and its PVC."""

    ordinal: int
    id: int
    claim: str
    size: str  # as requested
    class_name: t.Annotated[str, Key("class")]
    mode: str
    claim_uid: str = ""
    capacity: str = ""
    volume: str = ""  # the PersistentVolume
    driver: str = ""
    handle: str = ""


@dataclass(frozen=True, kw_only=True)
class Location:
    """Where a copy is stored. Each backup method sets its own fields."""

    name: str = ""  # of the VolumeSnapshot
    content: str = ""  # the name of the VolumeSnapshotContent
    handle: str = ""
    driver: str = ""  # the only CSI driver that can create volumes from the copy
    size: int = 0  # the minimum volume size in bytes
    node: Mapping[str, str] = field(default_factory=dict)  # the label of the only node that has the copy
    repository: str = ""  # from which Jobs read the copy
    snapshot: str = ""  # the ID of the restic snapshot


@dataclass(frozen=True, kw_only=True)
class OpenedGroup:
    """What a test server found in one raft group of a copy."""

    last_log: int | None = None
    applied: int | None = None
    applied_term: int | None = None
    voters: list[list[int]] = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class StoredCopy:
    """The part of a ``Volume`` that says where the copy is. It can be read without the rest."""

    data: Mapping[str, Location]  # one entry, under the backup method's name

    @property
    def storage_method(self) -> str:
        """The name of the backup method that stores the copy; empty if the manifest names none."""
        return next(iter(self.data), "")

    @property
    def location(self) -> Location:
        """Where the copy is stored."""
        return self.data.get(self.storage_method, Location())


@dataclass(frozen=True, kw_only=True)
class Volume(StoredCopy):
    """The copy of one volume."""

    source: SourcePvc
    files: tuple[HashedFile, ...]
    bytes: int  # of all files
    tree: str = ""  # see ``FileSummary``; of all files
    unlisted: FileSummary | None = None  # of the files that ``files`` leaves out
    opened: Mapping[str, OpenedGroup] | None = None  # by raft group; None if no server opened the copy
    grade: str = ""


def build_volume(
    source: SourcePvc,
    data: Mapping[str, Location],
    files: tuple[HashedFile, ...],
    opened: Mapping[str, OpenedGroup] | None,
    grade: str,
) -> Volume:
    """Return the description of a copy that has these files."""
    size, tree = sum(file.size for file in files), summarize_files(files).tree
    return Volume(source=source, data=data, files=files, bytes=size, tree=tree, opened=opened, grade=grade)


def list_file_differences(
    listed: Iterable[HashedFile], files: Sequence[HashedFile], unlisted: FileSummary | None = None
) -> list[str]:
    """Return one phrase for each file that is missing, changed or not listed.

    :param unlisted: the summary that the files which are not listed must have.
    """
    expected = {file.path: (file.size, file.sha256) for file in listed}
    actual = {file.path: (file.size, file.sha256) for file in files}
    differences = [f"{path} is missing" for path in sorted(expected.keys() - actual.keys())]
    differences += [
        f"{path} has different content"
        for path in sorted(expected)
        if actual.get(path, expected[path]) != expected[path]
    ]
    if unlisted is None:
        return differences + [
            f"{path} is not in the manifest" for path in sorted(actual.keys() - expected.keys())
        ]
    others = summarize_files([file for file in files if file.path not in expected])
    if others != unlisted:
        differences.append(
            f"the combined hash of {others.count} files differs from that of the {unlisted.count} files"
            " that were stored"
        )
    return differences
