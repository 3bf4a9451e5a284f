# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The pinned conda-forge packages, and the commands that start their programs."""

import json
from pathlib import Path

import pytest

from testbed import conda, kubernetes, paths
from testbed.progress import Failure


def test_each_kind_of_release_has_its_own_command():
    assert kubernetes.command(Path("/cache/a/kube"), "kubelet") == ["/cache/a/kube", "kubelet"]
    assert kubernetes.command(Path("/cache/b/kubectl"), "kubelet") == ["/cache/b/kubelet"]


def test_a_version_that_is_not_pinned_is_rejected_with_the_choices():
    with pytest.raises(Failure, match=r"1\.28.*1\.29.*1\.34"):
        conda.kubernetes("1.28")


def test_a_download_without_micromamba_fails_and_leaves_nothing(tmp_path, monkeypatch):
    monkeypatch.setattr(paths, "CACHE", tmp_path)
    monkeypatch.setenv("PATH", str(tmp_path))
    with pytest.raises(Failure, match="micromamba"):
        conda.kubernetes("1.29")
    assert list(tmp_path.iterdir()) == []


def test_a_package_must_have_the_pinned_checksum(tmp_path):
    (tmp_path / "conda-meta").mkdir()
    (tmp_path / "conda-meta" / "etcd-1.0-h0.json").write_text(json.dumps({"sha256": "abc"}))
    conda.verify_checksums([conda.Package("etcd", "1.0", "h0", "abc")], tmp_path)
    with pytest.raises(Failure, match=r"abc.*def"):
        conda.verify_checksums([conda.Package("etcd", "1.0", "h0", "def")], tmp_path)
