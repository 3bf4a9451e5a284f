---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - A play with the roles ``storage``, ``config`` and ``statefulset`` needs only ``statefulset_image`` to deploy RobustMQ 0.4. The
    ``config`` role reads that variable, and ``pc_apply`` has the new option ``config.image``.
bugfixes:
  - In check mode, the ``statefulset`` role no longer fails with ``class_missing`` or ``config_missing`` if the roles ``storage`` and
    ``config`` would have created those objects earlier in the run.
  - The examples of the roles and modules name only images that RobustMQ has published.
