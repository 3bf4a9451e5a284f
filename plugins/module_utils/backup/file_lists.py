# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a manifest small enough for a Kubernetes object, however many files the volumes have. Pure."""

from __future__ import annotations

import typing as t

from ..aliases import Object
from ..copies.mover_output import HashedFile
from . import manifests

MAX_LISTED_FILES = 3000  # an annotation has room for about 4,000


def shorten_file_lists(manifest: Object, kept_paths: t.Container[str]) -> Object:
    """Return the manifest, with one hash in place of each volume's file list if the lists are too long.

    A restore then still detects any difference, but cannot name the file.

    :param kept_paths: the files that stay listed, because a restore rewrites them.
    """
    if manifests.count_files(manifest) <= MAX_LISTED_FILES:
        return manifest

    def shorten(volume: Object) -> Object:
        listed = [row for row in volume["files"] if row["path"] in kept_paths]
        unlisted = [HashedFile(**row) for row in volume["files"] if row["path"] not in kept_paths]
        return {**volume, "files": listed, "unlisted": manifests.summarize_files(unlisted)}

    others = {"others": list(map(shorten, manifest["others"]))} if "others" in manifest else {}
    return {**shorten(manifest), **others, "schema": max(manifest["schema"], manifests.SCHEMA_MANY_FILES)}
