# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stand-in for the official Python image, from which the agent's init container copies its interpreter.

Like the official image, it has a stripped interpreter in /usr/local, no byte code, and root as its user.
"""

import tempfile
from collections.abc import Mapping
from pathlib import Path

from testbed import images, oci
from testbed.processes import run_command
from testbed.settings import PYTHON_IMAGE

_OMITTED_FOLDERS = {"__pycache__", "ensurepip", "idlelib", "site-packages", "test", "tkinter"}
# The image has the libraries of these extension modules only.
_LINKED_MODULES = ("_hashlib", "_ssl", "binascii", "zlib")


def build_spec(binaries: Mapping[str, Path]) -> oci.ImageSpec:
    """Return the image with the host's C library. Without a downloaded Python, it has Debian's."""
    python = (binaries.get("python", Path("/usr/bin")) / "python3").resolve()
    library = python.parents[1] / "lib" / python.name
    files = {
        f"usr/local/lib/{path.relative_to(library.parent)}": path.read_bytes()
        for path in library.rglob("*")
        if path.suffix in (".py", ".so") and _OMITTED_FOLDERS.isdisjoint(path.relative_to(library).parts)
    }
    extensions = [str(path) for name in _LINKED_MODULES for path in library.glob(f"lib-dynload/{name}.*")]
    files |= images.read_shared_libraries(str(python), *extensions)
    with tempfile.NamedTemporaryFile() as stripped:
        run_command(["strip", "-o", stripped.name, python])
        files[f"usr/local/bin/{python.name}"] = Path(stripped.name).read_bytes()
    layer = oci.pack_layer(files, {"usr/local/bin/python3": python.name})
    return oci.ImageSpec(PYTHON_IMAGE, layer, ("python3",), {"PATH": "/usr/local/bin:/usr/bin:/bin"})
