---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provision and prove, and say how it ended
  block:
    - name: Check before any write that the protection from deletion can be created
      robustmq.placement_center.pc_protect:
        namespace: "{{ statefulset_namespace }}"
        name: "{{ statefulset_name }}"
        users: "{{ statefulset_protect_users }}"
      check_mode: true
      changed_when: false
      register: statefulset_protected
      when: statefulset_protect | robustmq.placement_center.given(false)

    - name: Provision the members
      robustmq.placement_center.pc_apply:
        namespace: "{{ statefulset_namespace }}"
        name: "{{ statefulset_name }}"
        profile: "{{ statefulset_profile }}"
        replicas: "{{ statefulset_replicas | default(omit) }}"
        cluster_domain: "{{ statefulset_cluster_domain }}"
        storage: "{{ statefulset_storage | default(omit) }}"
        config: "{{ statefulset_config | default(omit) }}"
        statefulset: "{{ statefulset_options }}"
        force: "{{ statefulset_force }}"
        adopt: "{{ statefulset_adopt }}"
        stage: true
        wait_timeout: 0  # the members of a new cluster are started below, where a failure leaves evidence
        record_claims: true  # a claim in the place of a recorded one is accepted before health is asked for
      register: statefulset_applied

    - name: Say where the administrator's login is
      ansible.builtin.debug:
        msg: >-
          the administrator's login was made, with random values: Secret {{ statefulset_applied.admin_secret.name }} in namespace
          {{ statefulset_namespace }}, keys username, password and jwt_secret
      when: statefulset_applied.admin_secret.made | default(false) and not ansible_check_mode

    - name: Stage and move a changed template
      when: statefulset_applied.template | length > 0
      block:
        - name: Put the new template where it restarts nobody
          robustmq.placement_center.pc_stage:
            namespace: "{{ statefulset_namespace }}"
            name: "{{ statefulset_name }}"
            profile: "{{ statefulset_profile }}"
            template: "{{ statefulset_applied.template }}"
            min_free_percent: "{{ statefulset_min_free_percent }}"
          register: statefulset_staged

        - name: Move the members
          ansible.builtin.include_role:
            name: robustmq.placement_center.upgrade
            tasks_from: steps
          vars:
            upgrade_namespace: "{{ statefulset_namespace }}"
            upgrade_name: "{{ statefulset_name }}"
            upgrade_profile: "{{ statefulset_profile }}"
            upgrade_stable_seconds: "{{ statefulset_stable_seconds }}"
            upgrade_step_timeout: "{{ statefulset_wait_timeout }}"
            upgrade_wait_patience: "{{ statefulset_wait_patience | default(omit) }}"
            upgrade_receipt_dest: "{{ statefulset_receipt_dest | default(omit) }}"
            upgrade_evidence: "{{ statefulset_evidence }}"
            upgrade_evidence_dest: "{{ statefulset_evidence_dest }}"
          when: not ansible_check_mode

    - name: Wait, and keep what explains it where that fails
      when: not ansible_check_mode
      block:
        - name: Start each member when the one before is a raft voter
          robustmq.placement_center.pc_apply:
            namespace: "{{ statefulset_namespace }}"
            name: "{{ statefulset_name }}"
            profile: "{{ statefulset_profile }}"
            wait_timeout: "{{ statefulset_wait_timeout }}"
            wait_patience: "{{ statefulset_wait_patience | default(omit) }}"
          register: statefulset_health  # a failure has the same facts as one of the next task
          when: statefulset_applied.bootstrapping

        - name: Wait for one member after the other, and for the proof of health
          robustmq.placement_center.pc_health:
            namespace: "{{ statefulset_namespace }}"
            name: "{{ statefulset_name }}"
            profile: "{{ statefulset_profile }}"
            stable_seconds: "{{ statefulset_stable_seconds }}"
            wait_timeout: "{{ statefulset_wait_timeout }}"
            wait_patience: "{{ statefulset_wait_patience | default(omit) }}"
            min_free_percent: "{{ statefulset_min_free_percent }}"
            must_pass: true
          register: statefulset_health
      rescue:
        - name: Keep what explains it
          ansible.builtin.include_role:
            name: robustmq.placement_center.evidence
            tasks_from: after_failure
          vars:
            evidence_namespace: "{{ statefulset_namespace }}"
            evidence_name: "{{ statefulset_name }}"
            evidence_profile: "{{ statefulset_profile }}"
            evidence_dest: "{{ statefulset_evidence_dest }}"
          when: statefulset_evidence | robustmq.placement_center.given(true)

        - name: Say why it failed, the first reason first
          ansible.builtin.fail:
            msg: "{{ [statefulset_health.msg, evidence_note | default('') if statefulset_evidence else ''] | select | join('; ') }}"

    - name: Guard and record the claims that were not there before
      robustmq.placement_center.pc_apply:
        namespace: "{{ statefulset_namespace }}"
        name: "{{ statefulset_name }}"
        profile: "{{ statefulset_profile }}"
        replicas: "{{ statefulset_replicas | default(omit) }}"
        cluster_domain: "{{ statefulset_cluster_domain }}"
        statefulset: "{{ statefulset_options if statefulset_applied.unguarded | length > 0 else omit }}"
        force: "{{ statefulset_force }}"
        adopt: "{{ statefulset_adopt }}"
        record_claims: true
      when: not ansible_check_mode and (statefulset_applied.unguarded + statefulset_applied.unrecorded) | length > 0

    - name: Protect it from deletion
      robustmq.placement_center.pc_protect:
        namespace: "{{ statefulset_namespace }}"
        name: "{{ statefulset_name }}"
        users: "{{ statefulset_protect_users }}"
      register: statefulset_protected
      when: statefulset_protect | robustmq.placement_center.given(false)

    - name: Show what a broker needs
      ansible.builtin.debug:
        msg: "{{ statefulset_applied.broker.summary }}"
  always:
    - name: Leave the outcome to the job
      ansible.builtin.set_stats:
        aggregate: false
        data:
          placement_center_deploy: "{{ statefulset_results | robustmq.placement_center.outcome(inventory_hostname, statefulset_archive, statefulset_back) }}"
      vars:
        # What moving the members left counts only where this run has moved them.
        statefulset_moved: "{{ (statefulset_staged | default({})).staged is defined }}"
        statefulset_results:
          - "{{ statefulset_protected | default({}) }}"
          - "{{ statefulset_applied | default({}) }}"
          - "{{ statefulset_staged | default({}) }}"
          - "{{ upgrade_steps | default({}) if statefulset_moved else {} }}"
          - "{{ statefulset_health | default({}) }}"
        statefulset_back: "{{ upgrade_rolled_back | default({}) if statefulset_moved else {} }}"
        statefulset_archive: "{{ evidence_archive | default({}) }}"
