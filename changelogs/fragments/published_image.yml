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
  - >-
    deploy - a first member that crashed after opening its port could let a later member bootstrap a second cluster. Each member of a new cluster now
    starts only when the one before is a working raft voter. ``pc_apply`` waits for that; see its option ``wait_timeout``.
  - >-
    Raft ids of an adopted StatefulSet count from its own first ordinal. Playbooks that change a StatefulSet refuse one that another controller owns
    (``set_controlled``).
minor_changes:
  - >-
    deploy - the name of the image selects the profile, also in a mirror. A first deployment of an image of unknown origin needs ``pc_profile``
    (``profile_unknown``).
  - >-
    deploy - if the default image cannot be pulled, the failure prints the command for the published image. That command corrects the deployment without
    ``destroy``, provided that no member has ever run.
  - >-
    deploy - a missing CSI driver or StorageClass is reported with the cluster's StorageClasses. The list needs ``list`` on ``storageclasses``, which the
    documented Role now has.
  - >-
    pc_apply, pc_health - the result ``broker`` has what a broker needs to connect. ``pc_health`` needs ``get`` on ``networkpolicies`` for the client
    labels, and returns null for them otherwise.
