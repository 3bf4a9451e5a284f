# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Helpers for the tests of the image trial."""

from __future__ import annotations

from testbed import images
from tests.integration.broker.support import read_pod_uids
from tests.integration.support.cluster import NAME, kubectl
from tests.integration.support.eventually import wait_until
from tests.real.support.broker import POD

TRIAL_LINE = "trial of image {}: "
MEMBER_SCRIPTS = {"log-hold", "engine-role", "member-ready", "member-alive"}
BROKER_SCRIPTS = {"volume-guard", "message-retention", "load-subscriptions", "broker-alive"}


def name_faulty_image(fault):
    return f"ghcr.io/robustmq/robustmq:v0.4.13-{fault}"


def tag_in_mirror(members, image):
    """Point this test's own tag, which names no version, at an image. Return that name."""
    name = f"mirror.testbed/robustmq:{members.namespace}"
    images.run_ctr("images", "tag", "--force", image, name)
    return name


def name_by_digest(image):
    """Return a name that has only the image's digest."""
    name = f"{image.rpartition(':')[0]}@{images.parse_image_digests(images.run_ctr('images', 'ls'))[image]}"
    images.run_ctr("images", "tag", "--force", image, name)
    return name


def read_image(members, pod):
    return members.get("pod", pod)["spec"]["containers"][0]["image"]


def list_scripts(members, pod=f"{NAME}-1"):
    container = repr(members.get("pod", pod)["spec"]["containers"][0])
    return {name for name in MEMBER_SCRIPTS | BROKER_SCRIPTS if repr(name) in container}


def assert_fully_protected(members):
    assert (list_scripts(members), list_scripts(members, POD)) == (MEMBER_SCRIPTS, BROKER_SCRIPTS)


def list_trial_objects(members):
    names = kubectl("get", "pod,secret,networkpolicy", "-n", members.namespace, "-o", "name").split()
    return [name for name in names if "-seed-" in name]


def assert_upgrade_refused(members, image, reason, **variables):
    """Assert that ``upgrade`` fails, restarts no pod and leaves nothing behind. Return its output."""

    def read_state():
        pods = {name: uid for name, uid in read_pod_uids(members).items() if "-seed-" not in name}
        return pods, members.get("statefulset", NAME)["spec"]

    before, run = read_state(), members.play("upgrade", pc_image=image, **variables)
    assert run.failure()["reason"] == reason, run.output
    wait_until(lambda: list_trial_objects(members), lambda names: not names, pause=1)
    assert read_state() == before
    return " ".join(run.output.split())
