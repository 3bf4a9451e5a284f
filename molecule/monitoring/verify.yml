---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Verify the cluster with an independent observer
  ansible.builtin.import_playbook: ../shared/verify_health.yml

- name: Verify
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Find promtool, and download it if necessary
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -c, "from testbed import packages; print(packages.ensure_program('promtool'))"]
        chdir: "{{ playbook_dir }}/../.."
      register: promtool
      changed_when: false

    - name: Check the rule file with promtool
      ansible.builtin.command:
        argv: ["{{ promtool.stdout_lines[-1] }}", check, rules, "{{ scenario_state }}/monitoring/rules.yml"]
      changed_when: false
