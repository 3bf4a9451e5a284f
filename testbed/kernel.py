# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Record the kernel settings that the cluster changes, and restore them when the cluster is removed."""

import json
import shutil
from pathlib import Path

from testbed import cgroups, paths
from testbed.processes import run_command
from testbed.progress import log_progress

_SYSCTL_DIR = Path("/proc/sys")
_BOOT_ID = "kernel/random/boot_id"
# In the order of their restoration: a write to ip_forward also resets forwarding and accept_redirects.
_SYSCTL_PATTERNS = (
    # network.py
    "net/ipv4/ip_forward",
    "net/ipv4/conf/default/forwarding",
    "net/ipv4/conf/*/forwarding",
    "net/ipv4/conf/all/accept_redirects",
    "net/ipv4/conf/all/send_redirects",
    # the kubelet
    "kernel/keys/root_maxbytes",
    "kernel/keys/root_maxkeys",
    "kernel/panic",
    "kernel/panic_on_oops",
    "vm/overcommit_memory",
    "vm/panic_on_oom",
    # kube-proxy
    "net/netfilter/nf_conntrack_tcp_timeout_close_wait",
    "net/netfilter/nf_conntrack_tcp_timeout_established",
)


def load_conntrack_module() -> None:
    """Load connection tracking, unless the kernel has it already. kube-proxy sets its timeouts."""
    if not (_SYSCTL_DIR / "net/netfilter/nf_conntrack_max").exists() and shutil.which("modprobe"):
        run_command(["modprobe", "nf_conntrack"])


def record_settings() -> None:
    """Save the current settings in the state directory. Call this before anything changes them."""
    files = [path for pattern in _SYSCTL_PATTERNS for path in sorted(_SYSCTL_DIR.glob(pattern))]
    record = {
        "boot_id": (_SYSCTL_DIR / _BOOT_ID).read_text(),
        "sysctls": {str(path.relative_to(_SYSCTL_DIR)): path.read_text() for path in files},
        "controllers": sorted(cgroups.read_root_controllers()),
    }
    paths.KERNEL_SETTINGS_FILE.write_text(json.dumps(record))


def restore_settings() -> None:
    """Restore the recorded settings. Do nothing without a record, or if the machine has rebooted since."""
    try:
        record = json.loads(paths.KERNEL_SETTINGS_FILE.read_text())
    except (FileNotFoundError, json.JSONDecodeError):  # an incomplete record means that nothing was changed
        return
    if record["boot_id"] != (_SYSCTL_DIR / _BOOT_ID).read_text():
        return
    for name, value in record["sysctls"].items():
        path = _SYSCTL_DIR / name
        try:
            if path.exists() and path.read_text() != value:  # a network interface may be gone
                path.write_text(value)
        except OSError as error:
            log_progress(f"cannot restore {path} to {value.strip()}: {error.strerror}")
    cgroups.disable_root_controllers(cgroups.read_root_controllers() - set(record["controllers"]))
