---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Plan and report the result
  block:
    - name: Plan the deployment without changing anything
      robustmq.placement_center.pc_apply:
        stage: true
        record_claims: "{{ preflight_statefulset is defined }}"
        # make reference writes the remaining options of pc_apply.
        namespace: "{{ preflight_namespace }}"
        name: "{{ preflight_name }}"
        profile: "{{ preflight_profile }}"
        replicas: "{{ preflight_replicas | default(_preflight_replicas) }}"
        cluster_domain: "{{ preflight_cluster_domain }}"
        adopt: "{{ preflight_adopt }}"
        force: "{{ preflight_force }}"
        storage: "{{ preflight_storage | default(omit) }}"
        config: "{{ preflight_config | default(omit) }}"
        statefulset: "{{ preflight_statefulset | default(omit) }}"
      check_mode: true
      changed_when: ansible_check_mode and preflight_plan is changed
      register: preflight_plan
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_deploy: &artifact "{{ [preflight_plan | default({})] | robustmq.placement_center.outcome(inventory_hostname, otherwise='planned') }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: deploy
        namespace: "{{ preflight_namespace }}"
        name: "{{ preflight_name }}"
        artifact: *artifact
        results: ["{{ preflight_plan | default({}) }}"]
      check_mode: true
