# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The init container's program, which copies the agent and Python into a volume.

The server's image may have another C library or none, so the copy includes the dynamic loader. This file runs
before the others are unpacked, and imports only modules that need no compiling: the official image has no
byte code, and every start of a pod waits for this program.
"""

from __future__ import annotations

import importlib.machinery
import importlib.util
import marshal
import os
import sys

PACKAGE = "placement_center"
_OLDEST_PYTHON = (3, 11)
# The standard library imports these only when they are used, which every start of the agent does.
_LATE_MODULES = ("encodings.ascii", "encodings.idna", "encodings.latin_1", "glob", "runpy", "warnings")
# OpenSSL would take 4 MiB of memory. The agent needs no TLS, and Python has its own hash functions.
_OMITTED_MODULES = ("ssl", "_ssl", "_hashlib")
_INTERACTIVE_PACKAGES = ("ensurepip", "idlelib", "profiling", "pydoc_data", "tkinter", "turtledemo")


def install(sources: dict[str, str]) -> None:
    """Fill the folder that the command line names. A repeated run does not disturb a running agent."""
    folder = sys.argv[1]
    if sys.version_info[:2] < _OLDEST_PYTHON:
        raise SystemExit(
            f"The agent needs Python 3.11 or newer, but this image has {sys.version.split()[0]}."
        )
    if os.statvfs(folder).f_flag & os.ST_NOEXEC:
        raise SystemExit("The agent cannot run from its emptyDir volume, which this node mounts with noexec.")
    scratch = f"{folder}/scratch"
    _remove_folder(scratch)
    _import_agent(sources, scratch)
    _copy_loaded_modules(f"{folder}/modules")
    _copy_other_modules(f"{folder}/modules")
    _copy_libraries(folder)
    _copy(sys.executable, f"{folder}/bin/python")  # it may look for libraries in ../lib first
    _write(f"{folder}/bin/python._pth", b"../modules\n")  # Python then searches no other folder
    _remove_folder(scratch)


def _import_agent(sources: dict[str, str], scratch: str) -> None:
    for module, text in sources.items():
        _write(f"{scratch}/{PACKAGE}/{module.replace('.', '/')}.py", text.encode())
    for package, _folders, _files in os.walk(f"{scratch}/{PACKAGE}"):
        _write(f"{package}/__init__.py", b"")
    sys.path.insert(0, scratch)
    sys.pycache_prefix = f"{scratch}/compiled"  # so that ``_copy_loaded_modules`` compiles nothing again
    sys.modules.update(dict.fromkeys(_OMITTED_MODULES))  # type: ignore[arg-type]
    entries = [module for module in sources if module.startswith(("agent.main", "agent.duties."))]
    for module in (*_LATE_MODULES, *(f"{PACKAGE}.{entry}" for entry in entries)):
        importlib.import_module(module)


def _copy_loaded_modules(target: str) -> None:
    for name, module in list(sys.modules.items()):
        spec = getattr(module, "__spec__", None)
        if spec and spec.name != name:  # the file has put another module in its place
            parent = sys.modules.get(name.rpartition(".")[0])
            spec = importlib.machinery.PathFinder.find_spec(name, getattr(parent, "__path__", []))
        if spec is None:
            continue
        path = f"{target}/{spec.name.replace('.', '/')}"
        if isinstance(spec.loader, importlib.machinery.ExtensionFileLoader):
            _copy(spec.origin, f"{path}.so")
        elif isinstance(spec.loader, importlib.machinery.SourceFileLoader):
            header = importlib.util.MAGIC_NUMBER.ljust(16, b"\0")
            file = f"{path}/__init__.pyc" if spec.submodule_search_locations else f"{path}.pyc"
            _write(file, header + marshal.dumps(spec.loader.get_code(name)))


def _copy_other_modules(target: str) -> None:
    """Copy the rest of the standard library without compiling it: its modules import each other lazily."""
    library = os.path.dirname(os.__file__)
    names = sys.stdlib_module_names.difference(_OMITTED_MODULES, _INTERACTIVE_PACKAGES)
    for parent, _folders, files in os.walk(library):
        package = parent.removeprefix(library).removeprefix("/lib-dynload")
        for file in files:
            module = f"{package}/{file.partition('.')[0]}"
            suffix = os.path.splitext(file)[1]
            is_wanted = suffix in (".py", ".so") and module.split("/")[1] in names
            if is_wanted and not any(os.path.exists(f"{target}{module}{end}") for end in (".pyc", ".so")):
                _copy(f"{parent}/{file}", f"{target}{module}{suffix}")


def _copy_libraries(folder: str) -> None:
    with open("/proc/self/maps", encoding="utf-8") as rows:
        mapped = {row.split(maxsplit=5)[-1].strip() for row in rows}
    for path in mapped:
        name = os.path.basename(path)
        if name.startswith("ld-"):
            _copy(path, f"{folder}/ld.so")
        elif name.startswith("lib") and ".so" in name:
            _copy(path, f"{folder}/lib/{name}")
            link = name
            while not link.endswith(".so"):  # a program asks for libz.so.1.3.1 as libz.so.1
                link = link.rpartition(".")[0]
                if not os.path.lexists(f"{folder}/lib/{link}"):
                    os.symlink(name, f"{folder}/lib/{link}")


def _copy(source: str, target: str) -> None:
    with open(source, "rb") as file:
        _write(target, file.read())


def _write(path: str, content: bytes) -> None:
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(f"{path}.new", "wb") as file:
        file.write(content)
        os.fchmod(file.fileno(), 0o755)
    os.replace(f"{path}.new", path)


def _remove_folder(path: str) -> None:
    for parent, _folders, files in os.walk(path, topdown=False):
        for name in files:
            os.remove(f"{parent}/{name}")
        os.rmdir(parent)
