# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an older Python lacks, how it imports us, and what to type where a library is missing."""

from __future__ import annotations

import os
import shlex
import sys
import zipimport

from .errors import MissingLibrary

# What is imported -> the package that brings it; the client brings urllib3 and PyYAML along.
PIP_PACKAGE_BY_MODULE = {
    "drawsvg": "drawsvg",
    "jinja2": "jinja2",
    "jmespath": "jmespath",
    "markupsafe": "jinja2",
    "openshift_client": "openshift-client",
}
ALL_PIP_PACKAGES = "kubernetes jmespath openshift-client drawsvg jinja2"
INSTALL_COLLECTION_COMMAND = "ansible-galaxy collection install kubernetes.core"


def build_missing_library_error(doing: str, exc: ImportError) -> MissingLibrary:
    """The error; ``doing`` is what cannot be done without it."""
    module = (exc.name or "").partition(".")[0]
    if module == "ansible_collections":
        return MissingLibrary(
            f"{doing}: the collection kubernetes.core is missing", INSTALL_COLLECTION_COMMAND
        )
    package = PIP_PACKAGE_BY_MODULE.get(module, "kubernetes")
    return MissingLibrary(f"{doing}: {exc}", _format_install_hint(package))


def _format_install_hint(package: str) -> str:
    """How this Python gets it: a distribution's own lets nobody install into it, and some have no pip."""
    import importlib.util
    import sysconfig

    python = shlex.quote(sys.executable)
    managed = os.path.join(sysconfig.get_path("stdlib"), "EXTERNALLY-MANAGED")
    if sys.prefix == sys.base_prefix and os.path.exists(managed):
        place = shlex.quote(os.path.expanduser("~/placement-center-python"))
        return (
            f"{python} -m venv {place} && {place}/bin/python -m pip install {ALL_PIP_PACKAGES}; then add"
            f" -e ansible_python_interpreter={place}/bin/python"
        )
    pip = "" if importlib.util.find_spec("pip") else f"{python} -m ensurepip && "
    return (
        f"{pip}{python} -m pip install {package}, or -e ansible_python_interpreter=PATH names a Python that"
        " has it"
    )


try:
    import tomllib
    from datetime import UTC
except ImportError as exc:
    raise ImportError(
        f"the modules of robustmq.placement_center need Python 3.11 or newer, not {sys.executable}: -e"
        " ansible_python_interpreter=PATH names another"
    ) from exc


__all__ = ["UTC", "tomllib"]


class _FastZipImporter(zipimport.zipimporter):
    """Ansible ships a module as an archive of sources, and Python compiles each merely to learn its name."""

    def get_filename(self, fullname: str) -> str:
        """The name, without that."""
        stem = os.path.join(self.archive, self.prefix, fullname.rpartition(".")[2])
        return os.path.join(stem, "__init__.py") if self.is_package(fullname) else f"{stem}.py"


def avoid_double_compilation() -> None:
    """Spare the files of this library that are imported from now on the first of two compilations."""
    home = os.path.dirname(__file__)

    def ours(path: str) -> _FastZipImporter:
        if not path.startswith(home):
            raise ImportError(path)
        return _FastZipImporter(path)

    if isinstance(sys.path_importer_cache.get(home), zipimport.zipimporter):
        sys.path_importer_cache[home] = ours(home)
        sys.path_hooks.insert(0, ours)
