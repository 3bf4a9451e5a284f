# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the pinned conda-forge packages and the commands that start their binaries."""

import json
from pathlib import Path

import pytest

from testbed import conda, kubernetes, paths
from testbed.progress import CommandError


def test_component_command_supports_single_and_separate_binaries():
    assert kubernetes.build_command(Path("/cache/a/kube"), "kubelet") == ["/cache/a/kube", "kubelet"]
    assert kubernetes.build_command(Path("/cache/b/kubectl"), "kubelet") == ["/cache/b/kubelet"]


def test_unpinned_version_error_lists_the_available_versions():
    with pytest.raises(CommandError, match=r"1\.28.*1\.29.*1\.34"):
        conda.install_kubernetes("1.28")


def test_a_download_without_micromamba_fails_and_leaves_no_files(tmp_path, monkeypatch):
    monkeypatch.setattr(paths, "CACHE_DIR", tmp_path)
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(CommandError, match="micromamba"):
        conda.install_kubernetes("1.29")
    assert list(tmp_path.iterdir()) == []


def test_a_package_must_have_the_pinned_checksum(tmp_path):
    (tmp_path / "conda-meta").mkdir()
    (tmp_path / "conda-meta" / "etcd-1.0-h0.json").write_text(json.dumps({"sha256": "abc"}))
    conda.verify_checksums([conda.Package("etcd", "1.0", "h0", "abc")], tmp_path)
    with pytest.raises(CommandError, match=r"abc.*def"):
        conda.verify_checksums([conda.Package("etcd", "1.0", "h0", "def")], tmp_path)
