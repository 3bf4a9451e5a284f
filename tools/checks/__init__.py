# SPDX-FileCopyrightText: 2026 The robustmq.placement_center developers
# SPDX-License-Identifier: GPL-3.0-or-later

"""Single checks: the linters, the sanity tests, and the tests of other versions and of the testbed."""
