# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
namespace: robustmq
name: placement_center
# The only definition of the version. Run `make reference` after you change it.
version: 0.8.0
readme: README.md
authors:
  - The robustmq.placement_center developers
description: Deploy, upgrade, back up and repair RobustMQ's placement-center (its raft metadata service) on Kubernetes
license:
  - GPL-3.0-or-later
tags:
  - infrastructure
  - kubernetes
  - raft
  - statefulset
  - robustmq
dependencies:
  kubernetes.core: ">=5.0.0,<8.0.0"
# A placeholder: the project has no public repository, but Galaxy and Automation Hub require this key. Set it before you publish.
repository: https://git.example.com/placement_center.git
build_ignore:
  - .*
  - "*.key"  # a signing key that a user has created in the clone
  - "*.tar.gz"
  - Makefile
  - build
  - changelogs/.plugin-cache.yaml
  - collections
  - deploy.yml
  - playbooks/collections
  - pyproject.toml
  - molecule
  - testbed
  - tests
  - requirements
  - tools
  - venv
