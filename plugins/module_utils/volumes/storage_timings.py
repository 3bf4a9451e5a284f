# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores how long the cluster's storage took for a task, so that the task is measured only once.

Each kind of measurement has its own annotation on the StatefulSet. Other users can edit annotations, so a
value that is malformed, implausible, old or about other storage counts as not measured.
"""

from __future__ import annotations

import contextlib
import json
import typing as t

from ..cluster.names import KEY_PREFIX
from ..errors import PcError, retry_on_conflict
from ..k8s.client import Kube, require_statefulset
from ..untrusted import read_json_record

MAX_AGE_SECONDS = 30 * 86400  # data grows, and storage backends change
MAX_CLOCK_SKEW_SECONDS = 300
MAX_PLAUSIBLE_SECONDS = 86400


def get_timings_annotation(measurement: str) -> str:
    """Return the name of the StatefulSet annotation for one kind of measurement, such as ``move``."""
    return f"{KEY_PREFIX}measured-{measurement}"


def read_storage_timings(
    annotations: t.Mapping[str, str], measurement: str, storage: str, steps: t.Iterable[str], now: float
) -> dict[str, float]:
    """Return the stored seconds for each of ``steps``; empty unless all of them are present and usable.

    :param storage: identifies what was measured, for example by the name of the StorageClass.
    :param now: the current Unix time.
    """
    stored = read_json_record(annotations.get(get_timings_annotation(measurement))) or {}
    is_current = stored.get("storage") == storage and _is_number_between(
        stored.get("measured_at"), now - MAX_AGE_SECONDS, now + MAX_CLOCK_SKEW_SECONDS
    )
    seconds_by_step = {step: stored.get(step) for step in steps}
    if not is_current or not all(
        _is_number_between(seconds, 0, MAX_PLAUSIBLE_SECONDS) for seconds in seconds_by_step.values()
    ):
        return {}
    return {step: float(stored[step]) for step in seconds_by_step}


def save_storage_timings(
    kube: Kube,
    namespace: str,
    name: str,
    measurement: str,
    storage: str,
    seconds_by_step: t.Mapping[str, float],
) -> None:
    """Store a measurement on StatefulSet ``name``. An empty ``seconds_by_step`` removes the measurement.

    A failed write is ignored, because its only effect is that the next run measures again.
    """
    rounded = {step: round(seconds, 1) for step, seconds in seconds_by_step.items()}
    text = json.dumps({"storage": storage, "measured_at": round(kube.now()), **rounded}) if rounded else None

    def read_and_patch_statefulset() -> None:
        version = require_statefulset(kube, namespace, name)["metadata"]["resourceVersion"]
        metadata = {"resourceVersion": version, "annotations": {get_timings_annotation(measurement): text}}
        kube.merge_patch("StatefulSet", namespace, name, {"metadata": metadata})

    with contextlib.suppress(PcError):
        retry_on_conflict(read_and_patch_statefulset)


def _is_number_between(value: object, lowest: float, highest: float) -> bool:
    return isinstance(value, (int, float)) and not isinstance(value, bool) and lowest <= value <= highest
