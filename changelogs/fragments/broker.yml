---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
major_changes:
  - The new playbook and role ``broker`` run one MQTT broker for RobustMQ 0.4. Backups (manifest schema 3), restores and the other playbooks include it.
minor_changes:
  - With ``pc_status_probe=true``, ``status`` tests whether MQTT messages flow, and exports the result as a metric with an alert.
  - On RobustMQ 0.4, the probe preset ``quick`` restarts a frozen member before a broker can deliver messages under the wrong topic.
security_fixes:
  - New clusters of RobustMQ 0.4.10 or later get a generated MQTT superuser password, in the Secret ``NAME-mqtt``. ``status`` warns about the published one.
  - With two brokers, clients receive other clients' messages. ``status`` and an alert now report that.
bugfixes:
  - Loss checks count retained messages, last wills, delayed messages and QoS 2 state as having one copy, because replicas cannot serve them.
  - A warning that applies to several members is printed once. Results and metrics still list each member.
  - A new cluster with more than one raft group of a kind is refused, because those groups share a snapshot file.
