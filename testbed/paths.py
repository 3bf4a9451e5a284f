# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The testbed's paths. There is one state directory per host and one cache per user."""

import os
from pathlib import Path

TESTBED_DIR = Path(__file__).resolve().parent
STATE_DIR = Path(os.environ.get("PC_TESTBED_STATE", "/var/lib/robustmq-testbed")).resolve()
CACHE_DIR = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "robustmq-placement-center"

BIN_DIR = STATE_DIR / "bin"
CONFIG_DIR = STATE_DIR / "config"
LOGS_DIR = STATE_DIR / "logs"
PKI_DIR = STATE_DIR / "pki"
RUN_DIR = STATE_DIR / "run"
PID_FILES_DIR = RUN_DIR / "processes"
NODES_DIR = STATE_DIR / "nodes"
FINGERPRINT_FILE = STATE_DIR / "cluster.json"
KERNEL_SETTINGS_FILE = STATE_DIR / "kernel-settings.json"
# Kubelets before 1.30 cannot be configured to write elsewhere.
FIXED_POD_LOGS = Path("/var/log/pods")

REGISTRY_CERTIFICATE = PKI_DIR / "registry.crt"
ADMIN_KUBECONFIG = CONFIG_DIR / "admin.conf"
# The testbed itself uses this kubeconfig. Its user bypasses RBAC, so no binding can lock it out.
SYSTEM_KUBECONFIG = CONFIG_DIR / "super-admin.conf"


def write_config(name: str, content: str) -> Path:
    """Write a daemon's configuration file and return its path.

    An unchanged file is not rewritten, because kube-proxy exits whenever its file is written.
    """
    path = CONFIG_DIR / name
    if not path.exists() or path.read_text() != content:
        path.write_text(content)
    return path


def create_state_dirs() -> None:
    """Create the state directory and its subdirectories. Other users cannot access them."""
    STATE_DIR.mkdir(mode=0o700, parents=True, exist_ok=True)
    for folder in (BIN_DIR, CONFIG_DIR, LOGS_DIR, PKI_DIR, RUN_DIR, PID_FILES_DIR):
        folder.mkdir(exist_ok=True)
