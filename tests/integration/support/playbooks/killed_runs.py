# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A module in a process of its own that dies right after one of its writes.

It dies after the first one that no run before it has died after. So all runs together are killed after every
write of every action, however quick the machine is.
"""

from __future__ import annotations

import contextlib
import importlib
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import typing as t
from unittest import mock

from ansible_collections.robustmq.placement_center.plugins.module_utils.connection import AUTH_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.context import (
    CLUSTER_SPEC,
    ModuleContext,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operation.stepwise import (
    StepwiseOperation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.act import Replacement
from ansible_collections.robustmq.placement_center.plugins.module_utils.replace.model import WriteNote

from tests.integration.support.cluster import COLLECTION, NAME, Cluster, Object, kubectl

ROOT = pathlib.Path(__file__).parents[4]
QUIET_OPTIONS: Object = {"receipt_dest": "", "progress_file": "/dev/stderr"}  # which is told where it fails
WRITE_VERBS = ("apply", "create", "patch", "delete")


def run_replace_until_killed(cluster: Cluster, ordinal: int, died: t.Iterable[str], **options: t.Any) -> str:
    """One run of a replacement."""
    return run_until_killed(cluster, "pc_replace_member", died, ordinal=ordinal, **options)


def rerun_until_complete(cluster: Cluster, module: str, **options: t.Any) -> list[str]:
    """Run a module until it ends by itself; returns the writes after which it has died."""
    died: list[str] = []
    while write := run_until_killed(cluster, module, died, **options):
        died.append(write)
    return died


def run_until_killed(cluster: Cluster, module: str, died: t.Iterable[str], **options: t.Any) -> str:
    """Begin an operation, or go on with it. Returns the write after which it has died, or nothing where it
    has come to its end.

    :param died: after which writes runs before it have died.
    """
    given = {"namespace": cluster.namespace, **QUIET_OPTIONS, **options}
    done = subprocess.run(
        [sys.executable, "-m", __name__, module, json.dumps(given), *died],
        capture_output=True,
        text=True,
        check=False,
        timeout=300,
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": os.pathsep.join(filter(None, sys.path))},
    )
    killed = done.returncode == -signal.SIGKILL
    assert killed or done.returncode == 0, done.stdout + done.stderr
    if killed:  # who waits for the end of a dead holder's Lease is seen elsewhere
        kubectl("delete", "lease", f"{NAME}-operation", "-n", cluster.namespace, "--ignore-not-found")
    return done.stdout.strip()


@contextlib.contextmanager
def kill_after_new_write(died: t.Container[str]) -> t.Iterator[None]:
    """End this process as ``kill -9`` does, once the API server has taken a write that is none of these."""
    act, step, send = Replacement.act, StepwiseOperation.act, Kube._request_json
    under_way = [""]

    def die(write: str) -> None:
        if write not in died:
            print(write, flush=True)
            os.kill(os.getpid(), signal.SIGKILL)

    def stepping(operation: StepwiseOperation, action: t.Any, state: t.Any) -> bool:
        wrote = step(operation, action, state)
        if wrote:
            die(f"{type(action).__name__}: {re.sub('pvc-[-0-9a-f]+|[0-9]+', 'N', action.description)}")
        return wrote

    def acting(operation: Replacement, action: t.Any, state: t.Any) -> bool:
        phase = action.record.phase if isinstance(action, WriteNote) and action.record else ""
        under_way[0] = f"{type(action).__name__} {phase}".strip()
        try:
            return act(operation, action, state)
        finally:
            under_way[0] = ""

    def sending(kube: Kube, method: str, path: str, doing: str, *rest: t.Any, **how: t.Any) -> t.Any:
        answer = send(kube, method, path, doing, *rest, **how)
        verb, kind = doing.split()[:2]
        body = rest[0] if rest and rest[0] else {}
        rehearsed = "dryRun=" in path or "dryRun" in body
        if under_way[0] and verb in WRITE_VERBS and kind != "Lease" and not rehearsed:
            fields = " ".join(body.get("spec", ())) if verb == "patch" else ""
            if kind == "Pod":  # a member's, the one that holds it, or one that opens a copy
                fields = "a member's" if doing[-2:-1] == "-" else "the hold" if doing.endswith("hold") else ""
            die(f"{under_way[0]}: {verb} {kind} {fields}".strip())
        return answer

    with (
        mock.patch.object(Replacement, "act", acting),
        mock.patch.object(StepwiseOperation, "act", stepping),
        mock.patch.object(Kube, "_request_json", sending),
    ):
        yield


def main(name: str, given: str, *died: str) -> None:
    """One run."""
    module = importlib.import_module(f"ansible_collections.{COLLECTION}.plugins.modules.{name}")
    usual = {key: option.get("default") for key, option in (AUTH_SPEC | CLUSTER_SPEC | module.SPEC).items()}
    job = ModuleContext({**usual, **json.loads(given)}, False)
    with mock.patch.object(module, "run") as start:
        module.main()
    work = start.call_args.args[0]
    with kill_after_new_write(died):
        try:
            work(job)
        except PcError as exc:
            sys.exit(f"{exc.reason}: {exc} ({exc.hint})")


if __name__ == "__main__":
    main(*sys.argv[1:])
