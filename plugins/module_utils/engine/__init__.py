# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later
"""What every operation runs on: the module's entry, the context, the runner, the Lease and the probes."""
