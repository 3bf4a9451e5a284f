# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Stand-ins for the official Python image, from which the agent's init container copies its interpreter.

Like the official image, they have a stripped interpreter in /usr/local, no byte code, and root as their user.
"""

import tempfile
from collections.abc import Mapping
from pathlib import Path

from testbed import conda, images, oci
from testbed.processes import run_command
from testbed.settings import PYTHON_IMAGE

_OMITTED_FOLDERS = {"__pycache__", "ensurepip", "idlelib", "site-packages", "test", "tkinter"}
# The image has the libraries of these extension modules only.
_LINKED_MODULES = ("_hashlib", "_ssl", "binascii", "zlib")
_SHARED_VERSION = "3.14"
_MAIN_PROGRAM = b"int Py_BytesMain(int, char **); int main(int n, char **a) { return Py_BytesMain(n, a); }"


def build_spec(binaries: Mapping[str, Path]) -> oci.ImageSpec:
    """Return the default image, whose interpreter is one file: the downloaded Python, or else Debian's."""
    python = (binaries.get("python", Path("/usr/bin")) / "python3").resolve()
    return _build_spec(PYTHON_IMAGE, python, {f"usr/local/bin/{python.name}": _read_stripped(python)})


def build_shared_spec() -> oci.ImageSpec:
    """Return an image that finds libpython through a relative rpath, as the official one does."""
    prefix = conda.install_python(_SHARED_VERSION, ["libpython"])
    python, library = (
        prefix / f"bin/python{_SHARED_VERSION}",
        prefix / f"lib/libpython{_SHARED_VERSION}.so.1.0",
    )
    with tempfile.TemporaryDirectory() as folder:
        program = Path(folder, "python")
        flags = ["-x", "none", str(library), "-Wl,-rpath,$ORIGIN/../lib", "-o", str(program)]
        run_command(["cc", "-x", "c", "-", *flags], _MAIN_PROGRAM)
        files = {f"usr/local/bin/{python.name}": _read_stripped(program)}
    files |= {f"usr/local/lib/{library.name}": _read_stripped(library)}
    files |= images.read_shared_libraries(str(library))
    return _build_spec(f"docker.io/library/python:{_SHARED_VERSION}-slim-trixie", python, files)


def _read_stripped(binary: Path) -> bytes:
    with tempfile.NamedTemporaryFile() as stripped:
        run_command(["strip", "-o", stripped.name, binary])
        return Path(stripped.name).read_bytes()


def _build_spec(name: str, python: Path, interpreter_files: Mapping[str, bytes]) -> oci.ImageSpec:
    """Return an image with this Python's standard library, and with the host's C library."""
    library = python.parents[1] / "lib" / python.name
    files = {
        f"usr/local/lib/{path.relative_to(library.parent)}": path.read_bytes()
        for path in library.rglob("*")
        if path.suffix in (".py", ".so") and _OMITTED_FOLDERS.isdisjoint(path.relative_to(library).parts)
    }
    extensions = [str(path) for each in _LINKED_MODULES for path in library.glob(f"lib-dynload/{each}.*")]
    files |= images.read_shared_libraries(str(python), *extensions)
    layer = oci.pack_layer({**files, **interpreter_files}, {"usr/local/bin/python3": python.name})
    return oci.ImageSpec(name, layer, ("python3",), {"PATH": "/usr/local/bin:/usr/bin:/bin"})
