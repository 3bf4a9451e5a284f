# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a module from the installed collection. This file runs in the module's process, not in Ansible's."""

from __future__ import annotations

import atexit
import gc
import importlib
import io
import json
import os
import sys
import types

# Imports create many objects and almost no garbage, so frequent garbage collections only cost time.
ALLOCATIONS_PER_COLLECTION = 50_000
# These parts of the Kubernetes client import pydantic and OAuth libraries, which most logins never use.
LAZY_IMPORTERS = ("kubernetes.config.", "kubernetes.dynamic")


def launch(module: str, task_action: str, packages: dict[str, str], bytecode_folder: str | None) -> None:
    """Import a module, and run it with the options in the file that the command line names.

    :param task_action: the module's name in messages.
    :param packages: the folders of the Python packages as Ansible has found them. Python's own search could
        find another installed version.
    :param bytecode_folder: where Python keeps compiled files; None means next to the source files.
    """
    gc.set_threshold(ALLOCATIONS_PER_COLLECTION)
    atexit.register(gc.freeze)  # the last garbage collection would visit every imported class
    if sys.version_info >= (3, 15):
        sys.set_lazy_imports_filter(lambda importer, *_imported: str(importer).startswith(LAZY_IMPORTERS))
        sys.set_lazy_imports("all")
    sys.pycache_prefix = sys.pycache_prefix or bytecode_folder
    for name, folder in packages.items():
        package = sys.modules[name] = types.ModuleType(name)
        package.__path__, package.__file__ = [folder], os.path.join(folder, "__init__.py")

    options_file = sys.argv.pop()
    with open(options_file, "rb") as file:
        options = json.load(file) | {"_ansible_module_name": task_action}
    if not options.get("_ansible_keep_remote_files"):
        os.remove(options_file)  # the options can contain credentials, and a killed run does not clean up
    sys.stdin = io.TextIOWrapper(io.BytesIO(json.dumps({"ANSIBLE_MODULE_ARGS": options}).encode()))
    importlib.import_module(module).main()
