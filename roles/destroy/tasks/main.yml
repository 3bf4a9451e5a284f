---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Take it down, and say how it ended
  block:
    - name: Take the cluster down
      robustmq.placement_center.pc_destroy:
        namespace: "{{ destroy_namespace }}"
        name: "{{ destroy_name }}"
        confirm: "{{ destroy_confirm }}"
        delete_claims: "{{ destroy_claims }}"
        wait_timeout: "{{ destroy_wait_timeout | default(omit) }}"
      register: destroy_done
  always:
    - name: Leave the outcome to the job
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
