# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run keeps the kubeconfig context that it started with."""

from __future__ import annotations

import pathlib
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import auth
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.variables.kube_context import (
    find_current_context,
)

CONFIG_A, CONFIG_B = "current-context: a@b\n", '{"current-context": "b"}'
POD_ENV = {"KUBERNETES_SERVICE_HOST": "10.0.0.1", "KUBERNETES_SERVICE_PORT": "443"}

CASES: list[tuple[str, t.Any, dict[str, str], str]] = [
    ("the default file", "", {}, "a@b"),
    ("KUBECONFIG", "", {"KUBECONFIG": "~/two"}, "b"),
    (
        "K8S_AUTH_KUBECONFIG takes precedence over KUBECONFIG",
        "",
        {"K8S_AUTH_KUBECONFIG": "~/two", "KUBECONFIG": "x"},
        "b",
    ),
    ("a named file", "~/two", {"KUBECONFIG": "x"}, "b"),
    ("only one of two files has a context", "~/two:~/none", {}, "b"),
    ("a host", "", {"K8S_AUTH_HOST": "https://h"}, ""),
    ("a context", "", {"K8S_AUTH_CONTEXT": "c"}, ""),
    ("the service account of a pod", "", POD_ENV, ""),
    ("a named file, in a pod", "~/two", POD_ENV, "b"),
    ("UTF-16 with a second document", "~/windows", {}, "a@b"),
    ("inline kubeconfig content, which cannot change", {"current-context": "c"}, {}, ""),
    ("a file that is not a kubeconfig", "~/odd", {}, ""),
]


@pytest.fixture(autouse=True)
def home(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / ".kube").mkdir()
    for name, text in ((".kube/config", CONFIG_A), ("two", CONFIG_B), ("odd", "- ["), ("token", "t")):
        (tmp_path / name).write_text(text)
    (tmp_path / "windows").write_text(f"{CONFIG_A}---\n{CONFIG_B}", encoding="utf-16")
    monkeypatch.setattr(auth, "SERVICE_ACCOUNT_FOLDER", str(tmp_path))


def test_run_in_a_pod_without_a_service_account_token_uses_the_kubeconfigs_current_context(
    tmp_path: pathlib.Path,
) -> None:
    (tmp_path / "token").unlink()
    assert find_current_context("", POD_ENV) == "a@b"


@pytest.mark.parametrize("config, env, context", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_current_context_is_read_from_the_kubeconfig_that_the_modules_use(
    config: t.Any, env: dict[str, str], context: str
) -> None:
    assert find_current_context(config, env) == context


def test_kubeconfig_files_with_different_current_contexts_are_rejected(tmp_path: pathlib.Path) -> None:
    """kubectl would use the first file's context, and Ansible's modules would use the last file's."""
    with pytest.raises(Refused) as caught:
        find_current_context("", {"KUBECONFIG": "~/.kube/config:~/two"})
    assert f"a@b ({tmp_path}/.kube/config), b ({tmp_path}/two)" in str(caught.value)
    assert "pc_context=a@b" in caught.value.hint
