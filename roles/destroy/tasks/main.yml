---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Destroy the cluster and report the result
  block:
    - name: Delete the cluster
      robustmq.placement_center.pc_destroy:
        delete_claims: "{{ destroy_claims }}"
        # make reference writes the remaining options of pc_destroy.
        namespace: "{{ destroy_namespace }}"
        name: "{{ destroy_name }}"
        confirm: "{{ destroy_confirm }}"
        wait_timeout: "{{ destroy_wait_timeout | default(omit) }}"
      register: destroy_done
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_destroy: "{{ [destroy_done | default({})] | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: destroy
        namespace: "{{ destroy_namespace }}"
        name: "{{ destroy_name }}"
        results: ["{{ destroy_done | default({}) }}"]
