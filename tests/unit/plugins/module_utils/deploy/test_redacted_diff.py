# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A diff tells what changes, and no value that could be a secret."""

from __future__ import annotations

import copy
import json
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.deploy import redacted_diff
from ansible_collections.robustmq.placement_center.plugins.module_utils.redact import REDACTED

from ..contract import CONTRACT_SET

Object = dict[str, t.Any]


def with_variables(**values: str) -> Object:
    made = copy.deepcopy(CONTRACT_SET)
    (container,) = made["spec"]["template"]["spec"]["containers"]
    container["env"] = [{"name": name, "value": value} for name, value in values.items()]
    return t.cast(Object, made)


def variables(said: Object) -> dict[str, str]:
    (container,) = said["spec"]["template"]["spec"]["containers"]
    return {each["name"]: each["value"] for each in container["env"]}


def test_of_a_variable_is_told_whether_its_value_stays() -> None:
    live = with_variables(KEPT="swordfish", CHANGED="swordfish", API_TOKEN="swordfish")
    wanted = with_variables(KEPT="swordfish", CHANGED="marlin", API_TOKEN="marlin", NEW="marlin")
    live["metadata"].setdefault("annotations", {})[redacted_diff.LAST_APPLIED_ANNOTATION] = json.dumps(live)

    before, after = redacted_diff.redact_old_and_new_object(live, wanted)
    assert variables(before) == dict.fromkeys(("KEPT", "CHANGED", "API_TOKEN"), REDACTED)
    assert variables(after) == {
        "KEPT": REDACTED,
        "CHANGED": redacted_diff.REDACTED_CHANGED_VALUE,
        "API_TOKEN": redacted_diff.REDACTED_CHANGED_VALUE,
        "NEW": REDACTED,
    }
    assert "swordfish" not in str(before) and "marlin" not in str(after)


def test_of_settings_the_secrets_are_hidden() -> None:
    text = 'port = 1\npassword = "swordfish"\nurl = "redis://me:swordfish@h"'
    made = {"kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"server.toml": text}}
    before, after = redacted_diff.redact_old_and_new_object(None, made)
    assert before == {}
    assert after["data"]["server.toml"] == f'port = 1\npassword = {REDACTED}\nurl = "redis://me:{REDACTED}@h"'
