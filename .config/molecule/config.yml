---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The settings that all scenarios share. Scenarios run on the cluster of 'make up', so the driver creates nothing.
# Each role has a scenario of the same name, which runs the role alone, as in its README, in a separate namespace.
# 'default' tests a complete deployment, and 'refusals' tests invalid requests.
# The test sequence suits a role that can run twice on an existing cluster. Other scenarios override the sequence.
# The prerun is off, because it installs a copy of the collection in the user's home, which hides the checkout under test.
prerun: false
scenario:
  test_sequence: [cleanup, prepare, converge, idempotence, verify, cleanup]
driver:
  name: default
platforms:
  - name: localhost
provisioner:
  name: ansible
  env:
    # Parallel scenarios share the ephemeral directory, and the inventory in it. So no scenario may change the inventory.
    XDG_STATE_HOME: ${MOLECULE_EPHEMERAL_DIRECTORY}/state-${MOLECULE_SCENARIO_NAME}
  inventory:
    hosts:
      all:
        hosts:
          localhost:
            ansible_connection: local
            ansible_python_interpreter: "{{ ansible_playbook_python }}"
            scenario_namespace: molecule-{{ lookup('env', 'MOLECULE_SCENARIO_NAME') | replace('_', '-') }}
            scenario_state: "{{ lookup('env', 'XDG_STATE_HOME') }}"
            # Variables for playbooks and roles.
            pc_namespace: "{{ scenario_namespace }}"
            pc_storage_size: 1Gi
            pc_probes: {preset: basic, readiness: {initialDelaySeconds: 1, periodSeconds: 1}}
            pc_resources: {requests: {cpu: 20m, memory: 32Mi}, limits: {cpu: 1000m, memory: 256Mi}}
            pc_stable_seconds: 1
  playbooks:
    prepare: ../shared/prepare.yml
    cleanup: ../shared/cleanup.yml  # molecule skips the destroy step when scenarios run in parallel
verifier:
  name: ansible
