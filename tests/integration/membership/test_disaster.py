# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each state of the disaster runbook is made, and ended by the command that the page has for it."""

from __future__ import annotations

import contextlib
import json
import re
import typing as t

import pytest

from tests.documented import RST, commands
from tests.integration.support.cluster import NAME, XFS, Cluster, Run, kubectl
from tests.integration.support.eventually import until
from tests.integration.support.members import faults, member_processes
from tests.integration.support.playbooks.call_health import codes, findings
from tests.integration.support.playbooks.killed_runs import to_the_end
from tests.integration.support.playbooks.upgrade_runs import IMAGE, images
from tests.phrases import Phrase
from tests.real.support.hollow import followers, lacks
from tests.real.support.members import QUICK, Real

from .support import (
    KILLED,
    aged,
    deployed,
    lose,
    nothing_lost,
    passes,
    refused,
    sized,
    stopped,
    volume,
)

pytestmark = pytest.mark.long


def page(cluster: Real, heading: str, **variables: t.Any) -> Run:
    """Type the first command under this heading."""
    text = (RST / "disaster.rst").read_text()
    _before, section = re.split(rf"\n{heading}\n[-~]+\n", text)
    _program, name, *words = next(commands(section))
    words = [
        json.dumps({**QUICK, "pc_image": cluster.server.image}) if w == "@cluster.yml" else w for w in words
    ]
    run = passes(cluster, name.rpartition(".")[2], *words, **variables)
    print(run.screen)
    return run


def test_one_member_is_lost(cluster: Cluster) -> None:
    three = deployed(cluster, "contract")
    with nothing_lost(three):
        faults.destroy(three, 1)
        assert refused(three, "recover", pc_confirm=NAME) == "nothing_to_recover"
        page(three, "One member lost")


def test_the_first_volume_is_lost_while_all_are_down(three: Real) -> None:
    old = aged(three)
    with nothing_lost(three):
        stopped(three)
        lose(three, three.ordinals[0])
        before = three.versions()
        assert passes(three, "recover").changed == 0 and three.versions() == before
        page(three, "A majority has its volumes")
    assert lacks(three, old) == {} and passes(three, "recover", pc_confirm=NAME).changed == 0


@pytest.mark.parametrize("profile", ["contract", "v0_1", pytest.param("v0_4", marks=pytest.mark.core)])
def test_two_volumes_are_lost_and_the_survivor_has_more_than_the_backup(cluster, profile):
    three = deployed(cluster, profile)
    three.passes("backup")
    old = aged(three)
    assert lacks(three, old) == {}
    survivor = followers(three)[0]
    own, applied = volume(three, survivor), three.applied(survivor)
    stopped(three)
    lose(three, *set(three.ordinals) - {survivor})

    told = page(three, "Too few have theirs").last("pc_recover")["entries"]
    assert all(row["last"] >= applied[row["group"]] >= row["backup"] for row in told)
    assert lacks(three, old) == {} and three.get("pv", own)["status"]["phase"] == "Released"
    sized(three, 3)


def test_two_crash_on_their_volumes_and_a_recovery_that_is_killed_goes_on(cluster: Cluster) -> None:
    three = deployed(cluster, "contract")
    old = aged(three)
    for ordinal in (1, 2):
        faults.destroy(three, ordinal)

    asked = {"pc_confirm": NAME, "pc_lost": "1,2"}
    for words in (Phrase.FILES_HASHED, Phrase.DRILL_STARTS_MEMBERS, NAME + Phrase.STOPS):
        run = three.start("recover", **asked)
        run.said(words)
        run.kill()
    passes(three, "recover", **asked)
    assert lacks(three, old) == {} and passes(three, "recover", **asked).changed == 0


def test_two_of_five_are_lost_and_it_is_killed_at_every_action(cluster: Cluster) -> None:
    five = deployed(cluster, "contract", pc_replicas=5)
    with nothing_lost(five):
        stopped(five)
        lose(five, 0, 3)
        print(f"killed {len(to_the_end(five, 'pc_recover', confirm=NAME, **KILLED))} times")
        sized(five, 5)


@pytest.mark.parametrize("gone", ["pvc", "pvc,statefulset"])
def test_the_volumes_are_released(cluster: Cluster, gone: str) -> None:
    three = deployed(cluster, "contract")
    before = [volume(three, ordinal) for ordinal in three.ordinals]
    with nothing_lost(three):
        stopped(three)
        kubectl("delete", gone, "--all", "-n", three.namespace)
        page(three, "The volumes are there")
    assert [volume(three, ordinal) for ordinal in three.ordinals] == before


@pytest.mark.parametrize("guarded", [False, True], ids=["made again", "kept by their guard"])
def test_claims_and_pods_are_deleted_under_a_set_that_lives(cluster: Cluster, guarded: bool) -> None:
    three = deployed(cluster, "contract", pc_guard_claims=guarded)
    old, before = aged(three), [volume(three, ordinal) for ordinal in three.ordinals]
    kubectl("delete", "pvc", "--all", "--wait=false", "-n", three.namespace)
    kubectl("delete", "pods", "--all", "-n", three.namespace)
    until(lambda: guarded or "claim_unknown" in codes(three.look()), seconds=120)
    page(three, "The volumes are there")
    assert [volume(three, ordinal) for ordinal in three.ordinals] == before and lacks(three, old) == {}


def test_a_quorum_that_comes_back_meanwhile_is_not_restored_over(cluster: Cluster) -> None:
    three = deployed(cluster, "contract")
    before = [volume(three, ordinal) for ordinal in three.ordinals]
    with faults.cut_off(three, 1, 2):
        run = three.start("recover", pc_confirm=NAME, pc_lost="1,2")
        run.said(Phrase.FILES_HASHED)
    assert run.ends(400) and "quorum_lives" in run.screen, run.screen
    assert [volume(three, ordinal) for ordinal in three.ordinals] == before and three.whole()


def test_everything_is_lost(cluster: Cluster) -> None:
    three = deployed(cluster, "contract")
    old = aged(three)
    backup = three.passes("backup").last("pc_backup")["id"]
    stopped(three)
    lose(three, *three.ordinals)
    assert refused(three, "recover", pc_confirm=NAME) == "no_survivor"
    page(three, "Nothing but a backup", pc_confirm=NAME, pc_confirm_backup=backup)
    assert lacks(three, old) == {}


def test_a_version_is_rolled_out_past_the_collection(cluster: Cluster) -> None:
    """After an update of our own, whose note names another revision as the one before."""
    three = deployed(cluster, "contract", pc_image=f"{IMAGE}0.3.0")
    passes(three, "upgrade", pc_image=f"{IMAGE}0.4.0")
    with nothing_lost(three):
        kubectl("set", "image", f"statefulset/{NAME}", f"{NAME}={IMAGE}0.4.77", "-n", three.namespace)
        until(three.look, lambda said: "pod_image" in codes(said), 90)
        page(three, "A wrong version was rolled out")
    assert images(three) == ["0.4.0"] * 3


def test_all_volumes_are_full(cluster: Cluster) -> None:
    three = deployed(cluster, "contract", **XFS)
    with contextlib.ExitStack() as full:
        for ordinal in three.ordinals:
            full.enter_context(faults.filled(member_processes.data(three, ordinal)))
        wanted = {("volume_full", ordinal) for ordinal in three.ordinals}
        until(lambda: wanted <= findings(three.look(min_free_percent=10)), seconds=180)
        page(three, "A disk is full")
        three.write("room", "again")
    assert {claim["status"]["capacity"]["storage"] for claim in three.get("pvc")["items"]} == {"40Gi"}


@pytest.mark.parametrize("profile", ["contract", "v0_4"])  # on v0_1, one empty member bootstraps nothing
def test_a_member_has_founded_a_cluster_of_its_own(cluster, profile):
    three = deployed(cluster, profile)
    old, first = aged(three), three.ordinals[0]
    stopped(three)
    lose(three, first)
    three.scale(1)
    until(three.look, lambda said: said["writes_possible"], 120)
    three.scale(3)
    until(three.look, lambda said: "split_brain" in codes(said), 120)

    alone = volume(three, first)
    page(three, "Two leaders")
    assert lacks(three, old) == {} and three.get("pv", alone)["status"]["phase"] == "Released"
    sized(three, 3)
