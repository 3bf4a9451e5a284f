# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""An image of the 0.1 reference member that includes a shell, like images based on a Linux distribution."""

from __future__ import annotations

import io
import tarfile
from dataclasses import replace

from testbed import artifacts, images, oci

RELEASE = next(r for r in images.RELEASES if r.shape == "v0_1")
IMAGE = "robustmq/placement-center:0.1.28-shell"


def load_shell_image() -> str:
    """Import the image into the node and return its name."""
    (spec,) = [
        release_spec
        for release_spec in images.build_release_specs(
            artifacts.ensure_built([artifacts.REFERENCE_MEMBER])[artifacts.REFERENCE_MEMBER.name]
        )
        if release_spec.name == RELEASE.name
    ]
    files = images.read_host_binaries("/bin/sh")
    images.import_missing(
        [
            replace(
                spec,
                name=f"docker.io/{IMAGE}",
                layer=oci.pack_layer({**_unpack_layer(spec.layer), **files}, {}),
            )
        ]
    )
    return IMAGE


def _unpack_layer(layer: bytes) -> dict[str, bytes]:
    """Return the contents of the files in an image layer, by path."""
    with tarfile.open(fileobj=io.BytesIO(layer)) as archive:
        return {
            entry.name: file.read()
            for entry in archive.getmembers()
            if entry.isfile() and (file := archive.extractfile(entry))
        }
