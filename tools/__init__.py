# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""The scripts that the Makefile's targets run with `python3 -m`, in the repository root."""
