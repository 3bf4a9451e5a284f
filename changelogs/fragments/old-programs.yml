# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
breaking_changes:
  - Playbooks no longer end a write pause that a killed run of release 0.6.0 or earlier has left. Repeat that run with its own release before you upgrade.
  - The variables ``restore_restored`` and ``replace_member_replaced`` are gone. Read ``restore_result`` and ``replace_member_result`` instead.
  - The playbook ``status`` no longer reads what the pod scripts of release 0.6.0 report. Run ``deploy`` and ``broker``, which replace them with the agent.
