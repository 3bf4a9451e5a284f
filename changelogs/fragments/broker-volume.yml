---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - The managed broker's volume has its own size, ``pc_broker_storage_size``. ``broker`` and ``expand`` grow the volume.
  - >-
    ``pc_guard_claims``, ``pc_protect``, ``pc_pvc_check``, the free space check of ``status`` and the alert ``PlacementCenterDiskFilling`` cover
    the managed broker's PVC. Run ``deploy`` and ``monitoring`` once to extend an existing guard, protection and alert.
  - >-
    ``recover`` repairs a Terminating PVC of the broker, and accepts the broker's volume alone in ``pc_volumes``. The members keep running.
bugfixes:
  - >-
    ``broker`` and ``expand`` restart a broker whose full volume has grown, because the server keeps failing writes until it restarts.
  - >-
    ``restore`` no longer shrinks a broker's volume that has grown since the backup.
  - >-
    ``destroy`` and ``hibernate`` no longer risk the broker's messages by stopping a broker whose PVC is Terminating.
