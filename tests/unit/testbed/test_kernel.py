# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for restoring the kernel settings. Folders stand in for the kernel; `make vm` uses a real one."""

import shutil

import pytest

from testbed import cgroups, kernel, paths


@pytest.fixture(autouse=True)
def root(tmp_path, monkeypatch):
    """Record the settings of a machine with cgroup v2, and then change them as the kubelet does."""
    files = {
        "kernel/random/boot_id": "first",
        "kernel/panic": "0",
        "net/ipv4/conf/veth1/forwarding": "0",
        "cgroup.controllers": "cpuset cpu memory hugetlb pids",
        "cgroup.subtree_control": "cpuset cpu memory pids",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    monkeypatch.setattr(kernel, "_SYSCTL_DIR", tmp_path)
    monkeypatch.setattr(cgroups, "_CGROUP_ROOT", tmp_path)
    monkeypatch.setattr(paths, "KERNEL_SETTINGS_FILE", tmp_path / "record")
    kernel.record_settings()
    (tmp_path / "kernel/panic").write_text("10")
    return tmp_path


def test_settings_are_restored_even_if_an_interface_is_gone(root):
    shutil.rmtree(root / "net/ipv4/conf/veth1")
    kernel.restore_settings()
    assert (root / "kernel/panic").read_text() == "0"


def test_only_the_missing_controller_is_enabled_and_later_disabled(root):
    control = root / "cgroup.subtree_control"
    cgroups.enable_root_controllers()
    assert control.read_text() == "+hugetlb"
    control.write_text("cpuset cpu memory hugetlb pids")
    kernel.restore_settings()
    assert control.read_text() == "-hugetlb"


@pytest.mark.parametrize(
    "name, text",
    [("kernel/random/boot_id", "second"), ("record", "{"), ("record", None)],
    ids=["after a reboot", "killed while recording", "a cluster without a record"],
)
def test_nothing_is_restored_without_a_valid_record(root, name, text):
    (root / name).unlink()
    if text:
        (root / name).write_text(text)
    kernel.restore_settings()
    assert (root / "kernel/panic").read_text() == "10"
