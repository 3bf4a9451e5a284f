# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Build the commands that start the components of a Kubernetes release.

One path, ``kube``, identifies a release. It is either the single binary that the testbed compiles, or the
kubectl in a directory that has one binary per component.
"""

import re
from functools import cache
from pathlib import Path

from testbed.processes import run_command
from testbed.progress import CommandError

_SINGLE_BINARY = "kube"


def build_command(kube: Path, program: str) -> list[str]:
    """Return the command that starts a program, such as kubelet or etcd."""
    return [str(kube), program] if kube.name == _SINGLE_BINARY else [str(kube.with_name(program))]


@cache
def read_version(kube: Path) -> str:
    """Return the release's version, for example 1.29.4."""
    output = run_command([*build_command(kube, "kubeadm"), "version", "--output=short"])
    match = re.match(r"v(\d+\.\d+\.\d+)", output)
    if not match:
        raise CommandError(f"Cannot read the Kubernetes version of {kube}. kubeadm printed: {output}")
    return match[1]


def read_minor_version(kube: Path) -> int:
    """Return the release's minor number, for example 29."""
    return int(read_version(kube).split(".")[1])
