---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - >-
    The manual no longer advises clients to subscribe at every connect, which makes RobustMQ deliver messages twice. It lists further defects of the broker,
    above all that a crashed subscriber delays all deliveries.
