---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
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
