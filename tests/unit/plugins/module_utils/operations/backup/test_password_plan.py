# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the backup Secret asks a rotation to do."""

import base64

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.errors import Refused
from ansible_collections.robustmq.placement_center.plugins.module_utils.operations.backup.password_plan import (
    CURRENT,
    NEW,
    OLD,
    RETIRE,
    SWITCH,
    build_secret_patch,
    find_next_change,
)


def build_secret(values, **fields):
    data = {key: base64.b64encode(value.encode()).decode() for key, value in values.items()}
    return {
        "metadata": {"name": "pc-backup", "namespace": "mq", "resourceVersion": "1"},
        "data": data,
        **fields,
    }


@pytest.mark.parametrize(
    ("values", "changes", "last_password"),
    [
        ({CURRENT: "a"}, [], "a"),
        ({CURRENT: "a\n", NEW: "b"}, [SWITCH, RETIRE], "b"),
        ({CURRENT: "b", OLD: "a"}, [RETIRE], "b"),
        ({CURRENT: "b", OLD: "a", NEW: "c"}, [RETIRE, SWITCH, RETIRE], "c"),
    ],
)
def test_every_state_of_the_secret_leads_to_only_the_newest_password(values, changes, last_password):
    secret, seen = build_secret(values), []
    while change := find_next_change(secret):
        seen.append(change)
        merged = secret["data"] | build_secret_patch(secret, change)["data"]
        secret["data"] = {key: value for key, value in merged.items() if value is not None}
    assert (seen, secret) == (changes, build_secret({CURRENT: last_password}))


@pytest.mark.parametrize(
    ("secret", "reason"),
    [
        (build_secret({CURRENT: "a", NEW: "hunter2\n"}), "secret_line_end"),
        (build_secret({CURRENT: "a", NEW: ""}), "bad_input"),
        (build_secret({CURRENT: "hunter2", NEW: "hunter2"}), "bad_input"),
        (build_secret({NEW: "hunter2"}), "bad_input"),
        (build_secret({CURRENT: "a", NEW: "hunter2", "RESTIC_PASSWORD_FILE": "/credentials/a"}), "bad_input"),
        (build_secret({CURRENT: "a", NEW: "hunter2"}, immutable=True), "bad_input"),
    ],
)
def test_unusable_secret_is_rejected_without_showing_a_password(secret, reason):
    with pytest.raises(Refused) as error:
        find_next_change(secret)
    assert error.value.reason == reason and "hunter2" not in error.value.full_message
