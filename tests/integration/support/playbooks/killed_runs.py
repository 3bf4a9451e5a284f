# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run a module in a subprocess that kills itself right after one of its API writes.

Each run is killed after the first write at which no earlier run was killed. A series of runs therefore covers
every write of every action, regardless of the machine's speed.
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
from collections.abc import Container, Iterable, Iterator
from unittest import mock

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import PcError
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.options import ModuleOptions
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.connection import AUTH_SPEC
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.context import (
    CLUSTER_SPEC,
    ModuleContext,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.stepwise import (
    StepwiseOperation,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.k8s.client import Kube
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.model import (
    SaveReplacementRecord,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.replace.run import (
    VolumeReplacement,
)

from tests.integration.support.cluster import COLLECTION, NAME, Cluster, Object, kubectl

ROOT = pathlib.Path(__file__).parents[4]
QUIET_OPTIONS: Object = {"receipt_dest": "", "progress_file": "/dev/stderr"}  # a failure shows stderr
WRITE_VERBS = ("apply", "create", "patch", "delete")
# Module -> the kinds after whose writes it is killed. The other modules are killed after each action.
KILL_KINDS = {
    "pc_apply": ("Service", "Endpoints", "EndpointSlice"),
    "pc_partition_step": ("Pod",),
    "pc_restart": ("Pod",),
    "pc_broker": ("Secret", "ConfigMap", "NetworkPolicy", "Service", "StatefulSet", "PersistentVolumeClaim"),
}


def run_replace_until_killed(
    cluster: Cluster, ordinal: int, kill_points: Iterable[str], **options: t.Any
) -> str:
    """Call ``run_until_killed`` for ``pc_replace_member`` on this member."""
    return run_until_killed(cluster, "pc_replace_member", kill_points, ordinal=ordinal, **options)


def rerun_until_complete(cluster: Cluster, module: str, **options: t.Any) -> list[str]:
    """Rerun a module until a run finishes. Return the writes after which the earlier runs were killed."""
    kill_points: list[str] = []
    while write := run_until_killed(cluster, module, kill_points, **options):
        kill_points.append(write)
    return kill_points


def run_until_killed(cluster: Cluster, module: str, kill_points: Iterable[str], **options: t.Any) -> str:
    """Start or resume an operation. Return the write after which it was killed, or "" if it finished.

    :param kill_points: the writes after which earlier runs were killed. This run continues past them.
    :param options: the module's options, and optionally ``kill_kinds`` in place of ``KILL_KINDS``.
        ``kill_before`` names a function in ``module_utils`` at whose start the run is killed.
    """
    params = {"namespace": cluster.namespace, **QUIET_OPTIONS, **options}
    result = subprocess.run(
        [sys.executable, "-m", __name__, module, json.dumps(params), *kill_points],
        capture_output=True,
        text=True,
        check=False,
        timeout=300,
        cwd=ROOT,
        env={**os.environ, "PYTHONPATH": os.pathsep.join(filter(None, sys.path))},
    )
    killed = result.returncode == -signal.SIGKILL
    assert killed or result.returncode == 0, result.stdout + result.stderr
    if killed:  # other tests cover waiting for a dead holder's Lease to expire
        kubectl("delete", "lease", f"{NAME}-operation", "-n", cluster.namespace, "--ignore-not-found")
    return result.stdout.strip()


def kill_self(point: str) -> None:
    """Print where the run ends, and kill this process."""
    print(point, flush=True)
    os.kill(os.getpid(), signal.SIGKILL)


@contextlib.contextmanager
def kill_after_new_write(kill_points: Container[str], kinds: Container[str] = ()) -> Iterator[None]:
    """Kill this process with SIGKILL once the API server accepts a write that is not in ``kill_points``."""
    original_act, original_step, original_request = (
        VolumeReplacement.apply,
        StepwiseOperation.apply,
        Kube._request_json,
    )
    current_action = [""]

    def kill_if_new(write: str) -> None:
        if write not in kill_points:
            kill_self(write)

    def patched_step(operation: StepwiseOperation, action: t.Any, state: t.Any) -> bool:
        wrote = original_step(operation, action, state)
        if wrote:
            kill_if_new(
                f"{type(action).__name__}: {re.sub('pvc-[-0-9a-f]+|[0-9]+', 'N', action.description)}"
            )
        return wrote

    def patched_act(operation: VolumeReplacement, action: t.Any, state: t.Any) -> bool:
        phase = action.record.phase if isinstance(action, SaveReplacementRecord) and action.record else ""
        current_action[0] = f"{type(action).__name__} {phase}".strip()
        try:
            return original_act(operation, action, state)
        finally:
            current_action[0] = ""

    def patched_request(
        kube: Kube, method: str, path: str, description: str, *rest: t.Any, **kwargs: t.Any
    ) -> t.Any:
        response = original_request(kube, method, path, description, *rest, **kwargs)
        verb, kind = description.split()[:2]
        body = rest[0] if rest and rest[0] else {}
        is_dry_run = "dryRun=" in path or "dryRun" in body
        if kind in kinds and verb in WRITE_VERBS and not is_dry_run:
            kill_if_new(description)
        if current_action[0] and verb in WRITE_VERBS and kind != "Lease" and not is_dry_run:
            fields = " ".join(body.get("spec", ())) if verb == "patch" else ""
            if kind == "Pod":  # a member's pod, or a pod that opens a copy
                fields = "a member's" if description[-2:-1] == "-" else ""
            kill_if_new(f"{current_action[0]}: {verb} {kind} {fields}".strip())
        return response

    with (
        mock.patch.object(VolumeReplacement, "apply", patched_act),
        mock.patch.object(StepwiseOperation, "apply", patched_step),
        mock.patch.object(Kube, "_request_json", patched_request),
    ):
        yield


def main(name: str, params_json: str, *kill_points: str) -> None:
    """Run the module in this process. This is the entry point of the subprocess."""
    module = importlib.import_module(f"ansible_collections.{COLLECTION}.plugins.modules.{name}")
    defaults = {
        key: option.get("default") for key, option in (AUTH_SPEC | CLUSTER_SPEC | module.SPEC).items()
    }
    params = json.loads(params_json)
    kinds = params.pop("kill_kinds", KILL_KINDS.get(name, ()))
    if function := params.pop("kill_before", ""):
        path = f"ansible_collections.{COLLECTION}.plugins.module_utils.{function}"
        mock.patch(path, lambda *_args, **_options: kill_self(function)).start()
    ctx = ModuleContext(ModuleOptions.from_params({**defaults, **params}), False)
    with mock.patch.object(module, "run") as run_mock:
        module.main()
    work = run_mock.call_args.args[0]
    with kill_after_new_write(kill_points, kinds):
        try:
            work(ctx)
        except PcError as exc:
            sys.exit(f"{exc.reason}: {exc} ({exc.hint})")


if __name__ == "__main__":
    main(*sys.argv[1:])
