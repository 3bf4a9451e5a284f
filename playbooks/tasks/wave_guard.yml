---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# max_fail_percentage misses a host that fails in a block with "always", because Ansible counts that host only after its wave.
- name: Stop, because a cluster failed in an earlier wave
  ansible.builtin.meta: end_play
