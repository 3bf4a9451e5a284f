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
    # Parallel scenarios share the ephemeral directory.
    XDG_STATE_HOME: ${MOLECULE_EPHEMERAL_DIRECTORY}/state-${MOLECULE_SCENARIO_NAME}
  # Molecule's own inventory cannot hold the variables: each step of any scenario deletes it and writes it again.
  ansible_args: ["--inventory=${MOLECULE_PROJECT_DIRECTORY}/.config/molecule/inventory.yml"]
  playbooks:
    prepare: ../shared/prepare.yml
    cleanup: ../shared/cleanup.yml  # molecule skips the destroy step when scenarios run in parallel
verifier:
  name: ansible
