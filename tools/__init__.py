# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The scripts that the Makefile's targets run. Run each as `python3 -m tools.NAME` in the repository root."""
