# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
---
breaking_changes:
  - >-
    deploy, broker, scale, replace_member - the members' and the broker's volumes get the reclaim policy ``Retain`` on every StorageClass, so a deleted PVC or
    namespace deletes no data. Run ``deploy`` once for an existing cluster. On a StorageClass with the policy ``Delete``, the account must be allowed to
    patch PersistentVolumes, as with ``docs/permissions/operator.yml``, or ``deploy`` and ``broker`` fail. To keep the earlier behavior, set
    ``pc_storage_reclaim_policy`` (role option ``statefulset_reclaim_policy``) to ``Delete``. ``destroy`` with ``pc_destroy_claims`` deletes the same volumes as
    before.
  - >-
    deploy - on the profile ``v0_4``, the members get the volume guard, so no member starts on an empty volume unless a playbook has asked for that. The next
    ``deploy`` restarts an existing cluster's members one at a time, which ``--check`` shows. A direct call of ``pc_apply`` needs ``stage`` for that.
  - >-
    deploy - on the profile ``v0_4``, a member whose PVC was deleted no longer rejoins by itself, and ``deploy`` fails with ``volume_empty``. Run ``recover``,
    which gives the member its earlier volume, or else the other members' data.
minor_changes:
  - backup - the volume of a ``pvc:`` repository gets the reclaim policy ``Retain``. If the account may not patch it, the backup warns with ``reclaim_delete``.
