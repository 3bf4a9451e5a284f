# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Packs this collection, with the part of kubernetes.core that it needs, for the scheduled Jobs."""

from __future__ import annotations

import gzip
import importlib
import io
import pathlib
import tarfile
from collections.abc import Iterable

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import PLAYBOOKS
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.launch.module_start import (
    PLUGINS_FOLDER,
)

# A user may keep variables and credentials next to the playbooks of a clone, so no pattern matches those.
OWN_FILES = (
    *("LICENSE", "meta/runtime.yml", "plugins/**/*.py", "roles/**/*.yml"),
    *("playbooks/tasks/*.yml", "playbooks/vars/names.yml", *(f"playbooks/{name}.yml" for name in PLAYBOOKS)),
)
# The client that logs in, the action group that ours extends, and the version and the licenses.
KUBERNETES_CORE_FILES = (
    *("plugins/module_utils/**/*.py", "meta/runtime.yml"),
    *("MANIFEST.json", "LICENSE", "LICENSES/*", "PSF-license.txt"),
)


def build_archive() -> bytes:
    """Return a compressed tar archive of the folder ``ansible_collections``. Equal files give equal bytes.

    :raises ImportError: kubernetes.core is not installed.
    """
    kubernetes_core = pathlib.Path(importlib.import_module("ansible_collections.kubernetes.core").__path__[0])
    files = {
        **_read_files("robustmq/placement_center", PLUGINS_FOLDER.parent, OWN_FILES),
        **_read_files("kubernetes/core", kubernetes_core, KUBERNETES_CORE_FILES),
    }
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as archive:
        for name, content in sorted(files.items()):
            header = tarfile.TarInfo(name)
            header.size = len(content)
            archive.addfile(header, io.BytesIO(content))
    return gzip.compress(buffer.getvalue(), compresslevel=6, mtime=0)


def _read_files(collection: str, folder: pathlib.Path, patterns: Iterable[str]) -> dict[str, bytes]:
    return {
        f"ansible_collections/{collection}/{path.relative_to(folder)}": path.read_bytes()
        for pattern in patterns
        for path in folder.glob(pattern)
        if path.is_file()
    }
