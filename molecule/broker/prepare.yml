---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy members that can have a broker
  ansible.builtin.import_playbook: robustmq.placement_center.deploy
