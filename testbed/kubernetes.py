# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""How to call the programs of a Kubernetes release.

A release is named by one path, ``kube``. That is either the single binary that the testbed compiles, or the
kubectl in a folder that has one file for each program.
"""

import re
from functools import cache
from pathlib import Path

from testbed.processes import run
from testbed.progress import Failure

_SINGLE_BINARY = "kube"


def command(kube: Path, program: str) -> list[str]:
    """Return the command that starts a program, such as kubelet or etcd."""
    return [str(kube), program] if kube.name == _SINGLE_BINARY else [str(kube.with_name(program))]


@cache
def version(kube: Path) -> str:
    """Return the release's version, for example 1.29.4."""
    output = run([*command(kube, "kubeadm"), "version", "--output=short"])
    found = re.match(r"v(\d+\.\d+\.\d+)", output)
    if not found:
        raise Failure(f"the kubeadm of {kube} printed no version: {output}")
    return found[1]


def minor(kube: Path) -> int:
    """Return the release's minor number, for example 29."""
    return int(version(kube).split(".")[1])
