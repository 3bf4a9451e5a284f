# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    upgrade, rollback, restart, drain - if a RobustMQ 0.4 broker is registered, the write probe also sends MQTT messages through the broker.
    The summary, the receipt and the report show the publish gap and the delivery delay. This needs the Python package ``paho-mqtt`` and the Role in
    ``client-probe.yml``; without them, the operation runs with a warning. ``pc_mqtt_secret`` selects other MQTT credentials.
  - >-
    upgrade, restart, drain - if MQTT messages flowed before the first restart, the operation continues after each member only when they flow again
    (``clients_stalled``).
