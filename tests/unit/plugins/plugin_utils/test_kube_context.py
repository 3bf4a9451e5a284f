# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run keeps the kubeconfig context that it started with."""

from __future__ import annotations

import pathlib
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.login import auth
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.kube_context import (
    find_current_context,
)

A, B = "current-context: a@b\n", '{"current-context": "b"}'
POD = {"KUBERNETES_SERVICE_HOST": "10.0.0.1", "KUBERNETES_SERVICE_PORT": "443"}

CASES: list[tuple[str, t.Any, dict[str, str], str]] = [
    ("the default file", "", {}, "a@b"),
    ("the environment's", "", {"KUBECONFIG": "~/two"}, "b"),
    (
        "that of Ansible's modules goes before it",
        "",
        {"K8S_AUTH_KUBECONFIG": "~/two", "KUBECONFIG": "x"},
        "b",
    ),
    ("one that is named", "~/two", {"KUBECONFIG": "x"}, "b"),
    ("one of two has it", "~/two:~/none", {}, "b"),
    ("a host", "", {"K8S_AUTH_HOST": "https://h"}, ""),
    ("a context", "", {"K8S_AUTH_CONTEXT": "c"}, ""),
    ("the account of a pod", "", POD, ""),
    ("a file that is named, in a pod", "~/two", POD, "b"),
    ("UTF-16 with a second document", "~/windows", {}, "a@b"),
    ("a content, which stays as it is", {"current-context": "c"}, {}, ""),
    ("no kubeconfig", "~/odd", {}, ""),
]


@pytest.fixture(autouse=True)
def home(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HOME", str(tmp_path))
    (tmp_path / ".kube").mkdir()
    for name, text in ((".kube/config", A), ("two", B), ("odd", "- ["), ("token", "t")):
        (tmp_path / name).write_text(text)
    (tmp_path / "windows").write_text(f"{A}---\n{B}", encoding="utf-16")
    monkeypatch.setattr(auth, "SERVICE_ACCOUNT_FOLDER", str(tmp_path))


def test_a_pod_without_a_service_account_uses_the_kubeconfig(tmp_path: pathlib.Path) -> None:
    (tmp_path / "token").unlink()
    assert find_current_context("", POD) == "a@b"


@pytest.mark.parametrize("config, env, context", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_the_current_context_is_found(config: t.Any, env: dict[str, str], context: str) -> None:
    assert find_current_context(config, env) == context


def test_files_with_different_contexts_are_rejected(tmp_path: pathlib.Path) -> None:
    """kubectl takes the first, and Ansible's modules the last."""
    with pytest.raises(Refused) as caught:
        find_current_context("", {"KUBECONFIG": "~/.kube/config:~/two"})
    assert f"a@b ({tmp_path}/.kube/config), b ({tmp_path}/two)" in str(caught.value)
    assert "pc_context=a@b" in caught.value.hint
