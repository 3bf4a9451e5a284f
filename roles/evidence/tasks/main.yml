---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Collect a support bundle and report the result
  block:
    - name: Collect the support bundle
      robustmq.placement_center.pc_evidence:
        client: "{{ evidence_client | default(omit, true) }}"
        # make reference writes the remaining options of pc_evidence.
        namespace: "{{ evidence_namespace }}"
        name: "{{ evidence_name }}"
        profile: "{{ evidence_profile }}"
        dest: "{{ evidence_dest }}"
        tail: "{{ evidence_tail | default(_evidence_tail) }}"
      register: evidence_archive
  always:
    - name: Save the outcome as a job artifact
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
