# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the virtual machine's disk: Debian 12, and what the host has built and downloaded."""

import shlex
import shutil
import tempfile
from hashlib import sha256
from pathlib import Path

from testbed import compilers, packages, paths, programs
from testbed.processes import run_command
from tools import environment
from tools.support import interpreters
from tools.support.progress import log_progress, run_quietly

FOLDER = paths.CACHE_DIR / "vm"
USER = "newcomer"
AGENT_READY = "the agent is ready"
# The guest has no network, so it also gets the packages that the testbed would install.
_PACKAGES = (
    "apparmor ca-certificates dbus docker.io git linux-image-amd64 make python3 python3-venv sudo"
    " systemd-sysv udev"
)
# Compiling these under emulation would take minutes.
_PYTHON_PACKAGES = ("ansible", "cryptography", "jinja2", "jmespath", "packaging", "resolvelib", "yaml")
# Runs each line that arrives at the second serial port as a shell command.
_AGENT = f"""\
#!/bin/sh
exec <>/dev/ttyS1 >&0 2>&0
stty raw -echo clocal
echo {AGENT_READY} >/dev/console
while read -r line; do sh -c "$line" </dev/null; done
"""
_AGENT_UNIT = """\
[Unit]
After=docker.service
[Service]
ExecStart=/usr/local/sbin/agent
TasksMax=infinity
"""


def ensure_debian() -> Path:
    """Return the cached folder with an installed Debian 12. Create it with debootstrap if necessary."""
    testbed_packages = packages.parse_package_list((paths.TESTBED_DIR / "debian-packages.txt").read_text())
    names = ",".join([*_PACKAGES.split(), *testbed_packages])
    root = FOLDER / f"debian-{sha256(names.encode()).hexdigest()[:12]}"
    if not root.exists():
        log_progress("installing Debian 12 with debootstrap (once)")
        # In its own mount namespace, an interrupted debootstrap leaves nothing mounted in the folder.
        command = ["unshare", "--mount", "debootstrap", "--variant=minbase", f"--include={names}", "bookworm"]
        partial = FOLDER / "partial"
        shutil.rmtree(partial, ignore_errors=True)
        command += [str(partial), packages.find_debian_mirror()]
        run_quietly(command, "installing Debian 12", FOLDER / "debootstrap.log")
        run_command(["useradd", "--root", partial, "--create-home", "--shell=/bin/bash", USER])
        partial.rename(root)
    return root


def create_disk(debian: Path, disk: Path) -> None:
    """Write a root file system with Debian, the agent, the cluster's binaries and the Python environment."""
    binaries = programs.ensure_all_binaries()
    cached_folders = {_ensure_python_environment(), *(binary.parent for binary in binaries.values())}
    files = {
        "etc/fstab": "/dev/vda / ext4 defaults 0 0\n",
        "etc/hostname": "debian\n",
        "etc/hosts": "127.0.0.1 localhost debian\n",
        "etc/sudoers.d/newcomer": f"{USER} ALL=(ALL) NOPASSWD: ALL\n",
        "etc/systemd/system/agent.service": _AGENT_UNIT,
        "etc/systemd/system/multi-user.target.d/agent.conf": "[Unit]\nWants=agent.service\n",
        "usr/local/sbin/agent": _AGENT,
    }
    # The guest compiles nothing, but the names of the cached builds depend on the compilers' versions.
    for tool in ("go", "cargo"):
        version_line = shlex.quote(compilers.ensure_compiler(tool).version_line)
        files[f"usr/local/bin/{tool}"] = f'#!/bin/sh\n[ "$1" = version ] && printf %s {version_line}\n'

    log_progress("writing the virtual machine's disk")
    with tempfile.TemporaryDirectory(dir=FOLDER) as temporary:
        root = Path(temporary, "root")
        run_command(["cp", "--archive", "--link", debian, root])
        for folder in cached_folders:  # at the same path, because a Python environment cannot be moved
            parent = root / folder.parent.relative_to("/")
            parent.mkdir(parents=True, exist_ok=True)
            run_command(["cp", "--archive", "--link", folder, parent])
        for name, text in files.items():
            path = root / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.unlink(missing_ok=True)  # a hard link into the cached Debian
            path.write_text(text)
            path.chmod(0o755 if text.startswith("#!") else 0o644)
        disk.unlink(missing_ok=True)
        run_command(["mkfs.ext4", "-q", "-E", "lazy_itable_init=0", "-d", root, disk, "16G"])


def _ensure_python_environment() -> Path:
    """Return the environment that the guest will select: that of Debian's Python."""
    python = environment.find_python(interpreters.find_debian_12)
    folder = environment.ensure_environment(lambda: python)
    libraries = [folder / "lib/python3.11/site-packages" / name for name in _PYTHON_PACKAGES]
    run_command([python.path, "-m", "compileall", "-q", *libraries])
    return folder


def pack_checkout(archive: Path) -> None:
    """Write a tar file with the checkout's current files and their bytecode."""
    with tempfile.TemporaryDirectory(dir=FOLDER) as copy:
        listed = run_command(["git", "-C", environment.ROOT, "ls-files", "-z", "-co", "--exclude-standard"])
        listed_files = ["--null", "--ignore-failed-read", "--files-from=-"]
        run_command(["tar", "-C", environment.ROOT, *listed_files, "-cf", archive], listed.encode())
        run_command(["tar", "-C", copy, "-xf", archive])
        sources = [Path(copy, name) for name in ("plugins", "testbed", "tools")]
        run_command([interpreters.SYSTEM_BIN / "python3.11", "-m", "compileall", "-q", *sources])
        run_command(["tar", "-C", copy, "-cf", archive, "."])
