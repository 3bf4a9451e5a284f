# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the stories of members that come and go share."""

from __future__ import annotations

import contextlib
import typing as t

from tests.integration.support.cluster import GENERATIONS, NAME, Cluster, Object, Run, kubectl
from tests.integration.support.eventually import until
from tests.integration.support.playbooks.upgrade_runs import serving
from tests.real.support.flood import Flood
from tests.real.support.members import STEPS, Real, RealWriter
from tests.real.support.servers import Server, given

REAL = given()
KILLED: Object = {"stable_seconds": 0, "step_timeout": 120, "wait_patience": 8}  # options of a module


def deployed(cluster: Cluster, profile: str, **variables: t.Any) -> Real:
    """The real server where one is given, else the reference member of that generation."""
    if REAL:
        REAL.only(profile, "it is a story of another generation")
    image = next(image for name, image, _groups in GENERATIONS if name == profile)
    made = Real.of(REAL or Server(profile, image, image), cluster.namespace)
    made.ordinals = cluster.ordinals = (0, 1, 2) if profile == "contract" else made.ordinals
    made.passes("deploy", **variables)
    return made


def passes(cluster: Real, playbook: str, *flags: str, **variables: t.Any) -> Run:
    """With nothing but what a person would give."""
    return cluster.passes(playbook, *flags, quick=False, **{**STEPS, **variables})


def refused(cluster: Real, playbook: str, **variables: t.Any) -> str:
    """The code with which it is refused; nothing was changed."""
    failure = cluster.play(playbook, quick=playbook == "deploy", **{**STEPS, **variables}).failure()
    assert not failure["changed"], failure
    return str(failure["reason"])


def sized(cluster: Real, count: int) -> None:
    """It has so many members, and each knows all as voters of every group."""
    first = cluster.ordinals[0]
    cluster.ordinals = tuple(range(first, first + count))
    assert [m["ordinal"] for m in cluster.whole()["members"]] == list(cluster.ordinals)
    for ordinal in cluster.ordinals:
        assert {tuple(voters) for voters in cluster.voters(ordinal).values()} == {tuple(range(1, count + 1))}


def processes(cluster: Real) -> list[tuple[str, int]]:
    """Who runs: any restart changes it."""
    return [
        (p["metadata"]["uid"], p["status"]["containerStatuses"][0]["restartCount"]) for p in cluster.pods()
    ]


@contextlib.contextmanager
def nothing_lost(cluster: Real, pause: float = 0.1) -> t.Iterator[RealWriter]:
    """Somebody writes meanwhile, and every member has in the end what was acknowledged."""
    writer = RealWriter(cluster)
    writer.pause = pause
    with writer:
        serving(writer)
        yield writer
        serving(writer)
    assert writer.lacking() == {}
    print(f"0 of {len(writer.acknowledged)} lost; longest gap {writer.gap:.2f} s")


def aged(cluster: Real) -> Flood:
    """More is written than the log of 0.4 keeps."""
    with Flood(cluster, "old") as flood:
        flood.reaches(1300 if cluster.profile == "v0_4" else 50, 180)
    return flood


def volume(cluster: Cluster, ordinal: int) -> str:
    """The name of a member's."""
    return str(cluster.get("pvc", f"data-{NAME}-{ordinal}")["spec"]["volumeName"])


def stopped(cluster: Real) -> None:
    """All at once, past the collection."""
    cluster.scale(0)
    until(lambda: cluster.get("statefulset", NAME)["status"]["observedGeneration"] > 1)
    kubectl("delete", "pods", "-l", f"component={NAME}", "-n", cluster.namespace, check=False)
    until(lambda: not any(cluster.find("pod", f"{NAME}-{o}") for o in cluster.ordinals), seconds=90)


def lose(cluster: Cluster, *ordinals: int) -> None:
    """Claims and volumes of members that have stopped."""
    for ordinal in ordinals:
        kubectl(
            "patch",
            "pv",
            volume(cluster, ordinal),
            "-p",
            '{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}',
        )
        kubectl("delete", "pvc", f"data-{NAME}-{ordinal}", "-n", cluster.namespace)
