# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# Ansible finds the collection in a plain clone through the links in the folder "collections" beside each playbook.
- name: Deploy placement-center
  ansible.builtin.import_playbook: playbooks/deploy.yml
