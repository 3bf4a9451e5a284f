# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Start and stop the virtual machine, and run commands in it through a serial port."""

import os
import secrets
import shlex
import socket
import subprocess
import time

from testbed import paths
from testbed.progress import TIMEOUT_SCALE_VARIABLE
from tools.support.progress import ToolError, log_progress
from tools.vm import image
from tools.vm.image import FOLDER, USER

CHECKOUT = f"/home/{USER}/checkout"
_DISK = FOLDER / "disk.img"
_SHARED_FOLDER = FOLDER / "shared"
_CONSOLE_LOG = FOLDER / "console.log"
_AGENT_SOCKET = FOLDER / "agent.sock"
_MONITOR_SOCKET = FOLDER / "monitor.sock"
_BOOT_TIMEOUT_SECONDS = 20 * 60
_SILENCE_TIMEOUT_SECONDS = 60 * 60
# The last two options only make the emulation faster.
_KERNEL_OPTIONS = "root=/dev/vda rw console=ttyS0 mitigations=off tsc=reliable"


def is_running() -> bool:
    """Return whether the virtual machine of this or an earlier run is running."""
    with socket.socket(socket.AF_UNIX) as monitor:
        return monitor.connect_ex(str(_MONITOR_SOCKET)) == 0


def start() -> None:
    """Boot a new disk under software emulation, and wait until the guest accepts commands."""
    _SHARED_FOLDER.mkdir(parents=True, exist_ok=True)
    debian = image.ensure_debian()
    image.create_disk(debian, _DISK)
    (kernel,), (initrd,) = debian.glob("boot/vmlinuz-*"), debian.glob("boot/initrd.img-*")
    command = [
        "qemu-system-x86_64", "-nodefaults", "-display", "none", "-nic", "none", "-no-reboot",
        "-accel", "tcg", "-smp", "1", "-m", "4G", "-device", "virtio-rng-pci",
        # While the guest computes, its clock counts a nanosecond per instruction. With the host's clock, a
        # busy host makes Kubernetes' TLS handshakes time out, and their retries never end.
        "-icount", "shift=0", "-rtc", "clock=vm",
        "-kernel", str(kernel), "-initrd", str(initrd), "-append", _KERNEL_OPTIONS,
        "-drive", f"file={_DISK},format=raw,if=virtio,cache=unsafe",
        "-virtfs", f"local,path={_SHARED_FOLDER},mount_tag=shared,security_model=none,readonly=on",
        "-serial", "stdio", "-serial", f"unix:{_AGENT_SOCKET},server=on,wait=off",
        "-monitor", f"unix:{_MONITOR_SOCKET},server=on,wait=off",
    ]  # fmt: skip
    log_progress(f"booting; the console's output is in {_CONSOLE_LOG}")
    with _CONSOLE_LOG.open("wb") as log:
        qemu = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, process_group=0)
    deadline = time.monotonic() + _BOOT_TIMEOUT_SECONDS
    while image.AGENT_READY not in _CONSOLE_LOG.read_text(errors="replace"):
        if qemu.poll() is not None or time.monotonic() > deadline:
            qemu.kill()
            raise ToolError(f"The virtual machine did not boot. See {_CONSOLE_LOG}.")
        time.sleep(1)


def stop() -> None:
    """Power the virtual machine off if it is running, and delete its disk."""
    with socket.socket(socket.AF_UNIX) as monitor:
        if monitor.connect_ex(str(_MONITOR_SOCKET)) == 0:
            monitor.sendall(b"quit\n")
            monitor.makefile("rb").read()  # until qemu has exited
    _DISK.unlink(missing_ok=True)


def copy_checkout() -> None:
    """Give the guest's user the checkout's current files."""
    image.pack_checkout(_SHARED_FOLDER / "checkout.tar")
    run_as_root(
        "mountpoint -q /mnt || mount -t 9p -o trans=virtio,msize=512000 shared /mnt;"
        f" mkdir -p {CHECKOUT}; tar -C {CHECKOUT} -xf /mnt/checkout.tar; chown -R {USER}: {CHECKOUT}"
    )


def run(script: str) -> tuple[int, str]:
    """Run a one-line shell script as the guest's user, in the checkout. Return its exit code and output.

    In the script, ``$SUDO`` is sudo with the variables that the emulation and the copied cache need.
    """
    scale = os.environ.get(TIMEOUT_SCALE_VARIABLE) or "10"
    sudo = f"sudo {TIMEOUT_SCALE_VARIABLE}={scale} XDG_CACHE_HOME={paths.CACHE_DIR.parent}"
    login = ["runuser", "--login", USER, "-c", f"set -e; cd {CHECKOUT}; SUDO={shlex.quote(sudo)}; {script}"]
    print(f"    $ {script}", flush=True)
    return _send(shlex.join(login))


def run_as_root(script: str) -> str:
    """Run a one-line shell script as root, and return its output.

    :raises ToolError: a command in the script failed.
    """
    exit_code, output = _send(shlex.join(["sh", "-ec", script]), is_quiet=True)
    if exit_code:
        raise ToolError(f"`{script}` failed in the virtual machine:\n{output}")
    return output


def _send(command: str, is_quiet: bool = False) -> tuple[int, str]:
    marker = secrets.token_hex(8)  # separates this output from that of an interrupted run
    output = ""
    with socket.socket(socket.AF_UNIX) as agent:
        agent.settimeout(_SILENCE_TIMEOUT_SECONDS)
        agent.connect(str(_AGENT_SOCKET))
        agent.sendall(f"echo {marker}; {command}; echo {marker} $?\n".encode())
        lines = agent.makefile(errors="replace")
        next((line for line in lines if marker in line), None)
        for line in lines:
            text, is_last, exit_code = line.partition(marker)
            output += text
            if is_last:
                return int(exit_code), output
            if not is_quiet:
                print(f"    {line}", end="", flush=True)
    raise ToolError(f"The virtual machine has stopped. See {_CONSOLE_LOG}.")
