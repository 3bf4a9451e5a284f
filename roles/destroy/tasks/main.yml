---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Destroy the cluster and report the result
  vars:
    destroy_is_purge: "{{ destroy_purge | robustmq.placement_center.given(false) }}"
    destroy_results: "{{ [destroy_done | default({})] + (destroy_purge_results if destroy_is_purge else []) }}"
    destroy_purge_results: ["{{ schedule_applied | default({}) }}", "{{ monitoring_plan | default({}) }}", "{{ destroy_volumes | default({}) }}"]
  block:
    - name: Delete the cluster
      robustmq.placement_center.pc_destroy:
        delete_claims: "{{ destroy_is_purge or destroy_claims }}"
        purge: "{{ destroy_is_purge }}"
        # make reference writes the remaining options of pc_destroy.
        namespace: "{{ destroy_namespace }}"
        name: "{{ destroy_name }}"
        confirm: "{{ destroy_confirm }}"
        wait_timeout: "{{ destroy_wait_timeout | default(omit) }}"
      register: destroy_done

    - name: Delete the schedules, the alerts and the retained volumes
      ansible.builtin.include_tasks: purge.yml
      when: destroy_is_purge
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_destroy: "{{ destroy_results | robustmq.placement_center.outcome(inventory_hostname) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: destroy
        namespace: "{{ destroy_namespace }}"
        name: "{{ destroy_name }}"
        results: "{{ destroy_results }}"
