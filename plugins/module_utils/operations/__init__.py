# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""One folder for each playbook. Its ``run.py`` is the place to start reading."""
