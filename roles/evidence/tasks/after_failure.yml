---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# Roles that change a cluster include this file when they fail. A failure here never replaces their error or their result.
- name: Collect a support bundle and record the outcome
  block:
    - name: Run the evidence role
      ansible.builtin.include_tasks: main.yml

    - name: Record the path of the support bundle
      ansible.builtin.set_fact:
        evidence_note: "The support bundle is in {{ evidence_archive.path }}"
  rescue:
    - name: Record why the support bundle is missing
      ansible.builtin.set_fact:
        evidence_note: "The support bundle could not be collected: {{ ansible_failed_result.msg | default('No reason was given.') }}"
