---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
#
# An execution environment for AWX and ansible-navigator. Copy the collection's archive next to this file, and build the image:
#   cp robustmq-placement_center-*.tar.gz robustmq-placement_center.tar.gz
#   ansible-builder build -f execution-environment.yml -t registry.example.com/robustmq/placement-center-ee:build-1
# ansible-builder reads the collection's dependencies from its meta/execution-environment.yml.
version: 3
images:
  base_image: {name: "quay.io/centos/centos:stream9"}
dependencies:
  python_interpreter: {package_system: python3.12, python_path: /usr/bin/python3.12}
  ansible_core: {package_pip: "ansible-core>=2.19,<2.22"}
  ansible_runner: {package_pip: "ansible-runner>=2.4"}
  galaxy:
    collections:
      - {name: kubernetes.core, version: ">=5.0.0,<8.0.0"}
      - {name: configs/robustmq-placement_center.tar.gz, type: file}
additional_build_files:
  - {src: robustmq-placement_center.tar.gz, dest: configs}
  # The evidence playbook needs kubectl or oc. Put a binary that matches your cluster's version next to this file, and uncomment the two lines with kubectl.
  # - {src: kubectl, dest: configs}
additional_build_steps:
  append_final:
    # Every job starts in a new container, and would otherwise compile the modules again.
    - RUN $PYCMD -m compileall -q /usr/share/ansible/collections/ansible_collections/robustmq/placement_center/plugins
    # - COPY _build/configs/kubectl /usr/local/bin/kubectl
