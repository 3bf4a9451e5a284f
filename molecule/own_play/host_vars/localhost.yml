---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
# A StorageClass of its own, because scenarios share the test cluster.
pc_storage_class: "{{ scenario_namespace }}"
