---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Deploy and report the result
  vars:
    # The results of the upgrade role apply only if this run staged a template. Otherwise they are from an earlier cluster.
    statefulset_moved: "{{ (statefulset_staged | default({})).staged is defined }}"
    statefulset_results:
      - "{{ statefulset_protected | default({}) }}"
      - "{{ statefulset_applied | default({}) }}"
      - "{{ statefulset_staged | default({}) }}"
      - "{{ upgrade_steps | default({}) if statefulset_moved else {} }}"
      - "{{ statefulset_recorded | default({}) if statefulset_recorded | default({}) is failed else {} }}"
      - "{{ statefulset_health | default({}) }}"
    statefulset_back: "{{ upgrade_rolled_back | default({}) if statefulset_moved else {} }}"
    statefulset_archive: "{{ evidence_archive | default({}) }}"
    statefulset_update_failed: "{{ statefulset_moved and upgrade_steps | default({}) is failed }}"
    statefulset_wait_failed: "{{ statefulset_update_failed or statefulset_health | default({}) is failed }}"
    statefulset_admin_note: >-
      Created random administrator credentials in Secret {{ statefulset_applied.admin_secret.name | default('') }} in namespace
      {{ statefulset_namespace }}, with the keys username, password and jwt_secret.
  block:
    - name: Mark the optional steps as skipped until they run
      ansible.builtin.set_fact:
        statefulset_protected: {changed: false, skipped: true}
        statefulset_staged: {changed: false, skipped: true}
        statefulset_health: {changed: false, skipped: true}
        statefulset_recorded: {changed: false, skipped: true}

    - name: Select the steps that create or update the objects
      ansible.builtin.include_tasks: "{{ statefulset_step }}.yml"
      loop: >-
        {{ (['check_protection'] if statefulset_protect | robustmq.placement_center.given(false) else []) + ['apply'] }}
      loop_control:
        loop_var: statefulset_step
        extended: true  # without this, Ansible merges the lists of several hosts and can reorder the steps

    - name: Select the remaining steps
      ansible.builtin.include_tasks: "{{ statefulset_step }}.yml"
      loop: >-
        {{ (['update'] if statefulset_applied.template else [])
           + ([] if ansible_check_mode else ['wait'])
           + (['record_pvcs'] if not ansible_check_mode and statefulset_applied.unguarded + statefulset_applied.unrecorded else [])
           + (['protect'] if statefulset_protect | robustmq.placement_center.given(false) else []) }}
      loop_control:
        loop_var: statefulset_step
        extended: true  # without this, Ansible merges the lists of several hosts and can reorder the steps
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_deploy: "{{ statefulset_results | robustmq.placement_center.outcome(inventory_hostname, statefulset_archive, statefulset_back) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: deploy
        namespace: "{{ statefulset_namespace }}"
        name: "{{ statefulset_name }}"
        results: "{{ statefulset_results }}"
        notes:
          - "{{ statefulset_admin_note if statefulset_applied.admin_secret.made | default(false) and not ansible_check_mode else '' }}"
          - "{{ statefulset_applied.broker.summary | default('') if not statefulset_wait_failed else '' }}"
          - "{{ upgrade_rollback_note | default('') if statefulset_update_failed else '' }}"
          - "{{ evidence_note | default('') if statefulset_wait_failed and statefulset_evidence | robustmq.placement_center.given(true) else '' }}"
