# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - A member that becomes Ready, or stops being Ready, no longer fails ``deploy`` or the staging of a pod template with ``changed_meanwhile``.
