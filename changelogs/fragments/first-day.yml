# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
minor_changes:
  - >-
    Without an EBS driver and without storage variables, ``deploy`` uses the default StorageClass, and the cluster's volumes get the
    reclaim policy ``Retain``. It does not choose a shared file system such as NFS.
  - If ``pc_storage_class`` is unset, an existing cluster keeps its StorageClass.
  - >-
    A first ``deploy`` or ``broker`` warns with ``node_too_small`` if the nodes have too little free capacity, and prints requests that
    fit. That code is now an error only if a single pod is larger than every node.
  - The tutorial runs on one small node without snapshots, with the variables in ``docs/laptop.yml``, and includes a restore.
bugfixes:
  - The ``broker`` playbook no longer warns that a memory limit of 2Gi is too low when it starts the broker.
