---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - pc_scale, role and playbook scale - change the number of members, one at a time, without a restart.
  - pc_gather, role and playbook gather - have one member lead every raft group; joins and leaves do so with ``pc_gather``.
  - pc_recover, role and playbook recover - bring a cluster back from the volumes that are left, also from a single one.
  - pc_hibernate, roles and playbooks hibernate and wake - stop all members, and start them behind proof.
  - pc_fence, role and playbook fence - keep one member from starting, and read its disk.
  - upgrade - CPU and memory change without a restart where Kubernetes can (``pc_in_place``), and ``pc_order`` is ``auto`` by default.
  - expand - restarts a member whose file system does not grow while it is mounted (``pc_expand_restart``), and goes on where all volumes are full.
  - deploy - without ``pc_replicas`` a cluster keeps the number of members that it has.
bugfixes:
  - rollback - after a change made past the collection it went back two revisions, to the one before the last update of its own.
  - restore - it waited in vain for members to stop where two or more were not Ready. It deletes their pods now; apply the Role ``restore.yml`` anew.
