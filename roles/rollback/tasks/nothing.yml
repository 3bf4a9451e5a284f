---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# The role loads this file in place of tasks that do not apply, so that Ansible prints no "skipping" for them.
- name: Do nothing
  ansible.builtin.meta: noop
  tags: [never]  # Ansible drops this task silently; an empty file would cause a warning
