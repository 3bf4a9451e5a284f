# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of the broker's stop, from which its receipt measures the outage."""

import json

from ansible_collections.robustmq.placement_center.plugins.module_utils.broker.runtime import outages
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.broker_names import (
    RESTART_ANNOTATION,
    STOPPED_ANNOTATION,
    SUBSCRIBED_ANNOTATION,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.cluster.broker.managed_broker import (
    Broker,
)
from ansible_collections.robustmq.placement_center.plugins.module_utils.server.listeners import MQTT

NOT_READY_SINCE = 1767225600  # the time in the pod's condition


def build_broker(annotations=None, is_ready=True, process="first", port="mqtt"):
    container = {"name": "broker", "image": "old", "readinessProbe": {"tcpSocket": {"port": port}}}
    spec = {"containers": [container]}
    status = {
        "phase": "Running",
        "conditions": [
            {"type": "Ready", "status": str(is_ready), "lastTransitionTime": "2026-01-01T00:00:00Z"}
        ],
        "containerStatuses": [
            {"name": "broker", "containerID": process, "ready": is_ready, "state": {"running": {}}}
        ],
    }
    metadata = {"name": "broker", "annotations": {SUBSCRIBED_ANNOTATION: "first", **(annotations or {})}}
    pod = {"metadata": {"name": "broker-101", "uid": "uid"}, "spec": spec, "status": status}
    return Broker({"metadata": metadata, "spec": {"template": {"spec": spec}}}, pod)


def read_start(broker, now):
    return json.loads(outages.build_stop_annotation(broker, "later", now)[STOPPED_ANNOTATION])["at"]


def test_outage_lasts_through_failed_starts_and_starts_without_clients():
    stopped = outages.build_stop_annotation(build_broker(), outages.OFFLINE_UPGRADE, 100)
    assert read_start(build_broker(stopped), 200) == 100
    assert read_start(build_broker(stopped, is_ready=False, process="second"), 200) == 100
    assert read_start(build_broker(stopped, process="second", port=MQTT.closed_port), 200) == 100
    assert outages.is_stopped_for_offline_upgrade(build_broker({**stopped, RESTART_ANNOTATION: ""}))


def test_broker_that_has_served_since_a_killed_run_starts_a_new_outage():
    stopped = outages.build_stop_annotation(build_broker(), "killed", 100)
    assert read_start(build_broker(stopped, process="second"), 200) == 200


def test_outage_of_a_crashed_broker_starts_when_it_stopped_being_ready():
    assert int(read_start(build_broker(is_ready=False), NOT_READY_SINCE + 600)) == NOT_READY_SINCE


def test_damaged_record_is_replaced():
    assert read_start(build_broker({STOPPED_ANNOTATION: '{"at": "never"}'}), 200) == 200
