# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One release of members and broker, and what the playbooks say while a release is unfinished."""

from __future__ import annotations

import pytest

from tests.integration.broker.support import assert_messages_kept, deploy_with_messages
from tests.real.support.broker import POD

from .support import read_image, tag_as_listed_release


@pytest.mark.core
def test_one_run_updates_members_and_broker_and_no_run_calls_an_unfinished_release_done(members):
    broker, old = deploy_with_messages(members), members.server.image
    release = {"pc_image": tag_as_listed_release(members), "pc_update_broker": True}
    image = release["pc_image"]
    assert (
        "disconnects all MQTT clients for about"
        in members.play_successfully("upgrade", "--check", **release).output
    )

    members.play_successfully("upgrade", pc_canary=True, **release)
    assert read_image(members, POD) == old
    for arguments in (["deploy", "--check"], ["deploy"]):
        output = members.play_successfully(*arguments, pc_image=image).output
        assert "1 of 3 members run the latest" in output and " done, " not in output, output

    assert "were disconnected for" in members.play_successfully("upgrade", **release).output
    assert read_image(members, POD) == image
    assert members.play_successfully("upgrade", **release).changed == 0
    restart = members.play_successfully("history").last_result("pc_history")["operations"][0]
    assert (restart["operation"], restart["image"], restart["cause"]) == ("broker", image, "new image")
    assert restart["user"] and 0 < restart["outage_seconds"] < 120

    assert "broker not updated" in members.play_successfully("rollback").output
    assert "broker not updated" in members.play_successfully("history").output
    members.play_successfully("rollback", pc_update_broker=True)
    assert read_image(members, POD) == old
    assert "No action is needed" in members.play_successfully("history").output
    assert_messages_kept(broker)
