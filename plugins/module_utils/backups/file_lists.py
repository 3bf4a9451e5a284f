# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a manifest small enough for a Kubernetes object, however many files the volumes have. Pure."""

from __future__ import annotations

import typing as t
from dataclasses import replace

from ..records.manifest import Manifest
from ..records.volumes import Volume, summarize_files

MAX_LISTED_FILES = 3000  # an annotation has room for about 4,000

VolumeT = t.TypeVar("VolumeT", bound=Volume)


def shorten_file_lists(manifest: Manifest, kept_paths: t.Container[str]) -> Manifest:
    """Return the manifest, with one hash in place of each volume's file list if the lists are too long.

    A restore then still detects any difference, but cannot name the file.

    :param kept_paths: the files that stay listed, because a restore rewrites them.
    """
    if manifest.file_count <= MAX_LISTED_FILES:
        return manifest

    def shorten(volume: VolumeT) -> VolumeT:
        listed = tuple(file for file in volume.files if file.path in kept_paths)
        unlisted = [file for file in volume.files if file.path not in kept_paths]
        return replace(volume, files=listed, unlisted=summarize_files(unlisted))

    return replace(shorten(manifest), others=tuple(map(shorten, manifest.others)))
