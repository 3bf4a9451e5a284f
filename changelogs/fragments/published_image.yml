---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - >-
    deploy - the NetworkPolicy of a ``v0_4`` cluster opened port 1778 while the storage engine listened on 1779, which blocked message traffic.
    The policy now follows the port that the members use. The next ``deploy`` corrects an existing cluster without a restart.
  - >-
    deploy, upgrade - a ``v0_4`` cluster keeps its engine port and its default replica and partition counts unless ``pc_config`` names other values.
    New clusters get these values explicitly. A change of the number of raft groups is refused (``raft_groups_changed``).
