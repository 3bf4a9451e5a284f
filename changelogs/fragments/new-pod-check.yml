---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - >-
    A playbook no longer stops a working member or broker whose new pod a ResourceQuota would reject. It fails first with ``quota_exceeded``.
    Apply the Roles in ``upgrade.yml``, ``broker.yml``, ``replace_member.yml`` and ``backup.yml`` again; with the earlier Roles, the playbook only warns.
  - An update that adds a needed toleration is no longer refused with ``nowhere_to_go``. An update or rollback that removes one is refused.
  - >-
    ``pc_node_off`` now works after the pod of the broker or of a member was force-deleted. Its plan says that only the kubelet's silence shows
    that the node is off.
  - >-
    On Kubernetes 1.33, a resize with a higher memory limit that does not fit on its node no longer fails with an API error. ``upgrade`` reports
    the pending resize, and ``broker`` restarts the broker if another node has room.
