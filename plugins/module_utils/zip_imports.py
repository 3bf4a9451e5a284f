# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Faster imports from the zip archive of source files in which Ansible ships a module.

Python's importer compiles each file of the archive twice, in every task. This importer compiles each file
once. On the controller, later tasks of the same ansible-playbook run reuse the bytecode.

This file imports nothing else of the collection at load time, because those imports would be slow.
"""

from __future__ import annotations

import contextlib
import gc
import hashlib
import importlib
import marshal
import os
import stat
import sys
import tempfile
import types
import zipimport

from ansible.module_utils.ansible_release import __version__ as ansible_version

# A newer ansible-core may work differently inside, so the collection then leaves its internals alone.
NEWEST_TESTED_ANSIBLE = (2, 22)
IS_ANSIBLE_TESTED = tuple(map(int, ansible_version.split(".")[:2])) <= NEWEST_TESTED_ANSIBLE
BYTECODE_FOLDER_VARIABLE = "_PC_BYTECODE_FOLDER"  # an environment variable that the action plugin sets
# Imports create many objects and almost no garbage, so frequent garbage collections only cost time.
ALLOCATIONS_PER_COLLECTION = 50_000


class _FastZipImporter(zipimport.zipimporter):
    """A zip importer that compiles each file at most once."""

    def __init__(self, path: str, bytecode_folder: str | None) -> None:
        super().__init__(path)
        self._bytecode_folder = bytecode_folder

    def get_filename(self, fullname: str) -> str:
        """Return the module's file name without compiling the module."""
        stem = os.path.join(self.archive, self.prefix, fullname.rpartition(".")[2])
        return os.path.join(stem, "__init__.py") if self.is_package(fullname) else f"{stem}.py"

    def get_code(self, fullname: str) -> types.CodeType:
        """Return the module's bytecode, reusing it if this Python has already compiled the same source."""
        if self._bytecode_folder is None:
            return super().get_code(fullname)

        source = self.get_data(self.get_filename(fullname))
        key = hashlib.sha256(f"{sys.version} {sys.flags.optimize} {fullname}\0".encode() + source).hexdigest()
        path = os.path.join(self._bytecode_folder, key)
        with contextlib.suppress(OSError, EOFError, ValueError, TypeError), open(path, "rb") as file:
            cached = marshal.loads(file.read())
            if isinstance(cached, types.CodeType):
                return cached

        code = super().get_code(fullname)
        with contextlib.suppress(OSError):  # on a full disk, the next task compiles the file again
            descriptor, temporary_path = tempfile.mkstemp(dir=self._bytecode_folder)
            with open(descriptor, "wb") as new_file:
                new_file.write(marshal.dumps(code))
            os.replace(temporary_path, path)  # tasks of other hosts must not read a partly written file
        return code


def _is_private_folder(path: str) -> bool:
    """Return whether the path is a folder, not a link, that only the current user can access."""
    try:
        status = os.lstat(path)
    except OSError:
        return False
    return stat.S_ISDIR(status.st_mode) and status.st_uid == os.geteuid() and not status.st_mode & 0o077


def speed_up_imports() -> None:
    """Install the faster importer for the module_utils files that are imported after this call.

    Python's own importer stays if ansible-core is newer than the tested versions, or ships no zip archive.

    :raises ImportError: this Python is too old for the collection.
    """
    package_path = os.path.dirname(__file__)
    folder = os.environ.pop(BYTECODE_FOLDER_VARIABLE, "")
    bytecode_folder = folder if _is_private_folder(folder) else None

    def create_zip_importer(path: str) -> _FastZipImporter:
        if not path.startswith(package_path):
            raise ImportError(path)
        return _FastZipImporter(path, bytecode_folder)

    if IS_ANSIBLE_TESTED and isinstance(sys.path_importer_cache.get(package_path), zipimport.zipimporter):
        sys.path_importer_cache[package_path] = create_zip_importer(package_path)
        sys.path_hooks.insert(0, create_zip_importer)
        gc.set_threshold(ALLOCATIONS_PER_COLLECTION)

    # compat checks the Python version. It must load before any file that needs a newer Python.
    importlib.import_module(".compat", __package__)
