---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the playbook as a user would.
- name: Deploy
  ansible.builtin.import_playbook: robustmq.placement_center.deploy
