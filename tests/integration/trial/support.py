# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers for the tests of the image trial."""

from __future__ import annotations

import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.server import duties

from testbed import images
from tests.integration.broker.support import read_pod_uids
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.integration.support.members.duties import list_duties
from tests.real.support.broker import POD
from tests.real.support.members import RealCluster

TRIAL_LINE = "trial of image {}: "
MEMBER_DUTIES = set(duties.MEMBER_DUTIES)


def format_faulty_image_name(fault: str) -> str:
    return f"ghcr.io/robustmq/robustmq:v0.4.13-{fault}"


def tag_in_mirror(members: RealCluster, image: str) -> str:
    """Point this test's own mirror tag, which contains no version, at an image. Return the new image name."""
    name = f"mirror.testbed/robustmq:{members.namespace}"
    images.run_ctr("images", "tag", "--force", image, name)
    return name


def tag_as_listed_release(members: RealCluster) -> str:
    """Give the server's image another name that needs no trial, and return that name."""
    name = f"mirror.testbed/{members.namespace}:v0.4.11"
    images.run_ctr("images", "tag", "--force", members.server.image, name)
    return name


def tag_by_digest(image: str) -> str:
    """Give the image a name that has a digest and no tag, and return that name."""
    name = f"{image.rpartition(':')[0]}@{images.parse_image_digests(images.run_ctr('images', 'ls'))[image]}"
    images.run_ctr("images", "tag", "--force", image, name)
    return name


def read_image(members: RealCluster, pod: str) -> str:
    return str(members.get("pod", pod)["spec"]["containers"][0]["image"])


def read_duties(members: RealCluster, pod: str = f"{NAME}-1") -> set[str]:
    return set(list_duties(members.get("pod", pod)))


def assert_fully_protected(members: RealCluster) -> None:
    assert (read_duties(members), read_duties(members, POD)) == (MEMBER_DUTIES, set(duties.BROKER_DUTIES))


def list_trial_objects(members: RealCluster) -> list[str]:
    names = kubectl("get", "pod,secret,networkpolicy", "-n", members.namespace, "-o", "name").split()
    return [name for name in names if "-seed-" in name]


def assert_upgrade_refused(members: RealCluster, image: str, reason: str, **variables: t.Any) -> str:
    """Assert that ``upgrade`` fails, restarts no pod and leaves nothing behind. Return its output."""

    def read_state() -> object:
        pods = {name: uid for name, uid in read_pod_uids(members).items() if "-seed-" not in name}
        return pods, members.get("statefulset", NAME)["spec"]

    before, run = read_state(), members.play("upgrade", pc_image=image, **variables)
    assert run.failure()["reason"] == reason, run.output
    wait_until(lambda: list_trial_objects(members), lambda names: not names, pause=1)
    assert read_state() == before
    return " ".join(run.output.split())
