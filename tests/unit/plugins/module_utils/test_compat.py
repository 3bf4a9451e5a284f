# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is missing is told with the line to type, for the Python that runs the module."""

from __future__ import annotations

import datetime
import importlib
import importlib.util
import pathlib
import subprocess
import sys
import sysconfig
import typing as t
import zipfile

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils import compat
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster import custom_checks
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import MissingLibrary
from ansible_collections.robustmq.placement_center.plugins.module_utils.evidence import oc
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s import connections, transport

from tests.messages import mentions

OTHER = {"kubeconfig": {"clusters": []}, "proxy": "http://p"}  # not plain, so kubernetes.core is needed

# the module that cannot be imported, who wants it, what is to be typed
CASES: list[tuple[str, t.Callable[[], t.Any], str]] = [
    (
        "kubernetes",
        lambda: connections.connect_with_kubernetes_core(OTHER),
        "PYTHON -m pip install kubernetes, or ",
    ),
    (
        "ansible_collections.kubernetes.core.plugins.module_utils.k8s",
        lambda: connections.connect_with_kubernetes_core(OTHER),
        "ansible-galaxy collection install kubernetes.core",
    ),
    (
        "jmespath",
        lambda: custom_checks.CustomChecks([{"that": "a", "says": "b"}]),
        "PYTHON -m pip install jmespath, or ",
    ),
]


class Refuses:
    """An import hook that does not find one module."""

    def __init__(self, name: str) -> None:
        self.name = name

    def find_spec(self, name: str, *_more: t.Any) -> None:
        if name == self.name or name.startswith(f"{self.name}."):
            raise ModuleNotFoundError(f"No module named {name!r}", name=name)


def without(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    for loaded in [each for each in sys.modules if each == name or each.startswith(f"{name}.")]:
        monkeypatch.delitem(sys.modules, loaded)
    monkeypatch.setattr(sys, "meta_path", [Refuses(name), *sys.meta_path])


@pytest.mark.parametrize("name, act, typed", CASES, ids=[c[0].partition(".")[0] for c in CASES])
def test_a_library_is_missing(
    name: str, act: t.Callable[[], t.Any], typed: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    without(name, monkeypatch)
    with pytest.raises(MissingLibrary) as caught:
        act()
    assert caught.value.hint.startswith(typed.replace("PYTHON", sys.executable)), caught.value.full_message


def test_what_the_client_brings_along_is_not_asked_for_by_name(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        connections, "URLLIB3_IMPORT_ERROR", ModuleNotFoundError("No module named 'urllib3'", name="urllib3")
    )
    with pytest.raises(MissingLibrary, match="urllib3") as caught:
        transport.Transport({"host": "https://h", "api_key": "k"}, 1)
    assert f"{sys.executable} -m pip install kubernetes" in caught.value.hint


def test_the_program_that_collects(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        oc,
        "OPENSHIFT_CLIENT_IMPORT_ERROR",
        ModuleNotFoundError("No module named 'openshift_client'", name="openshift_client"),
    )
    with pytest.raises(MissingLibrary) as caught:
        oc.find_cli_binary(None)
    assert "-m pip install openshift-client" in caught.value.hint


def test_an_old_python_is_called_that(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(datetime, "UTC")
    facts = ("3.11", sys.executable, "-e ansible_python_interpreter=PATH")
    with pytest.raises(ImportError, check=lambda error: mentions(error, *facts)):
        importlib.reload(compat)


def test_a_distributions_own_python_takes_nothing_and_is_not_asked_to(
    monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path
) -> None:
    """As on Debian 12 and Ubuntu 24.04: error: externally-managed-environment."""
    (tmp_path / "EXTERNALLY-MANAGED").touch()
    monkeypatch.setattr(sysconfig, "get_path", lambda _name: str(tmp_path))
    monkeypatch.setattr(sys, "prefix", sys.base_prefix)
    hint = compat.build_missing_library_error("no", ImportError("x", name="kubernetes")).hint
    assert hint.startswith(f"{sys.executable} -m venv ") and "ansible_python_interpreter=" in hint


def test_a_python_without_pip_gets_one_first(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(importlib.util, "find_spec", lambda _name: None)
    hint = compat.build_missing_library_error("no", ImportError("x", name="kubernetes")).hint
    assert hint.startswith(f"{sys.executable} -m ensurepip && {sys.executable} -m pip install kubernetes")


def test_a_path_with_a_space_can_be_typed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "executable", "/opt/my python/bin/python3")
    assert compat.build_missing_library_error("no", ImportError("x", name="kubernetes")).hint.startswith(
        "'/opt/my python/bin/python3' -m pip"
    )


COUNTING = """
import sys
sys.path.insert(0, sys.argv[1])
from library import compat
compat.avoid_double_compilation()
sys.addaudithook(lambda event, given: event == "compile" and print(given[1]))
from library.part import file
print(file.__file__)
"""


def test_a_file_of_the_archive_is_compiled_once_and_knows_its_name(tmp_path: pathlib.Path) -> None:
    path = tmp_path / "payload.zip"
    with zipfile.ZipFile(path, "w") as archive:
        for file in pathlib.Path(compat.__file__).parent.glob("*.py"):
            archive.write(file, f"library/{file.name}")
        for name in ("__init__", "part/__init__", "part/file"):
            archive.writestr(f"library/{name}.py", "")

    said = subprocess.check_output([sys.executable, "-c", COUNTING, path], text=True)
    assert said.split() == [f"{path}/library/part/{name}.py" for name in ("__init__", "file", "file")]
