# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The error for a missing library has the command that installs it for the running Python."""

from __future__ import annotations

import datetime
import importlib
import importlib.util
import pathlib
import sys
import sysconfig
import typing as t
from collections.abc import Callable

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base import compat
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import MissingLibrary
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.hint_steps import (
    LITERAL,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.health import custom_checks
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.http import connections, transport
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.evidence import oc

from tests.support.messages import mentions

SERVER = {"host": "https://api.invalid", "api_key": "k"}  # opening a connection sends no request
PLUGIN_KUBECONFIG = {
    "current-context": "c",
    "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u"}}],
    "clusters": [{"name": "c", "cluster": {"server": SERVER["host"]}}],
    "users": [{"name": "u", "user": {"exec": {"command": "true"}}}],
}

# the module that cannot be imported, a call that needs it, the command that installs it
CASES: list[tuple[str, Callable[[], t.Any], str]] = [
    (
        "kubernetes",
        lambda: connections.open_connection({"kubeconfig": PLUGIN_KUBECONFIG}),
        "PYTHON -m pip install kubernetes",
    ),
    (
        "socks",
        lambda: connections.open_connection({**SERVER, "proxy": "socks5://proxy.invalid"}),
        "PYTHON -m pip install PySocks",
    ),
    (
        "jmespath",
        lambda: custom_checks.CustomChecks([{"that": "a", "says": "b"}]),
        "PYTHON -m pip install jmespath",
    ),
]


class ImportBlocker:
    """An import hook that does not find one module."""

    def __init__(self, name: str) -> None:
        self.name = name

    def find_spec(self, name: str, *_more: t.Any) -> None:
        if name == self.name or name.startswith(f"{self.name}."):
            raise ModuleNotFoundError(f"No module named {name!r}", name=name)


def hide_module(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    for loaded in [module for module in sys.modules if module == name or module.startswith(f"{name}.")]:
        monkeypatch.delitem(sys.modules, loaded)
    monkeypatch.setattr(sys, "meta_path", [ImportBlocker(name), *sys.meta_path])


@pytest.mark.parametrize("name, call, command", CASES, ids=[c[0].partition(".")[0] for c in CASES])
def test_a_missing_library_is_reported_with_its_install_command(
    name: str, call: Callable[[], t.Any], command: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    hide_module(name, monkeypatch)
    with pytest.raises(MissingLibrary) as caught:
        call()
    assert LITERAL.findall(caught.value.hint)[0] == command.replace("PYTHON", sys.executable)


def test_error_for_missing_urllib3_suggests_installing_the_kubernetes_package(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    for name in [name for name in sys.modules if name.partition(".")[0] == "kubernetes"]:
        monkeypatch.delitem(sys.modules, name)
    hide_module("urllib3", monkeypatch)
    with pytest.raises(MissingLibrary, match="urllib3") as caught:
        transport.Transport({"host": "https://h", "api_key": "k"}, 1)
    assert f"{sys.executable} -m pip install kubernetes" in caught.value.hint


def test_missing_kubernetes_core_is_reported_with_its_install_command(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    hide_module("ansible_collections.kubernetes", monkeypatch)
    with pytest.raises(MissingLibrary) as caught:
        connections.open_connection(SERVER)
    assert LITERAL.findall(caught.value.hint) == ["ansible-galaxy collection install kubernetes.core"]


def test_missing_openshift_client_is_reported_with_its_package_name(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        oc,
        "OPENSHIFT_CLIENT_IMPORT_ERROR",
        ModuleNotFoundError("No module named 'openshift_client'", name="openshift_client"),
    )
    with pytest.raises(MissingLibrary) as caught:
        oc.find_cli_binary(None)
    assert "-m pip install openshift-client" in caught.value.hint


def test_an_old_python_is_reported_with_the_required_version(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(datetime, "UTC")
    facts = ("3.11", sys.executable, "-e ansible_python_interpreter=PATH")
    with pytest.raises(ImportError, check=lambda error: mentions(error, *facts)):
        importlib.reload(compat)


def test_missing_library_hint_suggests_a_venv_if_python_is_externally_managed(
    monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path
) -> None:
    """As on Debian 12 and Ubuntu 24.04: error: externally-managed-environment."""
    (tmp_path / "EXTERNALLY-MANAGED").touch()
    monkeypatch.setattr(sysconfig, "get_path", lambda _name: str(tmp_path))
    monkeypatch.setattr(sys, "prefix", sys.base_prefix)
    hint = compat.build_missing_library_error("no", ImportError("x", name="kubernetes")).hint
    assert (
        LITERAL.findall(hint)[0].startswith(f"{sys.executable} -m venv ")
        and "ansible_python_interpreter=" in hint
    )


def test_missing_library_hint_suggests_ensurepip_first_if_python_has_no_pip(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(importlib.util, "find_spec", lambda _name: None)
    hint = compat.build_missing_library_error("no", ImportError("x", name="kubernetes")).hint
    assert f"{sys.executable} -m ensurepip && {sys.executable} -m pip install kubernetes" in LITERAL.findall(
        hint
    )


def test_missing_library_hint_quotes_a_python_path_that_contains_a_space(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(sys, "executable", "/opt/my python/bin/python3")
    hint = compat.build_missing_library_error("no", ImportError("x", name="kubernetes")).hint
    assert LITERAL.findall(hint)[0].startswith("'/opt/my python/bin/python3' -m pip")
