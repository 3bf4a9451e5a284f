# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The init container's program, which copies the agent and Python into a volume.

The server's image may have another C library or none, so the copy includes the dynamic loader. This file runs
before the others are unpacked, and imports only modules that need no compiling: the official image has no
byte code, and every start of a pod waits for this program.
"""

from __future__ import annotations

import gc
import importlib.machinery
import importlib.util
import marshal
import os
import sys

PACKAGE = "placement_center"
_OLDEST_PYTHON = (3, 11)
# The standard library imports these only when they are used, which every start of the agent does.
_LATE_MODULES = ("encodings.ascii", "encodings.latin_1", "glob", "runpy")
# OpenSSL would take 4 MiB of memory. The agent needs no TLS, and Python has its own hash functions.
_OMITTED_MODULES = ("ssl", "_ssl", "_hashlib")
_INTERACTIVE_PACKAGES = ("ensurepip", "idlelib", "profiling", "pydoc_data", "tkinter", "turtledemo")
_LIBRARY = os.path.dirname(os.__file__)
_UNCHECKED_HEADER = (importlib.util.MAGIC_NUMBER + b"\1").ljust(16, b"\0")  # see PEP 552


def install(sources: dict[str, str]) -> None:
    """Fill the folder that the command line names. A repeated run does not disturb a running agent."""
    folder = sys.argv[1]
    if sys.version_info[:2] < _OLDEST_PYTHON:
        raise SystemExit(
            f"The agent needs Python 3.11 or newer, but this image has {sys.version.split()[0]}."
        )
    if os.statvfs(folder).f_flag & os.ST_NOEXEC:
        raise SystemExit("The agent cannot run from its emptyDir volume, which this node mounts with noexec.")
    gc.disable()
    # The two processes take about equally long, and write different files.
    if child := os.fork():
        _compile_standard_modules(_list_standard_imports(sources), folder)
        _copy_libraries(folder)
        if os.waitpid(child, 0)[1]:
            raise SystemExit("The agent's files could not be copied into its emptyDir volume.")
    else:
        _write_agent(sources, f"{folder}/modules/{PACKAGE}")
        _copy_standard_library(f"{folder}/modules")
        _copy(sys.executable, f"{folder}/bin/python")  # it may look for libraries in ../lib first
        _write(f"{folder}/bin/python._pth", b"../modules\n")  # Python then searches no other folder
    os._exit(0)  # without unloading the modules


def _list_standard_imports(sources: dict[str, str]) -> list[str]:
    """Return the modules of the standard library that these files import."""
    lines = (line for text in sources.values() for line in text.split("\n"))
    names = {line.split()[1] for line in lines if line.startswith(("import ", "from "))}
    return sorted(name for name in names if name.partition(".")[0] in sys.stdlib_module_names)


def _compile_standard_modules(names: list[str], folder: str) -> None:
    """Import these modules, and store the byte code of all modules that are loaded then."""
    sys.pycache_prefix = f"{folder}/scratch"  # so that ``get_code`` compiles nothing again
    _remove_folder(sys.pycache_prefix)
    sys.modules.update(dict.fromkeys(_OMITTED_MODULES))  # type: ignore[arg-type]
    for name in (*names, *_LATE_MODULES):
        importlib.import_module(name)
    for module in list(sys.modules.values()):
        loader = getattr(getattr(module, "__spec__", None), "loader", None)
        if isinstance(loader, importlib.machinery.SourceFileLoader):
            _write_code(f"{folder}/modules{loader.path.removeprefix(_LIBRARY)}", loader.get_code(loader.name))
    _remove_folder(sys.pycache_prefix)


def _write_code(source_path: str, code: object) -> None:
    parent, name = os.path.split(source_path.removesuffix(".py"))
    content = _UNCHECKED_HEADER + marshal.dumps(code)  # type: ignore[arg-type]
    _write(f"{parent}/__pycache__/{name}.{sys.implementation.cache_tag}.pyc", content)


def _write_agent(sources: dict[str, str], target: str) -> None:
    files = {f"{target}/{module.replace('.', '/')}.py": text for module, text in sources.items()}
    packages = {f"{parent}/__init__.py": "" for parent in (target, *map(os.path.dirname, files))}
    for path, text in (files | packages).items():
        _write(path, text.encode())
        _write_code(path, compile(text, path, "exec", dont_inherit=True))


def _copy_standard_library(target: str) -> None:
    """Copy also the modules that the agent does not import: they import each other lazily."""
    names = sys.stdlib_module_names.difference(_OMITTED_MODULES, _INTERACTIVE_PACKAGES)
    for parent, folders, files in os.walk(_LIBRARY):
        package = parent.removeprefix(_LIBRARY).removeprefix("/lib-dynload")
        folders[:] = {*folders} - {"__pycache__"} if package else {*folders} & {*names, "lib-dynload"}
        for file in files:
            module, suffix = file.partition(".")[0], os.path.splitext(file)[1]
            if suffix in (".py", ".so") and (package or module in names):
                _copy(f"{parent}/{file}", f"{target}{package}/{module}{suffix}")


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
    with open(source, "rb", buffering=0) as file:
        _write(target, file.readall())


def _write(path: str, content: bytes) -> None:
    if not os.path.isdir(parent := os.path.dirname(path)):
        os.makedirs(parent, exist_ok=True)
    with open(f"{path}.new", "wb") as file:
        file.write(content)
        os.fchmod(file.fileno(), 0o755)
    os.replace(f"{path}.new", path)


def _remove_folder(path: str) -> None:
    for parent, _folders, files in os.walk(path, topdown=False):
        for name in files:
            os.remove(f"{parent}/{name}")
        os.rmdir(parent)
