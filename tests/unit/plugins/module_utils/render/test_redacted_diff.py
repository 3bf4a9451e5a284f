# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""A diff shows what changes, but no value that could be a secret."""

from __future__ import annotations

import copy
import json
import typing as t

from ansible_collections.robustmq.placement_center.plugins.module_utils.base.redact import REDACTED
from ansible_collections.robustmq.placement_center.plugins.module_utils.render import redacted_diff

from ..contract import CONTRACT_SET

Object = dict[str, t.Any]


def build_statefulset_with_env(**values: str) -> Object:
    statefulset = copy.deepcopy(CONTRACT_SET)
    (container,) = statefulset["spec"]["template"]["spec"]["containers"]
    container["env"] = [{"name": name, "value": value} for name, value in values.items()]
    return t.cast(Object, statefulset)


def get_env(statefulset: Object) -> dict[str, str]:
    (container,) = statefulset["spec"]["template"]["spec"]["containers"]
    return {each["name"]: each["value"] for each in container["env"]}


def test_diff_hides_env_var_values_but_shows_which_values_change() -> None:
    live = build_statefulset_with_env(KEPT="swordfish", CHANGED="swordfish", API_TOKEN="swordfish")
    desired = build_statefulset_with_env(KEPT="swordfish", CHANGED="marlin", API_TOKEN="marlin", NEW="marlin")
    live["metadata"].setdefault("annotations", {})[redacted_diff.LAST_APPLIED_ANNOTATION] = json.dumps(live)

    before, after = redacted_diff.redact_old_and_new_object(live, desired)
    assert get_env(before) == dict.fromkeys(("KEPT", "CHANGED", "API_TOKEN"), REDACTED)
    assert get_env(after) == {
        "KEPT": REDACTED,
        "CHANGED": redacted_diff.REDACTED_CHANGED_VALUE,
        "API_TOKEN": redacted_diff.REDACTED_CHANGED_VALUE,
        "NEW": REDACTED,
    }
    assert "swordfish" not in str(before) and "marlin" not in str(after)


def test_diff_hides_passwords_in_config_files() -> None:
    text = 'port = 1\npassword = "swordfish"\nurl = "redis://me:swordfish@h"'
    config_map = {"kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"server.toml": text}}
    before, after = redacted_diff.redact_old_and_new_object(None, config_map)
    assert before == {}
    assert after["data"]["server.toml"] == f'port = 1\npassword = {REDACTED}\nurl = "redis://me:{REDACTED}@h"'
