# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Tests for the check of the machine. A folder stands in for /proc; `make vm` uses a real one."""

import os
import platform
import shutil
import socket
import types
from pathlib import Path

import pytest

from testbed import cgroups, machine, network, packages, paths, settings
from testbed.progress import TIMEOUT_SCALE_VARIABLE, CommandError, scale_timeout

HOST_NETWORK = "net:[1]"
# The default route, 10.0.0.0/8 and 10.232.5.0/24.
ROUTES = ["eth0 00000000 0 0 0 0 0 00000000", "vpn0 0000000A 0 0 0 0 0 000000FF"]
CONFLICTING_ROUTE = "vpn1 0005E80A 0 0 0 0 0 00FFFFFF"


def add_process(proc, pid, name, cgroup="0::/system.slice/k3s.service", namespace=HOST_NETWORK):
    (proc / pid / "ns").mkdir(parents=True)
    (proc / pid / "comm").write_text(f"{name}\n")
    (proc / pid / "cgroup").write_text(f"{cgroup}\n")
    if namespace:
        (proc / pid / "ns/net").symlink_to(namespace)


def write_table(path, *rows):
    path.parent.mkdir(exist_ok=True)
    path.write_text("\n".join(["header", *rows]))


@pytest.fixture(autouse=True)
def proc(tmp_path, monkeypatch):
    """Simulate a suitable machine, and return its /proc."""
    folder = tmp_path / "proc"
    add_process(folder, "self", "python3")
    (folder / "self/status").write_text("CapEff:\t000001fffeffffff\n")
    write_table(folder / "net/route", *ROUTES)
    write_table(folder / "net/tcp", "0: 3500007F:0035 00000000:0000 0A")  # systemd-resolved
    (tmp_path / "cgroup.controllers").write_text("cpuset cpu io memory pids")
    monkeypatch.setattr(machine, "_PROC", folder)
    monkeypatch.setattr(cgroups, "_CGROUP_ROOT", tmp_path)
    monkeypatch.setattr(paths, "CACHE_DIR", tmp_path / "cache")
    monkeypatch.setattr(platform, "system", lambda: "Linux")
    monkeypatch.setattr(platform, "machine", lambda: "x86_64")
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(network, "has_link", lambda _name: False)
    monkeypatch.setattr(packages, "can_install", lambda: True)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: types.SimpleNamespace(free=10**11))
    monkeypatch.setenv("PATH", "/usr/sbin:/usr/bin:/sbin:/bin")
    return folder


def list_problems():
    try:
        machine.check_requirements()
    except CommandError as error:
        return [line for line in str(error).splitlines() if line.startswith("- ")]
    return []


def test_one_error_lists_every_problem_and_nothing_is_created(proc, tmp_path, monkeypatch):
    assert list_problems() == []
    monkeypatch.setattr(platform, "machine", lambda: "aarch64")
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    (tmp_path / "cgroup.controllers").write_text("cpuset cpu io pids")
    add_process(proc, "7", "k3s-server")
    write_table(proc / "net/tcp6", f"0: {'0' * 32}:0035 {'0' * 32}:0000 0A")
    write_table(proc / "net/route", *ROUTES, CONFLICTING_ROUTE)
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: types.SimpleNamespace(free=0))
    monkeypatch.setenv(TIMEOUT_SCALE_VARIABLE, "slow")
    expected = ["aarch64", "sudo", "memory", "k3s-server, PID 7", "port 53", "10.232.5.0/24"]
    expected += ["XDG_CACHE_HOME", "PC_TESTBED_STATE", TIMEOUT_SCALE_VARIABLE]
    assert all(text in problem for text, problem in zip(expected, list_problems(), strict=True))
    assert not paths.CACHE_DIR.exists()


def test_another_operating_system_gets_one_message(proc, monkeypatch):
    shutil.rmtree(proc)
    monkeypatch.setattr(platform, "system", lambda: "Darwin")
    (problem,) = list_problems()
    assert "Darwin" in problem


def test_root_in_an_ordinary_container_is_rejected(proc):
    (proc / "self/status").write_text("CapEff:\t00000000a80425fb\n")
    (problem,) = list_problems()
    assert "container" in problem


@pytest.mark.parametrize(
    "cgroup, namespace, problem_count",
    [
        pytest.param("0::/system.slice/kubelet.service", HOST_NETWORK, 1, id="kubeadm"),
        pytest.param("0::/pc-testbed/daemons", HOST_NETWORK, 0, id="the testbed on cgroup v2"),
        pytest.param("8:pids:/pc-testbed/daemons\n4:memory:/\n0::/", HOST_NETWORK, 0, id="on cgroup v1"),
        pytest.param("0::/system.slice/docker-1.scope/kubelet.slice", "net:[2]", 0, id="kind"),
        pytest.param("0::/", None, 0, id="a zombie"),
    ],
)
def test_only_another_clusters_kubelet_on_the_host_is_a_problem(proc, cgroup, namespace, problem_count):
    add_process(proc, "7", "kubelet", cgroup, namespace)
    assert len(list_problems()) == problem_count


def test_the_ports_and_routes_of_an_existing_test_cluster_are_no_problem(proc, monkeypatch):
    write_table(proc / "net/tcp", f"0: 0100007F:{settings.ETCD_PORT:04X} 00000000:0000 0A")
    write_table(proc / "net/route", CONFLICTING_ROUTE)
    assert len(list_problems()) == 2
    monkeypatch.setattr(network, "has_link", lambda _name: True)
    assert list_problems() == []


def test_a_real_listener_is_found_in_the_kernels_table():
    with socket.create_server(("127.0.0.1", 0)) as server:
        assert server.getsockname() in machine.parse_listeners(Path("/proc/net/tcp").read_text())


@pytest.mark.parametrize("text, seconds", [("", 60), ("10", 600), ("1.5", 90)])
def test_one_variable_scales_the_timeouts(monkeypatch, text, seconds):
    monkeypatch.setenv(TIMEOUT_SCALE_VARIABLE, text)
    assert scale_timeout(60) == seconds


@pytest.mark.parametrize("text", ["0", "-1", "nan", "inf", "10x"])
def test_an_invalid_timeout_scale_is_rejected(monkeypatch, text):
    monkeypatch.setenv(TIMEOUT_SCALE_VARIABLE, text)
    with pytest.raises(CommandError, match=TIMEOUT_SCALE_VARIABLE):
        scale_timeout(60)
