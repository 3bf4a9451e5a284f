# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - broker - test new settings and certificates on an isolated trial server before the broker stops. The Role ``broker.yml`` may create pods for this test.
  - broker - warn about settings that ``pc_broker_config`` no longer names. The value ``null`` returns a setting to its default.
bugfixes:
  - broker - if the broker does not start, return to its last working settings and certificate, and quote the server's error.
  - broker - reject a new certificate that has expired or is not valid yet.
  - >-
    broker - an unfinished TLS handshake no longer blocks the other TLS clients of a new broker. For an existing broker, set
    ``broker_network.accept_thread_num`` to 1024 in ``pc_broker_config``.
