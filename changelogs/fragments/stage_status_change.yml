# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
bugfixes:
  - A member that becomes Ready, or stops being Ready, while ``deploy`` writes its objects or a new pod template is staged no longer fails the run with ``changed_meanwhile``.
