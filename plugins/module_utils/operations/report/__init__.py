# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""Render receipts (operation records) and backups as an HTML page and an SVG image."""
