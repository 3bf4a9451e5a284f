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
      - >-
        {{ statefulset_recorded | default({}) if statefulset_recorded | default({}) is failed
           else statefulset_recorded | default({}) | dict2items | selectattr('key', 'equalto', 'warnings') | items2dict }}
      - "{{ statefulset_broker | default({}) }}"
      - "{{ statefulset_password | default({}) }}"
      - "{{ statefulset_converted | default({}) }}"
      - "{{ statefulset_health | default({}) }}"
    statefulset_back: "{{ upgrade_rolled_back | default({}) if statefulset_moved else {} }}"
    statefulset_archive: "{{ evidence_archive | default({}) }}"
    statefulset_update_failed: "{{ statefulset_moved and upgrade_steps | default({}) is failed }}"
    statefulset_wait_failed: "{{ statefulset_update_failed or statefulset_health | default({}) is failed }}"
    statefulset_admin_note: >-
      Created random administrator credentials in Secret {{ statefulset_applied.admin_secret.name | default('') }} in namespace
      {{ statefulset_namespace }}, with the keys username, password and jwt_secret.
  block:
    - name: Select the preparatory steps
      ansible.builtin.include_tasks: "{{ statefulset_step }}.yml"
      loop: >-
        {{ ['reset'] + (['check_protection'] if statefulset_protect | robustmq.placement_center.given(false) else []) }}
      loop_control:
        loop_var: statefulset_step

    - name: Create or update the cluster's objects
      robustmq.placement_center.pc_apply:
        namespace: "{{ statefulset_namespace }}"
        name: "{{ statefulset_name }}"
        profile: "{{ statefulset_profile }}"
        replicas: "{{ statefulset_replicas | default(_statefulset_replicas) }}"
        cluster_domain: "{{ statefulset_cluster_domain }}"
        storage: "{{ statefulset_storage | default(statefulset_storage_plan.get('options', omit)) }}"
        config: >-
          {{ statefulset_config | default(statefulset_config_plan.options | combine({'versioned': statefulset_config_versioned})
                                          if statefulset_config_plan else omit) }}
        statefulset: "{{ statefulset_options }}"
        force: "{{ statefulset_storage_plan.get('force') or statefulset_config_plan.get('force') or statefulset_force }}"
        adopt: "{{ statefulset_adopt }}"
        allow_unknown_version: "{{ upgrade_allow_unknown_version | default(_statefulset_upgrade_allow_unknown_version) }}"
        stage: true
        wait_timeout: 0  # the members of a new cluster are started below, where a failure leaves evidence
        wait_patience: "{{ statefulset_wait_patience | default(omit) }}"
        record_claims: true  # a claim in the place of a recorded one is accepted before health is asked for
      vars:
        # In check mode, the roles storage and config have not written their objects, so this plan includes them.
        statefulset_storage_plan: "{{ (storage_planned | default({})).get(statefulset_storage_class, {}) }}"
        statefulset_config_plan: "{{ (config_planned | default({})).get(statefulset_namespace ~ '/' ~ statefulset_name, {}) }}"
      register: statefulset_applied

    - name: Select the remaining steps
      ansible.builtin.include_tasks: "{{ statefulset_step.0 }}.yml"
      # Each item carries the whole list. Otherwise Ansible merges the lists of several hosts and can reorder the steps.
      loop: "{{ statefulset_steps | product([statefulset_steps]) | list }}"
      loop_control:
        loop_var: statefulset_step
        label: "{{ statefulset_step.0 }}"
      vars:
        # Staging needs the pod template's ConfigMaps and Secrets, which check mode does not create.
        statefulset_new_kinds: "{{ statefulset_applied.actions | selectattr('action', 'equalto', 'create') | map(attribute='kind') | list }}"
        statefulset_can_stage: "{{ not (ansible_check_mode and statefulset_new_kinds | intersect(['ConfigMap', 'Secret'])) }}"
        statefulset_steps: >-
          {{ (['update'] if statefulset_applied.template and statefulset_can_stage | bool else [])
             + ([] if ansible_check_mode else ['wait'])
             + (['record_pvcs'] if not ansible_check_mode and statefulset_applied.unguarded + statefulset_applied.unrecorded else [])
             + (['broker_probes'] if not ansible_check_mode and statefulset_applied.broker_lacks_probes else [])
             + ([] if ansible_check_mode else statefulset_applied.conversion_steps)
             + (['protect'] if statefulset_protect | robustmq.placement_center.given(false) else []) }}
  always:
    - name: Save the outcome as a job artifact
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_deploy: &artifact
            "{{ statefulset_results | robustmq.placement_center.outcome(inventory_hostname, statefulset_archive, statefulset_back) }}"

    - name: Show the summary
      robustmq.placement_center.pc_summary:
        operation: deploy
        namespace: "{{ statefulset_namespace }}"
        name: "{{ statefulset_name }}"
        artifact: *artifact
        results: "{{ statefulset_results + [statefulset_back if statefulset_update_failed else {}] }}"
        notes:
          - "{{ statefulset_admin_note if statefulset_applied.admin_secret.made | default(false) and not ansible_check_mode else '' }}"
          - >-
            {{ '' if statefulset_wait_failed or statefulset_applied.managed_broker | default(false) else
               statefulset_applied.broker.summary | default('') }}
          - "{{ upgrade_rollback_note | default('') if statefulset_update_failed else '' }}"
          - "{{ evidence_note | default('') if statefulset_wait_failed and statefulset_evidence | robustmq.placement_center.given(true) else '' }}"
