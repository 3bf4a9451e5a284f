# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Programs that use the tests' helpers: the demo, runs on real servers, diagnostics and fixtures."""
