---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Collect, and say how it ended
  block:
    - name: Collect the evidence
      robustmq.placement_center.pc_evidence:
        namespace: "{{ evidence_namespace }}"
        name: "{{ evidence_name }}"
        profile: "{{ evidence_profile }}"
        dest: "{{ evidence_dest }}"
        client: "{{ evidence_client | default(omit, true) }}"
        tail: "{{ evidence_tail | default(omit) }}"
      register: evidence_archive
  always:
    - name: Leave the outcome to the job
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_evidence: "{{ [evidence_archive | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: evidence
        namespace: "{{ evidence_namespace }}"
        name: "{{ evidence_name }}"
        results: ["{{ evidence_archive | default({}) }}"]
