---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
minor_changes:
  - AWX - the name of each survey question shows its variable. The manual lists the inventory variables, and shows how to pass device passwords.
bugfixes:
  - >-
    AWX - the surveys offer every choice, such as ``move_topics``, and the variables that messages ask for, such as ``pc_status_probe``,
    ``pc_broker_storage_size`` and ``pc_adopt``. Import ``assets.yml`` again.
  - >-
    AWX - an artifact's ``message`` no longer ends in the middle of a hint or command. It also names the changes of earlier tasks, such as the
    numbers of changed MQTT users.
