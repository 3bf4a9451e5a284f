# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an operation holds while it writes: the Lease, and the protection of the members' pods."""
