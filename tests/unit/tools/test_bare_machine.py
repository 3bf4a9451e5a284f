# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""On a machine without the Debian packages, each make target installs them before it uses them.

A test cannot uninstall packages. So PATH is one nearly empty folder, to which a script named apt-get adds the
packages' commands.
"""

import os
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from testbed import cleanup, cluster, compilers, packages, paths, programs
from testbed.progress import CommandError
from tools import environment
from tools.checks import testbed_checks
from tools.support import apt

COMMANDS = packages.parse_package_list((paths.TESTBED_DIR / "debian-packages.txt").read_text())
# Like the real apt-get, the script fails while another one is running.
APT_GET = """
mkdir "$PATH/lock" || exit 100
echo "$1" >> "$PATH/apt.log"
sleep 0.05
for word; do
    if [ "$1" = download ]; then : > package.deb
    elif [ -d "$PATH/packages/$word" ]; then cp "$PATH/packages/$word"/* "$PATH"
    fi
done
rmdir "$PATH/lock"
"""


class FirstStepReached(Exception):
    """Ends a command before it touches the real test cluster."""


def write_script(path, text=""):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


@pytest.fixture(autouse=True)
def bin_folder(tmp_path, monkeypatch):
    folder = tmp_path / "bin"
    write_script(folder / "apt-get", APT_GET)
    for package, command in COMMANDS.items():
        write_script(folder / "packages" / package / Path(command).name)
    for command in ("cp", "env", "git", "mkdir", "rmdir", "sleep"):
        (folder / command).symlink_to(str(shutil.which(command)))
    monkeypatch.setenv("PATH", str(folder))
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(paths, "CACHE_DIR", tmp_path / "cache")
    monkeypatch.setattr(compilers, "ensure_compiler", compilers.ensure_compiler.__wrapped__)
    return folder


def test_testbed_checks_install_the_missing_programs_that_the_go_and_rust_tests_call(bin_folder):
    write_script(bin_folder / "gofmt")
    write_script(bin_folder / "go", 'echo 1.27; [ "$1" != test ] || { mkfs.xfs && mkfs.ext4 && losetup; }')
    write_script(bin_folder / "cargo", 'echo 1.100; [ "$1" != test ] || env kill')
    testbed_checks.main("test")
    assert (paths.CACHE_DIR / "testbed-test.passed").exists()


@pytest.mark.parametrize(
    "run_target, first_step, needed",
    [
        (cluster.ensure_running, (programs, "ensure_all_binaries"), ["containerd", "curl", "mkfs.xfs"]),
        (cleanup.tear_down, (cleanup, "kill_all"), ["ip", "losetup", "nft"]),
    ],
    ids=["up", "down"],
)
def test_the_testbed_installs_packages_before_its_first_step(run_target, first_step, needed, monkeypatch):
    def stop(*_arguments):
        raise FirstStepReached

    monkeypatch.setattr(*first_step, stop)
    with pytest.raises(FirstStepReached):
        run_target()
    assert [command for command in needed if not shutil.which(command)] == []


def test_parallel_stages_run_apt_one_at_a_time_and_install_a_package_once(bin_folder):
    write_script(bin_folder / "dpkg-deb", 'mkdir "$3"')
    with ThreadPoolExecutor(4) as pool:
        stages = [
            pool.submit(packages.install_missing, "openssl"),
            pool.submit(packages.install_missing, "openssl"),
            pool.submit(packages.ensure_unpacked, "prometheus"),
            pool.submit(apt.install_packages, environment.REQUIREMENTS / "browser-packages.txt"),
        ]
    assert [stage.exception() for stage in stages] == [None] * 4
    assert (bin_folder / "apt.log").read_text().count("install") == 2
    assert not shutil.which("containerd")


def test_only_testbed_packages_py_calls_apt_get():
    command = ["git", "grep", "-l", '"apt-get"', "--", "*.py", f":!*/{Path(__file__).name}"]
    assert subprocess.check_output(command, cwd=environment.ROOT, text=True).split() == [
        "testbed/packages.py"
    ]


def test_installing_debian_python_packages_prints_to_stderr_and_nothing_to_stdout(capsys):
    apt.install_packages(environment.REQUIREMENTS / "debian-packages.txt")
    output = capsys.readouterr()
    assert output.out == "" and "python3-venv" in output.err


def test_installing_debian_packages_without_root_fails_and_names_the_missing_packages(
    bin_folder, monkeypatch
):
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    with pytest.raises(CommandError, match="xfsprogs"):
        packages.install_missing()
    assert not (bin_folder / "apt.log").exists()
