---
# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
expand_namespace: robustmq
expand_name: placement-center
expand_profile: auto
expand_measure: true
expand_restart: true
