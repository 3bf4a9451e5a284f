# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""`make vm`: test the testbed on stock Debian 12, in a virtual machine without a network."""
