# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
profile: production
offline: true
exclude_paths:
  - .cache/
  - .github/
  - .venv/
  - changelogs/changelog.yaml
  - collections/
  - docs/awx/  # one file of anchors, whose merges ansible-lint takes for keys that are there twice
  - playbooks/collections/
  - testbed/
  - tests/unit/
  - tests/output/
