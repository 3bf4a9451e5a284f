# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Python version check, and errors for missing libraries."""

from __future__ import annotations

import os
import shlex
import sys

from .errors import MissingLibrary, end_sentence

# Any other missing module, such as urllib3 or PyYAML, is installed with the package "kubernetes".
PIP_PACKAGE_BY_MODULE = {
    "drawsvg": "drawsvg",
    "jinja2": "jinja2",
    "jmespath": "jmespath",
    "markupsafe": "jinja2",
    "openshift_client": "openshift-client",
    "socks": "PySocks",
}
ALL_PIP_PACKAGES = "kubernetes jmespath openshift-client drawsvg jinja2 paho-mqtt"


def build_missing_library_error(failure: str, exc: ImportError) -> MissingLibrary:
    """Return the error for a failed import, with the command that installs the library.

    :param failure: the start of the message, which says what cannot be done without the library.
    """
    from ansible.module_utils.basic import missing_required_lib

    module = (exc.name or "").partition(".")[0]
    package = PIP_PACKAGE_BY_MODULE.get(module, "kubernetes")
    message = f"{end_sentence(f'{failure}: {exc}')} {missing_required_lib(package)}"
    return MissingLibrary(end_sentence(message), _format_install_hint(package))


def _format_install_hint(package: str) -> str:
    """Return a hint that says how to install the package for the running Python.

    The command varies: a Linux distribution's system Python forbids pip installs, and some Pythons lack pip.
    """
    import importlib.util
    import sysconfig

    python = shlex.quote(sys.executable)
    marker_path = os.path.join(sysconfig.get_path("stdlib"), "EXTERNALLY-MANAGED")
    if sys.prefix == sys.base_prefix and os.path.exists(marker_path):
        venv = shlex.quote(os.path.expanduser("~/placement-center-python"))
        packages = " ".join(dict.fromkeys([*ALL_PIP_PACKAGES.split(), package]))
        command = f"{python} -m venv {venv} && {venv}/bin/python -m pip install {packages}"
        return (
            "This Python does not allow installing packages. Create a virtual environment with"
            f" ``{command}``, then run the playbook with ``-e ansible_python_interpreter={venv}/bin/python``."
        )
    ensure_pip = "" if importlib.util.find_spec("pip") else f"{python} -m ensurepip && "
    command = f"{ensure_pip}{python} -m pip install {package}"
    return (
        f"Install the package with ``{command}``, or select a Python that has it with"
        " ``-e ansible_python_interpreter=PATH``."
    )


try:
    import tomllib
    from datetime import UTC
except ImportError as exc:
    raise ImportError(
        f"The modules of robustmq.placement_center need Python 3.11 or newer, but {sys.executable} is older."
        " Select a newer Python with -e ansible_python_interpreter=PATH."
    ) from exc


__all__ = ["UTC", "tomllib"]
