# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a manifest small enough for a Kubernetes object, however many files the volumes have. Pure."""

from __future__ import annotations

import typing as t
from collections.abc import Container
from dataclasses import replace

from ..records.manifest import Manifest
from ..records.manifest_schemas import to_stored_fields
from ..records.signed_manifest import (
    MAX_ANNOTATION_BYTES,
    MAX_MANIFEST_BYTES,
    compress_for_annotation,
    sign_fields,
)
from ..records.volumes import Volume, summarize_files

SIGNATURE_MARGIN_BYTES = 1000  # the real signature compresses to a slightly different size

VolumeT = t.TypeVar("VolumeT", bound=Volume)


def shorten_file_lists(manifest: Manifest, kept_paths: Container[str]) -> Manifest:
    """Return the manifest, with one hash in place of each volume's file list if it is too large to store.

    A restore then still detects any difference, but cannot name the file.

    :param kept_paths: the files that stay listed, because a restore rewrites them.
    """
    if _can_store(manifest):
        return manifest

    def shorten(volume: VolumeT) -> VolumeT:
        listed = tuple(file for file in volume.files if file.path in kept_paths)
        unlisted = [file for file in volume.files if file.path not in kept_paths]
        return replace(volume, files=listed, unlisted=summarize_files(unlisted))

    return replace(shorten(manifest), others=tuple(map(shorten, manifest.others)))


def _can_store(manifest: Manifest) -> bool:
    """Return whether the signed manifest would fit into a ConfigMap, and into an annotation."""
    files = sign_fields(to_stored_fields(manifest), b"").files
    return (
        sum(map(len, files.values())) <= MAX_MANIFEST_BYTES
        and len(compress_for_annotation(files)) + SIGNATURE_MARGIN_BYTES <= MAX_ANNOTATION_BYTES
    )
