# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
# make reference writes this file from tools/options/table.yml.
argument_specs:
  main:
    short_description: Create the StorageClass for the members' volumes
    description:
      - >-
        The default StorageClass of this role is C(ssd), for EBS gp3 volumes. It binds a volume only when a pod needs it, so that
        the volume is created in the pod's zone.
      - >-
        The role never replaces a StorageClass. If an existing StorageClass differs in immutable fields, the role fails with C(class_differs).
    options:
      storage_class:
        description: Name of the StorageClass.
        type: str
        default: ssd
      storage_provisioner:
        description: >-
          The provisioner. Empty means that of the existing StorageClass, or else ebs.csi.aws.com. The in-tree name kubernetes.io/aws-ebs
          is accepted.
        type: str
        default: ""
      storage_parameters:
        description: Parameters of the StorageClass. The default is gp3 with 3000 IOPS and 125 MiB/s on EBS, and no parameters elsewhere.
        type: dict
      storage_reclaim_policy:
        description: What happens to a volume when its PVC is deleted, C(Retain) or C(Delete).
        type: str
      storage_require_driver:
        description: Fail if the cluster has no CSIDriver object for the provisioner.
        type: bool
        default: true
      storage_force:
        description: Take over fields that another field manager has set.
        type: bool
        default: false
      storage_expandable:
        description: Whether PVCs can be expanded.
        type: bool
        default: true
      storage_binding_mode:
        description: The volume binding mode, which decides when a volume is provisioned. One of C(WaitForFirstConsumer) or C(Immediate).
        type: str
