# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The job artifact reports the first failure and the latest health."""

from __future__ import annotations

import json
import typing as t

import pytest
from ansible_collections.robustmq.placement_center.plugins.module_utils.base.reasons import RULES
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts import (
    receipt as operation_receipt,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.engine.receipts.receipt import Receipt
from ansible_collections.robustmq.placement_center.plugins.plugin_utils.output.outcome import (
    MAX_MESSAGE_LENGTH,
    NO_RESULT,
    SEE_OUTPUT,
    build_job_artifact,
)

Object = dict[str, t.Any]

STAGED: Object = {"changed": True, "staged": "digest"}
DONE: Object = {
    "changed": True,
    "state": "done",
    "healthy": True,
    "summary": "healthy: 3 members",
    "receipt": {},
    "receipt_path": "",
}
RECEIPT: Object = {
    "started": "2026-01-01T00:00:00.000Z",
    "operation": "update-1a2b3c",
    "steps": [{"much": "more"}],
}
HELD: Object = {
    "failed": True,
    "changed": True,
    "state": "held",
    "healthy": False,
    "reason": "pod_crashing",
    "msg": "the update holds:\n  pod_crashing",
    "receipt": RECEIPT,
}
ARCHIVE: Object = {"path": "/evidence/a.tar.gz", "changed": False, "state": "file", "mode": "0600"}
SKIPPED: Object = {"skipped": True, "changed": False}
USERS: Object = {"changed": True, "state": "done", "summary": "MQTT users: 2 new, 0 changed, 1 removed."}
ADDRESS = "MQTT clients connect to mqtt://broker.robustmq.svc:1883."
BROKER: Object = {
    "summary": [
        ADDRESS,
        "The MQTT superuser is mqtt-admin. This command prints its password:",
        "kubectl --server=https://10.0.0.1 get secret placement-center-mqtt -n robustmq | base64 -d",
        "To connect from this machine, run:",
        "env KUBECONFIG=a:b kubectl port-forward service/broker 1883 -n robustmq",
    ]
}

CASES: list[tuple[str, Object, Object]] = [
    (
        "a successful run",
        {"results": [STAGED, DONE]},
        {"state": "done", "reason": "", "message": "healthy: 3 members", "healthy": True, "changed": True},
    ),
    (
        "a failed precondition",
        {"results": [{"failed": True, "reason": "downgrade", "msg": "older"}, {}]},
        {"state": "failed", "reason": "downgrade", "changed": False},
    ),
    (
        "no health check ran",
        {"results": [{"id": "b1", "state": "done", "changed": True}]},
        {"healthy": None, "id": "b1"},
    ),
    (
        "a held update",
        {"results": [STAGED, HELD]},
        {
            "state": "held",
            "reason": "pod_crashing",
            "message": "the update holds: pod_crashing",
            "healthy": False,
        },
    ),
    (
        "the receipt of a held update",
        {"results": [STAGED, HELD]},
        {"receipt": "20260101T000000.000Z-update-1a2b3c.json"},
    ),
    (
        "a receipt from its file path",
        {"results": [{**DONE, "receipt": {}, "receipt_path": "/r/n/p/x.json"}]},
        {"receipt": "x.json"},
    ),
    (
        "a rollback",
        {"results": [STAGED, HELD], "way_back": DONE, "evidence": ARCHIVE},
        {"reason": "pod_crashing", "way_back": "done", "healthy": True},
    ),
    (
        "a failed rollback",
        {"results": [HELD], "way_back": {"failed": True}},
        {"way_back": "failed", "healthy": False},
    ),
    ("evidence of a failure", {"results": [HELD], "evidence": ARCHIVE}, {"file": "/evidence/a.tar.gz"}),
    ("an older archive is not reported", {"results": [DONE], "evidence": ARCHIVE}, {"file": ""}),
    ("the evidence playbook", {"results": [ARCHIVE]}, {"file": "/evidence/a.tar.gz", "state": "done"}),
    ("skipped tasks", {"results": [DONE, SKIPPED, {}]}, {"state": "done"}),
    (
        "nothing ran",
        {"results": [{}, {}]},
        {
            "state": "failed",
            "reason": "",
            "changed": False,
            "message": NO_RESULT["msg"],
        },
    ),
    ("a plan", {"results": [{"changed": True}], "otherwise": "planned"}, {"state": "planned"}),
    (
        "a summary of several lines",
        {"results": [{"summary": ["Update 0.3.0 -> 0.4.0: Done", "/r/a.html: written"]}]},
        {"message": "Update 0.3.0 -> 0.4.0: Done; /r/a.html: written"},
    ),
    (
        "a broker's result has the user changes and no commands",
        {"results": [USERS, BROKER]},
        {"message": f"{ADDRESS} The MQTT superuser is mqtt-admin. {USERS['summary']}", "changed": True},
    ),
    (
        "a failure keeps the earlier changes",
        {"results": [USERS, {"failed": True, "msg": "No pod. Wait.", "hint": "Wait."}]},
        {"message": f"No pod. Wait. {USERS['summary']}", "state": "failed"},
    ),
    (
        "a task without changes adds no text",
        {"results": [{**USERS, "changed": False}, DONE]},
        {"message": "healthy: 3 members"},
    ),
    (
        "a result after the failure adds no text",
        {"results": [{"failed": True, "msg": "No pod."}, USERS]},
        {"message": "No pod."},
    ),
    (
        "a long summary loses complete sentences and keeps the user changes",
        {"results": [USERS, {"summary": [ADDRESS] * 20}]},
        {"message": " ".join([*[ADDRESS] * 5, SEE_OUTPUT, USERS["summary"]])},
    ),
    (
        "an unhealthy cluster",
        {"results": [{"healthy": False, "reasons": [{"code": "lagging"}], "summary": "s"}]},
        {"reason": "lagging", "state": "done", "healthy": False},
    ),
]


@pytest.mark.parametrize("arguments, expected", [c[1:] for c in CASES], ids=[c[0] for c in CASES])
def test_job_artifact_reports_the_first_failure_or_else_the_last_result(
    arguments: Object, expected: Object
) -> None:
    artifact = build_job_artifact(host="a", **arguments)
    assert {name: artifact[name] for name in expected} == expected and artifact["host"] == "a"


def test_job_artifact_names_the_operation_receipt_by_its_configmap_key() -> None:
    receipt = Receipt("update-1a2b3c", "placement-center", "robustmq", 1767225600.25, 1767225700.0, "done")
    assert build_job_artifact([{**DONE, "receipt": operation_receipt.convert_receipt_to_dict(receipt)}], "a")[
        "receipt"
    ] == operation_receipt.get_receipt_filename(receipt)


def test_artifact_message_has_either_the_entire_hint_or_none_of_it() -> None:
    error, endings = "Member 2 does not answer.", set()
    for hint in {rule.hint.replace("``", "") for rule in RULES.values()} - {""}:
        failure = {"failed": True, "msg": f"{error} {hint}", "hint": hint}
        message = build_job_artifact([failure], "a")["message"]
        assert message in (f"{error} {hint}", f"{error} {SEE_OUTPUT}") and len(message) <= MAX_MESSAGE_LENGTH
        endings.add(message.endswith(SEE_OUTPUT))
    assert endings == {True, False}


@pytest.mark.parametrize(
    "text", ["x" * 9999, "x" * 395 + ". And more.", "Short. " * 999, "\x1b[31m.\x00 " * 999]
)
def test_job_artifact_message_stays_short_and_printable_if_several_tasks_return_long_summaries(
    text: str,
) -> None:
    message = build_job_artifact([{**USERS, "summary": text}, {"summary": [text]}], "a")["message"]
    assert 0 < len(message) <= MAX_MESSAGE_LENGTH and message.isprintable()


def test_job_artifact_stays_small_with_a_long_message_and_a_large_receipt() -> None:
    artifact = build_job_artifact(
        [{**HELD, "msg": "x" * 9999, "receipt": {**RECEIPT, "steps": ["y" * 9999]}}], "a"
    )
    assert len(json.dumps(artifact)) < MAX_MESSAGE_LENGTH + 400
