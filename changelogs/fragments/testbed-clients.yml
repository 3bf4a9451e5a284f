# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
trivial:
  - testbed - The DNS cache is a setting, and the reference member can run as an MQTT broker.
