# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the members whose log hold has failed to start."""

from __future__ import annotations

import contextlib

from ...base.errors import PcError
from ...cluster import held_logs
from ...cluster.model import Observation, Reason
from ...cluster.observe import Observer

FAILURE_LINE = "log hold: off"  # the script prints this before the server starts
MAX_LOG_BYTES = 2048


def check_scripts_started(observer: Observer, observation: Observation) -> list[Reason]:
    """Return a warning for each such member. An account that may not read pod logs gets none."""
    warnings = []
    for member in filter(held_logs.may_have_failed, observation.members):
        pod = f"{observer.name}-{member.ordinal}"
        with contextlib.suppress(PcError):
            if FAILURE_LINE in observer.kube.read_pod_log(
                observer.namespace, pod, observer.profile.container_name, max_bytes=MAX_LOG_BYTES
            ):
                text = f"Pod {pod} runs without the log hold, because the script could not create its files."
                hint = "Correct the error at the start of the pod's log. Then run the ``restart`` playbook."
                warnings.append(Reason("log_not_held", text, member.ordinal, hint=hint))
    return warnings
