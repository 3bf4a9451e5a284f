# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ``evidence`` playbook: a support bundle with logs, events and objects in one archive."""
